/** Finding an envoy by hostname or key, and what that costs. */
import { expect, test } from "vitest";
import { enrolledRecord } from "../../../../../../../src/core/rooms/fleet/envoys/records/placement-transitions.ts";
import {
  Ledger,
  findEnvoy,
  recordsOf,
  type LedgerEntry,
} from "../../../../../../../src/core/rooms/fleet/envoys/records/ledger.ts";
import type { Hostname } from "../../../../../../../src/core/pattern/hostname.ts";
import { envoyIdOfName, idOf } from "../../../../../../support/durable-writes.ts";

/** A ledger that counts how often all its entries are searched. */
class Counting extends Ledger {
  looks = 0;

  override entries(): Iterable<LedgerEntry> {
    this.looks++;
    return super.entries();
  }
}

const [web, db] = ["web", "db"].map((name) => {
  const newcomer = { envoy: envoyIdOfName(name), hostname: `${name}.example.com` as Hostname, last: null };
  return enrolledRecord(undefined, newcomer, "v1", idOf("east"));
}) as [ReturnType<typeof enrolledRecord>, ReturnType<typeof enrolledRecord>];

test("whether a whole key or a hostname is on record is one look-up, however many envoys there are", () => {
  const ledger = new Counting([web, db].map((record) => ({ record, assignment: null })));
  const found = (text: string): unknown => {
    const one = findEnvoy(ledger, text);
    return one.ok ? one.value : one.refusal.code;
  };
  expect(found(web.envoy)).toEqual(web);
  expect(found("DB.example.com")).toEqual(db);
  expect(found(envoyIdOfName("nobody"))).toBe("ENVOY_UNKNOWN");
  expect(found("nobody.example.com")).toBe("ENVOY_UNKNOWN");
  expect(recordsOf(ledger, envoyIdOfName("nobody"), 9)).toEqual([]);
  expect(recordsOf(ledger, db.hostname, 9)).toEqual([db]);
  expect(ledger.looks).toBe(0);
  expect(found(web.envoy.slice(0, 10))).toEqual(web);
  expect(ledger.looks).toBe(1);
});
