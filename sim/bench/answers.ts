/**
 * The cost of copied fleets: memory of 500,000 rows of 100 bolts, the first page of all envoys, bytes of changes, and
 * checking rows against their root.
 */
import { required } from "../../src/core/kernel/assert.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import type { BoltId, EnvoyId } from "../../src/core/kernel/id.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { Roster } from "../../src/core/roster/roster.ts";
import type { FleetVersion } from "../../src/core/fleet-model/fleet-history.ts";
import { diffRows } from "../../src/core/fleet-model/fleet-patch.ts";
import { decodeRows, encodeRows, fleetRow, type FleetRow } from "../../src/core/fleet-model/fleet-row.ts";
import { chunkDigest, chunkRowsMax, FleetTree, rootOf } from "../../src/core/fleet-model/fleet-tree.ts";
import { rowMatcher, scanStart, pageOf, continueScan } from "../../src/core/rooms/query/envoy-scan.ts";
import {
  allEnvoys,
  envoyPageMax,
  type EnvoyPage,
  type EnvoyFilter,
  type EnvoyQuery,
  type EnvoySort,
} from "../../src/core/protocol/envoys.ts";
import { mergePages } from "../../src/core/rooms/query/merging.ts";
import { groupingOf, nextStep, pageAt, type Counted } from "../../src/core/rooms/query/offset-search.ts";
import { continueTally, countsOf } from "../../src/core/rooms/query/row-tally.ts";
import { encodeFrame } from "../../src/core/wire/frames.ts";
import { medianOf, type Figure, type NowMs } from "./figure.ts";

const bolts = 100;
const rowsOfBolt = 5_000;
const pages = 200;
const repeats = 7;
const routing = Roster.create().routing();
const roundS = 30;

export function benchAnswers(nowMs: NowMs, rssBytes: () => number): readonly Figure[] {
  const before = rssBytes();
  const fleets = new Map<BoltId, FleetTree>();
  for (let bolt = 0; bolt < bolts; bolt++) {
    const rows = Array.from({ length: rowsOfBolt }, (_, number) => rowOf(bolt * rowsOfBolt + number, 1));
    fleets.set(keyOf(`bolt ${bolt}`) as BoltId, FleetTree.of(rows));
  }
  const mb = (rssBytes() - before) / 1_000_000;
  const delta = exchangeBytes(1, 30_000, 300);
  const round = exchangeBytes(bolts - 1, 10_000, 10);
  return [
    { name: "fleet_500k_rows_mb", value: mb, unit: "MB" },
    { name: "list_first_page_ms_p99", value: pageMs(fleets, allEnvoys, nowMs), unit: "ms" },
    { name: "list_rare_page_ms_p99", value: pageMs(fleets, { ...allEnvoys, status: "failed" }, nowMs), unit: "ms" },
    { name: "list_counts_ms", value: countsMs(fleets, nowMs), unit: "ms" },
    { name: "list_offset_ms", value: offsetMs(fleets, "hostname", nowMs), unit: "ms" },
    { name: "list_offset_by_run_ms", value: offsetMs(fleets, "last-run", nowMs), unit: "ms" },
    { name: "delta_bytes_1pct_30k", value: delta.asked + delta.given, unit: "B" },
    // A hundred bolts of 10,000: in 30 s, the interval of one exchange, ten rows of each change.
    { name: "fleet_bytes_per_s_1m_1pct_5min", value: round.given / roundS, unit: "B/s" },
    { name: "fleet_questions_per_s_1m_1pct_5min", value: round.asked / roundS, unit: "B/s" },
    { name: "fleet_rows_10k_ms", value: checkedMs(10_000, nowMs), unit: "ms" },
    { name: "fleet_root_1pct_30k_ms", value: rootMs(30_000, nowMs), unit: "ms" },
  ];
}

/** The time for an operator's page of envoys from the copies; a filter without matches scans all rows. */
function pageMs(fleets: ReadonlyMap<BoltId, FleetTree>, filter: EnvoyFilter, nowMs: NowMs): number {
  const took: number[] = [];
  for (let page = 0; page < pages; page++) {
    const start = nowMs();
    makePage(fleets, { ...firstPage, filter });
    took.push(nowMs() - start);
  }
  took.sort((a, b) => a - b);
  return required(took[Math.floor(pages * 0.99) - 1], "no pages were timed");
}

const firstPage: EnvoyQuery = {
  filter: allEnvoys,
  sort: "hostname",
  descending: false,
  after: null,
  limit: envoyPageMax,
  at: null,
};

function makePage(fleets: ReadonlyMap<BoltId, FleetTree>, query: EnvoyQuery): void {
  const parts = new Map<BoltId, EnvoyPage>();
  for (const [bolt, tree] of fleets) {
    const matcher = rowMatcher(query.filter, bolt, routing);
    parts.set(bolt, pageOf(continueScan(scanStart, tree, query, matcher, Infinity).progress, query));
  }
  JSON.stringify(mergePages(parts, query).rows);
}

