/**
 * The walk finds out who the members of a spanner are, and which of their rows count (have effect), from the set of
 * rows alone. Rows depend on each other: a REMOVE keeps its target's log only up to a cut, and so may exclude an ADMIT
 * or another REMOVE. The older member prevails: keys are admitted one by one, and each is judged only by the keys
 * admitted before it.
 *
 *   1. Admit the founder, the author of GENESIS.
 *   2. Find the REMOVEs of the admitted key that count: those by older keys and by the recovery key. Together with its
 *      own LEAVE they decide which of its rows count.
 *   3. Add the ADMITs among these rows to the candidates.
 *   4. Admit the successor named by its LEAVE, else the first candidate in row order, and go on with step 2.
 *
 * One pass is enough, because all older keys are settled when a key is judged. Carries VI-1 to VI-9
 * (docs/contributing/rules/VIEW.md).
 */
import { sameTexts } from "../kernel/collections.ts";
import { required } from "../kernel/assert.ts";
import type { BoltId, RowId } from "../kernel/id.ts";
import { isWithinHeads } from "./ancestry.ts";
import { compareSignedRows, type RowIndex } from "./row-index.ts";
import { memberLimit, type Addresses, type Admit, type MemberDetails, type Remove, type SignedRow } from "./row.ts";
import type { Age, ClaimedPattern, Member, RecoveryKeys, MemberStanding } from "./view.ts";

/** A REMOVE that counts against a key. */
export interface CountingRemove {
  readonly row: SignedRow;
  readonly heads: readonly RowId[];
}

/** An admitted key, with the rows that decide which of its own rows count. */
export interface AdmittedMember {
  readonly member: Member;
  readonly removes: readonly CountingRemove[];
  /** The first LEAVE that counts; rows after it do not. */
  readonly leave: SignedRow | null;
}

export interface WalkResult {
  readonly founder: BoltId | null;
  readonly recoveryKeys: RecoveryKeys;
  /** Oldest first. */
  readonly admitted: ReadonlyMap<BoltId, AdmittedMember>;
  /** Counting ADMITs whose bearer invite an earlier ADMIT had used, each with that earlier one. */
  readonly supersededAdmits: ReadonlyMap<RowId, RowId>;
}

/** The facts of an admission, from GENESIS, an ADMIT, or the LEAVE that names a successor. */
interface Admission {
  readonly key: BoltId;
  readonly admittedBy: RowId;
  readonly sponsor: BoltId;
  readonly age: Age;
  readonly name: string;
  readonly patterns: readonly ClaimedPattern[];
  readonly rest: Age | null;
  readonly addresses: Addresses;
}

/**
 * Admits all keys of the set. An example: Ann founds the spanner and admits Bob, and Bob admits Eve. Then Ann removes
 * Bob, with a cut before the ADMIT of Eve, while Bob removes Ann. Ann is older, so only her REMOVE counts: she is the
 * only member, Bob is removed, and Eve was never admitted.
 */
export function walkWith(index: RowIndex, recoveryKeys: RecoveryKeys): WalkResult {
  const genesis = index.genesis();
  if (genesis === undefined) return { founder: null, recoveryKeys, admitted: new Map(), supersededAdmits: new Map() };
  return new Walk(index, genesis, recoveryKeys).run();
}

/** The result with one more key, admitted last by this ADMIT. There must be no rows by this key or against it yet. */
export function appendMember(result: WalkResult, { message }: SignedRow, admit: Admit): WalkResult {
  const age = { rank: message.rank, id: message.id };
  const admission = admissionOf(admit.key, message.id, message.origin, age, admit);
  const count = [...result.admitted.values()].filter(({ member }) => countsTowardLimit(member.standing)).length;
  const member = memberOf(admission, result.admitted.size, standingAfter(count));
  return { ...result, admitted: new Map(result.admitted).set(admit.key, { member, removes: [], leave: null }) };
}

/** Keys over the limit count too, because they become members once there is room. */
function countsTowardLimit({ status }: MemberStanding): boolean {
  return status === "member" || status === "orphaned";
}

/** The standing of a key after this many that count toward the limit of members. */
function standingAfter(count: number): MemberStanding {
  return count < memberLimit ? { status: "member" } : { status: "orphaned", why: "over-cap" };
}

/** The first of these REMOVEs whose cut excludes the row, or undefined. */
export function excludingRemove(id: RowId, removes: readonly CountingRemove[], index: RowIndex): SignedRow | undefined {
  return removes.find(({ heads }) => !isWithinHeads(id, heads, index))?.row;
}

/** Whether a row of this key counts. */
export function ownRowCounts(id: RowId, author: AdmittedMember, index: RowIndex): boolean {
  if (id === author.member.admittedBy) return true;
  if (author.removes.length > 0 && excludingRemove(id, author.removes, index) !== undefined) return false;
  return author.leave === null || !index.isAncestorByPrev(author.leave.message.id, id);
}

