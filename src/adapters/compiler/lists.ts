/** A list of packages is short for `each` over its names. The packages of one `each` share a call of apt. */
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

/** In edition 2, the name of a package may turn out to be a list. */
export function withComputedList(entry: unknown): unknown {
  const { package: name, each } = (entry ?? {}) as Entry;
  const isComputed = typeof name === "string" && each === undefined && /^\{[{%].*\}\s*$/su.test(name);
  return isComputed ? { ...(entry as Entry), package: [name] } : entry;
}

/** The place in the file for a path into these `resources`, as they were written. */
export function writtenPath(path: Path, resources: readonly unknown[]): Path {
  const [section, at, key] = path;
  const isOfList = section === "resources" && key === "each" && typeof at === "number" && isList(resources[at]);
  return isOfList ? path.with(2, "package") : path;
}
