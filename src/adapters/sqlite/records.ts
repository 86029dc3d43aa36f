/**
 * Converts between what the core stores (rows, profiles, envoys, runs and so on) and the columns of the database.
 *
 * To write, `plainOf` turns a write into plain values that can be sent to the database's thread, and there a function
 * such as `rowColumns` lists them for the SQL statement and adds a checksum. To read, a function such as `readRow`
 * checks that checksum, and `savedOf` decodes the plain values for the core.
 */
import { createHash } from "node:crypto";
import { decodeHealth, encodeHealth, encodeRun, statuses } from "../../core/fleet-model/run-codec.ts";
import { statusOfRun } from "../../core/fleet-model/run.ts";
import { assertNever, invariant } from "../../core/kernel/assert.ts";
import { Malformed } from "../../core/kernel/bytes.ts";
import { fromHex, toHex } from "../../core/kernel/hex.ts";
import { boltIdOf, envoyIdOf, idBytes } from "../../core/kernel/id.ts";
import {
  envoySettings,
  type LoadPage,
  type SavedState,
  type StoredRun,
  type Write,
} from "../../core/protocol/durable.ts";
import type { SignedProfile } from "../../core/roster/profile.ts";
import type { SignedRow } from "../../core/roster/row.ts";
import { decodeEnvoy, encodeEnvoy } from "../../core/wire/envoy-record.ts";
import { judgedTexts, trustProfile, trustRow } from "../../core/wire/rows.ts";
import type { Verifier } from "../../core/wire/signatures.ts";
import type { Value } from "./connection.ts";
import type {
  PlainEnvoy,
  PlainEvidence,
  PlainHealth,
  PlainHighWater,
  PlainPolicy,
  PlainPresence,
  PlainProfile,
  PlainRow,
  PlainRun,
  PlainSetting,
  PlainWrite,
  StoredRecords,
} from "./messages.ts";
import { Columns, DamagedRecord, withChecksum } from "./columns.ts";
import { plainFleetCopy, savedFleetCopy } from "./fleet-copies.ts";

/** Columns to bind, in the order of the statement, the checksum last. */
export function rowColumns(row: PlainRow): readonly Value[] {
  return withChecksum("log_row", [row.id, row.payload, row.signature, row.judged]);
}

export function profileColumns(profile: PlainProfile): readonly Value[] {
  const { origin, genesis, term, incarnation, seq, payload, signature } = profile;
  const hash = createHash("sha256").update(payload).digest();
  return withChecksum("profile", [origin, genesis, term, incarnation, seq, hash, payload, signature]);
}

export function highWaterColumns({ author, incarnation, number }: PlainHighWater): readonly Value[] {
  return withChecksum("high_water", [author, incarnation, number]);
}

export function settingColumns({ name, value }: PlainSetting): readonly Value[] {
  return withChecksum("setting", [name, value]);
}

export function envoyColumns({ key, payload }: PlainEnvoy): readonly Value[] {
  return withChecksum("envoy", [key, payload]);
}

export function healthColumns({ key, payload }: PlainHealth): readonly Value[] {
  return withChecksum("health", [key, payload]);
}

export function presenceColumns({ key, seenMs, cadenceMs, marks }: PlainPresence): readonly Value[] {
  return withChecksum("presence", [key, seenMs, cadenceMs, marks]);
}

export function runColumns({ envoy, number, startedMs, heldMs, status, payload }: PlainRun): readonly Value[] {
  return withChecksum("run", [envoy, number, startedMs, heldMs, status, payload]);
}

export function policyColumns({ digest, payload }: PlainPolicy): readonly Value[] {
  return withChecksum("policy", [digest, payload]);
}

export function evidenceColumns({ about, wallMs, text }: PlainEvidence): readonly Value[] {
  return withChecksum("evidence", [about, wallMs, text]);
}

/** The record in this result row. Throws `DamagedRecord` naming it when its checksum is wrong. */
export function readRow(found: unknown): PlainRow {
  const columns = new Columns("log_row", found);
  const { bytes, text } = columns;
  const row = { id: bytes("id"), payload: bytes("payload"), signature: bytes("signature"), judged: text("judged") };
  columns.check(rowColumns(row));
  return row;
}

export function readProfile(found: unknown): PlainProfile {
  const columns = new Columns("profile", found);
  const { bytes, whole } = columns;
  const profile = {
    origin: bytes("origin"),
    genesis: bytes("genesis"),
    term: whole("term"),
    incarnation: whole("incarnation"),
    seq: whole("seq"),
    payload: bytes("payload"),
    signature: bytes("signature"),
  };
  columns.check(profileColumns(profile), bytes("hash"));
  return profile;
}

