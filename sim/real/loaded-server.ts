/** One real vigosrv with its database, in a process of its own, and agents of this process enrolled there. */
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { expectAnswer, foundTrial, freePort, prepareTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import { decodeToken } from "../../src/core/wire/token-text.ts";
import { LoadAgent } from "./load-agent.ts";

const ticksPerS = 100;
const atOnce = 16;

export interface LoadedServer {
  readonly server: TrialServer;
  readonly agents: readonly LoadAgent[];
  /** The server's memory for each agent, kB. */
  readonly rssPerEnvoyKb: number;
}

/** Measures with so many agents connected; the server and its folder are gone afterwards, whatever happened. */
export async function withAgents<T>(count: number, measure: (loaded: LoadedServer) => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "vigo-bench-"));
  const quiet = { interval: "30s", multicast: "off", checkin: "1h" } as const;
  const servers = await prepareTrial({ folder, names: ["east"], multicastPort: await freePort(), ...quiet });
  const agents: LoadAgent[] = [];
  try {
    const [server] = servers;
    if (server === undefined) throw new Error("no server was prepared");
    server.start();
    await server.ready();
    await foundTrial(servers);
    const made = expectAnswer(await server.ask("token-create", { pattern: "*", count: count + 1 }), "voucher");
    const token = decodeToken(made.token ?? "", createEd25519());
    if (!token.ok) throw new Error(token.refusal.message);
    const enrollmentToken = token.value.token;
    // The first agent warms up the server, so that code and caches do not count as memory of envoys.
    agents.push(await LoadAgent.enroll(count, server, enrollmentToken));
    await settled();
    const before = usageOf(server).rssKb;
    const numbers = Array.from({ length: count }, (_, number) => number);
    await eachOf(numbers, atOnce, async (number) => {
      agents.push(await LoadAgent.enroll(number, server, enrollmentToken));
    });
    await settled();
    return await measure({ server, agents, rssPerEnvoyKb: (usageOf(server).rssKb - before) / count });
  } finally {
    for (const agent of agents) agent.close();
    await Promise.all(servers.map((server) => server.end("SIGKILL")));
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Processor time of all threads of the server, ms, and its resident memory, kB. */
export function usageOf({ pid }: Pick<TrialServer, "pid">): { readonly cpuMs: number; readonly rssKb: number } {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const rss = /VmRSS:\s+(\d+)/u.exec(readFileSync(`/proc/${pid}/status`, "utf8"));
  return { cpuMs: ((Number(fields[11]) + Number(fields[12])) * 1_000) / ticksPerS, rssKb: Number(rss?.[1]) };
}

/** Does the work for each item, so many at a time. */
export async function eachOf<T>(items: readonly T[], most: number, work: (item: T) => Promise<void>): Promise<void> {
  const waiting = items.values();
  const worker = async (): Promise<void> => {
    for (const item of waiting) await work(item);
  };
  await Promise.all(Array.from({ length: most }, worker));
}

/** Waits for the aftermath of a load: writes, garbage, beacons. */
export function settled(): Promise<void> {
  return new Promise((resolve) => setTimeout(resolve, 3_000));
}
