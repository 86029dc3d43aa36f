/** Ephemeral machines at real bolts: their names, who enrolls them, and how they are forgotten and banned. */
import { expect, test } from "vitest";
import { ephemeralFindings } from "../../../../../../src/adapters/checks/ephemeral-checks.ts";
import type { AgentReply, CheckIn } from "../../../../../../src/core/fleet-model/agent.ts";
import {
  enrollmentTokenId,
  type SignedAssignment,
  type SignedEnrollmentToken,
} from "../../../../../../src/core/fleet-model/statement.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { ofMs } from "../../../../../../src/core/kernel/time.ts";
import { ephemeralName, taggedPattern } from "../../../../../../src/core/pattern/ephemeral.ts";
import { linesForToken } from "../../../../../../src/core/policy/token-lines.ts";
import type { BoltConfig } from "../../../../../../src/core/rooms/context.ts";
import { signAdoptionRequest, signReceipt } from "../../../../../../src/core/wire/statements.ts";
import { checkIn, checkInOf } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { settled } from "../../../../../support/harness-gossip.ts";
import { envoyOf, keyOf, signerOf } from "../../../../../support/toy-signatures.ts";
import { fleetFindings } from "../../../../../../src/adapters/checks/fleet-checks.ts";
import type { Run } from "../../../../../../src/core/fleet-model/run.ts";
import { runOf } from "../../../../../support/sim-runs.ts";
import { untold } from "../../../../../../src/core/fleet-model/packed-facts.ts";
import { listOrder, local, type EnvoysAnswer } from "../../../../../support/sim-fleet.ts";
import type { DrainRequest } from "../../../../../../src/core/rooms/fleet/envoys/moves/drain.ts";

function said(reply: { readonly type: string; readonly refusal?: { readonly code: string } }): string {
  return reply.refusal?.code ?? reply.type;
}

function create(bolt: HarnessBolt, pattern: string, count = 100) {
  return bolt.execute({ type: "token-create", pattern, count, ttlMs: 86_400_000, dryRun: false });
}

function tokenFor(...asked: Parameters<typeof create>): SignedEnrollmentToken {
  const answer = create(...asked);
  return required(answer.type === "token-created" ? answer.token : null, JSON.stringify(answer));
}

function site(config: Partial<BoltConfig> = {}) {
  const bolts = settled(3, { checkinUs: ofMs(1_000), forgetAfterUs: ofMs(10_000), ...config });
  return { ...bolts, token: tokenFor(bolts.first, "b0-{id}.web") };
}

function machineOf(key: string, token: SignedEnrollmentToken) {
  const envoy = envoyOf(key);
  const name = ephemeralName(token.message.pattern, envoy);
  let assignment: SignedAssignment | null = null;
  return {
    envoy,
    name,
    enroll(bolt: HarnessBolt, hostname = name): AgentReply {
      const reply = bolt.askAsAgent(envoy, { type: "enroll", hostname, token, again: false });
      if (reply.type === "enrolled") ({ assignment } = reply);
      return reply;
    },
    report(bolt: HarnessBolt, over: Partial<Run> = {}): void {
      const { hostname, placement: held } = required(assignment, "not enrolled").message;
      expect(said(bolt.askAsAgent(envoy, { type: "report", hostname, held, run: runOf(1, over) }))).toBe("noted");
    },
    checkIn(bolt: HarnessBolt, over: Partial<CheckIn> = {}): string {
      const { genesis, hostname, placement } = required(assignment, "not enrolled").message;
      const receipt = signReceipt({ genesis, envoy, hostname, placement }, signerOf(keyOf(key)));
      return said(
        bolt.askAsAgent(envoy, checkInOf(bolt, key, { hostname, held: placement, assignment, receipt, ...over })),
      );
    },
    /** Asks this bolt to adopt it, and takes the placement that it gets. */
    moveTo(bolt: HarnessBolt): void {
      const { genesis, hostname, placement } = required(assignment, "not enrolled").message;
      const signer = signerOf(keyOf(key));
      const receipt = signReceipt({ genesis, envoy, hostname, placement }, signer);
      const adoptionRequest = signAdoptionRequest({ genesis, envoy, hostname, placement, adopter: bolt.id }, signer);
      const shown = { hostname, held: placement, assignment, receipt, adoptionRequest };
      const reply = bolt.askAsAgent(envoy, checkInOf(bolt, key, shown));
      assignment = required(reply.type === "placed" ? reply.assignment : null, said(reply));
    },
  };
}

