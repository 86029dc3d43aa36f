/** The judge of an agent's starts notices an agent that asks or applies at the wrong time (SM-9). */
import { expect, test } from "vitest";
import type { AgentAct } from "../../../../sim/world/context.ts";
import { playLines } from "../../../support/play-lines.ts";

/** What is found when the judge sees the acts of the agent from 20 s on through `distort`. */
function findings(distort: (act: AgentAct) => AgentAct | null): string {
  const lines = [
    "name: starts",
    "bolts: {count: 1, checkin: 10s}",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: publish, on: b1, says: one}",
    "  - {at: 2s, do: enroll, on: b1, hostname: web1.b1.example.com}",
    '  - {at: 30s, fault: lost-answer, envoys: "*", says: same, until: 2m}',
    '  - {at: 31s, fault: agent-restart, envoys: "*"}',
    "settle: 1m",
  ];
  const { violations } = playLines(lines, {
    onEvent: ({ at }, { world }) => {
      if (at > 0) return;
      const { onAgent } = world;
      world.onAgent = (agent, act) => {
        const shown = world.loop.nowUs < 20_000_000 ? act : distort(act);
        if (shown !== null) onAgent?.(agent, shown);
      };
    },
  });
  return violations.map(({ text }) => text).join("\n");
}

test("an agent that hears nothing after a restart passes", () => {
  expect(findings((act) => act)).toBe("");
});

test("SM-9: P3 finds a run after a death in a run, a run that is too early, and none at all", () => {
  expect(findings((act) => (act === "has applied" ? null : act))).toContain("has died during a run");
  expect(findings((act) => (act === "asks" ? null : act))).toContain("before its bolt could answer");
  expect(findings((act) => (act.includes("appl") ? null : act))).toContain("does not apply its stored policy");
});
