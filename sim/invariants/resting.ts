/**
 * Checks the gossip of a spanner at rest (I19). Each bolt sends one heartbeat in each tier-1 interval, on the streams of
 * just those peers that its multicast cannot reach (GS-7). It compares rosters once in each tier-2 interval (GS-13), and
 * gossips no more than that.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { SimProcess } from "../world/process.ts";
import type { SimWorld } from "../world/world.ts";
import { isSmall, reachesByMulticast } from "./spreading.ts";
import type { Oracle, Stage } from "./oracle.ts";

/** The longest backoff, after which a bolt has done all that it put off during a fault. */
const backoffUs = 66_000_000;
/** By then bolts know who hears their multicast. */
const heartbeats = 4;
/** Intervals vary by a tenth, and an exchange begins after a short random wait. */
const jitter = 0.1;
const slackUs = 500_000;
/** On a slower network, or with shorter intervals, bolts rightly ask for heartbeats that are still on their way. */
const latencyMaxUs = 200_000;
const intervalMinUs = 2_000_000;

/** When a bolt last did something that it repeats, by its own clock. At first that is when the rest began. */
interface Beat {
  atUs: number;
  isSeen: boolean;
}

export class Resting implements Oracle {
  readonly #stage: Stage;
  /** The members while they are at rest, and else nobody. */
  #members: readonly SimProcess[] = [];
  readonly #beats = new Map<SimProcess, Map<string, Beat>>();
  /** The last reload of each bolt, unless it has succeeded. Until then its settings may differ from its server.yaml. */
  readonly #reloads = new Map<SimProcess, number>();
  /** What has to stay the same, and since when it has. */
  #state: readonly unknown[] = [];
  #sinceUs = 0;
  /** These count only if the rest still lasts at the next check. */
  #suspected: (readonly [SimProcess, string])[] = [];

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  onInput(by: SimProcess, input: Input, effects: readonly Effect[], nowUs: number): void {
    const { world } = this.#stage;
    if (world.envoys.length > 0) return;
    this.#followReloads(by, input, effects);
    if (!this.#members.includes(by) || this.#reloads.has(by)) return;
    const isAudit = (effect: Effect): boolean => effect.type === "call" && effect.request.type === "reconcile";
    const texts = [
      this.#offBeat(
        by,
        "heartbeat",
        by.config.tier1Us,
        nowUs,
        effects.some(({ type }) => type === "beacon"),
      ),
      this.#offBeat(by, "exchange of rosters", by.config.tier2Us, nowUs, effects.some(isAudit)),
      ...effects.map((effect) => this.#needless(by, effect, world)),
    ];
    for (const text of texts) if (text !== null) this.#suspected.push([by, text]);
  }

  check(): void {
    const { judges, world } = this.#stage;
    if (!judges("I19 a small spanner has no machines", hasOnlyGossip(world))) return;
    const { loop, calm, processes } = world;
    const members = processes.filter((one) => one.bolt()?.phase === "member");
    const state = members.flatMap((one) => [one.config, one.bolt()?.roster.digest()]);
    const isSame = state.length === this.#state.length && state.every((part, at) => part === this.#state[at]);
    if (!isSame || !areInStep(members, world)) this.#sinceUs = loop.nowUs;
    this.#state = state;
    const restUs = Math.min(loop.nowUs - this.#sinceUs, calm.clearForUs("rest"));
    const isAtRest = restUs > backoffUs + heartbeats * calm.heartbeatUs && calm.latencyUs <= latencyMaxUs;
    const found = this.#suspected;
    this.#suspected = [];
    this.#members = isAtRest ? members : [];
    if (!isAtRest) this.#beats.clear();
    if (judges("I19 gossip at rest keeps its intervals", isAtRest))
      for (const [by, text] of found) this.#stage.fail("I19", by, text);
  }

  #followReloads(by: SimProcess, input: Input, effects: readonly Effect[]): void {
    if (
      input.type === "request" &&
      "admin" in input.request &&
      input.request.admin.type === "reconfigure" &&
      !input.request.admin.dryRun
    )
      this.#reloads.set(by, input.call);
    const call = this.#reloads.get(by);
    const isDone = (effect: Effect): boolean =>
      effect.type === "respond" && effect.call === call && effect.answer.type !== "refused";
    if (call !== undefined && (input.type === "start" || effects.some(isDone))) this.#reloads.delete(by);
  }

  #offBeat(by: SimProcess, what: string, everyUs: number, nowUs: number, isDone: boolean): string | null {
    const beats = this.#beats.getOrInsertComputed(by, () => new Map());
    const last = beats.get(what) ?? { atUs: nowUs, isSeen: false };
    const gapUs = nowUs - last.atUs;
    const isLate = gapUs > (1 + jitter) * everyUs + slackUs;
    const isEarly = isDone && last.isSeen && gapUs < (1 - jitter) * everyUs - slackUs;
    beats.set(what, isDone || isLate ? { atUs: nowUs, isSeen: isDone } : last);
    if (!isLate && !isEarly) return null;
    return `${isLate ? "has not begun" : "repeats"} its periodic ${what} ${isLate ? "in time" : "too soon"}, although no fault is in force; it is due every ${everyUs / 1e6} s, and ${(gapUs / 1e6).toFixed(1)} s have passed`;
  }

  #needless(by: SimProcess, effect: Effect, world: SimWorld): string | null {
    if (effect.type === "beacon") {
      const peer = this.#members.find(
        (one) => one !== by && effect.to.includes(one.id) === reachesByMulticast(by, one, world),
      );
      if (peer === undefined) return null;
      if (!effect.to.includes(peer.id))
        return `sends no heartbeats to ${peer.name}, which its multicast does not reach`;
      // A peer that asks within each interval may get its answer before the datagram, which then counts for nothing.
      const asksEarly = (peer.config.staleAfterUs ?? Infinity) / 2 < (1 + jitter) * by.config.tier1Us;
      return asksEarly ? null : `sends heartbeats on the stream to ${peer.name}, which hears its multicast`;
    }
    // A bolt asks for a heartbeat at half of `stale_after`, which may be set to less than an interval.
    if (by.config.staleAfterUs !== null) return null;
    // The state of a disk can change by itself.
    if (effect.type === "tell" && effect.message.type === "hearing" && effect.message.disk !== undefined) return null;
    if (effect.type === "multicast" || (effect.type === "tell" && this.#members.some(({ id }) => id === effect.to)))
      return `sends the message ${effect.message.type}, although nothing has changed`;
    if (effect.type !== "call") return null;
    const { type } = effect.request;
    const isNeedless = type === "newest-beacon" || type === "fetch" || type === "offer";
    return isNeedless ? `makes the request ${type}, although nothing has changed` : null;
  }
}

/** Machines cause further heartbeats, so heartbeats are judged only in a small world without any. */
export function hasOnlyGossip(world: SimWorld): boolean {
  return isSmall(world) && world.envoys.length === 0;
}

/** Whether these are all members of one spanner, linked with each other, and with equal and complete rosters. */
function areInStep(members: readonly SimProcess[], { streams }: SimWorld): boolean {
  const first = members[0]?.bolt()?.roster;
  if (members.length < 2 || first?.view().members.length !== members.length) return false;
  return members.every((one) => {
    const roster = one.bolt()?.roster;
    if (roster?.digest() !== first.digest() || roster.waitingCount() > 0) return false;
    if (Math.min(one.config.tier1Us, one.config.tier2Us) < intervalMinUs) return false;
    return members.every((other) => other === one || streams.linkedForUs(one, other.id) > intervalMinUs);
  });
}
