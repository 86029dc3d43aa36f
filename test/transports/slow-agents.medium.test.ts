/** Agents at the end of a narrow line: time limits, pings, the connection for files, and the room for parts. */
import { once } from "node:events";
import { connect, createServer, type AddressInfo, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { ConnectionSlots } from "../../src/adapters/os/connection-slots.ts";
import { partLimits } from "../../src/core/driver/work-queue.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { encodeAgentRequest } from "../../src/core/wire/agent-frames.ts";
import { AgentConnections, type AgentCall } from "../../transports/grpc/agent-connections.ts";
import type { AgentCallOutcome } from "../../transports/grpc/agent-connection.ts";
import { agentPath } from "../../transports/grpc/agent-service.ts";
import { GrpcClient } from "../../transports/grpc/client.ts";
import { Connections, connectionTimes, type ConnectionTimes } from "../../transports/grpc/connections.ts";
import { AgentPort, checkIn, same, TestAgent } from "../support/agent-port.ts";
import { SlowLine } from "../support/slow-line.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";

const part = encodeAgentRequest({ type: "file-part", hostname: "web1" as Hostname, digest: "0".repeat(64), from: 0 });
const partBytes = new Uint8Array(60_000).fill(255);
const isPart = (bytes: Uint8Array): boolean => Buffer.from(bytes).equals(part);
const lengthOf = (outcome: AgentCallOutcome): number | string => (outcome.ok ? outcome.reply.length : outcome.why);
const ignore = (): void => undefined;

async function behindLine(times?: ConnectionTimes) {
  const port = await AgentPort.open({}, times);
  port.respondWith(({ bytes, answer }) => (isPart(bytes) ? answer(partBytes, "file-part") : answer(same(), "same")));
  const line = await SlowLine.to(port.port.port);
  const endpoint = { ...port.endpoint, addresses: [`127.0.0.1:${line.port}`] };
  const { tls } = new TestAgent(1);
  const connections = new AgentConnections({ tls, connectMs: waitTimeoutMs, onPush: ignore, onLost: ignore });
  onTestFinished(() => connections.close());
  const send = (call: Pick<AgentCall, "method" | "bytes" | "isToOwner"> & Partial<AgentCall>) =>
    connections.send({ endpoint, timeoutMs: waitTimeoutMs, ...call }).then(lengthOf);
  return {
    port,
    line,
    checksIn: (more: Partial<AgentCall> = {}) =>
      send({ method: "CheckIn", bytes: checkIn(), isToOwner: true, ...more }),
    asksForPart: (more: Partial<AgentCall> = {}) =>
      send({ method: "GetFilePart", bytes: part, isToOwner: false, isBulk: true, ...more }),
  };
}

test("FI-13 a part and a catalog arrive that take longer than their timeout, and silence still ends a call", async () => {
  const { port, line, checksIn, asksForPart } = await behindLine();
  await Promise.all([checksIn(), asksForPart()]);
  port.respondWith(({ bytes, answer }) => answer(partBytes, isPart(bytes) ? "file-part" : "policy"));
  line.bytesPerS = 60_000;
  const timeoutMs = 1_500;
  expect(await Promise.all([checksIn({ timeoutMs }), asksForPart({ timeoutMs })])).toEqual([60_000, 60_000]);
  port.respondWith(null);
  expect(await Promise.all([checksIn({ timeoutMs: 50 }), asksForPart({ timeoutMs: 50 })])).toEqual(["late", "late"]);
});

test("FI-13 a large request gets the time for its way", async () => {
  const { line, checksIn } = await behindLine();
  await checksIn();
  line.bytesPerS = 40_000;
  // The port reads only the kind of a request, here that of a report with 16,384 bytes.
  const bytes = Buffer.concat([Buffer.of(0x1a, 0x80, 0x80, 0x01), Buffer.alloc(16_384)]);
  expect(await checksIn({ bytes, timeoutMs: 100 })).toBe(same().length);
});

test("FI-7 a check-in does not wait for the parts of a large file, which share one second connection", async () => {
  const { port, line, checksIn, asksForPart } = await behindLine();
  await checksIn();
  line.bytesPerS = 20_000;
  const arrived: unknown[] = [];
  const parts = Array.from({ length: 16 }, () => asksForPart().then((length) => arrived.push(length)));
  await expect.poll(() => port.requests.length, { timeout: waitTimeoutMs }).toBe(17);
  expect([await checksIn(), arrived]).toEqual([same().length, []]);
  line.bytesPerS = Infinity;
  await Promise.all(parts);
  expect([new Set(arrived), line.callers.length]).toEqual([new Set([60_000]), 2]);
});

test("parts take the home line if no second connection comes about, and a small file always does", async () => {
  const { line, checksIn, asksForPart } = await behindLine();
  await checksIn();
  expect([await asksForPart({ isBulk: false }), line.callers.length]).toEqual([60_000, 1]);
  line.connectionsMax = 1;
  expect([await asksForPart(), await asksForPart(), line.callers.length]).toEqual([60_000, 60_000, 2]);
});

test("FI-13 pings that wait behind a slow reply end the connection at neither end", async () => {
  const ping = { everyMs: 100, answerMs: 1_000 };
  const { port, line } = await behindLine({ ...connectionTimes, ping });
  port.respondWith(({ answer }) => answer(new Uint8Array(300_000), "file-part"));
  const { tls } = new TestAgent(1);
  const at = { host: "127.0.0.1", port: line.port, line: connect(line.port, "127.0.0.1"), handshakeMs: waitTimeoutMs };
  const client = await GrpcClient.connect({ ...at, tls, ping });
  onTestFinished(() => client.close());
  line.bytesPerS = 120_000;
  client.watchRequest(part.length, waitTimeoutMs, ignore);
  const code = await new Promise((resolve) => {
    const options = { timeoutMs: null, bytesMax: 300_000, onMessage: ignore };
    client.call(agentPath("GetFilePart"), { ...options, onEnd: (status) => resolve(status.code) })?.end(part);
  });
  expect(code).toBe(0);
});

test("FI-13 a machine that takes a reply beyond the kernel's buffers is alive, until it stops taking it", async () => {
  const server = createServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const machine = connect((server.address() as AddressInfo).port, "127.0.0.1").on("error", ignore);
  onTestFinished(() => void (machine.destroy(), server.close()));
  const [socket] = (await once(server, "connection")) as [Socket];
  const connections = new Connections(new ConnectionSlots(1), connectionTimes);
  connections.add("machine", socket, 0);
  connections.expectPingAnswers("machine", 2);
  const stepBytes = 16 * 1_048_576;
  socket.write(Buffer.alloc(8 * stepBytes));
  for (const step of [1, 2, 3]) {
    while (machine.bytesRead < step * stepBytes) if (machine.read() === null) await once(machine, "readable");
    expect(connections.sweep(0)).toBe(0);
  }
  await expect.poll(() => connections.sweep(0), { timeout: waitTimeoutMs }).toBe(1);
});

test("FI-13 TR-22 the idle sweep leaves a machine the time for its parts, and a stranger none", async () => {
  const times = { firstMessage: 1_000_000, nextMessage: 2_000_000, ping: { everyMs: 1e9, answerMs: 1e9 } };
  const port = await AgentPort.open({}, times);
  for (const [seed, says] of [[1, "file-part"] as const, [2, "refused"] as const]) {
    port.respondWith(({ answer }) => answer(partBytes, says));
    await (await port.lineOf(new TestAgent(seed))).unary("GetFilePart", part, waitTimeoutMs);
  }
  const { connections } = port.port;
  expect(connections.sweep(performance.now() + times.nextMessage)).toBe(1);
  await expect.poll(() => connections.size, { timeout: waitTimeoutMs }).toBe(1);
  expect(connections.sweep(performance.now() + times.nextMessage + 60_000)).toBe(1);
});

test("FI-13 further parts are refused before anybody's first, and written parts give their room back", async () => {
  const port = await AgentPort.open();
  const { openMax } = partLimits.extra;
  const lines = await Promise.all(Array.from({ length: openMax / 16 }, (_, at) => port.lineOf(new TestAgent(at))));
  port.respondWith(null);
  const outcomes: Promise<AgentCallOutcome>[] = [];
  const askFor = async (line: (typeof lines)[number], count: number): Promise<void> => {
    outcomes.push(...Array.from({ length: count }, () => line.unary("GetFilePart", part, waitTimeoutMs)));
    await expect.poll(() => port.requests.length, { timeout: waitTimeoutMs, interval: 5 }).toBe(outcomes.length);
  };
  const last = await port.lineOf(new TestAgent(99));
  for (const line of lines) await askFor(line, 16);
  await askFor(last, 1);
  expect(await last.unary("GetFilePart", part, waitTimeoutMs)).toMatchObject({ why: "busy" });
  expect(port.agents.stats().refused.size).toBe(0);
  for (const { answer } of port.requests) answer(partBytes, "file-part");
  expect(new Set((await Promise.all(outcomes)).map(lengthOf))).toEqual(new Set([60_000]));
  await askFor(last, 16);
});
