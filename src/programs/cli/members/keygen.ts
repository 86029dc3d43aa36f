/**
 * `spanner keygen` makes the authority and the recovery key on the admin's machine, before any server depends on them.
 * Each file appears whole, and a key before its public half, so the command can be repeated after any interruption.
 */
import { randomBytes } from "node:crypto";
import { linkSync, lstatSync } from "node:fs";
import { join, resolve } from "node:path";
import type { Command } from "commander";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { publicKeyText } from "../../../adapters/license/license-work.ts";
import { makeFolder, removeFile, saveFile, secretFileMode, secretFolderMode } from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { authoritySecretText } from "../../../core/rooms/fleet/license/authority.ts";
import { attach, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { badUsage, type Session } from "../session.ts";
import { loadRecoveryKey, makeRecoveryKey, publicHalfText } from "./recovery-key.ts";
import { fileInput } from "../../../adapters/os/user-text.ts";

export interface Outputs {
  readonly "spanner keygen": {
    readonly folder: string;
    /** The value for `spanner init --recovery-public-key`. */
    readonly recoveryPublicKey: string;
    /** The names of the files that were not there before. */
    readonly written: readonly string[];
  };
}

const publicHalfBytesMax = 4_096;

export function addKeygen(spanner: Command, host: CliHost): void {
  const command = spanner
    .command("keygen")
    .description("Make the authority and the recovery key of a new spanner on this machine. Existing keys are kept.")
    .requiredOption("--out <dir>", "where authority.key, recovery.key and their public halves go");
  withExample(command, "vigocli spanner keygen --out keys");
  attach<{ readonly out: string }>(command, host, (session, { out }) => {
    if (out === "") throw badUsage("The folder for the keys has no name.", "--out", "--out keys");
    makeKeys(session, resolve(host.workingFolder, out));
  });
}

function makeKeys(session: Session, folder: string): void {
  const { host } = session;
  const has = (name: string): boolean => lstatSync(join(folder, name), { throwIfNoEntry: false }) !== undefined;
  const written: string[] = [];
  const add = (name: string, text: string): void => {
    if (!has(name) && createWhole(join(folder, name), text)) written.push(name);
  };
  const addPublicHalf = (name: string, text: string): void => {
    add(name, text);
    const next = `put the matching key there, or delete ${name} if no server depends on it`;
    if (fileInput(join(folder, name), publicHalfBytesMax, next).trim() !== text.trim())
      throw badUsage("This file is not the public half of the key beside it.", join(folder, name), next);
  };
  makeFolder(folder, secretFolderMode);
  const absent = ["authority", "recovery"].find((key) => has(`${key}.pub`) && !has(`${key}.key`));
  if (absent !== undefined) {
    throw new Refused({
      code: "FILE_MISSING",
      message: `The ${absent} key was made before, but only its public half is in the folder.`,
      value: join(folder, `${absent}.key`),
      next: `put the key back, or delete ${absent}.pub if no server depends on it`,
    });
  }
  add("authority.key", authoritySecretText(randomBytes(32)));
  const tools = { signatures: createEd25519(), nowMs: host.nowMs() };
  addPublicHalf("authority.pub", publicKeyText(join(folder, "authority.key"), tools));
  add("recovery.key", `${makeRecoveryKey().seed}\n`);
  const recoveryPublicKey = publicHalfText(loadRecoveryKey(join(folder, "recovery.key"), host));
  addPublicHalf("recovery.pub", `${recoveryPublicKey}\n`);
  const facts = [
    ["folder", folder],
    ["recovery public key", recoveryPublicKey],
    ["written", written.join(", ") || "nothing"],
  ] as const;
  session.showFacts(facts, { folder, recoveryPublicKey, written }, recoveryPublicKey);
  session.note("Keep two copies of this folder offline. Its keys can issue licenses, and remove any bolt.");
}

/** Returns false if another run was quicker. Unlike a rename, a link never replaces the key of that run. */
function createWhole(path: string, text: string): boolean {
  const draft = `${path}.${randomBytes(6).toString("hex")}`;
  saveFile(draft, Buffer.from(text), secretFileMode);
  try {
    linkSync(draft, path);
  } catch {
    if (lstatSync(path, { throwIfNoEntry: false }) !== undefined) return false;
    // The file system of a USB stick may have no links.
    saveFile(path, Buffer.from(text), secretFileMode);
  } finally {
    removeFile(draft);
  }
  return true;
}
