/**
 * The view once more, slow and obvious: every question is answered from the list of rows alone, by the sentences of
 * the protocol, with loops and recursion and without any index. Nothing of src/core/roster is called.
 */
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";
import type { Admit, Leave, Mint, Remove, ReplaceRecovery, Row } from "../../../src/core/roster/row.ts";
import type {
  Age,
  Alarm,
  RecoveryKeys,
  ClaimedPattern,
  Member,
  Orphan,
  PublishedPolicy,
  MemberStanding,
  Invite,
  UndoneRow,
} from "../../../src/core/roster/view.ts";

const seats = 1024;
/** So many replacements of one recovery key are tried. */
const tries = 8;

/** A row of the kind whose body is B. */
type RowOf<B> = Row & { readonly body: B };

/** The view of a set of rows, by the sentences of the protocol. */
export class ReferenceView {
  /** In row order. */
  readonly rows: readonly Row[];
  readonly founder: BoltId;
  readonly byId: ReadonlyMap<RowId, Row>;
  readonly recoveryKeys: RecoveryKeys;
  readonly recoveryKey: BoltId | undefined;
  /** Only older keys decide whether a row of a taken key counts, so the answer never changes. */
  readonly #counting = new Map<Row, boolean>();
  /** Keys in the order they are taken, each with the row that does it. */
  readonly #taken: { readonly key: BoltId; readonly by: Row }[] = [];

  /** `rows` hold one GENESIS and, of each row, all that it names. */
  static of(rows: readonly Row[]): ReferenceView {
    return new ReferenceView(rows).#withReplacements();
  }

  private constructor(rows: readonly Row[], recoveryKeys?: RecoveryKeys) {
    this.byId = new Map(rows.map((row) => [row.id, row]));
    this.rows = [...rows].sort(before);
    const genesis = this.rows[0];
    if (genesis?.body.kind !== "genesis") throw new Error("the first row is GENESIS");
    this.founder = genesis.origin;
    this.recoveryKeys =
      recoveryKeys ?? new Map([[genesis.body.recoveryKey, { since: genesis.id, cut: null, replacedBy: null }]]);
    this.recoveryKey = [...this.recoveryKeys.keys()].at(-1);
    this.#take(this.founder, genesis);
    for (;;) {
      const next = this.#standingAdmits().find((row) => this.#isFree(row.body.key));
      if (next === undefined) break;
      this.#take(next.body.key, next);
    }
  }

