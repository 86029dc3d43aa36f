/**
 * Encodes the state files of an agent: its enrollment, its work (policy and runs), its guard and its pauses. The agent
 * reads only its own checksummed files, so signatures are not checked again.
 */
import { decoding, Malformed, readOrThrow, Reader, Writer } from "../kernel/bytes.ts";
import { decodeRun, encodeRun } from "../fleet-model/run-codec.ts";
import { runLimits, type Run } from "../fleet-model/run.ts";
import { sickMax } from "../agent/guard.ts";
import {
  guardPhases,
  type HeldPolicy,
  type SavedEnrollment,
  type SavedGuard,
  type SavedWork,
} from "../agent/machine.ts";
import { queueMax } from "../agent/work.ts";
import { catalogFingerprint, type Catalog } from "../policy/live.ts";
import { policyLimits } from "../policy/policy.ts";
import { trustAssignment, trustFallback, trustReceipt } from "./statements.ts";
import type { SignedBytes } from "./rows.ts";
import type { SavedPauses } from "../agent/pauses.ts";
import { agentPausesMax } from "../fleet-model/pauses.ts";
import { readPause, writePause } from "../roster/pause-rows.ts";

/** The largest sizes of the files. A guard is smaller than the work. */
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

export function encodeGuard(guard: SavedGuard): Uint8Array {
  const { fingerprint, phase, before, since, silenceMs, unheardMs, trials, sickBefore, why, isSigned } = guard;
  const writer = new Writer().byte(version).text(fingerprint).byte(guardPhases.indexOf(phase));
  writer.varint(before.version).blob(before.catalog.bytes);
  writer.varint(since).varint(silenceMs).varint(unheardMs).varint(trials);
  writer.list(sickBefore, (to, id) => to.text(id));
  return writer.text(why).byte(Number(isSigned)).byte(Number(guard.isLate)).finish();
}

/** Never throws. Bytes after the known fields are for later releases. */
export function decodeGuard(bytes: Uint8Array): SavedGuard | Malformed {
  return decoding(() => {
    const reader = readerAfterVersion(bytes);
    return {
      fingerprint: reader.text(64),
      phase: reader.oneOf(guardPhases),
      before: { version: reader.varint(), catalog: readCatalog(reader) },
      since: reader.varint(),
      silenceMs: reader.varint(),
      unheardMs: reader.varint(),
      trials: reader.varint(),
      sickBefore: reader.list(sickMax, (from) => from.text(runLimits.idBytes)),
      why: reader.text(runLimits.detailBytes),
      isSigned: reader.flag(),
      isLate: reader.left() > 0 && reader.flag(),
    };
  });
}

export function encodePauses({ wallMs, pauses, isRunning }: SavedPauses): Uint8Array {
  return new Writer().byte(version).varint(wallMs).list(pauses, writePause).byte(Number(isRunning)).finish();
}

/** Never throws. Bytes after the known fields are for later releases. */
export function decodePauses(bytes: Uint8Array): SavedPauses | Malformed {
  return decoding(() => {
    const reader = readerAfterVersion(bytes);
    return { wallMs: reader.varint(), pauses: reader.list(agentPausesMax, readPause), isRunning: reader.flag() };
  });
}

function readCatalog(reader: Reader): Catalog {
  const bytes = reader.blob(policyLimits.catalogBytes);
  return { bytes, fingerprint: catalogFingerprint(bytes) };
}

function readPolicy(reader: Reader): HeldPolicy {
  return { version: reader.varint(), catalog: reader.flag() ? readCatalog(reader) : null };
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
