/** Two servers, an agent and ssh-keygen, used as docs/reference/authors.md says. */
import { execFileSync, spawn } from "node:child_process";
import { chmodSync, cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { processHost, type CliHost } from "../../src/programs/cli/host.ts";
import { fieldsOf } from "../../src/programs/cli/session.ts";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { json, run } from "../support/cli-world.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { sharedFleet, TrialFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east", "west"], multicast: "off", checkin: "1s" });
const home = (...path: string[]): string => join(server("east").folder, "laptop", ...path);
const stacksOf = (name: string): string => join(server(name).dataDir, "stacks");
let web1: TrialAgent | undefined;
const machine = (): TrialAgent => (web1 ??= new TrialAgent("web1.west.example.com", home("machine")));
const soon = <T>(look: () => T) => expect.poll(look, { timeout: waitTimeoutMs });
const motd = (): string => readFileSync(home("machine", "motd"), "utf8");
/** ssh-keygen gets an empty passphrase from `true`, instead of waiting for one from whoever runs the test. */
const environment = { PATH: process.env["PATH"], USER: "anna", SSH_ASKPASS: "true", SSH_ASKPASS_REQUIRE: "force" };

/** Exit code, stdout and stderr as one text. Questions are answered with yes. */
async function cli(line: string, at: string | TrialServer = "east", changes: Partial<CliHost> = {}): Promise<string> {
  const host = {
    connect: processHost.connect,
    pause: processHost.pause,
    nowMs: Date.now,
    homeFolder: home(),
    workingFolder: home(),
    environment,
  };
  const asking = { canConfirm: !line.includes("--yes"), confirm: () => Promise.resolve(true) };
  const { configFile } = typeof at === "string" ? server(at) : at;
  const { code, out, err } = await run(`${line} --config ${configFile}`, undefined, {
    ...host,
    ...asking,
    ...changes,
  });
  return `${code} ${out}${err}`;
}

function write(folder: string, says: string): void {
  for (const inner of ["configcrates", "files"]) mkdirSync(join(folder, inner), { recursive: true });
  writeFileSync(join(folder, "envoys.vgo"), '- {match: "*", crates: [motd]}\n');
  writeFileSync(join(folder, "configcrates", "motd.vgo"), "resources: [{file: /motd, source: files/motd}]\n");
  writeFileSync(join(folder, "files", "motd"), says);
}

const waitingIn = (text: string): string =>
  /waits for .*vigocli (config publish \d+)/u.exec(text)?.[1] ?? expect.fail(text);
const spread = () => soon(() => cli("config status")).toMatch(/east .* live\nwest .* live\n/u);

const story = [publishAsAdmins, turnAuthorsOn, addAuthors, mergeLists, loseAllKeys, loseDatabase];
const played: Promise<void>[] = [];

/** Each step goes on from the one before and is played once, so a test that runs alone catches up first. */
async function playThrough(last: () => Promise<void>): Promise<void> {
  for (const [at, step] of story.slice(0, story.indexOf(last) + 1).entries()) {
    await (played[at] ??= step());
    await machine().end("SIGKILL");
  }
}

test("PO-25 PO-27 PO-29 two admins publish what they have seen, and not over each other", () =>
  playThrough(publishAsAdmins));

async function publishAsAdmins(): Promise<void> {
  mkdirSync(home(".ssh"), { recursive: true });
  write(stacksOf("east"), "zero");
  const confirm = (): Promise<boolean> => Promise.resolve(write(stacksOf("east"), "one") ?? true);
  expect(await cli("config publish", "east", { confirm })).toMatch(/^6 .*\+ zero.*PLAN_CHANGED/su);
  expect(await cli("config publish")).toMatch(/^0 /u);
  await spread();
  write(stacksOf("west"), "mine");
  expect(await cli("config publish --yes", "west")).toMatch(
    /^6 STACKS_BEHIND: Version 1 was published on server east/u,
  );
  expect(await cli("config pull -o json", "west")).toMatch(/^0 .*files\/motd/su);
  write(stacksOf("west"), "two");
  expect(await cli("config publish", "west")).toMatch(/^0 .*- one.*\+ two/su);
  await spread();
  chmodSync(join(stacksOf("east"), "envoys.vgo"), 0o666);
  expect(await cli("config publish --yes --force")).toMatch(/^4 STACKS_UNSAFE/u);
  expect(await cli("doctor")).toMatch(/stacks +failed/u);
}

