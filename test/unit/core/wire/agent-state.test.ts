/** What agents keep on disk, as bytes. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { Malformed } from "../../../../src/core/kernel/bytes.ts";
import type { EnvoyId, RowId } from "../../../../src/core/kernel/id.ts";
import type { AppliedRun } from "../../../../src/core/fleet-model/run.ts";
import type { SavedEnrollment, SavedWork } from "../../../../src/core/agent/machine.ts";
import { catalogOf } from "../../../../src/core/policy/live.ts";
import { decodeEnrollment, decodeWork, encodeEnrollment, encodeWork } from "../../../../src/core/wire/agent-state.ts";
import { signAssignment, signFallback, signReceipt } from "../../../../src/core/wire/statements.ts";
import { keyOf, signerOf } from "../../../support/toy-signatures.ts";

const east = keyOf("east");
const genesis = "1a".repeat(32) as RowId;
const endpoints = [{ bolt: east, addresses: ["east.example.com:1530", "10.0.0.1:1530"], tlsPin: "0f".repeat(32) }];
const envoy = keyOf("envoy") as string as EnvoyId;
const placement = { fence: 1, generation: 4, owner: east };
const hostname = "web1.east.example.com" as Hostname;
const receipt = signReceipt({ genesis, envoy, hostname, placement }, signerOf(keyOf("envoy")));
const assignment = signAssignment(
  { genesis, issuer: east, envoy, hostname, placement, addresses: ["east:1530"], tlsPin: "0f".repeat(32) },
  signerOf(east),
);
const place: SavedEnrollment = {
  assignment,
  receipt,
  fallback: signFallback({ genesis, issuer: east, rank: 3, endpoints }, signerOf(east)),
  isRemoved: false,
};
const run: AppliedRun = {
  trigger: "push",
  fingerprint: "ab".repeat(16),
  policyVersion: 2,
  startedMs: 5,
  tookMs: 6,
  counts: { ok: 1, changed: 1, failed: 0, skipped: 0 },
  outcomes: [{ id: "file:/etc/motd", result: "changed", detail: "content" }],
  error: null,
};
const work: SavedWork = {
  policy: { version: 2, catalog: catalogOf([]) },
  queue: [
    { ...run, number: 8 },
    { ...run, number: 9 },
  ],
  last: { ...run, number: 7 },
};

test("WI-5 a place and a work come back from their bytes as they were, with and without their parts", () => {
  for (const one of [place, { ...place, fallback: null }, { ...place, isRemoved: true }])
    expect(decodeEnrollment(encodeEnrollment(one))).toEqual(one);
  const empty: SavedWork = { policy: null, queue: [], last: null };
  const bare: SavedWork = { ...work, policy: { version: 3, catalog: null } };
  for (const one of [work, empty, bare]) expect(decodeWork(encodeWork(one))).toEqual(one);
});

test("WI-6 bytes that no agent wrote are refused, and nothing throws", async () => {
  const placeBytes = encodeEnrollment(place);
  const workBytes = encodeWork(work);
  for (let length = 0; length < placeBytes.length; length++) {
    expect(decodeEnrollment(placeBytes.subarray(0, length))).toBeInstanceOf(Malformed);
  }
  for (let length = 0; length < workBytes.length; length++) {
    expect(decodeWork(workBytes.subarray(0, length))).toBeInstanceOf(Malformed);
  }
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 300 }), (any) => void [decodeEnrollment(any), decodeWork(any)]),
  );
});
