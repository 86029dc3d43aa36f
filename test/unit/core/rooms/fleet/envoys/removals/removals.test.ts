/** Removals between bolts: how they spread, what a start waits for, and what an older database brings. */
import { expect, test } from "vitest";
import { adoptedBy, firstPlacement } from "../../../../../../../src/core/fleet-model/placement.ts";
import type { AgentReply } from "../../../../../../../src/core/fleet-model/agent.ts";
import { ofMs } from "../../../../../../../src/core/kernel/time.ts";
import type { AdminAnswer } from "../../../../../../../src/core/protocol/admin.ts";
import type { Write } from "../../../../../../../src/core/protocol/durable.ts";
import { runChecks } from "../../../../../../../src/adapters/checks/checks.ts";
import { checkIn, checkInOf, hostOf } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { restoreDisk, runningBolts } from "../../../../../../support/harness-gossip.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { askSim } from "../../../../../../support/sim-fleet.ts";
import { signAssignment, signReceipt } from "../../../../../../../src/core/wire/statements.ts";
import { envoyOf, keyOf, signerOf } from "../../../../../../support/toy-signatures.ts";

function takeOut(bolt: HarnessBolt, envoy: string): AdminAnswer {
  return bolt.execute({ type: "take-out", envoy, kind: "remove", dryRun: false });
}

function said(reply: AgentReply | undefined): string | undefined {
  return reply !== undefined && "refusal" in reply ? reply.refusal.code : reply?.type;
}

function tombstoneOf(bolt: HarnessBolt, name: string): Write {
  const state = { type: "removed", kind: "remove", last: firstPlacement(bolt.id) } as const;
  const record = { envoy: envoyOf(name), hostname: hostOf(name), placedBy: "route", token: null, state } as const;
  return { type: "envoy", record, assignment: null };
}

/** Has the bolt serve this key under the hostname of `name`. */
function serveAs(bolt: HarnessBolt, key: string, name: string): void {
  const taken = { genesis: bolt.beacon().message.genesis, envoy: envoyOf(key), hostname: hostOf(name) };
  const placed = { ...taken, placement: firstPlacement(bolt.id) };
  const assignment = signAssignment({ ...placed, issuer: bolt.id, addresses: [], tlsPin: "" }, signerOf(bolt.id));
  bolt.askAsAgent(taken.envoy, {
    ...checkInOf(bolt, name),
    assignment,
    receipt: signReceipt(placed, signerOf(keyOf(key))),
  });
}

function checksOf(bolt: HarnessBolt): string[] {
  return runChecks(bolt.status(), {}).flatMap(({ check, result }) => (result === "ok" ? [] : [check]));
}

// A bolt that has left or was removed passes nothing on, so what was ordered there while it was cut off has to be
// ordered again.
test("PL-102 the answer names who has not heard, and a third bolt passes the removal on", () => {
  const { harness, east, west, north } = runningBolts(["east", "west", "north"]);
  harness.link(east, west);
  harness.link(west, north);
  checkIn(east, "web");
  const adopted = { held: adoptedBy(adoptedBy(firstPlacement(east.id), west.id), north.id) };
  expect(said(checkIn(north, "web", adopted))).toBe("same");
  expect(takeOut(east, hostOf("web"))).toMatchObject({ type: "taken-out", missing: ["north"] });
  expect(said(checkIn(west, "web"))).toBe("ENVOY_REMOVED");
  harness.run(500);
  expect(north.machine.counters().envoys).toBe(0);
  expect(said(checkIn(north, "web", adopted))).toBe("ENVOY_REMOVED");
});

test("PL-102 removals that are given together share the pages that confirm them, and each answer names who lacks it", () => {
  const { harness, east, west } = runningBolts(["east", "west", "north"]);
  harness.link(east, west);
  const names = Array.from({ length: 25 }, (_, at) => `web${at}`);
  for (const name of names) checkIn(east, name);
  const asked = names.map((name) =>
    east.ask({ type: "take-out", envoy: envoyOf(name), kind: "remove", dryRun: false }),
  );
  harness.run(5_000);
  for (const { answer } of asked) expect(answer).toMatchObject({ type: "taken-out", unconfirmed: [{ name: "north" }] });
  expect(east.count("removal-offer", west)).toBeLessThan(10);
  west.restart();
  for (const name of names) expect(west.machine.ledger.log.removalsOf(envoyOf(name)), name).toHaveLength(1);
});

test("PL-19 a bolt whose disk has failed refuses a removed machine that it cannot strike from its records", () => {
  const { harness, east, west } = runningBolts(["east", "west"]);
  const adopted = { held: adoptedBy(firstPlacement(east.id), west.id) };
  checkIn(east, "web");
  checkIn(west, "web", adopted);
  takeOut(east, hostOf("web"));
  west.breakDisk("full");
  harness.link();
  harness.run(500);
  expect(said(checkIn(west, "web", adopted))).toBe("ENVOY_REMOVED");
});

