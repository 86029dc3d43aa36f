/** `vigosim campaign` and `merge` as processes. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { expect, test } from "vitest";
import { parse } from "yaml";
import type { Shard } from "../../sim/campaign/shard.ts";
import type { Summary } from "../../sim/campaign/summary.ts";
import { plantViolation } from "../support/planted-violation.ts";
import { tempFolder } from "../support/temp-folder.ts";

const root = join(import.meta.dirname, "..", "..");
const programIn = (folder: string): string => join(folder, ".build", "run", "sim", "main.js");
const shipped = (name: string): unknown => parse(readFileSync(join(root, "docs", "campaign", name), "utf8"));

function vigosim(cwd: string, args: string, top = root): { status: number | null; stdout: string; stderr: string } {
  return spawnSync(process.execPath, [programIn(top), ...args.split(" ")], { cwd, encoding: "utf8" });
}

test("a killed shard goes on where it was saved, and ends as if it had never stopped", async () => {
  const cwd = tempFolder();
  const file = join(cwd, "campaign", "shard-1-of-1.json");
  const saved = (): Shard => JSON.parse(readFileSync(file, "utf8")) as Shard;
  const common = "campaign --about membership --aim-every 0 --jobs 1";
  const child = spawn(process.execPath, [programIn(root), ...`${common} --seeds 1..9999`.split(" ")], { cwd });
  await expect.poll(() => existsSync(file) && saved().played > 0).toBe(true);
  child.kill("SIGKILL");
  await once(child, "exit");
  const before = saved().played;
  expect(vigosim(cwd, `${common} --seeds 1..9999 --minutes 0.01`).status).toBe(3);
  const { played, coverage } = saved();
  expect(played).toBeGreaterThan(before);
  const whole = vigosim(cwd, `${common} --seeds 1..${played} --out whole -o json`);
  expect({ status: whole.status, coverage: (JSON.parse(whole.stdout) as Summary).coverage }).toEqual({
    status: 0,
    coverage,
  });

  expect(vigosim(cwd, `${common} --seeds 1..5`).stderr).toMatch(/^CAMPAIGN_DIFFERS: .* --seeds 1\.\.9999 /u);
  expect(saved().played).toBe(played);
  writeFileSync(file, "{");
  for (const args of [`${common} --seeds 1..9999`, "merge campaign"]) {
    const { status, stderr } = vigosim(cwd, args);
    expect(status).toBe(2);
    expect(stderr.split(":")[0]).toBe("SHARD_UNREADABLE");
    expect(readFileSync(file, "utf8")).toBe("{");
  }
});

test("a shard does not overwrite another campaign that came meanwhile, and merge only reads", async () => {
  const cwd = tempFolder();
  const file = join(cwd, "out", "shard-1-of-1.json");
  expect(vigosim(cwd, "campaign --about standby --seeds 1..1 --out other").status).toBe(0);
  const other = readFileSync(join(cwd, "other", "shard-1-of-1.json"), "utf8");
  const args = "campaign --about standby --jobs 1 --seeds 1..999999 --out out".split(" ");
  const child = spawn(process.execPath, [programIn(root), ...args], { cwd });
  const ended = once(child, "exit");
  const err = text(child.stderr);
  await expect.poll(() => existsSync(file)).toBe(true);
  // Again and again, since a save that is under way replaces it.
  const replace = (): number | null => (writeFileSync(`${file}~`, other), renameSync(`${file}~`, file), child.exitCode);
  await expect.poll(replace).toBe(2);
  await ended;
  expect(await err).toMatch(/^CAMPAIGN_DIFFERS: /mu);
  mkdirSync(join(cwd, "out", "lost+found"));
  writeFileSync(join(cwd, "out", "lost+found", "shard-1-of-1.json"), "{");
  expect(vigosim(cwd, "merge out").status).toBe(0);
  expect(existsSync(join(cwd, "campaign"))).toBe(false);
  mkdirSync(join(cwd, "links"));
  symlinkSync(join(cwd, "other"), join(cwd, "links", "first"));
  expect(vigosim(cwd, "merge links").status).toBe(0);
});

test("one bug in two shards is one cause, with a file that fails", () => {
  const cwd = tempFolder();
  for (const name of [".build/run", "package.json"]) cpSync(join(root, name), join(cwd, name), { recursive: true });
  plantViolation(cwd);
  for (const shard of [1, 2])
    expect(vigosim(cwd, `campaign --seeds 1..6 --about membership --jobs 1 --shard ${shard}/3`, cwd).status).toBe(1);
  const { status, stdout } = vigosim(cwd, "merge campaign --out merged --junit merged.xml");
  expect(status).toBe(1);
  expect(stdout.match(/^FAIL {2}I9/gmu)?.length).toBe(1);
  expect(stdout).toMatch(
    /^unfinished, 2 seeds left: .* --shard 3\/3 .* --out campaign\n[^]*^4 seeds .* 4 failed, 1 cause$/mu,
  );
  expect(stdout).toContain("seeds: 1 (membership), 2 (membership), 3 (membership), 4 (membership)\n");
  const xml = readFileSync(join(cwd, "merged.xml"), "utf8");
  expect(xml.match(/<failure /gu)).toHaveLength(2);
  expect(xml).toContain('failures="2" errors="0"');
  expect(vigosim(cwd, /again: vigosim (.*)/u.exec(stdout)?.[1] ?? "", cwd).stdout).toMatch(/^ +I9 /mu);
});

/** Runs a shipped line once for each value of a variable, and merges. */
function seedsPlayedBy(line: string, variable: string, values: readonly number[]): [number | null, number] {
  const cwd = tempFolder();
  const here = line.replace(/(?:npx --no -- )?vigosim/u, `"${process.execPath}" "${programIn(root)}"`);
  for (const value of values)
    spawnSync("/bin/sh", ["-c", here], { cwd, env: { PLAY: "campaign", SEEDS: "7..8", [variable]: `${value}` } });
  const { status, stdout } = vigosim(cwd, "merge . -o json");
  return [status, (JSON.parse(stdout) as Summary).seeds];
}

