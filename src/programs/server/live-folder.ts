/**
 * `.live/` below the data directory: the files of the current policy, for people and tools on this machine. It is a
 * link that one rename replaces, so readers see all of one version.
 *
 *   .live-TREE.new/ written and synced -> .live-TREE/ -> .live replaced -> older folders removed
 */
import { constants } from "node:fs";
import { access, chmod, copyFile, mkdir, open, readdir, readlink, rename, rm, symlink } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { LivePolicy } from "../../core/policy/live.ts";
import { filesOf } from "../../core/policy/file-source.ts";
import { hasRoomFor } from "../../adapters/os/files.ts";
import { digestAt, fileStoreFolder, spareBytes, syncPath } from "./file-store.ts";
import { hideSecrets } from "../../adapters/compiler/hide-secrets.ts";
import { hasSecrets } from "../../core/policy/codec.ts";
import type { SourceFile } from "../../core/policy/policy.ts";
import { inThread } from "./stacks-thread.ts";

const linkName = ".live";
const folderForm = /^\.live-[0-9a-f]{16}(\.new)?$/u;
const fileMode = 0o640;
const folderMode = 0o750;

export class LiveFolder {
  readonly #dataDir: string;
  readonly #onFailed: (why: string) => void;
  #wanted: LivePolicy | null = null;
  #work: Promise<void> | null = null;

  /** `onFailed` reports a failed write. Agents are served all the same, and the next version or start tries again. */
  constructor(dataDir: string, onFailed: (why: string) => void) {
    this.#dataDir = dataDir;
    this.#onFailed = onFailed;
  }

  /** Updates the folder to this policy. Of several that arrive during an update, only the last is written. */
  follow(policy: LivePolicy | null): void {
    this.#wanted = policy;
    this.#work ??= this.#catchUp().finally(() => (this.#work = null));
  }

  /** Resolves when no update is under way. */
  async settled(): Promise<void> {
    await this.#work;
  }

  async #catchUp(): Promise<void> {
    for (let policy = this.#wanted; policy !== null; policy = this.#wanted) {
      this.#wanted = null;
      try {
        await this.#write(policy);
      } catch (caught) {
        this.#onFailed(caught instanceof Error ? caught.message : String(caught));
      }
    }
  }

  async #write({ digest, policy }: LivePolicy): Promise<void> {
    const name = `.live-${digest.slice(0, 16)}`;
    const folder = join(this.#dataDir, name);
    const fresh = join(this.#dataDir, `${name}.new`);
    if ((await linkedTo(join(this.#dataDir, linkName))) === name) {
      await this.#removeAllBut(name);
      return this.#addFiles(folder, policy);
    }
    for (const old of [folder, fresh]) await rm(old, { recursive: true, force: true });
    const folders = new Set([fresh]);
    await mkdir(fresh, { mode: folderMode });
    // Paths of a published policy were checked: they stay in the folder (PO-6).
    for (const { path, text } of await shownSources(policy)) {
      const whole = join(fresh, path);
      if (!folders.has(dirname(whole))) await mkdir(dirname(whole), { mode: folderMode });
      folders.add(dirname(whole));
      await writeSynced(whole, text);
    }
    await this.#addFiles(fresh, policy);
    for (const one of folders) await syncPath(one);
    await rename(fresh, folder);
    await this.#switchLinkTo(name);
    await this.#removeAllBut(name);
  }

  /**
   * Copies the policy's files from the file store; missing ones are added when they arrive. It stops when the disk is
   * short of room, which the store needs more.
   */
  async #addFiles(folder: string, policy: LivePolicy["policy"]): Promise<void> {
    const copy = join(folder, ".copy");
    for (const { path, digest, size } of filesOf(policy)) {
      const stored = join(fileStoreFolder(this.#dataDir), digest);
      const whole = join(folder, path);
      if ((await exists(whole)) || !(await exists(stored))) continue;
      if (!hasRoomFor(folder, size + spareBytes)) return this.#onFailed(`the disk has no room for ${path}`);
      if ((await digestAt(stored)) !== digest) continue;
      await copyFile(stored, copy, constants.COPYFILE_FICLONE);
      await chmod(copy, fileMode);
      await syncPath(copy);
      await mkdir(dirname(whole), { recursive: true, mode: folderMode });
      await rename(copy, whole);
    }
  }

  async #switchLinkTo(name: string): Promise<void> {
    const fresh = join(this.#dataDir, `${linkName}.new`);
    await rm(fresh, { force: true });
    await symlink(name, fresh);
    await rename(fresh, join(this.#dataDir, linkName));
    await syncPath(this.#dataDir);
  }

  async #removeAllBut(currentName: string): Promise<void> {
    const names = await readdir(this.#dataDir);
    for (const old of names) {
      if (old !== currentName && folderForm.test(old))
        await rm(join(this.#dataDir, old), { recursive: true, force: true });
    }
  }
}

/** Finding the secrets in so many characters takes some 50 ms, which is as long as check-ins should wait. */
const hiddenAtOnceMax = 32_768;

async function shownSources(policy: LivePolicy["policy"]): Promise<readonly SourceFile[]> {
  const { sources } = policy;
  if (!hasSecrets(policy)) return sources;
  if (sources.reduce((sum, { text }) => sum + text.length, 0) <= hiddenAtOnceMax) return hideSecrets(sources);
  const shown = await inThread({ sources });
  if (shown === null) throw new Error("hiding its secrets takes too long");
  return shown;
}

function exists(path: string): Promise<boolean> {
  return access(path).then(
    () => true,
    () => false,
  );
}

async function linkedTo(path: string): Promise<string | null> {
  try {
    return await readlink(path);
  } catch {
    return null;
  }
}

async function writeSynced(path: string, text: string): Promise<void> {
  const file = await open(path, "wx", fileMode);
  try {
    await file.writeFile(text);
    await file.sync();
  } finally {
    await file.close();
  }
}