/** The rows of all fleets counted for a request. */
function countRows(
  fleets: ReadonlyMap<BoltId, FleetTree>,
  request: Parameters<typeof groupingOf>[0],
): readonly Counted[] {
  const { filter, ...grouping } = groupingOf(request);
  return [...fleets].map(([bolt, tree]) => {
    const matcher = rowMatcher(filter, bolt, routing);
    const tally = { chunk: 0, counts: new Map<number, number>() };
    continueTally(tally, tree, matcher, grouping, Infinity);
    return { tree, counts: tally.counts, matches: matcher.matches };
  });
}

/** The time to count all envoys by their states. */
function countsMs(fleets: ReadonlyMap<BoltId, FleetTree>, nowMs: NowMs): number {
  const took = Array.from({ length: repeats }, () => {
    const start = nowMs();
    const counted = countRows(fleets, { type: "counts", filter: allEnvoys });
    countsOf(
      counted.map(({ counts }) => counts),
      allEnvoys,
    );
    return nowMs() - start;
  });
  return medianOf(took);
}

/** The time for the page that begins in the middle of all envoys. */
function offsetMs(fleets: ReadonlyMap<BoltId, FleetTree>, sort: EnvoySort, nowMs: NowMs): number {
  const took = Array.from({ length: repeats }, () => {
    const start = nowMs();
    let request = pageAt({ ...firstPage, sort }, (bolts * rowsOfBolt) / 2);
    while (request.type === "offset") request = nextStep(request, countRows(fleets, request));
    if (request.type === "page") makePage(fleets, request.query);
    return nowMs() - start;
  });
  return medianOf(took);
}

/** The bytes of request and reply in one exchange about fleets with `changed` changed rows each. */
function exchangeBytes(
  fleets: number,
  size: number,
  changed: number,
): { readonly asked: number; readonly given: number } {
  const tree = FleetTree.of(Array.from({ length: size }, (_, number) => rowOf(number, 1)));
  const patches = Array.from({ length: changed }, (_, step) => {
    const at = Math.floor((step * size) / changed);
    const before = required(tree.rowAt(at), "a row of the tree is missing");
    const { lastRun, lastRunMs } = before;
    // The usual change: a run with another result than the one before.
    return diffRows(
      at,
      before,
      fleetRow({ ...before, drift: "changed", lastRun: lastRun + 1, lastRunMs: lastRunMs + 7 }),
    );
  });
  const part = { type: "changes", proof: null, rows: [], patches, removed: [], next: null } as const;
  const held = fleetVersion(1);
  const requested = fleetVersion(2);
  const requests = Array.from({ length: fleets }, (_, at) => {
    return { author: keyOf(`bolt ${at}`) as BoltId, held, requested, after: null };
  });
  const parts = requests.map(() => part);
  return {
    asked: encodeFrame({ type: "request", request: { type: "fleet", requests } }).length,
    given: encodeFrame({ type: "reply", reply: { type: "fleet", parts } }).length,
  };
}

function fleetVersion(version: number): FleetVersion {
  return { incarnation: 1_000_000, version };
}

/** The time to decode chunks of rows and to check them against the author's root. */
function checkedMs(size: number, nowMs: NowMs): number {
  const tree = FleetTree.of(Array.from({ length: size }, (_, number) => rowOf(number, 1)));
  const chunks = tree.chunks.map(({ rows }) => encodeRows(rows));
  const took: number[] = [];
  for (let repeat = 0; repeat < repeats; repeat++) {
    const start = nowMs();
    let count = 0;
    const digests = chunks.map((bytes) => {
      const rows = decodeRows(bytes, chunkRowsMax);
      if (rows instanceof Malformed) throw rows;
      count += rows.length;
      return chunkDigest(rows);
    });
    if (rootOf(count, digests) !== tree.root()) throw new Error("another root");
    took.push(nowMs() - start);
  }
  return medianOf(took);
}

/** The time to compute the root for a beacon after one row in a hundred has changed. */
function rootMs(size: number, nowMs: NowMs): number {
  const rows = Array.from({ length: size }, (_, number) => rowOf(number, 1));
  const tree = FleetTree.of(rows);
  tree.root();
  const took: number[] = [];
  for (let repeat = 0; repeat < repeats; repeat++) {
    const changed = rows.filter((_, number) => number % 100 === repeat);
    const start = nowMs();
    tree.with(changed.map((before, at) => ({ before, after: rowOf(at * 100 + repeat, 2 + repeat) }))).root();
    took.push(nowMs() - start);
  }
  return medianOf(took);
}

function rowOf(number: number, lastRun: number): FleetRow {
  return fleetRow({
    envoy: keyOf(`envoy ${number}`) as EnvoyId,
    hostname: `web${number}.example.com` as Hostname,
    fence: 0,
    generation: 1,
    placedBy: "route",
    status: "converged",
    drift: "none",
    reachability: "online",
    policyVersion: 7,
    fingerprint: "ab".repeat(16),
    lastRun,
    lastRunMs: 1_800_000_000_000 + number,
  });
}

function keyOf(name: string): string {
  return sha256Hex(encodeUtf8(name));
}
