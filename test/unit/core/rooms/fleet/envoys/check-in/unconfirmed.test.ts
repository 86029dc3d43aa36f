/** Agents that show an assignment of a bolt which is out of the spanner. */
import { expect, test } from "vitest";
import { unservedFindings } from "../../../../../../../sim/invariants/placements.ts";
import { firstPlacement, type Placement } from "../../../../../../../src/core/fleet-model/placement.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { signAdoptionRequest, signAssignment, signReceipt } from "../../../../../../../src/core/wire/statements.ts";
import { checkIn, checkInOf, hostOf, reportOf } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { runOf } from "../../../../../../support/durable-writes.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { ownersOf } from "../../../../../../support/sim-fleet.ts";
import { envoyOf, keyOf, signerOf } from "../../../../../../support/toy-signatures.ts";

const atWest = firstPlacement(keyOf("west"));

/** North serves db; west served web, and is out. */
function spanner(how = "removed"): { harness: Harness; north: HarnessBolt; east: HarnessBolt } {
  const harness = new Harness("north", "east", "west");
  const north = harness.bolt("north");
  const east = harness.bolt("east");
  const west = harness.bolt("west");
  harness.link();
  checkIn(north, "db");
  checkIn(west, "web");
  harness.run(120_000);
  west.crash();
  const row = how === "left" ? harness.script.leave("west") : harness.script.remove("north", "west");
  for (const bolt of [north, east]) bolt.receiveRows([row], []);
  harness.run(60_000);
  return { harness, north, east };
}

/** What the agent of this key is told, with statements for that name that the key of west has signed. */
function ask(bolt: HarnessBolt, key: string, name = key, held: Placement = atWest): string {
  const request = checkInOf(bolt, name, { held });
  const signer = signerOf(keyOf(key));
  const message = { ...required(request.assignment, "none").message, envoy: envoyOf(key), issuer: keyOf("west") };
  const reply = bolt.askAsAgent(envoyOf(key), {
    ...request,
    assignment: signAssignment(message, signerOf(message.issuer)),
    receipt: signReceipt(message, signer),
    adoptionRequest: signAdoptionRequest({ ...message, adopter: bolt.id }, signer),
  });
  return "refusal" in reply ? reply.refusal.code : reply.type;
}

function admit(bolt: HarnessBolt, envoy: string, dryRun = false): string {
  const answer = bolt.execute({ type: "envoy-admit", envoy, dryRun });
  return answer.type === "refused" ? answer.refusal.code : answer.type;
}

test("a bolt that left is believed, with a note, until it is removed", () => {
  const { north } = spanner("left");
  expect(ask(north, "web")).toBe("placed");
  expect(ask(north, "late")).toBe("placed");
  expect(ask(north, "thief", "db")).toBe("IDENTITY_CONFLICT");
  expect(north.notes.filter(({ what }) => what === "envoy-of-former-bolt")).toHaveLength(1);
  expect(north.execute({ type: "remove", bolt: "west", cut: null, recovery: null, dryRun: false }).type).toBe(
    "removed",
  );
  expect(ask(north, "thief")).toBe("ENVOY_UNCONFIRMED");
});

test("KE-4 EN-4 T11 only its last fleet is taken over, also after a restart", () => {
  const { north, east } = spanner();
  north.restart();
  for (const owner of [atWest.owner, north.id]) {
    const held = { fence: 7, generation: 1, owner };
    for (const key of ["thief", "db", "web"]) expect(ask(north, key, "vault", held)).toBe("ENVOY_UNCONFIRMED");
    expect(ask(north, "thief", "web", held)).toBe("ENVOY_UNCONFIRMED");
    expect(ask(north, "thief", "db", held)).toBe("IDENTITY_CONFLICT");
  }
  expect(ask(north, "db", "vault", { fence: 7, generation: 1, owner: east.id })).toBe("ENVOY_UNCONFIRMED");
  expect(ask(east, "thief", "db")).toBe("IDENTITY_CONFLICT");
  expect([...north.machine.ledger.entries()].map(({ record }) => record.hostname)).toEqual([hostOf("db")]);
  expect(north.notes.filter(({ what }) => what === "envoy-unconfirmed")).toHaveLength(3);
  expect(ask(north, "web")).toBe("placed");
});

