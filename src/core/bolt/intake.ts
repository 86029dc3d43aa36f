/**
 * Brings rows and profiles into the roster, always after they are on disk (BO-2, BO-5). Those of other bolts are stored
 * here; this bolt's own come back from the driver signed and stored. An early row, which names rows that have not
 * arrived yet, waits in memory and is stored together with the last of them.
 *
 *   add -> complete rows to disk, with early ones they complete -> stored -> merged -> the event `merged`
 *       -> early rows wait in memory
 */
import { invariant } from "../kernel/assert.ts";
import type { BoltId, RowId } from "../kernel/id.ts";
import { sorted } from "../kernel/collections.ts";
import type { Signed } from "../protocol/durable.ts";
import { rowError, type RowLookup } from "../roster/row-validation.ts";
import type { SignedProfile } from "../roster/profile.ts";
import type { MergeResult, Roster } from "../roster/roster.ts";
import { compareSignedRows } from "../roster/row-index.ts";
import type { SignedRow } from "../roster/row.ts";
import type { JournalWriter } from "./journal-writer.ts";
import type { NewRows, Outbox, PendingOperations } from "./pending.ts";
import type { ContextDependencies } from "./room-context.ts";
import type { SharedWorld } from "./world.ts";

/**
 * Once this many rows are on their way to a slow disk, further pushed rows are dropped. No caller waits for those, and
 * a later exchange fetches them.
 */
export const rowsPushedMax = 1_024;

export class Intake {
  readonly #world: SharedWorld;
  readonly #pending: PendingOperations;
  readonly #outbox: Outbox;
  readonly #journal: JournalWriter;
  readonly #beforeRows: ContextDependencies["beforeRows"];

  constructor(world: SharedWorld, { pending, outbox, journal, beforeRows }: ContextDependencies) {
    this.#world = world;
    this.#pending = pending;
    this.#outbox = outbox;
    this.#journal = journal;
    this.#beforeRows = beforeRows;
  }

  /**
   * Stores the new rows that are complete, and returns false when there is nothing to wait for. Batches complete in
   * order, so a caller whose rows are already on their way to disk is made to wait with an empty batch.
   */
  add(incoming: NewRows): boolean {
    const underWay = this.#pending.rowsUnderWay();
    const isAwaited = incoming.operation !== null;
    if (!isAwaited && underWay.size >= rowsPushedMax) return false;
    const news = sortNewRows(this.#world.roster, underWay, incoming);
    const { profiles } = news;
    const { ready, early } = this.#withinRate(news, incoming.from);
    if (early.length > 0) this.#keepWaiting(early);
    const isUnderWay = isAwaited && incoming.rows.some(({ message }) => underWay.has(message.id));
    if (ready.length + profiles.length === 0 && !isUnderWay) return false;
    const waiting = {
      type: "rows",
      operation: incoming.operation,
      from: incoming.from,
      resetsRoster: false,
      rows: ready,
      profiles,
    } as const;
    const rowWrites = ready.map((row) => ({ type: "row", row }) as const);
    const profileWrites = profiles.map((profile) => ({ type: "profile", profile }) as const);
    this.#beforeRows(ready);
    this.#journal.commit(waiting, [...rowWrites, ...profileWrites], []);
    return true;
  }

  /** The rows within the rate limits of their authors and of the bolt that handed them over (BO-12). */
  #withinRate(
    { ready, early }: { readonly ready: readonly SignedRow[]; readonly early: readonly SignedRow[] },
    from: BoltId | null,
  ): { readonly ready: readonly SignedRow[]; readonly early: readonly SignedRow[] } {
    const { self, now, rowRate } = this.#world;
    // Rows that this bolt's own operator ordered it to accept are not limited.
    if (from !== null && from === self) return { ready, early };
    return {
      ready: rowRate.charge(ready, from, now),
      early: early.filter(({ message }) => rowRate.mayAdd(message.origin, from, now)),
    };
  }