function served(bolt: HarnessBolt, key: string, token: SignedEnrollmentToken): ReturnType<typeof machineOf> {
  const machine = machineOf(key, token);
  expect(said(machine.enroll(bolt))).toBe("enrolled");
  expect(machine.checkIn(bolt)).toBe("same");
  return machine;
}

const recordsAt = (bolt: HarnessBolt): number => bolt.disk.saved().envoys.length;

test("EP-101 a token gives each key one name, and no other token gives a name of that form", () => {
  const { first, token } = site();
  const a = machineOf("a", token);
  const b = machineOf("b", token);
  expect(a.name).toMatch(/^b0-\d{8}-\d{16}\.web$/u);
  for (const wish of [b.name, a.name.replace(".web", ".db"), "ip-10-0-3-7"])
    expect(a.enroll(first, wish)).toMatchObject({ refusal: { code: "VOUCHER_REFUSED", value: a.name } });
  const wide = tokenFor(first, "*");
  for (const key of ["a", "b"]) expect(said(machineOf(key, wide).enroll(first, a.name))).toBe("VOUCHER_REFUSED");
  served(first, "a", token);
  const renames = checkInOf(first, "a").held;
  const renamed = first.askAsAgent(a.envoy, { type: "enroll", hostname: "b0-db", token: wide, again: false, renames });
  expect(said(renamed)).toBe("VOUCHER_REFUSED");
});

test.each(["{id}.*.com", "{id}.{id}.com", "{id}.{host}.com", "web1{id}.com", "{id}7.com", `${"x".repeat(40)}{id}.com`])(
  "%s gives no names",
  (text) => expect(taggedPattern(text, 7)).toMatchObject({ refusal: { code: "PATTERN_INVALID" } }),
);

test("a pattern that is copied from a list gets a tag of its own", () => {
  expect(taggedPattern("12345678-{ID}.Web.com", 7)).toMatchObject({ value: "00000007-{id}.web.com" });
});

test("the lines that a machine could choose by its digits are found", () => {
  const lines = ["db*", "*7.web.com", "*a.web.com", "*.web.com", "*1*"].map((match) => ({ match }));
  expect(linesForToken(lines, "00000002-{id}.web.com")).toEqual({ all: "*.web.com", some: ["*7.web.com"] });
  expect(linesForToken(lines, "00000002-{id}.app.com")).toEqual({ all: null, some: ["*1*"] });
});

test("EP-102 another bolt enrolls an ephemeral name of one that is off, and an ordinary name once that is declared dead", () => {
  const { harness, first, second, token } = site();
  const wide = tokenFor(first, "*");
  const unclaimed = tokenFor(first, "{id}.nowhere");
  first.crash();
  harness.run(5_000);
  served(second, "a", token);
  expect(machineOf("c", wide).enroll(second, "b0-db")).toMatchObject({ type: "wait" });
  expect(said(second.execute({ type: "takeover", bolt: first.id, dryRun: false }))).toBe("fenced");
  served(second, "b", token);
  expect(machineOf("c", wide).enroll(second, "b0-db")).toMatchObject({ type: "enrolled" });
  expect(machineOf("d", unclaimed).enroll(second)).toMatchObject({ type: "refused", refusal: { code: "NO_OWNER" } });
});

