/**
 * Checks TLS certificates. A peer's certificate must match the pin or the authority in the peer's PROFILE, or else
 * the peer has to prove its key first (dial.ts). The hello proves the bolt's key over that certificate (TR-2). Of an agent's certificate only the key counts, and no
 * authority vouches for it (TR-19).
 */
import { X509Certificate, createHash } from "node:crypto";
import type { PeerAddress } from "../../src/core/bolt/machine.ts";
import { envoyIdOf, type EnvoyId } from "../../src/core/kernel/id.ts";

/** The pin of a certificate: SHA-256 of its public key (SPKI), hex. */
export function pinOf(certificate: X509Certificate): string {
  const key = certificate.publicKey.export({ format: "der", type: "spki" });
  return createHash("sha256").update(key).digest("hex");
}

let lastPinned: { readonly der: Buffer; readonly pin: string } | null = null;

/** The pin of a certificate in DER. The last one is cached: parsing takes milliseconds, and it seldom changes. */
export function pinOfDer(der: Buffer): string {
  if (lastPinned === null || !lastPinned.der.equals(der)) lastPinned = { der, pin: pinOf(new X509Certificate(der)) };
  return lastPinned.pin;
}

/** Why the certificate cannot be that peer's, or undefined. A peer whose PROFILE is unknown may show any. */
export function faultOf(
  certificate: X509Certificate,
  { tlsPin, caCertificate }: Pick<PeerAddress, "tlsPin" | "caCertificate">,
): string | undefined {
  if (tlsPin !== null && pinOf(certificate) === tlsPin) return undefined;
  const authority = certificateOf(caCertificate);
  if (authority !== undefined && isIssuedBy(certificate, authority)) return undefined;
  if (tlsPin === null && authority === undefined) return undefined;
  return "its certificate is neither the pinned one nor of the authority that its PROFILE names";
}

/** The agent whose key a certificate shows, or undefined when that is no Ed25519 key. */
export function envoyOf(certificate: X509Certificate): EnvoyId | undefined {
  const key = certificate.publicKey;
  if (key.asymmetricKeyType !== "ed25519") return undefined;
  // As DER the export takes fifty times as long.
  return envoyIdOf(new Uint8Array(Buffer.from(key.export({ format: "jwk" }).x ?? "", "base64url")));
}

function isIssuedBy(certificate: X509Certificate, authority: X509Certificate): boolean {
  return certificate.checkIssued(authority) && certificate.verify(authority.publicKey);
}

/** A peer writes its PROFILE itself: bytes that cannot be parsed count as no certificate. */
function certificateOf(der: Uint8Array): X509Certificate | undefined {
  if (der.length === 0) return undefined;
  try {
    return new X509Certificate(der);
  } catch {
    return undefined;
  }
}
