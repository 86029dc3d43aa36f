/**
 * The file `authors` of the state directory has the list of authors, the signed release and its catalog, in two equal
 * copies (AU-13). The file `signed` marks that it has existed, so that losing both copies does not turn authors off.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { backupPathOf, loadWithBackup, saveBothCopies } from "../../../adapters/os/backed-up-file.ts";
import { loadFile, saveFile, secretFileMode } from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { dryRunsKept, type SavedAuthors, type SignedPolicy } from "../../../core/agent/authors-gate.ts";
import type { Trust } from "../../../core/authors/judge.ts";
import { parseList, type AuthorList } from "../../../core/authors/list.ts";
import { decodeWhole, equalBytes, Malformed, readOrThrow, Writer } from "../../../core/kernel/bytes.ts";
import { listOf, nullable, record, textOf, type Codec } from "../../../core/policy/fields.ts";
import { policyLimits } from "../../../core/policy/policy.ts";
import { blobOf, signingLimits } from "../../../core/policy/signing.ts";

const format = 1;
const bytesMax = policyLimits.catalogBytes + 65_536;

const text = textOf(256);
const number: Codec<number> = { write: (to, value) => to.varint(value), read: (from) => from.varint() };
const list: Codec<AuthorList> = {
  write: (to, { bytes }) => to.blob(bytes),
  read: (from) =>
    readOrThrow(parseList({ bytes: from.blob(signingLimits.listBytes), signatures: [] }) ?? new Malformed("no list")),
};
const codec = record<SavedAuthors>({
  trust: record<Trust>({ list: text, number, id: text, terms: nullable(list) }),
  isPinned: { write: (to, value) => to.byte(Number(value)), read: (from) => from.oneOf([false, true]) },
  policy: nullable(
    record<SignedPolicy>({
      hostname: text,
      version: number,
      number,
      signers: listOf(text, signingLimits.keys),
      catalog: nullable(blobOf(policyLimits.catalogBytes)),
    }),
  ),
  dryRuns: listOf(number, dryRunsKept),
});

/** Returns null if this machine never had authors, and "lost" if neither copy can be read. */
export function loadAuthors(folder: string): SavedAuthors | "lost" | null {
  try {
    const loaded = loadWithBackup(join(folder, "authors"), bytesMax);
    if (loaded === undefined) return existsSync(join(folder, "signed")) ? "lost" : null;
    const saved = decodeWhole(loaded.bytes, (from) => (from.byte() === format ? codec.read(from) : "lost"));
    return saved instanceof Malformed ? "lost" : saved;
  } catch (caught) {
    if (caught instanceof Refused && caught.refusal.code === "STATE_CORRUPT") return "lost";
    throw caught;
  }
}

/** Throws `Refused` with the codes of storage. */
export function saveAuthors(folder: string, saved: SavedAuthors): void {
  const writer = new Writer().byte(format);
  codec.write(writer, saved);
  saveBothCopies(join(folder, "authors"), writer.finish(), secretFileMode);
  if (!existsSync(join(folder, "signed"))) saveFile(join(folder, "signed"), new Uint8Array(0), secretFileMode);
}

/** False after a crash between the writes, or when a file was spoiled. */
export function isSavedWhole(folder: string): boolean {
  const path = join(folder, "authors");
  try {
    const one = loadFile(path, bytesMax);
    const other = loadFile(backupPathOf(path), bytesMax);
    return one !== undefined && other !== undefined && equalBytes(one, other) && existsSync(join(folder, "signed"));
  } catch (caught) {
    if (caught instanceof Refused) return false;
    throw caught;
  }
}
