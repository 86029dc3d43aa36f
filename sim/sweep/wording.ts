/** The table and the sentences of a sweep's results, which the terminal and the page share. Nothing is escaped here. */
import { explainHint } from "../report/caveats.ts";
import { countText } from "../../src/adapters/wording/amount-text.ts";
import { figureTable, figureText, type FigureName } from "../figures/table.ts";
import { leftOutOfTraffic } from "../world/traffic.ts";
import type { Point, SomeSeeds, SweepResults } from "./results.ts";

export interface TableColumn {
  readonly name: string;
  readonly of: (point: Point) => string;
}

/** Something that a reader of the figures has to know, with a command that shows it. */
export interface Note {
  readonly text: string;
  readonly replay?: string;
  readonly isFailure?: true;
}

/** How to read a table of these figures. */
export function legendLines(shown: readonly FigureName[]): string[] {
  const hasBytes = shown.some((name) => figureTable[name].unit === "B/s");
  const growing = shown.filter((name) => "growsWithFleet" in figureTable[name]);
  return [
    "Each figure is given as its median over the seeds, with its worst seed in parentheses.",
    ...(growing.length > 0 ? [`These depend on the size of the fleet: ${growing.join(", ")}.`] : []),
    ...(hasBytes ? [`The bytes leave out ${leftOutOfTraffic}.`] : []),
  ];
}

/** The figures that are shown unless others are asked for: one or two of each subject. */
export function usualFigures({ figures, points }: SweepResults): FigureName[] {
  const isDetail = (name: string): boolean => /_received$|(?<!^write)_median$/u.test(name);
  const saysLittle = (name: FigureName): boolean =>
    figureTable[name].unit === "count" &&
    ("of" in figureTable[name] || points.every((point) => (point.figures[name]?.worst ?? 0) === 0));
  return figures.flatMap(({ name }) => (saysLittle(name) || isDetail(name) ? [] : name));
}

/** `loss=5% bolts=3` */
export function pointText({ set }: Point): string {
  return (
    Object.entries(set)
      .map((sides) => sides.join("="))
      .join(" ") || "the scenario as it is"
  );
}

export function columnsOf({ axes, points }: SweepResults, shown: readonly FigureName[]): TableColumn[] {
  const troubles = (["failed", "refused", "unconverged", "unjudged"] as const).filter((name) =>
    points.some((point) => point[name]),
  );
  return [
    ...axes.map(({ name }) => ({ name, of: ({ set }: Point) => set[name] ?? "" })),
    { name: "seeds", of: ({ seeds }) => String(seeds) },
    ...troubles.map((name) => ({ name, of: (point: Point) => String(point[name]?.seeds ?? 0) })),
    ...shown.flatMap((name) => [
      { name, of: (point: Point) => statisticText(point, name) },
      ...(hasDifferences(points, name)
        ? [{ name: "difference", of: (point: Point) => differenceText(point, name) }]
        : []),
    ]),
  ];
}

function statisticText({ figures }: Point, name: FigureName): string {
  const one = figures[name];
  if (one === undefined) return "-";
  const { unit } = figureTable[name];
  return `${figureText(one.median, unit)} (${figureText(one.worst, unit)})${one.caveat === undefined ? "" : " *"}`;
}

function hasDifferences(points: readonly Point[], name: FigureName): boolean {
  return points.some(({ figures }) => figures[name]?.difference !== undefined);
}

/** `-49 s (-52 s to -40 s)` */
function differenceText({ figures, seeds }: Point, name: FigureName): string {
  const difference = figures[name]?.difference;
  if (difference === undefined) return "-";
  const signed = (value: number): string =>
    value === 0 ? "0" : `${value < 0 ? "-" : "+"}${figureText(Math.abs(value), figureTable[name].unit)}`;
  const some = difference.seeds < seeds ? `, ${countText(difference.seeds, "seed")}` : "";
  return `${signed(difference.median)} (${signed(difference.least)} to ${signed(difference.most)}${some})`;
}

export function totalsText({ points, runs, failed, unconverged }: SweepResults): string {
  return `${countText(points.length, "point")}, ${countText(runs, "run")}: ${failed} failed, ${unconverged} never converged`;
}

/** A note for each point that has seeds which failed, or else never converged. */
export function troubleNotes({ points }: SweepResults): Note[] {
  const share = (some: SomeSeeds, point: Point): string =>
    `${pointText(point)}: ${some.seeds} of ${countText(point.seeds, "seed")}`;
  return [
    ...points.flatMap((point): Note[] => {
      const { failed } = point;
      if (failed === null) return [];
      return [
        {
          text: `${share(failed, point)} failed, the first with ${failed.violation}`,
          replay: failed.replay,
          isFailure: true,
        },
      ];
    }),
    ...points.flatMap((point) => {
      const { unconverged } = point;
      if (unconverged === null || unconverged.replay === point.failed?.replay) return [];
      return { text: `${share(unconverged, point)} never converged`, replay: unconverged.replay };
    }),
  ];
}

/** A note for each known limitation that runs relied on, for each kind of unusual end, and for each caveat. */
export function generalNotes({ points }: SweepResults, shown: readonly FigureName[]): Note[] {
  const noteOf = (all: readonly SomeSeeds[], text: (runs: string) => string): Note[] => {
    const runs = all.reduce((sum, { seeds }) => sum + seeds, 0);
    return all[0] === undefined
      ? []
      : [{ text: text(`${countText(runs, "run")} at ${countText(all.length, "point")}`), replay: all[0].replay }];
  };
  const limitations = points.flatMap((point) => point.limitations);
  const headlines = new Map(limitations.map(({ id, headline }) => [id, headline]));
  const caveats = new Set(points.flatMap(({ figures }) => shown.flatMap((name) => figures[name]?.caveat ?? [])));
  return [
    ...[...headlines].flatMap(([id, headline]) =>
      noteOf(
        limitations.filter((one) => one.id === id),
        (runs) => `${runs} relied on the known limitation ${id}: ${headline} ${explainHint(id)}`,
      ),
    ),
    ...noteOf(
      points.flatMap(({ refused }) => refused ?? []),
      (runs) => `Orders were refused in ${runs}.`,
    ),
    ...noteOf(
      points.flatMap(({ unjudged }) => unjudged ?? []),
      (runs) => `No oracle judged the end of ${runs}.`,
    ),
    ...noteOf(
      points.flatMap(({ waiting }) => waiting ?? []),
      (runs) => `${runs} ended with machines that wait for their bolt.`,
    ),
    ...noteOf(
      points.flatMap(({ apart }) => apart ?? []),
      (runs) => `${runs} ended with bolts cut off from each other. No write is awaited across a cut.`,
    ),
    ...(shown.some((name) => hasDifferences(points, name))
      ? [{ text: "A difference is that to the first file on the same seed: its median, and its range in parentheses." }]
      : []),
    ...[...caveats].map((caveat) => ({ text: `* ${caveat}` })),
  ];
}
