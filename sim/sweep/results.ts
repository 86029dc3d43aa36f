/**
 * Adds up the shards of a sweep, point by point. This is the form of sweep.json. Every seed that was played counts,
 * whether it passed or not, and `never` counts as more than any number.
 */
import { append } from "../../src/core/kernel/collections.ts";
import { overRuns } from "../figures/figures.ts";
import { figureNames, figureTable, type FigureName, type FigureUnit, type FigureValue } from "../figures/table.ts";
import { repeatCommand } from "../report/verdict-text.ts";
import { fileAt, filesOf, overridesAt, pointCount, settingsAt, type Axis } from "./grid.ts";
import { caveatKey, runAt, runsOf, sweepCommandOf, type SweepPlan, type SweepShard, type SweptRun } from "./shard.ts";

/** One figure over the seeds of one point. */
export interface Statistic {
  /** The number of seeds in which it was measured, and of those in which it was `never`. */
  readonly seeds: number;
  readonly never: number;
  readonly median: number | "never";
  readonly worst: number | "never";
  readonly worst_seed: number;
  readonly replay: string;
  readonly caveat?: string;
  /** Its value less that of the first file with the same settings, over the seeds that give both a number. */
  readonly difference?: {
    readonly seeds: number;
    readonly median: number;
    readonly least: number;
    readonly most: number;
  };
}

/** The number of seeds that have something in common, and the command that replays the first. */
export interface SomeSeeds {
  readonly seeds: number;
  readonly replay: string;
}

export interface Point {
  readonly set: Readonly<Record<string, string>>;
  readonly seeds: number;
  readonly failed: (SomeSeeds & { readonly violation: string }) | null;
  /** Seeds in which a write or a heal had not reached all bolts at the end. */
  readonly unconverged: SomeSeeds | null;
  /** Seeds in which an order was refused that no expectation asks for. A failed seed counts with any refusal. */
  readonly refused: SomeSeeds | null;
  /** Seeds whose end no oracle has judged. */
  readonly unjudged: SomeSeeds | null;
  /** Seeds that ended with machines that wait for their bolt. */
  readonly waiting: SomeSeeds | null;
  /** Seeds that ended with bolts that cannot reach each other. */
  readonly apart: SomeSeeds | null;
  readonly limitations: readonly (SomeSeeds & { readonly id: string; readonly headline: string })[];
  readonly figures: Readonly<Partial<Record<FigureName, Statistic>>>;
}

export interface SweepResults {
  readonly scenario: string;
  readonly file: string;
  readonly version: string;
  readonly command: string;
  readonly axes: readonly Axis[];
  readonly seeds: readonly [number, number];
  readonly runs: number;
  readonly failed: number;
  readonly unconverged: number;
  readonly wall_ms: number;
  readonly unfinished: readonly { readonly command: string; readonly folder: string; readonly runs_left: number }[];
  /** The figures that some run has measured. */
  readonly figures: readonly { readonly name: FigureName; readonly unit: FigureUnit; readonly about: string }[];
  readonly points: readonly Point[];
}

export interface PlacedRun extends SweptRun {
  readonly point: number;
  readonly seed: number;
}

/** The runs of all shards, in the order in which one shard would have played them. */
export function* placedRuns(shards: readonly SweepShard[]): Generator<PlacedRun> {
  for (const shard of shards) {
    const { first } = runsOf(shard);
    for (const [at, run] of shard.runs.entries()) yield { ...run, ...runAt(shard.plan, first + at) };
  }
}

export function valueIn({ figures }: SweptRun, plan: SweepPlan, name: FigureName): FigureValue {
  return figures[plan.figures.indexOf(name)] ?? null;
}

export function isUnconverged(run: SweptRun, plan: SweepPlan): boolean {
  return valueIn(run, plan, "heal") === "never" || valueIn(run, plan, "write_worst") === "never";
}

