/** The answers of simulated bolts about freezes and holds, and what the judges make of wrong ones (SM-9). */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../sim/play/play.ts";
import type { ScenarioRun } from "../../../../../../sim/play/scenario-run.ts";
import { policySaying } from "../../../../../../sim/scenario/publish.ts";
import { required } from "../../../../../../src/core/kernel/assert.ts";
import { encodePolicy } from "../../../../../../src/core/policy/codec.ts";
import { LivePolicy } from "../../../../../../src/core/policy/live.ts";
import type { AdminRequest } from "../../../../../../src/core/protocol/admin.ts";
import { pauseLimits } from "../../../../../../src/core/roster/pause-rows.ts";
import { playLines } from "../../../../../support/play-lines.ts";
import { advance, askSim, listOf } from "../../../../../support/sim-fleet.ts";

const web1 = "web1.b1.example.com";
const freeze = { type: "freeze", pattern: "web1.*", by: "anna", reason: "sale", forMs: null, dryRun: false } as const;
const hold = { type: "hold", envoy: web1, by: "anna", reason: "disks", forMs: 60_000, dryRun: false } as const;

function played(steps: readonly string[] = [], onCheck?: (atUs: number, run: ScenarioRun) => void): Verdict {
  const all = [
    "{at: 0s, do: found, on: b1}",
    "{at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    '{at: 10s, do: enroll, on: b1, envoys: 2, hostname: "web{n}.b1.example.com"}',
    "{at: 12s, do: publish, on: b1, says: old}",
    ...steps,
  ];
  const head = ["name: pauses", "bolts: {count: 3, tier1: 5s, checkin: 5s}", "settle: 20s", "steps:"];
  return playLines([...head, ...all.map((step) => `  - ${step}`)], onCheck && { onCheck });
}

test("a freeze names the bolts that do not follow it, and shows in lists and publishes", () => {
  const verdict = played(["{at: 20s, fault: clock-jump, bolt: b2, by: 2d}"]);
  advance(verdict, 31);
  verdict.run.bolt("b3").crash(false);
  const missing = expect.arrayContaining([
    expect.objectContaining({ name: "b2", why: "clock" }),
    expect.objectContaining({ name: "b3", why: "unreachable" }),
  ]) as unknown;
  expect(askSim(verdict, "b1", { ...freeze, forMs: 3_600_000 })).toMatchObject({ missing });
  expect(listOf(verdict, "b1").envoys.map(({ pauses }) => pauses?.[0]?.by)).toEqual(["anna", undefined]);
  const publish = {
    type: "config-publish",
    policy: encodePolicy(policySaying("new")),
    comment: "",
    dryRun: true,
  } as const;
  expect(askSim(verdict, "b1", publish)).toMatchObject({ pauses: { freezes: 1, first: [{ reason: "sale" }] } });
  askSim(verdict, "b1", { ...freeze, pattern: "*" });
  const staged = askSim(verdict, "b1", { ...publish, staging: "staged" });
  expect(staged).toMatchObject({
    refusal: { code: "ROLLOUT_NO_CANARY", message: expect.stringContaining("frozen") as string },
  });
});

test("orders that cannot be meant are refused, and so is one freeze too many", () => {
  const verdict = played();
  const codeOf = (request: AdminRequest): string => {
    const answer = askSim(verdict, "b2", request);
    return answer.type === "refused" ? answer.refusal.code : answer.type;
  };
  const unfreeze = { type: "unfreeze", which: null, all: false, dryRun: false } as const;
  expect(askSim(verdict, "b2", unfreeze)).toMatchObject({ pauses: [] });
  expect(codeOf({ ...freeze, pattern: "web 1" })).toBe("PATTERN_INVALID");
  expect(codeOf({ ...freeze, reason: "ä".repeat(101) })).toBe("REQUEST_INVALID");
  expect(codeOf({ ...hold, envoy: "web9.b1.example.com" })).toBe("ENVOY_UNKNOWN");
  for (let count = 0; count < pauseLimits.freezes; count++) expect(codeOf(freeze)).toBe("pause-ordered");
  expect(codeOf(freeze)).toBe("TOO_MANY_PAUSES");
  expect(codeOf(unfreeze)).toBe("PAUSE_AMBIGUOUS");
  expect(codeOf({ ...unfreeze, which: "db*" })).toBe("PAUSE_UNKNOWN");
  expect(askSim(verdict, "b2", { ...unfreeze, which: "web1.*" })).toMatchObject({ left: [], missing: [] });
  expect(askSim(verdict, "b3", { type: "pauses" })).toMatchObject({ pauses: [] });
});

