/**
 * The exchange by which two rosters become equal (RO-11 to RO-14), as pure functions with messages of bounded size. A
 * head is a newest row of one author's log. A row counts when it has effect in the roster view.
 *
 *   requester                        responder
 *   reconcile {vector, digest}  -->  compares the heads of each author's log
 *                               <--  the rows that the requester lacks; heads alone if the responder is behind too
 *   fetch {ids, locator}        -->  for the heads that the requester lacks
 *                               <--  those rows, with the ancestors that the locator does not show
 *   offer {rows, profiles}      -->  merges them
 *
 * A responder that is behind sends no rows, because the rows that it lacks may include a REMOVE after which fewer of
 * its own count. Rows that do not count are exchanged only as ancestors of others, so a removed bolt cannot make logs
 * grow.
 *
 * A bolt that has a head has all its ancestors, because no row is merged before the rows that it names.
 */
import type { BoltId, RowId } from "../kernel/id.ts";
import { compareText, sorted } from "../kernel/collections.ts";
import { compareProfiles, type SignedProfile } from "./profile.ts";
import { closureOf, isWithinHeads, missingFrom, type KnownRows } from "./ancestry.ts";
import { compareSignedRows } from "./row-index.ts";
import type { Roster } from "./roster.ts";
import { signatureBytes, type SignedRow } from "./row.ts";
import {
  exchangedAuthors,
  countingHeads,
  headsBytes,
  isInRange,
  exchangedProfile,
  profileStamp,
  saltOf,
  vectorLimits,
  vectorOf,
  type AuthorHeads,
  type AuthorRange,
  type VersionVector,
} from "./vector.ts";

export interface ReconcileRequest {
  readonly vector: VersionVector;
  /** The digest of the requester's roster, 64 hex digits. */
  readonly digest: string;
}

/** The reply for the authors in the range of the request, or for the first of them if it is behind in very many logs. */
export interface ReconcileReply extends AuthorRange {
  /** Rows that the requester lacks, in row order; empty when the responder is behind in any log. */
  readonly rows: readonly SignedRow[];
  readonly profiles: readonly SignedProfile[];
  /** Counting heads of the responder in logs where it is behind: it lacks heads that the requester has. */
  readonly behind: readonly AuthorHeads[];
  /**
   * Its counting heads in logs where it is ahead, for the requester to fetch. They are sent only if `rows` may
   * bring it no further, as when the responder is behind in other logs.
   */
  readonly ahead: readonly AuthorHeads[];
  /** Authors whose profile the requester holds and the responder does not. */
  readonly missingProfiles: readonly BoltId[];
  /** Whether there is more than fits a message: send another request once this is merged. */
  readonly more: boolean;
}

/** Ids of rows that the requester holds of one author's log, at growing distances from its heads, newest first. */
export interface Locator {
  readonly author: BoltId;
  readonly ids: readonly RowId[];
}

export interface FetchRequest {
  readonly ids: readonly RowId[];
  readonly locator: readonly Locator[];
}

export interface FetchReply {
  /** The requested rows that the responder holds, with ancestors, in row order. */
  readonly rows: readonly SignedRow[];
  /** Whether there is more than fits a message: fetch again once this is merged. */
  readonly more: boolean;
}

/** The content of one `offer`. */
export interface OfferPage {
  readonly rows: readonly SignedRow[];
  readonly profiles: readonly SignedProfile[];
}

/** The next steps of the requester once the rows of a reply are merged, in this order. */
export interface ReconcilePlan {
  /** Fetch and merge these, then plan again with the same reply: only then are the rows to offer known. */
  readonly fetch?: FetchRequest;
  /** Rows and profiles that the responder lacks, one page a message. */
  readonly offer: readonly OfferPage[];
  /** The next request, when the reply did not cover everything. */
  readonly next?: ReconcileRequest;
}

