/** A run that waits for a file: when it gives way, what is reported of it, and what its bolt is shown. */
import { expect, test } from "vitest";
import type { ApplyRequest } from "../../../../src/core/driver/agent-driver.ts";
import type { AgentReply } from "../../../../src/core/fleet-model/agent.ts";
import { firstPlacement } from "../../../../src/core/fleet-model/placement.ts";
import type { AppliedRun } from "../../../../src/core/fleet-model/run.ts";
import { ofMs } from "../../../../src/core/kernel/time.ts";
import {
  AgentHarness,
  bolt,
  catalog,
  counts,
  east,
  intervalMs,
  same,
  savedAt,
} from "../../../support/agent-harness.ts";
import { runOf } from "../../../support/durable-writes.ts";

const file = { name: "files/app", heldBytes: 0, sizeBytes: 4_000_000 };

/** Its runs end when the test says so. It has begun one of the catalog "a". */
class SlowRuns extends AgentHarness {
  ways = 0;

  static begun(): SlowRuns {
    const saved = { ...savedAt(firstPlacement(east)), fallback: null };
    const harness = new SlowRuns({ saved, isOnce: true, interval: ofMs(intervalMs) });
    harness.respond = bolt("a");
    harness.pass(1);
    return harness;
  }

  override apply(request: ApplyRequest): void {
    this.applied.push({ ...request, unfinished: this.unfinished });
  }

  giveWay(): void {
    this.ways++;
  }

  finish(outcome: Partial<AppliedRun>): void {
    const {
      catalog: { fingerprint },
      trigger,
    } = this.applied.at(-1) ?? expect.unreachable();
    const { number: _number, ...run } = runOf(1, { fingerprint, trigger });
    this.agent.onApplied({ ...run, ...outcome }, false);
  }

  /** Its bolt gives it this catalog from now on. */
  isGiven(digit: string, more: Partial<Extract<AgentReply, { type: "policy" }>> = {}): void {
    this.respond = (request) => {
      const reply = bolt(digit)(request);
      if (reply.type === "same" && more.guard !== undefined) return { ...reply, guard: more.guard };
      return reply.type === "policy" ? { ...reply, ...more } : reply;
    };
    this.agent.onPush();
  }

  reported(): string[] {
    return this.requests().flatMap((one) => (one.type === "report" ? one.run.fingerprint.slice(0, 1) : []));
  }
}

test.each([
  ["is not reported", counts(1), ["b"]],
  ["is reported if a resource has failed", counts(1, 1), ["a", "b"]],
])("FI-14 a run that gives way %s", (_, outcome, reported) => {
  const harness = SlowRuns.begun();
  harness.agent.onAwaiting(file);
  harness.isGiven("b");
  harness.agent.onAwaiting(file);
  expect(harness.ways).toBe(1);
  harness.finish(outcome);
  harness.finish(counts(1));
  expect(harness.reported()).toEqual(reported);
});

test("FI-14 a run gives way only once it waits for a file", () => {
  const harness = SlowRuns.begun();
  harness.agent.onAwaiting(file);
  harness.agent.onAwaiting(null);
  harness.isGiven("b");
  expect(harness.ways).toBe(0);
  harness.agent.onAwaiting(file);
  expect(harness.ways).toBe(1);
});

test.each<[string, (harness: SlowRuns) => void]>([
  ["the same catalog", (harness) => harness.isGiven("a")],
  ["no catalog", (harness) => harness.isGiven("b", { catalog: null })],
  [
    "one that it cannot read",
    (harness) => harness.isGiven("b", { catalog: { ...catalog("b"), bytes: Uint8Array.of(255) } }),
  ],
  ["a rollback, which ends it otherwise", (harness) => harness.isGiven("b", { withdrawn: [1] })],
  [
    "a catalog that a hold keeps back",
    (harness) => {
      harness.agent.onHold({ kind: "own-hold", id: "1", untilMs: 600_000, by: "root", reason: "" });
      harness.isGiven("b");
    },
  ],
])("FI-14 a run does not give way to %s", (_, happen) => {
  const harness = SlowRuns.begun();
  harness.agent.onAwaiting(file);
  happen(harness);
  harness.agent.onAwaiting(file);
  expect(harness.ways).toBe(0);
});

test("FI-14 a run that takes a version back does not give way", () => {
  const harness = SlowRuns.begun();
  harness.finish(counts(1));
  harness.isGiven("b", { version: 2, guard: { silenceMs: 60_000, base: catalog("a").fingerprint } });
  harness.finish(counts(1));
  harness.isGiven("a", { version: 3, withdrawn: [2] });
  expect(harness.applied.at(-1)?.guard?.type).toBe("undo");
  harness.agent.onAwaiting(file);
  harness.isGiven("c", { version: 4 });
  expect(harness.ways).toBe(0);
});

test("FI-14 a run that comes to a download while its agent stops is not reported", () => {
  const harness = SlowRuns.begun();
  harness.agent.onStopping();
  expect(harness.ways).toBe(0);
  harness.agent.onAwaiting(file);
  harness.finish(counts(1));
  expect([harness.ways, harness.reported(), harness.work?.queue]).toEqual([1, [], []]);
});

test("FI-14 the run that follows a pushed one counts as pushed", () => {
  const harness = SlowRuns.begun();
  harness.finish(counts(1));
  harness.respond = () => ({ ...same, push: 7 });
  harness.agent.onPush();
  harness.agent.onAwaiting(file);
  harness.isGiven("b");
  harness.finish(counts(0));
  expect(harness.applied.map(({ trigger }) => trigger)).toEqual(["policy", "push", "push"]);
});

test("a long download costs one more check-in, and is in all check-ins until it ends", () => {
  const harness = SlowRuns.begun();
  harness.sent = [];
  for (let second = 0; second < 20; second++) {
    harness.agent.onAwaiting({ ...file, heldBytes: second });
    harness.pass(1_000);
  }
  harness.agent.onPush();
  harness.agent.onAwaiting(null);
  harness.agent.onPush();
  const shown = harness.requests().map((one) => (one.type === "check-in" ? one.download : one.type));
  expect(shown).toEqual(
    [5, 19].map((heldBytes): unknown => ({ ...file, heldBytes, policyVersion: 1 })).concat(undefined),
  );
});
