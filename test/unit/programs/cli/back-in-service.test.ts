/** The commands that take a bolt out of service and back wait until the others know, and claim no more than is so. */
import { expect, test } from "vitest";
import type { BoltId } from "../../../../src/core/kernel/id.ts";
import type { RefusalCode } from "../../../../src/core/kernel/refusal.ts";
import type { MoveReport } from "../../../../src/core/protocol/moves.ts";
import type { Mark } from "../../../../src/core/protocol/status.ts";
import { peerViewOf } from "../../../../src/core/rooms/status/all-views.ts";
import type { VerbName } from "../../../../src/programs/admin-api/verbs.ts";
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
} from "../../../support/cli-world.ts";

/** The primary west-1 and its standby east-1, which is asked. Time passes in pauses. */
class Pair {
  /** The marks of west-1 in its own view, and in that of east-1, which hears of an order after `lag` pauses. */
  own: readonly Mark[];
  seen: readonly Mark[] | "silent";
  lag = 0;
  /** What changes in the report of west-1, and in east-1's part of a rebalance; null if that is silent. */
  drain: Partial<MoveReport> = {};
  part: Partial<MoveReport> | null = { left: 2, plan: [{ to: west, reason: "pattern", envoys: 2 }] };
  occupied: readonly BoltId[] = [];
  /** The codes with which a verb is refused, one for each try. */
  refusals: Partial<Record<VerbName, RefusalCode[]>> = {};
  onPause = (): void => {};
  pauses = 0;
  readonly orders: string[] = [];

  constructor(...marks: Mark[]) {
    this.own = marks;
    this.seen = marks;
  }

  run(line: string, pausesMax = 500) {
    const pause = async (): Promise<boolean> => {
      if (this.orders.length > 0 && --this.lag === 0) this.seen = this.own;
      this.pauses++;
      this.onPause();
      return this.pauses <= pausesMax;
    };
    return runAt(line, (verb, input) => this.#answer(verb, input), { pause, nowMs: () => 1_000 * this.pauses });
  }

  #answer(verb: VerbName, input: unknown) {
    const code = this.refusals[verb]?.shift();
    if (code) return json({ type: "refused", refusal: { code, message: "Not now.", retryAfterS: 1 }, row: null });
    if (verb === "status") return statusAnswer({ ...standingBy, bolts: boltsWith([]) });
    if (verb === "views") return this.#views();
    const isOrder = !verb.endsWith("status") && (input as { dryRun?: boolean }).dryRun !== true;
    if (isOrder) this.orders.push(verb);
    if (verb.startsWith("rebalance")) return this.#rebalance(verb === "rebalance-status");
    if (isOrder && verb !== "drain")
      this.own = this.own.filter((mark) => mark !== (verb === "return" ? "fenced" : "draining"));
    if (isOrder && verb !== "drain" && this.lag === 0) this.seen = this.own;
    if (verb === "return") return json({ type: "returned", bolt: west, row: genesis, takeovers: [], dryRun: false });
    const state = this.own.includes("draining") ? "drained" : "active";
    return json({ type: "drain", report: { ...idle, bolt: west, state, ...this.drain } });
  }

  #views() {
    const { own, seen, occupied } = this;
    const ofEast = seen === "silent" ? null : { ...viewWith(seen), occupied };
    const views = [
      { bolt: east, name: "east-1", view: ofEast, missing: ofEast ? null : "unreachable" },
      { bolt: west, name: "west-1", view: viewWith(own), missing: null },
    ];
    return json({ type: "all-views", views, names: {}, complete: true });
  }

  /** A rebalance takes one pause. */
  #rebalance(isStatus: boolean) {
    const progress = this.pauses > 0 ? idle : { state: "rebalancing" as const };
    const report = this.part && { ...idle, bolt: east, ...this.part, ...(isStatus && progress) };
    const bolts = [{ bolt: east, name: "east-1", report, missing: report ? null : "UNREACHABLE" }];
    return json({ type: "rebalance", bolts, complete: report !== null });
  }
}

const idle = { state: "active", left: 0, underway: 0, plan: [], stragglers: [] } as const;
const boltsWith = (marks: readonly Mark[]) => [boltReport({ marks }), boltReport({ id: east, name: "east-1" })];
const viewWith = (marks: readonly Mark[]) => peerViewOf({ ...statusReport(), bolts: boltsWith(marks) });
const activate = "spanner bolt activate west-1";

test.each<[Mark[], string[]]>([
  [["draining"], ["activate", "rebalance"]],
  [["fenced"], ["return", "rebalance"]],
  [
    ["fenced", "draining"],
    ["return", "activate", "rebalance"],
  ],
  [[], ["rebalance"]],
])("a bolt with the marks %j comes back by the orders %j", async (marks, orders) => {
  for (const line of [activate, `${activate} --wait`, "peer return"]) {
    const pair = new Pair(...marks);
    expect((await pair.run(line)).code, line).toBe(0);
    expect(pair.orders).toEqual(orders);
    expect(pair.pauses).toBe(line === activate ? 0 : 1);
  }
});

test.each([
  ["", 6],
  ["--no-move", 6],
  ["--wait", 0],
])("activate %s of a bolt that is in service and has its machines exits with %i", async (option, code) => {
  const pair = Object.assign(new Pair(), { part: {} });
  expect((await pair.run(`${activate} ${option}`)).code).toBe(code);
  expect(pair.orders).toEqual([]);
});

test("activate passes its rate on, and its JSON has the report", async () => {
  const { out, asked } = await new Pair("draining").run(`${activate} --rate 7/s -o json`);
  expect(JSON.parse(out)).toMatchObject({ report: { bolt: west, state: "active" }, dryRun: false, would: null });
  expect(asked.at(-1)).toEqual({ verb: "rebalance", input: { rate: 7 } });
});

