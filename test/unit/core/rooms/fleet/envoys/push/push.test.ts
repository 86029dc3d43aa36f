/** Pushes: stored, sent, and reported. */
import { expect, test } from "vitest";
import { Bolt } from "../../../../../../../src/core/bolt/bolt.ts";
import type { Input } from "../../../../../../../src/core/bolt/machine.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { firstPlacement, handedTo } from "../../../../../../../src/core/fleet-model/placement.ts";
import { ofMs } from "../../../../../../../src/core/kernel/time.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../../src/core/protocol/admin.ts";
import { emptyPushReport, type PushSelection } from "../../../../../../../src/core/protocol/push.ts";
import { checkIn, hostOf } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { envoyOf } from "../../../../../../support/toy-signatures.ts";

function served(...names: readonly string[]): { readonly harness: Harness; readonly bolt: HarnessBolt } {
  const harness = new Harness("north");
  const bolt = harness.bolt("north");
  for (const name of names) checkIn(bolt, name);
  return { harness, bolt };
}

function orderOf(choice: PushSelection, dryRun = false): AdminRequest {
  return { type: "push", bolt: "north", choice, dryRun };
}
const all = orderOf({ type: "all" });
const unreachable = { ok: false, why: "unreachable", perhapsDone: true } as const;

function toldOf(answer: AdminAnswer | null): Extract<AdminAnswer, { type: "pushed" }> {
  if (answer?.type !== "pushed") throw new Error(`told ${answer?.type ?? "nothing"}`);
  return answer;
}

/** Ends the pushes under way; the named envoys acknowledge theirs. */
function endTries(harness: Harness, bolt: HarnessBolt, ...acknowledge: readonly string[]): void {
  harness.settle();
  const has = new Set(acknowledge.map(envoyOf));
  for (const { to, end } of bolt.pushes.splice(0)) end(has.has(to));
  harness.settle();
}

/** The number of the push in the reply to a check-in; 0 for none. */
function toldPush(bolt: HarnessBolt, name: string, said: { readonly push?: number } = {}): number {
  const answer = checkIn(bolt, name, said);
  return answer.type === "same" ? answer.push : -1;
}

const pushedOnDisk = ({ disk }: HarnessBolt): number =>
  disk.saved().presence.filter(({ presence }) => presence.isPushed).length;

test("CV-13 a push is on disk before an agent is asked, and tells what became of each", () => {
  const { harness, bolt } = served("web1", "web2", "gone");
  harness.run(5 * 60_000);
  for (const name of ["web1", "web2"]) checkIn(bolt, name);
  harness.run(8 * 60_000);
  const told = bolt.ask(all);
  expect(bolt.pushes).toEqual([]);
  harness.settle();
  expect(pushedOnDisk(bolt)).toBe(3);
  expect(bolt.pushes).toHaveLength(3);
  expect(told.answer).toBeNull();
  endTries(harness, bolt, "web1");
  const { report, missing } = toldOf(told.answer);
  expect(report.counts).toEqual({ delivered: 1, queued: 1, unreachable: 1 });
  const results = Object.fromEntries(report.envoys.map(({ hostname, result }) => [hostname, result]));
  expect(results).toEqual({
    [hostOf("web1")]: "delivered",
    [hostOf("web2")]: "queued",
    [hostOf("gone")]: "unreachable",
  });
  expect(missing).toEqual([]);
});

test.each(["push", "hand-over"])(
  "CV-13 a %s that is on its way to disk when the other begins loses no push",
  (first) => {
    const harness = new Harness("north", "west");
    const [north] = harness.boot(["north", "west"]) as [HarnessBolt];
    harness.link();
    checkIn(north, "web1");
    north.ask({ type: "reassign", envoy: hostOf("web1"), from: "north", to: "west", dryRun: false });
    const took = harness.until((next) => next.type === "reply" && next.call.request.type === "offer-envoy");
    if (first === "push") north.ask(all);
    took.perform();
    if (first === "hand-over") north.ask(all);
    const { writing, pushes } = north.machine.image().rooms.envoys;
    expect({ writing: writing.length, storing: pushes.storing.size }).toEqual({ writing: 1, storing: 1 });
    harness.settle();
    expect(checkIn(north, "web1")).toMatchObject({ type: "placed", isPushed: true });
    north.restart();
    expect(checkIn(north, "web1")).toMatchObject({ type: "placed", isPushed: true });
  },
);

