/**
 * Fetches a URL whose SHA-256 is known, through redirects and proxies, within limits of size and time. A user and password
 * in the URL are sent to its own origin only, and no message has them or the query, where tokens stand.
 */
import { createHash } from "node:crypto";
import { once } from "node:events";
import { request as httpRequest, type ClientRequest, type IncomingMessage, type RequestOptions } from "node:http";
import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { connectionErrorText } from "../../../../adapters/os/connection-error.ts";
import { anyAddress, connectByName } from "../../../../adapters/os/dialer.ts";
import { Refused, systemCode } from "../../../../adapters/os/refused.ts";
import { StillRunning } from "../commands/program-result.ts";
import { hostOf, machineSettings, portOf, proxyFor } from "../../../../adapters/os/proxy-settings.ts";
import { basicHeader, openTunnel, proxyUrl, secured } from "../../../../adapters/os/proxy-tunnel.ts";
import type { AwaitedFile } from "../../../../core/fleet-model/run.ts";

const redirectsMax = 10;
const silenceMs = 60_000;
const redirects: ReadonlySet<number> = new Set([301, 302, 303, 307, 308]);
/** The answers that curl's --retry takes for passing trouble. */
const transient: ReadonlySet<number> = new Set([408, 429, 500, 502, 503, 504]);
const retriesMax = 3;
/** The rest of the run waits too, so a longer pause is left to the next run. */
const pauseMsMax = 60_000;

/** Ends the work on one resource after its time, or when the run is canceled. */
export class Deadline {
  readonly signal: AbortSignal;
  readonly seconds: number;
  readonly #cancel: AbortSignal | null;
  /** `AbortSignal.any` holds its sources weakly, and the timer of a collected one never fires. */
  readonly #late: AbortSignal;
  readonly #endMs: number;

