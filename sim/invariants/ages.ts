/**
 * Checks that no bolt shows a peer's beacon as too young (I11). A receiver cannot know how long a beacon was in
 * transit, so that time is allowed for. A relay, which is a bolt that passes on another's beacon, does know how long it
 * held the beacon, and has to say so. The times at which a beacon was signed, relayed and received are taken from the
 * inputs and effects of all bolts, not from their own state. So a relay that understates is found by the ages that
 * other bolts show.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Beacon, SignedBeacon } from "../../src/core/protocol/fleet.ts";
import type { SimProcess } from "../world/process.ts";
import type { Oracle, Round, Stage } from "./oracle.ts";

/** The number of beacons of each author whose signing times are kept. */
const keptPerAuthor = 4_096;
/** Tolerance for rounding to whole milliseconds, ms. */
const roundingMs = 3;

/** The longest transit of a relay's answer, µs: calls time out sooner. */
const relayedForUs = 10_000_000;
/** A transit that an operator would notice, µs. */
const longTransitUs = 1_000_000;

type Numbered = Pick<Beacon, "author" | "incarnation" | "number">;

/** A beacon that was signed, with the recent answers of relays that held it. */
interface Signed {
  readonly incarnation: number;
  readonly number: number;
  readonly atUs: number;
  relayed: readonly Relayed[];
}

/** The newest beacon of an author that a bolt has accepted, and its transit time, µs. */
interface Held {
  readonly signed: Signed;
  readonly transitUs: number;
}

/** An answer in which a relay passed a beacon on: when it was sent, and how long the beacon had taken to the relay. */
interface Relayed {
  readonly by: SimProcess;
  readonly atUs: number;
  readonly transitUs: number;
}

export class Ages implements Oracle {
  readonly #stage: Stage;
  /** The signed beacons of each author, the newest last. */
  readonly #signed = new Map<BoltId, Signed[]>();
  /** The newest beacons that each running process has, by the index of its machine and then by author. */
  readonly #held: { readonly epoch: number; readonly byAuthor: Map<BoltId, Held> }[] = [];
  /** Tolerance for the slowest clock so far, as a share of the age. Any bolt may have relayed a beacon. */
  #slowness = 0;

  constructor(stage: Stage) {
    this.#stage = stage;
  }

  /** Records the beacons that a bolt signs, relays or receives. */
  onInput(process: SimProcess, input: Input, effects: readonly Effect[]): void {
    const { nowUs } = this.#stage.world.loop;
    this.#slowness = this.#slownessAt(process);
    for (const effect of effects) {
      if (effect.type === "beacon") this.#sign(effect.beacon, nowUs);
      else if (effect.type === "respond" && effect.answer.type === "beacon") {
        const { fresh, beacon } = effect.answer;
        if (fresh !== null) this.#sign(fresh, nowUs);
        else if (beacon !== null) this.#relay(process, nowUs, beacon);
      }
    }
    if (input.type === "message" && (input.message.type === "beacon" || input.message.type === "newest")) {
      const { beacon } = input.message;
      const isFromAuthor = input.from === null || input.from === beacon.message.author;
      this.#receive(process, nowUs, beacon, isFromAuthor);
    } else if (input.type === "reply" && input.outcome.ok && input.outcome.reply.type === "beacon") {
      const { beacon } = input.outcome.reply;
      if (beacon !== null) this.#receive(process, nowUs, beacon, false);
    }
  }

