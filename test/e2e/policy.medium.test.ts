/**
 * Publishing with real processes: one bolt reads its stacks/, all serve it with the same files, and machines are kept
 * by it: while somebody edits them, and while no server runs.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test } from "vitest";
import { eventually, expectAnswer, seeEachOther, type TrialServer } from "../../src/programs/trial/trial.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { cli, type Ended } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

let fleet: TrialFleet | null = null;
afterEach(async () => {
  await fleet?.end();
  fleet = null;
});

function write(server: TrialServer, greeting: string, more = ""): void {
  const stacks = join(server.dataDir, "stacks");
  mkdirSync(join(stacks, "configcrates"), { recursive: true });
  writeFileSync(join(stacks, "envoys.vgo"), '- match: "*.example.com"\n  crates: [motd]\n');
  const resource = `  - file: /etc/motd\n    content: "{{ greeting }}"\n`;
  const crate = `variables: {greeting: ${greeting}}\nresources:\n${resource}${more}`;
  writeFileSync(join(stacks, "configcrates", "motd.vgo"), crate);
}

async function versions(server: TrialServer): Promise<(number | null)[]> {
  const { bolts } = expectAnswer(await server.ask("config-status", {}), "policy-status");
  return bolts.map(({ serves }) => serves?.version ?? null);
}

async function everyoneServes(by: TrialServer, version: number): Promise<void> {
  await eventually(
    async () => (await versions(by)).every((served) => served === version),
    waitTimeoutMs,
    () => `not everyone serves version ${version}`,
  );
}

/** The files of .live/ by name, as one reader sees them. */
function liveFiles(server: TrialServer): Record<string, string> {
  const live = join(server.dataDir, ".live");
  if (!existsSync(live)) return {};
  const names = readdirSync(live, { recursive: true, encoding: "utf8" }).filter((name) => name.endsWith(".vgo"));
  return Object.fromEntries(names.sort().map((name) => [name, readFileSync(join(live, name), "utf8")]));
}

/** A machine of each bolt, enrolled at this one, with the folder that the policy takes for granted. */
async function machinesOf(names: readonly string[], at: TrialServer): Promise<TrialAgent[]> {
  const token = await tokenOf(at, "*.example.com", names.length);
  return Promise.all(
    names.map(async (name) => {
      const agent = new TrialAgent(`web1.${name}.example.com`);
      mkdirSync(join(agent.root, "etc"));
      await agent.enrollHere(token, waitTimeoutMs);
      agent.start();
      return agent;
    }),
  );
}

const motdOf = ({ root }: TrialAgent): string => join(root, "etc", "motd");

function read(path: string): string {
  return existsSync(path) && !statSync(path).isDirectory() ? readFileSync(path, "utf8") : "";
}

/** Status and drift of an envoy, as this bolt hears by asking all. */
async function stateOf({ hostname }: TrialAgent, by: TrialServer): Promise<string> {
  const { envoys } = expectAnswer(await by.ask("envoys", { hostname, source: "fanout" }), "envoys");
  return envoys.map(({ status, drift }) => `${status} ${drift}`).join();
}

async function driftsAndHeals(agent: TrialAgent, by: TrialServer): Promise<void> {
  const whole = read(motdOf(agent));
  // Broken again at each look: healed is what it is most of the time.
  const breakIt = (): Promise<string> => {
    writeFileSync(motdOf(agent), "broken");
    return stateOf(agent, by);
  };
  await expect.poll(breakIt).toMatch(/^converged (changed|diverged)$/u);
  // The report of a run before the last break may come first.
  await expect.poll(() => read(motdOf(agent))).toBe(whole);
  await expect.poll(() => stateOf(agent, by)).toBe("converged none");
  // A folder in its place is not the agent's to remove. It may put the file back between the two steps.
  const putFolder = (): string | undefined => {
    rmSync(motdOf(agent), { force: true });
    return mkdirSync(motdOf(agent), { recursive: true });
  };
  await expect.poll(putFolder).toBe(motdOf(agent));
  await expect.poll(() => stateOf(agent, by)).toMatch(/^failed /u);
  await agent.waitForLog('"resource":"file /etc/motd","why":"PATH_TAKEN');
  rmdirSync(motdOf(agent));
  await expect.poll(() => stateOf(agent, by)).toBe("converged none");
  expect(read(motdOf(agent))).toBe(whole);
}

