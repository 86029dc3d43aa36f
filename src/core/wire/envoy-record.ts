/**
 * The record of an envoy in a store, as bytes, with the assignment that its bolt signed last. A bolt reads only its
 * own checksummed disk, so signatures are not checked again.
 */
import { decodeWhole, Malformed, readOrThrow, Writer, type Reader } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { envoyIdOf, idBytes } from "../kernel/id.ts";
import type { Placement } from "../fleet-model/placement.ts";
import {
  earlierTokensMax,
  movedAgents,
  placedByAll,
  type EnvoyRecord,
  type EnvoyState,
  type Granted,
} from "../fleet-model/record.ts";
import { readHostname, readPlacement, writePlacement, type SignedAssignment } from "../fleet-model/statement.ts";
import type { SavedState } from "../protocol/durable.ts";
import type { SignedBytes } from "./rows.ts";
import { trustAssignment, trustReceipt } from "./statements.ts";

type SavedEnvoy = SavedState["envoys"][number];

const recordVersion = 1;
const signatureBytes = 64;
const payloadBytes = 4_096;
/** The states in the order of their codes. `replaced` means removed in favor of another key. */
const states = ["granted", "held", "moved", "removed", "replaced"] as const;
const grants: readonly Granted["how"][] = ["enrolled", "offered", "adopted", "followed"];

export function encodeEnvoy({ record, assignment }: SavedEnvoy): Uint8Array {
  const writer = new Writer().byte(recordVersion).fixed(idBytes(record.envoy)).text(record.hostname);
  writer.byte(placedByAll.indexOf(record.placedBy)).byte(states.indexOf(codeOf(record.state)));
  writeOptional(writer, record.token, (to, token) => to.fixed(fromHex(token)));
  writeState(writer, record.state);
  writeOptional(writer, assignment, writeSigned);
  // Only a renamed envoy has earlier tokens, so all other records keep the bytes of the first release.
  if (record.earlierTokens !== undefined) writer.list(record.earlierTokens, (to, token) => to.fixed(fromHex(token)));
  return writer.finish();
}

/** Never throws. */
export function decodeEnvoy(bytes: Uint8Array): SavedEnvoy | Malformed {
  return decodeWhole(bytes, (reader) => {
    if (reader.byte() !== recordVersion) throw new Malformed("an envoy record of another version");
    const envoy = envoyIdOf(reader.fixed(32));
    const hostname = readHostname(reader);
    const placedBy = reader.oneOf(placedByAll);
    const is = reader.oneOf(states);
    const token = readOptional(reader, (from) => toHex(from.fixed(32)));
    const record: EnvoyRecord = { envoy, hostname, placedBy, token, state: readState(is, reader) };
    const assignment = readOptional(reader, readAssignment);
    if (reader.left() === 0) return { record, assignment };
    const earlierTokens = reader.list(earlierTokensMax, (from) => toHex(from.fixed(32)));
    if (earlierTokens.length === 0) throw new Malformed("an empty list of tokens");
    return { record: { ...record, earlierTokens }, assignment };
  });
}

function codeOf(state: EnvoyState): (typeof states)[number] {
  return state.type === "removed" && state.kind === "replace" ? "replaced" : state.type;
}

function writeState(writer: Writer, state: EnvoyState): void {
  switch (state.type) {
    case "granted":
      writePlacement(writer.byte(grants.indexOf(state.how)), state.placement);
      return writeOptional(writer, state.base, writePlacement);
    case "held":
      return void writeSigned(writer, state.receipt);
    case "moved":
      return void writePlacement(writer.byte(movedAgents.indexOf(state.agent)), state.to);
    case "removed":
      return void writePlacement(writer, state.last);
  }
}

function readState(is: (typeof states)[number], reader: Reader): EnvoyState {
  switch (is) {
    case "granted": {
      const how = reader.oneOf(grants);
      const placement = readPlacement(reader);
      return { type: is, how, placement, base: readOptional<Placement>(reader, readPlacement) };
    }
    case "held":
      return { type: is, receipt: readOrThrow(trustReceipt(readSigned(reader))) };
    case "moved": {
      const agent = reader.oneOf(movedAgents);
      return { type: is, to: readPlacement(reader), agent };
    }
    case "removed":
      return { type: is, kind: "remove", last: readPlacement(reader) };
    case "replaced":
      return { type: "removed", kind: "replace", last: readPlacement(reader) };
  }
}

function readAssignment(reader: Reader): SignedAssignment {
  return readOrThrow(trustAssignment(readSigned(reader)));
}

function writeSigned(writer: Writer, { bytes, signature }: { bytes: Uint8Array; signature: Uint8Array }): Writer {
  return writer.blob(bytes).fixed(signature);
}

function readSigned(reader: Reader): SignedBytes {
  return { payload: reader.blob(payloadBytes), signature: reader.fixed(signatureBytes) };
}

export function writeOptional<T>(writer: Writer, value: T | null, write: (writer: Writer, value: T) => unknown): void {
  if (value === null) writer.byte(0);
  else write(writer.byte(1), value);
}

export function readOptional<T>(reader: Reader, read: (reader: Reader) => T): T | null {
  return reader.oneOf([false, true]) ? read(reader) : null;
}
