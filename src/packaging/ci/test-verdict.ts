/**
 * Judges a run of vitest by its report. A test file that does not load counts as one failure. In CI so does every
 * skipped test that is not listed here, or a machine without the right to mount would pass with dozens of tests unrun.
 */
import { relative } from "node:path";

/** The parts of vitest's JSON report that the verdict depends on. */
export interface Report {
  readonly numPassedTests: number;
  readonly numFailedTests: number;
  readonly testResults: readonly {
    readonly name: string;
    readonly status: string;
    readonly startTime: number;
    readonly endTime: number;
    readonly assertionResults: readonly { readonly title: string; readonly status: string }[];
  }[];
}

interface Run {
  /** The exit code of vitest. */
  readonly status: number | null;
  /** The arguments that it was given. */
  readonly words: readonly string[];
  readonly env: NodeJS.ProcessEnv;
}

/** A `title` stands for all that begin with it. */
const allowedSkips = [
  {
    file: "test/unit/adapters/crypto/public-vectors.test.ts",
    reason: "the public vectors are not part of the repository",
  },
  {
    file: "test/unit/programs/agent/service.test.ts",
    title: "a machine without systemd says so",
    reason: "it needs a machine that was not started by systemd",
  },
  {
    file: "test/machines/playbook.large.test.ts",
    title: "with the newest Ansible, ",
    reason: "only micromamba or another client for conda-forge can install that Ansible",
  },
];

/** The last of the `lines` has the counts, if there is a report. */
export function verdictOf(report: Report | null, { status, words, env }: Run): { lines: string[]; isGood: boolean } {
  if (report === null) return { lines: ["vitest left no report."], isGood: false };
  const unloadable = report.testResults.filter(
    (file) => file.status === "failed" && !file.assertionResults.some((test) => test.status === "failed"),
  );
  const skips = skipsOf(report);
  // A choice by name skips all the other tests on purpose.
  const isChosen = words.some((word) => /^(?:-t|--testNamePattern)(?:=|$)/u.test(word));
  // Skipped tests are judged only in CI. `reason` is undefined for one that `allowedSkips` does not list.
  const judged = isCi(env) && !isChosen ? skips : [];
  const unlisted = judged.filter(({ reason }) => reason === undefined).length;
  const lines = judged.map(({ name, reason }) =>
    reason === undefined
      ? `FAILED, because CI skips only what src/packaging/ci/test-verdict.ts lists: ${name}`
      : `skipped, because ${reason}: ${name}`,
  );
  const failed = report.numFailedTests + unloadable.length + unlisted;
  const skipped = skips.length - unlisted;
  if (status !== 0 && failed === 0) lines.push("vitest failed outside of a test; its message is above.");
  lines.push(`${report.numPassedTests} passed, ${failed} failed${skipped > 0 ? `, ${skipped} skipped` : ""}`);
  return { lines, isGood: status === 0 && failed === 0 && report.numPassedTests > 0 };
}

/** The ten files that took longest, if they took ten seconds or more. Whoever wants a quicker run begins with these. */
export function slowestFiles({ testResults }: Report, top: string): string[] {
  return testResults
    .map(({ name, startTime, endTime }) => ({ name, seconds: Math.round((endTime - startTime) / 1_000) }))
    .filter(({ seconds }) => seconds >= 10)
    .toSorted((a, b) => b.seconds - a.seconds)
    .slice(0, 10)
    .map(({ name, seconds }) => `slow: ${String(seconds).padStart(4)} s  ${relative(top, name)}`);
}

export function isCi(env: NodeJS.ProcessEnv): boolean {
  return !["", "0", "false"].includes(env["CI"] ?? "");
}

function skipsOf({ testResults }: Report): { name: string; reason: string | undefined }[] {
  return testResults.flatMap(({ name: path, assertionResults }) =>
    assertionResults
      .filter(({ status }) => status !== "passed" && status !== "failed")
      .map(({ title }) => ({
        name: `${path} > ${title}`,
        reason: allowedSkips.find((one) => path.endsWith(`/${one.file}`) && title.startsWith(one.title ?? ""))?.reason,
      })),
  );
}
