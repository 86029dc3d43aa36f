/**
 * Names the backups that `backup create --keep` puts into a folder, and deletes the old ones.
 *
 *   east-1-20260302T031500Z-5f0c1d2e3a4b.backup
 *
 * The last part is a digest of the rest of the name, the server's address, and the first bytes of the file, which are
 * random. So a file proves by itself that it was made here for this server, and no list can be lost or go out of date.
 * A backup that was renamed, one of another server, and any other file under such a name fail that proof, and stay.
 */
import { createHash } from "node:crypto";
import { closeSync, readSync } from "node:fs";
import { join } from "node:path";
import type { Manifest } from "../../../adapters/backup/archive.ts";
import { removeFile } from "../../../adapters/os/files.ts";
import { NotPlain, openPlainFile } from "../../../adapters/os/plain-file.ts";
import { systemCode } from "../../../adapters/os/refused.ts";
import { namesIn } from "../../../adapters/os/secrets.ts";
import { wallText } from "../../../core/kernel/time.ts";

type Origin = Pick<Manifest, "name" | "url" | "createdMs">;

const nameForm = /^(?<stem>.+-(?<time>\d{8}T\d{6}Z))-(?<proof>[\da-f]{12})\.backup$/u;
/** They include the salt of the encryption. */
const provingBytes = 64;

/** The name for the backup that lies in the folder as `file`. */
export function keptName(folder: string, file: string, origin: Origin): string {
  // The name comes from the server, which must not be able to choose another folder with it.
  const server = origin.name.replace(/[^a-z\d-]/gu, "").slice(0, 63) || "server";
  const stem = `${server}-${wallText(origin.createdMs).replace(/[-:]/gu, "")}`;
  return `${stem}-${proofOf(folder, file, stem, origin)}.backup`;
}

/**
 * Deletes this server's backups but `good` and the newest others, `keep` in all, and returns their paths. `good` has
 * just been checked, and stays even if a clock that was set back makes it seem the oldest.
 */
export function deleteOld(folder: string, good: string, origin: Origin, keep: number): string[] {
  const own = namesIn(folder).flatMap((file) => {
    const { stem = "", time = "", proof } = nameForm.exec(file)?.groups ?? {};
    return proof !== undefined && file !== good && isProven(folder, file, stem, proof, origin) ? [{ file, time }] : [];
  });
  const old = own.sort((a, b) => b.time.localeCompare(a.time)).slice(keep - 1);
  const paths = old.map(({ file }) => join(folder, file));
  for (const path of paths) removeFile(path);
  return paths;
}

function isProven(folder: string, file: string, stem: string, proof: string, origin: Origin): boolean {
  try {
    return proofOf(folder, file, stem, origin) === proof;
  } catch (caught) {
    if (caught instanceof NotPlain || systemCode(caught) !== undefined) return false;
    throw caught;
  }
}

function proofOf(folder: string, file: string, stem: string, { name, url }: Origin): string {
  const beginning = Buffer.alloc(provingBytes);
  const descriptor = openPlainFile(folder, file);
  try {
    readSync(descriptor, beginning, 0, provingBytes, 0);
  } finally {
    closeSync(descriptor);
  }
  const hash = createHash("sha256").update(JSON.stringify([stem, name, url]));
  return hash.update(beginning).digest("hex").slice(0, 12);
}
