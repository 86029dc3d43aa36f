/** The way of facts from simulated machines to the answers of every bolt. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import type { AgentRequest } from "../../../../../../src/core/fleet-model/agent.ts";
import { sampleFacts } from "../../../../../../src/core/policy/facts.ts";
import { allEnvoys, type EnvoySource } from "../../../../../../src/core/protocol/envoys.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { advance, anySource, askSim, fanOut, listOf, listOrder, threeBolts } from "../../../../../support/sim-fleet.ts";

const fleet = [
  ...threeBolts.slice(0, 5),
  '  - {at: 30s, do: enroll, on: b1, envoys: 3, hostname: "web{n}.b1.example.com"}',
  '  - {at: 30s, do: enroll, on: b3, envoys: 3, hostname: "db{n}.b3.example.com"}',
];
const upgraded = '  - {at: 50s, do: set-facts, envoys: "db1.*", facts: {release: "13", kernel: 6.12.43+deb13-amd64}}';
const db1 = "db1.b3.example.com";

function play(...lines: readonly string[]): Verdict {
  const verdict = playLines([...fleet, ...lines], { inBytes: true });
  // The machines of a bolt that stays down are served by nobody.
  expect(verdict.violations.filter(({ oracle }) => oracle !== "I1")).toEqual([]);
  return verdict;
}

function having(verdict: Verdict, on: string, facts: string): string[] {
  return listOf(verdict, on, { filter: { ...allEnvoys, facts }, readPreference: anySource }).envoys.map(
    ({ hostname }) => hostname,
  );
}

/** The check-ins with facts that any agent sends from now on. */
function tellings({ run: { world } }: Verdict): readonly AgentRequest[] {
  const told: AgentRequest[] = [];
  for (const agent of world.envoys) {
    const send = agent.send.bind(agent);
    agent.send = (endpoint, request, handshakeMs) => {
      if ("facts" in request) told.push(request);
      send(endpoint, request, handshakeMs);
    };
  }
  return told;
}

test("FA-105 any bolt filters and counts by the facts of a bolt that is down, also after all have restarted", () => {
  const verdict = play(
    upgraded,
    "  - {at: 90s, fault: power-cut, bolt: b3}",
    ...["b1", "b2"].map((bolt) => `  - {at: 90s, fault: power-cut, bolt: ${bolt}, until: 92s}`),
    "settle: 10s",
  );
  for (const on of ["b1", "b2"]) {
    expect(having(verdict, on, "release=13")).toEqual([db1]);
    expect(having(verdict, on, "kernel<6.12").length).toBe(5);
    expect(
      askSim(verdict, on, { type: "envoy-counts", bolt: null, filter: allEnvoys, at: null, by: ["system", "release"] }),
    ).toMatchObject({
      total: 6,
      by: {
        groups: [
          { values: ["debian", "12"], count: 5 },
          { values: ["debian", "13"], count: 1 },
        ],
        others: 0,
      },
    });
    expect(askSim(verdict, on, { type: "envoy-show", envoy: db1, readPreference: anySource })).toMatchObject({
      envoy: {
        facts: { release: "13", processors: 2, addresses: ["192.0.2.10"], reboot_due: false, address: "192.0.2.10" },
      },
    });
  }
});

test.each([
  [
    "its bolt restarts while it is off",
    [`  - {at: 70s, fault: agent-crash, envoys: ${db1}}`, "  - {at: 90s, fault: power-cut, bolt: b3, until: 92s}"],
  ],
  [
    "its bolt is restored from before",
    ["  - {at: 49s, fault: keep-image, bolt: b3, as: old}", "  - {at: 90s, fault: old-image, bolt: b3, image: old}"],
  ],
  ["it is handed over", [`  - {at: 70s, do: reassign, on: b1, envoy: ${db1}, from: b3, to: b2}`]],
  ["it is adopted", ["  - {at: 70s, fault: power-cut, bolt: b3}", "  - {at: 130s, do: takeover, on: b1, bolt: b3}"]],
])("FA-103 the facts of a machine are known after %s", (_what, steps) => {
  expect(having(play(upgraded, ...steps, "settle: 60s"), "b1", "release=13")).toEqual([db1]);
});

test("FA-103 an agent tells its facts once for each change", () => {
  const verdict = play("settle: 30s");
  const told = tellings(verdict);
  advance(verdict, 60);
  expect(told).toEqual([]);
  for (const agent of verdict.run.world.envoys.slice(0, 1)) agent.allFacts = [{ ...sampleFacts, reboot_due: "true" }];
  advance(verdict, 60);
  expect(told.length).toBe(1);
  expect(having(verdict, "b2", "reboot_due=true").length).toBe(1);
});

