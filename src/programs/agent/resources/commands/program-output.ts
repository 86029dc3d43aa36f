/**
 * The output of a failed program as it stands in a run: below the sentence of the failure, with its own lines and their
 * indentation. Only its end is kept, where errors are, and a first line says how much is left out.
 */
import { countText } from "../../../../adapters/wording/amount-text.ts";
import { hidePrivateKeys } from "../../../../core/policy/private-keys.ts";

const linesMax = 20;

// The sequences by which programs steer a terminal (ECMA-48): colors and cursor, titles and links, character sets.
// eslint-disable-next-line no-control-regex -- control characters are what this looks for
const sequences = /\u001b(?:\[[0-?]*[ -/]*[@-~]|\][^\u0007\u001b\n]*(?:\u0007|\u001b\\)|[ -/]+[0-~]|[78=>])/gu;
const leftOutMarker = /^\[(\d+) earlier lines? left out\]$/u;

/** The text without color codes, and with spaces for tabs. */
export function plainText(text: string): string {
  return text.replace(sequences, "").replaceAll("\t", "    ");
}

/** The last lines of an output that has lost its first `lost` lines already. Other control characters are still in. */
export function lastLines(output: string, lost: number): readonly string[] {
  // Keys are hidden before the cut, because the line that begins one is what shows it.
  const all = hidePrivateKeys(plainText(output))
    .split("\n")
    // A progress bar writes over its own line, of which a terminal shows the last state.
    .map((line) => line.trimEnd().split("\r").at(-1) ?? "");
  const end = all.findLastIndex((line) => line !== "") + 1;
  const first = Math.max(lost === 0 ? all.findIndex((line) => line !== "") : 0, end - linesMax);
  const leftOut = lost + (all.slice(0, first).some((line) => line !== "") ? first : 0);
  return end === 0 ? [] : withMark(all.slice(first, end), leftOut);
}

function withMark(lines: readonly string[], leftOut: number): readonly string[] {
  return leftOut === 0 ? lines : [`[${countText(leftOut, "earlier line")} left out]`, ...lines];
}

/**
 * A sentence and the output below it, in at most so many bytes if the sentence leaves room. The first lines of the
 * output go, and then the beginning of the last one.
 */
export function withFewerLines(detail: string, limit: number): string {
  const [sentence = "", ...lines] = detail.split("\n");
  const mark = leftOutMarker.exec(lines[0] ?? "");
  if (mark !== null) lines.shift();
  let leftOut = Number(mark?.[1] ?? 0);
  const text = (): string => [sentence, ...withMark(lines, leftOut)].join("\n");
  for (; lines.length > 1 && Buffer.byteLength(text()) > limit; leftOut++) lines.shift();
  const excess = Buffer.byteLength(text()) - limit;
  const last = Buffer.from(lines[0] ?? "");
  let from = excess + cutMarker.length;
  if (excess <= 0 || from >= last.length) return text();
  while (((last[from] ?? 0) & 0xc0) === 0x80) from++;
  lines[0] = cutMarker + last.toString("utf8", from);
  return text();
}

export const cutMarker = "...";
