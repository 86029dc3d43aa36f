/**
 * Rate limits for the journal entries that anybody can cause: refusals, events, and what viewers do (JO-5). They
 * also apply to the files of a policy, of which one pull or publish moves thousands. Entries over a limit are only counted, and
 * one later entry reports the counts, so that a flood neither fills the disk nor pushes orders out of the journal.
 */
import { rateLimitWait, takeFromLimit, type RateLimit, type RateLimits } from "../kernel/rate-limit.ts";
import { after, ofMs, secondUs, type Micros } from "../kernel/time.ts";
import type { EntryDraft } from "../protocol/journal.ts";

/** The limit for one source and verb. `groupPace` limits each group: strangers, known callers, files and events. */
export const sourcePace: RateLimit = { burst: 20, every: 300 * secondUs, namesMax: 1_024 };
const groupPace: RateLimit = { burst: 500, every: 60 * secondUs, namesMax: 4 };
const countedFor = ofMs(60_000);
const countedSourcesMax = 8;
/** The export or the publish that such a file belongs to has an entry of its own. */
const fileVerbs: ReadonlySet<string> = new Set(["config-file", "config-upload"]);

export interface JournalPace {
  readonly sources: RateLimits;
  readonly groups: RateLimits;
  /** The number of skipped entries by source. */
  readonly skipped: Map<string, number>;
  /** When the counts are due to be written; null while nothing was skipped. */
  countsAt: Micros | null;
}

export function freshPace(): JournalPace {
  return { sources: new Map(), groups: new Map(), skipped: new Map(), countsAt: null };
}

/**
 * Returns true and charges the limits if the entry may be written; otherwise counts it as skipped. `isStalled` means
 * that the disk is far behind, and then every entry is skipped.
 */
export function admitEntry(pace: JournalPace, draft: EntryDraft, now: Micros, isStalled: boolean): boolean {
  const { group, source } = sourceOf(draft);
  if (!isStalled && isAlwaysWritten(draft)) return true;
  const wait = rateLimitWait(pace.sources, source, sourcePace, now) + rateLimitWait(pace.groups, group, groupPace, now);
  if (!isStalled && wait === 0) {
    takeFromLimit(pace.sources, source, sourcePace, now);
    takeFromLimit(pace.groups, group, groupPace, now);
    return true;
  }
  const name = pace.skipped.has(source) || pace.skipped.size < countedSourcesMax ? source : "others";
  pace.skipped.set(name, (pace.skipped.get(name) ?? 0) + 1);
  pace.countsAt ??= after(now, countedFor);
  return false;
}

/** Returns the entry that reports the counts, and resets them; null when nothing was skipped. */
export function takeCounts(pace: JournalPace): EntryDraft | null {
  if (pace.countsAt === null) return null;
  const detail = [...pace.skipped].map(([source, count]) => `${count} x ${source}`).join("; ");
  pace.skipped.clear();
  pace.countsAt = null;
  return { kind: "event", verb: "entries-skipped", detail };
}

/**
 * Orders that were carried out are exempt from the limits. So are changes of membership, because each costs a row, and
 * rows have their own rate limit.
 */
function isAlwaysWritten(draft: EntryDraft): boolean {
  if (draft.kind === "event") return /^(?:admitted|removed|recovery-)/u.test(draft.verb);
  if (fileVerbs.has(draft.verb)) return false;
  return (draft.result === "done" || draft.result === "partial") && draft.actor?.role !== "viewer";
}

function sourceOf(draft: EntryDraft): { readonly group: string; readonly source: string } {
  if (draft.kind === "event") return { group: "events", source: draft.verb };
  const caller = draft.actor?.name ?? draft.via?.slice(0, 12);
  const address = draft.input.find(([name]) => name === "address")?.[1];
  const source = `${draft.verb} ${draft.result} of ${caller ?? address ?? "a stranger"}`;
  if (caller === undefined) return { group: "strangers", source };
  return { group: fileVerbs.has(draft.verb) ? "files" : "callers", source };
}
