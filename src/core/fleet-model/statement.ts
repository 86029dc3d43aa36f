/**
 * Signed statements about envoys, and their encoding. A bolt assigns a placement (`Assignment`), the agent accepts it
 * (`Receipt`) or asks another bolt for one (`AdoptionRequest`), and an `EnrollmentToken` lets agents enroll. Each names
 * its spanner and is invalid in any other. Each value has one encoding, each kind is signed in a domain of its own
 * (PL-2), and decoding never throws and accepts only canonical bytes.
 */
import { Malformed, Writer, decodeWhole, type Reader } from "../kernel/bytes.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { boltIdOf, envoyIdOf, rowIdOf, type BoltId, type EnvoyId, type RowId } from "../kernel/id.ts";
import type { Verified } from "../kernel/verified.ts";
import { hostnameLimit, isHostname, type Hostname } from "../pattern/hostname.ts";
import { placementMax, type Placement } from "./placement.ts";

/** A placement given by a bolt. With another owner than its issuer it is a redirect. */
export interface Assignment {
  readonly genesis: RowId;
  readonly issuer: BoltId;
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly placement: Placement;
  /** Addresses of the owner for agents, host:port; hints. */
  readonly addresses: readonly string[];
  /** SHA-256 of the public key of the owner's TLS certificate, hex; empty when it is not known. */
  readonly tlsPin: string;
}
export type SignedAssignment = Verified<Assignment>;

/** An agent's proof that it took this placement, and will take none below it. */
export interface Receipt {
  readonly genesis: RowId;
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly placement: Placement;
}
export type SignedReceipt = Verified<Receipt, EnvoyId>;

/** The request of an agent that lost its owner: the bolt `adopter` is to adopt it from the placement it holds. */
export interface AdoptionRequest extends Receipt {
  readonly adopter: BoltId;
}
export type SignedAdoptionRequest = Verified<AdoptionRequest, EnvoyId>;

/** An enrollment token: lets `count` agents with a matching hostname enroll. Identified by the hash of its bytes. */
export interface EnrollmentToken {
  readonly genesis: RowId;
  readonly issuer: BoltId;
  /** 16 bytes, which tell tokens of equal content apart. They are random, after `totalMark` if they begin with it. */
  readonly nonce: Uint8Array;
  /** A hostname or a pattern. */
  readonly pattern: string;
  /** Number of keys that may enroll: in total if the token `isTotal`, and otherwise at each owner. */
  readonly count: number;
  readonly expiresMs: number;
}
export type SignedEnrollmentToken = Verified<EnrollmentToken>;

/** The address of a bolt for agents. */
export interface Endpoint {
  /** host:port, in the order to try. */
  readonly addresses: readonly string[];
  /** SHA-256 of the public key of its TLS certificate, hex; empty when it is not known. */
  readonly tlsPin: string;
}

/** The endpoint of a certain bolt. */
export interface BoltEndpoint extends Endpoint {
  readonly bolt: BoltId;
}

/** The bolts an agent may turn to when its owner is gone; a higher rank is newer. */
export interface Fallback {
  readonly genesis: RowId;
  readonly issuer: BoltId;
  /** Rank of the highest row its issuer held. */
  readonly rank: number;
  readonly endpoints: readonly BoltEndpoint[];
}
export type SignedFallback = Verified<Fallback>;

export const statementLimits = {
  addresses: 8,
  addressBytes: 262,
  endpoints: 16,
  pinBytes: 64,
  patternBytes: 253,
  count: 100_000,
};

/** The domain that each kind is signed in. */
export const statementDomains = {
  assignment: "vigo.assignment.1",
  receipt: "vigo.receipt.1",
  adoptionRequest: "vigo.plea.1",
  token: "vigo.voucher.1",
  fallback: "vigo.fallback.1",
} as const;

export const nonceBytes = 16;

/** The ASCII of "intotal1". The fields of a token are positional, so this beginning of its nonce stands for a new one. */
export const totalMark: readonly number[] = [0x69, 0x6e, 0x74, 0x6f, 0x74, 0x61, 0x6c, 0x31];

/** Whether the count holds for all bolts together. Tokens with {id}, and those from before 0.7.0, count at each bolt. */
export function isTotal({ nonce }: EnrollmentToken): boolean {
  return totalMark.every((byte, at) => nonce[at] === byte);
}

export function encodeAssignment(assignment: Assignment): Uint8Array {
  const writer = new Writer().hex(assignment.genesis).hex(assignment.issuer).hex(assignment.envoy);
  writePlacement(writer.text(assignment.hostname), assignment.placement);
  return writeAddresses(writer, assignment.addresses).text(assignment.tlsPin).finish();
}

