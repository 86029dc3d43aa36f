/** What the checks say of a bolt whose release is too old. */
import { expect, test } from "vitest";
import { runChecks } from "../../../../src/adapters/checks/checks.ts";
import { problemsOf } from "../../../../src/adapters/status/finding.ts";
import { boltReport, statusReport, west } from "../../../support/cli-world.ts";

type Seen = Parameters<typeof boltReport>[0];

function problems(seen: Seen, why?: string, more: { isTooOld?: true } = {}) {
  const troubles = new Map(why === undefined ? [] : [[west, { why, isStalling: false, ...more }]]);
  const findings = runChecks(statusReport({ bolts: [boltReport(seen)] }), { troubles });
  return problemsOf(findings).filter(({ bolt }) => bolt === west);
}

const down: Seen = { linkUp: false, marks: ["link down", "stale"] };
const refused = {
  check: "release of west-1",
  result: "failed",
  says: expect.stringContaining("BOLT_TOO_OLD") as string,
  next: expect.stringMatching(/through 0\.6\.0, or .* all bolts at once/u) as string,
};

test.each(["0.4.0+20270102200338.g4b9f9052", null])(
  "RL-4 a refused bolt of %s is named with the way out, and not as a fault of the network",
  (version) => {
    expect(problems({ ...down, version }, "refused", { isTooOld: true })).toMatchObject([refused]);
  },
);

test("RL-4 an old version in a profile hides no other cause, since that bolt may have been upgraded", () => {
  const other = { check: "peer west-1", says: expect.stringContaining("connection refused") as string };
  expect(problems({ ...down, version: "0.4.0" }, "connection refused")).toMatchObject([other, refused]);
});

test("RL-4 a bolt that was declared dead is called too old only when it is back and refused", () => {
  const fenced: Seen = { linkUp: false, marks: ["link down", "fenced"], version: "0.4.0" };
  expect(problems(fenced).map(({ check }) => check)).not.toContain(refused.check);
  expect(problems(fenced, "refused", { isTooOld: true })).toContainEqual(expect.objectContaining(refused));
});

test("RL-4 a later release that refuses this one is not called too old", () => {
  const why = "BOLT_TOO_OLD: A bolt before 0.8.0 cannot work with one after 0.8.0.";
  expect(problems({ ...down, version: "0.9.0" }, why)).toMatchObject([{ check: "peer west-1" }]);
});

test.each([
  ["0.5.0+20270104040008.g1432e582", [{ result: "warning", next: "upgrade vigosrv on west-1" }]],
  ["0.6.0+20270105100338.gd5350c2a", []],
  ["0.10.0", []],
])("RL-4 a linked bolt of %s gives %j", (version, expected) => {
  expect(problems({ version })).toMatchObject(expected);
});
