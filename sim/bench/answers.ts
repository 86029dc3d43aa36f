/**
 * Measures what a bolt pays for its copies of the other bolts' fleets: the memory for 500,000 rows of 100 bolts, the
 * time to list them, the bytes of their changes, and the time to check rows against the root of their tree.
 */
import { required } from "../../src/core/kernel/assert.ts";
import { ownSoftware } from "../../src/core/fleet-model/agent.ts";
import { decodeEntries, encodeEntries } from "../../src/core/fleet-model/agent-table-codec.ts";
import { entryKeyOf, noAgents, withEntries, type AgentTable } from "../../src/core/fleet-model/agent-table.ts";
import { factIndexOf } from "../../src/core/fleet-model/fact-index.ts";
import { packFacts, type PackedFacts } from "../../src/core/fleet-model/packed-facts.ts";
import { sampleFacts } from "../../src/core/policy/facts.ts";
import { factCountsOf, groupingByFacts, matchingFacts, RowFacts } from "../../src/core/rooms/fleet/query/facts.ts";
import { wantedBy } from "../../src/core/fleet-model/policy-state.ts";
import { LivePolicy } from "../../src/core/policy/live.ts";
import { policyContaining } from "../scenario/publish.ts";
import { Malformed, readOrThrow } from "../../src/core/kernel/bytes.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import type { BoltId, EnvoyId } from "../../src/core/kernel/id.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { Roster } from "../../src/core/roster/roster.ts";
import type { FleetVersion } from "../../src/core/fleet-model/fleet-history.ts";
import { diffRows } from "../../src/core/fleet-model/fleet-patch.ts";
import { decodeRows, encodeRows, fleetRow, type FleetRow } from "../../src/core/fleet-model/fleet-row.ts";
import { Chunk, chunkDigest, chunkRowsMax, FleetTree, rootOf } from "../../src/core/fleet-model/fleet-tree.ts";
import { rowMatcher, scanStart, pageOf, continueScan } from "../../src/core/rooms/fleet/query/envoy-scan.ts";
import {
  allEnvoys,
  envoyPageMax,
  type EnvoyPage,
  type EnvoyFilter,
  type EnvoyQuery,
  type EnvoySort,
} from "../../src/core/protocol/envoys.ts";
import { mergePages } from "../../src/core/rooms/fleet/query/merging.ts";
import { groupingOf, nextStep, pageAt, type Counted } from "../../src/core/rooms/fleet/query/offset-search.ts";
import { continueTally, countsOf, startTally } from "../../src/core/rooms/fleet/query/row-tally.ts";
import { encodeFrame } from "../../src/core/wire/frames.ts";
import { medianOf, medianTimer, quantileOf, repeated, timed, type Report } from "./figure.ts";

const bolts = 100;
const rowsOfBolt = 5_000;
const routing = Roster.create().routing();
/** Every row of the benchmark has applied this policy. */
const live = LivePolicy.restore({ version: 7, digest: "", row: null, bytes: policyContaining("bench") });
const { states } = wantedBy(live);
/** The interval of the exchanges between bolts. */
const roundS = 30;

type Fleets = ReadonlyMap<BoltId, FleetTree>;