/** `shards` all have this plan, and are in the order of their numbers. */
export function resultsOf(
  plan: SweepPlan,
  shards: readonly (SweepShard & { readonly folder: string })[],
): SweepResults {
  const byPoint = new Map<number, PlacedRun[]>();
  for (const run of placedRuns(shards)) append(byPoint, run.point, run);
  const points = Array.from({ length: pointCount(plan.axes) }, (_, at) => pointOf(plan, shards, at, byPoint));
  const sumOf = (count: (point: Point) => number | undefined): number =>
    points.reduce((sum, point) => sum + (count(point) ?? 0), 0);
  const unfinished = shards.map((shard) => {
    const { first, end } = runsOf(shard);
    return { command: sweepCommandOf(shard), folder: shard.folder, runs_left: end - first - shard.played };
  });
  const { scenario, file, version, axes, seeds } = plan;
  return {
    scenario,
    file,
    version,
    command: sweepCommandOf({ plan: { ...plan, shards: 1 }, shard: 1 }),
    axes,
    seeds,
    runs: sumOf((point) => point.seeds),
    failed: sumOf(({ failed }) => failed?.seeds),
    unconverged: sumOf(({ unconverged }) => unconverged?.seeds),
    wall_ms: Math.round(shards.reduce((sum, { wall_ms }) => sum + wall_ms, 0)),
    unfinished: unfinished.filter(({ runs_left }) => runs_left > 0),
    figures: figureNames
      .filter((name) => points.some(({ figures }) => name in figures))
      .map((name) => ({ name, unit: figureTable[name].unit, about: figureTable[name].about })),
    points,
  };
}

function pointOf(
  plan: SweepPlan,
  shards: readonly SweepShard[],
  point: number,
  byPoint: ReadonlyMap<number, readonly PlacedRun[]>,
): Point {
  const runs = byPoint.get(point) ?? [];
  const first = point % (pointCount(plan.axes) / filesOf(plan).length);
  const paired = new Map(first === point ? [] : byPoint.get(first)?.map((run) => [run.seed, run]));
  const mode = { ...plan.mode, realCrypto: false, set: overridesAt(plan.axes, point) };
  const replayOf = (seed: number): string => repeatCommand({ file: fileAt(plan, point), seed }, mode);
  const some = (isMeant: (run: PlacedRun) => boolean): SomeSeeds | null => {
    const meant = runs.filter(isMeant);
    return meant[0] === undefined ? null : { seeds: meant.length, replay: replayOf(meant[0].seed) };
  };
  const firstText = (field: "violations" | "caveats" | "headlines", key: string | number): string | undefined =>
    shards.find((shard) => Object.hasOwn(shard[field], key))?.[field][key];
  const failed = some((run) => run.failed === true);
  const figures = figureNames.flatMap((name) => {
    const statistic = statisticOf(runs, (run) => valueIn(run, plan, name));
    if (statistic === null) return [];
    const caveat = firstText("caveats", caveatKey(point, name));
    const difference = differenceOf(runs, paired, (run) => valueIn(run, plan, name));
    return [
      [
        name,
        {
          ...statistic,
          replay: replayOf(statistic.worst_seed),
          ...(caveat !== undefined && { caveat }),
          ...(difference && { difference }),
        },
      ] as const,
    ];
  });
  return {
    set: Object.fromEntries(settingsAt(plan.axes, point)),
    seeds: runs.length,
    failed: failed && { ...failed, violation: firstText("violations", point) ?? "" },
    unconverged: some((run) => isUnconverged(run, plan)),
    refused: some((run) => run.refused === true),
    unjudged: some((run) => run.unjudged === true),
    waiting: some((run) => run.waiting === true),
    apart: some((run) => run.apart === true),
    limitations: [...new Set(runs.flatMap((run) => run.limitations ?? []))].flatMap((id) => {
      const relying = some((run) => run.limitations?.includes(id) === true);
      return relying === null ? [] : { id, headline: firstText("headlines", id) ?? id, ...relying };
    }),
    figures: Object.fromEntries(figures),
  };
}

function differenceOf(
  runs: readonly PlacedRun[],
  bySeed: ReadonlyMap<number, PlacedRun>,
  read: (run: PlacedRun) => FigureValue,
): Statistic["difference"] {
  const differences = runs.flatMap((run) => {
    const other = bySeed.get(run.seed);
    const value = read(run);
    const first = other && read(other);
    return typeof value === "number" && typeof first === "number" ? Number((value - first).toFixed(4)) : [];
  });
  const found = overRuns(differences, (one) => one);
  if (found === null) return undefined;
  return { seeds: differences.length, median: found.median, least: found.runs.at(-1) ?? 0, most: found.worst };
}

/** Among seeds with the same worst value, one that failed has more to show. */
function statisticOf(
  runs: readonly PlacedRun[],
  read: (run: PlacedRun) => FigureValue,
): Omit<Statistic, "replay"> | null {
  const found = overRuns(
    runs.toSorted((a, b) => Number(b.failed ?? 0) - Number(a.failed ?? 0)),
    read,
  );
  if (found === null) return null;
  const { never, median, worst } = found;
  return {
    seeds: found.runs.length,
    never,
    median: median === Infinity ? "never" : Number(median.toFixed(4)),
    worst: worst === Infinity ? "never" : worst,
    worst_seed: found.runs[0].seed,
  };
}