/** Every bolt, asked for what it holds and to ask all, lists the same bytes at the versions that one of them named. */
async function tellTheSame(by: TrialServer, servers: readonly TrialServer[]): Promise<void> {
  const { vector } = expectAnswer(await by.ask("envoys", { source: "fanout" }), "envoys");
  const list = (server: TrialServer, source: string): Promise<Ended> =>
    cli(server, ["envoys", "list", "-o", "jsonl", "--source", source, "--at", vector]);
  const answers = async (): Promise<Ended[]> =>
    Promise.all(servers.flatMap((server) => ["local", "fanout"].map((source) => list(server, source))));
  const told = new Set<string>();
  await expect
    .poll(async () => {
      const all = await answers();
      for (const { code, out } of all) if (code === 0) told.add(out);
      return all.map(({ code }) => code);
    })
    .toEqual(servers.flatMap(() => [0, 0]));
  expect(told.size).toBe(1);
  expect([...told].join().trimEnd().split("\n")).toHaveLength(servers.length);
}

/** What programs read is as published (CL-17); `cli` holds every output against its schema. */
async function speakAsPublished(by: TrialServer, { hostname }: TrialAgent): Promise<void> {
  const looks = ["spanner status", "spanner status --all-views", "spanner status --verify", "spanner bolt show west"];
  looks.push("spanner evidence", `spanner route explain ${hostname}`, `envoys show ${hostname}`, "runs list");
  looks.push(`runs show ${hostname}`, "config status", "license status", "license explain", "doctor");
  for (const look of looks)
    expect([look, (await cli(by, [...look.split(" "), "-o", "json"])).out]).not.toEqual([look, ""]);
}

/** No server runs: the machine is kept as it was told last, and its bolt hears of it afterwards. */
async function healsAlone(agent: TrialAgent, all: TrialFleet, owner: TrialServer): Promise<void> {
  const whole = read(motdOf(agent));
  await Promise.all(all.servers.map((server) => server.end()));
  const before = agent.status().runsWaiting;
  writeFileSync(motdOf(agent), "broken while nobody listens");
  await expect.poll(() => read(motdOf(agent))).toBe(whole);
  await expect.poll(() => agent.status().runsWaiting).toBeGreaterThan(before);
  await all.start();
  const changes = async (): Promise<number> => {
    const { runs } = expectAnswer(await owner.ask("runs", { envoy: agent.hostname, limit: 1 }), "runs");
    return agent.status().runsWaiting + (runs[0]?.counts.changed ?? 1);
  };
  // The newest run changed nothing, and none waits: those before it were told in order.
  await expect.poll(changes).toBe(0);
  const { runs } = expectAnswer(await owner.ask("runs", { envoy: agent.hostname, limit: 2 }), "runs");
  expect(runs.map(({ counts }) => counts.changed)).toEqual([0, 1]);
}

