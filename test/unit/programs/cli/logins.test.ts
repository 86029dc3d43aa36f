/** Which server a command is for: --server, VIGO_SERVER, the local one, the last login. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import type { CliHost } from "../../../../src/programs/cli/host.ts";
import { east, json, run, type Run } from "../../../support/cli-world.ts";
import { sampleLines } from "../../../support/command-tree.ts";
import { serverFolder } from "../../../support/server-folder.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const identity = json({ type: "identity", key: east, name: "east-1", patterns: [], tlsPin: "" });
const credentials = `--pin sha256//${"A".repeat(43)}= --token-file token`;

async function laptop(...servers: readonly string[]): Promise<{ homeFolder: string; workingFolder: string }> {
  const homeFolder = tempFolder();
  writeFileSync(join(homeFolder, "token"), "t0ken\n");
  const host = { homeFolder, workingFolder: homeFolder };
  for (const server of servers)
    expect((await run(`login ${server} ${credentials}`, () => identity, host)).code).toBe(0);
  return host;
}

/** The servers that were asked, or else the code of the refusal. */
function reached({ targets, err }: Run): string {
  const servers = new Set(targets.map((one) => ("server" in one ? one.server : one.socket)));
  return [...servers].join(" ") || (err.split(":")[0] ?? "");
}

async function asked(options: string, host: Partial<CliHost>): Promise<string> {
  return reached(await run(`spanner identity ${options}`, () => identity, host));
}

test("CL-22 beside a local server every command asks the one of --server, or is refused", async () => {
  const host = { ...(await laptop("a.test")), workingFolder: (await serverFolder()).folder };
  for (const { line } of sampleLines()) {
    const ended = await run(`--server a.test ${line}`, undefined, host);
    if (ended.targets.length === 0) expect([line, ended.code > 1, ended.out]).toEqual([line, true, ""]);
    else expect([line, reached(ended)]).toEqual([line, "https://a.test:8443"]);
  }
  const remote = { ...host, environment: { VIGO_SERVER: "a.test" } };
  for (const line of ["license status", "license update", "license install x", "config validate"]) {
    expect((await run(line, undefined, remote)).err).toContain("so it must be run on that server's host");
  }
  expect((await run("config validate server.yaml", undefined, remote)).code).toBe(0);
  expect((await run("license status --server localhost:9443", undefined, host)).code).toBe(0);
});

test("the command line comes first, then VIGO_SERVER, the local server, the last login", async () => {
  const host = await laptop("a.test", "b.test:1");
  expect(await asked("", host)).toBe("https://b.test:1");
  await run("login a.test", () => identity, host);
  expect(await asked("", host)).toBe("https://a.test:8443");
  const beside = { ...host, workingFolder: (await serverFolder()).folder };
  expect(await asked("", beside)).toBe("https://127.0.0.1:9443");
  const variable = { ...beside, environment: { VIGO_SERVER: "b.test:1" } };
  expect(await asked("", variable)).toBe("https://b.test:1");
  expect(await asked("--config server.yaml", variable)).toBe("https://127.0.0.1:9443");
  expect(await asked("--server HTTPS://A.test/", variable)).toBe("https://a.test:8443");
});

test("a server without a port is at 8443, unless only 443 has it", async () => {
  const host = await laptop("a.test");
  expect(await asked("--server a.test:443", host)).toBe("NO_LOGIN");
  expect((await run("spanner status --server b.test", undefined, host)).err).toContain("login https://b.test:8443 ");
  let tries = 0;
  const down = new ClientRefused({ code: "UNREACHABLE", message: "It is down." });
  await run(`login b.test ${credentials}`, () => (tries++ === 0 ? Promise.reject(down) : identity), host);
  expect(await asked("--server https://b.test", host)).toBe("https://b.test:443");
});

test("logins are listed without tokens, and after a logout no other becomes the default", async () => {
  const host = await laptop("a.test", "b.test", "c.test");
  writeFileSync(join(host.homeFolder, ".config/vigo/logins/a.test:8443.json"), "{");
  await run("logout --all --dry-run", undefined, host);
  const { out } = await run("logins -o json", undefined, host);
  expect(JSON.parse(out)).toMatchObject([{ trust: null }, { isDefault: false }, { isDefault: true, trust: "pin" }]);
  expect(out).not.toContain("t0ken");
  expect((await run("logout -o json", undefined, host)).out).toContain("c.test");
  expect(await asked("", host)).toBe("NO_LOCAL_SERVER");
  for (const line of ["logout", "logout c.test", "logout a.test --server b.test", "logout a.test --all"]) {
    expect({ line, code: (await run(line, undefined, host)).code }).toEqual({ line, code: 2 });
  }
  await run("logout a.test", undefined, host);
  expect((await run("logins -o name", undefined, host)).out).toBe("https://b.test:8443\n");
});

test("CL-6 a server's answer does not choose what a login saves", async () => {
  const host = await laptop();
  const target = { server: "https://other.test:8443", trust: { pin: "00" }, token: "other" };
  await run(`login a.test ${credentials}`, () => Object.assign({ target }, identity), host);
  expect((await run("logins -o name", undefined, host)).out).toBe("https://a.test:8443\n");
});

test("a login says which one it replaces, and a host without any is told to log in", async () => {
  const host = await laptop("a.test");
  const again = await run(`login a.test ${credentials}`, () => identity, host);
  expect(again.out + again.err).toContain("replacing the earlier login");
  expect((await run(`login b.test ${credentials}`, () => identity, host)).err).toContain("a.test:8443 is kept");
  expect((await run(`envoys list --data-dir ${tempFolder()}`)).err).toContain(
    "Next: for a remote server, run `vigocli login",
  );
});
