/**
 * Fetches a URL whose SHA-256 is known, through redirects and proxies, within limits of size and time. A user and password
 * in the URL are sent to its own origin only, and no message has them or the query, where tokens stand.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { request as plainRequest, type ClientRequest, type IncomingMessage, type RequestOptions } from "node:http";
import { request as secureRequest } from "node:https";
import { isIP, type Socket } from "node:net";
import { connect } from "node:tls";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { textOf } from "../accounts/accounts.ts";
import { StillRunning } from "../commands/program-result.ts";
import { hostOf, machineSettings, portOf, proxyFor } from "./proxy.ts";

const redirectsMax = 10;
const silenceMs = 60_000;
const redirects: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);

/** Ends the work on one resource after its time, or when the run is canceled. */
export class Deadline {
  readonly signal: AbortSignal;
  readonly seconds: number;
  readonly #cancel: AbortSignal | null;
  /** `AbortSignal.any` holds its sources weakly, and the timer of a collected one never fires. */
  readonly #late: AbortSignal;

  constructor(seconds: number, cancel: AbortSignal | null) {
    this.seconds = seconds;
    this.#cancel = cancel;
    this.#late = AbortSignal.timeout(seconds * 1_000);
    this.signal = cancel === null ? this.#late : AbortSignal.any([this.#late, cancel]);
  }