test("EP-103 only an ephemeral machine is forgotten, its time begins anew at a start, and it may come back", () => {
  const { harness, first, token } = site();
  const machine = served(first, "a", token);
  machineOf("never-heard", token).enroll(first);
  checkIn(first, "ordinary");
  expect(said(checkIn(first, "ordinary", { isLeaving: true }))).toBe("same");
  harness.run(8_000);
  first.restart();
  harness.run(8_000);
  expect(recordsAt(first)).toBe(3);
  harness.run(4_000);
  expect(recordsAt(first)).toBe(1);
  expect(first.machine.license().counted).toBe(1);
  expect(first.notes.filter(({ what }) => what === "envoy-forgotten")).toHaveLength(2);
  expect(machine.checkIn(first)).toBe("same");
});

test("the count is of the machines at once, and one that signs off makes room", () => {
  const { harness, first, second } = site();
  const token = tokenFor(first, "b0-{id}.db", 1);
  const machine = served(first, "a", token);
  expect(machineOf("b", token).enroll(first)).toMatchObject({ type: "wait", refusal: { code: "VOUCHER_REFUSED" } });
  expect(machine.checkIn(first, { isLeaving: true })).toBe("left");
  harness.run(20);
  served(first, "b", token);
  machine.checkIn(first);
  const id = enrollmentTokenId(token);
  expect(second.execute({ type: "token-list" })).toMatchObject({ tokens: [{ id, used: 2 }, { used: 0 }] });
  expect(second.execute({ type: "token-envoys", token: id, after: "" })).toMatchObject({ envoys: [{}, {}] });
});

test("a push does not count a machine that signs off while it waits", () => {
  const { harness, first, token } = site();
  const machine = served(first, "a", token);
  const told = first.ask({ type: "push", bolt: null, choice: { type: "all" }, dryRun: false });
  harness.settle();
  expect(machine.checkIn(first, { isLeaving: true })).toBe("left");
  harness.run(20);
  expect(first.pushes).toHaveLength(1);
  for (const { end } of first.pushes.splice(0)) end(false);
  harness.run(20);
  expect(told.answer).toMatchObject({ report: { counts: { delivered: 0, queued: 0, unreachable: 0 }, envoys: [] } });
});

test("EP-104 a ban at any bolt keeps out a forgotten machine, or all of a token, also after a restart", () => {
  const { harness, first, second, token } = site();
  const ban = (name: string): string => said(second.execute({ type: "envoy-ban", name, dryRun: false }));
  const a = served(first, "a", token);
  const b = served(first, "b", token);
  const other = served(first, "c", tokenFor(first, "b0-{id}.web"));
  harness.run(12_000);
  expect(recordsAt(first)).toBe(0);
  expect(ban("b0-{id}.web")).toBe("PATTERN_INVALID");
  expect(ban("b0-db")).toBe("PATTERN_INVALID");
  expect(ban(a.name)).toBe("banned");
  expect(a.checkIn(first)).toBe("ENVOY_REMOVED");
  expect(said(a.enroll(first))).toBe("ENVOY_REMOVED");
  expect(b.checkIn(first)).toBe("same");
  ban(token.message.pattern);
  harness.run(20);
  expect(recordsAt(first)).toBe(0);
  first.restart();
  harness.run(100);
  expect(b.checkIn(first)).toBe("ENVOY_REMOVED");
  expect(other.checkIn(first)).toBe("same");
});

test("EP-104 a bolt that cannot delete a banned machine does not serve it", () => {
  const { first, second, token } = site();
  const machine = served(first, "a", token);
  first.breakDisk("full");
  second.execute({ type: "envoy-ban", name: machine.name, dryRun: false });
  expect(recordsAt(first)).toBe(1);
  expect(machine.checkIn(first)).toBe("ENVOY_REMOVED");
});

test("a machine that has signed off and is still on record alarms no bolt", () => {
  const { harness, first, second, token } = site();
  const machine = served(first, "a", token);
  first.breakDisk("full");
  machine.checkIn(first, { isLeaving: true });
  harness.run(4_000);
  for (const bolt of [first, second])
    expect(fleetFindings(bolt.status(), {})[0]).toMatchObject({ result: "ok", count: 1 });
});

