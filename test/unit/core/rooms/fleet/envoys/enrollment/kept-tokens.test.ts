/** Enrollment tokens whose maker is removed, restored, or dead and replaced by its standby. */
import { expect, test } from "vitest";
import type { Verdict } from "../../../../../../../sim/play/play.ts";
import type { AdminAnswer } from "../../../../../../../src/core/protocol/admin.ts";
import { playLines } from "../../../../../../support/play-lines.ts";
import { askSim } from "../../../../../../support/sim-fleet.ts";

/** b2 makes a token for three machines, of which one comes. */
function lines(steps: readonly string[], each = "{}"): string[] {
  return [
    "name: kept tokens",
    `bolts: {count: 3, tier1: 5s, checkin: 10s, each: ${each}}`,
    "settle: 30s",
    "steps:",
    "  - {at: 0s, do: found, on: b1}",
    "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
    "  - {at: 29s, fault: keep-image, bolt: b2, as: old}",
    "  - {at: 30s, do: make-token, on: b2, as: t, hostnames: '*', uses: 3}",
    "  - {at: 31s, do: enroll-with, enrollment_token: t, hostname: first.b2.example.com}",
    ...steps.map((step) => `  - {${step}}`),
  ];
}

function played(steps: readonly string[], each?: string): Verdict {
  const verdict = playLines(lines(steps, each));
  expect(verdict.violations).toEqual([]);
  return verdict;
}

const listAt = (verdict: Verdict, on: string): AdminAnswer => askSim(verdict, on, { type: "token-list" });
const enrolled = ({ run }: Verdict): number => run.world.envoys.filter(({ saved }) => saved !== null).length;
const removal = "at: 70s, do: remove, on: b1, bolt: b2";
const latecomers =
  'at: 80s, do: enroll-with, enrollment_token: t, envoys: 3, hostname: "n{n}.b1.example.com", via: [b1]';
const withStandby = "{b2: {peers: {standby: b3, sync: one}}}";

test("EN-103 EN-102 the token of a removed bolt stays listed, and lets nobody in although that bolt has a standby", () => {
  const verdict = played(["at: 50s, fault: crash, bolt: b2", removal, latecomers], withStandby);
  expect(listAt(verdict, "b1")).toMatchObject({ tokens: [{ cancelled: "removed", isRevoked: true }], missing: [] });
  expect(enrolled(verdict)).toBe(1);
});

test("EN-102 after a promotion it is good at every bolt, for the uses that are left", () => {
  const steps = ["at: 50s, fault: crash, bolt: b2", "at: 60s, do: promote, on: b3", removal, latecomers];
  const verdict = played(steps, withStandby);
  expect(listAt(verdict, "b1")).toMatchObject({ tokens: [{ heir: "b3", isRevoked: false, used: 3 }], missing: [] });
  expect(enrolled(verdict)).toBe(3);
  const came = askSim(verdict, "b1", { type: "token-envoys", token: "", after: "" });
  expect(came).toHaveProperty("envoys.length", 3);
});

test("EN-103 a restored bolt gets back the token that it has forgotten", () => {
  const verdict = played(["at: 50s, fault: old-image, bolt: b2, image: old"]);
  expect(listAt(verdict, "b2")).toMatchObject({ tokens: [{ issuerName: "b2", count: 3 }] });
});

test("SM-9: P6 finds a list without the token of a removed bolt", () => {
  const { violations } = playLines(lines([removal]), {
    onEvent: ({ at }, { world }) => {
      if (at > 0) return;
      const ask = world.ask.bind(world);
      world.ask = (server, request, give) =>
        ask(server, request, (answer) => give(answer.type === "token-list" ? { ...answer, tokens: [] } : answer));
    },
  });
  expect(violations.map(({ text }) => text).join()).toContain("nothing of a token whose maker is gone");
});
