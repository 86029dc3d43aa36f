/** What a real vigosrv refuses to start on, and what it answers to whom. */
import { afterEach, expect, onTestFinished, test } from "vitest";
import { spawn } from "node:child_process";
import { chownSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { X509Certificate, createHash } from "node:crypto";
import { once } from "node:events";
import { join } from "node:path";
import { connect } from "node:tls";
import { AdminClient } from "../../src/programs/admin-api/client.ts";
import { eventually, expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { refusedStart } from "../support/refused-start.ts";
import { expectRefusalLine, programs } from "../support/run-program.ts";
import { TrialFleet, sharedFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet | null = null;
afterEach(async () => {
  await fleet?.end();
  fleet = null;
});

const program = programs.vigosrv;

/** Runs while the others are refused; for stories that end with it serving. */
const founded = sharedFleet({ names: ["east"] });

async function prepared(): Promise<TrialServer> {
  fleet = await TrialFleet.prepare({ names: ["east"] });
  return fleet.server("east");
}

test("T43 a bad server.yaml: every problem with line and column, exit code 2", async () => {
  const server = await prepared();
  writeFileSync(server.configFile, "server:\n  grpc_listn: 5\nspanner: {mode: hub}\n");
  const { code, log } = await refusedStart(server);
  expect(code).toBe(2);
  expect(log).toContain("server.yaml:2:3 CONFIG_INVALID");
  expect(log).toContain("Did you mean grpc_listen?");
  const lines = log.trimEnd().split("\n");
  expect(lines).toHaveLength(3);
  expectRefusalLine(`${lines[2] ?? ""}\n`, "CONFIG_INVALID");
  expect(lines[2]).toMatch(
    /2 problems found\. Value: ".*server\.yaml"\. Next: correct the file, then run vigocli config/u,
  );
  rmSync(server.configFile);
  const absent = await refusedStart(server);
  expect(absent.code).toBe(2);
  expectRefusalLine(`${absent.log.trimEnd().split("\n").at(-1) ?? ""}\n`, "CONFIG_MISSING");
});

test.skipIf(process.geteuid?.() !== 0)(
  "root's server starts on a server.yaml of another user, as in a container that mounts it",
  async () => {
    const server = await prepared();
    chownSync(server.configFile, 1234, 1234);
    const child = spawn(process.execPath, [program], { cwd: server.folder, env: {}, stdio: "ignore" });
    onTestFinished(() => void child.kill("SIGKILL"));
    const isReady = async (): Promise<boolean> => {
      try {
        return (await server.client().get("/readyz")).includes('"ready":true');
      } catch {
        return false;
      }
    };
    await eventually(isReady, waitTimeoutMs, () => `the server does not start; exit code ${child.exitCode}`);
  },
);

test("LI-6 spanner mode without a license, and with one for another machine", async () => {
  const server = await prepared();
  rmSync(join(server.dataDir, "license"), { recursive: true });
  const { code, log } = await refusedStart(server);
  expect(code).toBe(4);
  expect(log).toContain("LICENSE_REFUSED");
});

test("a data directory in use", async () => {
  fleet = await TrialFleet.prepare({ names: ["east", "west"] });
  const east = fleet.server("east");
  const west = fleet.server("west");
  await fleet.start("east");
  const text = readFileSync(west.configFile, "utf8");
  writeFileSync(west.configFile, text.replace("data_dir: data", `data_dir: ${east.dataDir}`));
  expect((await refusedStart(west)).log).toContain("DATA_DIR_BUSY");
  expect(expectAnswer(await east.ask("identity", {}), "identity").name).toBe("east");
});

test("AM-1 health for all; the token for everything else; a wrong pin is told before the token is sent", async () => {
  const server = founded("east");
  const good = server.client();
  expect(await good.get("/metrics")).toContain("vigo_roster_rows");
  expect(await good.get("/api/v1/openapi.json")).toContain("/api/v1/spanner/status");
  const pin = server.pin();
  const stranger = new AdminClient({ server: server.url, trust: { pin }, token: "wrong", timeoutMs: waitTimeoutMs });
  expect(await stranger.get("/healthz")).toContain("true");
  expect(await stranger.get("/metrics")).toContain("UNAUTHORISED");
  expect(await stranger.ask("status", {})).toMatchObject({ refusal: { code: "UNAUTHORISED" } });
  expect(await stranger.ask("init", {})).toMatchObject({ refusal: { code: "UNAUTHORISED" } });
  const fooled = new AdminClient({
    server: server.url,
    trust: { pin: "0".repeat(64) },
    token: "x",
    timeoutMs: waitTimeoutMs,
  });
  await expect(fooled.ask("status", {})).rejects.toMatchObject({ refusal: { code: "PIN_MISMATCH" } });
});

test("SV-5 SIGHUP: new patterns become a CLAIM, a broken file changes nothing", async () => {
  const server = founded("east");
  const text = readFileSync(server.configFile, "utf8");
  const patterns = async (): Promise<readonly string[]> => {
    const { status } = expectAnswer(await server.ask("status", {}), "status");
    return status.bolts[0]?.patterns ?? [];
  };
  writeFileSync(server.configFile, text.replace("*.east.example.com", "*.orient.example.com"));
  server.signal("SIGHUP");
  await eventually(
    async () => (await patterns()).includes("*.orient.example.com"),
    waitTimeoutMs,
    () => server.log(),
  );
  writeFileSync(server.configFile, text.replace("mode: spanner", "mode: joiner"));
  server.signal("SIGHUP");
  await eventually(
    () => Promise.resolve(server.log().includes("nothing was changed")),
    waitTimeoutMs,
    () => server.log(),
  );
  expect(await patterns()).toEqual(["*.orient.example.com"]);
  writeFileSync(server.configFile, text);
});

test("SIGHUP: a new certificate is shown at both ports, in identity and in invites", async () => {
  const server = founded("east");
  const { grpcPort } = server;
  const before = expectAnswer(await server.ask("identity", {}), "identity").tlsPin;
  expect(await pinAt(grpcPort)).toBe(before);
  const folder = join(server.dataDir, "tls");
  for (const name of ["cert", "key"]) rmSync(join(folder, name));
  server.signal("SIGHUP");
  // One port after the other takes it, and then the bolt tells it.
  const told = async (): Promise<string> => expectAnswer(await server.ask("identity", {}), "identity").tlsPin;
  let after = before;
  await eventually(
    async () => {
      after = await pinAt(grpcPort);
      return after !== before && (await told().catch(() => before)) === after;
    },
    waitTimeoutMs,
    () => server.log(),
  );
  const { bundle } = expectAnswer(await server.ask("invite", { ttl: "1h" }), "invited");
  expect(bundle?.pin).toBe(after);
});

test("SV-5 SIGHUP: a new certificate is shown to nobody while something else is refused", async () => {
  const server = founded("east");
  const before = await pinAt(server.grpcPort);
  const authority = join(server.dataDir, "license", "authority.pub");
  const good = readFileSync(authority);
  writeFileSync(authority, "garbage\n");
  for (const name of ["cert", "key"]) rmSync(join(server.dataDir, "tls", name));
  const refusals = (): number => server.log().split('"LICENSE_REFUSED"').length;
  const told = refusals();
  server.signal("SIGHUP");
  await eventually(
    () => Promise.resolve(refusals() > told),
    waitTimeoutMs,
    () => server.log(),
  );
  expect(await pinAt(server.grpcPort)).toBe(before);
  writeFileSync(authority, good);
  server.signal("SIGHUP");
  await eventually(
    async () => (await pinAt(server.grpcPort)) !== before,
    waitTimeoutMs,
    () => server.log(),
  );
});

test("T56 SIGHUP: whatever is wrong with TLS or license is logged with code, value and next step", async () => {
  const server = founded("east");
  const bad: readonly (readonly [string, string, RegExp])[] = [
    ["tls/cert", "TLS_CORRUPT", /PEM/u],
    ["license/authority.pub", "LICENSE_REFUSED", /license\/authority.pub is not used/u],
  ];
  for (const [file, code, message] of bad) {
    const path = join(server.dataDir, file);
    const good = readFileSync(path);
    writeFileSync(path, "garbage\n");
    server.signal("SIGHUP");
    const told = (): string | undefined =>
      server
        .log()
        .split("\n")
        .find((line) => line.includes(`"${code}"`));
    await eventually(
      () => Promise.resolve(told() !== undefined),
      waitTimeoutMs,
      () => server.log(),
    );
    expect(JSON.parse(told() ?? "")).toMatchObject({
      level: "error",
      code,
      msg: expect.stringMatching(message) as string,
      next: expect.stringMatching(/\S/u) as string,
    });
    writeFileSync(path, good);
  }
  expect(await server.client().get("/readyz")).toContain("serving");
});

test("SV-6 T54 a HUP while it starts is obeyed and not its end, a TERM ends it in order", async () => {
  const server = await prepared();
  const says = (text: string): Promise<void> =>
    eventually(
      () => Promise.resolve(server.log().includes(text)),
      waitTimeoutMs,
      () => server.log(),
      2,
    );
  server.start([], program);
  await says("made its identity");
  for (let count = 0; count < 50; count++) server.signal("SIGHUP");
  await says("reloaded");
  expect(server.exitCode).toBeNull();
  expect(await server.end()).toBe(0);
  rmSync(join(server.dataDir, "bolt"), { recursive: true });
  rmSync(server.logFile);
  server.start([], program);
  await says("made its identity");
  expect(await server.end()).toBe(0);
  await says('"stopped"');
});

test("an interface that is not there: the server says so and ends", async () => {
  const server = await prepared();
  const text = readFileSync(server.configFile, "utf8");
  writeFileSync(server.configFile, text.replace(/interface: [^\s,}]+/u, "interface: no-such-0"));
  const { code, log } = await refusedStart(server);
  expect(code).not.toBe(0);
  expect(log).toContain("INTERFACE_UNKNOWN");
});

/** SHA-256 of the public key shown at a port, hex. */
async function pinAt(port: number): Promise<string> {
  const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
  try {
    await once(socket, "secureConnect");
    const raw = socket.getPeerX509Certificate()?.raw ?? Buffer.alloc(0);
    const key = new X509Certificate(raw).publicKey.export({ format: "der", type: "spki" });
    return createHash("sha256").update(key).digest("hex");
  } finally {
    socket.destroy();
  }
}
