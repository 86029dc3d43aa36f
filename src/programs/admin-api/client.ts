/**
 * The client of a bolt's REST API. It checks the certificate against a pin or a CA before it sends the first byte, so a
 * token never reaches the wrong server (AM-5).
 */
import { request as requestPlain, type ClientRequest, type IncomingMessage } from "node:http";
import { request as requestTls } from "node:https";
import type { Socket } from "node:net";
import { addAbortSignal } from "node:stream";
import { X509Certificate, createHash } from "node:crypto";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { serverNameOf } from "../../adapters/os/tls-handshake.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { transferLimits } from "../../core/kernel/transfer.ts";
import { piecesOf, TransferTimer } from "../../adapters/os/transfer-timer.ts";
import { anyAddress, dial, joinAddress, openTcp, throwCause } from "../../adapters/os/dialer.ts";
import { systemCode } from "../../adapters/os/refused.ts";
import { connectionErrorText } from "../../adapters/os/connection-error.ts";
import { fillPath, queryOf } from "./verb-address.ts";
import { routes } from "./gen/routes.ts";
import { connectLocally, userHeader } from "./http/local-socket.ts";
import type { AnswerJson, VerbAnswer, VerbInput, VerbName } from "./verbs.ts";
import type { RefusedJson } from "./verbs/refusal.ts";
import { signInPaths, type SignInAnswers, tokenEndHeader } from "./words.ts";
import { attemptOf, byEitherRoute, proxyForBolt } from "../../adapters/os/proxy-fallback.ts";
import { environmentSettings, hostOf, portOf } from "../../adapters/os/proxy-settings.ts";
import { machineAuthorities, openTunnel, ProxyFailed, proxyName, proxyUrl } from "../../adapters/os/proxy-tunnel.ts";

/** The trusted server: a pin (SHA-256 of the public key, hex), a CA in PEM, or the authorities of this machine. */
export type Trust = { readonly pin: string } | { readonly caPem: string } | { readonly authorities: "machine" };

/** A server, and how to authenticate it. */
export interface TlsTarget {
  /** https://host:port */
  readonly server: string;
  readonly trust: Trust;
  readonly token: string;
}

/** The server of this host, at its socket (AC-8). */
export interface SocketTarget {
  readonly socket: string;
  readonly user: string | null;
  /** Used when nobody listens at the socket: a crash leaves the file behind. */
  readonly otherwise: () => TlsTarget;
}

export type Target = TlsTarget | SocketTarget;
/** Called for each answer that says that the token ends soon. */
export type OnTokenEnding = (leftMs: number) => void;
/** `timeoutMs` is the wait for an answer. A large request or answer takes as long as its bytes keep moving (TR-111). */
export type ClientOptions = Target & { readonly timeoutMs: number } & SessionOptions;

export interface SessionOptions {
  /** The user has chosen the timeout, so bytes that may wait unseen in a tunnel do not prolong it. */
  readonly hasTimeout?: boolean;
  readonly onTokenEnding?: OnTokenEnding;
}

/** Tells whether the server still waits for a transfer, which it gives up by itself if that stalls. */
export type Progress = () => Promise<boolean>;

interface Connection {
  /** For messages. */
  readonly server: string;
  readonly origin: string;
  readonly socket: Socket;
  readonly credentials: Readonly<Record<string, string>>;
}

/** The server could not be reached, or is not the trusted one. */
export class ClientRefused extends Error {
  override readonly name: string = "ClientRefused";
  readonly refusal: Refusal;
  readonly isTimeout: boolean;
  /** A change was sent, but its answer was lost. */
  readonly isPerhapsDone: boolean;

  constructor(refusal: Refusal, isTimeout = false, isPerhapsDone = false) {
    super(`${refusal.code}: ${refusal.message}`);
    this.refusal = refusal;
    this.isTimeout = isTimeout;
    this.isPerhapsDone = isPerhapsDone;
  }
}

/** The server answers, but no trusted authority vouches for it under this name. */
export class CertificateRefused extends ClientRefused {}

/** The cause of a `CertificateRefused` on one route. */
class Unverified extends Error {}

/** Beside a proxy, a firewall often drops the direct route. */
const directDialMs = 8_000;
/** The kernel takes so much at once, so the sending of it shows nothing of the line. */
const smallBodyBytes = 65_536;
const answerBytesMax = 64 * 1_024 * 1_024;