test("a sign-off that could not be stored is on disk before a newcomer has its place", () => {
  const { harness, first, second } = site({ checkinUs: ofMs(30_000), forgetAfterUs: ofMs(3_600_000) });
  const token = tokenFor(first, "b0-{id}.db", 1);
  const machine = served(first, "a", token);
  const stallWrites = (stalledSinceMs: number | null): void => {
    const copy = { standby: second.id, isLinked: true, problem: null, position: 1, acknowledged: 1, behindSince: null };
    const sync = { isSynchronous: true, asynchronousSinceMs: null, waitingWrites: 0, stalledSinceMs };
    const status = { sending: { ...copy, ...sync, state: "following" }, kept: [] } as const;
    first.machine.step({ type: "copy", status }, harness.now);
  };
  stallWrites(1);
  expect(machine.checkIn(first, { isLeaving: true })).toBe("left");
  harness.run(20);
  stallWrites(null);
  served(first, "b", token);
  expect(recordsAt(first)).toBe(2);
  first.restart();
  harness.run(35_000);
  expect(recordsAt(first)).toBe(1);
});

test("a removed machine keeps its tombstone, and its token does not let it in again", () => {
  const { harness, first, token } = site();
  const machine = served(first, "a", token);
  first.execute({ type: "take-out", envoy: machine.name, kind: "remove", dryRun: false });
  harness.run(12_000);
  expect(recordsAt(first)).toBe(1);
  expect(machine.checkIn(first)).toBe("ENVOY_REMOVED");
  expect(said(machine.enroll(first))).toBe("ENVOY_REMOVED");
});

test("a bolt that is back from the dead learns of an adopted machine that has signed off since", () => {
  const { harness, first, second, token } = site({ forgetAfterUs: ofMs(3_600_000) });
  const machine = served(first, "a", token);
  harness.run(4_000);
  first.crash();
  harness.run(5_000);
  second.execute({ type: "takeover", bolt: first.id, dryRun: false });
  machine.moveTo(second);
  expect(machine.checkIn(second)).toBe("same");
  expect(machine.checkIn(second, { isLeaving: true })).toBe("left");
  harness.run(5_000);
  first.restart();
  // The stream is up, and its question comes late.
  harness.cut(first, second);
  harness.link();
  harness.run(3_000);
  expect(recordsAt(second)).toBe(1);
  harness.cuts.clear();
  harness.run(20_000);
  expect([first.machine.counters().envoys, recordsAt(second)]).toEqual([0, 0]);
});

test("the machines of a dead bolt give up their seats, and a restart does not bring them back", () => {
  const { harness, first, second, token } = site({ licenseMode: "aggregate" });
  const seen = () => [second.status().unserved?.[0]?.counters.envoys, second.machine.license().counted];
  served(first, "a", token);
  checkIn(first, "ordinary");
  harness.run(4_000);
  first.crash();
  harness.run(5_000);
  second.execute({ type: "takeover", bolt: first.id, dryRun: false });
  harness.run(5_000);
  expect(seen()).toEqual([2, 2]);
  harness.run(70_000);
  expect(seen()).toEqual([1, 1]);
  second.restart();
  harness.run(100);
  expect(seen()[0]).toBe(1);
});

test.each([
  { all: 10, gone: 5, leave: false, result: "warning" },
  { all: 11, gone: 5, leave: false, result: "ok" },
  { all: 5, gone: 4, leave: false, result: "ok" },
  { all: 10, gone: 9, leave: true, result: "ok" },
])("$gone of $all machines go (leave: $leave): $result", ({ all, gone, leave, result }) => {
  const { harness, first, token } = site();
  const machines = Array.from({ length: all }, (_, at) => served(first, `m${at}`, token));
  const resultWith = (alive: typeof machines, seconds: number): string | undefined => {
    for (let second = 0; second < seconds; second++) {
      for (const machine of alive) machine.checkIn(first);
      harness.run(1_000);
    }
    return ephemeralFindings(first.machine.checkInputs().ephemeral)[0]?.result;
  };
  if (leave) for (const machine of machines.slice(0, gone)) machine.checkIn(first, { isLeaving: true });
  expect(resultWith(machines.slice(gone), 25)).toEqual(result);
  expect(recordsAt(first)).toEqual(all - gone);
  expect(resultWith(machines, 2)).toBe("ok");
});

