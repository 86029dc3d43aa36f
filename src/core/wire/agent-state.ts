/**
 * Encodes the two state files of an agent: its enrollment, and its work (policy and runs). The agent reads only its own
 * checksummed files, so signatures are not checked again.
 */
import { decoding, Malformed, readOrThrow, Reader, Writer } from "../kernel/bytes.ts";
import { decodeRun, encodeRun } from "../fleet-model/run-codec.ts";
import { runLimits, type Run } from "../fleet-model/run.ts";
import type { SavedEnrollment, HeldPolicy, SavedWork } from "../agent/machine.ts";
import { queueMax } from "../agent/work.ts";
import { catalogFingerprint } from "../policy/live.ts";
import { policyLimits } from "../policy/policy.ts";
import { trustAssignment, trustFallback, trustReceipt } from "./statements.ts";
import type { SignedBytes } from "./rows.ts";

/** The largest sizes of the two files. */
export const enrollmentBytesMax = 32_768;
export const workBytesMax: number = policyLimits.catalogBytes + (queueMax + 2) * runLimits.bytes;
const version = 1;
const payloadBytes = 16_384;

export function encodeEnrollment({ assignment, receipt, fallback, isRemoved }: SavedEnrollment): Uint8Array {
  const writer = new Writer().byte(version);
  writeSigned(writeSigned(writer, assignment), receipt);
  if (fallback === null) writer.byte(0);
  else writeSigned(writer.byte(1), fallback);
  if (isRemoved) writer.byte(1);
  return writer.finish();
}

/** Never throws. */
export function decodeEnrollment(bytes: Uint8Array): SavedEnrollment | Malformed {
  return decoding(() => {
    const reader = readerAfterVersion(bytes);
    const assignment = readOrThrow(trustAssignment(readSigned(reader)));
    const receipt = readOrThrow(trustReceipt(readSigned(reader)));
    const fallback = reader.flag() ? readOrThrow(trustFallback(readSigned(reader))) : null;
    // The flag is written only when it is set.
    const isRemoved = reader.left() > 0 && reader.flag();
    reader.end();
    return { assignment, receipt, fallback, isRemoved };
  });
}

export function encodeWork({ policy, queue, last }: SavedWork): Uint8Array {
  const writer = new Writer().byte(version).byte(policy === null ? 0 : 1);
  if (policy !== null) {
    writer.varint(policy.version).byte(policy.catalog === null ? 0 : 1);
    if (policy.catalog !== null) writer.blob(policy.catalog.bytes);
  }
  writer.list(queue, (to, run) => to.blob(encodeRun(run)));
  writer.byte(last === null ? 0 : 1);
  if (last !== null) writer.blob(encodeRun(last));
  return writer.finish();
}

/** Never throws. */
export function decodeWork(bytes: Uint8Array): SavedWork | Malformed {
  return decoding(() => {
    const reader = readerAfterVersion(bytes);
    const policy = reader.flag() ? readPolicy(reader) : null;
    const queue = reader.list(queueMax, readRun);
    const last = reader.flag() ? readRun(reader) : null;
    reader.end();
    return { policy, queue, last };
  });
}

function readPolicy(reader: Reader): HeldPolicy {
  const held = reader.varint();
  if (!reader.flag()) return { version: held, catalog: null };
  const bytes = reader.blob(policyLimits.catalogBytes);
  return { version: held, catalog: { bytes, fingerprint: catalogFingerprint(bytes) } };
}

function readRun(reader: Reader): Run {
  return readOrThrow(decodeRun(reader.blob(runLimits.bytes)));
}

function readerAfterVersion(bytes: Uint8Array): Reader {
  const reader = new Reader(bytes);
  if (reader.byte() !== version) throw new Malformed("a state of another version");
  return reader;
}

function writeSigned(writer: Writer, { bytes, signature }: { bytes: Uint8Array; signature: Uint8Array }): Writer {
  return writer.blob(bytes).fixed(signature);
}

function readSigned(reader: Reader): SignedBytes {
  return { payload: reader.blob(payloadBytes), signature: reader.fixed(64) };
}