  taken(): Member[] {
    let seated = 0;
    return this.#taken.map(({ key, by }, order) => {
      const standing = this.#standing(key, seated);
      if (standing.status === "member") seated++;
      const origin = this.#origin(key);
      const said = origin.by.body;
      if (said.kind !== "genesis" && said.kind !== "admit") throw new Error("a line begins with GENESIS or ADMIT");
      return {
        id: key,
        order,
        name: said.name,
        admittedBy: by.id,
        sponsor: by.origin,
        age: ageOf(origin.by),
        patterns: this.#patterns(key),
        rest: this.#rest(key),
        addresses: said.addresses,
        standing,
      };
    });
  }

  /** Whether a row counts: its author was taken and nothing takes it away, or the recovery key wrote it. */
  counts(row: Row): boolean {
    const cut = this.recoveryKeys.get(row.origin)?.cut;
    if (cut !== undefined) return cut === null || this.#isWithin(row, cut);
    if (!this.#isTaken(row.origin)) return false;
    return this.#counting.getOrInsertComputed(row, () => this.#isKept(row));
  }

  #isKept(row: Row): boolean {
    if (this.#cutOff(row) !== undefined) return false;
    const leave = this.#leave(row.origin);
    return leave === undefined || !this.follows(row, leave);
  }

  /** (author, heads among its counting rows), authors in id order. */
  countingHeads(): [BoltId, RowId[]][] {
    const authors = [...new Set(this.rows.map((row) => row.origin))].sort();
    const heads = authors.map((author): [BoltId, RowId[]] => {
      const counting = this.rows.filter((row) => row.origin === author && this.counts(row));
      return [author, counting.filter((row) => !counting.some((later) => later.prev === row.id)).map((row) => row.id)];
    });
    return heads.filter(([, own]) => own.length > 0);
  }

  invites(): Invite[] {
    const standing = this.#standingAdmits();
    return this.rows.filter(isMint).map((mint) => {
      const admits = this.rows.filter(isAdmit).filter((row) => row.body.mint === mint.id);
      const revoke = this.rows.find((row) => {
        return (
          row.body.kind === "revoke" && row.body.mint === mint.id && row.origin === mint.origin && this.counts(row)
        );
      });
      return {
        mint: mint.id,
        minter: mint.origin,
        tokenKey: mint.body.tokenKey,
        incarnation: mint.incarnation,
        expiresMs: mint.body.expiresMs,
        mintedMs: mint.wallMs,
        bound: mint.body.bound,
        revoked: revoke?.id ?? null,
        admits: admits.map((row) => ({ key: row.body.key, row: row.id, counts: standing.includes(row) })),
      };
    });
  }

  /** Tokens that any ADMIT names, counting or not. */
  consumedTokens(): RowId[] {
    return this.rows
      .filter((mint) => isMint(mint) && this.rows.some((row) => admitOf(row)?.mint === mint.id))
      .map(idOf);
  }

  /** Keys that a row would have made members, and that are none. */
  orphans(): Orphan[] {
    const keys = new Set([...this.rows.filter(isAdmit).map((row) => row.body.key), ...this.rows.flatMap(heirsOf)]);
    return [...keys].sort().flatMap((id): Orphan[] => (this.#isFree(id) ? [this.#orphan(id)] : []));
  }

  /** Sorted by row. */
  undone(): UndoneRow[] {
    const orphans = this.orphans();
    const voided = this.#voidKeys(orphans);
    const undone = this.rows.flatMap((row): UndoneRow[] => {
      const winner = this.#lostTo(row);
      if (winner !== undefined) return [{ row: row.id, by: winner.id }];
      const replaced = this.recoveryKeys.get(row.origin)?.replacedBy ?? undefined;
      const ofKey = replaced ?? (isRemove(row) ? voided.get(row.origin) : undefined);
      if (ofKey !== undefined && !this.counts(row)) return [{ row: row.id, by: ofKey }];
      const kinds = ["admit", "claim", "rest", "mint", "remove", "leave", "takeover", "return", "pin", "policy"];
      if (!kinds.includes(row.body.kind)) return [];
      const by = this.#isTaken(row.origin) ? this.#cutOff(row)?.id : this.#orphanedBy(row.origin, orphans);
      return by === undefined ? [] : [{ row: row.id, by }];
    });
    return undone;
  }

  #orphanedBy(key: BoltId | undefined, orphans: readonly Orphan[]): RowId | undefined {
    const orphan = orphans.find(({ id }) => id === key);
    if (orphan === undefined) return undefined;
    const others = orphans.filter((other) => other !== orphan);
    return orphan.why.row ?? this.#orphanedBy(this.rows.find(({ id }) => id === orphan.admit)?.origin, others);
  }

  /** (bolt, TAKEOVERs of others against it that count and that no counting RETURN of its own names). */
  fenced(): [BoltId, RowId[]][] {
    const lifted = this.rows.flatMap((row) => {
      return row.body.kind === "return" && this.counts(row)
        ? row.body.takeovers.map((id) => `${row.origin} ${id}`)
        : [];
    });
    const targets = [...new Set(this.rows.flatMap(({ body }) => (body.kind === "takeover" ? [body.target] : [])))];
    return targets.sort().flatMap((target): [BoltId, RowId[]][] => {
      if (!this.#isTaken(target)) return [];
      const standing = this.rows.filter((row) => {
        const isAgainst = row.body.kind === "takeover" && row.body.target === target && row.origin !== target;
        return isAgainst && this.counts(row) && !lifted.includes(`${target} ${row.id}`);
      });
      return standing.length === 0 ? [] : [[target, standing.map(idOf)]];
    });
  }

  /** The counting POLICY rows of members, in row order. */
  policies(): PublishedPolicy[] {
    return this.rows.flatMap((row): PublishedPolicy[] => {
      const { id, origin, wallMs, body } = row;
      if (body.kind !== "policy" || !this.#isTaken(origin) || !this.counts(row)) return [];
      const { version, tree, comment } = body;
      return [{ row: id, author: origin, version, tree, comment, wallMs }];
    });
  }

  /** (hostname, bolt, row) of the last counting PIN of each hostname, where that names a bolt; by hostname. */
  pins(): [string, BoltId, RowId][] {
    const named = this.rows.flatMap(({ body }) => (body.kind === "pin" ? [body.hostname] : []));
    return [...new Set(named)].sort().flatMap((hostname): [string, BoltId, RowId][] => {
      const last = this.rows.findLast(
        (row) => row.body.kind === "pin" && row.body.hostname === hostname && this.counts(row),
      );
      return last?.body.kind !== "pin" || last.body.bolt === null ? [] : [[hostname, last.body.bolt, last.id]];
    });
  }

  /** Twins, then forks, of each author in id order. */
  alarms(): Alarm[] {
    const alarms: Alarm[] = [];
    for (const origin of [...new Set(this.rows.map((row) => row.origin))].sort()) {
      if (this.recoveryKeys.has(origin)) continue;
      const own = this.rows.filter((row) => row.origin === origin);
      const twinsOf = (row: Row): Row[] =>
        own.filter((other) => other.incarnation === row.incarnation && other.seq === row.seq);
      for (const row of own) {
        const rows = twinsOf(row);
        if (rows.length > 1 && rows[0] === row) alarms.push({ kind: "twin-rows", origin, rows: rows.map(idOf) });
      }
      const heads = own.filter((row) => !own.some((later) => later.prev === row.id));
      if (heads.length > 1) alarms.push({ kind: "fork", origin, heads: heads.map(idOf) });
    }
    return alarms;
  }

  // The recovery key (VI-24, VI-25).

  /** The view after every valid replacement. Consent goes first, then the older bolt, then row order. */
  #withReplacements(): ReferenceView {
    const rows = this.#replacementsOf(this.recoveryKey)
      .filter(({ body }) => body.key !== this.founder && !this.recoveryKeys.has(body.key))
      .filter((row) => row.body.consent !== null || this.#isByOldest(row));
    if (rows.length === 0) return this;
    const elders = new ReferenceView(this.rows, new Map()).#taken.map(({ key }) => key);
    const placeOf = ({ origin, body }: RowOf<ReplaceRecovery>): number =>
      (body.consent === null ? 2 * seats : 0) + [...elders, origin].indexOf(origin);
    const tried = rows.sort((a, b) => placeOf(a) - placeOf(b)).slice(0, tries);
    const valid = tried.find((row) => this.#after(row, []).#isByOldest(row));
    return valid === undefined ? this : this.#after(valid, null).#withReplacements();
  }

  #replacementsOf(key: BoltId | undefined): RowOf<ReplaceRecovery>[] {
    return this.rows.filter(
      (row): row is RowOf<ReplaceRecovery> => row.body.kind === "recovery" && row.body.former === key,
    );
  }

  #after({ id, body }: RowOf<ReplaceRecovery>, cut: readonly RowId[] | null): ReferenceView {
    const former = [...this.recoveryKeys].map(
      ([key, one]) => [key, key === body.former ? { ...one, cut: body.cut, replacedBy: id } : one] as const,
    );
    return new ReferenceView(this.rows, new Map(former).set(body.key, { since: id, cut, replacedBy: null }));
  }

  #isByOldest(row: Row): boolean {
    const wasGone = (key: BoltId): boolean =>
      [this.#leave(key), ...this.#removesAgainst(key)].some((exit) => exit !== undefined && exit.rank < row.rank);
    const elders = this.#taken.filter(({ key }) => this.#isOlder(key, row.origin));
    return this.#isTaken(row.origin) && this.counts(row) && elders.every(({ key }) => wasGone(key));
  }

  /** The keys that only replacements without effect name, each with the row to blame. */
  #voidKeys(orphans: readonly Orphan[]): Map<BoltId, RowId | undefined> {
    const blamed = new Map<BoltId, RowId | undefined>([...this.recoveryKeys.keys()].map((key) => [key, undefined]));
    for (const [former, inherited] of blamed) {
      for (const row of this.#replacementsOf(former)) {
        const { key } = row.body;
        if (blamed.has(key) || this.#isTaken(key) || orphans.some(({ id }) => id === key)) continue;
        const cut = this.#isTaken(row.origin) ? this.#cutOff(row) : undefined;
        blamed.set(key, inherited ?? cut?.id ?? this.recoveryKeys.get(former)?.replacedBy ?? row.id);
      }
    }
    return blamed;
  }

  // Taking.

  #take(key: BoltId, by: Row): void {
    this.#taken.push({ key, by });
    const leave = this.#leave(key);
    const heir = leave?.body.successor?.key;
    if (leave !== undefined && heir !== undefined && this.#isFree(heir)) this.#take(heir, leave);
  }

  #isTaken(key: BoltId): boolean {
    return this.#taken.some((one) => one.key === key);
  }

  #isFree(key: BoltId): boolean {
    return !this.#isTaken(key) && !this.recoveryKeys.has(key);
  }

  #isOlder(key: BoltId, than: BoltId): boolean {
    for (const one of this.#taken) {
      if (one.key === than) return false;
      if (one.key === key) return true;
    }
    return false;
  }

  // Removal: a cut is the row itself or what leads to it by prev.

  #removesAgainst(key: BoltId): RowOf<Remove>[] {
    return this.rows.filter(isRemove).filter((row) => {
      if (row.body.target !== key) return false;
      return (this.recoveryKeys.has(row.origin) || this.#isOlder(row.origin, key)) && this.counts(row);
    });
  }

  #isWithin(row: Row, cut: readonly RowId[]): boolean {
    return cut.some((head) => head === row.id || this.follows(this.row(head), row));
  }

  #cutOff(row: Row): RowOf<Remove> | undefined {
    if (row.body.kind === "genesis") return undefined;
    return this.#removesAgainst(row.origin).find((remove) => !this.#isWithin(row, remove.body.cut));
  }

  /** Whether `prev`, within one log, leads from the row to the earlier one. */
  follows(row: Row, earlier: Row): boolean {
    for (let at = this.prev(row); at !== undefined; at = this.prev(at)) if (at.id === earlier.id) return true;
    return false;
  }

  prev(row: Row): Row | undefined {
    const prev = row.prev === null ? undefined : this.byId.get(row.prev);
    return prev?.origin === row.origin ? prev : undefined;
  }

  row(id: RowId): Row {
    const row = this.byId.get(id);
    if (row === undefined) throw new Error(`no row ${id}`);
    return row;
  }

  // Admission.

  /** ADMITs that count, are authorized, and kept their invite; in row order. */
  #standingAdmits(): RowOf<Admit>[] {
    return this.#goodAdmits().filter((row, _at, good) => this.#lostTo(row, good) === undefined);
  }

  #goodAdmits(): RowOf<Admit>[] {
    return this.rows.filter(isAdmit).filter((row) => {
      return this.#isTaken(row.origin) && this.counts(row) && this.#isAuthorized(row);
    });
  }

  #isAuthorized(admit: RowOf<Admit>): boolean {
    const mint = this.row(admit.body.mint);
    if (!isMint(mint) || mint.body.tokenKey !== admit.body.tokenKey) return false;
    const { bound } = mint.body;
    if (bound === null) return this.follows(admit, mint);
    const asked = [admit.body.key, admit.body.name, admit.body.patterns];
    return JSON.stringify(asked) === JSON.stringify([bound.key, bound.name, bound.patterns]);
  }

  /** The ADMIT that took the invite of this one before it. */
  #lostTo(row: Row, good?: readonly RowOf<Admit>[]): Row | undefined {
    if (!isAdmit(row)) return undefined;
    const rivals = (good ?? this.#goodAdmits()).filter((other) => other.body.mint === row.body.mint);
    const [first] = rivals;
    return rivals.includes(row) && first !== undefined && first.body.key !== row.body.key ? first : undefined;
  }

  #orphan(id: BoltId): Orphan {
    const admits = this.rows.filter((row) => admitOf(row)?.key === id);
    const rows = admits.length > 0 ? admits : this.rows.filter((row) => heirsOf(row).includes(id));
    for (const row of rows) {
      const cut = this.#isTaken(row.origin) ? this.#cutOff(row) : undefined;
      if (cut !== undefined) return { id, admit: row.id, why: { because: "beyond-cut", row: cut.id } };
    }
    const told = rows.find((row) => this.#lostTo(row) !== undefined) ?? rows[0];
    if (told === undefined) throw new Error("some row names an orphan");
    return { id, admit: told.id, why: { because: "not-authorized", row: this.#lostTo(told)?.id ?? null } };
  }

  // Leaving and claiming.

  #leave(key: BoltId): RowOf<Leave> | undefined {
    return this.rows.filter(isLeave).find((row) => row.origin === key && this.#cutOff(row) === undefined);
  }

  #standing(key: BoltId, seated: number): MemberStanding {
    const [removal] = this.#removesAgainst(key);
    if (removal !== undefined) return { status: "removed", row: removal.id, by: removal.origin };
    const leave = this.#leave(key);
    if (leave !== undefined) {
      const heir = leave.body.successor?.key;
      const took = this.#taken.find((one) => one.key === heir)?.by === leave;
      return { status: "left", row: leave.id, successor: took ? (heir ?? null) : null };
    }
    return seated < seats ? { status: "member" } : { status: "orphaned", why: "over-cap" };
  }

  /** The key's admission, or that of the first of the line it succeeds. */
  #origin(key: BoltId): { readonly key: BoltId; readonly by: Row } {
    const one = this.#taken.find((other) => other.key === key);
    if (one === undefined) throw new Error(`${key} is not taken`);
    return one.by.body.kind === "leave" ? this.#origin(one.by.origin) : one;
  }

  /** The first REST that takes it, after the last one that gives it up, in the logs of this key and its forerunners. */
  #rest(key: BoltId): Age | null {
    const by = this.#taken.find((one) => one.key === key)?.by;
    const own = this.rows.filter((row) => row.origin === key && row.body.kind === "rest" && this.counts(row));
    const given = own.findLastIndex(({ body }) => body.kind === "rest" && !body.takes);
    const inherited = given === -1 && by?.body.kind === "leave" ? this.#rest(by.origin) : null;
    const first = own[given + 1];
    return inherited ?? (first === undefined ? null : ageOf(first));
  }

  #patterns(key: BoltId): ClaimedPattern[] {
    const by = this.#taken.find((one) => one.key === key)?.by;
    let patterns: ClaimedPattern[] = [];
    if (by?.body.kind === "leave") patterns = this.#patterns(by.origin);
    if (by?.body.kind === "genesis" || by?.body.kind === "admit") {
      for (const pattern of by.body.patterns) patterns.push({ pattern, age: ageOf(by) });
    }
    for (const row of this.rows) {
      if (row.origin !== key || row.body.kind !== "claim" || !this.counts(row)) continue;
      const held = patterns;
      patterns = row.body.patterns.map((pattern) => {
        return held.find((one) => one.pattern === pattern) ?? { pattern, age: ageOf(row) };
      });
    }
    return patterns;
  }
}

export function before(a: Age, b: Age): number {
  return a.rank === b.rank ? (a.id < b.id ? -1 : Number(a.id > b.id)) : a.rank - b.rank;
}

function ageOf({ rank, id }: Row): { rank: number; id: RowId } {
  return { rank, id };
}

function idOf(row: Row): RowId {
  return row.id;
}

function isMint(row: Row): row is RowOf<Mint> {
  return row.body.kind === "mint";
}

function isAdmit(row: Row): row is RowOf<Admit> {
  return row.body.kind === "admit";
}

function isRemove(row: Row): row is RowOf<Remove> {
  return row.body.kind === "remove";
}

function isLeave(row: Row): row is RowOf<Leave> {
  return row.body.kind === "leave";
}

function admitOf(row: Row): Admit | undefined {
  return isAdmit(row) ? row.body : undefined;
}

/** The successor named by a LEAVE. */
function heirsOf(row: Row): BoltId[] {
  return isLeave(row) && row.body.successor !== null ? [row.body.successor.key] : [];
}
