/** Before a policy that uses something new is published: who could not read it. */
import { expect, test } from "vitest";
import { softwareLevel } from "../../../../../../src/core/kernel/software-version.ts";
import type { Hostname } from "../../../../../../src/core/pattern/hostname.ts";
import { asComposed, encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { AdminAnswer } from "../../../../../../src/core/protocol/admin.ts";
import type { PeerReply, PeerRequest } from "../../../../../../src/core/protocol/peer.ts";
import { oldAgentsLimits } from "../../../../../../src/core/protocol/policy.ts";
import { a } from "../../../../../support/apply-catalog.ts";
import { checkIn } from "../../../../../support/harness-agents.ts";
import type { HarnessBolt } from "../../../../../support/harness-bolt.ts";
import { Harness } from "../../../../../support/harness.ts";
import { keyOf } from "../../../../../support/toy-signatures.ts";

/** Machines called web get a file with a check, all others one without. */
const policy = encodePolicy({
  lines: [
    { match: "web*.example.com", crates: ["checked"], variables: [] },
    { match: "*", crates: ["plain"], variables: [] },
  ],
  crates: [
    { name: "checked", variables: [], resources: [a("file", { check: "true %s" })] },
    { name: "plain", variables: [], resources: [a("file")] },
  ],
  sources: [],
});
const plain = encodePolicy({ lines: [], crates: [], sources: [] });
const ofLevel = (level: number): Uint8Array => encodePolicy(asComposed({ lines: [], crates: [], sources: [] }, level));
const old = { software: { version: "0.1.0", level: 1 } };

interface Other {
  readonly level: number;
  readonly agents: readonly string[];
}

/** Bolt b, beside others that read so much and have these old agents; null: no answer. */
function beside(others: Readonly<Record<string, Other | null>>): { bolt: HarnessBolt; asked: PeerRequest["type"][] } {
  const harness = new Harness("b", ...Object.keys(others));
  const asked: PeerRequest["type"][] = [];
  for (const [name, other] of Object.entries(others)) {
    harness.responders.set(keyOf(name), ({ request, end }) => {
      if (["peer-view", "agents-below"].includes(request.type)) asked.push(request.type);
      const reply = other === null ? null : replyOf(request, other);
      end(reply === null ? { ok: false, why: "unreachable", perhapsDone: false } : { ok: true, reply });
    });
  }
  return { bolt: harness.bolt("b"), asked };
}

function replyOf(request: PeerRequest, { level, agents }: Other): PeerReply | null {
  if (request.type === "peer-view") {
    const view = { phase: "member", digest: null, rows: 1, isolated: false, policy: null, bolts: [] } as const;
    return { type: "peer-view", view: { ...view, level } };
  }
  if (request.type !== "agents-below") return null;
  const page = agents.slice(request.from, request.from + oldAgentsLimits.page);
  const more = request.from + page.length < agents.length;
  return { type: "old-agents", agents: page.map((hostname) => ({ hostname: hostname as Hostname, level: 1 })), more };
}

const publish = (bolt: HarnessBolt, bytes: Uint8Array, over: object = {}): AdminAnswer =>
  bolt.execute({ type: "config-publish", policy: bytes, comment: "", dryRun: false, ...over });

test("SK-7 bolts that cannot read it keep it from being published, also in a dry run, unless they are left", () => {
  const { bolt } = beside({ c: { level: 1, agents: [] }, d: { level: softwareLevel, agents: [] }, e: null });
  for (const dryRun of [true, false]) {
    const refusal = { code: "BOLTS_BEHIND", value: "c" };
    expect(publish(bolt, policy, { dryRun })).toMatchObject({ type: "refused", refusal });
    expect(bolt.machine.policy).toBeNull();
  }
  const behind = { bolts: ["c"], machines: [], more: false, unknown: ["e"] };
  expect(publish(bolt, policy, { leaveBehind: true })).toMatchObject({ type: "published", version: 1, behind });
  expect(bolt.machine.policy?.version).toBe(1);
});

test.each([
  [5, "0.2.0"],
  [6, "0.3.0"],
])("SK-7 a policy of level %i needs %s, and only a bolt of that level is asked for its agents", (level, version) => {
  const { bolt, asked } = beside({ c: { level: level - 1, agents: [] }, d: { level, agents: [] } });
  const refusal = { value: "c", next: expect.stringContaining(`to ${version} first`) as string };
  expect(publish(bolt, ofLevel(level))).toMatchObject({ refusal });
  expect(asked.filter((type) => type !== "peer-view")).toEqual(["agents-below"]);
});

test.each<PeerRequest>([{ type: "peer-view" }, { type: "agents-below", level: 5, from: 0 }])(
  "a bolt that takes every question for $type is asked no further, and is named as unknown",
  (understood) => {
    const harness = new Harness("b", "c");
    const reply = replyOf(understood, { level: softwareLevel, agents: [] });
    let asked = 0;
    harness.responders.set(keyOf("c"), ({ request, end }) => {
      const isAnswered = ["peer-view", "agents-below"].includes(request.type) && ++asked < 20;
      end(isAnswered && reply !== null ? { ok: true, reply } : { ok: false, why: "unreachable", perhapsDone: false });
    });
    expect(publish(harness.bolt("b"), policy)).toMatchObject({ type: "published", behind: { unknown: ["c"] } });
    expect(asked).toBeLessThanOrEqual(2);
  },
);

test("however many agents of 0.2.0 read the policy, they raise no alarm and hide no older agent", () => {
  const { bolt } = beside({ c: { level: 5, agents: [] } });
  for (let at = 0; at < oldAgentsLimits.asked; at++)
    checkIn(bolt, `db${at}`, { software: { version: "0.2.0", level: 5 } });
  checkIn(bolt, "web1", old);
  expect(publish(bolt, policy, { dryRun: true })).toMatchObject({
    behind: { machines: ["web1.example.com"], more: false },
  });
  const caller = { type: "bolt", bolt: keyOf("c") } as const;
  expect(bolt.askAsPeer(caller, { type: "agents-below", level: 5, from: 0 })).toMatchObject({
    agents: [{ level: 1 }],
    more: false,
  });
  const lastTwo = { type: "agents-below", level: 6, from: oldAgentsLimits.asked - 1 } as const;
  expect(bolt.askAsPeer(caller, lastTwo)).toMatchObject({ agents: [{ level: 5 }, { level: 1 }], more: false });
});

test("machines are named whose own line uses something that their agents do not know", () => {
  const many = Array.from({ length: 450 }, (_, at) => `db${at}.example.com`);
  const { bolt, asked } = beside({ c: { level: softwareLevel, agents: [...many, "web9.example.com"] } });
  for (const name of ["web1", "db1"]) checkIn(bolt, name, old);
  checkIn(bolt, "web2", { software: { version: null, level: softwareLevel } });
  const named = (): unknown => publish(bolt, policy, { dryRun: true });
  const behind = { bolts: [], machines: ["web1.example.com", "web9.example.com"], more: false, unknown: [] };
  expect(named()).toMatchObject({ dryRun: true, behind });
  expect(asked).toEqual(["peer-view", "agents-below", "agents-below", "agents-below"]);
  // An upgraded agent is not named any more.
  checkIn(bolt, "web1", { software: { version: null, level: softwareLevel } });
  expect(named()).toMatchObject({ behind: { ...behind, machines: ["web9.example.com"] } });
});

test("an envoy whose agent is too old for its policy is marked until that is upgraded", () => {
  const { bolt } = beside({});
  publish(bolt, policy);
  const readPreference = { source: "local", maxAgeMs: null, fresh: false } as const;
  const shown = (name: string): AdminAnswer =>
    bolt.execute({ type: "envoy-show", envoy: `${name}.example.com`, readPreference });
  for (const name of ["web1", "db1"]) checkIn(bolt, name, old);
  expect(shown("web1")).toMatchObject({ agent: { level: 1, isTooOld: true } });
  expect(shown("db1")).toMatchObject({ agent: old.software });
  expect("isTooOld" in (shown("db1") as { readonly agent: object }).agent).toBe(false);
  const upgraded = { version: null, level: softwareLevel };
  checkIn(bolt, "web1", { software: upgraded });
  expect((shown("web1") as { readonly agent: object }).agent).toEqual(upgraded);
});

test("SK-7 a policy that uses nothing new asks nobody", () => {
  const { bolt, asked } = beside({ c: { level: 1, agents: [] } });
  const answer = publish(bolt, plain);
  expect(answer).toMatchObject({ type: "published", version: 1 });
  expect("behind" in answer).toBe(false);
  expect(asked).toEqual([]);
});

test("machines that were not heard since the start of their bolt are named apart, until they are", () => {
  const { bolt } = beside({});
  for (const name of ["web1", "web2", "db1"]) checkIn(bolt, name, old);
  bolt.crash();
  bolt.boot();
  const named = (): unknown => publish(bolt, policy, { dryRun: true });
  expect(named()).toMatchObject({ behind: { machines: [], unheard: ["web1.example.com", "web2.example.com"] } });
  checkIn(bolt, "web1", old);
  checkIn(bolt, "web2", { software: { version: null, level: softwareLevel } });
  expect(named()).toHaveProperty("behind", { bolts: [], machines: ["web1.example.com"], more: false, unknown: [] });
});
