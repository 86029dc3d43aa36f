/**
 * The confirmation room: holds back the answer to an order until it would outlast this bolt (BO-101 to BO-103). The order is
 * in force meanwhile, and stays so whatever comes of the wait.
 *
 *   carried out --> members are asked, round after round --one has it, or all do--> answered
 *                                                        --none is left to ask--> answered, with `unconfirmed`
 *
 * A member is given up when its link is down, it refuses for good, or the time is up.
 *
 * A new version then waits a second time, until the linked members have the same rows as this bolt. A version that one of
 * them has published meanwhile is here by then, and the answer tells of it (BO-105).
 */
import { clonePlain } from "../../kernel/collections.ts";
import { cover } from "../../kernel/coverage.ts";
import type { BoltId } from "../../kernel/id.ts";
import { after, earliest, ofMs, toMs, type Deadline, type Micros } from "../../kernel/time.ts";
import { transferLimits } from "../../kernel/transfer.ts";
import { nameOf } from "../../roster/names.ts";
import { successorOf } from "../../roster/routing.ts";
import type { CarriedOut, ConfirmableAnswer } from "../confirming.ts";
import type { CallOutcome, World } from "../context.ts";
import { isMemberKey, keepersOf } from "../spanner/keepers.ts";
import type { Handlers, Room } from "../room.ts";
import type { PolicyEvent } from "../policy/events.ts";
import type { PolicyWorld } from "../policy/world.ts";
import { isInService, livingPeers, peersInService } from "../who-counts.ts";
import { answerWith, notAtStandby } from "./answers.ts";
import { callTimeout, nextRound, pauseAfter, takePartAsked, takeReply } from "./rounds.ts";
import { askForRows, awaitsOpinion, onOpinions, type OpinionSources } from "./second-opinion.ts";
import type {
  Asked,
  ConfirmationContext,
  ConfirmationContinuations,
  ConfirmationState,
  Held,
  Question,
  Setback,
  Wait,
} from "./state.ts";
import type { AwaitedBy, SelfCheck } from "../self-check.ts";

/** How long members are asked again. An operator who stops harm has to learn soon where it goes on. */
const patienceMs = { all: toMs(callTimeout), one: 10_000, rows: toMs(callTimeout) } as const;
/** The time that a link needs to open. A script gives its next order sooner than that after a join or a restart. */
const dialingMs = 2_000;
/** For an order that needs one member, so many are asked at once. Each of them reads all files of a publish. */
const askedMax = 3;
/** With so many calls under way, a round waits for its turn. */
export const confirmationCallsMax = 8_192;

export class Confirmation implements Room<ConfirmationContinuations, ConfirmationState> {
  readonly #state: ConfirmationState;
  readonly #sources: OpinionSources;

  constructor(state: ConfirmationState, sources: OpinionSources) {
    this.#state = clonePlain(state);
    this.#sources = sources;
  }

