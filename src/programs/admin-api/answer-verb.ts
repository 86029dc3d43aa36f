/** Answers one verb: the same for a REST request and for a question that a page follows. */
import { quotesPolicy } from "../../adapters/status/finding.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { allows, roleRefusal, type Role } from "../../core/protocol/access.ts";
import { drawSecret, type AccessTokens } from "./access/access-tokens.ts";
import { answerJson, refusedJson, type AnswerJson } from "./answer-json.ts";
import { answerAuthVerb, isAuthVerb } from "./auth-verbs.ts";
import type { BootstrapOptions } from "./bootstrap/bootstrap-routes.ts";
import { installCommand } from "./bootstrap/bootstrap-script.ts";
import { buildRequest, type RequestTools } from "./build-request.ts";
import type { Caller } from "./access/caller.ts";
import { eventsOnly, isJournaled, orderOf, pastedSecretRefusal, recordOrder, type AskBolt } from "./journaling.ts";
import { withWhatItMade } from "./access/made-with.ts";
import type { Makers } from "./access/makers.ts";
import { verbs, type VerbName } from "./verbs.ts";
import { answerWebVerb, isWebVerb, type WebParts } from "./web-verbs.ts";
import { answerFileVerb, isFileVerb } from "./stacks-verbs.ts";
import type { Order } from "../../core/protocol/journal.ts";
import { unauthorized } from "./access/guard.ts";

export interface Answerer extends RequestTools {
  readonly ask: AskBolt;
  readonly tokens: AccessTokens;
  readonly makers: Makers;
  readonly web: WebParts;
  readonly bootstrap: BootstrapOptions;
}

interface Asked {
  readonly name: VerbName;
  readonly answerer: Answerer;
  readonly caller: Caller;
  /** Undefined: it gets no entry. */
  readonly order: Order | undefined;
}

/** Their effects can share no commit with their entries, and wait for them (JO-12). Each has a dry run. */
const besideDatabase: ReadonlySet<VerbName> = new Set([
  "auth-token-create",
  "auth-token-revoke",
  "auth-token-rotate",
  "config-pull",
  "config-upload",
  "web-sessions-end",
]);

/** `input`: as the schema of the verb gives it; only what the path holds when the role is not enough. */
export async function answerVerb(
  name: VerbName,
  input: object,
  answerer: Answerer,
  caller: Caller,
): Promise<AnswerJson> {
  const answer = await answerAlone(name, input, answerer, caller);
  if (answer.answer !== "auth-token-revoked") return answerer.makers.addTo(answer);
  // Callers may revoke their own token, and what was made with it still has to follow.
  const lasting = { ...caller, isValid: () => true };
  return withWhatItMade(answer, {
    ask: answerer.ask,
    tokens: answerer.tokens,
    cascade: "cascade" in input && input.cascade === true,
    by: caller.actor.name,
    order: (verb, given) => answerAlone(verb, given, answerer, lasting),
  });
}

async function answerAlone(name: VerbName, input: object, answerer: Answerer, caller: Caller): Promise<AnswerJson> {
  const { actor } = caller;
  const forbidden = roleRefusal(actor.role, verbs[name].role);
  const order =
    forbidden !== null || isJournaled(name, input) ? orderOf(name, input, actor, answerer.tokens) : undefined;
  const asked = { name, answerer, caller, order };
  const refusal = forbidden ?? pastedSecretRefusal(name, input, answerer.tokens);
  if (refusal !== null) return recorded(asked, refusedJson(refusal));
  return order !== undefined && besideDatabase.has(name) ? recordFirst(asked, input) : carryOut(asked, input);
}

/** The entry is that of a dry run. If the order itself is refused after all, a second one says so. */
async function recordFirst(asked: Asked, given: object): Promise<AnswerJson> {
  const unrecorded = { ...asked, order: undefined };
  const input = isAuthVerb(asked.name) ? { ...given, secret: drawSecret() } : given;
  const planned = await recorded(asked, await carryOut(unrecorded, { ...input, dryRun: true }));
  if (planned.answer === "refused") return planned;
  // Its token may have been revoked while the entry was written.
  const answer = asked.caller.isValid() ? await carryOut(unrecorded, input) : refusedJson(unauthorized);
  return answer.answer === "refused" ? recorded(asked, answer) : answer;
}

async function recorded({ answerer, order }: Asked, answer: AnswerJson): Promise<AnswerJson> {
  if (order !== undefined) await recordOrder(answerer.ask, order, outcomeOf(answer));
  return answer;
}

async function carryOut(asked: Asked, input: object): Promise<AnswerJson> {
  const { name, answerer, caller, order } = asked;
  const { actor } = caller;
  if (isAuthVerb(name)) return recorded(asked, answerAuthVerb(name, input, answerer.tokens, caller));
  if (isFileVerb(name)) return recorded(asked, await answerFileVerb(name, input, answerer));
  if (isWebVerb(name)) return recorded(asked, answerWebVerb(name, input, answerer.web, caller));
  const ordersHidden = name === "events" ? roleRefusal(actor.role, verbs["audit-log"].role) : null;
  if (ordersHidden !== null && "kind" in input && input.kind === "order") return refusedJson(ordersHidden);
  const built = await buildRequest(name, ordersHidden === null ? input : { ...input, kind: "event" }, answerer);
  if (!built.ok) return recorded(asked, refusedJson(built.refusal));
  const answer = visibleTo(actor.role, answerJson(await answerer.ask(actor.name, built.value, order)));
  const { url, tlsPin } = answerer.bootstrap;
  if (answer.answer === "voucher") return { ...answer, install: installCommand(url(), tlsPin()) };
  const { warnings = [] } = built;
  if (answer.answer === "published" && warnings.length > 0) return { ...answer, warnings };
  return ordersHidden !== null && answer.answer === "journal" ? eventsOnly(answer) : answer;
}

function outcomeOf(answer: AnswerJson): Pick<Refusal, "code" | "message"> | string {
  if (answer.answer === "refused") return answer.refusal;
  if (answer.answer === "uploaded") return `file ${answer.digest}`;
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
