/**
 * One real bolt and all its agents after a power cut: the server is killed and started, then all agents start in one
 * moment and come back over the span that it had named. Prints figures as JSON.
 *
 *   node .build/run/sim/real/power-cut-bench.js 30000
 */
import { fork, type ChildProcess } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { envoyTlsOf } from "../../src/adapters/crypto/envoy-certificate.ts";
import { connectionShares } from "../../src/adapters/os/descriptors.ts";
import { openSqliteStore } from "../../src/adapters/sqlite/store.ts";
import { ownSoftware } from "../../src/core/fleet-model/agent.ts";
import type { BoltEndpoint, SignedReceipt } from "../../src/core/fleet-model/statement.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { readOrThrow } from "../../src/core/kernel/bytes.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import { decodeAgentReply, encodeAgentRequest } from "../../src/core/wire/agent-frames.ts";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer, foundTrial, freePort, prepareTrial, type TrialServer } from "../../src/programs/trial/trial.ts";
import type { Figure } from "../bench/figure.ts";
import { AgentConnections } from "../../transports/grpc/agent-connections.ts";
import { keyOf, type HerdOptions, type HerdResult, type LastAnswer } from "./herd.ts";
import { usageOf } from "./loaded-server.ts";

/** Small herds have short pauses for garbage, which would count as the server's. */
const herdMax = 10_000;
/** They collect it seldom, for that takes processors from the server. */
const herdFlags = ["--min-semi-space-size=16", "--heap-growing-percent=400"];
const timeoutMs = 10_000;
const batch = 1_000;
/** Of the connections that the server takes; the rest is for those who hang up. */
const streamsShare = 0.97;

async function measure(server: TrialServer, herds: readonly ChildProcess[], count: number): Promise<Figure[]> {
  await restart(server);
  await foundTrial([server]);
  writeTrialStacks(server.dataDir);
  expectAnswer(await server.ask("config-publish", {}), "published");
  const { status } = expectAnswer(await server.ask("status", {}), "status");
  await server.end();
  const streamsMax = Math.floor((connectionShares().grpc * streamsShare) / herds.length);
  const endpoint = { bolt: status.self as BoltId, addresses: [`127.0.0.1:${server.grpcPort}`], tlsPin: server.pin() };
  const common = { genesis: status.genesis as RowId, endpoint, streamsMax };
  const first = (at: number): number => Math.floor((at * count) / herds.length);
  const made = herds.map((herd, at) =>
    ask<SignedReceipt[]>(herd, { ...common, from: first(at), count: first(at + 1) - first(at) }),
  );
  const receipts = (await Promise.all(made)).flat();
  await writeEnvoys(server, receipts);
  await restart(server);
  const last = await lastAnswer(endpoint, required(receipts[0], "there is no agent"));
  await restart(server);
  const herdsCpuMs = (): number => herds.reduce((all, { pid }) => all + usageOf({ pid }).cpuMs, 0);
  const herdsBefore = herdsCpuMs();
  const before = usageOf(server);
  const beganMs = performance.now();
  const results = await Promise.all(herds.map((herd) => ask<HerdResult>(herd, last)));
  const after = usageOf(server);
  const endedMs = performance.now();
  const streams = /^vigo_agent_streams (\d+)/mu.exec(await server.client().get("/metrics"))?.[1];
  const took = Float64Array.from(results.flatMap(({ tookMs }) => tookMs)).sort();
  const quantile = (share: number): number => took[Math.ceil(took.length * share) - 1] ?? NaN;
  const sum = (name: "back" | "refused" | "lost"): number => results.reduce((all, one) => all + one[name], 0);
  return [
    { name: "power_cut_agents_back", value: sum("back"), unit: "agents" },
    { name: "power_cut_refused", value: sum("refused"), unit: "requests" },
    { name: "power_cut_lost", value: sum("lost"), unit: "requests" },
    { name: "power_cut_checkin_ms_p50", value: quantile(0.5), unit: "ms" },
    { name: "power_cut_checkin_ms_p99", value: quantile(0.99), unit: "ms" },
    { name: "power_cut_checkin_ms_max", value: quantile(1), unit: "ms" },
    { name: "power_cut_all_back_s", value: (endedMs - beganMs) / 1_000, unit: "s" },
    { name: "power_cut_open_streams", value: Number(streams), unit: "streams" },
    { name: "power_cut_cpu_ms_per_agent", value: (after.cpuMs - before.cpuMs) / count, unit: "ms" },
    { name: "power_cut_load_cpu_ms_per_agent", value: (herdsCpuMs() - herdsBefore) / count, unit: "ms" },
    { name: "power_cut_rss_mb", value: after.rssKb / 1_024, unit: "MiB" },
  ];
}

