/**
 * The fingerprint of a machine, which a license is bound to. Each part is a digest of its own: the text contains no
 * hardware address, and shows which part differs on another machine.
 *
 *   vigo-machine-1:<machine id>:<primary network interface>:<TLS CA>      16 bytes of SHA-256 each, in hex
 */
import { inDomain, sha256Hex } from "../../../kernel/digest.ts";
import { encodeUtf8 } from "../../../kernel/utf8.ts";
import { digitsAfter } from "../../../kernel/pasted-text.ts";

/** The parts that identify a machine, in lower case. */
export interface MachineParts {
  /** In hex, as systemd writes it. */
  readonly machineId: string;
  /** Hardware address of a network interface: six bytes with colons, or `none`. */
  readonly mac: string;
  /** SHA-256 of the TLS CA's public key, in hex. */
  readonly caSpki: string;
}

declare const fingerprintBrand: unique symbol;

/** The text form. */
export type MachineFingerprint = string & { readonly [fingerprintBrand]: true };

/** The one part that can come and go while the machine stays the same. */
export const interfacePartName = "network interface";

/** The parts of a fingerprint in their order, as people call them. */
export const machinePartNames: readonly string[] = ["machine id", interfacePartName, "TLS CA"];

const form = /^vigo-machine-1(?::[0-9a-f]{32}){3}$/;

/** The fingerprint of a machine: the same parts give the same text. */
export function machineFingerprint(parts: MachineParts): MachineFingerprint {
  const digests = [parts.machineId, parts.mac, parts.caSpki].map((part, at) =>
    sha256Hex(inDomain(`vigo.machine.1 ${machinePartNames[at] ?? ""}`, encodeUtf8(part)), 32),
  );
  return `vigo-machine-1:${digests.join(":")}` as MachineFingerprint;
}

/** The text as a fingerprint, or undefined when it is none. */
export function parseMachineFingerprint(text: string): MachineFingerprint | undefined {
  return form.test(text) ? (text as MachineFingerprint) : undefined;
}

/** The fingerprint in a pasted text, such as a mail. */
export function findMachineFingerprint(text: string): MachineFingerprint | undefined {
  const digits = digitsAfter("vigo-machine-1", 96, text) ?? "";
  return parseMachineFingerprint(`vigo-machine-1${digits.replace(/.{32}/gu, ":$&")}`);
}

/** Whether two fingerprints agree, part by part, in the order of `machinePartNames`. */
export function compareMachines(a: MachineFingerprint, b: MachineFingerprint): readonly boolean[] {
  const other = b.split(":");
  return a
    .split(":")
    .map((part, at) => part === other[at])
    .slice(1);
}
