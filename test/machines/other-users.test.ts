/** What a user other than root is told about files that root has made. Root may read all, so a child gives that up. */
import { execFileSync } from "node:child_process";
import { chmodSync, chownSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { scriptArguments } from "../support/joined-code.ts";
import { tempFolder } from "../support/temp-folder.ts";

const user = 65_533;

/** The refusal that the statements end with. They may use the exports of `module`, which is below src/. */
function refusalAsUser(module: string, statements: string): unknown {
  const script = `const own = await import("${new URL(`../../src/${module}`, import.meta.url).href}");
    process.setgid(${user}); process.setuid(${user});
    try { ${statements} } catch (caught) { console.log(JSON.stringify(caught.refusal ?? String(caught))); }`;
  const args = scriptArguments(script);
  return JSON.parse(execFileSync(process.execPath, args, { encoding: "utf8" }));
}

test("a pull names the folder in stacks/ that root has made", () => {
  const stacks = tempFolder();
  chownSync(stacks, user, user);
  mkdirSync(join(stacks, "configcrates"));
  const policy = JSON.stringify({ lines: [], crates: [], sources: [{ path: "configcrates/a.vgo", text: "" }] });
  const refusal = refusalAsUser("adapters/compiler/pull.ts", `await own.fillStacks("${stacks}", ${policy});`);
  expect(refusal).toMatchObject({
    code: "STORAGE_DENIED",
    next: `chown -R ${user} ${stacks}/configcrates, and pull again`,
  });
});

test("a colleague on the server's host is told how to use a login", () => {
  const folder = tempFolder();
  chmodSync(folder, 0o755);
  mkdirSync(join(folder, "data"), { mode: 0o700 });
  writeFileSync(join(folder, "server.yaml"), "server: {data_dir: data, hostname: east.example.com}\n");
  const host = JSON.stringify({ environment: {}, workingFolder: folder, homeFolder: folder, hostname: "east" });
  const refusal = refusalAsUser("programs/cli/target.ts", `own.targetOf({}, ${host});`);
  expect(JSON.stringify(refusal)).toMatch(/STORAGE_DENIED.*"next":"[^"]*--server/u);
});
