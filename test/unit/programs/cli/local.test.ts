/** What vigocli does with files of this machine: finding the server, logins, licenses, config, doctor, completion. */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import completion from "@bomb.sh/tab";
import { expect, onTestFinished, test } from "vitest";
import { runChecks } from "../../../../src/adapters/checks/checks.ts";
import { ClientRefused } from "../../../../src/programs/admin-api/client.ts";
import type { AdminAnswer } from "../../../../src/core/protocol/admin.ts";
import type { CliHost } from "../../../../src/programs/cli/host.ts";
import { machineFingerprint } from "../../../../src/core/rooms/fleet/license/machine.ts";
import { authorityText } from "../../../../src/core/rooms/fleet/license/authority.ts";
import { gatherFingerprint } from "../../../../src/adapters/license/fingerprint.ts";
import { pinOf } from "../../../../src/adapters/crypto/pin.ts";
import { lockDataDir, lockStopped } from "../../../../src/adapters/os/lockfile.ts";
import { scriptArguments } from "../../../support/joined-code.ts";
import { boltReport, east, json, run, statusAnswer, statusReport, type Answers } from "../../../support/cli-world.ts";
import { authorityKey, signedFile } from "../../../support/licenses.ts";
import { commandsOf } from "../../../support/command-tree.ts";
import { localToken, serverFolder } from "../../../support/server-folder.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const lockfileUrl = new URL("../../../../src/adapters/os/lockfile.ts", import.meta.url).href;

test("the local server is found by server.yaml: its port, its pin, its token", async () => {
  const { folder, pin } = await serverFolder();
  const wanted = { server: "https://127.0.0.1:9443", trust: { pin }, token: localToken };
  const here = await run("spanner status", () => statusAnswer(), { workingFolder: folder });
  expect(here.targets).toEqual([wanted]);
  const named = await run(`spanner status --config ${folder}/server.yaml`, () => statusAnswer());
  expect(named.targets).toEqual([wanted]);
  const environment = { VIGO_CONFIG_FILE: join(folder, "server.yaml") };
  expect((await run("spanner status", () => statusAnswer(), { environment })).targets).toEqual([wanted]);
});

test("--data-dir alone means the default port and the certificate there", async () => {
  const { folder, pin } = await serverFolder();
  const { targets } = await run(`spanner status --data-dir ${folder}/data`, () => statusAnswer());
  expect(targets).toEqual([{ server: "https://127.0.0.1:8443", trust: { pin }, token: localToken }]);
});

test("with --config and --data-dir the port is of the one and the files of the other", async () => {
  const { folder, pin } = await serverFolder("[::]:9000");
  const config = join(tempFolder(), "other.yaml");
  writeFileSync(config, 'server: {data_dir: elsewhere, api_listen: "[::]:9000", hostname: east-1.example.com}\n');
  const { targets } = await run(`spanner status --config ${config} --data-dir ${folder}/data`, () => statusAnswer());
  expect(targets).toEqual([{ server: "https://[::1]:9000", trust: { pin }, token: localToken }]);
});

test("where no server ever ran nothing is asked, and the way out is named", async () => {
  const { code, err, targets } = await run("spanner status", undefined, { workingFolder: tempFolder() });
  expect({ code, targets }).toEqual({ code: 1, targets: [] });
  expect(err).toContain("NO_LOCAL_SERVER");
  const missing = await run("spanner status --config /nonexistent/server.yaml");
  expect(missing.code).toBe(2);
  expect(missing.err.split(":")[0]).toBe("CONFIG_MISSING");
});

test("a server elsewhere needs a login, and a URL is https with a host alone", async () => {
  const { code, err, targets } = await run("spanner status --server https://far.test:8443", undefined, {
    homeFolder: tempFolder(),
  });
  expect({ code, targets }).toEqual({ code: 2, targets: [] });
  expect(err).toContain("NO_LOGIN");
  expect(err).toContain("vigocli login https://far.test:8443 --pin");
  const here = await run("spanner status --server https://127.0.0.1:9443", undefined, {
    homeFolder: tempFolder(),
    workingFolder: tempFolder(),
  });
  expect(here.code).toBe(2);
  expect(here.targets).toEqual([]);
  expect(here.err.split(":")[0]).toBe("NO_LOGIN");
  expect(here.err).toContain("vigocli login https://127.0.0.1:9443 --pin");
  // Beside a server of this host: its key and token are not those of a second one.
  const { folder } = await serverFolder();
  const second = await run(`spanner status --server https://127.0.0.1:9444 --config ${folder}/server.yaml`, undefined, {
    homeFolder: tempFolder(),
  });
  expect(second.code).toBe(2);
  expect(second.targets).toEqual([]);
  expect(second.err.split(":")[0]).toBe("NO_LOGIN");
  for (const url of ["http://far.test", "https://far.test/path", "https://u:p@far.test", "https://"]) {
    expect((await run(`spanner status --server ${url}`)).err).toContain("BAD_USAGE");
  }
});