  /** Merges this bolt's own rows and profiles, which the driver has signed and stored. */
  ownStored(signed: readonly Signed[]): void {
    const rows = signed.filter((item) => item.type === "row").map(({ row }) => row);
    const profiles = signed.filter((item) => item.type === "profile").map(({ profile }) => profile);
    if (rows.length + profiles.length > 0) this.stored(rows, profiles);
    for (const row of rows) {
      if (row.message.origin === this.#world.self) this.#outbox.event({ type: "own-row", row });
    }
  }

  /** Merges rows and profiles that have reached the disk. */
  stored(rows: readonly SignedRow[], profiles: readonly SignedProfile[], from: BoltId | null = null): void {
    const { roster } = this.#world;
    // Rows may wait for these without being on disk: the rate limit has held them back, or a standby has passed this
    // bolt's own rows on before it heard `stored`. They have to be stored before they are merged.
    const waiting = rows.flatMap(({ message }) => roster.takeWaitingFor(message.id));
    const { merged, refused } = roster.merge(rows);
    const news = profiles.filter((profile) => roster.mergeProfile(profile));
    this.#noteRefused(refused);
    invariant(merged.length <= rows.length, "a row was merged that is not on disk");
    if (merged.length + news.length > 0) this.#outbox.event({ type: "merged", rows: merged, profiles: news, from });
    const followers = waiting.filter(({ message }) => roster.get(message.id) === undefined);
    if (followers.length > 0) this.#outbox.addRows({ rows: followers, profiles: [], operation: null, from: null });
  }

  #keepWaiting(early: readonly SignedRow[]): void {
    const { refused } = this.#world.roster.merge(early);
    this.#noteRefused(refused);
    const wanted = this.#world.roster.missingIds();
    if (wanted.length > 0) this.#outbox.event({ type: "missing-rows", rows: wanted });
  }

  #noteRefused(refused: MergeResult["refused"]): void {
    for (const { row, why } of refused) {
      this.#journal.note({ what: "row-refused", detail: `${row} ${why}` });
    }
  }
}

/**
 * Splits the rows of other bolts by whether they can be stored now, so that a peer cannot fill the disk with rows that
 * can never be merged (BO-5).
 *
 * `ready` has, in row order, the valid rows whose named rows are merged, on their way to disk (`underWay`) or in this
 * batch, and the waiting rows that these complete. `early` has the rows that must wait in memory, and invalid ones for
 * the roster to refuse. `profiles` has those that will be new once `ready` is merged.
 */
export function sortNewRows(
  roster: Roster,
  underWay: ReadonlyMap<RowId, SignedRow>,
  incoming: { readonly rows: readonly SignedRow[]; readonly profiles: readonly SignedProfile[] },
): { readonly ready: SignedRow[]; readonly early: SignedRow[]; readonly profiles: SignedProfile[] } {
  const upcoming = new UpcomingRoster(roster, underWay);
  const early: SignedRow[] = [];
  for (const row of sorted(incoming.rows, compareSignedRows)) {
    if (upcoming.has(row.message.id)) continue;
    if (rowError(row.message, upcoming) === null) upcoming.addWithWaiting(row);
    else early.push(row);
  }
  return { ready: upcoming.rows(), early, profiles: incoming.profiles.filter((profile) => upcoming.isNews(profile)) };
}

/** The roster as it will be once the ready rows are merged. */
class UpcomingRoster implements RowLookup {
  readonly #roster: Roster;
  readonly #underWay: ReadonlyMap<RowId, SignedRow>;
  readonly #rows = new Map<RowId, SignedRow>();
  /** Keys that these rows admit. */
  readonly #keys = new Set<BoltId>();
  #genesis: SignedRow | undefined;

  constructor(roster: Roster, underWay: ReadonlyMap<RowId, SignedRow>) {
    this.#roster = roster;
    this.#underWay = underWay;
    this.#genesis = roster.index.genesis();
    for (const row of underWay.values()) this.#learn(row);
  }

  /** Adds the row and the waiting rows that it completes. */
  addWithWaiting(first: SignedRow): void {
    const due = [first];
    for (let row = due.pop(); row !== undefined; row = due.pop()) {
      if (this.has(row.message.id) || rowError(row.message, this) !== null) continue;
      this.#rows.set(row.message.id, row);
      this.#learn(row);
      due.push(...this.#roster.waitingFor(row.message.id));
    }
  }

  rows(): SignedRow[] {
    return sorted(this.#rows.values(), compareSignedRows);
  }

  isNews(profile: SignedProfile): boolean {
    const { origin, genesis } = profile.message;
    const isOfNewKey = this.#keys.has(origin) && !this.#roster.index.knowsKey(origin);
    return isOfNewKey ? genesis === this.#genesis?.message.id : this.#roster.isNewProfile(profile);
  }

  genesis(): SignedRow | undefined {
    return this.#genesis;
  }

  get(id: RowId): SignedRow | undefined {
    return this.#rows.get(id) ?? this.#underWay.get(id) ?? this.#roster.get(id);
  }

  has(id: RowId): boolean {
    return this.get(id) !== undefined;
  }

  #learn(row: SignedRow): void {
    const { origin, body } = row.message;
    if (body.kind === "genesis") {
      this.#genesis ??= row;
      this.#keys.add(origin);
    } else if (body.kind === "admit") this.#keys.add(body.key);
    else if (body.kind === "leave" && body.successor !== null) this.#keys.add(body.successor.key);
  }
}
