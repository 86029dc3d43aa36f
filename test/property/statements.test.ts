/** Placements, statements and what agents say: orders, bytes and signatures. */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import {
  adoptedBy,
  comparePlacements,
  handedTo,
  placementMax,
  type Placement,
} from "../../src/core/fleet-model/placement.ts";
import { boxSecret } from "../../src/core/driver/keys.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import type { BoltId, EnvoyId, RowId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { ownSoftware, type AgentReply, type AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { Run } from "../../src/core/fleet-model/run.ts";
import { catalogOf } from "../../src/core/policy/live.ts";
import {
  decodeAgentReply,
  decodeAgentRequest,
  encodeAgentReply,
  encodeAgentRequest,
} from "../../src/core/wire/agent-frames.ts";
import { decodeEnvoy, encodeEnvoy } from "../../src/core/wire/envoy-record.ts";
import { fromRecordedText, recordedText } from "../../src/core/wire/recorded.ts";
import type { SignedBytes } from "../../src/core/wire/rows.ts";
import * as statements from "../../src/core/wire/statements.ts";
import { boltOf, envoyWrites, genesisOf, signatures } from "../support/durable-writes.ts";
import { sampled } from "../support/sampling.ts";

const bolt = fc.constantFrom("x", "y", "z").map((name) => boltOf(name).id);
const placement: fc.Arbitrary<Placement> = fc.record({
  fence: fc.oneof(fc.nat(3), fc.nat(placementMax - 1)),
  generation: fc.oneof(fc.nat(3), fc.nat(placementMax - 1)),
  owner: bolt,
});
const hostname = fc
  .tuple(fc.stringMatching(/^[a-z0-9]{1,20}$/), fc.stringMatching(/^[a-z0-9]{1,20}$/))
  .map((labels) => labels.join(".") as Hostname);
const agent = boltOf("agent");
const envoy = agent.id as string as EnvoyId;
const genesis: RowId = genesisOf("test");

test("PL-1 placements are totally ordered, and hand-over and adoption give a higher one", async () => {
  await fc.assert(
    fc.property(placement, placement, placement, bolt, (a, b, c, owner: BoltId) => {
      expect(Math.sign(comparePlacements(a, b))).toBe(0 - Math.sign(comparePlacements(b, a)));
      if (comparePlacements(a, b) > 0 && comparePlacements(b, c) > 0)
        expect(comparePlacements(a, c)).toBeGreaterThan(0);
      if (comparePlacements(a, b) === 0) expect(a).toEqual(b);
      expect(comparePlacements(handedTo(a, owner), a)).toBeGreaterThan(0);
      expect(comparePlacements(adoptedBy(a, owner), handedTo(a, owner))).toBeGreaterThan(0);
    }),
    { numRuns: sampled(20_000) },
  );
});

test("PL-2 statements come back from their bytes, under their own key and in their own domain alone", async () => {
  await fc.assert(
    fc.property(
      placement,
      hostname,
      fc.array(fc.stringMatching(/^[a-z]{1,9}:1530$/), { maxLength: 8 }),
      (held, name, addresses) => {
        const owner = boltOf("owner");
        const receipt = statements.signReceipt({ genesis, envoy, hostname: name, placement: held }, agent);
        const plea = statements.signAdoptionRequest({ ...receipt.message, adopter: owner.id }, agent);
        const said = statements.signAssignment(
          { genesis, issuer: owner.id, envoy, hostname: name, placement: held, addresses, tlsPin: "ab" },
          owner,
        );
        const signedBytes = (signed: { bytes: Uint8Array; signature: Uint8Array }): SignedBytes => ({
          payload: signed.bytes,
          signature: signed.signature,
        });
        expect(statements.checkReceipt(signedBytes(receipt), signatures)).toEqual(receipt);
        expect(statements.checkAdoptionRequest(signedBytes(plea), signatures)).toEqual(plea);
        expect(statements.checkAssignment(signedBytes(said), signatures)).toEqual(said);
        // A receipt is no plea, and a signature of another key is none.
        expect(statements.checkAdoptionRequest(signedBytes(receipt), signatures)).toBeInstanceOf(Malformed);
        const forged = statements.signReceipt(receipt.message, owner);
        expect(statements.checkReceipt(signedBytes(forged), signatures)).toBeInstanceOf(Malformed);
        const asPlea = { payload: plea.bytes, signature: receipt.signature };
        expect(statements.checkAdoptionRequest(asPlea, signatures)).toBeInstanceOf(Malformed);
      },
    ),
    { numRuns: sampled(500) },
  );
});

test("PL-2 WI-6 any bytes are read or refused, and nothing throws", async () => {
  await fc.assert(
    fc.property(
      fc.uint8Array({ maxLength: 300 }),
      fc.uint8Array({ minLength: 64, maxLength: 64 }),
      (payload, signature) => {
        for (const check of [
          statements.checkAssignment,
          statements.checkReceipt,
          statements.checkAdoptionRequest,
          statements.checkEnrollmentToken,
          statements.checkFallback,
        ]) {
          expect(check({ payload, signature }, signatures)).toBeInstanceOf(Malformed);
        }
        decodeEnvoy(payload);
        decodeAgentRequest(payload, signatures);
        decodeAgentReply(payload, signatures);
      },
    ),
    { numRuns: sampled(5_000) },
  );
});

