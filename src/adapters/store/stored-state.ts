/**
 * The state that results from a list of writes (ST-2, ST-4, ST-5), in memory. The memory store and the simulated disk
 * use it; tests compare the SQLite store with it.
 */
import { assertNever } from "../../core/kernel/assert.ts";
import type { BoltId, EnvoyId, RowId } from "../../core/kernel/id.ts";
import { settingPrefixes } from "../../core/kernel/stored-settings.ts";
import type { Health, Presence } from "../../core/fleet-model/run.ts";
import {
  envoySettings,
  type LoadPage,
  type LoadQuery,
  type SavedState,
  type Write,
} from "../../core/protocol/durable.ts";
import type { JournalRecord } from "../../core/protocol/journal.ts";
import { keptRecordOf } from "../../core/protocol/kept-journals.ts";
import { compareProfiles, type SignedProfile } from "../../core/roster/profile.ts";
import { loggedBytes, logPage, type LogEntry, type ScanQuery } from "../../core/protocol/copy.ts";
import { numberKey, savedWrites, selectScan, type KeyedWrites } from "./stored-scan.ts";
import type { SignedRow } from "../../core/roster/row.ts";
import { selectJournal } from "./stored-journal.ts";
import { StoredRuns } from "./stored-runs.ts";
import { StoredFiles } from "./stored-files.ts";
import type { FleetRow } from "../../core/fleet-model/fleet-row.ts";
import type { FleetCopyHead, FleetCopyWrite } from "../../core/protocol/fleet.ts";

/** How many pieces of evidence are kept; the oldest go. */
export const evidenceLimit = 1_000;

type Evidence = Extract<LoadPage, { type: "evidence" }>["evidence"][number];
type FleetCopy = FleetCopyHead & { readonly chunks: ReadonlyMap<string, readonly FleetRow[]> };
type HighWater = SavedState["highWater"][number];

export class StoredState {
  /** The file store beside it. */
  readonly files: StoredFiles = new StoredFiles();
  /** Whether a simulated fault has damaged it so that it cannot be opened or scanned. */
  isDamaged = false;
  readonly #rows = new Map<RowId, SignedRow>();
  readonly #profiles = new Map<BoltId, SignedProfile>();
  readonly #highWater = new Map<BoltId, HighWater>();
  readonly #settings = new Map<string, string>();
  /** The settings that a start does not load. */
  readonly #keptEntries = new Map<string, string>();
  readonly #envoys = new Map<EnvoyId, SavedState["envoys"][number]>();
  readonly #fleetCopies = new Map<BoltId, FleetCopy>();
  readonly #health = new Map<EnvoyId, Health>();
  readonly #presence = new Map<EnvoyId, Presence>();
  readonly #policies = new Map<string, Uint8Array>();
  readonly #evidence: Evidence[] = [];
  readonly #journal = new Map<number, JournalRecord>();
  #runs = new StoredRuns();
  #log: LogEntry[] = [];

  get runs(): StoredRuns {
    return this.#runs;
  }

