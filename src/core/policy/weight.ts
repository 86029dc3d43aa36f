/**
 * Checks that no text or catalog of a policy becomes too large once its `{{ variables }}` are filled in. The sizes are
 * computed without filling, which could exhaust memory: a text of 256 KiB can have 50,000 names, each with a value of 4
 * KiB (PO-17, T47). Every name counts with its longest value in any line or crate, so the sizes are upper bounds.
 */
import { atOnce, memoizedInSlices, type Sliced } from "../kernel/slices.ts";
import { utf8Length } from "../kernel/utf8.ts";
import { encodeCatalog } from "./codec.ts";
import { countFor, selectionFor, usualCount } from "./expansion.ts";
import { growthBytes } from "./fill.ts";
import { policyLimits, type Crate, type Policy, type PolicyLine } from "./policy.ts";
import { resourceLimits } from "./resource-limits.ts";
import { kindOf, type Resource } from "./resource.ts";
import { holdsCollection, withinJson } from "./variable-value.ts";
import { strictMark } from "./strict-mark.ts";

/** A text of a resource, or the catalog of a policy line, that is too large for a machine. */
export type Excess =
  | {
      readonly type: "text";
      readonly crate: string;
      readonly at: number;
      readonly bytes: number;
      readonly most: number;
    }
  | {
      readonly type: "line";
      readonly at: number;
      readonly what: "bytes" | "resources";
      readonly count: number;
      readonly most: number;
    };

/** What a crate adds to the catalog of a line. */
type Weight = (line: PolicyLine) => { readonly bytes: number; readonly resources: number };

/** The longest value of each variable, for the text in which it is filled in. */
type Longest = (text: string) => ReadonlyMap<string, number>;

interface CatalogLimits {
  readonly catalogBytes: number;
  readonly resources: number;
}
const catalogLimits: CatalogLimits = { catalogBytes: policyLimits.catalogBytes, resources: resourceLimits.resources };

/** A text is encoded behind its length, and that prefix may grow by this many bytes when the text is filled. */
const lengthBytes = 2;

/** All excesses, texts first; unknown crates are ignored. */
export function excessOf(
  policy: Pick<Policy, "lines" | "crates">,
  { catalogBytes, resources: most }: CatalogLimits = catalogLimits,
): readonly Excess[] {
  const { lines } = policy;
  const { weights, texts } = atOnce(weighed(null, policy));
  const excess = [...texts];
  for (const [at, line] of lines.entries()) {
    let bytes = 0;
    let resources = 0;
    for (const name of line.crates) {
      const weight = weights.get(name)?.(line);
      bytes += weight?.bytes ?? 0;
      resources += weight?.resources ?? 0;
    }
    if (resources > most) excess.push({ type: "line", at, what: "resources", count: resources, most });
    else if (bytes > catalogBytes) excess.push({ type: "line", at, what: "bytes", count: bytes, most: catalogBytes });
  }
  return excess;
}

/** Does the costly part of `excessOf` beforehand. */
export function* weighInSlices(policy: Policy): Sliced<void> {
  yield* weighed(null, policy);
}

/** The weights of the crates by name, and the texts that are too long. A policy is held against two sets of limits. */
const weighed = memoizedInSlices(function* (_: null, { lines, crates }: Pick<Policy, "lines" | "crates">) {
  const longest = longestIn([...crates, ...lines]);
  const texts: Excess[] = [];
  const weights = new Map<string, Weight>();
  for (const crate of crates) {
    weights.set(crate.name, weigh(crate, longest, texts));
    yield;
  }
  return { weights, texts };
});

function longestIn(owners: readonly Pick<Crate, "variables">[]): Longest {
  const plain = longestValues(owners, (value) => value);
  let escaped: typeof plain | undefined;
  return (text) => (holdsCollection(text) ? (escaped ??= longestValues(owners, withinJson)) : plain);
}

/** Gives the size of a text with the longest values that these crates and lines have. */
export function filledSizeIn(owners: readonly Pick<Crate, "variables">[]): (text: string) => number {
  let longest: Longest | undefined;
  return (text) => utf8Length(text) + growthBytes(text, (longest ??= longestIn(owners))(text));
}

function longestValues(
  owners: readonly Pick<Crate, "variables">[],
  spelled: (value: string) => string,
): ReadonlyMap<string, number> {
  const longest = new Map<string, number>();
  for (const { variables } of owners) {
    for (const [name, value] of variables) {
      longest.set(name, Math.max(longest.get(name) ?? 0, utf8Length(spelled(value))));
    }
  }
  return longest;
}

/** The largest size of a crate when filled. Each of its texts that may become too long is appended to `excess`. */
function weigh(crate: Crate, longest: Longest, excess: Excess[]): Weight {
  const { name, resources, expansion } = crate;
  const growths = resources.map((resource, at) => {
    let bytes = 0;
    for (const [text, most] of textsOf(resource)) {
      if (!text.includes("{{")) continue;
      const growth = growthBytes(text, longest(text));
      const filled = utf8Length(text) + growth;
      if (filled > most) excess.push({ type: "text", crate: name, at, bytes: filled, most });
      bytes += growth + lengthBytes;
    }
    return bytes;
  });
  // The mark is a resource of the catalog, and earlier releases count it as one.
  const marks = crate.isStrict === true ? [strictMark] : [];
  if (expansion === undefined) {
    const bytes = growths.reduce((sum, growth) => sum + growth, encodeCatalog([...marks, ...resources]).length);
    const weight = { bytes, resources: marks.length + resources.length };
    return () => weight;
  }
  // `ends[at]` is the size of all resources before that place.
  const ends = [0];
  for (const [at, one] of resources.entries())
    ends.push((ends[at] ?? 0) + encodeCatalog([one]).length + (growths[at] ?? 0));
  const sizeOf = (at: number, count: number): number => (ends[at + count] ?? 0) - (ends[at] ?? 0);
  const usual = marks.reduce((sum, mark) => sum + encodeCatalog([mark]).length, sizeOf(0, usualCount(crate)));
  return (line) => {
    let bytes = usual;
    for (const { at, removes, adds } of selectionFor(crate, line)?.edits ?? [])
      bytes = adds.reduce((sum, added) => sum + sizeOf(added, 1), bytes - sizeOf(at, removes));
    return { bytes, resources: marks.length + countFor(crate, line) };
  };
}

/** The texts of a resource with their maximum sizes. */
function textsOf(resource: Resource): readonly (readonly [text: string, most: number])[] {
  const { fields } = kindOf(resource);
  return Object.entries(resource).flatMap(([field, value]: [string, unknown]) => {
    const texts = Array.isArray(value) ? (value as readonly string[]) : typeof value === "string" ? [value] : [];
    const most = fields.get(field)?.bytesMax ?? resourceLimits.textBytes;
    return texts.map((text) => [text, most] as const);
  });
}
