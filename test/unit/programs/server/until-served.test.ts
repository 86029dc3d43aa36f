/** The command that follows a publish finds its version live, however late the disk reads it back. */
import { expect, test, vi } from "vitest";
import { required } from "../../../../src/core/kernel/assert.ts";
import { encodePolicy } from "../../../../src/core/policy/codec.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import type { AdminRequest } from "../../../../src/core/protocol/admin.ts";
import type { PublishOptions } from "../../../../src/core/protocol/policy.ts";
import { untilServed } from "../../../../src/programs/server/until-served.ts";
import { policySaying, released } from "../../../support/authors.ts";
import { Harness } from "../../../support/harness.ts";

function publishOf(policy: Policy, options: Partial<PublishOptions> = {}): AdminRequest {
  return { type: "config-publish", policy: encodePolicy(policy), comment: "", dryRun: false, ...options };
}

/** A bolt with two versions, at the moment when it confirms the request. */
function confirming(request: AdminRequest) {
  const harness = new Harness("b");
  const bolt = harness.bolt("b");
  for (const says of ["one", "two"]) bolt.execute(publishOf(policySaying(says)));
  const step = (): void => harness.perform(required(harness.pending[0], "nothing is pending"));
  const asked = bolt.ask(request);
  while (asked.answer === null) step();
  return { bolt, step, answer: asked.answer };
}

const exportLive = { type: "config-export", version: null } as const;
const rollback = { type: "config-rollback", version: "1", comment: "", dryRun: false } as const;

test.each<[string, AdminRequest]>([
  ["publish", publishOf(policySaying("three"))],
  ["rollback", rollback],
  ["signed release", publishOf(released(1), { sent: "first" })],
])("a %s is confirmed once its version is served", async (_, request) => {
  const { bolt, step, answer } = confirming(request);
  expect(bolt.ask(exportLive).answer).toMatchObject({ version: 2, unseen: 3 });
  await untilServed(bolt.machine, request, answer, () => Promise.resolve(step()));
  expect(bolt.ask(exportLive).answer).toMatchObject({ version: 3, unseen: null });
});

test("a disk that hangs holds up no question, and a confirmation only for a while", async () => {
  const { bolt, answer } = confirming(rollback);
  const pause = vi.fn<() => Promise<void>>(() => Promise.resolve());
  await untilServed(bolt.machine, exportLive, required(bolt.ask(exportLive).answer, "no export came"), pause);
  expect(pause).not.toHaveBeenCalled();
  await untilServed(bolt.machine, rollback, answer, pause);
  expect(pause).toHaveBeenCalled();
});