export function benchAnswers(report: Report, { pages, runs }: { pages: number; runs: number }): void {
  const beforeBytes = process.memoryUsage.rss();
  const fleets = new Map<BoltId, FleetTree>();
  const tables = new Map<BoltId, AgentTable>();
  for (let bolt = 0; bolt < bolts; bolt++) {
    const rows = repeated(rowsOfBolt, (number) => rowOf(bolt * rowsOfBolt + number, 1));
    const key = keyOf(`bolt ${bolt}`) as BoltId;
    fleets.set(key, FleetTree.of(rows));
    tables.set(key, tableOf(rows, bolt * rowsOfBolt));
  }
  report("fleet_500k_rows_mb", (process.memoryUsage.rss() - beforeBytes) / 1_000_000, "MB");
  report(
    "fleet_500k_agents",
    [...tables.values()].reduce((sum, { byKey }) => sum + byKey.length, 0),
    "entries",
  );
  report(
    "policy_states_500k_ms",
    timed(() => fleets.forEach((tree) => states.ofTree(tree))),
    "ms",
  );
  const reportTime = medianTimer(report, runs);
  const pageMs = (filter: EnvoyFilter): number[] =>
    repeated(pages, () => timed(() => makePage(fleets, { ...firstPage, filter })));
  report("list_first_page_ms_p99", quantileOf(pageMs(allEnvoys), 0.99), "ms");
  // A filter that matches nothing scans all rows.
  report("list_rare_page_ms_p99", quantileOf(pageMs({ ...allEnvoys, status: "failed" }), 0.99), "ms");
  report("list_pending_page_ms_p99", quantileOf(pageMs({ ...allEnvoys, policyState: "pending" }), 0.99), "ms");
  reportTime("list_counts_ms", () => countByState(fleets));
  reportTime("list_offset_ms", () => makeMiddlePage(fleets, "hostname"));
  reportTime("list_offset_by_run_ms", () => makeMiddlePage(fleets, "last-run"));
  benchFacts(report, fleets, tables, { pages, runs });
  const delta = exchangeBytes(1, 30_000, 300);
  report("delta_bytes_1pct_30k", delta.asked + delta.given, "B");
  // Of the 10,000 rows of each other bolt, ten change between two exchanges.
  const round = exchangeBytes(bolts - 1, 10_000, 10);
  const ofTables = tableBytes(bolts - 1);
  report("fleet_bytes_per_s_1m_1pct_5min", (round.given + ofTables.given) / roundS, "B/s");
  report("fleet_questions_per_s_1m_1pct_5min", (round.asked + ofTables.asked) / roundS, "B/s");
  reportTime("fleet_rows_10k_ms", checkOfRows(10_000));
  report("fleet_root_1pct_30k_ms", rootMs(30_000, runs), "ms");
}

const firstPage: EnvoyQuery = {
  filter: allEnvoys,
  sort: "hostname",
  descending: false,
  after: null,
  limit: envoyPageMax,
  at: null,
};

type Tables = ReadonlyMap<BoltId, AgentTable>;

/** One machine in a thousand has the old kernel, so no bolt fills a page, and all rows are scanned. */
function benchFacts(
  report: Report,
  fleets: Fleets,
  tables: Tables,
  { pages, runs }: { pages: number; runs: number },
): void {
  const rare = "kernel<6.1.0-10";
  const pageMs = (facts: string, held: Tables = tables, rows: Fleets = fleets): number =>
    timed(() => makePage(rows, { ...firstPage, filter: { ...allEnvoys, facts } }, held));
  const p99 = (filterOf: (page: number) => string): number =>
    quantileOf(
      repeated(pages, (page) => pageMs(filterOf(page))),
      0.99,
    );
  // Nothing is cached for copies of the tables and chunks, as after a start.
  const coldMs = (facts: string): number =>
    pageMs(
      facts,
      ofEach(tables, (table) => ({ ...table, byKey: [...table.byKey] })),
      ofEach(fleets, ({ chunks }) =>
        required(FleetTree.ofChunks(chunks.map(({ rows }) => new Chunk(rows))), "no tree"),
      ),
    );
  report("list_fact_cold_page_ms", medianOf(repeated(runs, () => coldMs(rare))), "ms");
  report("list_address_cold_page_ms", medianOf(repeated(runs, () => coldMs("addresses=10.7.0.1"))), "ms");
  // The pages that are not reported fill the caches, whose cost the figures above have.
  pageMs(rare);
  const changedMs = (run: number): number =>
    pageMs(
      rare,
      ofEach(tables, (table) => withOtherFacts(table, run)),
    );
  report("list_fact_changed_page_ms", medianOf(repeated(runs, changedMs)), "ms");
  pageMs("addresses=10.7.0.1");
  report(
    "list_fact_page_ms_p99",
    p99(() => rare),
    "ms",
  );
  report(
    "list_fact_common_page_ms_p99",
    p99(() => "system=debian release=12"),
    "ms",
  );
  report(
    "list_address_page_ms_p99",
    p99((page) => `addresses=10.6.${page % 256}.1`),
    "ms",
  );
  medianTimer(report, runs)("list_fact_counts_ms", () => countByFacts(fleets, tables));
}