test("WI-5 records come back from their bytes, and every bit that flips is noticed or means something else", () => {
  for (const { record, assignment } of envoyWrites()) {
    const bytes = encodeEnvoy({ record, assignment });
    expect(decodeEnvoy(bytes)).toEqual({ record, assignment });
    for (let at = 0; at < bytes.length; at++) {
      const bent = bytes.slice();
      bent[at] = (bent[at] ?? 0) ^ 1;
      const read = decodeEnvoy(bent);
      if (!(read instanceof Malformed)) expect(encodeEnvoy(read)).toEqual(bent);
    }
    expect(decodeEnvoy(bytes.slice(0, -1))).toBeInstanceOf(Malformed);
  }
});

test("WI-5 requests and replies of agents come back from their bytes, and from a recording", () => {
  const owner = boltOf("owner");
  const held = { fence: 0, generation: 3, owner: owner.id };
  const name = "web1.example.com" as Hostname;
  const receipt = statements.signReceipt({ genesis, envoy, hostname: name, placement: held }, agent);
  const plea = statements.signAdoptionRequest({ ...receipt.message, adopter: owner.id }, agent);
  const door = { bolt: owner.id, addresses: ["owner:1530"], tlsPin: "ab".repeat(32) };
  const fallback = statements.signFallback({ genesis, issuer: owner.id, rank: 9, endpoints: [door] }, owner);
  const assignment = statements.signAssignment(
    { genesis, issuer: owner.id, envoy, hostname: name, placement: held, addresses: ["owner:1530"], tlsPin: "" },
    owner,
  );
  const nonce = new Uint8Array(16).fill(3);
  const token = statements.signEnrollmentToken(
    { genesis, issuer: owner.id, nonce, pattern: "*", count: 2, expiresMs: 99 },
    owner,
  );
  const run: Run = {
    number: 7,
    trigger: "policy",
    fingerprint: "0f".repeat(16),
    policyVersion: 3,
    startedMs: 5,
    tookMs: 6,
    counts: { ok: 1, changed: 1, failed: 1, skipped: 0 },
    outcomes: [
      { id: "file /etc/motd", result: "changed", detail: "content" },
      { id: "service web", result: "failed", detail: "it does not start" },
    ],
    error: null,
  };
  const nothing = { receipt: null, assignment: null, adoptionRequest: null };
  const all = { receipt, assignment, adoptionRequest: plea };
  const checkIn = { type: "check-in", hostname: name, held } as const;
  const older = { version: null, level: 1 };
  const requests: AgentRequest[] = [
    { type: "enroll", hostname: "Not..a hostname", token, again: false },
    { type: "enroll", hostname: name, token, again: true },
    { ...checkIn, ...nothing, fingerprint: "", reported: 0, fallback: 0, push: 0, software: older },
    { ...checkIn, ...all, fingerprint: "0f".repeat(16), reported: 7, fallback: 12, push: 9, software: ownSoftware },
    { type: "report", hostname: name, held, run },
  ];
  const refusal = { code: "BUSY", message: "Later.", retryAfterS: 5 } as const;
  const quiet = { nextMs: 300_000, spreadMs: 10_000, fallback: null, wantsRun: false, push: 0 };
  const replies: AgentReply[] = [
    { type: "enrolled", assignment, fallback },
    { type: "enrolled", assignment, fallback: null },
    { type: "enrolled", assignment, fallback: null, noPolicy: true },
    { type: "same", ...quiet },
    {
      type: "policy",
      nextMs: 60_000,
      spreadMs: 30_000,
      fallback,
      wantsRun: true,
      push: 1_800_000_000_000,
      version: 3,
      catalog: catalogOf([]),
    },
    { type: "policy", ...quiet, version: 4, catalog: null },
    { type: "noted", last: 9 },
    { type: "placed", assignment, isPushed: true },
    { type: "show" },
    { type: "left" },
    { type: "wait", retryMs: 1_000, refusal },
    { type: "wait", retryMs: 1_000, refusal, ownerAt: { addresses: ["east:1530"], tlsPin: "ab" } },
    { type: "refused", refusal },
  ];
  for (const request of requests) expect(decodeAgentRequest(encodeAgentRequest(request), signatures)).toEqual(request);
  for (const reply of replies) expect(decodeAgentReply(encodeAgentReply(reply), signatures)).toEqual(reply);
  const said = { requests, replies };
  const unsigned = requests.map((one) =>
    "token" in one ? { ...one, token: { ...one.token, signature: new Uint8Array(64) } } : one,
  );
  const read = fromRecordedText(recordedText(said), signatures, (label) => boxSecret(label, nonce));
  expect(read).toEqual({ requests: unsigned, replies });
});