export class AdminClient {
  readonly #options: ClientOptions;

  constructor(options: ClientOptions) {
    this.#options = options;
  }

  /**
   * The verb's answer or the server's refusal. The answer is not validated, because an older or newer server may send
   * fewer or more fields. Rejects with `ClientRefused`: UNREACHABLE, PIN_MISMATCH, TIMEOUT, ANSWER_LOST.
   */
  async ask<Name extends VerbName>(
    name: Name,
    input: VerbInput<Name>,
    progress?: Progress,
  ): Promise<VerbAnswer<Name> | RefusedJson> {
    const { method, onlyReads } = routes[name];
    const { path, rest } = fillPath(name, input);
    const query = method === "GET" ? queryOf(rest) : "";
    const body = method === "GET" ? null : JSON.stringify(rest);
    const isOrder = !onlyReads && rest["dryRun"] !== true;
    const text = await this.#send(method, `/api/v1${path}${query}`, body, isOrder, read, progress);
    return answerIn(text) as VerbAnswer<Name> | RefusedJson;
  }

  /** Asks one of the routes for signing in, by POST if there is a body. Rejects as `ask` does. */
  async signIn<Route extends keyof SignInAnswers>(
    route: Route,
    body: object | null,
  ): Promise<SignInAnswers[Route] | RefusedJson> {
    const method = body === null ? "GET" : "POST";
    const text = await this.#send(method, signInPaths[route], body && JSON.stringify(body), false, read);
    return answerIn(text) as SignInAnswers[Route] | RefusedJson;
  }

  /** A plain page, such as /healthz. */
  get(path: string): Promise<string> {
    return this.#send("GET", path, null, false, read);
  }