const identity: Answers = (verb) =>
  verb === "identity"
    ? json({ type: "identity", key: east, name: "east-1", patterns: [], tlsPin: "" })
    : statusAnswer();

test("CL-6 login asks once, keeps trust and token with mode 0600, and --server takes them", async () => {
  const home = tempFolder();
  writeFileSync(join(home, "token"), " t0ken\n");
  const host = { homeFolder: home, workingFolder: home };
  const pin = "AB:".repeat(31) + "AB";
  const login = await run(`login far.test:8443 --pin ${pin} --token-file token`, identity, host);
  expect(login.code).toBe(0);
  const wanted = { server: "https://far.test:8443", trust: { pin: "ab".repeat(32) }, token: "t0ken" };
  expect(login.targets).toEqual([wanted]);
  expect(login.out + login.err).not.toContain("t0ken");
  expect(statSync(join(home, ".config/vigo/logins/far.test:8443.json")).mode & 0o777).toBe(0o600);
  writeFileSync(join(home, "ca.pem"), "-----BEGIN CERTIFICATE-----");
  await run("login https://b.test:1 --ca-file ca.pem --token-file token", identity, host);
  const status = await run("spanner status --server https://far.test:8443/", identity, host);
  expect(status.targets).toEqual([wanted]);
  const other = await run("spanner status --server https://b.test:1", identity, host);
  expect(other.targets).toMatchObject([{ trust: { caPem: "-----BEGIN CERTIFICATE-----" } }]);
  // A file for each: of logins made at one moment none writes over another.
  expect(readdirSync(join(home, ".config/vigo/logins"))).toEqual(["b.test:1.json", "far.test:8443.json"]);
});

test("CL-6 T50 a login that fails, or is a dry run, keeps nothing, and a file others can read is refused", async () => {
  const home = tempFolder();
  writeFileSync(join(home, "token"), "t0ken");
  const host = { homeFolder: home, workingFolder: home };
  const line = `login https://far.test:8443 --pin ${"ab".repeat(32)} --token-file token`;
  const refusal = { code: "PIN_MISMATCH", message: "Another key." } as const;
  const failed = await run(line, () => Promise.reject(new ClientRefused(refusal)), host);
  expect(failed.code).toBe(4);
  expect((await run("spanner status --server https://far.test:8443", identity, host)).err).toContain("NO_LOGIN");
  await run(line, identity, host);
  execFileSync("chmod", ["644", join(home, ".config/vigo/logins/far.test:8443.json")]);
  const { code, err } = await run("spanner status --server https://far.test:8443", identity, host);
  expect(code).toBe(4);
  expect(err).toContain("SECRET_MODE");
  const tried = tempFolder();
  writeFileSync(join(tried, "token"), "t0ken");
  const dry = await run(`${line} --dry-run`, identity, { homeFolder: tried, workingFolder: tried });
  expect(dry.code).toBe(0);
  expect(dry.targets.length).toBe(1);
  expect(existsSync(join(tried, ".config"))).toBe(false);
});

test("the fingerprint is this machine's, and makes the TLS CA when there is none", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "server.yaml"), "server: {data_dir: data, hostname: east-1.example.com}\n");
  const host = { workingFolder: folder, nowMs: () => Date.now() };
  const first = await run("license fingerprint", undefined, host);
  expect({ code: first.code, targets: first.targets }).toEqual({ code: 0, targets: [] });
  const caPem = readFileSync(join(folder, "data/tls/ca"), "utf8");
  expect(first.out).toBe(`${machineFingerprint(gatherFingerprint({ caPem }))}\n`);
  expect(pinOf(caPem)).toHaveLength(64);
  expect((await run("license fingerprint", undefined, host)).out).toBe(first.out);
});

