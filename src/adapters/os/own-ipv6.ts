/** What this machine has of IPv6. */
import { createSocket } from "node:dgram";
import { networkInterfaces } from "node:os";
import { systemCode } from "./refused.ts";

/** Its IPv6 addresses, loopback and link-local ones too; none when the system does not say. */
export function ownIpv6Addresses(): string[] {
  try {
    const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? []);
    return all.filter(({ family }) => family === "IPv6").map(({ address }) => address);
  } catch {
    return [];
  }
}

/** False where the kernel was started without IPv6, or this process is denied it. A lack of addresses does not matter. */
export function hasIpv6Sockets(): Promise<boolean> {
  const socket = createSocket("udp6");
  return new Promise<boolean>((resolve) => {
    socket.once("error", (error) => resolve(systemCode(error) !== "EAFNOSUPPORT"));
    socket.bind(0, "::1", () => resolve(true));
  }).finally(() => socket.close());
}
