/** Work on a large policy is done by the driver between inputs. The tiny limit makes every policy large. */
import { expect, test } from "vitest";
import { defaultPlan } from "../../../../../../src/core/policy/plan.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { AdminAnswer, AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { checkIn } from "../../../../../support/harness-agents.ts";
import { Harness } from "../../../../../support/harness.ts";

const tiny = { tiny: ["policy-page"] } as const;

function publishOf(path: string, more: object = {}): AdminRequest {
  const lines = [{ match: "web*", crates: ["one"], variables: [] }];
  const resources = [a("file", { path, content: "x".repeat(200) })];
  const policy = encodePolicy({ lines, crates: [{ name: "one", variables: [], resources }], sources: [] });
  return { type: "config-publish", policy, comment: "", dryRun: false, stacks: "checked", ...more };
}

test("PO-110 a large policy gets the same answers as a small one", () => {
  const answersWith = (config: object): AdminAnswer[] => {
    const harness = new Harness("b", "c");
    const b = harness.bolt("b", config);
    const c = harness.bolt("c", config);
    harness.link();
    for (const name of ["web1", "web2", "db1"]) checkIn(name === "web2" ? c : b, name);
    const requests: AdminRequest[] = [
      publishOf("/one"),
      publishOf("/two", { dryRun: true, withMachines: true, staging: "staged" }),
      publishOf("/two"),
      { type: "config-diff", version: "2" },
      { type: "config-rollback", version: "1", comment: "", dryRun: false },
      publishOf("/two"),
    ];
    const answers = requests.map((request) => b.execute(request));
    harness.run(1_000);
    expect(c.machine.policy?.version).toBe(3);
    return answers;
  };
  const answers = answersWith(tiny);
  expect(answers).toEqual(answersWith({}));
  const rollout = { waves: { length: defaultPlan.waves.length } };
  expect(answers[1]).toMatchObject({ machines: { count: 2 }, unmatched: { count: 1 }, rollout });
  expect(answers[5]).toMatchObject({ refusal: { code: "STACKS_BEHIND" } });
});

test("PO-110 a bolt goes on during a large publish, whose report is made anew if a version comes meanwhile", () => {
  const harness = new Harness("b");
  const b = harness.bolt("b", tiny);
  const first = b.ask(publishOf("/one"));
  // Each wake ends one work: here the preparing, and the report.
  b.wake();
  b.wake();
  const second = b.ask(publishOf("/two", { dryRun: true }));
  for (let next = harness.pending[0]; next !== undefined; next = harness.pending[0]) harness.perform(next);
  // The second report begins while the first version is still being read.
  b.wake();
  expect({ type: first.answer?.type, answer: second.answer, policy: b.machine.policy }).toEqual({
    type: "published",
    answer: null,
    policy: null,
  });
  harness.settle();
  const changes: unknown = expect.arrayContaining([{ what: "removed", of: "resource", name: "one: file /one" }]);
  expect(second.answer).toMatchObject({ version: 2, changes });
});
