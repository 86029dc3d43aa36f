/** A run whose version is withdrawn in the midst of it. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { AppliedRun } from "../../../../src/core/fleet-model/run.ts";
import { catalogOf } from "../../../../src/core/policy/live.ts";
import type { Resource } from "../../../../src/core/policy/resource.ts";
import { runCatalog } from "../../../../src/programs/agent/catalog-run.ts";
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
