/**
 * Statements about envoys as they travel: payload and signature. Checked ones become `Verified` (PL-2); the key that
 * must have signed is in the statement itself. Each kind has three functions: `sign` makes one, `check` verifies
 * one from the network, and `trust` reads one from our own checksummed disk or a recording without verifying it again.
 */
import { Malformed } from "../kernel/bytes.ts";
import { inDomain } from "../kernel/digest.ts";
import { idBytes, type BoltId, type EnvoyId } from "../kernel/id.ts";
import type { Verified } from "../kernel/verified.ts";
import * as codec from "../fleet-model/statement.ts";
import {
  statementDomains,
  type Assignment,
  type Fallback,
  type AdoptionRequest,
  type Receipt,
  type SignedAssignment,
  type SignedFallback,
  type SignedAdoptionRequest,
  type SignedReceipt,
  type SignedEnrollmentToken,
  type EnrollmentToken,
} from "../fleet-model/statement.ts";
import { asVerified, type Signer, type Verifier } from "./signatures.ts";
import type { SignedBytes } from "./rows.ts";

/** The codec of one kind of statement, and the key that signs it. */
interface Kind<T, Key extends BoltId | EnvoyId> {
  readonly domain: string;
  encode(statement: T): Uint8Array;
  decode(payload: Uint8Array): T | Malformed;
  keyOf(statement: T): Key;
}

const assignments: Kind<Assignment, BoltId> = {
  domain: statementDomains.assignment,
  encode: codec.encodeAssignment,
  decode: codec.decodeAssignment,
  keyOf: ({ issuer }) => issuer,
};
const receipts: Kind<Receipt, EnvoyId> = {
  domain: statementDomains.receipt,
  encode: codec.encodeReceipt,
  decode: codec.decodeReceipt,
  keyOf: ({ envoy }) => envoy,
};
const adoptionRequests: Kind<AdoptionRequest, EnvoyId> = {
  domain: statementDomains.adoptionRequest,
  encode: codec.encodeAdoptionRequest,
  decode: codec.decodeAdoptionRequest,
  keyOf: ({ envoy }) => envoy,
};
const tokens: Kind<EnrollmentToken, BoltId> = {
  domain: statementDomains.token,
  encode: codec.encodeEnrollmentToken,
  decode: codec.decodeEnrollmentToken,
  keyOf: ({ issuer }) => issuer,
};
const fallbacks: Kind<Fallback, BoltId> = {
  domain: statementDomains.fallback,
  encode: codec.encodeFallback,
  decode: codec.decodeFallback,
  keyOf: ({ issuer }) => issuer,
};

export function signAssignment(assignment: Assignment, signer: Signer): SignedAssignment {
  return sign(assignments, assignment, signer);
}
export function checkAssignment(signed: SignedBytes, verifier: Verifier): SignedAssignment | Malformed {
  return check(assignments, signed, verifier);
}
export function trustAssignment(signed: SignedBytes): SignedAssignment | Malformed {
  return trust(assignments, signed);
}

export function signReceipt(receipt: Receipt, signer: Signer): SignedReceipt {
  return sign(receipts, receipt, signer);
}
export function checkReceipt(signed: SignedBytes, verifier: Verifier): SignedReceipt | Malformed {
  return check(receipts, signed, verifier);
}
export function trustReceipt(signed: SignedBytes): SignedReceipt | Malformed {
  return trust(receipts, signed);
}

export function signAdoptionRequest(request: AdoptionRequest, signer: Signer): SignedAdoptionRequest {
  return sign(adoptionRequests, request, signer);
}
export function checkAdoptionRequest(signed: SignedBytes, verifier: Verifier): SignedAdoptionRequest | Malformed {
  return check(adoptionRequests, signed, verifier);
}
export function trustAdoptionRequest(signed: SignedBytes): SignedAdoptionRequest | Malformed {
  return trust(adoptionRequests, signed);
}

export function signEnrollmentToken(token: EnrollmentToken, signer: Signer): SignedEnrollmentToken {
  return sign(tokens, token, signer);
}
export function checkEnrollmentToken(signed: SignedBytes, verifier: Verifier): SignedEnrollmentToken | Malformed {
  return check(tokens, signed, verifier);
}
export function trustEnrollmentToken(signed: SignedBytes): SignedEnrollmentToken | Malformed {
  return trust(tokens, signed);
}

export function signFallback(fallback: Fallback, signer: Signer): SignedFallback {
  return sign(fallbacks, fallback, signer);
}
export function checkFallback(signed: SignedBytes, verifier: Verifier): SignedFallback | Malformed {
  return check(fallbacks, signed, verifier);
}
export function trustFallback(signed: SignedBytes): SignedFallback | Malformed {
  return trust(fallbacks, signed);
}

function sign<T, Key extends BoltId | EnvoyId>(kind: Kind<T, Key>, statement: T, signer: Signer): Verified<T, Key> {
  const payload = kind.encode(statement);
  return asVerified(statement, kind.keyOf(statement), payload, signer.sign(inDomain(kind.domain, payload)));
}

function check<T, Key extends BoltId | EnvoyId>(
  kind: Kind<T, Key>,
  { payload, signature }: SignedBytes,
  verifier: Verifier,
): Verified<T, Key> | Malformed {
  const statement = kind.decode(payload);
  if (statement instanceof Malformed) return statement;
  const key = kind.keyOf(statement);
  const publicKey = idBytes(key);
  const holds =
    signature.length === 64 &&
    verifier.acceptsKey(publicKey) &&
    verifier.verify(publicKey, inDomain(kind.domain, payload), signature);
  return holds
    ? asVerified(statement, key, payload, signature)
    : new Malformed("the signature of a statement does not hold");
}

function trust<T, Key extends BoltId | EnvoyId>(
  kind: Kind<T, Key>,
  { payload, signature }: SignedBytes,
): Verified<T, Key> | Malformed {
  const statement = kind.decode(payload);
  if (statement instanceof Malformed) return statement;
  return asVerified(statement, kind.keyOf(statement), payload, signature);
}
