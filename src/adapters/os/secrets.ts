/**
 * Secrets at rest (T50): files of mode 0600 in folders of mode 0700, owned by the user of the server, created that
 * way. Wider ones are refused, not repaired: someone may have read them already. Other secrets are wrapped with the
 * machine's master key by AES-256-GCM, each bound to a domain.
 */
import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { lstatSync, readdirSync, statSync, type Stats } from "node:fs";
import { join } from "node:path";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { invariant } from "../../core/kernel/assert.ts";
import { quoted } from "../../core/kernel/text.ts";
import { asUser, ownCommandLine } from "./as-user.ts";
import { Refused, storageRefusal, systemCode } from "./refused.ts";
import { loadFile, makeFolder, saveFile, secretFileMode, secretFolderMode } from "./files.ts";

const secretLimitBytes = 64 * 1_024;
const nonceBytes = 12;
const tagBytes = 16;

/** The folders that hold secrets, and the secret files elsewhere, relative to the data directory. */
const secretFolders = ["secrets", "bolt", "retired"];
const secretFiles = ["tls/key", "tls/ca_key"];

/** The master key of a data directory; `wasMade` when it did not exist before. */
export interface MasterKey {
  readonly bytes: Uint8Array;
  readonly wasMade: boolean;
}

/**
 * Loads `secrets/.master.key`, or makes it at first boot. Throws `Refused`: SECRET_MODE; MASTER_KEY_CORRUPT; and
 * MASTER_KEY_MISSING when something wrapped lies in the data directory, because a new key could never open it.
 */
export function openMasterKey(dataDir: string): MasterKey {
  const path = join(dataDir, "secrets", ".master.key");
  const isThere = exists(path);
  if (!isThere) refuseOrphans(dataDir, path);
  const bytes = openSecretFile(path, () => new Uint8Array(randomBytes(32)));
  if (bytes.length === 32) return { bytes, wasMade: !isThere };
  const message = `The master key is damaged: it has ${bytes.length} bytes instead of 32.`;
  throw new Refused({ code: "MASTER_KEY_CORRUPT", message, value: path, next: "restore the file from a backup" });
}

/**
 * The content of a secret file; made by `make` and stored when it is not there yet. Throws `Refused`: SECRET_MODE and
 * the codes of storage.
 */
export function openSecretFile(path: string, make: () => Uint8Array): Uint8Array {
  const folder = join(path, "..");
  if (!exists(folder)) makeFolder(folder, secretFolderMode);
  requireSecretMode(folder);
  if (exists(path)) {
    requireSecretMode(path);
    const existing = loadFile(path, secretLimitBytes);
    if (existing !== undefined) return existing;
  }
  const made = make();
  saveFile(path, made, secretFileMode);
  return made;
}

/** Throws `Refused` SECRET_MODE when the file or folder is open to others, not ours, or not what it should be. */
export function requireSecretMode(path: string): void {
  const refusal = inspectSecret(path);
  if (refusal !== undefined) throw new Refused(refusal);
}

/**
 * All that is wrong with the modes and owners of secrets under the data directory; empty when nothing is. `owner` is
 * the user that the server runs as; this process's unless given.
 */
export function inspectSecrets(dataDir: string, owner?: number): Refusal[] {
  return [...inspectKeys(dataDir, owner), ...inspectPolicyFolders(dataDir)];
}

/**
 * The database and the copies in `.live` contain the policy; the group may read those copies too (AC-11). Only the
 * modes of their folders are checked, and these may be links to another disk.
 */
function inspectPolicyFolders(dataDir: string): Refusal[] {
  return namesIn(dataDir).flatMap((name) => {
    const right = name === "db" ? secretFolderMode : name.startsWith(".live-") ? 0o750 : null;
    const path = join(dataDir, name);
    const status = right === null ? undefined : statusOf(path, statSync);
    if (right === null || status?.isDirectory() !== true || (status.mode & 0o077 & ~right) === 0) return [];
    const message = `This folder holds the policy with its secrets, and has mode ${octal(status.mode & 0o777)}.`;
    return [{ code: "SECRET_MODE", message, value: path, next: `chmod ${octal(right)} ${quoted(path)}` }];
  });
}

function inspectKeys(dataDir: string, owner?: number): Refusal[] {
  const paths = secretFiles.map((path) => join(dataDir, path));
  for (const folder of secretFolders) {
    const path = join(dataDir, folder);
    if (!exists(path)) continue;
    paths.push(path);
    if (statusOf(path)?.isDirectory() !== true) continue;
    for (const entry of namesIn(path)) paths.push(join(path, entry));
  }
  return paths.filter(exists).flatMap((path) => inspectSecret(path, owner) ?? []);
}

