/** Licenses of simulated bolts, issued by one authority that all of them have installed. */
import type { SignatureScheme } from "../../src/core/driver/keys.ts";
import { licenseBytes, licenseFile, type LicenseTerms } from "../../src/core/rooms/license/terms.ts";
import { epochMs } from "./clock.ts";

/** The terms of a bolt's license in a scenario. */
export interface SimLicense {
  readonly nodes: number;
  /** Counted from the beginning, ms. */
  readonly endsMs: number;
  /** `forged`: its limit was changed after it was signed. `foreign`: another authority has signed it. */
  readonly flaw?: "forged" | "foreign";
}

export function simLicense(name: string, { nodes, endsMs, flaw }: SimLicense, signatures: SignatureScheme): Uint8Array {
  const authority = signatures.generate(new Uint8Array(32).fill(flaw === "foreign" ? 0x12 : 0x11));
  const dates = { issuedMs: epochMs - 86_400_000, expiresMs: epochMs + Math.ceil(endsMs / 1_000) * 1_000 };
  const terms: LicenseTerms = { id: name, customer: "Simulated", tier: "commercial", nodes, ...dates, machine: null };
  const signed = flaw === "forged" ? { ...terms, nodes: nodes + 1 } : terms;
  const signature = signatures.sign(authority, licenseBytes(signed, authority.publicKey));
  return licenseFile(terms, authority.publicKey, signature);
}
