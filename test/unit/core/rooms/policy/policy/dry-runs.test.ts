/** What bolts do for dry runs: catalogs of published versions, and jobs for the agent of one machine. */
import { expect, test } from "vitest";
import { ownSoftware, type AgentReply } from "../../../../../../src/core/fleet-model/agent.ts";
import {
  dryRunLimits,
  type DryRunQuestion,
  type DryRunReport,
} from "../../../../../../src/core/fleet-model/dry-run.ts";
import { equalBytes } from "../../../../../../src/core/kernel/bytes.ts";
import { encodeCatalog, encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { BoltConfig } from "../../../../../../src/core/rooms/context.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { checkIn, hostOf } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { envoyOf } from "../../../../../support/toy-signatures.ts";

const catalogWith = (content: string): Uint8Array => encodeCatalog([a("file", { content })]);
const refusal = (code: string): object => ({ refusal: { code } });
const report: DryRunReport = {
  counts: { ok: 0, changed: 3, unknown: 0, failed: 0, skipped: 0 },
  outcomes: [{ id: "file /file", result: "changed", detail: "new file" }],
  error: null,
};

function publishing(content: string) {
  const crates = [{ name: "one", variables: [], resources: [a("file", { content })] }];
  const policy = encodePolicy({ lines: [{ match: "*", crates: ["one"], variables: [] }], crates, sources: [] });
  return { type: "config-publish", policy, comment: "", dryRun: false } as const;
}

/** Two bolts; west serves the machine web. */
function spanner(config: Partial<BoltConfig> = {}) {
  const harness = new Harness("east", "west");
  const east = harness.bolt("east");
  const west = harness.bolt("west", config);
  harness.link();
  checkIn(west, "web", { software: ownSoftware });
  const on = { envoy: envoyOf("web"), hostname: hostOf("web"), bolt: west.id };
  const order = (at: HarnessBolt, content = "new"): ReturnType<HarnessBolt["ask"]> => {
    const box = at.ask({ ...publishing(content), dryRun: true, on });
    harness.settle();
    return box;
  };
  const ask = (question: DryRunQuestion, name = "web"): AgentReply =>
    west.askAsAgent(envoyOf(name), { type: "dry-run", question });
  return { harness, east, west, order, ask };
}

const version = (text: string | null): DryRunQuestion => ({
  type: "published",
  hostname: hostOf("web"),
  version: text,
});

test("DY-5 an envoy gets the live version or a kept one, a stranger none, and nothing is noted of it", () => {
  // The further versions of `policy.keep` are not for agents.
  const { harness, west, ask } = spanner({ policyKeep: 30 });
  expect(ask(version(null))).toMatchObject({ version: 0, catalog: null });
  for (let number = 1; number <= 21; number++) west.execute(publishing(`${number}`));
  harness.run(1_000);
  const before = [west.machine.served.image(), west.disk.saved()];
  expect(ask(version(null))).toMatchObject({ version: 21, isLive: true, catalog: catalogWith("21") });
  expect(ask(version("2"))).toMatchObject({ version: 2, isLive: false, catalog: catalogWith("2") });
  expect(ask(version("1"))).toMatchObject(refusal("VERSION_GONE"));
  expect(ask(version("22"))).toMatchObject(refusal("VERSION_UNKNOWN"));
  expect(ask(version(null), "stranger")).toMatchObject(refusal("ENVOY_UNKNOWN"));
  expect([west.machine.served.image(), west.disk.saved()]).toEqual(before);
});

test.each(["east", "west"])("asked at %s, a catalog of several pages reaches its agent alone", (name) => {
  const { harness, west, order, ask } = spanner();
  const content = "0123456".repeat(20_000);
  const box = order(harness.byName(name), content);
  const job = west.pushes[0]?.dryRun ?? 0;
  west.pushes[0]?.end(true);
  expect(ask({ type: "job", job }, "other").type).toBe("refused");
  expect(ask({ type: "result", job, report }, "other").type).toBe("refused");
  const given = ask({ type: "job", job });
  expect(given.type === "dry-run" && given.catalog !== null && equalBytes(given.catalog, catalogWith(content))).toBe(
    true,
  );
  ask({ type: "result", job, report });
  expect(box.answer).toMatchObject({ type: "published", dryRun: true, on: { ...report, more: 2, isMatched: true } });
  expect(ask({ type: "job", job }).type).toBe("refused");
  for (const bolt of harness.bolts.values()) expect(bolt.disk.saved().policies).toEqual([]);
});

test("a stream between the bolts that is soon back costs no dry run", () => {
  const { harness, east, west, order, ask } = spanner();
  harness.cut(east, west);
  const box = order(east);
  harness.cuts.clear();
  harness.run(2_000);
  ask({ type: "result", job: west.pushes[0]?.dryRun ?? 0, report });
  expect(box.answer).toMatchObject({ on: report });
});

test("a machine that is off or too old, or whose bolt is cut off, is refused", () => {
  const { harness, east, west, order } = spanner();
  const box = order(east);
  west.pushes.pop()?.end(false);
  harness.settle();
  expect(box.answer).toMatchObject(refusal("ENVOY_OFFLINE"));
  checkIn(west, "web", { software: { version: null, level: 2 } });
  expect(order(east).answer).toMatchObject(refusal("AGENT_TOO_OLD"));
  harness.cut(east, west);
  const cutOff = order(east);
  harness.run(4_000);
  expect(cutOff.answer).toMatchObject(refusal("OWNER_UNAVAILABLE"));
  expect(west.pushes).toEqual([]);
});

test("PO-8 no guard runs of a bolt whose policies are not accepted", () => {
  const { harness, east, west, order, ask } = spanner({ policyAccept: [] });
  expect(order(east).answer).toMatchObject(refusal("POLICY_NOT_ACCEPTED"));
  east.execute(publishing("theirs"));
  harness.gossip();
  expect(ask(version("1"))).toMatchObject(refusal("POLICY_NOT_ACCEPTED"));
  expect(west.pushes).toEqual([]);
  order(west);
  expect(west.pushes).toHaveLength(1);
});

test("dry runs are few, and end when their agent falls silent", () => {
  const { harness, east, west, order } = spanner();
  const boxes = Array.from({ length: dryRunLimits.jobs }, () => order(east));
  for (const bolt of [east, west]) expect(order(bolt).answer).toMatchObject(refusal("BUSY"));
  for (const push of west.pushes) push.end(true);
  harness.run(70_000);
  for (const box of boxes) expect(box.answer).toMatchObject(refusal("NO_ANSWER"));
  const nothing = { orders: new Map(), jobs: new Map(), loads: 0 };
  for (const bolt of [east, west]) expect(bolt.machine.image().rooms.policy.dryRuns).toEqual(nothing);
});
