/**
 * Reads what a certificate allows from its DER (RFC 5280, 4.2), because Node exposes little of it. The checks are
 * synchronous and run in every server, so they avoid the library that issues certificates, which takes 0.1 s to load.
 * OpenSSL has parsed the bytes before; an extension that is malformed all the same yields nonsense and never throws.
 */
import type { X509Certificate } from "node:crypto";

/** A name as certificates and their constraints hold it. An address of a constraint is followed by its mask. */
export type Name =
  | { readonly form: "dns"; readonly host: string }
  | { readonly form: "ip"; readonly bytes: Buffer }
  | { readonly form: "directory"; readonly parts: readonly string[] };

export interface Terms {
  readonly subject: Name;
  readonly alternativeNames: readonly Name[];
  /** The OIDs of its extensions, as the hex of their DER and in their order. */
  readonly extensions: readonly string[];
  readonly hasUnknownCritical: boolean;
  readonly hasWeakSignature: boolean;
  readonly isCa: boolean;
  /** How many CAs may be below it in a chain. */
  readonly pathLength: number;
  /** The first byte of its key usage; all bits when it has none. */
  readonly usage: number;
  readonly permitted: readonly Name[];
  readonly excluded: readonly Name[];
}

/** As in `Terms.extensions`. */
export const oids = {
  subjectKeyId: "551d0e",
  keyUsage: "551d0f",
  alternativeNames: "551d11",
  basicConstraints: "551d13",
  nameConstraints: "551d1e",
  authorityKeyId: "551d23",
  extendedKeyUsage: "551d25",
} as const;
/** Clients also understand CRL distribution points, the four extensions about policies, and Netscape's type. */
const understood = [...Object.values(oids), "551d1f", "551d20", "551d21", "551d24", "551d36", "6086480186f8420101"];
/** RSA with MD5, RSA with SHA-1, ECDSA with SHA-1. */
const weakSignatures = ["2a864886f70d010104", "2a864886f70d010105", "2a8648ce3d0401"];
const tags = { boolean: 0x01, integer: 0x02, sequence: 0x30, extensions: 0xa3, permitted: 0xa0, excluded: 0xa1 };
const nameTags = { dns: 0x82, ip: 0x87, directory: 0xa4 };

interface Element {
  readonly tag: number;
  readonly body: Buffer;
}

export function termsOf({ raw }: X509Certificate): Terms {
  const [signed, algorithm] = inside(elementsOf(raw)[0]);
  const fields = inside(signed);
  const extensions = inside(inside(tagged(fields, tags.extensions))[0]).map((extension) => {
    const parts = inside(extension);
    return { oid: hexOf(parts[0]), isCritical: isTrue(parts), value: inside(parts.at(-1))[0] };
  });
  const valueOf = (oid: string): Element | undefined => extensions.find((one) => one.oid === oid)?.value;
  const basic = inside(valueOf(oids.basicConstraints));
  const pathLength = tagged(basic, tags.integer);
  const subtrees = (tag: number): Name[] =>
    inside(tagged(inside(valueOf(oids.nameConstraints)), tag)).flatMap((subtree) => namesOf(inside(subtree)[0]));
  return {
    // The subject is the fourth sequence, after the algorithm, the issuer and the dates.
    subject: directoryOf(fields.filter(({ tag }) => tag === tags.sequence)[3]),
    alternativeNames: inside(valueOf(oids.alternativeNames)).flatMap(namesOf),
    extensions: extensions.map(({ oid }) => oid),
    hasUnknownCritical: extensions.some(({ oid, isCritical }) => isCritical && !understood.includes(oid)),
    hasWeakSignature: weakSignatures.includes(hexOf(inside(algorithm)[0])),
    isCa: isTrue(basic),
    pathLength: pathLength === undefined ? Infinity : numberOf(pathLength.body),
    usage: valueOf(oids.keyUsage)?.body[1] ?? 0xff,
    permitted: subtrees(tags.permitted),
    excluded: subtrees(tags.excluded),
  };
}

/** Returns nothing for the forms of names that do not identify a server. */
function namesOf(element: Element | undefined): Name[] {
  if (element?.tag === nameTags.dns) return [{ form: "dns", host: element.body.toString("latin1").toLowerCase() }];
  if (element?.tag === nameTags.ip) return [{ form: "ip", bytes: element.body }];
  return element?.tag === nameTags.directory ? [directoryOf(inside(element)[0])] : [];
}

/** Normalizes the parts, so that they compare equal whatever their case, their blanks and their string type. */
function directoryOf(name: Element | undefined): Name {
  const textOf = ([type, value]: Element[]): string =>
    `${hexOf(type)}=${value?.body.toString().replaceAll("\0", "").toLowerCase().replace(/\s+/gu, " ").trim()}`;
  return { form: "directory", parts: inside(name).map((part) => inside(part).map(inside).map(textOf).join("+")) };
}

function isTrue(elements: readonly Element[]): boolean {
  return (tagged(elements, tags.boolean)?.body[0] ?? 0) !== 0;
}

function tagged(elements: readonly Element[], tag: number): Element | undefined {
  return elements.find((element) => element.tag === tag);
}

function hexOf(element: Element | undefined): string {
  return element?.body.toString("hex") ?? "";
}

function numberOf(bytes: Buffer): number {
  return bytes.reduce((sum, byte) => sum * 256 + byte, 0);
}

function inside(element: Element | undefined): Element[] {
  return element === undefined ? [] : elementsOf(element.body);
}

function elementsOf(der: Buffer): Element[] {
  const elements: Element[] = [];
  for (let at = 0; at + 2 <= der.length;) {
    const tag = der.readUInt8(at);
    const size = der.readUInt8(at + 1);
    const start = at + 2 + (size < 0x80 ? 0 : size - 0x80);
    at = start + (size < 0x80 ? size : numberOf(der.subarray(at + 2, start)));
    elements.push({ tag, body: der.subarray(start, at) });
  }
  return elements;
}
