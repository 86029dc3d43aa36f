/** What the checks say of a bolt whose release is too old. */
import { expect, test } from "vitest";
import { runChecks } from "../../../../src/adapters/checks/checks.ts";
import { problemsOf } from "../../../../src/adapters/status/finding.ts";
import { boltReport, east, statusReport, west } from "../../../support/cli-world.ts";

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
  next: expect.stringMatching(/through 0\.7\.0, or .* all bolts at once/u) as string,
};

test.each(["0.6.0+20270105100338.gd5350c2a", null])(
  "RL-4 a refused bolt of %s is named with the way out, and not as a fault of the network",
  (version) => {
    expect(problems({ ...down, version }, "refused", { isTooOld: true })).toMatchObject([refused]);
  },
);

test("RL-4 an old version in a profile hides no other cause, since that bolt may have been upgraded", () => {
  const other = { check: "peer west-1", says: expect.stringContaining("connection refused") as string };
  expect(problems({ ...down, version: "0.6.0" }, "connection refused")).toMatchObject([other, refused]);
});

test("RL-4 a bolt that was declared dead is called too old only when it is back and refused", () => {
  const fenced: Seen = { linkUp: false, marks: ["link down", "fenced"], isOutOfService: true, version: "0.6.0" };
  expect(problems(fenced).map(({ check }) => check)).not.toContain(refused.check);
  expect(problems(fenced, "refused", { isTooOld: true })).toContainEqual(expect.objectContaining(refused));
});

test("RL-4 a later release that refuses this one is not called too old", () => {
  const why = "BOLT_TOO_OLD: A bolt before 0.9.0 cannot work with one after it.";
  expect(problems({ ...down, version: "0.10.0" }, why)).toMatchObject([{ check: "peer west-1" }]);
});

test.each(["0.6.0", "0.7.0", "0.10.0"])("RL-4 a linked bolt is not too old, whether its profile says %s", (version) => {
  expect(problems({ version })).toEqual([]);
});

test.each([
  ["0.7.0+20270109000000.gb28d9f25", [{ result: "warning", next: expect.stringContaining("remove west-1") as string }]],
  ["0.8.0", []],
])("RL-4 a dead bolt of 0.6.0 beside one of %s gives %j", (version, expected) => {
  const dead = boltReport({ linkUp: false, marks: ["link down", "fenced"], isOutOfService: true, version: "0.6.0" });
  const findings = runChecks(statusReport({ bolts: [dead, boltReport({ id: east, name: "east-1", version })] }), {});
  expect(problemsOf(findings).filter(({ check }) => check === refused.check)).toMatchObject(expected);
});
