/** A run whose version is withdrawn in the midst of it. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { AppliedRun } from "../../../../src/core/fleet-model/run.ts";
import { catalogOf } from "../../../../src/core/policy/live.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { runCatalog } from "../../../../src/programs/agent/catalog-run.ts";
import type { ProgramResult } from "../../../../src/programs/agent/resources/commands/program.ts";
import { Apt } from "../../../../src/programs/agent/resources/packages/apt.ts";
import { a, applyIn } from "../../../support/apply-catalog.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const usual = { dependsOn: [], notify: [] };

function file(path: string, notify: readonly string[] = []): Resource {
  return {
    kind: "file",
    path,
    ensure: "present",
    content: "x",
    mode: null,
    owner: null,
    group: null,
    ...usual,
    notify,
  };
}

test("it ends before its next resource, says why, and the next run makes the refresh that it owes", async () => {
  const root = tempFolder();
  const stateFolder = tempFolder();
  const machine = { root, hostname: "web1.example.com", stateFolder, refreshesFile: join(stateFolder, "owed") };
  const guards = { unless: null, onlyIf: null, creates: null, cwd: null, timeoutS: 60 };
  const restart = { kind: "command", name: "restart", run: "touch restarted", refreshOnly: true } as const;
  const conf = file("/conf", ["command restart"]);
  const run = (
    resources: readonly Resource[],
    onResult: (id: string) => void,
    withdrawn: AbortSignal,
  ): Promise<AppliedRun> => {
    const catalog = catalogOf([...resources, { ...restart, ...guards, ...usual }]);
    const host = { shutdown: null, cancel: null, defer: () => undefined, onResult, withdrawn };
    return runCatalog(machine, { catalog, version: 2, trigger: "policy", dryRun: false, ...host });
  };
  const withdrawal = new AbortController();
  const skipped = { result: "skipped", detail: "this version was rolled back" };
  expect(await run([conf, file("/harm")], () => withdrawal.abort(), withdrawal.signal)).toMatchObject({
    counts: { ok: 0, changed: 1, failed: 1, skipped: 2 },
    outcomes: [
      { id: "policy", detail: expect.stringMatching(/^POLICY_WITHDRAWN/u) as string },
      { result: "changed" },
      skipped,
      skipped,
    ],
    error: null,
  });
  expect(readdirSync(root)).toEqual(["conf"]);
  // This one is withdrawn during its last resource, so it is whole.
  const late = new AbortController();
  const whole = await run([conf], (id) => id === "command restart" && late.abort(), late.signal);
  expect(whole.counts).toEqual({ ok: 1, changed: 1, failed: 0, skipped: 0 });
  expect(readdirSync(root).sort()).toEqual(["conf", "restarted"]);
});

test("a test of health is not tried again, and says nothing of the machine", async () => {
  const root = tempFolder();
  const log = join(root, "log");
  const withdrawal = new AbortController();
  // The first try ends only once the version is withdrawn.
  const run = `echo try >> ${log}; until [ -e ${root}/go ]; do sleep 0.05; done; false`;
  const applied = applyIn(root, [a("health", { run, tries: 3 })], { withdrawn: withdrawal.signal });
  await expect.poll(() => existsSync(log)).toBe(true);
  withdrawal.abort();
  writeFileSync(join(root, "go"), "");
  expect((await applied).outcomes).toMatchObject([{ result: "skipped", detail: "this version was rolled back" }]);
  expect(readFileSync(log, "utf8")).toBe("try\n");
});

test("a package that waits for the lock is not installed after all, but a hold is put back", async () => {
  const locked = { type: "exit", code: 100, output: "E: Could not get lock /var/lib/dpkg/lock" };
  const change = (words: Parameters<Apt["change"]>[0]): Promise<ProgramResult> => {
    const results = [locked, { ...locked, code: 0 }];
    return new Apt(async () => results.shift() as ProgramResult, { withdrawn: AbortSignal.abort() }).change(words);
  };
  await expect(change(["apt-get", "install", "harm"])).rejects.toMatchObject({ refusal: { code: "PACKAGE_LOCKED" } });
  await expect(change(["apt-mark", "unhold", "harm"])).rejects.toMatchObject({ refusal: { code: "PACKAGE_LOCKED" } });
  expect(await change(["apt-mark", "hold", "harm"])).toMatchObject({ code: 0 });
});
