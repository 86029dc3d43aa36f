/** The judges of policies and pushes are shown wrong answers and wrong machines (SM-9). */
import { expect, test } from "vitest";
import { changesBetween } from "../../../../sim/promises/policy/changes-twin.ts";
import { whyChangesWrong, whyExplainedWrongly } from "../../../../sim/promises/policy/explanations.ts";
import { policyContaining } from "../../../../sim/scenario/publish.ts";
import { filesOfEdition, policyOf } from "../../../../sim/scenario/sample-crates.ts";
import type { ScenarioRun } from "../../../../sim/play/scenario-run.ts";
import type { AgentAct } from "../../../../sim/world/context.ts";
import type { SimEnvoy } from "../../../../sim/world/envoy.ts";
import { appliedRun } from "../../../../sim/world/machine.ts";
import type { AgentReply, AgentRequest } from "../../../../src/core/fleet-model/agent.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { RowId } from "../../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../../src/core/pattern/hostname.ts";
import { explain } from "../../../../src/core/policy/explanation.ts";
import { catalogOf, LivePolicy, policyDigest } from "../../../../src/core/policy/live.ts";
import type { Policy } from "../../../../src/core/policy/policy.ts";
import type { AdminAnswer, AdminRequest } from "../../../../src/core/protocol/admin.ts";
import { playLines } from "../../../support/play-lines.ts";

const hostname = "web1.b1.example.com" as Hostname;
const signing = "{at: 9s, do: set-authors, on: b1, keys: [anna, bob, carol], need: 2}";

/** The violations of P2 and P3 in a run with two versions, in which `tamper` is called at the second `atS`. */
function violationsAfter(tamper: (run: ScenarioRun) => void, atS = 200, ...steps: string[]): string {
  const lines = [
    "name: policies",
    "bolts: {count: 2, tier1: 5s, checkin: 10s}",
    "settle: 200s",
    "steps:",
    ...[
      "{at: 0s, do: found, on: b1}",
      "{at: 1s, do: admit, bolts: b2, by: b1}",
      `{at: 3s, do: enroll, on: b1, hostname: ${hostname}}`,
      "{at: 5s, do: publish, on: b1, says: one}",
      "{at: 7s, do: publish, on: b2, says: two}",
      ...steps,
    ].map((step) => `  - ${step}`),
  ];
  const { violations } = playLines(lines, { onCheck: (atUs, run) => (atUs === atS * 1e6 ? tamper(run) : undefined) });
  return violations.flatMap(({ oracle, text }) => (["P2", "P3"].includes(oracle) ? text : [])).join("\n");
}

const machineOf = (run: ScenarioRun): SimEnvoy => required(run.envoys.get(hostname), "it has not enrolled");

function answering(request: AdminRequest, answer: AdminAnswer): (run: ScenarioRun) => void {
  return (run) => run.model.onRequest(run.bolt("b1"), request)(answer);
}

function replying(request: AgentRequest, reply: AgentReply): (run: ScenarioRun) => void {
  return (run) => run.world.onBoltReply?.(machineOf(run), run.bolt("b1"), request, reply);
}

function confirming(options: { readonly stacks?: "checked" } = {}): (run: ScenarioRun) => void {
  const policy = policyContaining("three");
  const version = { version: 3, row: "3".repeat(64) as RowId, tree: policyDigest(policy) };
  return answering(
    { type: "config-publish", policy, comment: "", dryRun: false, ...options },
    { type: "published", ...version, isNew: true, unseen: null, dryRun: false, changes: [], more: 0 },
  );
}

test("a run in which nothing is wrong passes, with authors too", () => {
  expect(violationsAfter(() => undefined)).toBe("");
  expect(violationsAfter(() => undefined, 200, signing)).toBe("");
});

test("SM-9 a confirmed version has to end as the live one, and its answer has to list its changes", () => {
  const found = violationsAfter(confirming());
  expect(found).toMatch(/ends with version 2 .* which version 3 .* had replaced/u);
  expect(found).toContain("lists other changes than it makes");
});

test("SM-9 a publish from a folder must not undo a version from another bolt", () => {
  expect(violationsAfter(confirming({ stacks: "checked" }))).toContain("undoes version 2, which its folder lacks");
});

test("SM-9 a machine has to end with the content of the live version", () => {
  const edit = (run: ScenarioRun): void => machineOf(run).machine.edit(null);
  expect(violationsAfter(edit, 207)).toContain("ends without the file /etc/scenario");
});

test("SM-9 a publish has to stand above the version of a machine that is ahead", () => {
  const lost = [
    "{at: 20s, fault: keep-image, bolt: b1, as: old}",
    "{at: 21s, fault: isolate, bolts: b1, until: 60s}",
    "{at: 22s, do: publish, on: b1, says: lost}",
    "{at: 50s, fault: old-image, bolt: b1, image: old}",
  ];
  expect(violationsAfter(confirming(), 150, ...lost)).toContain("publishes nothing above the version 3");
});

