/**
 * Paints lanes of faults, steps and bolts on a canvas. The work is bounded by its pixels: where messages are too many to tell
 * apart, only the marks of events and losses are drawn, each pixel once.
 */
import { countUntil, labelWidth, rowFinder, stepRows, type History, type HistoryEvent } from "../history.ts";
import { memoizedByText } from "../../../src/core/kernel/collections.ts";
import { rosterGroups } from "../snapshot.ts";
import { rosterClass } from "./rosters.tsx";

export interface View {
  readonly fromUs: number;
  readonly spanUs: number;
}

/** The width of the column of labels at the left, in pixels. */
export const gutter = 110;
const axisHeight = 22;
const linesMax = 1_500;
/** Browsers refuse much higher canvases. */
const lanesHeightMax = 7_000;
const colors = {
  message: "#3778c2",
  lost: "#e5484d",
  fault: "#e0a80066",
  step: "#1f9d6b",
  cause: "#b054e0",
  down: "#8888",
  grid: "#8884",
};

/** Converts between moments, bolts and faults and their positions on the canvas, in pixels. */
export class Layout {
  readonly view: View;
  readonly width: number;
  readonly height: number;
  readonly faultHeight: number;
  readonly stepsTop: number;
  readonly boltHeight: number;
  readonly #boltsTop: number;

  constructor({ faults, bolts }: History, view: View, width: number) {
    this.view = view;
    this.width = width;
    this.faultHeight = Math.min(18, lanesHeightMax / faults.length);
    this.boltHeight = Math.min(bolts.length > 10 ? 18 : 32, lanesHeightMax / bolts.length);
    this.stepsTop = this.faultTop(faults.length);
    this.#boltsTop = this.stepsTop + stepRows.count * stepRows.height;
    this.height = this.#boltsTop + (bolts.length + 1) * this.boltHeight;
  }

  x(us: number): number {
    return gutter + ((us - this.view.fromUs) / this.view.spanUs) * (this.width - gutter - 8);
  }

  momentAt(x: number): number {
    return Math.round(this.view.fromUs + ((x - gutter) / (this.width - gutter - 8)) * this.view.spanUs);
  }

  /** Bolt -1 is the scenario. */
  y(bolt: number): number {
    return this.#boltsTop + (bolt + 1.5) * this.boltHeight;
  }