test.each([
  ["--no-move", 0, ["return", "activate"]],
  ["--dry-run", 0, []],
  ["--no-move --wait", 2, []],
])("activate %s moves nothing", async (options, code, orders) => {
  const pair = new Pair("fenced", "draining");
  expect((await pair.run(`${activate} ${options}`)).code).toBe(code);
  expect(pair.orders).toEqual(orders);
});

const share = (to: BoltId) => ({ to, reason: "pin", envoys: 1 }) as const;
test.each<[string, Pair["part"], number, string]>([
  ["others are misplaced too", { left: 2, plan: [share(west), share(east)] }, 3, "would also move 1 envoy"],
  ["only others are misplaced", { left: 1, plan: [share(east)] }, 0, "no envoys to take back"],
  ["policy.accept keeps its machines", { barred: [west] }, 3, "policy.accept"],
  ["a bolt is silent", null, 3, "east-1 (UNREACHABLE)"],
])("activate starts no rebalance if %s", async (_, part, exit, text) => {
  const pair = Object.assign(new Pair("draining"), { part });
  const { code, err } = await pair.run(activate);
  expect({ code, orders: pair.orders }).toEqual({ code: exit, orders: ["activate"] });
  expect(err).toContain(text);
});

test.each([
  ["spanner bolt activate", "draining"],
  ["spanner bolt drain-cancel", "draining"],
  ["spanner bolt return", "fenced"],
  ["peer return", "draining"],
  ["peer return", "fenced"],
] as const)("%s tries until the bolt has caught up, and waits until no bolt shows it as %s", async (command, mark) => {
  const pair = Object.assign(new Pair(mark), { lag: 3 });
  pair.refusals = { activate: ["BOLT_CUT_OFF"], "drain-cancel": ["BOLT_CUT_OFF"], return: ["BOLT_CUT_OFF"] };
  pair.onPause = () => expect(pair.orders).not.toContain("rebalance");
  expect((await pair.run(`${command} west-1`)).code).toBe(0);
  expect(pair.pauses).toBe(4);
});

test.each([activate, "spanner bolt return west-1", "peer return"])(
  "%s waits for a bolt that has just started, and has not heard of its death",
  async (line) => {
    const pair = Object.assign(new Pair(), { seen: ["fenced"], refusals: { "drain-status": ["NO_ANSWER"] } });
    pair.onPause = () => void (pair.pauses === 3 && (pair.own = ["fenced"]));
    expect((await pair.run(line)).code).toBe(0);
    expect({ first: pair.orders[0], pauses: pair.pauses }).toEqual({ first: "return", pauses: 3 });
  },
);

test("activate does not call a bolt that hears nobody in service", async () => {
  const pair = Object.assign(new Pair(), { seen: "silent" });
  expect((await pair.run(`${activate} --no-move`)).code).toBe(5);
});

test.each(["activate", "return", "drain-cancel", "drain-pause", "drain-status"])(
  "%s of a silent bolt exits with 5",
  async (word) => {
    const pair = new Pair("draining");
    for (const verb of ["drain-status", "drain-cancel", "drain-pause"] as const)
      pair.refusals[verb] = Array.from({ length: 100 }, () => "NO_ANSWER");
    expect((await pair.run(`spanner bolt ${word} west-1`)).code).toBe(5);
  },
);

test.each(["return", "drain-cancel"])("%s of a bolt that is drained and dead names activate", async (word) => {
  const { code, err } = await new Pair("fenced", "draining").run(`spanner bolt ${word} west-1`);
  expect(code).toBe(0);
  expect(err).toContain(activate);
  expect(err).not.toContain("takes envoys");
});

test.each([
  ["peer return", "fenced", "TARGET_FENCED"],
  ["peer return", "draining", "TARGET_DRAINING"],
  [activate, "draining", "ENVOYS_MISPLACED"],
] as const)("%s fails while another bolt counts this one as %s", async (line, mark, code) => {
  const pair = Object.assign(new Pair(mark), { lag: Infinity });
  expect((await pair.run(line)).err).toContain(code);
  expect(pair.orders).not.toContain("rebalance");
});

test("a return that is interrupted while it waits sends no order", async () => {
  const pair = Object.assign(new Pair(), { seen: ["fenced"] });
  expect((await pair.run("peer return", 0)).err).toContain("interrupted");
  expect(pair.orders).toEqual([]);
});

test("a switchover that somebody has ended does not promise that the machines will move", async () => {
  const pair = Object.assign(new Pair(), { drain: { left: 2 } });
  expect((await pair.run("peer switchover")).err).toContain("DRAIN_STOPPED");
});

test("a switchover gives up after --timeout without progress", async () => {
  const pair = Object.assign(new Pair("draining"), { drain: { state: "draining", left: 20 } });
  pair.onPause = () => void (pair.drain = { state: "draining", left: Math.max(10, 20 - pair.pauses) });
  expect((await pair.run("peer switchover --timeout 5s")).code).toBe(3);
  expect(pair.pauses).toBe(15);
});

test.each(["spanner bolt drain west-1 --wait", "peer switchover"])(
  "%s ends once the others see the bolt empty",
  async (line) => {
    const pair = Object.assign(new Pair("draining"), { seen: [] as readonly Mark[], occupied: [west] });
    pair.onPause = () => Object.assign(pair, { seen: ["draining"], occupied: pair.pauses < 3 ? [west] : [] });
    expect((await pair.run(line)).code).toBe(0);
    expect(pair.pauses).toBe(3);
    const { code, err } = await Object.assign(new Pair("draining"), { seen: [] }).run(line);
    expect(code).toBe(3);
    expect(err).toContain("has yet to reach east-1");
  },
);
