/** The files of policies for the REST API: read by digest, sent by authors, and written to stacks/ by a pull. */
import { readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fillStacks, readWithDigest, stacksReader, type FileReader } from "../../adapters/compiler/pull.ts";
import { hasRoomFor, makeFolder, secretFileMode, secretFolderMode } from "../../adapters/os/files.ts";
import { Refused, storageRefusal, systemCode } from "../../adapters/os/refused.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { done, refused, type Outcome } from "../../core/kernel/refusal.ts";
import { fileLimits } from "../../core/policy/file-source.ts";
import { sourcesNotStored } from "../../core/rooms/policy/policy/refusals.ts";
import type { PolicyFiles } from "../admin-api/server-parts.ts";
import { fileStoreFolder, spareBytes, uploadsFolder } from "./file-store.ts";
import { stacksFolder } from "./stacks.ts";

export function policyFilesOf(dataDir: string): PolicyFiles {
  const stacks = join(dataDir, stacksFolder);
  const read: FileReader = async (file) =>
    readWithDigest(fileStoreFolder(dataDir), file.digest, file.digest) ?? (await stacksReader(stacks)(file));
  let last: Promise<unknown> = Promise.resolve();
  const inTurn = <T>(work: () => Promise<T>): Promise<Outcome<T>> => {
    const result = last.then(work);
    last = result.catch(() => undefined);
    return result.then(done, (caught: unknown) => {
      const refusal = systemCode(caught) === undefined ? caught : storageRefusal(dataDir, caught);
      if (refusal instanceof Refused) return refused(refusal.refusal);
      throw caught;
    });
  };
  return {
    read,
    upload: (bytes) => inTurn(() => upload(uploadsFolder(dataDir), bytes)),
    pull: (policy, dryRun) => inTurn(() => fillStacks(stacks, policy, read, dryRun)),
  };
}

/**
 * Stores an uploaded file until the publish that names it moves it away, and returns its digest. When the uploads
 * exceed the size limit of one policy's files, the oldest are removed.
 */
async function upload(folder: string, bytes: Uint8Array): Promise<string> {
  makeFolder(folder, secretFolderMode);
  const paths = (await readdir(folder)).map((name) => join(folder, name));
  const held = await Promise.all(
    paths.map((path) =>
      stat(path).then(
        ({ size, mtimeMs }) => [{ path, size, mtimeMs }],
        () => [],
      ),
    ),
  );
  let total = bytes.length;
  for (const { path, size } of held.flat().sort((a, b) => b.mtimeMs - a.mtimeMs)) {
    if ((total += size) > fileLimits.totalBytes) await rm(path, { force: true });
  }
  if (!hasRoomFor(folder, bytes.length + spareBytes)) throw new Refused(sourcesNotStored("full"));
  const digest = sha256Hex(bytes);
  await writeFile(join(folder, digest), bytes, { mode: secretFileMode });
  return digest;
}
