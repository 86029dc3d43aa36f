/**
 * What machines get by one policy and not by the next (PO-22). Nothing takes it off them but a declaration that says
 * so, except for cron jobs, which agents remove after a while.
 */
import { compareText } from "../kernel/collections.ts";
import { escapeUnsafe } from "../kernel/text.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { fillResource, LivePolicy } from "./live.ts";
import { isAbsent } from "./merge.ts";
import type { Crate, Policy, PolicyLine } from "./policy.ts";
import type { Resource } from "./resource.ts";
import { resourceId } from "./resource.ts";
import { neededBy, subjectKey } from "./subject.ts";

export interface LeavingResource {
  readonly resource: string;
  readonly machines: number;
  /** The line of a crate that takes it away. */
  readonly removeWith: string;
}

export interface LeavingGroup {
  /** Different resources, and the machines that have any of them. */
  readonly count: number;
  readonly machines: number;
  /** Those on the most machines, 200 at most. */
  readonly resources: readonly LeavingResource[];
}

export interface Leaving {
  readonly stays: LeavingGroup;
  /** Cron jobs that their agents remove after an hour. */
  readonly jobs: LeavingGroup;
}

const listedMax = 200;

/** False when nothing can leave any machine, whatever it is called. */
export function mayLeave(before: Policy, after: Policy): boolean {
  const crates = cratesByName(after);
  const isKept = ({ name, variables, resources }: Crate): boolean => {
    const next = crates.get(name);
    const ids = new Set(next?.resources.map(resourceId));
    const hasSameValues = JSON.stringify(variables) === JSON.stringify(next?.variables);
    return resources.map(resourceId).every((id) => ids.has(id) && (hasSameValues || !id.includes("{{")));
  };
  return !before.crates.every(isKept) || JSON.stringify(before.lines) !== JSON.stringify(after.lines);
}

/** `machines`: each with whether its agent removes jobs. */
export function leavingOf(before: LivePolicy, after: Policy, machines: ReadonlyMap<Hostname, boolean>): Leaving {
  const [old, next] = [cratesByName(before.policy), cratesByName(after)];
  const [stays, jobs] = [new Tally(), new Tally()];
  for (const moves of movesByCrates(before, new LivePolicy(after, 0, ""), machines)) {
    const [had, gets] = [partsOf(old, moves[0]?.from), partsOf(next, moves[0]?.to)];
    const kept = keptBy(gets.fixed);
    const gone = distinct(had.fixed.filter((one) => leaves(one, kept)));
    for (const { from, to, count, removesJobs } of had.isFixed && gets.isFixed ? joined(moves) : moves) {
      const alsoKept = keptBy(gets.filledFor(to));
      const own = distinct(had.filledFor(from).filter((one) => leaves(one, kept)));
      const left = [...new Map([...gone, ...own])].filter(([, one]) => alsoKept.size === 0 || leaves(one, alsoKept));
      const isRemoved = ([, { kind }]: readonly [string, Resource]): boolean => removesJobs && kind === "cron";
      jobs.add(left.filter(isRemoved), count);
      stays.add(
        left.filter((one) => !isRemoved(one)),
        count,
      );
    }
  }
  return { stays: stays.group(), jobs: jobs.group() };
}

/** Machines that go from one line to another, or to none. */
interface Move {
  readonly from: PolicyLine;
  readonly to: PolicyLine | undefined;
  readonly removesJobs: boolean;
  count: number;
}

/** Moves between the same crates stand together, so that those are compared once. */
function movesByCrates(before: LivePolicy, after: LivePolicy, machines: ReadonlyMap<Hostname, boolean>): Move[][] {
  const moves = new Map<string, Move>();
  const groups = new Map<string, Move[]>();
  for (const [hostname, removesJobs] of machines) {
    const from = before.lineFor(hostname);
    if (from === undefined) continue;
    const to = after.lineFor(hostname);
    const key = `${from.match} ${to?.match ?? ""} ${removesJobs}`;
    const move = moves.get(key) ?? { from, to, removesJobs, count: 0 };
    if (move.count++ > 0) continue;
    moves.set(key, move);
    const crates = JSON.stringify([from.crates, to?.crates]);
    const group = groups.get(crates) ?? [];
    group.push(move);
    groups.set(crates, group);
  }
  return [...groups.values()];
}

