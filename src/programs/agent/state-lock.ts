/**
 * The lock of a state directory (AG-1). While the disk accepts no writes, the lock is a file in /dev/shm; it moves to
 * the disk once that is possible (AG-19).
 */
import { createHash } from "node:crypto";
import { rmSync } from "node:fs";
import { lockDataDir, lockHolder, type DataDirLock } from "../../adapters/os/lockfile.ts";
import { makeFolder, secretFolderMode } from "../../adapters/os/files.ts";
import { Refused } from "../../adapters/os/refused.ts";
import { requireSecretMode } from "../../adapters/os/secrets.ts";

/** Linux keeps this folder in memory, and all users can write to it. */
const memory = "/dev/shm";
const retryMs = 2_000;

/** The process that holds the lock, on disk or in memory; null when none does. */
export function stateLockHolder(folder: string): number | null {
  const inMemory = memoryOf(folder);
  return lockHolder(folder) ?? (isOwn(inMemory) ? lockHolder(inMemory) : null);
}

/** Throws `Refused` as `lockDataDir` does, also when the directory is held in memory. */
export function lockOnDisk(folder: string, onLost: () => void): DataDirLock {
  if (stateLockHolder(folder) !== null) throw busy(folder);
  return lockDataDir(folder, onLost);
}

/** The lock while the disk is unwritable. `onLost` is called if another process locks the recovered disk first. */
export function lockInMemory(folder: string, onLost: () => void): DataDirLock {
  let lock = lockMemory(memoryOf(folder));
  const retry = setInterval(() => {
    try {
      const onDisk = lockDataDir(folder, onLost);
      clearInterval(retry);
      lock?.release();
      lock = onDisk;
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
      if (caught.refusal.code === "DATA_DIR_BUSY") onLost();
    }
  }, retryMs).unref();
  return {
    release: () => {
      clearInterval(retry);
      lock?.release();
    },
  };
}

/** Keeps an agent from starting, without a write to its directory. Null where there is no lock in memory. */
export function lockOut(folder: string): DataDirLock | null {
  return lockMemory(memoryOf(folder));
}

function busy(folder: string): Refused {
  return new Refused({ code: "DATA_DIR_BUSY", message: "Another process holds this directory.", value: folder });
}

/** Null if there is no /dev/shm, or another user has taken the name. The agent then goes on without this lock. */
function lockMemory(path: string): DataDirLock | null {
  try {
    makeFolder(path, secretFolderMode);
    requireSecretMode(path);
    const lock = lockDataDir(path);
    return {
      release: () => {
        lock.release();
        rmSync(path, { recursive: true, force: true });
      },
    };
  } catch (caught) {
    if (!(caught instanceof Refused) || caught.refusal.code === "DATA_DIR_BUSY") throw caught;
    return null;
  }
}

function memoryOf(folder: string): string {
  const name = createHash("sha256").update(folder).digest("hex").slice(0, 32);
  return `${memory}/vigo-${process.getuid?.() ?? 0}-${name}`;
}

/** Only a lock of this user counts, or another user could keep the agent from starting. */
function isOwn(path: string): boolean {
  try {
    requireSecretMode(path);
    return true;
  } catch (caught) {
    if (caught instanceof Refused) return false;
    throw caught;
  }
}
