/** A rollout whose source files take long to reach a bolt or a machine. */
import { expect, test } from "vitest";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { fileLimits } from "../../../../../../src/core/policy/file-source.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { testFile } from "../../../../../support/file-sources.ts";
import { hostOf } from "../../../../../support/harness-agents.ts";
import type { HarnessCall } from "../../../../../support/harness-bolt.ts";
import { planOf, RolloutHarness } from "../../../../../support/rollout-harness.ts";
import { envoyOf } from "../../../../../support/toy-signatures.ts";

const { source, bytes } = testFile("large", 50 * fileLimits.partBytes);

function publishLarge(fleet: RolloutHarness, canary: string): void {
  const crates = [{ name: "all", variables: [], resources: [a("file", { path: "/large", source })] }];
  const lines = [{ match: "*", crates: ["all"], variables: [] }];
  const policy = encodePolicy({ lines, crates, sources: [], plan: planOf(canary) });
  fleet.bolt("west").disk.files.stacks.set(source.path, bytes);
  fleet.bolt("west").execute({ type: "config-publish", policy, comment: "", dryRun: false });
}

/** West has published, and east gets one part of the file in each check-in interval that `pass` lets go by. */
function withSlowBolt(): { readonly fleet: RolloutHarness; readonly pass: (intervals: number) => void } {
  const fleet = new RolloutHarness({ west: ["a"], east: ["b"] });
  const west = fleet.bolt("west");
  const parts: HarnessCall[] = [];
  const serve = ({ caller, request, end }: HarnessCall): void =>
    west.serve({ type: "bolt", bolt: caller.id }, request, (reply) => end({ ok: true, reply }));
  fleet.harness.responders.set(west.id, (call) => (call.request.type === "file-part" ? parts.push(call) : serve(call)));
  publishLarge(fleet, "b");
  const pass = (intervals: number): void => {
    for (let left = intervals; left > 0; left--) {
      for (const call of parts.splice(0, 1)) serve(call);
      fleet.pass(1);
    }
  };
  return { fleet, pass };
}

test("WV-131 a rollout waits for the canary of a bolt that is fetching, and both statuses say so", () => {
  const { fleet, pass } = withSlowBolt();
  pass(40);
  expect(fleet.status("west")).toMatchObject({ state: "running", wave: 1, heldBy: [], fetchingOn: ["east"] });
  const fetching = { version: 2, heldBytes: 40 * fileLimits.partBytes, totalBytes: source.size };
  const status = fleet.bolt("west").execute({ type: "config-status" });
  const bolts = status.type === "policy-status" ? status.bolts : [];
  expect(bolts.flatMap((one) => (one.fetching ? [[one.name, one.fetching]] : []))).toEqual([["east", fetching]]);
  pass(12);
  expect(fleet.status("west")).not.toHaveProperty("fetchingOn");
  pass(20);
  expect(fleet.status("west").state).toBe("finished");
});

test("WV-131 a bolt that is fetching takes an abort, and says why it takes no halt", () => {
  const { fleet, pass } = withSlowBolt();
  pass(2);
  const east = fleet.bolt("east");
  const halted = east.execute({ type: "rollout-halt", reason: "", dryRun: false });
  expect(halted).toMatchObject({ refusal: { message: expect.stringContaining("does not serve version 2") as string } });
  const aborted = east.execute({ type: "rollout-abort", comment: "", dryRun: false });
  expect(aborted).toMatchObject({ type: "published", version: 3, rollback: { to: 1 } });
  pass(1);
  expect([east.machine.policy?.version, fleet.status("west").state]).toEqual([3, "aborted"]);
});

test("WV-131 WV-119 a machine is not overdue while it asks for parts, and is once it has stopped", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  fleet.machine("a").losesReports = true;
  publishLarge(fleet, "a");
  for (let part = 0; part < 40; part++) {
    fleet.pass(1);
    const request = { hostname: hostOf("a"), digest: source.digest, from: part * fileLimits.partBytes };
    fleet.bolt("west").askAsAgent(envoyOf("a"), { type: "file-part", ...request });
  }
  expect(fleet.status("west")).toMatchObject({ state: "running", fetchingOn: ["west"] });
  expect(fleet.status("west")).not.toHaveProperty("overdue");
  fleet.pass(32);
  expect(fleet.status("west")).toMatchObject({ overdue: [hostOf("a")] });
  expect(fleet.status("west")).not.toHaveProperty("fetchingOn");
});
