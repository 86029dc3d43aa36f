/**
 * Encoding of runs and of an envoy's health, in messages and on disk: one encoding for each value. Decoding never
 * throws and accepts only canonical bytes (CV-5).
 *
 * The fields of the first release are frozen. Later fields are written as (number, length, value), with rising numbers.
 * On disk they follow the frozen ones; in messages they are a separate part, which an older bolt ignores (SK-8).
 */
import { decodeWhole, decoding, equalBytes, Malformed, readOrThrow, Reader, Writer } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import {
  runLimits,
  type Drift,
  type EnvoyStatus,
  type Health,
  type ResourceOutcome,
  type Run,
  type RunCounts,
  type RunTrigger,
} from "./run.ts";

const triggers: readonly RunTrigger[] = ["interval", "policy", "push", "operator"];
const results: readonly ResourceOutcome["result"][] = ["changed", "failed", "skipped"];
/** In the order of their codes; shared with rows of the fleet. */
export const statuses: readonly EnvoyStatus[] = ["no-data", "converged", "degraded", "failed"];
export const drifts: readonly Drift[] = ["none", "changed", "diverged"];
const fingerprintBytes = 16;

/** The encoding of a run on disk. */
export function encodeRun(run: Run): Uint8Array {
  return putLaterFields(putFirstFields(new Writer(), run), run).finish();
}

export function decodeRun(bytes: Uint8Array): Run | Malformed {
  if (bytes.length > runLimits.bytes) return new Malformed(`a run of ${bytes.length} bytes`);
  return decodeWhole(bytes, (reader) => withLaterFields(readRun(reader), reader, "refuse"));
}

/** The two parts of a run in a message; the second is empty when there is nothing to say in it. */
export function encodeRunParts(run: Run): { readonly run: Uint8Array; readonly more: Uint8Array } {
  return { run: putFirstFields(new Writer(), run).finish(), more: putLaterFields(new Writer(), run).finish() };
}

/** Later fields that this build does not know are passed over. */
export function decodeRunParts({
  run,
  more,
}: {
  readonly run: Uint8Array;
  readonly more: Uint8Array;
}): Run | Malformed {
  if (run.length > runLimits.bytes) return new Malformed(`a run of ${run.length} bytes`);
  return decoding(() => {
    const first = readOrThrow(decodeWhole(run, readRun));
    return withLaterFields(first, new Reader(more), "skip");
  });
}

/** The numbers that identify the later fields `refusedPolicy` and `counts`; no number is ever reused. */
const refusedPolicyNumber = 1;
const countsNumber = 50;

/** The highest count in the fields of the first release; if any is higher, all counts go into a later field too. */
const firstCountMax = 1_000;

function putLaterFields(writer: Writer, { refusedPolicy, counts }: Run): Writer {
  if (refusedPolicy !== undefined) {
    writer.varint(refusedPolicyNumber).blob(new Writer().varint(refusedPolicy).finish());
  }
  if (isLarge(counts)) writer.varint(countsNumber).blob(encodeCounts(counts, runLimits.resources));
  return writer;
}

/** Adds the later fields to a run. `unknown` says what to do with a field that this build does not know. */
function withLaterFields(first: Run, reader: Reader, unknown: "refuse" | "skip"): Run {
  let run = first;
  for (let before = 0; reader.left() > 0;) {
    const number = reader.varint();
    const value = reader.blob(runLimits.bytes);
    if (number <= before) throw new Malformed("fields of a run out of order");
    before = number;
    if (number === refusedPolicyNumber) {
      run = { ...run, refusedPolicy: readOrThrow(decodeWhole(value, (field) => field.varint())) };
    } else if (number === countsNumber) {
      const counts = readOrThrow(decodeWhole(value, (field) => readCounts(field, runLimits.resources)));
      const isSame = equalBytes(encodeCounts(counts, firstCountMax), encodeCounts(first.counts, firstCountMax));
      if (!isSame || !isLarge(counts)) throw new Malformed("counts of a run that disagree");
      run = { ...run, counts };
    } else if (unknown === "refuse") throw new Malformed("a field of a run that this version does not know");
  }
  return run;
}

function isLarge({ ok, changed, failed, skipped }: RunCounts): boolean {
  return Math.max(ok, changed, failed, skipped) > firstCountMax;
}

function encodeCounts(counts: RunCounts, most: number): Uint8Array {
  return putCounts(new Writer(), counts, most).finish();
}

function putCounts(writer: Writer, { ok, changed, failed, skipped }: RunCounts, most: number): Writer {
  for (const count of [ok, changed, failed, skipped]) writer.varint(Math.min(count, most));
  return writer;
}

function readCounts(reader: Reader, most: number): RunCounts {
  const count = (): number => upTo(reader, most);
  return { ok: count(), changed: count(), failed: count(), skipped: count() };
}

function putFirstFields(writer: Writer, run: Run): Writer {
  writer.varint(run.number).byte(triggers.indexOf(run.trigger)).hex(run.fingerprint);
  writer.varint(run.policyVersion).varint(run.startedMs).varint(run.tookMs);
  putCounts(writer, run.counts, firstCountMax);
  writer.list(run.outcomes, (to, { id, result, detail }) => to.text(id).byte(results.indexOf(result)).text(detail));
  return writer.byte(run.error === null ? 0 : 1).text(run.error ?? "");
}

function readRun(reader: Reader): Run {
  const run = {
    number: reader.varint(),
    trigger: reader.oneOf(triggers),
    fingerprint: toHex(reader.fixed(fingerprintBytes)),
    policyVersion: reader.varint(),
    startedMs: reader.varint(),
    tookMs: upTo(reader, runLimits.tookMs),
    counts: readCounts(reader, firstCountMax),
    outcomes: reader.list(runLimits.outcomes, (from) => ({
      id: from.text(runLimits.idBytes),
      result: from.oneOf(results),
      detail: from.text(runLimits.detailBytes),
    })),
    error: reader.oneOf([false, true]) ? reader.text(runLimits.errorBytes) : reader.text(0) || null,
  };
  if (run.number < 1) throw new Malformed("a run without a number");
  return run;
}

export function encodeHealth(health: Health): Uint8Array {
  const writer = new Writer().byte(statuses.indexOf(health.status)).byte(drifts.indexOf(health.drift));
  writer.varint(health.changedInRow).varint(health.lastNumber).varint(health.lastRunMs);
  return writer.varint(health.policyVersion).blob(fromHex(health.fingerprint)).finish();
}

export function decodeHealth(bytes: Uint8Array): Health | Malformed {
  return decodeWhole(bytes, (reader) => ({
    status: reader.oneOf(statuses),
    drift: reader.oneOf(drifts),
    changedInRow: reader.varint(),
    lastNumber: reader.varint(),
    lastRunMs: reader.varint(),
    policyVersion: reader.varint(),
    fingerprint: toHex(reader.blob(fingerprintBytes)),
  }));
}

function upTo(reader: Reader, most: number): number {
  const value = reader.varint();
  if (value > most) throw new Malformed("a number out of bounds");
  return value;
}
