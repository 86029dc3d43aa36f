/** What a bolt shows right after an order, with a heartbeat that is too slow to bring the news. */
import { expect, test } from "vitest";
import { loadScenario } from "../../../../../../sim/scenario/load.ts";
import { playUntil, type Verdict } from "../../../../../../sim/play/play.ts";
import { decodePolicy, encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { policyContaining } from "../../../../../../sim/scenario/publish.ts";
import { readOrThrow } from "../../../../../../src/core/kernel/bytes.ts";
import type { AdminAnswer } from "../../../../../../src/core/protocol/admin.ts";
import { allEnvoys, type EnvoyFilter } from "../../../../../../src/core/protocol/envoys.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { advance, askSim, fanOut, listOf, local } from "../../../../../support/sim-fleet.ts";

function spanner(): Verdict {
  return playLines([
    "name: slow",
    "bolts: {count: 2, tier1: 30s, checkin: 5m}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: b2, by: b1}",
    "  - {at: 5s, do: publish, on: b1, says: one}",
    '  - {at: 10s, do: enroll, on: [b1, b2], envoys: 2, hostname: "web{n}.{name}.example.com"}',
    "settle: 5m",
  ]);
}

function hostsOf(verdict: Verdict, filter: Partial<EnvoyFilter>, readPreference = local): string[] {
  const { envoys } = listOf(verdict, "b1", { filter: { ...allEnvoys, ...filter }, readPreference });
  return envoys.map(({ hostname }) => hostname.replace(".example.com", ""));
}

/** Publishes a policy with a line for each of these patterns. */
function publish(verdict: Verdict, matches: readonly string[]): AdminAnswer {
  const policy = readOrThrow(decodePolicy(policyContaining("two")));
  const lines = matches.flatMap((match) => policy.lines.slice(0, 1).map((line) => ({ ...line, match })));
  return askSim(verdict, "b1", {
    type: "config-publish",
    policy: encodePolicy({ ...policy, lines }),
    comment: "",
    dryRun: false,
  });
}

test("QU-112 a machine that was removed at another bolt is in no list, count or status", () => {
  const verdict = spanner();
  const order = { type: "take-out", envoy: "web1.b2.example.com", kind: "remove", dryRun: false } as const;
  expect(askSim(verdict, "b1", order).type).toBe("taken-out");
  expect(askSim(verdict, "b1", { type: "status" })).toMatchObject({
    status: { machines: { total: 3 }, bolts: [{}, { counters: { envoys: 1 } }] },
  });
  expect(hostsOf(verdict, {})).toEqual(["web1.b1", "web2.b1", "web2.b2"]);
  expect(askSim(verdict, "b1", { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null })).toMatchObject({
    total: 3,
  });
});

test("QU-111 QU-112 a publish warns of machines without a line, the others are pending, and a push shows at once", () => {
  const verdict = spanner();
  expect(hostsOf(verdict, { policyState: "applied" })).toHaveLength(4);
  expect(publish(verdict, ["web1.*", "*.b1.example.com"])).toMatchObject({
    unmatched: { count: 1, losing: 1, hostnames: ["web2.b2.example.com"] },
  });
  for (const source of [local, fanOut]) {
    expect(hostsOf(verdict, { policyState: "pending" }, source)).toEqual(["web1.b1", "web1.b2", "web2.b1"]);
    expect(hostsOf(verdict, { policyState: "no-policy" }, source)).toEqual(["web2.b2"]);
  }
  askSim(verdict, "b1", { type: "push", bolt: null, choice: { type: "pattern", pattern: "web1.b2.*" }, dryRun: false });
  advance(verdict, 3);
  expect(hostsOf(verdict, { policyState: "applied" })).toEqual(["web1.b2"]);
  const machines = { total: 4, applied: 1, pending: 2, noPolicy: 1, here: { pending: 2, noPolicy: 0 } };
  expect(askSim(verdict, "b1", { type: "status" })).toMatchObject({ status: { machines } });
});

test("QU-111 a bolt that has not got the new policy yet leaves none of its pending machines out", () => {
  const verdict = spanner();
  const { world } = verdict.run;
  const request = { type: "config-publish", policy: policyContaining("two"), comment: "", dryRun: false } as const;
  const versionAt = (name: string): number | undefined => verdict.run.bolt(name).status()?.policy?.version;
  world.ask(verdict.run.bolt("b1"), request, () => undefined);
  while (versionAt("b1") === 1) world.run(world.loop.nowUs + 50);
  expect(versionAt("b2")).toBe(1);
  expect(hostsOf(verdict, { policyState: "pending" }, fanOut)).toHaveLength(4);
});

/** The machines that b1 lists from its copies three seconds after a step at 10m, and how many it counts. */
function shownAfter(step: string): { listed: string[]; total: number | undefined } {
  const lines = [
    "name: slow",
    "bolts: {count: 3, tier1: 60s, checkin: 1m}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '  - {at: 10s, do: enroll, on: [b1, b2], hostname: "web.{name}.example.com"}',
    `  - ${step}`,
  ];
  const loaded = loadScenario(`${lines.join("\n")}\n`, "test.yaml");
  if (!loaded.ok) throw new Error(JSON.stringify(loaded.problems));
  const options = { seed: 1, inBytes: true, realCrypto: false, keepRecords: 0 };
  const played = { run: playUntil(loaded.scenario, options, 603_000_000) };
  const counts = askSim(played, "b1", { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null });
  const listed = listOf(played, "b1", { readPreference: local }).envoys.map(
    ({ hostname, boltName, reachability }) => `${hostname.replace(".example.com", "")} ${reachability} at ${boltName}`,
  );
  return { listed, total: counts.type === "envoy-counts" ? counts.total : undefined };
}

test.each([
  {
    order: "replacement",
    step: "{at: 10m, do: take-out, on: b1, envoy: web.b2.example.com, replace: true}",
    listed: ["web.b1 online at b1"],
  },
  {
    order: "move between two other bolts",
    step: "{at: 10m, do: reassign, on: b1, envoy: web.b2.example.com, from: b2, to: b3}",
    listed: ["web.b1 online at b1", "web.b2 online at b3"],
  },
  {
    order: "drain of another bolt",
    step: "{at: 10m, do: drain, on: b1, bolt: b2, to: b3}",
    listed: ["web.b1 online at b1", "web.b2 online at b3"],
  },
  {
    order: "rename",
    step: "{at: 10m, do: rename, on: b1, envoys: web.b1.example.com, to: app.b3.example.com}",
    listed: ["app.b3 online at b3", "web.b2 online at b2"],
  },
])("QU-112 the effect of a $order shows at once", ({ step, listed }) => {
  expect(shownAfter(step)).toEqual({ listed, total: listed.length });
});
