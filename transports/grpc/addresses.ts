/** Resolves `host:port` to the IP addresses that bolts and agents dial. */
import { lookup } from "node:dns/promises";
import { isIP } from "node:net";
import { alternating } from "../../src/adapters/os/first-connection.ts";
import { isLinkLocal } from "../../src/adapters/yaml/ip-address.ts";

/** Addresses of one name that are tried. */
export const addressesMax = 4;

/** Splits `host:port`; the host may be in brackets. Throws when the text is not an address. */
export function split(address: string): { readonly host: string; readonly port: number } {
  const at = address.lastIndexOf(":");
  const port = Number(address.slice(at + 1));
  const host = address.slice(0, at).replace(/^\[|\]$/gu, "");
  if (at < 1 || host === "" || !Number.isInteger(port) || port < 1 || port > 65_535) throw new Error("no address");
  return { host, port };
}

/** Looks the name up; link-local addresses are left out (T9). */
export async function addressesOf(host: string, timeoutMs: number): Promise<string[]> {
  const all = isIP(host) === 0 ? await withinMs(timeoutMs, lookup(host, { all: true })) : [{ address: host }];
  const allowed = all.map(({ address }) => address).filter((address) => !isLinkLocal(address));
  if (all.length > 0 && allowed.length === 0) throw new Error("its address is link-local");
  return alternating(allowed);
}

function withinMs<T>(limitMs: number, work: Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    const timer = setTimeout(() => reject(new Error("its name cannot be looked up in time")), limitMs);
    work.then(resolve, reject).finally(() => clearTimeout(timer));
  });
}
