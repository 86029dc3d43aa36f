/**
 * The work of a license authority: makes its key, issues licenses, and shows the content of a file.
 * Throws `Refused` for everything that a user can get wrong; returns what belongs on stdout.
 */
import { randomBytes } from "node:crypto";
import { closeSync, fsyncSync, openSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { fromHex, toHex } from "../../core/kernel/hex.ts";
import type { Outcome, Refusal } from "../../core/kernel/refusal.ts";
import { toMs, wallText } from "../../core/kernel/time.ts";
import { closestWord, quoted } from "../../core/kernel/text.ts";
import type { SignatureScheme } from "../../core/driver/keys.ts";
import {
  authoritySecretText,
  authorityText,
  parseAuthority,
  parseAuthoritySecret,
} from "../../core/rooms/fleet/license/authority.ts";
import { checkLicense, type LicenseVerdict } from "../../core/rooms/fleet/license/license-checks.ts";
import {
  licenseBytes,
  licenseFile,
  licenseLimitBytes,
  parseLicense,
  termsFault,
  nodesMax,
  tiers,
  type License,
  type LicenseTerms,
  type Tier,
} from "../../core/rooms/fleet/license/terms.ts";
import { findMachineFingerprint, type MachineFingerprint } from "../../core/rooms/fleet/license/machine.ts";
import { parseDuration } from "../yaml/units.ts";
import { loadFile, openFileMode, secretFileMode, syncFolder, writeAll } from "../os/files.ts";
import { Refused, storageRefusal, systemCode } from "../os/refused.ts";
import { requireSecretMode } from "../os/secrets.ts";
import { parseLicenseFile } from "./license-files.ts";
import { parseMoment, zoneDoubt } from "../input/moment.ts";
import { localOffsetMs } from "../os/local-zone.ts";
import { lintPath } from "../input/path.ts";
import { fromMail } from "../input/mail.ts";
import { loadUserText } from "../os/user-text.ts";

/** The parts of the process that the work needs. */
export interface LicenseTools {
  readonly signatures: SignatureScheme;
  readonly nowMs: number;
}

/** The options of `issue`, as typed. */
export interface IssueOptions {
  readonly authority: string;
  readonly customer: string;
  readonly tier: string;
  readonly nodes: string;
  readonly expires: string;
  /** A fingerprint, a file that holds one, or `any`. */
  readonly fingerprint: string;
  readonly id?: string | undefined;
  readonly out?: string | undefined;
}

/** The options of `inspect`, as typed. */
export interface InspectOptions {
  readonly file: string;
  readonly authority?: string | undefined;
  readonly fingerprint?: string | undefined;
}

/** The result of inspecting a license; `verdict` is null when no authority was given to judge it by. */
export interface Inspected {
  readonly license: License;
  /** Whether the key that the license names has signed it. It is then undamaged, but that key may be anyone's. */
  readonly isIntact: boolean;
  readonly verdict: LicenseVerdict | null;
}

/** Makes an authority: the private key into a new file of mode 0600; returns the text of `authority.pub`. */
export function makeAuthority(out: string, { signatures }: LicenseTools): string {
  const key = signatures.generate(new Uint8Array(randomBytes(32)));
  // A shell that repeats `keygen > authority.pub` has emptied that file by now.
  const ifExists = `if it is your authority, this writes its public key again: vigolicense pubkey ${quoted(out)} > authority.pub`;
  writeNewFile(out, Buffer.from(authoritySecretText(key.seed)), secretFileMode, ifExists);
  return authorityText(key.publicKey);
}

/** The text of `authority.pub` for the private key in this file. */
export function publicKeyText(path: string, { signatures }: LicenseTools): string {
  return authorityText(signatures.generate(readSecret(path)).publicKey);
}

/** Issues a license: into a new file, or returned when no `out` is given (then the text is for stdout). */
export function issueLicense(
  options: IssueOptions,
  { signatures, nowMs }: LicenseTools,
): { text: string; license: License } {
  const key = signatures.generate(readSecret(options.authority));
  const terms = termsOf(options, nowMs);
  const fault = termsFault(terms);
  if (fault !== undefined)
    throw new Refused({ code: "LICENSE_TERMS", message: fault, next: "vigolicense issue --help" });
  const file = licenseFile(terms, key.publicKey, signatures.sign(key, licenseBytes(terms, key.publicKey)));
  const license = valueOf(parseLicense(file));
  if (options.out !== undefined) writeNewFile(options.out, file, openFileMode);
  return { text: Buffer.from(file).toString("utf8"), license };
}

/**
 * Reads a license and checks its signature. With `authority` it also runs a server's checks: in spanner mode for a
 * commercial license that is bound to a machine, and otherwise as a standalone server.
 */
export function inspectLicense(options: InspectOptions, { signatures, nowMs }: LicenseTools): Inspected {
  const bytes = loadFile(options.file, licenseLimitBytes);
  if (bytes === undefined) throw noFile(options.file);
  const license = valueOf(parseLicenseFile(bytes));
  const named = fromHex(license.authority);
  const isIntact = signatures.verify(named, license.signedBytes, license.signature);
  if (options.authority === undefined) return { license, isIntact, verdict: null };
  const authority = readAuthority(options.authority, signatures);
  const machine = options.fingerprint === undefined ? license.machine : readFingerprint(options.fingerprint);
  const machines = machine === null ? [] : [machine];
  const mode = license.tier === "commercial" && license.machine !== null ? "spanner" : "standalone";
  const verify: SignatureScheme["verify"] = (publicKey, signed, signature) =>
    signatures.verify(publicKey, signed, signature);
  const verdict = checkLicense(license, { authority, verify, machines, nowMs, mode });
  if (options.fingerprint !== undefined || license.machine === null) return { license, isIntact, verdict };
  const says = "It is bound to a machine; give --fingerprint to know whether it is the right one.";
  const checks = verdict.checks.map((one) => (one.check === "machine" ? { ...one, says } : one));
  return { license, isIntact, verdict: { ...verdict, checks } };
}

function termsOf(options: IssueOptions, nowMs: number): LicenseTerms {
  const issuedMs = Math.floor(nowMs / 1_000) * 1_000;
  return {
    id: options.id ?? toHex(new Uint8Array(randomBytes(8))),
    customer: options.customer,
    tier: readTier(options.tier),
    nodes: readNodes(options.nodes),
    issuedMs,
    expiresMs: readExpiry(options.expires, issuedMs),
    machine: readFingerprint(options.fingerprint),
  };
}

function readTier(text: string): Tier {
  const tier = tiers.find((known) => known === text);
  if (tier !== undefined) return tier;
  const suggestion = closestWord(text, tiers);
  const message = `There is no such tier; there are ${tiers.join(", ")}.`;
  throw new Refused({ code: "LICENSE_TERMS", message, value: text, next: `--tier ${suggestion ?? "commercial"}` });
}

function readNodes(text: string): number {
  if (text === "unlimited") return nodesMax;
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  const message = "The number of nodes is a whole number above 0.";
  throw new Refused({ code: "LICENSE_TERMS", message, value: text, next: "--nodes 5000" });
}

/** A date, a moment, or a span from now. */
function readExpiry(text: string, issuedMs: number): number {
  const doubt = zoneDoubt(text, localOffsetMs);
  if (doubt !== null) throw new Refused({ code: "LICENSE_TERMS", value: text, ...doubt });
  const span = parseDuration(text);
  const moment = span === undefined ? parseMoment(text) : issuedMs + toMs(span);
  const next = `--expires ${wallText(issuedMs + 365 * 86_400_000).slice(0, 10)}, or --expires 365d`;
  if (moment === undefined) {
    const message = "The expiry of a license must be a date, a time in UTC, or a duration from now.";
    throw new Refused({ code: "LICENSE_TERMS", message, value: text, next });
  }
  const endMs = Math.floor(moment / 1_000) * 1_000;
  if (endMs > issuedMs) return endMs;
  throw new Refused({ code: "LICENSE_TERMS", message: "The license would be expired already.", value: text, next });
}

function readFingerprint(text: string): MachineFingerprint | null {
  if (text === "any") return null;
  const direct = findMachineFingerprint(fromMail(text));
  if (direct !== undefined) return direct;
  const next = "on the server that the license is for, run vigocli license fingerprint";
  if (text.startsWith("vigo-machine-")) {
    const message = "This is not a machine fingerprint; a part of it is missing or was changed.";
    throw new Refused({ code: "FINGERPRINT_INVALID", message, value: text, next });
  }
  const content = loadUserText(text, 4_096);
  if (content === undefined) {
    const message = lintPath(text) ?? "This is neither a machine fingerprint nor a file that holds one.";
    throw new Refused({ code: "FINGERPRINT_INVALID", message, value: text, next });
  }
  const parsed = findMachineFingerprint(fromMail(content));
  if (parsed !== undefined) return parsed;
  throw new Refused({
    code: "FINGERPRINT_INVALID",
    message: "The file holds no machine fingerprint.",
    value: text,
    next,
  });
}

function readSecret(path: string): Uint8Array {
  requireSecretMode(path);
  const text = loadUserText(path, 1_024);
  const next =
    "fetch the key that issued your other licenses. " +
    "If you have no licenses yet, create a key with vigolicense keygen --out FILE";
  if (text === undefined) throw noFile(path, next);
  return valueOf(parseAuthoritySecret(fromMail(text)), path);
}

/** The public key in a file that `makeAuthority` gave the text of, in hex. */
export function readAuthority(path: string, signatures: SignatureScheme): string {
  const text = loadUserText(path, 1_024);
  if (text === undefined) throw noFile(path);
  return valueOf(
    parseAuthority(fromMail(text), (key) => signatures.acceptsKey(key)),
    path,
  );
}

/** Creates a file that must not exist yet. Afterwards it is complete and on disk, or not there at all. */
function writeNewFile(path: string, bytes: Uint8Array, mode: number, ifExists = `ls -l ${quoted(path)}`): void {
  let descriptor: number;
  try {
    descriptor = openSync(path, "wx", mode);
  } catch (caught) {
    if (systemCode(caught) !== "EEXIST") throw unwritable(path, caught);
    const message = "The file already exists, and was not overwritten.";
    throw new Refused({ code: "FILE_EXISTS", message, value: path, next: ifExists });
  }
  try {
    writeAll(descriptor, bytes);
    fsyncSync(descriptor);
    syncFolder(dirname(path));
  } catch (caught) {
    rmSync(path, { force: true });
    throw storageRefusal(path, caught);
  } finally {
    closeSync(descriptor);
  }
}

function unwritable(path: string, caught: unknown): Refused {
  if (systemCode(caught) !== "ENOENT") return storageRefusal(path, caught);
  const next = `mkdir -p ${quoted(dirname(path))}`;
  return new Refused({ code: "FILE_MISSING", message: "The folder of this file does not exist.", value: path, next });
}

function noFile(path: string, next = `ls -l ${quoted(dirname(path))}`): Refused {
  return new Refused({ code: "FILE_MISSING", message: "There is no such file.", value: path, next });
}

function valueOf<T>(outcome: Outcome<T>, path?: string): T {
  if (outcome.ok) return outcome.value;
  const refusal: Refusal = path === undefined ? outcome.refusal : { value: path, ...outcome.refusal };
  throw new Refused(refusal);
}
