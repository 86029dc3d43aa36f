/**
 * The bolt's own key pair, made at first boot and kept wrapped in `bolt/identity.wrapped`; the seed is never on disk
 * in the clear (SY-4). There are two equal copies, so a damaged one never brings back an older key (T51). How a
 * key is replaced: retire.ts.
 *
 * File content: version byte, public key (32), then the seed wrapped by the master key for that public key.
 */
import { randomBytes } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { equalBytes } from "../../core/kernel/bytes.ts";
import { toHex } from "../../core/kernel/hex.ts";
import type { KeyPair, SignatureScheme } from "../../core/driver/keys.ts";
import { loadFile, makeFolder, secretFileMode, secretFolderMode } from "../os/files.ts";
import { loadWithBackup, backupPathOf, saveBothCopies } from "../os/backed-up-file.ts";
import { Refused } from "../os/refused.ts";
import { requireSecretMode, unwrap, wrap } from "../os/secrets.ts";

const version = 1;
const identityLimitBytes = 4_096;

/** An identity as loaded; `warning` is a sentence to log, `wasMade` true when there was none. */
export interface Identity {
  readonly key: KeyPair;
  readonly wasMade: boolean;
  readonly warning: string | null;
}

type Generator = Pick<SignatureScheme, "generate">;

/** Loads the identity of a data directory, or makes one. Throws `Refused`: IDENTITY_CORRUPT, SECRET_MODE, storage. */
export function openIdentity(dataDir: string, masterKey: Uint8Array, signatures: Generator): Identity {
  const path = identityPath(dataDir);
  makeFolder(join(dataDir, "bolt"), secretFolderMode);
  for (const secret of [join(dataDir, "bolt"), path, backupPathOf(path)]) requireSecretMode(secret);
  const stored = loadWrapped(path);
  if (stored === undefined) return { key: makeKey(path, masterKey, signatures), wasMade: true, warning: null };
  const key = openWrapped(path, stored.bytes, masterKey, signatures);
  // Repairs a missing or older second copy: a crash may have come between the two writes.
  if (stored.from === "previous" || !hasEqualCopy(path)) saveBothCopies(path, stored.bytes, secretFileMode);
  return { key, wasMade: false, warning: stored.warning };
}

/** Whether there is an identity, sound or not. */
export function hasIdentity(dataDir: string): boolean {
  const path = identityPath(dataDir);
  return existsSync(path) || existsSync(backupPathOf(path));
}

/** The path of the identity in a data directory. */
export function identityPath(dataDir: string): string {
  return join(dataDir, "bolt", "identity.wrapped");
}

function makeKey(path: string, masterKey: Uint8Array, signatures: Generator): KeyPair {
  const key = signatures.generate(new Uint8Array(randomBytes(32)));
  const wrapped = wrap(masterKey, purposeOf(key.publicKey), key.seed);
  saveBothCopies(path, new Uint8Array(Buffer.concat([Uint8Array.of(version), key.publicKey, wrapped])), secretFileMode);
  return key;
}

function openWrapped(path: string, content: Uint8Array, masterKey: Uint8Array, signatures: Generator): KeyPair {
  if (content[0] !== version) throw corrupt(path, `The identity has format ${content[0] ?? "none"}, not ${version}.`);
  const publicKey = content.slice(1, 33);
  const seed = unwrap(masterKey, purposeOf(publicKey), content.slice(33));
  if (seed?.length !== 32) throw corrupt(path, "The identity does not open with this machine's master key.");
  const key = signatures.generate(seed);
  if (!equalBytes(key.publicKey, publicKey)) throw corrupt(path, "The identity's two halves do not belong together.");
  return key;
}

function loadWrapped(path: string): ReturnType<typeof loadWithBackup> {
  try {
    return loadWithBackup(path, identityLimitBytes);
  } catch (caught) {
    if (!(caught instanceof Refused) || caught.refusal.code !== "STATE_CORRUPT") throw caught;
    throw corrupt(path, "Both copies of the identity are damaged.");
  }
}

function hasEqualCopy(path: string): boolean {
  const [current, copy] = [path, backupPathOf(path)].map((file) => loadFile(file, 2 * identityLimitBytes));
  return current !== undefined && copy !== undefined && equalBytes(current, copy);
}

function corrupt(path: string, message: string): Refused {
  const newKey = "have this bolt removed, then run vigocli spanner identity --new --lost";
  const next = `restore bolt/ and secrets/ from the same backup. If you have no backup, ${newKey}`;
  return new Refused({ code: "IDENTITY_CORRUPT", message, value: path, next });
}

function purposeOf(publicKey: Uint8Array): string {
  return `vigo bolt identity ${version} ${toHex(publicKey)}`;
}
