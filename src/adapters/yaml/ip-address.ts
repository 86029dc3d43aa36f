/** IP addresses as text, read by Node's own parser: which kind one is, and whether a bolt may be told to call it. */
import { BlockList, isIP, isIPv4, isIPv6 } from "node:net";

/** Four numbers from 0 to 255 without leading zeros. */
export function isIpv4(text: string): boolean {
  return isIPv4(text);
}

/** An IPv6 address of RFC 4291, section 2.2; no zone. */
export function isIpv6(text: string): boolean {
  return isIPv6(text) && !text.includes("%");
}

export interface IpRange {
  readonly address: string;
  readonly bits: number;
}

/** One address, or a range such as 10.0.0.0/24; null for other text. */
export function parseIpRange(text: string): IpRange | null {
  const [, address = "", written] = /^([^/]+)(?:\/(\d{1,3}))?$/u.exec(text) ?? [];
  if (!isIpv4(address) && !isIpv6(address)) return null;
  const bitsMax = isIpv4(address) ? 32 : 128;
  const bits = Number(written ?? bitsMax);
  return bits > bitsMax ? null : { address, bits };
}

const groups = new BlockList();
groups.addSubnet("224.0.0.0", 4);

/** An IPv4 address of a multicast group, 224.0.0.0 to 239.255.255.255. */
export function isMulticastGroup(text: string): boolean {
  return isIPv4(text) && groups.check(text);
}

// Also matches 169.254.0.0/16 written as ::ffff:169.254.0.0.
const linkLocal = new BlockList();
linkLocal.addSubnet("169.254.0.0", 16);
linkLocal.addSubnet("::169.254.0.0", 112, "ipv6");
linkLocal.addSubnet("fe80::", 10, "ipv6");
linkLocal.addAddress("fd00:ec2::254", "ipv6");

/**
 * True for addresses that no bolt is told to call (T9): link-local ones, where clouds answer with a machine's own
 * secrets. Those are 169.254.0.0/16, fe80::/10 and fd00:ec2::254, by their value, so no way of writing them slips by.
 */
export function isLinkLocal(address: string): boolean {
  const [plain = ""] = address.split("%");
  const kind = isIP(plain);
  return kind !== 0 && linkLocal.check(plain, kind === 4 ? "ipv4" : "ipv6");
}

/** The dialer's filter for an address that another server has told of (T9). */
export const serverAddresses = {
  objection: (ip: string): string | null => (isLinkLocal(ip) ? "its address is link-local" : null),
  perNameMax: 4,
};
