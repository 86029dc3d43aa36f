/**
 * The space-time diagram of a timeline as SVG: a lane for each bolt, a line for each message, a band for each fault,
 * and a mark for each step.
 */
import { spanText } from "./verdict-text.ts";
import { oracleText, type Violation } from "../invariants/violation.ts";
import { labelWidth, rowFinder, secondsText, stepRows } from "./history.ts";
import { markup, type Markup } from "./markup.ts";
import type { RunTimeline } from "./timeline.ts";
import { TimeAxis } from "./time-axis.ts";

const left = 110;
const right = 30;
const laneHeight = 34;
const bandHeight = 18;

/** Positions in pixels. */
interface Frame {
  readonly width: number;
  readonly bottom: number;
  readonly stepsTop: number;
  readonly axis: TimeAxis;
  readonly x: (us: number) => number;
  readonly y: (bolt: number) => number;
}

export function spaceTime(timeline: RunTimeline): Markup {
  const frame = frameOf(timeline);
  const { width, bottom } = frame;
  return markup`<svg xmlns="http://www.w3.org/2000/svg" role="img" aria-label="Messages between bolts"
  width="${width}" height="${bottom + 8}">
${ticks(frame)}
${faults(timeline, frame)}
${lanes(timeline, frame)}
${messages(timeline, frame)}
${steps(timeline, frame)}
${processMarks(timeline, frame)}
${violationLines(timeline, frame)}
</svg>`;
}

function frameOf(timeline: RunTimeline): Frame {
  const { fromUs, untilUs } = timeline;
  const axis = new TimeAxis([
    ...timeline.messages.flatMap((message) => [Math.max(message.fromUs, fromUs), message.untilUs]),
    ...timeline.processEvents.map(({ atUs }) => atUs),
    ...timeline.steps.map(({ atUs }) => atUs),
    ...violationsIn(timeline).map(({ atUs }) => atUs),
    ...timeline.faults.flatMap((fault) => [Math.max(fault.fromUs, fromUs), Math.min(fault.untilUs, untilUs)]),
    fromUs,
    untilUs,
  ]);
  const stepsTop = 24 + timeline.faults.length * bandHeight;
  const lanesTop = stepsTop + stepRows.count * stepRows.height;
  return {
    width: left + axis.width + right,
    bottom: lanesTop + timeline.bolts.length * laneHeight,
    stepsTop,
    axis,
    x: (us) => left + axis.place(Math.min(Math.max(us, fromUs), untilUs)),
    y: (bolt) => lanesTop + 16 + bolt * laneHeight,
  };
}

function violationsIn({ chains, fromUs, untilUs }: RunTimeline): readonly Violation[] {
  return chains.map(({ violation }) => violation).filter(({ atUs }) => atUs >= fromUs && atUs <= untilUs);
}

function ticks({ axis, bottom }: Frame): Markup[] {
  return axis.ticks(90).map(({ moment, place }) => {
    const x = left + place;
    return markup`<line class="tick" x1="${x}" y1="16" x2="${x}" y2="${bottom}"/>
<text class="tick" x="${x + 2}" y="12">${preciseText(moment)}</text>`;
  });
}

function faults(timeline: RunTimeline, { x }: Frame): Markup[] {
  return timeline.faults.map(({ fromUs, untilUs, text }, at) => {
    const from = x(fromUs);
    const y = 20 + at * bandHeight;
    const width = Math.max(2, x(untilUs) - from);
    return markup`<rect class="fault" x="${from}" y="${y}" width="${width}" height="14"><title>${text}</title></rect>
<text class="fault" x="${from + 3}" y="${y + 11}">${text}</text>`;
  });
}

function steps(timeline: RunTimeline, { x, y, stepsTop }: Frame): Markup[] {
  const rowFor = rowFinder();
  return timeline.steps.map((step) => {
    const { atUs, label, text, bolts } = step;
    const at = x(atUs);
    const row = rowFor(at, at + labelWidth(step));
    const line = stepsTop + (row ?? 0) * stepRows.height + 10;
    const marks = bolts.map((bolt) => markup`<text x="${at - 5}" y="${y(bolt) + 4}">◆</text>`);
    return markup`<g class="step"><title>${preciseText(atUs)}: ${text}</title>
<text x="${at - 5}" y="${line}">◆${row === null ? "" : label}</text>${marks}</g>`;
  });
}

function lanes({ bolts }: RunTimeline, { width, y }: Frame): Markup[] {
  return bolts.map((bolt, at) => {
    return markup`<line class="lane" x1="${left}" y1="${y(at)}" x2="${width - right}" y2="${y(at)}"/>
<text class="bolt" x="6" y="${y(at) + 4}">${shortened(bolt)}<title>${bolt}</title></text>`;
  });
}

function messages(timeline: RunTimeline, { x, y }: Frame): Markup[] {
  const causes = new Set(timeline.chains[0]?.causes.map(({ event }) => event));
  return timeline.messages.map(({ event, from, to, fromUs, untilUs, text }) => {
    const about = `${preciseText(untilUs)}: ${text} (event ${event})`;
    return markup`<line class="${causes.has(event) ? "message cause" : "message"}"
  x1="${x(fromUs)}" y1="${y(from)}" x2="${x(untilUs)}" y2="${y(to)}"><title>${about}</title></line>`;
  });
}

function processMarks(timeline: RunTimeline, { x, y }: Frame): Markup[] {
  return timeline.processEvents.map(({ bolt, atUs, type }) => {
    const about = `${preciseText(atUs)}: ${timeline.bolts[bolt] ?? ""} ${type === "start" ? "starts" : "dies"}`;
    const sign = type === "start" ? "▸" : "✕";
    return markup`<text class="${type}" x="${x(atUs) - 4}" y="${y(bolt) + 5}">${sign}<title>${about}</title></text>`;
  });
}

function violationLines(timeline: RunTimeline, { x, bottom }: Frame): Markup[] {
  return violationsIn(timeline).map(({ atUs, oracle, bolt, text }) => {
    const at = x(atUs);
    return markup`<line class="violation" x1="${at}" y1="16" x2="${at}" y2="${bottom}">
<title>${oracleText(oracle)} ${bolt}: ${text}</title></line>`;
  });
}

/** A moment such as `29.998 s`. The diagram needs milliseconds; only from ten minutes on is the text coarser. */
export function preciseText(us: number): string {
  return us < 600_000_000 ? secondsText(us) : spanText(us / 1_000);
}

function shortened(name: string): string {
  return name.length > 14 ? `${name.slice(0, 13)}…` : name;
}
