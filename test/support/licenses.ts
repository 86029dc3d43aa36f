/** Licenses for tests: an authority with a fixed seed, a machine, and a builder of signed files. */
import type { SignatureScheme } from "../../src/core/driver/keys.ts";
import {
  licenseBytes,
  licenseFile,
  parseLicense,
  type License,
  type LicenseTerms,
} from "../../src/core/rooms/fleet/license/terms.ts";
import type { LicenseContext } from "../../src/core/rooms/fleet/license/license-checks.ts";
import { machineFingerprint } from "../../src/core/rooms/fleet/license/machine.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";

export const licenseSignatures: SignatureScheme = createEd25519();
export const authorityKey = licenseSignatures.generate(new Uint8Array(32).fill(7));
export const strangerKey = licenseSignatures.generate(new Uint8Array(32).fill(8));

export const machineParts = { machineId: "0".repeat(32), mac: "02:00:00:00:00:01", caSpki: "ab".repeat(32) };
export const thisMachine = machineFingerprint(machineParts);

/** Noon of 1 March 2026. */
export const noonMs = Date.UTC(2026, 2, 1, 12);
export const dayMs = 86_400_000;

export const goodTerms: LicenseTerms = {
  id: "lic-1",
  customer: "Example Ltd",
  tier: "commercial",
  nodes: 5_000,
  issuedMs: noonMs,
  expiresMs: noonMs + 365 * dayMs,
  machine: thisMachine,
};

/** The bytes of a license file that `key` signed. */
export function signedFile(changes: Partial<LicenseTerms> = {}, key = authorityKey): Uint8Array {
  const terms = { ...goodTerms, ...changes };
  return licenseFile(terms, key.publicKey, licenseSignatures.sign(key, licenseBytes(terms, key.publicKey)));
}

/** As `signedFile`, read back. */
export function signedLicense(changes: Partial<LicenseTerms> = {}, key = authorityKey): License {
  const parsed = parseLicense(signedFile(changes, key));
  if (!parsed.ok) throw new Error(parsed.refusal.message);
  return parsed.value;
}

/** What a license is judged against: spanner mode on this machine, a day after `noonMs`. */
export function contextOf(changes: Partial<LicenseContext> = {}): LicenseContext {
  return {
    authority: toHex(authorityKey.publicKey),
    verify: (publicKey, bytes, signature) => licenseSignatures.verify(publicKey, bytes, signature),
    machines: [thisMachine],
    nowMs: noonMs + dayMs,
    mode: "spanner",
    ...changes,
  };
}
