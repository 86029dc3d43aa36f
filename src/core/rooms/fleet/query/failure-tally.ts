/** Sums up the failing envoys of one bolt for a query: as a row for each resource, or as a page of envoys. */
import { compareKeys } from "../../../fleet-model/fleet-row.ts";
import { compareRunPositions } from "../../../fleet-model/run.ts";
import type { Series, SeriesStart } from "../../../fleet-model/run-series.ts";
import { compareText, sorted } from "../../../kernel/collections.ts";
import { encodeUtf8 } from "../../../kernel/utf8.ts";
import { fleetLimits } from "../../../protocol/fleet.ts";
import { failureRowsMax, type FailingRun, type FailureQuery, type FailureRow } from "../../../protocol/runs.ts";

/** The most resources that are counted. */
const resourcesMax = 5_000;
/** Bytes of a row in a message beside its texts. */
const overheadBytes = 120;

export interface FailureTally {
  /** The rows so far, without their details: by resource, or by envoy. */
  readonly rows: Map<string, FailureRow>;
  /** The envoys that were looked at, and those of them that fit the query. */
  seen: number;
  matching: number;
  /** Whether rows were left out. */
  more: boolean;
  /** Whether some resources of an envoy are not known. */
  isCut: boolean;
}

export function noFailures(): FailureTally {
  return { rows: new Map(), seen: 0, matching: 0, more: false, isCut: false };
}

/** Counts one envoy, and returns the number of resources that it looked at. */
export function countFailing(tally: FailureTally, query: FailureQuery, failing: FailingRun): number {
  const { envoy, hostname, failures } = failing;
  const { number, startedMs, series } = failures;
  const rowOf = (resource: string, since: SeriesStart, count: number): FailureRow => {
    return { resource, count, envoy, hostname, number, startedMs, detail: "", since };
  };
  const all = series.reduce((sum, { resources }) => sum + resources.length, 0);
  tally.seen++;
  tally.isCut ||= failures.isCut === true;
  if (query.limit === null) {
    tally.matching++;
    for (const { since, resources } of series) for (const id of resources) addResource(tally, rowOf(id, since, 1));
    return all;
  }
  // Of several failures the newest is shown, since that is the one that somebody looks for.
  const shown = series.findLast((one) => fits(one, query));
  if (shown === undefined) return all;
  tally.matching++;
  if (query.after !== null && compareKeys(failing, query.after) <= 0) return all;
  tally.rows.set(envoy, rowOf(query.resource ?? shown.resources[0] ?? "", shown.since, all));
  if (tally.rows.size > 4 * failureRowsMax) keepFirst(tally, query);
  return all;
}

function fits({ since, resources }: Series, { resource, sinceMs, sinceVersion }: FailureQuery): boolean {
  const isRecent = since.startedMs >= (sinceMs ?? 0) || since.policyVersion >= (sinceVersion ?? Infinity);
  return isRecent && (resource === null || resources.includes(resource));
}

/** Adds a row to that of its resource, which has the newest run as its example, and the oldest start. */
export function addResource(tally: FailureTally, row: FailureRow): void {
  const before = tally.rows.get(row.resource);
  if (before === undefined) {
    if (tally.rows.size < resourcesMax) tally.rows.set(row.resource, row);
    else tally.more = true;
    return;
  }
  const example = compareRunPositions(row, before) < 0 ? row : before;
  const order = row.since.startedMs - before.since.startedMs || row.since.policyVersion - before.since.policyVersion;
  // A series whose start is not known may be older than any other.
  const since = { ...(order < 0 ? row : before).since, isExact: row.since.isExact && before.since.isExact };
  tally.rows.set(row.resource, { ...example, since, count: before.count + row.count });
}

/** Drops all rows but those that the query asks for, and returns these in their order. */
export function keepFirst(tally: FailureTally, { limit }: Pick<FailureQuery, "limit">): FailureRow[] {
  const all = sorted(
    tally.rows,
    limit === null
      ? ([, a], [, b]) => b.count - a.count || compareText(a.resource, b.resource)
      : ([, a], [, b]) => compareKeys(a, b),
  );
  for (const [key] of all.splice(limit ?? failureRowsMax)) {
    tally.rows.delete(key);
    tally.more = true;
  }
  return all.map(([, row]) => row);
}

/** The first rows that fit a message. */
export function fittingRows(rows: readonly FailureRow[]): readonly FailureRow[] {
  let left: number = fleetLimits.pageBytes;
  return rows.filter(
    ({ resource, hostname, detail }) => (left -= encodeUtf8(resource + hostname + detail).length + overheadBytes) >= 0,
  );
}
