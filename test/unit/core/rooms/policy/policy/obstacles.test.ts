/** A staged change keeps to its waves, and a publish after a restore undoes nothing unseen. */
import { expect, test } from "vitest";
import { policySaying } from "../../../../../../sim/scenario/publish.ts";
import { isServed } from "../../../../../../src/core/fleet-model/agent.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import type { AdminAnswer } from "../../../../../../src/core/protocol/admin.ts";
import type { PublishOptions } from "../../../../../../src/core/protocol/policy.ts";
import { checkIn } from "../../../../../support/harness-agents.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { oneCanary, planOf, RolloutHarness } from "../../../../../support/rollout-harness.ts";
import { askSim } from "../../../../../support/sim-fleet.ts";

const dryRun = false;
const despite = ["BOLT_CUT_OFF"] as const;
const wordOf = (answer: AdminAnswer): string => (answer.type === "refused" ? answer.refusal.code : answer.type);

/** West has begun a rollout, and has then lost east. */
function split(west: readonly string[], east: readonly string[]): RolloutHarness {
  const fleet = new RolloutHarness({ west, east });
  fleet.publish("west", "new", planOf("a"));
  fleet.pass(1);
  fleet.connect("east", false);
  return fleet;
}

test.each([
  [["a", "b"], ["c"], "rollout-ordered", "published"],
  [["a"], ["c"], "BOLT_CUT_OFF", "BOLT_CUT_OFF"],
  [["a"], [], "rollout-ordered", "published"],
])("WV-132 with %j here and %j out of reach, a skip gives %s and a staged publish %s", (west, east, skip, staged) => {
  const fleet = split(west, east);
  expect(fleet.status("west").isCutOff === true).toBe(skip === "BOLT_CUT_OFF");
  expect(wordOf(fleet.bolt("west").execute({ type: "rollout-skip", bolt: "east", dryRun }))).toBe(skip);
  expect(wordOf(fleet.publish("west", "newer", planOf("a"), { stacks: "forced" }))).toBe(staged);
});

test("WV-132 the refusal comes before that of a missing canary, which would advise --now", () => {
  const fleet = split([], ["a"]);
  for (const isDry of [true, false]) {
    const answer = fleet.publish("west", "newer", planOf(oneCanary), { dryRun: isDry });
    expect(wordOf(answer)).toBe("BOLT_CUT_OFF");
    expect(JSON.stringify(answer)).not.toContain("--now");
  }
});

test("WV-132 a bolt that is cut off takes an override, and every order that stops or undoes", () => {
  const fleet = split(["a"], ["b", "c"]);
  const west = fleet.bolt("west");
  expect(
    [
      west.execute({ type: "rollout-skip", bolt: "east", despite, dryRun }),
      west.execute({ type: "rollout-halt", reason: "", dryRun }),
      fleet.publish("west", "new", planOf("b"), { despite, stacks: "checked" }),
      west.execute({ type: "rollout-abort", comment: "", dryRun }),
      west.execute({ type: "config-rollback", version: "2", comment: "", dryRun }),
      fleet.publish("west", "plain", null),
    ].map(wordOf),
  ).toEqual(["rollout-ordered", "rollout-ordered", "ROLLOUT_UNDECIDED", "published", "published", "published"]);
});

test("WV-132 the machines of a bolt that is declared dead are not out of reach", () => {
  const fleet = split(["a"], ["b", "c"]);
  fleet.pass(10);
  expect(fleet.status("west").isCutOff).toBe(true);
  fleet.bolt("west").execute({ type: "takeover", bolt: "east", dryRun });
  expect(wordOf(fleet.publish("west", "newer", planOf("a")))).toBe("published");
});

test("WV-133 a publish without waves that has an unfinished change needs --now, and its dry run says so", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  fleet.publish("west", "new", planOf("a"));
  const plain = (options: Partial<PublishOptions>) => fleet.publish("west", "new", null, options);
  const refusal = { code: "ROLLOUT_UNFINISHED", details: ["unfinished: crate scenario: file /etc/scenario"] };
  expect(plain({ dryRun: true })).toMatchObject({ preview: { refusal } });
  expect(plain({ stacks: "forced" })).toMatchObject({ refusal });
  expect(plain({ staging: "now" })).toMatchObject({ isNew: true, overtakes: 2 });
});