test("AU-11 AU-16 AU-19 authors are turned on, and publish, look and go back", () => playThrough(turnAuthorsOn));

async function turnAuthorsOn(): Promise<void> {
  for (const name of [".ssh/id_ed25519", "bob", "new", "ecdsa"])
    execFileSync("ssh-keygen", ["-q", "-t", name === "ecdsa" ? name : "ed25519", "-N", "", "-f", home(name)]);
  expect(await cli("config pull --stacks stacks")).toMatch(/^0 /u);
  expect(await cli("authors init")).toMatch(/^4 KEY_ON_SERVER/u);
  expect(await cli("authors init --key-here --key ecdsa")).toMatch(/^2 .*type ECDSA.*ssh-keygen -t ed25519/u);
  expect(await cli("authors init --key-here --dry-run")).toContain("would publish version 3");
  expect(await cli("authors init --key-here --yes -o json")).toMatch(/^0 .*says the same.*Authors are on/su);
  const agent = machine();
  const [, token = "", pin = ""] =
    /^0 (\S+).*--authors ([\w:]+)/su.exec(await cli(`envoys token create ${agent.hostname}`)) ?? [];
  expect((await agent.enroll(token, "--authors", pin)).code).toBe(0);
  agent.start();
  await soon(motd).toBe("two");
  await soon(() => cli("authors")).toContain("1 check signatures");
  expect(await server("east").ask("config-publish", {})).toMatchObject({ refusal: { code: "AUTHOR_NEEDED" } });
  write(home("stacks"), "three");
  expect(await cli(`config publish --dry-run --on ${agent.hostname}`)).toMatch(/^0 .*1 would change/su);
  expect(await cli("config publish --key bob")).toMatch(/^4 AUTHOR_NEEDED/u);
  const before = await server("east").ask("config-export", {});
  // Only the strict mark makes this command fail, so the mark has to be among what is signed and served.
  const blind = "{command: blind, run: 'true', unless: no-such-program --check}";
  writeFileSync(home("stacks/configcrates/motd.vgo"), `resources: [{file: /motd, source: files/motd}, ${blind}]\n`);
  expect(await cli("config publish")).toMatch(/^0 .*- two.*\+ three/su);
  await soon(motd).toBe("three");
  await soon(() => cli("runs failures -o json")).toContain("no-such-program");
  expect(await cli("config publish")).toContain("already live");
  expect(await cli("config rollback 1 --yes")).toMatch(/^2 .*review it before signing/su);
  expect(await cli("config rollback 3 --yes")).toMatch(/^0 /u);
  await soon(motd).toBe("two");
  expect((await agent.vigo("run", "--dry-run", "--policy", "4")).out).toContain("1 would change");
  const showing = (answer: typeof before): Promise<string> =>
    cli("config publish --stacks stacks", "east", { connect: () => () => Promise.resolve(answer) });
  expect(await showing(before)).toMatch(/^6 POLICY_BEHIND/u);
  expect(await showing(json({ type: "policy-export", version: 0, bytes: null, unseen: null }))).toMatch(
    /^6 AUTHORS_DIFFER/u,
  );
  expect(await cli(`authors trust ${pin}`)).toMatch(/^0 /u);
  expect(await showing(before)).not.toContain("POLICY_BEHIND");
  const verify = /ssh-keygen -Y.*/u.exec(await cli("authors list --out out -o json"))?.[0] ?? "false";
  expect(execFileSync("sh", ["-c", verify], { cwd: home("out") }).toString()).toContain("Good");
}

test("AU-7 AU-15 a second author signs from an ssh-agent, and the spare replaces a lost key", () =>
  playThrough(addAuthors));