  /** Throws `StillRunning` if the run is canceled, which makes the resource skipped. */
  hasPassed(): boolean {
    if (this.#cancel?.aborted === true) throw new StillRunning("the agent stops");
    return this.#late.aborted;
  }
}

export interface Wanted {
  readonly url?: string;
  readonly sha256?: string;
}

/** The URL as reports show it. Throws `Refused` (DOWNLOAD_FAILED) for a text that is none. */
export function shownUrl({ url = "" }: Wanted): string {
  return shown(parsed(url));
}

/**
 * Passes the bytes to `take`, which must not use them before this has returned. Throws `Refused` (DOWNLOAD_FAILED,
 * DOWNLOAD_CHECKSUM), and what `take` throws.
 */
export async function fetchUrl(
  { url = "", sha256 = "" }: Wanted,
  { bytesMax, deadline }: { readonly bytesMax: number; readonly deadline: Deadline },
  take: (chunk: Buffer) => void,
): Promise<void> {
  const first = parsed(url);
  const hash = createHash("sha256");
  let size = 0;
  for await (const chunk of chunksOf(first, bytesMax, deadline)) {
    if ((size += chunk.length) > bytesMax) throw failure(first, tooLarge(bytesMax));
    hash.update(chunk);
    take(chunk);
  }
  const digest = hash.digest("hex");
  if (digest === sha256.toLowerCase()) return;
  const message =
    `The ${size} downloaded bytes have the SHA-256 ${digest}, ` +
    `which does not match the policy; nothing was changed.`;
  throw new Refused({ code: "DOWNLOAD_CHECKSUM", message, value: shown(first) });
}

async function* chunksOf(first: URL, bytesMax: number, deadline: Deadline): AsyncGenerator<Buffer> {
  let url = first;
  let response: IncomingMessage | undefined;
  try {
    for (let left = redirectsMax; ; left--) {
      response = await get(url, url.origin === first.origin && url.username === "" ? first : url, deadline.signal);
      const { statusCode = 0, headers } = response;
      if (statusCode === 200) break;
      response.destroy();
      if (!redirects.has(statusCode) || headers.location === undefined)
        throw failure(url, `the server answers with status ${statusCode}`);
      if (left === 0) throw failure(first, `it is redirected more than ${redirectsMax} times`);
      const next = parsed(headers.location, url);
      if (url.protocol === "https:" && next.protocol === "http:") throw failure(url, "it is redirected to plain http");
      url = next;
    }
    if (Number(response.headers["content-length"]) > bytesMax) throw failure(url, tooLarge(bytesMax));
    yield* response;
  } catch (caught) {
    if (deadline.hasPassed()) throw failure(url, `it takes longer than ${deadline.seconds} s`);
    if (caught instanceof Refused || !(caught instanceof Error)) throw caught;
    const code = systemCode(caught);
    throw failure(
      url,
      code === "ECONNRESET" ? "the connection was cut" : caught.message.trim() || (code ?? "it failed"),
    );
  } finally {
    response?.destroy();
  }
}

/** One request. `account` is the URL whose user and password go with it. */
async function get(url: URL, account: URL, signal: AbortSignal): Promise<IncomingMessage> {
  const written = proxyFor(url, machineSettings());
  if (written !== null && !(/^https?:/u.test(written) && URL.canParse(written)))
    throw failure(url, "the proxy of this machine is not an http or https URL");
  const proxy = written === null ? null : new URL(written);
  const path = `${url.pathname}${url.search}`;
  const headers = { host: url.host, "user-agent": "vigo", accept: "*/*", ...basic("authorization", account) };
  let request: ClientRequest;
  if (proxy === null) request = send(url, { path, headers, signal });
  else if (url.protocol === "http:") {
    const all = { ...headers, ...basic("proxy-authorization", proxy) };
    request = send(proxy, { path: `${url.origin}${path}`, headers: all, signal });
  } else {
    const socket = await tunnel(proxy, url, signal);
    request = send(url, { path, headers, signal, createConnection: () => connect({ ...trustOf(url), socket }) });
  }
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return response;
}

async function tunnel(proxy: URL, url: URL, signal: AbortSignal): Promise<Socket> {
  const path = `${url.hostname}:${portOf(url)}`;
  const headers = { host: path, ...basic("proxy-authorization", proxy) };
  const request = send(proxy, { method: "CONNECT", path, headers, signal });
  const [{ statusCode }, socket] = (await once(request, "connect")) as [IncomingMessage, Socket];
  if (statusCode === 200) return socket;
  socket.destroy();
  throw failure(url, `the proxy ${proxy.host} answers with status ${statusCode ?? 0}`);
}

function send(to: URL, options: RequestOptions): ClientRequest {
  const agent = options.createConnection === undefined ? { agent: false } : {};
  const all = { host: hostOf(to), port: portOf(to), timeout: silenceMs, ...agent, ...options };
  const request = to.protocol === "https:" ? secureRequest({ ...all, ...trustOf(to) }) : plainRequest(all);
  request.on("timeout", () => request.destroy(new Error(`${to.host} is silent for ${silenceMs / 1_000} s`)));
  // An error after the response has begun reaches the reader of the response too.
  request.on("error", () => undefined);
  return request.end();
}

/** The authorities are those of the machine, as for apt and curl, and Node's own where it has none. */
function trustOf(url: URL): { host: string; servername: string; ca?: string } {
  const host = hostOf(url);
  const ca = textOf(process.env["SSL_CERT_FILE"] ?? "/etc/ssl/certs/ca-certificates.crt");
  return { host, servername: isIP(host) === 0 ? host : "", ...(ca !== "" && { ca }) };
}

function basic(header: string, { username, password }: URL): Record<string, string> {
  if (username === "" && password === "") return {};
  // A URL is ASCII, and a percent sign that begins no escape stands for itself.
  const bytes = `${username}:${password}`.replace(/%([0-9a-f]{2})/giu, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return { [header]: `Basic ${Buffer.from(bytes, "latin1").toString("base64")}` };
}

function parsed(text: string, from?: URL): URL {
  const url = URL.canParse(text, from?.href) ? new URL(text, from) : null;
  if (url?.protocol === "http:" || url?.protocol === "https:") return url;
  if (from !== undefined) throw failure(from, "it is redirected to something other than an http or https URL");
  const message = "This is not an http or https URL; in a password, write / as %2F, ? as %3F and # as %23.";
  throw new Refused({ code: "DOWNLOAD_FAILED", message });
}

function shown({ origin, pathname }: URL): string {
  return `${origin}${pathname}`;
}

function tooLarge(bytesMax: number): string {
  return `it has more than ${bytesMax} bytes`;
}

function failure(url: URL, why: string): Refused {
  const message = `The download failed, and nothing was changed: ${why}.`;
  return new Refused({ code: "DOWNLOAD_FAILED", message, value: shown(url) });
}
