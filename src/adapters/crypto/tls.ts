/**
 * The four TLS files of a server: the key and certificate of its certificate authority (CA), and its own key and
 * certificate. Missing files are made at the first boot, and the certificate is issued again when the server's names
 * have changed or its end is near. The keys are kept then, so that the pins of peers and agents stay valid (SY-8). An
 * operator may install files of their own; `mayReplace` says which certificates are left alone.
 *
 * The files are written in the order CA key, CA certificate, key, certificate, so that the next boot can continue after
 * a crash at any point.
 */
import { X509Certificate, createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import { isIP } from "node:net";
import { dirname } from "node:path";
import { createSecureContext } from "node:tls";
import { profileLimits } from "../../core/roster/profile.ts";
import { loadText, makeFolder, openFileMode, saveFile, secretFileMode, secretFolderMode } from "../os/files.ts";
import { oids, termsOf } from "./certificate-terms.ts";
import {
  allows,
  certificatesIn,
  chainOf,
  forbidderOf,
  hostInSubject,
  isAmong,
  isRoot,
  isValidAt,
  subjectOf,
  validityOf,
  weaknessOf,
  type Chain,
} from "./chain.ts";
import { pinOf, pinOfKey } from "./pin.ts";
import { Refused } from "../os/refused.ts";
import { requireSecretMode } from "../os/secrets.ts";
import { createTlsKey, keyPem, pemLimitBytes, signingAlgorithmOf, tidyPem } from "./tls-key.ts";
import { quoted } from "../../core/kernel/text.ts";
import { formAdvice, orderAdvice } from "./pem-lint.ts";
import { dateToRenew, isAtLimit, type Validity } from "../checks/certificate-dates.ts";

/** The extensions of every certificate that `issueLeaf` makes, in its order. */
const ownExtensions = [
  oids.basicConstraints,
  oids.keyUsage,
  oids.extendedKeyUsage,
  oids.alternativeNames,
  oids.subjectKeyId,
  oids.authorityKeyId,
];
const loopbackNames = ["localhost", "127.0.0.1", "::1"];

/** Absolute paths. */
export interface TlsPaths {
  readonly certFile: string;
  readonly keyFile: string;
  readonly caFile: string;
  readonly caKeyFile: string;
}

/** Certificates and keys of a server. Pins are SHA-256 of SPKI in hex; `notes` are sentences to log. */
export interface TlsMaterial {
  readonly certPem: string;
  readonly keyPem: string;
  readonly caPem: string;
  readonly pin: string;
  readonly caPin: string;
  /** The further names that were asked for; the certificate lacks those that a CA forbids. */
  readonly sans?: readonly string[];
  readonly notes: readonly string[];
}

/** The names for the certificate, and the current time. */
export interface TlsOptions {
  readonly hostname: string;
  /** More host names and addresses, from `tls_sans`. */
  readonly sans: readonly string[];
  readonly nowMs: number;
}

/**
 * Loads the TLS files, making or re-issuing what is needed. Throws `Refused`: TLS_CORRUPT, TLS_INCOMPLETE,
 * TLS_CA_TOO_LARGE, TLS_MISMATCH, TLS_NAME_INVALID, SECRET_MODE, and the codes of storage.
 */
export async function openTls(paths: TlsPaths, options: TlsOptions): Promise<TlsMaterial> {
  const wanted = wantedNames(options);
  const notes: string[] = [];
  for (const path of [paths.certFile, paths.keyFile, paths.caFile, paths.caKeyFile])
    makeFolder(dirname(path), secretFolderMode);
  for (const path of [paths.keyFile, paths.caKeyFile]) requireSecretMode(path);
  const ca = await openCa(paths, options, notes);
  // One name outside of the constraints of any CA would make the whole certificate invalid.
  const isLeftOut = (name: string): boolean =>
    (isImplied(name) && isConstrained(ca.certificate)) || forbidderOf(name, ca.chain) !== undefined;
  const names = wanted.filter((name, at) => at === 0 || !isLeftOut(name));
  const key = openLeafKey(paths);
  const existing = loadCertificate(paths, "certFile");
  let certPem = loadText(paths.certFile, pemLimitBytes) ?? "";
  const why = existing === undefined ? "there was none" : await reasonToIssue(certPem, ca, names, options.nowMs, notes);
  if (why !== undefined) {
    if (ca.key === undefined) throw cannotIssue(paths, why);
    const { issueLeaf } = await import("./certificate.ts");
    const { nowMs } = options;
    certPem = await issueLeaf({ names, key, caPem: ca.pem, caKey: ca.key, within: limitsOf(ca, nowMs), nowMs });
    // Clients know only the root, so the intermediates are sent with the certificate.
    if (!isRoot(ca.certificate)) certPem += tidyPem(certificatesIn(ca.pem).join("\n"));
    saveFile(paths.certFile, Buffer.from(certPem), openFileMode);
    notes.push(`a server certificate was issued, because ${why}`);
  }
  requirePair(paths, certPem, key);
  const { sans } = options;
  return { certPem, keyPem: keyPem(key), caPem: ca.pem, pin: pinOf(certPem), caPin: pinOf(ca.pem), sans, notes };
}

/**
 * Whether a server adds such a name by itself (loopback, a short name), so that it can be left out without a warning.
 */
export function isImplied(name: string): boolean {
  return loopbackNames.includes(name) || !/[.:]/u.test(name);
}

function isConstrained(ca: X509Certificate): boolean {
  return termsOf(ca).extensions.includes(oids.nameConstraints);
}

/**
 * The period that a new certificate must lie in. A CA further up that is not valid now sets no limit, because clients
 * may well have a renewed copy of it.
 */
function limitsOf({ chain }: Authority, nowMs: number): Validity {
  const [issuer, ...above] = chain;
  return validityOf(isValidAt(issuer, nowMs) ? [issuer, ...above.filter((ca) => isValidAt(ca, nowMs))] : [issuer]);
}

/** Both certificates as they are on disk; undefined while one is missing. Changes nothing; throws as `openTls`. */
export function inspectTls(paths: TlsPaths): Pick<TlsMaterial, "certPem" | "caPem"> | undefined {
  const ca = loadCertificate(paths, "caFile");
  const caKey = loadKey(paths, "caKeyFile");
  if (ca !== undefined && caKey !== undefined && !ca.checkPrivateKey(caKey)) throw caMismatch(paths);
  if (loadCertificate(paths, "certFile") === undefined) return undefined;
  const certPem = loadText(paths.certFile, pemLimitBytes) ?? "";
  const key = loadKey(paths, "keyFile");
  if (key === undefined) throw keyMissing(paths);
  requirePair(paths, certPem, key);
  return ca && { certPem, caPem: loadText(paths.caFile, pemLimitBytes) ?? "" };
}

function requirePair(paths: TlsPaths, certPem: string, key: KeyObject): void {
  const next = `put a matching pair there, or rm ${quoted(paths.certFile)} to have one issued for this key`;
  if (pinOf(certPem) !== pinOfKey(createPublicKey(key))) throw mismatch(paths.certFile, paths.keyFile, next);
  // The check above reads only the first certificate of a chain; a listening server needs all.
  parsed(paths, "certFile", () => {
    try {
      createSecureContext({ cert: certPem, key: keyPem(key) });
    } catch (caught) {
      throw tooWeak(paths, certPem) ?? caught;
    }
  });
}

/** OpenSSL refuses to serve the weakest chains, although their files are intact. */
function tooWeak({ certFile, caFile }: TlsPaths, certPem: string): Refused | undefined {
  const weak = certificatesIn(certPem).find((one) => weaknessOf(one) !== undefined);
  if (weak === undefined) return undefined;
  const message = `The certificate ${subjectOf(weak)} ${weaknessOf(weak)}, which is too weak for TLS.`;
  const next = `put a stronger one in its place there, and in ${quoted(caFile)} if that has it too`;
  return new Refused({ code: "TLS_CORRUPT", message, value: certFile, next });
}

/** Whether the server could make its certificate again. Throws `Refused` TLS_CORRUPT. */
export function isIssuedHere(paths: TlsPaths): boolean {
  const leaf = loadCertificate(paths, "certFile");
  const ca = loadCertificate(paths, "caFile");
  const key = loadKey(paths, "caKeyFile");
  if (ca === undefined || key === undefined || signingAlgorithmOf(key) === undefined) return false;
  return leaf?.verify(ca.publicKey) ?? true;
}

interface Authority {
  readonly pem: string;
  readonly certificate: X509Certificate;
  /** Undefined when the operator keeps the CA's key elsewhere. */
  readonly key: KeyObject | undefined;
  /** This CA and the CAs above it, as far as its file has them. */
  readonly chain: Chain;
}

async function openCa(paths: TlsPaths, options: TlsOptions, notes: string[]): Promise<Authority> {
  const existing = loadCertificate(paths, "caFile");
  let key = loadKey(paths, "caKeyFile");
  if (existing !== undefined) {
    const pem = loadText(paths.caFile, pemLimitBytes) ?? "";
    if (existing.raw.length > profileLimits.caCertificateBytes) throw caTooLarge(paths.caFile, existing.raw.length);
    if (key !== undefined && !existing.checkPrivateKey(key)) throw caMismatch(paths);
    if (key !== undefined && signingAlgorithmOf(key) === undefined) {
      notes.push(
        "the CA's key is none of RSA, P-256, P-384, P-521 and Ed25519, so certificates cannot be issued with it here",
      );
      key = undefined;
    }
    const name = ownCaName(existing);
    const why = timeFault(existing, options.nowMs);
    if (key !== undefined && name !== undefined && why !== undefined) {
      notes.push(`the certificate authority was renewed under the same key, because ${why}`);
      return saveCa(paths, name, key, options.nowMs);
    }
    return { pem, certificate: existing, key, chain: chainOf(pem, options.nowMs) };
  }
  if (key === undefined && loadCertificate(paths, "certFile") !== undefined) {
    const message = "There is a server certificate, but the CA it was issued by is missing.";
    const next =
      "put the CA certificate there, or remove the server certificate to have both made anew (needs a new license)";
    throw new Refused({ code: "TLS_INCOMPLETE", message, value: paths.caFile, next });
  }
  if (key === undefined) {
    key = createTlsKey();
    saveFile(paths.caKeyFile, Buffer.from(keyPem(key)), secretFileMode);
  }
  const pin = pinOfKey(createPublicKey(key));
  notes.push("a certificate authority was made");
  return saveCa(paths, `vigo CA ${options.hostname.slice(0, 40)} ${pin.slice(0, 8)}`, key, options.nowMs);
}

async function saveCa(paths: TlsPaths, name: string, key: KeyObject, nowMs: number): Promise<Authority> {
  const { issueCa } = await import("./certificate.ts");
  const pem = await issueCa(name, key, nowMs);
  saveFile(paths.caFile, Buffer.from(pem), openFileMode);
  return { pem, certificate: new X509Certificate(pem), key, chain: chainOf(pem, nowMs) };
}

/** The name of a CA that a server made for itself; undefined for an operator's. */
function ownCaName({ subject, issuer }: X509Certificate): string | undefined {
  return subject === issuer ? /^CN=(vigo CA \S+ [0-9a-f]{8})$/u.exec(subject)?.[1] : undefined;
}

function openLeafKey(paths: TlsPaths): KeyObject {
  const existing = loadKey(paths, "keyFile");
  if (existing !== undefined) return existing;
  if (loadCertificate(paths, "certFile") !== undefined) throw keyMissing(paths);
  const key = createTlsKey();
  saveFile(paths.keyFile, Buffer.from(keyPem(key)), secretFileMode);
  return key;
}

/** Why the certificate must be re-issued, or undefined. One that is not from our CA only gets a note. */
async function reasonToIssue(
  certPem: string,
  ca: Authority,
  names: readonly string[],
  nowMs: number,
  notes: string[],
): Promise<string | undefined> {
  const existing = new X509Certificate(certPem);
  const why = hasNames(existing, names)
    ? curableTimeFault(existing, ca, nowMs)
    : `its names are not ${names.join(", ")}`;
  if (mayReplace(existing, ca, names, nowMs))
    return why ?? curableChainFault(certPem, ca) ?? (await issuerFault(existing, ca));
  if (why !== undefined) notes.push(`the server certificate was not issued here and is left alone, although ${why}`);
  return undefined;
}

/**
 * Whether this server may replace the certificate, which an operator may have installed. It never replaces one that its
 * CA did not sign, or if it lacks the CA's key. A P-256 CA is the kind that servers make for themselves, so every
 * certificate under one may be replaced. Any other CA is an operator's and also signs elsewhere. Under it, a
 * certificate is replaced only if it looks issued here (by its loopback names, or under name constraints by its
 * extensions), or if it needs renewal and the new one would have all its names.
 */
function mayReplace(
  existing: X509Certificate,
  { key, certificate, chain }: Authority,
  names: readonly string[],
  nowMs: number,
): boolean {
  if (key === undefined || !existing.verify(certificate.publicKey)) return false;
  if (signingAlgorithmOf(key)?.namedCurve === "P-256") return true;
  const hasLoopback = existing.checkHost("localhost") !== undefined && existing.checkIP("::1") !== undefined;
  const isAsIssued = chain.some(isConstrained) && termsOf(existing).extensions.join() === ownExtensions.join();
  if ((hasLoopback || isAsIssued) && /^CN=[^\n]+$/u.test(existing.subject)) return true;
  return timeFault(existing, nowMs) !== undefined && countNames(existing, names).others === 0;
}

async function issuerFault(existing: X509Certificate, { certificate: ca }: Authority): Promise<string | undefined> {
  const isExact =
    ownCaName(ca) !== undefined || (await import("./certificate.ts")).namesIssuerExactly(existing.raw, ca.raw);
  // `checkIssued` also fails when the issuer is not marked as a CA, which a new certificate would not cure.
  return isExact && (existing.checkIssued(ca) || !ca.ca) ? undefined : "not all clients would find its CA by it";
}

/** The certificate's file contains copies of the CAs, which become outdated when an operator renews or adds a CA. */
function curableChainFault(certPem: string, { pem, certificate, chain }: Authority): string | undefined {
  const sent = certificatesIn(certPem).slice(1);
  const installed = certificatesIn(pem);
  const isMissing = (ca: X509Certificate): boolean => !isRoot(ca) && !isAmong(ca, sent);
  const isReplaced = (ca: X509Certificate): boolean =>
    !isAmong(ca, installed) && chain.some(({ subject }) => subject === ca.subject);
  if (chain.some(isMissing) || (!isRoot(certificate) && sent.some(isReplaced)))
    return "the CAs that are sent with it have changed";
  const host = hostInSubject(new X509Certificate(certPem));
  const isAllowed = host === undefined || chain.every((ca) => allows(ca, { form: "dns", host }));
  return isAllowed ? undefined : "clients would take its subject for a host name that its CA does not allow";
}

function curableTimeFault(existing: X509Certificate, ca: Authority, nowMs: number): string | undefined {
  return isAtLimit(validityOf([existing]), limitsOf(ca, nowMs), nowMs) ? undefined : timeFault(existing, nowMs);
}

/** Why the dates of a certificate call for another one; undefined when they do not. */
export function timeFault(certificate: X509Certificate, nowMs: number): string | undefined {
  const date = dateToRenew(validityOf([certificate]), nowMs);
  if (date === null) return undefined;
  return date === "end" ? `it expires on ${certificate.validTo}` : `it is not valid until ${certificate.validFrom}`;
}

function hasNames(existing: X509Certificate, names: readonly string[]): boolean {
  const { wanted, others } = countNames(existing, names);
  return wanted === names.length && others === 0;
}

function countNames(existing: X509Certificate, names: readonly string[]): { wanted: number; others: number } {
  const entries = (existing.subjectAltName ?? "").split(", ").filter((entry) => entry !== "");
  const hosts = new Set(entries.filter((entry) => entry.startsWith("DNS:")).map((entry) => entry.slice(4)));
  const found = names.filter((name) => (isIP(name) === 0 ? hosts.has(name) : existing.checkIP(name) !== undefined));
  return { wanted: found.length, others: entries.length - found.length };
}

function wantedNames(options: TlsOptions): string[] {
  const names = [options.hostname, ...options.sans, ...loopbackNames].map((name) => name.toLowerCase());
  for (const name of names) {
    if (isIP(name) !== 0 || /^(\*\.)?[a-z0-9_]([a-z0-9_.-]*[a-z0-9_])?$/.test(name)) continue;
    const message = "A certificate takes host names, wildcards like *.example.com, and addresses.";
    throw new Refused({ code: "TLS_NAME_INVALID", message, value: name, next: "correct tls_sans in server.yaml" });
  }
  return [...new Set(names)];
}

function loadCertificate(paths: TlsPaths, file: "certFile" | "caFile"): X509Certificate | undefined {
  const pem = loadText(paths[file], pemLimitBytes);
  return pem === undefined ? undefined : parsed(paths, file, () => new X509Certificate(pem));
}

function loadKey(paths: TlsPaths, file: "keyFile" | "caKeyFile"): KeyObject | undefined {
  const pem = loadText(paths[file], pemLimitBytes);
  return pem === undefined ? undefined : parsed(paths, file, () => createPrivateKey(pem));
}

function parsed<T>(paths: TlsPaths, file: keyof TlsPaths, parse: () => T): T {
  try {
    return parse();
  } catch (caught) {
    if (caught instanceof Refused) throw caught;
    const message = "The file does not hold the expected certificate or key in PEM form.";
    // The advice removes as little as possible: the license is bound to the CA's key, and pins to the server's key.
    const cure = {
      certFile: "alone: another one is issued, and pin and license stay valid",
      keyFile: `and ${quoted(paths.certFile)}: both are made anew; the pin changes, the license stays valid`,
      caFile: "alone: it is made anew from its key, and pin and license stay valid",
      caKeyFile: "alone: pin and license stay valid, but the certificate is no longer renewed",
    }[file];
    const next = `restore it from a backup, or remove ${quoted(paths[file])} ${cure}`;
    throw new Refused({ code: "TLS_CORRUPT", message, value: paths[file], next, ...formAdvice(paths[file]) }, caught);
  }
}

function keyMissing({ keyFile }: TlsPaths): Refused {
  const message = "There is a server certificate, but its key is missing.";
  const next = "put the key there, or remove the certificate to have both made anew";
  return new Refused({ code: "TLS_INCOMPLETE", message, value: keyFile, next });
}

function caMismatch({ caFile, caKeyFile }: TlsPaths): Refused {
  return mismatch(
    caFile,
    caKeyFile,
    "put a matching certificate and key there; the license is bound to the CA that it was issued for",
  );
}

/** Every peer gets the CA's certificate in this bolt's PROFILE, and refuses a larger one. */
function caTooLarge(path: string, bytes: number): Refused {
  const most = profileLimits.caCertificateBytes;
  const message = `The CA's certificate has ${bytes} bytes; at most ${most} can be sent to peers.`;
  const next = "install a CA certificate with fewer names and extensions";
  return new Refused({ code: "TLS_CA_TOO_LARGE", message, value: path, next });
}

function mismatch(certificatePath: string, keyPath: string, next: string): Refused {
  const message = "The certificate and the key do not belong together.";
  return new Refused({
    code: "TLS_MISMATCH",
    message,
    value: `${certificatePath} ${keyPath}`,
    next,
    ...orderAdvice(certificatePath, keyPath),
  });
}

function cannotIssue(paths: TlsPaths, why: string): Refused {
  const message = `A server certificate is needed, because ${why}, but there is no CA key here to issue it with.`;
  const next = "put a certificate there, or the CA's key beside its certificate";
  return new Refused({ code: "TLS_INCOMPLETE", message, value: paths.certFile, next });
}