  /** An independent copy; the records themselves are shared. */
  copy(): StoredState {
    const copy = new StoredState();
    for (const [id, row] of this.#rows) copy.#rows.set(id, row);
    for (const [origin, profile] of this.#profiles) copy.#profiles.set(origin, profile);
    for (const [author, mark] of this.#highWater) copy.#highWater.set(author, mark);
    for (const [name, value] of this.#settings) copy.#settings.set(name, value);
    for (const [name, value] of this.#keptEntries) copy.#keptEntries.set(name, value);
    for (const [envoy, existing] of this.#envoys) copy.#envoys.set(envoy, existing);
    for (const [author, fleet] of this.#fleetCopies) copy.#fleetCopies.set(author, fleet);
    for (const [envoy, health] of this.#health) copy.#health.set(envoy, health);
    for (const [envoy, presence] of this.#presence) copy.#presence.set(envoy, presence);
    for (const [digest, bytes] of this.#policies) copy.#policies.set(digest, bytes);
    for (const [digest, bytes] of this.files.held) copy.files.held.set(digest, bytes);
    copy.#evidence.push(...this.#evidence);
    for (const [seq, record] of this.#journal) copy.#journal.set(seq, record);
    copy.#runs = this.#runs.copy();
    copy.#log = [...this.#log];
    copy.isDamaged = this.isDamaged;
    return copy;
  }

  /** Applies a batch. */
  apply(batch: readonly Write[]): void {
    for (const write of batch) this.#put(write);
  }

  /** The state that a start loads; rows in the order in which they were first written. */
  saved(): SavedState {
    const last = this.#log.at(-1);
    return {
      ...(last === undefined ? {} : { log: { position: last.position, end: last.offset + loggedBytes(last) } }),
      rows: [...this.#rows.values()],
      profiles: [...this.#profiles.values()],
      highWater: [...this.#highWater.values()],
      settings: new Map(this.#settings),
      envoys: [...this.#envoys.values()],
      fleetCopies: [...this.#fleetCopies.values()].map((one) => ({ ...one, chunks: [...one.chunks.values()] })),
      health: [...this.#health].map(([envoy, health]) => ({ envoy, health })),
      presence: [...this.#presence].map(([envoy, presence]) => ({ envoy, presence })),
      policies: [...this.#policies].map(([digest, bytes]) => ({ digest, bytes })),
    };
  }

  /** Answers a query as the SQLite store would. Evidence comes oldest first, runs come newest first. */
  load(query: LoadQuery): LoadPage {
    if (query.type === "journal") {
      const { shelf: replica } = query;
      if (replica === undefined) return selectJournal(this.#journal.values(), query);
      const kept = [...this.#keptEntries.values()].flatMap((value) => keptRecordOf(value, replica) ?? []);
      return selectJournal(kept, query);
    }
    if (query.type === "runs") return this.#runs.load(query);
    if (query.type === "unused-names") return this.#runs.unusedNames(query);
    if (query.type === "scan") return this.isDamaged ? { type: "unreadable" } : this.#scan(query);
    if (query.type === "log") {
      const entries = this.#log.filter(({ position: { number } }) => number >= query.from && number <= query.to);
      return { type: "log", entries: logPage(entries) };
    }
    if (query.type === "policy") {
      const bytes = this.#policies.get(query.digest);
      if (bytes === undefined) return { type: "policy", bytes: null, length: 0 };
      return { type: "policy", bytes: bytes.slice(query.from, query.from + query.limit), length: bytes.length };
    }
    const { about, limit } = query;
    const wanted = about === null ? this.#evidence : this.#evidence.filter((item) => item.about === about);
    return { type: "evidence", evidence: limit < 1 ? [] : wanted.slice(-limit) };
  }

  #scan(query: ScanQuery): LoadPage {
    const { table } = query;
    if (table === "evidence")
      return { type: "scan", writes: this.#evidence.map((one) => ({ type: table, ...one })), next: null };
    if (table === "runs") return selectScan(this.#runs.heldSince(query.heldSinceMs), query);
    if (table !== "journal") {
      const saved = this.saved();
      const settings =
        table === "settings"
          ? new Map([...saved.settings, ...this.#keptEntries, ...this.#runs.lastNameSettings()])
          : saved.settings;
      return selectScan(savedWrites({ ...saved, settings })[table], query);
    }
    const all: KeyedWrites = [...this.#journal].map(([seq, record]) => [
      numberKey(seq),
      { type: table, record, forgetUpTo: 0 },
    ]);
    return selectScan(all, query);
  }

  #append({ entry, keepFrom }: Extract<Write, { type: "log" }>): void {
    this.#log.push(entry);
    const first = this.#log.findIndex(
      ({ position, offset }) => position.number >= keepFrom.number && offset >= keepFrom.offset,
    );
    this.#log.splice(0, first);
  }

  #put(write: Write): void {
    switch (write.type) {
      case "log":
        return this.#append(write);
      case "past-run":
        return this.#runs.put({ ...write, forgetMs: 0 });
      case "health":
        return void this.#health.set(write.envoy, write.health);
      case "row":
        this.#rows.set(write.row.message.id, write.row);
        return;
      case "profile":
        return this.#raiseProfile(write.profile);
      case "reset":
        this.#rows.clear();
        this.#profiles.clear();
        this.#fleetCopies.clear();
        return;
      case "fleet-copy":
        return this.#changeFleetCopy(write);
      case "high-water":
        return this.#raiseHighWater({ author: write.author, incarnation: write.incarnation, number: write.number });
      case "journal":
        this.#journal.set(write.record.seq, write.record);
        for (const seq of this.#journal.keys()) {
          if (seq > write.forgetUpTo) break;
          this.#journal.delete(seq);
        }
        return;
      case "setting":
        if (write.name.startsWith(settingPrefixes.lastName))
          return this.#runs.putLastName(write.name.slice(settingPrefixes.lastName.length), write.value);
        (write.name.startsWith(settingPrefixes.keptEntry) ? this.#keptEntries : this.#settings).set(
          write.name,
          write.value,
        );
        return;
      case "envoy":
        this.#envoys.set(write.record.envoy, { record: write.record, assignment: write.assignment });
        return;
      case "forget":
        return this.#forget(write.envoy);
      case "run":
        this.#runs.put(write);
        this.#health.set(write.envoy, write.health);
        return;
      case "presence":
        this.#presence.set(write.envoy, write.presence);
        return;
      case "policy":
        if (write.bytes === null) this.#policies.delete(write.digest);
        else this.#policies.set(write.digest, write.bytes);
        return;
      case "evidence":
        this.#evidence.push({ about: write.about, wallMs: write.wallMs, text: write.text });
        if (this.#evidence.length > evidenceLimit) this.#evidence.shift();
        return;
      default:
        assertNever(write);
    }
  }

  #forget(envoy: EnvoyId): void {
    for (const table of [this.#envoys, this.#health, this.#presence]) table.delete(envoy);
    for (const name of Object.values(envoySettings(envoy))) this.#settings.delete(name);
  }

  #changeFleetCopy({ author, head, added, dropped }: FleetCopyWrite): void {
    if (head === null) return void this.#fleetCopies.delete(author);
    const chunks = new Map(this.#fleetCopies.get(author)?.chunks);
    for (const digest of dropped) chunks.delete(digest);
    for (const { digest, rows } of added) chunks.set(digest, rows);
    this.#fleetCopies.set(author, { proof: head.proof, seenMs: head.seenMs, chunks });
  }

  /** Keeps the highest profile of each bolt. One from another spanner (another GENESIS) always replaces the old one. */
  #raiseProfile(profile: SignedProfile): void {
    const { origin, genesis } = profile.message;
    const existing = this.#profiles.get(origin);
    const isLower = existing?.message.genesis === genesis && compareProfiles(profile, existing) <= 0;
    if (!isLower) this.#profiles.set(origin, profile);
  }

  /** Keeps the highest (incarnation, number) of each bolt; a lower mark is ignored. */
  #raiseHighWater(mark: HighWater): void {
    const existing = this.#highWater.get(mark.author);
    const rise = existing === undefined ? 1 : mark.incarnation - existing.incarnation || mark.number - existing.number;
    if (rise > 0) this.#highWater.set(mark.author, mark);
  }
}
