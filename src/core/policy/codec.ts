/**
 * Encodes and decodes catalogs and policies. Each value has one encoding, so that a digest names one policy and a
 * fingerprint one catalog. Decoding never throws and accepts only what encoding would have written (PO-1).
 *
 * The "level" of a policy is the lowest level of software that can read all its features; the first release has level
 * 1. A policy above level 1 is wrapped in an "envelope" (envelope.ts): a dummy policy that old bolts can decode and
 * refuse with a clear message. A signed policy is wrapped once more, together with its signatures.
 */
import { required } from "../kernel/assert.ts";
import { decodeWhole, decoding, Malformed, readOrThrow, Writer, equalBytes, Reader } from "../kernel/bytes.ts";
import { memoized } from "../kernel/collections.ts";
import { atOnce, type Sliced } from "../kernel/slices.ts";
import { fromEnvelope, intoEnvelope, isBareEnvelope, isEnvelope, bytesOf, latin1Of } from "./envelope.ts";
import { expandedResources, expansionCodec, expansionLevel, requireFitting } from "./expansion.ts";
import { listOf, record, slicedListOf, textOf, type Codec } from "./fields.ts";
import { growingCodec, type Layout } from "./later-fields.ts";
import { defaultPlan, planCodec, planLevel } from "./plan.ts";
import {
  composedLevel,
  policyLimits,
  type Crate,
  type Policy,
  type PolicyLine,
  type SourceFile,
  type Variables,
} from "./policy.ts";
import { resourceLimits } from "./resource-limits.ts";
import { kinds, type Resource } from "./resource.ts";
import { signedLevel, signingCodec, signingLimits, type Signing } from "./signing.ts";
import { secretsLevel } from "./secrets.ts";
import type { Kind } from "./kinds/kind.ts";
import { withMarkAsField, withMarkAsResource } from "./strict-mark.ts";

const { textBytes } = resourceLimits;
const text = textOf(textBytes);
const variable: Codec<Variables[number]> = {
  write: (to, [name, value]) => to.text(name).text(value),
  read: (from) => [from.text(textBytes), from.text(resourceLimits.valueBytes)],
};
const variables = listOf(variable, policyLimits.variables);
// The limit for a field added after the first release is that of a whole catalog, since it may be a long list of texts.
const resource = growingCodec<Resource>(kinds.map(layoutOf), policyLimits.catalogBytes);
const resources = listOf(resource, resourceLimits.resources);
const plainCrate = record<Omit<Crate, "expansion" | "isStrict">>({ name: text, variables, resources });
const expandedCrate = record<Required<Omit<Crate, "isStrict">>>({
  name: text,
  variables,
  resources: expandedResources(resource),
  expansion: expansionCodec,
});
/** An expanded crate begins with an empty text, which is the name of no crate. */
const crate: Codec<Crate> = {
  write: (to, given) => {
    const value = withMarkAsResource(given);
    const { expansion } = value;
    if (expansion === undefined) plainCrate.write(to, value);
    else expandedCrate.write(to.text(""), { ...value, expansion });
  },
  read: (from) => {
    const name = text.read(from);
    if (name !== "") return withMarkAsField({ name, variables: variables.read(from), resources: resources.read(from) });
    const read = expandedCrate.read(from);
    requireFitting(read.expansion, read.resources.length);
    return withMarkAsField(read);
  },
};
const line = record<PolicyLine>({ match: text, crates: listOf(text, policyLimits.crates), variables });
const source = record<SourceFile>({ path: text, text: textOf(policyLimits.bytes) });
const lineList = slicedListOf(line, policyLimits.lines);
const crateList = slicedListOf(crate, policyLimits.crates);
const sourceList = slicedListOf(source, policyLimits.sources);

/** Only a plan follows the fields of the first release, and with it `minLevel`, which its level would hide. */
function* writePolicy(value: Policy): Sliced<Uint8Array> {
  const to = new Writer();
  yield* lineList.write(to, value.lines);
  yield* crateList.write(to, value.crates);
  yield* sourceList.write(to, value.sources);
  if (value.plan === undefined) return to.finish();
  planCodec.write(to, value.plan);
  return to.varint(value.minLevel ?? 0).finish();
}

/** Throws `Malformed`. */
function* readPolicy(bytes: Uint8Array): Sliced<Policy> {
  const from = new Reader(bytes);
  const first = {
    lines: yield* lineList.read(from),
    crates: yield* crateList.read(from),
    sources: yield* sourceList.read(from),
  };
  if (from.left() === 0) return first;
  const plan = planCodec.read(from);
  const minLevel = from.varint();
  from.end();
  return minLevel === 0 ? { ...first, plan } : { ...first, plan, minLevel };
}

function layoutOf({ name, number, level, fields, positional = [] }: Kind<Resource>): Layout {
  const later = [...fields.values()].filter((field) => !positional.includes(field.name));
  return {
    kind: name,
    number,
    positional: positional.map((field) => required(fields.get(field), "a positional field is not declared")),
    later: later.map((field) => ({
      name: field.name,
      codec: field.codec,
      number: required(field.number, `the field ${field.name} of the kind ${name} has no number`),
      level: Math.max(level, field.level ?? level),
      isRequired: field.isAlwaysStored,
    })),
  };
}

/** The level that an agent needs for these resources: the highest of all kinds and fields in them (SK-4). */
export function levelOf(catalog: readonly Resource[]): number {
  return catalog.reduce((highest, one) => Math.max(highest, resource.levelOf(one)), 1);
}

const crateLevel = memoized((one: Crate) =>
  Math.max(levelOf(one.resources), one.expansion === undefined ? 1 : expansionLevel),
);

