/**
 * The health checks of TLS: the server's certificate along its whole chain, and whether the server could start with the
 * files on disk.
 */
import { X509Certificate } from "node:crypto";
import { wallText } from "../../core/kernel/time.ts";
import { Refused } from "../os/refused.ts";
import { failedBy, ok, reloadCommand, type Finding } from "../status/finding.ts";
import {
  certificatesIn,
  chainFault,
  chainOf,
  forbidderOf,
  isAmong,
  isRoot,
  subjectOf,
  validityOf,
  type Chain,
} from "./chain.ts";
import { pinOf } from "./pin.ts";
import { dateProblem, harm } from "../checks/certificate-dates.ts";
import { inspectTls, isImplied, type TlsMaterial, type TlsPaths } from "./tls.ts";

export type Certificates = Pick<TlsMaterial, "certPem" | "caPem" | "sans">;

type Problem = Pick<Finding, "result" | "title" | "says" | "next">;

export function endOf(pem: string): number {
  return new X509Certificate(pem).validToDate.getTime();
}

/** When the server's certificate ends, and when the first CA ends, of those above it or in tls/ca. Unix time in ms. */
export function certificateEnds({ certPem, caPem }: Certificates, nowMs: number): { server: number; ca: number } {
  const cas = [...chainOf(certPem, nowMs, caPem).slice(1), ...chainOf(caPem, nowMs)];
  return { server: endOf(certPem), ca: validityOf(cas).endsMs };
}

/**
 * `inUse` is what the running server uses. It is null while the server does not run, and then `sans` are the further
 * names that it would ask for. The result is empty when there is no certificate at all.
 */
export function tlsFindings(
  paths: TlsPaths,
  inUse: Certificates | null,
  nowMs: number,
  sans: readonly string[] = [],
): Finding[] {
  let onDisk: Certificates | undefined;
  try {
    onDisk = inspectTls(paths);
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    const ca = inUse === null ? [] : caFindings(paths, inUse, nowMs);
    return [failedBy("certificate", caught.refusal, "The server could not restart with these TLS files"), ...ca];
  }
  const used = inUse ?? (onDisk && { ...onDisk, sans });
  if (used === undefined) return [];
  const isChanged = onDisk?.certPem !== used.certPem || onDisk.caPem !== used.caPem;
  return [certificateFinding(paths, used, isChanged, nowMs), ...caFindings(paths, used, nowMs)];
}

/** The worst problem of the server's certificate. `isChanged`: the files on disk differ from those in use. */
function certificateFinding(paths: TlsPaths, used: Certificates, isChanged: boolean, nowMs: number): Finding {
  const check = "certificate";
  const chain = chainOf(used.certPem, nowMs, used.caPem);
  const dated = dateProblem("The certificate", validityOf([chain[0]]), nowMs);
  const ends = certificateEnds(used, nowMs);
  const isEndOfCa = chain.slice(1).some(({ validTo }) => validTo === chain[0].validTo);
  const cure = isEndOfCa ? "renew the CA" : `replace ${paths.certFile}, or remove it to have one issued`;
  const problem = worstOf([
    dated && { ...dated, next: cure },
    refusal(paths, used, chain),
    omission(paths, used, chain),
  ]);
  if (isChanged) {
    const subject = problem?.says === dated?.says ? "the one in use" : "as for the one in use,";
    const old = problem === undefined ? "" : `; ${subject} ${problem.says}`;
    const says = `the TLS files were changed on disk but are not in use${old}`;
    const title = "Changed TLS files are not in use";
    return { check, result: problem?.result ?? "warning", title, says, next: reloadCommand };
  }
  if (problem !== undefined) return { check, ...problem, next: `${problem.next}; then ${reloadCommand}` };
  return ok(check, `expires at ${wallText(ends.server)}, the CA at ${wallText(ends.ca)}; pin ${pinOf(used.certPem)}`);
}

/** A fault in the chain, other than its dates, for which clients refuse the certificate. */
function refusal({ certFile, caFile }: TlsPaths, { caPem }: Certificates, chain: Chain): Problem | null {
  const fault = chainFault(chain);
  if (fault === undefined) return null;
  const { certificate } = fault;
  const who = certificate === chain[0] ? "it" : `the CA ${subjectOf(certificate)}`;
  const file = isAmong(certificate, certificatesIn(caPem)) ? caFile : certFile;
  const replace = `put certificates without that fault into ${file}`;
  const next = fault.says.startsWith("does not allow the name")
    ? `set server.hostname to a name that the CA allows, or ${replace}`
    : replace;
  return { result: "failed", title: "Clients refuse the certificate", says: `${who} ${fault.says}; ${harm}`, next };
}

/** Finds a gap that only some clients notice: a name that they ask for, or an intermediate that they do not have. */
function omission({ certFile }: TlsPaths, { certPem, sans = [] }: Certificates, [, ...cas]: Chain): Problem | null {
  for (const name of sans) {
    const forbidder = isImplied(name) ? undefined : forbidderOf(name, cas);
    if (forbidder === undefined) continue;
    const says = `it lacks ${name}, which the CA ${subjectOf(forbidder)} does not allow (nameConstraints)`;
    const next = "take the name out of server.yaml, or have the CA allow it";
    return { result: "warning", title: "The certificate lacks a name", says, next };
  }
  const unsent = cas.find((ca) => !isRoot(ca) && !isAmong(ca, certificatesIn(certPem)));
  if (unsent === undefined) return null;
  const says = `the CA ${subjectOf(unsent)} is not sent with it, so clients that know only the root refuse it`;
  const next = `add that CA's certificate to the end of ${certFile}`;
  return { result: "warning", title: "The certificate lacks an intermediate", says, next };
}

/**
 * At most one finding, for the CA with the worst dates. A CA in tls/ca that is not above the server's certificate only
 * causes a warning, because clients never see it.
 */
function caFindings({ caFile, certFile }: TlsPaths, { certPem, caPem }: Certificates, nowMs: number): Finding[] {
  const [, ...above] = chainOf(certPem, nowMs, caPem);
  const own = chainOf(caPem, nowMs);
  const cas = [...above, ...own].sort((a, b) => validityOf([a]).endsMs - validityOf([b]).endsMs);
  const problems = cas.map((ca): Problem | null => {
    const dated = dateProblem("The CA", validityOf([ca]), nowMs);
    if (dated === null) return null;
    const result = isAmong(ca, above) || isAmong(ca, [new X509Certificate(certPem)]) ? dated.result : "warning";
    if (isAmong(ca, [own[0]]))
      return { ...dated, result, next: `renew ${caFile} under the same key, to which the license is bound` };
    const file = isAmong(ca, certificatesIn(caPem)) ? caFile : certFile;
    const next = `put a valid certificate of that CA in its place in ${file}`;
    return { ...dated, result, says: `${subjectOf(ca)} ${dated.says}`, next };
  });
  const problem = worstOf(problems);
  if (problem === undefined) return [];
  return [{ check: "CA certificate", ...problem, next: `${problem.next}; then ${reloadCommand}` }];
}

function worstOf(problems: readonly (Problem | null)[]): Problem | undefined {
  const found = problems.filter((problem) => problem !== null);
  return found.find(({ result }) => result === "failed") ?? found[0];
}
