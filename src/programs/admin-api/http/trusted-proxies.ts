/** Finds the caller of a request that reverse proxies have forwarded (AM-103). */
import { BlockList } from "node:net";
import { isIpv4, isIpv6, type IpRange } from "../../../adapters/yaml/ip-address.ts";

export class TrustedProxies {
  readonly #ranges = new BlockList();

  constructor(ranges: readonly IpRange[]) {
    for (const { address, bits } of ranges) this.#ranges.addSubnet(address, bits, familyOf(address));
  }

  /**
   * Each proxy appends its own peer to X-Forwarded-For, so the header is read from its end, for as long as a trusted
   * proxy wrote the entry. Fastify's `trustProxy` is not used, because it passes on any text as an address, even the
   * word that stands for the local socket, and lets X-Forwarded-Host replace Host.
   */
  callerOf(peer: string, forwardedFor: string): string {
    let caller = peer;
    for (const entry of forwardedFor.split(",").toReversed()) {
      const address = addressIn(entry.trim());
      if (address === null || !this.#ranges.check(caller, familyOf(caller))) break;
      caller = address;
    }
    return caller;
  }
}

/** Some load balancers add the caller's port. */
function addressIn(entry: string): string | null {
  const address = entry.replace(/^\[([^\]]+)\](?::\d+)?$|^([\d.]+):\d+$/u, "$1$2").toLowerCase();
  return isIpv4(address) || isIpv6(address) ? address : null;
}

function familyOf(address: string): "ipv4" | "ipv6" {
  return address.includes(":") ? "ipv6" : "ipv4";
}