test("CL-17 EV-6 QU-2 one publishes, all serve it; machines heal, server or not", async () => {
  fleet = await TrialFleet.founded({ names: ["east", "west", "north"], checkin: "1s" });
  const east = fleet.server("east");
  const west = fleet.server("west");
  const north = fleet.server("north");
  await eventually(
    () => seeEachOther([east, west, north]),
    waitTimeoutMs,
    () => "they do not see each other",
  );
  write(east, "hello", "  - command: x\n    rum: y\n");
  const broken = await cli(east, ["config", "publish", "--yes"]);
  expect(broken.code).toBe(2);
  expect(broken.err).toMatch(/stacks\/configcrates\/motd\.vgo:6:5 CONFIG_INVALID .*rum.*Did you mean run\?/u);
  expect(await versions(west)).toEqual([null, null, null]);

  write(east, "hello");
  const dry = await cli(east, ["config", "publish", "--dry-run"]);
  expect({ code: dry.code, out: dry.out }).toEqual({
    code: 0,
    out: expect.stringContaining("would publish version 1") as unknown,
  });
  const published = await cli(east, ["config", "publish", "--yes", "--message", "first"]);
  expect({ code: published.code, out: published.out }).toEqual({
    code: 0,
    out: expect.stringContaining("motd: file /etc/motd") as unknown,
  });
  await everyoneServes(north, 1);
  for (const server of fleet.servers) await expect.poll(() => Object.keys(liveFiles(server))).toHaveLength(2);
  for (const server of [west, north]) expect(liveFiles(server)).toEqual(liveFiles(east));
  const agents = await machinesOf(["east", "west", "north"], east);
  const saying = (text: string): Promise<void> =>
    expect.poll(() => agents.map((agent) => read(motdOf(agent)))).toEqual([text, text, text]);
  await saying("hello");
  const [, second, third] = agents;
  if (second === undefined || third === undefined) throw new Error("there are three");
  await driftsAndHeals(second, north);

  write(west, "goodbye");
  expect((await cli(west, ["config", "publish", "--yes", "--force"])).code).toBe(0);
  await everyoneServes(east, 2);
  await expect.poll(() => Object.values(liveFiles(north)).join()).toContain("goodbye");
  expect((await cli(north, ["config", "rollback", "1", "--yes"])).code).toBe(0);
  await everyoneServes(west, 3);
  await saying("hello");
  await tellTheSame(east, fleet.servers);
  await speakAsPublished(east, third);
  await healsAlone(third, fleet, north);
  const history = await cli(east, ["config", "history", "-o", "json"]);
  const told = JSON.parse(history.out) as { versions: { version: number; isLive: boolean; comment: string }[] };
  expect(told.versions.map(({ version, isLive }) => [version, isLive])).toEqual([
    [1, false],
    [2, false],
    [3, true],
  ]);
  expect(told.versions[2]?.comment).toBe("back to version 1");

  await north.end("SIGKILL");
  const partial = await cli(east, ["config", "status"]);
  expect(partial.code).toBe(3);
  expect(partial.out).toMatch(/north .*no answer/u);
  write(east, "again");
  expect((await cli(east, ["config", "publish", "--yes", "--force"])).code).toBe(0);
  await fleet.start("north");
  await everyoneServes(north, 4);
});

test("PO-10 a server killed while it publishes serves the old policy or the new one, never none", async () => {
  fleet = await TrialFleet.founded({ names: ["east"] });
  const east = fleet.server("east");
  write(east, "old");
  expect((await cli(east, ["config", "publish", "--yes"])).code).toBe(0);
  for (let round = 0; round < 4; round++) {
    const [before] = await versions(east);
    write(east, `new-${round}`);
    const asked = east.ask("config-publish", {}).catch(() => null);
    // Between the question and its answer lie a thread, a signature and a sync: some rounds die before, some after.
    for (let answers = 0; answers < round * 8; answers++) await east.ask("status", {});
    await east.end("SIGKILL");
    const answered = await asked;
    await fleet.start("east");
    const [after] = await versions(east);
    expect([before, (before ?? 0) + 1]).toContain(after);
    if (answered !== null && answered.answer === "published") expect(after).toBe((before ?? 0) + 1);
    await expect.poll(() => Object.keys(liveFiles(east))).toHaveLength(2);
  }
});

test("PO-30 a rollback ends a run of the withdrawn version, which stacks/ cannot bring back", async () => {
  fleet = await TrialFleet.founded({ names: ["east"], checkin: "1h" });
  const east = fleet.server("east");
  const commands = '  - {command: slow, run: "touch begun; until [ -e go ]; do sleep 0.1; done", creates: /go}\n';
  write(east, "good");
  expectAnswer(await east.ask("config-publish", {}), "published");
  write(east, "bad", `${commands}  - {command: harm, run: touch harm, creates: /harm}\n`);
  expectAnswer(await east.ask("config-publish", {}), "published");
  const [agent] = await machinesOf(["east"], east);
  if (agent === undefined) throw new Error("there is one");
  await expect.poll(() => existsSync(join(agent.root, "begun"))).toBe(true);
  expect((await cli(east, ["config", "rollback", "1", "--yes"])).out).toContain("still holds the withdrawn version");
  await agent.waitForLog("was rolled back");
  writeFileSync(join(agent.root, "go"), "");
  await expect.poll(() => read(motdOf(agent))).toBe("good");
  expect(existsSync(join(agent.root, "harm"))).toBe(false);
  const again = await cli(east, ["config", "publish", "--yes"]);
  expect({ code: again.code, err: again.err }).toEqual({
    code: 6,
    err: expect.stringMatching(/Version 2 was rolled back by user \S+ on server east/u) as unknown,
  });
});
