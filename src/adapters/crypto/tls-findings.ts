/** The checks of a server's certificate and CA: their ends, and whether the files on disk would serve (CK-4). */
import { X509Certificate } from "node:crypto";
import { wallText } from "../../core/kernel/time.ts";
import { Refused } from "../os/refused.ts";
import { failedBy, ok, reloadCommand } from "../terminal/finding.ts";
import type { Finding } from "../terminal/finding.ts";
import { pinOf } from "./pin.ts";
import { renewBeforeMs } from "./tls-key.ts";
import { inspectTls } from "./tls.ts";
import type { TlsMaterial, TlsPaths } from "./tls.ts";

export type Certificates = Pick<TlsMaterial, "certPem" | "caPem">;

export function endOf(pem: string): number {
  return Date.parse(new X509Certificate(pem).validTo);
}

/** `inUse`: what the server runs with; null while it does not run. Empty when there is no certificate at all. */
export function tlsFindings(paths: TlsPaths, inUse: Certificates | null, nowMs: number): Finding[] {
  let onDisk: Certificates | undefined;
  try {
    onDisk = inspectTls(paths);
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    const ca = inUse === null ? [] : caFindings(paths, inUse, nowMs);
    return [failedBy("certificate", caught.refusal, "The TLS files would not start the server"), ...ca];
  }
  const used = inUse ?? onDisk;
  if (used === undefined) return [];
  const isChanged = onDisk?.certPem !== used.certPem || onDisk.caPem !== used.caPem;
  return [certificateFinding(paths, used, isChanged, nowMs), ...caFindings(paths, used, nowMs)];
}

function certificateFinding(
  paths: TlsPaths,
  { certPem, caPem }: Certificates,
  isChanged: boolean,
  nowMs: number,
): Finding {
  const check = "certificate";
  const dated = dateProblem("The certificate", certPem, nowMs);
  if (isChanged) {
    const old = dated === null ? "" : `; the one in use ${dated.says}`;
    const says = `the TLS files were changed on disk but are not in use${old}`;
    return {
      check,
      result: dated?.result ?? "warning",
      title: "Changed TLS files are not in use",
      says,
      next: reloadCommand,
    };
  }
  const [endMs, caEndMs] = [endOf(certPem), endOf(caPem)];
  if (dated === null)
    return ok(check, `ends at ${wallText(endMs)}, the CA at ${wallText(caEndMs)}; pin ${pinOf(certPem)}`);
  const cure = endMs === caEndMs ? "renew the CA" : `replace ${paths.certFile}, or remove it to have one issued`;
  return { check, ...dated, next: `${cure}; then ${reloadCommand}` };
}

function caFindings({ caFile }: TlsPaths, { certPem, caPem }: Certificates, nowMs: number): Finding[] {
  const dated = dateProblem("The CA", caPem, nowMs);
  if (dated === null) return [];
  const isIssuer = new X509Certificate(certPem).verify(new X509Certificate(caPem).publicKey);
  const next = `renew ${caFile} under the same key, to which the license is bound; then ${reloadCommand}`;
  return [{ check: "CA certificate", ...dated, result: isIssuer ? dated.result : "warning", next }];
}

function dateProblem(what: string, pem: string, nowMs: number): Pick<Finding, "result" | "title" | "says"> | null {
  const [beginMs, endMs] = [Date.parse(new X509Certificate(pem).validFrom), endOf(pem)];
  const harm = "browsers and monitoring refuse it";
  if (endMs <= nowMs)
    return { result: "failed", title: `${what} has expired`, says: `ended at ${wallText(endMs)}; ${harm}` };
  if (beginMs > nowMs) {
    const says = `begins only at ${wallText(beginMs)}; ${harm}, unless this clock is wrong`;
    return { result: "failed", title: `${what} is not valid yet`, says };
  }
  if (endMs - nowMs > renewBeforeMs) return null;
  return { result: "warning", title: `${what} expires soon`, says: `ends at ${wallText(endMs)}` };
}
