/**
 * Plants many bugs in one build, each behind a switch. A function that a bug changes gets both bodies, and the global
 * set `plantedBugs` says which of them runs.
 */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { join } from "node:path";
import type * as TypeScript from "typescript";
import { append } from "../../src/core/kernel/collections.ts";
import type { Mutant } from "./catalog.ts";

export interface Switched {
  /** The changed text of each source, by absolute path. */
  readonly sources: ReadonlyMap<string, string>;
  /** The functions that each bug changes. A bug that changes anything outside of a function's body has no entry. */
  readonly functions: ReadonlyMap<Mutant, readonly string[]>;
}

/** One body as a bug has it. `at` is its place in the parts of the file. */
interface Change {
  readonly path: string;
  readonly at: number;
  readonly body: string;
}

export function withSwitches(root: string, mutants: readonly Mutant[]): Switched {
  // The compiler is large, and only a checkout has it.
  const ts = createRequire(join(root, "package.json"))("typescript") as typeof TypeScript;
  const paths = new Set(mutants.flatMap(({ sources }) => [...sources.keys()]));
  const originals = new Map([...paths].map((path) => [path, partsOf(ts, readFileSync(path, "utf8"))]));
  const branches = new Map<string, string[]>();
  const functions = new Map<Mutant, string[]>();
  for (const mutant of mutants) {
    const changes = [...mutant.sources].map(([path, text]) => changesOf(path, originals.get(path), partsOf(ts, text)));
    if (!changes.every((some) => some !== null)) continue;
    for (const { path, at, body } of changes.flat()) {
      append(functions, mutant, `${path} ${at}`);
      append(
        branches,
        `${path} ${at}`,
        `if (globalThis.plantedBugs?.has(${JSON.stringify(mutant.name)})) ${body} else `,
      );
    }
  }
  const textOf = (path: string, parts: readonly string[]): string =>
    parts.map((part, at) => withBranches(part, branches.get(`${path} ${at}`))).join("");
  return { sources: new Map([...originals].map(([path, parts]) => [path, textOf(path, parts)])), functions };
}

function withBranches(body: string, branches: readonly string[] | undefined): string {
  return branches === undefined ? body : `{ ${branches.join("")}${body} }`;
}

/** Cuts a source into parts. Those at odd places are the bodies of its outermost functions. */
function partsOf(ts: typeof TypeScript, text: string): string[] {
  const parts: string[] = [];
  let end = 0;
  const visit = (node: TypeScript.Node): void => {
    if (!ts.isBlock(node) || !ts.isFunctionLike(node.parent)) return ts.forEachChild(node, visit);
    parts.push(text.slice(end, node.getStart()), node.getText());
    end = node.end;
  };
  visit(ts.createSourceFile("source.ts", text, ts.ScriptTarget.Latest, true));
  return [...parts, text.slice(end)];
}

/** Null when the two differ in more than bodies. */
function changesOf(path: string, before: readonly string[] | undefined, after: readonly string[]): Change[] | null {
  const changes = after.flatMap((body, at) => (body === before?.[at] ? [] : { path, at, body }));
  return after.length === before?.length && changes.every(({ at }) => at % 2 === 1) ? changes : null;
}