/** Two linked bolts, of which north serves web1. */
function twoBolts(): { readonly harness: Harness; readonly north: HarnessBolt; readonly west: HarnessBolt } {
  const harness = new Harness("north", "west");
  const [north, west] = harness.boot(["north", "west"]) as [HarnessBolt, HarnessBolt];
  harness.link();
  checkIn(north, "web1");
  return { harness, north, west };
}
const move: AdminRequest = { type: "reassign", envoy: hostOf("web1"), from: "north", to: "west", dryRun: false };

test.each([
  ["has", false],
  ["has not", true],
])("CV-13 an agent that %s heard of a push before its hand-over is pushed with it: %s", (_, isPushed) => {
  const { harness, north } = twoBolts();
  north.ask(all);
  endTries(harness, north, "web1");
  const sent = toldPush(north, "web1");
  north.execute(move);
  expect(checkIn(north, "web1", { push: isPushed ? 0 : sent })).toMatchObject({ type: "placed", isPushed });
});

/** North has let web1 go and sent its agent on. West has only its promise, and no question of north has reached it. */
function justMoved(): ReturnType<typeof twoBolts> & { readonly arrive: () => unknown } {
  const bolts = twoBolts();
  const { harness, north, west } = bolts;
  north.ask(move);
  harness.until((next) => next.type === "request" && next.call.request.type === "arrived");
  expect(checkIn(north, "web1")).toMatchObject({ type: "placed", isPushed: false });
  const held = handedTo(firstPlacement(north.id), west.id);
  return { ...bolts, arrive: () => checkIn(west, "web1", { held }) };
}
const everywhere: AdminRequest = { type: "push", bolt: null, choice: { type: "all" }, dryRun: false };

test("CV-13 a push follows an agent that has been sent on, and waits there over a restart", () => {
  const { harness, north, west, arrive } = justMoved();
  const told = north.ask(all);
  endTries(harness, north);
  endTries(harness, west);
  expect(toldOf(told.answer)).toMatchObject({ report: { counts: { queued: 1, unreachable: 0 } }, missing: [] });
  west.restart();
  expect(arrive()).toMatchObject({ type: "same", push: harness.wallMs });
});

test("an envoy that both bolts of a hand-over list is pushed and counted once", () => {
  const { harness, north, west, arrive } = justMoved();
  arrive();
  const told = north.ask(everywhere);
  harness.settle();
  expect(west.pushes).toHaveLength(1);
  endTries(harness, west, "web1");
  expect(toldOf(told.answer).report.counts).toEqual({ delivered: 1, queued: 0, unreachable: 0 });
});

test("CV-13 a push that cannot follow its envoy is not called queued, and names the target as missing", () => {
  const { harness, north, west } = justMoved();
  harness.cut(north, west);
  const told = north.ask(all);
  endTries(harness, north);
  const counts = { queued: 0, unreachable: 1 };
  expect(toldOf(told.answer)).toMatchObject({ report: { counts }, missing: [{ name: "west" }] });
  expect(checkIn(north, "web1")).toMatchObject({ type: "placed", isPushed: true });
});

test("an envoy counts once by its better result, when its source cannot reach a target that answers", () => {
  const { harness, north, west, arrive } = justMoved();
  arrive();
  harness.cut(north, west);
  const told = west.ask(everywhere);
  endTries(harness, north);
  endTries(harness, west, "web1");
  expect(toldOf(told.answer).report).toMatchObject({ counts: { delivered: 1, unreachable: 0 }, envoys: [{}] });
});

