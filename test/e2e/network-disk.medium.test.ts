/** `doctor` on a data directory that statfs(2) reports as NFS. No test can mount one, so a preloaded script answers. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { programs, runCommand } from "../support/run-program.ts";
import { serverFolder } from "../support/server-folder.ts";

test("doctor warns of a data directory on a network file system, and of no other", async () => {
  const { folder } = await serverFolder("127.0.0.1:1");
  const doctorOn = async (type: number): Promise<string> => {
    const script = join(folder, "statfs.cjs");
    const answer = `const { statfsSync } = fs; fs.statfsSync = (path) => ({ ...statfsSync(path), type: ${type} });`;
    writeFileSync(script, `const fs = require("fs"); ${answer} require("module").syncBuiltinESMExports();`);
    const args = ["-r", script, programs.vigocli, "--config", join(folder, "server.yaml"), "doctor"];
    return (await runCommand(process.execPath, args)).out;
  };
  expect(await doctorOn(0x6969)).toMatch(/^file system +warning +.* is on a network file system/mu);
  expect(await doctorOn(0xef53)).not.toMatch(/^file system/mu);
});
