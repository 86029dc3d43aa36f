/** A bolt with a restored disk, whose peers remember a later fleet. */
import { expect, test } from "vitest";
import { ofMs } from "../../../../../../../src/core/kernel/time.ts";
import { checkIn, hostOf } from "../../../../../../support/harness-agents.ts";
import { restoreDisk, runningBolts } from "../../../../../../support/harness-gossip.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { envoyOf } from "../../../../../../support/toy-signatures.ts";

test("PL-21 T55 a bolt that was put back tells agents to come back, until it would be stale at the latest", () => {
  const harness = new Harness("east");
  const east = harness.bolt("east");
  expect(checkIn(east, "old")).toMatchObject({ type: "same" });
  const fleet = { version: 7, root: "1".repeat(32) };
  east.receiveBeacon(east.beacon({ incarnation: east.incarnation - 1, fleet }));
  expect(checkIn(east, "old")).toMatchObject({ type: "wait", retryMs: 2_000, refusal: { code: "REMEMBERING" } });
  harness.run(3 * 30_000 - 1);
  expect(checkIn(east, "old")).toMatchObject({ type: "wait" });
  harness.run(1);
  expect(checkIn(east, "old")).toMatchObject({ type: "same" });
});

test("PL-21 T55 once it knows its fleet it serves, and a forgotten envoy keeps its name", () => {
  const { harness, east } = runningBolts(["east", "west"]);
  harness.link();
  checkIn(east, "old");
  harness.run(2_000);
  const image = east.disk.image();
  checkIn(east, "new");
  harness.run(5_000);
  restoreDisk(east, image);
  harness.link();
  harness.run(2);
  expect(east.machine.ledger.holderOf(hostOf("new"))).toBeUndefined();
  expect(checkIn(east, "old")).toMatchObject({ type: "wait", refusal: { code: "REMEMBERING" } });
  expect(east.machine.ledger.holderOf(hostOf("new"))).toBe(envoyOf("new"));
  expect(east.machine.ledger.held()).toBe(1);
  expect(checkIn(east, "new", { receipt: null })).toMatchObject({ type: "show" });
  expect(checkIn(east, "new")).toMatchObject({ type: "same" });
  expect(checkIn(east, "old")).toMatchObject({ type: "same" });
  expect(east.machine.ledger.held()).toBe(2);
});

test("PL-21 a bolt that was put back asks who has gone, though no peer has its fleet any more", () => {
  const { harness, east, west } = runningBolts(["east", "west"]);
  const asked: string[] = [];
  harness.responders.set(west.id, (call) => {
    asked.push(call.request.type);
    call.end({ ok: false, why: "unreachable", perhapsDone: false });
  });
  harness.link();
  checkIn(east, "old");
  east.receiveBeacon(east.beacon({ incarnation: east.incarnation - 1, fleet: { version: 7, root: "1".repeat(32) } }));
  harness.run(2_000);
  expect(asked).toContain("reconcile-envoys");
});

test("PL-18 two intervals after its start a bolt asks once about the envoys that have stayed away", () => {
  const { harness, east, west } = runningBolts(["east", "west"], { checkinUs: ofMs(10_000) });
  const asked: unknown[] = [];
  harness.responders.set(west.id, (call) => {
    if (call.request.type === "reconcile-envoys") asked.push(call.request.envoys);
    west.serve({ type: "bolt", bolt: east.id }, call.request, (reply) => call.end({ ok: true, reply }));
  });
  for (const name of ["back", "away"]) checkIn(east, name);
  harness.link();
  harness.run(5_000);
  east.restart();
  harness.link();
  harness.run(15_000);
  checkIn(east, "back", { software: { version: "0.1.0", level: 1 } });
  expect(asked).toEqual([]);
  harness.run(60_000);
  expect(asked).toEqual([[envoyOf("away")]]);
});
