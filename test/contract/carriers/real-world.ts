/** The carriers of vigosrv and vigo on loopback: UDP multicast, gRPC and HTTPS, with real TLS and signatures. */
import { randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { setTimeout as pause } from "node:timers/promises";
import { expect, onTestFinished } from "vitest";
import { envoyTlsOf } from "../../../src/adapters/crypto/envoy-certificate.ts";
import type { TlsMaterial } from "../../../src/adapters/crypto/tls.ts";
import { monotonicUs } from "../../../src/adapters/os/clock.ts";
import { createLoggers } from "../../../src/adapters/os/log.ts";
import type { EnrollmentSettings } from "../../../src/core/agent/machine.ts";
import { signerOf } from "../../../src/core/driver/keys.ts";
import { envoyIdOf } from "../../../src/core/kernel/id.ts";
import { ofMs } from "../../../src/core/kernel/time.ts";
import type { Signer } from "../../../src/core/wire/signatures.ts";
import { openAdminServer, type AdminServer } from "../../../src/programs/admin-api/server.ts";
import { AgentProcess, type AgentHost } from "../../../src/programs/agent/agent-process.ts";
import { openNet, type Arrivals } from "../../../src/programs/server/net.ts";
import { policyFilesOf } from "../../../src/programs/server/policy-files.ts";
import { AgentConnections } from "../../../transports/grpc/agent-connections.ts";
import { waitTimeoutMs } from "../../support/timeouts.ts";
import { newSigner, newTls, signatures, spannerId } from "../../support/peer-ends.ts";
import { accessTokens, webOptions } from "../../support/web-options.ts";
import { Way, openRelay } from "./relay.ts";
import type { AgentNews, Host, RunningAgent, World } from "./world.ts";

const loopback = "127.0.0.1";
const log = createLoggers({ level: "fatal", format: "json" }).of("contract");

/** `hasJoinPorts`: the REST server takes most of the time of a start, so it is opened only where it is called. */
export function realWorld(hasJoinPorts: boolean): World {
  const way = new Way();
  const groupPort = reserveUdpPort();
  return {
    addHost: async (original) => {
      const tls = await newTls();
      return openHost({ self: original?.signer ?? newSigner(), tls, way, groupPort: await groupPort, hasJoinPorts });
    },
    addAgent: startAgent,
    cut: () => way.cut(),
    heal: () => way.heal(),
    until: async (what, isSo, meanwhile) => {
      for (const endMs = performance.now() + waitTimeoutMs; !isSo(); await pause(meanwhile === undefined ? 2 : 50)) {
        if (performance.now() > endMs) throw new Error(`${what}: never`);
        meanwhile?.();
      }
    },
  };
}

/** Bound to loopback's own address, the socket hears nothing of the group and keeps the port from other tests. */
async function reserveUdpPort(): Promise<number> {
  const socket = createSocket("udp4");
  onTestFinished(() => void socket.close());
  await once(socket.bind(0, loopback), "listening");
  return socket.address().port;
}

interface HostOptions {
  readonly self: Signer;
  readonly tls: TlsMaterial;
  readonly way: Way;
  readonly groupPort: number;
  readonly hasJoinPorts: boolean;
}

async function openHost({ self, tls, way, groupPort, hasJoinPorts }: HostOptions): Promise<Host> {
  const grpc = await openRelay(way);
  const api = await openRelay(way);
  const multicast = { use: "on", group: "224.0.0.45", port: groupPort, interface: loopback } as const;
  const config = { mode: "spanner", spannerId, grpcListen: { host: loopback, port: 0 }, multicast } as const;
  const running: { close(): Promise<void> }[] = [];
  const closing: Promise<void>[] = [];
  const kill = (): void => {
    for (const relay of [grpc, api]) relay.leadTo(null);
    closing.push(...running.splice(0).map((part) => part.close()));
  };
  onTestFinished(async () => {
    way.heal();
    kill();
    await Promise.all(closing);
  });
  return {
    signer: self,
    address: { bolt: self.id, grpc: [`${loopback}:${grpc.port}`], tlsPin: tls.pin, caCertificate: new Uint8Array(0) },
    joinPort: { url: `https://${loopback}:${api.port}`, pin: tls.pin, linkLocal: false },
    start: async (arrivals) => {
      const net = await openNet({ ctx: { config, tls }, self, verifier: signatures, log, connectionsMax: 64 });
      const admin = hasJoinPorts ? await openJoinPort(tls, arrivals) : null;
      running.push(net, ...(admin === null ? [] : [admin]));
      net.attach(arrivals);
      grpc.leadTo(net.grpcPort);
      api.leadTo(admin?.port ?? null);
      return net.port;
    },
    kill,
  };
}

function openJoinPort(tls: TlsMaterial, arrivals: Arrivals): Promise<AdminServer> {
  return openAdminServer({
    host: loopback,
    port: 0,
    tls: { cert: tls.certPem, key: tls.keyPem },
    connectionsMax: 64,
    version: "test",
    join: (bytes, source) =>
      new Promise((resolve) => {
        arrivals.onRequest({ type: "anonymous", source }, { bytes }, ofMs(20_000), (reply) => resolve(reply.bytes()));
      }),
    tokens: accessTokens("unused"),
    web: webOptions(),
    signatures,
    policyFiles: policyFilesOf("/nonexistent"),
    ask: unused,
    ready: unused,
    metrics: unused,
    readStacks: unused,
    onWrongToken: unused,
    onBroken: unused,
    bootstrap: { url: unused, tlsPin: unused, agents: unused },
  });
}

function startAgent(enrollment: EnrollmentSettings, hasShortTimeout: boolean): RunningAgent {
  const key = signatures.generate(new Uint8Array(randomBytes(32)));
  const id = envoyIdOf(key.publicKey);
  const news: AgentNews[] = [];
  const connections = new AgentConnections({
    tls: envoyTlsOf(key),
    stays: true,
    connectMs: waitTimeoutMs,
    onPush: () => {
      news.push({ type: "pushed" });
      agent.onPush();
    },
    onLost: () => {
      news.push({ type: "disconnected" });
      agent.onLost();
    },
  });
  const send: AgentHost["send"] = async (request) => {
    const response = await connections.send({ ...request, timeoutMs: hasShortTimeout ? 100 : waitTimeoutMs });
    if (!response.ok && response.why !== "busy")
      news.push({ type: "reply", outcome: { ok: false, why: response.why } });
    return response;
  };
  const disk = { savePlace: ignore, saveWork: ignore, saveUnfinished: ignore, saveRefusedPolicy: ignore };
  const empty = { saved: null, work: null, unfinished: 0, interval: null, spreadMs: null };
  const agent: AgentProcess = new AgentProcess({
    boot: { seed: 1, envoy: id, isNew: true, isOnce: false, enrollment, ...empty },
    host: { now: monotonicUs, send, apply: unused, log, ...disk },
    signer: signerOf(signatures, key),
    verifier: signatures,
    gate: null,
    onApplied: unused,
    onFailed: unused,
    onStep: (reply) => void (reply !== null && news.push({ type: "reply", outcome: { ok: true, reply } })),
  });
  const kill = (): void => {
    void agent.stop();
    connections.close();
  };
  onTestFinished(kill);
  agent.start();
  return { id, news, kill };
}

function unused(...given: readonly unknown[]): never {
  expect.fail(`no carrier leads here: ${given.map(String).join()}`);
}

function ignore(): void {
  // These agents are never started again.
}