  boltAt(y: number): number {
    return Math.floor((y - this.#boltsTop) / this.boltHeight) - 1;
  }

  faultTop(fault: number): number {
    return axisHeight + fault * this.faultHeight;
  }

  faultAt(y: number): number {
    return Math.floor((y - axisHeight) / this.faultHeight);
  }
}

interface Scene {
  readonly pen: CanvasRenderingContext2D;
  readonly history: History;
  readonly layout: Layout;
  readonly ink: string;
}

/** Repaints the whole diagram. `chain` is the chosen event, followed by the events that caused it. */
export function paint(
  canvas: HTMLCanvasElement,
  history: History,
  layout: Layout,
  chain: readonly HistoryEvent[],
): void {
  const pen = canvas.getContext("2d");
  const scale = Math.min(2, devicePixelRatio);
  if (pen === null) return;
  canvas.width = layout.width * scale;
  canvas.height = layout.height * scale;
  pen.scale(scale, scale);
  pen.font = "12px system-ui, sans-serif";
  const scene = { pen, history, layout, ink: getComputedStyle(canvas).color };
  paintAxis(scene);
  paintRosters(scene, canvas);
  paintLanes(scene);
  paintEvents(scene);
  paintMessages(scene);
  paintSteps(scene);
  paintChain(scene, chain);
  pen.fillStyle = colors.lost;
  for (const { atUs } of history.violations) pen.fillRect(layout.x(atUs) - 2, 0, 4, layout.height);
  pen.clearRect(0, 0, gutter - 3, layout.height);
  pen.fillStyle = scene.ink;
  pen.fillText("steps", 6, layout.stepsTop + 12);
  ["scenario", ...history.bolts].forEach((name, at) => pen.fillText(name, 6, layout.y(at - 1) + 4, gutter - 12));
  history.faults.forEach(({ text }, at) =>
    pen.fillText(text.split(",")[0] ?? "", 6, layout.faultTop(at) + 12, gutter - 12),
  );
}

function paintAxis({ pen, layout, ink }: Scene): void {
  const { fromUs, spanUs } = layout.view;
  const leastUs = (spanUs * 100) / layout.width;
  const power = 10 ** Math.floor(Math.log10(leastUs));
  const stepUs = power * ([1, 2, 5].find((factor) => factor * power >= leastUs) ?? 10);
  for (let us = Math.ceil(fromUs / stepUs) * stepUs; us <= fromUs + spanUs - leastUs / 2; us += stepUs) {
    pen.fillStyle = colors.grid;
    pen.fillRect(layout.x(us), 0, 1, layout.height);
    pen.fillStyle = ink;
    pen.fillText(`${us / 1_000_000} s`, layout.x(us) + 4, 14);
  }
}

/** Paints each lane in the color of its bolt's roster, with the letter wherever that changes and there is room. */
function paintRosters({ pen, history, layout }: Scene, canvas: HTMLCanvasElement): void {
  // A canvas cannot read the variables of a stylesheet, so its element has them resolved.
  const colorOf = memoizedByText(30, (letter) => {
    canvas.style.outlineColor = `var(--${rosterClass(letter)})`;
    return getComputedStyle(canvas).outlineColor;
  });
  const end = Math.floor(Math.min(layout.width, layout.x(history.untilUs)));
  const bands = history.bolts.map(() => ({ letter: "", left: gutter }));
  for (let x = gutter; x <= end; x++) {
    const groups = x === end ? [] : rosterGroups(history, layout.momentAt(x + 0.5));
    bands.forEach(({ letter, left }, bolt) => {
      const next = groups.find(({ bolts }) => bolts.includes(bolt))?.letter ?? "";
      if (next === letter) return;
      bands[bolt] = { letter: next, left: x };
      if (letter === "") return;
      const top = layout.y(bolt) - layout.boltHeight / 2 + 1;
      pen.fillStyle = colorOf(letter);
      pen.globalAlpha = letter === "A" ? 0.15 : 0.3;
      pen.fillRect(left, top, x - left, layout.boltHeight - 2);
      pen.globalAlpha = 1;
      pen.fillRect(left, top, 1, layout.boltHeight - 2);
      if (x - left > 14) pen.fillText(letter, left + 4, top + 11);
    });
  }
}

/** Paints a band for each period of a fault, and a line for each bolt, with a band wherever it was not running. */
function paintLanes({ pen, history, layout, ink }: Scene): void {
  /** Draws a band. Returns its left edge, or Infinity when it is out of sight. */
  const band = (fromUs: number, untilUs: number | null | undefined, top: number, height: number): number => {
    const left = Math.max(gutter, layout.x(fromUs));
    const right = Math.min(layout.width, layout.x(untilUs ?? history.untilUs));
    if (right < left) return Infinity;
    pen.fillRect(left, top, Math.max(3, right - left), height);
    return left;
  };
  history.faults.forEach(({ text, spans }, at) => {
    const top = layout.faultTop(at);
    pen.fillStyle = colors.fault;
    let left = Infinity;
    for (const [from, until] of spans) left = Math.min(left, band(from, until, top, layout.faultHeight * 0.9));
    pen.fillStyle = ink;
    const lastFit = Math.max(gutter, layout.width - pen.measureText(text).width - 12);
    if (left < Infinity) pen.fillText(text, Math.min(left + 5, lastFit), top + 12);
  });
  history.states.forEach(({ fields: { process = [] } }, bolt) => {
    pen.fillStyle = colors.grid;
    pen.fillRect(gutter, layout.y(bolt), layout.width, 1);
    process.forEach(([us, , text], at) => {
      const untilUs = process[at + 1]?.[0];
      if (history.texts[text] === "running" || untilUs === 0) return;
      pen.fillStyle = colors.down;
      const left = band(us, untilUs, layout.y(bolt) - layout.boltHeight / 2 + 1, layout.boltHeight - 2);
      pen.fillStyle = ink;
      if (layout.x(untilUs ?? history.untilUs) - left > 70)
        pen.fillText(history.texts[text] ?? "", left + 18, layout.y(bolt) - 4);
    });
  });
}

/**
 * Returns a function that draws marks, which must come in order of time. It skips a mark that would overlap the last
 * one.
 */
function marker({ pen, history, layout }: Scene, top: number, width: number): (us: number, bolt: number) => void {
  const lastX = new Int32Array(history.bolts.length + 1);
  return (us, bolt) => {
    const x = Math.round(layout.x(us));
    if (x < (lastX[bolt + 1] ?? 0) + width) return;
    lastX[bolt + 1] = x;
    pen.fillRect(x - 1, layout.y(bolt) + top, width, 5);
  };
}

function paintEvents(scene: Scene): void {
  const { events } = scene.history;
  const { fromUs, spanUs } = scene.layout.view;
  const mark = marker(scene, -2, 2);
  const [first, end] = [fromUs - 1, fromUs + spanUs].map((us) => countUntil(events, us, (event) => event[0]));
  scene.pen.fillStyle = "#808890";
  // An event is the tuple [atUs, id, parent, bolt, ...].
  for (const event of events.slice(first, end)) mark(event[0], event[3]);
}

function paintMessages(scene: Scene): void {
  const { pen, history, layout } = scene;
  const { fromUs, spanUs } = layout.view;
  const seen = history.messages.filter(
    (one) => one.atUs <= fromUs + spanUs && (one.arrival?.[0] ?? one.atUs) >= fromUs,
  );
  pen.globalAlpha = seen.length > 200 ? 0.12 : 0.6;
  for (const { atUs, arrival, from, to, lost } of seen.length > linesMax ? [] : seen) {
    pen.strokeStyle = lost === null ? colors.message : colors.lost;
    pen.beginPath();
    pen.moveTo(layout.x(atUs), layout.y(from));
    pen.lineTo(layout.x(arrival?.[0] ?? atUs), layout.y(to));
    pen.stroke();
  }
  pen.globalAlpha = 1;
  pen.fillStyle = colors.lost;
  const mark = marker(scene, 4, 3);
  for (const one of seen) if (one.lost !== null) mark(one.arrival?.[0] ?? one.atUs, one.to);
}

/** A step in sight, with the row of its label; null where there is no room for that. */
interface PlacedStep {
  readonly step: History["steps"][number];
  readonly x: number;
  readonly row: number | null;
}

/** Places at most one step without a label on each pixel. */
export function placedSteps({ steps }: History, layout: Layout): PlacedStep[] {
  const rowFor = rowFinder();
  let lastX = -Infinity;
  return steps.flatMap((step) => {
    const x = Math.round(layout.x(step.atUs));
    if (x < gutter || x > layout.width) return [];
    const row = rowFor(x, x + labelWidth(step));
    if (row === null && x === lastX) return [];
    lastX = x;
    return { step, x, row };
  });
}

/** Paints a diamond with a label for each step, and one on the lane of each bolt at which it was given. */
function paintSteps({ pen, history, layout, ink }: Scene): void {
  const diamond = (x: number, y: number): void => {
    pen.beginPath();
    pen.moveTo(x - 4, y);
    pen.lineTo(x, y - 5);
    pen.lineTo(x + 4, y);
    pen.lineTo(x, y + 5);
    pen.fill();
  };
  for (const { step, x, row } of placedSteps(history, layout)) {
    const y = layout.stepsTop + ((row ?? 0) + 0.5) * stepRows.height;
    pen.fillStyle = colors.step;
    for (const bolt of [-1, ...step.bolts]) diamond(x, layout.y(bolt));
    if (row === null) continue;
    diamond(x, y);
    pen.fillStyle = ink;
    pen.fillText(step.label, x + 6, y + 4);
  }
}

function paintChain({ pen, layout }: Scene, chain: readonly HistoryEvent[]): void {
  pen.strokeStyle = pen.fillStyle = colors.cause;
  pen.lineWidth = 3;
  pen.lineJoin = "round";
  pen.beginPath();
  for (const [us, , , bolt] of chain.slice(0, linesMax)) pen.lineTo(layout.x(us), layout.y(bolt));
  pen.stroke();
  for (const [us, , , bolt] of chain.slice(0, 1)) pen.fillRect(layout.x(us) - 5, layout.y(bolt) - 5, 10, 10);
}
