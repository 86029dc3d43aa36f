/** The thefts of docs/incidents/stolen.md and stolen-server.md, one after the other, against three real servers. */
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { openIdentity } from "../../src/adapters/crypto/identity.ts";
import { openMasterKey } from "../../src/adapters/os/secrets.ts";
import { signerOf } from "../../src/core/driver/keys.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { envoyIdOf } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { signAssignment, signReceipt } from "../../src/core/wire/statements.ts";
import { StateDir } from "../../src/programs/agent/state-dir.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { issueLicense, makeAuthority } from "../../src/adapters/license/license-work.ts";
import { Agents } from "../../transports/grpc/agents.ts";
import { GrpcPort } from "../../transports/grpc/port.ts";
import { same } from "../support/agent-port.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { newSigner, signatures } from "../support/peer-ends.ts";
import { cli, vigocli } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet, sharedFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet;
const server = sharedFleet({ names: ["east", "west", "rogue"], multicast: "off" }, async (order) => {
  fleet = await TrialFleet.prepare(order);
  return fleet;
});
const file = (name: string): string => join(server("east").folder, "..", name);
const machine = (name: string, folder = name): TrialAgent => new TrialAgent(`${name}.example.com`, file(folder));
const stateOf = ({ state }: TrialAgent): StateDir => new StateDir(state, () => undefined);

/** The output of a command that has to succeed. */
async function type(line: string, at = "east"): Promise<string> {
  const { code, out, err } = await cli(server(at), line.split(" "));
  expect(code, `${line}: ${err}`).toBe(0);
  return out;
}

async function refusal(line: string, at = "east"): Promise<string> {
  return (await cli(server(at), line.split(" "))).err;
}

async function joinAs(name: string): Promise<void> {
  expectAnswer(await server(name).ask("join", { code: (await type("spanner bolt invite")).trim() }), "joined");
  await expect.poll(() => type(`spanner bolt show ${name}`)).toMatch(/^status: +online/mu);
}

/** What keeps its bolt from serving it; null when nothing does. */
async function troubleOf(agent: TrialAgent): Promise<string | null> {
  const { err } = await agent.vigo("run", "--once");
  return agent.status().contact?.trouble === null ? null : err;
}

