/**
 * Resolves `requires` of crates: each line (an entry of envoys.vgo) gets the crates that its own ones require, before
 * them and once. Bolts and agents see only the longer lists.
 */
import { closestWord } from "../../core/kernel/text.ts";
import { noteNames } from "../../core/policy/crate-notes.ts";
import { policyLimits, type PolicyLine } from "../../core/policy/policy.ts";
import { resourceLimits } from "../../core/policy/resource-limits.ts";
import { cratesFolder } from "../../core/policy/validity.ts";
import type { Complaint, Path, Problem } from "../yaml/problem.ts";
import { problemsMax, type LoadedCrate } from "./check.ts";
import { variablesOf } from "./schema.ts";

/** The files of stacks/ as they were read. */
interface ReadStacks {
  readonly lines: {
    readonly line: PolicyLine;
    readonly problemAt: (path: Path, complaint: Complaint) => Problem;
    readonly at: number;
  }[];
  readonly crates: Map<string, LoadedCrate>;
  readonly unread: Set<string>;
  /** By the name of a crate, what it requires. */
  readonly requires: ReadonlyMap<string, readonly string[]>;
}

/** The crates that `requires` may add to all lines together. */
const addedMax = 2_000_000;

/** Replaces the lines that get more crates, and gives each crate that requires some a note of them. */
export function resolveRequires(stacks: ReadStacks): Problem[] {
  const { lines, crates, unread, requires } = stacks;
  if ([...requires.values()].every(({ length }) => length === 0)) return [];
  const problems = [...nameProblems(stacks), ...ringProblems(stacks)];
  const isThere = (name: string): boolean => crates.has(name) || unread.has(name);
  const resolved = new Map<string, readonly string[]>();
  let left = addedMax;
  for (const [at, placed] of lines.entries()) {
    const own = placed.line.crates;
    // Such a line is refused, at the place of the name as it was written.
    if (!own.every(isThere) || new Set(own).size < own.length) continue;
    const all = resolved.getOrInsertComputed(own.join(), () => withRequired(own, requires).filter(isThere));
    if ((left -= all.length - own.length) < 0) {
      const message = `With this line, \`requires\` adds over ${addedMax} crates to all lines; let patterns stand for machines that are alike.`;
      return [...problems, placed.problemAt([placed.at, "crates"], { message })];
    }
    lines[at] = { ...placed, line: { ...placed.line, crates: all } };
  }
  for (const [name, loaded] of crates) {
    const note = [...new Set(requires.get(name))].join(" ");
    if (note === "") continue;
    const variables = variablesOf({ ...Object.fromEntries(loaded.crate.variables), [noteNames.requires]: note });
    const message = `\`requires\` counts as one variable, and a crate has at most ${policyLimits.variables}; join some into a map.`;
    if (variables.length > resourceLimits.variables) problems.push(loaded.problemAt(["requires"], { message }));
    crates.set(name, { ...loaded, crate: { ...loaded.crate, variables } });
  }
  return problems;
}

/** The crates in the order of a run. A ring is cut where it closes. */
function withRequired(own: readonly string[], requires: ReadStacks["requires"]): readonly string[] {
  const entered = new Set<string>();
  const ordered: string[] = [];
  const visit = (name: string): void => {
    if (entered.has(name)) return;
    entered.add(name);
    requires.get(name)?.forEach(visit);
    ordered.push(name);
  };
  own.forEach(visit);
  return ordered;
}

function nameProblems({ crates, unread, requires }: ReadStacks): Problem[] {
  const problems: Problem[] = [];
  for (const [crate, { problemAt }] of crates) {
    for (const [place, name] of (requires.get(crate) ?? []).entries()) {
      if (crates.has(name) || unread.has(name) || problems.length >= problemsMax) continue;
      const suggestion = closestWord(name, [...crates.keys(), ...unread]);
      const message = `There is no crate of this name: ${cratesFolder}/${name}.vgo is missing.`;
      problems.push(problemAt(["requires", place], { message, value: name, ...(suggestion && { suggestion }) }));
    }
  }
  return problems;
}

/** The first ring, with the place of each of its steps. */
function ringProblems({ crates, requires }: ReadStacks): Problem[] {
  const done = new Set<string>();
  const path: string[] = [];
  const ringFrom = (name: string): readonly string[] | null => {
    if (done.has(name)) return null;
    if (path.includes(name)) return path.slice(path.indexOf(name));
    path.push(name);
    for (const next of requires.get(name) ?? []) {
      const ring = ringFrom(next);
      if (ring !== null) return ring;
    }
    path.pop();
    done.add(name);
    return null;
  };
  for (const start of crates.keys()) {
    const ring = ringFrom(start);
    if (ring === null) continue;
    const names = ring.length > 12 ? [...ring.slice(0, 6), "...", ...ring.slice(-5)] : ring;
    const message = `These crates require each other: ${[...names, ring[0]].join(" -> ")}. Take one \`requires\` out.`;
    return ring.slice(0, problemsMax).flatMap((name, at) => {
      const value = ring[(at + 1) % ring.length] ?? name;
      return (
        crates.get(name)?.problemAt(["requires", requires.get(name)?.indexOf(value) ?? 0], { message, value }) ?? []
      );
    });
  }
  return [];
}
