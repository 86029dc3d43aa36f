/**
 * Answers one verb, the same for a REST request and for a live query of a page: checks the role, writes the journal,
 * carries the verb out, and hides what the caller may not see.
 */
import { withWarnings } from "../../adapters/compiler/rollout.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { quotesPolicy } from "../../adapters/status/finding.ts";
import type { RolloutBriefJson } from "../../adapters/status/rollout-json.ts";
import { done, refused, type Refusal } from "../../core/kernel/refusal.ts";
import { rangeRefusal } from "../../core/pattern/number-range.ts";
import { nothingExplained } from "../../core/policy/explanation.ts";
import { allows, roleRefusal, type Role } from "../../core/protocol/access.ts";
import type { AdminRequest } from "../../core/protocol/admin.ts";
import type { JournalOrder } from "../../core/protocol/journal.ts";
import { drawSecret } from "./access/access-tokens.ts";
import type { Caller } from "./access/caller.ts";
import { unauthorized } from "./access/guard.ts";
import { withWhatItMade } from "./access/made-with.ts";
import type { Makers } from "./access/makers.ts";
import { peopleNamed } from "./access/people.ts";
import type { BootstrapOptions } from "./bootstrap/bootstrap-routes.ts";
import { installCommand } from "./bootstrap/bootstrap-script.ts";
import { eventsOnly, isJournaled, orderOf, pastedSecretRefusal, recordOrder } from "./journaling.ts";
import { isQuestion, type Questions } from "./questions/questions.ts";
import { refusedJson } from "./refusal-json.ts";
import type { RequestTools, ServerParts, Warned } from "./server-parts.ts";
import type { BoltVerb, ServerVerb, Verb } from "./verb.ts";
import { onlyNamed, unfilteredJson, verbs, type AnswerJson, type VerbAnswer, type VerbName } from "./verbs.ts";
import { lastingAccessRefusal } from "./sign-in/refusals.ts";
import { haltCauseOf } from "../../core/protocol/halt-cause.ts";

export interface Answerer extends ServerParts {
  readonly makers: Makers;
  readonly questions: Questions;
  readonly bootstrap: BootstrapOptions;
  /** Gets a field that was left out of an answer of this kind, because its schema does not name it. */
  readonly onUnnamed: (kind: string, field: string) => void;
}

interface Asked {
  readonly name: VerbName;
  readonly answerer: Answerer;
  readonly caller: Caller;
  /** Undefined if the verb gets no journal entry. */
  readonly order: JournalOrder | undefined;
}

/** `input` has passed the verb's schema. Only when the caller's role is too low may it be the bare path parameters. */
export async function answerVerb(
  name: VerbName,
  input: object,
  answerer: Answerer,
  caller: Caller,
): Promise<AnswerJson> {
  const answer = await answerWithOrigins(name, input, answerer, caller);
  return onlyNamed(answer, (field) => answerer.onUnnamed(answer.answer, field));
}

/** Adds what only journals know: who made the listed invites and tokens, or what a revoked token has made. */
async function answerWithOrigins(
  name: VerbName,
  input: object,
  answerer: Answerer,
  caller: Caller,
): Promise<AnswerJson> {
  const answer = await answerAlone(name, input, answerer, caller);
  if (answer.answer !== "auth-token-revoked") return answerer.makers.addTo(answer);
  // A caller may have just revoked their own token. The revocations of what it made must still be carried out.
  const lasting = { ...caller, isValid: () => true };
  const revoking = withWhatItMade(answer, {
    ask: answerer.ask,
    tokens: answerer.tokens,
    cascade: "cascade" in input && input.cascade === true,
    by: caller.actor.name,
    order: (verb, given) => answerAlone(verb, given, answerer, lasting),
  });
  if (answer.signIns !== undefined) return revoking;
  // People may sign in at other bolts, even if this one has no provider.
  const [revoked, { people }] = await Promise.all([revoking, peopleNamed(answer.info.name, answerer)]);
  return people.length === 0 ? revoked : { ...revoked, namesakes: people.map((one) => one.name) };
}

