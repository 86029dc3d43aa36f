/** The programs on a Node that lacks `process.getBuiltinModule`, as 21 and the first releases of 22 do. */
import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";

test.each(["src/programs/bin/vigosrv.mjs", "src/programs/bin/vigocli.mjs", ".build/run/src/programs/agent/main.js"])(
  "%s says which Node it needs",
  (program) => {
    const older = "data:text/javascript,delete process.getBuiltinModule";
    const ended = spawnSync(process.execPath, ["--import", older, program, "--version"], { encoding: "utf8" });
    expect(ended.stderr).toMatch(/^.*NODE_UNSUPPORTED: .* does not run on Node [\d.]+; install .*\n$/u);
    expect(ended.status).toBe(1);
  },
);