/** Limits of the messages of an exchange. A page leaves room within 64 KiB for the encoding around it. */
export const exchangeLimits = {
  pageBytes: 61_440,
  fetchIds: 256,
  fetchAuthors: 64,
  /** Heads of one author in a locator. */
  locatorHeads: 16,
  /** How far back a fetch without locator reaches in a log. */
  chainRows: 64,
  /** A log of so few rows is not worth a locator. */
  shortLogRows: 4,
} as const;

const idEntryBytes = 34;

const emptyReply = { rows: [], profiles: [], behind: [], ahead: [], missingProfiles: [], more: false } as const;

/** The size of a row in a message. */
export function rowBytes(row: SignedRow): number {
  return row.bytes.length + signatureBytes;
}

/** The size of a profile in a message. */
export function profileBytes(profile: SignedProfile): number {
  return profile.bytes.length + signatureBytes;
}

/**
 * Answers a `reconcile` with at most `limitBytes` in all. The three lists of ids get up to a quarter each; rows and
 * then profiles fill the rest.
 */
export function answerReconcile(roster: Roster, request: ReconcileRequest, limitBytes: number): ReconcileReply {
  const { vector, digest } = request;
  const { after, upTo } = vector;
  if (digest === roster.digest()) return { after, upTo: null, ...emptyReply };
  const { index } = roster;
  const view = roster.view();
  const compared = compareHeads(roster, vector);
  const stamps = compareProfileStamps(roster, vector);
  const isBehind = compared.behind.length > 0;
  const behind = firstPage(compared.behind, limitBytes / 4, headsBytes);
  // The same logs would fill every later reply, as long as their offered rows wait for those of a log that is left out.
  const last = behind.more ? behind.page.at(-1) : undefined;
  if (last !== undefined)
    return answerReconcile(roster, { digest, vector: { ...vector, upTo: last.author } }, limitBytes);
  const missingProfiles = firstPage(stamps.missing, limitBytes / 4, () => idEntryBytes);
  const left = limitBytes - behind.bytes - missingProfiles.bytes;
  const missing = isBehind ? [] : missingFrom(compared.starts, compared.known, index, (id) => view.counts(id));
  // A page of rows that do not count may leave the requester's vector as it is, and would then come again and again.
  // So may a page of branches that the requester has, and for whose heads its vector has no room.
  const mayRepeat =
    !firstPage(missing, left, rowBytes).page.some(({ message }) => view.counts(message.id)) ||
    vector.heads.some(({ heads }) => heads.length >= vectorLimits.headsPerAuthor);
  const ahead = firstPage(mayRepeat ? compared.ahead : [], limitBytes / 4, headsBytes);
  const rows = firstPage(missing, left - ahead.bytes, rowBytes);
  const profiles = firstPage(stamps.different, left - ahead.bytes - rows.bytes, profileBytes);
  const more = behind.more || ahead.more || missingProfiles.more || rows.more || profiles.more;
  return {
    rows: rows.page,
    profiles: profiles.page,
    behind: behind.page,
    ahead: ahead.page,
    missingProfiles: missingProfiles.page,
    more,
    after,
    upTo,
  };
}

/**
 * The next steps of the requester. To be called once the rows and profiles of the reply are merged, and with the same
 * reply again after each fetch. `askedDigest` is the digest in the request: one that has changed neither roster is not
 * repeated, because it would get the same reply.
 */
export function planAfterReconcile(roster: Roster, reply: ReconcileReply, askedDigest: string): ReconcilePlan {
  const fetch = fetchAfter(roster, reply);
  if (fetch !== undefined) return { fetch, offer: [] };
  const offer = offerPages(rowsToOffer(roster, reply), profilesToOffer(roster, reply));
  const asksAgain = reply.more && (offer.length > 0 || roster.digest() !== askedDigest);
  if (!asksAgain && reply.upTo === null) return { offer };
  const vector = vectorOf(roster, asksAgain ? reply.after : reply.upTo, roster.size());
  return { offer, next: { vector, digest: roster.digest() } };
}

