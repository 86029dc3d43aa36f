/** Starts a spanner and a cluster of Serf on the hosts of one network, and puts the same questions to both. */
import type { ChildProcess } from "node:child_process";
import { randomBytes, randomUUID } from "node:crypto";
import { required } from "../../../src/core/kernel/assert.ts";
import { trialLicenses } from "../../../src/programs/trial/trial.ts";
import type { Network } from "../network/network.ts";
import { programPath } from "../network/preflight.ts";
import { HostedBolt, HostedProgram, nameOf, runOn } from "./hosted-bolt.ts";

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

export async function startBolts(network: Network, folder: string): Promise<Cluster> {
  const site = { network, folder, license: trialLicenses(folder) };
  const bolts: HostedBolt[] = [];
  for (const host of hosts) bolts.push(await HostedBolt.start(site, host, bolts[0]));
  const at = (host: number): HostedBolt => required(bolts[host], "a host has no bolt");
  return {
    name: "vigo",
    processes: bolts.map(({ program }) => program.process),
    missedBy: async (host) => (await at(host).status()).bolts.filter(({ linkUp }) => linkUp === false).length,
    write: async (host) => void (await at(host).invite()),
    isWhole: () => {
      const digests = new Set<string | null>();
      return holdsOnAll(async (host) => {
        const { bolts: shown, digest } = await at(host).status();
        const fresh = shown.filter(({ marks }) => marks.length === 0);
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
    const agent = new HostedProgram(network.command(host, programPath("serf"), args));
    await agent.until(async () => (await membersAt(host)).length > 0);
    processes.push(agent.process);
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

/** Stops at the first host that says no, because each question takes processor time from what is measured. */
async function holdsOnAll(holdsOn: (host: number) => Promise<boolean>): Promise<boolean> {
  for (const host of hosts) if (!(await holdsOn(host))) return false;
  return true;
}
