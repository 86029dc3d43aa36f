/** Real servers follow docs/operating/growing.md: one becomes three bolts, and then one that is not the founder. */
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import type { ChangeWarning } from "../../src/adapters/wording/preview-text.ts";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { managedFile, writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { cli, runProgram } from "../support/run-program.ts";
import { tempFolder } from "../support/temp-folder.ts";
import { longTest } from "../support/timeouts.ts";
import { TrialAgent } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";

const page = readFileSync(new URL("../../docs/operating/growing.md", import.meta.url), "utf8");
const group = "{id}.web.prod.east.example.com";
const prepare = "spanner prepare --spanner-id example-prod";

async function ok(server: TrialServer, line: string): Promise<string> {
  const ended = await cli(server, line.split(" "));
  expect(ended, line).toMatchObject({ code: 0 });
  return ended.out.trim();
}

/** Types the commands of the page, and counts them. Restarts and reloads are not counted. */
class Operator {
  readonly typed: string[] = [];
  /** The newest token for permanent machines, and that of the group. */
  readonly tokens = new Map<string, string>();

  /** Gives what the command's preview has said. */
  async run(server: TrialServer, line: string): Promise<ChangeWarning[]> {
    expect(page).toContain(`vigocli ${/^(?:[a-z]+ ?){2,3}/u.exec(line)?.[0].trim() ?? line}`);
    this.typed.push(line);
    return (JSON.parse(await ok(server, `${line} -o json`)) as { warnings?: ChangeWarning[] }).warnings ?? [];
  }

  /** Follows the remedies of these warnings about tokens. */
  async renew(server: TrialServer, warnings: readonly ChangeWarning[]): Promise<void> {
    for (const { next } of warnings) {
      const line = /vigocli (envoys token renew \w+)/u.exec(next)?.[1] ?? expect.unreachable(next);
      this.typed.push(line);
      const { voucher, token } = JSON.parse(await ok(server, `${line} -o json`)) as {
        voucher: { pattern: string };
        token: string;
      };
      this.tokens.set(voucher.pattern.includes("{id}") ? "group" : "permanent", token);
    }
  }
}

async function standaloneServers(): Promise<TrialFleet> {
  const order = { names: ["east", "west", "north"], interval: "1s", multicast: "off", checkin: "2s" } as const;
  const fleet = await TrialFleet.prepare(order);
  for (const { configFile, dataDir } of fleet.servers) {
    writeFileSync(
      configFile,
      readFileSync(configFile, "utf8").replaceAll(/^ {2}(?:mode|spanner_id|patterns):.*\n/gmu, ""),
    );
    rmSync(join(dataDir, "license"), { recursive: true });
  }
  return fleet;
}

test("one server grows to three bolts and shrinks to one, while machines enroll", longTest, async (context) => {
  const fleet = await standaloneServers();
  context.onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  const west = fleet.server("west");
  const north = fleet.server("north");
  const operator = new Operator();
  const machines: TrialAgent[] = [];
  const restart = async (server: TrialServer): Promise<void> => {
    await server.end();
    await fleet.start(server.name);
  };
  const boltsOf = async (at: TrialServer): Promise<Record<string, string>> => {
    const { envoys } = expectAnswer(await at.ask("envoys", {}), "envoys");
    return Object.fromEntries(envoys.map(({ hostname, boltName }) => [hostname, boltName]));
  };
  const says = (machine: TrialAgent): string =>
    readFileSync(join(machine.root, managedFile), "utf8").split(" ")[0] ?? "";
  const expectAllSay = (word: string) => expect.poll(() => machines.map(says)).toEqual(machines.map(() => word));
  /** A new machine of each kind enrolls, and runs from then on. */
  const grow = async (hostname: string): Promise<void> => {
    const permanent = new TrialAgent(hostname);
    const ephemeral = new TrialAgent("ephemeral");
    expect(await permanent.enroll(operator.tokens.get("permanent") ?? "")).toMatchObject({ code: 0 });
    expect(await ephemeral.vigo("enroll", "--token", operator.tokens.get("group") ?? "")).toMatchObject({ code: 0 });
    for (const machine of [permanent, ephemeral]) machine.start();
    machines.push(permanent, ephemeral);
  };

  await fleet.start("east");
  const crate = join(writeTrialStacks(east.dataDir), "configcrates/welcome.vgo");
  for (const word of ["one", "two", "three", "four", "five"]) {
    writeFileSync(crate, readFileSync(crate, "utf8").replace(/greeting: .*/u, `greeting: ${word}`));
    await ok(east, "config publish --yes");
  }
  operator.tokens.set("permanent", await ok(east, "envoys token create *.example.com --count 50 --ttl 90d"));
  operator.tokens.set("group", await ok(east, `envoys token create ${group} --count 50 --ttl 365d`));
  await grow("db1.example.com");
  await expectAllSay("five");

  // From one server to a spanner.
  const key = join(tempFolder(), "authority.key");
  operator.typed.push("keygen");
  expect(await runProgram("vigolicense", ["keygen", "--out", key])).toMatchObject({ code: 0 });
  const planned = await operator.run(east, `${prepare} --take-rest --authority-key ${key}`);
  expect(planned.map(({ about }) => about)).toEqual(["enrollment-tokens", "enrollment-tokens"]);
  await restart(east);
  await operator.renew(east, await operator.run(east, `spanner init --recovery-out ${dirname(key)}/recovery.key`));
  await grow("app1.example.com");

  // Two bolts take their patterns out of the rest.
  for (const [server, kind] of [
    [west, "db"],
    [north, "app"],
  ] as const) {
    const invite = join(dirname(key), `${server.name}.txt`);
    await operator.run(east, `spanner bolt invite --out ${invite}`);
    await operator.run(server, `${prepare} --patterns ${kind}*.example.com --authority-key ${key}`);
    await fleet.start(server.name);
    expect(await operator.run(server, `spanner bolt join --code-file ${invite}`)).toEqual([]);
    await grow(`${kind}2.example.com`);
  }
  await operator.run(east, "spanner rebalance --wait");
  await expect
    .poll(() => boltsOf(east))
    .toMatchObject({
      "db1.example.com": "west",
      "db2.example.com": "west",
      "app1.example.com": "north",
      "app2.example.com": "north",
    });
  await ok(east, "config rollback 2 --yes");
  await expectAllSay("two");

  // North is merged into west.
  expect(await operator.run(east, "spanner bolt drain north --to west --wait")).toEqual([]);
  await operator.run(west, `${prepare} --patterns db*.example.com,app*.example.com`);
  await ok(west, "config reload");
  await grow("app3.example.com");
  expect(await operator.run(north, "spanner leave --yes")).toEqual([]);
  await north.end();

  // The founder hands the rest on, and retires.
  const costs = await operator.run(west, "spanner bolt drain east --wait");
  expect(new Set(costs.map(({ about }) => about))).toEqual(new Set(["token-addresses"]));
  await operator.run(west, `${prepare} --take-rest`);
  await ok(west, "config reload");
  await operator.renew(
    west,
    costs.filter(({ about }) => about === "token-addresses"),
  );
  const ending = await operator.run(east, "spanner leave --yes");
  expect(ending.map(({ about }) => about)).toContain("versions");
  await east.end();
  await grow("mail1.example.com");

  await expect.poll(async () => Object.values(await boltsOf(west))).toEqual(machines.map(() => "west"));
  await expectAllSay("two");
  const { bolts, findings = [] } = expectAnswer(await west.ask("status", {}), "status").status;
  expect(bolts).toMatchObject([{ name: "west", takesRest: true }]);
  expect(findings.filter(({ result }) => result !== "ok")).toEqual([]);
  expect(operator.typed).toHaveLength(20);
});