export function readHighWater(found: unknown): PlainHighWater {
  const columns = new Columns("high_water", found);
  const { bytes, whole } = columns;
  const mark = { author: bytes("author"), incarnation: whole("incarnation"), number: whole("number") };
  columns.check(highWaterColumns(mark));
  return mark;
}

export function readSetting(found: unknown): PlainSetting {
  const columns = new Columns("setting", found);
  columns.check(withChecksum("setting", [columns.bytes("name"), columns.bytes("value")]));
  return { name: columns.text("name"), value: columns.text("value") };
}

export function readEnvoy(found: unknown): PlainEnvoy {
  const columns = new Columns("envoy", found);
  const envoy = { key: columns.bytes("key"), payload: columns.bytes("payload") };
  columns.check(envoyColumns(envoy));
  return envoy;
}

export function readHealth(found: unknown): PlainHealth {
  const columns = new Columns("health", found);
  const health = { key: columns.bytes("key"), payload: columns.bytes("payload") };
  columns.check(healthColumns(health));
  return health;
}

export function readPresence(found: unknown): PlainPresence {
  const columns = new Columns("presence", found);
  const { bytes, whole } = columns;
  const ms = { seenMs: whole("seen_ms"), cadenceMs: whole("cadence_ms") };
  const presence = { key: bytes("key"), ...ms, marks: whole("marks") };
  columns.check(presenceColumns(presence));
  return presence;
}

export function readRun(found: unknown): PlainRun {
  const columns = new Columns("run", found);
  const { bytes, whole } = columns;
  const run = {
    startedMs: whole("started_ms"),
    heldMs: whole("held_ms"),
    envoy: bytes("envoy"),
    number: whole("number"),
    status: whole("status"),
    payload: bytes("payload"),
  };
  columns.check(runColumns(run));
  return run;
}

export function readPolicy(found: unknown): PlainPolicy {
  const columns = new Columns("policy", found);
  const policy = { digest: columns.bytes("digest"), payload: columns.bytes("payload") };
  columns.check(policyColumns(policy));
  return policy;
}

/** A part of a policy; null when no policy with the digest is stored. */
export function readPolicyPart(found: unknown): { readonly bytes: Uint8Array; readonly length: number } | null {
  if (found === undefined) return null;
  const columns = new Columns("policy", found);
  return { bytes: columns.bytes("part"), length: columns.whole("length") };
}

export function readEvidence(found: unknown): PlainEvidence {
  const columns = new Columns("evidence", found);
  const evidence = { about: columns.bytes("about"), wallMs: columns.whole("wall_ms"), text: columns.text("text") };
  columns.check(evidenceColumns(evidence));
  return evidence;
}

/** A write in columns. The signed bytes are stored as they are, so that a restarted server relays the same ones. */
export function plainOf(write: Write): PlainWrite {
  switch (write.type) {
    case "row": {
      const { message } = write.row;
      return { type: "row", id: idBytes(message.id), ...signedOf(write.row), judged: judgedTexts[message.body.kind] };
    }
    case "profile": {
      const { origin, genesis, term, incarnation, seq } = write.profile.message;
      const stamp = { term, incarnation, seq };
      return {
        type: "profile",
        origin: idBytes(origin),
        genesis: idBytes(genesis),
        ...stamp,
        ...signedOf(write.profile),
      };
    }
    case "reset":
    case "journal":
    case "log":
      return write;
    case "fleet-copy":
      return plainFleetCopy(write);
    case "high-water": {
      const { author, incarnation, number } = write;
      return { type: "high-water", author: idBytes(author), incarnation: whole(incarnation), number: whole(number) };
    }
    case "setting":
      return { type: "setting", name: write.name, value: write.value };
    case "envoy":
      return { type: "envoy", key: idBytes(write.record.envoy), payload: encodeEnvoy(write) };
    case "forget":
      return { type: "forget", key: idBytes(write.envoy), settings: Object.values(envoySettings(write.envoy)) };
    case "run":
      return { type: "run", run: plainRun(write), health: encodeHealth(write.health), forgetMs: whole(write.forgetMs) };
    case "past-run":
      return { type: "past-run", run: plainRun(write) };
    case "health":
      return { type: "health", key: idBytes(write.envoy), payload: encodeHealth(write.health) };
    case "presence": {
      const { seenMs, cadenceMs, isOffline, isPushed, hasSignedOff = false } = write.presence;
      const marks = (isOffline ? offlineFlag : 0) + (isPushed ? pushedFlag : 0) + (hasSignedOff ? signedOffFlag : 0);
      return { type: "presence", key: idBytes(write.envoy), seenMs: whole(seenMs), cadenceMs: whole(cadenceMs), marks };
    }
    case "policy": {
      const digest = fromHex(write.digest);
      return write.bytes === null
        ? { type: "no-policy", digest }
        : { type: "policy", digest, payload: own(write.bytes) };
    }
    case "evidence":
      return { type: "evidence", about: idBytes(write.about), wallMs: whole(write.wallMs), text: write.text };
    default:
      return assertNever(write);
  }
}

