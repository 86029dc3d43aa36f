/**
 * The calling side of gRPC on one connection, by node:http2 alone: agents do without grpc-js, which would
 * take much of their start and their memory. It never connects a second time, and repeats no call.
 */
import { connect as connectHttp2, type ClientHttp2Session } from "node:http2";
import type { Socket } from "node:net";
import { connect as connectTls, createSecureContext, type SecureContext, type TLSSocket } from "node:tls";
import { hangs } from "../../src/core/driver/redial.ts";
import { TransferTimer } from "../../src/adapters/os/transfer-timer.ts";
import { msAtLeastRate } from "../../src/core/kernel/transfer.ts";
import { ClientCall, type CallOptions } from "./client-call.ts";
import { proofBytes } from "./bolt-proof.ts";
import { serverNameOf } from "../../src/adapters/os/tls-handshake.ts";

interface PemTls {
  readonly cert: string;
  readonly key: string;
}

export interface ClientOptions {
  /** An open connection, from the dialer or through a proxy. */
  readonly line: Socket;
  /** The name or IP address by which the server is known. */
  readonly host: string;
  readonly port: number;
  /** Ends the attempt, or the connection that it has made. */
  readonly cancel?: AbortSignal | undefined;
  /** The certificate and key that this side shows, as PEM or from `preparedTls`. */
  readonly tls: PemTls | { readonly secureContext: SecureContext };
  readonly handshakeMs: number;
  /** Pings detect a server that vanished without closing the connection. */
  readonly ping: { readonly everyMs: number; readonly answerMs: number };
}

/** No authority counts here, and without the empty list Node would read all that it knows. */
const pinnedTls = { ca: [], rejectUnauthorized: false, ALPNProtocols: ["h2"], minVersion: "TLSv1.3" as const };
/**
 * Before 3.5 OpenSSL sends a share for the first group alone, and some systems put P-384 there, which doubles what a
 * connection costs the bolt. The bolt's own settings still say which groups it takes.
 */
const groups = /^3\.[0-4]\./u.test(process.versions.openssl) ? { ecdhCurve: "X25519:P-256:P-384:P-521" } : {};
/** The flow-control window. With HTTP/2's default of 64 KiB a large answer would take many round trips. */
const windowBytes = 1_048_576;
/** The answers to pings wait behind a slow reply. This many cover a whole window at the least rate. */
const maxOutstandingPings = 256;
/** A request up to this size needs no time of its own. */
const smallBytes = 1_024;
const closed = new Error("connection closed");

/** Reads certificate and key ahead of any connection, which takes milliseconds. */
export function preparedTls(tls: PemTls): ClientOptions["tls"] {
  return { secureContext: createSecureContext({ ...pinnedTls, ...groups, ...tls }) };
}

export class GrpcClient {
  readonly #socket: TLSSocket;
  readonly #session: ClientHttp2Session;
  #timer: NodeJS.Timeout | undefined;
  #ping: ClientOptions["ping"];
  /** The deadlines of the calls that the arriving bytes prolong. */
  #deadlines: readonly TransferTimer[] = [];
  /** When a call last got bytes, and when the server was last sent something. */
  #heardMs = 0;
  #spokeMs = 0;
  /** Until when a large request may still be on its way, with a ping behind it. */
  #sendingUntilMs = 0;

  private constructor(socket: TLSSocket, session: ClientHttp2Session, ping: ClientOptions["ping"]) {
    this.#socket = socket;
    this.#session = session;
    session.setLocalWindowSize(windowBytes);
    session.once("close", () => this.close());
    this.#ping = ping;
    this.#pingLater();
  }

