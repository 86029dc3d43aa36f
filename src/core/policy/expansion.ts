/**
 * Finds the resources that a line (an entry of envoys.vgo) gets from an expanded crate. A publish "expands" a crate by
 * making a resource for each item of `each`, and by putting in the variables that a bolt could not fill into a text.
 * Lines may give these variables different values, so an expanded crate holds the resources of all its lines, and says
 * which line gets which:
 *
 *   resources    [ a  b  c | b1  b2 ]     the first three are `usual`
 *   selection    web1: at 1, removes 1, adds 3 and 4        so web1 gets a, b1, b2, c
 *
 * Whoever asks what a machine gets uses `resourcesFor`. `crate.resources` answers what any machine may get.
 */
import { Malformed } from "../kernel/bytes.ts";
import { append, memoized } from "../kernel/collections.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { encodeUtf8 } from "../kernel/utf8.ts";
import { listOf, record, textOf, type Codec } from "./fields.ts";
import { policyLimits, type Crate, type Edit, type Expansion, type PolicyLine, type Selection } from "./policy.ts";
import { resourceLimits } from "./resource-limits.ts";
import { resourceId, type Resource } from "./resource.ts";

/** The level of the bolts that read an expanded crate. Agents get plain resources. */
export const expansionLevel = 5;

export const expansionLimits = {
  /** Resources that one publish makes, for all crates and all different values together. */
  resources: 250_000,
  /** Characters in them, and in the values that are worked out for them. */
  characters: 67_108_864,
  /** Resources that lines get or lack by their own values, and the entries that these reach, for all different lines. */
  differences: 4_000_000,
  /** Variables that are put in, and parts of lists and maps that are worked out. They cost time even when empty. */
  steps: 4_000_000,
  /** Variables of which each uses the next. */
  chain: 64,
} as const;

type Line = Pick<PolicyLine, "match">;

const selectionsByMatch = memoized(
  ({ selections }: Expansion) =>
    new Map(selections.flatMap((selection) => selection.matches.map((match) => [match, selection] as const))),
);

/** Undefined if the line gets the usual resources. */
export function selectionFor({ expansion }: Crate, { match }: Line): Selection | undefined {
  return expansion === undefined ? undefined : selectionsByMatch(expansion).get(match);
}

export function usualCount({ expansion, resources }: Crate): number {
  return expansion?.usual ?? resources.length;
}

/** The places in `crate.resources` of what a line gets, in the order in which it gets them. */
export function placesFor(crate: Crate, line: Line): number[] {
  const places: number[] = [];
  let next = 0;
  for (const { at, removes, adds } of selectionFor(crate, line)?.edits ?? []) {
    while (next < at) places.push(next++);
    for (const added of adds) places.push(added);
    next += removes;
  }
  while (next < usualCount(crate)) places.push(next++);
  return places;
}

/** The resources that a line gets from a crate, before their variables are filled in. */
export function resourcesFor(crate: Crate, line: Line): readonly Resource[] {
  return crate.expansion === undefined ? crate.resources : resourcesAt(crate, placesFor(crate, line));
}

export function resourcesAt({ resources }: Crate, places: readonly number[]): Resource[] {
  return places.flatMap((at) => resources[at] ?? []);
}

/** The places of the resources that a line gets in place of usual ones. */
export function addedFor(crate: Crate, line: Line): number[] {
  return selectionFor(crate, line)?.edits.flatMap(({ adds }) => adds) ?? [];
}

/** Those of these rising places of usual resources that a line gets. */
export function keptFor(crate: Crate, line: Line, places: readonly number[]): number[] {
  const edits = selectionFor(crate, line)?.edits ?? [];
  let next = 0;
  return places.filter((place) => {
    for (let edit = edits[next]; edit !== undefined && edit.at + edit.removes <= place;) edit = edits[++next];
    return place < (edits[next]?.at ?? Infinity);
  });
}

/** The length of `resourcesFor`, without making the list. */
export function countFor(crate: Crate, line: Line): number {
  const edits = selectionFor(crate, line)?.edits ?? [];
  return edits.reduce((sum, { removes, adds }) => sum - removes + adds.length, usualCount(crate));
}

/** By the place of a resource, the selections that remove it if it is usual, and else those that add it. */
export const selectionsByPlace: (crate: Crate) => ReadonlyMap<number, readonly Selection[]> = memoized(
  ({ expansion }: Crate) => {
    const byPlace = new Map<number, Selection[]>();
    for (const selection of expansion?.selections ?? []) {
      for (const { at, removes, adds } of selection.edits) {
        for (let place = at; place < at + removes; place++) append(byPlace, place, selection);
        for (const place of adds) append(byPlace, place, selection);
      }
    }
    return byPlace;
  },
);