/** Moves whose lines make no difference, as one for each kind of agent. */
function joined(moves: readonly Move[]): readonly Move[] {
  const sums = new Map<boolean, Move>();
  for (const move of moves)
    sums.set(move.removesJobs, { ...move, count: move.count + (sums.get(move.removesJobs)?.count ?? 0) });
  return [...sums.values()];
}

/** The resources of a line's crates: those called alike on all machines, and those called by values of a line. */
function partsOf(
  byName: ReadonlyMap<string, Crate>,
  line: PolicyLine | undefined,
): {
  readonly isFixed: boolean;
  readonly fixed: readonly Resource[];
  readonly filledFor: (line: PolicyLine | undefined) => Resource[];
} {
  const crates = line?.crates.flatMap((name) => byName.get(name) ?? []) ?? [];
  const varies = (one: Resource): boolean => `${resourceId(one)}${removalOf(one)}`.includes("{{");
  const varying = crates.flatMap(({ variables, resources }) =>
    resources.filter(varies).map((one) => ({ variables, one })),
  );
  return {
    isFixed: varying.length === 0,
    fixed: crates.flatMap(({ resources }) => resources.filter((one) => !varies(one))),
    filledFor: (own) =>
      varying.map(({ variables, one }) => fillResource(one, new Map([...variables, ...(own?.variables ?? [])]))),
  };
}

/** All that these resources say something about, or need. */
function keptBy(resources: readonly Resource[]): ReadonlySet<string> {
  const kept = new Set<string>();
  for (const one of resources) {
    const key = subjectKey(one);
    kept.add(key).add(resourceId(one));
    kept.add(one.kind === "line" ? `text ${key} ${one.line}` : `whole ${key}`);
    for (const needed of neededBy(one)) kept.add(needed);
  }
  return kept;
}

/** Whether a resource has left something on its machine that nothing keeps any more. */
function leaves(one: Resource, kept: ReadonlySet<string>): boolean {
  if (isAbsent(one) || one.kind === "command") return false;
  if (one.kind === "service" && one.running !== true && one.enabled !== true) return false;
  const key = subjectKey(one);
  if (one.kind !== "line") return !kept.has(key);
  return ![resourceId(one), `text ${key} ${one.line}`, `whole ${key}`].some((name) => kept.has(name));
}

/** By the line that takes each away. */
function distinct(resources: readonly Resource[]): ReadonlyMap<string, Resource> {
  return new Map(resources.map((one) => [removalOf(one), one]));
}

function removalOf(one: Resource): string {
  if (one.kind === "service")
    return `- {service: ${scalar(one.name)}, running: false${one.enabled === true ? ", enabled: false" : ""}}`;
  if (one.kind !== "line")
    return `- {${one.kind}: ${scalar("path" in one ? subjectKey(one) : one.name)}, ensure: absent}`;
  const { after, before, section } = one;
  const place = Object.entries({ after, before, section }).map(([key, text]) =>
    text === undefined ? "" : `, ${key}: ${scalar(text)}`,
  );
  return `- {line: ${scalar(one.line)}, in: ${scalar(subjectKey(one))}${place.join("")}, ensure: absent}`;
}

/** A text as YAML reads it back. */
function scalar(text: string): string {
  return /^(?!(true|false|null)$)[a-z/][\w./@+-]*$/iu.test(text) ? text : escapeUnsafe(JSON.stringify(text));
}

function cratesByName({ crates }: Policy): ReadonlyMap<string, Crate> {
  return new Map(crates.map((crate) => [crate.name, crate]));
}

class Tally {
  readonly #resources = new Map<string, { resource: string; machines: number; removeWith: string }>();
  #machines = 0;

  add(left: readonly (readonly [removeWith: string, Resource])[], machines: number): void {
    if (left.length > 0) this.#machines += machines;
    for (const [removeWith, one] of left) {
      const counted = this.#resources.get(removeWith);
      if (counted === undefined) this.#resources.set(removeWith, { resource: resourceId(one), machines, removeWith });
      else counted.machines += machines;
    }
  }

  group(): LeavingGroup {
    const all = [...this.#resources.values()];
    all.sort((a, b) => b.machines - a.machines || compareText(a.removeWith, b.removeWith));
    return { count: all.length, machines: this.#machines, resources: all.slice(0, listedMax) };
  }
}
