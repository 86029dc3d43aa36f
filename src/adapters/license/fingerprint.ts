/**
 * A license is bound to one machine. This file gathers the parts that identify the machine: its machine id, the
 * hardware address of a network card, and the key of its TLS CA (SY-17). None depends on whether the network is up, so
 * a server can start before the network does. src/core/rooms/fleet/license/machine.ts hashes them to a fingerprint.
 */
import { readFileSync, readdirSync, realpathSync } from "node:fs";
import { networkInterfaces, type NetworkInterfaceInfo } from "node:os";
import { basename, join } from "node:path";
import { compareText } from "../../core/kernel/collections.ts";
import {
  machineFingerprint,
  type MachineFingerprint,
  type MachineParts,
} from "../../core/rooms/fleet/license/machine.ts";
import { loadText } from "../os/files.ts";
import { Refused } from "../os/refused.ts";
import { pinOf } from "../crypto/pin.ts";

/** Paths and interfaces for containers and tests; the defaults are those of Linux. */
export interface FingerprintSources {
  readonly caPem: string;
  readonly machineIdFiles?: readonly string[];
  /** One folder for each interface, as in /sys/class/net. */
  readonly netFolder?: string;
  /** Interfaces by name, as node:os gives them: only those with an IP address. */
  readonly interfaces?: Readonly<Record<string, readonly NetworkInterfaceInfo[] | undefined>>;
}

const machineIdFiles = ["/etc/machine-id", "/var/lib/dbus/machine-id"];
/** Replaces the address of a machine that has no permanent one, such as a container. It matches every machine. */
const noMac = "none";

/**
 * The parts that a new license is bound to. The address is the lowest permanent one, of built-in cards before USB ones.
 * Throws `Refused` FINGERPRINT_INCOMPLETE when there is no machine id.
 */
export function gatherFingerprint(sources: FingerprintSources): MachineParts {
  const [mac = noMac] = permanentMacs(addressesOf(sources));
  return { machineId: readMachineId(sources.machineIdFiles ?? machineIdFiles), mac, caSpki: pinOf(sources.caPem) };
}

/**
 * All fingerprints of this machine: a license may be bound to any address of an interface, also to one that is not
 * permanent. Addresses are remembered, so a running server keeps its license when an interface goes away.
 */
export class KnownMachine {
  readonly #macs = new Set([noMac]);
  #machineId: string | null = null;

  /** Empty while there is no machine id. */
  fingerprints(sources: FingerprintSources): readonly MachineFingerprint[] {
    for (const { mac } of addressesOf(sources)) this.#macs.add(mac);
    try {
      this.#machineId = readMachineId(sources.machineIdFiles ?? machineIdFiles);
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
    }
    const machineId = this.#machineId;
    if (machineId === null) return [];
    const caSpki = pinOf(sources.caPem);
    return [...this.#macs].map((mac) => machineFingerprint({ machineId, mac, caSpki }));
  }
}

function readMachineId(files: readonly string[]): string {
  for (const file of files) {
    const text = loadText(file, 4_096)?.trim().toLowerCase();
    if (text !== undefined && /^[0-9a-f]{32}$/.test(text)) return text;
  }
  const message = "The machine has no machine id, which its fingerprint needs.";
  throw incomplete(message, files.join(" "), "systemd-machine-id-setup, or dbus-uuidgen --ensure=/etc/machine-id");
}

interface HardwareAddress {
  readonly mac: string;
  /** Burnt into the card, and not made up or copied by the system. */
  readonly isPermanent: boolean;
  readonly isUsb: boolean;
}

function permanentMacs(addresses: readonly HardwareAddress[]): string[] {
  return addresses
    .filter(({ isPermanent }) => isPermanent)
    .sort((a, b) => Number(a.isUsb) - Number(b.isUsb) || compareText(a.mac, b.mac))
    .map(({ mac }) => mac);
}

/** The addresses of every interface, up or not. */
function addressesOf({ netFolder = "/sys/class/net", interfaces }: FingerprintSources): HardwareAddress[] {
  const names = foldersIn(netFolder);
  const known = Object.values(interfaces ?? networkInterfaces()).flatMap((infos = []) => infos);
  // Without such a folder this is not Linux, and nothing better is known.
  const shown = known.map(({ mac }) => ({ mac: mac.toLowerCase(), isPermanent: names === null, isUsb: false }));
  return [...(names ?? []).flatMap((name) => addressesIn(join(netFolder, name))), ...shown].filter(({ mac }) => {
    return /^[0-9a-f]{2}(:[0-9a-f]{2}){5}$/.test(mac) && !/^[0:]+$/.test(mac);
  });
}

/** A card in a bond shows the address of the bond, and its own beside it. */
function addressesIn(folder: string): HardwareAddress[] {
  const isUsb = subsystemOf(folder) === "usb";
  const isPermanent = textIn(folder, "addr_assign_type") === "0";
  const own = { mac: textIn(folder, "bonding_slave", "perm_hwaddr"), isPermanent: true, isUsb };
  return [{ mac: textIn(folder, "address"), isPermanent, isUsb }, own];
}

function foldersIn(folder: string): string[] | null {
  try {
    return readdirSync(folder);
  } catch {
    return null;
  }
}

/** Empty when there is no such file, or when the interface went away meanwhile. */
function textIn(...path: readonly string[]): string {
  try {
    return readFileSync(join(...path), "utf8")
      .trim()
      .toLowerCase();
  } catch {
    return "";
  }
}

function subsystemOf(folder: string): string {
  try {
    return basename(realpathSync(join(folder, "device", "subsystem")));
  } catch {
    return ""; // it has no device: a bridge, a VLAN
  }
}

function incomplete(message: string, value: string, next: string): Refused {
  return new Refused({ code: "FINGERPRINT_INCOMPLETE", message, value, next });
}