async function addAuthors(): Promise<void> {
  const sshAgent = spawn("ssh-agent", ["-D", "-a", home("agent")], { stdio: "ignore" });
  onTestFinished(() => void sshAgent.kill());
  await soon(() => existsSync(home("agent"))).toBe(true);
  const asBob = { environment: { ...environment, SSH_AUTH_SOCK: home("agent") }, homeFolder: home("bobs") };
  execFileSync("ssh-add", ["-q", home("bob")], { env: asBob.environment });
  machine().start();
  for (const line of ["authors add bob bob.pub", "authors off -o json", "config propose"])
    expect(await cli(`${line} --dry-run`)).toContain("would publish version 6");
  expect(await cli("authors need 2")).toMatch(/^2 .*takes 3 authors/u);
  expect(await cli("authors add bob bob.pub")).toMatch(/^0 /u);
  expect(await cli(waitingIn(await cli("authors need 2")), "east", asBob)).toMatch(/^0 .*is published/su);
  expect(await cli("config propose")).toMatch(/^6 .*STACKS_BEHIND: Version 4 was rolled back/su);
  write(home("stacks"), "three, corrected");
  const overtaken = waitingIn(await cli("config propose"));
  write(home("stacks"), "four");
  const proposed = await cli("config publish --wait");
  expect(proposed).toMatch(/^4 .*AUTHOR_NEEDED/su);
  const waiting = waitingIn(proposed);
  expect(await cli(waiting)).toMatch(/^4 .*can be signed by spare, bob/su);
  expect(await cli(waiting, "east", asBob)).toMatch(/^0 .*signed by anna.*says the same.*\+ four/su);
  await soon(motd).toBe("four");
  expect(await cli(overtaken, "east", asBob)).toMatch(/^6 PLAN_CHANGED/u);
  rmSync(home(".ssh"), { recursive: true });
  const removal = "authors remove anna --key vigo-spare-key --key bob --dry-run";
  expect(await cli("authors add anne new.pub --key vigo-spare-key --key bob")).toMatch(/^0 .*is published/su);
  expect(await cli(removal)).not.toContain("freeze");
  const freeze = (await cli("config freeze --reason sale --quiet -o name")).slice(2).trim();
  expect(await cli(removal)).toContain("new machines under a freeze get no policy");
  expect(await cli(`config unfreeze ${freeze}`)).toMatch(/^0 /u);
  for (const change of ["remove anna", "need 1"])
    expect(await cli(`authors ${change} --key vigo-spare-key --key bob`)).toMatch(/^0 .*is published/su);
  await soon(() => machine().status().authors).toMatchObject({ list: { need: 1, names: ["spare", "bob", "anne"] } });
}

test("lists that were changed on both sides of a split are merged", () => playThrough(mergeLists));

async function mergeLists(): Promise<void> {
  const east = server("east");
  const west = server("west");
  cpSync(home(".config"), home("bobs", ".config"), { recursive: true });
  await west.end();
  expect(await cli("authors remove anne --key bob")).toMatch(/^3 .*ORDER_UNCONFIRMED/su);
  await east.end();
  west.start();
  await west.ready();
  expect(await cli("authors need 1 --key bob", "west", { homeFolder: home("bobs") })).toMatch(
    /^3 .*ORDER_UNCONFIRMED/su,
  );
  machine().start();
  await soon(() => machine().status().authors).toMatchObject({ list: { number: 7 } });
  east.start();
  await east.ready();
  await soon(() => cli("authors")).toContain("vigocli authors merge");
  expect(await cli("authors merge --key bob")).toMatch(/^0 /u);
  await soon(() => machine().status().authors).toMatchObject({ list: { number: 8, names: ["spare", "bob"] } });
}

test("AU-17 with all keys lost each bolt and machine is reset; then authors are turned off", () =>
  playThrough(loseAllKeys));

async function loseAllKeys(): Promise<void> {
  const pin =
    /pin: +(\S+)/u.exec(await cli("authors init --anew --yes --key-here --key new --spare bob.pub"))?.[1] ?? "";
  expect(await cli(`authors reset --authors ${pin}`, "west")).toMatch(/^0 /u);
  write(home("stacks"), "five");
  expect(await cli("config publish --key new")).toMatch(/^0 /u);
  await spread();
  expect({ code: (await machine().vigo("run", "--once")).code, motd: motd() }).toEqual({ code: 1, motd: "four" });
  expect((await machine().vigo("authors", "reset", "--authors", pin)).code).toBe(0);
  machine().start();
  await soon(motd).toBe("five");
  expect(await cli("authors off --key new")).toMatch(/^0 /u);
  await spread();
  expect(await cli("config publish --force", "west")).toMatch(/^0 /u);
  await soon(motd).toBe("two");
}

test("a server that has lost its database gets its authors back, and machines go on with theirs", () =>
  playThrough(loseDatabase));

