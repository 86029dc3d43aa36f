/**
 * Carries what is stored from one release to the other, as SQLite and the agent's files do: as bytes.
 *
 * A simulated disk holds each record as the object that its writer gave. A release that meets a record of the other
 * gets what its own decoder makes of the writer's bytes. The disk is not changed by that, so whatever it leaves unread
 * stays until it writes that record itself. Settings, policies, journals and the replication log are text or bytes
 * already, and marks and presence are columns of numbers.
 */
import { decodeRows, encodeRows } from "../../src/core/fleet-model/fleet-row.ts";
import { chunkRowsMax } from "../../src/core/fleet-model/fleet-tree.ts";
import { decodeHealth, decodeRun, encodeHealth, encodeRun } from "../../src/core/fleet-model/run-codec.ts";
import type { Health } from "../../src/core/fleet-model/run.ts";
import type { CopiesPort, Ports, StorePort } from "../../src/core/driver/ports.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import type { LoadPage, SavedState, ScanPage, StoredRun, Write } from "../../src/core/protocol/durable.ts";
import type { SavedFleetCopy } from "../../src/core/protocol/fleet.ts";
import type { SignedProfile } from "../../src/core/roster/profile.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import {
  decodeEnrollment,
  decodeGuard,
  decodeWork,
  encodeEnrollment,
  encodeGuard,
  encodeWork,
} from "../../src/core/wire/agent-state.ts";
import { trustBeacon } from "../../src/core/wire/datagram.ts";
import { decodeEnvoy, encodeEnvoy } from "../../src/core/wire/envoy-record.ts";
import { judgedTexts, trustProfile, trustRow, type SignedBytes } from "../../src/core/wire/rows.ts";
import type { Verifier } from "../../src/core/wire/signatures.ts";
import type { AgentFiles } from "../world/build.ts";
import { fieldNotKept } from "../world/equality.ts";

/** The encodings of all that this build stores. The earlier release has them under the same names. */
export const ownFormats = {
  Malformed,
  judgedTexts,
  trustRow,
  trustProfile,
  trustBeacon,
  encodeEnvoy,
  decodeEnvoy,
  encodeHealth,
  decodeHealth,
  encodeRun,
  decodeRun,
  encodeRows,
  decodeRows,
  encodeEnrollment,
  decodeEnrollment,
  encodeWork,
  decodeWork,
  encodeGuard,
  decodeGuard,
};
export type Formats = typeof ownFormats;

export interface StorageParts {
  readonly own: Formats;
  readonly other: Formats;
  /** Whether the other release wrote the record that has this object. */
  isForeign(part: object): boolean;
  /** Whether `own` is of the earlier release. */
  readonly isOlder: boolean;
  readonly verifier: Verifier;
  /** Called for a record that cannot be read, which is then left out. A real program would refuse to start. */
  onUnreadable(what: string, why: string): void;
}

/** The objects by which the records of a write are recognized later. A page of runs copies all of a run but its counts. */
export function partsOf(write: Write): readonly object[] {
  if (write.type === "row") return [write.row];
  if (write.type === "profile") return [write.profile];
  if (write.type === "envoy") return [write.record];
  if (write.type === "health") return [write.health];
  if (write.type === "run") return [write.run.counts, write.health];
  if (write.type === "past-run") return [write.run.counts];
  if (write.type !== "fleet-copy" || write.head === null) return [];
  return [write.head.proof, ...write.added.map(({ rows }) => rows)];
}

/** The stored data as one release sees it. Each method for a single record gives a list of it, or an empty one. */
export class Storage {
  readonly #parts: StorageParts;

  constructor(parts: StorageParts) {
    this.#parts = parts;
  }

