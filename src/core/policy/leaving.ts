/**
 * Finds the resources that machines get from the old policy and not from the new one, and the YAML that would remove
 * each, so that a publish can warn of them. Dropping a resource from a policy does not undo it: the file or package
 * stays on the machines until a declaration removes it. Only cron jobs are removed by agents, after a while.
 *
 * A "line" of a policy gives crates and variables to the hostnames that match it. A "grant" is a group membership or
 * the SSH keys of a user (grants.ts). Grants are reported separately, unless the whole account is reported.
 */
import { compareText } from "../kernel/collections.ts";
import { escapeUnsafe } from "../kernel/text.ts";
import { atOnce, memoizedInSlices, sliceEnds, type Sliced } from "../kernel/slices.ts";
import type { Hostname } from "../pattern/hostname.ts";
import { grantId, grantsKeptBy, grantsOf, isOfSystem, keepersOfGrant, leaveCommand, type Grant } from "./grants.ts";
import { irreversibleKinds } from "./irreversible.ts";
import { contentFor, cratesByName, fillResource, LivePolicy } from "./live.ts";
import { isAbsent } from "./merge.ts";
import type { Crate, Policy, PolicyLine, Variables } from "./policy.ts";
import { leavesContent, resourceId, kindOf, type Resource } from "./resource.ts";
import { neededBy, subjectKey } from "./subject.ts";
import { addedFor, keptFor, resourcesAt, selectionsByPlace, usualCount } from "./expansion.ts";
import { namesIn } from "./fill.ts";
import { secretsOf } from "./secrets.ts";
import type { YamlEntry } from "./kinds/kind.ts";
import { conditionOf, isWanted } from "./conditions/selection.ts";

export interface LeavingResource {
  readonly resource: string;
  readonly machines: number;
  /** The line of a crate that takes it away. */
  readonly removeWith: string;
}

export interface LeavingGroup {
  /** The number of different resources. `machines` counts the machines that have any of them. */
  readonly count: number;
  readonly machines: number;
  /** The 200 resources that are on the most machines. */
  readonly resources: readonly LeavingResource[];
}

export interface Leaving {
  /** Resources whose effects stay on the machines. */
  readonly stays: LeavingGroup;
  /** Cron jobs that their agents remove after an hour. */
  readonly jobs: LeavingGroup;
}

const listedMax = 200;

type Thing = Resource | Grant;

/** A quick test: false if no machine can lose a resource, whatever its hostname. */
export function mayLeave(before: Policy, after: Policy): boolean {
  return atOnce(mayLeaveInSlices(before, after));
}

/** The result is kept, so `mayLeave` takes no time for these two policies afterwards. */
export const mayLeaveInSlices: (before: Policy, after: Policy) => Sliced<boolean> = memoizedInSlices(
  function* (before, after) {
    const kept = yield* keptCrates(before, after);
    const isEnd = sliceEnds();
    for (const [at, line] of before.lines.entries()) {
      if (line.match !== after.lines[at]?.match || !keepsAll(line, after.lines[at], kept)) return true;
      if (isEnd()) yield;
    }
    return false;
  },
);

/** Whether a machine that goes from one line to the other is sure to lose nothing. */
function keepsAll(from: PolicyLine, to: PolicyLine | undefined, kept: ReadonlyMap<string, Keeps>): boolean {
  const hasCrates = from.crates.every(
    (name) => to?.crates.includes(name) === true && kept.get(name)?.(from, to) === true,
  );
  return hasCrates && JSON.stringify(from.variables) === JSON.stringify(to?.variables);
}

/** Whether a crate still has all its resources for a machine that goes from one line to the other. */
type Keeps = (from: PolicyLine, to: PolicyLine) => boolean;

function* keptCrates(before: Policy, after: Policy): Sliced<ReadonlyMap<string, Keeps>> {
  const crates = cratesByName(after.crates);
  const keepsOf = (crate: Crate): Keeps => {
    const next = crates.get(crate.name);
    if (next === undefined) return () => false;
    const hasSameValues = JSON.stringify(crate.variables) === JSON.stringify(next.variables);
    if (selectionsByPlace(crate).size + selectionsByPlace(next).size > 0)
      return (from, to) => hasSameValues && contentFor(crate, from) === contentFor(next, to);
    const ids = new Set(conditionalIdsOf(next.resources));
    const isKept = conditionalIdsOf(crate.resources).every(
      (id) => ids.has(id) && (hasSameValues || !id.includes("{{")),
    );
    return () => isKept;
  };
  const kept = new Map<string, Keeps>();
  for (const crate of before.crates) {
    kept.set(crate.name, keepsOf(crate));
    yield;
  }
  return kept;
}

/** A machine may lose a thing by any change of its condition. */
function conditionalIdsOf(resources: readonly Resource[]): readonly string[] {
  return resources.flatMap((one) => thingsOf([one]).map((thing) => idOf(thing) + JSON.stringify(conditionOf(one))));
}

/**
 * Counts, for each dropped resource, the machines that lose it. `machines` has all hostnames, each with whether its
 * agent removes dropped cron jobs by itself.
 *
 * Machines with the same old and new crates are handled as a group. `gone` are the group's dropped resources whose ids
 * use no variables, found once. `own` are those whose ids depend on the variables of a line, found for each line.
 */
