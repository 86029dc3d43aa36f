/**
 * What a set of rows means, worked out slowly and from the beginning by the sentences of
 * docs/contributing/rules/VIEW.md: who is a member, which rows count, who is fenced, and which key is the recovery key.
 */
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";
import type { Body, Row, SignedRow } from "../../../src/core/roster/row.ts";

export type RowOf<Kind extends Body["kind"]> = Row & { readonly body: Extract<Body, { kind: Kind }> };

/** A pattern, and the place in row order of the row since which it has been claimed. */
export interface DatedPattern {
  readonly pattern: string;
  readonly age: number;
}

/** A key that was admitted at some time. */
export interface Seat {
  readonly id: BoltId;
  /** 0 for the oldest. */
  readonly order: number;
  readonly name: string;
  readonly admittedBy: RowId;
  readonly claims: readonly DatedPattern[];
  /** The place in row order since which it has taken the rest; null if it does not. */
  readonly restSince: number | null;
  readonly standing: "member" | "left" | "removed";
  /** The rank of the first row by which it left or was removed. */
  readonly goneRank: number;
  readonly successor: BoltId | null;
}

type Admission = Pick<Seat, "id" | "name" | "admittedBy" | "claims" | "restSince">;

/** The recovery keys, oldest first, each with the cut within which its rows count; null for the present one. */
type RecoveryKeys = ReadonlyMap<BoltId, readonly RowId[] | null>;

export class MemberList {
  /** In row order. */
  readonly rows: ReadonlyMap<RowId, Row>;
  /** Oldest first. */
  readonly seats = new Map<BoltId, Seat>();
  readonly members: readonly Seat[];
  readonly recoveryKeys: RecoveryKeys;
  /** The takeovers that stand (VI-20). */
  readonly takeovers: readonly RowOf<"takeover">[];
  readonly #ordered: readonly Row[];
  readonly #counting = new Set<RowId>();

  /** Null while the rows have no GENESIS, or several rows compete to replace one recovery key. */
  static of(rows: readonly SignedRow[]): MemberList | null {
    const ordered = rows.map(({ message }) => message).sort((a, b) => a.rank - b.rank || (a.id < b.id ? -1 : 1));
    const genesis = ordered[0]?.body;
    if (genesis?.kind !== "genesis") return null;
    for (let list = new MemberList(ordered, new Map([[genesis.recoveryKey, null]])); ;) {
      const [row, rival] = list.#replacements();
      if (rival !== undefined) return null;
      if (row === undefined) return list;
      list = list.#after(row, null);
    }
  }

  private constructor(ordered: readonly Row[], recoveryKeys: RecoveryKeys) {
    this.#ordered = ordered;
    this.rows = new Map(ordered.map((row) => [row.id, row]));
    this.recoveryKeys = recoveryKeys;
    for (const { id, origin } of ordered) {
      const cut = recoveryKeys.get(origin);
      if (cut === null || (cut !== undefined && this.isWithin(id, cut))) this.#counting.add(id);
    }
    for (const row of this.all("genesis")) this.#seat(this.#admissionBy(row, row.origin));
    for (let row = this.#nextAdmit(); row !== undefined; row = this.#nextAdmit())
      this.#seat(this.#admissionBy(row, row.body.key));
    this.members = [...this.seats.values()].filter(({ standing }) => standing === "member");
    const returns = this.counting("return");
    this.takeovers = this.counting("takeover").filter(
      ({ id, origin, body }) =>
        origin !== body.target && !returns.some((one) => one.origin === body.target && one.body.takeovers.includes(id)),
    );
  }

  all<Kind extends Body["kind"]>(kind: Kind): RowOf<Kind>[] {
    return this.#ordered.filter((row): row is RowOf<Kind> => row.body.kind === kind);
  }

  counting<Kind extends Body["kind"]>(kind: Kind): RowOf<Kind>[] {
    return this.all(kind).filter(({ id }) => this.counts(id));
  }

  counts(row: RowId): boolean {
    return this.#counting.has(row);
  }

  /** Whether the row is one of these, or comes before one of them in its log. */
  isWithin(row: RowId, heads: readonly RowId[]): boolean {
    return heads.some((head) => {
      let at: RowId | null = head;
      while (at !== null && at !== row) at = this.rows.get(at)?.prev ?? null;
      return at === row;
    });
  }

  isMember(bolt: BoltId): boolean {
    return this.seats.get(bolt)?.standing === "member";
  }

  /** Whether the key is removed, or would be as soon as it was admitted. */
  isKeptOut(key: BoltId): boolean {
    const seat = this.seats.get(key);
    return seat ? seat.standing === "removed" : this.counting("remove").some(({ body }) => body.target === key);
  }

  isFenced(bolt: BoltId): boolean {
    return this.takeovers.some(({ body }) => body.target === bolt);
  }

  recoveryKey(): BoltId | undefined {
    return [...this.recoveryKeys.keys()].at(-1);
  }

  /** The standby of a bolt, if the two name each other (SB-13). */
  standbyOf(bolt: BoltId): BoltId | null {
    const namings = this.counting("standby");
    const standby = namings.findLast(({ origin }) => origin === bolt)?.body.standby ?? null;
    const primaries = namings.findLast(({ origin }) => origin === standby)?.body.primaries ?? [];
    return standby !== null && this.isMember(standby) && primaries.includes(bolt) ? standby : null;
  }

  /** The last counting PIN of each pinned hostname, and the bolt that has the pin after all successions (VI-22). */
  pins(): Map<string, { readonly row: Row; readonly bolt: BoltId }> {
    const heirOf = (bolt: BoltId): BoltId => {
      const successor = this.seats.get(bolt)?.successor ?? null;
      return successor === null ? bolt : heirOf(successor);
    };
    const pins = new Map<string, { row: Row; bolt: BoltId }>();
    for (const row of this.counting("pin")) {
      if (row.body.bolt === null) pins.delete(row.body.hostname);
      else pins.set(row.body.hostname, { row, bolt: heirOf(row.body.bolt) });
    }
    return pins;
  }

  /** The bolts that an operator may mean by a key, a name, or the beginning of either. Members go first. */
  named(text: string): Seat[] {
    const wanted = text.toLowerCase();
    const isWhole = ({ id, name }: Seat): boolean => id === wanted || name === wanted;
    const begins = ({ id, name }: Seat): boolean => wanted !== "" && (id.startsWith(wanted) || name.startsWith(wanted));
    const found = [isWhole, begins].flatMap((fits) => [
      this.members.filter(fits),
      [...this.seats.values()].filter(fits),
    ]);
    return found.find(({ length }) => length > 0) ?? [];
  }

  /** Whether an ADMIT counts, is authorized, and is for the first key of its invite (VI-3, VI-4). */
  admits(row: RowOf<"admit">): boolean {
    const mint = this.rows.get(row.body.mint);
    if (!this.counts(row.id) || mint?.body.kind !== "mint") return false;
    const { bound } = mint.body;
    const { key, name, patterns } = row.body;
    if (bound !== null) return bound.key === key && bound.name === name && bound.patterns.join() === patterns.join();
    const isByMinter = (one: Row): boolean => one.origin === mint.origin && this.isWithin(mint.id, [one.id]);
    const first = this.counting("admit").find((one) => one.body.mint === mint.id && isByMinter(one));
    return isByMinter(row) && first?.body.key === key;
  }

  /** VI-1. */
  #nextAdmit(): RowOf<"admit"> | undefined {
    return this.all("admit").find((row) => this.#isNewKey(row.body.key) && this.admits(row));
  }

  #isNewKey(key: BoltId): boolean {
    return !this.seats.has(key) && !this.recoveryKeys.has(key);
  }

