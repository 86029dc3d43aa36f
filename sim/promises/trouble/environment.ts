/**
 * What is really the case around the servers, and since when. It is sampled, so a "since" is never earlier than the
 * truth. The judges of P10 ask it whether a check has had the time that the manual gives it.
 */
import type { Keyring } from "../../../src/core/bolt/machine.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { StatusReport } from "../../../src/core/protocol/status.ts";
import type { Fault } from "../../scenario/fault-forms.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { longestWayUs } from "../../scenario/network-forms.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Assertion, SentRequest } from "../../invariants/oracle.ts";
import { outcomeOf } from "../history.ts";
import type { Scene } from "../judge.ts";
import type { Calm } from "../../world/calm.ts";
import type { FaultLog } from "../fault-log.ts";

/** The manual gives a peer this long to connect after a start or an admission. */
const connectingUs = 10_000_000;

const holdUps = /^(?:disk-slow|pause|slow|overload)$/u;

/** Since when one process has known each of its peers. */
interface Acquaintances {
  readonly epoch: number;
  readonly sinceUs: Map<BoltId, number>;
  keyring: Keyring | null;
}

export class Environment {
  readonly #scene: Scene;
  readonly #lives: {
    readonly epoch: number;
    readonly isPaused: boolean;
    readonly isWaiting: boolean;
    readonly sinceUs: number;
  }[] = [];
  /** The interval of heartbeats that each server last started with, and the reloads of its last process. */
  readonly #startIntervalsUs: number[] = [];
  readonly #reloads: { readonly sent: SentRequest; readonly intervalUs: number }[][] = [];
  readonly #acquaintances: Acquaintances[] = [];
  readonly #faults = new Set<Fault["fault"]>();
  #clocksChangedUs = 0;
  #delayUs: number;
  #heartbeatUs: number | null = null;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#delayUs = longestWayUs(scene.scenario.network);
  }

  get calm(): Calm {
    return this.#scene.world.calm;
  }

  get struck(): FaultLog {
    return this.#scene.struck;
  }

  get nowUs(): number {
    return this.#scene.world.loop.nowUs;
  }

  /** The longest time that a message has ever been on its way, unless its link was cut. */
  get delayUs(): number {
    return this.#delayUs;
  }

  onEvent(event: ScenarioEvent): void {
    if (!("fault" in event)) return;
    const endUs = ("until" in event ? event.until : undefined) ?? event.at;
    this.#faults.add(event.fault);

    if (event.fault.startsWith("clock")) this.#clocksChangedUs = Math.max(this.#clocksChangedUs, endUs);
    if (event.fault === "delay") this.#delayUs += event.by.max;
    if (event.fault === "reorder") this.#delayUs += event.by;
    // A pause may be over before the next sample.
    if (event.fault === "pause") this.#lives.length = 0;
  }

  /** The time since the last order that makes machines move. */
  sinceMoveUs(): number {
    const last = this.#scene.history.requests.findLast(
      ({ request }) => (request.type === "drain" || request.type === "rebalance") && request.request.type !== "status",
    );
    return this.nowUs - (last?.sentUs ?? 0);
  }

  onStart(server: SimProcess, intervalUs: number): void {
    this.#startIntervalsUs[server.index] = intervalUs;
  }

  onReload(sent: SentRequest, intervalUs: number): void {
    const earlier = this.#reloads[sent.to.index]?.filter((one) => one.sent.epoch === sent.epoch) ?? [];
    this.#reloads[sent.to.index] = [...earlier, { sent, intervalUs }];
  }

  sample(): void {
    const { nowUs } = this;
    const { processes } = this.#scene.world;
    this.#heartbeatUs = null;
    for (const server of processes) {
      const life = this.#lives[server.index];
      const isPaused = server.isPaused();
      // A primary whose start waits for its standby hears nobody yet.
      const isWaiting = server.isUp() && server.outline() === null;
      if (life?.epoch !== server.epoch() || life.isPaused !== isPaused || life.isWaiting !== isWaiting) {
        this.#lives[server.index] = { epoch: server.epoch(), isPaused, isWaiting, sinceUs: nowUs };
      }
      this.#acquaintancesOf(server);
    }
  }

  /** Whether the server has just started or just learned of this peer, and need not complain of its silence yet. */
  isNewTo(server: SimProcess, peer: BoltId): boolean {
    const { sinceUs } = this.#acquaintancesOf(server);
    if (!sinceUs.has(peer)) sinceUs.set(peer, this.nowUs);
    return (this.nowUs - (sinceUs.get(peer) ?? 0)) * (1 - server.clock.slowness) <= connectingUs;
  }

  #acquaintancesOf(server: SimProcess): Acquaintances {
    let known = this.#acquaintances[server.index];
    if (known?.epoch !== server.epoch())
      known = this.#acquaintances[server.index] = { epoch: server.epoch(), sinceUs: new Map(), keyring: null };
    const keyring = server.keyring();
    if (keyring === known.keyring) return known;
    known.keyring = keyring;
    for (const { bolt } of keyring?.peers ?? []) if (!known.sinceUs.has(bolt)) known.sinceUs.set(bolt, this.nowUs);
    return known;
  }

  /** Whether one of these faults has begun so far. */
  hasHad(...faults: Fault["fault"][]): boolean {
    return faults.some((fault) => this.#faults.has(fault));
  }

  /** Whether a server with this key was paused, or short of processor or disk, too lately to have got over it. */
  wasHeldUp(bolt: BoltId): boolean {
    const names = this.withKey(bolt).map(({ name }) => name);
    const lately = { fromUs: this.nowUs - this.calm.settlingUs("links"), toUs: this.nowUs };
    const isClear = this.calm.isClear(
      lately,
      "links",
      ({ cause, server = "" }) => holdUps.test(cause) && names.includes(server),
    );
    return !this.#scene.judges("P10 a server keeps to its times", isClear);
  }

  /** Whether one of these keys may have two histories, because its disk went back or was copied. Only a new key ends that. */
  mayHaveTwoHistories(...bolts: BoltId[]): boolean {
    const { history, world } = this.#scene;
    const isSplit = (bolt: BoltId): boolean =>
      world.hasTwin(bolt) ||
      history.hasRewoundSince(0, this.withKey(bolt)) ||
      this.struck.excuses("flood", [{ id: bolt }]);
    return !this.#scene.judges("P10 a key has one history", !bolts.some(isSplit));
  }

  /** How long the server has been running, paused or off. */
  unchangedUs(server: SimProcess): number {
    return this.nowUs - (this.#lives[server.index]?.sinceUs ?? this.nowUs);
  }

  clocksSteadyUs(): number {
    const { nowUs } = this;
    const isFrozen = ({ clock }: SimProcess): boolean => clock.wallMs(nowUs) === clock.wallMs(nowUs + 1_000_000);
    return this.hasHad("clock-freeze") && this.#scene.world.processes.some(isFrozen)
      ? 0
      : nowUs - this.#clocksChangedUs;
  }

  /** The intervals of heartbeats of which one is in effect: a reload may have been refused, or have no answer. */
  intervalsUs(server: SimProcess): number[] {
    let possible = [{ intervalUs: this.#startIntervalsUs[server.index] ?? server.config.tier1Us, answeredUs: -1 }];
    for (const { sent, intervalUs } of this.#reloads[server.index] ?? []) {
      const outcome = sent.epoch === server.epoch() ? outcomeOf(sent) : "refused";
      if (outcome === "refused") continue;
      // Of two reloads that were under way at once, the server may have taken either last.
      if (outcome === "confirmed") possible = possible.filter(({ answeredUs }) => answeredUs >= sent.sentUs);
      possible.push({ intervalUs, answeredUs: sent.answeredUs ?? -1 });
    }
    return possible.map(({ intervalUs }) => intervalUs);
  }

  /** The longest interval of heartbeats at the last sample. */
  heartbeatUs(): number {
    const { processes } = this.#scene.world;
    return (this.#heartbeatUs ??= Math.max(...processes.flatMap((one) => this.intervalsUs(one))));
  }

  /** Whether an assertion is due that needs calm without any order, and `moreUs` of it. */
  judgesAtRest(assertion: Assertion, moreUs = 0): boolean {
    const dueUs = this.calm.settlingUs("rest") + 10 * this.#delayUs + moreUs;
    return this.#scene.judges(assertion, this.calm.clearForUs("rest") >= dueUs);
  }

  /** The machines that have this key: more than one after a clone or a theft. */
  withKey(bolt: BoltId): SimProcess[] {
    return this.#scene.world.processes.filter(({ id }) => id === bolt);
  }

  /** The one running server with this key, if it and `server` have each other as members and know where. */
  fellowOf(server: SimProcess, bolt: BoltId): { readonly peer: SimProcess; readonly status: StatusReport } | null {
    const [peer, ...twins] = this.withKey(bolt).filter((one) => one.isUp());
    const own = server.status();
    const status = peer?.status() ?? null;
    if (peer === undefined || own === null || status === null || twins.length > 0 || own.genesis !== status.genesis)
      return null;
    if (this.withKey(server.id).some((one) => one !== server && one.isUp())) return null;
    return knows(own, peer) && knows(status, server) ? { peer, status } : null;
  }
}

function knows({ phase, bolts }: StatusReport, { id, config }: SimProcess): boolean {
  const shown = bolts.find((bolt) => bolt.id === id);
  if (shown === undefined || shown.marks.includes("orphaned") || !(phase === "member" || phase === "standalone"))
    return false;
  return shown.addresses.grpc.some((address) => config.addresses.grpc.includes(address));
}
