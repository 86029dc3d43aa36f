/** A real primary `one` and its standby `two` for one test, paired by the commands of docs/operating/standby.md. */
import { randomInt } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { runsOfEnvoyMax } from "../../src/core/protocol/durable.ts";
import type { StatusJson } from "../../src/adapters/status/status-json.ts";
import type { AnswerJson } from "../../src/programs/admin-api/verbs.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { eventually, expectAnswer, type TrialServer } from "../../src/programs/trial/trial.ts";
import { MemoryAgent } from "./memory-agent.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { cli } from "./run-program.ts";
import { tempFolder } from "./temp-folder.ts";
import { tokenOf } from "./trial-agent.ts";
import { TrialFleet } from "./trial-fleet.ts";

/** The options of a test that VIGO_PAIR_ROUNDS repeats. */
export const rounds: { readonly repeats: number } = { repeats: Number(process.env["VIGO_PAIR_ROUNDS"] ?? 1) - 1 };

export interface PairOptions {
  readonly sync?: "none" | "one";
  readonly journal?: string;
  /** Each stands by for the other. */
  readonly mutual?: boolean;
  /** Standalone, on the free tier, unless given. */
  readonly mode?: "standalone" | "spanner";
  /** They enroll before the standby joins, and report a run at each check-in. */
  readonly agents?: number;
  readonly checkin?: string;
  /** Further servers, which are prepared and not started. */
  readonly others?: readonly string[];
}

/** Waits until it holds. */
export function until(what: string, holds: () => Promise<boolean> | boolean): Promise<void> {
  return eventually(
    async () => holds(),
    waitTimeoutMs,
    () => `it never came about that ${what}`,
    200,
  );
}

/** The output of a command line of vigocli that has to succeed, with its notes. */
export async function order(server: TrialServer, line: string): Promise<string> {
  const { code, out, err } = await cli(server, line.split(" "));
  expect(code, `${line}: ${out}${err}`).toBe(0);
  return out + err;
}

export async function statusOf(server: TrialServer): Promise<StatusJson> {
  return expectAnswer(await server.ask("status", {}), "status").status;
}

/** Writes the inside of `peers: {}`; a running server needs SIGHUP. */
export function setPeers({ configFile }: TrialServer, peers: string): void {
  writeFileSync(configFile, `${readFileSync(configFile, "utf8").replace(/^peers:.*\n/mu, "")}peers: {${peers}}\n`);
}

export async function reloadPeers(server: TrialServer, peers: string): Promise<void> {
  setPeers(server, peers);
  await order(server, "license update");
}

export class Pair {
  readonly fleet: TrialFleet;
  readonly primary: TrialServer;
  readonly standby: TrialServer;
  readonly agents: MemoryAgent[] = [];
  readonly recoveryFile: string = join(tempFolder(), "recovery.key");
  readonly #options: PairOptions;

  private constructor(fleet: TrialFleet, options: PairOptions) {
    this.fleet = fleet;
    this.primary = fleet.server("one");
    this.standby = fleet.server("two");
    this.#options = options;
  }

  /** Files alone; all that is started later ends with the test. */
  static async prepare(options: PairOptions = {}): Promise<Pair> {
    const { sync = "none", journal = "64MiB", mutual = false, mode = "standalone", checkin = "2s" } = options;
    const names = ["one", "two", ...(options.others ?? [])];
    const pair = new Pair(await TrialFleet.prepare({ names, interval: "1s", multicast: "off", checkin }), options);
    onTestFinished(() => {
      for (const agent of pair.agents) agent.stop();
      return pair.fleet.end();
    });
    for (const { configFile, dataDir } of mode === "standalone" ? pair.fleet.servers : []) {
      writeFileSync(
        configFile,
        readFileSync(configFile, "utf8").replaceAll(/^ {2}(mode|spanner_id|patterns):.*\n/gmu, ""),
      );
      rmSync(join(dataDir, "license"), { recursive: true });
    }
    const copied = `sync: ${sync}, journal: ${journal}`;
    setPeers(pair.primary, `standby: two, ${copied}${mutual ? ", standby_of: [two]" : ""}`);
    setPeers(pair.standby, `standby_of: [one]${mutual ? `, standby: one, ${copied}` : ""}`);
    return pair;
  }

