/**
 * Turns V8's block coverage into lines. It counts the lines inside functions, without comments and lone
 * brackets. Types and declarations at the top of a file do not count, because loading a file would reach them.
 */
import type { Profiler } from "node:inspector";

export interface CountedLine {
  readonly number: number;
  readonly text: string;
  readonly isReached: boolean;
}

const states = { outside: 0, missed: 1, reached: 2 } as const;
const withoutCode = /^\s*(?:$|\/\/|\/?\*|[\]})\s;,]+$)/u;

/** Leaves out the file itself, and the initializers of classes, whose names are in angle brackets. */
export function writtenFunctions(all: readonly Profiler.FunctionCoverage[]): Profiler.FunctionCoverage[] {
  return all.filter(({ functionName, ranges }) => !functionName.startsWith("<") && ranges[0]?.startOffset !== 0);
}

/** The lines of both, reached if either has reached them. */
export function joined(before: readonly CountedLine[], lines: readonly CountedLine[]): CountedLine[] {
  const byNumber = new Map(before.map((line) => [line.number, line]));
  for (const line of lines) if (byNumber.get(line.number)?.isReached !== true) byNumber.set(line.number, line);
  return [...byNumber.values()].sort((a, b) => a.number - b.number);
}

export function countedLines(text: string, functions: readonly Profiler.FunctionCoverage[]): CountedLine[] {
  const written = writtenFunctions(functions);
  const length = (range: Profiler.CoverageRange): number => range.endOffset - range.startOffset;
  const stateAt = new Uint8Array(text.length);
  // An inner range overrides the one around it.
  for (const range of written.flatMap(({ ranges }) => ranges).sort((a, b) => length(b) - length(a)))
    stateAt.fill(range.count > 0 ? states.reached : states.missed, range.startOffset, range.endOffset);
  let offset = 0;
  return text.split("\n").flatMap((line, at) => {
    const state = withoutCode.test(line) ? states.outside : stateAt[offset + line.search(/\S/u)];
    offset += line.length + 1;
    return state === states.outside ? [] : { number: at + 1, text: line.trim(), isReached: state === states.reached };
  });
}