test("PL-104 a restored bolt keeps an agent waiting for a peer, and warns while it serves without one", () => {
  const { harness, east } = runningBolts(["east", "west"], { catchUpUs: ofMs(10_000) });
  const ask = (ms: number, meanwhile = (): void => undefined): string | undefined => {
    const replies: AgentReply[] = [];
    east.sendAsAgent(envoyOf("web"), checkInOf(east, "web"), (reply) => replies.push(reply));
    meanwhile();
    harness.run(ms);
    return said(replies[0]);
  };
  expect(ask(100, () => harness.link())).toBe("same");
  const image = east.disk.image();
  takeOut(east, hostOf("web"));
  restoreDisk(east, image);
  expect(ask(9_000)).toBe("REMEMBERING");
  const title = (): string | undefined => runChecks(east.status(), {}).find(({ check }) => check === "removals")?.title;
  expect(title()).toBe("This server waits for the others");
  expect(ask(1_100)).toBe("same");
  expect(title()).toBe("Removals may be missing");
  restoreDisk(east, image);
  expect(ask(100, () => harness.link())).toBe("ENVOY_REMOVED");
  expect(checksOf(east).includes("removals")).toBe(false);
});

test("the tombstones of an older database enter the log, and end no later enrollment", () => {
  const { harness, east, west } = runningBolts(["east", "west"]);
  const names = Array.from({ length: 1_500 }, (_, at) => `web${at}`);
  east.crash();
  east.write(names.map((name) => tombstoneOf(east, name)));
  east.boot();
  const again = { held: { ...firstPlacement(west.id), generation: 3 } };
  checkIn(west, "web0", again);
  harness.link();
  harness.run(5_000);
  west.restart();
  expect(names.filter((name) => west.machine.ledger.log.removalsOf(envoyOf(name)).length !== 1)).toEqual([]);
  expect(said(checkIn(west, "web1", { held: firstPlacement(east.id) }))).toBe("ENVOY_REMOVED");
  expect(said(checkIn(west, "web0", again))).toBe("same");
});

test.each(["east", "west"] as const)(
  "EN-101 a hostname that east shares with a key at %s is found, and ambiguous",
  (at) => {
    const { harness, ...bolts } = runningBolts(["east", "west"]);
    const { east } = bolts;
    harness.link();
    serveAs(east, "old", "web");
    expect(checksOf(east)).not.toContain("hostnames");
    serveAs(bolts[at], "new", "web");
    harness.run(5_000);
    expect(east.status().sharedHostnames).toEqual([hostOf("web")]);
    expect(checksOf(east).includes("hostnames")).toBe(true);
    expect(takeOut(east, hostOf("web"))).toMatchObject({ refusal: { code: "ENVOY_AMBIGUOUS" } });
    takeOut(east, envoyOf("new"));
    expect(east.status().sharedHostnames).toBeUndefined();
    expect(takeOut(east, hostOf("web"))).toMatchObject({ type: "taken-out", envoy: envoyOf("old") });
  },
);

test("PL-105 a cut lists the thief's removals by time, and leaves out whose hostname was given away", () => {
  const { harness, east, west } = runningBolts(["east", "west"]);
  harness.link();
  for (const name of ["early", "late", "taken", "own"]) checkIn(east, name);
  takeOut(west, hostOf("early"));
  harness.run(5_000);
  const sinceMs = harness.wallMs;
  for (const name of ["late", "taken"]) takeOut(west, hostOf(name));
  takeOut(east, hostOf("own"));
  serveAs(east, "successor", "taken");
  const removed = east.execute({ type: "remove", bolt: "west", cut: null, recovery: null, dryRun: false });
  const order = {
    type: "removals-undo",
    bolt: "west",
    cut: removed.type === "removed" ? removed.cut : [],
    sinceMs,
  } as const;
  const envoys = [
    { hostname: hostOf("taken"), isNameTaken: true },
    { hostname: hostOf("late"), isNameTaken: false },
  ];
  const told = (): unknown[] => ["early", "late", "taken", "own"].map((name) => said(checkIn(east, name)));
  const out = "ENVOY_REMOVED";
  expect(east.execute({ ...order, dryRun: true })).toMatchObject({ envoys });
  expect(told()).toMatchObject([out, out, out, out]);
  expect(east.execute({ ...order, dryRun: false })).toMatchObject({ envoys });
  expect(told()).toMatchObject([out, "placed", out, out]);
});

test("PL-105 a cut does not list a machine that has enrolled again and has another hostname by now", () => {
  const verdict = playLines([
    "name: back under another name",
    "bolts: {count: 3, tier1: 5s, checkin: 20s}",
    "settle: 1m",
    "steps:",
    "  - {at: 100ms, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 20s, do: enroll, on: b1, envoys: 2, hostname: 'web{n}.b1.example.com'}",
    "  - {at: 30s, do: make-token, on: b2, as: names, hostnames: '*', uses: 5}",
    "  - {at: 40s, do: take-out, on: b3, envoy: web1.b1.example.com}",
    "  - {at: 41s, do: take-out, on: b3, envoy: web2.b1.example.com}",
    "  - {at: 50s, do: enroll-again, enrollment_token: names, envoys: web1.b1.example.com, via: b1}",
    "  - {at: 80s, do: rename-with, enrollment_token: names, envoys: web1.b1.example.com, hostname: db1.b1.example.com}",
  ]);
  const removed = askSim(verdict, "b2", { type: "remove", bolt: "b3", cut: null, recovery: null, dryRun: false });
  const cut = removed.type === "removed" ? removed.cut : [];
  const undone = askSim(verdict, "b2", { type: "removals-undo", bolt: "b3", cut, sinceMs: 0, dryRun: true });
  expect({ violations: verdict.violations, undone }).toMatchObject({
    violations: [],
    undone: { envoys: [{ hostname: "web2.b1.example.com" }] },
  });
});