export function leavingOf(before: LivePolicy, after: Policy, machines: ReadonlyMap<Hostname, boolean>): Leaving {
  return atOnce(leavingInSlices(before, after, machines));
}

/** On a machine that `reverts`, the guard takes `before` back, so only what has no undo is left. */
export function* leavingInSlices(
  before: LivePolicy,
  after: Policy,
  machines: ReadonlyMap<Hostname, boolean>,
  reverts: (hostname: Hostname) => boolean = () => false,
): Sliced<Leaving> {
  const old = cratesByName(before.policy.crates);
  const next = cratesByName(after.crates);
  const stays = new Tally();
  const jobs = new Tally();
  for (const moves of yield* movesByCrates(before, new LivePolicy(after, 0, ""), machines, reverts)) {
    const had = partsOf(old, moves[0]?.from);
    const gets = partsOf(next, moves[0]?.to);
    yield;
    const kept = keptBy(gets.fixed);
    const gone = [...distinct(thingsOf(had.fixed).filter((one) => leaves(one, kept)))];
    const keepers = new Set(gone.flatMap(([, one]) => keepersOf(one)));
    // A resource of the new policy may, with a line's variables filled in, still manage something in `gone`. That is
    // rare, so `gone` is filtered once for all lines that keep the same things, and the result is shared.
    const shares = new Map<string, Share>();
    for (const { from, to, count, removesJobs, isReverted } of moves) {
      yield;
      const alsoKept = keptBy(gets.filledFor(to));
      const filled = thingsOf(had.filledFor(from)).filter((one) => leaves(one, kept) && leaves(one, alsoKept));
      const own = withoutCovered([...distinct(filled)]);
      for (const tally of [stays, jobs]) {
        const belongs = ([, { kind }]: Left): boolean =>
          (removesJobs && kind === "cron") === (tally === jobs) &&
          (!isReverted || kind === "grant" || irreversibleKinds.has(kind));
        const keeping = [...alsoKept].filter((name) => keepers.has(name));
        const key = JSON.stringify([tally === jobs, removesJobs, isReverted, keeping]);
        const share = shares.getOrInsertComputed(key, () => ({
          tally,
          left: new Map(withoutCovered(gone.filter((one) => belongs(one) && leaves(one[1], alsoKept)))),
          count: 0,
        }));
        share.count += count;
        const left = own.filter((one) => belongs(one) && !share.left.has(one[0]));
        tally.add(left, count);
        if (left.length + share.left.size > 0) tally.machines += count;
      }
    }
    for (const { tally, left, count } of shares.values()) tally.add(left, count);
  }
  return { stays: stays.group(), jobs: jobs.group() };
}

type Left = readonly [removeWith: string, Thing];

function thingsOf(resources: readonly Resource[]): readonly Thing[] {
  return resources.flatMap((one) => [one, ...grantsOf(one)]);
}

function idOf(one: Thing): string {
  return one.kind === "grant" ? grantId(one) : resourceId(one);
}

/** The removal of an account takes its groups and keys along. */
function withoutCovered(left: readonly Left[]): readonly Left[] {
  const users = new Set(left.flatMap(([, one]) => (one.kind === "user" ? [one.name] : [])));
  return left.filter(([, one]) => one.kind !== "grant" || !users.has(one.user));
}

/** Dropped resources that `count` machines have in common. */
interface Share {
  readonly tally: Tally;
  readonly left: ReadonlyMap<string, Thing>;
  count: number;
}

/** Machines that go from one line to another, or to none. */
interface Move {
  readonly from: PolicyLine;
  readonly to: PolicyLine | undefined;
  readonly removesJobs: boolean;
  readonly isReverted: boolean;
  count: number;
}

/** The moves that may lose something, grouped by their old and new crates so that each pair is compared once. */
function* movesByCrates(
  before: LivePolicy,
  after: LivePolicy,
  machines: ReadonlyMap<Hostname, boolean>,
  reverts: (hostname: Hostname) => boolean,
): Sliced<Move[][]> {
  const isEnd = sliceEnds();
  const kept = yield* keptCrates(before.policy, after.policy);
  const moves = new Map<string, Move>();
  const groups = new Map<string, Move[]>();
  for (const [hostname, removesJobs] of machines) {
    if (isEnd()) yield;
    const from = before.lineFor(hostname);
    if (from === undefined) continue;
    const to = after.lineFor(hostname);
    const isReverted = reverts(hostname);
    const key = `${from.match} ${to?.match ?? ""} ${removesJobs} ${isReverted}`;
    const move = moves.get(key) ?? { from, to, removesJobs, isReverted, count: 0 };
    if (move.count++ > 0) continue;
    moves.set(key, move);
    if (keepsAll(from, to, kept)) continue;
    const crates = JSON.stringify([from.crates, to?.crates]);
    groups.getOrInsertComputed(crates, () => []).push(move);
  }
  return [...groups.values()];
}