/** Throws `Refused` SECRET_MODE naming the first wrong secret, with the commands that put all of them right. */
export function requireSecretModes(dataDir: string): void {
  // If no other user can enter the data directory, a policy folder with a wide mode has given nothing away. It then
  // does not stop the start, and only `doctor` reports it.
  const isClosed = ((statusOf(dataDir, statSync)?.mode ?? 0) & 0o011) === 0;
  const [first, ...others] = isClosed ? inspectKeys(dataDir) : inspectSecrets(dataDir);
  if (first === undefined) return;
  const owner = statusOf(join(dataDir, "secrets"));
  // Root has started what a service runs as its own user; giving the secrets to root would lock that service out.
  if (process.getuid?.() === 0 && owner !== undefined && owner.uid !== 0) {
    const message = `This server's secrets belong to user ${owner.uid}, but this program runs as root.`;
    const next = `start its service; or ${asUser(owner)} ${ownCommandLine()}`;
    throw new Refused({ code: "SECRET_MODE", message, value: dataDir, next });
  }
  const next = [first, ...others].flatMap((refusal) => refusal.next ?? []).join(" && ");
  throw new Refused({ ...first, next });
}

/** Encrypts a secret; only the same key and domain open it. Each call returns different bytes. */
export function wrap(key: Uint8Array, domain: string, secret: Uint8Array): Uint8Array {
  invariant(key.length === 32, "a wrapping key is not 32 bytes long");
  const nonce = randomBytes(nonceBytes);
  const cipher = createCipheriv("aes-256-gcm", key, nonce, { authTagLength: tagBytes });
  cipher.setAAD(Buffer.from(domain, "utf8"));
  const encrypted = Buffer.concat([cipher.update(secret), cipher.final()]);
  return new Uint8Array(Buffer.concat([nonce, cipher.getAuthTag(), encrypted]));
}

/** The secret, or undefined when it was changed, cut, or wrapped with another key or domain. */
export function unwrap(key: Uint8Array, domain: string, wrapped: Uint8Array): Uint8Array | undefined {
  invariant(key.length === 32, "a wrapping key is not 32 bytes long");
  if (wrapped.length < nonceBytes + tagBytes) return undefined;
  const nonce = wrapped.subarray(0, nonceBytes);
  const decipher = createDecipheriv("aes-256-gcm", key, nonce, { authTagLength: tagBytes });
  decipher.setAAD(Buffer.from(domain, "utf8"));
  decipher.setAuthTag(wrapped.subarray(nonceBytes, nonceBytes + tagBytes));
  try {
    const secret = Buffer.concat([decipher.update(wrapped.subarray(nonceBytes + tagBytes)), decipher.final()]);
    return new Uint8Array(secret);
  } catch {
    return undefined; // node throws one plain error for every reason
  }
}

export function inspectSecret(path: string, owner?: number): Refusal | undefined {
  const status = statusOf(path);
  if (status === undefined) return undefined;
  const code = "SECRET_MODE";
  if (!status.isFile() && !status.isDirectory()) {
    const message = "A secret must be a plain file, not a link or a device.";
    return { code, message, value: path, next: `ls -l ${quoted(path)}` };
  }
  const expectedOwner = owner ?? process.getuid?.() ?? status.uid;
  const mode = status.mode & 0o777;
  const right = status.isDirectory() ? "0700" : "0600";
  const repair = `chmod ${right} ${quoted(path)}`;
  if (status.uid !== expectedOwner) {
    const message = `This secret belongs to user ${status.uid}, but this program runs as user ${expectedOwner}.`;
    return { code, message, value: path, next: `chown ${expectedOwner} ${quoted(path)} && ${repair}` };
  }
  if ((mode & 0o077) === 0) return undefined;
  const message = `This secret has mode ${octal(mode)}, so others could read or change it; it must have ${right}.`;
  return { code, message, value: path, next: repair };
}

function refuseOrphans(dataDir: string, keyPath: string): void {
  const folder = join(dataDir, "bolt");
  const wrapped = exists(folder) ? readdirSync(folder).filter((name) => name.startsWith("identity.wrapped")) : [];
  if (wrapped.length === 0) return;
  const message = "The master key is gone, but an identity wrapped with it is still there.";
  const next = `restore ${quoted(keyPath)} from a backup, or remove ${quoted(folder)} to start as a new bolt`;
  throw new Refused({ code: "MASTER_KEY_MISSING", message, value: keyPath, next });
}

function exists(path: string): boolean {
  return statusOf(path) !== undefined;
}

/** In order; none where there is no folder. Throws `Refused` of storage. */
export function namesIn(folder: string): readonly string[] {
  try {
    return exists(folder) ? readdirSync(folder).sort() : [];
  } catch (caught) {
    throw storageRefusal(folder, caught);
  }
}

function statusOf(path: string, stat: (path: string) => Stats = lstatSync): Stats | undefined {
  try {
    return stat(path);
  } catch (caught) {
    const code = systemCode(caught);
    if (code === "ENOENT" || code === "ENOTDIR") return undefined;
    throw storageRefusal(path, caught);
  }
}

function octal(mode: number): string {
  return `0${mode.toString(8).padStart(3, "0")}`;
}