/** Whether this row was written by a recovery key and, if that key was replaced, lies within its cut. */
export function recoveryRowCounts({ message }: SignedRow, keys: RecoveryKeys, index: RowIndex): boolean {
  const cut = keys.get(message.origin)?.cut;
  return cut === null || (cut !== undefined && isWithinHeads(message.id, cut, index));
}

/**
 * Whether the invite (MINT) of this ADMIT allows its author to write it. Does not check whether either row counts.
 * Only its minter may redeem a bearer invite, or two bolts on either side of a partition could each admit a key with
 * it. A bound invite admits the same key wherever it is redeemed, so any member may.
 */
export function isAuthorized({ message }: SignedRow, admit: Admit, index: RowIndex): boolean {
  const mint = index.get(admit.mint)?.message;
  if (mint?.body.kind !== "mint" || mint.body.tokenKey !== admit.tokenKey) return false;
  const { bound } = mint.body;
  if (bound === null) return mint.origin === message.origin && index.isAncestorByPrev(mint.id, message.id);
  return bound.key === admit.key && bound.name === admit.name && sameTexts(bound.patterns, admit.patterns);
}

class Walk {
  readonly #index: RowIndex;
  readonly #genesis: SignedRow;
  readonly #founder: BoltId;
  readonly #recoveryKeys: RecoveryKeys;
  readonly #admitted = new Map<BoltId, AdmittedMember>();
  readonly #supersededAdmits = new Map<RowId, RowId>();
  readonly #candidates = new Candidates();
  #memberCount = 0;

  constructor(index: RowIndex, genesis: SignedRow, recoveryKeys: RecoveryKeys) {
    this.#index = index;
    this.#genesis = genesis;
    this.#founder = genesis.message.origin;
    this.#recoveryKeys = recoveryKeys;
  }

