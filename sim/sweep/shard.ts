/**
 * A shard of a sweep: one part of its runs, with the figures of those that are played. The runs take all points with
 * the first seed, then all with the second, so that a sweep that is cut short has something for each point.
 */
import { z } from "zod";
import { quoted } from "../../src/core/kernel/text.ts";
import { partOf, shardFields, shardsMax } from "../campaign/shard.ts";
import { figureNames, figureTable, type FigureKind } from "../figures/table.ts";
import { modeFlags, type RunReport } from "../report/verdict-text.ts";
import { axisSchema, fileAxis, filesOf, pointCount, pointsMax, runsMax } from "./grid.ts";

const count = z.int().min(0);

/** What all shards of a sweep have in common. */
const planSchema = z.object({
  /** As it was typed; the first of several. */
  file: z.string(),
  scenario: z.string(),
  axes: z.array(axisSchema),
  seeds: z.tuple([count, count]),
  shards: count.min(1).max(shardsMax),
  mode: z.object({ bytes: z.boolean(), strict: z.boolean(), failOnLimitations: z.boolean() }),
  version: z.string(),
  /** Changes with the scenario, the stacks that it publishes, and the simulator. Figures compare only if it is equal. */
  digest: z.string(),
  /** The order of the figures in each run. */
  figures: z.array(z.string()),
});
export type SweepPlan = z.infer<typeof planSchema>;

const runSchema = z.object({
  figures: z.array(z.union([z.number(), z.literal("never"), z.null()])),
  failed: z.literal(true).optional(),
  refused: z.literal(true).optional(),
  unjudged: z.literal(true).optional(),
  waiting: z.literal(true).optional(),
  apart: z.literal(true).optional(),
  limitations: z.array(z.string()).optional(),
});
export type SweptRun = z.infer<typeof runSchema>;

const texts = z.record(z.string(), z.string());

export const sweepShardSchema = z
  .object({
    format: z.literal("sweep 1"),
    plan: planSchema,
    ...shardFields,
    runs: z.array(runSchema),
    /** The first violation of each point, by its number. */
    violations: texts,
    /** The first caveat of each point and figure, by `caveatKey`. */
    caveats: texts,
    /** Those of the known limitations, by their ids. */
    headlines: texts,
  })
  .refine(({ plan, played, runs }) => {
    return runs.length === played && pointCount(plan.axes) <= pointsMax && runCount(plan) <= runsMax;
  });
export type SweepShard = z.infer<typeof sweepShardSchema>;

/** What a thread tells of one run. */
export interface Measured {
  readonly run: SweptRun;
  readonly violation: string | null;
  readonly caveats: readonly (readonly [figure: string, text: string])[];
  readonly headlines: Readonly<Record<string, string>>;
}

export function newSweepShard(plan: SweepPlan, shard: number): SweepShard {
  return {
    format: "sweep 1",
    plan,
    shard,
    played: 0,
    wall_ms: 0,
    runs: [],
    violations: {},
    caveats: {},
    headlines: {},
  };
}

function runCount({ axes, seeds: [first, last] }: SweepPlan): number {
  return pointCount(axes) * (last - first + 1);
}

/** The numbers of a shard's runs: from `first` up to, but without, `end`. */
export function runsOf({ plan, shard }: Pick<SweepShard, "plan" | "shard">): { first: number; end: number } {
  return partOf(0, runCount(plan), shard, plan.shards);
}

export function runAt({ axes, seeds }: SweepPlan, run: number): { point: number; seed: number } {
  const points = pointCount(axes);
  return { point: run % points, seed: seeds[0] + Math.floor(run / points) };
}

export function caveatKey(point: number, figure: string): string {
  return `${point} ${figure}`;
}

export function measured({
  ok,
  violations,
  refusals,
  figures,
  unjudged,
  waiting,
  sides = [],
  limitations = [],
}: RunReport): Measured {
  const kinds = figureNames.map((name): readonly [string, FigureKind] => [name, figureTable[name]]);
  const [first] = violations;
  return {
    run: {
      figures: figures === undefined ? [] : kinds.map(([, { read }]) => read(figures)),
      ...(!ok && { failed: true }),
      ...(refusals.length > 0 && { refused: true }),
      ...(unjudged !== undefined && { unjudged: true }),
      ...(waiting !== undefined && { waiting: true }),
      ...(sides.length > 1 && { apart: true }),
      ...(limitations.length > 0 && { limitations: limitations.map(({ id }) => id) }),
    },
    violation: first === undefined ? null : `${first.oracle_name ?? first.oracle}: ${first.text}`,
    caveats: kinds.flatMap(([name, { caveat }]) => {
      const text = figures === undefined ? undefined : caveat?.(figures);
      return text === undefined ? [] : [[name, text] as const];
    }),
    headlines: Object.fromEntries(limitations.map(({ id, headline }) => [id, headline])),
  };
}

/** A run that reached no verdict has failed, and has no figures. */
export function unmeasured(why: string): Measured {
  return { run: { figures: [], failed: true }, violation: why, caveats: [], headlines: {} };
}

/** Adds the shard's next run. */
export function addRun(shard: SweepShard, { run, violation, caveats, headlines }: Measured): void {
  const { point } = runAt(shard.plan, runsOf(shard).first + shard.played);
  shard.played = shard.runs.push(run);
  if (violation !== null) shard.violations[point] ??= violation.slice(0, 1_000);
  for (const [figure, text] of caveats) shard.caveats[caveatKey(point, figure)] ??= text;
  Object.assign(shard.headlines, headlines);
}

/** The command that plays this shard, without `--out`. */
export function sweepCommandOf({ plan, shard }: Pick<SweepShard, "plan" | "shard">): string {
  const { axes, seeds, shards, mode } = plan;
  return (
    [
      `vigosim sweep ${filesOf(plan)
        .map((file) => quoted(file))
        .join(" ")}`,
      ...axes
        .filter(({ name }) => name !== fileAxis)
        .map(({ name, values }) => `--set ${quoted(`${name}=${values.join(",")}`)}`),
      `--seeds ${seeds.join("..")}`,
      ...(shards > 1 ? [`--shard ${shard}/${shards}`] : []),
    ].join(" ") + modeFlags(mode)
  );
}
