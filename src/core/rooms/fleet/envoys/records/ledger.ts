/**
 * The envoys on record at this bolt, and how they are found. The ledger holds exactly what is on disk: an entry is
 * added when its write is durable. Until then the record is among the pending ones.
 *
 * Every answer and every order follows from `entries()` alone, so a ledger that is rebuilt from them is the same (BO-6).
 */
import {
  isEnrolling,
  isKeyBeginning,
  placementOf,
  type EnvoyRecord,
  type EnvoyState,
} from "../../../../fleet-model/record.ts";
import { comparePlacements, type Placement } from "../../../../fleet-model/placement.ts";
import type { SignedAssignment, SignedReceipt } from "../../../../fleet-model/statement.ts";
import { required } from "../../../../kernel/assert.ts";
import { parseEnvoyId, type BoltId, type EnvoyId } from "../../../../kernel/id.ts";
import { compareText, sorted } from "../../../../kernel/collections.ts";
import { done, refused, type Outcome } from "../../../../kernel/refusal.ts";
import { isHostname, type Hostname } from "../../../../pattern/hostname.ts";
import type { HandedOverEnvoy } from "../../../../protocol/moving.ts";
import * as refusals from "../refusals.ts";
import { RemovalLog } from "../removals/removal-log.ts";
import { removedRecord } from "./placement-transitions.ts";
import { tokenSubjectOf } from "../../../../pattern/ephemeral.ts";

export interface LedgerEntry {
  readonly record: EnvoyRecord;
  /** The last assignment that this bolt signed for the envoy; it may be of an older placement. */
  readonly assignment: SignedAssignment | null;
}

/**
 * Whether this bolt has served the envoy, and knows that only from the fleet that its peers remember. Every other
 * enrollment comes with a signed assignment.
 */
export function isRemembered(entry: LedgerEntry | undefined): boolean {
  return entry?.assignment === null && entry.record.token === null && isEnrolling(entry.record.state);
}

export class Ledger {
  /** What was removed at any bolt. It may overrule a record, and knows envoys that have none here. */
  readonly log: RemovalLog;
  readonly #entries = new Map<EnvoyId, LedgerEntry>();
  /** The key that occupies a hostname: the latest of those that are granted or held, else of those that moved away. */
  readonly #byName = new Map<Hostname, EnvoyId>();
  /** For each hostname that several keys have and that are not removed, all of them. */
  readonly #shared = new Map<Hostname, Set<EnvoyId>>();
  /** By target, the envoys that were handed over and have not checked in there. */
  readonly #underway = new Map<BoltId, Map<EnvoyId, Placement>>();
  readonly #uses = new Map<string, number>();
  readonly #held = new Set<EnvoyId>();
  /** Enrolled here, and not yet checked in. */
  readonly #enrolling = new Set<EnvoyId>();
  /**
   * Offered to this bolt, or to follow it into its spanner, and not yet arrived. Adopted envoys are not expected: the
   * agent may turn to another bolt.
   */
  readonly #promised = new Set<EnvoyId>();
  /** Number of records of envoys that were taken out, or have arrived elsewhere. */
  #gone = 0;

  constructor(entries: Iterable<LedgerEntry>, log: RemovalLog = new RemovalLog()) {
    this.log = log;
    for (const entry of entries) this.put(entry);
  }

  /** The record of an envoy, or a tombstone if the log has a removal of this spanner that reaches as high. */
  recordOrRemoval(envoy: EnvoyId): EnvoyRecord | undefined {
    const record = this.#entries.get(envoy)?.record;
    const removal = this.log.removalsOf(envoy).find(({ isFormer }) => !isFormer);
    if (removal === undefined || (record !== undefined && comparePlacements(placementOf(record), removal.last) > 0))
      return record;
    return removedRecord(record, { ...removal, hostname: record?.hostname ?? removal.hostname });
  }

  get(envoy: EnvoyId): LedgerEntry | undefined {
    return this.#entries.get(envoy);
  }

  /** The receipt by which the envoy is served here. */
  receiptOf(envoy: EnvoyId): SignedReceipt | undefined {
    const state = this.#entries.get(envoy)?.record.state;
    return state?.type === "held" ? state.receipt : undefined;
  }

