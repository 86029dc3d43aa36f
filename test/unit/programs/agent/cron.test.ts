/** Jobs of cron, as files in a root. */
import { existsSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { CronResource } from "../../../../src/core/policy/resource.ts";
import { a, applyIn, outcomeIn, resultsIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const job = a("cron", { name: "clean-up", schedule: "*/5 0-6 * JAN mon", user: "nobody", command: "find /tmp -x %" });

test("a job is a file that cron reads: one line, a mode that is not too wide, a name without dots", async () => {
  const root = tempFolder();
  expect(await resultsIn(root, [job])).toEqual(["changed"]);
  const path = join(root, "etc/cron.d/vigo-clean-up");
  const [comment, line, ...rest] = readFileSync(path, "utf8").split("\n");
  expect(comment).toMatch(/^# /);
  expect(line).toBe("*/5 0-6 * JAN mon nobody find /tmp -x %");
  expect(rest).toEqual([""]);
  expect(statSync(path).mode & 0o7777).toBe(0o644);
  expect(await resultsIn(root, [job])).toEqual(["ok"]);
});

test.each(["0,30-59/5 0-23 1,31 feb-DEC 0-7", "@reboot", "* * * * SUN,mon-5"])("cron reads %j", async (schedule) => {
  expect(await resultsIn(tempFolder(), [{ ...job, schedule }])).toEqual(["changed"]);
});

test("a job that changed is told, one edited by hand is put back, an absent one goes", async () => {
  const root = tempFolder();
  const dry = await outcomeIn(root, job, { dryRun: true });
  expect(dry?.detail).toContain("\n*/5 0-6 * JAN mon nobody find /tmp -x %");
  await resultsIn(root, [job]);
  const path = join(root, "etc/cron.d/vigo-clean-up");
  writeFileSync(path, "");
  expect((await outcomeIn(root, job))?.detail).toBe("content +2 -0 lines");
  const later = await outcomeIn(root, { ...job, schedule: "@daily" }, { dryRun: true });
  expect(later?.detail).toContain("\n+@daily nobody find");
  const gone = { ...job, ensure: "absent" } as const;
  expect(await resultsIn(root, [gone])).toEqual(["changed"]);
  expect(await resultsIn(root, [gone])).toEqual(["ok"]);
  expect(readdirSync(join(root, "etc/cron.d"))).toEqual([]);
});

const bad: readonly Partial<CronResource>[] = [
  { name: "a.b" },
  { name: "../x" },
  { name: "" },
  { schedule: "* * * *" },
  { schedule: "* * * * * root touch" },
  { schedule: "@sometimes" },
  { schedule: "* * * *\n*" },
  { schedule: "99 * * * *" },
  { schedule: "* 24 * * *" },
  { schedule: "* * 0 * *" },
  { schedule: "* * * 13 *" },
  { schedule: "* * * * 8" },
  { schedule: "* * * mon *" },
  { schedule: "30-10 * * * *" },
  { schedule: "*/0 * * * *" },
  { schedule: "5/10 * * * *" },
  { schedule: "1,,2 * * * *" },
  { user: "root touch" },
  { user: "" },
  { command: "a\nb" },
  { command: "" },
];
test.each(bad)("a job with %j is refused", async (says) => {
  const root = tempFolder();
  expect(await resultsIn(root, [{ ...job, ...says }])).toEqual(["failed CRON_BAD"]);
  expect(readdirSync(root)).toEqual([]);
});

test("a command that is too long for cron is refused", async () => {
  expect(await resultsIn(tempFolder(), [{ ...job, command: "x".repeat(998) }])).toEqual(["changed"]);
  expect((await resultsIn(tempFolder(), [{ ...job, command: "x".repeat(999) }]))[0]).toMatch(/^failed/u);
});

const hasCron = process.geteuid?.() === 0 && existsSync("/etc/cron.d");
if (!hasCron) process.stderr.write("\n*** SKIPPED: no /etc/cron.d, or not root; users of jobs were NOT tested ***\n\n");
test.skipIf(!hasCron)("a user given by number gets the name that cron looks for, or is refused", async () => {
  const dry = { dryRun: true } as const;
  const named = { ...job, name: "vigo-test" };
  for (const user of ["0", "root"]) {
    const [told] = (await applyIn(null, [{ ...named, user }, a("package", { name: "dpkg" })], dry)).outcomes;
    expect(told?.detail).toContain("\n+*/5 0-6 * JAN mon root find /tmp -x %");
  }
  for (const user of ["4294967294", "nobody-here"]) {
    expect(await resultsIn(null, [{ ...named, user }], dry)).toEqual(["failed USER_UNKNOWN"]);
  }
});
