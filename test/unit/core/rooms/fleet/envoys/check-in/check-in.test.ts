/** Check-ins and reported runs. */
import { expect, test } from "vitest";
import type { AgentReply } from "../../../../../../../src/core/fleet-model/agent.ts";
import { handedTo, firstPlacement } from "../../../../../../../src/core/fleet-model/placement.ts";
import type { Run } from "../../../../../../../src/core/fleet-model/run.ts";
import { required } from "../../../../../../../src/core/kernel/assert.ts";
import { encodePolicy } from "../../../../../../../src/core/policy/codec.ts";
import type { LivePolicy } from "../../../../../../../src/core/policy/live.ts";
import type { StoredRun, StoredRunQuery } from "../../../../../../../src/core/protocol/durable.ts";
import { checkIn, hostOf, reportOf } from "../../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../../support/harness.ts";
import { runOf } from "../../../../../../support/durable-writes.ts";
import { envoyOf, keyOf } from "../../../../../../support/toy-signatures.ts";

const failing = { counts: { ok: 2, changed: 0, failed: 1, skipped: 0 } };
const changing = { counts: { ok: 2, changed: 1, failed: 0, skipped: 0 } };

function served(...names: readonly string[]): { readonly harness: Harness; readonly bolt: HarnessBolt } {
  const harness = new Harness("north");
  const bolt = harness.bolt("north");
  for (const name of names) expect(checkIn(bolt, name)).toMatchObject({ type: "same" });
  return { harness, bolt };
}

/** A policy with this text for the machines called web. */
function publish(bolt: HarnessBolt, content: string, later: { readonly check?: string } = {}): LivePolicy {
  const file = { kind: "file", path: "/etc/motd", ensure: "present", content, mode: null, owner: null } as const;
  const policy = encodePolicy({
    lines: [{ match: "web*.example.com", crates: ["motd"], variables: [] }],
    crates: [
      { name: "motd", variables: [], resources: [{ ...file, group: null, dependsOn: [], notify: [], ...later }] },
    ],
    sources: [],
  });
  bolt.execute({ type: "config-publish", policy, comment: "", dryRun: false });
  return required(bolt.machine.policy, "what was published is not served");
}

function report(bolt: HarnessBolt, name: string, run: Run): AgentReply {
  return bolt.askAsAgent(envoyOf(name), reportOf(bolt, name, run));
}

/** Sends the request of an agent, without performing any effect. */
function reporting(bolt: HarnessBolt, name: string, run: Run): readonly AgentReply[] {
  const replies: AgentReply[] = [];
  bolt.sendAsAgent(envoyOf(name), reportOf(bolt, name, run), (reply) => replies.push(reply));
  return replies;
}

function runsOf({ disk }: HarnessBolt, name: string): readonly StoredRun[] {
  const query: StoredRunQuery = {
    type: "runs",
    envoy: envoyOf(name),
    number: null,
    status: null,
    sinceMs: null,
    beforeMs: null,
    after: null,
    outcomes: true,
    limit: 200,
  };
  const page = disk.load(query);
  return page.type === "runs" ? page.runs : [];
}

test("an agent is told its catalog when it holds another, and nothing more once it has it", () => {
  const { bolt } = served("web1", "db1");
  expect(checkIn(bolt, "web1", { fingerprint: "ab".repeat(16) })).toMatchObject({ type: "same" });
  const catalog = required(publish(bolt, "one").catalogFor(hostOf("web1")), "no line is for it");
  expect(checkIn(bolt, "web1")).toMatchObject({ type: "policy", version: 1, catalog });
  const { fingerprint } = catalog;
  expect(checkIn(bolt, "web1", { fingerprint })).toMatchObject({ type: "same", wantsRun: false });
  // No line matches db1: an agent with a catalog is told to drop it, one without has nothing to do.
  expect(checkIn(bolt, "db1")).toMatchObject({ type: "same" });
  expect(checkIn(bolt, "db1", { fingerprint })).toMatchObject({ type: "policy", catalog: null });
  publish(bolt, "two");
  expect(checkIn(bolt, "web1", { fingerprint })).toMatchObject({ type: "policy", version: 2 });
});

test("SK-4 an agent is told its catalog once it reads all that is in it, and keeps the one before until then", () => {
  const { bolt } = served("web1", "db1");
  const { fingerprint } = required(publish(bolt, "one").catalogFor(hostOf("web1")), "no line is for it");
  publish(bolt, "two", { check: "true %s" });
  for (const software of [undefined, { version: "0.1.0", level: 1 }]) {
    const old = { fingerprint, ...(software === undefined ? {} : { software }) };
    expect(checkIn(bolt, "web1", old)).toMatchObject({ type: "same" });
    // What a line without anything new says reaches every agent.
    expect(checkIn(bolt, "db1", old)).toMatchObject({ type: "policy", version: 2, catalog: null });
  }
  const upgraded = { fingerprint, software: { version: null, level: 2 } };
  expect(checkIn(bolt, "web1", upgraded)).toMatchObject({ type: "policy", version: 2 });
});

