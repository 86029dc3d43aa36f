/**
 * Parses SSH keys, and verifies signatures as `ssh-keygen -Y sign` makes them. Keys are Ed25519, plain or on a FIDO
 * security key; a FIDO signature counts only if the user touched the key (AU-9).
 */
import { base64Decode, base64Encode } from "@bufbuild/protobuf/wire";
import { hashes, verify } from "@noble/ed25519";
import { sha512 } from "@noble/hashes/sha2.js";
import { concat, decodeWhole, equalBytes, Malformed, type Reader } from "../kernel/bytes.ts";
import { sha256, sha256Hex } from "../kernel/digest.ts";
import { decodeUtf8, encodeUtf8 } from "../kernel/utf8.ts";

hashes.sha512 = sha512;

export type Namespace = "vigo-authors" | "vigo-release" | "vigo-dry-run" | "vigo-upgrade";

export interface SshKey {
  /** Type and base64, as in a .pub file without its comment. */
  readonly text: string;
  readonly point: Uint8Array;
  /** The application string of a FIDO key; null for a plain key. */
  readonly application: Uint8Array | null;
}

const plainType = "ssh-ed25519";
const fidoType = "sk-ssh-ed25519@openssh.com";
const magic = encodeUtf8("SSHSIG");
const touched = 1;
const applicationBytesMax = 100;

/** Returns null unless the text is a key of one of the two types, in its canonical spelling. */
export function parseSshKey(text: string): SshKey | null {
  const encoded = /^\S+ ((?:[A-Za-z0-9+/]{4})+(?:[A-Za-z0-9+/]{2}[A-Za-z0-9+/=]=)?)$/u.exec(text)?.[1];
  const key = encoded === undefined ? null : keyOf(base64Decode(encoded));
  return key?.text === text ? key : null;
}

function keyOf(blob: Uint8Array): SshKey | null {
  const key = decodeWhole(blob, (from): SshKey | null => {
    const type = word(from);
    const point = field(from);
    const application = type === fidoType ? field(from) : null;
    const isKnown = application === null ? type === plainType : application.length <= applicationBytesMax;
    return isKnown && point.length === 32 ? { text: `${type} ${base64Encode(blob)}`, point, application } : null;
  });
  return key instanceof Malformed ? null : key;
}

/** A cache that changes no result. Every version brings the same lists again, and a verification takes milliseconds. */
const verdicts = new Map<string, boolean>();
const verdictsMax = 2_048;

/** The one of `keys` that made this signature over the bytes, or null. Never throws. */
export function signingKey(
  signature: Uint8Array,
  bytes: Uint8Array,
  namespace: Namespace,
  keys: readonly string[],
): string | null {
  const found = decodeWhole(signature, (from) => {
    const isSshsig = equalBytes(from.fixed(magic.length), magic) && uint32(from) === 1;
    const key = keyOf(field(from));
    const space = word(from);
    const reserved = field(from);
    const hash = word(from);
    const proof = field(from);
    if (!isSshsig || key === null || !keys.includes(key.text) || space !== namespace) return null;
    if (reserved.length > 0 || (hash !== "sha512" && hash !== "sha256")) return null;
    const name = sha256Hex(concat(sha256(bytes), signature));
    const isValid = verdicts.get(name) ?? proves(proof, key, signedData(bytes, namespace, hash));
    if (verdicts.size >= verdictsMax) verdicts.clear();
    verdicts.set(name, isValid);
    return isValid ? key.text : null;
  });
  return found instanceof Malformed ? null : found;
}

/** The data that the key really signs: the namespace and a hash of the bytes. */
export function signedData(bytes: Uint8Array, namespace: string, hash: "sha256" | "sha512"): Uint8Array {
  return concat(magic, sshFields(namespace, "", hash, hash === "sha512" ? sha512(bytes) : sha256(bytes)));
}

function proves(proof: Uint8Array, { point, application }: SshKey, data: Uint8Array): boolean {
  const isValid = decodeWhole(proof, (from) => {
    const type = word(from);
    const signature = field(from);
    if (type !== (application === null ? plainType : fidoType) || signature.length !== 64) return false;
    const holds = (signed: Uint8Array): boolean => verify(signature, signed, point, { zip215: false });
    if (application === null) return holds(data);
    const flags = from.byte();
    const counter = from.fixed(4);
    return (flags & touched) !== 0 && holds(concat(sha256(application), Uint8Array.of(flags), counter, sha256(data)));
  });
  return isValid === true;
}

/** Joins the fields, each preceded by its length, as SSH writes strings. */
export function sshFields(...fields: readonly (string | Uint8Array)[]): Uint8Array {
  const all = fields.map((one) => (typeof one === "string" ? encodeUtf8(one) : one));
  return concat(...all.flatMap((one) => [Uint8Array.from([24, 16, 8, 0], (shift) => one.length >>> shift), one]));
}

function uint32(from: Reader): number {
  return from.fixed(4).reduce((sum, byte) => sum * 256 + byte, 0);
}

function field(from: Reader): Uint8Array {
  return from.fixed(uint32(from));
}

function word(from: Reader): string {
  return decodeUtf8(field(from)) ?? "";
}
