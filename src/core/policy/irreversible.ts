/** Finds what a version does that no guard or abort can take back: packages, commands, accounts and archives. */
import { memoized } from "../kernel/collections.ts";
import { sliceEnds, type Sliced } from "../kernel/slices.ts";
import { listedResources, resourcesFor, type ListedResource } from "./expansion.ts";
import { namesUsedBy } from "./fill.ts";
import { cratesByName } from "./live.ts";
import type { Crate, Policy, PolicyLine, Variables } from "./policy.ts";
import type { KindName, Resource } from "./resource.ts";

export const irreversibleKinds: ReadonlySet<KindName> = new Set([
  "package",
  "command",
  "user",
  "users",
  "group",
  "archive",
]);

/** For a line of the new policy, the keys are the lines that its machines had; undefined stands for none. */
export type Origins = ReadonlyMap<PolicyLine, ReadonlyMap<PolicyLine | undefined, unknown>>;

/** What is new to the machines of some line. */
interface Gains {
  readonly crates: Set<string>;
  readonly variables: Set<string>;
  /** The expanded resources that machines get because another line matches them. */
  readonly resources: Set<Resource>;
}

/**
 * Lists, as `crate: id`, the irreversible resources that are new to some machine, edited, or use a changed variable.
 */
export function* irreversibleChanges(
  before: Policy | null,
  after: Policy,
  origins: Origins = new Map(),
): Sliced<string[]> {
  const oldCrates = cratesByName(before?.crates ?? []);
  const gains = yield* gainsOf(before, after, origins);
  const used = new Set(after.lines.flatMap(({ crates }) => crates));
  return after.crates.flatMap((crate) => {
    const { name, variables } = crate;
    const old = gains.crates.has(name) ? undefined : oldCrates.get(name);
    const own = new Set(differing(old?.variables ?? [], variables));
    const same = new Set(irreversibleIn(old).map((one) => JSON.stringify(one)));
    return irreversibleIn(used.has(name) ? crate : undefined).flatMap((one) => {
      const usesChanged = [...namesUsedBy([one.resource])].some(
        (variable) => own.has(variable) || gains.variables.has(variable),
      );
      const isNew = gains.resources.has(one.resource) || !same.has(JSON.stringify(one));
      return usesChanged || isNew ? [`${name}: ${one.name}`] : [];
    });
  });
}

function* gainsOf(before: Policy | null, after: Policy, origins: Origins): Sliced<Gains> {
  const gains: Gains = { crates: new Set(), variables: new Set(), resources: new Set() };
  const isEnd = sliceEnds();
  for (const [old, line] of movesOf(before, after, origins)) {
    for (const name of line.crates) if (old?.crates.includes(name) !== true) gains.crates.add(name);
    for (const name of differing(old?.variables ?? [], line.variables)) gains.variables.add(name);
    const isMoved = before !== null && old !== undefined && old.match !== line.match;
    if (isMoved) for (const one of selectedAnew(before, old, after, line)) gains.resources.add(one);
    if (isMoved || isEnd()) yield;
  }
  return gains;
}

/**
 * Pairs each new line with the old lines that its machines had. Not all machines may be known, so the old line with the
 * same pattern counts too.
 */
function* movesOf(
  before: Policy | null,
  after: Policy,
  origins: Origins,
): Generator<readonly [old: PolicyLine | undefined, line: PolicyLine]> {
  const oldLines = new Map(before?.lines.map((line) => [line.match, line]));
  for (const line of after.lines) {
    const had = new Set(origins.get(line)?.keys());
    if (had.size === 0 || oldLines.has(line.match)) had.add(oldLines.get(line.match));
    for (const old of had) yield [old, line];
  }
}

const textOf = memoized((resource: Resource) => JSON.stringify(resource));
const isIrreversible = ({ kind }: Resource): boolean => irreversibleKinds.has(kind);

function selectedAnew(before: Policy, old: PolicyLine, after: Policy, line: PolicyLine): Resource[] {
  return line.crates.flatMap((name) => {
    const [was, is] = [before, after].map(({ crates }) => cratesByName(crates).get(name));
    if (was?.expansion === undefined || is === undefined) return [];
    const had = new Set(resourcesFor(was, old).filter(isIrreversible).map(textOf));
    return resourcesFor(is, line).filter((one) => isIrreversible(one) && !had.has(textOf(one)));
  });
}

function irreversibleIn(crate: Crate | undefined): ListedResource[] {
  return crate === undefined ? [] : listedResources(crate).filter(({ resource }) => isIrreversible(resource));
}

function differing(before: Variables, after: Variables): string[] {
  const old = new Map(before);
  const now = new Map(after);
  return [...old.keys(), ...now.keys()].filter((name) => old.get(name) !== now.get(name));
}
