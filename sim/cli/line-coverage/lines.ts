/**
 * Turns V8's block coverage into lines. It counts the compiled lines inside functions, without comments and lone
 * brackets. Types and declarations at the top of a file do not count, because loading a file would reach them.
 */
import type { Profiler } from "node:inspector";

export interface CountedLine {
  /** Its number in the compiled file. */
  readonly number: number;
  readonly text: string;
  readonly isReached: boolean;
}

const states = { outside: 0, missed: 1, reached: 2 } as const;
const withoutCode = /^\s*(?:$|\/\/|\/?\*|[\]})\s;,]+$)/u;

export function countedLines(text: string, functions: readonly Profiler.FunctionCoverage[]): CountedLine[] {
  // The first function is the file itself, and names in angle brackets are the initializers of classes.
  const written = functions.slice(1).filter(({ functionName }) => !functionName.startsWith("<"));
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
