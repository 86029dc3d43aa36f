/**
 * Orders resources so that a folder is created before its content and removed after it, whatever the order of a policy.
 * Agents do this and not bolts, because only agents know all paths, and the catalog of a policy stays the same
 * for all releases.
 */
import { isRightsOnly, resourceId, kindOf, type Resource } from "../../../../core/policy/resource.ts";
import { foldersAbove } from "../../../../core/policy/subject.ts";
import { accountsNeeded } from "../accounts/account-order.ts";
import { neededFolderOf } from "../behaviors.ts";
import { isSecretLine } from "./secret-mode.ts";

type Entry = Extract<Resource, { readonly path: string }>;
/** The ids of the resources that come before the one with this id. */
type Earlier = ReadonlyMap<string, Set<string>>;

/**
 * Reorders the resources, whose given order must satisfy their relations (`dependsOn` and `notify`). Only a folder or
 * account that is needed moves ahead, with all that it needs itself. In a contradiction the relations win.
 */
export function foldersFirst(resources: readonly Resource[], isStrict = false): readonly Resource[] {
  const earlier = earlierOf(resources, isStrict);
  const left = new Map(resources.map((resource) => [resourceId(resource), resource]));
  const ordered: Resource[] = [];
  for (const first of left.keys()) {
    while (left.has(first)) {
      const next = nextOf(first, earlier, left);
      const resource = left.get(next);
      if (resource !== undefined) ordered.push(resource);
      left.delete(next);
    }
  }
  return ordered;
}

/** The resource to apply next. Follows what `first` needs among those `left`, down to one that needs nothing more. */
function nextOf(first: string, earlier: Earlier, left: ReadonlyMap<string, Resource>): string {
  const neededBy = (id: string): string | undefined => [...(earlier.get(id) ?? [])].find((other) => left.has(other));
  const passed = new Set<string>();
  let id = first;
  let needed = neededBy(id);
  while (needed !== undefined && !passed.has(needed)) {
    passed.add(needed);
    id = needed;
    needed = neededBy(id);
  }
  // In a cycle `first` is next, because the given order has already satisfied its relations.
  return needed === undefined ? id : first;
}

function earlierOf(resources: readonly Resource[], isStrict: boolean): Earlier {
  const earlier = new Map(resources.map((one) => [resourceId(one), new Set(one.dependsOn)]));
  const add = (id: string, before: string): void => {
    if (id !== before) earlier.get(id)?.add(before);
  };
  for (const one of resources) for (const notified of one.notify) add(notified, resourceId(one));
  for (const [one, account] of accountsNeeded(resources)) add(resourceId(one), resourceId(account));
  const entries = resources.filter((one): one is Entry => "path" in one);
  const made = byPath(entries.filter((one) => one.ensure === "present" && kindOf(one).isFolder === true));
  const removed = byPath(entries.filter(({ kind, ensure }) => ensure === "absent" && kind === "directory"));
  const seeded = byPath(entries.filter((one) => one.kind === "file" && one.once === true));
  const modes = byPath(isStrict ? entries.filter(isRightsOnly) : []);
  const mounts = new Map(
    resources.flatMap((one) => (one.kind === "mount" && one.ensure === "present" ? [[one.name, resourceId(one)]] : [])),
  );
  for (const one of resources) {
    const id = resourceId(one);
    // A line would make the file, which then never got its first content.
    if (one.kind === "line") add(id, seeded.get(one.path) ?? id);
    if (one.kind === "line" && modes.has(one.path) && isSecretLine(one)) add(id, modes.get(one.path) ?? id);
    // The check of a link reads the file that it leads to.
    if (one.kind === "symlink" && one.check !== undefined && one.ensure === "present") {
      const target = neededFolderOf(one);
      for (const entry of entries) if (entry.path === target) add(id, resourceId(entry));
    }
    // A `directory` at a mount point is about the file system that is mounted there.
    for (const path of mounts.size === 0 ? [] : neededFolders(one))
      for (const mount of nearest(mounts, "path" in one ? [...path, one.path] : path)) add(id, mount);
    if ("path" in one && one.ensure === "absent") {
      for (const folder of nearest(removed, foldersAbove(one.path))) add(folder, id);
    } else {
      for (const path of neededFolders(one)) for (const folder of nearest(made, path)) add(id, folder);
    }
  }
  return earlier;
}

function byPath(entries: readonly Entry[]): ReadonlyMap<string, string> {
  return new Map(entries.map((entry) => [entry.path, resourceId(entry)]));
}

/** The paths that have to be there first, each with all folders above it. */
function neededFolders(resource: Resource): readonly (readonly string[])[] {
  const above = "path" in resource ? [foldersAbove(resource.path)] : [];
  const other = neededFolderOf(resource);
  return other === null ? above : [...above, [...foldersAbove(other), other]];
}

/**
 * The id of the resource for the deepest of these paths. That resource is in turn ordered with the folders above it.
 */
function nearest(ids: ReadonlyMap<string, string>, paths: readonly string[]): readonly string[] {
  const found = paths.findLast((path) => ids.has(path));
  const id = found === undefined ? undefined : ids.get(found);
  return id === undefined ? [] : [id];
}