test("the Job fits the API of Kubernetes, which one with a misspelled field does not", () => {
  const cwd = tempFolder();
  symlinkSync(join(root, "node_modules"), join(cwd, "node_modules"));
  const job = JSON.stringify(shipped("kubernetes-job.yaml"));
  const api = "kubernetes-types/batch/v1";
  const files = { "shipped.ts": job, "misspelled.ts": job.replace("onExitCodes", "onExitCode") };
  for (const [name, json] of Object.entries(files))
    writeFileSync(join(cwd, name), `export const job: import("${api}").Job = ${json};`);
  const tsc = [join(root, "node_modules", "typescript", "bin", "tsc"), "--noEmit", ...Object.keys(files)];
  const { stdout } = spawnSync(process.execPath, tsc, { cwd, encoding: "utf8" });
  expect(stdout).toMatch(/^misspelled\.ts.*onExitCode.*\n$/u);
});

test("the pods of the Job have what the pod security level restricted demands", () => {
  const spec = {
    securityContext: { runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } },
    containers: [{ securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } } }],
    volumes: [{ persistentVolumeClaim: {} }],
  };
  expect(shipped("kubernetes-job.yaml")).toMatchObject({ spec: { template: { spec } } });
});

test("the pods of the Job play one whole campaign", () => {
  const { spec } = shipped("kubernetes-job.yaml") as {
    spec: { completions: number; template: { spec: { containers: { command: string[] }[] } } };
  };
  const line = spec?.template.spec?.containers[0]?.command?.at(-1) ?? "";
  const indexes = Array.from({ length: spec?.completions ?? 0 }, (_, index) => index);
  expect(seedsPlayedBy(line, "JOB_COMPLETION_INDEX", indexes)).toEqual([0, 2]);
});

test("the jobs of the workflow play one whole campaign", () => {
  const { jobs } = shipped("github-actions.yaml") as {
    jobs: { shard: { strategy: { matrix: { shard: number[] } }; steps: { run?: string }[] } };
  };
  const line = jobs.shard.steps.findLast(({ run }) => run !== undefined)?.run ?? "";
  expect(seedsPlayedBy(line, "SHARD", jobs.shard.strategy.matrix.shard)).toEqual([0, 2]);
});
