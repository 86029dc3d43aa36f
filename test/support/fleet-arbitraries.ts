/** Arbitrary rows of fleets, questions about them, and runs. */
import * as fc from "fast-check";
import { fleetRow, reachabilities, type FleetKey, type FleetRow } from "../../src/core/fleet-model/fleet-row.ts";
import { diffRows, type RowPatch } from "../../src/core/fleet-model/fleet-patch.ts";
import type { FleetVersion } from "../../src/core/fleet-model/fleet-history.ts";
import { policyStates } from "../../src/core/fleet-model/policy-state.ts";
import { placedByAll } from "../../src/core/fleet-model/record.ts";
import { drifts, statuses } from "../../src/core/fleet-model/run-codec.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { envoySorts, type EnvoyQuery } from "../../src/core/protocol/envoys.ts";
import type { ChunksPart, ChunksRequest } from "../../src/core/protocol/fleet.ts";
import type { RunQuery, PeerRun } from "../../src/core/protocol/runs.ts";

const hexOf = (bytes: number): fc.Arbitrary<string> => fc.uint8Array({ minLength: bytes, maxLength: bytes }).map(toHex);
const few = <T>(item: fc.Arbitrary<T>): fc.Arbitrary<T[]> => fc.array(item, { maxLength: 3 });
const as = <const K extends string>(kind: K): fc.Arbitrary<K> => fc.constant(kind);
const count = fc.nat(Number.MAX_SAFE_INTEGER);
const small = fc.nat(4_096);
const flag = fc.boolean();
const text = fc.string({ maxLength: 20 });
const boltId = hexOf(32) as fc.Arbitrary<ChunksRequest["author"]>;

export const stand: fc.Arbitrary<FleetVersion> = fc.record({ incarnation: count, version: count });
const envoyId = boltId as fc.Arbitrary<string> as fc.Arbitrary<EnvoyId>;
const hostname = fc.constantFrom(
  "web-1.east.example.com",
  "a",
  "x.y",
) as fc.Arbitrary<string> as fc.Arbitrary<Hostname>;
export const fleetKey: fc.Arbitrary<FleetKey> = fc.record({ hostname, envoy: envoyId });
export const envoyRow: fc.Arbitrary<FleetRow> = fc
  .record({
    hostname,
    envoy: envoyId,
    fence: small,
    generation: small,
    placedBy: fc.constantFrom(...placedByAll),
    status: fc.constantFrom(...statuses),
    drift: fc.constantFrom(...drifts),
    lastRun: count,
    lastRunMs: count,
    reachability: fc.constantFrom(...reachabilities),
    policyVersion: count,
    fingerprint: fc.oneof(fc.constant(""), hexOf(16)),
  })
  .map(fleetRow);
/** As they come from bytes: without the rows themselves. */
export const rowPatches: fc.Arbitrary<RowPatch[]> = fc
  .array(fc.record({ gap: small, before: envoyRow, after: envoyRow, keeps: fc.nat(15) }), { maxLength: 4 })
  .map((changes) => {
    let at = -1;
    return changes.map(({ gap, before, after, keeps }): RowPatch => {
      at += gap + 1;
      const news = Object.entries(diffRows(at, before, after).changes).filter(([field]) => {
        return (keeps & (groups.find(({ fields }) => fields.includes(field))?.bit ?? 0)) === 0;
      });
      return { at, changes: Object.fromEntries(news), row: null };
    });
  });
const groups = [
  { bit: 1, fields: ["placedBy", "status", "drift", "reachability"] },
  { bit: 2, fields: ["lastRun", "lastRunMs"] },
  { bit: 4, fields: ["policyVersion", "fingerprint"] },
  { bit: 8, fields: ["fence", "generation"] },
];
export const envoyQuery: fc.Arbitrary<EnvoyQuery> = fc.record({
  filter: fc.record({
    hostname: fc.option(text),
    status: fc.option(fc.subarray([...statuses], { minLength: 1 })),
    policyState: fc.option(fc.subarray([...policyStates], { minLength: 1 })),
    misplaced: fc.option(flag),
    drift: fc.option(fc.subarray([...drifts], { minLength: 1 })),
    reachability: fc.option(fc.subarray([...reachabilities], { minLength: 1 })),
    policyVersion: fc.option(count),
  }),
  sort: fc.constantFrom(...envoySorts),
  descending: flag,
  limit: fc.integer({ min: 1, max: 500 }),
  after: fc.option(fc.record({ value: count, hostname, envoy: envoyId })),
  at: fc.option(stand),
});
export const runsAsk: fc.Arbitrary<RunQuery> = fc.record({
  envoy: fc.option(text),
  number: fc.option(count),
  status: fc.option(fc.constantFrom(...statuses)),
  sinceMs: fc.option(count),
  beforeMs: fc.option(count),
  outcomes: flag,
  limit: fc.integer({ min: 1, max: 200 }),
  after: fc.option(fc.record({ startedMs: count, envoy: envoyId, number: count })),
});
const share = fc.nat(1_000);
export const toldRun: fc.Arbitrary<PeerRun> = fc.record({
  envoy: envoyId,
  hostname: fc.option(hostname),
  heldMs: count,
  run: fc.record({
    number: fc.integer({ min: 1, max: 9_999 }),
    fingerprint: hexOf(16),
    policyVersion: count,
    startedMs: count,
    trigger: fc.constantFrom("interval" as const, "push" as const),
    tookMs: fc.nat(1_000),
    error: fc.option(text),
    counts: fc.record({ ok: share, changed: share, failed: share, skipped: share }),
    outcomes: few(
      fc.record({ id: text, result: fc.constantFrom("failed" as const, "skipped" as const), detail: text }),
    ),
  }),
});
export const chunksAsked: fc.Arbitrary<ChunksRequest["selection"]> = fc.oneof(
  fc.record({ type: as("digests"), from: small }),
  fc.record({ type: as("chunks"), places: few(small) }),
);
export const chunksGiven: fc.Arbitrary<ChunksPart> = fc.oneof(
  fc.record({ type: as("digests"), size: small, count: small, digests: few(hexOf(16)) }),
  fc.record({ type: as("chunks"), chunks: few(few(envoyRow)) }),
);
