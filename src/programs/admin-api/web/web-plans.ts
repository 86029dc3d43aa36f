/**
 * Orders of browsers. Each carries out a preview that was shown, once (OR-3 to OR-5).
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
  readonly atMs: number;
  /** Hashes of verb and input, and of what the preview said. */
  readonly order: string;
  readonly effect: string;
  readonly answer?: Promise<AnswerJson>;
}

export class WebPlans {
  readonly #now: () => number;
  readonly #plans = new Map<string, Plan>();
  /** Orders of one verb take turns, so that each is compared with what the one before has left. */
  readonly #turns = new Map<PageOrder, Promise<unknown>>();

  /** `now`: the clock of the sessions. */
  constructor(now: () => number) {
    this.#now = now;
  }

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
    const ageMax = { any: Infinity, recent: recentSignInMs, new: Math.min(recentSignInMs, atMs - plan.atMs) };
    if (atMs - (caller.signedInAtMs ?? 0) >= ageMax[pageOrders[name]]) return refuse(request, signInAgain);
    const carry = (): Promise<AnswerJson> => carryOut(request, plan);
    const answer = (this.#turns.get(name) ?? Promise.resolve()).then(carry, carry);
    this.#turns.set(name, answer);
    this.#keep(id, { ...plan, user, atMs, answer });
    return answer;
  }

  #keep(id: string, plan: Plan): void {
    this.#plans.delete(id);
    this.#plans.set(id, plan);
    const own = [...this.#plans].filter(([, { user }]) => user === plan.user);
    for (const [key] of own.slice(0, -planLimits.each)) this.#plans.delete(key);
  }
}

async function carryOut(request: PageRequest, plan: Plan): Promise<AnswerJson> {
  const { answer, effect } = await preview(request);
  if (answer.answer === "refused") return refuse(request, answer.refusal);
  if (effect !== plan.effect) return refuse(request, planChanged);
  if (!request.caller.isValid()) return refuse(request, unauthorized);
  // A publish of vigocli or of another bolt does not wait for its turn here.
  const shown = answer.answer === "published" ? { tree: answer.tree, after: answer.preview?.after } : {};
  return request.ask(request.name, { ...request.input, ...shown });
}

async function refuse({ input, record }: PageRequest, refusal: RefusalJson): Promise<AnswerJson> {
  if (input.dryRun !== true) await record(refusal);
  return { answer: "refused", refusal, row: null };
}

async function preview({ name, input, ask }: PageRequest): Promise<{ answer: AnswerJson; effect: string }> {
  const answer = await ask(name, { ...input, dryRun: true });
  // The dry run of a drain does not say that it would replace one that is under way.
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