function ofEach<Value>(ofBolts: ReadonlyMap<BoltId, Value>, change: (value: Value) => Value): Map<BoltId, Value> {
  return new Map([...ofBolts].map(([bolt, value]) => [bolt, change(value)]));
}

/** The table after one machine in a hundred has told other facts. */
function withOtherFacts(table: AgentTable, run: number): AgentTable {
  const told = table.byKey.filter((_, at) => at % 100 === run % 100);
  const entries = told.map((entry, at) => ({ ...entry, serial: table.serial + at + 1, facts: factsOf(at + 1) }));
  return withEntries(table, entries, table.serial + entries.length);
}

function countByFacts(fleets: Fleets, tables: Tables): void {
  const { filter, ...grouping } = groupingOf({ type: "counts", filter: allEnvoys });
  const parts = [...fleets].map(([bolt, tree]) => {
    const facts = new RowFacts(factIndexOf(tables.get(bolt) ?? noAgents));
    const matcher = matchingFacts(rowMatcher(filter, bolt, routing, states), undefined, facts);
    const tally = startTally();
    continueTally(tally, tree, matcher, groupingByFacts(grouping, facts, tally.commons), Infinity);
    return { counted: { ...tally, moves: [], takenOver: new Set<EnvoyId>() } };
  });
  factCountsOf(parts, filter, ["system", "release"]);
}

/** 2 releases, 11 kernels and 23 sizes of memory, mixed over all bolts, and an address for each machine. */
function factsOf(number: number): PackedFacts {
  return packFacts({
    ...sampleFacts,
    release: String(12 + (number % 2)),
    kernel: `6.1.0-${number % 1_000 === 0 ? 9 : 30 + (Math.floor(number / 2) % 10)}-amd64`,
    memory_mb: String(4_000 * (1 + (number % 23))),
    addresses: `10.${number >> 16}.${(number >> 8) & 255}.${number & 255}`,
  });
}

function makePage(fleets: Fleets, query: EnvoyQuery, tables?: Tables): void {
  const parts = new Map<BoltId, EnvoyPage>();
  for (const [bolt, tree] of fleets) {
    const plain = rowMatcher(query.filter, bolt, routing, states);
    const table = tables?.get(bolt);
    const matcher =
      table === undefined ? plain : matchingFacts(plain, query.filter.facts, new RowFacts(factIndexOf(table)));
    parts.set(bolt, pageOf(continueScan(scanStart, tree, query, matcher, Infinity).progress, query));
  }
  JSON.stringify(mergePages(parts, query).rows);
}

/** Counts the rows of each fleet in the groups that the request asks for. */
function countRows(fleets: Fleets, request: Parameters<typeof groupingOf>[0]): readonly Counted[] {
  const { filter, ...grouping } = groupingOf(request);
  return [...fleets].map(([bolt, tree]) => {
    const matcher = rowMatcher(filter, bolt, routing, states);
    const tally = startTally();
    continueTally(tally, tree, matcher, grouping, Infinity);
    return { tree, counts: tally.counts, matches: matcher.matches };
  });
}

function countByState(fleets: Fleets): void {
  const counted = countRows(fleets, { type: "counts", filter: allEnvoys }).map(({ counts }) => counts);
  countsOf(counted, allEnvoys);
}

function makeMiddlePage(fleets: Fleets, sort: EnvoySort): void {
  let request = pageAt({ ...firstPage, sort }, (bolts * rowsOfBolt) / 2);
  while (request.type === "offset") request = nextStep(request, countRows(fleets, request));
  if (request.type === "page") makePage(fleets, request.query);
}

