/** Answers one verb: the same for a REST request and for a question that a page follows. */
import { quotesPolicy } from "../../adapters/terminal/finding.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { allows, roleRefusal } from "../../core/protocol/access.ts";
import type { Role } from "../../core/protocol/access.ts";
import type { AccessTokens } from "./access-tokens.ts";
import { answerJson, refusedJson } from "./answer-json.ts";
import type { AnswerJson } from "./answer-json.ts";
import { answerAuthVerb, isAuthVerb } from "./auth-verbs.ts";
import type { BootstrapOptions } from "./bootstrap-routes.ts";
import { installCommand } from "./bootstrap-script.ts";
import type { RequestTools } from "./build-request.ts";
import { buildRequest } from "./build-request.ts";
import type { Caller } from "./caller.ts";
import type { AskBolt } from "./journaling.ts";
import { eventsOnly, isJournaled, orderOf, pastedSecretRefusal, recordOrder } from "./journaling.ts";
import { verbs } from "./verbs.ts";
import type { VerbName } from "./verbs.ts";
import { answerWebVerb, isWebVerb } from "./web-verbs.ts";
import type { WebParts } from "./web-verbs.ts";
import { answerFileVerb, isFileVerb } from "./stacks-verbs.ts";

export interface Answerer extends RequestTools {
  readonly ask: AskBolt;
  readonly tokens: AccessTokens;
  readonly web: WebParts;
  readonly bootstrap: BootstrapOptions;
}

/** `input`: as the schema of the verb gives it; only what the path holds when the role is not enough. */
export async function answerVerb(
  name: VerbName,
  input: object,
  answerer: Answerer,
  caller: Caller,
): Promise<AnswerJson> {
  const { actor } = caller;
  const forbidden = roleRefusal(actor.role, verbs[name].role);
  const order =
    forbidden !== null || isJournaled(name, input) ? orderOf(name, input, actor, answerer.tokens) : undefined;
  const recorded = async (answer: AnswerJson): Promise<AnswerJson> => {
    if (order !== undefined) await recordOrder(answerer.ask, order, outcomeOf(answer));
    return answer;
  };
  const refusal = forbidden ?? pastedSecretRefusal(name, input, answerer.tokens);
  if (refusal !== null) return recorded(refusedJson(refusal));
  if (isAuthVerb(name)) return recorded(answerAuthVerb(name, input, answerer.tokens, caller));
  if (isFileVerb(name)) return recorded(await answerFileVerb(name, input, answerer));
  if (isWebVerb(name)) return recorded(answerWebVerb(name, input, answerer.web, caller));
  const ordersHidden = name === "events" ? roleRefusal(actor.role, verbs["audit-log"].role) : null;
  if (ordersHidden !== null && "kind" in input && input.kind === "order") return refusedJson(ordersHidden);
  const built = await buildRequest(name, ordersHidden === null ? input : { ...input, kind: "event" }, answerer);
  if (!built.ok) return recorded(refusedJson(built.refusal));
  const answer = visibleTo(actor.role, answerJson(await answerer.ask(actor.name, built.value, order)));
  const { url, tlsPin } = answerer.bootstrap;
  if (answer.answer === "voucher") return { ...answer, install: installCommand(url(), tlsPin()) };
  return ordersHidden !== null && answer.answer === "journal" ? eventsOnly(answer) : answer;
}

function outcomeOf(answer: AnswerJson): Pick<Refusal, "code" | "message"> | string {
  if (answer.answer === "refused") return answer.refusal;
  return answer.answer === "auth-token" || answer.answer === "auth-token-revoked" ? `token:${answer.info.id}` : "";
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
  if ((answer.answer === "status" || answer.answer === "bolt") && answer.status.findings !== undefined) {
    const findings = answer.status.findings.map((one) =>
      quotesPolicy(one) ? { ...one, says: `${one.title ?? "Failed"}: ${hidden}` } : one,
    );
    return { ...answer, status: { ...answer.status, findings } };
  }
  if (answer.answer !== "policy-history") return answer;
  const versions = answer.versions.map(({ lacks, ...version }) => ({
    ...version,
    refusedFor: version.refusedFor === null ? null : hidden,
    ...(lacks === undefined ? {} : { lacks: { ...lacks, first: hidden } }),
  }));
  return { ...answer, versions };
}
