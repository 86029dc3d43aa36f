/** The thing on a machine that a resource is about. Resources with different ids may be about the same one. */
import { isAbsent } from "./merge.ts";
import { resourceId, type CronResource, type Resource } from "./resource.ts";

export const cronFolder = "/etc/cron.d";

/** The file of a job. Cron ignores file names with dots, so none has one. */
export function cronPath({ name }: Pick<CronResource, "name">): string {
  return `${cronFolder}/vigo-${name}`;
}

/** The path that a resource keeps, without the empty parts and dots that values of variables may bring. */
export function pathOf(resource: Resource): string | null {
  if (resource.kind === "cron") return cronPath(resource);
  return "path" in resource ? resource.path.replace(/\/\.?(?=\/|$)/gu, "") : null;
}

/** Equal for resources about one thing, as far as that can be known without the machine. */
export function subjectKey(resource: Resource): string {
  if (resource.kind === "service") return resourceId(resource).replace(/\.service$/u, "");
  return pathOf(resource) ?? resourceId(resource);
}

/** The users and groups that a resource needs, as their ids. */
export function accountsOf(resource: Resource): readonly string[] {
  if (isAbsent(resource)) return [];
  if (resource.kind === "cron") return [`user ${resource.user}`];
  const ids = (kind: string, ...names: readonly (string | null | undefined)[]): string[] =>
    names.flatMap((name) => (typeof name === "string" ? [`${kind} ${name}`] : []));
  if (resource.kind === "user") return ids("group", resource.group, ...(resource.groups ?? []));
  return "owner" in resource ? [...ids("user", resource.owner), ...ids("group", resource.group)] : [];
}

/** The subjects that have to exist for a resource to hold: the folders above it, and its accounts. */
export function neededBy(resource: Resource): readonly string[] {
  return isAbsent(resource) ? [] : [...foldersAbove(pathOf(resource) ?? ""), ...accountsOf(resource)];
}

/** All folders on the way to a path, from the top down. */
export function foldersAbove(path: string): readonly string[] {
  const folders: string[] = [];
  for (let end = path.indexOf("/", 1); end > 0; end = path.indexOf("/", end + 1)) folders.push(path.slice(0, end));
  return folders;
}