const offlineFlag = 1;
const pushedFlag = 2;
const signedOffFlag = 4;

function plainRun({ envoy, run, heldMs }: StoredRun): PlainRun {
  return {
    envoy: idBytes(envoy),
    number: whole(run.number),
    startedMs: whole(run.startedMs),
    heldMs: whole(heldMs),
    status: statuses.indexOf(statusOfRun(run)),
    payload: encodeRun(run),
  };
}

/** The state that a start loads. Throws `DamagedRecord` when a record does not match its key. */
export function savedOf(contents: StoredRecords, verifier: Verifier): SavedState {
  return {
    ...(contents.log === undefined ? {} : { log: contents.log }),
    ...(contents.removalPages === undefined ? {} : { removalPages: contents.removalPages }),
    rows: contents.rows.map((row) => rowOf(row, verifier)),
    profiles: contents.profiles.map(profileOf),
    highWater: contents.marks.map(({ author, incarnation, number }) => ({
      author: boltIdOf(author),
      incarnation,
      number,
    })),
    settings: new Map(contents.settings.map(({ name, value }) => [name, value])),
    envoys: contents.envoys.map(envoyOf),
    fleetCopies: contents.fleetCopies.map(savedFleetCopy),
    health: contents.health.map(healthOf),
    presence: contents.presence.map(({ key, seenMs, cadenceMs, marks }) => {
      const isOffline = (marks & offlineFlag) !== 0;
      const presence = { seenMs, cadenceMs, isOffline, isPushed: (marks & pushedFlag) !== 0 };
      const hasSignedOff = (marks & signedOffFlag) !== 0;
      return { envoy: envoyIdOf(key), presence: hasSignedOff ? { ...presence, hasSignedOff } : presence };
    }),
    policies: contents.policies.map(({ digest, payload }) => ({ digest: toHex(digest), bytes: payload })),
  };
}

/** A page of evidence. */
export function pageOf(evidence: readonly PlainEvidence[]): Extract<LoadPage, { type: "evidence" }> {
  return {
    type: "evidence",
    evidence: evidence.map(({ about, wallMs, text }) => ({ about: boltIdOf(about), wallMs, text })),
  };
}

function rowOf({ id, payload, signature, judged }: PlainRow, verifier: Verifier): SignedRow {
  const row = trustRow({ payload, signature }, judged, verifier);
  const name = toHex(id);
  if (row instanceof Malformed) throw new DamagedRecord(`row ${name} cannot be read: ${row.message}`);
  if (row.message.id !== name) throw new DamagedRecord(`row ${name} holds row ${row.message.id}`);
  return row;
}

function profileOf({ origin, payload, signature }: StoredRecords["profiles"][number]): SignedProfile {
  const profile = trustProfile({ payload, signature });
  const name = toHex(origin);
  if (profile instanceof Malformed)
    throw new DamagedRecord(`the profile of ${name} cannot be read: ${profile.message}`);
  if (profile.message.origin !== name) throw new DamagedRecord(`the profile of ${name} is another bolt's`);
  return profile;
}

function envoyOf({ key, payload }: StoredRecords["envoys"][number]): SavedState["envoys"][number] {
  const envoy = decodeEnvoy(payload);
  const name = toHex(key);
  if (envoy instanceof Malformed)
    throw new DamagedRecord(`the record of envoy ${name} cannot be read: ${envoy.message}`);
  if (envoy.record.envoy !== name) throw new DamagedRecord(`the record of envoy ${name} is another's`);
  return envoy;
}

function healthOf({ key, payload }: StoredRecords["health"][number]): SavedState["health"][number] {
  const health = decodeHealth(payload);
  if (health instanceof Malformed) throw new DamagedRecord(`what is known of envoy ${toHex(key)} cannot be read`);
  return { envoy: envoyIdOf(key), health };
}

/** Copies views on larger buffers, because `postMessage` would copy the whole buffer. */
function signedOf({ bytes, signature }: { bytes: Uint8Array; signature: Uint8Array }): {
  payload: Uint8Array;
  signature: Uint8Array;
} {
  return { payload: own(bytes), signature: own(signature) };
}

function own(bytes: Uint8Array): Uint8Array {
  return bytes.byteLength === bytes.buffer.byteLength ? bytes : bytes.slice();
}

function whole(value: number): number {
  invariant(Number.isSafeInteger(value), `not a whole number: ${value}`);
  return value;
}
