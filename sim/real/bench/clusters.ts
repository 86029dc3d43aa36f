/** Starts a spanner and a cluster of Serf on the hosts of one network, and puts the same questions to both. */
import { execFile, spawn, type ChildProcess } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { join } from "node:path";
import { promisify } from "node:util";
import { stringify } from "yaml";
import { makeFolder, secretFolderMode } from "../../../src/adapters/os/files.ts";
import type { StatusJson } from "../../../src/adapters/status/status-json.ts";
import { AdminClient } from "../../../src/programs/admin-api/client.ts";
import { localSocketPath } from "../../../src/programs/admin-api/http/local-socket.ts";
import { eventually, expectAnswer, readConfig, trialLicenses } from "../../../src/programs/trial/trial.ts";
import type { Network } from "../network/network.ts";
import { programPath } from "../network/preflight.ts";
import { atExit, programFile, writeText } from "./setup.ts";

export interface Cluster {
  readonly name: "vigo" | "serf";
  /** The process on each host. */
  readonly processes: readonly ChildProcess[];
  /** How many members this host shows as unreachable. */
  missedBy(host: number): Promise<number>;
  /** Changes something on this host that all others have to learn. */
  write(host: number): Promise<void>;
  /** Whether every host shows all others as well, and has all that was written. */
  isWhole(): Promise<boolean>;
}

export const hosts: readonly number[] = [0, 1, 2, 3, 4];
export const serfPort = 7_946;
const timeoutMs = 120_000;

export async function startBolts(network: Network, folder: string): Promise<Cluster> {
  const license = trialLicenses(folder);
  const dataDir = (host: number): string => join(folder, nameOf(host));
  const otherwise = (): never => {
    throw new Error("a bolt does not listen at its local socket");
  };
  const at = (host: number): AdminClient =>
    new AdminClient({ socket: localSocketPath(dataDir(host)), user: null, otherwise, timeoutMs });
  const statusAt = async (host: number): Promise<StatusJson> =>
    expectAnswer(await at(host).ask("status", {}), "status").status;
  const invite = async (host: number): Promise<string> =>
    expectAnswer(await at(host).ask("invite", {}), "invited").code ?? "";
  const processes: ChildProcess[] = [];
  for (const host of hosts) {
    const name = nameOf(host);
    const server = { hostname: network.address(host), data_dir: dataDir(host) };
    const spanner = { mode: "spanner", spanner_id: "bench", name, patterns: [`*.${name}.example.com`] };
    const file = writeText(join(folder, `${name}.yaml`), stringify({ server, spanner }));
    makeFolder(dataDir(host), secretFolderMode);
    await license(readConfig(file), { nodes: "1000", expires: "365d" });
    const line = network.command(host, process.execPath, [programFile("server"), "--config", file]);
    processes.push(await start("vigosrv", line, async () => (await at(host).get("/readyz")).includes('"ready":true')));
    if (host === 0) expectAnswer(await at(host).ask("init", {}), "founded");
    else expectAnswer(await at(host).ask("join", { code: await invite(0) }), "joined");
  }
  return {
    name: "vigo",
    processes,
    missedBy: async (host) => (await statusAt(host)).bolts.filter(({ linkUp }) => linkUp === false).length,
    write: async (host) => void (await invite(host)),
    isWhole: () => {
      const digests = new Set<string | null>();
      return holdsOnAll(async (host) => {
        const { bolts, digest } = await statusAt(host);
        const fresh = bolts.filter(({ marks }) => marks.length === 0);
        return fresh.length === hosts.length - 1 && digests.add(digest).size === 1;
      });
    },
  };
}

interface SerfMember {
  readonly name: string;
  readonly status: string;
  readonly tags: { readonly written?: string };
}

export async function startSerf(network: Network): Promise<Cluster> {
  const key = randomBytes(32).toString("base64");
  const serf = (host: number, ...args: string[]): Promise<string> => runOn(network, host, "serf", args);
  const membersAt = async (host: number): Promise<SerfMember[]> =>
    (JSON.parse(await serf(host, "members", "-format=json")) as { members: SerfMember[] }).members;
  const processes: ChildProcess[] = [];
  for (const host of hosts) {
    const args = ["agent", `-node=${nameOf(host)}`, `-bind=${network.address(host)}:${serfPort}`, `-encrypt=${key}`];
    const line = network.command(host, programPath("serf"), args);
    processes.push(await start("serf", line, async () => (await membersAt(host)).length > 0));
    if (host > 0) await serf(host, "join", network.address(0));
  }
  const written = new Map<string, string>();
  const isWell = ({ name, status, tags }: SerfMember): boolean =>
    status === "alive" && tags.written === written.get(name);
  return {
    name: "serf",
    processes,
    missedBy: async (host) => (await membersAt(host)).filter(({ status }) => status === "failed").length,
    write: async (host) => {
      const value = randomUUID();
      written.set(nameOf(host), value);
      await serf(host, "tags", "-set", `written=${value}`);
    },
    isWhole: () => holdsOnAll(async (host) => (await membersAt(host)).filter(isWell).length === hosts.length),
  };
}

/** Runs a program of this machine on a host, and returns what it prints. */
export async function runOn(network: Network, host: number, program: string, args: string[]): Promise<string> {
  const line = network.command(host, programPath(program), args);
  return (await promisify(execFile)(...line, { env: {}, timeout: timeoutMs })).stdout;
}

/** Starts a server and waits until it is ready. Its environment is empty, so that no variable changes a default. */
async function start(name: string, line: [string, string[]], isReady: () => Promise<boolean>): Promise<ChildProcess> {
  const child = spawn(...line, { env: {} });
  atExit(() => child.kill("SIGKILL"));
  let lastWords = "";
  for (const output of [child.stdout, child.stderr]) output.on("data", (text: Buffer) => (lastWords = String(text)));
  const isUp = (): Promise<boolean> => {
    if ((child.exitCode ?? child.signalCode) !== null) throw new Error(`${name} has ended: ${lastWords}`);
    return isReady().catch(() => false);
  };
  await eventually(isUp, timeoutMs, () => `${name} does not answer: ${lastWords}`);
  return child;
}

/** Stops at the first host that says no, because each question takes processor time from what is measured. */
async function holdsOnAll(holdsOn: (host: number) => Promise<boolean>): Promise<boolean> {
  for (const host of hosts) if (!(await holdsOn(host))) return false;
  return true;
}

function nameOf(host: number): string {
  return `b${host + 1}`;
}
