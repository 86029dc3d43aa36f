/**
 * Hands out a secret that is shown only once, such as a token or an invite. Its file is created before the secret is,
 * so that an unwritable path is found while nothing is lost yet.
 */
import { closeSync, constants, fsyncSync, openSync, rmSync, writeSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { secretFileMode, syncFolder } from "../../../adapters/os/files.ts";
import { Refused, storageRefusal, systemCode } from "../../../adapters/os/refused.ts";
import { quoted } from "../../../core/kernel/text.ts";
import type { CliHost } from "../host.ts";
import type { Session } from "../session.ts";
import { shortNameWarning } from "../../../adapters/status/trouble-text.ts";

interface Delivered<Result> {
  readonly answer: Result;
  /** The secret for JSON and YAML; null when it is in the file, and after a dry run. */
  readonly shown: string | null;
  /** The path of the file; null when the secret was not written to one. */
  readonly keptIn: string | null;
}

/**
 * Sends a request that makes a secret, and writes the secret to the file of --out. Without that option, or when the disk
 * fails, a table format prints the bare secret on stdout; in the other formats the caller prints `shown`.
 */
export async function askForSecret<Result>(
  session: Session,
  { out, dryRun }: { readonly out?: string; readonly dryRun: boolean },
  ask: () => Promise<Result>,
  secretOf: (answer: Result) => string | null,
): Promise<Delivered<Result>> {
  const file = out === undefined || dryRun ? null : openSecretOutput(out, session.host);
  const answer = await ask().catch((caught: unknown) => {
    file?.discard();
    throw caught;
  });
  const secret = secretOf(answer);
  if (secret !== null && file?.write(secret) === true) return { answer, shown: null, keptIn: file.path };
  if (secret !== null && session.isTable) session.host.out(`${secret}\n`);
  return { answer, shown: secret, keptIn: null };
}

/** Prints the warning, if it applies, for a token or an invite with these addresses. */
export function noteShortName(session: Session, addresses: readonly string[] | undefined): void {
  const warning = shortNameWarning(addresses);
  if (warning !== null) session.note(`Warning: ${warning.says}; ${warning.next}.`);
}

export interface SecretOutput {
  /** Absolute. */
  readonly path: string;
  /** Writes one line and syncs it; false when the disk failed. */
  write(line: string): boolean;
  /** Removes the file again. */
  discard(): void;
}

/** Makes the file, mode 0600. Throws `Refused`: FILE_EXISTS and the codes of storage. */
export function openSecretOutput(file: string, { workingFolder }: Pick<CliHost, "workingFolder">): SecretOutput {
  const path = resolve(workingFolder, file);
  const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;
  let descriptor: number;
  try {
    descriptor = openSync(path, flags, secretFileMode);
  } catch (caught) {
    if (systemCode(caught) === "ENOENT") {
      const missing = "The folder of this file does not exist.";
      const next = `mkdir -p ${quoted(dirname(path))}`;
      throw new Refused({ code: "FILE_MISSING", message: missing, value: path, next }, caught);
    }
    if (systemCode(caught) !== "EEXIST") throw storageRefusal(path, caught);
    const message = "The file already exists and was not overwritten.";
    throw new Refused({ code: "FILE_EXISTS", message, value: path, next: "name another file" }, caught);
  }
  return {
    path,
    write: (line) => {
      try {
        const bytes = Buffer.from(`${line}\n`);
        let at = 0;
        while (at < bytes.length) at += writeSync(descriptor, bytes, at);
        fsyncSync(descriptor);
        closeSync(descriptor);
        syncFolder(dirname(path));
        return true;
      } catch {
        return false; // the caller still has the secret and shows it
      }
    },
    discard: () => {
      closeSync(descriptor);
      rmSync(path, { force: true });
    },
  };
}
