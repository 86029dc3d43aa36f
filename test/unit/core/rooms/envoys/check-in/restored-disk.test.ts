/** A bolt with a restored disk, whose peers remember a later fleet. */
import { expect, test } from "vitest";
import { ofMs } from "../../../../../../src/core/kernel/time.ts";
import { checkIn, hostOf } from "../../../../../support/bench-agents.ts";
import { restoreDisk, runningBolts } from "../../../../../support/bench-gossip.ts";
import { Bench } from "../../../../../support/bench.ts";
import { envoyOf } from "../../../../../support/toy-signatures.ts";

test("PL-21 T55 a bolt that was put back tells agents to come back, until it would be stale at the latest", () => {
  const bench = new Bench("east");
  const east = bench.bolt("east");
  expect(checkIn(east, "old")).toMatchObject({ type: "same" });
  const fleet = { version: 7, root: "1".repeat(32) };
  east.receiveBeacon(east.beacon({ incarnation: east.incarnation - 1, fleet }));
  expect(checkIn(east, "old")).toMatchObject({ type: "wait", retryMs: 2_000, refusal: { code: "REMEMBERING" } });
  bench.run(3 * 30_000 - 1);
  expect(checkIn(east, "old")).toMatchObject({ type: "wait" });
  bench.run(1);
  expect(checkIn(east, "old")).toMatchObject({ type: "same" });
});

test("PL-21 T55 once it knows its fleet it serves, and a forgotten envoy keeps its name", () => {
  const { bench, east } = runningBolts(["east", "west"]);
  bench.link();
  checkIn(east, "old");
  bench.run(2_000);
  const image = east.disk.image();
  checkIn(east, "new");
  bench.run(5_000);
  restoreDisk(east, image);
  bench.link();
  bench.run(2);
  expect(east.machine.ledger.holderOf(hostOf("new"))).toBeUndefined();
  expect(checkIn(east, "old")).toMatchObject({ type: "wait", refusal: { code: "REMEMBERING" } });
  expect(east.machine.ledger.holderOf(hostOf("new"))).toBe(envoyOf("new"));
  expect(east.machine.ledger.held()).toBe(1);
  expect(checkIn(east, "new", { receipt: null })).toMatchObject({ type: "show" });
  expect(checkIn(east, "new")).toMatchObject({ type: "same" });
  expect([checkIn(east, "old"), east.machine.ledger.held()]).toMatchObject([{ type: "same" }, 2]);
});

test("PL-21 a bolt that was put back asks who has gone, though no peer has its fleet any more", () => {
  const { bench, east, west } = runningBolts(["east", "west"]);
  const asked: string[] = [];
  bench.responders.set(west.id, (call) => {
    asked.push(call.request.type);
    call.end({ ok: false, why: "unreachable", perhapsDone: false });
  });
  bench.link();
  checkIn(east, "old");
  east.receiveBeacon(east.beacon({ incarnation: east.incarnation - 1, fleet: { version: 7, root: "1".repeat(32) } }));
  bench.run(2_000);
  expect(asked).toContain("reconcile-envoys");
});

test("PL-18 two intervals after its start a bolt asks once about the envoys that have stayed away", () => {
  const { bench, east, west } = runningBolts(["east", "west"], { checkinUs: ofMs(10_000) });
  const asked: unknown[] = [];
  bench.responders.set(west.id, (call) => {
    if (call.request.type === "reconcile-envoys") asked.push(call.request.envoys);
    west.serve({ type: "bolt", bolt: east.id }, call.request, (reply) => call.end({ ok: true, reply }));
  });
  for (const name of ["back", "away"]) checkIn(east, name);
  bench.link();
  bench.run(5_000);
  east.restart();
  bench.link();
  bench.run(15_000);
  checkIn(east, "back", { software: { version: "0.1.0", level: 1 } });
  expect(asked).toEqual([]);
  bench.run(60_000);
  expect(asked).toEqual([[envoyOf("away")]]);
});
