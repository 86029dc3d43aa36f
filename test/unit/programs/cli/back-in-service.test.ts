/** The commands that let a bolt take machines again wait until the others know, and claim no more than is so. */
import { expect, test } from "vitest";
import type { Mark } from "../../../../src/core/protocol/status.ts";
import { peerViewOf } from "../../../../src/core/rooms/status/all-views.ts";
import {
  boltReport,
  east,
  genesis,
  json,
  runAt,
  standingBy,
  statusAnswer,
  statusReport,
  west,
  type Answers,
} from "../../../support/cli-world.ts";

interface Pair {
  /** The marks of the primary west-1 at the server that is asked, and at the other one. */
  readonly here?: readonly Mark[];
  readonly there?: readonly Mark[];
  readonly equal?: boolean;
  readonly left?: number;
}

const boltsWith = (marks: readonly Mark[]) => [boltReport({ marks }), boltReport({ id: east, name: "east-1" })];
const viewWith = (marks: readonly Mark[]) => peerViewOf({ ...statusReport(), bolts: boltsWith(marks) });
const on = { pause: async () => true };

function answersOf(now: () => Pair): Answers {
  return (verb) => {
    const { here = [], there = [], equal = true, left = 0 } = now();
    const views = [
      { bolt: east, name: "east-1", view: viewWith(here), missing: null },
      { bolt: west, name: "west-1", view: viewWith(there), missing: null },
    ];
    if (verb === "status") return statusAnswer({ ...standingBy, bolts: boltsWith(here) });
    if (verb === "views") return json({ type: "all-views", views, names: {}, complete: true });
    if (verb === "verify") return json({ type: "verify", equal, complete: true, digests: [], firstDifference: null });
    if (verb === "return") return json({ type: "returned", bolt: west, row: genesis, takeovers: [], dryRun: false });
    if (verb.startsWith("rebalance")) return json({ type: "rebalance", bolts: [], complete: true });
    const report = { bolt: west, state: "active", left, underway: 0, plan: [], stragglers: [] } as const;
    return json({ type: "drain", report });
  };
}

test.each([
  ["spanner bolt activate", "draining"],
  ["spanner bolt drain-cancel", "draining"],
  ["spanner bolt return", "fenced"],
  ["peer return", "draining"],
  ["peer return", "fenced"],
] as const)("%s waits until no bolt shows the mark %s", async (command, mark) => {
  let pauses = 0;
  const answers = answersOf(() => ({ here: pauses < 1 ? [mark] : [], there: pauses < 3 ? [mark] : [] }));
  const early: string[] = [];
  const noting: Answers = (verb, input) => {
    if (pauses < 3) early.push(verb);
    return answers(verb, input);
  };
  const { code } = await runAt(`${command} west-1`, noting, { pause: async () => ++pauses > 0 });
  expect(code).toBe(0);
  expect(pauses).toBe(3);
  expect(early.includes("rebalance")).toBe(false);
});

test.each([
  ["fenced", "TARGET_FENCED"],
  ["draining", "TARGET_DRAINING"],
] as const)("a return fails while one of the pair counts the primary as %s", async (mark, code) => {
  const answers = answersOf(() => ({ there: [mark] }));
  expect((await runAt("peer return", answers, on)).err).toContain(code);
});

test("a return that is interrupted while it waits sends no order", async () => {
  const answers = answersOf(() => ({ here: ["fenced"], equal: false }));
  const { err, asked } = await runAt("peer return", answers, { pause: async () => false });
  expect(asked.map(({ verb }) => verb)).not.toContain("return");
  expect(err).toContain("interrupted");
});

test("a switchover that somebody has ended does not promise that the machines will move", async () => {
  const answers = answersOf(() => ({ left: 2 }));
  expect((await runAt("peer switchover", answers)).err).toContain("DRAIN_STOPPED");
});
