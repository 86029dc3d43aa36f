/**
 * The licenses installed on this machine: `license/*.lic` and `license/authority.pub` under the data directory. Every
 * file is reported, also invalid ones, so that `license status` can say why (T56). Links are not followed (T42).
 */
import { existsSync, lchownSync, lstatSync, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import { compareText } from "../../core/kernel/collections.ts";
import { fromHex } from "../../core/kernel/hex.ts";
import { quoted } from "../../core/kernel/text.ts";
import { done, refused, type Outcome, type Refusal } from "../../core/kernel/refusal.ts";
import type { SignatureScheme } from "../../core/driver/keys.ts";
import { authorityText, parseAuthority } from "../../core/rooms/fleet/license/authority.ts";
import {
  checkLicense,
  licenseInForce,
  type LicenseContext,
  type LicenseInForce,
  type LicenseVerdict,
} from "../../core/rooms/fleet/license/license-checks.ts";
import { licenseLimitBytes, parsePastedLicense, type License } from "../../core/rooms/fleet/license/terms.ts";
import { loadText, makeFolder, openFileMode, saveFile, secretFolderMode } from "../os/files.ts";
import { Refused, storageRefusal, systemCode } from "../os/refused.ts";
import { decodeText } from "../input/text.ts";
import { fromMail } from "../input/mail.ts";

/** The facts that installed licenses are judged by. */
export interface InstalledLicensesOptions {
  readonly dataDir: string;
  readonly signatures: Pick<SignatureScheme, "verify" | "acceptsKey">;
  readonly machines: LicenseContext["machines"];
  readonly nowMs: number;
  readonly mode: LicenseContext["mode"];
}

/** One `*.lic` file, by its name without folder: judged, or why it could not be read. */
export interface LicenseEntry {
  readonly file: string;
  readonly verdict: Outcome<LicenseVerdict>;
}

/** All installed licenses, and the one in force. */
export interface InstalledLicenses {
  /** The authority's public key in hex; null without `authority.pub`, or with a bad one. */
  readonly authority: string | null;
  /** Why `authority.pub` is not used, when it is there but bad. */
  readonly authorityRefusal: Refusal | null;
  /** By name. */
  readonly entries: readonly LicenseEntry[];
  /** The license of the server, or `LICENSE_REFUSED`. */
  readonly inForce: Outcome<LicenseInForce>;
  /** Whether a better license would apply once a missing part of this machine, such as an interface, appears. */
  readonly isAwaited: boolean;
}

/** Reads and judges what is installed. Throws `Refused` only when the folder itself cannot be read. */
export function openLicenses(options: InstalledLicensesOptions): InstalledLicenses {
  const { dataDir, signatures, machines, nowMs, mode } = options;
  const folder = join(dataDir, "license");
  const key = readAuthority(join(folder, "authority.pub"), signatures);
  const authority = key?.ok === true ? key.value : null;
  const verify: LicenseContext["verify"] = (publicKey, bytes, signature) =>
    signatures.verify(publicKey, bytes, signature);
  const context: LicenseContext = { authority, verify, machines, nowMs, mode };
  const entries = licenseNames(folder).map((file): LicenseEntry => {
    const license = readLicense(join(folder, file));
    return { file, verdict: license.ok ? done(checkLicense(license.value, context)) : license };
  });
  const verdicts = entries.flatMap(({ verdict }) => (verdict.ok ? [verdict.value] : []));
  const authorityRefusal = key?.ok === false ? key.refusal : null;
  const inForce = licenseInForce(verdicts, mode);
  const isAwaited = verdicts.some((verdict) => verdict.isAwaited);
  const common = { authority, authorityRefusal, entries, isAwaited };
  if (inForce.ok) return { ...common, inForce };
  // A bad authority key is the cause to report, not the licenses.
  if (authorityRefusal !== null) return { ...common, inForce: refused(notUsed("authority.pub", authorityRefusal)) };
  const [unreadable] = entries.flatMap(({ file, verdict }) => (verdict.ok ? [] : [notUsed(file, verdict.refusal)]));
  return { ...common, inForce: unreadable === undefined || verdicts.length > 0 ? inForce : refused(unreadable) };
}

/** No license counts because this file is bad. */
function notUsed(file: string, { message, value, next }: Refusal): Refusal {
  const shown = value === undefined ? {} : { value };
  const advice = next ?? "put the file there again, as it was given to you";
  const whole = `The file license/${file} is not used. ${message}`;
  return { code: "LICENSE_REFUSED", message: whole, ...shown, next: advice };
}

/**
 * Puts a license file beside the others, under its id; one with the same id is replaced. `withAuthority` also installs
 * the authority that it names. What root writes here belongs to the owner of the data directory. Returns its name.
 */
export function installLicense(dataDir: string, license: License, withAuthority = false): string {
  const folder = join(dataDir, "license");
  const isNew = !existsSync(folder);
  makeFolder(folder, secretFolderMode);
  const owner = statSync(dataDir);
  if (isNew && process.geteuid?.() === 0) lchownSync(folder, owner.uid, owner.gid);
  const save = (name: string, bytes: Uint8Array): void => saveFile(join(folder, name), bytes, openFileMode, owner);
  if (withAuthority) save("authority.pub", Buffer.from(authorityText(fromHex(license.authority))));
  const name = `${license.id}.lic`;
  save(name, license.file);
  return name;
}

/** The public key of the installed authority in hex; null without one, or with a bad one. */
export function installedAuthority(dataDir: string, signatures: Pick<SignatureScheme, "acceptsKey">): string | null {
  const key = readAuthority(join(dataDir, "license", "authority.pub"), signatures);
  return key?.ok === true ? key.value : null;
}

/** Throws `Refused` when another authority is installed, because replacing it would void its licenses. */
export function requireSameAuthority(
  dataDir: string,
  authority: string,
  signatures: Pick<SignatureScheme, "acceptsKey">,
): void {
  if ((installedAuthority(dataDir, signatures) ?? authority) === authority) return;
  const path = join(dataDir, "license", "authority.pub");
  const message =
    "Another license authority is installed on this server, and replacing it would invalidate its licenses.";
  const next = `use that authority's key. To change the authority instead, first run rm ${quoted(path)}`;
  throw new Refused({ code: "LICENSE_REFUSED", message, value: path, next });
}

/** The license in a file that somebody saved, or `LICENSE_CORRUPT`. */
export function parseLicenseFile(bytes: Uint8Array): Outcome<License> {
  const text = decodeText(bytes);
  if (typeof text === "string") return licenseIn(text);
  const message = `Line ${text.line} of the license has ${text.cause}.`;
  return refused({ code: "LICENSE_CORRUPT", message, next: "copy the file again, as the authority made it" });
}

/** A customer's name may hold `=`, so a license counts as it is written before it counts as mail. */
function licenseIn(text: string): Outcome<License> {
  const written = parsePastedLicense(text);
  return written.ok ? written : parsePastedLicense(fromMail(text));
}

function licenseNames(folder: string): string[] {
  try {
    return readdirSync(folder)
      .filter((name) => name.endsWith(".lic") && !name.startsWith("."))
      .sort(compareText);
  } catch (caught) {
    if (systemCode(caught) === "ENOENT") return [];
    throw storageRefusal(folder, caught);
  }
}

function readLicense(path: string): Outcome<License> {
  const text = readPlain(path, (plain) => loadText(plain, licenseLimitBytes));
  if (!text.ok) return text;
  return text.value === undefined ? refused(gone(path)) : licenseIn(text.value);
}

function readAuthority(path: string, signatures: Pick<SignatureScheme, "acceptsKey">): Outcome<string> | undefined {
  const text = readPlain(path, (plain) => loadText(plain, 1_024));
  if (!text.ok) return text;
  return text.value === undefined
    ? undefined
    : parseAuthority(fromMail(text.value), (key) => signatures.acceptsKey(key));
}

/** Reads a file that is no link; storage errors are returned, so that one bad file hides no other. */
function readPlain<T>(path: string, read: (path: string) => T | undefined): Outcome<T | undefined> {
  try {
    const status = lstatSync(path, { throwIfNoEntry: false });
    if (status === undefined) return done(undefined);
    if (status.isFile()) return done(read(path));
    const message = "A license or authority must be a plain file, not a link or a folder.";
    return refused({ code: "LICENSE_CORRUPT", message, value: path, next: "copy the file itself to this place" });
  } catch (caught) {
    return refused((caught instanceof Refused ? caught : storageRefusal(path, caught)).refusal);
  }
}

function gone(path: string): Refusal {
  return { code: "LICENSE_CORRUPT", message: "The file went away while it was read.", value: path };
}