/**
 * The same fetch from the end of a page that had only rows which are here; undefined after any other page. A locator
 * may lead the responder more than a page back from where two logs part, and does not show the ancestors by removed
 * bolts that have arrived. It would then always bring the same page.
 */
export function fetchPastKnown(roster: Roster, request: FetchRequest, reply: FetchReply): FetchRequest | undefined {
  if (!reply.more || reply.rows.some(({ message }) => roster.get(message.id) === undefined)) return undefined;
  const located = new Map(request.locator.map(({ author, ids }) => [author, ids] as const));
  const lastRows = new Map(reply.rows.map(({ message }) => [message.origin, message.id] as const));
  const moved = [...lastRows].flatMap(([author, last]) => {
    const ids = located.get(author) ?? [];
    return ids.includes(last) ? [] : { author, ids: [...ids, last] };
  });
  const others = request.locator.filter(({ author }) => !moved.some((log) => log.author === author));
  const locator = [...moved, ...others].slice(0, exchangeLimits.fetchAuthors);
  return moved.length > 0 ? { ...request, locator } : undefined;
}

/**
 * A request for the missing rows that waiting rows name; undefined when no row waits. Their authors are not known, so
 * the longest logs are located too: the `chainRows` of a few such logs would fill every page with rows that are here.
 */
export function fetchMissing(roster: Roster): FetchRequest | undefined {
  const ids = roster.missingIds().slice(0, exchangeLimits.fetchIds);
  if (ids.length === 0) return undefined;
  const authors = [...new Set([...roster.waitingAuthors(), ...longLogs(roster)])];
  return { ids, locator: locatorsOf(roster, authors.slice(0, exchangeLimits.fetchAuthors)) };
}

/** The authors of more than a few rows, those with the most first. */
function longLogs(roster: Roster): readonly BoltId[] {
  const lengthOf = (author: BoltId): number => roster.ofAuthor(author).length;
  const authors = exchangedAuthors(roster).filter((author) => lengthOf(author) > exchangeLimits.shortLogRows);
  return sorted(authors, (a, b) => lengthOf(b) - lengthOf(a));
}

/** The request to an author for a row of its own, with its ancestors. */
export function fetchRow(roster: Roster, id: RowId, author: BoltId): FetchRequest {
  return { ids: [id], locator: locatorsOf(roster, [author]) };
}

/** Answers a `fetch` with rows of at most `limitBytes`; unknown ids are skipped. */
export function answerFetch(roster: Roster, request: FetchRequest, limitBytes: number): FetchReply {
  const { index } = roster;
  const view = roster.view();
  const held = request.ids.filter((id) => index.has(id));
  const heads = new Map(request.locator.map(({ author, ids }) => [author, ids.filter((id) => index.has(id))] as const));
  const located = new Set(heads.keys());
  // Without a locator for an author, assume that the requester has that log up to `chainRows` before the wanted row.
  for (const id of held) {
    const row = index.get(id)?.message;
    if (row === undefined || located.has(row.origin)) continue;
    const ancestor = index.ancestorAt(id, row.seq - exchangeLimits.chainRows - 1);
    heads.set(row.origin, [...(heads.get(row.origin) ?? []), ...(ancestor === undefined ? [] : [ancestor.message.id])]);
  }
  const missing = missingFrom(held, { heads, others: [] }, index, (id) => view.counts(id));
  const { page, more } = firstPage(missing, limitBytes, rowBytes);
  return { rows: page, more };
}

/** The row with all ancestors by prev, seen and named rows, in row order: a bolt without any rows can merge these. */
export function ancestryOf(roster: Roster, id: RowId): readonly SignedRow[] {
  const rows = [...closureOf(roster.index, [id])].flatMap((each) => roster.get(each) ?? []);
  return rows.sort(compareSignedRows);
}

