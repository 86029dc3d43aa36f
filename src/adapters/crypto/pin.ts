/** A pin is the SHA-256 of a certificate's public key (SPKI), so it stays when the certificate is re-issued. */
import { X509Certificate, createHash, type KeyObject } from "node:crypto";

/** The pin of a certificate in PEM or DER: 64 hex digits. Throws Node's error when the input is no certificate. */
export function pinOf(certificate: string | Uint8Array): string {
  return pinOfKey(new X509Certificate(certificate).publicKey);
}

/** The pin of a public key. */
export function pinOfKey(publicKey: KeyObject): string {
  return createHash("sha256")
    .update(publicKey.export({ format: "der", type: "spki" }))
    .digest("hex");
}