test("FA-104 a machine whose facts change with every check-in gets few changes through, and its last one arrives", () => {
  const verdict = play("settle: 30s");
  const agent = verdict.run.world.envoys.find(({ hostname }) => hostname === db1) ?? expect.fail();
  const shown = new Set<number | undefined>();
  const look = (): number | undefined =>
    listOf(verdict, "b3", { bolt: "b3" }).envoys.find(({ hostname }) => hostname === db1)?.facts?.memory_mb;
  for (let second = 1; second <= 30; second++) {
    agent.allFacts = [{ ...sampleFacts, memory_mb: `${second}` }];
    agent.crash();
    agent.start();
    askSim(verdict, "b3", { type: "push", bolt: null, choice: { type: "all" }, dryRun: false });
    advance(verdict, 5);
    shown.add(look());
  }
  // Four at once, and then one in three intervals of 5 seconds.
  expect(shown.size).toBeLessThanOrEqual(4 + verdict.run.world.loop.nowUs / 15_000_000 - 3);
  advance(verdict, 25);
  expect(look()).toBe(30);
});

test("facts are refused at a vector and in a fan-out, where they would silently be others than asked for", () => {
  const verdict = play("settle: 20s");
  const { vector: at } = listOf(verdict, "b1");
  const filter = { ...allEnvoys, facts: "release=12" };
  const answers = [
    listOrder({ filter, readPreference: fanOut }),
    listOrder({ filter, readPreference: anySource, at }),
    { type: "envoy-counts", bolt: null, filter: allEnvoys, at, by: ["release"] } as const,
  ].map((request) => askSim(verdict, "b1", request));
  expect(answers).toMatchObject(answers.map(() => ({ refusal: { code: "FACT_FILTER_INVALID" } })));
  expect(listOf(verdict, "b1", { at }).envoys.filter(({ facts }) => facts !== undefined)).toEqual([]);
});

test("FA-106 a machine that tells other facts is sent the same catalog", () => {
  const verdict = play('  - {at: 40s, do: publish, on: b1, says: "release {{ envoy.release }}"}', "settle: 40s");
  const agent = verdict.run.world.envoys.find(({ hostname }) => hostname === db1) ?? expect.fail();
  const before = { catalog: agent.work?.policy?.catalog, run: agent.work?.last?.number ?? 0 };
  agent.allFacts = [{ ...sampleFacts, system: "ubuntu", release: "24.04", addresses: "10.0.0.1" }];
  agent.crash();
  agent.restore({ ...agent.image(), work: agent.work && { ...agent.work, policy: null } });
  agent.start();
  advance(verdict, 30);
  expect(having(verdict, "b3", "system=ubuntu")).toEqual([db1]);
  expect(agent.work?.policy?.catalog).toEqual(before.catalog ?? expect.fail());
  // The run follows the fact all the same, since the agent fills it in.
  expect(agent.work?.last?.number).toBeGreaterThan(before.run);
});

test("an answer by facts says so if a bolt was lost after its rows had come, and before their facts", () => {
  const verdict = play("network: {latency: 300ms}", "settle: 40s");
  const sourceAt = (on: string): EnvoySource => {
    const filter = { ...allEnvoys, facts: "release=13" };
    return listOf(verdict, on, { bolt: "b3", filter, readPreference: anySource }).bolts[0] ?? expect.fail();
  };
  const versionAt = (on: string): number => sourceAt(on).version?.version ?? 0;
  const waitFor = (isThere: () => boolean): void => {
    for (let left = 300; left > 0 && !isThere(); left--) advance(verdict, 0.1);
  };
  expect(sourceAt("b1").hasOlderFacts).toBeUndefined();
  const agent = verdict.run.world.envoys.find(({ hostname }) => hostname === db1) ?? expect.fail();
  agent.allFacts = [{ ...sampleFacts, release: "13" }];
  waitFor(() => having(verdict, "b3", "release=13").length > 0);
  const version = versionAt("b3");
  waitFor(() => versionAt("b1") >= version);
  for (const name of ["b2", "b3"]) verdict.run.bolt(name).crash(false);
  advance(verdict, 10);
  expect(having(verdict, "b1", "release=13")).toEqual([]);
  expect(sourceAt("b1").hasOlderFacts).toBe(true);
});