  /** The key that occupies this hostname, here or at the bolt it moved to (EN-4). */
  holderOf(hostname: Hostname): EnvoyId | undefined {
    return this.#byName.get(hostname);
  }

  /** All keys that occupy this hostname. There are several only after a split or a restore. */
  holdersOf(hostname: Hostname): readonly EnvoyId[] {
    const holder = this.#byName.get(hostname);
    const here = this.#hereOf(this.#shared.get(hostname) ?? []);
    return here.length > 0 || holder === undefined ? sorted(here, compareText) : [holder];
  }

  /** The hostnames under which several keys are served. */
  sharedHostnames(): Hostname[] {
    const isServedTwice = (keys: Set<EnvoyId>): boolean => [...keys].filter((key) => this.#held.has(key)).length > 1;
    return [...this.#shared].flatMap(([hostname, keys]) => (isServedTwice(keys) ? [hostname] : [])).sort(compareText);
  }

  put(entry: LedgerEntry): void {
    const { envoy } = entry.record;
    const before = this.#entries.get(envoy);
    if (before !== undefined) this.#drop(before.record);
    this.#entries.delete(envoy);
    this.#entries.set(envoy, entry);
    this.#enter(entry.record);
  }

  forget(record: EnvoyRecord): void {
    this.#drop(record);
    this.#entries.delete(record.envoy);
  }

  /** Number of served envoys. */
  held(): number {
    return this.#held.size;
  }

  /** Number of envoys that enrolled here and have not checked in. */
  enrolling(): number {
    return this.#enrolling.size;
  }

  isPromised(envoy: EnvoyId): boolean {
    return this.#promised.has(envoy);
  }

  /**
   * The first `most` envoys that enrolled here, were offered to this bolt, or were handed over, and have not arrived.
   */
  expected(most: number, isServed: (record: EnvoyRecord) => boolean): readonly EnvoyRecord[] {
    const found: EnvoyRecord[] = [];
    for (const envoys of [this.#enrolling, this.#promised, ...this.#underwayByTarget()]) {
      for (const envoy of envoys.keys()) {
        if (found.length === most) return found;
        const { record } = required(this.#entries.get(envoy), "an expected envoy has no record");
        if (!isServed(record)) found.push(record);
      }
    }
    return found;
  }

  /** Served envoys, in the order of `entries`. */
  heldEnvoys(): Iterable<EnvoyId> {
    return this.#held;
  }

  /** Served envoys, then those that enrolled here or were offered and have not checked in. */
  *awaitedEnvoys(): Generator<EnvoyId, void, undefined> {
    yield* this.#held;
    yield* this.expectedEnvoys();
  }

  /** Envoys that enrolled here or were offered, and have not checked in. */
  *expectedEnvoys(): Generator<EnvoyId, void, undefined> {
    yield* this.#enrolling;
    yield* this.#promised;
  }

  *underwayEnvoys(): Generator<HandedOverEnvoy, void, undefined> {
    for (const envoys of this.#underwayByTarget()) for (const [envoy, to] of envoys) yield { envoy, to };
  }

  /** Number of envoys that were handed over and have not arrived. */
  underway(): number {
    let count = 0;
    for (const envoys of this.#underway.values()) count += envoys.size;
    return count;
  }

  /** Number of all records, with those of envoys that are gone. */
  size(): number {
    return this.#entries.size;
  }

  /** Number of envoys that are here, are expected, or are under way to their target. */
  present(): number {
    return this.#entries.size - this.#gone;
  }

  /** Number of keys that enrolled here with this token. For the subject of an ephemeral one, those that are here now. */
  usesOf(token: string): number {
    return this.#uses.get(token) ?? 0;
  }

  /** Bolts that envoys are under way to, in id order. */
  targets(): readonly BoltId[] {
    return sorted(this.#underway.keys(), compareText);
  }

  /**
   * Up to `most` envoys under way to the target. If there are more, the page begins at the index that `pick` returns.
   */
  underwayTo(target: BoltId, most: number, pick: (count: number) => number): readonly HandedOverEnvoy[] {
    const held = this.#underway.get(target) ?? new Map<EnvoyId, Placement>();
    const first = held.size <= most ? 0 : pick(held.size);
    const before: HandedOverEnvoy[] = [];
    const found: HandedOverEnvoy[] = [];
    let place = 0;
    for (const [envoy, to] of held) {
      if (found.length === most) return found;
      if (place++ >= first) found.push({ envoy, to });
      else if (before.length < most) before.push({ envoy, to });
    }
    return [...found, ...before].slice(0, most);
  }

  /** All entries, in the order in which they were put. */
  entries(): Iterable<LedgerEntry> {
    return this.#entries.values();
  }

  #underwayByTarget(): ReadonlyMap<EnvoyId, Placement>[] {
    return this.targets().flatMap((target) => this.#underway.get(target) ?? []);
  }

  #hereOf(keys: Iterable<EnvoyId>): EnvoyId[] {
    return [...keys].filter((key) => isHere(this.#entries.get(key)?.record.state));
  }

  /** Notes the keys that have a hostname, the latest last, and which of them occupies it. */
  #share(hostname: Hostname, keys: Set<EnvoyId>): void {
    if (keys.size > 1) this.#shared.set(hostname, keys);
    else this.#shared.delete(hostname);
    this.#byName.set(hostname, required(this.#hereOf(keys).at(-1) ?? [...keys].at(-1), "a hostname has no key"));
  }

  #countUses(record: EnvoyRecord, by: 1 | -1): void {
    const { token, earlierTokens = [], state } = record;
    for (const id of [...earlierTokens, token, isHere(state) ? tokenSubjectOf(record) : null])
      if (id !== null) this.#uses.set(id, this.usesOf(id) + by);
  }

  #enter(record: EnvoyRecord): void {
    const { envoy, hostname, state } = record;
    this.#countUses(record, 1);
    if (state.type === "held") this.#held.add(envoy);
    if (isEnrolling(state)) this.#enrolling.add(envoy);
    if (state.type === "granted" && (state.how === "offered" || state.how === "followed")) this.#promised.add(envoy);
    if (isGone(state)) this.#gone++;
    if (state.type === "removed") return;
    const holder = this.#byName.get(hostname);
    if (holder === undefined) this.#byName.set(hostname, envoy);
    else this.#share(hostname, (this.#shared.get(hostname) ?? new Set([holder])).add(envoy));
    if (state.type !== "moved" || state.agent === "arrived") return;
    this.#underway.getOrInsertComputed(state.to.owner, () => new Map()).set(envoy, state.to);
  }

  #drop(record: EnvoyRecord): void {
    const { envoy, hostname, state } = record;
    this.#countUses(record, -1);
    if (state.type === "held") this.#held.delete(envoy);
    this.#enrolling.delete(envoy);
    this.#promised.delete(envoy);
    if (isGone(state)) this.#gone--;
    const keys = this.#shared.get(hostname);
    if (keys?.delete(envoy) === true) this.#share(hostname, keys);
    else if (this.#byName.get(hostname) === envoy) this.#byName.delete(hostname);
    if (state.type !== "moved" || state.agent === "arrived") return;
    const held = required(this.#underway.get(state.to.owner), "no envoy is under way to this target");
    held.delete(envoy);
    if (held.size === 0) this.#underway.delete(state.to.owner);
  }
}

function isHere(state: EnvoyState | undefined): boolean {
  return state?.type === "held" || state?.type === "granted";
}

function isGone(state: EnvoyState): boolean {
  return state.type === "removed" || (state.type === "moved" && state.agent === "arrived");
}

/**
 * The envoy with this hostname, key, or unambiguous beginning of a key; `ENVOY_UNKNOWN`, `ENVOY_AMBIGUOUS`. Hostnames
 * and whole keys take one look-up; only for a beginning all records are searched.
 */
export function findEnvoy(ledger: Ledger, text: string): Outcome<EnvoyRecord> {
  const wanted = text.toLowerCase();
  const named = namedIn(ledger, wanted);
  const fitting = named.length > 0 || !isKeyBeginning(wanted) ? named : recordsOf(ledger, wanted, Infinity);
  const [first, ...others] = fitting.filter(({ state }) => state.type !== "removed");
  if (first === undefined) return refused(refusals.envoyUnknown(text));
  return others.length === 0 ? done(first) : refused(refusals.envoyAmbiguous(text, others.length + 1));
}

/**
 * All matching records, at most `most`. For a hostname those are the ones that occupy it, else those of envoys that
 * moved away or were taken out under it.
 */
export function recordsOf(ledger: Ledger, text: string, most: number): readonly EnvoyRecord[] {
  const wanted = text.toLowerCase();
  const named = namedIn(ledger, wanted);
  if (named.length > 0 || parseEnvoyId(wanted) !== undefined) return named.slice(0, most);
  const isKey = isKeyBeginning(wanted);
  const found: EnvoyRecord[] = [];
  for (const { record } of ledger.entries()) {
    if (record.hostname === wanted || (isKey && record.envoy.startsWith(wanted))) found.push(record);
    if (found.length === most) break;
  }
  return found;
}

/** The record with this key, or those that occupy this hostname. */
function namedIn(ledger: Ledger, wanted: string): readonly EnvoyRecord[] {
  const key = parseEnvoyId(wanted);
  const keys = key !== undefined ? [key] : isHostname(wanted) ? ledger.holdersOf(wanted) : [];
  return keys.flatMap((envoy) => ledger.get(envoy)?.record ?? []);
}

/** A record being stored, and what it uses in addition to the one on disk. */
interface PendingRecord {
  readonly record: EnvoyRecord;
  readonly token: string | null;
  /** 1 if the record is a new enrollment, which takes a seat of the license. */
  readonly seats: 0 | 1;
}

/** Records being stored, one for each envoy. The hostnames, token uses and seats they need are taken already. */
export class PendingRecords {
  readonly #ledger: Ledger;
  readonly #records = new Map<EnvoyId, PendingRecord>();
  readonly #byName = new Map<Hostname, EnvoyId>();
  readonly #uses = new Map<string, number>();
  #enrolling = 0;

  constructor(records: Iterable<EnvoyRecord>, ledger: Ledger) {
    this.#ledger = ledger;
    for (const record of records) this.add(record);
  }

  add(record: EnvoyRecord): void {
    const { envoy, hostname, state } = record;
    const before = this.#ledger.get(envoy)?.record;
    // The record spends a use of its token only if the record on disk has not spent that use already.
    const token =
      record.token === before?.token && record.earlierTokens?.length === before.earlierTokens?.length
        ? null
        : (tokenSubjectOf(record) ?? record.token);
    const seats = isEnrolling(state) && !(before !== undefined && isEnrolling(before.state)) ? 1 : 0;
    this.#records.set(envoy, { record, token, seats });
    this.#byName.set(hostname, envoy);
    this.#enrolling += seats;
    if (token !== null) this.#uses.set(token, this.usesOf(token) + 1);
  }

  /** Called when the write is done, or has failed. */
  remove(envoy: EnvoyId): void {
    const ended = this.#records.get(envoy);
    if (ended === undefined) return;
    const { record, token, seats } = ended;
    this.#records.delete(envoy);
    this.#byName.delete(record.hostname);
    this.#enrolling -= seats;
    if (token === null) return;
    const left = this.usesOf(token) - 1;
    if (left === 0) this.#uses.delete(token);
    else this.#uses.set(token, left);
  }

  has(envoy: EnvoyId): boolean {
    return this.#records.has(envoy);
  }

  get(envoy: EnvoyId): EnvoyRecord | undefined {
    return this.#records.get(envoy)?.record;
  }

  size(): number {
    return this.#records.size;
  }

  /** Number of enrollments that the ledger does not count yet. */
  enrolling(): number {
    return this.#enrolling;
  }

  holderOf(hostname: Hostname): EnvoyId | undefined {
    return this.#byName.get(hostname);
  }

  /** Uses of a token that the ledger does not count yet. */
  usesOf(token: string): number {
    return this.#uses.get(token) ?? 0;
  }

  records(): readonly EnvoyRecord[] {
    return [...this.#records.values()].map(({ record }) => record);
  }
}
