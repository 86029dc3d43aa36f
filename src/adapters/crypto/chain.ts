/**
 * Builds the chain from a certificate up to its root, and finds the faults for which clients would refuse it (RFC 5280,
 * 6.1), as far as the files of a server show them: a root that only clients have cannot be judged. Nothing here touches
 * the disk.
 */
import { X509Certificate } from "node:crypto";
import { isIP } from "node:net";
import { termsOf, type Name } from "./certificate-terms.ts";
import type { Validity } from "../checks/certificate-dates.ts";
import { addressBytes } from "../input/address-bytes.ts";

/** A certificate, then its issuer, and so on. */
export type Chain = readonly [X509Certificate, ...X509Certificate[]];

/** Unix time in ms. */
export interface ChainFault {
  readonly certificate: X509Certificate;
  /** The rest of a sentence whose subject is the certificate, such as "is not marked as a CA". */
  readonly says: string;
}

const certificateBlock = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/gu;
const serverAuth = "1.3.6.1.5.5.7.3.1";
/** Bits of the key usage: keyCertSign; and digitalSignature, keyEncipherment or keyAgreement. */
const signsCertificates = 0x04;
const servesTls = 0xa8;
const rsaBitsMin = 2_048;

/** The certificates in their order. A damaged one is skipped, as it vouches for nothing. */
export function certificatesIn(pem: string): X509Certificate[] {
  return (pem.match(certificateBlock) ?? []).flatMap((block) => {
    try {
      return [new X509Certificate(block)];
    } catch {
      return [];
    }
  });
}

/**
 * The chain that begins with the first certificate of `pem`. Clients take intermediates as they are sent and have a
 * root of their own, so an intermediate of `pem` is preferred to a copy in `otherPem`. Otherwise, of two copies of a
 * CA, a valid one is preferred, and then the one that ends later.
 */
export function chainOf(pem: string, nowMs: number, otherPem = ""): Chain {
  const sent = certificatesIn(pem);
  const all = [...sent, ...certificatesIn(otherPem)];
  // Best first: a valid root, an intermediate of `pem`, one of `otherPem`, and last a root that is not valid.
  const rankOf = (ca: X509Certificate): number => {
    const isValid = isValidAt(ca, nowMs);
    if (isRoot(ca)) return isValid ? 5 : 0;
    return (sent.includes(ca) ? 3 : 1) + Number(isValid);
  };
  const above = (chain: Chain, last: X509Certificate): Chain => {
    const issuers = isRoot(last) ? [] : all.filter((one) => !isAmong(one, chain) && hasSigned(one, last));
    const [best] = issuers.sort((a, b) => rankOf(b) - rankOf(a) || b.validToDate.getTime() - a.validToDate.getTime());
    return best === undefined ? chain : above([...chain, best], best);
  };
  const first = new X509Certificate(pem);
  return above([first], first);
}

/** `checkIssued` alone would not do: it denies an issuer that may not sign, and so would hide that very fault. */
function hasSigned(issuer: X509Certificate, certificate: X509Certificate): boolean {
  const isNamed = issuer.subject === certificate.issuer || certificate.checkIssued(issuer);
  return isNamed && certificate.verify(issuer.publicKey);
}

export function isRoot(certificate: X509Certificate): boolean {
  return hasSigned(certificate, certificate);
}

export function isAmong({ raw }: X509Certificate, others: readonly X509Certificate[]): boolean {
  return others.some((other) => other.raw.equals(raw));
}

/** The time in which all of them are valid. */
export function validityOf(certificates: readonly X509Certificate[]): Validity {
  return {
    beginsMs: Math.max(...certificates.map((one) => one.validFromDate.getTime())),
    endsMs: Math.min(...certificates.map((one) => one.validToDate.getTime())),
  };
}

export function isValidAt(certificate: X509Certificate, nowMs: number): boolean {
  const { beginsMs, endsMs } = validityOf([certificate]);
  return beginsMs <= nowMs && nowMs < endsMs;
}

/** The CA whose name constraints rule this host name or address out, if there is one. */
export function forbidderOf(host: string, cas: readonly X509Certificate[]): X509Certificate | undefined {
  return cas.find((ca) => !allows(ca, nameOfHost(host)));
}

/** The first reason, other than dates, for which clients refuse the chain of a server. */
export function chainFault(chain: Chain): ChainFault | undefined {
  for (const [at, certificate] of chain.entries()) {
    const says = (at === 0 ? serverFault(certificate) : caFault(certificate, chain.slice(0, at))) ?? flaw(certificate);
    if (says !== undefined) return { certificate, says };
  }
  return undefined;
}

function serverFault(certificate: X509Certificate): string | undefined {
  return (termsOf(certificate).usage & servesTls) === 0 ? "has a key usage that does not allow TLS" : undefined;
}