interface HeadsComparison {
  /** This bolt's heads that the requester lacks, in logs where this bolt is not behind. */
  readonly starts: RowId[];
  /** All of this bolt's heads in those logs. */
  readonly ahead: AuthorHeads[];
  /** This bolt's heads in logs where the requester has heads that this bolt lacks. */
  readonly behind: AuthorHeads[];
  /** Rows that the requester holds. */
  readonly known: KnownRows;
}

/** Compares this bolt's heads with the requester's, log by log. */
function compareHeads(roster: Roster, vector: VersionVector): HeadsComparison {
  const { index } = roster;
  const requesterHeads = new Map(vector.heads.map(({ author, heads }) => [author, heads] as const));
  const compared = { starts: [] as RowId[], ahead: [] as AuthorHeads[], behind: [] as AuthorHeads[] };
  const known = new Map<BoltId, readonly RowId[]>();
  const authors = new Set([...requesterHeads.keys(), ...roster.view().countingHeads.keys()]);
  for (const author of sorted(authors, compareText)) {
    if (!isInRange(author, vector)) continue;
    const heads = requesterHeads.get(author) ?? [];
    const own = { author, heads: countingHeads(roster, author, saltOf(heads)) };
    if (!heads.every((id) => index.has(id))) {
      compared.behind.push(own);
      continue;
    }
    known.set(author, heads);
    const missing = own.heads.filter((id) => !isWithinHeads(id, heads, index));
    if (missing.length > 0) compared.ahead.push(own);
    compared.starts.push(...missing);
  }
  return { known: { heads: known, others: [] }, ...compared };
}

interface ProfileComparison {
  /** Own profiles that the requester lacks or has in another state. */
  readonly different: readonly SignedProfile[];
  /** Authors whose profile only the requester has. */
  readonly missing: readonly BoltId[];
}

function compareProfileStamps(roster: Roster, vector: VersionVector): ProfileComparison {
  const stamps = new Map(vector.profiles.map(({ author, stamp }) => [author, stamp] as const));
  const different: SignedProfile[] = [];
  for (const author of exchangedAuthors(roster)) {
    const profile = exchangedProfile(roster, author);
    if (profile === undefined || !isInRange(author, vector)) continue;
    if (stamps.get(author) !== profileStamp(roster, author)) different.push(profile);
  }
  const missing = [...stamps.keys()].filter(
    (author) => roster.profile(author) === undefined && !isRemoved(roster, author),
  );
  return { different, missing };
}

function isRemoved(roster: Roster, author: BoltId): boolean {
  return roster.view().byId.get(author)?.standing.status === "removed";
}

/**
 * A request for the responder's heads that are missing here, except those of bolts that are removed here. A head that
 * is waiting is not requested from a responder that is behind: it has arrived, but has an ancestor by a removed bolt,
 * and the responder must first learn of that removal.
 */
function fetchAfter(roster: Roster, reply: ReconcileReply): FetchRequest | undefined {
  const isPutOff = (id: RowId): boolean => reply.behind.length > 0 && roster.isWaiting(id);
  const missingHeads = ({ heads }: AuthorHeads): readonly RowId[] =>
    heads.filter((id) => roster.get(id) === undefined && !isPutOff(id));
  const isFetched = (log: AuthorHeads): boolean => missingHeads(log).length > 0 && !isRemoved(roster, log.author);
  const behind = reply.behind.filter(isFetched).slice(0, exchangeLimits.fetchAuthors);
  const ahead = reply.ahead.filter(isFetched).slice(0, exchangeLimits.fetchAuthors - behind.length);
  const ids = [...behind, ...ahead].flatMap(missingHeads).slice(0, exchangeLimits.fetchIds);
  if (ids.length === 0) return undefined;
  const authors = behind.map(({ author }) => author);
  // Where the responder is ahead it has this bolt's heads, so they are enough as a locator.
  const heads = ahead.map(({ author }) => ({ author, ids: latestHeads(roster, author) }));
  return { ids, locator: [...locatorsOf(roster, authors), ...heads] };
}

