/**
 * One HTTP request for a small document. Unlike Node's `fetch`, it uses the machine's proxy and its certificate
 * authorities. It follows no redirect.
 */
import { once } from "node:events";
import { request, type IncomingHttpHeaders, type IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { connectionErrorText } from "./connection-error.ts";
import { anyAddress, connectByName } from "./dialer.ts";
import { proxyForBolt } from "./proxy-fallback.ts";
import { hostOf, portOf, type Settings } from "./proxy-settings.ts";
import { openTunnel, proxyUrl, secured } from "./proxy-tunnel.ts";

interface SmallRequest {
  readonly proxies: Settings;
  /** Trusted in place of the machine's authorities. */
  readonly caPem?: string | undefined;
  readonly headers?: Readonly<Record<string, string>>;
  /** With a body, the request is a POST. */
  readonly body?: string | undefined;
}

type SmallAnswer =
  | { readonly status: number; readonly headers: IncomingHttpHeaders; readonly text: string }
  /** There is no answer for now. The cause is a few words without a full stop, and `text` an error's body. */
  | { readonly failure: string; readonly text?: string };

/** The time to connect, and then the time for the answer. */
const timeoutMs = 8_000;
const bytesMax = 512 * 1_024;

export async function smallRequest(url: URL, { proxies, caPem, headers, body }: SmallRequest): Promise<SmallAnswer> {
  let signal: AbortSignal | undefined;
  const proxy = proxyForBolt(url, proxies);
  let line: Socket | undefined;
  try {
    line = await (proxy === null
      ? connectByName(hostOf(url), portOf(url), { filter: anyAddress, connectMs: timeoutMs })
      : openTunnel(proxyUrl(proxy), url, timeoutMs, new AbortController().signal));
    signal = AbortSignal.timeout(timeoutMs);
    const socket = (await secured(url, line, signal, caPem)).on("error", () => undefined);
    const sent = request({
      method: body === undefined ? "GET" : "POST",
      path: url.pathname + url.search,
      headers: { accept: "application/json", ...headers, host: url.host, "user-agent": "vigo" },
      createConnection: () => socket,
      signal,
    });
    sent.on("error", () => undefined).end(body);
    const [response] = (await once(sent, "response")) as [IncomingMessage];
    return await answerOf(response);
  } catch (caught) {
    return { failure: signal?.aborted === true ? "no answer in time" : connectionErrorText(caught) };
  } finally {
    line?.destroy();
  }
}

async function answerOf(response: IncomingMessage): Promise<SmallAnswer> {
  const { statusCode: status = 500, headers } = response;
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of response as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bytesMax) return { failure: "its answer is too large" };
    chunks.push(chunk);
  }
  const text = Buffer.concat(chunks).toString("utf8");
  if (status >= 500 || status === 429) return { failure: `it answers with status ${status}`, text };
  return { status, headers, text };
}

/** The fields of a JSON object; none if the text is anything else. */
export function jsonFields(text: string): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(text) as object) };
  } catch {
    return {};
  }
}
