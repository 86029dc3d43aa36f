/** Sums up the times of each scenario that was simulated with several seeds: the median seed, and the worst one. */
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { append } from "../../src/core/kernel/collections.ts";
import { sanitizeForTerminal } from "../../src/core/kernel/text.ts";
import { overRuns } from "../figures/figures.ts";
import { figureTable, type FigureKind, type FigureName } from "../figures/table.ts";
import { delayText, type RunReport } from "./verdict-text.ts";

/** Each seed counts with its longest time. The heal comes last, next to the count of passes. */
const summed: readonly (readonly [name: FigureName, says: (time: string) => string, unended: string])[] = [
  ["write_worst", (time) => `the slowest write spread in ${time}`, "a write never reached all members"],
  [
    "link_down_worst",
    (time) => `a silent bolt was marked as link down within ${time}`,
    "a silent bolt was never marked as link down",
  ],
  ["unserved_worst", (time) => `a machine was unserved for up to ${time}`, "a machine was unserved until the end"],
  ["heal", (time) => `converged ${time} after the heal`, "never converged after the heal"],
];

/** Failed runs count too, and one in which the time never ended is the worst. */
export function figureSummaries(reports: readonly RunReport[]): string[] {
  const byScenario = new Map<string, RunReport[]>();
  for (const report of reports)
    if (report.on === undefined) append(byScenario, `${report.file}\n${report.scenario}`, report);
  return [...byScenario.values()].flatMap((runs) => summed.flatMap((one) => summaryOf(runs, ...one) ?? []));
}

function summaryOf(
  runs: readonly RunReport[],
  name: FigureName,
  says: (time: string) => string,
  unended: string,
): string | null {
  const { read, caveat }: FigureKind = figureTable[name];
  const found = overRuns(
    runs.toSorted((a, b) => a.seed - b.seed),
    ({ figures }) => (figures === undefined ? null : read(figures)),
  );
  if (found === null || found.runs.length < 2 || found.worst === 0) return null;
  const { runs: timed, never, median: medianMs } = found;
  const [worst] = timed;
  const seeds = timed.length === runs.length ? `${timed.length} seeds` : `${timed.length} out of ${runs.length} seeds`;
  const stepped = name === "heal" ? timed.filter((run) => (run.convergence?.steps_meanwhile ?? 0) > 0).length : 0;
  const doubt = worst.figures && caveat?.(worst.figures);
  const parts = [
    `${medianMs === Infinity ? unended : says(delayText(medianMs))} (median of ${seeds})`,
    never === 0
      ? `at worst ${delayText(found.worst)} (seed ${worst.seed})`
      : `at worst never (${countText(never, "seed")}, such as seed ${worst.seed})`,
    ...(stepped === 0 ? [] : [`with steps meanwhile in ${countText(stepped, "seed")}`]),
  ];
  return sanitizeForTerminal(
    `${worst.scenario}: ${parts.join(", ")}${doubt === undefined ? "" : `; caveat: ${doubt}`}`,
  );
}
