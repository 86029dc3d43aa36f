/**
 * A joiner's proof: its own key and the token's both sign the same claim (test/rules/WIRE.md WI-4). It is worthless
 * to anyone else, so any member may relay it.
 */
import { Malformed } from "../kernel/bytes.ts";
import { inDomain } from "../kernel/digest.ts";
import { idBytes } from "../kernel/id.ts";
import { joinClaimBytes, joinDomain } from "../roster/row-codec.ts";
import type { JoinClaim, JoinProof } from "../protocol/peer.ts";
import { asVerified, type Signer, type Verifier } from "./signatures.ts";

/** Signs a claim with both keys. */
export function signJoin(claim: JoinClaim, joiner: Signer, token: Signer): JoinProof {
  const bytes = joinClaimBytes(claim);
  const signed = inDomain(joinDomain, bytes);
  return asVerified({ claim, tokenProof: token.sign(signed) }, joiner.id, bytes, joiner.sign(signed));
}

/** Verifies both signatures of a proof from a joiner or a relay. */
export function checkJoin(
  claim: JoinClaim,
  keyProof: Uint8Array,
  tokenProof: Uint8Array,
  verifier: Verifier,
): JoinProof | Malformed {
  const bytes = joinClaimBytes(claim);
  const signed = inDomain(joinDomain, bytes);
  const key = idBytes(claim.key);
  const token = idBytes(claim.tokenKey);
  if (!verifier.acceptsKey(key) || !verifier.acceptsKey(token)) return new Malformed("a key is not acceptable");
  if (!verifier.verify(key, signed, keyProof)) return new Malformed("the joiner's signature does not hold");
  if (!verifier.verify(token, signed, tokenProof)) return new Malformed("the token's signature does not hold");
  return asVerified({ claim, tokenProof }, claim.key, bytes, keyProof);
}

/** Rebuilds a proof from a recording, without checking its signatures again. */
export function trustJoin(claim: JoinClaim, keyProof: Uint8Array, tokenProof: Uint8Array): JoinProof {
  return asVerified({ claim, tokenProof }, claim.key, joinClaimBytes(claim), keyProof);
}
