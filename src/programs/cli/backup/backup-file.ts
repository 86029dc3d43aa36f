/** What the backup commands share: the passphrase, reading a file, scratch space, and the report. */
import { createReadStream, existsSync, lchownSync, readdirSync, rmSync, statSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { openArchive, type Archive, type Contents, type Manifest } from "../../../adapters/backup/archive.ts";
import { Passphrase, requireBackup } from "../../../adapters/backup/encryption.ts";
import { readServerConfig } from "../../../adapters/config/server-config.ts";
import { makeFolder, secretFolderMode } from "../../../adapters/os/files.ts";
import { lockStopped, type DataDirLock } from "../../../adapters/os/lockfile.ts";
import { asRefusal, Refused, systemCode } from "../../../adapters/os/refused.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { badUsage, refusalIn, type Session } from "../session.ts";
import type { HeadingLine } from "../../../adapters/terminal/listing.ts";
import { boundedInput } from "../../../adapters/os/user-text.ts";

export interface PassphraseOptions {
  readonly passphraseFile?: string;
}

const lengthMin = 12;
const inputBytesMax = 4_096;

/** Reads the passphrase from its file or the terminal. A new one must not be short, and is typed twice. */
export async function readPassphrase(
  session: Session,
  { passphraseFile: file }: PassphraseOptions,
  isNew: boolean,
): Promise<Passphrase> {
  const given = file === undefined ? typed(session, isNew) : saved(session, file);
  const text = (await given).replace(/[\r\n]+$/u, "");
  if (/[\p{Cc}\uFFFD]/u.test(text)) throw badPassphrase("The passphrase must be one line of text.");
  if (isNew && text.trim().length < lengthMin)
    throw badPassphrase(`The passphrase must have ${lengthMin} characters or more.`);
  return new Passphrase(text);
}

async function saved(session: Session, file: string): Promise<string> {
  try {
    if (file === "-") return await boundedInput(session.host.input, inputBytesMax);
    return await boundedInput(bytesOf(existingFile(session, file)), inputBytesMax, file);
  } catch (caught) {
    if (refusalIn(caught).code !== "INPUT_TOO_LARGE") throw caught;
    throw badPassphrase(`The passphrase can have at most ${inputBytesMax} bytes.`);
  }
}

async function typed({ host }: Session, isNew: boolean): Promise<string> {
  if (!host.canConfirm) throw badPassphrase("A passphrase is required, but there is no terminal to ask for it.");
  const { password } = await import("@clack/prompts");
  const ask = async (message: string): Promise<string> => {
    const answer = await password({ message, output: process.stderr });
    if (typeof answer !== "string") throw badPassphrase("No passphrase was given.");
    return answer;
  };
  const text = await ask("Passphrase of the backup");
  if (isNew && (await ask("Once more")) !== text) throw badPassphrase("The two passphrases differ.");
  return text;
}

function badPassphrase(message: string): Refused {
  return new Refused({
    code: "PASSPHRASE_INVALID",
    message,
    next: "put the passphrase in a file, and use --passphrase-file FILE",
  });
}

/** The absolute path. Throws `Refused` (FILE_MISSING). */
export function existingFile({ host }: Session, file: string): string {
  const value = resolve(host.workingFolder, file);
  if (existsSync(value)) return value;
  throw new Refused({
    code: "FILE_MISSING",
    message: "There is no such file or folder.",
    value,
    next: "check the path",
  });
}

/** Reads the file as a stream, because it may be a pipe. */
async function* bytesOf(path: string): AsyncGenerator<Uint8Array> {
  try {
    yield* createReadStream(path);
  } catch (caught) {
    if (systemCode(caught) === "EISDIR") throw badUsage("This is a folder.", path, "name a file");
    throw asRefusal(path, caught);
  }
}

/** Opens a backup that the operator has named. Another file is refused before its passphrase is asked for. */
export async function openNamedBackup(session: Session, path: string, options: PassphraseOptions): Promise<Archive> {
  // A pipe can be read only once.
  if (statSync(path).isFile()) await requireBackup(bytesOf(path));
  return openBackup(path, await readPassphrase(session, options, false));
}

export function openBackup(path: string, passphrase: Passphrase): Promise<Archive> {
  return openArchive(passphrase.decrypt(bytesOf(path)));
}

export const openFolderMode = 0o755;

/** Creates the data directory if needed, and locks it. On release, root hands the files that it added to the owner. */
export function takeDataDir(dataDir: string): DataDirLock {
  // The server's user must be able to enter the new folders and read the lock and server.yaml, whatever root's umask
  // is.
  process.umask(0o022);
  makeFolder(dirname(dataDir), openFolderMode);
  makeFolder(dataDir, secretFolderMode);
  const lock = lockStopped(dataDir, "repeat this command");
  return {
    release: () => {
      lock.release();
      const { uid, gid } = statSync(dataDir);
      const made = readdirSync(dataDir).filter((name) => /^(?:lock\.\d+|replaced)$/u.test(name));
      if (process.geteuid?.() === 0) for (const name of made) lchownSync(join(dataDir, name), uid, gid);
    },
  };
}

const signals = ["SIGINT", "SIGTERM", "SIGHUP"] as const;

/** Runs the work and then removes the path, even when a signal ends the process, because it may contain keys. */
export async function withScratch<T>(path: string, work: () => Promise<T>): Promise<T> {
  const clear = (): void => {
    for (const signal of signals) process.off(signal, end);
    if (existsSync(path)) rmSync(path, { recursive: true, force: true, maxRetries: 3 });
  };
  const end = (signal: NodeJS.Signals): void => {
    clear();
    process.kill(process.pid, signal);
  };
  for (const signal of signals) process.on(signal, end);
  try {
    return await work();
  } catch (caught) {
    throw asRefusal(dirname(path), caught);
  } finally {
    clear();
  }
}

export interface BackupJson extends Contents {
  readonly file: string;
  readonly name: string;
  readonly spannerId: string | null;
  readonly version: string;
  readonly createdMs: number;
}

/** Describes a backup, and warns of what it lacks. */
export function reportOf(
  session: Session,
  file: string,
  { name, spannerId, version, createdMs, config }: Manifest,
  contents: Contents,
): { readonly facts: readonly HeadingLine[]; readonly json: BackupJson } {
  for (const path of contents.omitted) session.note(`Warning: ${path} was left out: not a plain, readable file.`);
  if (!readServerConfig(config, "server.yaml", { hostname: "localhost", folder: "/" }).ok)
    session.note(
      "Warning: the server.yaml in this backup is not valid. To restore, provide a valid one and use --keep-config.",
    );
  const facts = [
    ["file", file],
    ["server", spannerId === null ? `${name}, standalone` : `${name} of spanner ${spannerId}`],
    ["created", wallText(createdMs)],
    ["version", version],
    ["holds", `${contents.files} files, ${(contents.bytes / 1_048_576).toFixed(1)} MiB`],
  ] as const;
  return { facts, json: { file, name, spannerId, version, createdMs, ...contents } };
}
