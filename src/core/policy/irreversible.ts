/** Finds what a version does that no guard or abort can take back: packages, commands, accounts and archives. */
import { eachInSlices, type Sliced } from "../kernel/slices.ts";
import { listedResources, type ListedResource } from "./expansion.ts";
import { namesUsedBy } from "./fill.ts";
import type { Crate, Policy } from "./policy.ts";
import type { KindName } from "./resource.ts";

export const irreversibleKinds: ReadonlySet<KindName> = new Set([
  "package",
  "command",
  "user",
  "users",
  "group",
  "archive",
]);

type Variables = readonly (readonly [name: string, value: string])[];

/** The resources of these kinds that are new to some machine, edited, or use a variable that changes, as `crate: id`. */
export function* irreversibleChanges(before: Policy | null, after: Policy): Sliced<string[]> {
  const oldCrates = new Map(before?.crates.map((crate) => [crate.name, crate]));
  const oldLines = new Map(before?.lines.map((line) => [line.match, line]));
  const given = new Set<string>();
  const ofLines = new Set<string>();
  yield* eachInSlices(after.lines, ({ match, crates, variables }) => {
    const old = oldLines.get(match);
    for (const name of crates) if (old?.crates.includes(name) !== true) given.add(name);
    for (const name of differing(old?.variables ?? [], variables)) ofLines.add(name);
  });
  const used = new Set(after.lines.flatMap(({ crates }) => crates));
  return after.crates.flatMap((crate) => {
    const { name, variables } = crate;
    const old = given.has(name) ? undefined : oldCrates.get(name);
    const own = new Set(differing(old?.variables ?? [], variables));
    const same = new Set(irreversibleIn(old).map((one) => JSON.stringify(one)));
    return irreversibleIn(used.has(name) ? crate : undefined).flatMap((one) => {
      const usesChanged = [...namesUsedBy([one.resource])].some(
        (variable) => own.has(variable) || ofLines.has(variable),
      );
      return usesChanged || !same.has(JSON.stringify(one)) ? [`${name}: ${one.name}`] : [];
    });
  });
}

function irreversibleIn(crate: Crate | undefined): ListedResource[] {
  return crate === undefined
    ? []
    : listedResources(crate).filter(({ resource }) => irreversibleKinds.has(resource.kind));
}

function differing(before: Variables, after: Variables): string[] {
  const old = new Map(before);
  const now = new Map(after);
  return [...old.keys(), ...now.keys()].filter((name) => old.get(name) !== now.get(name));
}
