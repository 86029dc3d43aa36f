/** The address at which others reach a listener behind NAT or Docker: `HOST:PORT`, `HOST` or `:PORT`. */
import { z } from "zod";
import { parseHostname } from "../../core/pattern/hostname.ts";
import { isIpv4, isIpv6 } from "../yaml/ip-address.ts";

export interface AdvertisedAddress {
  /** Without brackets; null means `server.hostname`. */
  readonly host: string | null;
  /** Null means the port that the server listens on. */
  readonly port: number | null;
}

export type Advertised = { readonly [Listener in "grpc" | "api" | "web"]?: AdvertisedAddress | undefined };

export function advertisedAddress(): z.ZodType<AdvertisedAddress, string> {
  return z.string().transform((text, context) => {
    const address = parseAdvertised(text.toLowerCase());
    if (typeof address !== "string") return address;
    const allowed = 'for example gate.example.com:2530, "[2001:db8::1]:2530", 203.0.113.7 or ":2530"';
    context.addIssue({ code: "custom", message: address, params: { allowed } });
    return z.NEVER;
  });
}

/** The address, or a sentence that says what is wrong. */
function parseAdvertised(text: string): AdvertisedAddress | string {
  if (text.includes("/")) return "This is a host and a port, without https:// and without a path.";
  if (/^\d+$/u.test(text)) return "The colon before the port is missing.";
  const [whole, six, name, digits] =
    /^(?:\[(.+)\]|([^:[\]]+))?(?::(\d+))?$/u.exec(isIpv6(text) ? `[${text}]` : text) ?? [];
  if (whole === undefined || whole === "") return "An advertised address is HOST:PORT, HOST or :PORT.";
  const host = six ?? name ?? null;
  const port = digits === undefined ? null : Number(digits);
  if (port !== null && (port < 1 || port > 65_535)) return "A port is 1 to 65535.";
  if (host === null) return { host, port };
  if (/^[0.:]+$/u.test(host)) return "This means all addresses of a machine, so nobody can connect to it.";
  if (six !== undefined) return isIpv6(six) ? { host, port } : "This is no IPv6 address in brackets.";
  if (/^[\d.]+$/u.test(host)) return isIpv4(host) ? { host, port } : "This is no IPv4 address.";
  const hostname = parseHostname(host);
  return hostname.ok ? { host: hostname.value, port } : hostname.refusal.message;
}
