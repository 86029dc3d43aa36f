/** A real bolt with the default intervals on a host of a network, and the programs that run beside it. */
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { promisify } from "node:util";
import { stringify } from "yaml";
import { makeFolder, secretFolderMode } from "../../../src/adapters/os/files.ts";
import type { StatusJson } from "../../../src/adapters/status/status-json.ts";
import { AdminClient } from "../../../src/programs/admin-api/client.ts";
import { localSocketPath } from "../../../src/programs/admin-api/http/local-socket.ts";
import { eventually, expectAnswer, readConfig, type Licenser } from "../../../src/programs/trial/trial.ts";
import type { Network } from "../network/network.ts";
import { programPath } from "../network/preflight.ts";
import { programFile } from "../../../src/programs/trial/program-file.ts";
import { atExit, writeText } from "./setup.ts";

/** Long enough for a transfer on the worst line. */
export const timeoutMs = 900_000;
const startMs = 120_000;

export interface BoltSite {
  readonly network: Network;
  readonly folder: string;
  readonly license: Licenser;
}

export class HostedBolt {
  readonly host: number;
  readonly name: string;
  readonly configFile: string;
  readonly dataDir: string;
  readonly client: AdminClient;
  readonly program: HostedProgram;

  private constructor({ network, folder }: BoltSite, host: number) {
    this.host = host;
    this.name = nameOf(host);
    this.configFile = join(folder, `${this.name}.yaml`);
    this.dataDir = join(folder, this.name);
    const otherwise = (): never => {
      throw new Error(`${this.name} does not listen at its local socket`);
    };
    this.client = new AdminClient({ socket: localSocketPath(this.dataDir), user: null, otherwise, timeoutMs });
    this.program = new HostedProgram(
      network.command(host, process.execPath, [programFile("server"), "--config", this.configFile]),
    );
  }

  /** `settings` are further sections of server.yaml. It founds a spanner, unless it has a `sponsor`. */
  static async start(site: BoltSite, host: number, sponsor?: HostedBolt, settings: object = {}): Promise<HostedBolt> {
    const name = nameOf(host);
    const server = { hostname: site.network.address(host), data_dir: join(site.folder, name) };
    const spanner = { mode: "spanner", spanner_id: "bench", name, patterns: [`*.${name}.example.com`] };
    const file = writeText(
      join(site.folder, `${name}.yaml`),
      stringify({ server, spanner, log: { format: "json" }, ...settings }),
    );
    makeFolder(server.data_dir, secretFolderMode);
    await site.license(readConfig(file), { nodes: "1000", expires: "365d" });
    const bolt = new HostedBolt(site, host);
    await bolt.program.until(async () => (await bolt.client.get("/readyz")).includes('"ready":true'));
    if (sponsor === undefined) expectAnswer(await bolt.client.ask("init", {}), "founded");
    else expectAnswer(await bolt.client.ask("join", { code: await sponsor.invite() }), "joined");
    return bolt;
  }

  async status(): Promise<StatusJson> {
    return expectAnswer(await this.client.ask("status", {}), "status").status;
  }

  async invite(): Promise<string> {
    return expectAnswer(await this.client.ask("invite", {}), "invited").code ?? "";
  }
}

/** A program that runs until it is killed. Its environment is empty, so that no variable changes a default. */
export class HostedProgram {
  readonly process: ChildProcess;
  /** All that it has printed. */
  log = "";

  constructor(line: [string, string[]]) {
    const child = spawn(...line, { env: {} });
    this.process = child;
    atExit(() => child.kill("SIGKILL"));
    for (const output of [child.stdout, child.stderr]) output.on("data", (text: Buffer) => (this.log += String(text)));
  }

  /** Waits until it is ready, and throws with its last words if it ends instead. */
  async until(isReady: () => Promise<boolean>): Promise<void> {
    const { process: child } = this;
    const told = (what: string): string => `${child.spawnargs.slice(3).join(" ")} ${what}: ${this.log.slice(-2_000)}`;
    const isUp = (): Promise<boolean> => {
      if ((child.exitCode ?? child.signalCode) !== null) throw new Error(told("has ended"));
      return isReady().catch(() => false);
    };
    await eventually(isUp, startMs, () => told("is not ready"));
  }

  async kill(): Promise<void> {
    if (this.process.kill("SIGKILL")) await once(this.process, "exit");
  }
}

/** Runs a program of this machine on a host, and returns what it prints. */
export async function runOn(
  network: Network,
  host: number,
  program: string,
  args: string[],
  env: NodeJS.ProcessEnv = {},
): Promise<string> {
  const line = network.command(host, program.startsWith("/") ? program : programPath(program), args);
  return (await promisify(execFile)(...line, { env, timeout: timeoutMs })).stdout;
}

export function nameOf(host: number): string {
  return `b${host + 1}`;
}