test("an invite lets one server in, until that is removed", async () => {
  await fleet.start();
  await type(`spanner init --recovery-out ${file("old.key")}`);
  const stacks = join(server("east").dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- {match: "*", crates: [all]}\n');
  writeFileSync(join(stacks, "configcrates/all.vgo"), "resources: [{file: /password, content: hunter2}]\n");
  await type("config publish --yes");
  const code = (await type("spanner bolt invite")).trim();
  await type(`spanner bolt join --code ${code}`, "rogue");
  expect(await refusal(`spanner bolt join --code ${code}`, "west")).toContain("TOKEN_SPENT");
  expect(await type("spanner invite list")).toContain("spent");
  const token = await tokenOf(server("rogue"), "*");
  await type("spanner bolt remove rogue --yes");
  await server("rogue").end("SIGKILL");
  expect(await type("spanner bolt list -o name")).toBe("east\n");
  await expect(machine("spy.east").enrollHere(token, 3_000)).rejects.toThrow(/VOUCHER_REFUSED|NO_ANSWER/u);
  await joinAs("west");
});

test("the admin token leaves a trace, and ends without a stop", async () => {
  const thief = server("east").client();
  const { invite } = expectAnswer(await thief.ask("invite", {}), "invited");
  expect(await type("audit log -o wide")).toMatch(/admin .*invite/u);
  await type("auth token rotate admin --yes");
  expect(await thief.ask("status", {})).toMatchObject({ refusal: { code: "UNAUTHORISED" } });
  expect(await type("spanner invite list --filter state=open -o name")).toBe(`${invite?.id}\n`);
  await type(`spanner invite revoke ${invite?.id} --yes`);
});

test("an enrollment token gives free hostnames that it matches; those that came by it are found", async () => {
  const token = await tokenOf(server("east"), "web*", 5);
  for (const name of ["web.west", "web9.east"]) await machine(name).enrollHere(token, waitTimeoutMs);
  await machine("db.east").enrollHere(await tokenOf(server("east"), "db*"), waitTimeoutMs);
  await expect(machine("web.west", "twin").enrollHere(token, waitTimeoutMs)).rejects.toThrow("IDENTITY_CONFLICT");
  await expect(machine("vault.east").enrollHere(token, waitTimeoutMs)).rejects.toThrow("VOUCHER_REFUSED");
  await type(`envoys token revoke ${token} --yes`);
  await expect(machine("web8.east").enrollHere(token, waitTimeoutMs)).rejects.toThrow("VOUCHER_REFUSED");
  expect(await type(`envoys token uses ${token} -o name`)).toBe("web.west.example.com\nweb9.east.example.com\n");
  await type("envoys remove web9.east.example.com --yes");
  expect(await type(`envoys token uses ${token} -o name`, "west")).toBe("web.west.example.com\n");
});

test("an agent's key gives the policy of its machine, shows as a duplicate, and is replaced", async () => {
  const own = machine("db.east");
  const thief = machine("db.east", "copy");
  cpSync(own.state, thief.state, { recursive: true });
  for (const agent of [own, thief]) agent.start();
  await expect.poll(() => existsSync(join(thief.root, "password"))).toBe(true);
  await expect.poll(() => type("envoys list"), { interval: 500 }).toContain("duplicate");
  await own.end();
  await type(`envoys remove ${own.hostname} --yes`);
  expect(await own.enroll(await tokenOf(server("east"), own.hostname), "--new-key")).toMatchObject({ code: 0 });
  await thief.waitForLog("ENVOY_REMOVED");
  expect(await troubleOf(own)).toBeNull();
});

test("KE-2 T61 the TLS key commands no agent", async () => {
  const west = server("west");
  const agent = machine("web.west");
  expect(await troubleOf(agent)).toBeNull();
  await expect.poll(() => type("envoys list --source local")).toContain(agent.hostname);
  await west.end();
  const read = (name: string): string => readFileSync(join(west.dataDir, "tls", name), "utf8");
  const port = await GrpcPort.open("127.0.0.1", west.grpcPort, { certChain: read("cert"), key: read("key") });
  const impostor = new Agents(port, {
    self: newSigner(),
    acceptsKey: () => true,
    onRequest: (_, __, answer) => answer(same(), "same"),
  });
  await troubleOf(agent);
  impostor.close();
  await port.close();
  expect(agent.status().contact?.trouble).toContain("BOLT_UNPROVEN");
  for (const name of ["key", "cert"]) rmSync(join(west.dataDir, "tls", name));
  await fleet.start("west");
  expect(await troubleOf(agent)).toBeNull();
});

test("T62 the recovery key removes bolts until it is replaced", async () => {
  const old = `--recovery-key-file ${file("old.key")}`;
  await type(`spanner bolt remove rogue ${old} --yes`);
  await expect.poll(() => server("west").log()).toContain("recovery-used");
  expect(await type("events")).toContain("recovery-used");
  const replace = `spanner recovery replace ${old} --recovery-out ${file("new.key")} --yes`;
  expect(await refusal(replace, "west")).toContain("NOT_THE_OLDEST");
  await type(replace);
  await expect.poll(() => type("spanner recovery show", "west")).toContain("void");
  expect(await refusal(`spanner bolt remove east ${old} --yes`, "west")).toContain("KEY_REJECTED");
});

test("KE-4 T11 of a backup nothing opens anything once the bolt is removed and has new keys", async () => {
  const west = server("west");
  const own = machine("web.west");
  const thief = machine("vault.west");
  const stolen = signerOf(signatures, openIdentity(west.dataDir, openMasterKey(west.dataDir).bytes, signatures).key);
  const secrets = (): string[] =>
    ["secrets/admin.token", "tls/key", "tls/ca_key"].map((name) => readFileSync(join(west.dataDir, name), "utf8"));
  const before = secrets();
  // A bolt signs its fallback list when an agent first needs it, so the list may come only with a later check-in.
  const fallbackBolts = async (): Promise<number | undefined> => {
    await troubleOf(own);
    return stateOf(own).loadPlace()?.fallback?.message.endpoints.length;
  };
  await expect.poll(fallbackBolts).toBe(2);
  await west.end();
  const machines = await type("envoys list --source local -o name");
  const removal = await type(`spanner bolt remove west --recovery-key-file ${file("new.key")} --yes`);
  expect(removal).toMatch(/^left behind: +1 machine without/mu);
  await server("east").end("SIGKILL");
  await fleet.start("east");
  expect(await type("envoys list --source fanout -o name")).toBe(machines);
  expect(await type("envoys expected")).toMatch(/^web.west.* bolt removed/mu);
  expect((await cli(server("east"), ["doctor"])).out).toMatch(/^unserved +warning .*web.west/mu);
  const place = required(stateOf(own).loadPlace(), "it is not enrolled");
  mkdirSync(thief.state, { mode: 0o700 });
  const key = stateOf(thief).openKey(signatures);
  const made = { ...place.assignment.message, envoy: envoyIdOf(key.publicKey), hostname: thief.hostname as Hostname };
  const assignment = signAssignment(made, stolen);
  const receipt = signReceipt(made, signerOf(signatures, key));
  stateOf(thief).savePlace({ ...place, assignment, receipt });
  expect(await troubleOf(thief)).toContain("ENVOY_UNCONFIRMED");
  expect(existsSync(join(thief.root, "password"))).toBe(false);
  expect(await troubleOf(own)).toBe(null);
  expect((await cli(server("east"), ["doctor"])).out).toMatch(/^unconfirmed +warning .*vault/mu);
  expect(await type("envoys expected")).toMatch(/vault.west.example.com .*unconfirmed/u);
  expect(await type("envoys list --bolt east -o name")).toBe(machines);
  expect(await vigocli(west, ["spanner", "identity", "--new", "--stolen", "--yes"])).toMatchObject({ code: 0 });
  expect(secrets().filter((secret) => before.includes(secret))).toEqual([]);
});

test("the authority's key makes licenses until servers have another authority", async () => {
  const tools = { signatures, nowMs: Date.now() };
  const fingerprint = (await type("license fingerprint -o name", "west")).trim();
  const install = (authority: string): string => {
    const terms = { customer: "trial", tier: "commercial", nodes: "500", expires: "90d", fingerprint };
    writeFileSync(file("made.lic"), issueLicense({ authority: file(authority), ...terms }, tools).license.file);
    return `license install ${file("made.lic")}`;
  };
  await type(install("authority.key"), "west");
  writeFileSync(join(server("west").dataDir, "license", "authority.pub"), makeAuthority(file("second.key"), tools));
  expect(await refusal(install("authority.key"), "west")).toMatch(/^LICENSE_/u);
  await type(install("second.key"), "west");
  await fleet.start("west");
  await joinAs("west");
});

test("a cut of the founder that would leave nobody is refused, and names the cut that keeps this server", async () => {
  const { genesis } = JSON.parse(await type("spanner recovery show -o json", "west")) as { genesis: string };
  await server("east").end("SIGKILL");
  const remove = `spanner bolt remove east --recovery-key-file ${file("new.key")} --yes --cut`;
  const said = await refusal(`${remove} ${genesis}`, "west");
  expect(said).toContain("CUT_INVALID");
  expect(said).not.toContain("replacement of the recovery key");
  await type(`${remove} ${/\(this server\): to keep this bolt, use --cut (\w+)/u.exec(said)?.[1]}`, "west");
  expect(await type("spanner bolt list -o name", "west")).toBe("west\n");
});
