/**
 * Addresses to listen on, as server.yaml writes them: `:1530` (all IPv4 addresses of the machine), `[::]:1530` (all of
 * IPv4 and IPv6), `127.0.0.1:1530`, `[::1]:1530`.
 */
import { isIpv4, isIpv6 } from "../yaml/ip-address.ts";

/** A parsed address to listen on. */
export interface ListenAddress {
  /** An IP address without brackets, or null: every IPv4 address of the machine. */
  readonly host: string | null;
  /** 0: any free port. */
  readonly port: number;
}

/** The address, or a sentence that says what is wrong with the text. */
export function parseListen(text: string): ListenAddress | string {
  const parts = /^(?:\[(?<six>[^\]]*)\]|(?<four>[^:[\]]*)):(?<port>\d{1,5})$/.exec(text)?.groups;
  const port = Number(parts?.["port"]);
  if (parts === undefined) return /^\d+$/.test(text) ? "The colon before the port is missing." : wrongForm;
  if (port > 65_535) return "A port is at most 65535.";
  const { six, four } = parts;
  if (six !== undefined)
    return isIpv6(six) ? { host: six.toLowerCase(), port } : "This is no IPv6 address in brackets.";
  if (four === undefined || four === "") return { host: null, port };
  return isIpv4(four)
    ? { host: four, port }
    : "This host is no IP address; leave it out to listen on all IPv4 addresses, or write [::] for IPv6 too.";
}

const wrongForm = "An address to listen on is :PORT, ADDRESS:PORT or [IPV6]:PORT.";

/** Whether the two addresses cannot both be listened on. */
export function collide(a: ListenAddress, b: ListenAddress): boolean {
  if (a.port !== b.port || a.port === 0) return false;
  return a.host === b.host || [a, b].some(({ host }) => host === null || host === "::");
}

export function isOnLoopback({ host }: ListenAddress): boolean {
  return host?.startsWith("127.") === true || host === "::1";
}

/** The address as text that `parseListen` reads. */
export function listenText({ host, port }: ListenAddress): string {
  if (host === null) return `:${port}`;
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}
