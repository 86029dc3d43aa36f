/** Puts the figures of a run on real processes beside those of its simulation. */
import type { Figures } from "./figures.ts";
import { figureNames, figureTable, figureText, type FigureName, type FigureUnit, type FigureValue } from "./table.ts";

export interface ComparedFigure {
  readonly figure: FigureName;
  readonly unit: FigureUnit;
  readonly simulated: FigureValue;
  readonly real: FigureValue;
  /** Whether they are within a factor of two, or half a second, of each other. Null if the simulation has no value. */
  readonly agrees: boolean | null;
}

const factor = 2;
const slackMs = 500;

/** All figures that the real run has measured. */
export function compareFigures(simulatedRun: Figures, realRun: Figures): ComparedFigure[] {
  return figureNames.flatMap((figure) => {
    const { unit, read } = figureTable[figure];
    const simulated = read(simulatedRun);
    const real = read(realRun);
    return real === null ? [] : { figure, unit, simulated, real, agrees: agree(simulated, real, unit) };
  });
}

function agree(a: FigureValue, b: FigureValue, unit: FigureUnit): boolean | null {
  if (a === null || b === null) return null;
  if (a === "never" || b === "never" || unit !== "ms") return a === b;
  return Math.abs(a - b) <= slackMs || Math.max(a, b) <= factor * Math.min(a, b);
}

/** A small table; no line if nothing was measured. */
export function comparisonLines(compared: readonly ComparedFigure[]): string[] {
  const line = (name: string, simulated: string, real: string): string =>
    name.padEnd(18) + simulated.padStart(12) + real.padStart(10);
  const rows = compared.map(({ figure, unit, simulated, real, agrees }) => {
    return line(figure, figureText(simulated, unit), figureText(real, unit)) + (agrees === false ? "  far apart" : "");
  });
  return rows.length === 0 ? [] : [line("figure", "simulated", "real"), ...rows];
}
