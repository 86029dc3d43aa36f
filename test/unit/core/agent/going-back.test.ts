/** What an agent does when a bolt of 0.1.0 serves an older version than the one that it holds. */
import { expect, test } from "vitest";
import { Work } from "../../../../src/core/agent/work.ts";
import type { Served } from "../../../../src/core/fleet-model/agent.ts";
import { writeStampHead } from "../../../../src/core/fleet-model/stamp-head.ts";
import { Writer } from "../../../../src/core/kernel/bytes.ts";
import { toHex } from "../../../../src/core/kernel/hex.ts";
import { micros } from "../../../../src/core/kernel/time.ts";
import { madeUpId } from "../../../../src/core/rooms/rollout-acts.ts";
import { catalog, same } from "../../../support/agent-harness.ts";
import { runOf } from "../../../support/durable-writes.ts";

const ours = madeUpId("ours");
const older = { ...same, type: "policy", version: 3, catalog: catalog("3") } as const;

/** An agent that has started with version 5 on its disk. */
function holding(needsStampLevel = true): Work {
  const head = { genesis: ours.slice(0, 12), version: 5, hasRow: false, needsStampLevel };
  const stamp = toHex(writeStampHead(new Writer(), head).finish());
  const work = { policy: { version: 2, catalog: catalog("5") }, mark: stamp, queue: [], last: null };
  return new Work({ work, unfinished: 0, isOnce: false }, 0);
}

function takes(work: Work, reply: Served, genesis = ours): boolean {
  work.onServed(reply, genesis);
  return work.fingerprint() === older.catalog.fingerprint;
}

test("WV-117 an older version is refused aloud, and a push takes it only once that was reported", () => {
  const work = holding();
  expect(takes(work, { ...older, push: 1 })).toBe(false);
  work.onApplied(runOf(1), micros(1));
  expect(work.nextReport()?.outcomes[0]?.detail).toMatch(
    /^POLICY_OLDER: .* version 5 and serves version 3, .*force-push/u,
  );
  work.onNoted(1);
  expect(takes(work, older)).toBe(false);
  expect(takes(work, { ...older, push: 2 })).toBe(true);
});

test.each<[string, Work, Served, typeof ours]>([
  ["a rollback, which has a higher number", holding(), { ...older, version: 6 }, ours],
  ["what a bolt gives that reads marks", holding(), { ...older, mark: "00" }, ours],
  ["a version of another spanner", holding(), older, madeUpId("another")],
  ["any version after one that the bolt could read, as after its restore", holding(false), older, ours],
])("WV-117 %s is taken", (_, work, reply, genesis) => {
  expect(takes(work, reply, genesis)).toBe(true);
});