  #admissionBy(row: RowOf<"genesis" | "admit">, id: BoltId): Admission {
    const age = this.#ordered.indexOf(row);
    return {
      id,
      name: row.body.name,
      admittedBy: row.id,
      claims: row.body.patterns.map((pattern) => ({ pattern, age })),
      restSince: null,
    };
  }

  /** Seats a key, and then its successor. So far only rows of older bolts and of recovery keys count (VI-6). */
  #seat(admission: Admission): void {
    const { id, admittedBy } = admission;
    const removals = this.counting("remove").filter(({ body }) => body.target === id);
    const isKept = (row: Row): boolean =>
      row.origin === id && (row.id === admittedBy || removals.every(({ body }) => this.isWithin(row.id, body.cut)));
    const leave = this.all("leave").find(isKept);
    let { claims, restSince } = admission;
    for (const [age, row] of this.#ordered.entries()) {
      if (!isKept(row) || (leave !== undefined && row !== leave && this.isWithin(leave.id, [row.id]))) continue;
      this.#counting.add(row.id);
      if (row.body.kind === "rest") restSince = row.body.takes ? Math.min(restSince ?? age, age) : null;
      if (row.body.kind !== "claim") continue;
      const before = claims;
      claims = row.body.patterns.map((pattern) => before.find((one) => one.pattern === pattern) ?? { pattern, age });
    }
    const heir = leave?.body.successor?.key;
    const successor = heir !== undefined && heir !== id && this.#isNewKey(heir) ? heir : null;
    const standing = removals.length > 0 ? "removed" : leave === undefined ? "member" : "left";
    const goneRank = Math.min(removals[0]?.rank ?? Infinity, leave?.rank ?? Infinity);
    this.seats.set(id, { ...admission, order: this.seats.size, claims, restSince, standing, goneRank, successor });
    if (leave !== undefined && successor !== null)
      this.#seat({ id: successor, name: admission.name, admittedBy: leave.id, claims, restSince });
  }

  /** The rows that replace the present recovery key. Without its consent, its own later rows have a say (VI-25). */
  #replacements(): RowOf<"recovery">[] {
    return this.all("recovery").filter((row) => {
      const { former, key, consent } = row.body;
      if (former !== this.recoveryKey() || this.recoveryKeys.has(key)) return false;
      return (consent !== null || this.#isByOldest(row)) && this.#after(row, []).#isByOldest(row);
    });
  }

  /** VI-24. */
  #isByOldest({ id, origin, rank }: Row): boolean {
    return this.counts(id) && [...this.seats.values()].find(({ goneRank }) => goneRank >= rank)?.id === origin;
  }

  #after({ body }: RowOf<"recovery">, cut: readonly RowId[] | null): MemberList {
    return new MemberList(this.#ordered, new Map(this.recoveryKeys).set(body.former, body.cut).set(body.key, cut));
  }
}
