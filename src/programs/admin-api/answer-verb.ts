/** Answers one verb: the same for a REST request and for a question that a page follows. */
import { allows, roleRefusal } from "../../core/protocol/access.ts";
import type { Role } from "../../core/protocol/access.ts";
import type { AdminAnswer, AdminRequest } from "../../core/protocol/admin.ts";
import type { AccessTokens } from "./access-tokens.ts";
import { answerJson, refusedJson } from "./answer-json.ts";
import type { AnswerJson } from "./answer-json.ts";
import { answerAuthVerb, isAuthVerb } from "./auth-verbs.ts";
import type { RequestTools } from "./build-request.ts";
import { buildRequest } from "./build-request.ts";
import type { Caller } from "./caller.ts";
import { verbs } from "./verbs.ts";
import type { VerbName } from "./verbs.ts";
import { answerWebVerb, isWebVerb } from "./web-verbs.ts";
import type { WebParts } from "./web-verbs.ts";
import { answerFileVerb, isFileVerb } from "./stacks-verbs.ts";

export interface Answerer extends RequestTools {
  readonly ask: (user: string, request: AdminRequest) => Promise<AdminAnswer>;
  readonly tokens: AccessTokens;
  readonly web: WebParts;
}

/** `input`: as the schema of the verb gives it; empty when the role is not enough, as it is not read then. */
export async function answerVerb(
  name: VerbName,
  input: object,
  answerer: Answerer,
  caller: Caller,
): Promise<AnswerJson> {
  const { actor } = caller;
  const refusal = roleRefusal(actor.role, verbs[name].role);
  if (refusal !== null) return refusedJson(refusal);
  if (isAuthVerb(name)) return answerAuthVerb(name, input, answerer.tokens, caller);
  if (isFileVerb(name)) return answerFileVerb(name, input, answerer);
  if (isWebVerb(name)) return answerWebVerb(name, input, answerer.web, caller);
  const built = await buildRequest(name, input, answerer);
  if (!built.ok) return refusedJson(built.refusal);
  return visibleTo(actor.role, answerJson(await answerer.ask(actor.name, built.value)));
}

/** Lists that every viewer gets quote what machines and policies say; that is for those who may read runs (AC-2). */
function visibleTo(role: Role, answer: AnswerJson): AnswerJson {
  const needed = verbs["run-show"].role;
  if (allows(role, needed)) return answer;
  const hidden = `(shown to the role ${needed})`;
  if (answer.answer === "runs") {
    const runs = answer.runs.map((run) => ({ ...run, outcomes: [], error: run.error === null ? null : hidden }));
    return { ...answer, runs };
  }
  if (answer.answer !== "policy-history") return answer;
  const versions = answer.versions.map(({ lacks, ...version }) => ({
    ...version,
    refusedFor: version.refusedFor === null ? null : hidden,
    ...(lacks === undefined ? {} : { lacks: { ...lacks, first: hidden } }),
  }));
  return { ...answer, versions };
}
