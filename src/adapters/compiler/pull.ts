/**
 * A pull writes the files of a published policy into this server's stacks/ folder, for example so that a policy from
 * another bolt can be edited here. The folder itself stays, as it may be a checkout or a mount. No file in it is
 * touched before all new files are on its disk, and replaced or removed files are kept.
 *
 * The new files are first written to .pulls/TIME/new/. Then the old ones are moved to .pulls/TIME/, and the new ones
 * into place. After a failure all are moved back.
 */
import {
  accessSync,
  closeSync,
  constants,
  fstatSync,
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
} from "node:fs";
import { chmod, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { quoted } from "../../core/kernel/text.ts";
import { hasSecrets } from "../../core/policy/codec.ts";
import { sourcesWithEditions } from "../../core/policy/edition-change.ts";
import { fileLimits, filesOf } from "../../core/policy/file-source.ts";
import { planPath } from "../../core/policy/plan.ts";
import type { Policy } from "../../core/policy/policy.ts";
import type { FileSource } from "../../core/policy/resource.ts";
import { linesPath, policyFolders, secretsFolder } from "../../core/policy/validity.ts";
import type { PullReport } from "../../core/protocol/policy.ts";
import { NotPlain, openPlainFile } from "../os/plain-file.ts";
import { Refused, storageRefusal, systemCode } from "../os/refused.ts";
import { isPolicyPath, notPlain, pullsFolder } from "./layout.ts";
import { isSourcePath } from "../../core/policy/kinds/files.ts";

/** The bytes with this digest; null when they cannot be had. */
export type FileReader = (file: Pick<FileSource, "path" | "digest">) => Promise<Uint8Array | null>;

export type FolderChanges = Omit<PullReport, "version" | "tree">;

const folderMode = 0o750;
const fileMode = 0o640;

/** Reads the sources of files in this stacks/. */
export function stacksReader(folder: string): FileReader {
  return ({ path, digest }) => Promise.resolve(isSourcePath(path) ? readWithDigest(folder, path, digest) : null);
}

/** Null unless a plain file with this digest is there. */
export function readWithDigest(folder: string, path: string, digest: string): Uint8Array | null {
  try {
    const descriptor = openPlainFile(folder, path);
    try {
      const bytes = fstatSync(descriptor).size > fileLimits.bytes ? null : readFileSync(descriptor);
      return bytes !== null && sha256Hex(bytes) === digest ? bytes : null;
    } finally {
      closeSync(descriptor);
    }
  } catch (caught) {
    if (caught instanceof NotPlain || systemCode(caught) !== undefined) return null;
    throw caught;
  }
}

/**
 * Makes the folder hold the files of `policy`, which the caller has validated, and returns what changed. `readFile`
 * supplies the files that resources name as their `source`. Throws `Refused`: VERSION_GONE, STACKS_UNSAFE, the codes of
 * storage.
 */
export async function fillStacks(
  folder: string,
  policy: Policy,
  readFile: FileReader,
  dryRun: boolean,
): Promise<FolderChanges> {
  const texts = new Map(sourcesWithEditions(policy).map(({ path, text }) => [path, Buffer.from(text)]));
  const wanted = [...[...texts].map(([path, bytes]) => ({ path, digest: sha256Hex(bytes) })), ...filesOf(policy)];
  try {
    // `requireFolders` checks the folders above a path, so the made-up name x makes it check .pulls itself.
    for (const path of [`${pullsFolder}/x`, ...wanted.map((one) => one.path)]) requireFolders(folder, path);
    const fresh: typeof wanted = [];
    for (const file of wanted) {
      if (readWithDigest(folder, file.path, file.digest) === null) fresh.push(file);
      await setImmediate();
    }
    const removed = policyFilesIn(folder).filter((path) => !texts.has(path));
    const changes = { folder, written: fresh.map(({ path }) => path), removed, keptIn: null, dryRun };
    if (dryRun || fresh.length + removed.length === 0) return changes;
    const work = await makeWorkFolder(folder);
    try {
      const widestMode = hasSecrets(policy) ? 0o770 : 0o775;
      for (const file of fresh)
        await stage(folder, work, file.path, texts.get(file.path) ?? (await readFile(file)), widestMode);
      const bringsSecrets = statusOf(join(folder, secretsFolder)) === undefined;
      const keptIn = turnOver(work, changes) ? work : null;
      // The folder may be a checkout, whose next commit would else take the secrets along.
      if (bringsSecrets && statusOf(join(folder, secretsFolder)) !== undefined)
        await writeFile(join(folder, secretsFolder, ".gitignore"), "*\n");
      return { ...changes, keptIn };
    } finally {
      rmSync(join(work, "new"), { recursive: true, force: true });
      if (readdirSync(work).length === 0) rmSync(work, { recursive: true });
    }
  } catch (caught) {
    throw systemCode(caught) === undefined ? caught : (whyDenied(folder, caught) ?? storageRefusal(folder, caught));
  }
}

/** For a lack of rights: names the first folder on the way to the files that this process may not write in. */
function whyDenied(folder: string, caught: unknown): Refused | null {
  if (systemCode(caught) !== "EACCES" || !(caught instanceof Error)) return null;
  const paths = ["path" in caught ? caught.path : null, "dest" in caught ? caught.dest : null];
  const above = (path: string): string[] =>
    path.length > folder.length ? [...above(dirname(path)), dirname(path)] : [];
  const value = paths.flatMap((path) => (typeof path === "string" ? above(path) : [])).find(isClosed);
  if (value === undefined) return null;
  const user = process.geteuid?.() ?? 0;
  const message = `The user with id ${user} may not write in this folder, perhaps because root created it; nothing was changed.`;
  return new Refused(
    { code: "STORAGE_DENIED", message, value, next: `chown -R ${user} ${quoted(value)}, and pull again` },
    caught,
  );
}

function isClosed(folder: string): boolean {
  try {
    accessSync(folder, constants.W_OK | constants.X_OK);
    return false;
  } catch (caught) {
    return systemCode(caught) === "EACCES";
  }
}

const statusOf = (path: string) => lstatSync(path, { throwIfNoEntry: false });

/** Throws if a link or a file stands in place of a folder above `path`. A link would lead the write elsewhere. */
function requireFolders(folder: string, path: string): void {
  const above = dirname(path);
  if (above === ".") return;
  requireFolders(folder, above);
  const value = join(folder, above);
  if (statusOf(value)?.isDirectory() !== false) return;
  const message = "A link or a file stands where the policy has a folder; nothing was changed.";
  throw new Refused({ code: "STACKS_UNSAFE", message, value, next: `move ${quoted(value)} away, and pull again` });
}

function policyFilesIn(folder: string): string[] {
  const below = policyFolders.flatMap((inner) =>
    statusOf(join(folder, inner))?.isDirectory() === true
      ? readdirSync(join(folder, inner)).map((name) => `${inner}/${name}`)
      : [],
  );
  return [linesPath, planPath, ...below].filter(isPolicyPath).filter((path) => {
    const status = statusOf(join(folder, path));
    // What a publish skips stays.
    return status !== undefined && (status.isFile() || notPlain(path).refuses);
  });
}

async function makeWorkFolder(folder: string): Promise<string> {
  const pulls = join(folder, pullsFolder);
  if (mkdirSync(pulls, { recursive: true, mode: folderMode }) !== undefined)
    await writeFile(join(pulls, ".gitignore"), "*\n");
  return mkdtempSync(join(pulls, `${new Date().toISOString().slice(0, 19).replaceAll(":", "")}-`));
}

/** Writes one new file below `work`/new. It gets the mode of the file that it replaces, limited to `widestMode`. */
async function stage(
  folder: string,
  work: string,
  path: string,
  bytes: Uint8Array | null,
  widestMode: number,
): Promise<void> {
  if (bytes === null) {
    const message = "This bolt lacks a file of that version; nothing was changed.";
    throw new Refused({ code: "VERSION_GONE", message, value: path, next: "pull at another bolt, or another version" });
  }
  const staged = join(work, "new", path);
  const old = statusOf(join(folder, path));
  mkdirSync(dirname(staged), { recursive: true });
  await writeFile(staged, bytes, { flag: "wx", flush: true, mode: fileMode });
  if (old?.isFile() === true) await chmod(staged, old.mode & widestMode);
}

/** Moves the old files away and the new ones into place. Returns whether there were old ones. */
function turnOver(work: string, { folder, written, removed }: FolderChanges): boolean {
  const old = [...written, ...removed].filter((path) => statusOf(join(folder, path)) !== undefined);
  const moved: (readonly [from: string, to: string])[] = [];
  const move = (from: string, to: string): void => {
    mkdirSync(dirname(to), { recursive: true, mode: folderMode });
    renameSync(from, to);
    moved.unshift([from, to]);
  };
  try {
    for (const path of old) move(join(folder, path), join(work, path));
    for (const path of written) move(join(work, "new", path), join(folder, path));
  } catch (caught) {
    for (const [from, to] of moved) renameSync(to, from);
    throw caught;
  }
  return old.length > 0;
}