test("CV-4 a run is on disk with the envoy's health before it is acknowledged", () => {
  const { harness, bolt } = served("web1");
  const replies = reporting(bolt, "web1", runOf(1, failing));
  expect(replies).toEqual([]);
  expect(bolt.machine.counters()).toMatchObject({ envoys: 1, noData: 1, degraded: 0 });
  expect(runsOf(bolt, "web1")).toEqual([]);
  harness.settle();
  expect(replies).toEqual([{ type: "noted", last: 1 }]);
  expect(bolt.machine.counters()).toMatchObject({ envoys: 1, noData: 0, degraded: 1 });
  expect(runsOf(bolt, "web1")).toMatchObject([{ run: runOf(1, failing), heldMs: harness.wallMs }]);
  expect(bolt.disk.saved().health).toMatchObject([{ health: { status: "degraded", lastNumber: 1 } }]);
});

test("CV-101 T30 a run told again is acknowledged and taken once, and an older number is told the newest", () => {
  const { bolt } = served("web1");
  for (const run of [runOf(4), runOf(5, changing), runOf(5, changing)]) {
    expect(report(bolt, "web1", run)).toEqual({ type: "noted", last: run.number });
  }
  expect(bolt.machine.counters()).toMatchObject({ changed: 1, diverged: 0 });
  expect(report(bolt, "web1", runOf(2, failing))).toEqual({ type: "noted", last: 5 });
  expect(runsOf(bolt, "web1").map(({ run }) => run.number)).toEqual([5, 4]);
  // An agent restored from a backup reaches the newest number with another run, and is sent on to a higher one.
  const other = { ...failing, startedMs: 9_000_000 };
  expect(report(bolt, "web1", runOf(5, other))).toEqual({ type: "noted", last: 6 });
  expect(report(bolt, "web1", runOf(7, other))).toEqual({ type: "noted", last: 7 });
  expect(bolt.machine.counters()).toMatchObject({ degraded: 1 });
  expect(runsOf(bolt, "web1").map(({ run }) => run.number)).toEqual([7, 5, 4]);
});

test("CV-101 T30 while a run is on its way to disk the same agent is told to come back", () => {
  const { bolt } = served("web1", "web2");
  const first = reporting(bolt, "web1", runOf(1));
  expect(reporting(bolt, "web1", runOf(1))).toMatchObject([{ type: "wait", refusal: { code: "BUSY" } }]);
  expect(report(bolt, "web2", runOf(1))).toEqual({ type: "noted", last: 1 });
  expect(first).toEqual([{ type: "noted", last: 1 }]);
});

test("PL-3 a run is refused unless the agent presents exactly its placement, and nothing is written", () => {
  const { bolt } = served("web1");
  const other = handedTo(firstPlacement(bolt.id), bolt.id);
  const misplaced = bolt.askAsAgent(envoyOf("web1"), reportOf(bolt, "web1", runOf(1), other));
  const stranger = report(bolt, "web9", runOf(1));
  for (const reply of [misplaced, stranger]) {
    expect(reply).toMatchObject({ type: "refused", refusal: { code: "NOT_SERVED_HERE" } });
  }
  expect(bolt.disk.saved().health).toEqual([]);
});

test("CV-4 T52 a run that the disk does not take is not acknowledged", () => {
  const { bolt } = served("web1");
  bolt.breakDisk("full");
  const refused = { type: "wait", refusal: { code: "STORAGE_READONLY" } };
  expect(report(bolt, "web1", runOf(1))).toMatchObject(refused);
  // From now on no write is tried.
  expect(report(bolt, "web1", runOf(1))).toMatchObject(refused);
  expect(bolt.machine.counters()).toMatchObject({ noData: 1, converged: 0 });
});

test("who does not know the run told last asks for it", () => {
  const { bolt } = served("web1");
  report(bolt, "web1", runOf(3));
  expect(checkIn(bolt, "web1", { reported: 3 })).toMatchObject({ type: "same", wantsRun: false });
  expect(checkIn(bolt, "web1", { reported: 4 })).toMatchObject({ type: "same", wantsRun: true });
  // An agent with an older disk would report no run that is like its last one, so that one has to count.
  expect(checkIn(bolt, "web1", { reported: 1 })).toMatchObject({ type: "same", wantsRun: true });
  bolt.restart();
  expect(bolt.machine.counters()).toMatchObject({ envoys: 1, converged: 1 });
  expect(checkIn(bolt, "web1", { reported: 3 })).toMatchObject({ wantsRun: false });
});

test("counters count those that are served, by what is known of each", () => {
  const { bolt } = served("web1", "web2", "web3", "web4");
  const { machine } = bolt;
  const error = { ...changing, error: "no space" };
  report(bolt, "web1", runOf(1));
  for (const [at, run] of [runOf(1, changing), runOf(2, changing), runOf(3, changing), runOf(4, changing)].entries()) {
    report(bolt, "web2", run);
    expect(machine.counters()).toMatchObject(
      [{ changed: 0 }, { changed: 1 }, { changed: 1 }, { diverged: 1 }][at] ?? {},
    );
  }
  report(bolt, "web3", runOf(1, error));
  const expected = { envoys: 4, converged: 2, degraded: 0, failed: 1, noData: 1, changed: 0, diverged: 1, offline: 0 };
  expect(machine.counters()).toEqual(expected);
  expect(machine.counters()).toBe(machine.counters());
  // The agent presents a receipt of another bolt, which is its owner from now on.
  checkIn(bolt, "web2", { held: handedTo(firstPlacement(bolt.id), keyOf("west")) });
  expect(machine.counters()).toEqual({ ...expected, envoys: 3, converged: 1, diverged: 0 });
});