  /** An answer of any length, as it comes, until `signal` aborts. Throws `ClientRefused`, also for a refusal. */
  async *download(path: string, signal?: AbortSignal): AsyncGenerator<Uint8Array> {
    const response = await this.#send("POST", path, "{}", false, async (one, timer) => {
      if (one.statusCode === 200) return one;
      const answer = answerIn(await read(one, timer));
      const other: Refusal = { code: "ANSWER_INVALID", message: "The server answered with no download." };
      throw new ClientRefused(answer.answer === "refused" ? (answer.refusal as Refusal) : other);
    });
    if (signal !== undefined) addAbortSignal(signal, response);
    const timer = new TransferTimer(transferLimits.stallMs, () => response.destroy(new Error("stalled")));
    try {
      for await (const chunk of response as AsyncIterable<Buffer>) {
        timer.onBytes(chunk.length);
        yield chunk;
      }
    } catch {
      const message = "The connection ended or timed out before the answer was complete.";
      throw new ClientRefused({
        code: "ANSWER_LOST",
        message,
        next: "look for the cause with `vigocli events`, then try again",
      });
    } finally {
      timer.stop();
      response.destroy();
    }
  }

  /**
   * Sends one request on a connection of its own; `take` reads the response. `isOrder`: the request changes something,
   * so if the connection fails after sending, the caller is told that the change may have been made.
   */
  async #send<T>(
    method: string,
    path: string,
    body: string | null,
    isOrder: boolean,
    take: (response: IncomingMessage, timer: TransferTimer) => Promise<T>,
    progress?: Progress,
  ): Promise<T> {
    const { timeoutMs, hasTimeout = false } = this.#options;
    const late = new AbortController();
    const deadline = late.signal;
    const timer = new TransferTimer(timeoutMs, () => late.abort());
    const { server, origin, socket, credentials } = await this.#open(this.#options, deadline);
    const url = new URL(path, origin);
    const request = url.protocol === "http:" ? requestPlain : requestTls;
    const mayBeBuffered = !hasTimeout && url.protocol === "https:";
    const onSent = (bytes: number): void => (mayBeBuffered ? timer.onWritten(bytes) : timer.onBytes(bytes));
    if (progress !== undefined) timer.follow(progress, Math.min(timeoutMs, transferLimits.stallMs));
    return new Promise<T>((resolve, reject) => {
      const headers = {
        ...credentials,
        connection: "close",
        ...(body === null ? {} : { "content-type": "application/json", "content-length": Buffer.byteLength(body) }),
      };
      const lost = (error: Error): void => {
        const isOutcomeKnown = !isOrder || error instanceof ClientRefused;
        reject(isOutcomeKnown ? unreachable(server, error, deadline.aborted) : answerLost(server, deadline.aborted));
      };
      const sent = request(url, { method, headers, createConnection: () => socket, signal: deadline }, (response) => {
        if (isFromGateway(response)) {
          lost(new Error(`its reverse proxy answered with status ${response.statusCode}`));
          response.resume();
          return;
        }
        const leftS = Number(response.headers[tokenEndHeader]);
        if (Number.isFinite(leftS)) this.#options.onTokenEnding?.(1_000 * leftS);
        take(response, timer).then(resolve, lost);
      });
      sent.on("error", lost);
      if (body === null || body.length <= smallBodyBytes) sent.end(body ?? undefined);
      else void sendBody(sent, Buffer.from(body), onSent).then(() => timer.allow(timeoutMs));
    }).finally(() => timer.stop());
  }

  /** Connects by TLS or at the local socket, and gives the headers that identify the caller there. */
  async #open(target: Target, deadline: AbortSignal): Promise<Connection> {
    if ("token" in target) {
      const { server, token } = target;
      const socket = await this.#connect(target, deadline);
      return { server, origin: server, socket, credentials: { authorization: `Bearer ${token}` } };
    }
    const socket = await connectLocally(target.socket).catch(() => null);
    if (socket === null) return this.#open(target.otherwise(), deadline);
    const credentials = target.user === null ? {} : { [userHeader]: target.user };
    return { server: target.socket, origin: "http://localhost", socket, credentials };
  }

  /** A connection whose certificate is the trusted one, through the proxy of the environment or directly. */
  async #connect(target: TlsTarget, deadline: AbortSignal): Promise<TLSSocket> {
    const url = new URL(target.server);
    const { timeoutMs } = this.#options;
    const written = proxyForBolt(url, environmentSettings);
    const directly = (connectMs: number, cancel: AbortSignal): Promise<TLSSocket> =>
      dial([joinAddress(hostOf(url), portOf(url))], {
        filter: anyAddress,
        connectMs,
        cancel,
        open: openTcp,
        greet: (line) => trustedConnection(target, line, cancel),
      }).catch(throwCause);
    if (written === null)
      return directly(Infinity, deadline).catch((failure: Error) => {
        throw unreachable(target.server, failure, deadline.aborted);
      });
    const tunneled = async (cancel: AbortSignal): Promise<TLSSocket> =>
      trustedConnection(target, await openTunnel(proxyUrl(written), url, timeoutMs, cancel), cancel);
    const attempt = await byEitherRoute(url, timeoutMs, {
      proxy: (lost) => attemptOf(tunneled(AbortSignal.any([deadline, lost]))),
      direct: (lost) => attemptOf(directly(directDialMs, AbortSignal.any([deadline, lost]))),
    });
    if ("connected" in attempt) return attempt.connected;
    const { proxy, direct } = attempt.failure;
    throw withProxyCause(unreachable(target.server, direct, deadline.aborted), written, proxy);
  }
}

/** Begins TLS, and checks the server's certificate. The connection ends when `signal` aborts. */
function trustedConnection({ trust, server }: TlsTarget, line: Socket, signal: AbortSignal): Promise<TLSSocket> {
  const host = hostOf(new URL(server));
  const pem = "pin" in trust ? "" : "caPem" in trust ? trust.caPem : machineAuthorities();
  // A copy of tls/ca may hold an intermediate without its root.
  const ca = pem === "" ? {} : { ca: pem, allowPartialTrustChain: true };
  return new Promise((resolve, reject) => {
    const socket = connectTls({
      host,
      socket: line,
      rejectUnauthorized: !("pin" in trust),
      ...serverNameOf(host),
      ...ca,
    });
    const fail = (error: Error): void => {
      socket.destroy();
      reject(error);
    };
    signal.addEventListener("abort", () => fail(new Error("timed out")), { once: true });
    socket.once("error", (error: Error) => {
      // Node's types leave out that this is null until a certificate has been rejected.
      const rejection: unknown = socket.authorizationError;
      fail(rejection === null ? error : new Unverified(error.message));
    });
    socket.once("secureConnect", () => {
      if ("pin" in trust && pinOf(socket) !== trust.pin) return fail(wrongPin(server, trust.pin, pinOf(socket)));
      resolve(socket);
    });
  });
}

