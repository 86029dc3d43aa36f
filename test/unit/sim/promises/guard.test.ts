/** The judge of the guard is shown machines that have none, or that undo nothing (SM-9). */
import { expect, test } from "vitest";
import type { SimEnvoy } from "../../../../sim/world/envoy.ts";
import { playLines } from "../../../support/play-lines.ts";

const onPort = (port: number): string =>
  `do: publish-crates, on: b1, says: ports, lines: [{match: "*", crates: [web, checks], port: ${port}}]`;

/** One machine, which gets a version with waves at 40 s. `tamper` is called each second. */
function violations(harm: string, tamper: (envoy: SimEnvoy) => void): string {
  const lines = [
    "name: guard",
    "bolts: {count: 1, tier1: 5s, checkin: 10s, each: {b1: {standalone: true}}}",
    "settle: 70s",
    "steps:",
    "  - {at: 1s, do: enroll, on: b1, hostname: web.example.com}",
    `  - {at: 2s, ${onPort(1)}}`,
    `  - {at: 40s, ${onPort(2)}, plan: {waves: [rest], guard: 5s}, harm: {resource: file /etc/site.conf, ${harm}}}`,
  ];
  const verdict = playLines(lines, { onCheck: (_, run) => run.world.envoys.forEach(tamper) });
  return verdict.violations.map(({ oracle, text }) => `${oracle} ${text}`).join("\n");
}

test("SM-9 a machine has to take back a version that cuts it off", () => {
  const unguarded = (envoy: SimEnvoy): void => void (envoy.forge = ({ guard: _, ...reply }) => reply);
  expect(violations("does: cuts-off", unguarded)).toContain("R1 web.example.com keeps version 2");
});

test("SM-9 what a version has added has to go with it", () => {
  const forgetful = ({ machine }: SimEnvoy): void => {
    machine.hasUndone = true;
    machine.guard = () => undefined;
  };
  expect(violations("does: fails, shows_in: health site", forgetful)).toContain("keeps the symlink /opt/port-2");
});
