/**
 * A PROFILE is what a bolt says about itself and signs: its current addresses, TLS pin, version, state and license. It
 * is not a row of a log. Only one is kept for each bolt: the higher (term, incarnation, seq) wins, and on a tie the
 * higher hash of the signed bytes.
 */
import { assertNever, invariant } from "../kernel/assert.ts";
import { Malformed, Writer, decodeWhole, type Reader } from "../kernel/bytes.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { toHex } from "../kernel/hex.ts";
import { boltIdOf, rowIdOf, type BoltId, type RowId } from "../kernel/id.ts";
import { compareText, memoized } from "../kernel/collections.ts";
import type { Verified } from "../kernel/verified.ts";
import { readAddresses, writeTexts } from "./row-body.ts";
import type { Addresses } from "./row.ts";

/** The state of a bolt toward its envoys. */
export type ServiceState = "active" | "draining" | "leaving";

export interface Profile {
  readonly genesis: RowId;
  readonly origin: BoltId;
  readonly term: number;
  readonly incarnation: number;
  readonly seq: number;
  readonly addresses: Addresses;
  /** SHA-256 of the public key of its TLS certificate, hex. */
  readonly tlsPin: string;
  /** Its CA certificate in DER; empty in simulations. */
  readonly caCertificate: Uint8Array;
  readonly softwareVersion: string;
  readonly state: ServiceState;
  /** Its license file as installed; empty without one. */
  readonly license: Uint8Array;
  /** Ids of tokens that its operators revoked and that have not expired, 64 hex digits each. */
  readonly revoked: readonly string[];
}

export type SignedProfile = Verified<Profile>;

/** The order of profiles of one origin, before the tie-break by hash. */
export function compareRegisters(
  a: { term: number; incarnation: number; seq: number },
  b: { term: number; incarnation: number; seq: number },
): number {
  return a.term - b.term || a.incarnation - b.incarnation || a.seq - b.seq;
}

export const profileLimits = {
  bytes: 24_576,
  caCertificateBytes: 4096,
  licenseBytes: 8192,
  versionBytes: 64,
  revoked: 128,
} as const;

/*
 * The encoding of profiles follows. Each value has exactly one encoding, and any other bytes are refused, because an
 * unreadable profile cannot be ordered against others.
 */

/** The signature domain of profiles. */
export const profileDomain = "vigo.profile.1";

const profileVersion = 1;
const pinBytes = 64;
const states: readonly ServiceState[] = ["active", "draining", "leaving"];

/** The payload of a profile. Throws `Bug` over the frame limit, so callers check their input first. */
export function encodeProfile(profile: Profile): Uint8Array {
  const writer = new Writer().byte(profileVersion).hex(profile.genesis).hex(profile.origin);
  writer.varint(profile.term).varint(profile.incarnation).varint(profile.seq);
  writeTexts(writer, profile.addresses.grpc);
  writeTexts(writer, profile.addresses.api);
  writer.text(profile.tlsPin).blob(profile.caCertificate).text(profile.softwareVersion);
  writer.byte(codeOf(profile.state)).blob(profile.license);
  // The list is left out when it is empty, so that older builds, which do not know it, can read most profiles.
  if (profile.revoked.length > 0) writer.list(profile.revoked, (to, id) => to.hex(id));
  const payload = writer.finish();
  invariant(payload.length <= profileLimits.bytes, `a profile of ${payload.length} bytes is over the limit`);
  return payload;
}

/** The profile in these bytes, or the reason why they are unreadable. Never throws. */
export function decodeProfile(payload: Uint8Array): Profile | Malformed {
  if (payload.length > profileLimits.bytes) return new Malformed("profile is over its limit of bytes");
  return decodeWhole(payload, readProfile);
}

/** SHA-256 of the signed bytes, 64 hex digits: the identity of one state of a profile. */
export const profileHash: (profile: SignedProfile) => string = memoized(({ bytes }) => sha256Hex(bytes));

/** Positive when `a` wins over `b`, a profile of the same origin; 0 when they are equal. */
export function compareProfiles(a: SignedProfile, b: SignedProfile): number {
  return compareRegisters(a.message, b.message) || compareText(profileHash(a), profileHash(b));
}

function readProfile(reader: Reader): Profile {
  if (reader.byte() !== profileVersion) throw new Malformed("a profile of another version");
  return {
    genesis: rowIdOf(reader.fixed(32)),
    origin: boltIdOf(reader.fixed(32)),
    term: reader.varint(),
    incarnation: reader.varint(),
    seq: reader.varint(),
    addresses: readAddresses(reader),
    tlsPin: reader.text(pinBytes),
    caCertificate: reader.blob(profileLimits.caCertificateBytes),
    softwareVersion: reader.text(profileLimits.versionBytes),
    state: stateOf(reader.byte()),
    license: reader.blob(profileLimits.licenseBytes),
    revoked: reader.left() === 0 ? [] : readRevoked(reader),
  };
}

function readRevoked(reader: Reader): readonly string[] {
  const ids = reader.list(profileLimits.revoked, (from) => toHex(from.fixed(32)));
  if (ids.length === 0) throw new Malformed("an empty list of revoked tokens is left out");
  return ids;
}

function codeOf(state: ServiceState): number {
  switch (state) {
    case "active":
      return 0;
    case "draining":
      return 1;
    case "leaving":
      return 2;
    default:
      return assertNever(state);
  }
}

function stateOf(code: number): ServiceState {
  const state = states[code];
  if (state === undefined) throw new Malformed("a service state this version does not know");
  return state;
}