/** The resources of a line's crates. `fixed` have the same id on all machines; the others depend on the line. */
function partsOf(
  byName: ReadonlyMap<string, Crate>,
  line: PolicyLine | undefined,
): {
  readonly fixed: readonly Resource[];
  readonly filledFor: (line: PolicyLine | undefined) => Resource[];
} {
  const crates = line?.crates.flatMap((name) => byName.get(name) ?? []) ?? [];
  const varies = (one: Resource): boolean =>
    one.when !== undefined || thingsOf([one]).some((thing) => `${idOf(thing)}${removalOf(thing)}`.includes("{{"));
  const fixed: Resource[] = [];
  const varying = crates.map((crate) => {
    const places: number[] = [];
    for (const [at, one] of crate.resources.slice(0, usualCount(crate)).entries()) {
      if (selectionsByPlace(crate).has(at) || varies(one)) places.push(at);
      else fixed.push(one);
    }
    return { crate, places };
  });
  const filledFor = (own: PolicyLine): Resource[] =>
    varying.flatMap(({ crate, places }) =>
      resourcesAt(crate, [...keptFor(crate, own, places), ...addedFor(crate, own)]).map((one) =>
        fillOpenly(one, [...crate.variables, ...own.variables]),
      ),
    );
  return {
    fixed,
    filledFor: (own) => (own === undefined ? [] : filledFor(own).filter((one) => isWanted(one) !== false)),
  };
}

/** Fills in all variables but secrets. */
function fillOpenly(one: Resource, variables: Variables): Resource {
  const values = new Map(variables);
  for (const name of secretsOf(one).flatMap(namesIn)) values.delete(name);
  return fillResource(one, values);
}

/**
 * Keys for everything that these resources manage or need, to be matched with `keepersOf`. For a file, `whole PATH`
 * means that all of it is managed, and `text PATH LINE` that this one line of it is.
 */
function keptBy(resources: readonly Resource[]): ReadonlySet<string> {
  const kept = new Set<string>();
  for (const one of resources) {
    const key = subjectKey(one);
    kept.add(key).add(resourceId(one));
    if (!leavesContent(one)) kept.add(one.kind === "line" ? `text ${key} ${one.line}` : `whole ${key}`);
    for (const needed of [...neededBy(one), ...grantsKeptBy(one)]) kept.add(needed);
  }
  return kept;
}

/** Whether a resource has left something on its machine that nothing in `kept` manages. */
function leaves(one: Thing, kept: ReadonlySet<string>): boolean {
  if (one.kind !== "grant" && (isAbsent(one) || isOfSystem(one) || undoOf(one) === null)) return false;
  return !keepersOf(one).some((name) => kept.has(name));
}

/** A resource is still managed if `keptBy` has any of these entries. */
function keepersOf(one: Thing): readonly string[] {
  if (one.kind === "grant") return keepersOfGrant(one);
  const key = subjectKey(one);
  return one.kind === "line" ? [resourceId(one), `text ${key} ${one.line}`, `whole ${key}`] : [key];
}

/** The things without repeats, keyed by the YAML line that removes each. */
function distinct(things: readonly Thing[]): ReadonlyMap<string, Thing> {
  return new Map(things.map((one) => [removalOf(one), one]));
}

/** The entry of a crate that undoes a resource or a grant; null for a resource that leaves nothing behind. */
function undoOf(one: Thing): YamlEntry | null {
  if (one.kind === "grant") {
    if (one.group === null) return { user: one.user, authorized_keys: [] };
    const { name, run, onlyIf } = leaveCommand(one.user, one.group);
    return { command: name, run, only_if: onlyIf };
  }
  const subject = "path" in one ? subjectKey(one) : one.name;
  const { undo } = kindOf(one);
  if (undo !== undefined) return undo(one, subject);
  return "ensure" in one ? { [one.kind]: subject, ensure: "absent" } : null;
}

/** That entry as one line of YAML. */
function removalOf(one: Thing): string {
  const pairs: string[] = [];
  for (const [key, value] of Object.entries(undoOf(one) ?? {}))
    if (value !== undefined) pairs.push(`${key}: ${typeof value === "string" ? scalar(value) : JSON.stringify(value)}`);
  return `- {${pairs.join(", ")}}`;
}

/** The text as a YAML scalar, in quotes where it needs them. */
function scalar(text: string): string {
  return /^(?!(true|false|null)$)[a-z/][\w./@+-]*$/iu.test(text) ? text : escapeUnsafe(JSON.stringify(text));
}

/** Counts the machines for each dropped resource. `machines` is the number that lose any. */
class Tally {
  readonly #resources = new Map<string, { resource: string; machines: number; removeWith: string }>();
  machines = 0;

  add(left: Iterable<Left>, machines: number): void {
    for (const [removeWith, one] of left) {
      this.#resources.getOrInsert(removeWith, { resource: idOf(one), machines: 0, removeWith }).machines += machines;
    }
  }

  group(): LeavingGroup {
    const all = [...this.#resources.values()];
    all.sort((a, b) => b.machines - a.machines || compareText(a.removeWith, b.removeWith));
    return { count: all.length, machines: this.machines, resources: all.slice(0, listedMax) };
  }
}