  constructor(seconds: number, cancel: AbortSignal | null) {
    this.#endMs = performance.now() + seconds * 1_000;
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

  leftMs(): number {
    return this.#endMs - performance.now();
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

interface FetchOptions {
  readonly bytesMax: number;
  readonly deadline: Deadline;
  readonly onProgress: (file: AwaitedFile) => void;
  /** Gets the size that the server announces, before the first byte. What it throws ends the download. */
  readonly onSize?: ((bytes: number) => void) | undefined;
}

/**
 * Passes the bytes to `take`, which must not use them before this has returned. Throws `Refused` (DOWNLOAD_FAILED,
 * DOWNLOAD_CHECKSUM), and what `take` throws.
 */
export async function fetchUrl(
  { url = "", sha256 = "" }: Wanted,
  { bytesMax, deadline, onProgress, onSize }: FetchOptions,
  take: (chunk: Buffer) => void,
): Promise<void> {
  const first = parsed(url);
  const hash = createHash("sha256");
  let size = 0;
  let sizeBytes: number | null = null;
  const showProgress = (): void => onProgress({ name: shown(first), heldBytes: size, sizeBytes });
  showProgress();
  for await (const chunk of chunksOf(first, bytesMax, deadline)) {
    if (typeof chunk === "number") {
      sizeBytes = chunk;
      onSize?.(chunk);
      continue;
    }
    if ((size += chunk.length) > bytesMax) throw failure(first, tooLarge(bytesMax));
    hash.update(chunk);
    take(chunk);
    showProgress();
  }
  const digest = hash.digest("hex");
  if (digest === sha256.toLowerCase()) return;
  const message =
    `The ${size} downloaded bytes have the SHA-256 ${digest}, ` +
    `which does not match the policy; nothing was changed.`;
  throw new Refused({ code: "DOWNLOAD_CHECKSUM", message, value: shown(first) });
}

/** Yields the size first, if the server announces it. */
async function* chunksOf(first: URL, bytesMax: number, deadline: Deadline): AsyncGenerator<number | Buffer> {
  let url = first;
  let response: IncomingMessage | undefined;
  try {
    for (let left = redirectsMax; ; left--) {
      response = await getWithRetries(url, url.origin === first.origin && url.username === "" ? first : url, deadline);
      const { statusCode = 0, headers } = response;
      if (statusCode === 200) break;
      response.destroy();
      if (!redirects.has(statusCode) || headers.location === undefined)
        throw failure(url, `the server answers with status ${statusCode}`);
      if (left === 0) throw failure(first, `it is redirected more than ${redirectsMax} times`);
      const next = parsed(percentEncoded(headers.location), url);
      if (url.protocol === "https:" && next.protocol === "http:") throw failure(url, "it is redirected to plain http");
      url = next;
    }
    const size = Number(response.headers["content-length"]);
    if (size > bytesMax) throw failure(url, tooLarge(bytesMax));
    if (size >= 0) yield size;
    yield* response;
  } catch (caught) {
    if (deadline.hasPassed()) throw failure(url, `it takes longer than ${deadline.seconds} s`);
    if (caught instanceof Refused || caught instanceof StillRunning || !(caught instanceof Error)) throw caught;
    const code = systemCode(caught);
    throw failure(
      url,
      code === "ECONNRESET" ? "the connection was cut" : caught.message.trim() || (code ?? "it failed"),
    );
  } finally {
    response?.destroy();
  }
}

/** Node gives each byte of a header as one character, which a URL would encode as UTF-8 once more. */
function percentEncoded(header: string): string {
  return header.replace(/[\u0080-\u00ff]/gu, (byte) => `%${byte.charCodeAt(0).toString(16).toUpperCase()}`);
}

/** Asks a server that is in passing trouble again: when it says, or else after 1, 2 and 4 seconds. */
async function getWithRetries(url: URL, account: URL, deadline: Deadline): Promise<IncomingMessage> {
  for (let retries = 0; ; retries++) {
    const response = await get(url, account, deadline.signal);
    const { statusCode = 0 } = response;
    if (!transient.has(statusCode) || retries === retriesMax) return response;
    response.destroy();
    const pauseMs = retryAfterMs(response) ?? 1_000 * 2 ** retries;
    if (pauseMs > Math.min(pauseMsMax, deadline.leftMs()))
      throw failure(
        url,
        `the server answers with status ${statusCode}, and this run cannot wait ${Math.ceil(pauseMs / 1_000)} s for it`,
      );
    await sleep(pauseMs, undefined, { signal: deadline.signal });
  }
}

/** `Retry-After` has seconds, or a date by the server's clock (RFC 9110). Null if it has neither. */
function retryAfterMs({ headers: { "retry-after": after = "", date = "" } }: IncomingMessage): number | null {
  const ms = /^\d+$/u.test(after) ? Number(after) * 1_000 : Date.parse(after) - (Date.parse(date) || Date.now());
  return ms >= 0 ? ms : null;
}

/** One request. `account` is the URL whose user and password go with it. */
async function get(url: URL, account: URL, signal: AbortSignal): Promise<IncomingMessage> {
  const written = proxyFor(url, machineSettings());
  const proxy = written === null ? null : proxyUrl(written);
  const path = `${url.pathname}${url.search}`;
  const headers = { host: url.host, "user-agent": "vigo", accept: "*/*", ...basicHeader("authorization", account) };
  let request: ClientRequest;
  if (proxy === null) request = await send(url, await dial(url, signal), { path, headers, signal });
  else if (url.protocol === "http:") {
    const all = { ...headers, ...basicHeader("proxy-authorization", proxy) };
    request = await send(proxy, await dial(proxy, signal), { path: `${url.origin}${path}`, headers: all, signal });
  } else request = await send(url, await openTunnel(proxy, url, silenceMs, signal), { path, headers, signal });
  const [response] = (await once(request, "response")) as [IncomingMessage];
  return response;
}

function dial(to: URL, cancel: AbortSignal): Promise<Socket> {
  return connectByName(hostOf(to), portOf(to), { filter: anyAddress, connectMs: silenceMs, cancel }).catch(
    (caught: unknown) => {
      throw new Error(`${to.host}: ${connectionErrorText(caught)}`);
    },
  );
}

async function unlessSilent(
  to: URL,
  signal: AbortSignal,
  open: (signal: AbortSignal) => Promise<Socket>,
): Promise<Socket> {
  const timeout = AbortSignal.timeout(silenceMs);
  try {
    return await open(AbortSignal.any([signal, timeout]));
  } catch (caught) {
    throw timeout.aborted ? silence(to) : caught;
  }
}

function silence({ host }: URL): Error {
  return new Error(`${host} is silent for ${silenceMs / 1_000} s`);
}

/** Sends a request over a connection to `to`, which ends with it. */
async function send(to: URL, line: Socket, options: RequestOptions & { signal: AbortSignal }): Promise<ClientRequest> {
  const socket = await unlessSilent(to, options.signal, (either) => secured(to, line, either));
  const request = httpRequest({ ...options, createConnection: () => socket });
  request.setTimeout(silenceMs, () => request.destroy(silence(to)));
  // An error after the response has begun reaches the reader of the response too.
  request.on("error", () => undefined);
  return request.end();
}

function parsed(text: string, from?: URL): URL {
  const url = URL.parse(text, from?.href);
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
