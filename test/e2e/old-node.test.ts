/** The programs and the build, on the last Node that `engines` in package.json does not allow. */
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";

const major = Number(/"node": ">=(\d+)/u.exec(readFileSync("package.json", "utf8"))?.[1]);
const older = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${major - 1}.9.0" })`;

test.each(["src/programs/bin/vigosrv.mjs", ".ci/ready.mjs", ".build/run/src/programs/agent/main.js"])(
  "%s says which Node it needs",
  (program) => {
    const ended = spawnSync(process.execPath, ["--import", older, program, "--version"], { encoding: "utf8" });
    expect(ended.stderr).toMatch(new RegExp(`^.*NODE_UNSUPPORTED: .* on Node [\\d.]+; install Node ${major}\\b.*\n$`));
    expect(ended.status).toBe(1);
  },
);

test("the library says which Node it needs", () => {
  const words = ["--import", older, "--input-type=module", "-e", 'import "vigo-spanner/sim"'];
  expect(spawnSync(process.execPath, words, { encoding: "utf8" }).stderr).toContain("Error: NODE_UNSUPPORTED: ");
});
