/** Measures owner look-ups and overlap checks, in tables of 10,000 patterns of several shapes. */
import type { Outcome } from "../../src/core/kernel/refusal.ts";
import { parsePattern, type Pattern } from "../../src/core/pattern/glob.ts";
import { parseHostname, type Hostname } from "../../src/core/pattern/hostname.ts";
import { buildTable, type PatternTable } from "../../src/core/pattern/table.ts";
import { timed, type Report } from "./figure.ts";

/** A table of one shape, with names to look up, some of which have no owner, and patterns that overlap nothing. */
export interface PatternWorkload {
  readonly shape: string;
  readonly table: PatternTable<number>;
  readonly hostnames: readonly Hostname[];
  readonly unrelated: readonly Pattern[];
}

const tableSize = 10_000;
const lookUps = 20_000;
const overlapRounds = 5;

interface Shape {
  readonly shape: string;
  readonly entry: (n: number) => string;
  readonly hostname: (n: number) => string;
  readonly unrelated: readonly string[];
}

const shapes: readonly Shape[] = [
  {
    shape: "domains",
    entry: (n) => `*.site${n}.example.com`,
    hostname: (n) => `web7.rack3.site${n}.example.com`,
    unrelated: ["*.elsewhere.example.com", "*[a-f].example.net"],
  },
  {
    shape: "prefixes",
    entry: (n) => `host${n}-*.east.example.com`,
    hostname: (n) => `host${n}-a.east.example.com`,
    unrelated: ["web*.east.example.com", "[a-g]*.east.example.com"],
  },
  {
    shape: "middles",
    entry: (n) => `*-svc${n}-*.corp`,
    hostname: (n) => `eu-svc${n}-blue.corp`,
    unrelated: ["*-svc[a-f]-*.com", "[a-f]*.[a-b]orp.net"],
  },
  {
    shape: "names",
    entry: (n) => `node${n}.example.com`,
    hostname: (n) => `node${n}.example.com`,
    unrelated: ["node[a-z]*.example.com", "*[a-z]*.*.example.com"],
  },
  {
    shape: "classes",
    entry: (n) => `web[0-9]${n}?.dc[1-4].example.com`,
    hostname: (n) => `web7${n}a.dc3.example.com`,
    unrelated: ["web[a-f]*.example.com", "*[0-9].dc[5-9].example.com"],
  },
];

/** The workloads, one for each shape of pattern. */
export function patternWorkloads(): PatternWorkload[] {
  return shapes.map(({ shape, entry, hostname, unrelated }) => {
    const entries = Array.from({ length: tableSize }, (_, n) => ({ pattern: valid(parsePattern(entry(n))), owner: n }));
    const hostnames = Array.from({ length: 500 }, (_, n) => {
      const known = hostname((n * 7_919) % tableSize);
      return valid(parseHostname(n % 5 === 4 ? `${known}.unknown` : known));
    });
    return {
      shape,
      table: buildTable(entries),
      hostnames,
      unrelated: unrelated.map((text) => valid(parsePattern(text))),
    };
  });
}

function valid<T>(outcome: Outcome<T>): T {
  if (!outcome.ok) throw new Error(outcome.refusal.message);
  return outcome.value;
}

/** Reports the slowest shape first, because the targets apply to it, and then each shape. */
export function benchPatterns(report: Report): void {
  const results = patternWorkloads().map((workload) => ({
    shape: workload.shape,
    indexMs: timed(() => buildIndexes(workload)),
    lookUpUs: (timed(() => lookUpMany(workload)) * 1_000) / lookUps,
    overlapMs: timed(() => overlapMany(workload)) / (overlapRounds * workload.unrelated.length),
  }));
  report("owner_lookup_us", Math.max(...results.map(({ lookUpUs }) => lookUpUs)), "us");
  report("overlap_10k_ms", Math.max(...results.map(({ overlapMs }) => overlapMs)), "ms");
  for (const { shape, indexMs, lookUpUs, overlapMs } of results) {
    report(`owner_lookup_${shape}_us`, lookUpUs, "us");
    report(`overlap_10k_${shape}_ms`, overlapMs, "ms");
    report(`pattern_index_10k_${shape}_ms`, indexMs, "ms");
  }
}

/** Builds both indexes, which a table does at its first use. */
function buildIndexes({ table, hostnames, unrelated }: PatternWorkload): void {
  for (const hostname of hostnames.slice(0, 1)) table.find(hostname);
  for (const pattern of unrelated.slice(0, 1)) table.firstOverlap(pattern);
}

function lookUpMany({ table, hostnames }: PatternWorkload): void {
  let found = 0;
  for (let asked = 0; asked < lookUps; asked++) {
    const hostname = hostnames[asked % hostnames.length];
    if (hostname !== undefined && table.find(hostname) !== undefined) found++;
  }
  // Four of five names have an owner: a look-up that answers nothing would be fast too.
  if (found !== (lookUps * 4) / 5) throw new Error(`${found} of ${lookUps} look-ups found an owner`);
}

function overlapMany({ table, unrelated }: PatternWorkload): void {
  for (let round = 0; round < overlapRounds; round++) {
    for (const pattern of unrelated) {
      const found = table.firstOverlap(pattern);
      if (found !== undefined) throw new Error(`${pattern.text} was to overlap nothing, not ${found.pattern.text}`);
    }
  }
}
