/** Checks that this machine can run a network of namespaces, before anything is created. */
import { accessSync, constants } from "node:fs";
import { delimiter, isAbsolute, join } from "node:path";
import type { Refusal } from "../../../src/core/kernel/refusal.ts";

export const hostsMax = 64;
const debianPackages = { python3: "python3", ip: "iproute2", nsenter: "util-linux" };

export interface System {
  readonly platform: string;
  readonly isRoot: boolean;
  readonly programFolders: readonly string[];
  readonly tunDevice: string;
}

export function thisSystem(): System {
  return {
    platform: process.platform,
    isRoot: process.geteuid?.() === 0,
    programFolders: [...(process.env.PATH ?? "").split(delimiter).filter(isAbsolute), "/usr/sbin", "/sbin"],
    tunDevice: "/dev/net/tun",
  };
}

export function findProgram(name: string, system = thisSystem()): string | undefined {
  return system.programFolders.map((folder) => join(folder, name)).find((path) => allows(path, constants.X_OK));
}

export function programPath(name: string): string {
  return findProgram(name) ?? name;
}

/** Returns a refusal that names everything that is missing, or null. */
export function networkRefusal(hosts: number, system = thisSystem()): Refusal | null {
  if (hosts > hostsMax) {
    const message = `A network of namespaces has at most ${hostsMax} hosts, and this one would have ${hosts}.`;
    return { code: "NETNS_TOO_LARGE", message, next: "use fewer bolts, or vigosim run" };
  }
  const missing = missingOn(system);
  if (missing.length === 0) return null;
  const needs = missing.map(({ what }) => what).join(", ");
  const remedies = missing.map(({ remedy }) => remedy).join("; ");
  return {
    code: "NETNS_UNAVAILABLE",
    message: `Network namespaces need what is missing here: ${needs}.`,
    next: `${remedies}; or use --on loopback, which plays no faults of links`,
  };
}

/** What the system lacks for a network, and which of the `further` programs, each given with its Debian package. */
export function missingOn(system: System, further: Record<string, string> = {}): { what: string; remedy: string }[] {
  if (system.platform !== "linux") return [{ what: "Linux", remedy: "use a virtual machine" }];
  const missing = Object.entries({ ...debianPackages, ...further })
    .filter(([program]) => findProgram(program, system) === undefined)
    .map(([what, debianPackage]) => ({ what, remedy: `apt install ${debianPackage}` }));
  if (!allows(system.tunDevice, constants.F_OK)) missing.push({ what: system.tunDevice, remedy: "modprobe tun" });
  if (!system.isRoot) missing.push({ what: "root", remedy: "run it with sudo" });
  return missing;
}

function allows(path: string, mode: number): boolean {
  try {
    accessSync(path, mode);
    return true;
  } catch {
    return false;
  }
}
