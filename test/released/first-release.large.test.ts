/** The bolts and agents of the first release beside today's, and that release on today's data. */
import { execFileSync } from "node:child_process";
import { createHash } from "node:crypto";
import { readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { TrialMachine } from "../../src/programs/trial/trial-agent.ts";
import { managedFile, writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { programs } from "../support/run-program.ts";
import { TrialAgent, tokenOf } from "../support/trial-agent.ts";
import { TrialFleet } from "../support/trial-fleet.ts";
import { restart } from "./neighbors.ts";
import { Workshop } from "./spanner.ts";

const waitMs = 60_000;

test.each(["the release", "today"] as const)(
  "RL-4 a bolt and an agent of a release live beside today's, in a spanner that a bolt of %s founded",
  async (founderIs) => {
    using workshop = new Workshop();
    const then = workshop.releasedPrograms();
    const vigo = { east: then.vigo, west: programs.vigo };
    const fleet = await TrialFleet.prepare({ names: ["east", "west"], checkin: "1s" });
    onTestFinished(() => fleet.end());
    const east = fleet.server("east");
    const west = fleet.server("west");
    east.start([], then.vigosrv);
    west.start([], programs.vigosrv);
    await Promise.all([east.ready(), west.ready()]);
    const [founder, joiner] = founderIs === "today" ? [west, east] : [east, west];
    expectAnswer(await founder.ask("init", {}), "founded");
    const { code } = expectAnswer(await founder.ask("invite", {}), "invited");
    expectAnswer(await joiner.ask("join", { code: code ?? "" }), "joined");
    writeTrialStacks(founder.dataDir, 1);
    expectAnswer(await founder.ask("config-publish", {}), "published");

    const agents = ["db1.east", "db2.east", "db1.west", "db2.west"].map((name, at) => {
      return { machine: new TrialAgent(`${name}.example.com`), program: at % 2 === 0 ? vigo.east : vigo.west };
    });
    for (const [at, { machine, program }] of agents.entries()) {
      const token = await tokenOf(at < 2 ? west : east, machine.hostname);
      const words = ["enrol", "--token", token, "--hostname", machine.hostname, "--root", machine.root];
      execFileSync(process.execPath, [program, ...words], { stdio: "pipe" });
      TrialMachine.prototype.start.call(machine, ["run"], program);
      onTestFinished(() => machine.signal("SIGKILL"));
    }
    await isConverged([east, west], "east east west west");

    for (const { machine } of agents) {
      const [from, to] = machine.hostname.includes("east") ? ["east", "west"] : ["west", "east"];
      const order = { envoy: machine.hostname, from, to };
      expectAnswer(await fleet.server(to).ask("reassign", order), "reassigned");
    }
    await isConverged([east, west], "west west east east");
    for (const { machine } of agents) {
      expect(readFileSync(join(machine.root, managedFile), "utf8")).toContain(machine.hostname);
    }
    for (const server of [east, west]) {
      const machinesWithRuns = async (): Promise<number> => {
        const { runs } = expectAnswer(await server.ask("runs", {}), "runs");
        return new Set(runs.map(({ hostname }) => hostname)).size;
      };
      await expect.poll(machinesWithRuns).toBe(agents.length);
    }
  },
);

test("ST-9 a release that cannot read the database refuses to start, and leaves every file as it was", async () => {
  using workshop = new Workshop();
  const fleet = await TrialFleet.founded({ names: ["east"] });
  onTestFinished(() => fleet.end());
  const east = fleet.server("east");
  await east.end();
  const files = (): string[] =>
    readdirSync(east.dataDir, { recursive: true, encoding: "utf8" })
      .filter((name) => !name.startsWith("lock."))
      .map((name) => join(east.dataDir, name))
      .filter((path) => statSync(path).isFile())
      .map((path) => `${path} ${createHash("sha256").update(readFileSync(path)).digest("hex")}`);
  const stored = files();
  await expect(restart(east, workshop.releasedPrograms())).rejects.toThrow("east ended");
  await expect.poll(() => east.log()).toContain("DATABASE_NEWER");
  expect(files()).toEqual(stored);
});

/** Every bolt tells that each envoy, by hostname, is served by the bolt named, and as its policy says. */
async function isConverged(servers: readonly TrialServer[], bolts: string): Promise<void> {
  for (const server of servers) {
    const told = async (): Promise<string> => {
      const { envoys } = expectAnswer(await server.ask("envoys", { source: "fanout" }), "envoys");
      const sorted = envoys.toSorted((a, b) => byHome(a.hostname).localeCompare(byHome(b.hostname)));
      const fit = sorted.filter(({ status, reachability }) => status === "converged" && reachability === "online");
      return fit.map(({ boltName }) => boltName).join(" ");
    };
    await expect.poll(told, { timeout: waitMs }).toBe(bolts);
  }
}

/** db1.east.example.com comes before all of west. */
function byHome(hostname: string): string {
  return hostname.split(".").slice(0, 2).reverse().join(".");
}