export function decodeAssignment(payload: Uint8Array): Assignment | Malformed {
  return decodeWhole(payload, (reader) => ({
    genesis: rowIdOf(reader.fixed(32)),
    issuer: boltIdOf(reader.fixed(32)),
    envoy: envoyIdOf(reader.fixed(32)),
    hostname: readHostname(reader),
    placement: readPlacement(reader),
    addresses: readAddresses(reader),
    tlsPin: reader.text(statementLimits.pinBytes),
  }));
}

export function encodeReceipt(receipt: Receipt): Uint8Array {
  return writeReceipt(receipt).finish();
}

export function decodeReceipt(payload: Uint8Array): Receipt | Malformed {
  return decodeWhole(payload, readReceipt);
}

export function encodeAdoptionRequest(request: AdoptionRequest): Uint8Array {
  return writeReceipt(request).hex(request.adopter).finish();
}

export function decodeAdoptionRequest(payload: Uint8Array): AdoptionRequest | Malformed {
  return decodeWhole(payload, (reader) => ({ ...readReceipt(reader), adopter: boltIdOf(reader.fixed(32)) }));
}

export function encodeEnrollmentToken(token: EnrollmentToken): Uint8Array {
  const writer = new Writer().hex(token.genesis).hex(token.issuer).fixed(token.nonce);
  return writer.text(token.pattern).varint(token.count).varint(token.expiresMs).finish();
}

export function decodeEnrollmentToken(payload: Uint8Array): EnrollmentToken | Malformed {
  return decodeWhole(payload, (reader) => {
    const token = {
      genesis: rowIdOf(reader.fixed(32)),
      issuer: boltIdOf(reader.fixed(32)),
      nonce: reader.fixed(nonceBytes),
      pattern: reader.text(statementLimits.patternBytes),
      count: reader.varint(),
      expiresMs: reader.varint(),
    };
    if (token.count < 1 || token.count > statementLimits.count) throw new Malformed("a count out of bounds");
    return token;
  });
}

export function encodeFallback(fallback: Fallback): Uint8Array {
  const writer = new Writer().hex(fallback.genesis).hex(fallback.issuer).varint(fallback.rank);
  return writer
    .list(fallback.endpoints, (to, endpoint) => {
      writeAddresses(to.hex(endpoint.bolt), endpoint.addresses).text(endpoint.tlsPin);
    })
    .finish();
}

export function decodeFallback(payload: Uint8Array): Fallback | Malformed {
  return decodeWhole(payload, (reader) => ({
    genesis: rowIdOf(reader.fixed(32)),
    issuer: boltIdOf(reader.fixed(32)),
    rank: reader.varint(),
    endpoints: reader.list(statementLimits.endpoints, (from) => ({
      bolt: boltIdOf(from.fixed(32)),
      addresses: readAddresses(from),
      tlsPin: from.text(statementLimits.pinBytes),
    })),
  }));
}

/** The id of a token: SHA-256 of the signed bytes, 64 hex digits. */
export function enrollmentTokenId(token: SignedEnrollmentToken): string {
  return sha256Hex(token.bytes);
}

function writeReceipt(receipt: Receipt): Writer {
  const writer = new Writer().hex(receipt.genesis).hex(receipt.envoy).text(receipt.hostname);
  return writePlacement(writer, receipt.placement);
}

function readReceipt(reader: Reader): Receipt {
  return {
    genesis: rowIdOf(reader.fixed(32)),
    envoy: envoyIdOf(reader.fixed(32)),
    hostname: readHostname(reader),
    placement: readPlacement(reader),
  };
}

export function writePlacement(writer: Writer, { fence, generation, owner }: Placement): Writer {
  return writer.varint(fence).varint(generation).hex(owner);
}

export function readPlacement(reader: Reader): Placement {
  return { ...readHeight(reader), owner: boltIdOf(reader.fixed(32)) };
}

/** Fence and generation of a placement, without its owner. */
export function readHeight(reader: Reader): Pick<Placement, "fence" | "generation"> {
  const fence = reader.varint();
  const generation = reader.varint();
  if (fence >= placementMax || generation >= placementMax) throw new Malformed("a placement out of bounds");
  return { fence, generation };
}

export function readHostname(reader: Reader): Hostname {
  const text = reader.text(hostnameLimit);
  if (!isHostname(text)) throw new Malformed("not a hostname");
  return text;
}

function writeAddresses(writer: Writer, addresses: readonly string[]): Writer {
  return writer.list(addresses, (to, address) => to.text(address));
}

function readAddresses(reader: Reader): string[] {
  return reader.list(statementLimits.addresses, (from) => from.text(statementLimits.addressBytes));
}