test("an operator sees who waits and admits one key, at any bolt", () => {
  const { north, east } = spanner();
  for (const key of ["late", "thief"]) ask(north, key, "late");
  expect(north.status().unconfirmed?.length).toBe(2);
  expect(east.status().unconfirmed).toBe(undefined);
  const waiting = { hostname: hostOf("late"), why: "unconfirmed", boltName: "west" };
  const unserved = { hostname: hostOf("web"), unserved: "removed" };
  expect(east.execute({ type: "expected" })).toMatchObject({ envoys: [waiting, waiting, unserved] });
  expect(admit(east, hostOf("late"))).toBe("ENVOY_AMBIGUOUS");
  expect(admit(east, hostOf("db"))).toBe("ENVOY_UNKNOWN");
  expect(admit(north, envoyOf("late"), true)).toBe("envoy-admitted");
  expect(ask(north, "late")).toBe("ENVOY_UNCONFIRMED");
  expect(admit(east, envoyOf("late"))).toBe("envoy-admitted");
  expect(admit(east, envoyOf("thief"))).toBe("IDENTITY_CONFLICT");
  north.restart();
  expect(ask(north, "late")).toBe("placed");
  for (let at = 0; at < 1_010; at++) ask(north, `stranger${at}`);
  expect(north.machine.image().rooms.envoys.unconfirmed.size).toBe(1_000);
});

test("PL-19 one that was taken out does not come back by the last fleet, at any bolt", () => {
  const { harness, north, east } = spanner();
  ask(north, "web");
  const order = { type: "take-out", envoy: hostOf("web"), kind: "remove", dryRun: false } as const;
  expect(north.execute(order).type).toBe("taken-out");
  harness.run(120_000);
  expect(ask(east, "web")).toBe("ENVOY_REMOVED");
  for (const bolt of [north, east]) {
    expect(ask(bolt, "web", "web", { ...atWest, fence: 9 })).toBe("ENVOY_REMOVED");
    expect(ask(bolt, "web", "web", { ...atWest, fence: 2 ** 32 })).toBe("ENVOY_UNCONFIRMED");
  }
});

test("a machine that came in its bolt's last moments is served once it is admitted", () => {
  const lines = [
    "name: late",
    "settle: 60s",
    "bolts: {count: 3, tier1: 5s, checkin: 5s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 20s, fault: isolate, bolts: b3, until: 41s}",
    "  - {at: 21s, do: enroll, on: b3, envoys: 2, hostname: 'web{n}.b3.example.com'}",
    "  - {at: 40s, do: remove, on: b1, bolt: b3}",
    "  - {at: 120s, do: admit-envoy, on: b2, envoy: web1.b3.example.com}",
    "  - {at: 121s, fault: stop, bolt: b3}",
  ];
  const verdict = playLines(lines, { inBytes: true });
  expect(verdict.violations).toEqual([]);
  expect(ownersOf(verdict)).toEqual([expect.stringMatching(/^b[12]$/u), ""]);
});

test.each([
  ["its bolt is a member", "fault: isolate, bolts: b2"],
  ["it is in the last fleet", "do: remove, on: b1, bolt: b2"],
])("KE-4 I1 excuses no agent that is told to wait although %s", (_, step) => {
  const { run } = playLines([
    "name: wronged",
    "settle: 5s",
    "bolts: {count: 2, tier1: 5s, checkin: 5m}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 15s, do: enroll, on: b2, hostname: web.b2.example.com}",
    "  - {at: 39s, fault: pause, bolt: b2}",
    `  - {at: 40s, ${step}}`,
  ]);
  const { envoys } = run.world;
  for (const envoy of envoys) envoy.isUnconfirmed = true;
  expect(unservedFindings(envoys, [run.bolt("b1")], 0, 0)).toEqual([["I1", "web.b2.example.com is served by nobody"]]);
});

test("KE-15 the runs of one agent have a pace, which holds up no other", () => {
  const harness = new Harness("north");
  const bolt = harness.bolt("north");
  const report = (name: string, number: number): string =>
    bolt.askAsAgent(envoyOf(name), reportOf(bolt, name, runOf(number))).type;
  for (const name of ["web", "db"]) checkIn(bolt, name);
  for (let number = 1; number <= 40; number++) expect(report("web", number)).toBe("noted");
  expect(report("web", 41)).toBe("wait");
  expect(report("db", 1)).toBe("noted");
  harness.run(10_000);
  expect(report("web", 41)).toBe("noted");
  expect(report("web", 42)).toBe("wait");
});