  database(saved: SavedState): SavedState {
    return {
      ...saved,
      rows: saved.rows.flatMap((row) => this.#row(row)),
      profiles: saved.profiles.flatMap((profile) => this.#profile(profile)),
      envoys: saved.envoys.flatMap((entry) => this.#envoy(entry)),
      health: saved.health.flatMap((one) => this.#health(one)),
      fleetCopies: saved.fleetCopies?.flatMap((copy) => this.#fleetCopy(copy)) ?? [],
    };
  }

  /** The files of an agent, which the other release has written. The stamp of a policy is text in a file of its own. */
  agentFiles({ saved, work }: AgentFiles): AgentFiles {
    const { other } = this.#parts;
    const { guard, mark } = work ?? {};
    const [enrollment = null] = saved
      ? this.#carry("an enrollment", (reader) => reader.decodeEnrollment(other.encodeEnrollment(saved)))
      : [];
    const [read = null] = work
      ? this.#carry("the work of an agent", (reader) => reader.decodeWork(other.encodeWork(work)))
      : [];
    const [kept] = guard ? this.#carry("a guard", (reader) => reader.decodeGuard(other.encodeGuard(guard))) : [];
    return {
      saved: enrollment,
      work: read && { ...read, ...(kept && { guard: kept }), ...(mark !== undefined && { mark }) },
    };
  }

  /** The ports with which this release loads from its database and its copies. `onWrites` sees all that it stores. */
  ports(ports: Ports, onWrites: (writes: readonly Write[]) => void): Ports {
    const store: StorePort = {
      commit: (writes, done) => {
        onWrites(writes);
        ports.store.commit(writes, done);
      },
      load: (query, done) => ports.store.load(query, (page) => done(this.#page(page))),
    };
    const { copies } = ports;
    if (copies === undefined) return { ...ports, store };
    const perform: CopiesPort["perform"] = (bolt, operation, done) => {
      if ("writes" in operation) onWrites(operation.writes);
      copies.perform(bolt, operation, (outcome) => {
        if (outcome.type === "loaded") done({ ...outcome, page: this.#page(outcome.page) });
        else if (outcome.type === "opened") done({ ...outcome, saved: outcome.saved && this.database(outcome.saved) });
        else done(outcome);
      });
    };
    return { ...ports, store, copies: { ...copies, perform } };
  }

  #page(page: LoadPage): LoadPage {
    if (page.type === "runs") return { ...page, runs: page.runs.flatMap((stored) => this.#run(stored)) };
    return page.type === "scan" ? { ...page, writes: page.writes.flatMap((write) => this.#scanned(write)) } : page;
  }

  #scanned(write: ScanPage["writes"][number]): ScanPage["writes"] {
    if (write.type === "row") return this.#row(write.row).map((row) => ({ ...write, row }));
    if (write.type === "profile") return this.#profile(write.profile).map((profile) => ({ ...write, profile }));
    if (write.type === "envoy") return this.#envoy(write).map((entry) => ({ ...write, ...entry }));
    if (write.type === "health") return this.#health(write);
    return write.type === "past-run" ? this.#run(write) : [write];
  }

  #row(row: SignedRow): SignedRow[] {
    const { own, other, verifier } = this.#parts;
    if (!this.#parts.isForeign(row)) return [row];
    return this.#read("a row", own.trustRow(bytesOf(row), other.judgedTexts[row.message.body.kind], verifier));
  }

  #profile(profile: SignedProfile): SignedProfile[] {
    if (!this.#parts.isForeign(profile)) return [profile];
    return this.#read("a profile", this.#parts.own.trustProfile(bytesOf(profile)));
  }

  #envoy(entry: SavedState["envoys"][number]): SavedState["envoys"] {
    const { other } = this.#parts;
    if (!this.#parts.isForeign(entry.record)) return [entry];
    return this.#carry("the record of an envoy", (reader) => reader.decodeEnvoy(other.encodeEnvoy(entry)));
  }

  #health<Holder extends { readonly health: Health }>(holder: Holder): Holder[] {
    const { other } = this.#parts;
    if (!this.#parts.isForeign(holder.health)) return [holder];
    const read = this.#carry("the health of an envoy", (reader) =>
      reader.decodeHealth(other.encodeHealth(holder.health)),
    );
    return read.map((health) => ({ ...holder, health }));
  }

  #run<Holder extends StoredRun>(holder: Holder): Holder[] {
    const { other } = this.#parts;
    if (!this.#parts.isForeign(holder.run.counts)) return [holder];
    return this.#carry("a run", (reader) => reader.decodeRun(other.encodeRun(holder.run))).map((run) => ({
      ...holder,
      run,
    }));
  }

  #fleetCopy({ proof, seenMs, chunks }: SavedFleetCopy): SavedFleetCopy[] {
    const { own, other } = this.#parts;
    const what = "the copy of a fleet";
    const read = chunks.flatMap((rows) =>
      this.#parts.isForeign(rows)
        ? this.#carry(what, (reader) => reader.decodeRows(other.encodeRows(rows), chunkRowsMax))
        : [rows],
    );
    const proofs = this.#parts.isForeign(proof)
      ? this.#read(what, own.trustBeacon(bytesOf(proof), proof.message.genesis))
      : [proof];
    return proofs.map((one) => ({ proof: one, seenMs, chunks: read }));
  }

  /** Both releases have to read the same from the bytes, apart from the fields that have been added since. */
  #carry<Value>(what: string, decode: (reader: Formats) => Value | Malformed): Value[] {
    const { own, other, isOlder } = this.#parts;
    const read = this.#read<Value>(what, decode(own));
    for (const value of read) {
      const field = isOlder ? fieldNotKept(value, decode(other)) : fieldNotKept(decode(other), value);
      if (field !== null) this.#parts.onUnreadable(what, `it finds another value in record${field}`);
    }
    return read;
  }

  #read<Value>(what: string, decoded: Value | Malformed): Value[] {
    if (!(decoded instanceof this.#parts.own.Malformed)) return [decoded];
    this.#parts.onUnreadable(what, decoded.message);
    return [];
  }
}

function bytesOf({ bytes, signature }: Pick<SignedRow, "bytes" | "signature">): SignedBytes {
  return { payload: bytes, signature };
}
