/** The machine fingerprint: stable, sensitive to each part, and the same whatever the network does. */
import type { NetworkInterfaceInfo } from "node:os";
import { join } from "node:path";
import { mkdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { machineFingerprint } from "../../../../src/core/rooms/fleet/license/machine.ts";
import { issueCa } from "../../../../src/adapters/crypto/certificate.ts";
import { createTlsKey } from "../../../../src/adapters/crypto/tls-key.ts";
import {
  gatherFingerprint,
  KnownMachine,
  type FingerprintSources,
} from "../../../../src/adapters/license/fingerprint.ts";
import { pinOf } from "../../../../src/adapters/crypto/pin.ts";
import { refusalOf } from "../../../support/refusal-of.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

const caPem = await issueCa("test", createTlsKey(), Date.UTC(2026, 0, 1));
const caSpki = pinOf(caPem);
const machineId = "0123456789abcdef0123456789abcdef";
const low = "02:00:00:00:00:0a";
const high = "02:00:00:00:00:bb";
const usb = "00:00:00:00:00:01";
const made = "00:00:00:00:00:02";

function adapter(mac: string, internal = false): NetworkInterfaceInfo[] {
  return [{ address: "192.0.2.1", netmask: "255.255.255.0", family: "IPv4", mac, internal, cidr: null }];
}

function machineIdFile(text: string): string {
  const path = join(tempFolder(), "machine-id");
  writeFileSync(path, text);
  return path;
}

/** How the kernel says where an address comes from. */
const origins = { permanent: "0", random: "1", copied: "2", set: "3" };

interface Card {
  readonly mac: string;
  readonly origin?: keyof typeof origins;
  readonly bus?: string;
  /** Its own address while it is in a bond. */
  readonly own?: string;
}

/** A machine whose interfaces can come, go and change; none of them has an IP address. */
function machineWith(cards: Readonly<Record<string, Card>>): FingerprintSources & { readonly netFolder: string } {
  const netFolder = tempFolder();
  const sources = { caPem, machineIdFiles: [machineIdFile(`${machineId}\n`)], netFolder, interfaces: {} };
  const lo = { mac: "00:00:00:00:00:00" };
  for (const [name, card] of Object.entries({ lo, ...cards })) plug(netFolder, name, card);
  return sources;
}

function plug(netFolder: string, name: string, { mac, origin = "permanent", bus, own }: Card): void {
  const folder = join(netFolder, name);
  mkdirSync(folder);
  writeFileSync(join(folder, "address"), `${mac}\n`);
  writeFileSync(join(folder, "addr_assign_type"), `${origins[origin]}\n`);
  if (bus !== undefined) {
    const subsystem = join(tempFolder(), bus);
    mkdirSync(subsystem);
    mkdirSync(join(folder, "device"));
    symlinkSync(subsystem, join(folder, "device", "subsystem"));
  }
  if (own === undefined) return;
  mkdirSync(join(folder, "bonding_slave"));
  writeFileSync(join(folder, "bonding_slave", "perm_hwaddr"), `${own}\n`);
}

const boundTo = (mac: string): string => machineFingerprint({ machineId, mac, caSpki });

test("LI-5 the fingerprint is one value for the same parts, and another when any of them differs", () => {
  const parts = { machineId, mac: "02:00:00:00:00:aa", caSpki: "11" };
  expect(machineFingerprint({ ...parts })).toBe(machineFingerprint(parts));
  const others = [{ machineId: "f".repeat(32) }, { mac: "02:00:00:00:00:ab" }, { caSpki: "12" }];
  const all = [parts, ...others.map((other) => ({ ...parts, ...other }))].map(machineFingerprint);
  expect(new Set(all).size).toBe(4);
});

test("a missing or unset machine id is an error that names it", () => {
  const empty = machineIdFile("uninitialized\n");
  const sources = machineWith({ eth0: { mac: low } });
  for (const files of [[], ["/nowhere/machine-id"], [empty]]) {
    const refusal = refusalOf(() => gatherFingerprint({ ...sources, machineIdFiles: files }));
    expect(refusal.code).toBe("FINGERPRINT_INCOMPLETE");
    expect(refusal.message).toContain("machine id");
    expect(new KnownMachine().fingerprints({ ...sources, machineIdFiles: files })).toEqual([]);
  }
  const found = gatherFingerprint({ ...sources, machineIdFiles: [empty, machineIdFile(machineId)] });
  expect(found).toEqual({ machineId, mac: low, caSpki });
});

test("SY-17 a new fingerprint has the lowest permanent address of the built-in cards, whatever is up", () => {
  const bridges = { docker0: { mac: made, origin: "random" }, br0: { mac: made, origin: "set" } } as const;
  const cards = { a: { mac: usb, bus: "usb" }, eth0: { mac: high, bus: "pci" }, eth1: { mac: low, bus: "pci" } };
  const sources = machineWith({ ...bridges, ...cards });
  expect(gatherFingerprint(sources).mac).toBe(low);
  expect(gatherFingerprint({ ...sources, interfaces: { docker0: adapter(made), eth0: adapter(high) } }).mac).toBe(low);
  const swapped = machineWith({ ...bridges, eth0: cards.eth1, eth1: cards.eth0 });
  expect(gatherFingerprint(swapped).mac).toBe(low);
  expect(gatherFingerprint(machineWith({ ...bridges, a: cards.a })).mac).toBe(usb);
});

test("SY-17 cards in a bond, and a VLAN that has the address of one, change no fingerprint", () => {
  const apart = machineWith({ eth0: { mac: high }, eth1: { mac: low } });
  const bond = { mac: high, origin: "copied" } as const;
  const slaves = {
    eth0: { mac: high, origin: "set", own: high },
    eth1: { mac: high, origin: "set", own: low },
  } as const;
  const bonded = machineWith({ bond0: bond, "bond0.7": bond, ...slaves });
  expect(gatherFingerprint(bonded)).toEqual(gatherFingerprint(apart));
  expect(new KnownMachine().fingerprints(bonded)).toEqual(expect.arrayContaining([boundTo(low), boundTo(high)]));
});

test("SY-17 without a permanent address there is a fingerprint too, which fits on when a card comes up", () => {
  const sources = machineWith({ eth0: { mac: made, origin: "random" } });
  const first = machineFingerprint(gatherFingerprint(sources));
  rmSync(join(sources.netFolder, "eth0"), { recursive: true });
  expect(machineFingerprint(gatherFingerprint(sources))).toBe(first);
  plug(sources.netFolder, "eth1", { mac: low });
  expect(machineFingerprint(gatherFingerprint(sources))).not.toBe(first);
  expect(new KnownMachine().fingerprints(sources)).toContain(first);
});

test("SY-17 where the kernel does not say what is permanent, an address that is shown counts", () => {
  const interfaces = { lo: adapter("00:00:00:00:00:00", true), en0: adapter(high.toUpperCase()) };
  const sources = { caPem, machineIdFiles: [machineIdFile(machineId)], netFolder: "/nowhere/net", interfaces };
  expect(gatherFingerprint(sources).mac).toBe(high);
});

test("a machine answers to all addresses it has, made-up ones too, and to those since the start", () => {
  const sources = machineWith({ eth0: { mac: low }, eth1: { mac: high }, docker0: { mac: made, origin: "random" } });
  const machine = new KnownMachine();
  const all = [boundTo(low), boundTo(high), boundTo(made)];
  expect(machine.fingerprints(sources)).toEqual(expect.arrayContaining(all));
  renameSync(join(sources.netFolder, "eth0"), join(sources.netFolder, "eth7"));
  for (const name of ["eth1", "docker0"]) rmSync(join(sources.netFolder, name), { recursive: true });
  expect(new KnownMachine().fingerprints(sources)).toContain(boundTo(low));
  expect(new KnownMachine().fingerprints(sources)).not.toContain(boundTo(high));
  expect(machine.fingerprints({ ...sources, machineIdFiles: [] })).toEqual(expect.arrayContaining(all));
});