/** One order to all bolts, as it reaches one of them. Returns the number of envoys that its report counts. */
function orderAt(harness: Harness, bolt: HarnessBolt, from: HarnessBolt): number {
  let count = -1;
  bolt.serve(
    { type: "bolt", bolt: from.id },
    { type: "push", choice: { type: "all" }, dryRun: false, id: "one" },
    (reply) => {
      if (reply.type === "pushed") count = reply.report.counts.delivered;
    },
  );
  for (const one of [bolt, from]) endTries(harness, one, "web1");
  return count;
}

test.each([
  ["target", [0, 1]],
  ["source", [1, 0]],
])("CV-13 an envoy that moves after an order has reached only its %s is pushed once", (first, counts) => {
  const { harness, north, west } = twoBolts();
  const [early, late] = first === "source" ? [north, west] : [west, north];
  const before = orderAt(harness, early, late);
  north.execute(move);
  checkIn(west, "web1", { held: handedTo(firstPlacement(north.id), west.id) });
  harness.run(3_000);
  expect([before, orderAt(harness, late, early)]).toEqual(counts);
});

test.each([
  ["is off", 10_000, []],
  ["may be on its way", 0, [{ name: "west" }]],
])("CV-13 a push waits at the source if the target does not know a machine that %s", (_, ms, missing) => {
  const { harness, north, west } = twoBolts();
  north.ask(move);
  harness.until((next) => next.type === "request" && next.call.request.type === "arrived");
  harness.cut(north, west);
  harness.run(ms);
  const told = north.ask(all);
  const passed = harness.until((next) => next.type === "request" && next.call.request.type === "push");
  const report = { ...emptyPushReport, unknown: [envoyOf("web1")] };
  if (passed.type === "request") passed.call.end({ ok: true, reply: { type: "pushed", report } });
  endTries(harness, north);
  expect(toldOf(told.answer)).toMatchObject({ missing });
  expect(checkIn(north, "web1")).toMatchObject({ type: "placed", isPushed: true });
});

test("CV-13 a target asks about its arrivals first, and page by page, so that its calls do not fill the stream", () => {
  const { harness, north, west } = twoBolts();
  for (let at = 0; at < 500; at++) checkIn(west, `own${at}`);
  for (let at = 2; at <= 600; at++) checkIn(north, `web${at}`);
  for (let at = 1; at <= 600; at++) {
    north.execute({ ...move, envoy: hostOf(`web${at}`) });
    checkIn(west, `web${at}`, { held: handedTo(firstPlacement(north.id), west.id) });
  }
  harness.run(3_000);
  const before = west.count("push");
  west.serve(
    { type: "bolt", bolt: north.id },
    { type: "push", choice: { type: "all" }, dryRun: true, id: "one" },
    () => {},
  );
  expect(west.count("push") - before).toBe(5);
  harness.run(1_000);
  expect(west.count("push") - before).toBe(6);
});

test("orders and moves are forgotten after a while", () => {
  const { harness, north, west } = twoBolts();
  north.execute(move);
  orderAt(harness, north, west);
  harness.run(20 * 60_000);
  for (const bolt of [north, west]) {
    const { taken, gone, come } = bolt.machine.image().rooms.envoys.pushes;
    expect(taken.size + gone.size + come.size).toBe(0);
  }
});

test("a push that is passed on is taken by a bolt that has all the orders it takes", () => {
  const { harness, north, west, arrive } = justMoved();
  arrive();
  for (let order = 0; order < 16; order++) west.ask({ ...everywhere, bolt: "west" });
  const told = north.ask(all);
  endTries(harness, west, "web1");
  endTries(harness, north);
  expect(toldOf(told.answer)).toMatchObject({ report: { counts: { delivered: 1 } }, missing: [] });
});

test("a healthy envoy that its target lists as moving is queued", () => {
  const { harness, north, west } = twoBolts();
  north.execute(move);
  const told = west.ask({ ...everywhere, bolt: "west" });
  endTries(harness, west);
  expect(toldOf(told.answer).report.counts).toEqual({ delivered: 0, queued: 1, unreachable: 0 });
});

