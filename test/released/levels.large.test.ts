/** A policy that uses something new, where a bolt and an agent of a release do not know it yet. */
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { afterEach, expect, onTestFinished, test } from "vitest";
import { expectAnswer, foundTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { managedFile, writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { decodeAgentRequest, sealAgentRequest } from "../../src/core/wire/agent-frames.ts";
import { runOf } from "../support/durable-writes.ts";
import { programs } from "../support/run-program.ts";
import { keyOf, toySignatures } from "../support/toy-signatures.ts";
import { tokenOf, TrialAgent } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { Workshop } from "./spanner.ts";
import { hexOfBytes } from "../../src/programs/admin-api/words.ts";
import { encodePolicy } from "../../src/core/policy/codec.ts";
import { motd as someFile, released } from "../support/authors.ts";

const waitMs = 60_000;

let fleet: TrialFleet | null = null;
afterEach(async () => {
  await fleet?.end();
  fleet = null;
});

function start(machine: TrialAgent, program: string): void {
  TrialMachine.prototype.start.call(machine, ["run"], program);
  onTestFinished(() => machine.signal("SIGKILL"));
}

async function enrolled(server: TrialServer, hostname: string, program: string): Promise<TrialAgent> {
  const machine = new TrialAgent(hostname);
  const words = ["enrol", "--token", await tokenOf(server, hostname), "--hostname", hostname, "--root", machine.root];
  execFileSync(process.execPath, [program, ...words], { stdio: "pipe" });
  start(machine, program);
  return machine;
}

const motd = ({ root }: TrialAgent): string => {
  const path = join(root, managedFile);
  return existsSync(path) ? (readFileSync(path, "utf8").split(" ")[0] ?? "") : "";
};

/** What the machines greet with, once they do. */
function greet(machines: readonly TrialAgent[], words: string): Promise<void> {
  return expect.poll(() => machines.map(motd).join(" "), { timeout: waitMs }).toBe(words);
}

test("SK-8 a bolt of a release reads a run with later fields, and has the nearest that it knows", async () => {
  using workshop = new Workshop();
  const decode = await workshop.releasedPart<(bytes: Uint8Array, verifier: object) => unknown>(
    workshop.releasedPrograms(),
    "decodeAgentRequest",
  );
  const { refusedPolicy, ...known } = { ...runOf(3), refusedPolicy: 42 };
  const held = { fence: 0, generation: 1, owner: keyOf("east") };
  const hostname = "web1.example.com" as Hostname;
  const request = { type: "report", hostname, held, run: { ...known, refusedPolicy } } as const;
  const bytes = sealAgentRequest(request);
  expect(decode(bytes, toySignatures)).toMatchObject({ hostname, held, run: known });
  expect(JSON.stringify(decode(bytes, toySignatures))).not.toContain("refusedPolicy");
  expect(decodeAgentRequest(bytes, toySignatures)).toEqual(request);
});

/** east runs this build, west that program. */
async function mixedSpanner(old: string): Promise<readonly [TrialServer, TrialServer]> {
  fleet = await TrialFleet.prepare({ names: ["east", "west"], checkin: "1s" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  east.start([], programs.vigosrv);
  west.start([], old);
  await fleet.ready();
  await foundTrial(fleet.servers);
  return [east, west];
}

test("an upgraded agent is renamed to a bolt of a release, and by that once it is upgraded", async () => {
  using workshop = new Workshop();
  const then = workshop.releasedPrograms();
  const [east, west] = await mixedSpanner(then.vigosrv);
  writeTrialStacks(east.dataDir, 1);
  expectAnswer(await east.ask("config-publish", {}), "published");
  const machine = await enrolled(east, "web.east.example.com", then.vigo);
  await greet([machine], "This");
  await machine.end();
  const { envoy } = machine.status();
  const servedAs = async (hostname: string): Promise<void> => {
    expect(await machine.vigo("run", "--once")).toMatchObject({ code: 0 });
    const { envoys } = expectAnswer(await east.ask("envoys", { source: "fanout" }), "envoys");
    expect(envoys).toMatchObject([{ envoy, hostname }]);
  };
  await servedAs("web.east.example.com");
  const token = await tokenOf(east, "*", 5);
  expect(await machine.vigo("rename", "db.west.example.com", "--token", token)).toMatchObject({ code: 0 });
  expect((await machine.vigo("rename", "db.east.example.com", "--token", token)).err).toContain("BOLTS_BEHIND");
  await servedAs("db.west.example.com");
  await west.end();
  await fleet?.start("west");
  expect(await machine.vigo("rename", "app.west.example.com", "--token", token)).toMatchObject({ code: 0 });
  await servedAs("app.west.example.com");
  const oldest = async (): Promise<unknown> =>
    expectAnswer(await west.ask("runs", { envoy: "app.west.example.com" }), "runs").runs.at(-1);
  await expect.poll(oldest, { timeout: waitMs }).toMatchObject({ envoy, number: 1 });
  // A policy without a line for the machine is warned of, and so is a name without a line.
  writeFileSync(join(east.dataDir, "stacks", "envoys.vgo"), '- match: "db*"\n  crates: [welcome, site]\n');
  const { version, unmatched } = expectAnswer(await east.ask("config-publish", {}), "published");
  expect(unmatched).toMatchObject({ hostnames: ["app.west.example.com"] });
  await expect
    .poll(() => west.ask("status", {}), { timeout: waitMs })
    .toMatchObject({ status: { policy: { version } } });
  const renamed = await machine.vigo("rename", "bd.west.example.com", "--token", token);
  expect(renamed.err).toContain("no line of the policy matches bd.west.example.com");
});

test("SK-4 SK-6 SK-7 old bolts and agents keep their policy, are named, and follow later", async () => {
  using workshop = new Workshop();
  const then = workshop.releasedPrograms();
  fleet = await TrialFleet.prepare({ names: ["east", "west"], checkin: "1s" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  east.start([], programs.vigosrv);
  west.start([], then.vigosrv);
  await Promise.all([east.ready(), west.ready()]);
  expectAnswer(await east.ask("init", {}), "founded");
  const { code } = expectAnswer(await east.ask("invite", {}), "invited");
  expectAnswer(await west.ask("join", { code: code ?? "" }), "joined");
  const stacks = writeTrialStacks(east.dataDir, 1);
  const crate = join(stacks, "configcrates", "welcome.vgo");
  const first = readFileSync(crate, "utf8");
  expectAnswer(await east.ask("config-publish", {}), "published");
  const machines = [
    await enrolled(east, "new.east.example.com", programs.vigo),
    await enrolled(east, "old.east.example.com", then.vigo),
    await enrolled(west, "new.west.example.com", programs.vigo),
  ];
  const [, old, atOldBolt] = machines;
  await greet(machines, "This This This");

  const dryRunOn = (on: string): Promise<unknown> => east.ask("config-publish", { dryRun: true, on });
  expect(await dryRunOn("old.east.example.com")).toMatchObject({ refusal: { code: "AGENT_TOO_OLD" } });
  expect(await dryRunOn("new.west.example.com")).toMatchObject({ refusal: { code: "BOLT_TOO_OLD" } });
  const held = expect.stringMatching(/runs 0\.1-alpha.*version 1, which this machine holds/su) as string;
  expect(await atOldBolt?.vigo("run", "--dry-run")).toMatchObject({ code: 0, out: held });
  expect(await atOldBolt?.vigo("run", "--dry-run", "--policy", "1")).toMatchObject({ code: 6, out: "" });

  const checked = `${first.replace("This is", "Now")}    check: grep -q Now %s\n`;
  writeFileSync(crate, checked);
  const refused = await east.ask("config-publish", {}).catch((caught: unknown) => caught);
  expect(JSON.stringify(refused)).toContain("BOLTS_BEHIND");
  const published = expectAnswer(await east.ask("config-publish", { leaveBehind: true }), "published");
  expect(published.behind).toEqual({
    bolts: ["west"],
    machines: ["old.east.example.com"],
    more: false,
    unknown: [],
  });
  await greet(machines, "Now This This");
  const { envoys } = expectAnswer(await east.ask("envoys", { source: "fanout" }), "envoys");
  expect(envoys.filter(({ agent }) => agent?.isTooOld === true).map(({ hostname }) => hostname)).toEqual([
    "old.east.example.com",
  ]);
  // The old ones go on applying what they have.
  for (const { root } of machines) writeFileSync(join(root, managedFile), "broken");
  await greet(machines, "Now This This");
  await expect
    .poll(async () => JSON.stringify(await west.ask("config-history", {})), { timeout: waitMs })
    .toContain("(this policy needs a newer vigosrv) is misnamed");

  await Promise.all([west.end(), old?.end()]);
  west.start([], programs.vigosrv);
  if (old !== undefined) start(old, programs.vigo);
  await west.ready();
  await greet(machines, "Now Now Now");
});

test("old agents apply merged and split stacks, and an old bolt follows after a large policy", async () => {
  using workshop = new Workshop();
  const then = workshop.releasedPrograms();
  const [east, west] = await mixedSpanner(then.vigosrv);
  const stacks = writeTrialStacks(east.dataDir, 1);
  const write = (path: string, text: string): void => writeFileSync(join(stacks, path), text);
  const publish = async (): Promise<unknown> =>
    expectAnswer(await east.ask("config-publish", { leaveBehind: true }), "published").behind;
  const oldHistory = async (): Promise<unknown> => JSON.stringify(await west.ask("config-history", {}));
  await publish();
  const machine = await enrolled(east, "old.east.example.com", then.vigo);
  await greet([machine], "This");

  const job = join(machine.root, "etc/cron.d/vigo-job");
  for (const folder of [dirname(job), join(stacks, "envoys.d")]) mkdirSync(folder);
  writeFileSync(job, "");
  write("envoys.d/old.vgo", "- {match: old.east.example.com, crates: [more, welcome], variables: {greeting: Now}}");
  write("configcrates/more.vgo", 'resources: [{directory: /etc, mode: "0750"}, {cron: job, ensure: absent}]');
  expect(await publish()).toMatchObject({ bolts: ["west"], machines: [] });
  await greet([machine], "Now");
  expect(statSync(join(machine.root, "etc")).mode & 0o777).toEqual(0o750);
  expect(existsSync(job)).toBe(false);
  await expect.poll(oldHistory, { timeout: waitMs }).toContain("this policy needs a newer vigosrv");

  for (const name of ["a", "b", "c"]) write(`configcrates/${name}.vgo`, `resources: [] # ${"x".repeat(1_500_000)}`);
  expect(await publish()).toMatchObject({ bolts: ["west"], machines: [] });
  await expect.poll(oldHistory, { timeout: waitMs }).toContain('"version":3');
  rmSync(stacks, { recursive: true });
  writeTrialStacks(east.dataDir, 1);
  write("envoys.vgo", '- {match: "*", crates: [welcome], variables: {greeting: Again}}');
  expect(await publish()).toBeUndefined();
  await greet([machine, await enrolled(west, "old.west.example.com", then.vigo)], "Again Again");
});

test("SK-6 authors wait for old bolts, and an old agent follows signed policies unchecked", async () => {
  using workshop = new Workshop();
  const then = workshop.releasedPrograms();
  const [east, west] = await mixedSpanner(then.vigosrv);
  const resources = [{ ...someFile, path: join("/", managedFile), content: "This is signed" }];
  const stacks = {
    lines: [{ match: "*", crates: ["a"], variables: [] }],
    crates: [{ name: "a", variables: [], resources }],
    sources: [],
  };
  const policy = hexOfBytes(encodePolicy(released(1, { policy: stacks })));
  const init = (): Promise<unknown> => east.ask("authors-init", { policy });
  const machine = await enrolled(east, "old.east.example.com", then.vigo);
  mkdirSync(dirname(join(machine.root, managedFile)), { recursive: true });
  expect(await init()).toMatchObject({ refusal: { code: "BOLTS_BEHIND" } });
  await west.end();
  expect(await init()).toMatchObject({ answer: "published" });
  await greet([machine], "This");
  west.start([], then.vigosrv);
  await west.ready();
  await expect
    .poll(async () => JSON.stringify(await west.ask("config-history", {})), { timeout: waitMs })
    .toContain("needs a newer vigosrv");
  await machine.end();
  start(machine, programs.vigo);
  await expect.poll(() => machine.status().authors, { timeout: waitMs }).toMatchObject({ release: { number: 1 } });
});