  handlers(ctx: ConfirmationContext): Handlers<ConfirmationContinuations, PolicyEvent> {
    const { waits } = this.#state;
    const awaitLinks = (): void => void (this.#state.dialingUntilMs = toMs(ctx.world.now) + dialingMs);
    return {
      start: awaitLinks,
      due: () => {
        for (const wait of waits.values()) {
          if ((endOf(wait) ?? Infinity) <= ctx.world.now) this.#end(wait, ctx);
          else
            for (const [bolt, asked] of wait.asked)
              if (asked.retryAt !== null && asked.retryAt <= ctx.world.now) this.#retry(wait, bolt, asked, ctx);
        }
      },
      stop: () => {
        for (const wait of waits.values()) this.#end(wait, ctx, true);
      },
      replied: { asked: (question, outcome) => this.#onReply(question, outcome, ctx) },
      followUp: { "second-opinion": (_, call, reply, round) => askForRows(call, reply, round, ctx) },
      gathered: { "second-opinion": (asked, _, replies) => onOpinions(asked, replies, this.#sources, ctx) },
      events: {
        merged: ({ rows }) => (rows.some(({ message }) => message.body.kind === "admit") ? awaitLinks() : undefined),
        "carried-out": (order) => this.#begin(order, ctx),
        "part-asked": ({ bolt, digest, from }) => {
          for (const wait of waits.values()) takePartAsked(wait, bolt, digest, from, ctx.world);
        },
        "farewell-stored": () => {
          for (const wait of waits.values()) if (isFarewell(wait, ctx.world)) this.#onFarewell(wait, ctx);
        },
      },
    };
  }

  /** Whether this room has taken the request, because it needs a second opinion. */
  holds(about: Held, ctx: ConfirmationContext): boolean {
    return awaitsOpinion(about, this.#sources, ctx);
  }

  /** Whether a publish waits for another bolt to fetch it. */
  isPassingPolicyOn(): boolean {
    return [...this.#state.waits.values()].some(({ order }) => order.files !== undefined);
  }

  deadline(): Deadline | undefined {
    if (this.#state.waits.size === 0) return undefined;
    let at: Micros | undefined;
    for (const wait of this.#state.waits.values()) {
      at = earliest(at, endOf(wait));
      for (const { retryAt } of wait.asked.values()) at = earliest(at, retryAt ?? undefined);
    }
    return at === undefined ? undefined : { at, why: "ask again whether an order is stored" };
  }

  selfCheck(awaited: AwaitedBy<ConfirmationContinuations>): SelfCheck<ConfirmationState> {
    const { calls, waits } = this.#state;
    return { derived: { calls: [calls, awaited("asked").length] }, underWay: { waits } };
  }

  image(): ConfirmationState {
    return clonePlain(this.#state);
  }

  #begin(order: CarriedOut, ctx: ConfirmationContext): void {
    const { world } = ctx;
    const { call, needs, requests, files } = order;
    // With `sync: one` the commit has waited for the standby's copy, which has all but the files (SB-6).
    const isForStandby = needs === "one" && isSynchronous(world);
    if (isForStandby ? (files ?? []).length === 0 : requests?.length === 0) return this.#answer(order, new Map(), ctx);
    const standby = world.copy?.sending?.standby ?? null;
    const members = isForStandby ? (standby === null ? [] : [standby]) : membersFor(order, world);
    const isLinked = (bolt: BoltId): boolean => isForStandby || this.#mayAnswer(bolt, world);
    const wait: Wait = {
      order,
      isForStandby,
      lacking: new Map(members.map((bolt) => [bolt, { why: isLinked(bolt) ? "behind" : "unreachable" }])),
      asked: new Map(),
      spare: requests === null ? [] : members.filter(isLinked),
      fetches: new Map(),
      untilMs: toMs(world.now) + (files === undefined ? patienceMs[needs] : transferLimits.stallMs),
    };
    this.#state.waits.set(call, wait);
    this.#goOn(wait, ctx);
  }

  /** Asks further members as far as there is room, and ends the wait once nobody is being asked. */
  #goOn(wait: Wait, ctx: ConfirmationContext): void {
    const { needs, requests, files = [] } = wait.order;
    const room = toMs(ctx.world.now) >= wait.untilMs ? 0 : needs === "one" ? askedMax - wait.asked.size : Infinity;
    for (const bolt of wait.spare.splice(0, room)) {
      const asked: Asked = {
        requests: new Map(wait.isForStandby ? [] : requests?.entries()),
        files: new Map(files.map((file) => [file.digest, file])),
        rounds: 0,
        calls: 0,
        setback: null,
        retryAt: null,
      };
      wait.asked.set(bolt, asked);
      this.#ask(wait, bolt, asked, ctx);
    }
    if (wait.asked.size === 0) this.#end(wait, ctx);
  }

  #ask(wait: Wait, bolt: BoltId, asked: Asked, ctx: ConfirmationContext): void {
    const { call, files, needs } = wait.order;
    asked.retryAt = this.#state.calls < confirmationCallsMax ? null : after(ctx.world.now, pauseAfter(asked));
    if (asked.retryAt !== null) return;
    for (const [about, request] of nextRound(wait, asked)) {
      asked.calls++;
      this.#state.calls++;
      const question = { type: "asked", call, bolt, about, isForRows: needs === "rows" } as const;
      if (files === undefined) ctx.call({ bolt }, request, callTimeout, question);
      else ctx.transfer(bolt, request, question);
    }
  }

  #onReply(question: Question, outcome: CallOutcome, ctx: ConfirmationContext): void {
    const { call, bolt } = question;
    this.#state.calls--;
    const wait = this.#state.waits.get(call);
    const asked = wait?.asked.get(bolt);
    if (wait === undefined || asked === undefined || question.isForRows !== (wait.order.needs === "rows")) return;
    if (outcome.ok && outcome.reply.type === "rollout-reports" && !outcome.reply.acceptsCaller) {
      cover("an order did not wait for a member that would not accept it");
      return this.#drop(wait, bolt, null, ctx);
    }
    takeReply(wait, asked, question, outcome, ctx.world);
    if (--asked.calls > 0) return;
    if (asked.requests.size + asked.files.size === 0)
      return wait.order.needs === "one" ? this.#confirm(wait, ctx) : this.#drop(wait, bolt, null, ctx);
    if (asked.setback === null) this.#ask(wait, bolt, asked, ctx);
    else if (this.#isGivenUp(wait, bolt, asked, ctx.world)) this.#drop(wait, bolt, asked.setback, ctx);
    else asked.retryAt = after(ctx.world.now, pauseAfter(asked));
  }

  #retry(wait: Wait, bolt: BoltId, asked: Asked, ctx: ConfirmationContext): void {
    // A reload has ended `sync: one`, so any member will do.
    if (wait.isForStandby && !isSynchronous(ctx.world)) this.#begin(wait.order, ctx);
    else if (this.#isGivenUp(wait, bolt, asked, ctx.world))
      this.#drop(wait, bolt, asked.setback ?? { why: "behind" }, ctx);
    else this.#ask(wait, bolt, asked, ctx);
  }

  #mayAnswer(bolt: BoltId, world: PolicyWorld): boolean {
    return world.links.has(bolt) || (toMs(world.now) < this.#state.dialingUntilMs && isInService(bolt, world));
  }

  #isGivenUp(wait: Wait, bolt: BoltId, { setback }: Asked, world: PolicyWorld): boolean {
    if (toMs(world.now) >= wait.untilMs) return true;
    if (wait.isForStandby || isFarewell(wait, world)) return false;
    return setback?.isFinal === true || !this.#mayAnswer(bolt, world);
  }

  /** This bolt falls silent now, so the word of one member stands for all that were linked. */
  #onFarewell(wait: Wait, ctx: ConfirmationContext): void {
    if (wait.order.needs === "one") return this.#confirm(wait, ctx);
    for (const bolt of wait.asked.keys()) this.#drop(wait, bolt, null, ctx);
  }

  /** Asks this member no more. Without a setback it is not missed either. */
  #drop(wait: Wait, bolt: BoltId, setback: Setback | null, ctx: ConfirmationContext): void {
    wait.asked.delete(bolt);
    if (setback === null) wait.lacking.delete(bolt);
    else wait.lacking.set(bolt, setback);
    this.#goOn(wait, ctx);
  }

  #confirm({ order }: Wait, ctx: ConfirmationContext): void {
    this.#state.waits.delete(order.call);
    this.#answer(order, new Map(), ctx);
  }

  #end({ order, isForStandby, lacking }: Wait, ctx: ConfirmationContext, isStopping = false): void {
    const { call, answer } = order;
    this.#state.waits.delete(call);
    if (order.needs === "rows") return ctx.respond(call, withRivals(answer, ctx.world));
    if (lacking.size > 0) cover("a member did not confirm an order");
    if (isForStandby && answer.type === "published")
      ctx.refuse(call, notAtStandby(answer.version, [...lacking.values()][0]));
    else this.#answer(order, lacking, ctx, isStopping);
  }

