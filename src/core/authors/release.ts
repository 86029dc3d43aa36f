/**
 * A release is the text that authors sign for a policy. For each line of the policy it has the hostname pattern and the
 * hash of the finished catalog. Hashes are salted, so a machine cannot guess the catalogs of others (AU-1, AU-5,
 * AU-10).
 *
 *   vigo release 1
 *   authors SHA-256 of the list
 *   number 1766246400001
 *   tree salted hash of the whole policy
 *   HASH db*.example.com
 */
import { hmacSha256, sha256, sha256Hex } from "../kernel/digest.ts";
import { toHex } from "../kernel/hex.ts";
import { decodeUtf8, encodeUtf8 } from "../kernel/utf8.ts";
import { encodeInSlices, unsigned } from "../policy/codec.ts";
import { lineCatalog } from "../policy/live.ts";
import type { Policy } from "../policy/policy.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { atOnce, followedBy, memoizedInSlices, type Sliced } from "../kernel/slices.ts";

export interface ReleaseLine {
  readonly match: string;
  readonly hash: string;
}

/** The hash of a list of authors, and the number of a release under that list. */
export interface Pin {
  readonly list: string;
  readonly number: number;
}

/** `id`: the digest of the release, which orders two of one number; empty where none is held yet. */
export interface Position extends Pin {
  readonly id: string;
}

export interface ReleaseHead extends Position {
  readonly tree: string;
}

const headForm = /^vigo release 1\nauthors ([0-9a-f]{64})\nnumber ([1-9]\d{0,14})\ntree ([0-9a-f]{64})\n/u;
const headBytesMax = 200;

export function pinText({ list, number }: Pin): string {
  return `${list}:${number}`;
}

export function parsePin(text: string): Pin | null {
  const [, list, number] = /^([0-9a-f]{64}):(\d{1,15})$/u.exec(text) ?? [];
  return list === undefined ? null : { list, number: Number(number) };
}

/** Compares two releases under the same list. */
export function isOlder(a: Position, b: Position): boolean {
  return a.number < b.number || (a.number === b.number && a.id < b.id);
}

export function saltOf(seed: Uint8Array, match: string): Uint8Array {
  return hmacSha256(seed, encodeUtf8(match));
}

/** Salts the digest of a catalog and not its bytes, so that a catalog which many lines share is hashed only once. */
export function saltedHash(salt: Uint8Array, digest: Uint8Array): string {
  return toHex(hmacSha256(salt, digest));
}

/** The digest of a policy without its signatures. */
export function bodyDigest(policy: Policy): Uint8Array {
  return atOnce(bodyDigestInSlices(null, policy));
}

/** The result is kept, so `bodyDigest` takes no time for this policy afterwards. */
export const bodyDigestInSlices: (none: null, policy: Policy) => Sliced<Uint8Array> = memoizedInSlices((_, policy) =>
  followedBy(encodeInSlices(unsigned(policy)), sha256),
);

/** The salted hash of the whole policy. Its salt is that of the empty pattern, which no machine ever gets. */
export function treeHash(seed: Uint8Array, policy: Policy): string {
  return saltedHash(saltOf(seed, ""), bodyDigest(policy));
}

export function releaseOf(policy: Policy, seed: Uint8Array, pin: Pin): Uint8Array {
  const digests = new Map<string, Uint8Array>();
  const lines = policy.lines.map((line) => {
    const alike = JSON.stringify([line.crates, line.variables]);
    const digest = digests.getOrInsertComputed(alike, () => sha256(lineCatalog(policy, line).bytes));
    return { match: line.match, hash: saltedHash(saltOf(seed, line.match), digest) };
  });
  return releaseBytes(pin, treeHash(seed, policy), lines);
}

export function releaseBytes({ list, number }: Pin, tree: string, lines: readonly ReleaseLine[]): Uint8Array {
  const head = `vigo release 1\nauthors ${list}\nnumber ${number}\ntree ${tree}\n`;
  return encodeUtf8(head + lines.map(({ hash, match }) => `${hash} ${match}\n`).join(""));
}

export function parseHead(bytes: Uint8Array): ReleaseHead | null {
  const [, list, number, tree = ""] = headForm.exec(decodeUtf8(bytes.subarray(0, headBytesMax)) ?? "") ?? [];
  return list === undefined ? null : { list, number: Number(number), tree, id: sha256Hex(bytes) };
}

/** The lines after the head; null when any of them is malformed. */
export function parseLines(bytes: Uint8Array): ReleaseLine[] | null {
  const lines = (decodeUtf8(bytes) ?? "").split("\n").slice(4);
  if (lines.pop() !== "" || !lines.every((line) => /^[0-9a-f]{64} [!-~]+$/u.test(line))) return null;
  return lines.map((line) => ({ hash: line.slice(0, 64), match: line.slice(65) }));
}

/** False when signatures were put on another policy than the one that they are for. */
export function fitsRelease(policy: Policy): boolean {
  const { release = null, salt = new Uint8Array(0) } = policy.signing ?? {};
  return release === null || parseHead(release.bytes)?.tree === treeHash(salt, policy);
}

export function pinInvalid(value: string): Refusal {
  const message = "A pin of authors is 64 hex digits, a colon and a number.";
  return { code: "BAD_USAGE", message, value, next: "vigocli authors shows it, on the machine of an author" };
}