test("CV-13 reached or not, an agent is told at its next check-in, until it has heard, also after a restart", () => {
  const { harness, bolt } = served("web1", "web2");
  bolt.ask(all);
  endTries(harness, bolt, "web1");
  const heard = toldPush(bolt, "web1");
  expect(heard).toBeGreaterThan(0);
  expect(toldPush(bolt, "web1", { push: heard })).toBe(0);
  bolt.restart();
  const push = toldPush(bolt, "web2");
  expect(push).toBeGreaterThan(0);
  expect(toldPush(bolt, "web2", { push })).toBe(0);
  expect(toldPush(bolt, "web2", { push })).toBe(0);
  // The acknowledgement of the first was not on disk: it runs once more, which does no harm.
  toldPush(bolt, "web1", { push: toldPush(bolt, "web1") });
  bolt.driver.stop(ofMs(1_000));
  harness.settle();
  expect(pushedOnDisk(bolt)).toBe(0);
});

test("CV-13 a push that goes to disk while a batch of last-seen times follows it is on disk all the same", () => {
  const { harness, bolt } = served("web1", "web2");
  harness.run(599_999);
  harness.now = required(bolt.machine.served.batchAt(), "who was heard is to come to disk");
  bolt.ask(all);
  bolt.wake();
  expect(bolt.machine.served.batchAt()).toBeNull();
  expect(bolt.machine.image().rooms.envoys.pushes.storing.size).toBe(2);
  harness.settle();
  expect(pushedOnDisk(bolt)).toBe(2);
});

test("CV-13 an answer that is lost loses no push, and none that was heard before hides another one", () => {
  const { harness, bolt } = served("web1");
  const request = (): void => {
    bolt.ask(all);
    endTries(harness, bolt);
    harness.run(60_000);
  };
  request();
  const lost = toldPush(bolt, "web1");
  harness.run(1_000);
  const heard = toldPush(bolt, "web1");
  expect([lost, heard, lost === heard]).toEqual([expect.any(Number), expect.any(Number), false]);
  request();
  const next = toldPush(bolt, "web1", { push: heard });
  expect(next).toBeGreaterThan(heard);
  expect(toldPush(bolt, "web1", { push: next })).toBe(0);
});

test("CV-13 T52 a push that the disk does not take is refused, and no agent is asked", () => {
  const { bolt } = served("web1");
  bolt.breakDisk("full");
  // The second push is refused before it is stored.
  for (const answer of [bolt.execute(all), bolt.execute(all)]) {
    expect(answer).toMatchObject({ type: "refused", refusal: { code: "STORAGE_READONLY" } });
  }
  expect(bolt.pushes).toEqual([]);
});

test("CV-13 a second push gets another number than the first, also while the clock stands", () => {
  const { harness, bolt } = served("web1");
  const [first, second] = [0, harness.wallMs].map((push) => {
    bolt.ask(all);
    endTries(harness, bolt);
    return toldPush(bolt, "web1", { push });
  });
  expect(first).toBe(harness.wallMs);
  // The reply with the second number is lost, so the agent shows the first again.
  expect(toldPush(bolt, "web1", { push: harness.wallMs })).toBe(second);
});

test("a push whose second page the disk does not take is not refused as having changed nothing", () => {
  const harness = new Harness("north");
  const bolt = harness.bolt("north", { tiny: ["envoy-page"] });
  for (const name of ["web1", "web2", "web3"]) checkIn(bolt, name);
  const told = bolt.ask(all);
  harness.until(({ type }) => type === "sync").perform();
  bolt.breakDisk("full");
  harness.run(1_000);
  expect(pushedOnDisk(bolt)).toBe(2);
  expect(told.answer).toMatchObject({ type: "refused", refusal: { code: "STORAGE_UNCERTAIN" } });
});

