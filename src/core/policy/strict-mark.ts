/**
 * Says how the mark of a strict crate travels. A publish marks each crate in which the rules of strict-rules.ts concern a
 * resource, and an agent follows those rules only in a catalog that has the mark. So an upgrade alone changes no machine
 * (SK-110).
 *
 * Bolts and agents of earlier releases have to pass the mark on and to ignore it, and authors have to sign it. So it is
 * encoded as the first resource of its crate: a command that runs only when it is notified, which it never is. All
 * releases make the same catalogs of that.
 */
import type { Crate } from "./policy.ts";
import type { CommandResource, Resource } from "./resource.ts";

/** Published policies have these very fields, so they are fixed. */
export const strictMark: CommandResource = {
  kind: "command",
  name: "(the rules of vigo 0.7.0)",
  run: "true",
  unless: null,
  onlyIf: null,
  creates: null,
  cwd: null,
  timeoutS: 300,
  refreshOnly: true,
  dependsOn: [],
  notify: [],
};

export function isStrictMark(resource: Resource): boolean {
  const isNamedSo = resource.kind === "command" && resource.name === strictMark.name;
  return isNamedSo && JSON.stringify(resource) === JSON.stringify(strictMark);
}

/** The resources of a catalog that its policy has declared. */
export function withoutMark(catalog: readonly Resource[]): readonly Resource[] {
  return catalog.some(isStrictMark) ? catalog.filter((one) => !isStrictMark(one)) : catalog;
}

/** The crate as it is encoded. */
export function withMarkAsResource({ isStrict, ...crate }: Crate): Crate {
  return isStrict === true ? moved({ ...crate, resources: [strictMark, ...crate.resources] }, 1) : crate;
}

/** The reverse. A first resource that some line does not get is no mark. */
export function withMarkAsField(crate: Crate): Crate {
  const { resources, expansion: { usual = 1, selections = [] } = {} } = crate;
  if (resources[0] === undefined || !isStrictMark(resources[0]) || usual === 0) return crate;
  if (selections.some(({ edits }) => edits[0]?.at === 0)) return crate;
  return moved({ ...crate, resources: resources.slice(1), isStrict: true }, -1);
}

/** Moves all places that the expansion of a crate names. */
function moved(crate: Crate, by: number): Crate {
  const { expansion } = crate;
  if (expansion === undefined) return crate;
  const selections = expansion.selections.map(({ matches, edits }) => ({
    matches,
    edits: edits.map(({ at, removes, adds }) => ({ at: at + by, removes, adds: adds.map((place) => place + by) })),
  }));
  return { ...crate, expansion: { ...expansion, usual: expansion.usual + by, selections } };
}
