/** Licenses of simulated bolts, issued by one authority that all of them have installed. */
import type { SignatureScheme } from "../../src/core/driver/keys.ts";
import { required } from "../../src/core/kernel/assert.ts";
import type { Outcome } from "../../src/core/kernel/refusal.ts";
import { decodeUtf8 } from "../../src/core/kernel/utf8.ts";
import {
  authoritySecretText,
  authorityText,
  parseAuthority,
  parseAuthoritySecret,
} from "../../src/core/rooms/fleet/license/authority.ts";
import {
  checkLicense,
  licenseInForce,
  type LicenseInForce,
} from "../../src/core/rooms/fleet/license/license-checks.ts";
import {
  findMachineFingerprint,
  machineFingerprint,
  type MachineFingerprint,
} from "../../src/core/rooms/fleet/license/machine.ts";
import {
  licenseBytes,
  licenseFile,
  parsePastedLicense,
  type LicenseTerms,
  type Tier,
} from "../../src/core/rooms/fleet/license/terms.ts";
import { epochMs } from "./clock.ts";
import type { LicenseReport } from "../../src/core/protocol/license.ts";

/**
 * `mailed`: a mail program has wrapped its lines. `unbound`: it fits any machine. `other-machine` and `other-card`: it
 * is bound to another server, or to another network card. `forged`: its limit was changed after it was signed.
 * `foreign`: another authority has signed it.
 */
export const licenseFiles = [
  "genuine",
  "mailed",
  "unbound",
  "other-machine",
  "other-card",
  "forged",
  "foreign",
  "damaged",
  "absent",
] as const;

/** The terms of a bolt's license in a scenario. */
export interface SimLicense {
  readonly nodes: number;
  /** Counted from the beginning, ms. */
  readonly endsMs: number;
  /** Commercial unless given. */
  readonly tier?: Tier;
  /** Unbound unless given, which a simulated server starts with in any mode. */
  readonly file?: (typeof licenseFiles)[number];
}

const authoritySeed = new Uint8Array(32).fill(0x11);
const foreignSeed = new Uint8Array(32).fill(0x12);

export function simLicense(name: string, license: SimLicense, signatures: SignatureScheme): Uint8Array {
  const { nodes, endsMs, tier = "commercial", file = "unbound" } = license;
  const seed = parseAuthoritySecret(authoritySecretText(file === "foreign" ? foreignSeed : authoritySeed));
  const authority = signatures.generate(required(seed.ok ? seed.value : undefined, "an authority cannot read its key"));
  const dates = { issuedMs: epochMs - 86_400_000, expiresMs: epochMs + Math.ceil(endsMs / 1_000) * 1_000 };
  const bound = fingerprintOf(file === "other-machine" ? `not ${name}` : name, file === "other-card" ? 2 : 1);
  const machine = file === "unbound" ? null : (findMachineFingerprint(`Here it is: ${bound}`) ?? null);
  const terms: LicenseTerms = { id: name, customer: "Simulated", tier, nodes, ...dates, machine };
  const signed = file === "forged" ? { ...terms, nodes: nodes + 1 } : terms;
  const signature = signatures.sign(authority, licenseBytes(signed, authority.publicKey));
  return licenseFile(terms, authority.publicKey, signature);
}

/** The text of a license file as it arrives at the server. */
export function simLicenseText(name: string, license: SimLicense, signatures: SignatureScheme): string {
  const text = decodeUtf8(simLicense(name, license, signatures)) ?? "";
  if (license.file === "mailed") return text.replaceAll(/(.{72})(?=.)/gu, "$1\n").replaceAll("\n", "\r\n");
  // The limit says where the text is cut off.
  if (license.file === "damaged") return text.slice(0, 1 + ((license.nodes * 37) % (text.length - 10)));
  return license.file === "absent" ? "" : text;
}

/** Chooses among the license files of a server, as vigosrv does at a reload. */
export function chooseLicense(
  texts: readonly string[],
  server: { readonly name: string; readonly mode: "standalone" | "spanner"; readonly nowMs: number },
  signatures: SignatureScheme,
): Outcome<LicenseInForce> {
  const authority = parseAuthority(authorityText(signatures.generate(authoritySeed).publicKey), (key) =>
    signatures.acceptsKey(key),
  );
  const context = {
    authority: authority.ok ? authority.value : null,
    verify: (key: Uint8Array, bytes: Uint8Array, signature: Uint8Array) => signatures.verify(key, bytes, signature),
    machines: [fingerprintOf(server.name, 1)],
    nowMs: server.nowMs,
    mode: server.mode,
  };
  const verdicts = texts
    .map(parsePastedLicense)
    .flatMap((parsed) => (parsed.ok ? checkLicense(parsed.value, context) : []));
  return licenseInForce(verdicts, server.mode);
}

function fingerprintOf(name: string, card: number): MachineFingerprint {
  return machineFingerprint({ machineId: name, mac: `02:00:00:00:00:0${card}`, caSpki: name });
}

/** The seats of a license that an operator orders: a fixed number, or some more than a running server counts. */
export function nodesOf(
  { nodes, spare }: { readonly nodes: number; readonly spare?: number | undefined },
  report: LicenseReport | null,
): number {
  return spare === undefined || report === null ? nodes : Math.max(1, report.counted + report.expected + spare);
}