/** The refusal when neither route led to the server. A wrong key at the end of one says more than silence. */
function withProxyCause(direct: ClientRefused, written: string, cause: Error): ClientRefused {
  if (direct.refusal.code === "PIN_MISMATCH") return direct;
  if (cause instanceof ClientRefused) {
    const next = `check whether ${proxyName(proxyUrl(written))} intercepts TLS; ${cause.refusal.next ?? ""}`;
    return new ClientRefused({ ...cause.refusal, next });
  }
  const why =
    cause instanceof ProxyFailed
      ? cause.message
      : `TLS fails through ${proxyName(proxyUrl(written))} (${connectionErrorText(cause)})`;
  const message = `${direct.refusal.message.slice(0, -1)} without a proxy, and ${why}.`;
  const next = "check https_proxy and the proxy's rules, and that vigosrv is running at that address";
  if (direct instanceof CertificateRefused || cause instanceof Unverified)
    return new CertificateRefused({ ...direct.refusal, message, next });
  return new ClientRefused({ ...direct.refusal, message, next }, direct.isTimeout);
}

/** SHA-256 of the public key of the certificate at the other end, hex. */
function pinOf(socket: TLSSocket): string {
  const { raw } = socket.getPeerCertificate();
  const key = new X509Certificate(raw).publicKey.export({ format: "der", type: "spki" });
  return createHash("sha256").update(key).digest("hex");
}

/** Whether a reverse proxy says that the server gave it no answer. The server's own 503 is JSON. */
function isFromGateway({ statusCode = 0, headers }: IncomingMessage): boolean {
  if (statusCode === 503) return headers["content-type"]?.startsWith("application/json") !== true;
  return statusCode === 502 || statusCode === 504;
}

/** Other JSON may come from a proxy, or from the HTTP library of a server that is stopping. */
function answerIn(text: string): AnswerJson {
  const json = jsonIn(text);
  // The cast trusts the server with the fields of an answer.
  if (typeof json === "object" && json !== null && "answer" in json) return json as AnswerJson;
  throw new ClientRefused({ code: "ANSWER_INVALID", message: "The server sent JSON that is no answer.", value: text });
}

function jsonIn(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    throw new ClientRefused({ code: "ANSWER_INVALID", message: "The server's answer is not JSON.", value: text });
  }
}

async function sendBody(sent: ClientRequest, body: Uint8Array, onSent: (bytes: number) => void): Promise<void> {
  for (const piece of piecesOf(body)) {
    await new Promise((resolve) => sent.write(piece, resolve));
    if (sent.destroyed) return;
    onSent(piece.length);
  }
  sent.end();
}

async function read(response: IncomingMessage, timer: TransferTimer): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    timer.onBytes(chunk.length);
    if (bytes > answerBytesMax)
      throw new ClientRefused({ code: "ANSWER_INVALID", message: "The answer is too large." });
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

function wrongPin(server: string, wanted: string, found: string): ClientRefused {
  return new ClientRefused({
    code: "PIN_MISMATCH",
    message: `The server's key (${found}) does not match the pinned key (${wanted}); nothing was sent to it.`,
    value: server,
    next: "to see the correct pin, run `vigocli spanner identity` on that server",
  });
}

function answerLost(server: string, isTimeout: boolean): ClientRefused {
  const how = isTimeout ? "did not answer in time" : "went away before it answered";
  const message = `The server ${how}; the change may have been made.`;
  const next = "check whether the change was made before you try again";
  return new ClientRefused(
    { code: isTimeout ? "TIMEOUT" : "ANSWER_LOST", message, value: server, next },
    isTimeout,
    true,
  );
}

function unreachable(server: string, error: Error, isTimeout: boolean): ClientRefused {
  if (error instanceof ClientRefused) return error;
  if (isTimeout) {
    const isOfDns = systemCode(error) === "EAI_AGAIN";
    const next = `ask again with a longer --timeout, or look at ${isOfDns ? "/etc/resolv.conf" : "its log"}`;
    const message = isOfDns ? "DNS did not answer in time." : "The server did not answer in time.";
    return new ClientRefused({ code: "TIMEOUT", message, value: server, next }, true);
  }
  const message = `Cannot reach the server (${connectionErrorText(error)}).`;
  if (error instanceof Unverified) {
    const next = "check the server's name and certificate, or log in again with --pin or --ca-file";
    return new CertificateRefused({ code: "UNREACHABLE", message, value: server, next });
  }
  return new ClientRefused({
    code: "UNREACHABLE",
    message,
    value: server,
    next: "check that vigosrv is running at that address",
  });
}
