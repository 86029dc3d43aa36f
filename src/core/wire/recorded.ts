/**
 * Turns the inputs and state of a bolt into JSON and back, for the recordings by which a bolt's steps are replayed.
 * Values that JSON lacks (bytes, maps, sets, signed messages) become objects with a `$` tag. A signed message is
 * written as its bytes and parsed from them again, so its fields cannot differ from what was signed. Secrets stay out:
 * a `Secret` keeps only its label (T60), and an enrollment token loses its signature, which is its secret. Other bytes
 * are encrypted ("sealed") unless they are known to be public, since policies travel as bytes (SC-7).
 */
import { required } from "../kernel/assert.ts";
import { Malformed, readOrThrow } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import type { RowId } from "../kernel/id.ts";
import type { Secret, Verified } from "../kernel/verified.ts";
import { trustBeacon } from "./datagram.ts";
import type { Verifier } from "./signatures.ts";
import { trustJoin } from "./join.ts";
import { judgedTexts, trustProfile, trustRow, type SignedBytes } from "./rows.ts";
import {
  trustAssignment,
  trustFallback,
  trustAdoptionRequest,
  trustReceipt,
  trustEnrollmentToken,
} from "./statements.ts";
import type { Row } from "../roster/row.ts";
import type { Beacon } from "../protocol/fleet.ts";
import type { JoinClaim } from "../protocol/peer.ts";

/**
 * The signed messages that can be restored from their bytes alone, as [tag, identifying field, parser]. A message is of
 * the first kind whose field it has, so the order matters.
 */
const plainKinds = [
  ["profile", "softwareVersion", trustProfile],
  ["fallback", "endpoints", trustFallback],
  ["enrollment-token", "nonce", trustEnrollmentToken],
  ["plea", "adopter", trustAdoptionRequest],
  ["assignment", "issuer", trustAssignment],
  ["receipt", "placement", trustReceipt],
] as const;
type PlainKind = (typeof plainKinds)[number][0];

type Tagged =
  | { readonly $: "bytes" | "sealed"; readonly hex: string }
  | { readonly $: "map"; readonly of: readonly (readonly [unknown, unknown])[] }
  | { readonly $: "set"; readonly of: readonly unknown[] }
  | { readonly $: "secret"; readonly label: string }
  | { readonly $: "row"; readonly judged: string; readonly payload: string; readonly signature: string }
  | { readonly $: PlainKind; readonly payload: string; readonly signature: string }
  | { readonly $: "beacon"; readonly genesis: RowId; readonly payload: string; readonly signature: string }
  | { readonly $: "join"; readonly claim: JoinClaim; readonly tokenProof: string; readonly signature: string };

/** The fields whose bytes anybody may see. */
const publicFields: ReadonlySet<string> = new Set([
  "caCertificate",
  "license",
  "signature",
  "consent",
  "keyProof",
  "tokenProof",
]);

/** Encrypts bytes, or decrypts them. */
export type Cipher = (bytes: Uint8Array) => Uint8Array;

/** The value as one line of JSON. */
export function recordedText(value: unknown, seal?: Cipher): string {
  return JSON.stringify(tag(value, seal));
}

/** Reads the value back. `box` makes a stand-in for a secret that was not recorded. Throws `Malformed`. */
export function fromRecordedText(
  text: string,
  verifier: Verifier,
  box: (label: string) => Secret,
  unseal?: Cipher,
): unknown {
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch {
    throw new Malformed("a line of the recording is no JSON");
  }
  try {
    return untag(parsed, verifier, box, unseal);
  } catch (error) {
    // The line is damaged: it has odd hex, a list that is no array, an unknown tag, or nesting too deep for the stack.
    throw error instanceof Malformed ? error : new Malformed("a line of the recording holds a value that is none");
  }
}

