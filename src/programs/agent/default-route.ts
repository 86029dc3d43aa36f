/** Finds the addresses that this machine has on its default routes, in the kernel's tables. No packet is sent. */
import { closeSync, openSync, readSync } from "node:fs";
import { endianness, type NetworkInterfaceInfo } from "node:os";

export type Interfaces = Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;

/** Some 7,000 routes. A router may have a million, which would take seconds to read. */
const tableBytesMax = 1_024 * 1_024;
const buffer = Buffer.allocUnsafe(4_096);

/**
 * Gives groups of equally good addresses, the best first: IPv4 before IPv6, and routes by their metric. For IPv4 the
 * order is the kernel's own: the first address of the interface in the gateway's network, and then any other.
 * A route that discards packets names no real interface, and Node lists none that lacks a carrier.
 */
export function* addressesByRoute(interfaces: Interfaces): Generator<readonly string[]> {
  // Node lists an address with a label, such as eth0:1, under that label.
  const on = (device: string, wanted: string): NetworkInterfaceInfo[] =>
    Object.entries(interfaces)
      .flatMap(([name, infos = []]) => (name.split(":")[0] === device ? infos : []))
      .filter(({ family, internal }) => family === wanted && !internal);
  // The kernel prints the routes to one destination in the order of their metrics, and for IPv4 the default ones first.
  const ofFour = /^(\S+)\t0{8}\t(\w{8})\t(?:\S+\t){4}0{8}\t/gmu;
  for (const [, device = "", gateway = ""] of networkTable("route", buffer.length).matchAll(ofFour)) {
    const own = on(device, "IPv4");
    for (const { address } of [...own.filter((one) => isBeside(one, gateway)), ...own]) yield [address];
  }
  const ofSix = /^0{32} 00 (?:\w+ ){7} *(\S+)\n/gmu;
  for (const [, device = ""] of networkTable("ipv6_route").matchAll(ofSix))
    yield on(device, "IPv6").map(({ address }) => address);
}

/** Whether the gateway, which is printed as a number in the processor's byte order, is in the network of this address. */
function isBeside({ address, netmask }: NetworkInterfaceInfo, gateway: string): boolean {
  const bytes = Buffer.from(gateway, "hex");
  if (endianness() === "LE") bytes.reverse();
  const mask = netmask.split(".");
  return address.split(".").every((part, at) => ((Number(part) ^ (bytes[at] ?? 0)) & Number(mask[at])) === 0);
}

/** A table of /proc/net, which gives one page for each read; empty if the kernel has none. */
export function networkTable(name: string, bytesMax: number = tableBytesMax): string {
  let text = "";
  let file: number | undefined;
  try {
    file = openSync(`/proc/net/${name}`, "r");
    while (text.length < bytesMax) {
      const bytes = readSync(file, buffer);
      if (bytes === 0) break;
      text += buffer.toString("utf8", 0, bytes);
    }
    return text;
  } catch {
    return "";
  } finally {
    if (file !== undefined) closeSync(file);
  }
}
