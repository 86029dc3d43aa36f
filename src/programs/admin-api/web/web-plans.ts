/**
 * Makes sure that an order from a browser does what the user saw in its preview, and is carried out only once, even if
 * the page sends it again after a lost connection (OR-3 to OR-5). The page first sends the order as a dry run, under a
 * random id, and the server remembers that preview as a plan. The real order names the same id.
 *
 *   dry run --> plan --order, sign-in fresh enough--> dry run again --the same--> carried out; the answer is kept
 *                                                                    '--else--> PLAN_CHANGED
 */
import type { Refusal } from "../../../core/kernel/refusal.ts";
import type { AnswerJson, VerbName } from "../verbs.ts";
import type { RefusalJson } from "../../../adapters/status/json.ts";
import { hashOf, type Caller } from "../access/caller.ts";
import { unauthorized } from "../access/guard.ts";
import { pageOrders, recentSignInMs, type PageOrder } from "./page-orders.ts";

/** `each`: the plans kept for one user; the oldest is dropped first. */
export const planLimits = { keptMs: 15 * 60_000, each: 200 } as const;

export interface PageRequest {
  readonly name: PageOrder;
  readonly input: { readonly dryRun?: boolean; readonly bolt?: string };
  /** The id of the plan, which the page draws at random. */
  readonly plan: string;
  readonly caller: Caller;
  readonly ask: (name: VerbName, input: object) => Promise<AnswerJson>;
  /** Writes into the journal that the order was refused here. */
  readonly record: (refusal: RefusalJson) => Promise<void>;
}

interface Plan {
  readonly user: string;
  /** When the preview was made, or the order was confirmed. */
  readonly atMs: number;
  /** A hash of the verb and its input. */
  readonly order: string;
  /** A hash of what the preview said would happen. */
  readonly effect: string;
  /** Set once the order is confirmed. A repeated order gets this answer, and is not carried out again. */
  readonly answer?: Promise<AnswerJson>;
}

export class WebPlans {
  readonly #now: () => number;
  readonly #plans = new Map<string, Plan>();
  /** By verb, its latest order. Orders of one verb run in turn, so that each dry run sees the effect of the last. */
  readonly #turns = new Map<PageOrder, Promise<unknown>>();

  /** `now`: the clock of the sessions. */
  constructor(now: () => number) {
    this.#now = now;
  }

