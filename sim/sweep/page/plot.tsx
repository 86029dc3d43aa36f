/** Draws one figure of a sweep. The values of a setting are spaced evenly, in the order in which they were given. */
import { dot, line, plot, ruleX, ruleY, text, type Markish, type RenderFunction } from "@observablehq/plot";
import { figureText } from "../../figures/table.ts";
import type { Axis } from "../grid.ts";
import type { Point, SweepResults } from "../results.ts";
import { pointText } from "../wording.ts";

export type Figure = SweepResults["figures"][number];

/** The points that the plots show, and the settings in which they differ. */
export interface Slice {
  readonly across: Axis | undefined;
  readonly lines: Axis | undefined;
  readonly points: readonly Point[];
}

/** A point at its place. Its heights are undefined if no seed has measured the figure. */
interface Placed {
  readonly point: Point;
  readonly x: string;
  readonly series: string;
  readonly median: number | undefined;
  readonly worst: number | undefined;
}

/** Values that lie further apart than this factor get a logarithmic scale. */
const linearMax = 50;

export function drawPlot(figure: Figure, { across, lines, points }: Slice, onChoice: (point: Point) => void): Element {
  const values = points.flatMap(({ figures: { [figure.name]: one } }) =>
    one === undefined ? [] : [one.median, one.worst],
  );
  const { isLog, bottom, top, never } = heightsOf(values.filter((value) => value !== "never"));
  const hasNever = values.includes("never");
  const heightOf = (value?: number | "never"): number | undefined => (value === "never" ? never : value);
  const valueOf = (axis: Axis | undefined, { set }: Point): string =>
    axis === undefined ? "" : (set[axis.name] ?? "");
  const placed = points.map((point): Placed => {
    const one = point.figures[figure.name];
    return {
      point,
      x: valueOf(across, point),
      series: valueOf(lines, point),
      median: heightOf(one?.median),
      worst: heightOf(one?.worst),
    };
  });
  const series = lines?.values ?? [""];
  // The lines stand a little apart, so that no point hides another.
  const gap = Math.min(14, 300 / points.length);
  const marks = series.flatMap((name, at) => {
    const own = placed.filter((one) => one.series === name);
    const dx = (at - (series.length - 1) / 2) * gap;
    return seriesMarks(own, dx, bottom, (chosen) => asButtons(chosen, figure, gap, onChoice));
  });
  const drawn = plot({
    width: 560,
    height: 300,
    marginLeft: 68,
    marginBottom: 42,
    style: { fontSize: "12px" },
    x: {
      type: "point",
      domain: across?.values ?? [""],
      label: across?.name ?? null,
      tickRotate: (across?.values.length ?? 0) > 10 ? -40 : 0,
    },
    y: {
      type: isLog ? "log" : "linear",
      domain: [bottom, hasNever ? never : top],
      // Times and counts are printed in whole units, so a tick between two would repeat its neighbor.
      ticks: ticksOf(isLog, bottom, top).filter((tick) => figure.unit.endsWith("/s") || Number.isInteger(tick)),
      tickFormat: (value: number) => figureText(value, figure.unit),
      label: isLog ? "logarithmic" : null,
      labelArrow: false,
      insetTop: 10,
      grid: true,
    },
    color: {
      type: "categorical",
      domain: series,
      range: series.map((_, at) => colorOf(at, series.length)),
      legend: lines !== undefined,
      tickFormat: (value: string) => `${lines?.name ?? ""}=${value}`,
    },
    marks: [
      hasNever ? ruleY([never], { stroke: "var(--bad)", strokeDasharray: "3 3" }) : null,
      hasNever
        ? text(["never"], { y: never, frameAnchor: "left", textAnchor: "end", dx: -9, fill: "var(--bad)" })
        : null,
      ...marks,
    ],
  });
  // Plot names its groups without giving them a role, which screen readers do not accept.
  for (const group of drawn.querySelectorAll("g[aria-label]")) group.setAttribute("role", "group");
  return drawn;
}

