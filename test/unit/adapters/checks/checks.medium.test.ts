/** What the checks say in states where something is unknown, out of date or over, and whether their advice works. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import type { Verdict } from "../../../../sim/play/play.ts";
import { checksOf } from "../../../../sim/world/doctor.ts";
import { runChecks } from "../../../../src/adapters/checks/checks.ts";
import { fleetFindings } from "../../../../src/adapters/checks/fleet-checks.ts";
import { pairFindings } from "../../../../src/adapters/checks/pair-checks.ts";
import { PeerLinks } from "../../../../src/adapters/checks/peer-links.ts";
import { spannerFindings } from "../../../../src/adapters/checks/spanner-checks.ts";
import { problemsOf, type Finding } from "../../../../src/adapters/status/finding.ts";
import { statusListing } from "../../../../src/adapters/terminal/status-listing.ts";
import { allEnvoys } from "../../../../src/core/protocol/envoys.ts";
import { noEnvoys } from "../../../../src/core/protocol/fleet.ts";
import type { StatusReport } from "../../../../src/core/protocol/status.ts";
import { boltReport, statusReport, west } from "../../../support/cli-world.ts";
import { playLines } from "../../../support/play-lines.ts";
import { listOf } from "../../../support/sim-fleet.ts";

const pair = "count: 2, each: {b1: {standalone: true, peers: {standby: b2, sync: none}}, b2: {standalone: true}}";

/** b1 serves three machines, and admits the `others`. The run ends two minutes after the last step. */
function play(bolts: string, others: string, ...steps: string[]): Verdict {
  const verdict = playLines([
    "name: checks",
    `bolts: {tier1: 5s, checkin: 10s, ${bolts}}`,
    "settle: 2m",
    "steps:",
    "  - {at: 1s, do: found, on: b1}",
    `  - {at: 2s, do: admit, bolts: [${others}], by: b1}`,
    '  - {at: 10s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}',
    ...steps.map((step) => `  - {${step}}`),
  ]);
  expect(verdict.violations).toEqual([]);
  return verdict;
}

function found({ run }: Verdict, on: string, check: string): Finding | undefined {
  return checksOf(run.bolt(on)).find((one) => one.check === check);
}

test("the counts of a silent bolt are given as its last known ones", () => {
  const verdict = play("count: 2", "b2", "at: 50s, fault: crash, bolt: b1", 'at: 50s, fault: agent-crash, envoys: "*"');
  for (const check of ["fleet", "convergence"])
    expect(found(verdict, "b2", check)?.says).toContain("counted as last known: 3 envoys of silent bolts (3 at b1)");
});

test("a bolt whose counts have never arrived is named as not counted", () => {
  const unheard = boltReport({ name: "north-1", marks: ["never heard"], ageMs: null, counters: noEnvoys });
  const [fleet] = fleetFindings(statusReport({ bolts: [boltReport(), unheard] }), {});
  expect(fleet?.says).toBe("12 envoys, none known to be offline; not counted: any envoys of north-1");
});

test("a standby that is cut off says up to when its copy is complete", () => {
  expect(found(play(pair, "b2"), "b2", "copy of b1")?.says).toBe("complete");
  const cut = play(
    pair,
    "b2",
    "at: 50s, fault: partition, groups: [[b1], [b2]]",
    "at: 60s, do: publish, on: b1, says: new",
  );
  expect(found(cut, "b2", "copy of b1")?.says).toMatch(/^complete up to 2026-01-01T00:00:\d\dZ\. Later changes/u);
});

test.each(["-1h", "-200s", "-50s", "1h"])("the lag of a copy stays true when the primary's clock jumps by %s", (by) => {
  const verdict = play(
    pair,
    "b2",
    "at: 50s, fault: crash, bolt: b2",
    `at: 150s, fault: clock-jump, bolt: b1, by: ${by}`,
  );
  const { world } = verdict.run;
  const { lagMs, behindSinceMs } = verdict.run.bolt("b1").status()?.pair?.sending ?? expect.unreachable();
  expect(lagMs).toBeCloseTo(world.loop.nowUs / 1_000 - 50_000, -3);
  expect(behindSinceMs).toBeCloseTo(verdict.run.bolt("b1").wallMs() - (lagMs ?? 0), -1);
  expect(found(verdict, "b1", "copy")?.title).toBe("The copy at the standby is behind");
});

