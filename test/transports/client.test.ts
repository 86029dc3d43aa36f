/** The agents' own side of gRPC against a bare HTTP/2 server that answers in odd ways. */
import { once } from "node:events";
import { createSecureServer, type ServerHttp2Stream } from "node:http2";
import { connect, createServer, type AddressInfo, type Server, type Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { GrpcClient, type ClientOptions } from "../../transports/grpc/client.ts";
import { connectionLost, statusCodes, type CallStatus } from "../../transports/grpc/client-call.ts";
import { TestAgent } from "../support/agent-port.ts";
import { waitTimeoutMs } from "../support/timeouts.ts";

const { tls } = new TestAgent(1);

async function portOf(server: Server): Promise<number> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return (server.address() as AddressInfo).port;
}

function serve(answer: (stream: ServerHttp2Stream) => unknown): Promise<number> {
  const server = createSecureServer(tls);
  return portOf(
    server.on("stream", (stream: ServerHttp2Stream) => void answer(stream.on("error", () => undefined).resume())),
  );
}

function dial(port: number, more: Partial<ClientOptions> = {}): ReturnType<typeof GrpcClient.connect> {
  const times = { handshakeMs: waitTimeoutMs, ping: { everyMs: waitTimeoutMs, answerMs: waitTimeoutMs } };
  return GrpcClient.connect({
    host: "127.0.0.1",
    port,
    line: connect(port, "127.0.0.1"),
    tls,
    ...times,
    ...more,
  });
}

async function clientOf(port: number, more: Partial<ClientOptions> = {}): Promise<GrpcClient> {
  const client = await dial(port, more);
  onTestFinished(() => client.close());
  return client;
}

function call(client: GrpcClient, timeoutMs: number | null = null): Promise<CallStatus & { messages: number[][] }> {
  const messages: number[][] = [];
  return new Promise((resolve) => {
    const onMessage = (bytes: Uint8Array): void => void messages.push([...bytes]);
    const onEnd = (status: CallStatus): void => resolve({ ...status, messages });
    client.call("/a/b", { timeoutMs, bytesMax: 3, onMessage, onEnd })?.write(Uint8Array.of(1));
  });
}

test.each([1, 4, 100])("messages that come in pieces of %i bytes are read whole", async (size) => {
  const bytes = Buffer.of(0, 0, 0, 0, 3, 7, 8, 9, 0, 0, 0, 0, 1, 5, 0, 0, 0, 0, 0);
  const port = await serve(async (stream) => {
    stream.respond({}, { waitForTrailers: true });
    stream.once("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
    for (let at = 0; at < bytes.length; at += size) {
      await new Promise((resolve) => stream.write(bytes.subarray(at, at + size), resolve));
    }
    stream.end();
  });
  expect(await call(await clientOf(port))).toMatchObject({ code: 0, messages: [[7, 8, 9], [5], []] });
});

test.each([
  ["it sends a message of 4294967295 bytes", {}, [0, 255, 255, 255, 255]],
  ["it sends a compressed message", {}, [1, 0, 0, 0, 1, 5]],
  ["it answers with HTTP status 502", { ":status": 502 }, [0, 0, 0, 0, 1, 5]],
  ["the connection is lost", {}, [0, 0, 0, 0, 2, 5]],
  ["not now", { "grpc-status": "14", "grpc-message": "not%20now" }, []],
  ["100%", { "grpc-status": "14", "grpc-message": "100%" }, []],
])("a call fails and says: %s", async (detail, headers, bytes) => {
  const port = await serve((stream) => {
    stream.respond(headers);
    stream.end(Buffer.from(bytes));
  });
  expect(await call(await clientOf(port))).toEqual({ code: statusCodes.unavailable, detail, messages: [] });
});

test("silence ends an attempt to connect, a call with a time limit, and by a ping one without", async () => {
  const silent = await portOf(createServer((socket) => socket.resume()));
  await expect(dial(silent, { handshakeMs: 20 })).rejects.toThrow("then TLS hangs");
  const port = await serve(() => undefined);
  expect(await call(await clientOf(port), 20)).toMatchObject({ code: statusCodes.deadlineExceeded });
  const relayed: Socket[] = [];
  const relay = createServer((near) => {
    const far = connect(port, "127.0.0.1");
    relayed.push(...[near, far].map((socket) => socket.on("error", () => undefined)));
    near.pipe(far).pipe(near);
  });
  const client = await clientOf(await portOf(relay), { ping: { everyMs: 20, answerMs: 20 } });
  for (const socket of relayed) socket.unpipe();
  expect(await call(client)).toMatchObject(connectionLost);
  for (const socket of relayed) socket.destroy();
});

test("the first message has a share for X25519, and a server that insists on P-384 is reached", async () => {
  let hello = "";
  const listener = createServer((socket) => {
    socket.once("data", (bytes) => {
      hello = bytes.toString("hex");
      socket.destroy();
    });
  });
  await dial(await portOf(listener)).catch(() => undefined);
  // Group and length of the share: X25519, or X25519MLKEM768.
  expect(hello).toMatch(/001d0020|11ec04c0/u);
  expect(await clientOf(await portOf(createSecureServer({ ...tls, ecdhCurve: "P-384" })))).toBeInstanceOf(GrpcClient);
});
