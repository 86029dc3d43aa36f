/**
 * Plants many bugs in one build, each behind a switch. The global set `plantedBugs` says which of them are on.
 *
 * A bug that follows a rule of sites.ts is switched at its site, so any number of them can share a function. For any
 * other bug, the function gets both bodies. Either kind tells watch.ts when a run reaches it.
 */
import { readFileSync } from "node:fs";
import type * as TypeScript from "typescript";
import { append } from "../../src/core/kernel/collections.ts";
import type { Mutant } from "./catalog.ts";
import { sitesOf, withBugAt, type Site } from "./sites.ts";
import { compilerOf, parse, spanOf, watchName, wrapped, type Compiler, type Span, type Wrap } from "./syntax.ts";

export interface Switched {
  /** The changed text of each source, by absolute path. */
  readonly sources: ReadonlyMap<string, string>;
  /** The functions that each bug changes. A bug that cannot be switched, such as a changed constant, has no entry. */
  readonly functions: ReadonlyMap<Mutant, readonly string[]>;
  /** The bugs that are switched at a site. */
  readonly sites: ReadonlyMap<Mutant, Site>;
}

interface Source {
  readonly text: string;
  /** The bodies of its outermost functions. */
  readonly bodies: readonly TypeScript.Block[];
}

interface Switch extends Wrap {
  readonly path: string;
  /** Names the outermost function around it. */
  readonly inFunction: string;
  readonly site?: Site;
}

/** The watch knows each bug by its place in `mutants`. */
export function withSwitches(root: string, mutants: readonly Mutant[]): Switched {
  const ts = compilerOf(root);
  const wraps = new Map<string, Wrap[]>();
  const functions = new Map<Mutant, string[]>();
  const sites = new Map<Mutant, Site>();
  for (const [index, mutant] of mutants.entries()) {
    // Two areas may use one name, which can switch only one bug.
    if (mutants.findIndex(({ name }) => name === mutant.name) < index) continue;
    const switches = [...mutant.sources].map(([path, changed]) => switchesIn(ts, path, changed, mutant, index));
    if (!switches.every((some) => some !== null)) continue;
    for (const one of switches.flat()) {
      append(wraps, one.path, one);
      append(functions, mutant, one.inFunction);
      if (one.site !== undefined) sites.set(mutant, one.site);
    }
  }
  const sources = new Map([...wraps].map(([path, some]) => [path, wrapped(readFileSync(path, "utf8"), some)]));
  return { sources, functions, sites };
}

/** Whether both bugs can be on in one run. A function runs only one of its bodies. */
export function canShareRun({ functions, sites }: Switched, a: Mutant, b: Mutant): boolean {
  return (sites.has(a) && sites.has(b)) || functions.get(a)?.some((one) => functions.get(b)?.includes(one)) !== true;
}

/** Null when the bug is at no site, and changes more than the bodies of functions. */
function switchesIn(ts: Compiler, path: string, changed: string, mutant: Mutant, index: number): Switch[] | null {
  const original = sourceOf(ts, readFileSync(path, "utf8"));
  const name = JSON.stringify(mutant.name);
  const placed = ({ start, end }: Span): Omit<Switch, "before" | "after"> => {
    const body = original.bodies.findIndex((one) => one.pos <= start && end <= one.end);
    return { path, start, end, inFunction: `${path} ${body}` };
  };
  const site = mutant.sources.size === 1 ? siteOf(ts, original.text, changed) : undefined;
  if (site?.rule === "left out")
    return [{ ...placed(site), site, before: `{ if (!${watchName}.strikes(${index}, ${name})) `, after: " }" }];
  if (site !== undefined) {
    const before = `${watchName}.decide(${index}, ${name}, ${site.rule === "always true"}, (`;
    return [{ ...placed(site), site, before, after: "))" }];
  }
  const mutated = sourceOf(ts, changed);
  if (outlineOf(mutated) !== outlineOf(original)) return null;
  return original.bodies.flatMap((body, at) => {
    const other = mutated.bodies[at];
    if (other === undefined || other.getText() === body.getText()) return [];
    const cut = firstChange(ts, body, other);
    const watched = `${changed.slice(other.getStart(), cut)};${watchName}.strikes(${index}, ${name});${changed.slice(cut, other.end)}`;
    return {
      ...placed(spanOf(body)),
      before: `{ if (globalThis.plantedBugs?.has(${name})) ${watched} else `,
      after: " }",
    };
  });
}

/** Recognizes a drawn bug by what it does to the source, so a saved sample needs no further fields. */
function siteOf(ts: Compiler, text: string, changed: string): Site | undefined {
  return sitesOf(ts, text).find((site) => withBugAt(text, site) === changed);
}

function sourceOf(ts: Compiler, text: string): Source {
  const bodies: TypeScript.Block[] = [];
  const visit = (node: TypeScript.Node): void => {
    if (ts.isBlock(node) && ts.isFunctionLike(node.parent)) bodies.push(node);
    else ts.forEachChild(node, visit);
  };
  visit(parse(ts, text));
  return { text, bodies };
}

/** The source without the bodies of its functions. */
function outlineOf({ text, bodies }: Source): string {
  return [0, ...bodies.map(({ end }) => end)].map((start, at) => text.slice(start, bodies[at]?.getStart())).join("{}");
}

/** The last place between two statements of `changed` that a run has to pass before it gets to any changed code. */
function firstChange(ts: Compiler, original: TypeScript.Block, changed: TypeScript.Block): number {
  const before = original.getText();
  const after = changed.getText();
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) head++;
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const start = changed.getStart() + head;
  let place = changed.statements.pos;
  const visit = (node: TypeScript.Node): void => {
    if (node.getStart() >= start || node.end <= changed.end - tail) return;
    // Removed text may have continued a statement that ends just there, as an `else` does.
    if (ts.isBlock(node)) place = node.statements.findLast(({ end }) => end < start)?.end ?? node.statements.pos;
    ts.forEachChild(node, visit);
  };
  visit(changed);
  return place;
}
