/** Hostnames, token uses and seats of records that are being stored. */
import { expect, test } from "vitest";
import type { EnvoyRecord } from "../../../../../../../src/core/fleet-model/record.ts";
import { enrolledRecord } from "../../../../../../../src/core/rooms/fleet/envoys/records/placement-transitions.ts";
import { Ledger, PendingRecords } from "../../../../../../../src/core/rooms/fleet/envoys/records/ledger.ts";
import type { Hostname } from "../../../../../../../src/core/pattern/hostname.ts";
import { boltOf, envoyIdOfName } from "../../../../../../support/durable-writes.ts";

const token = "v1";

function recordOf(name: string): EnvoyRecord {
  const newcomer = { envoy: envoyIdOfName(name), hostname: `${name}.example.com` as Hostname, last: null };
  return enrolledRecord(undefined, newcomer, token, boltOf("east").id);
}

test("EN-2 a record that is written again takes neither a second use of its token nor a second seat", () => {
  const ledger = new Ledger([{ record: recordOf("web1"), assignment: null }]);
  const pending = new PendingRecords([recordOf("web1"), recordOf("web2")], ledger);
  const taken = (): readonly number[] => [
    ledger.usesOf(token) + pending.usesOf(token),
    ledger.enrolling() + pending.enrolling(),
  ];
  expect(taken()).toEqual([2, 2]);
  for (const name of ["web1", "web2"]) {
    const record = recordOf(name);
    ledger.put({ record, assignment: null });
    pending.remove(record.envoy);
  }
  expect(taken()).toEqual([2, 2]);
  expect(pending.size()).toBe(0);
  expect(pending.usesOf(token)).toBe(0);
  expect(pending.enrolling()).toBe(0);
});