/** The hues are spread evenly, and neighbors also differ in lightness. */
function colorOf(at: number, count: number): string {
  const color = (lightness: number): string => `oklch(${lightness + 18 * (at % 2)}% 0.14 ${250 + (360 * at) / count})`;
  return `light-dark(${color(45)}, ${color(66)})`;
}

function seriesMarks(
  own: readonly Placed[],
  dx: number,
  bottom: number,
  buttons: (of: readonly Placed[]) => RenderFunction,
): Markish[] {
  const common = { x: "x", dx };
  const failed = own.filter(({ point }) => point.failed !== null);
  const shown = own.filter(({ point, median }) => median !== undefined || point.failed !== null);
  const height = ({ worst }: Placed): number => worst ?? bottom;
  return [
    line(own, { ...common, y: "median", stroke: "series" }),
    ruleX(own, { ...common, y1: "median", y2: "worst", stroke: "series", strokeOpacity: 0.4 }),
    dot(own, { ...common, y: "worst", r: 4, stroke: "series", fill: "var(--ground)" }),
    dot(own, { ...common, y: "median", r: 4, fill: "series" }),
    dot(failed, { ...common, y: height, dy: -11, r: 4, symbol: "times", stroke: "var(--bad)" }),
    // An area that nobody sees takes the clicks on all of these.
    ruleX(shown, { ...common, y1: ({ median }: Placed) => median ?? bottom, y2: height, render: buttons(shown) }),
  ];
}

/** Replaces each rule of a mark with a button for its point, which covers the rule and the dots at its ends. */
function asButtons(
  placed: readonly Placed[],
  figure: Figure,
  width: number,
  onChoice: (point: Point) => void,
): RenderFunction {
  return (index, scales, values, dimensions, context, next) => {
    const group = next?.(index, scales, values, dimensions, context) ?? null;
    for (const [at, shape] of [...(group?.children ?? [])].entries()) {
      const point = placed[index[at] ?? -1]?.point;
      if (point === undefined) continue;
      const [x = 0, low = 0, high = 0] = ["x1", "y1", "y2"].map((name) => Number(shape.getAttribute(name)));
      const area = { x: x - width / 2, width, y: high - 8, height: low - high + 16, rx: 3 };
      const attributes = {
        ...area,
        role: "button",
        tabindex: 0,
        "aria-label": `${figure.name} at ${pointText(point)}`,
      };
      const button = document.createElementNS(shape.namespaceURI, "rect");
      for (const [name, value] of Object.entries(attributes)) button.setAttribute(name, String(value));
      for (const type of ["click", "focus"]) button.addEventListener(type, () => onChoice(point));
      shape.replaceWith(button);
    }
    return group;
  };
}

/** The ends of the scale, and the height above them at which `never` is drawn. */
function heightsOf(values: readonly number[]): { isLog: boolean; bottom: number; top: number; never: number } {
  const least = Math.min(...values);
  const most = Math.max(0, ...values);
  if (least <= 0 || most <= linearMax * least) {
    const top = most === 0 ? 1 : 1.05 * most;
    return { isLog: false, bottom: 0, top, never: 1.15 * top };
  }
  const bottom = Number(`1e${decadeOf(least)}`);
  return { isLog: true, bottom, top: 1.2 * most, never: 4 * most };
}

/** Powers of ten, or up to six round steps from zero. */
function ticksOf(isLog: boolean, bottom: number, top: number): number[] {
  if (isLog)
    return Array.from({ length: decadeOf(top) - decadeOf(bottom) + 1 }, (_, at) =>
      Number(`1e${decadeOf(bottom) + at}`),
    );
  const steps = [1, 2, 5, 10].map((digit) => Number(`${digit}e${decadeOf(top / 6)}`));
  const step = steps.find((one) => 6 * one >= top) ?? top;
  return Array.from({ length: Math.floor(top / step) + 1 }, (_, at) => Number((at * step).toPrecision(6)));
}

function decadeOf(value: number): number {
  return Number(value.toExponential().split("e")[1]);
}