test("a good license is installed and in force; one that is not good here is refused and not kept", async () => {
  const { folder } = await serverFolder();
  const host = { workingFolder: folder, nowMs: () => Date.UTC(2026, 2, 2) };
  const caPem = readFileSync(join(folder, "data/tls/ca"), "utf8");
  const machine = machineFingerprint(gatherFingerprint({ caPem }));
  writeFileSync(join(folder, "good.lic"), signedFile({ machine }));
  writeFileSync(join(folder, "other.lic"), signedFile({ id: "other" }));
  const early = await run("license install good.lic", undefined, host);
  expect({ code: early.code, err: early.err }).toEqual({
    code: 4,
    err: expect.stringContaining("add --authority authority.pub") as unknown,
  });
  mkdirSync(join(folder, "data/license"));
  writeFileSync(join(folder, "data/license/authority.pub"), authorityText(authorityKey.publicKey));
  const other = await run("license install other.lic", undefined, host);
  expect(other.code).toBe(4);
  expect(other.err).toContain("another machine");
  expect((await run("license install good.lic --dry-run", undefined, host)).code).toBe(0);
  expect((await run("license status -o json", undefined, host)).out).toContain('"licences": []');
  expect((await run("license install good.lic", undefined, host)).code).toBe(0);
  const { code, out } = await run("license status", undefined, host);
  expect(code).toBe(0);
  expect(out).toMatch(/lic-1\.lic +lic-1 +commercial +5000 +2027-03-01T12:00:00Z +in force +all checks passed/u);
  expect((await run("license install absent.lic", undefined, host)).err).toContain("FILE_MISSING");
});

test("before the first start, without a data directory, status says what a server would begin on", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "server.yaml"), "server: {data_dir: data, hostname: east-1.example.com}\n");
  const { code, out, err } = await run("license status", undefined, { workingFolder: folder });
  expect({ code, err }).toEqual({ code: 0, err: "" });
  expect(out).toContain("built in: free, 100 nodes");
});

test("without a sufficient license status in spanner mode ends with 4", async () => {
  const { folder } = await serverFolder();
  const yaml = "server: {data_dir: data, hostname: east-1.example.com}\nspanner: {mode: spanner, spanner_id: prod}\n";
  writeFileSync(join(folder, "server.yaml"), yaml);
  const { code, err, out } = await run("license status", undefined, { workingFolder: folder });
  expect(code).toBe(4);
  expect(err).toContain("LICENSE_REFUSED");
  expect(out).toContain("in force:");
});

test("config validate shows every problem with its line and ends with 2, a good file with 0", async () => {
  const folder = tempFolder();
  writeFileSync(join(folder, "bad.yaml"), "server: {data_dirr: x}\nspanner: {mode: both}\n");
  const bad = await run("config validate bad.yaml", undefined, { workingFolder: folder });
  expect({ code: bad.code, out: bad.out }).toEqual({ code: 2, out: "" });
  expect(bad.err).toContain("bad.yaml:1:");
  expect(bad.err).toContain("bad.yaml:2:");
  expect(bad.err).toContain("Did you mean data_dir?");
  const shown = await run("config validate bad.yaml -o json", undefined, { workingFolder: folder });
  expect(JSON.parse(shown.out)).toMatchObject({ file: "bad.yaml", valid: false, problems: [{ line: 1 }, { line: 2 }] });
  expect(JSON.parse(shown.err)).toMatchObject({ error: { code: "CONFIG_INVALID" } });
  writeFileSync(join(folder, "server.yaml"), "server: {hostname: east-1.example.com}\n");
  const good = await run("config validate", undefined, { workingFolder: folder });
  expect({ code: good.code, err: good.err }).toEqual({ code: 0, err: "" });
});

test("config validate --strict fails on a warning", async () => {
  const workingFolder = tempFolder();
  mkdirSync(join(workingFolder, "variables"));
  writeFileSync(join(workingFolder, "envoys.vgo"), '- {match: "*"}');
  writeFileSync(join(workingFolder, "variables/all.vgo"), "prot: 1");
  const err: unknown = expect.stringContaining("variables/all.vgo:1:");
  expect(await run("config validate .", undefined, { workingFolder })).toMatchObject({ code: 0, err });
  expect(await run("config validate . --strict", undefined, { workingFolder })).toMatchObject({ code: 2, err });
});

test("config validate says that spanner mode needs a license, and fails where a restart would stop a server", async () => {
  const workingFolder = tempFolder();
  const spanner = "spanner: {mode: spanner, spanner_id: trial, name: east}";
  writeFileSync(join(workingFolder, "server.yaml"), `server: {data_dir: ., hostname: east.example.com}\n${spanner}\n`);
  const validate = () => run("config validate server.yaml", undefined, { workingFolder });
  const says: unknown = expect.stringMatching(/server.yaml:2:\d+ .*will not start.*license/u);
  expect(await validate()).toMatchObject({ code: 0, err: says });
  const lock = lockDataDir(workingFolder);
  expect(await validate()).toMatchObject({ code: 2, err: says });
  lock.release();
  const backup = lockStopped(workingFolder, "again");
  expect(await validate()).toMatchObject({ code: 0, err: says });
  backup.release();
});

