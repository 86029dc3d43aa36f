/**
 * What a bolt knows of its agents beyond their rows: their software, the facts of their machines, and when each was last
 * seen. Rows are signed and encoded by position, so this travels beside them, as a table with an entry for each served
 * envoy (FT-111).
 *
 * An entry does not change with each check-in. For an agent that checks in, it only says how long a silence may last
 * before the agent counts as offline. So the table of a quiet fleet stays the same, and costs no traffic.
 *
 * Each change gets the next serial number. Who holds the table up to a serial needs only the entries above it. Nothing
 * announces that an entry is gone: an entry counts only while the fleet has a row for it. A table is immutable.
 */
import { compareText, countLeading, sorted } from "../kernel/collections.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import { isSameSoftware, type Software } from "./agent.ts";
import { isSameFacts, type PackedFacts } from "./packed-facts.ts";

/** Says that a machine was handed over to the table's bolt, and has yet to check in there. */
export interface MoveMark {
  readonly from: BoltId;
  /** When the source let it go, by its clock; 0 if that is not known. */
  readonly sinceMs: number;
  /** It was offline before, or should have arrived by now. Nobody misses one that has signed off. */
  readonly isOverdue: boolean;
}

export interface AgentState {
  /** As last reported; undefined while that is not known. */
  readonly agent: Software | undefined;
  /** A check-in by the wall clock of its bolt, 0 for none: the last one if `withinMs` is 0. */
  readonly seenMs: number;
  /** For an agent that checks in, the longest silence with which it counts as online. Otherwise 0. */
  readonly withinMs: number;
  /** As last told; undefined if the agent has told none. */
  readonly facts?: PackedFacts | undefined;
  readonly move?: MoveMark | undefined;
}

export interface AgentEntry extends AgentState {
  /** The beginning of the envoy's key. */
  readonly key: string;
  readonly serial: number;
}

export interface AgentTable {
  /** The highest serial that was given. */
  readonly serial: number;
  readonly byKey: readonly AgentEntry[];
  /** The last changes by serial: all above `recentAbove`. They spare a search of the whole table. */
  readonly recent: readonly AgentEntry[];
  readonly recentAbove: number;
}

export const noAgents: AgentTable = { serial: 0, byKey: [], recent: [], recentAbove: 0 };

/** Enough to tell the envoys of one bolt apart. */
export const entryKeyBytes = 8;
const recentMax = 256;
/** A last check-in is computed from two clocks, so it may differ by this much from one reading to the next. */
const jitterMs = 1_000;

export function entryKeyOf(envoy: EnvoyId): string {
  return envoy.slice(0, 2 * entryKeyBytes);
}

export function entryOf({ byKey }: AgentTable, envoy: EnvoyId): AgentEntry | undefined {
  const key = entryKeyOf(envoy);
  const entry = byKey[placeOf(byKey, key)];
  return entry?.key === key ? entry : undefined;
}

/** Whether an entry still says what is true. */
export function isStillTrue(entry: AgentState, state: AgentState): boolean {
  if (!isSameSoftware(entry.agent, state.agent) || entry.withinMs !== state.withinMs) return false;
  if (!isSameFacts(entry.facts, state.facts) || JSON.stringify(entry.move) !== JSON.stringify(state.move)) return false;
  return state.withinMs > 0 || Math.abs(entry.seenMs - state.seenMs) <= jitterMs;
}

/** An entry with nothing but the facts of this one. */
export function onlyFacts({ key, facts }: AgentEntry, serial: number): AgentEntry {
  return { key, serial, agent: undefined, seenMs: 0, withinMs: 0, facts };
}

/** By the entries of a table. It is a cache: without it, work is done again with the same result. */
const factsEpochs = new WeakMap<AgentTable["byKey"], object>();

/** The same object for a table and for those that follow from it while no fact changes. */
export function factsEpochOf({ byKey }: AgentTable): object {
  return factsEpochs.getOrInsertComputed(byKey, () => ({}));
}

/** A cache like `factsEpochs`. */
const lineages = new WeakMap<AgentTable["byKey"], object>();