test("WV-134 after the finish, only a machine that has an earlier policy gets a guard with the staged one", () => {
  const fleet = new RolloutHarness({ west: ["a", "b"] });
  const late = fleet.machine("b");
  late.isOn = false;
  fleet.pass(5);
  const guardFor = (fingerprint: string) => {
    const reply = checkIn(late.bolt, "b", { held: late.held, fingerprint, mark: late.mark });
    return isServed(reply) ? reply.guard : reply;
  };
  const plan = { ...planOf("a"), guardMs: 70_000 };
  fleet.publish("west", "new", plan);
  fleet.pass(15);
  expect(fleet.status("west").state).toBe("finished");
  const terms = { silenceMs: 70_000, base: late.fingerprint, isLate: true };
  expect([late.fingerprint, fleet.machine("a").fingerprint, ""].map(guardFor)).toEqual([terms, undefined, undefined]);
  expect(fleet.publish("west", "new", plan, { again: true })).toMatchObject({ isNew: true });
  expect(guardFor(late.fingerprint)).toEqual(terms);
  fleet.publish("west", "next", plan);
  expect([late.fingerprint, fleet.machine("a").fingerprint].map(guardFor)).toEqual([terms, undefined]);
  fleet.publish("west", "urgent", plan, { staging: "now" });
  expect(guardFor(late.fingerprint)).toBeUndefined();
  fleet.publish("west", "plain", null);
  const usual = { ...terms, silenceMs: 600_000 };
  expect(guardFor(late.fingerprint)).toEqual(usual);
  fleet.bolt("west").execute({ type: "config-rollback", version: "2", comment: "", dryRun });
  expect(guardFor(late.fingerprint)).toBeUndefined();
});

/** Restores all bolts to before the version "new", and returns a function that publishes at the first. */
function restored(bolts: string, names: readonly string[], ...more: string[]) {
  const { run, violations } = playLines([
    "name: a restore",
    `bolts: {count: ${names.length}, tier1: 5s, checkin: 10s${bolts}}`,
    "settle: 1m",
    "steps:",
    ...[
      ...more,
      `at: 10s, do: enroll, on: [${names.join()}], envoys: 2, hostname: "web{n}.{name}.example.com"`,
      "at: 20s, do: publish, on: b1, says: old",
      ...names.map((name) => `at: 40s, do: backup, bolt: ${name}, as: ${name}`),
      "at: 60s, do: publish, on: b1, says: new",
      ...names.map((name) => `at: 100s, do: restore, bolt: ${name}, backup: ${name}`),
    ].map((step) => `  - {${step}}`),
  ]);
  expect(violations).toEqual([]);
  return (says: string, options: Partial<PublishOptions> = {}): AdminAnswer => {
    const request = { policy: encodePolicy(policySaying(says)), comment: "", dryRun: true, withMachines: true };
    return askSim({ run }, "b1", { type: "config-publish", stacks: "checked", ...request, ...options });
  };
}

const alone = ", each: {b1: {standalone: true}}";
const ahead = { refusal: { code: "MACHINES_AHEAD" } };

test("PO-122 after a restore, machines that are ahead count as changing, unless they get what they have", () => {
  const publish = restored(alone, ["b1"]);
  expect(publish("old")).toMatchObject({ machines: { count: 2, of: 2 }, preview: ahead });
  expect(publish("new")).toMatchObject({ machines: { count: 0, of: 2 } });
  expect(publish("old", { dryRun })).toMatchObject(ahead);
  expect(publish("old", { dryRun, despite: ["MACHINES_AHEAD"] })).toMatchObject({ isNew: true });
});

test("PO-122 a machine that has not checked in since the restore may be ahead", () => {
  const publish = restored(alone, ["b1"], "at: 99s, fault: agent-crash, envoys: web*");
  const answer = publish("other", { dryRun });
  expect(answer).toMatchObject(ahead);
  expect(JSON.stringify(answer)).toContain("web1.b1.example.com, web2.b1.example.com");
});

test("PO-122 a machine that stays off while others have come holds up no publish", () => {
  const publish = restored(alone, ["b1"], "at: 90s, fault: agent-crash, envoys: web2*");
  expect(publish("new", { dryRun })).toMatchObject({ isNew: true });
});

test("PO-122 bolts that were all restored refuse it too, and count each other's machines", () => {
  const publish = restored("", ["b1", "b2"], "at: 0s, do: found, on: b1", "at: 1s, do: admit, bolts: [b2], by: b1");
  expect(publish("old")).toMatchObject({ machines: { count: 4, of: 4 }, preview: ahead });
});

test("PO-122 an acceptance ends the refusal at a bolt that has caught up", () => {
  const spanner = ["at: 0s, do: found, on: b1", "at: 1s, do: admit, bolts: [b2], by: b1"];
  const publish = restored("", ["b1", "b2"], ...spanner, "at: 200s, do: accept-loss, on: b1");
  expect(publish("other", { dryRun })).toMatchObject({ isNew: true });
});
