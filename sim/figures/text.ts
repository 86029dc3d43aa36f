/** The figures of a run in a few lines, for people. The lines are not yet sanitized. */
import { countText } from "../../src/adapters/wording/amount-text.ts";
import type { Delay, Delays, Figures } from "./figures.ts";
import { figureTable, figureText, growingDelays, type DelayName, type FigureName } from "./table.ts";

interface DelayWords {
  readonly title: string;
  /** What is counted. */
  readonly one: string;
  /** The state of one that never ended. */
  readonly open: string;
}

export const delayWords: Record<DelayName, DelayWords> = {
  write_spread: { title: "spread of writes", one: "write", open: "not everywhere" },
  heal: { title: "convergence after a heal", one: "heal", open: "not converged" },
  link_down: { title: "marked as link down", one: "pair", open: "not marked" },
  stale: { title: "marked as stale", one: "pair", open: "not marked" },
  unserved: { title: "outages of machines", one: "outage", open: "not over" },
  rollout: { title: "length of rollouts", one: "rollout", open: "not finished" },
  drain: { title: "length of drains", one: "drain", open: "not over" },
};

/** The kinds of delay of which the run has measured some. */
export function measuredDelays(figures: Figures): (readonly [DelayName, Delays])[] {
  return (Object.keys(delayWords) as DelayName[]).flatMap((name) => {
    const delays = figures[name];
    return delays === undefined || delays.count === 0 ? [] : [[name, delays] as const];
  });
}

/** A line for each kind of figure that was measured, but for the delays in `without`. */
export function figureLines(figures: Figures, without: readonly DelayName[] = []): string[] {
  const lines = measuredDelays(figures).flatMap(([name, delays]) => {
    const { title } = delayWords[name];
    const machines = name === "unserved" ? `${countText(figures.unserved?.machines ?? 0, "machine")}, for ` : "";
    const lead = delays.never === delays.count ? machines.replace(" for", "") : machines;
    const size = growingDelays.has(name) ? "; depends on the size of the fleet" : "";
    const line = without.includes(name) ? [] : [`${title}: ${lead}${delaysText(delays, delayWords[name])}${size}`];
    return delays.caveat === undefined ? line : [...line, `caveat on ${title}: ${delays.caveat}`];
  });
  const { machines_moved: moved = 0, machines_harmed: harmed } = figures;
  if (moved > 0) lines.push(`moved to another bolt: ${countText(moved, "machine")}`);
  if (harmed !== undefined) lines.push(`reached by a bad version: ${countText(harmed, "machine")}`);
  if (figures.traffic === undefined || figures.traffic.bolts.every(({ messages_sent }) => messages_sent === 0))
    return lines;
  const rate = (messages: FigureName, bytes: FigureName): string => {
    const [count, size] = [messages, bytes].map((name) => figureTable[name].read(figures));
    const counted = figureText(count ?? null, "1/s").replace("/s", " messages/s");
    return size === null || size === undefined ? counted : `${counted} with ${figureText(size, "B/s")}`;
  };
  const both = `${rate("messages_sent", "bytes_sent")} out, ${rate("messages_received", "bytes_received")} in`;
  return [...lines, `traffic of a bolt: ${both} (without network headers and agents)`];
}

function delaysText({ count, never, median_ms: median, slowest: [worst] }: Delays, { one, open }: DelayWords): string {
  const time = (ms: number | null = null): string => figureText(ms ?? "never", "ms");
  const which = worst === undefined ? "" : ` (${causeText(worst)})`;
  if (count === 1 && never === 0) return time(median) + which;
  if (never === count) return `${countText(count, one)} ${open} at the end${which}`;
  const rest = never === 0 ? `at worst ${time(worst?.after_ms)}` : `${never} ${open} at the end`;
  return `${time(median)} (median of ${countText(count, one)}), ${rest}${which}`;
}

/** What took the time, and when it began. */
export function causeText({ what, at_ms }: Delay): string {
  return `${what}, from ${Number((at_ms / 1_000).toFixed(1))} s`;
}