/** For the place of a resource, those of these lines that get it. All of them have the crate. */
export function linesGetting<L extends Line>(crate: Crate, lines: readonly L[]): (at: number) => readonly L[] {
  const byPlace = selectionsByPlace(crate);
  const byMatch = new Map(byPlace.size === 0 ? [] : lines.map((line) => [line.match, line]));
  return (at) => {
    const selections = byPlace.get(at);
    if (selections === undefined) return lines;
    if (at >= usualCount(crate))
      return selections.flatMap(({ matches }) => matches.flatMap((one) => byMatch.get(one) ?? []));
    const without = new Set<Selection | undefined>(selections);
    return lines.filter((line) => !without.has(selectionFor(crate, line)));
  };
}

/** A resource of a crate as a diff lists it. */
export interface ListedResource {
  /** Its id, and for a resource that only some lines get the first of these. */
  readonly name: string;
  /** Which lines get it; empty if all do. */
  readonly audience: string;
  readonly resource: Resource;
}

export function listedResources(crate: Crate): ListedResource[] {
  return crate.resources.map((resource, at) => {
    const id = resourceId(resource);
    const selections = selectionsByPlace(crate).get(at);
    if (selections === undefined) return { name: id, audience: "", resource };
    const lines = selections.map(matchesText).join(", ");
    if (at < usualCount(crate)) return { name: id, audience: `all lines but ${lines}`, resource };
    return { name: `${id} (for ${selections[0]?.matches[0] ?? ""})`, audience: lines, resource };
  });
}

const namedMax = 20;

/** The digest makes the text differ whenever the lines do. */
const matchesText = memoized(({ matches }: Selection): string => {
  const named = matches.slice(0, namedMax).join(", ");
  if (matches.length <= namedMax) return named;
  return `${named} and ${matches.length - namedMax} more (${sha256Hex(encodeUtf8(matches.join()), 16)})`;
});

const text = textOf(resourceLimits.textBytes);
const number: Codec<number> = { write: (to, value) => to.varint(value), read: (from) => from.varint() };
const edit = record<Edit>({ at: number, removes: number, adds: listOf(number, expansionLimits.resources) });
const names = listOf(text, expansionLimits.resources);

export const expansionCodec: Codec<Expansion> = record<Expansion>({
  variables: names,
  secrets: names,
  usual: number,
  selections: listOf(
    record<Selection>({ matches: listOf(text, policyLimits.lines), edits: listOf(edit, resourceLimits.resources) }),
    policyLimits.lines,
  ),
});

/** Throws `Malformed` unless every edit stays within the resources of its crate, and the edits of a line in order. */
export function requireFitting({ usual, selections }: Expansion, count: number): void {
  const fits = ({ matches, edits }: Selection): boolean => {
    let next = 0;
    for (const { at, removes, adds } of edits) {
      if (at < next || adds.some((place) => place < usual || place >= count)) return false;
      next = at + removes;
    }
    return next <= usual && matches.length > 0;
  };
  if (usual > count || !selections.every(fits)) throw new Malformed("a selection that does not fit its crate");
}

/**
 * The resources of an expanded crate. A template that is made for thousands of items has the same `content` each time,
 * so a file leaves out the content that the resource before it has too.
 */
export function expandedResources(resource: Codec<Resource>): Codec<readonly Resource[]> {
  const contentOf = (one: Resource | undefined): string => (one?.kind === "file" ? one.content : "");
  const repeats = (one: Resource, before: Resource | undefined): boolean =>
    contentOf(one) !== "" && contentOf(one) === contentOf(before);
  return {
    write: (to, resources) => {
      let before: Resource | undefined;
      to.list(resources, (writer, one) => {
        const isRepeated = repeats(one, before);
        writer.byte(isRepeated ? 1 : 0);
        resource.write(writer, isRepeated && one.kind === "file" ? { ...one, content: "" } : one);
        before = one;
      });
    },
    read: (from) => {
      let before: Resource | undefined;
      let left = expansionLimits.characters + policyLimits.bytes;
      return from.list(expansionLimits.resources + resourceLimits.resources, (reader) => {
        const isRepeated = reader.oneOf([false, true]);
        const read = resource.read(reader);
        const one = isRepeated && read.kind === "file" ? { ...read, content: contentOf(before) } : read;
        if (repeats(one, before) !== isRepeated || (isRepeated && contentOf(read) !== ""))
          throw new Malformed("a content that is repeated in the wrong way");
        if ((left -= contentOf(one).length) < 0) throw new Malformed("an expanded crate that is too large");
        return (before = one);
      });
    },
  };
}
