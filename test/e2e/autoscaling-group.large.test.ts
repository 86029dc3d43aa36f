/**
 * A group of twenty real agents, a third of them killed, outlives a drain, a failover and its return, and the replacement
 * of its token's bolt. After each step the group grows, and every answer to "which machines?" agrees at every bolt.
 */
import { appendFileSync, cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { required } from "../../src/core/kernel/assert.ts";
import type { AnswerJson } from "../../src/programs/admin-api/verbs.ts";
import { foundTrial, seeEachOther, type TrialServer } from "../../src/programs/trial/trial.ts";
import { order, reloadPeers, statusOf, until } from "../support/pair.ts";
import { policyFolder } from "../support/policy-folder.ts";
import { cli } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { longTest, waitTimeoutMs } from "../support/timeouts.ts";
import { metricOf, TrialAgent } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

type Answer<Kind> = Extract<AnswerJson, { readonly answer: Kind }>;

const timeout = `--timeout ${waitTimeoutMs / 1_000}s`;

test(
  "a group grows after a drain, a failover, a return and a replacement, and all counts agree",
  longTest,
  async () => {
    const { fleet, east, west, north, successor } = await startSpanner();
    const group = new Group();
    await group.takeToken(east, `envoys token create {id}.web.east.example.com --count 20 --ttl 365d`);
    for (let batch = 0; batch < 4; batch++) await group.grow(5);
    await group.kill(7);
    await expectAgreement("after the kills", group, [east, west, north]);
    // The token's count is full, so one dead machine gives way. Later newcomers find room at other bolts.
    await group.grow(1);
    group.forgotten++;
    const growAfter = async (step: string, bolts: readonly TrialServer[]): Promise<void> => {
      await expectAgreement(`after ${step}`, group, bolts);
      await group.grow(1);
      await expectAgreement(`with a newcomer after ${step}`, group, bolts);
    };

    await order(north, `spanner bolt drain east --yes --wait ${timeout}`);
    await growAfter("the drain", [east, west, north]);

    expect((await listAt(north)).map(({ boltName }) => boltName)).toContain("west");
    await until("north has a copy", async () => (await statusOf(west)).pair?.sending?.state === "following");
    await west.end("SIGKILL");
    await until("north is promoted", async () => (await cli(north, ["server", "promote", "west", "--yes"])).code === 0);
    await growAfter("the failover", [east, north]);

    await fleet.start("west");
    await until("west knows of the failover", async () =>
      /failed over/u.test((await cli(west, ["peer", "status"])).out),
    );
    await order(west, `peer return --yes ${timeout}`);
    await growAfter("the return", [east, west, north]);

    await order(north, "spanner bolt activate east --yes");
    await order(north, `spanner rebalance --yes --wait ${timeout}`);
    await expectAgreement("after the rebalance", group, [east, west, north]);

    // These are the steps of docs/operating/moving-envoys.md, for a running bolt.
    await fleet.start("successor");
    await order(north, `spanner bolt drain east --yes --wait ${timeout}`);
    const { self, genesis } = await statusOf(east);
    const leave = commandIn(
      await order(successor, `spanner consent --genesis ${genesis} --leaver ${self}`),
      "spanner leave",
    );
    await group.takeToken(north, commandIn(await order(east, `${leave} --dry-run`), "envoys token renew"));
    await order(east, `${leave} --yes`);
    const invite = join(tempFolder(), "invite.txt");
    await order(north, `spanner bolt invite --out ${invite}`);
    await order(successor, `spanner bolt join --code-file ${invite}`);
    await east.end();
    await until("the living have left the old server", () =>
      group.living.every((one) => one.status().owner?.bolt !== self),
    );
    await order(successor, `spanner rebalance --yes --wait ${timeout}`);
    await growAfter("the replacement", [successor, west, north]);
    for (const bolt of [successor, west, north])
      expect((await cli(bolt, ["doctor"])).out).not.toMatch(/^enrollment tokens +(?:warning|failed)/mu);
  },
);

/** Three bolts with a policy, of which north stands by for west. The successor is prepared to be the next east. */
async function startSpanner() {
  const names = ["east", "west", "north", "successor"];
  const fleet = await TrialFleet.prepare({ names, interval: "1s", multicast: "off", checkin: "4s" });
  onTestFinished(() => fleet.end());
  const bolts = { east: fleet.server("east"), west: fleet.server("west"), north: fleet.server("north") };
  const successor = fleet.server("successor");
  writeFileSync(successor.configFile, readFileSync(successor.configFile, "utf8").replaceAll("successor", "east"));
  for (const { configFile } of fleet.servers) appendFileSync(configFile, "license: {mode: aggregate}\n");
  await fleet.start(...Object.keys(bolts));
  await foundTrial(Object.values(bolts));
  await until("the bolts see each other", () => seeEachOther(Object.values(bolts)));
  await reloadPeers(bolts.west, "standby: north, sync: none");
  await reloadPeers(bolts.north, "standby_of: [west]");
  writeStacks(bolts.east, "published");
  await order(bolts.east, "config publish --yes");
  for (const server of fleet.servers) writeStacks(server, "only previewed");
  return { fleet, successor, ...bolts };
}

function writeStacks({ dataDir }: TrialServer, content: string): void {
  cpSync(policyFolder([{ file: "/role", content }]), join(dataDir, "stacks"), { recursive: true });
}

/** The command that an output tells its reader to run. */
function commandIn(output: string, words: string): string {
  const told = new RegExp(`(?:^ +|\`)vigocli (${words} [^\`\\n]*)`, "mu").exec(output);
  return required(told?.[1], output).replaceAll("'", "");
}

/** The cloud's side: a launch template with a token, and the machines that were started from it. */
class Group {
  readonly living: TrialAgent[] = [];
  readonly dead: TrialAgent[] = [];
  /** How many of the dead have given way. */
  forgotten = 0;
  #token = "";

  async takeToken(bolt: TrialServer, command: string): Promise<void> {
    this.#token = (await jsonAt<{ token: string }>(bolt, command)).token;
  }

  /** Returns when the launch hook of each new machine has succeeded. */
  async grow(count: number): Promise<void> {
    const added = Array.from({ length: count }, () => new TrialAgent("localhost"));
    for (const agent of added) {
      mkdirSync(agent.state);
      writeFileSync(join(agent.state, "enroll.conf"), this.#token);
      agent.start();
    }
    for (const agent of added) {
      const { code, err } = await agent.vigo("status", "--wait");
      expect(code, err).toBe(0);
    }
    this.living.push(...added);
  }

  async kill(count: number): Promise<void> {
    this.dead.push(...this.living.splice(0, count));
    await Promise.all(this.dead.map((agent) => agent.end("SIGKILL")));
  }
}

/** Waits until all bolts give the true answers at once. Only which dead machines have given way is up to them. */
async function expectAgreement(when: string, group: Group, bolts: readonly TrialServer[]): Promise<void> {
  const online = namesOf(group.living.map((agent) => agent.status()));
  const dead = namesOf(group.dead.map((agent) => agent.status()));
  const total = online.length + dead.length - group.forgotten;
  const compare = async (): Promise<void> => {
    const first = await listAt(required(bolts[0], "no bolt is asked"));
    const offline = namesOf(first).filter((name) => dead.includes(name));
    const numbers = { total, offline: total - online.length };
    // All agents have the address of this host, if it has one, so the living push the dead out of the inventory.
    const hasAddress = first.some(({ facts }) => isIP(facts?.address ?? "") !== 0);
    const truth = {
      list: { online, offline },
      places: placesOf(first),
      count: numbers,
      preview: { count: total, of: total },
      license: total,
      metrics: { ...numbers, license: total },
      boltList: total,
      inventory: { online, offline: hasAddress ? [] : (expect.any(Array) as unknown) },
    };
    const answers = await Promise.all(bolts.map(async (bolt) => [bolt.name, await answersAt(bolt)] as const));
    expect(Object.fromEntries(answers), when).toEqual(Object.fromEntries(bolts.map(({ name }) => [name, truth])));
    expect(first, when).toHaveLength(total);
  };
  await vi.waitFor(compare, { timeout: waitTimeoutMs, interval: 2_000 });
}

async function answersAt(bolt: TrialServer): Promise<object> {
  const list = await listAt(bolt);
  const listed = (wanted: string): string[] => namesOf(list.filter(({ reachability }) => reachability === wanted));
  const count = await jsonAt<Answer<"envoy-counts">>(bolt, "envoys count");
  const { machines } = await jsonAt<{ machines: { count: number; of: number } }>(bolt, "config publish --dry-run");
  const license = await jsonAt<Answer<"licence">["licence"]>(bolt, "license explain");
  const { all } = await jsonAt<{ all: { children: Record<string, { hosts: object }> } }>(
    bolt,
    "envoys inventory ansible",
  );
  const bolts = await cli(bolt, ["spanner", "bolt", "list"]);
  const hostsOf = (name: string): string[] => Object.keys(all.children[name]?.hosts ?? {}).sort();
  return {
    list: { online: listed("online"), offline: listed("offline") },
    places: placesOf(list),
    count: { total: count.total, offline: count.reachability.offline },
    preview: { count: machines.count, of: machines.of },
    license: license.counted + license.expected,
    metrics: {
      total: await metricOf(bolt, 'vigo_fleet_nodes{state="all"}'),
      offline: await metricOf(bolt, 'vigo_fleet_nodes{state="offline"}'),
      license: await metricOf(bolt, 'vigo_license_nodes{what="counted"}'),
    },
    boltList: sumOfColumn(bolts.out, "ENVOYS") + Number(/has left (\d+) envoy/u.exec(bolts.err)?.[1] ?? 0),
    inventory: { online: hostsOf("vigo_online"), offline: hostsOf("vigo_offline") },
  };
}

async function jsonAt<Output>(bolt: TrialServer, line: string): Promise<Output> {
  const { code, out, err } = await cli(bolt, [...line.split(" "), "-o", "json"]);
  expect(code, `${line} at ${bolt.name}: ${err}`).toBe(0);
  return JSON.parse(out) as Output;
}

async function listAt(bolt: TrialServer): Promise<Answer<"envoys">["envoys"]> {
  return (await jsonAt<Answer<"envoys">>(bolt, "envoys list")).envoys;
}

function namesOf(machines: readonly { readonly hostname: string | null }[]): string[] {
  return machines.map(({ hostname }) => hostname ?? "").sort();
}

function placesOf(list: Answer<"envoys">["envoys"]): string[] {
  return list.map(({ hostname, bolt }) => `${hostname} at ${bolt}`).sort();
}

function sumOfColumn(table: string, heading: string): number {
  const [headings = [], ...rows] = table.split("\n").map((line) => line.split(/ {2,}/u));
  return rows.reduce((sum, row) => sum + (Number(row[headings.indexOf(heading)]) || 0), 0);
}
