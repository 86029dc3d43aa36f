/** The topic `convergence`, and the figures that fuzzing reports. */
import { expect, test } from "vitest";
import { parse } from "yaml";
import { figuresOf, countsOfRun } from "../../../sim/campaign/counts.ts";
import { newShard, shardSchema, type Plan } from "../../../sim/campaign/shard.ts";
import { summaryOf } from "../../../sim/campaign/summary.ts";
import { assertionsText, figuresText } from "../../../sim/cli/campaign-text.ts";
import { difference, differenceText } from "../../../sim/fuzz/convergence/difference.ts";
import { drawHistory } from "../../../sim/fuzz/convergence/draw-history.ts";
import { grow, historyFileSchema, judgeHistory } from "../../../sim/fuzz/convergence/histories.ts";
import type { Step } from "../../../sim/fuzz/convergence/steps.ts";
import { convergenceScenario } from "../../../sim/fuzz/convergence/scenario.ts";
import { generateScenario, loadShrunk } from "../../../sim/fuzz/generated-scenario.ts";
import { ScenarioRandom } from "../../../sim/fuzz/scenario-random.ts";
import { limitations } from "../../../sim/invariants/limitations/all.ts";
import { beginPlay } from "../../../sim/play/play.ts";
import { scenarioSchema } from "../../../sim/scenario/grammar.ts";
import { kindCodes } from "../../../src/core/roster/row-body.ts";
import { Roster } from "../../../src/core/roster/roster.ts";

const seeds = Array.from({ length: 20 }, (_, at) => at + 1);

test("RO-1 histories have every kind of row, keep the laws of merging, and replay from their files", () => {
  const rosters = seeds.map((seed) => {
    const steps: Step[] = [];
    const { rows, profiles } = drawHistory(new ScenarioRandom(seed), steps);
    const { history } = historyFileSchema.parse({ seed, history: steps });
    expect(grow(history).rows.at(-1)?.message.id).toBe(rows.at(-1)?.message.id);
    expect(judgeHistory(history)).toBeNull();
    return Roster.restore({ rows, profiles, waiting: [] });
  });
  // Judging is the slow part. With ten times as many histories, no rare kind is missed by chance.
  const drawn = Array.from({ length: 10 * seeds.length }, (_, seed) => drawHistory(new ScenarioRandom(seed), []));
  const bodies = drawn.flatMap(({ rows }) => rows.map(({ message }) => message.body));
  expect(new Set(bodies.map(({ kind }) => kind))).toEqual(new Set([...Object.keys(kindCodes), "inert"]));
  expect(bodies.some((body) => body.kind === "return" && body.takeovers.length > 0)).toBe(true);
  const views = rosters.map((roster) => roster.view());
  for (const part of ["alarms", "undone", "fenced", "standbys", "policies"] as const)
    expect(
      views.some((view) => [...view[part]].length > 0),
      part,
    ).toBe(true);
});

test.each([
  [{ do: "revoke", invite: "other" }, "No earlier step writes a row called other."],
  [{ do: "invite", as: "invite-1" }, "An earlier row is called invite-1 too."],
  [{ do: "invite", cut: [] }, "cut"],
])("a history with the step %j is refused", (step, message) => {
  const history = [
    { by: "a", do: "invite" },
    { by: "a", ...step },
  ];
  expect(historyFileSchema.safeParse({ seed: 1, history }).error?.issues).toMatchObject([
    { path: ["history", 1], message: expect.stringContaining(message) as unknown },
  ]);
});

test("a difference names the row and both values", () => {
  const history = grow([{ by: "a", do: "invite", as: "mine" }]);
  const invites = (revoked: unknown): unknown => new Map([[history.rows[1]?.message.id, { revoked }]]);
  const found = difference(invites(null), invites(history.genesis));
  expect(found && history.withNames(differenceText("invites", found))).toBe(
    "invites[mine].revoked is null, and should be founding",
  );
});

test("the scenarios are valid files, with splits and joins but without machines and lost disks", () => {
  const events = seeds.flatMap((seed) => convergenceScenario(seed, 60_000).eventGroups.flat());
  const kinds = events.map(({ event }) => ("do" in event ? event.do : event.fault));
  expect(kinds).toEqual(expect.arrayContaining(["partition", "join", "revoke", "pause"]));
  expect(kinds.filter((kind) => ["enroll", "wipe", "clone"].includes(kind))).toEqual([]);
  expect(seeds.filter((seed) => loadShrunk(generateScenario("convergence", seed)) === null)).toEqual([]);
});