/** Checks the caller's role and carries the verb out. A request above that role is journaled even if it only reads. */
async function answerAlone(name: VerbName, input: object, answerer: Answerer, caller: Caller): Promise<AnswerJson> {
  const { actor } = caller;
  const forbidden =
    roleRefusal(actor.role, verbs[name].role) ?? (verbs[name].givesLastingAccess ? lastingAccessRefusal(caller) : null);
  const order =
    forbidden !== null || isJournaled(name, input) ? orderOf(name, input, actor, answerer.tokens) : undefined;
  const asked = { name, answerer, caller, order };
  const refusal = forbidden ?? pastedSecretRefusal(name, input, answerer.tokens);
  if (refusal !== null) return recorded(asked, refusedJson(refusal));
  if (verbs[name].journal === "each") return carryOut({ ...asked, order: undefined }, input);
  return order !== undefined && verbs[name].journal === "first" ? recordFirst(asked, input) : carryOut(asked, input);
}

/**
 * For an order whose effect is outside the database, such as a new access token, and so cannot be committed together
 * with its journal entry. The entry is written first, from a dry run, so that no effect is ever without one. Then the
 * order is carried out. If it is refused after all, a second entry says so.
 */
async function recordFirst(asked: Asked, given: object): Promise<AnswerJson> {
  const unrecorded = { ...asked, order: undefined };
  // Both runs get the same secret, so that the entry names the id of the access token that will be issued.
  const input = { ...given, secret: drawSecret() };
  const planned = await recorded(asked, await carryOut(unrecorded, { ...input, dryRun: true }));
  if (planned.answer === "refused") return planned;
  // The caller's token may have been revoked while the entry was written.
  const answer = asked.caller.isValid() ? await carryOut(unrecorded, input) : refusedJson(unauthorized);
  return answer.answer === "refused" ? recorded(asked, answer) : answer;
}

/** Writes the journal entry for this answer, if the request gets one, and passes the answer on. */
async function recorded({ answerer, order }: Asked, answer: AnswerJson): Promise<AnswerJson> {
  if (order !== undefined) await recordOrder(answerer.ask, order, outcomeOf(answer));
  return answer;
}

/** Has the server or the bolt answer the verb. The bolt journals what reaches it; all else is journaled from here. */
async function carryOut(asked: Asked, input: object): Promise<AnswerJson> {
  const { name, answerer, caller, order } = asked;
  const { actor } = caller;
  const verb: Verb = verbs[name];
  if ("answer" in verb) return recorded(asked, await answerItself(verb, input, asked));
  // The verb `events` reads the same journal as the audit log. A role that may not read the audit log gets only events
  // from it, and this refusal if it asks for orders.
  const ordersHidden = name === "events" ? roleRefusal(actor.role, verbs["audit-log"].role) : null;
  if (ordersHidden !== null && "kind" in input && input.kind === "order") return refusedJson(ordersHidden);
  const built = await buildRequest(verb, ordersHidden === null ? input : { ...input, kind: "event" }, answerer);
  if (!built.ok) return recorded(asked, refusedJson(built.refusal));
  const whole = isQuestion(built.value)
    ? await answerer.questions.answer(actor.name, built.value)
    : unfilteredJson(await answerer.ask(actor.name, givenBy(actor.name, built.value), order));
  const answer = visibleTo(actor.role, whole);
  const { url, tlsPin } = answerer.bootstrap;
  if (answer.answer === "voucher" || answer.answer === "vouchers")
    return { ...answer, install: installCommand(url(), tlsPin()) };
  if (answer.answer === "published") return withWarnings(await answerer.questions.withPersons(answer), built);
  return ordersHidden !== null && answer.answer === "journal" ? eventsOnly(answer) : answer;
}

/** A freeze or hold says who gave it, which is not for the caller to choose. */
function givenBy(by: string, request: AdminRequest): AdminRequest {
  return request.type === "freeze" || request.type === "hold" ? { ...request, by } : request;
}

async function answerItself(verb: ServerVerb, input: object, { answerer, caller }: Asked): Promise<AnswerJson> {
  try {
    // The cast is safe: where the verb is declared, `serverVerb` makes the compiler check the type of its answer.
    return (await verb.answer(input, answerer, caller)) as AnswerJson;
  } catch (caught) {
    if (caught instanceof Refused) return refusedJson(caught.refusal);
    throw caught;
  }
}