function caFault(ca: X509Certificate, below: readonly X509Certificate[]): string | undefined {
  const { isCa, extensions, usage, pathLength } = termsOf(ca);
  // A root of X.509 version 1 has no extensions, so it cannot be marked as a CA.
  if (!isCa && (extensions.length > 0 || !isRoot(ca))) return "is not marked as a CA (basicConstraints)";
  if ((usage & signsCertificates) === 0) return "may not sign certificates (keyUsage)";
  // A certificate that a CA has issued to itself, for a new key, does not count toward the path length.
  const counted = below.filter(({ subject, issuer }, at) => at === 0 || subject !== issuer);
  if (counted.length - 1 > pathLength) return `allows ${pathLength} CAs below it (pathlen), not ${counted.length - 1}`;
  const forbidden = counted.flatMap((one, at) => namesIn(one, at === 0)).find(({ name }) => !allows(ca, name));
  return forbidden && `does not allow ${forbidden.text} (nameConstraints)`;
}

function flaw(certificate: X509Certificate): string | undefined {
  // Node's `keyUsage` is the extended key usage, and is undefined when the certificate has none.
  const purposes = certificate.keyUsage as readonly string[] | undefined;
  if (purposes?.includes(serverAuth) === false) return "is not for TLS servers (extendedKeyUsage)";
  if (termsOf(certificate).hasUnknownCritical) return "has a critical extension that clients do not know";
  return weaknessOf(certificate);
}

/** Worded as `ChainFault.says` is. The signature of a root is not judged, because nobody relies on it. */
export function weaknessOf(certificate: X509Certificate): string | undefined {
  if (termsOf(certificate).hasWeakSignature && !isRoot(certificate)) return "is signed with SHA-1 or MD5";
  const bits = certificate.publicKey.asymmetricKeyDetails?.modulusLength ?? rsaBitsMin;
  return bits < rsaBitsMin ? `has a key of only ${bits} bits` : undefined;
}

/** All names of a certificate that constraints apply to, each with a text for messages. */
function namesIn(certificate: X509Certificate, isServer: boolean): { readonly name: Name; readonly text: string }[] {
  const { subject, alternativeNames } = termsOf(certificate);
  const host = isServer ? hostInSubject(certificate) : undefined;
  const names: Name[] = host === undefined ? [...alternativeNames] : [...alternativeNames, { form: "dns", host }];
  const named = names.map((name) => ({ name, text: `the name ${textOf(name)}` }));
  const hasSubject = subject.form === "directory" && subject.parts.length > 0;
  return hasSubject ? [...named, { name: subject, text: `the subject ${subjectOf(certificate)}` }] : named;
}

/** When a certificate lists no host names, OpenSSL treats a common name with a dot as one, even an address. */
export function hostInSubject(certificate: X509Certificate): string | undefined {
  if (termsOf(certificate).alternativeNames.some(({ form }) => form === "dns")) return undefined;
  return /^CN=([\w-]+(?:\.[\w-]+)+)$/mu.exec(certificate.subject)?.[1]?.toLowerCase();
}

/** On one line; Node has escaped the control characters in it. */
export function subjectOf(certificate: X509Certificate): string {
  return (certificate.subject as string | undefined)?.replaceAll("\n", ", ") ?? "";
}

/** Constraints bind only names of their own form. */
export function allows(ca: X509Certificate, name: Name): boolean {
  const { permitted, excluded } = termsOf(ca);
  const ofForm = permitted.filter(({ form }) => form === name.form);
  const holds = (subtree: Name): boolean => isWithin(name, subtree);
  return !excluded.some(holds) && (ofForm.length === 0 || ofForm.some(holds));
}

function isWithin(name: Name, subtree: Name): boolean {
  if (name.form === "dns" && subtree.form === "dns") {
    const { host } = subtree;
    return host === "" || name.host === host || name.host.endsWith(host.startsWith(".") ? host : `.${host}`);
  }
  if (name.form === "ip" && subtree.form === "ip") {
    const size = name.bytes.length;
    const range = subtree.bytes;
    const fits = (byte: number, at: number): boolean =>
      ((byte ^ range.readUInt8(at)) & range.readUInt8(size + at)) === 0;
    return range.length === 2 * size && name.bytes.every(fits);
  }
  if (name.form !== "directory" || subtree.form !== "directory") return false;
  return subtree.parts.every((part, at) => part === name.parts[at]);
}

function nameOfHost(host: string): Name {
  return isIP(host) === 0 ? { form: "dns", host: host.toLowerCase() } : { form: "ip", bytes: addressBytes(host) };
}

function textOf(name: Name): string {
  if (name.form === "dns") return name.host.replace(/[^!-~]/gu, "?");
  if (name.form === "directory") return "of a directory";
  return name.bytes.length === 4 ? name.bytes.join(".") : name.bytes.toString("hex").replace(/(.{4})(?!$)/gu, "$1:");
}
