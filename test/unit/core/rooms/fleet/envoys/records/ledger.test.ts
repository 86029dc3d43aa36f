/** A ledger is rebuilt from its entries when a recording is replayed. */
import { expect, test } from "vitest";
import { placementOf, type EnvoyRecord } from "../../../../../../../src/core/fleet-model/record.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { Random } from "../../../../../../../src/core/kernel/random.ts";
import type { Hostname } from "../../../../../../../src/core/pattern/hostname.ts";
import { Ledger } from "../../../../../../../src/core/rooms/fleet/envoys/records/ledger.ts";
import {
  enrolledRecord,
  handedOverRecord,
} from "../../../../../../../src/core/rooms/fleet/envoys/records/placement-transitions.ts";
import { boltOf, envoyIdOfName } from "../../../../../../support/durable-writes.ts";

const hostnames = ["web", "db"].map((name) => `${name}.example.com` as Hostname);

function someRecord(random: Random): EnvoyRecord {
  const pick = <Item>(items: readonly Item[]): Item => required(random.pick(items), "there is nothing to pick");
  const newcomer = { envoy: envoyIdOfName(`key${random.below(5)}`), hostname: pick(hostnames), last: null };
  const record = enrolledRecord(undefined, newcomer, "v1", boltOf("east").id);
  const removed: EnvoyRecord = { ...record, state: { type: "removed", kind: "remove", last: placementOf(record) } };
  return pick([record, removed, handedOverRecord(record, boltOf(pick(["west", "north"])).id, false)]);
}

function answersOf(ledger: Ledger): unknown {
  const holders = hostnames.map((hostname) => [ledger.holderOf(hostname), ledger.holdersOf(hostname)]);
  return [holders, [...ledger.awaitedEnvoys()], [...ledger.underwayEnvoys()]];
}

test("BO-6 a ledger that is rebuilt from its entries gives the same answers, in the same order", () => {
  const random = new Random({ seed: 1, counter: 0 });
  const ledger = new Ledger([]);
  for (let step = 0; step < 200; step++) {
    ledger.put({ record: someRecord(random), assignment: null });
    expect(answersOf(new Ledger(ledger.entries()))).toEqual(answersOf(ledger));
  }
});
