/**
 * The proof of a bolt to an agent, or to a peer that does not know its certificate: its signature over a value that only the two ends of one TLS connection know
 * (RFC 9266). A man in the middle with the bolt's TLS key has two connections, so he cannot pass a proof on.
 */
import { createPublicKey, verify } from "node:crypto";
import type { TLSSocket } from "node:tls";
import { inDomain } from "../../src/core/kernel/digest.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";

/** With this metadata an agent asks for the proof, and a bolt sends the proof in base64. */
export const proofHeader = "vigo-proof";

/** The bytes that the bolt signs for this connection; null when the connection is closed. */
export function proofBytes(socket: TLSSocket): Uint8Array | null {
  if (socket.destroyed) return null;
  return inDomain("vigo.bolt-proof.1", socket.exportKeyingMaterial(32, "EXPORTER-Channel-Binding", Buffer.alloc(0)));
}

/** Verifies with node:crypto alone, which an agent has loaded anyway. Nobody else has to reach the same verdict. */
export function isProofBy(bolt: BoltId, bytes: Uint8Array | null, signature: Uint8Array): boolean {
  if (bytes === null || signature.length !== 64) return false;
  const key = { kty: "OKP", crv: "Ed25519", x: Buffer.from(bolt, "hex").toString("base64url") };
  return verify(null, bytes, createPublicKey({ format: "jwk", key }), signature);
}