test.each([
  ["15s", 1],
  ["5s", 0],
])("after a write at %s, %i divergences outlast a split from 10s to 40s", (at, outlasted) => {
  const steps = [
    { at: "0s", do: "found", on: "b1" },
    { at: "1s", do: "admit", bolts: "b2", by: "b1" },
    { at: "10s", fault: "isolate", bolts: "b2", until: "40s" },
    { at, do: "pin", on: "b1", hostname: "web.example.org", to: "b1" },
  ];
  const scenario = scenarioSchema.parse({ name: "split", bolts: { count: 2, tier1: "5s" }, steps });
  const playing = beginPlay(scenario, { seed: 1, inBytes: false, realCrypto: false, keepRecords: 0 });
  for (const isDue of [true, false, false]) playing.run.checker.judges("P2 planted", isDue);
  playing.advance(70_000_000);
  const { convergence, assertions } = figuresOf(countsOfRun(playing.run));
  expect(convergence.outlasted_faults).toBe(outlasted);
  expect(convergence.diverged).toBeGreaterThan(outlasted);
  // From the write it would be 25 s or more.
  expect(convergence.worst_ms ?? 0).toBeLessThan(20_000);
  expect(assertions["P2 planted"]).toEqual({ judged: 1, skipped: 2 });
});

test("one line has the tiers, and the exercises that were skipped", () => {
  const counts = {
    "tier disaster": 1,
    "tier ordinary": 2,
    "judged P11 the exercise": 2,
    "skipped P11 the exercise": 1,
  };
  expect(figuresText({ ...figuresOf(counts), limitations: {} })).toBe(
    "scenarios by their faults: 2 ordinary, 1 with one disaster; the exercise was skipped in 1\n",
  );
});

test("one line has the runs that ended apart and those that cannot talk, and other limitations stand apart", () => {
  const figures = figuresOf({ "ended runs": 20, "ended apart": 1, "ended severed": 2 });
  expect(figuresText({ ...figures, limitations: { "sides-removed-each-other": 2, "slow-clock": 3 } })).toBe(
    "ended apart: 1 of 20 runs with running members that can talk and still differ, and 2 with bolts that have removed each other\n" +
      "known limitations, with the number of seeds that relied on each:\n      3  a server's clock runs slow (slow-clock)\n" +
      "         More: vigosim explain ID\n",
  );
});

test("the figures of shards add up, also beside a shard that has none", () => {
  const plan: Plan = { seeds: [1, 3], topics: ["fleet"], shards: 3, aim_every: 0, bytes: false };
  const title = limitations["order-not-passed-on"].title;
  const shards = [
    { "judged P2 a push": 2, "skipped P2 a push": 1, "converged 12000": 1 },
    { "judged P2 a push": 0, "skipped P2 a push": 4, "converged 900": 2, "converged 40": 1 },
    {},
  ].map((counts, at) => shardSchema.parse({ ...newShard(plan, at + 1), counts, reached: { [`excuse ${title}`]: 1 } }));
  const summary = summaryOf(shards.map((shard) => ({ ...shard, folder: "out" })));
  expect(summary).toMatchObject({
    convergence: { outlasted_faults: 4, median_ms: 900, worst_ms: 12_000 },
    limitations: { "order-not-passed-on": 3 },
    excused: { [title]: 3 },
  });
  expect(assertionsText(summary)).toMatch(/^ +2 +5 +P2 a push$/mu);
  expect(figuresText(summary)).toMatch(/ 3 .*\(order-not-passed-on\)/u);
});

test("a recovery key that cuts off its own ground leaves no difference", () => {
  const { history } = historyFileSchema.parse(
    parse(`
seed: 1
history:
  - {by: a, do: invite}
  - {by: a, do: admit, bolt: b, invite: invite-1}
  - {by: a, do: invite}
  - {by: a, do: admit, bolt: c, invite: invite-3}
  - {by: a, do: tell, bolt: b}
  - {by: a, do: tell, bolt: c}
  - {by: b, do: invite}
  - {by: b, do: invite}
  - {by: a, do: leave}
  - {by: a, do: tell, bolt: b}
  - {by: b, do: replace-recovery, former: recovery, key: recovery-2, cut: []}
  - {by: b, do: remove, bolt: a, cut: [admit-4], signer: recovery-2}
`),
  );
  expect(judgeHistory(history)).toBeNull();
});

test("a joiner that gets an undone removal a page before its undoing is offered the rest", () => {
  const { history } = historyFileSchema.parse(
    parse(`
seed: 1
history:
  - {by: a, do: invite}
  - {by: a, do: admit, bolt: b, invite: invite-1}
  - {by: a, do: invite}
  - {by: e, do: remove, bolt: a, cut: [], signer: recovery}
  - {by: a, do: replace-recovery, former: recovery, key: recovery-3, cut: [], consent: true}
  - {by: e, do: tell, bolt: a}
`),
  );
  expect(judgeHistory(history)).toBeNull();
});
