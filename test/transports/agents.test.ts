/** Agents on the gRPC port over real TLS: who they are, their turns, what is refused, and pushes. */
import { connect as connectHttp2 } from "node:http2";
import { connect as connectTcp } from "node:net";
import { once } from "node:events";
import { connect as connectTls } from "node:tls";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { expect, onTestFinished, test } from "vitest";
import { Client, Metadata, status, type ServiceError } from "@grpc/grpc-js";
import { decodeAgentReply, encodeAgentRequest } from "../../src/core/wire/agent-frames.ts";
import { agentPath, raw } from "../../transports/grpc/agent-service.ts";
import type { AgentConnection } from "../../transports/grpc/agent-connection.ts";
import type { ConnectionTimes } from "../../transports/grpc/connections.ts";
import { VerifyingCredentials } from "../../transports/grpc/verifying-credentials.ts";
import type { GrpcPort } from "../../transports/grpc/port.ts";
import { eventLoop } from "../../transports/grpc/agents.ts";
import { WorkQueue } from "../../src/core/driver/work-queue.ts";
import { AgentPort, TestAgent, checkIn, enrollment, same, type ReceivedRequest } from "../support/agent-port.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";
import { newSigner, newTls, signatures } from "../support/peer-ends.ts";
import type { Hostname } from "../../src/core/pattern/hostname.ts";
import { freePort } from "../../src/programs/trial/trial.ts";

