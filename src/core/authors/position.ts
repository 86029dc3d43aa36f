/**
 * Orders signed versions of a policy, for bolts and vigocli (AU-15, AU-19). The "position" of a version is all that is
 * needed for that: its list of authors, the ancestors of that list, and the number and digest of its release.
 */
import type { Signing } from "../policy/signing.ts";
import { lineage, parseLists, shortfall, signersOf } from "./list.ts";
import { isOlder, parseHead, type Pin, type Position } from "./release.ts";

/** A bolt stores this as JSON, so the names of the fields must not change. */
export interface SignedPosition extends Position {
  readonly isOn: boolean;
  /** The hashes of its list and of that list's ancestors. */
  readonly lists: readonly string[];
}

export interface VersionPosition extends SignedPosition {
  readonly signers: readonly string[];
  /** How many more authors have to sign at least; above 0 it is a proposal. */
  readonly missing: number;
  /** The predecessors that its list names, whether or not their authors have signed it yet. */
  readonly after: readonly string[];
}

/** Returns null when a list or the release is malformed, or the release does not belong to the last list. */
export function positionOf({ lists: texts, release }: Signing): VersionPosition | null {
  const lists = parseLists(texts);
  const last = lists.at(-1);
  if (last === undefined || lists.length < texts.length || (last.need === 0) !== (release === null)) return null;
  const head = release === null ? { list: last.hash, number: 0, id: "" } : parseHead(release.bytes);
  if (head?.list !== last.hash) return null;
  const deciding = [last, ...lists.filter(({ hash }) => last.after.includes(hash))];
  const signers = release === null ? [] : signersOf(release, "vigo-release", last);
  return {
    list: head.list,
    number: head.number,
    id: head.id,
    isOn: last.need > 0,
    signers,
    after: last.after,
    lists: lineage(lists).map(({ hash }) => hash),
    missing: Math.max(last.need - signers.length, ...deciding.map((list) => shortfall(last, "vigo-authors", list))),
  };
}

export function pinned({ list, number }: Pin): SignedPosition {
  return { list, number, id: "", isOn: true, lists: [list] };
}

/** `beside`: the two lists have a common ancestor, and neither descends from the other. `foreign`: they have none. */
export type Relation = "same" | "newer" | "older" | "beside" | "foreign";

/** Compares `one` with `held`: "newer" means that `one` is the newer. */
export function relationOf(one: SignedPosition, held: SignedPosition): Relation {
  if (one.list === held.list) {
    if (one.id === held.id) return "same";
    return isOlder(one, held) ? "older" : "newer";
  }
  if (one.lists.includes(held.list)) return "newer";
  if (held.lists.includes(one.list)) return "older";
  return one.lists.some((hash) => held.lists.includes(hash)) ? "beside" : "foreign";
}

/** Whether a version is newer than `held`, or will be once it has its missing signatures. */
export function comesAfter(one: VersionPosition, held: SignedPosition): boolean {
  return relationOf(one, held) === "newer" || (one.missing > 0 && one.after.includes(held.list));
}
