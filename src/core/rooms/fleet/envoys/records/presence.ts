/**
 * Tracks each served envoy's health, when it was last seen, and whether a push waits for it. The counts are updated
 * with each change. Health is stored with its run, and all else in batches. The "cadence" of an envoy is
 * the observed interval between its check-ins.
 *
 *   reachable --silent for 2.5 of its own cadence, while this bolt could hear--> offline --check-in--> reachable
 *   reachable --its stream is lost, and no check-in follows in the span for coming back--> offline
 */
import type { PackedFacts } from "../../../../fleet-model/packed-facts.ts";
import type { FleetRow } from "../../../../fleet-model/fleet-row.ts";
import { isUnderway, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { Health, Presence, RunDownload } from "../../../../fleet-model/run.ts";
import { isSameSoftware, softwareKey, type Software } from "../../../../fleet-model/agent.ts";
import type { Receipt } from "../../../../fleet-model/statement.ts";
import { Bug, required } from "../../../../kernel/assert.ts";
import { compareText } from "../../../../kernel/collections.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import { after, ofMs, toMs, type Micros } from "../../../../kernel/time.ts";
import { TimerWheel } from "../../../../kernel/timer-wheel.ts";
import type { Hostname } from "../../../../pattern/hostname.ts";
import type { LivePolicy } from "../../../../policy/live.ts";
import type { Counters } from "../../../../protocol/fleet.ts";
import type { SavedState, Write } from "../../../../protocol/durable.ts";
import { OldAgents } from "./old-agents.ts";
import type { Ledger } from "./ledger.ts";
import { StatusCounts, type HeardAgent } from "./own-fleet.ts";
import { ServedEnvoyEntry, loadedEnvoy, never, type ServedEnvoy, type ServedEnvoyState } from "./served-envoy.ts";

/** Silence, in cadences of the envoy, after which it counts as offline. */
export const silentCadences = 2.5;
/** The time for an agent to restart and connect after its stream is lost, on top of the span for reconnections. */
const comeBackMs = 10_000;
/** A timer that is this late, ms, means that the process stood still and could hear nobody. */
const stallMs = 10_000;
/** Delay before a last-seen time is stored; a restart may show an envoy as older by so much. */
const batchEveryUs = ofMs(600_000);
const batchMax = 1_000;
/** Silent envoys handled in one step. */
const looksMax = 5_000;
/** Software versions shared between all agents that run them. */
const programsMax = 64;

/** An envoy that just checked in, and the fingerprint of its catalog; empty without one. */
export interface CheckedInEnvoy extends ServedEnvoy {
  readonly fingerprint: string;
  readonly isAskedForFacts: boolean;
}

type PresenceWrite = Extract<Write, { type: "presence" }>;

export interface ServedEnvoysState {
  readonly envoys: readonly ServedEnvoyState[];
  /** Envoys changed since they were last stored, in the order of the first change. */
  readonly dirty: readonly EnvoyId[];
  readonly batchAt: Micros | null;
  /** Since when this bolt could hear, ms; earlier silence does not count. */
  readonly listensSince: number;
  readonly lost?: ReadonlyMap<EnvoyId, LostStream>;
  /** The pushes that wait for envoys on their way to or from this bolt, each with its `lastPush`. */
  readonly keptPushes?: ReadonlyMap<EnvoyId, number>;
}

/**
 * An agent whose stream has ended or that was turned away, and when it will count as offline. The entry is valid only
 * while the envoy's `seenAt` is still this one, so a check-in voids it without a look-up.
 */
interface LostStream {
  readonly seenAt: number;
  readonly offlineAt: number;
}

/**
 * Whether the agent has yet to take the next placement at the bolt that has served it: after a founding (GR-5), or when
 * the envoy was handed back before its agent had heard of the move.
 */
export function isPlacedAnew({ state }: EnvoyRecord): boolean {
  return state.type === "granted" && (state.how === "followed" || state.base?.owner === state.placement.owner);
}

export class ServedEnvoys {
  readonly #served = new Map<EnvoyId, ServedEnvoyEntry>();
  /** For each envoy that is online, the timer at which its silence is checked. */
  readonly #wheel = new TimerWheel<ServedEnvoyEntry>();
  readonly #counts = new StatusCounts();
  #dirty: ServedEnvoyEntry[];
  #batchAt: Micros | null;
  #listensSince: number;
  readonly #lost: Map<EnvoyId, LostStream>;
  readonly #keptPushes: Map<EnvoyId, number>;
  readonly #offline = new Set<ServedEnvoyEntry>();
  /** The rows of the envoys that count in the fleet without being served. */
  readonly #absent = new Map<EnvoyId, FleetRow>();
  /** One object for all agents with the same software, so that a check-in finds it in the processor's cache. */
  readonly #programs = new Map<string, Software>();

  /** The agents with older software than this bolt's. */
  readonly old: OldAgents = new OldAgents();
  readonly #changed: (envoy: EnvoyId) => void;

  /** `changed` is called for each envoy whose health, reachability or `agentOf` changes. */
  constructor(
    { envoys, dirty, batchAt, listensSince, lost, keptPushes }: ServedEnvoysState,
    ledger: Pick<Ledger, "get">,
    changed: (envoy: EnvoyId) => void,
  ) {
    this.#changed = changed;
    this.#lost = new Map(lost);
    this.#keptPushes = new Map(keptPushes);
    for (const image of envoys) {
      const entry = new ServedEnvoyEntry(image, receiptOf(ledger.get(image.envoy)?.record));
      this.#served.set(image.envoy, entry);
      this.#counts.add(entry, 1);
      this.old.note(entry);
      if (entry.isOffline) this.#offline.add(entry);
      if (entry.dueAt !== never) this.#wheel.add(entry, entry.dueAt);
    }
    this.#dirty = dirty.map((envoy) => required(this.#served.get(envoy), "a changed envoy is not served"));
    for (const entry of this.#dirty) entry.isDirty = true;
    this.#batchAt = batchAt;
    this.#listensSince = listensSince;
  }

  /** The state at a start: what is on disk of the served envoys. */
  static initial({
    envoys: entries,
    health,
    presence,
  }: Pick<SavedState, "envoys" | "health" | "presence">): ServedEnvoysState {
    const healths = new Map(health.map((one) => [one.envoy, one.health]));
    const presences = new Map(presence.map((one) => [one.envoy, one.presence]));
    const envoys = entries.flatMap(({ record: { envoy, state } }) =>
      state.type === "held" ? [loadedEnvoy(envoy, healths.get(envoy), presences.get(envoy))] : [],
    );
    const keptPushes = new Map<EnvoyId, number>();
    for (const { envoy, state } of entries.map(({ record }) => record)) {
      const isBeside = (state.type === "granted" || isUnderway(state)) && presences.get(envoy)?.isPushed === true;
      if (isBeside || (state.type === "moved" && state.agent === "pushed")) keptPushes.set(envoy, 0);
    }
    return { envoys, dirty: [], batchAt: null, listensSince: 0, keptPushes };
  }

  /** Starts the timers. An agent's silence counts only from now on, when this bolt can hear it. */
  start(now: Micros, interval: Micros): void {
    this.#listensSince = wholeMs(now);
    const intervalMs = wholeMs(interval);
    for (const entry of this.#served.values()) {
      if (entry.cadence < intervalMs) entry.cadence = intervalMs;
      if (!entry.isOffline) this.#watch(entry);
    }
  }

  /** This bolt has told an agent to wait because it serves nobody yet. The agent's silence counts from now on. */
  onTurnedAway(envoy: EnvoyId, now: Micros): void {
    const entry = this.#served.get(envoy);
    if (entry !== undefined && entry.dueAt !== never)
      this.#expectUntil(entry, wholeMs(now) + Math.ceil(entry.cadence * silentCadences));
  }

  /** Adds a served envoy, or replaces the receipt of one that is served already. */
  add(receipt: Receipt, interval: Micros): void {
    const { envoy } = receipt;
    const before = this.#served.get(envoy);
    if (before !== undefined) return before.follow(receipt);
    const push = { lastPush: this.#keptPushes.get(envoy) ?? 0, isPushed: this.#keptPushes.delete(envoy) };
    const entry = new ServedEnvoyEntry({ ...loadedEnvoy(envoy), cadence: wholeMs(interval), ...push }, receipt);
    this.#served.set(envoy, entry);
    this.#counts.add(entry, 1);
    this.old.note(entry);
  }

  /** Removes an envoy that is no longer served. A push waits on while the agent has yet to ask here (CV-13). */
  remove(record: EnvoyRecord): void {
    const { envoy, state } = record;
    const entry = this.#served.get(envoy);
    if (!isPlacedAnew(record) && !isUnderway(state)) this.#keptPushes.delete(envoy);
    else if (entry?.isPushed === true) this.#keptPushes.set(envoy, entry.lastPush);
    if (entry === undefined) return;
    this.#served.delete(envoy);
    this.old.remove(envoy);
    this.#lost.delete(envoy);
    this.#offline.delete(entry);
    entry.isDirty = false;
    this.#counts.add(entry, -1);
    if (entry.dueAt !== never) this.#wheel.remove(entry, entry.dueAt);
  }

  /** Called for a record that is deleted. */
  forget(record: EnvoyRecord): void {
    this.remove(record);
    this.#keptPushes.delete(record.envoy);
    this.setAbsent(record.envoy, undefined);
  }

  /** Counts an envoy that is not served by this row, or ends that; see absent.ts. */
  setAbsent(envoy: EnvoyId, row: FleetRow | undefined): void {
    const count = (one: FleetRow | undefined, by: 1 | -1): void =>
      one && this.#counts.add({ health: one, isOffline: one.reachability === "offline" }, by);
    count(this.#absent.get(envoy), -1);
    count(row, 1);
    if (row === undefined) this.#absent.delete(envoy);
    else this.#absent.set(envoy, row);
  }

  absent(): ReadonlyMap<EnvoyId, FleetRow> {
    return this.#absent;
  }

  /** Whether every envoy has checked in at this process. */
  areAllHeard(): boolean {
    for (const { seenAt } of this.#served.values()) if (seenAt === never) return false;
    return true;
  }

  get(envoy: EnvoyId): ServedEnvoy | undefined {
    return this.#served.get(envoy);
  }

  /** Whether a push that is on disk waits for this envoy. */
  isPushed(envoy: EnvoyId): boolean {
    return this.#served.get(envoy)?.isPushed ?? this.#keptPushes.has(envoy);
  }

  /**
   * Notes a check-in. `interval`: the one that agents get; a gap shorter than half of it says nothing about the
   * cadence. `live`: the policy of this bolt, searched once for each envoy. `software`: the version the agent reports.
   */
  checkIn(
    envoy: EnvoyId,
    now: Micros,
    interval: Micros,
    live: LivePolicy | null,
    software: Software | undefined,
  ): CheckedInEnvoy | undefined {
    const entry = this.#served.get(envoy);
    if (entry === undefined) return undefined;
    const nowMs = wholeMs(now);
    const intervalMs = wholeMs(interval);
    const timeout = timeoutOf(entry, intervalMs);
    const gap = nowMs - entry.seenAt;
    if (entry.seenAt !== never && gap * 2 >= intervalMs) {
      // The cadence is a moving average. Each gap has a quarter of the weight, and is capped so that an outage adds
      // little.
      const counted = Math.min(gap, entry.cadence * silentCadences);
      entry.cadence = Math.floor(entry.cadence + (counted - entry.cadence) / 4);
    }
    // A longer interval holds from this answer on.
    if (entry.cadence < intervalMs) entry.cadence = intervalMs;
    entry.seenAt = nowMs;
    if (timeoutOf(entry, intervalMs) !== timeout) this.#changed(envoy);
    if (entry.isOffline) this.#change(entry, () => (entry.isOffline = entry.hasSignedOff = false));
    if (entry.dueAt === never) this.#watch(entry);
    if (!entry.isDirty) this.#markDirty(entry, now);
    if (entry.live !== live) {
      entry.live = live;
      entry.fingerprint = live?.fingerprintFor(entry.hostname) ?? "";
    }
    if (!isSameSoftware(entry.software, software)) {
      entry.software = this.#shared(software);
      // The lists of old agents are rebuilt from an image in the order of `#served`, so the entry goes last in both.
      this.#served.delete(envoy);
      this.#served.set(envoy, entry);
      this.old.note(entry);
      this.#changed(envoy);
    }
    return entry;
  }

  /**
   * Called when an agent's stream has ended. The agent reconnects within `spreadMs`, so it counts as offline no sooner
   * than that, and at most `comeBackMs` later.
   */
  onVanished(envoy: EnvoyId, now: Micros, spreadMs: number): void {
    const entry = this.#served.get(envoy);
    if (entry === undefined || entry.dueAt === never || entry.seenAt === never) return;
    const backAt = wholeMs(now) + spreadMs;
    this.#expectUntil(entry, Math.min(Math.max(this.#silentAt(entry), backAt), backAt + comeBackMs));
  }

  /** The agent has said that it stops. */
  onSignedOff(envoy: EnvoyId, now: Micros): void {
    const entry = this.#served.get(envoy);
    if (entry === undefined) return;
    entry.hasSignedOff = true;
    if (entry.dueAt !== never) this.#wheel.remove(entry, entry.dueAt);
    this.#lost.delete(envoy);
    this.#setOffline(entry, now);
  }

  #setOffline(entry: ServedEnvoyEntry, now: Micros): void {
    entry.dueAt = never;
    this.#change(entry, () => (entry.isOffline = true));
    if (!entry.isDirty) this.#markDirty(entry, now);
  }

  /** Since when this bolt has run without standing still. */
  listensSince(): Micros {
    return ofMs(this.#listensSince);
  }

  /** When the envoy last checked in, or else since when this bolt could have heard it. */
  heardAt(envoy: EnvoyId): Micros {
    return ofMs(Math.max(this.#served.get(envoy)?.seenAt ?? never, this.#listensSince));
  }

  #expectUntil(entry: ServedEnvoyEntry, offlineAt: number): void {
    this.#lost.set(entry.envoy, { seenAt: entry.seenAt, offlineAt });
    this.#wheel.remove(entry, entry.dueAt);
    this.#watch(entry);
  }

  /**
   * The machines that have yet to check in at this process. An offline one may be gone for good, so it counts only while
   * no machine at all has come.
   */
  awaited(): readonly Hostname[] {
    const unheard = [...this.#served.values()].filter(({ seenAt }) => seenAt === never);
    const hasNone = unheard.length === this.#served.size;
    return unheard.flatMap(({ hostname, isOffline }) => (hasNone || !isOffline ? hostname : []));
  }

  /** The number of envoys whose first check-in at this process is still expected. */
  unheard(): number {
    let count = 0;
    for (const { seenAt, isOffline } of this.#served.values()) if (seenAt === never && !isOffline) count++;
    return count;
  }

  /** The hostnames that went offline last, the latest first. For display only: an image does not keep this order. */
  lastOffline(most: number): readonly Hostname[] {
    return [...this.#offline]
      .slice(-most)
      .map(({ hostname }) => hostname)
      .reverse();
  }

  /** True the first time, unless the agent has told its facts to this process. */
  askForFacts({ envoy, isAskedForFacts }: CheckedInEnvoy): boolean {
    const entry = isAskedForFacts ? undefined : this.#served.get(envoy);
    if (entry !== undefined) entry.isAskedForFacts = true;
    return entry !== undefined;
  }

  setFacts(envoy: EnvoyId, facts: PackedFacts | null): void {
    const entry = required(this.#served.get(envoy), "a served envoy has no entry");
    entry.facts = facts;
    entry.isAskedForFacts = facts !== null;
    this.#changed(envoy);
  }

  setDownload(envoy: EnvoyId, download: RunDownload | undefined): void {
    required(this.#served.get(envoy), "a served envoy has no entry").download = download;
  }

  /** Called once the newest run is on disk. */
  setHealth(envoy: EnvoyId, health: Health): void {
    const entry = this.#served.get(envoy);
    if (entry === undefined) return;
    entry.download = undefined;
    this.#change(entry, () => (entry.health = health));
  }

  /**
   * For an envoy with a waiting push: the number to send in the reply, which the agent echoes until it is served again.
   * The wall clock serves as one, unless that is the number `received` in this check-in.
   */
  nextPush(envoy: EnvoyId, received: number, wallMs: number): number {
    const entry = required(this.#served.get(envoy), "a served envoy has no entry");
    return (entry.lastPush = wallMs === received ? wallMs + 1 : wallMs);
  }

  /** Ends a push if a check-in echoes the number that was sent last, also when the envoy has been handed over since. */
  acknowledgePush(envoy: EnvoyId, received: number, now: Micros): void {
    const sent = this.#served.get(envoy)?.lastPush ?? this.#keptPushes.get(envoy);
    if (sent === received) this.setPushed(envoy, false, now);
  }

  /** Called when a push is on disk and waits for the envoy, served or not, or has reached it. */
  setPushed(envoy: EnvoyId, isPushed: boolean, now: Micros): void {
    const entry = this.#served.get(envoy);
    if (entry === undefined) return void (isPushed ? this.#keptPushes.set(envoy, 0) : this.#keptPushes.delete(envoy));
    entry.lastPush = 0;
    if (entry.isPushed === isPushed) return;
    entry.isPushed = isPushed;
    if (!entry.isDirty) this.#markDirty(entry, now);
  }

  counters(): Counters {
    return this.#counts.counters();
  }

  /** The `presence` to store for this envoy now. */
  presenceOf(envoy: EnvoyId, now: Micros, wallMs: number): Presence | undefined {
    return this.#served.get(envoy)?.presence(now, wallMs);
  }

  /** What other bolts are told of the envoy's agent. */
  agentOf(envoy: EnvoyId, now: Micros, wallMs: number, interval: Micros): HeardAgent | undefined {
    const entry = this.#served.get(envoy);
    if (entry === undefined) return undefined;
    const seenMs = Math.round(entry.presence(now, wallMs).seenMs);
    return {
      agent: entry.software,
      facts: entry.facts,
      seenMs,
      withinMs: entry.isOffline ? 0 : timeoutOf(entry, wholeMs(interval)),
    };
  }

  /** Marks envoys as offline that have been silent for too long. */
  findSilent(now: Micros): void {
    const due = this.#wheel.due();
    const nowMs = wholeMs(now);
    if (due === undefined || due > nowMs) return;
    if (nowMs - due > stallMs) {
      this.#listensSince = nowMs;
      this.#lost.clear();
    }
    const silent: ServedEnvoyEntry[] = [];
    for (const entry of this.#wheel.take(nowMs, looksMax)) {
      const isSilent = this.#silentAt(entry) <= nowMs;
      if (this.#lost.size > 0) this.#lost.delete(entry.envoy);
      if (isSilent) silent.push(entry);
      else this.#watch(entry);
    }
    // An image does not keep the order within a slot of the wheel.
    for (const entry of silent.sort((a, b) => compareText(a.hostname, b.hostname) || compareText(a.envoy, b.envoy)))
      this.#setOffline(entry, now);
  }

  /** When the next envoy counts as offline if it stays silent. */
  dueAt(): Micros | undefined {
    const due = this.#wheel.due();
    return due === undefined ? undefined : ofMs(due);
  }
  batchAt(): Micros | null {
    return this.#batchAt;
  }

  /** The next batch to store. While others are left, the one after it is due at once. */
  takeBatch(now: Micros, wallMs: number): readonly PresenceWrite[] {
    const batch: PresenceWrite[] = [];
    for (const entry of this.#dirty.splice(0, batchMax)) {
      // Entries that were removed, or stored under an earlier mention, are clean.
      if (entry.isDirty) batch.push({ type: "presence", envoy: entry.envoy, presence: entry.presence(now, wallMs) });
      entry.isDirty = false;
    }
    this.#batchAt = this.#dirty.length === 0 ? null : now;
    return batch;
  }

  image(): ServedEnvoysState {
    const envoys = [...this.#served.values()].map((entry) => entry.image());
    const dirty = new Set(this.#dirty.flatMap(({ envoy, isDirty }) => (isDirty ? [envoy] : [])));
    return {
      envoys,
      dirty: [...dirty],
      batchAt: this.#batchAt,
      listensSince: this.#listensSince,
      lost: new Map(this.#lost),
      ...(this.#keptPushes.size === 0 ? {} : { keptPushes: new Map(this.#keptPushes) }),
    };
  }

  /** When the envoy counts as offline without another check-in. */
  #silentAt({ envoy, seenAt, cadence }: ServedEnvoyEntry): number {
    const lost = this.#lost.size === 0 ? undefined : this.#lost.get(envoy);
    if (lost?.seenAt === seenAt) return lost.offlineAt;
    return Math.max(seenAt, this.#listensSince) + Math.ceil(cadence * silentCadences);
  }

  #shared(software: Software | undefined): Software | undefined {
    if (software === undefined) return undefined;
    const name = softwareKey(software);
    const known = this.#programs.get(name);
    if (known !== undefined) return known;
    // Honest fleets run a few versions.
    if (this.#programs.size === programsMax) this.#programs.clear();
    this.#programs.set(name, software);
    return software;
  }

  #watch(entry: ServedEnvoyEntry): void {
    entry.dueAt = this.#silentAt(entry);
    this.#wheel.add(entry, entry.dueAt);
  }

  #markDirty(entry: ServedEnvoyEntry, now: Micros): void {
    entry.isDirty = true;
    this.#dirty.push(entry);
    this.#batchAt ??= after(now, batchEveryUs);
  }

  #change(entry: ServedEnvoyEntry, change: () => void): void {
    this.#counts.add(entry, -1);
    change();
    if (entry.isOffline) this.#offline.add(entry);
    else this.#offline.delete(entry);
    this.#counts.add(entry, 1);
    this.#changed(entry.envoy);
  }
}

/** The silence after which an envoy is offline, rounded up to whole intervals so that it seldom changes; 0 if unheard. */
function timeoutOf({ seenAt, cadence }: ServedEnvoyEntry, intervalMs: number): number {
  return seenAt === never ? 0 : Math.ceil((cadence * silentCadences) / intervalMs) * intervalMs;
}

function wholeMs(time: Micros): number {
  return Math.floor(toMs(time));
}

function receiptOf(record: EnvoyRecord | undefined): Receipt {
  if (record?.state.type !== "held") throw new Bug("a served envoy is not held by its record");
  return record.state.receipt.message;
}