test("every bolt learns that a machine has confirmed its hold, and no release ends the machine's own", () => {
  const verdict = played([`{at: 20s, do: vigo-hold, envoys: ${web1}}`]);
  askSim(verdict, "b2", hold);
  advance(verdict, 1);
  const own = { kind: "own-hold", by: "root", state: "held" };
  expect(askSim(verdict, "b3", { type: "pauses" })).toMatchObject({ pauses: [{ by: "anna", state: "held" }, own] });
  const released = askSim(verdict, "b3", { type: "release", envoy: web1, dryRun: false });
  expect(released).toMatchObject({ pauses: [{ kind: "hold" }], left: [own] });
  advance(verdict, 1);
  expect(required(verdict.run.world.envoys[0], "no machine").holdFiles.taken?.pauses).toMatchObject([
    { kind: "own-hold" },
  ]);
});

// If the machine loses its connection before that check-in, a rollout may take its silence for a failure.
test("a bolt stores a machine's own hold at the check-in that shows it, before it tells the others", () => {
  const verdict = played([
    `{at: 20s, do: vigo-hold, envoys: ${web1}}`,
    `{at: 20100ms, fault: agent-crash, envoys: ${web1}}`,
    "{at: 20100ms, fault: power-cut, bolt: b1, until: 21s}",
  ]);
  expect(askSim(verdict, "b3", { type: "pauses" })).toMatchObject({ pauses: [{ kind: "own-hold", state: "held" }] });
});

test("a longer hold is not confirmed by the shorter one that the machine has", () => {
  const verdict = played([`{at: 20s, do: hold, on: b1, envoy: ${web1}, for: 10m}`]);
  verdict.run.bolt("b1").crash(false);
  askSim(verdict, "b2", { ...hold, forMs: 7_200_000 });
  expect(askSim(verdict, "b2", { type: "pauses" })).toMatchObject({
    pauses: [{ state: "held" }, { by: "anna", state: "unconfirmed" }],
  });
});

test.each([
  ["has finished", [], undefined],
  ["was aborted", ["{at: 56s, do: rollout-abort, on: b1}"], "proven"],
])("a frozen machine has a guard only if it needs one after a rollout that %s", (_, steps, phase) => {
  const verdict = played([
    `{at: 40s, do: publish, on: b1, says: new, plan: {waves: [{match: [${web1}]}, rest], bake: 30s}}`,
    '{at: 55s, do: freeze, on: b1, pattern: "web1.*"}',
    ...steps,
  ]);
  advance(verdict, 120);
  expect(required(verdict.run.world.envoys[0], "no machine").work?.guard?.phase).toBe(phase);
});

function violations(step: string, tamper: (run: ScenarioRun) => void): string {
  const verdict = played([step], (atUs, run) => (atUs === 30e6 ? tamper(run) : undefined));
  return verdict.violations.map(({ oracle, text }) => `${oracle} ${text}`).join("\n");
}

test("SM-9 a judge sees a run on a held machine, and a version for a frozen one", () => {
  const machineOf = ({ world }: ScenarioRun) => required(world.envoys[0], "no machine");
  expect(
    violations(`{at: 20s, do: hold, on: b2, envoy: ${web1}}`, (run) => run.world.onAgent?.(machineOf(run), "applies")),
  ).toContain(`P3 ${web1} begins a run while it is held`);
  const given = violations("{at: 20s, do: freeze, on: b2}", (run) => {
    const machine = machineOf(run);
    const { hostname, placement: held } = required(machine.saved, "not enrolled").receipt.message;
    const shown = { receipt: null, assignment: null, adoptionRequest: null, reported: 1, fallback: 0, push: 0 };
    const served = { nextMs: 5_000, spreadMs: 1, fallback: null, wantsRun: false, push: 0 };
    const catalog = new LivePolicy(policySaying("old"), 1, "").catalogFor(hostname);
    run.world.onBoltReply?.(
      machine,
      run.bolt("b1"),
      { type: "check-in", hostname, held, fingerprint: "ab".repeat(16), ...shown },
      { type: "policy", version: 1, catalog, ...served },
    );
  });
  expect(given).toMatch(/P2 (?:does not tell|gives version 1 to) web1/u);
});
