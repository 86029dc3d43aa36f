/** The words in which terminal and pages tell of failures, of their trend, and of missing runs. */
import type { RunGap, TrendSpan, TrendStep } from "../../core/protocol/runs.ts";
import { countText } from "./amount-text.ts";

export function resourceText(resource: string | null): string {
  return resource ?? "(nothing was applied)";
}

/** A reason on one line: its sentence, and the last line of the output below that. */
export function reasonText(detail: string): string {
  if (detail === "") return "(the run has expired)";
  const [sentence = "", ...lines] = detail.split("\n");
  return lines.length === 0 ? sentence : `${sentence} ... ${lines.at(-1)?.trim()}`;
}

/** `Runs 4 to 6, 9 are missing`. */
export function gapsText(gaps: readonly RunGap[]): string {
  const ranges = gaps.map(({ from, to }) => (from === to ? String(from) : `${from} to ${to}`));
  const isOne = gaps.length === 1 && gaps[0]?.from === gaps[0]?.to;
  return isOne ? `Run ${ranges.join()} is missing` : `Runs ${ranges.join(", ")} are missing`;
}

interface Trend {
  readonly span: TrendSpan;
  readonly steps: readonly TrendStep[];
  readonly failingBefore: number;
}

/** `4 of 17 envoys fail, 3 more than a day ago`. */
export function trendText({ span, steps, failingBefore }: Trend): string {
  const { failing = 0, envoys = 0 } = steps.at(-1) ?? {};
  const change = failing - failingBefore;
  const compared = change === 0 ? "as many as" : `${Math.abs(change)} ${change > 0 ? "more" : "fewer"} than`;
  return `${failing} of ${countText(envoys, "envoy")} ${failing === 1 ? "fails" : "fail"}, ${compared} a ${span} ago`;
}

/** The versions that were published in the step at this place. The last step takes those from a clock that is ahead. */
export function versionsIn(
  { steps, publishes }: Pick<Trend, "steps"> & { readonly publishes: readonly { version: number; atMs: number }[] },
  at: number,
): number[] {
  const fromMs = steps[at]?.startedMs ?? 0;
  const beforeMs = steps[at + 1]?.startedMs ?? Infinity;
  return publishes.filter(({ atMs }) => atMs >= fromMs && atMs < beforeMs).map(({ version }) => version);
}
