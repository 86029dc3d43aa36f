/**
 * The bytes of catalogs and policies: one encoding for each value, so that a digest names one policy and a fingerprint
 * one catalog. Decoding never throws and accepts only what encoding would have written (PO-1).
 */
import { decodeWhole, decoding, Malformed, readOrThrow, Writer } from "../kernel/bytes.ts";
import { fromEnvelope, intoEnvelope, isBareEnvelope, isEnvelope } from "./envelope.ts";
import type { Codec } from "./fields.ts";
import { listOf, record, textOf } from "./fields.ts";
import type { Crate, Policy, PolicyLine, SourceFile, Variables } from "./policy.ts";
import { composedLevel, policyLimits } from "./policy.ts";
import { resource } from "./resource-codec.ts";
import type { Resource } from "./resource.ts";
import { resourceLimits } from "./resource.ts";

const { textBytes } = resourceLimits;
const text = textOf(textBytes);
const variable: Codec<Variables[number]> = {
  write: (to, [name, value]) => to.text(name).text(value),
  read: (from) => [from.text(textBytes), from.text(textBytes)],
};
const variables = listOf(variable, policyLimits.variables);
const resources = listOf(resource, resourceLimits.resources);
const crate = record<Crate>({ name: text, variables, resources });
const line = record<PolicyLine>({ match: text, crates: listOf(text, policyLimits.crates), variables });
const source = record<SourceFile>({ path: text, text: textOf(policyLimits.bytes) });
const policy = record<Omit<Policy, "minLevel">>({
  lines: listOf(line, policyLimits.lines),
  crates: listOf(crate, policyLimits.crates),
  sources: listOf(source, policyLimits.sources),
});

/** The level that an agent needs for these resources: the highest of all kinds and fields in them (SK-4). */
export function levelOf(catalog: readonly Resource[]): number {
  return catalog.reduce((highest, one) => Math.max(highest, resource.levelOf(one)), 1);
}

/** The level that a bolt needs for a policy. */
export function policyLevel({ crates, minLevel = 1 }: Pick<Policy, "crates" | "minLevel">): number {
  return crates.reduce((highest, one) => Math.max(highest, levelOf(one.resources)), minLevel);
}

/** The policy, marked so that no bolt below this level serves it. */
export function asComposed(value: Policy, minLevel: number = composedLevel): Policy {
  return policyLevel(value) < minLevel ? { ...value, minLevel } : value;
}

export function encodePolicy(value: Policy): Uint8Array {
  const body = encode(policy, value);
  const level = policyLevel(value);
  return level === 1 ? body : encode(policy, intoEnvelope(body, level));
}

export function decodePolicy(bytes: Uint8Array): Policy | Malformed {
  const read = decode(policy, bytes, policyLimits.bytes);
  if (read instanceof Malformed) return read;
  if (!isEnvelope(read)) return policyLevel(read) === 1 ? read : new Malformed("a newer policy without its envelope");
  return decoding(() => {
    const { body, level } = fromEnvelope(read);
    const plain = readOrThrow(decode(policy, body, policyLimits.bytes));
    const inside = level >= composedLevel ? asComposed(plain, level) : plain;
    const isWhole = level > 1 && level === policyLevel(inside) && !isEnvelope(inside);
    if (isWhole && isBareEnvelope(read, level)) return inside;
    throw new Malformed("an envelope that does not fit its policy");
  });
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
