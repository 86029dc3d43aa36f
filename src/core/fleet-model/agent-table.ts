/**
 * What a bolt knows of its agents beyond their rows: their software, and when each was last seen. Rows are signed and
 * encoded by position, so this travels beside them, as a table with an entry for each served envoy (FT-111).
 *
 * An entry does not change with each check-in. For an agent that checks in, it only says how long a silence may last
 * before the agent counts as offline. So the table of a quiet fleet stays the same, and costs no traffic.
 *
 * Each change gets the next serial number. Who holds the table up to a serial needs only the entries above it. Nothing
 * announces that an entry is gone: an entry counts only while the fleet has a row for it. A table is immutable.
 */
import { compareText, sorted } from "../kernel/collections.ts";
import type { EnvoyId } from "../kernel/id.ts";
import { isSameSoftware, type Software } from "./agent.ts";

export interface AgentFacts {
  /** As last reported; undefined while that is not known. */
  readonly agent: Software | undefined;
  /** A check-in by the wall clock of its bolt, 0 for none: the last one if `withinMs` is 0. */
  readonly seenMs: number;
  /** For an agent that checks in, the longest silence with which it counts as online. Otherwise 0. */
  readonly withinMs: number;
}

export interface AgentEntry extends AgentFacts {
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
export function isStillTrue(entry: AgentFacts, facts: AgentFacts): boolean {
  if (!isSameSoftware(entry.agent, facts.agent) || entry.withinMs !== facts.withinMs) return false;
  return facts.withinMs > 0 || Math.abs(entry.seenMs - facts.seenMs) <= jitterMs;
}

/** The table up to `serial`. `entries` are those above the table's own serial, in rising order. */
export function withEntries(table: AgentTable, entries: readonly AgentEntry[], serial: number): AgentTable {
  if (entries.length === 0) return serial === table.serial ? table : { ...table, serial };
  const byKey: AgentEntry[] = [];
  let from = 0;
  const keepUpTo = (end: number): void => {
    for (; from < end; from++) {
      const kept = table.byKey[from];
      if (kept !== undefined) byKey.push(kept);
    }
  };
  for (const entry of sorted(entries, (a, b) => compareText(a.key, b.key) || a.serial - b.serial)) {
    keepUpTo(placeOf(table.byKey, entry.key));
    if (table.byKey[from]?.key === entry.key) from++;
    if (byKey.at(-1)?.key === entry.key) byKey.pop();
    byKey.push(entry);
  }
  keepUpTo(table.byKey.length);
  const changes = table.recent.concat(entries);
  const recentAbove = changes.at(-recentMax - 1)?.serial ?? table.recentAbove;
  // The copy has no spare room, which an array that has grown does.
  return { serial, byKey: byKey.slice(), recent: changes.slice(-recentMax), recentAbove };
}

/** The table without the entries of envoys that are gone. */
export function keepingOnly(table: AgentTable, isKept: (key: string) => boolean): AgentTable {
  return { ...table, byKey: table.byKey.filter(({ key }) => isKept(key)) };
}

/** The entries above a serial in rising order, and how many had to be looked at. */
export function entriesAbove(
  { byKey, recent, recentAbove }: AgentTable,
  serial: number,
): { readonly entries: readonly AgentEntry[]; readonly cost: number } {
  const searched = serial >= recentAbove ? recent : byKey;
  const entries = searched.filter((entry) => entry.serial > serial).sort((a, b) => a.serial - b.serial);
  return { entries, cost: searched.length };
}

/** The number of entries before a key. */
function placeOf(byKey: readonly AgentEntry[], key: string): number {
  let low = 0;
  let high = byKey.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if ((byKey[middle]?.key ?? key) < key) low = middle + 1;
    else high = middle;
  }
  return low;
}
