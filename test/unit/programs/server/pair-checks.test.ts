/** What checks and metrics make of the status of a pair. */
import { Registry } from "@prometheus-io/client";
import { expect, test } from "vitest";
import { problemsOf } from "../../../../src/adapters/status/finding.ts";
import { pairFindings } from "../../../../src/adapters/checks/pair-checks.ts";
import type { PairJson, PartnerJson, SendingJson } from "../../../../src/adapters/status/pair-json.ts";
import { pairLines } from "../../../../src/adapters/status/pair-text.ts";
import type { StatusJson } from "../../../../src/adapters/status/status-json.ts";
import { noEnvoys } from "../../../../src/core/protocol/fleet.ts";
import { addPairGauges } from "../../../../src/programs/server/pair-metrics.ts";
import { boltReport, standingBy, statusReport, west } from "../../../support/cli-world.ts";

const following: SendingJson = {
  standby: west,
  isLinked: true,
  state: "following",
  problem: null,
  isSynchronous: true,
  asynchronousSinceMs: null,
  position: 9,
  acknowledged: 9,
  behindSinceMs: null,
  lagMs: 0,
  waitingWrites: 0,
  stalledSinceMs: null,
};

function primary(sending: Partial<SendingJson>, state: PartnerJson["state"] = "paired"): PairJson {
  const standby = { name: "west-1", bolt: west, state };
  return { ...standingBy.pair, primaries: [], standby, sending: { ...following, ...sending } };
}

function problems(pair: PairJson, over: Partial<StatusJson> = {}): string {
  const found = problemsOf(pairFindings({ ...statusReport(), pair, ...over }, {}));
  return found.map(({ check, result, next }) => `${check} ${result}: ${next}`).join("\n");
}

test("each problem of a pair is found, with its next step", () => {
  expect(problems(primary({}))).toBe("");
  expect(problems(primary({}, "one-sided"))).toContain("warning: put peers: {standby_of: [east-1]} into");
  for (const lagMs of [null, 60_000]) expect(problems(primary({ lagMs }))).toMatch(/^copy warning/u);
  expect(problems(primary({ stalledSinceMs: 1 }))).toMatch(/^copy failed: start the standby.*sync: none/u);
  expect(problems(primary({ stalledSinceMs: 1, state: "seeding" }))).toMatch(/^copy failed: wait until the copy/u);
  expect(problems(standingBy.pair, { bolts: [boltReport({ linkUp: false })] })).toMatch(
    /^primary west-1 failed.*server promote west-1\ncopy of west-1 warning/u,
  );
  expect(problems(standingBy.pair, { bolts: [boltReport({ marks: ["fenced"] })] })).toContain("peer return west-1");
});

test("server.yaml is not blamed while the agreement is on its way, or cannot come", () => {
  const pair = primary({}, "one-sided");
  for (const inputs of [{ awaited: new Set([west]) }, { justLinked: new Set([west]) }])
    expect(problemsOf(pairFindings({ ...statusReport(), pair }, inputs))).toEqual([]);
  expect(problems(primary({ state: "seeding" }, "one-sided"))).toMatch(/^copy warning/u);
  expect(problems(pair, { bolts: [boltReport({ linkUp: false })] })).toMatch(/^standby west-1 failed: start/u);
});

test("the age of a last beacon is not given as the length of a short silence", () => {
  const said = (ageMs: number, ...marks: "stale"[]): string =>
    pairLines({ ...statusReport(), bolts: [boltReport({ linkUp: false, ageMs, marks })] }, standingBy.pair).join();
  expect(said(34_000)).toContain("not linked, version");
  expect(said(600_000, "stale")).toContain("not linked, last seen 10 m");
});

test("a standby warns while its license has no room for the machines of its primary", () => {
  const withEnvoys = (envoys: number): string =>
    problems(standingBy.pair, { bolts: [boltReport({ counters: { ...noEnvoys, envoys } })] });
  expect(withEnvoys(5_000)).not.toContain("license");
  expect(withEnvoys(5_001)).toContain("license for west-1 warning");
});

test("a lag or an age that is not known has no series", async () => {
  const seriesOf = async (pair: PairJson | undefined): Promise<string[]> => {
    const registry = new Registry();
    addPairGauges([registry], () => pair);
    return (await registry.metrics()).split("\n").filter((line) => line.startsWith("vigo_"));
  };
  expect(await seriesOf(undefined)).toEqual([]);
  expect(await seriesOf(primary({ lagMs: 1_500 }))).toContain("vigo_standby_lag_seconds 1.5");
  expect((await seriesOf(primary({ lagMs: null }))).join()).not.toContain("lag");
  expect(await seriesOf(standingBy.pair)).toEqual(['vigo_copy_whole{bolt="west-1"} 0']);
});