test.each(["-1h", "1h"])("the age of a copy stays true when the standby's clock jumps by %s", (by) => {
  const { run } = play(
    pair,
    "b2",
    "at: 50s, fault: partition, groups: [[b1], [b2]]",
    `at: 150s, fault: clock-jump, bolt: b2, by: ${by}`,
  );
  const ageMs = run.bolt("b2").status()?.pair?.primaries[0]?.copy?.ageMs ?? 0;
  // The primary confirms an idle copy every ten seconds.
  expect(Math.abs(ageMs - (run.world.loop.nowUs / 1_000 - 45_000))).toBeLessThan(6_000);
});

test("a link that keeps coming up and breaking is reported whenever it is down", () => {
  play(pair, "b2", "at: 50s, fault: stream-corrupt, share: 90%, until: 200s");
});

test("a silent peer gets no more time because its link comes up again", () => {
  const links = new PeerLinks();
  const status = statusReport({ bolts: [boltReport({ marks: ["stale"] })], multicastWorks: null });
  const checksAt = (nowMs: number): string[] => {
    links.onLink(west, false, "connection reset", nowMs);
    links.onLink(west, true, "", nowMs);
    return problemsOf(spannerFindings(status, links.inputs(status, nowMs))).map(({ check }) => check);
  };
  expect([0, 6_000, 12_000, 18_000].map(checksAt)).toEqual([[], [], ["peer west-1"], ["peer west-1"]]);
});

test("a simulated server says why a peer cannot be reached, and that a drained bolt is back", () => {
  const verdict = play(
    "count: 3",
    "b2, b3",
    "at: 30s, do: drain, on: b1, bolt: b2, to: b1",
    "at: 50s, do: doctor, on: b1",
    "at: 60s, fault: restart, bolt: b2",
    "at: 60s, fault: crash, bolt: b3",
  );
  expect(found(verdict, "b1", "peer b3")?.says).toBe("its link is down (b3:1530: connection refused)");
  expect(found(verdict, "b1", "drain of b2")?.title).toBe("b2 is still drained");
});

test("a standby without a whole copy is not advised a promotion that would be refused", () => {
  const cut = "at: 50s, fault: partition, groups: [[b1], [b2]]";
  expect(found(play(pair, "b2", cut), "b2", "primary b1")?.next).toMatch(/server promote b1$/u);
  const verdict = play(pair, "b2", "at: 1500ms, fault: copy-full, bolt: b2, until: 60s", cut);
  expect(found(verdict, "b2", "primary b1")?.next).toMatch(/could come back.*server promote b1 --without-copy$/u);
  const standby = verdict.run.bolt("b2");
  const status = standby.status() ?? expect.unreachable();
  for (const inputs of [{ ...standby.checkInputs(), isCopyOpening: true }, {}])
    expect(pairFindings(status, inputs)[0]?.next).toMatch(/server promote b1$/u);
});

test("twin rows, which stay for ever, are not given as two processes that run now, and hide no other state", () => {
  const alarms = [{ kind: "twin-rows", origin: west, rows: [] }] as const;
  const titleOf = (over: Partial<StatusReport>, ...marks: "fenced"[]): string | undefined => {
    const status = statusReport({ bolts: [boltReport({ marks: ["duplicate", ...marks] })], ...over });
    return runChecks(status, {}).find(({ check }) => check === "bolt west-1")?.title;
  };
  expect(titleOf({})).toBe("west-1 runs twice");
  expect(titleOf({ alarms })).toBe("west-1 has run twice");
  expect(titleOf({ alarms, mode: "standalone" })).toBe("west-1 has run twice");
  expect(titleOf({ alarms }, "fenced")).toBe("west-1 is fenced");
});

test("policy.accept may keep the old key of a bolt whose new key it has", () => {
  const { run } = play(
    "count: 2, also: [b3]",
    "b2",
    "at: 50s, do: leave, bolt: b2, successor: b3",
    "at: 60s, do: admit, bolts: b3, by: b1",
  );
  const oldKey = run.bolt("b2").id;
  const newKey = run.bolt("b3").id;
  const warned = (on: string, ...accept: string[]): string[] => {
    const server = run.bolt(on);
    server.config = { ...server.config, policyAccept: accept };
    server.restart();
    return checksOf(server).flatMap(({ check, says }) => (check === "policy.accept" ? says : []));
  };
  expect(warned("b1", oldKey, newKey)).toEqual([]);
  expect(warned("b3", oldKey.toUpperCase())).toEqual([]);
  expect(warned("b1", oldKey)).toEqual([expect.stringContaining(newKey)]);
  expect(warned("b1", "ab".repeat(32))).toEqual([expect.stringContaining("no member has")]);
});