/** The level that a bolt needs for a policy. */
export function policyLevel({
  crates,
  minLevel = 1,
  plan,
  signing,
}: Pick<Policy, "crates" | "minLevel" | "plan" | "signing">): number {
  const least = Math.max(minLevel, signing === undefined ? 1 : signedLevel, plan === undefined ? 1 : planLevel(plan));
  return crates.reduce((highest, one) => Math.max(highest, crateLevel(one)), least);
}

/** Whether the policy may have secrets. This goes by its level, the only trace of a secret that no resource uses. */
export function hasSecrets(value: Policy): boolean {
  return policyLevel(unplanned(unsigned(value))) >= secretsLevel;
}

/** The policy, marked so that no bolt below this level serves it. */
export function asComposed(value: Policy, minLevel: number = composedLevel): Policy {
  return policyLevel(unplanned(value)) < minLevel ? { ...value, minLevel } : value;
}

/** The policy as `--staged` publishes it: with its own plan, or else the default one. */
export function withPlan(value: Policy): Policy {
  return value.plan === undefined ? { ...value, plan: defaultPlan } : value;
}

export function encodePolicy(value: Policy): Uint8Array {
  return atOnce(encodeInSlices(value));
}

export function* encodeInSlices(value: Policy): Sliced<Uint8Array> {
  const { signing } = value;
  if (signing !== undefined) return yield* intoSigned(encodeSigning(signing), yield* encodeInSlices(unsigned(value)));
  const body = yield* writePolicy(value);
  const level = policyLevel(value);
  if (level === 1) return body;
  const envelope = intoEnvelope(body, level);
  yield;
  return yield* writePolicy(envelope);
}

export function decodePolicy(bytes: Uint8Array): Policy | Malformed {
  return atOnce(decodeInSlices(bytes));
}

export function* decodeInSlices(bytes: Uint8Array): Sliced<Policy | Malformed> {
  const most = policyLimits.bytes;
  if (bytes.length > most) return new Malformed(`${bytes.length} bytes where ${most} are allowed`);
  try {
    return yield* isSigned(bytes) ? readSigned(bytes) : readUnsigned(bytes);
  } catch (caught) {
    if (caught instanceof Malformed) return caught;
    throw caught;
  }
}

function* readSigned(bytes: Uint8Array): Sliced<Policy> {
  const from = new Reader(bytes);
  const signing = readSigning(from);
  const { path, text: body } = source.read(from);
  if (path !== "body") throw new Malformed("an envelope without a policy");
  yield;
  const inside = yield* readUnsigned(bytesOf(body));
  from.end();
  return { ...inside, signing };
}

function* readUnsigned(bytes: Uint8Array): Sliced<Policy> {
  const read = yield* readPolicy(bytes);
  if (!isEnvelope(read)) {
    if (policyLevel(read) === 1) return read;
    throw new Malformed("a newer policy without its envelope");
  }
  const { body, level } = fromEnvelope(read);
  yield;
  const plain = yield* readPolicy(body);
  const inside = level >= composedLevel && plain.plan === undefined ? asComposed(plain, level) : plain;
  const isWhole = level > 1 && level === policyLevel(inside) && !isEnvelope(inside);
  if (isWhole && isBareEnvelope(read, level)) return inside;
  throw new Malformed("an envelope that does not fit its policy");
}

/** A signed policy is an envelope with the signatures first, and then the bytes of the unsigned policy. */
function intoSigned(signing: Uint8Array, body: Uint8Array): Sliced<Uint8Array> {
  const envelope = intoEnvelope(body, signedLevel);
  const sources = envelope.sources.toSpliced(1, 0, { path: "signing", text: latin1Of(signing) });
  return writePolicy({ ...envelope, sources });
}

/**
 * The bytes with which every signed policy begins. They are an empty signed envelope, cut off before the one byte that
 * gives the length of the signatures.
 */
const signedStart = atOnce(intoSigned(new Uint8Array(0), new Uint8Array(0))).slice(
  0,
  -1 - encode(source, { path: "body", text: "" }).length,
);

function isSigned(bytes: Uint8Array): boolean {
  return equalBytes(bytes.subarray(0, signedStart.length), signedStart);
}

function readSigning(from: Reader): Signing {
  from.fixed(signedStart.length);
  return readOrThrow(decodeSigning(bytesOf(from.text(policyLimits.bytes))));
}

/** Reads the signatures without decoding the policy; null if there are none, or they are malformed. */
export function signingIn(bytes: Uint8Array): Signing | null {
  const signing = isSigned(bytes) ? decoding(() => readSigning(new Reader(bytes))) : null;
  return signing instanceof Malformed ? null : signing;
}

export function unsigned({ signing: _signing, ...rest }: Policy): Policy {
  return rest;
}

function unplanned({ plan: _plan, ...rest }: Policy): Policy {
  return rest;
}

export function encodeSigning(value: Signing): Uint8Array {
  return encode(signingCodec, value);
}

export function decodeSigning(bytes: Uint8Array): Signing | Malformed {
  return decode(signingCodec, bytes, signingLimits.bytes);
}

/** Resources in the order they are applied. */
export function encodeCatalog(value: readonly Resource[]): Uint8Array {
  return encode(resources, value);
}

export function decodeCatalog(bytes: Uint8Array): readonly Resource[] | Malformed {
  return decode(resources, bytes, policyLimits.catalogBytes);
}

function encode<T>(codec: Codec<T>, value: T): Uint8Array {
  const writer = new Writer();
  codec.write(writer, value);
  return writer.finish();
}

function decode<T>(codec: Codec<T>, bytes: Uint8Array, limitBytes: number): T | Malformed {
  if (bytes.length > limitBytes) return new Malformed(`${bytes.length} bytes where ${limitBytes} are allowed`);
  return decodeWhole(bytes, (reader) => codec.read(reader));
}