function latestHeads(roster: Roster, author: BoltId): readonly RowId[] {
  return roster.index
    .heads(author)
    .slice(-exchangeLimits.locatorHeads)
    .map(({ message }) => message.id);
}

/** This bolt's rows after the responder's heads, in logs where the responder is behind. */
function rowsToOffer(roster: Roster, reply: ReconcileReply): readonly SignedRow[] {
  if (reply.behind.length === 0) return [];
  const { index } = roster;
  const view = roster.view();
  const heads = new Map<BoltId, readonly RowId[]>();
  const starts: RowId[] = [];
  for (const { author, heads: responderHeads } of reply.behind) {
    const known = responderHeads.filter((id) => index.has(id));
    heads.set(author, known);
    const own = countingHeads(roster, author, saltOf(responderHeads));
    starts.push(...own.filter((id) => !isWithinHeads(id, known, index)));
  }
  // In the other logs of the range the responder is not behind, so it holds this bolt's heads there.
  const others = [...view.countingHeads].filter(([author]) => isInRange(author, reply) && !heads.has(author));
  const also = others.flatMap(([, ids]) => ids);
  return missingFrom(starts, { heads, others: also }, index, (id) => view.counts(id));
}

function profilesToOffer(roster: Roster, reply: ReconcileReply): readonly SignedProfile[] {
  const missing = reply.missingProfiles.flatMap((author) => exchangedProfile(roster, author) ?? []);
  const newer = reply.profiles.flatMap((profile) => {
    const own = exchangedProfile(roster, profile.message.origin);
    return own !== undefined && compareProfiles(own, profile) > 0 ? [own] : [];
  });
  return [...missing, ...newer];
}

/** Rows go first, because a profile is accepted only after a row has admitted its key. */
function offerPages(rows: readonly SignedRow[], profiles: readonly SignedProfile[]): readonly OfferPage[] {
  const pages: OfferPage[] = [];
  let rowsLeft = rows;
  let profilesLeft = profiles;
  while (rowsLeft.length + profilesLeft.length > 0) {
    const rowPage = firstPage(rowsLeft, exchangeLimits.pageBytes, rowBytes);
    const profilePage = rowPage.more
      ? emptyPage
      : firstPage(profilesLeft, exchangeLimits.pageBytes - rowPage.bytes, profileBytes);
    pages.push({ rows: rowPage.page, profiles: profilePage.page });
    rowsLeft = rowsLeft.slice(rowPage.page.length);
    profilesLeft = profilesLeft.slice(profilePage.page.length);
  }
  return pages;
}

function locatorsOf(roster: Roster, authors: readonly BoltId[]): readonly Locator[] {
  return authors.map((author) => ({ author, ids: locatorIds(roster, author) }));
}

/**
 * The author's heads, then the rows 1, 2, 4, ... before the highest one: so the responder finds a common row at most
 * twice as far back as where the logs part.
 */
function locatorIds(roster: Roster, author: BoltId): readonly RowId[] {
  const heads = latestHeads(roster, author);
  const last = heads.at(-1);
  const highest = last === undefined ? undefined : roster.get(last)?.message;
  if (highest === undefined) return heads;
  const ancestors: RowId[] = [];
  for (let back = 1; back < highest.seq; back *= 2) {
    const ancestor = roster.index.ancestorAt(highest.id, highest.seq - back);
    if (ancestor !== undefined) ancestors.push(ancestor.message.id);
  }
  return [...heads, ...ancestors];
}

const emptyPage = { page: [], bytes: 0, more: false } as const;

/** The items from the front that fit the limit. */
function firstPage<T>(
  items: readonly T[],
  limitBytes: number,
  bytesOf: (item: T) => number,
): { readonly page: readonly T[]; readonly bytes: number; readonly more: boolean } {
  let bytes = 0;
  for (const [at, item] of items.entries()) {
    const grown = bytes + bytesOf(item);
    if (grown > limitBytes) return { page: items.slice(0, at), bytes, more: true };
    bytes = grown;
  }
  return { page: items, bytes, more: false };
}
