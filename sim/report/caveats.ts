/** Words what a verdict has let pass or left out: known limitations, machines that wait, and what was not judged. */
import { countText } from "../../src/adapters/wording/amount-text.ts";
import type { LostOrder } from "../figures/figures.ts";
import type { MetLimitation } from "../invariants/excuses.ts";
import type { Waiting } from "../play/ending.ts";
import type { Verdict } from "../play/play.ts";
import { followedMax } from "../promises/machines/record.ts";
import { fewOf } from "../world/names.ts";

export type Caveats = Pick<Verdict, "limitations" | "waiting" | "sides" | "unjudged" | "unfollowed" | "figures">;

const lostNamedMax = 20;
const lostAnswers: Readonly<Record<LostOrder["answer"], string>> = {
  confirmed: "had been confirmed",
  unconfirmed: "had not been confirmed",
  unanswered: "had got no answer",
};

/** A line for each, not yet sanitized. */
export function caveatLines({
  limitations = [],
  waiting = [],
  sides,
  unjudged,
  unfollowed,
  figures,
}: Caveats): string[] {
  const lost = figures?.lost_orders ?? [];
  return [
    ...lost.slice(0, lostNamedMax).map(lostText),
    ...(lost.length > lostNamedMax ? [`and ${lost.length - lostNamedMax} more lost orders, which -o json lists`] : []),
    ...limitations.map((one) => `${limitationText(one)} ${explainHint(one.id)}`),
    ...waiting.map(waitingText),
    ...(sides === undefined ? [] : [sidesText(sides)]),
    ...(unjudged === undefined ? [] : [`no oracle judged the end: ${unjudged}`]),
    ...(unfollowed === undefined ? [] : [unfollowedText(unfollowed)]),
  ];
}

function lostText({ order, bolt, at_ms, answer }: LostOrder): string {
  return `lost order: ${order} on ${bolt} at ${Number((at_ms / 1_000).toFixed(1))} s, which ${lostAnswers[answer]}`;
}

export function limitationText({ id, headline, bolts, machines }: MetLimitation): string {
  const concerned = [bolts, machines].flatMap((names) => (names.length === 0 ? [] : fewOf(names)));
  return `known limitation ${id}: ${headline} It concerns ${concerned.join("; ")}.`;
}

/** How to get the explanation of a limitation. */
export function explainHint(id: string): string {
  return `More: vigosim explain ${id}`;
}

/** `2 machines wait for b3`. */
export function waitingGist({ bolt, machines }: Waiting): string {
  return `${countText(machines.length, "machine")} ${machines.length === 1 ? "waits" : "wait"} for ${bolt}`;
}

function waitingText(waiting: Waiting): string {
  return `${waitingGist(waiting)}, which is ${waiting.because}: ${fewOf(waiting.machines)}`;
}

function unfollowedText(count: number): string {
  return `the promises were judged by the first ${countText(followedMax, "machine")}, without the other ${count}`;
}

function sidesText(sides: readonly (readonly string[])[]): string {
  const [only] = sides;
  const where =
    sides.length === 1 && only !== undefined
      ? `among the ${countText(only.length, "server")} that still reach each other`
      : `on each side: ${sides.map((side) => fewOf(side)).join(" | ")}`;
  return `a fault never ends, so the end was judged ${where}; what vigocli would list there was not checked`;
}

/** What the line of the verdict adds to `pass`; null if the run has let nothing pass. */
export function caveatGist({ limitations = [], waiting = [], unjudged, figures }: Caveats): string | null {
  const lost = figures?.lost_orders?.length ?? 0;
  const machines = waiting.reduce((sum, one) => sum + one.machines.length, 0);
  const parts = [
    ...(lost === 0 ? [] : [countText(lost, "lost order")]),
    ...(limitations.length === 0 ? [] : [countText(limitations.length, "known limitation")]),
    ...(machines === 0 ? [] : [`${countText(machines, "machine")} waiting`]),
    ...(unjudged === undefined ? [] : ["an unjudged end"]),
  ];
  return parts.length === 0 ? null : `with ${parts.join(" and ")}`;
}

/** A line for each limitation that any of these runs has relied on, the most frequent first. */
export function limitationSummary(runs: readonly Caveats[]): string[] {
  const counts = new Map<string, number>();
  for (const { id, headline } of runs.flatMap(({ limitations = [] }) => limitations)) {
    const text = `${id}: ${headline} ${explainHint(id)}`;
    counts.set(text, 1 + (counts.get(text) ?? 0));
  }
  return [...counts]
    .sort(([, a], [, b]) => b - a)
    .map(([limitation, count]) => `${countText(count, "run")} relied on the known limitation ${limitation}`);
}