/** The same object for a table and for those that follow from it, which share most of its entries. */
export function lineageOf({ byKey }: AgentTable): object {
  const lineage = lineages.get(byKey) ?? {};
  if (byKey.length > 0) lineages.set(byKey, lineage);
  return lineage;
}

function following(table: AgentTable, next: AgentTable): AgentTable {
  lineages.set(next.byKey, lineageOf(table));
  return next;
}

/** The table up to `serial`. `entries` are those above the table's own serial, in rising order. */
export function withEntries(table: AgentTable, entries: readonly AgentEntry[], serial: number): AgentTable {
  if (entries.length === 0) return serial === table.serial ? table : { ...table, serial };
  const byKey: AgentEntry[] = [];
  let from = 0;
  let hasSameFacts = true;
  const keepUpTo = (end: number): void => {
    for (; from < end; from++) {
      const kept = table.byKey[from];
      if (kept !== undefined) byKey.push(kept);
    }
  };
  for (const entry of sorted(entries, (a, b) => compareText(a.key, b.key) || bySerial(a, b))) {
    keepUpTo(placeOf(table.byKey, entry.key));
    const before = table.byKey[from]?.key === entry.key ? table.byKey[from++] : undefined;
    const replaced = byKey.at(-1)?.key === entry.key ? byKey.pop() : before;
    hasSameFacts &&= isSameFacts(replaced?.facts, entry.facts);
    byKey.push(entry);
  }
  keepUpTo(table.byKey.length);
  const changes = table.recent.concat(entries);
  const recentAbove = changes.at(-recentMax - 1)?.serial ?? table.recentAbove;
  // The copy has no spare room, which an array that has grown does.
  const next = { serial, byKey: byKey.slice(), recent: changes.slice(-recentMax), recentAbove };
  if (hasSameFacts) factsEpochs.set(next.byKey, factsEpochOf(table));
  return following(table, next);
}

/** The table without the entries of envoys that are gone. */
export function keepingOnly(table: AgentTable, isKept: (key: string) => boolean): AgentTable {
  return following(table, { ...table, byKey: table.byKey.filter(({ key }) => isKept(key)) });
}

/**
 * The table to begin with when this one is fetched anew. It has the facts under the serial 0, so that they are known
 * while the pages come, and stay known if the last page never does.
 */
export function begunAnew({ byKey }: AgentTable): AgentTable {
  return { ...noAgents, byKey: byKey.flatMap((entry) => (entry.facts === undefined ? [] : onlyFacts(entry, 0))) };
}

/** The table once its last page has come: without what `begunAnew` has carried over. */
export function completed(table: AgentTable): AgentTable {
  const byKey = table.byKey.filter(({ serial }) => serial > 0);
  return byKey.length === table.byKey.length ? table : { ...table, byKey };
}

/** The widest search in these entries. It is a cache, so that a table is sorted once and not for each of its pages. */
const searches = new WeakMap<
  readonly AgentEntry[],
  { readonly above: number; readonly found: readonly AgentEntry[] }
>();

/** The entries above a serial in rising order, and the most that have to be looked at. */
export function entriesAbove(
  { byKey, recent, recentAbove }: AgentTable,
  serial: number,
): { readonly entries: readonly AgentEntry[]; readonly cost: number } {
  const isAbove = (entry: AgentEntry): boolean => entry.serial > serial;
  if (serial >= recentAbove) return { entries: recent.filter(isAbove).sort(bySerial), cost: recent.length };
  let search = searches.get(byKey);
  if (search === undefined || search.above > serial) {
    search = { above: serial, found: byKey.filter(isAbove).sort(bySerial) };
    searches.set(byKey, search);
  }
  return { entries: search.found.slice(countLeading(search.found, (entry) => !isAbove(entry))), cost: byKey.length };
}

function bySerial(a: AgentEntry, b: AgentEntry): number {
  return a.serial - b.serial;
}

/** The number of entries before a key. */
function placeOf(byKey: readonly AgentEntry[], key: string): number {
  return countLeading(byKey, (entry) => entry.key < key);
}
