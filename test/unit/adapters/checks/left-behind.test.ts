/** What `doctor` says of machines that are left behind. */
import { expect, test } from "vitest";
import { runChecks } from "../../../../src/adapters/checks/checks.ts";
import type { Finding } from "../../../../src/adapters/status/finding.ts";
import { dayMs, ofMs } from "../../../../src/core/kernel/time.ts";
import { noticesOf } from "../../../../src/programs/web/attention.ts";
import { statusReport } from "../../../support/cli-world.ts";
import { hostOf } from "../../../support/harness-agents.ts";
import { RolloutHarness } from "../../../support/rollout-harness.ts";

const hourMs = 3_600_000;

function fleetOf(...names: string[]): RolloutHarness {
  return new RolloutHarness({ east: names }, { east: { tier1Us: ofMs(600_000) } });
}

function found(fleet: RolloutHarness, check: string): Finding | undefined {
  const east = fleet.bolt("east");
  const answer = east.execute({ type: "status" });
  const findings = answer.type === "status" ? runChecks(answer.status, east.machine.checkInputs()) : [];
  return findings.find((one) => one.check === check);
}

function linkOf(finding: Finding | undefined): string | undefined {
  return noticesOf({ ...statusReport(), findings: finding === undefined ? [] : [finding] })[0]?.link?.to;
}

test("QU-113 a machine that is changed back in every run is a warning, which hides no failure", () => {
  const fleet = fleetOf("a", "b");
  fleet.machine("a").does = () => "restarts";
  fleet.pass(2);
  expect(found(fleet, "convergence")?.result).toBe("ok");
  fleet.pass(1);
  expect(linkOf(found(fleet, "convergence"))).toBe("/envoys?drift=diverged");
  fleet.machine("b").does = () => "fails";
  fleet.pass(1);
  expect(found(fleet, "convergence")).toMatchObject({
    title: "Envoys are failing",
    says: expect.stringMatching(/could not apply.*; 1 of 2 envoys had to change something/u) as unknown,
  });
});

test("QU-113 a machine that has lacked the policy for a day is named, unless it is frozen, new or was there today", () => {
  const fleet = fleetOf("off", "stuck", "frozen", "well");
  const freeze = {
    type: "freeze",
    pattern: "frozen*",
    by: "anna",
    reason: "sale",
    forMs: null,
    dryRun: false,
  } as const;
  fleet.bolt("east").execute(freeze);
  fleet.machine("off").isOn = false;
  fleet.machine("stuck").losesReports = true;
  fleet.publish("east", "new", null);
  const after = (hours: number): Finding | undefined => {
    fleet.harness.run(hours * hourMs);
    fleet.pass(2);
    return found(fleet, "convergence");
  };
  expect(after(dayMs / hourMs - 1)?.result).toBe("ok");
  fleet.add("fresh", "east").losesReports = true;
  const late = after(2);
  expect(late?.says).toBe(
    `2 of 5 envoys have lacked the live policy for more than a day: ${hostOf("off")}, ${hostOf("stuck")}`,
  );
  expect(linkOf(late)).toBe("/envoys?policyState=pending");
  fleet.machine("well").isOn = false;
  fleet.publish("east", "newer", null);
  expect(after(1)?.says).toBe(`1 of 5 envoys has lacked the live policy for more than a day: ${hostOf("off")}`);
  fleet.machine("off").isOn = true;
  expect(after(0)?.result).toBe("ok");
});

test("EN-121 a removed machine is named once it calls again, and until it has stopped", () => {
  const fleet = fleetOf("a", "b");
  fleet.bolt("east").execute({ type: "take-out", envoy: hostOf("a"), kind: "remove", dryRun: false });
  fleet.pass(1);
  expect(found(fleet, "enrollments")).toBeUndefined();
  fleet.pass(2);
  expect(found(fleet, "enrollments")).toMatchObject({
    title: "Removed machines still call",
    says: expect.stringContaining(`${hostOf("a")} is refused with ENVOY_REMOVED (3 attempts`) as unknown,
  });
  fleet.machine("a").isOn = false;
  fleet.harness.run(hourMs);
  expect(found(fleet, "enrollments")).toBeUndefined();
});