// A dry run names the process that would get the signal, which here is that of the test.
test("license update does not take a backup or a restore for the server", async () => {
  const { folder } = await serverFolder();
  const backup = lockStopped(join(folder, "data"), "again");
  const { err } = await run("license update --dry-run", undefined, { workingFolder: folder });
  backup.release();
  expect(err).toMatch(/^NO_LOCAL_SERVER/u);
});

test("license update signals nobody if the server has stopped while its question was open", async () => {
  const { folder } = await serverFolder();
  const dataDir = join(folder, "data");
  const script = `const { lockDataDir } = await import(${JSON.stringify(lockfileUrl)});
    lockDataDir(${JSON.stringify(dataDir)});
    process.stdout.write("locked");
    process.stdin.resume();`;
  const server = spawn(process.execPath, scriptArguments(script));
  onTestFinished(() => void server.kill("SIGKILL"));
  await once(server.stdout, "data");
  const before = readdirSync(dataDir);
  const confirm = async (): Promise<boolean> => {
    server.stdin.end();
    await once(server, "exit");
    return true;
  };
  const host = { workingFolder: folder, canConfirm: true, confirm };
  expect((await run("license update --trust-clock", undefined, host)).err).toMatch(/^NO_LOCAL_SERVER/mu);
  expect(readdirSync(dataDir)).toEqual(before);
});

type Versions = Extract<AdminAnswer, { type: "policy-history" }>["versions"];

/** A server that sends its findings with its status. */
function doctored(status: Parameters<typeof statusAnswer>[0] = {}, versions: Versions = [], nowMs = clockMs): Answers {
  const report = statusReport(status);
  const findings = runChecks(report, { versions, time: { nowMs, clockMs } });
  return () => ({ answer: "status", status: { ...report, findings } });
}

const clockMs = Date.UTC(2026, 5, 1);

test("doctor says when the server judges by a later time than its clock's, and what to do", async () => {
  const { folder } = await serverFolder();
  const late = await run("doctor", doctored({}, [], Date.UTC(2028, 5, 1)), { workingFolder: folder });
  expect(late.out).toMatch(
    /^time +warning +the server takes the time to be 2028-06-01T00:00:00Z, .* 2026-06-01.* --trust-clock$/mu,
  );
  expect((await run("doctor", doctored(), { workingFolder: folder })).out).not.toMatch(/^time/mu);
});

test("doctor looks at everything and passes when all is well", async () => {
  const { folder } = await serverFolder();
  const { code, out } = await run("doctor", doctored(), { workingFolder: folder });
  expect(code).toBe(0);
  for (const check of [
    "config",
    "file modes",
    "certificate",
    "license",
    "server",
    "disk",
    "policy",
    "phase",
    "multicast",
    "clock of west-1",
  ]) {
    expect(out).toMatch(new RegExp(`^${check} +ok`, "mu"));
  }
  expect(out).toMatch(/^peer west-1 +ok/mu);
});

test("doctor finds a damaged file of tokens before the next start does", async () => {
  const { folder } = await serverFolder();
  writeFileSync(join(folder, "data/secrets/tokens.json"), "{", { mode: 0o600 });
  expect((await run("doctor", doctored(), { workingFolder: folder })).out).toMatch(/^tokens +failed +AUTH_TOKENS_C/mu);
});

test("doctor names what fails and what to do: modes, peers, clocks, a server that is down", async () => {
  const { folder } = await serverFolder();
  execFileSync("chmod", ["644", join(folder, "data/secrets/admin.token")]);
  const host: Partial<CliHost> = { workingFolder: folder, dial: async () => ({ failure: "refused" }) };
  const bolts = [boltReport({ skewMs: -60_000 })];
  const sick = await run("doctor", doctored({ bolts, multicastWorks: false }), host);
  expect(sick.code).toBe(1);
  expect(sick.out).toMatch(/^file modes +failed .*chmod 0600/mu);
  expect(sick.out).toMatch(/^peer west-1 +failed .*repoint west-1/mu);
  expect(sick.out).toMatch(/^clock of west-1 +warning +is 60 s behind/mu);
  expect(sick.err).toContain("checks failed: file modes, peer west-1.");
  const refusal = { code: "UNREACHABLE", message: "It is down." } as const;
  const down = await run("doctor", () => Promise.reject(new ClientRefused(refusal)), host);
  expect(down.out).toMatch(/^port 9443 +failed +nothing listens on this port +start vigosrv/mu);
});

