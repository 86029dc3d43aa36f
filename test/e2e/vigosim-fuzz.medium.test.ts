/** `vigosim fuzz` with a time budget, and with a bug in the roster, as a process without a checkout. */
import { spawnSync } from "node:child_process";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { plantInBuild, plantViolation } from "../support/planted-violation.ts";
import { tempFolder } from "../support/temp-folder.ts";

const root = join(import.meta.dirname, "..", "..");

function vigosim(cwd: string, args: string, top = root): { status: number | null; stdout: string; stderr: string } {
  const program = join(top, ".build", "run", "sim", "main.js");
  return spawnSync(process.execPath, [program, ...args.split(" ")], { cwd, encoding: "utf8" });
}

function copyOfBuild(): string {
  const cwd = tempFolder();
  for (const name of [".build/run", "package.json"]) cpSync(join(root, name), join(cwd, name), { recursive: true });
  return cwd;
}

test("when the time is over the exit code is 0, unless nothing ran", () => {
  const cwd = tempFolder();
  const { status, stdout } = vigosim(
    cwd,
    "fuzz --about convergence --minutes 0.01 --seed 5 --jobs 1 --junit new/folder/junit.xml",
  );
  expect(readFileSync(join(cwd, "new/folder/junit.xml"), "utf8")).toContain("<testcase");
  expect({ status, stdout }).toEqual({
    status: 0,
    stdout: expect.stringMatching(/^played: .* --seeds 5\.\.\d+\ntried: \d+ histories/u) as unknown,
  });
  expect(stdout).toMatch(/^scenarios by their faults: \d+ [^]*^\d+ passed, 0 failed\n$/mu);
  const idle = vigosim(cwd, "fuzz --minutes 0.00000000001");
  expect({ status: idle.status, stderr: idle.stderr }).toEqual({
    status: 1,
    stderr: expect.stringMatching(/from seed \d+\.\nNo seed was played/u) as unknown,
  });
});

test("a bug in merging shrinks to a few steps, which the printed command replays", () => {
  const cwd = copyOfBuild();
  plantInBuild(cwd, /this\.#digester\.forgetProfiles\(\);/u, "");
  const { status, stdout } = vigosim(cwd, "fuzz --about convergence --seed 1", cwd);
  expect({ status, stdout }).toEqual({
    status: 1,
    stdout: expect.stringContaining("differs in its digest") as unknown,
  });
  const file = join(cwd, "history-1.yaml");
  expect(readFileSync(file, "utf8").match(/do: /gu)?.length).toBeLessThan(8);
  // As PowerShell saves it.
  writeFileSync(file, `\uFEFF${readFileSync(file, "utf8").replaceAll("\n", "\r\n")}`, "utf16le");
  const again = /again: vigosim (.*)/u.exec(stdout)?.[1] ?? "";
  expect(vigosim(cwd, again, cwd).status).toBe(1);
  expect(vigosim(cwd, again).status).toBe(0);
  writeFileSync(file, "seed: 1\nhistory: [{by: z}]\n");
  const refused = vigosim(cwd, again);
  expect({ status: refused.status, stderr: refused.stderr }).toEqual({
    status: 2,
    stderr: expect.stringContaining("SCENARIO_INVALID") as unknown,
  });
});

test("--until does not show a moment of the exercise as if there were none", () => {
  const cwd = tempFolder();
  writeFileSync(join(cwd, "a.yaml"), "{name: a, bolts: {count: 1}, settle: 1m, steps: [], exercise: [list]}");
  const { status, stderr } = vigosim(cwd, "run a.yaml --until 61s --show b1");
  expect({ status, stderr }).toEqual({
    status: 2,
    stderr: expect.stringContaining("does not reach into the exercise") as unknown,
  });
});

test("a run ends at its first violation, since a broken bolt may never come to rest", () => {
  const cwd = copyOfBuild();
  plantViolation(cwd);
  const { stdout } = vigosim(cwd, "fuzz --about invites --seed 1", cwd);
  const again = vigosim(cwd, /again: vigosim (.*)/u.exec(stdout)?.[1] ?? "", cwd);
  for (const text of [stdout, again.stdout]) expect(text).toMatch(/^FAIL .* \d\.\d s simulated/u);
});
