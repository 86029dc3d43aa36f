/** The two CSV files of a sweep, line by line. A number has no unit in its cell, and an empty cell was not measured. */
import { csvRow } from "../../src/adapters/wording/csv-text.ts";
import { settingsAt } from "./grid.ts";
import { isUnconverged, placedRuns, valueIn, type SweepResults } from "./results.ts";
import type { SweepShard } from "./shard.ts";

/** A line for each figure of each point. A point without any figure still has one, so that its failures show. */
export function* pointsCsv({ axes, figures, points }: SweepResults): Generator<string> {
  const ofPoint = ["seeds", "failed", "unconverged", "unjudged", "limitations"];
  const ofFigure = ["figure", "unit", "measured", "never", "median", "worst", "worst_seed", "replay", "caveat"];
  yield csvRow([...axes.map(({ name }) => name), ...ofPoint, ...ofFigure, "refused"]);
  for (const point of points) {
    const counts = [point, point.failed, point.unconverged, point.unjudged].map((some) => some?.seeds ?? 0);
    const head = [
      ...axes.map(({ name }) => point.set[name]),
      ...counts,
      point.limitations.map(({ id }) => id).join(" "),
    ];
    const tails = figures.flatMap(({ name, unit }) => {
      const one = point.figures[name];
      return one === undefined
        ? []
        : [[name, unit, one.seeds, one.never, one.median, one.worst, one.worst_seed, one.replay, one.caveat]];
    });
    for (const tail of tails.length > 0 ? tails : [ofFigure.map(() => "")])
      yield lineOf([...head, ...tail, point.refused?.seeds ?? 0]);
  }
}

/** A line for each run. */
export function* runsCsv({ axes, figures }: SweepResults, shards: readonly SweepShard[]): Generator<string> {
  const columns = figures.map(({ name, unit }) => (unit === "count" ? name : `${name} (${unit})`));
  yield csvRow([...axes.map(({ name }) => name), "seed", "verdict", "converged", "judged", "limitations", ...columns]);
  for (const shard of shards) {
    for (const run of placedRuns([shard])) {
      yield lineOf([
        ...settingsAt(axes, run.point).map(([, value]) => value),
        run.seed,
        run.failed === true ? "FAIL" : "pass",
        // A run without figures has hung or thrown.
        ...[!isUnconverged(run, shard.plan), run.unjudged !== true].map((is) => (run.figures.length > 0 ? is : null)),
        run.limitations?.join(" "),
        ...figures.map(({ name }) => valueIn(run, shard.plan, name)),
      ]);
    }
  }
}

function lineOf(cells: readonly (string | number | boolean | null | undefined)[]): string {
  return csvRow(cells.map((cell) => String(cell ?? "")));
}