  /** Resolves once the server has spoken HTTP/2. A failure closes the line. Who the server is remains to be checked. */
  static connect(options: ClientOptions): Promise<GrpcClient> {
    const { line, host, port, tls, handshakeMs } = options;
    return new Promise((resolve, reject) => {
      const socket = connectTls({ socket: line, host, ...serverNameOf(host), ...pinnedTls, ...groups, ...tls });
      const fail = (error: Error): void => {
        clearTimeout(timer);
        socket.destroy();
        reject(error);
      };
      const lost = (): void => fail(closed);
      const timer = setTimeout(() => fail(new Error(hangs.tls)), handshakeMs);
      socket.on("error", fail).once("close", lost);
      if (options.cancel?.aborted === true) return lost();
      options.cancel?.addEventListener("abort", lost, { once: true });
      socket.once("secureConnect", () => {
        if (socket.alpnProtocol !== "h2") return fail(new Error("it does not speak HTTP/2"));
        const settings = { enablePush: false, initialWindowSize: windowBytes };
        const authority = { protocol: "https:", hostname: host.includes(":") ? `[${host}]` : host, port: String(port) };
        const session = connectHttp2(authority as URL, {
          createConnection: () => socket,
          settings,
          maxOutstandingPings,
        });
        session.on("error", lost).once("remoteSettings", () => {
          if (session.destroyed) return lost();
          clearTimeout(timer);
          resolve(new GrpcClient(socket, session, options.ping));
        });
      });
    });
  }

  /** The server's certificate, DER. `getPeerX509Certificate` would parse the whole chain a second time. */
  certificate(): Buffer | undefined {
    return (this.#socket.getPeerCertificate() as { readonly raw?: Buffer } | null)?.raw;
  }

  /** The bytes that the server has to sign to prove its key on this connection. */
  proofBytes(): Uint8Array | null {
    return proofBytes(this.#socket);
  }

  /** Null when the connection takes no more calls. */
  call(path: string, options: CallOptions): ClientCall | null {
    if (this.#session.closed || this.#session.destroyed) return null;
    const timeout = options.timeoutMs === null ? {} : { "grpc-timeout": `${Math.ceil(options.timeoutMs)}m` };
    const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" };
    const stream = this.#session.request({ ...headers, ...timeout, ...options.metadata });
    return new ClientCall(stream, options, (bytes) => this.#onBytes(bytes));
  }

  /**
   * Watches a request of so many bytes that is being sent, until the returned function is called. `onLate` is called
   * after `timeoutMs`, and later if the request is large or bytes arrive on this connection.
   */
  watchRequest(bytes: number, timeoutMs: number, onLate: () => void): () => void {
    const sendMs = bytes <= smallBytes ? 0 : msAtLeastRate(bytes);
    const deadline = new TransferTimer(timeoutMs + sendMs, onLate);
    this.#spokeMs = performance.now();
    this.#sendingUntilMs = Math.max(this.#sendingUntilMs, this.#spokeMs + sendMs);
    this.#deadlines = [...this.#deadlines, deadline];
    return () => {
      deadline.stop();
      this.#deadlines = this.#deadlines.filter((one) => one !== deadline);
      if (this.#deadlines.length === 0) this.#sendingUntilMs = 0;
    };
  }

  /** The server's own ping waits behind a slow reply, so this side shows meanwhile that it is alive. */
  #onBytes(bytes: number): void {
    const nowMs = (this.#heardMs = performance.now());
    for (const deadline of this.#deadlines) deadline.onBytes(bytes);
    if (this.#deadlines.length === 0 || nowMs - this.#spokeMs < this.#ping.answerMs / 2) return;
    this.#spokeMs = nowMs;
    if (!this.#session.destroyed) this.#session.ping(() => undefined);
  }

  /** Ends the connection at once, and its calls with it. */
  close(): void {
    clearTimeout(this.#timer);
    this.#session.destroy();
    this.#socket.destroy();
  }

  /** Changes the times of the pings, unless the interval is the same. */
  setPing(times: ClientOptions["ping"]): void {
    if (times.everyMs === this.#ping.everyMs) return;
    this.#ping = times;
    this.#pingLater();
  }

  #pingLater(): void {
    const times = this.#ping;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      if (this.#session.destroyed) return this.close();
      this.#awaitAnswer(times.answerMs);
      this.#session.ping((error) => (error === null ? this.#pingLater() : this.close()));
    }, times.everyMs).unref();
  }

  /** The ping or its answer may wait behind data, and then the time for it begins when that has passed. */
  #awaitAnswer(waitMs: number): void {
    this.#timer = setTimeout(() => {
      const leftMs = Math.max(this.#heardMs, this.#sendingUntilMs) + this.#ping.answerMs - performance.now();
      if (leftMs > 0) this.#awaitAnswer(leftMs);
      else this.close();
    }, waitMs).unref();
  }
}