async function loseDatabase(): Promise<void> {
  const east = server("east");
  await spread();
  expect(await cli("authors init --key-here --key new --spare bob.pub")).toMatch(/^0 /u);
  await spread();
  expect((await machine().vigo("run", "--once")).code).toBe(0);
  expect(await cli("authors restore --key new")).toMatch(/^6 AUTHORS_ON/u);
  await Promise.all([east.end(), server("west").end()]);
  for (const name of ["db", "bolt/member.json"]) rmSync(join(east.dataDir, name), { recursive: true });
  writeFileSync(east.configFile, readFileSync(east.configFile, "utf8").replace("*.east", "*.west"));
  east.start();
  await east.ready();
  await east.ask("init", {});
  expect(await cli("config publish")).toMatch(/^6 AUTHORS_DIFFER.*authors restore/u);
  writeFileSync(home("stacks", "rollouts.yaml"), "");
  const planned = await cli("authors restore --dry-run");
  expect(planned).toContain("would publish version 1");
  expect(planned).toContain("rollouts.yaml");
  expect(await cli("authors restore --key new -o json")).toMatch(/^0 .*rollouts\.yaml/su);
  rmSync(home("stacks", "rollouts.yaml"));
  expect((await machine().vigo("enroll", "--again", "--token", await tokenOf(east, "*"))).code).toBe(0);
  expect({ code: (await machine().vigo("run", "--once")).code, motd: motd() }).toEqual({ code: 0, motd: "five" });
  expect(machine().status().authors).toMatchObject({ list: { number: 3 } });
}

test.each(["has", "has not"])("after a cut, an author who %s seen the undone version restores", async (seen) => {
  const fleet = await TrialFleet.founded({ names: ["east", "west"], multicast: "off", checkin: "1s" });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const desk = (...path: string[]): string => join(east.folder, "desk", ...path);
  const by = (who: string, line: string, at = east) => cli(line, at, { homeFolder: desk(who), workingFolder: desk() });
  const applied = () => soon(() => readFileSync(desk("machine", "motd"), "utf8"));
  for (const folder of [east.dataDir, desk()]) write(join(folder, "stacks"), "one");
  execFileSync("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", desk("key")]);
  for (const line of ["config publish", "authors init --key-here --key key"])
    expect(await by("anna", line)).toMatch(/^0 /u);
  await soon(() => by("anna", "config status")).toMatch(/east .* live\nwest .* live\n/u);
  const agent = new TrialAgent("web1.west.example.com", desk("machine"));
  await agent.enroll(await tokenOf(west, "*"));
  agent.start();
  await applied().toBe("one");

  // Only a version whose rollout has not ended is lost in the restart.
  write(desk("stacks"), "two");
  writeFileSync(desk("stacks", "rollout.vgo"), "waves: [{canaries: 1}, rest]\nbake: 1h\n");
  await soon(() => by("anna", "config status", west)).toContain("applied on 1 of 1");
  expect(await by(seen === "has" ? "anna" : "thief", "config publish --force --key key", west)).toMatch(/^0 /u);
  await applied().toBe("two");
  await soon(() => by("anna", "config status")).toMatch(/live: +version 3/u);
  const [joined] = fieldsOf("audit-log", await west.ask("audit-log", { bolt: "west", verb: "join" })).entries;
  await west.end();
  expect(await by("root", `spanner bolt remove west --cut ${joined?.row}`)).toMatch(/^0 .*policy 3 of west/su);
  await soon(() => by("root", "doctor")).toMatch(/^policy +warning +agents still get version 3.*config publish/mu);

  await east.end();
  await fleet.start("east");
  await soon(() => by("root", "doctor")).toMatch(/^policy +failed .*agents get nothing.*vigocli authors restore/mu);
  for (const line of ["config pull", "config publish"])
    expect(await by("anna", line)).toMatch(/^6 .*serves no policy, run `vigocli authors restore`/u);
  expect(await by("root", "config pull")).toMatch(/^2 .*vigocli doctor/u);
  expect(await by("root", "config publish")).toMatch(/^6 .*vigocli authors restore/u);

  rmSync(desk("stacks"), { recursive: true });
  write(desk("stacks"), "three");
  expect(await by("anna", "authors restore --key key")).toMatch(/^0 /u);
  await applied().toBe("three");
  await soon(() => by("root", "doctor")).toMatch(/^0 .*policy +ok/su);
});
