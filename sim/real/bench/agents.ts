/**
 * Measures what an agent costs its bolt: the server's processor time for one check-in, on an open stream and as a unary
 * call, and its memory for one connected envoy. The same messages go to a server with nothing but grpc-js, in
 * turns, so that figures of different machines and hours can be compared.
 */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { createEd25519 } from "../../../src/adapters/crypto/ed25519.ts";
import { envoyTlsOf } from "../../../src/adapters/crypto/envoy-certificate.ts";
import type { BoltEndpoint } from "../../../src/core/fleet-model/statement.ts";
import type { BoltId } from "../../../src/core/kernel/id.ts";
import type { Hostname } from "../../../src/core/pattern/hostname.ts";
import { sealAgentRequest } from "../../../src/core/wire/agent-frames.ts";
import type { AgentConnection } from "../../../transports/grpc/agent-connection.ts";
import { repeated, type Report } from "../../bench/figure.ts";
import { connectAgent, emptyCheckIn, sendCheckIn, type CallKind } from "./load-agent.ts";
import { connectsAtOnce, eachOf, enrollAll, enrollmentToken, loadedServer, restMs, usageOf } from "./setup.ts";

const atOnce = 64;
/** Rounds of one request from each agent. V8 is still compiling the bolt's code after 10,000 check-ins. */
const warmRounds = { stream: 20, unary: 5 };
const turns = { stream: 10, unary: 3 };
const roundsPerTurn = 5;

/** A server with its connected agents. */
interface Side {
  readonly server: { readonly pid?: number | undefined };
  readonly round: (kind: CallKind) => Promise<void>;
  /** Connects so many further agents, each with an open stream. */
  readonly grow: (count: number) => Promise<unknown>;
}

interface Cost {
  /** The server's processor time for one check-in. */
  readonly cpuUs: number;
  /** The rate of check-ins, with both sides on one machine. */
  readonly perS: number;
}

export async function benchAgents(report: Report, { agents: count }: { agents: number }): Promise<void> {
  const { server, agents, rssPerEnvoyKb } = await loadedServer(count);
  let last = count;
  const bolt: Side = {
    server,
    round: (kind) =>
      eachOf(agents.slice(1), atOnce, async (agent) => {
        const outcome = await agent.checkIn(kind);
        if (outcome !== "served") throw new Error(`a check-in was not served but ${outcome}`);
      }),
    grow: async (more) =>
      enrollAll(
        server,
        await enrollmentToken(server, more),
        repeated(more, () => ++last),
      ),
  };
  const bare = await grpcAlone(count);
  for (const kind of ["stream", "unary"] as const) {
    const ofBolt = await meter(bolt, kind, count);
    const ofBare = await meter(bare, kind, count);
    for (let turn = 0; turn < turns[kind]; turn++) for (const one of [ofBolt, ofBare]) await one.turn();
    report(`checkin_${kind}_cpu_us`, ofBolt.cost().cpuUs, "us");
    report(`grpc_alone_${kind}_cpu_us`, ofBare.cost().cpuUs, "us");
    if (kind === "unary") continue;
    report("checkins_per_s_stream", ofBolt.cost().perS, "1/s");
    // Further agents would fit into the memory that the garbage of unary calls leaves free, so they come before those.
    report("rss_per_envoy_kb", rssPerEnvoyKb, "kB");
    report("rss_per_further_envoy_kb", await furtherKb(bolt, count), "kB");
    report("grpc_alone_rss_per_further_kb", await furtherKb(bare, count), "kB");
  }
  await server.end("SIGKILL");
}

/** The memory for each further agent. The first `count` are left out: they bring V8's young generation to its full size. */
async function furtherKb({ server, grow }: Side, count: number): Promise<number> {
  await grow(count);
  const beforeKb = usageOf(server).rssKb;
  await grow(2 * count);
  return (usageOf(server).rssKb - beforeKb) / (2 * count);
}

async function grpcAlone(count: number): Promise<Side> {
  const program = fileURLToPath(new URL("./bare-server.js", import.meta.url));
  const server = spawn(process.execPath, [program], { stdio: ["pipe", "pipe", "inherit"] });
  const [line] = (await once(createInterface(server.stdout), "line")) as [string];
  const endpoint = JSON.parse(line) as BoltEndpoint;
  const held = { fence: 0, generation: 1, owner: "0".repeat(64) as BoltId };
  const tls = envoyTlsOf(createEd25519().generate(new Uint8Array(32)));
  const connections: AgentConnection[] = [];
  const bytes = sealAgentRequest({ ...emptyCheckIn, hostname: "web1.east.example.com" as Hostname, held });
  const ask = async (connection: AgentConnection, kind: CallKind): Promise<void> => {
    const outcome = await sendCheckIn(connection, kind, bytes);
    if (!outcome.ok) throw new Error(`a message was not answered: ${outcome.detail}`);
  };
  const grow = (length: number): Promise<void> =>
    eachOf(Array.from({ length }), connectsAtOnce, async () => {
      const connection = await connectAgent(endpoint, tls);
      connections.push(connection);
      await ask(connection, "stream");
    });
  await grow(count);
  return { server, grow, round: (kind) => eachOf(connections.slice(0, count), atOnce, (one) => ask(one, kind)) };
}

/** Warms a server up. The cost is then that of its turns, less the processor time that it uses when idle. */
async function meter(
  { server, round }: Side,
  kind: CallKind,
  count: number,
): Promise<{ turn(): Promise<void>; cost(): Cost }> {
  for (let done = 0; done < warmRounds[kind]; done++) await round(kind);
  await sleep(restMs);
  const cpuBeforeRestMs = usageOf(server).cpuMs;
  await sleep(restMs);
  const idleShare = (usageOf(server).cpuMs - cpuBeforeRestMs) / restMs;
  const sum = { cpuMs: 0, tookMs: 0, requests: 0 };
  return {
    turn: async () => {
      const cpuBeforeMs = usageOf(server).cpuMs;
      const beganAt = performance.now();
      for (let done = 0; done < roundsPerTurn; done++) await round(kind);
      sum.tookMs += performance.now() - beganAt;
      sum.cpuMs += usageOf(server).cpuMs - cpuBeforeMs;
      sum.requests += roundsPerTurn * count;
    },
    cost: () => ({
      cpuUs: ((sum.cpuMs - idleShare * sum.tookMs) * 1_000) / sum.requests,
      perS: (sum.requests * 1_000) / sum.tookMs,
    }),
  };
}