function failedAt(bolt: HarnessBolt): number {
  const answer = bolt.execute({ type: "run-failures" });
  return answer.type === "run-failures" ? (answer.failedAndGone?.[0]?.machines ?? 0) : -1;
}

test("EP-111 every bolt knows of failing machines that are forgotten, until they are back or banned", () => {
  const { harness, first, second, token } = site();
  const leaver = served(first, "a", token);
  const killed = served(first, "b", token);
  for (const machine of [leaver, killed]) machine.report(first, { error: "no disk" });
  served(first, "c", token).report(first);
  leaver.checkIn(first, { isLeaving: true });
  harness.run(15_000);
  expect([first, second].map(failedAt)).toEqual([2, 2]);
  first.restart();
  harness.link();
  harness.run(5_000);
  expect([first, second].map(failedAt)).toEqual([2, 2]);
  killed.checkIn(first);
  harness.run(2_000);
  expect([first, second].map(failedAt)).toEqual([1, 1]);
  second.execute({ type: "envoy-ban", name: leaver.name, dryRun: false });
  harness.run(35_000);
  expect([first, second].map(failedAt)).toEqual([0, 0]);
});

test.each([
  { hours: 1, isReplaced: true },
  { hours: 24, isReplaced: false },
])("a failed machine counts for $hours hours; replaced: $isReplaced", ({ hours, isReplaced }) => {
  const { harness, first } = settled(2, {
    checkinUs: ofMs(3_600_000),
    tier1Us: ofMs(300_000),
    tier2Us: ofMs(3_600_000),
  });
  const token = tokenFor(first, "b0-{id}.web");
  const machine = served(first, "a", token);
  machine.report(first, { error: "no disk" });
  machine.checkIn(first, { isLeaving: true });
  if (isReplaced) served(first, "b", token).report(first);
  harness.run(hours * 3_600_000 - 60_000);
  expect(failedAt(first)).toBe(1);
  harness.run(600_000);
  expect(failedAt(first)).toBe(0);
});

test("EP-110 the name of a forgotten machine finds its runs at any bolt, and goes when they have expired", () => {
  const { harness, first, second, token } = site({ retentionUs: ofMs(20_000) });
  const machine = served(first, "a", token);
  const settings = (): string =>
    JSON.stringify(first.disk.load({ type: "scan", table: "settings", after: "", heldSinceMs: 0, limit: 999 }));
  machine.report(first);
  machine.checkIn(first, { isLeaving: true });
  harness.run(20);
  first.restart();
  harness.link();
  harness.run(35_000);
  expect(second.execute({ type: "run-show", envoy: machine.name, number: null })).toMatchObject({
    run: { hostname: machine.name },
  });
  expect(settings()).toContain(`last-name/${machine.envoy}`);
  served(first, "b", token).report(first, { startedMs: 4_000_000_000_000 });
  harness.run(20);
  expect(settings()).not.toContain("last-name/");
});

const patient = { forgetAfterUs: ofMs(60_000) };
const namesAt = (bolt: HarnessBolt): string[] =>
  bolt.disk
    .saved()
    .envoys.map(({ record }) => record.hostname)
    .sort();

test("EP-105 one offline machine gives way to each newcomer of its token, the longest silent first", () => {
  const { harness, first, token: other } = site(patient);
  const token = tokenFor(first, "b0-{id}.db", 2);
  const stranger = served(first, "stranger", other);
  const a = served(first, "a", token);
  served(first, "b", token);
  harness.run(1_000);
  a.checkIn(first);
  expect(said(machineOf("c", token).enroll(first))).toBe("VOUCHER_REFUSED");
  harness.run(5_000);
  const c = served(first, "c", token);
  expect(namesAt(first)).toEqual([stranger.name, a.name, c.name].sort());
  served(first, "d", token);
  expect(said(machineOf("e", token).enroll(first))).toBe("VOUCHER_REFUSED");
});