  #answer(order: CarriedOut, lacking: Wait["lacking"], ctx: ConfirmationContext, isStopping = false): void {
    for (const { call, answer: given } of [order, ...(order.others ?? [])]) {
      const answer = answerWith({ answer: given, needs: order.needs }, lacking, ctx.world);
      if (isStopping || answer.type !== "published" || !answer.isNew) ctx.respond(call, answer);
      else this.#begin({ call, answer, needs: "rows", requests: [{ type: "peer-view" }] }, ctx);
    }
  }
}

/** The wait for rows does not outlast its time for a call that is under way, since no member has to answer it. */
function endOf({ order, untilMs }: Wait): Micros | undefined {
  return order.needs === "rows" ? ofMs(Math.ceil(untilMs)) : undefined;
}

function withRivals(answer: ConfirmableAnswer, world: PolicyWorld): ConfirmableAnswer {
  const rivals = world.conflict();
  return rivals !== null && answer.type === "published" ? { ...answer, rivals } : answer;
}

/**
 * The other members that can take an order. The standby and the other keepers come first, because they are asked for
 * what this bolt had once it is gone.
 */
function membersFor({ answer, needs }: CarriedOut, world: PolicyWorld): readonly BoltId[] {
  const { self, roster, links } = world;
  const { members, standbys, byId } = roster.view();
  if (self === null || members.length === 0) return [];
  if (needs === "rows") {
    const silent = "unconfirmed" in answer ? answer.unconfirmed : [];
    return peersInService(world).filter((bolt) => links.has(bolt) && !silent.some((one) => one.bolt === bolt));
  }
  const tooOld = answer.type === "published" ? (answer.behind?.bolts ?? []) : [];
  const all = new Set([standbys.get(self) ?? self, ...keepersOf(self, world), ...members.map(({ id }) => id)]);
  const able = needs === "one" ? new Set(livingPeers(world)) : all;
  // The successor of a bolt that leaves has not joined yet.
  return [...all].filter(
    (bolt) =>
      able.has(bolt) && bolt !== self && bolt !== successorOf(self, byId) && !tooOld.includes(nameOf(world, bolt)),
  );
}

/**
 * Whether the order has put this bolt out. A member ends the stream once it has stored such a row, and shows the row on
 * the next connection (gossip/farewell.ts).
 */
function isFarewell({ order: { answer } }: Wait, world: World): boolean {
  return (
    (answer.type === "left" || answer.type === "removed") && world.self !== null && !isMemberKey(world.self, world)
  );
}

function isSynchronous({ copy }: World): boolean {
  return copy?.sending?.isSynchronous === true;
}
