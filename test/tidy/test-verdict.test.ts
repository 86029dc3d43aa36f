/** How a run of the tests is judged. */
import { expect, test } from "vitest";
import { slowestFiles, verdictOf, type Report } from "../../src/packaging/ci/test-verdict.ts";

function reportWithSkipped(file: string, title: string, status = "skipped"): Report {
  const assertionResults = [
    { title: "one that ran", status: "passed" },
    { title, status },
  ];
  const testResults = [{ name: `/checkout/${file}`, status: "passed", startTime: 0, endTime: 1, assertionResults }];
  return { numPassedTests: 1, numFailedTests: 0, testResults };
}

const inCi = { status: 0, words: [], env: { CI: "true" } };
const serviceTests = "test/unit/programs/agent/service.test.ts";

test.each(["skipped", "pending", "todo"])("in CI a test that is %s fails the run, and is named", (status) => {
  const { lines, isGood } = verdictOf(reportWithSkipped(serviceTests, "it mounts a disk", status), inCi);
  expect(isGood).toBe(false);
  expect(lines).toEqual([
    expect.stringMatching(/^FAILED.*service\.test\.ts > it mounts a disk$/u),
    "1 passed, 1 failed",
  ]);
});

test("in CI a listed test may be skipped, and its reason is printed", () => {
  const report = reportWithSkipped(serviceTests, "a machine without systemd says so");
  const lines = [expect.stringContaining("not started by systemd"), "1 passed, 0 failed, 1 skipped"];
  expect(verdictOf(report, inCi)).toEqual({ lines, isGood: true });
});

test("outside of CI, and where tests are chosen by name, skipped tests are only counted", () => {
  for (const run of [{ env: {} }, { words: ["-t", "ran"] }]) {
    const verdict = verdictOf(reportWithSkipped(serviceTests, "it mounts a disk"), { ...inCi, ...run });
    expect(verdict).toEqual({ lines: ["1 passed, 0 failed, 1 skipped"], isGood: true });
  }
});

test("the slowest files are named, the slowest first", () => {
  const testResults = Array.from({ length: 14 }, (_, at) => ({
    name: `/checkout/test/${at}.test.ts`,
    status: "passed",
    startTime: 7_000,
    endTime: 7_000 + 4_000 * at,
    assertionResults: [],
  }));
  const report = { numPassedTests: 0, numFailedTests: 0, testResults };
  const lines = slowestFiles(report, "/checkout");
  expect([lines.length, lines[0]]).toEqual([10, "slow:   52 s  test/13.test.ts"]);
  expect(slowestFiles({ ...report, testResults: testResults.slice(0, 3) }, "/checkout")).toEqual([]);
});