/** The request to the bolt for a checked input, or a refusal. */
export async function buildRequest(verb: BoltVerb, input: object, tools: RequestTools): Promise<Warned<AdminRequest>> {
  const request = await verb.request(input, tools);
  const built = "ok" in request ? request : done(request);
  const refusal = built.ok ? rangeRefusal(patternsIn(built.value)) : null;
  return refusal === null ? built : refused(refusal);
}

/** The patterns that an operator typed for this request. */
function patternsIn(request: AdminRequest): readonly string[] {
  if (request.type === "token-create" || request.type === "freeze") return [request.pattern];
  if (request.type === "invite") return request.bound?.patterns ?? [];
  if (request.type === "push") return request.choice.type === "pattern" ? [request.choice.pattern] : [];
  const isFiltered = request.type === "envoys" || request.type === "envoy-counts";
  return isFiltered && request.filter.hostname !== null ? [request.filter.hostname] : [];
}

/** What the journal entry says of an answer: its refusal, or a detail. */
function outcomeOf(answer: AnswerJson): Pick<Refusal, "code" | "message"> | string {
  if (answer.answer === "refused") return answer.refusal;
  if (answer.answer === "uploaded") return `file ${answer.digest}`;
  if (answer.answer === "auth-token-revoked" && answer.signIns !== undefined) return answer.info.name;
  return answer.answer === "auth-token" ||
    answer.answer === "auth-token-confirmed" ||
    answer.answer === "auth-token-revoked"
    ? `token:${answer.info.id}`
    : "";
}

/**
 * Some answers that a viewer may get quote the output of machines or parts of a policy. This hides those quotes from
 * roles that may not read runs in full (AC-2).
 */
function visibleTo(role: Role, answer: AnswerJson): AnswerJson {
  if (answer.answer === "policy-explained") return explainedTo(role, answer);
  const needed = verbs["run-show"].role;
  if (allows(role, needed)) return answer;
  const hidden = `(shown to the role ${needed})`;
  if (answer.answer === "runs") {
    const runs = answer.runs.map((run) => ({ ...run, outcomes: [], error: run.error === null ? null : hidden }));
    return { ...answer, runs };
  }
  const unquoted = <Rollout extends RolloutBriefJson>(rollout: Rollout): Rollout => ({
    ...rollout,
    halts: rollout.halts.map((halt) =>
      halt.why === "order" || halt.detail === "" || haltCauseOf(halt) === "sign-off"
        ? halt
        : { ...halt, detail: hidden },
    ),
  });
  if (answer.answer === "rollout") return { ...answer, rollout: answer.rollout && unquoted(answer.rollout) };
  if (answer.answer === "status" || answer.answer === "bolt") {
    const { rollout } = answer.status;
    const findings = answer.status.findings?.map((one) =>
      quotesPolicy(one) ? { ...one, says: `${one.title ?? "Failed"}: ${hidden}` } : one,
    );
    return {
      ...answer,
      status: { ...answer.status, ...(findings && { findings }), ...(rollout && { rollout: unquoted(rollout) }) },
    };
  }
  if (answer.answer !== "policy-history") return answer;
  const versions = answer.versions.map(({ lacks, ...version }) => ({
    ...version,
    refusedFor: version.refusedFor === null ? null : hidden,
    ...(lacks === undefined ? {} : { lacks: { ...lacks, first: hidden } }),
  }));
  return { ...answer, versions };
}

/** Lines and names are for those who read runs, which have them too. Values are for those who read diffs. */
function explainedTo(role: Role, answer: VerbAnswer<"config-explain">): AnswerJson {
  const forNames = verbs["run-show"].role;
  const forValues = verbs["config-diff"].role;
  if (allows(role, forValues) || answer.version === null) return answer;
  if (!allows(role, forNames))
    return { ...answer, ...nothingExplained, hidden: `Lines and crates are shown to the role ${forNames}.` };
  // Conditions show values, and so do the names of their resources.
  const crates = answer.crates.map(({ conditions: _conditions, ...crate }) => {
    return { ...crate, variables: crate.variables.map((one) => ({ ...one, value: "(hidden)" })) };
  });
  return { ...answer, crates, hidden: `Values are shown to the role ${forValues}.` };
}
