/** Parses sources with the compiler of a checkout, and puts text around their nodes. */
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as TypeScript from "typescript";

export type Compiler = typeof TypeScript;

/** A part of a source. `end` is the offset after its last character. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface Wrap extends Span {
  readonly before: string;
  readonly after: string;
}

/** The name by which planted code calls sim/mutants/watch.ts. The build imports it wherever it occurs. */
export const watchName = "$mutantWatch";

/** The compiler is large, and only a checkout has it, so it is not bundled into vigosim. */
export function compilerOf(root: string): Compiler {
  return createRequire(join(root, "package.json"))("typescript") as Compiler;
}

export function parse(ts: Compiler, text: string): TypeScript.SourceFile {
  const options = { languageVersion: ts.ScriptTarget.Latest, jsDocParsingMode: ts.JSDocParsingMode.ParseNone };
  return ts.createSourceFile("source.ts", text, options, true);
}

export function spanOf(node: TypeScript.Node): Span {
  return { start: node.getStart(), end: node.end };
}

/** Wraps may nest, but not cross, and none is empty. Of two with the same span, the earlier is the outer one. */
export function wrapped(text: string, wraps: readonly Wrap[]): string {
  const outerFirst = wraps.toSorted((a, b) => a.start - b.start || b.end - a.end);
  const insertions = [
    ...outerFirst.map(({ end, after }) => ({ at: end, added: after })).reverse(),
    ...outerFirst.map(({ start, before }) => ({ at: start, added: before })),
  ].sort((a, b) => a.at - b.at);
  const parts = insertions.map(({ at, added }, index) => text.slice(insertions[index - 1]?.at ?? 0, at) + added);
  return parts.join("") + text.slice(insertions.at(-1)?.at ?? 0);
}