function pushing(result: "delivered" | "queued"): (run: ScenarioRun) => void {
  return (run) => {
    const envoys = [{ envoy: machineOf(run).id, hostname, result }];
    const report = { counts: { delivered: 0, queued: 0, unreachable: 0, [result]: 1 }, envoys, unknown: [] };
    const order = { type: "push", bolt: null, choice: { type: "all" }, dryRun: false } as const;
    answering(order, { type: "pushed", report, missing: [], dryRun: false })(run);
  };
}

test("SM-9 a machine that a push was delivered to has to run", () => {
  expect(violationsAfter(pushing("delivered"), 100)).toContain("does not run for the push");
});

test("SM-9 a lost push is excused by a restore of the machine's bolt, and not by that of another", () => {
  const withRestoreOf = (bolt: string): string =>
    violationsAfter(
      pushing("queued"),
      100,
      `{at: 90s, fault: keep-image, bolt: ${bolt}, as: old}`,
      `{at: 101s, fault: old-image, bolt: ${bolt}, image: old}`,
    );
  expect(withRestoreOf("b1")).toBe("");
  expect(withRestoreOf("b2")).toContain("does not run for the push");
});

test("SM-9 an agent has to check in after a push, and to cut only a withdrawn run short", () => {
  const acting =
    (...acts: AgentAct[]) =>
    (run: ScenarioRun): void =>
      acts.forEach((act) => run.world.onAgent?.(machineOf(run), act));
  expect(violationsAfter(acting("is pushed"), 100)).toContain("does not check in after a push");
  expect(violationsAfter(acting("applies", "cuts its run short", "has applied"))).toContain("cuts short a run");
});

test("SM-9 an export has to be the served version", () => {
  const exported = { type: "policy-export", version: 2, bytes: policyContaining("one"), unseen: null } as const;
  expect(violationsAfter(answering({ type: "config-export", version: null }, exported))).toContain("not the served");
});

test("SM-9 a machine gets no file that its policy does not name", () => {
  const { digest, bytes } = required(filesOfEdition(0)[0], "there is no file");
  const given = replying({ type: "file-part", hostname, digest, from: 0 }, { type: "file-part", bytes });
  expect(violationsAfter(given)).toContain("a file that version 2 does not give it");
});

test("SM-9 with authors on, a machine applies nothing else than they have signed", () => {
  const applyOther = (run: ScenarioRun): void => {
    const machine = machineOf(run);
    const catalog = catalogOf([]);
    const { work } = machine;
    const result = { counts: { ok: 0, changed: 0, failed: 0, skipped: 0 }, outcomes: [], error: null };
    machine.work = { queue: [], last: null, policy: { version: 9, catalog } };
    run.world.onRun?.(machine, appliedRun(result, catalog, 9, "policy", { startedMs: 0, tookMs: 0 }));
    machine.work = work;
  };
  expect(violationsAfter(applyOther, 200, signing)).toContain("applies what its authors have not signed for it");
});

test("the changes between two policies name lines, crates and resources", () => {
  const recipe = { says: "one", lines: [{ match: "*", crates: ["web"] }], without: [], edition: 0 } as const;
  const next = policyOf({ ...recipe, without: ["line /etc/hosts: 127.0.0.1 web"] });
  expect(changesBetween(policyOf(recipe), next)).toEqual([
    "changed crate web",
    "removed resource web: line /etc/hosts: 127.0.0.1 web",
  ]);
});

test("SM-9 what a machine gets, and what a version changed for it, are held to its first line", () => {
  const policyWith = (port: number): Policy => {
    const lines = [{ match: "web*", crates: ["web"], port } as const, { match: "*", crates: ["db"] } as const];
    return policyOf({ says: "x", lines, without: [], edition: 0 });
  };
  const policy = policyWith(81);
  const machine = { hostname, envoy: null, state: "unknown" } as const;
  const told = { type: "policy-explained", machine, version: 1, unseen: null, isMatched: true } as const;
  const explained = { ...told, ...explain(new LivePolicy(policy, 1, ""), hostname) };
  expect(whyExplainedWrongly(explained, policy, hostname)).toBeNull();
  expect(whyExplainedWrongly(explained, policyWith(82), hostname)).toContain("another value of port");
  expect(whyExplainedWrongly(explained, policy, "db1")).toContain("names another line");
  const nothing = { changes: [], more: 0, texts: [] };
  expect(whyChangesWrong(nothing, policy, policyWith(82), "db1")).toBeNull();
  expect(whyChangesWrong(nothing, policy, policyWith(82), hostname)).toContain("lists other changes");
});