test("a primary that is down is not said to accept machines", () => {
  const verdict = play(
    pair,
    "b2",
    "at: 50s, fault: crash, bolt: b1, until: 120s",
    "at: 70s, do: promote, on: b2",
    "at: 150s, do: return, on: b2, bolt: b1",
    "at: 155s, fault: crash, bolt: b1",
  );
  expect(found(verdict, "b2", "machines of b1")).toMatchObject({
    says: "this standby serves 3 machines of server b1, which cannot be reached",
    next: "start vigosrv on b1, then run vigocli peer return b1",
  });
});

test("the standby of a primary that is drained to a third bolt is not said to have taken over", () => {
  const bolts = "count: 3, each: {b1: {peers: {standby: b2}}}";
  const verdict = play(bolts, "b2, b3", "at: 50s, do: drain, on: b1, bolt: b1, to: b3");
  expect(found(verdict, "b2", "role of b1")?.says).toBe("server b1 accepts no machines, after a switchover or a drain");
});

test("a hold that its machine has not confirmed is marked, and the advice covers a machine's own hold", () => {
  const verdict = play(
    "count: 2",
    "b2",
    "at: 40s, fault: agent-crash, envoys: web1.b1.example.com",
    "at: 50s, do: hold, on: b1, envoy: web1.b1.example.com",
    "at: 50s, do: vigo-hold, envoys: web2.b1.example.com",
    "at: 80s, do: release, on: b1, envoy: web2.b1.example.com",
  );
  const { says, next } = found(verdict, "b1", "hold") ?? {};
  expect(says).toMatch(/^hold unconfirmed: web1\..*; web2\.b1\.example\.com, by root on the machine/u);
  expect(next).toContain("vigo release");
});

test("the advice to end one of several freezes names it", () => {
  const freezes = ["web1*", "web2*"].map((pattern) => `at: 50s, do: freeze, on: b1, pattern: "${pattern}"`);
  expect(found(play("count: 2", "b2", ...freezes), "b1", "freeze")?.next).toMatch(/config unfreeze ID$/u);
});

test("bolts that have restarted together are not said to lack each other", () => {
  const restarts = ["b1", "b2"].map((bolt) => `at: 50s, fault: crash, bolt: ${bolt}, until: 60s`);
  const verdict = play("count: 3", "b2, b3", "at: 50s, fault: crash, bolt: b3", ...restarts);
  expect(found(verdict, "b1", "removals")?.next).toMatch(/^start b3, or repair/u);
});

test("the warning of a fork ends when the bolt has a new key", () => {
  const fork = [
    "at: 30s, fault: keep-image, bolt: b2, as: before",
    "at: 50s, do: publish, on: b2, says: first",
    "at: 60s, fault: isolate, bolts: b2, until: 200s",
    "at: 61s, fault: old-image, bolt: b2, image: before",
    "at: 150s, do: publish, on: b2, says: second",
  ];
  const bolts = "count: 2, also: [b3]";
  expect(found(play(bolts, "b2", ...fork), "b1", "roster")?.next).toContain("new key");
  const after = play(bolts, "b2", ...fork, "at: 300s, do: leave, bolt: b2, successor: b3");
  expect(after.run.bolt("b1").status()?.alarms).toMatchObject([{ kind: "fork" }]);
  expect(found(after, "b1", "roster")?.result).toBe("ok");
});

test("the advice to drop a former member from policy.accept says what depends on that entry", () => {
  const steps = ["at: 30s, do: publish, on: b2, says: new", "at: 60s, do: remove, on: b1, bolt: b2"];
  const served = (accept: string): Verdict => play(`count: 3, each: {b1: {accept: [${accept}]}}`, "b2, b3", ...steps);
  const kept = served("b2");
  expect([kept, served("b3")].map(({ run }) => run.bolt("b1").status()?.policy?.version)).toEqual([1, undefined]);
  expect(found(kept, "b1", "policy.accept")?.next).toContain("former member");
});

