/**
 * What the benchmarks with real servers share: folders, servers, enrolled agents, and the usage of a process. Each
 * benchmark, called a part of `vigosim bench`, has a process of its own, so its servers are killed and its folders
 * removed when that process exits.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import type { SignedEnrollmentToken } from "../../../src/core/fleet-model/statement.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { decodeToken } from "../../../src/core/wire/token-text.ts";
import {
  expectAnswer,
  foundTrial,
  freePort,
  prepareTrial,
  type TrialOptions,
  type TrialServer,
} from "../../../src/programs/trial/trial.ts";
import { repeated } from "../../bench/figure.ts";
import { LoadAgent } from "./load-agent.ts";

/** The unit of processor time in /proc. */
const ticksPerS = 100;
/** How many agents connect at a time. */
export const connectsAtOnce = 16;
/** Long enough for the aftermath of a load: writes, garbage, beacons. */
export const restMs = 3_000;

/** Runs `undo` when the process exits, also on a signal. What was registered last is undone first. */
export function atExit(undo: () => unknown): void {
  process.setMaxListeners(process.getMaxListeners() + 1).prependOnceListener("exit", undo);
  for (const signal of ["SIGINT", "SIGTERM"] as const)
    if (process.listenerCount(signal) === 0) process.on(signal, () => process.exit(1));
}

export function scratchFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "vigo-bench-"));
  // A server that was just killed may still create a file.
  atExit(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

/** Prepares servers with little traffic of their own, by default one named east. Nothing is started. */
export async function prepareServers(options: Partial<TrialOptions> = {}): Promise<[TrialServer, ...TrialServer[]]> {
  const folder = options.folder ?? scratchFolder();
  const quiet = { names: ["east"], interval: "30s", multicast: "off", checkin: "1h" } as const;
  const [first, ...others] = await prepareTrial({ ...quiet, multicastPort: await freePort(), ...options, folder });
  return [required(first, "no server was prepared"), ...others];
}

/** Starts a server and waits until it serves. If it is running, it is killed first. */
export async function restart(server: TrialServer): Promise<void> {
  await server.end("SIGKILL");
  server.start();
  atExit(() => server.signal("SIGKILL"));
  await server.ready();
}

/** One running server that has founded its spanner. */
export async function foundedServer(options: Partial<TrialOptions> = {}): Promise<TrialServer> {
  const [server] = await prepareServers(options);
  await restart(server);
  await foundTrial([server]);
  return server;
}

/** The text of a token with which `count` machines may enroll. */
export async function tokenText(server: TrialServer, pattern: string, count: number): Promise<string> {
  return expectAnswer(await server.ask("token-create", { pattern, count }), "voucher").token ?? "";
}

export async function enrollmentToken(server: TrialServer, count: number): Promise<SignedEnrollmentToken> {
  const token = decodeToken(await tokenText(server, "*", count), createEd25519());
  if (!token.ok) throw new Error(token.refusal.message);
  return token.value.token;
}

/** Enrolls the agents of these numbers, and leaves them connected. */
export async function enrollAll(
  server: TrialServer,
  token: SignedEnrollmentToken,
  numbers: readonly number[],
): Promise<LoadAgent[]> {
  const agents: LoadAgent[] = [];
  await eachOf(numbers, connectsAtOnce, async (number) => {
    agents.push(await LoadAgent.enroll(number, server, token));
  });
  return agents;
}

export interface LoadedServer {
  readonly server: TrialServer;
  readonly agents: readonly LoadAgent[];
  /** How much the server's memory grew for each agent, in kB. */
  readonly rssPerEnvoyKb: number;
}

/** One real vigosrv with its database, and agents of this process connected to it: `count`, and one to warm up. */
export async function loadedServer(count: number): Promise<LoadedServer> {
  // The license has room for those that a benchmark adds.
  const server = await foundedServer({ nodes: 4 * count + 1 });
  const token = await enrollmentToken(server, count + 1);
  // The first agent warms up the server, so that code and caches do not count as memory of envoys.
  const first = await LoadAgent.enroll(count, server, token);
  await sleep(restMs);
  const beforeKb = usageOf(server).rssKb;
  const others = await enrollAll(
    server,
    token,
    repeated(count, (number) => number),
  );
  await sleep(restMs);
  return { server, agents: [first, ...others], rssPerEnvoyKb: (usageOf(server).rssKb - beforeKb) / count };
}

export interface Usage {
  /** The processor time of all threads. */
  readonly cpuMs: number;
  /** Resident memory: at present, its part that is mapped from files, and the most so far. */
  readonly rssKb: number;
  readonly filesKb: number;
  readonly peakKb: number;
}

export function usageOf({ pid }: { readonly pid?: number | undefined }): Usage {
  const stat = readFileSync(`/proc/${pid}/stat`, "utf8");
  const [userTicks, systemTicks] = stat
    .slice(stat.lastIndexOf(")") + 2)
    .split(" ")
    .slice(11);
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  const kb = (name: string): number => Number(new RegExp(`${name}:\\s+(\\d+)`, "u").exec(status)?.[1]);
  const cpuMs = ((Number(userTicks) + Number(systemTicks)) * 1_000) / ticksPerS;
  return { cpuMs, rssKb: kb("VmRSS"), filesKb: kb("RssFile"), peakKb: kb("VmHWM") };
}

/** Does the work for each item, for at most `atOnce` at a time. */
export async function eachOf<T>(items: readonly T[], atOnce: number, work: (item: T) => Promise<void>): Promise<void> {
  const waiting = items.values();
  const worker = async (): Promise<void> => {
    for (const item of waiting) await work(item);
  };
  await Promise.all(repeated(atOnce, worker));
}

/** Writes a file, and the folders above it. Returns its path. */
export function writeText(path: string, text: string): string {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}
