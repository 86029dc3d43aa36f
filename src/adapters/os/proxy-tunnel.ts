/** Opens a tunnel through an HTTP proxy with CONNECT (RFC 9110). The proxy looks up the name of the far end. */
import { once } from "node:events";
import { request, type IncomingMessage } from "node:http";
import type { Socket } from "node:net";
import { connect } from "node:tls";
import { serverNameOf } from "./tls-handshake.ts";
import { connectionErrorText } from "./connection-error.ts";
import { anyAddress, connectByName } from "./dialer.ts";
import { hostOf, optionalText, portOf } from "./proxy-settings.ts";
import { systemCode } from "./refused.ts";

/** The message names the proxy and the cause, without a full stop. It never has the user or the password. */
export class ProxyFailed extends Error {
  override readonly name: string = "ProxyFailed";
}

/** Reads what `proxyFor` gives. Throws `ProxyFailed`. */
export function proxyUrl(written: string): URL {
  // The last @ ends the password. `URL` would stop at a / or # in it, and take a part of the secret for the host.
  const [, scheme = "", user = "", password = "", rest = ""] =
    /^(https?:\/\/)(?:([^:]*)(?::(.*))?@)?([^@]*)$/iu.exec(written) ?? [];
  const url = URL.parse(`${scheme}${rest}`);
  if (url === null) throw new ProxyFailed("the proxy of this machine is not an http or https URL");
  url.username = user;
  url.password = password;
  return url;
}

export function proxyName(proxy: URL): string {
  return `the proxy ${proxy.hostname}:${portOf(proxy)}`;
}

/**
 * A connection to the host and port of `to`, which the caller has to close. The proxy has `timeoutMs` to take the
 * connection, and as long to open the tunnel. Rejects with `ProxyFailed`.
 */
export async function openTunnel(proxy: URL, to: URL, timeoutMs: number, cancel: AbortSignal): Promise<Socket> {
  const path = `${to.hostname}:${portOf(to)}`;
  const headers = { host: path, "user-agent": "vigo", ...basicHeader("proxy-authorization", proxy) };
  let line: Socket | undefined;
  let late: AbortSignal | undefined;
  let cause: string;
  try {
    line = await connectByName(hostOf(proxy), portOf(proxy), { filter: anyAddress, connectMs: timeoutMs, cancel });
    late = AbortSignal.timeout(Math.ceil(timeoutMs));
    const signal = AbortSignal.any([cancel, late]);
    const socket = (await secured(proxy, line, signal)).on("error", () => undefined);
    const asked = request({ method: "CONNECT", path, headers, createConnection: () => socket });
    asked.on("error", () => undefined).end();
    const [{ statusCode = 0 }] = (await once(asked, "connect", { signal })) as [IncomingMessage];
    if (statusCode >= 200 && statusCode < 300) return socket;
    cause = `answers with status ${statusCode}: ${meaningOf(statusCode, proxy, path)}`;
  } catch (caught) {
    const why = systemCode(caught)?.startsWith("HPE_") === true ? "it speaks no HTTP" : connectionErrorText(caught);
    const what = line === undefined ? "cannot be reached" : `opens no tunnel to ${path}`;
    cause = `${what} (${late !== undefined && (late.aborted || cancel.aborted) ? "no answer in time" : why})`;
  }
  line?.destroy();
  throw new ProxyFailed(`${proxyName(proxy)} ${cause}`);
}

/** The proxy's own words are left out, because they may repeat the request. tinyproxy says 401 to a wrong password. */
function meaningOf(status: number, { username }: URL, path: string): string {
  if (status === 407 || status === 401)
    return username === "" ? "it wants a user and password" : "it refuses the user or password";
  if (status === 403) return `it forbids ${path}, and many proxies allow only port 443`;
  return status >= 500 ? `it cannot reach ${path}` : `it opens no tunnel to ${path}`;
}

/** Where the Debian and the Red Hat family, SUSE and macOS keep the authorities of the machine. */
const authorityFiles = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

/** The machine's certificate authorities in PEM; empty if it has none. */
export function machineAuthorities(): string {
  const named = process.env["SSL_CERT_FILE"];
  return (named === undefined ? authorityFiles : [named]).reduce((text, path) => text || optionalText(path), "");
}

/**
 * Begins TLS if the URL is https. The authorities are those of the machine, and Node's own where it has none. As for apt
 * and curl, one of them is enough even if it is no root. `caPem` takes their place.
 */
export async function secured(url: URL, socket: Socket, signal: AbortSignal, caPem?: string): Promise<Socket> {
  if (url.protocol !== "https:") return socket;
  const host = hostOf(url);
  const ca = caPem ?? machineAuthorities();
  const secure = connect({
    socket,
    host,
    ...serverNameOf(host),
    ...(ca !== "" && { ca, allowPartialTrustChain: true }),
  });
  try {
    // Node drops a request whose socket has unread bytes, as it has when a quick server answers the handshake.
    await once(
      secure.on("error", () => undefined),
      "secureConnect",
      { signal },
    );
    return secure;
  } catch (caught) {
    secure.destroy();
    throw caught;
  }
}

/** The header for the user and password of a URL, if it has any. */
export function basicHeader(header: string, { username, password }: URL): Record<string, string> {
  if (username === "" && password === "") return {};
  // A URL is ASCII, and a percent sign that begins no escape stands for itself.
  const bytes = `${username}:${password}`.replace(/%([0-9a-f]{2})/giu, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
  return { [header]: `Basic ${Buffer.from(bytes, "latin1").toString("base64")}` };
}
