/** The script of /bootstrap with real sh and curl, against its routes in this process. The agents are shell scripts. */
import { execFile, execFileSync } from "node:child_process";
import { createHash, randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import semver from "semver";
import { expect, onTestFinished, test } from "vitest";
import { openTls } from "../../../../../src/adapters/crypto/tls.ts";
import { required } from "../../../../../src/core/kernel/assert.ts";
import { softwareVersion } from "../../../../../src/core/kernel/software-version.ts";
import {
  agentFileName,
  agentFileOf,
  agentKinds,
  type AgentFile,
  type AgentKind,
} from "../../../../../src/programs/admin-api/bootstrap/agent-files.ts";
import { addBootstrap } from "../../../../../src/programs/admin-api/bootstrap/bootstrap-routes.ts";
import { installCommand } from "../../../../../src/programs/admin-api/bootstrap/bootstrap-script.ts";
import { Downloads } from "../../../../../src/programs/admin-api/bootstrap/downloads.ts";
import { createApp, listen } from "../../../../../src/programs/admin-api/http/https-app.ts";
import { Installation } from "../../../../../src/programs/agent/upgrade/installation.ts";
import { AgentFiles } from "../../../../../src/programs/server/agent-files.ts";
import { tempFolder } from "../../../../support/temp-folder.ts";

const tools =
  "cat chmod curl cut find flock getent grep gzip id ln ls mkdir mktemp mv od rm sed sh sha256sum sync tar wc";
const whole = { start: 0, end: 600_000 };
const nat = "192.0.2.1";

function agentOf(kind: AgentKind, main = `echo ${kind} "$1"`): AgentFile {
  const folder = tempFolder();
  mkdirSync(join(folder, "app/src/agent"), { recursive: true });
  if (kind === "script") writeFileSync(join(folder, "app/src/agent/main.js"), "console.log('script', process.argv[2])");
  else writeFileSync(join(folder, "vigo"), `#!/bin/sh\n${main}\n`, { mode: 0o755 });
  writeFileSync(join(folder, "LICENSES"), randomBytes(whole.end));
  const bytes = execFileSync("tar", ["-cz", "-C", folder, "."]);
  return agentFileOf(kind, { bytes, sha256: createHash("sha256").update(bytes).digest("hex") });
}

/** A server with these files, and a machine for x86-64 that has no Node and whose `sleep` takes no time. */
async function site(files: AgentFile[], downloads = new Downloads(), onRefused = (): unknown => null) {
  const folder = tempFolder();
  const at = (name: string): string => join(folder, name);
  const paths = { certFile: at("cert"), keyFile: at("key"), caFile: at("ca"), caKeyFile: at("ca_key") };
  const { certPem: cert, keyPem: key, pin } = await openTls(paths, { hostname: "east", sans: [], nowMs: Date.now() });
  const app = createApp({ tls: { cert, key }, onBroken: () => undefined });
  const url = (): string => `https://127.0.0.1:${server.port}`;
  const refuse: Parameters<typeof addBootstrap>[2] = (reply, status, refusal) => {
    onRefused();
    return reply.status(status).send(refusal);
  };
  addBootstrap(app, { url, tlsPin: () => pin, agents: () => Promise.resolve(files) }, refuse, downloads);
  const server = await listen(app, { host: "127.0.0.1", port: 0, connectionsMax: 100 });
  onTestFinished(() => server.close());
  mkdirSync(at("bin"));
  for (const tool of tools.split(" ")) symlinkSync(`/usr/bin/${tool}`, at(`bin/${tool}`));
  const give = (name: string, text: string): void =>
    void execFileSync("sh", ["-c", 'rm -f "$0"; cat >"$0"; chmod 755 "$0"', at(`bin/${name}`)], {
      input: `#!/bin/sh\n${text}`,
    });
  give("uname", "echo Linux x86_64");
  give("sleep", "");
  const run = async (options: string[] = [], end?: number): Promise<string> => {
    const words = ["-c", (await app.inject("/bootstrap")).body.slice(0, end), "sh", "--root", folder, ...options];
    return new Promise((resolve) => {
      const env = { PATH: at("bin") };
      execFile("/bin/sh", [...words, "--token-file", "t"], { env }, (_error, out, err) => resolve(out + err));
    });
  };
  /** The exit code of the bootstrap line. */
  const runLine = (from = url(), key = pin): Promise<number | null> =>
    new Promise((resolve) => {
      const line = `${installCommand(from, key)} TEXT --root ${folder}`;
      const child = execFile("/bin/sh", ["-c", line], { env: { PATH: at("bin") } }, () => resolve(child.exitCode));
    });
  return { app, at, give, run, runLine, url };
}

test("a server hands out the files of its own version as they are now", async () => {
  const folder = tempFolder();
  mkdirSync(join(folder, "agents"));
  const put = (version: string, kind: AgentKind, text: string): void =>
    writeFileSync(join(folder, "agents", agentFileName(version, kind)), text);
  put(softwareVersion, "script", "s");
  put("0.0.1", "linux-x64", "old");
  const files = new AgentFiles(folder);
  expect(await files.list()).toMatchObject([{ kind: "script" }]);
  for (const text of ["half", "half and half"]) {
    put(softwareVersion, "linux-arm64", text);
    const [, file] = await files.list();
    expect(file).toMatchObject({ size: text.length, sha256: createHash("sha256").update(text).digest("hex") });
    expect(await file?.read(2, 100)).toEqual(Buffer.from(text.slice(2)));
  }
});

test("a file is sent whole or from where it is asked for", async () => {
  const { app } = await site([agentFileOf("script", { bytes: Buffer.from("abcdef"), sha256: "0f" })]);
  const url = "/bootstrap/agent.tgz";
  const manifest = { version: softwareVersion, files: [{ kind: "script", path: url, sha256: "0f", size: 6 }] };
  expect((await app.inject("/bootstrap/manifest.json")).json()).toEqual(manifest);
  const parts = { "2-": "cdef", "1-2": "bc", "-2": "ef", "4-99": "ef", "0-1,3-4": "abcdef", x: "abcdef" };
  for (const [range, body] of Object.entries(parts)) {
    const reply = await app.inject({ url, headers: { range: `bytes=${range}` } });
    expect({ statusCode: reply.statusCode, body: reply.body }).toEqual({
      statusCode: body.length === 6 ? 200 : 206,
      body,
    });
  }
  expect((await app.inject({ url, headers: { range: "bytes=6-" } })).statusCode).toBe(416);
  expect((await app.inject({ url, headers: { range: "bytes=2-", "if-range": '"ab"' } })).body).toBe("abcdef");
  expect(String((await app.inject({ url, method: "HEAD" })).headers["content-length"])).toBe("6");
  expect((await app.inject("/bootstrap/vigo-linux-x64.tgz")).json()).toMatchObject({ code: "FILE_MISSING" });
});

test("200 downloads share one part in a turn, and one that stalls loses its place", async () => {
  const agent = agentOf("script");
  let inTurn = 0;
  let most = 0;
  const read: AgentFile["read"] = (at, length) => {
    most = Math.max(most, ++inTurn);
    setImmediate(() => inTurn--);
    return agent.read(at, length);
  };
  const downloads = new Downloads();
  const streams = Array.from({ length: 200 }, () =>
    required(downloads.open({ ...agent, read }, whole, nat), "no place"),
  );
  expect(downloads.open(agent, whole, nat)).toBeNull();
  await Promise.all(streams.map((stream) => stream.toArray()));
  expect(most).toBe(1);
  const narrow = new Downloads({ atOnce: 1, stallMs: 1 });
  narrow.open(agent, whole, nat);
  await expect.poll(() => narrow.open(agent, whole, nat)).not.toBeNull();
});

test("an address has all places only until another asks, and then its share", async () => {
  const agent = agentOf("linux-x64");
  const downloads = new Downloads({ atOnce: 5, stallMs: 600_000 });
  const held = [1, 2, 3, 4, 5].map((host) => required(downloads.open(agent, whole, `2001:db8::${host}`), "no place"));
  expect(downloads.open(agent, whole, nat)).toBeNull();
  await Promise.all(held.map((stream) => once(stream, "readable").then(() => void stream.read())));
  expect(downloads.open(agent, whole, "2001:db8::6")).toBeNull();
  expect([1, 2, 3].map(() => downloads.open(agent, whole, nat) !== null)).toEqual([true, true, false]);
  expect(held.map((stream) => stream.destroyed)).toEqual([false, false, false, true, true]);
  const { app } = await site([agent], downloads);
  const url = "/bootstrap/vigo-linux-x64.tgz";
  expect((await app.inject({ url, remoteAddress: nat })).statusCode).toBe(503);
  expect((await app.inject({ url, remoteAddress: "192.0.2.2" })).statusCode).toBe(200);
});

test("a machine gets the script if its Node will do, else the file for its processor", async () => {
  const files = agentKinds.map((kind) => agentOf(kind));
  const { at, give, run } = await site(files);
  expect(await run()).toContain("linux-x64 enroll");
  symlinkSync(process.execPath, at("bin/node"));
  expect(await run()).toContain("linux-x64 enroll");
  rmSync(at("opt"), { recursive: true });
  expect(await run()).toContain("script enroll");
  rmSync(at("bin/node"));
  give("node", '[ "$1" = --version ] && echo v18.0.0');
  give("uname", "echo Linux aarch64");
  expect(await run(["--runtime", "node"])).toBe("bootstrap: node 26 or later is needed; this is v18.0.0\n");
  expect(await run()).toContain("linux-arm64 enroll");
  files.pop();
  expect(await run()).toContain(`copy ${agentFileName(softwareVersion, "linux-arm64")} of the release`);
  give("uname", "echo Linux riscv64");
  expect(await run()).toContain("on Linux riscv64 the agent needs Node");
});

test("a Node outside of engines is not taken", async () => {
  const { engines } = JSON.parse(readFileSync("package.json", "utf8")) as { engines: { node: string } };
  const files = [agentOf("script"), agentOf("linux-x64")];
  const { at, give, run } = await site(files);
  // Only the choice is of interest.
  give("curl", 'for url; do :; done; echo "curl: (22) $url"; exit 22');
  const isTaken = async (version: string): Promise<boolean> => {
    writeFileSync(at("as.cjs"), `Object.defineProperty(process.versions, "node", { value: "${version}" })`);
    give("node", `[ "$1" != -p ] || exec echo "$0"; exec ${process.execPath} -r ${at("as.cjs")} "$@"`);
    return (await run()).includes("/agent.tgz");
  };
  for (const version of ["8.17.0", "20.19.0", "25.9.0", "26.0.0", "100.1.0"])
    expect([version, await isTaken(version)]).toEqual([version, semver.satisfies(version, engines.node)]);
});

test("the line ends with 0 only when the machine is enrolled", async () => {
  const files = [agentOf("linux-x64", '[ "$1" != enroll ] || exit 5')];
  const { app, at, give, runLine, url } = await site(files);
  expect(await runLine()).toBe(5);
  files[0] = agentOf("linux-x64");
  expect(await runLine()).toBe(0);
  expect(await runLine(url(), "ab".repeat(32))).toBe(1);
  expect(await runLine(`${url()}/nothing`)).toBe(1);
  rmSync(at("bin/curl"));
  expect(await runLine()).toBe(1);
  const { body } = await app.inject("/bootstrap");
  give("curl", `cat ${at("part")}; exit 18`);
  for (const end of [20, body.indexOf("set -eu"), body.indexOf("prefix="), -3]) {
    writeFileSync(at("part"), body.slice(0, end));
    expect(await runLine()).toBe(2);
  }
});

test("a curl that shows no headers of a refusal waits at a busy server too", async () => {
  const agent = agentOf("linux-x64");
  const downloads = new Downloads({ atOnce: 1, stallMs: 600_000 });
  const other = downloads.open(agent, whole, nat);
  const { give, run } = await site([agent], downloads, () => other?.destroy());
  give("curl", 'said=$(/usr/bin/curl "$@"); code=$?; echo "$said" | grep -v retry-after; exit $code');
  expect(await run()).toMatch(/linux-x64 enroll.*busy; going on in 1\d s/su);
});

test("the script comes back when it is told to, and goes on where a download broke off", async () => {
  const agent = agentOf("linux-x64");
  const asked: number[] = [];
  const read: AgentFile["read"] = (at, length) =>
    asked.push(at) === 2 ? Promise.reject(new Error("cut")) : agent.read(at, length);
  const downloads = new Downloads({ atOnce: 1, stallMs: 600_000 });
  const other = downloads.open(agent, whole, nat);
  const { run } = await site([{ ...agent, read }], downloads, () => other?.destroy());
  expect(await run()).toMatch(/linux-x64 enroll.*busy; going on in 1\d s.*going on in 1 s/su);
  expect(asked.lastIndexOf(0)).toBe(0);
});

test("what an earlier run left is completed, or fetched anew when it is damaged", async () => {
  const agent = agentOf("linux-x64");
  const { at, run } = await site([agent]);
  for (const left of [await agent.read(0, 100), await agent.read(0, agent.size), Buffer.alloc(100)]) {
    mkdirSync(at("opt/vigo/releases"), { recursive: true });
    writeFileSync(at(`opt/vigo/releases/.${agent.sha256}.part`), left);
    expect(await run()).toContain("linux-x64 enroll");
    expect(readdirSync(at("opt/vigo/releases"))).toEqual([agent.sha256]);
    rmSync(at("opt"), { recursive: true });
  }
});

test("PK-6 half a script does nothing, and an agent that does not start replaces none", async () => {
  const files = [agentOf("linux-x64")];
  const { at, run } = await site(files);
  await run([], -100);
  expect(existsSync(at("opt"))).toBe(false);
  for (const file of [agentOf("linux-x64"), agentOf("linux-x64"), agentOf("linux-x64")]) {
    files[0] = file;
    await run();
  }
  expect(readdirSync(at("opt/vigo/releases"))).toHaveLength(2);
  files[0] = agentOf("linux-x64", "exit 127");
  expect(await run()).toContain("the agent does not start here");
  expect(execFileSync(at("opt/vigo/bin/vigo"), ["run"], { encoding: "utf8" })).toBe("linux-x64 run\n");
});

test("PK-6 half a release is neither trusted nor left under its digest", async () => {
  const first = agentOf("linux-x64");
  const files = [first];
  const { at, give, run } = await site(files);
  const release = at(`opt/vigo/releases/${first.sha256}`);
  mkdirSync(release, { recursive: true });
  expect(await run()).toContain("linux-x64 enroll");
  files[0] = agentOf("linux-x64");
  await run();
  files[0] = agentOf("linux-x64");
  give("rm", '[ ! -f "$2/vigo" ] || { /usr/bin/rm "$2/LICENSES"; exit 1; }; exec /usr/bin/rm "$@"');
  expect(await run()).not.toContain("enroll");
  expect(existsSync(release)).toBe(false);
});

test.each([
  ["node", "bundled", ["script run\n", "linux-x64 run\n"]],
  ["bundled", "node", ["linux-x64 run\n", "script run\n"]],
])("PK-6 a change from %s to %s that ends before or after the link leaves an agent", async (from, to, said) => {
  const { at, give, run } = await site([agentOf("script"), agentOf("linux-x64")]);
  symlinkSync(process.execPath, at("bin/node"));
  await run(["--runtime", from]);
  for (const [step, ln] of ["exit 1", '/usr/bin/ln "$@"; exit 1'].entries()) {
    give("ln", ln);
    await run(["--runtime", to]);
    expect(execFileSync(at("opt/vigo/bin/vigo"), ["run"], { encoding: "utf8" })).toBe(said[step]);
  }
});

test("UP-4 an agent does not switch to a release that the script has deleted during its trial", async () => {
  const files = [agentOf("script")];
  const { at, run } = await site(files);
  symlinkSync(process.execPath, at("bin/node"));
  await run();
  const installation = Installation.find(at("opt/vigo/current/app/src/agent/main.js"));
  if (typeof installation === "string") expect.fail(installation);
  const tried = agentOf("script");
  await installation.unpack(tried.sha256, await tried.read(0, tried.size));
  files[0] = agentOf("script");
  await run();
  expect(() => installation.switchTo(tried.sha256)).toThrow("deleted during its trial");
  expect(existsSync(at("opt/vigo/current"))).toBe(true);
});
