/**
 * The grounds of a removal are the membership rows that give its signer the right to it. A removed bolt is sent no
 * other rows, because its key may be stolen, so it cannot merge a removal whose ancestors it has missed. It checks the
 * grounds instead (GS-102, GS-103).
 *
 *   the signer is       its grounds are
 *   the founder         GENESIS
 *   an admitted bolt    its ADMIT, and the grounds of its sponsor
 *   a successor         the LEAVE that names it, and the grounds of the leaver
 *   a recovery key      GENESIS or its RECOVERY, the grounds of that row, and the exits of all bolts older than its author
 *
 * The check begins at the keys that the bolt's own roster trusts, and no row gives a key more than its signer had. So
 * whoever can forge grounds could also have signed the removal itself.
 */
import type { BoltId, RowId } from "../kernel/id.ts";
import { sorted } from "../kernel/collections.ts";
import { isWithinHeads } from "./ancestry.ts";
import { rowBytes } from "./exchange.ts";
import type { Roster } from "./roster.ts";
import { compareSignedRows } from "./row-index.ts";
import { compareRows, groundsLimits, type Body, type Remove, type Row, type SignedRow } from "./row.ts";
import type { Member, RosterView } from "./view.ts";

const membershipKinds: ReadonlySet<Body["kind"]> = new Set(["genesis", "admit", "leave", "remove", "recovery"]);

/** The rows from which a key has its right to remove others, in row order. */
export function groundsOf(signer: BoltId, roster: Roster): readonly SignedRow[] {
  const view = roster.view();
  const rows = new Set<SignedRow>();
  const signers = new Set([signer]);
  for (const key of signers) {
    const id = view.byId.get(key)?.admittedBy ?? view.recoveryKeys.get(key)?.since;
    const row = id === undefined ? undefined : roster.get(id);
    if (row === undefined) continue;
    const { body } = row.message;
    if (body.kind === "recovery") signers.add(body.former);
    for (const one of body.kind === "recovery" ? [row, ...exitsBefore(row.message, roster)] : [row]) {
      rows.add(one);
      signers.add(one.message.origin);
    }
  }
  return withinGroundsLimits(sorted(rows, compareSignedRows));
}

/** The rows by which the author of this row had become the oldest member. */
function exitsBefore({ origin, rank }: Row, roster: Roster): readonly SignedRow[] {
  const view = roster.view();
  return view.admitted.slice(0, view.byId.get(origin)?.order ?? 0).flatMap(({ id }) => {
    const leave = roster.ofAuthor(id).filter(({ message }) => message.body.kind === "leave");
    const exits = [...leave, ...roster.index.removesOf(id)];
    return exits.filter(({ message }) => message.rank < rank && view.counts(message.id));
  });
}

/** The grounds for a bolt whose admission this REMOVE has undone. They include the heads of its cut that may be shown. */
export function groundsWithCut({ origin, body }: Row, roster: Roster): readonly SignedRow[] {
  if (body.kind !== "remove") return [];
  const heads = body.cut.flatMap((id) => roster.get(id) ?? []);
  return withinGroundsLimits(sorted(new Set([...groundsOf(origin, roster), ...heads]), compareSignedRows));
}

/** The last membership rows of a list that fit the limits. A bolt is the least likely to lack the older ones. */
export function withinGroundsLimits(rows: readonly SignedRow[]): readonly SignedRow[] {
  const last = rows.filter(({ message }) => membershipKinds.has(message.body.kind)).slice(-groundsLimits.rows);
  let bytes = 0;
  return last.slice(last.findLastIndex((row) => (bytes += rowBytes(row)) > groundsLimits.bytes) + 1);
}

/** Whether the key may remove the member, by the roster and by further rows, which come in row order. */
export function mayRemove(key: BoltId, target: Member, grounds: readonly Row[], roster: Roster): boolean {
  const seniority = new Seniority(roster.view());
  // The roster has already judged the rows that it holds.
  for (const row of grounds) if (!roster.index.has(row.id)) seniority.follow(row);
  return seniority.of(key) < target.order;
}

const ofRecoveryKey = -1;

/** The keys that may give orders, each with a number like `Member.order`. A key may remove those with higher numbers. */
class Seniority {
  readonly #view: RosterView;
  /** A key that is out stays here with `Infinity`, so that no later row lets it in again. */
  readonly #keys = new Map<BoltId, number>();

  constructor(view: RosterView) {
    this.#view = view;
    for (const key of [...view.byId.keys(), ...view.orphans.keys(), ...view.recoveryKeys.keys()]) this.#end(key);
    for (const { id, order } of view.members) this.#keys.set(id, order);
    if (view.recoveryKey !== null) this.#keys.set(view.recoveryKey, ofRecoveryKey);
  }

  of(key: BoltId): number {
    return this.#keys.get(key) ?? Infinity;
  }

  follow(row: Row): void {
    const { origin, body } = row;
    const own = this.of(origin);
    if (own === Infinity || row.genesis !== this.#view.genesis) return;
    if (body.kind === "remove" && own < this.of(body.target)) this.#end(body.target);
    // A recovery key can do nothing but remove.
    if (own === ofRecoveryKey) return;
    if (body.kind === "leave") {
      this.#end(origin);
      if (body.successor !== null) this.#begin(body.successor.key, own);
    } else if (body.kind === "admit") {
      const younger = this.#view.admitted.find(({ age }) => compareRows(row, age) < 0);
      // The rank of a row that is not merged may be a lie, so a bolt never counts as older than its sponsor.
      this.#begin(body.key, Math.max(own, (younger?.order ?? this.#view.admitted.length) - 0.5));
    } else if (body.kind === "recovery" && this.of(body.former) === ofRecoveryKey && this.#isOldest(own)) {
      this.#end(body.former);
      this.#begin(body.key, ofRecoveryKey);
    }
  }

  #isOldest(own: number): boolean {
    return [...this.#keys.values()].every((other) => other === ofRecoveryKey || other >= own);
  }

  #begin(key: BoltId, seniority: number): void {
    if (!this.#keys.has(key)) this.#keys.set(key, seniority);
  }

  #end(key: BoltId): void {
    this.#keys.set(key, Infinity);
  }
}

/**
 * The sponsor of the member, or that sponsor's sponsor and so on, that this REMOVE takes out with a cut which leaves out
 * its admission of the next in that chain. Undefined if there is none, or if the rows at hand do not tell.
 */
export function sponsorCutOff(
  { target, cut }: Remove,
  member: Member,
  grounds: readonly Row[],
  roster: Roster,
): Member | undefined {
  const { byId } = roster.view();
  const seen = new Set<Member>();
  for (let admitted = member; !seen.has(admitted);) {
    seen.add(admitted);
    const sponsor = byId.get(admitted.sponsor) ?? admitted;
    if (sponsor !== admitted && sponsor.id === target)
      return cut.every((head) => leavesOut(head, admitted.admittedBy, grounds, roster)) ? sponsor : undefined;
    admitted = sponsor;
  }
  return undefined;
}

/** Whether the row is surely neither this head nor one of its ancestors by `prev`. */
function leavesOut(head: RowId, row: RowId, grounds: readonly Row[], roster: Roster): boolean {
  if (roster.index.has(head)) return !isWithinHeads(row, [head], roster.index);
  const shown = grounds.find(({ id }) => id === head);
  if (shown === undefined || shown.prev === null) return false;
  return shown.seq <= (roster.get(row)?.message.seq ?? 0) || leavesOut(shown.prev, row, grounds, roster);
}
