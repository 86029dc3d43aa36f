/**
 * Rewrites a list of packages, `package: [a, b]`, as an entry with `each` over the names. The packages of one `each`
 * are marked as `together`, so that one call of the package manager installs them.
 */
import type { Path } from "../yaml/problem.ts";

type Entry = Readonly<Record<string, unknown>>;

function isList(entry: unknown): boolean {
  const { package: names, each } = (entry ?? {}) as Entry;
  return Array.isArray(names) && each === undefined;
}

/** The entry of a crate as the rest of a publish reads it. */
export function withListAsEach(entry: Entry): Entry {
  if (isList(entry)) return { together: true, ...entry, package: "{{ item }}", each: entry["package"] };
  return "package" in entry && "each" in entry ? { together: true, ...entry } : entry;
}

/** Wraps a computed name of a package in a list, because in edition 2 it may turn out to be a list of names. */
export function withComputedList(entry: unknown): unknown {
  const { package: name, each } = (entry ?? {}) as Entry;
  const isComputed = typeof name === "string" && each === undefined && /^\{[{%].*\}\s*$/su.test(name);
  return isComputed ? { ...(entry as Entry), package: [name] } : entry;
}

/** Leads a path back to what the author wrote: `each` becomes `package` again where that was a list. */
export function writtenPath(path: Path, resources: readonly unknown[]): Path {
  const [section, at, key] = path;
  const isOfList = section === "resources" && key === "each" && typeof at === "number" && isList(resources[at]);
  return isOfList ? path.with(2, "package") : path;
}