test.each([
  "found/membership/the-last-member-changes-its-address",
  "limits/a-machine-forgets-that-it-enrolled",
  "limits/a-restored-bolt-forgets-a-harmed-machine",
])("SM-101 the machines of %s are listed as offline, and fleet warns only above its share", (scenario) => {
  const text = readFileSync(new URL(`../../../../scenarios/${scenario}.yaml`, import.meta.url), "utf8");
  const verdict = playLines([text], { seed: Number(/^seed: (\d+)/mu.exec(text)?.[1] ?? 1) });
  const status = verdict.run.bolt("b1").status() ?? expect.unreachable();
  const { envoys } = listOf(verdict, "b1", { filter: { ...allEnvoys, reachability: "offline" } });
  const resultOf = (bolts: typeof status.bolts): unknown =>
    fleetFindings({ ...status, bolts }, { offlineShare: 0.02 })[0];
  const large = boltReport({ counters: { ...noEnvoys, envoys: 1_000 } });
  expect(resultOf(status.bolts)).toMatchObject({ result: "warning", count: envoys.length });
  expect(resultOf([...status.bolts, large])).toMatchObject({ result: "ok", count: envoys.length });
});

function problems({ run }: Verdict, on: string): string[] {
  return problemsOf(checksOf(run.bolt(on))).map(({ check, result }) => `${check}: ${result}`);
}

const drained = "at: 30s, do: drain, on: b1, bolt: b2";
const off = "at: 50s, fault: crash, bolt: b2";

test.each([
  ["drained, of two", "count: 2", "b2", [drained, off], []],
  ["drained, of three", "count: 3", "b2, b3", [drained, off], []],
  ["drained, at a restarted peer", "count: 2", "b2", [drained, off, "at: 70s, fault: restart, bolt: b1"], []],
  ["declared dead", "count: 2", "b2", [off, "at: 90s, do: takeover, on: b1, bolt: b2"], ["bolt b2: warning"]],
])("a vacant bolt that is off is no trouble: %s", (_, bolts, others, steps, expected) => {
  const verdict = play(bolts, others, "at: 15s, do: publish, on: b1, says: one", ...steps);
  expect(problems(verdict, "b1")).toEqual(expected);
  const status = verdict.run.bolt("b1").status() ?? expect.unreachable();
  const { heading = [], rows, columns } = statusListing(status);
  expect(heading).toContainEqual(["vacant", "b2 has no machines and takes none, so nothing waits for it"]);
  expect(heading.map(([label]) => label)).not.toContain("isolated");
  const { tone } = columns.find(({ name }) => name === "STATUS") ?? expect.unreachable();
  expect(rows.map((row) => tone?.(row))).not.toContain("bad");
});

test("a standby does not miss its primary after a switchover", () => {
  const steps = ["at: 15s, do: publish, on: b1, says: one", "at: 40s, do: drain, on: b1, bolt: b1, to: b2"];
  const verdict = play(pair, "b2", ...steps, "at: 80s, fault: crash, bolt: b1");
  expect(problems(verdict, "b2")).toEqual(["role of b1: warning"]);
});

test("a silent bolt is reported with the one command that helps", () => {
  const crash = "at: 50s, fault: crash, bolt: b1";
  expect(found(play("count: 2", "b2", crash), "b2", "peer b1")?.next).toMatch(/spanner bolt drain b1 --dead$/u);
  const paired = "count: 3, each: {b1: {peers: {standby: b2, sync: none}}}";
  expect(found(play(paired, "b2, b3", crash), "b3", "peer b1")?.next).toMatch(/server promote b1 on b2$/u);
  const agentsOff = 'at: 50s, fault: agent-crash, envoys: "*"';
  const dead = play("count: 2", "b2", crash, agentsOff, "at: 90s, do: takeover, on: b2, bolt: b1");
  for (const check of ["peer b1", "bolt b1"]) expect(found(dead, "b2", check)?.next).toContain("bolt activate b1");
});

test("a bolt that waits after its start does not say that it serves", () => {
  const status = statusReport({ bolts: [boltReport({ linkUp: false })], isolated: true, isCatchingUp: true });
  const saying = (awaited: string[]): string[] =>
    problemsOf(runChecks(status, { awaited: new Set(awaited) })).flatMap(({ check, says }) =>
      /does not serve/u.test(says) ? check : [],
    );
  expect(saying([])).toEqual(["isolation", "removals"]);
  expect(saying([west])).toEqual([]);
});