test("doctor tries each address of a peer, and warns of a server that has a short name", async () => {
  const { folder } = await serverFolder();
  const addresses = { grpc: ["west-1.example.com:1530", "west-1:1530"], api: [] };
  const own = boltReport({ name: "east-1", marks: ["this bolt"], addresses: { grpc: ["east-1:1530"], api: [] } });
  const dial: CliHost["dial"] = async (all) => ({ open: all.at(-1) ?? "" });
  const { out } = await run("doctor", doctored({ bolts: [own, boltReport({ addresses })] }), {
    workingFolder: folder,
    dial,
  });
  expect(out).toMatch(/^peer west-1 +ok +west-1:1530 is open/mu);
  expect(out).toMatch(/^hostname +warning +this server advertises the short name east-1,/mu);
});

test("doctor fails on a disk that takes no writes, and says what to look at", async () => {
  const { folder } = await serverFolder();
  const host = { workingFolder: folder };
  const full = await run("doctor", doctored({ storeFailed: "full" }), host);
  expect(full.code).toBe(1);
  expect(full.out).toMatch(
    /^disk +failed +is full: .* +free .*MiB \(check with df -h DATA_DIR\)[.] The server then resumes automatically$/mu,
  );
  for (const [failure, advice] of [
    ["read-only", "findmnt -T "],
    ["fsync", "dmesg"],
    ["stopped", "log of vigosrv"],
  ] as const) {
    const { out, err } = await run("doctor", doctored({ storeFailed: failure }), host);
    expect(out).toMatch(new RegExp(`^disk +failed .*${advice}.*[.] The server then resumes automatically$`, "mu"));
    expect(err).toContain("checks failed: disk.");
  }
});

test("PO-17 doctor names a version that no bolt may serve, why, and what agents get instead", async () => {
  const { folder } = await serverFolder();
  const version = { row: null, author: null, authorName: null, tree: "ab".repeat(32), comment: "", wallMs: 0 };
  const live = { ...version, version: 6, isLive: true, isHeld: true, refusedFor: null };
  const refused = { ...live, version: 7, isLive: false, refusedFor: "a text of the crate web is too long" };
  const { code, out, err } = await run("doctor", doctored({}, [live, refused]), { workingFolder: folder });
  expect(out).toMatch(
    /^policy +failed +no bolt may serve version 7, so agents get version 6: a text .* config publish$/mu,
  );
  expect({ code, err }).toEqual({ code: 1, err: expect.stringContaining("checks failed: policy.") as unknown });
  const policy = { version: 8, row: null, tree: version.tree };
  const mended = await run("doctor", doctored({ policy }, [refused, { ...live, version: 8 }]), {
    workingFolder: folder,
  });
  expect(mended.out).toMatch(/^policy +ok +version 8 is live +-$/mu);
  const none = await run("doctor", doctored({}, [{ ...live, isLive: false }]), { workingFolder: folder });
  expect(none.out).toContain("none of the published versions is live");
});

test("every command and group has help with an example that names it", async () => {
  for (const { path, command } of commandsOf()) {
    const { code, out } = await run(`${path} --help`);
    expect(code).toBe(0);
    expect(out, path).toMatch(new RegExp(`Example[^]*\\n {2}.*vigocli ${path}`, "u"));
    // Groups name their commands; what every command takes stands with the commands and at the top.
    expect(out.includes("--no-headers"), path).toBe(path === "" || command.commands.length === 0);
  }
});

test("a group without its command shows its help and ends with 2", async () => {
  const { code, err } = await run("spanner bolt");
  expect(code).toBe(2);
  expect(err).toContain("invite");
});

test("completion knows every command and every option, global ones anywhere", async () => {
  const [program, ...commands] = commandsOf();
  for (const { path, command } of commands) {
    const known = path === "" ? completion : completion.commands.get(path);
    for (const { long } of [...command.options, ...(program?.command.options ?? [])]) {
      expect([path, [...(known?.options.keys() ?? [])]]).toEqual([path, expect.arrayContaining([long?.slice(2)])]);
    }
  }
  expect((await run("completion tcsh")).code).toBe(2);
});
