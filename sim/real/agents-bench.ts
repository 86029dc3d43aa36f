/**
 * The cost of an agent for its bolt: the server's processor time for one check-in, on an open stream and unary, and its
 * memory for one connected envoy. The same messages to a server with nothing but grpc-js make hours and machines
 * comparable. Prints figures as JSON.
 *
 *   node .build/run/sim/real/agents-bench.js 1000
 */
import type { Figure } from "../bench/figure.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { encodeAgentRequest } from "../../src/core/wire/agent-frames.ts";
import { withBareServer, type BareServer } from "./bare-clients.ts";
import { eachOf, settled, usageOf, withAgents, type LoadedServer } from "./loaded-server.ts";

const atOnce = 64;
const warmRounds = 5;
const rounds = 20;
const timeoutMs = 60_000;

type How = "stream" | "unary";
interface Cost {
  /** The server's processor time for one check-in. */
  readonly cpuUs: number;
  /** The check-in rate with both sides on one machine. */
  readonly perS: number;
}

/** Measures `rounds` requests of each client, after some for warming up. */
async function cost<Asker>(
  server: BareServer["server"],
  askers: readonly Asker[],
  ask: (asker: Asker) => Promise<void>,
): Promise<Cost> {
  for (let round = 0; round < warmRounds; round++) await eachOf(askers, atOnce, ask);
  await settled();
  const restBegan = usageOf(server).cpuMs;
  await settled();
  const began = usageOf(server).cpuMs;
  const restShare = (began - restBegan) / 3_000;
  const beganAt = performance.now();
  for (let round = 0; round < rounds; round++) await eachOf(askers, atOnce, ask);
  const tookMs = performance.now() - beganAt;
  const cpuMs = usageOf(server).cpuMs - began - restShare * tookMs;
  const asked = rounds * askers.length;
  return { cpuUs: (cpuMs * 1_000) / asked, perS: (asked * 1_000) / tookMs };
}

function costOfBolt({ server, agents }: LoadedServer, how: How): Promise<Cost> {
  return cost(server, agents, async (agent) => {
    const outcome = await agent.checkIn(how);
    if (outcome !== "served") throw new Error(`a check-in was not served but ${outcome}`);
  });
}

function costOfGrpc({ server, lines }: BareServer, how: How): Promise<Cost> {
  const held = { fence: 0, generation: 1, owner: "0".repeat(64) as BoltId };
  const nothing = {
    receipt: null,
    assignment: null,
    adoptionRequest: null,
    fingerprint: "",
    reported: 0,
    fallback: 0,
    push: 0,
  };
  const hostname = "web1.east.example.com" as Hostname;
  const bytes = encodeAgentRequest({ type: "check-in", hostname, held, ...nothing });
  return cost(server, lines, async (line) => {
    const outcome = await (how === "stream" ? line.ask(bytes, timeoutMs) : line.unary("CheckIn", bytes, timeoutMs));
    if (!outcome.ok) throw new Error(`a message was not answered: ${outcome.detail}`);
  });
}

const count = Number(process.argv[2] ?? 1_000);
const figures = await withAgents(count, async (loaded): Promise<Figure[]> => {
  const stream = await costOfBolt(loaded, "stream");
  const unary = await costOfBolt(loaded, "unary");
  return [
    { name: "checkin_stream_cpu_us", value: stream.cpuUs, unit: "us" },
    { name: "checkin_unary_cpu_us", value: unary.cpuUs, unit: "us" },
    { name: "checkins_per_s_stream", value: stream.perS, unit: "1/s" },
    { name: "rss_per_envoy_kb", value: loaded.rssPerEnvoyKb, unit: "kB" },
  ];
});
const alone = await withBareServer(count, async (bare): Promise<Figure[]> => [
  { name: "grpc_alone_stream_cpu_us", value: (await costOfGrpc(bare, "stream")).cpuUs, unit: "us" },
  { name: "grpc_alone_unary_cpu_us", value: (await costOfGrpc(bare, "unary")).cpuUs, unit: "us" },
]);
process.stdout.write(`${JSON.stringify([...figures, ...alone])}\n`);
