/** Finds mistyped IPv4 addresses, which would pass for host names or for other addresses. */
import { isIP } from "node:net";

/** A sentence for `10.0.0.256`, `192.168.1`, `010.0.0.1` and `10.0.0.1O`; undefined for names and addresses. */
export function lintHost(host: string): string | undefined {
  if (isIP(host) !== 0 || !/(?:^|\.)\d+$|^(?:\d+\.){3}(?:\d[^.]*|[lo]\d*)$/iu.test(host)) return undefined;
  return "This is no IPv4 address: that has four numbers from 0 to 255 without leading zeros, such as 10.0.0.1.";
}

/** The same for the host in `HOST`, `HOST:PORT` or a URL. */
export function lintAddress(address: string): string | undefined {
  return lintHost(/^(?:[a-z]+:\/\/)?([^:/]*)(?::\d*)?(?:\/|$)/iu.exec(address)?.[1] ?? "");
}
