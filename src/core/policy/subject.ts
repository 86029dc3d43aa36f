/**
 * Finds the "subject" of a resource: the thing on a machine that it manages. Resources with different ids may have the
 * same subject, as a file and a line of it do.
 */
import { isAbsent } from "./merge.ts";
import { resourceId, fieldOf, kindOf, type Resource } from "./resource.ts";

/** The path that a resource manages, without the empty parts and dots that variables may bring; null if it has none. */
export function pathOf(resource: Resource): string | null {
  if ("path" in resource) return resource.path.replace(/\/\.?(?=\/|$)/gu, "");
  return kindOf(resource).file?.(resource) ?? null;
}

/** A key that is equal for resources with one subject, as far as that can be known without the machine. */
export function subjectKey(resource: Resource): string {
  if (resource.kind === "service") return resourceId(resource).replace(/\.service$/u, "");
  return pathOf(resource) ?? resourceId(resource);
}

/** The users and groups that a resource needs, as their ids. */
export function accountsOf(resource: Resource): readonly string[] {
  if (isAbsent(resource)) return [];
  const ids: string[] = [];
  for (const { name, account } of kindOf(resource).fields.values()) {
    if (account === undefined) continue;
    const value = fieldOf(resource, name);
    for (const one of Array.isArray(value) ? value : [value])
      if (typeof one === "string") ids.push(`${account} ${one}`);
  }
  return ids;
}

/** The subjects that a resource needs: the folders above it, and its accounts. */
export function neededBy(resource: Resource): readonly string[] {
  return isAbsent(resource) ? [] : [...foldersAbove(pathOf(resource) ?? ""), ...accountsOf(resource)];
}

/** All folders on the way to a path, from the top down. */
export function foldersAbove(path: string): readonly string[] {
  const folders: string[] = [];
  for (let end = path.indexOf("/", 1); end > 0; end = path.indexOf("/", end + 1)) folders.push(path.slice(0, end));
  return folders;
}
