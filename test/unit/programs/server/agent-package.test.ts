/** The agent's archive, as tar reads it. */
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { makeAgentPackage } from "../../../../src/programs/server/agent-package.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

test("the archive holds plain files without times or owners, so that every server makes the same bytes", async () => {
  const top = tempFolder();
  const agent = join(top, "src", "programs", "agent");
  mkdirSync(agent, { recursive: true });
  for (const name of ["launcher.cjs", "program.cjs", "apply.cjs"]) writeFileSync(join(agent, name), name);
  writeFileSync(join(top, "LICENSES"), "");
  const { bytes: input } = await makeAgentPackage(top);
  const tar = (...words: string[]): string => execFileSync("tar", words, { input, encoding: "utf8" });
  expect(tar("-tzv", "--utc").replaceAll(/ +/gu, " ").trim().split("\n")).toEqual([
    "-rw-r--r-- 0/0 0 1970-01-01 00:00 LICENSES",
    "-rw-r--r-- 0/0 9 1970-01-01 00:00 app/src/agent/apply.cjs",
    "-rw-r--r-- 0/0 12 1970-01-01 00:00 app/src/agent/main.js",
    "-rw-r--r-- 0/0 11 1970-01-01 00:00 app/src/agent/program.cjs",
    "-rw-r--r-- 0/0 62 1970-01-01 00:00 package.json",
  ]);
  expect(tar("-xzO", "app/src/agent/main.js")).toBe("launcher.cjs");
});
