/** Follows docs/start/first-crate.md in an empty folder, with the agent as servers hand it out. */
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeAgentPackage } from "../../src/programs/server/agent-package.ts";
import { missingLine, stepsOf } from "../support/guide-page.ts";
import { programs } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";

test("the first crate goes as its page says, and only vigo apply has the compiler", async () => {
  const top = join(import.meta.dirname, "../..");
  const unpacked = tempFolder();
  execFileSync("tar", ["-xz", "-C", unpacked], { input: (await makeAgentPackage(join(top, ".build/run"))).bytes });
  const agent = join(unpacked, "app/src/agent");
  const hasCompiler = (name: string): boolean =>
    readFileSync(join(agent, name), "utf8").includes("function readStacks(");
  expect(["program.cjs", "apply.cjs"].filter(hasCompiler)).toEqual(["apply.cjs"]);
  const cwd = tempFolder();
  const env = { PATH: process.env.PATH, HOME: cwd, NODE: process.execPath, AGENT: agent, CLI: programs.vigocli };
  const start = 'vigo() { "$NODE" "$AGENT/main.js" "$@"; }; vigocli() { "$NODE" "$CLI" "$@"; }';
  const steps = stepsOf(readFileSync(join(top, "docs/start/first-crate.md"), "utf8"));
  expect(steps.length).toBeGreaterThan(4);
  for (const { commands, shows } of steps) {
    const { status, stdout, stderr } = spawnSync("sh", ["-ec", `${start}\n${commands}`], {
      cwd,
      env,
      encoding: "utf8",
    });
    expect(status, stdout).toBe(0);
    expect(stderr, stdout).toBe("");
    expect(missingLine(shows, stdout), stdout).toBe(null);
  }
});
