/**
 * Finds the facts of this machine (core/policy/facts.ts) in files and system calls. No program is started, so that a
 * run that changes nothing stays cheap. What cannot be read is `unknown`, and never an error.
 */
import { existsSync, readdirSync } from "node:fs";
import { arch, availableParallelism, hostname, networkInterfaces, release, totalmem } from "node:os";
import { join } from "node:path";
import { compareText } from "../../core/kernel/collections.ts";
import {
  asFactWord,
  compareVersions,
  factLimits,
  isFactText,
  unknownFact,
  type Facts,
} from "../../core/policy/facts.ts";
import { addressesByRoute, networkTable, type Interfaces } from "./default-route.ts";
import { startOf } from "./file-start.ts";
import { virtualizationOf } from "./virtualization.ts";
import { familyAmong } from "../../core/policy/families.ts";
import { addressBytes } from "../../adapters/input/address-bytes.ts";

/** Node's names of processors where Debian has others. */
const debianNames: Readonly<Record<string, string>> = { x64: "amd64", ia32: "i386", arm: "armhf", ppc64: "ppc64el" };

/** `envoy.arch` on a machine of this `architecture`. */
export function nodeArchOf(architecture: string): string {
  return Object.keys(debianNames).find((name) => debianNames[name] === architecture) ?? architecture;
}

const releaseFiles = ["etc/os-release", "usr/lib/os-release"];

/** It cannot change while this process runs. */
let virtualization: string | undefined;

/** The facts as they are now. A `root` that has an os-release is a system of its own, with its own reboot-required. */
export function gatherFacts(root: string | null): Facts {
  const own = root === null ? "" : releaseText(root);
  const named = releaseFields(own === "" ? releaseText("/") : own);
  const roots = root === null ? ["/"] : own === "" ? [root, "/"] : [root];
  const interfaces = readInterfaces();
  const system = asFactWord(named.get("ID") ?? "");
  const family = familyAmong([system, ...(named.get("ID_LIKE") ?? "").split(/\s+/u)]) ?? system;
  const isDue = (one: string): boolean =>
    existsSync(join(one, "run/reboot-required")) || (family === "redhat" && hasNewerKernel(one));
  return {
    system,
    release: asFactWord(named.get("VERSION_ID") ?? ""),
    codename: asFactWord(named.get("VERSION_CODENAME") ?? ""),
    kernel: asFactWord(release()),
    architecture: debianNames[arch()] ?? arch(),
    processors: String(countOfRanges(startOf("/sys/devices/system/cpu/online")) || availableParallelism()),
    memory_mb: String(Math.floor(totalmem() / 2 ** 20)),
    addresses: lastingAddresses(addressesOf(interfaces), () => startOf("/proc/net/if_inet6")).join(" "),
    virtualization: (virtualization ??= asFactWord(virtualizationOf("/"))),
    reboot_due: String(roots.some(isDue)),
    address: mainAddress(interfaces),
    nodename: asFactWord(hostname()),
    family,
    major: asFactWord(/^\d+/u.exec(named.get("VERSION_ID") ?? "")?.[0] ?? ""),
  };
}

/** Whether a later kernel of the running one's sort is installed. Other sorts have other letters, such as `+debug`. */
function hasNewerKernel(root: string): boolean {
  const folder = join(root, "lib/modules");
  const running = release();
  const sortOf = (version: string): string => version.replace(/[^a-z]/gu, "");
  const isNewer = (one: string): boolean => sortOf(one) === sortOf(running) && compareVersions(one, running) > 0;
  try {
    const all = readdirSync(folder);
    // A container runs on a kernel that is not its own.
    return all.includes(running) && all.some((one) => isNewer(one) && existsSync(join(folder, one, "vmlinuz")));
  } catch {
    return false;
  }
}

function releaseText(root: string): string {
  for (const file of releaseFiles) {
    const text = startOf(join(root, file));
    if (text !== "") return text;
  }
  return "";
}

/** The assignments of an os-release file, without their quotes. As in a shell, the last of a name counts. */
function releaseFields(text: string): ReadonlyMap<string, string> {
  const found = text.matchAll(/^[ \t]*([A-Z_]+)=(["']?)(.*?)\2[ \t\r]*$/gmu);
  return new Map([...found].map(([, name = "", , value = ""]) => [name, value]));
}

/** Counts the numbers of a list such as `0-3,6`. */
function countOfRanges(text: string): number {
  let count = 0;
  for (const [, first, last = first] of text.matchAll(/(\d+)(?:-(\d+))?/gu)) count += Number(last) - Number(first) + 1;
  return count;
}

function readInterfaces(): Interfaces {
  try {
    return networkInterfaces();
  } catch {
    // A sandbox may forbid the socket by which the kernel is asked.
    return {};
  }
}

function addressesOf(interfaces: Interfaces): readonly string[] {
  const all = Object.values(interfaces).flatMap((infos = []) => infos);
  return all.filter(({ internal }) => !internal).map(({ address }) => address);
}

function mainAddress(interfaces: Interfaces): string {
  for (const equals of addressesByRoute(interfaces)) {
    const [lowest] = lastingAddresses(equals, () => networkTable("if_inet6"));
    if (lowest !== undefined) return lowest;
  }
  return unknownFact;
}

/**
 * The addresses without those that are link-local or temporary, which would change the facts every day. They are
 * sorted by their numbers, IPv4 first. `inet6` gives the text of /proc/net/if_inet6.
 */
export function lastingAddresses(all: readonly string[], inet6: () => string): readonly string[] {
  const routed = [...new Set(all)].filter(
    (one) => !/^(?:169\.254\.|fe[89ab].:)/u.test(one) && isFactText("addresses", one),
  );
  const temporary = new Set<string>();
  for (const line of routed.some((one) => one.includes(":")) ? inet6().split("\n") : []) {
    const [digits = "", , , , flags = "0"] = line.split(/\s+/u);
    if (Number.parseInt(flags, 16) % 2 === 1) temporary.add(digits);
  }
  return routed
    .map((address) => ({ address, digits: addressBytes(address).toString("hex") }))
    .filter(({ digits }) => !temporary.has(digits))
    .sort((a, b) => a.digits.length - b.digits.length || compareText(a.digits, b.digits))
    .slice(0, factLimits.listItems)
    .map(({ address }) => address);
}