  static async start(options: PairOptions = {}): Promise<Pair> {
    const pair = await Pair.prepare(options);
    await pair.form();
    return pair;
  }

  /** Starts both unless they run, and returns once the copy is whole and all agents know the standby. */
  async form(): Promise<void> {
    const { primary, standby } = this;
    if (primary.pid === undefined) await this.fleet.start("one", "two");
    if (this.#options.mode === "spanner") await order(primary, `spanner init --recovery-out ${this.recoveryFile}`);
    // The primary may be of an earlier release.
    writeTrialStacks(primary.dataDir, 1);
    await order(primary, "config publish --yes");
    await this.enroll(this.#options.agents ?? 0);
    await this.join(standby, primary);
    await this.copied();
    if (this.#options.mutual === true) await this.copied(standby);
    const key = (await statusOf(standby)).self ?? "";
    await until("all know the standby", () => this.agents.every((agent) => agent.knows(key)));
  }

  /** Returns all that the two commands said. */
  async join(joiner: TrialServer, inviter: TrialServer): Promise<string> {
    const file = join(tempFolder(), "invite.txt");
    const invited = await order(inviter, `peer invite --out ${file} --recovery-out ${this.recoveryFile}`);
    return invited + (await order(joiner, `peer join --code-file ${file}`));
  }

  startAgent(label: string, token: string): MemoryAgent {
    const agent = new MemoryAgent(`${label}.one.example.com`, token);
    this.agents.push(agent);
    agent.start();
    return agent;
  }

  /** Starts so many more agents, and waits until they are served. */
  async enroll(count: number, at: TrialServer = this.primary): Promise<readonly MemoryAgent[]> {
    const token = await tokenOf(at, "*", count + 1);
    const first = this.agents.length;
    const added = Array.from({ length: count }, (_, n) => this.startAgent(`web${first + n}`, token));
    await until("all are enrolled", () => added.every(({ server }) => server !== undefined));
    return added;
  }

  /** Waits until the standby has all that this server has written so far. */
  async copied(server: TrialServer = this.primary): Promise<void> {
    let wanted: number | undefined;
    await until("the copy has caught up", async () => {
      const { sending = null } = (await statusOf(server)).pair ?? {};
      if (sending === null) return false;
      wanted ??= sending.position;
      return sending.state === "following" && (sending.acknowledged ?? -1) >= wanted;
    });
  }

  /** SIGKILL at a random moment. */
  async kill(server: TrialServer, withinMs = 1_500): Promise<void> {
    await sleep(randomInt(withinMs));
    await server.end("SIGKILL");
  }

  loseDatabase({ dataDir }: TrialServer): void {
    rmSync(join(dataDir, "db"), { recursive: true });
  }

  promote(): Promise<string> {
    return order(this.standby, "server promote one --yes");
  }

  /** Waits until this server has answered a further check-in of each. */
  async servedBy(server: TrialServer, agents: readonly MemoryAgent[] = this.agents): Promise<void> {
    const { self } = await statusOf(server);
    const before = agents.map(({ served }) => served.length);
    await until(`${server.name} serves all`, () =>
      agents.every((agent, at) => agent.server === self && agent.served.length !== before[at]),
    );
  }

  /** The runs that an agent was told are noted, and that `runs list` at this server lacks. */
  async missingRuns(server: TrialServer): Promise<readonly string[]> {
    // A slow test outlasts the first runs. The server may have one more than it has acknowledged.
    const kept = (noted: readonly number[]): number[] =>
      noted.filter((run) => run > Math.max(...noted) + 1 - runsOfEnvoyMax);
    const missing = new Set(
      this.agents.flatMap(({ hostname, noted }) => kept(noted).map((run) => `${hostname} ${run}`)),
    );
    let cursor: string | null = null;
    do {
      const answer: AnswerJson = await server.ask("runs", { limit: 200, cursor });
      const { runs, next }: Extract<AnswerJson, { answer: "runs" }> = expectAnswer(answer, "runs");
      for (const { hostname, number } of runs) missing.delete(`${hostname ?? ""} ${number}`);
      cursor = next;
    } while (cursor !== null);
    return [...missing];
  }
}
