/**
 * The version vector summarizes a roster for a peer: it lists the heads (newest rows) of each author's log. If the
 * authors do not fit into one message, it is sent in consecutive ranges of author ids (RO-12).
 */
import type { BoltId, RowId } from "../kernel/id.ts";
import { compareText, sorted } from "../kernel/collections.ts";
import type { SignedProfile } from "./profile.ts";
import type { Roster } from "./roster.ts";

/** Ids of heads of one author's log. */
export interface AuthorHeads {
  readonly author: BoltId;
  readonly heads: readonly RowId[];
}

/** The authors that a message covers: those with ids after `after` and up to `upTo`; null is no bound. */
export interface AuthorRange {
  readonly after: BoltId | null;
  readonly upTo: BoltId | null;
}

/**
 * The counting heads of each author in a range, and a stamp of each profile (the first 8 bytes of its hash as 16 hex
 * digits); in id order.
 */
export interface VersionVector extends AuthorRange {
  readonly heads: readonly AuthorHeads[];
  readonly profiles: readonly { readonly author: BoltId; readonly stamp: string }[];
}

/** Limits of a vector. If a log has more heads than `headsPerAuthor`, each message carries a different selection. */
export const vectorLimits = { bytes: 57_344, headsPerAuthor: 256 } as const;

const headsEntryBytes = 40;
const idEntryBytes = 34;
const stampEntryBytes = 46;

/** The size of an entry in a message. */
export function headsBytes({ heads }: AuthorHeads): number {
  return headsEntryBytes + heads.length * idEntryBytes;
}

/** The version vector from the first author after `after`, as much as fits a message. */
export function vectorOf(roster: Roster, after: BoltId | null = null, salt: number = 0): VersionVector {
  const heads: AuthorHeads[] = [];
  const profiles: { author: BoltId; stamp: string }[] = [];
  let last: BoltId | null = after;
  let bytes = 0;
  for (const author of exchangedAuthors(roster)) {
    if (after !== null && author <= after) continue;
    const own = { author, heads: countingHeads(roster, author, salt) };
    bytes += headsBytes(own) + stampEntryBytes;
    if (bytes > vectorLimits.bytes && last !== after) return { heads, profiles, after, upTo: last };
    if (own.heads.length > 0) heads.push(own);
    if (exchangedProfile(roster, author) !== undefined) profiles.push({ author, stamp: profileStamp(roster, author) });
    last = author;
  }
  return { heads, profiles, after, upTo: null };
}

/** Whether the range includes the author. */
export function isInRange(author: BoltId, { after, upTo }: AuthorRange): boolean {
  return (after === null || author > after) && (upTo === null || author <= upTo);
}

/**
 * The author's counting heads, at most `headsPerAuthor` of them. If there are more, `salt` picks the selection. It
 * differs from exchange to exchange, so that all heads are sent eventually.
 */
export function countingHeads(roster: Roster, author: BoltId, salt: number = 0): readonly RowId[] {
  const all = roster.view().countingHeads.get(author) ?? [];
  if (all.length <= vectorLimits.headsPerAuthor) return all;
  const start = salt % all.length;
  const heads = all.slice(start, start + vectorLimits.headsPerAuthor);
  return heads.concat(all.slice(0, vectorLimits.headsPerAuthor - heads.length));
}

/** A salt derived from the heads that the peer sent, so that different heads get a different selection in reply. */
export function saltOf(heads: readonly RowId[]): number {
  const [first = "0"] = heads;
  return parseInt(first.slice(0, 8), 16);
}

/** The profile of the author, unless it was never admitted or is removed: such profiles are not exchanged. */
export function exchangedProfile(roster: Roster, author: BoltId): SignedProfile | undefined {
  const member = roster.view().byId.get(author);
  return member === undefined || member.standing.status === "removed" ? undefined : roster.profile(author);
}

/** The first 8 bytes of the hash of its profile, as 16 hex digits; empty without one. */
export function profileStamp(roster: Roster, author: BoltId): string {
  return (roster.profileHash(author) ?? "").slice(0, 16);
}

/** Authors with counting rows or an exchanged profile, in id order. */
export function exchangedAuthors(roster: Roster): readonly BoltId[] {
  const { countingHeads: heads, admitted } = roster.view();
  const withProfile = admitted.filter(({ id }) => exchangedProfile(roster, id) !== undefined).map(({ id }) => id);
  return sorted(new Set([...heads.keys(), ...withProfile]), compareText);
}