function tag(value: unknown, seal: Cipher | undefined): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Uint8Array) {
    const isOpen = seal === undefined || value.length === 0;
    return (isOpen ? { $: "bytes", hex: toHex(value) } : { $: "sealed", hex: toHex(seal(value)) }) satisfies Tagged;
  }
  const again = (inner: unknown): unknown => tag(inner, seal);
  if (Array.isArray(value)) return value.map(again);
  if (value instanceof Map) return { $: "map", of: [...value].map(([key, item]) => [again(key), again(item)]) };
  if (value instanceof Set) return { $: "set", of: [...value].map(again) };
  if (isSigned(value)) return tagSigned(value);
  if (isSecret(value)) return { $: "secret", label: value.label } satisfies Tagged;
  return Object.fromEntries(
    Object.entries(value).map(([key, item]) => [
      key,
      tag(item, item instanceof Uint8Array && publicFields.has(key) ? undefined : seal),
    ]),
  );
}

function isSigned(value: object): value is Verified<object> {
  return "message" in value && "signer" in value && "signature" in value && "bytes" in value;
}

function isSecret(value: object): value is Secret {
  return Object.isFrozen(value) && "label" in value && Object.keys(value).length === 1;
}

function tagSigned({ message, bytes, signature }: Verified<object>): Tagged {
  const signed = { payload: toHex(bytes), signature: toHex(signature) };
  if ("body" in message) return { $: "row", judged: judgedTexts[(message as Row).body.kind], ...signed };
  if ("claim" in message) {
    const { claim, tokenProof } = message as { claim: JoinClaim; tokenProof: Uint8Array };
    return { $: "join", claim, tokenProof: toHex(tokenProof), signature: signed.signature };
  }
  if ("author" in message) return { $: "beacon", genesis: (message as Beacon).genesis, ...signed };
  const kind = plainKinds.find(([, field]) => field in message);
  if (kind?.[0] === "enrollment-token") signed.signature = "00".repeat(signature.length);
  return { $: required(kind, "a signed message of a kind that no recording holds")[0], ...signed };
}

function untag(value: unknown, verifier: Verifier, box: (label: string) => Secret, unseal?: Cipher): unknown {
  if (typeof value !== "object" || value === null) return value;
  const again = (inner: unknown): unknown => untag(inner, verifier, box, unseal);
  if (Array.isArray(value)) return value.map(again);
  if (!("$" in value)) return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, again(item)]));
  const tagged = value as Tagged;
  switch (tagged.$) {
    case "bytes":
      return fromHex(tagged.hex);
    case "sealed":
      return required(unseal, "sealed bytes need a key")(fromHex(tagged.hex));
    case "map":
      return new Map(tagged.of.map(([key, item]) => [again(key), again(item)]));
    case "set":
      return new Set(tagged.of.map(again));
    case "secret":
      return box(tagged.label);
    default:
      return untagSigned(tagged, verifier);
  }
}

function untagSigned(
  tagged: Exclude<Tagged, { $: "bytes" | "sealed" | "map" | "set" | "secret" }>,
  verifier: Verifier,
): unknown {
  if (tagged.$ === "join") {
    return trustJoin(tagged.claim, fromHex(tagged.signature), fromHex(tagged.tokenProof));
  }
  const signed: SignedBytes = { payload: fromHex(tagged.payload), signature: fromHex(tagged.signature) };
  return readOrThrow(trusted(tagged, signed, verifier));
}

function trusted(
  tagged: Extract<Tagged, { $: "row" | "beacon" | PlainKind }>,
  signed: SignedBytes,
  verifier: Verifier,
): unknown {
  switch (tagged.$) {
    case "row":
      return trustRow(signed, tagged.judged, verifier);
    case "beacon":
      return trustBeacon(signed, tagged.genesis);
    default: {
      const kind = plainKinds.find(([name]) => name === tagged.$);
      return kind === undefined ? new Malformed("a signed message of an unknown kind") : kind[2](signed);
    }
  }
}