test("EP-105 none gives way just after a start or a takeover", () => {
  const { harness, first, second } = site(patient);
  const token = tokenFor(first, "b0-{id}.db", 1);
  const a = served(first, "a", token);
  const enrolls = (key: string): string => said(machineOf(key, token).enroll(first));
  harness.run(5_000);
  first.restart();
  harness.run(1_500);
  expect(enrolls("b")).toBe("VOUCHER_REFUSED");
  second.crash();
  harness.run(5_000);
  first.execute({ type: "takeover", bolt: second.id, dryRun: false });
  harness.run(1_500);
  expect(enrolls("b")).toBe("VOUCHER_REFUSED");
  harness.run(1_500);
  expect(enrolls("b")).toBe("enrolled");
  expect(a.checkIn(first)).toBe("same");
});

test("EP-105 beyond the count, one machine gives way for each refusal, and none if that cannot make room", () => {
  const { harness, first, token: other } = site(patient);
  const token = tokenFor(first, "b0-{id}.db", 1);
  served(first, "stranger", other);
  const a = served(first, "a", token);
  harness.run(8_000);
  served(first, "b", token);
  for (let second = 0; second < 8; second++) {
    expect(a.checkIn(first)).toBe("same");
    harness.run(1_000);
  }
  const newcomer = machineOf("c", token);
  expect([said(newcomer.enroll(first)), recordsAt(first)]).toEqual(["VOUCHER_REFUSED", 3]);
  harness.run(8_000);
  expect([said(newcomer.enroll(first)), recordsAt(first)]).toEqual(["VOUCHER_REFUSED", 2]);
  expect(said(newcomer.enroll(first))).toBe("enrolled");
});

test("EP-105 beyond the license too, one machine gives way for each refusal", () => {
  const { harness, first, token } = site(patient);
  const { nodes } = first.machine.license();
  const evicted = served(first, "evicted", token);
  harness.run(1_000);
  for (let n = 1; n < nodes; n++) served(first, `m${n}`, token);
  harness.run(8_000);
  const other = tokenFor(first, "b0-{id}.db");
  served(first, "replacement", other);
  expect([evicted.checkIn(first), recordsAt(first)]).toEqual(["same", nodes + 1]);
  const newcomer = machineOf("newcomer", other);
  expect([said(newcomer.enroll(first)), recordsAt(first)]).toEqual(["LICENSE_LIMIT", nodes]);
  expect([said(newcomer.enroll(first)), recordsAt(first)]).toEqual(["enrolled", nodes]);
});

test("EP-105 a seat of the license is freed here or at another bolt, and the warning of vanished machines stays", () => {
  const { harness, first, second, token } = site({ ...patient, licenseMode: "aggregate" });
  const { nodes } = first.machine.license();
  const elsewhere = tokenFor(second, "b1-{id}.db");
  for (let n = 0; n < nodes; n++) served(first, `m${n}`, token);
  harness.run(8_000);
  served(first, "near", tokenFor(first, "b0-{id}.db"));
  expect(recordsAt(first)).toBe(nodes);
  harness.run(2_000);
  served(second, "far", elsewhere);
  expect(said(machineOf("on the same seat", token).enroll(first))).toBe("BUSY");
  expect(recordsAt(first)).toBe(nodes - 1);
  expect(first.machine.checkInputs().ephemeral).toMatchObject({ vanished: [{ vanished: nodes }] });
});