/** The bytes of request and reply in one exchange about fleets with `changed` changed rows each. */
function exchangeBytes(
  fleets: number,
  size: number,
  changed: number,
): { readonly asked: number; readonly given: number } {
  const tree = FleetTree.of(repeated(size, (number) => rowOf(number, 1)));
  const patches = repeated(changed, (step) => {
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
  const requests = repeated(fleets, (at) => {
    return { author: keyOf(`bolt ${at}`) as BoltId, held, requested, after: null };
  });
  const parts = requests.map(() => part);
  return {
    asked: encodeFrame({ type: "request", request: { type: "fleet", requests } }).length,
    given: encodeFrame({ type: "reply", reply: { type: "fleet", parts } }).length,
  };
}

/** The agent table of these rows, as it comes from another bolt. */
function tableOf(rows: readonly FleetRow[], first: number): AgentTable {
  const entries = rows.map(({ envoy, lastRunMs: seenMs }, at) => {
    return {
      key: entryKeyOf(envoy),
      serial: at + 1,
      agent: ownSoftware,
      seenMs,
      withinMs: 900_000,
      facts: factsOf(first + at),
    };
  });
  return withEntries(noAgents, readOrThrow(decodeEntries(encodeEntries(entries))), rows.length);
}

/** The bytes by which a bolt finds that the agent tables of these changed fleets are the same. */
function tableBytes(fleets: number): { readonly asked: number; readonly given: number } {
  const requests = repeated(fleets, (at) => ({
    author: keyOf(`bolt ${at}`) as BoltId,
    incarnation: 1_000_000,
    above: 20_000,
  }));
  const parts = requests.map(({ above }) => ({ above, serial: above, version: 2, entries: [] }));
  return {
    asked: encodeFrame({ type: "request", request: { type: "agent-tables", requests } }).length,
    given: encodeFrame({ type: "reply", reply: { type: "agent-tables", parts } }).length,
  };
}

function fleetVersion(version: number): FleetVersion {
  return { incarnation: 1_000_000, version };
}

/** Returns the work of decoding the chunks of `size` rows and checking them against their author's root. */
function checkOfRows(size: number): () => void {
  const tree = FleetTree.of(repeated(size, (number) => rowOf(number, 1)));
  const chunks = tree.chunks.map(({ rows }) => encodeRows(rows));
  return () => {
    let count = 0;
    const digests = chunks.map((bytes) => {
      const rows = decodeRows(bytes, chunkRowsMax);
      if (rows instanceof Malformed) throw rows;
      count += rows.length;
      return chunkDigest(rows);
    });
    if (rootOf(count, digests) !== tree.root()) throw new Error("the decoded rows have another root");
  };
}

/** The time to compute the root for a beacon after one row in a hundred has changed. */
function rootMs(size: number, runs: number): number {
  const rows = repeated(size, (number) => rowOf(number, 1));
  const tree = FleetTree.of(rows);
  tree.root();
  const tookMs = repeated(runs, (run) => {
    const first = run % 100;
    const changed = rows.filter((_, number) => number % 100 === first);
    return timed(() =>
      tree.with(changed.map((before, at) => ({ before, after: rowOf(at * 100 + first, 2 + run) }))).root(),
    );
  });
  return medianOf(tookMs);
}

export function rowOf(number: number, lastRun: number): FleetRow {
  const hostname = `web${number}.example.com` as Hostname;
  return fleetRow({
    envoy: keyOf(`envoy ${number}`) as EnvoyId,
    hostname,
    fence: 0,
    generation: 1,
    placedBy: "route",
    status: "converged",
    drift: "none",
    reachability: "online",
    policyVersion: 7,
    fingerprint: live.fingerprintFor(hostname),
    lastRun,
    lastRunMs: 1_800_000_000_000 + number,
  });
}

function keyOf(name: string): string {
  return sha256Hex(encodeUtf8(name));
}