  check({ inTurn }: Round): void {
    const { processes, loop } = this.#stage.world;
    for (const server of processes)
      if (server.bolt() !== null && (server === inTurn || this.#isSuspect(server, loop.nowUs))) this.#judge(server);
  }

  atEnd(): void {
    for (const server of this.#stage.world.processes) if (server.bolt() !== null) this.#judge(server);
  }

  /** A cheap test whether some age looks too young. `#judge` needs the status, which costs a hundred times as much. */
  #isSuspect(process: SimProcess, nowUs: number): boolean {
    for (const [author, held] of this.#heldBy(process)) {
      if (isTooYoung(process.beaconAgeMs(author), held, nowUs, this.#slownessAt(process))) return true;
    }
    return false;
  }

  /** Compares the ages that a bolt shows with the signing times. */
  #judge(process: SimProcess): void {
    const { judges, world } = this.#stage;
    const { nowUs } = world.loop;
    for (const { id, name, ageMs } of process.status()?.bolts ?? []) {
      const held = id === process.id ? undefined : this.#heldBy(process).get(id);
      if (held === undefined || !isSame(process.keyring()?.authors.get(id), held.signed)) continue;
      // A bolt drops the beacon of a removed peer. If that removal is undone, it shows the age of its copy of the fleet.
      if (process.beaconAgeMs(id) === null) continue;
      // The time in transit is never held against a bolt, but the verdict says so if an operator would notice it.
      const missingUs = nowUs - held.signed.atUs - 1_000 * (ageMs ?? Infinity);
      const isPrompt = Math.min(held.transitUs, missingUs) <= longTransitUs;
      judges("I11 a heartbeat was not long in transit", isPrompt, "heartbeat-delayed", [process]);
      if (!isTooYoung(ageMs, held, nowUs, 0)) continue;
      const isBeyondDrift = isTooYoung(ageMs, held, nowUs, this.#slownessAt(process));
      const text = `shows ${name} ${ageMs.toFixed(0)} ms old, but it is ${trueAgeMs(held, nowUs).toFixed(0)} ms`;
      if (judges("I11 no slow clock explains a young age", isBeyondDrift, "slow-clock", [process]))
        this.#stage.fail("I11", process, text);
    }
  }

  #slownessAt({ clock }: SimProcess): number {
    return Math.max(this.#slowness, clock.slowness);
  }

  /** The beacons of the current process of a machine. A restarted process begins without any. */
  #heldBy(process: SimProcess): Map<BoltId, Held> {
    const epoch = process.epoch();
    const known = this.#held[process.index];
    if (known?.epoch === epoch) return known.byAuthor;
    const byAuthor = new Map<BoltId, Held>();
    this.#held[process.index] = { epoch, byAuthor };
    return byAuthor;
  }

  #sign({ author, incarnation, number }: Numbered, atUs: number): void {
    const all = this.#signed.getOrInsertComputed(author, () => []);
    if (all.length >= keptPerAuthor) all.splice(0, keptPerAuthor / 2);
    all.push({ incarnation, number, atUs, relayed: [] });
  }

  #relay(by: SimProcess, nowUs: number, { message }: SignedBeacon): void {
    const held = this.#heldBy(by).get(message.author);
    if (held === undefined || !isSame(message, held.signed)) return;
    held.signed.relayed = [...recentRelays(held.signed, nowUs), { by, atUs: nowUs, transitUs: held.transitUs }];
  }

  /**
   * Records the arrival of a beacon. If it comes straight from its author, it was in transit since it was signed. A
   * beacon that the bolt ignored, because its author was no member yet or only a takeover asked for it, is not
   * recorded: it may come again by a slower route.
   */
  #receive(process: SimProcess, nowUs: number, { message }: SignedBeacon, isFromAuthor: boolean): void {
    const { author } = message;
    const held = this.#heldBy(process);
    if (isSame(held.get(author)?.signed, message) || !isSame(process.keyring()?.authors.get(author), message)) return;
    if (process.beaconAgeMs(author) === null) return;
    const signed = this.#signed.get(author)?.findLast((one) => isSame(one, message));
    if (signed === undefined) return;
    held.set(author, { signed, transitUs: isFromAuthor ? nowUs - signed.atUs : transitOf(signed, process, nowUs) });
  }
}

/** The longest possible transit of a beacon, without the time that relays held it. */
function transitOf(signed: Signed, receiver: SimProcess, nowUs: number): number {
  // The answer may have lain unread for all of a pause.
  if (receiver.isResuming) return nowUs - signed.atUs;
  const ways = recentRelays(signed, nowUs)
    .filter(({ by }) => by !== receiver)
    .map(({ atUs, transitUs }) => nowUs - atUs + transitUs);
  return ways.length === 0 ? nowUs - signed.atUs : Math.max(...ways);
}

function recentRelays({ relayed }: Signed, nowUs: number): readonly Relayed[] {
  return relayed.filter(({ atUs }) => nowUs - atUs <= relayedForUs);
}

/** The least age that a bolt may show: the time since the signing, less the time in transit. */
function trueAgeMs({ signed, transitUs }: Held, nowUs: number): number {
  return (nowUs - signed.atUs - transitUs) / 1_000;
}

function isTooYoung(ageMs: number | null, held: Held, nowUs: number, slowness: number): ageMs is number {
  return ageMs !== null && ageMs + roundingMs < trueAgeMs(held, nowUs) * (1 - slowness);
}

function isSame(a: Omit<Numbered, "author"> | undefined, b: Omit<Numbered, "author">): boolean {
  return a?.number === b.number && a.incarnation === b.incarnation;
}