  /** Answers a dry run and keeps it as a plan, or carries out the order that an earlier plan was made for. */
  async answer(request: PageRequest): Promise<AnswerJson> {
    const { name, input, plan: id, caller } = request;
    const user = caller.actor.name;
    const atMs = this.#now();
    if (!/^[\w-]{16,64}$/u.test(id)) return refuse(request, noPlan);
    for (const [key, plan] of this.#plans) if (atMs - plan.atMs > planLimits.keptMs) this.#plans.delete(key);
    const order = hashOf(JSON.stringify([name, { ...input, dryRun: false }]));
    if (input.dryRun === true) {
      const { answer, effect } = await preview(request);
      if (answer.answer !== "refused" && !this.#plans.has(id)) this.#keep(id, { user, atMs, order, effect });
      return answer;
    }
    const plan = this.#plans.get(id);
    if (plan?.order !== order) return refuse(request, noPlan);
    if (plan.answer !== undefined) return plan.user === user ? plan.answer : refuse(request, noPlan);
    // How old the sign-in may be, by what the verb demands. For `new` it must be younger than the preview.
    const ageMax = { any: Infinity, recent: recentSignInMs, new: Math.min(recentSignInMs, atMs - plan.atMs) };
    if (atMs - (caller.signedInAtMs ?? 0) >= ageMax[pageOrders[name]])
      return refuse(request, { ...signInAgain, ...(caller.vouched && { next: "sign in again at your provider" }) });
    const carry = (): Promise<AnswerJson> => carryOut(request, plan);
    const answer = (this.#turns.get(name) ?? Promise.resolve()).then(carry, carry);
    this.#turns.set(name, answer);
    this.#keep(id, { ...plan, user, atMs, answer });
    return answer;
  }

  /** Stores a plan as the newest, and drops its user's oldest plans beyond the limit. */
  #keep(id: string, plan: Plan): void {
    this.#plans.delete(id);
    this.#plans.set(id, plan);
    const own = [...this.#plans].filter(([, { user }]) => user === plan.user);
    for (const [key] of own.slice(0, -planLimits.each)) this.#plans.delete(key);
  }
}

/** Repeats the dry run, and gives the real order only if its effect is still the one that the user confirmed. */
async function carryOut(request: PageRequest, plan: Plan): Promise<AnswerJson> {
  const { answer, effect } = await preview(request);
  if (answer.answer === "refused") return refuse(request, answer.refusal);
  if (effect !== plan.effect) return refuse(request, planChanged);
  if (!request.caller.isValid()) return refuse(request, unauthorized);
  // vigocli or another bolt could still publish between this dry run and a rollback. Given these two digests, the bolt
  // itself refuses the rollback in that case.
  const isRollback = answer.answer === "published" && request.name === "config-rollback";
  const shown = isRollback ? { tree: answer.tree, after: answer.preview?.after } : {};
  return request.ask(request.name, { ...request.input, ...shown });
}

async function refuse({ input, record }: PageRequest, refusal: RefusalJson): Promise<AnswerJson> {
  if (input.dryRun !== true) await record(refusal);
  return { answer: "refused", refusal, row: null };
}

/** Runs the order as a dry run. `effect` is a hash of those parts of the result that must not change. */
async function preview({ name, input, ask }: PageRequest): Promise<{ answer: AnswerJson; effect: string }> {
  const answer = await ask(name, { ...input, dryRun: true });
  // A drain replaces one that is under way, but its dry run does not say so. So the current state is compared too.
  const before = name === "drain" ? await ask("drain-status", { bolt: input.bolt }) : null;
  const state = before?.answer === "drain" ? before.report.state : null;
  const effect = name === "drain" || name === "rebalance" ? [state, targetsOf(answer)] : effectOf(answer);
  return { answer, effect: hashOf(JSON.stringify(effect)) };
}

/** The targets of the moves, without their numbers of envoys: in a large fleet those change all the time. */
function targetsOf(answer: AnswerJson): readonly string[] {
  const moves = answer.answer === "rebalance" ? answer.bolts : answer.answer === "drain" ? [answer] : [];
  return [...new Set(moves.flatMap(({ report }) => report?.plan.map(({ to }) => `${report.bolt} ${to}`) ?? []))].sort();
}

/** The part of a preview that a person agrees to, beside the input. */
function effectOf(answer: AnswerJson): unknown {
  if (answer.answer === "published") return [answer.version, answer.tree, answer.changes];
  // A resume excuses the machines of all halts, so it must not meet one that its preview did not show.
  if (answer.answer === "rollout-ordered") return [answer.rollout.version, answer.rollout.halts];
  if (answer.answer === "pause-ordered") return answer.pauses.map(({ machines, reason }) => [machines, reason]);
  if (answer.answer === "pushed") return Object.values(answer.report.counts).reduce((sum, count) => sum + count);
  if (answer.answer === "reassigned") return [answer.envoy, answer.placement];
  if (answer.answer === "taken-out") return [answer.envoy, answer.hostname, answer.bolt];
  if (answer.answer === "removed" || answer.answer === "fenced") return answer.target;
  return answer.answer === "auth-token-revoked" ? answer.info.id : null;
}

const noPlan: Refusal = {
  code: "PLAN_UNKNOWN",
  message: "This server knows no preview of this order; it keeps one for 15 minutes, and not across a restart.",
  next: "read the new preview, and confirm again",
};
const planChanged: Refusal = {
  code: "PLAN_CHANGED",
  message: "Something changed since the preview, so nothing was done.",
  next: "read the new preview, and confirm again",
};
const signInAgain: Refusal = {
  code: "SIGN_IN_AGAIN",
  message: "This needs a new sign-in; nothing was done.",
  next: "enter your token, or a new link of vigocli web",
};