async function restart(server: TrialServer): Promise<void> {
  await server.end("SIGKILL");
  server.start();
  await server.ready();
}

function ask<Answer>(herd: ChildProcess, message: HerdOptions | LastAnswer): Promise<Answer> {
  return new Promise((resolve, reject) => {
    herd.once("message", (answer) => resolve(answer as Answer));
    herd.once("exit", () => reject(new Error("a process of agents has ended")));
    herd.send(message);
  });
}

/** Straight into the database: enrolling them would take as long as the bench itself. */
async function writeEnvoys({ dataDir }: TrialServer, receipts: readonly SignedReceipt[]): Promise<void> {
  const { store, close } = await openSqliteStore(join(dataDir, "db", "vigo.db"), { verifier: createEd25519() });
  for (let from = 0; from < receipts.length; from += batch) {
    const writes = receipts.slice(from, from + batch).map((receipt): Write => {
      const { envoy, hostname } = receipt.message;
      const record = { envoy, hostname, placedBy: "route", token: null, state: { type: "held", receipt } } as const;
      return { type: "envoy", record, assignment: null };
    });
    await new Promise<void>((resolve, reject) => {
      store.commit(writes, (failure) => (failure === null ? resolve() : reject(new Error(failure))));
    });
  }
  await close();
}

/** What the bolt tells the first agent before the power cut; it would tell all others the same. */
async function lastAnswer(endpoint: BoltEndpoint, { message }: SignedReceipt): Promise<LastAnswer> {
  const ignore = (): void => undefined;
  const lines = new AgentConnections({
    tls: envoyTlsOf(keyOf(0)),
    connectMs: timeoutMs,
    onPush: ignore,
    onLost: ignore,
  });
  const bytes = encodeAgentRequest({
    type: "check-in",
    hostname: message.hostname,
    held: message.placement,
    software: ownSoftware,
    receipt: null,
    assignment: null,
    adoptionRequest: null,
    fingerprint: "",
    reported: 0,
    fallback: 0,
    push: 0,
  });
  // The fallback list is signed when the first agent lacks it, and comes with a later answer.
  for (;;) {
    const response = await lines.send({ endpoint, method: "CheckIn", bytes, timeoutMs, isToOwner: true });
    if (!response.ok) throw new Error(response.detail);
    const reply = readOrThrow(decodeAgentReply(response.reply, createEd25519()));
    if (reply.type !== "policy") throw new Error(`the first agent got no policy, but ${reply.type}`);
    const { nextMs, spreadMs, fallback, version, catalog } = reply;
    if (fallback === null) continue;
    lines.close();
    return { nextMs, spreadMs, fallback, policy: { version, catalog } };
  }
}

async function bench(count: number): Promise<readonly Figure[]> {
  if (!Number.isInteger(count) || count < 1 || count > 200_000) throw new Error("the number of agents is 1 to 200000");
  const folder = mkdtempSync(join(tmpdir(), "vigo-bench-"));
  const usual = { interval: "30s", multicast: "off", checkin: "5m", nodes: count } as const;
  const servers = await prepareTrial({ folder, names: ["east"], multicastPort: await freePort(), ...usual });
  const server = required(servers[0], "no server was prepared");
  const program = new URL("./herd-process.js", import.meta.url);
  const herds = Array.from({ length: Math.max(2, Math.ceil(count / herdMax)) }, () =>
    fork(program, { serialization: "advanced", execArgv: herdFlags }),
  );
  try {
    return await measure(server, herds, count);
  } finally {
    for (const herd of herds) herd.kill();
    await server.end("SIGKILL");
    rmSync(folder, { recursive: true, force: true });
  }
}

process.stdout.write(`${JSON.stringify(await bench(Number(process.argv[2] ?? 30_000)))}\n`);