test("TR-19 T30 who asks is the key that its certificate proves, on a stream and in a unary call", async () => {
  const port = await AgentPort.open();
  const one = new TestAgent(1);
  const two = new TestAgent(2);
  const ofOne = await port.lineOf(one);
  const ofTwo = await port.lineOf(two);
  expect(await ofOne.unary("CheckIn", checkIn(), waitTimeoutMs)).toMatchObject({ ok: true, reply: same() });
  expect(await ofTwo.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  expect(await ofOne.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  expect(port.requests.map(({ envoy }) => envoy)).toEqual([one.id, two.id, one.id]);
});

test("TR-19 without a certificate, or with one of another kind of key, nothing reaches the bolt", async () => {
  const port = await AgentPort.open();
  const p256 = await newTls();
  for (const own of [null, { cert: p256.certPem, key: p256.keyPem }]) {
    const error = await refusedCall(port, own, checkIn());
    expect(error.code).toBe(status.UNAUTHENTICATED);
  }
  expect(port.requests).toEqual([]);
  expect(port.agents.stats().refused.get("no-key")).toBe(2);
});

test("TR-19 agents that call two addresses of a bolt from one address and port are told apart", async () => {
  const port = await AgentPort.open({}, undefined, "0.0.0.0");
  const agents = [new TestAgent(1), new TestAgent(2)];
  const from = { localAddress: "127.0.0.1", localPort: await freePort() };
  const endpointAt = (at: number): typeof port.endpoint => ({
    ...port.endpoint,
    addresses: [`127.0.0.${at + 1}:${port.port.port}`],
  });
  const streams = await Promise.all(agents.map((agent, at) => port.lineOf(agent, { from, endpoint: endpointAt(at) })));
  for (const stream of streams) expect(await stream.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  expect(port.requests.map(({ envoy }) => envoy)).toEqual(agents.map(({ id }) => id));
  expect(port.port.connectionCount()).toBe(2);
});

test("TR-19 no session is resumed", async () => {
  const port = await AgentPort.open();
  const agent = new TestAgent(3);
  const options = { port: port.port.port, host: "127.0.0.1", rejectUnauthorized: false, ALPNProtocols: ["h2"] };
  const first = connectTls({ ...options, ...agent.tls });
  const sessions: Buffer[] = [];
  first.on("session", (session: Buffer) => sessions.push(session));
  await once(first, "secureConnect");
  await once(first, "data");
  const session = sessions.at(-1) ?? first.getSession();
  first.destroy();
  const again = connectTls({ ...options, ...(session === undefined ? {} : { session }) });
  await once(again, "secureConnect");
  expect(again.isSessionReused()).toBe(false);
  again.destroy();
});

test("TR-20 T30 of a server that is not the bolt nothing is asked", async () => {
  const port = await AgentPort.open();
  const wrong = await port.line(new TestAgent(4), { endpoint: { ...port.endpoint, bolt: newSigner().id } });
  expect(wrong).toMatchObject({ ok: false, why: "wrong-identity" });
  const nobody = await port.line(new TestAgent(4), { endpoint: { ...port.endpoint, addresses: ["127.0.0.1:1"] } });
  expect(nobody).toMatchObject({ ok: false, why: "unreachable" });
  const { addresses } = port.endpoint;
  const second = await port.line(new TestAgent(4), {
    endpoint: { ...port.endpoint, addresses: ["127.0.0.1:1", ...addresses] },
  });
  expect("endpoint" in second).toBe(true);
  expect(port.requests).toEqual([]);
});

test("TR-21 more than waits at most is refused at once, with times to come back that differ", async () => {
  const port = await AgentPort.open({ turns: new WorkQueue(eventLoop, { waitingMax: 3, sliceMs: 5 }) });
  const line = await port.lineOf(new TestAgent(5));
  const outcomes = await Promise.all(Array.from({ length: 15 }, () => line.unary("CheckIn", checkIn(), waitTimeoutMs)));
  const busy = outcomes.flatMap((outcome) => (!outcome.ok && outcome.why === "busy" ? [outcome.retryMs] : []));
  expect(outcomes.filter(({ ok }) => ok).length).toBeGreaterThan(0);
  expect(busy.length).toBeGreaterThan(1);
  expect(outcomes.filter(({ ok }) => ok).length + busy.length).toBe(15);
  expect(new Set(busy).size).toBeGreaterThan(1);
  expect(Math.min(...busy)).toBeGreaterThanOrEqual(5_000);
  expect(port.agents.stats()).toMatchObject({ waiting: 0 });
  expect(port.agents.stats().refused.get("busy")).toBe(busy.length);
});

test("TR-21 on a stream, who finds no room is told to wait", async () => {
  const turns = new WorkQueue(eventLoop, { waitingMax: 0, sliceMs: 5 });
  const line = await (await AgentPort.open({ turns })).lineOf(new TestAgent(6));
  const outcome = await line.ask(checkIn(), waitTimeoutMs);
  const reply = outcome.ok ? decodeAgentReply(outcome.reply, signatures) : null;
  expect(reply).toMatchObject({ type: "wait", refusal: { code: "BUSY" } });
});

test("FI-7 parts of files take no room of check-ins, and never travel on their stream", async () => {
  const turns = new WorkQueue(eventLoop, { waitingMax: 0, sliceMs: 5 });
  const line = await (await AgentPort.open({ turns })).lineOf(new TestAgent(6));
  const part = encodeAgentRequest({ type: "file-part", hostname: "web1" as Hostname, digest: "0".repeat(64), from: 0 });
  expect(await line.unary("GetFilePart", part, waitTimeoutMs)).toMatchObject({ ok: true });
  expect(await line.ask(part, waitTimeoutMs)).toMatchObject({ ok: false });
});

test("TR-21 work is done in slices: other work of the process has its turn before all is done", async () => {
  const turns = new WorkQueue(eventLoop, { waitingMax: 100, sliceMs: 1 });
  let done = 0;
  const spin = (): void => {
    const endMs = performance.now() + 2;
    while (performance.now() < endMs);
    done++;
  };
  for (let at = 0; at < 10; at++) expect(turns.take(spin)).toBe(true);
  await new Promise((resolve) => setImmediate(resolve));
  expect(done).toBeLessThan(10);
  while (turns.waiting > 0) await new Promise((resolve) => setImmediate(resolve));
  expect(done).toBe(10);
});

test("TR-21 T24 what was done is let go of, also while others never stop asking", async () => {
  const turns = new WorkQueue(eventLoop, { waitingMax: 10, sliceMs: 0 });
  let isOver = false;
  const askAgain = (): void => void (isOver || turns.take(askAgain));
  const asked = ((): WeakRef<Uint8Array> => {
    const request = new Uint8Array(1_000);
    turns.take(() => void request.fill(1));
    return new WeakRef(request);
  })();
  askAgain();
  askAgain();
  for (let slice = 0; slice < 10; slice++) await new Promise((resolve) => setImmediate(resolve));
  setFlagsFromString("--expose-gc");
  runInNewContext("gc()");
  expect(turns.waiting).toBe(2);
  expect(asked.deref() === undefined).toBe(true);
  isOver = true;
});

/** A port on which one agent holds a stream, and another asked without one. */
async function portAndLines(
  times: ConnectionTimes,
): Promise<{ readonly port: GrpcPort; readonly held: AgentConnection }> {
  const opened = await AgentPort.open({}, times);
  const unary = await opened.lineOf(new TestAgent(7));
  const held = await opened.lineOf(new TestAgent(8));
  expect(await held.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  expect(await unary.unary("CheckIn", checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  return { port: opened.port, held };
}

test("TR-22 T45 a connection that comes to nothing is cut, one with a stream on it is not", async () => {
  const times = { firstMessage: 1_000_000, nextMessage: 2_000_000 };
  const { port, held } = await portAndLines(times);
  const silent = connectTcp(port.port, "127.0.0.1");
  const shaken = connectTls({ port: port.port, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
  const cut = [silent, shaken].map((socket) => once(socket.on("error", () => undefined).resume(), "close"));
  await once(shaken, "secureConnect");
  while (port.connectionCount() < 4) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(port.connections.sweep(performance.now())).toBe(0);
  expect(port.connections.sweep(performance.now() + times.firstMessage)).toBe(2);
  await Promise.all(cut);
  expect(port.connections.sweep(performance.now() + times.nextMessage)).toBe(1);
  while (port.connectionCount() > 1) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(await held.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
});

test("TR-22 T45 the port looks after its connections by itself", async () => {
  const { port } = await AgentPort.open({}, { firstMessage: 100, nextMessage: 100 });
  const silent = connectTcp(port.port, "127.0.0.1").on("error", () => undefined);
  await once(silent.resume(), "close");
});

test("TR-22 a stream on which nothing is asked ends", async () => {
  const port = await AgentPort.open({ times: { firstMessage: 100 } });
  const { client } = clientOf(port, new TestAgent(9).tls);
  const stream = client.makeBidiStreamRequest<Buffer, Buffer>(agentPath("Stream"), raw, raw);
  const [error] = (await once(stream.resume(), "error")) as [ServiceError];
  expect(error.code).toBe(status.DEADLINE_EXCEEDED);
});

test("questions ahead are answered in their order, one at a time; five ahead end the stream", async () => {
  const port = await AgentPort.open();
  const waiting: ReceivedRequest[] = [];
  port.respondWith((asked) => void waiting.push(asked));
  const { client } = clientOf(port, new TestAgent(10).tls);
  const stream = client.makeBidiStreamRequest<Buffer, Buffer>(agentPath("Stream"), raw, raw);
  const replies: Buffer[] = [];
  stream.on("data", (reply: Buffer) => replies.push(reply));
  for (const number of [1, 2, 3]) stream.write(Buffer.from(checkIn(number)));
  for (const number of [1, 2, 3]) {
    while (waiting.length < number) await new Promise((resolve) => setTimeout(resolve, 5));
    expect(waiting).toHaveLength(number);
    expect(waiting[number - 1]?.bytes).toEqual(checkIn(number));
    waiting[number - 1]?.answer(same(number), "same");
  }
  while (replies.length < 3) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(replies.map((reply) => new Uint8Array(reply))).toEqual([same(1), same(2), same(3)]);
  for (let ahead = 0; ahead < 6; ahead++) stream.write(Buffer.from(checkIn()));
  const [error] = (await once(stream, "error")) as [ServiceError];
  expect(error.code).toBe(status.RESOURCE_EXHAUSTED);
});

test("an enrollment, two fields in one message, and bytes that are none end a stream", async () => {
  const port = await AgentPort.open();
  const two = new Uint8Array([...checkIn(), ...enrollment()]);
  for (const bytes of [enrollment(), two, new Uint8Array([1, 2, 3]), new Uint8Array(0)]) {
    const { client } = clientOf(port, new TestAgent(11).tls);
    const stream = client.makeBidiStreamRequest<Buffer, Buffer>(agentPath("Stream"), raw, raw);
    stream.write(Buffer.from(bytes));
    const [error] = (await once(stream.resume(), "error")) as [ServiceError];
    expect(error.code).toBe(status.INVALID_ARGUMENT);
  }
  const line = await port.lineOf(new TestAgent(11));
  expect(await line.unary("CheckIn", two, waitTimeoutMs)).toMatchObject({ ok: false });
  expect(await line.unary("CheckIn", enrollment(), waitTimeoutMs)).toMatchObject({ ok: false });
  expect(port.requests).toEqual([]);
});

test("T45 who asks and does not read what it is told makes nothing grow", async () => {
  const port = await AgentPort.open();
  const greedy = new TestAgent(15);
  const other = await port.lineOf(new TestAgent(16));
  const large = new Uint8Array(1_000_000);
  port.respondWith(({ envoy, answer }) => answer(envoy === greedy.id ? large : same(), "same"));
  // A gRPC client would take the replies into its own memory, although nobody reads them.
  const session = connectHttp2(`https://127.0.0.1:${port.port.port}`, { ...greedy.tls, rejectUnauthorized: false });
  onTestFinished(() => session.destroy());
  const headers = {
    ":method": "POST",
    ":path": agentPath("Stream"),
    "content-type": "application/grpc",
    te: "trailers",
  };
  const stream = session.request(headers);
  for (const emitter of [session, stream]) emitter.on("error", () => undefined);
  const asked = (): number => port.requests.filter(({ envoy }) => envoy === greedy.id).length;
  const message = Buffer.concat([Buffer.alloc(5), checkIn()]);
  message.writeUInt32BE(message.length - 5, 1);
  for (let at = 0; at < 4; at++) stream.write(message);
  while (asked() === 0) await new Promise((resolve) => setTimeout(resolve, 5));
  for (let at = 0; at < 20; at++) expect(await other.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  expect(asked()).toBe(1);
  stream.resume();
  while (asked() < 4) await new Promise((resolve) => setTimeout(resolve, 5));
});

test("TR-101 the newest stream of an agent stays", async () => {
  const port = await AgentPort.open();
  const agent = new TestAgent(12);
  const older = await port.lineOf(agent);
  expect(await older.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  const newer = await port.lineOf(agent);
  expect(await newer.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  while (!older.isDown) await new Promise((resolve) => setTimeout(resolve, 5));
  expect(await newer.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  expect(port.agents.stats()).toMatchObject({ streams: 1 });
});

test("RW-48 a push is delivered when the agent answers it; without a stream or an answer it is not", async () => {
  const port = await AgentPort.open();
  const agent = new TestAgent(13);
  const push = (ms: number): Promise<boolean> => new Promise((resolve) => port.agents.push(agent.id, ms, resolve));
  expect(await push(waitTimeoutMs)).toBe(false);
  let pushes = 0;
  const line = await port.lineOf(agent, { onPush: () => void pushes++ });
  expect(await line.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  expect(await push(waitTimeoutMs)).toBe(true);
  expect(pushes).toBe(1);
  expect(await line.ask(checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  const mute = clientOf(port, agent.tls).client.makeBidiStreamRequest<Buffer, Buffer>(agentPath("Stream"), raw, raw);
  mute.on("error", () => undefined).resume();
  mute.write(Buffer.from(checkIn()));
  await once(mute, "data");
  expect(await push(200)).toBe(false);
});

test("TR-25 T5 failed enrollments are few from one source, good ones cost nothing", async () => {
  const port = await AgentPort.open();
  const line = await port.lineOf(new TestAgent(14));
  const enroll = (): ReturnType<typeof line.unary> => line.unary("Enrol", enrollment(), waitTimeoutMs);
  for (let at = 0; at < 25; at++) expect(await enroll()).toMatchObject({ ok: true });
  port.respondWith(({ answer }) => answer(same(), "refused"));
  for (let at = 0; at < 20; at++) expect(await enroll()).toMatchObject({ ok: true });
  const asked = port.requests.length;
  expect(await enroll()).toMatchObject({ ok: false, why: "busy" });
  expect(await line.unary("CheckIn", checkIn(), waitTimeoutMs)).toMatchObject({ ok: true });
  expect(port.requests).toHaveLength(asked + 1);
});

interface Own {
  readonly cert: string;
  readonly key: string;
}

function clientOf(port: AgentPort, own: Own | null): { readonly client: Client } {
  const judging = new VerifyingCredentials(undefined, () => undefined, own);
  const client = new Client(`127.0.0.1:${port.port.port}`, judging, { "grpc.use_local_subchannel_pool": 1 });
  onTestFinished(() => {
    client.close();
    judging.destroy();
  });
  return { client };
}

function refusedCall(port: AgentPort, own: Own | null, bytes: Uint8Array): Promise<ServiceError> {
  const { client } = clientOf(port, own);
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(agentPath("CheckIn"), raw, raw, Buffer.from(bytes), new Metadata(), {}, (error) => {
      if (error === null) reject(new Error("it was answered"));
      else resolve(error);
    });
  });
}
