/** Copies of fleets in every store. */
import { expect, test } from "vitest";
import { fleetRow } from "../../src/core/fleet-model/fleet-row.ts";
import type { RowId } from "../../src/core/kernel/id.ts";
import type { SavedState, Write } from "../../src/core/protocol/durable.ts";
import { noEnvoys, noFleet } from "../../src/core/protocol/fleet.ts";
import { signBeacon } from "../../src/core/wire/datagram.ts";
import { envoyReport } from "../support/cli-world.ts";
import { memoryDisk, simulatedDisk, sqliteDisk } from "../support/store-disks.ts";
import { keyOf, signerOf } from "../support/toy-signatures.ts";

const author = keyOf("west");
const beacon = {
  genesis: "9e".repeat(32) as RowId,
  author,
  incarnation: 1,
  number: 1,
  intervalMs: 5_000,
  wallMs: 1,
  digest: "00".repeat(16),
  head: null,
  rank: 0,
  counters: noEnvoys,
  fleet: noFleet,
  stopping: false,
};
const head = { proof: signBeacon(beacon, signerOf(author)), seenMs: 7 };
const one = { digest: "01".repeat(16), rows: [fleetRow(envoyReport(1))] };
const two = { digest: "02".repeat(16), rows: [fleetRow(envoyReport(2))] };
const copy = { type: "fleet-copy", author, head, added: [], dropped: [] } as const;

test.each([memoryDisk, simulatedDisk, sqliteDisk])("store %#: copies change by chunks", async (createDisk) => {
  const disk = createDisk();
  let opened = await disk.open();
  const after = async (...writes: Write[]): Promise<SavedState["fleetCopies"]> => {
    opened.store.commit(writes, () => undefined);
    await opened.settle();
    await opened.close();
    opened = await disk.open();
    return opened.saved.fleetCopies;
  };
  const changed = await after({ ...copy, added: [one, two] }, { ...copy, dropped: [one.digest] });
  expect(changed).toEqual([{ ...head, chunks: [two.rows] }]);
  expect(await after({ ...copy, head: null }, { ...copy, added: [one] })).toEqual([{ ...head, chunks: [one.rows] }]);
  expect(await after({ type: "reset" })).toEqual([]);
  await opened.close();
});
