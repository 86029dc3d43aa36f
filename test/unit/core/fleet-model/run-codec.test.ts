/** Encoding of runs and of health. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  decodeHealth,
  decodeRun,
  encodeHealth,
  encodeRun,
  decodeRunParts,
  encodeRunParts,
} from "../../../../src/core/fleet-model/run-codec.ts";
import { noHealth, type Health, type Run } from "../../../../src/core/fleet-model/run.ts";
import { concat, Malformed, Writer } from "../../../../src/core/kernel/bytes.ts";

const run: Run = {
  number: 7,
  trigger: "policy",
  fingerprint: "0f".repeat(16),
  policyVersion: 3,
  startedMs: 5,
  tookMs: 6,
  counts: { ok: 1, changed: 1, failed: 0, skipped: 0 },
  outcomes: [{ id: "file /etc/motd", result: "changed", detail: "content" }],
  error: null,
};
const health: Health = { ...noHealth, status: "converged", lastNumber: 7, fingerprint: "0f".repeat(16) };

test("SK-8 later fields stand behind the others on disk and beside them in messages, unknown ones skipped", async () => {
  const later: Run = { ...run, refusedPolicy: 300 };
  expect(decodeRun(encodeRun(later))).toEqual(later);
  const parts = encodeRunParts(later);
  expect(parts.run).toEqual(encodeRun(run));
  expect(encodeRunParts(run).more).toHaveLength(0);
  const newer = concat(parts.more, new Writer().varint(9).blob(Uint8Array.of(1, 2)).finish());
  expect(decodeRunParts({ ...parts, more: newer })).toEqual(later);
  // On disk there is nothing but what this build has written.
  expect(decodeRun(concat(parts.run, newer))).toBeInstanceOf(Malformed);
  expect(decodeRunParts({ ...parts, more: concat(parts.more, parts.more) })).toBeInstanceOf(Malformed);
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 12 }), (any) => {
      const read = decodeRun(concat(parts.run, any));
      if (!(read instanceof Malformed)) expect(encodeRun(read)).toEqual(concat(parts.run, any));
    }),
    { numRuns: 5_000 },
  );
});

test("CV-5 runs and health come back from their bytes, and no other bytes are one", async () => {
  for (const one of [run, { ...run, outcomes: [], error: "the disk is full" }]) {
    expect(decodeRun(encodeRun(one))).toEqual(one);
  }
  for (const one of [health, noHealth]) expect(decodeHealth(encodeHealth(one))).toEqual(one);
  expect(decodeRun(encodeRun({ ...run, number: 0 }))).toBeInstanceOf(Malformed);
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 120 }), (any) => {
      const asRun = decodeRun(any);
      if (!(asRun instanceof Malformed)) expect(encodeRun(asRun)).toEqual(any);
      const asHealth = decodeHealth(any);
      if (!(asHealth instanceof Malformed)) expect(encodeHealth(asHealth)).toEqual(any);
    }),
  );
});

test("SK-8 counts above 1,000 are exact, and 1,000 to an older bolt", () => {
  const large: Run = { ...run, refusedPolicy: 2, counts: { ...run.counts, ok: 9_999 } };
  expect(decodeRun(encodeRun(large))).toEqual(large);
  const parts = encodeRunParts(large);
  expect(decodeRunParts(parts)).toEqual(large);
  expect(decodeRun(parts.run)).toMatchObject({ counts: { ok: 1_000, changed: 1 } });
  expect(decodeRunParts({ ...parts, run: encodeRun(run) })).toBeInstanceOf(Malformed);
});
