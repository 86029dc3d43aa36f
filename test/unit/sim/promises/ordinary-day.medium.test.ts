/** The judge of R6 is shown a server that halts or stands still, under noise within and beyond the budgets. */
import { expect, test } from "vitest";
import type { ScenarioRun } from "../../../../sim/play/scenario-run.ts";
import { required } from "../../../../src/core/kernel/assert.ts";
import type { HaltReport } from "../../../../src/core/protocol/rollouts.ts";
import { playLines } from "../../../support/play-lines.ts";

/** From 100 s on, the server shows the last wave for good. A halt, if one is given, is added at 130 s. */
function findings(noise: string, why?: HaltReport["why"]): string {
  const onCheck = (atUs: number, run: ScenarioRun): void => {
    if (atUs !== 100e6) return;
    const server = run.bolt("b1");
    const status = required(server.status(), "it is down");
    const brief = required(status.rollout, "it has finished");
    const halt = why && { why, bolt: "b1", wave: 2, wallMs: 1, hostnames: [], machines: 1, detail: "" };
    server.status = () => ({
      ...status,
      rollout: { ...brief, halts: halt && run.world.loop.nowUs > 130e6 ? [halt] : [] },
    });
  };
  const lines = [
    "name: day",
    "bolts: {count: 1, checkin: 10s, each: {b1: {standalone: true}}}",
    `settle: ${why === undefined ? "200s" : "40s"}`,
    "steps:",
    "  - {at: 1s, do: publish, on: b1, says: old}",
    '  - {at: 2s, do: enroll, on: b1, envoys: 11, hostname: "web{n}"}',
    "  - {at: 30s, do: publish, on: b1, says: new, plan: {waves: [{match: [web1]}, rest]}}",
    `  - {at: 95s, ${noise}}`,
  ];
  const { violations } = playLines(lines, { onCheck, skipsAudit: true });
  return violations.flatMap(({ oracle, text }) => (oracle === "R6" ? text : [])).join();
}

const failing = "fault: resource-fails, envoys: web2, resource: file /etc/scenario";

test("SM-9 a lasting failure justifies a halt, and a passing one does not", () => {
  expect(findings(failing, "failed")).toBe("");
  expect(findings(`${failing}, until: 106s`, "failed")).toContain("is halted as failed");
});

test("SM-9 two silent machines justify a halt, and one does not", () => {
  expect(findings('fault: agent-crash, envoys: "web[23]"', "silent")).toBe("");
  expect(findings("fault: agent-crash, envoys: web2", "silent")).toContain("is halted as silent");
});

test("SM-9 a wave has to pass although a machine stays off", () => {
  expect(findings("fault: agent-crash, envoys: web2")).toContain("does not pass wave 2");
});