test("many envoys go in pages, and the last page is sent however long the others took", () => {
  const { harness, bolt } = served(...Array.from({ length: 1_200 }, (_, at) => `web${at}`));
  const told = bolt.ask(all);
  for (const [count, ...acknowledge] of [[500], [500, "web700"], [200, "web1100"]] as const) {
    harness.settle();
    expect(bolt.pushes).toHaveLength(count);
    harness.run(5_000);
    endTries(harness, bolt, ...acknowledge);
  }
  const { report } = toldOf(told.answer);
  expect(report.counts).toEqual({ delivered: 2, queued: 1_198, unreachable: 0 });
  expect(report.envoys).toHaveLength(100);
  expect(pushedOnDisk(bolt)).toBe(1_200);
});

test("BO-6 a bolt restored from its image goes on with a push", () => {
  const { harness, bolt } = served(...Array.from({ length: 700 }, (_, at) => `web${at}`));
  const asked = { from: { type: "admin", user: "test" }, request: { admin: all }, timeout: ofMs(30_000) } as const;
  const effects = [...bolt.machine.step({ type: "request", call: 5_000, ...asked }, harness.now)];
  const restored = Bolt.restore(bolt.machine.image());
  const go = (input: Input): void => void effects.push(...restored.step(input, harness.now));
  let tried = 0;
  for (const effect of effects) {
    if (effect.type === "store") go({ type: "stored", ticket: effect.ticket, signed: [] });
    if (effect.type !== "push") continue;
    const isThere = ++tried > 500;
    const outcome = isThere ? ({ ok: true, reply: { type: "accepted" } } as const) : unreachable;
    go({ type: "reply", call: effect.call, outcome });
    go({ type: "due" });
  }
  const counts = { delivered: 200, queued: 500, unreachable: 0 };
  expect(effects.at(-1)).toMatchObject({ type: "respond", call: 5_000, answer: { report: { counts } } });
});

test("envoys are chosen by name or pattern, and names that nobody knows are named", () => {
  const { harness, bolt } = served("web1", "web2", "db1");
  const named = bolt.ask(orderOf({ type: "names", names: [hostOf("web1"), envoyOf("db1"), "nobody.example.com"] }));
  endTries(harness, bolt, "web1", "db1");
  const first = toldOf(named.answer).report;
  expect(first.counts.delivered).toBe(2);
  expect(first.unknown).toEqual(["nobody.example.com"]);
  const matching = bolt.ask(orderOf({ type: "pattern", pattern: "web*.example.com" }));
  endTries(harness, bolt);
  const { report } = toldOf(matching.answer);
  expect(report.envoys.map(({ hostname }) => hostname)).toEqual([hostOf("web1"), hostOf("web2")]);
  expect(bolt.execute(orderOf({ type: "pattern", pattern: "we b" }))).toMatchObject({ type: "refused" });
  const empty = bolt.execute(orderOf({ type: "names", names: [] }));
  expect(empty).toMatchObject({ type: "refused", refusal: { code: "COUNT_INVALID" } });
});

test("a dry run counts who is meant, and changes nothing", () => {
  const { bolt } = served("web1", "web2");
  const { report, dryRun } = toldOf(bolt.execute(orderOf({ type: "pattern", pattern: "web1.*" }, true)));
  expect(pushedOnDisk(bolt)).toBe(0);
  expect(bolt.pushes).toEqual([]);
  expect(dryRun).toBe(true);
  expect(report.envoys.map(({ hostname }) => hostname)).toEqual([hostOf("web1")]);
  expect(checkIn(bolt, "web1")).toMatchObject({ push: 0 });
});

test("T24 more pushes at once than a bolt takes are refused", () => {
  const { bolt } = served("web1");
  const told = Array.from({ length: 17 }, () => bolt.ask(all)).map(({ answer }) => answer);
  expect(told.pop()).toMatchObject({ refusal: { code: "BUSY" } });
  expect(told.every((answer) => answer === null)).toBe(true);
});