test("a drain does not wait for dead ephemeral machines, their time runs on, and they give way at their target", () => {
  const { harness, first, second } = site({ forgetAfterUs: ofMs(20_000) });
  const token = tokenFor(first, "b0-{id}.db", 2);
  const move = (request: DrainRequest) => first.execute({ type: "drain", bolt: first.id, to: second.id, request });
  served(first, "a", token);
  served(first, "b", token);
  harness.run(12_000);
  move({ type: "start", to: second.id, perS: 10, dryRun: false });
  harness.run(3_000);
  expect(recordsAt(second)).toBe(2);
  expect(move({ type: "status" })).toMatchObject({
    report: { state: "drained", underway: 2, unawaited: 2, stragglers: [] },
  });
  const c = served(second, "c", token);
  first.crash();
  harness.run(4_000);
  expect(recordsAt(second)).toBe(2);
  harness.run(4_000);
  expect(namesAt(second)).toEqual([c.name]);
});

test("EP-103 a hand-over that needs several attempts does not shorten the silence of a machine", () => {
  const { harness, first, second } = site({ forgetAfterUs: ofMs(40_000) });
  const machine = served(first, "a", tokenFor(first, "b0-{id}.db"));
  const reassign = { type: "reassign", envoy: machine.envoy, from: first.id, to: second.id, dryRun: false } as const;
  // The target promises at once, and its answer is lost.
  first.ask(reassign);
  harness.until((event) => event.type === "reply" && event.call.request.type === "offer-envoy");
  harness.run(22_000);
  expect(first.execute(reassign)).toMatchObject({ type: "reassigned" });
  harness.run(15_000);
  expect(recordsAt(second)).toBe(1);
  harness.run(10_000);
  expect(recordsAt(second)).toBe(0);
});

test("a dead machine leaves the inventory, and no list, once an online one at any bolt has its address", () => {
  const { harness, first, second, token } = site(patient);
  const at = (address: string) => ({
    software: { version: "0.4.0", level: 6 },
    facts: { ...untold, addresses: address },
  });
  const listed = (over = {}): number =>
    (second.execute(listOrder({ readPreference: local, ...over })) as EnvoysAnswer).envoys.length;
  served(first, "dead", token).checkIn(first, at("192.0.2.7"));
  served(first, "dead too", token).checkIn(first, at("192.0.2.7"));
  served(first, "apart", token).checkIn(first, at("192.0.2.8"));
  checkIn(first, "ordinary");
  checkIn(first, "ordinary", at("192.0.2.7"));
  harness.run(8_000);
  expect(listed({ omitsDisplaced: true })).toBe(4);
  served(second, "new", tokenFor(second, "b1-{id}.db")).checkIn(second, at("192.0.2.7"));
  expect(listed({ omitsDisplaced: true })).toBe(3);
  expect(listed()).toBe(5);
});

test("a drain waits for an ephemeral machine that has fetched its new placement, and does not reach its target", () => {
  const { harness, first, second, token } = site(patient);
  const move = (request: DrainRequest) => first.execute({ type: "drain", bolt: first.id, to: second.id, request });
  const machine = served(first, "a", token);
  move({ type: "start", to: second.id, perS: 10, dryRun: false });
  harness.run(1_500);
  expect(machine.checkIn(first)).toBe("placed");
  harness.run(10_000);
  expect(move({ type: "status" })).toMatchObject({
    report: { state: "draining", stragglers: [{ hostname: machine.name }] },
  });
});

test("EP-103 a machine that repeats its enrollment has been heard", () => {
  const { harness, first, token } = site();
  const machine = machineOf("a", token);
  machine.enroll(first);
  harness.run(8_000);
  machine.enroll(first);
  harness.run(8_000);
  expect(recordsAt(first)).toBe(1);
  harness.run(4_000);
  expect(recordsAt(first)).toBe(0);
});

test("a token's list does not count a machine at a bolt to which it was only offered", () => {
  const { harness, first, second, token } = site();
  const { envoy } = served(first, "a", token);
  // The target promises at once, and its answer is lost.
  first.ask({ type: "reassign", envoy, from: first.id, to: second.id, dryRun: false });
  harness.until((event) => event.type === "reply" && event.call.request.type === "offer-envoy");
  harness.run(6_000);
  expect([first, second].map(recordsAt)).toEqual([1, 1]);
  expect(first.execute({ type: "token-list" })).toMatchObject({ tokens: [{ used: 1 }] });
});
