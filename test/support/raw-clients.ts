/** Raw clients of a running server: datagrams to its group, bytes to its ports, HTTP requests, and its metrics. */
import { createSocket, type Socket as UdpSocket } from "node:dgram";
import { once } from "node:events";
import { connect as connectHttp2, constants } from "node:http2";
import { request } from "node:https";
import { connect, type Socket } from "node:net";
import { connect as connectTls } from "node:tls";
import { onTestFinished } from "vitest";
import type { TrialServer } from "../../src/programs/trial/trial.ts";
import { streamPath } from "../../transports/grpc/service.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { EventRecorder } from "./peer-ends.ts";

const group = "224.0.0.45";

/** Sends to and receives from the multicast group of these servers on loopback. */
export class MulticastClient {
  readonly received = new EventRecorder<Uint8Array>();
  readonly #port: number;
  readonly #sender: UdpSocket;

  private constructor(port: number, socket: UdpSocket) {
    this.#port = port;
    this.#sender = socket;
  }

  static async at(port: number): Promise<MulticastClient> {
    const receiver = createSocket({ type: "udp4", reuseAddr: true });
    const client = new MulticastClient(port, await sender());
    receiver.on("message", (bytes) => client.received.add(new Uint8Array(bytes)));
    receiver.bind({ address: group, port });
    await once(receiver, "listening");
    receiver.addMembership(group, "127.0.0.1");
    onTestFinished(() => void receiver.close());
    return client;
  }

  /** Sends once; `from` is another source than usual. */
  send(bytes: Uint8Array, from: UdpSocket = this.#sender): Promise<void> {
    return new Promise((resolve, reject) => {
      from.send(bytes, this.#port, group, (error) => (error === null ? resolve() : reject(error)));
    });
  }
}

/** A socket with a source port of its own. */
export async function sender(): Promise<UdpSocket> {
  const socket = createSocket({ type: "udp4" });
  socket.bind({ address: "127.0.0.1", port: 0 });
  await once(socket, "listening");
  socket.setMulticastInterface("127.0.0.1");
  onTestFinished(() => void socket.close());
  return socket;
}

/** The samples of one metric, by the value of its only label; "" without one. */
export async function metric(server: TrialServer, name: string): Promise<ReadonlyMap<string, number>> {
  const text = await server.client().get("/metrics");
  const samples = new Map<string, number>();
  for (const line of text.split("\n")) {
    const [, label = "", value] = new RegExp(`^${name}(?:\\{\\w+="([^"]*)"\\})? (\\S+)$`, "u").exec(line) ?? [];
    if (value !== undefined) samples.set(label, Number(value));
  }
  return samples;
}

/** Opens a connection, sends bytes and no more, and resolves with what came back by the time the server closed it. */
export function exchangeBytes(port: number, bytes: Uint8Array | string, overTls = false): Promise<string> {
  return new Promise((resolve, reject) => {
    const target = { host: "127.0.0.1", port };
    const socket: Socket = overTls ? connectTls({ ...target, rejectUnauthorized: false }) : connect(target);
    let received = "";
    const deadline = setTimeout(() => {
      socket.destroy();
      reject(new Error(`the connection stayed open; so far: ${received.slice(0, 200)}`));
    }, waitTimeoutMs);
    socket.setEncoding("latin1").on("data", (text: string) => (received += text));
    // The server is expected to cut the connection.
    socket.on("error", () => undefined);
    socket.on("close", () => {
      clearTimeout(deadline);
      resolve(received);
    });
    socket.once(overTls ? "secureConnect" : "connect", () => socket.end(bytes));
  });
}

/** Opens a connection, sends an incomplete request, and keeps it open until the test ends. */
export function openPartial(port: number, bytes: Uint8Array | string): Promise<Socket> {
  return new Promise((resolve) => {
    const socket = connect({ host: "127.0.0.1", port });
    onTestFinished(() => void socket.destroy());
    socket.on("error", () => undefined);
    socket.once("connect", () => socket.write(bytes, () => resolve(socket)));
  });
}

/** Opens many HTTP/2 streams on one connection and resets each at once; resolves when all are closed. */
export async function resetStorm(port: number, count: number): Promise<void> {
  const session = connectHttp2(`https://127.0.0.1:${port}`, { rejectUnauthorized: false });
  onTestFinished(() => session.destroy());
  session.on("error", () => undefined);
  await once(session, "connect");
  const closed: Promise<unknown>[] = [];
  for (let at = 0; at < count && !session.destroyed; at++) {
    const stream = session.request({ ":method": "POST", ":path": streamPath, "content-type": "application/grpc" });
    stream.on("error", () => undefined);
    closed.push(new Promise((resolve) => stream.once("close", resolve)));
    stream.close(constants.NGHTTP2_CANCEL);
  }
  await Promise.all(closed);
}

export interface HttpResponse {
  readonly status: number;
  readonly body: string;
}

/** Sends one request to the API port, without checking its certificate. */
export function httpRequest(
  server: TrialServer,
  path: string,
  {
    method = "POST",
    headers = {},
    body = "",
  }: {
    readonly method?: string;
    readonly headers?: Record<string, string>;
    readonly body?: Uint8Array | string;
  } = {},
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const options = { method, headers, rejectUnauthorized: false, agent: false };
    const sent = request(`${server.url}${path}`, options, (response) => {
      let text = "";
      response.setEncoding("latin1").on("data", (piece: string) => (text += piece));
      response.on("end", () => resolve({ status: response.statusCode ?? 0, body: text }));
    });
    sent.on("error", reject);
    sent.end(body);
  });
}