  run(): WalkResult {
    const { id, origin, body } = this.#genesis.message;
    if (body.kind === "genesis") this.#admitWithSuccessors(admissionOf(origin, id, origin, { rank: 0, id }, body));
    for (let row = this.#candidates.next(); row !== undefined; row = this.#candidates.next()) {
      const admit = row.message.body;
      if (admit.kind !== "admit" || this.#admitted.has(admit.key) || this.#recoveryKeys.has(admit.key)) continue;
      const age = { rank: row.message.rank, id: row.message.id };
      this.#admitWithSuccessors(admissionOf(admit.key, row.message.id, row.message.origin, age, admit));
    }
    return {
      founder: this.#founder,
      recoveryKeys: this.#recoveryKeys,
      admitted: this.#admitted,
      supersededAdmits: this.#supersededAdmits,
    };
  }

  /** Admits a key, and right after it its successor, the successor of that, and so on. */
  #admitWithSuccessors(first: Admission): void {
    for (let next: Admission | undefined = first; next !== undefined;) {
      const admission: Admission = next;
      const removes = this.#countingRemovesOf(admission.key);
      const log = this.#index.ofAuthor(admission.key);
      const leave =
        log.find((row) => row.message.body.kind === "leave" && this.#isWithinCuts(row, admission, removes)) ?? null;
      const successor = this.#successorIn(leave, admission.key);
      const standing = this.#standingOf(removes, leave, successor);
      const unclaimed: AdmittedMember = {
        member: memberOf(admission, this.#admitted.size, standing),
        removes,
        leave,
      };
      const counting = log.filter((row) => ownRowCounts(row.message.id, unclaimed, this.#index));
      const claims = {
        patterns: patternsAfterClaims(admission.patterns, counting),
        rest: restAfterClaims(admission.rest, counting),
      };
      this.#admitted.set(admission.key, { member: { ...unclaimed.member, ...claims }, removes, leave });
      this.#addCandidates(counting);
      next =
        leave === null || successor === null
          ? undefined
          : { ...admission, key: successor, admittedBy: leave.message.id, sponsor: admission.key, ...claims };
    }
  }

  #isWithinCuts(row: SignedRow, admission: Admission, removes: readonly CountingRemove[]): boolean {
    return (
      row.message.id === admission.admittedBy || excludingRemove(row.message.id, removes, this.#index) === undefined
    );
  }

  /**
   * The counting REMOVEs of this key, in row order. Only older keys and the recovery key can remove it. Otherwise a
   * thief with the key of the newest bolt could answer its removal by removing all others, and no clock could prove
   * who was first.
   */
  #countingRemovesOf(key: BoltId): CountingRemove[] {
    return this.#index.removesOf(key).flatMap((row) => {
      const { origin, id, body } = row.message;
      const author = this.#admitted.get(origin);
      const isOlder = author !== undefined && ownRowCounts(id, author, this.#index);
      if (!isOlder && !recoveryRowCounts(row, this.#recoveryKeys, this.#index)) return [];
      return [{ row, heads: (body as Remove).cut }];
    });
  }

  /** The successor that this LEAVE names; null when that key was admitted before or cannot take over. */
  #successorIn(leave: SignedRow | null, leaver: BoltId): BoltId | null {
    const body = leave?.message.body;
    if (body?.kind !== "leave" || body.successor === null) return null;
    const { key } = body.successor;
    return key === leaver || this.#recoveryKeys.has(key) || this.#admitted.has(key) ? null : key;
  }

  #standingOf(removes: readonly CountingRemove[], leave: SignedRow | null, successor: BoltId | null): MemberStanding {
    const removal = removes[0]?.row.message;
    if (removal !== undefined) return { status: "removed", row: removal.id, by: removal.origin };
    if (leave !== null) return { status: "left", row: leave.message.id, successor };
    return standingAfter(this.#memberCount++);
  }

  /**
   * Adds the ADMITs among these rows to the candidates. If two use one bearer invite for different keys, only the
   * first in row order is added. That happens when the minter is restored from a backup in which the invite was
   * unspent.
   */
  #addCandidates(counting: readonly SignedRow[]): void {
    const admitByMint = new Map<RowId, SignedRow>();
    for (const row of counting) {
      const { body } = row.message;
      if (body.kind !== "admit" || !isAuthorized(row, body, this.#index)) continue;
      const earlier = admitByMint.get(body.mint)?.message;
      if (earlier === undefined) admitByMint.set(body.mint, row);
      if (earlier === undefined || (earlier.body as Admit).key === body.key) this.#candidates.add(row);
      else this.#supersededAdmits.set(row.message.id, earlier.id);
    }
  }
}

/** A binary heap of the ADMITs that admitted keys have written; `next` returns the first in row order. */
class Candidates {
  readonly #heap: SignedRow[] = [];

  add(row: SignedRow): void {
    const heap = this.#heap;
    let at = heap.push(row) - 1;
    while (at > 0) {
      const parent = (at - 1) >> 1;
      const above = required(heap[parent], "a heap entry has no parent");
      if (compareSignedRows(above, row) <= 0) break;
      heap[at] = above;
      at = parent;
    }
    heap[at] = row;
  }

  next(): SignedRow | undefined {
    const first = this.#heap[0];
    const last = this.#heap.pop();
    if (last !== undefined && this.#heap.length > 0) this.#sink(last);
    return first;
  }

  #sink(row: SignedRow): void {
    const heap = this.#heap;
    let at = 0;
    for (;;) {
      const left = heap[2 * at + 1];
      const right = heap[2 * at + 2];
      if (left === undefined) break;
      const isRight = right !== undefined && compareSignedRows(right, left) < 0;
      const least = isRight ? right : left;
      if (compareSignedRows(row, least) <= 0) break;
      heap[at] = least;
      at = 2 * at + (isRight ? 2 : 1);
    }
    heap[at] = row;
  }
}

function admissionOf(key: BoltId, admittedBy: RowId, sponsor: BoltId, age: Age, claimed: MemberDetails): Admission {
  const patterns = claimed.patterns.map((pattern) => ({ pattern, age }));
  return { key, admittedBy, sponsor, age, name: claimed.name, patterns, rest: null, addresses: claimed.addresses };
}

function memberOf(admission: Admission, order: number, standing: Member["standing"]): Member {
  const { key, admittedBy, sponsor, age, name, patterns, rest, addresses } = admission;
  return { id: key, order, name, admittedBy, sponsor, age, patterns, rest, addresses, standing };
}

/**
 * The patterns after these CLAIMs: a pattern kept from before keeps its age, a new one is as old as its CLAIM. The
 * older claim wins a hostname, so a bolt that adds `db*` to its `web*` must not lose `web*` to a later claimant by
 * that.
 */
function patternsAfterClaims(
  before: readonly ClaimedPattern[],
  counting: readonly SignedRow[],
): readonly ClaimedPattern[] {
  let patterns = before;
  for (const { message } of counting) {
    if (message.body.kind !== "claim") continue;
    const held = new Map(patterns.map((claimed) => [claimed.pattern, claimed]));
    const age = { rank: message.rank, id: message.id };
    patterns = message.body.patterns.map((pattern) => held.get(pattern) ?? { pattern, age });
  }
  return patterns;
}

/** The age of the claim to the rest after these rows. Like a pattern, it keeps its age while it is kept. */
function restAfterClaims(before: Age | null, counting: readonly SignedRow[]): Age | null {
  let age = before;
  for (const { message } of counting) {
    if (message.body.kind === "rest") age = message.body.takes ? (age ?? { rank: message.rank, id: message.id }) : null;
  }
  return age;
}
