/**
 * Makes the backup of a running server. Database and policy files are first put into a snapshot folder, at the speed of
 * the disk, so a slow download neither grows the WAL nor misses a file that a publish removes (BK-2).
 */
import { randomUUID } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { copyFile, link, mkdir, readdir, rm, rmdir } from "node:fs/promises";
import { join } from "node:path";
import { hasTrait } from "../../core/kernel/errors/catalog.ts";
import { collect } from "../../adapters/backup/collect.ts";
import { withWaysBack } from "../../adapters/backup/database-health.ts";
import type { ServerConfig } from "../../adapters/config/server-config.ts";
import { wallMs } from "../../adapters/os/clock.ts";
import { hasRoomFor, secretFolderMode } from "../../adapters/os/files.ts";
import { asRefusal, Refused, systemCode } from "../../adapters/os/refused.ts";
import { damagedRefusal } from "../../adapters/sqlite/failure.ts";
import { inspectDatabase, type SqliteStore } from "../../adapters/sqlite/store.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { fileStoreFolder, snapshotFolder, spareBytes } from "./file-store.ts";

interface Server {
  readonly config: ServerConfig;
  readonly database: Pick<SqliteStore, "copyTo">;
  /** Receives the damage that the check of the database found, for the health checks; null when it is sound. */
  readonly onChecked: (damage: Refusal | null) => void;
}

/**
 * Streams the archive. `whyEmpty` is the reason why the server has no usable
 * database yet, if there is one. Throws `Refused`.
 */
export async function* backupOf(
  { config, database, onChecked }: Server,
  whyEmpty: Refusal | null,
): AsyncGenerator<Uint8Array> {
  // The server's database may be empty, or older than what the server has acknowledged.
  if (whyEmpty !== null) throw new Refused(whyEmpty);
  const requireSound = (refusal: Refusal | null): void => {
    const damage = refusal === null ? null : withWaysBack(refusal, config);
    if (damage === null || hasTrait(damage.code, "database")) onChecked(damage);
    if (damage !== null) throw new Refused(damage);
  };
  const { dataDir } = config;
  const snapshot = join(snapshotFolder(dataDir), randomUUID());
  const nowMs = wallMs();
  try {
    const file = join(dataDir, "db", "vigo.db");
    if (!existsSync(file)) requireSound(damagedRefusal(file, "the file was deleted while the server ran"));
    requireRoom(join(dataDir, "db"));
    await mkdir(join(snapshot, "files"), { recursive: true, mode: secretFolderMode });
    // Files are linked before and after the copy, because a publish may remove or add some meanwhile.
    await linkFiles(fileStoreFolder(dataDir), join(snapshot, "files"));
    await database.copyTo(join(snapshot, "vigo.db"));
    await linkFiles(fileStoreFolder(dataDir), join(snapshot, "files"));
    // The server answers from memory, so only this reading of the disk shows what a restore would meet.
    requireSound(await inspectDatabase(join(snapshot, "vigo.db")));
    yield* collect(config, snapshot, nowMs);
  } catch (caught) {
    throw asRefusal(snapshot, caught);
  } finally {
    await rm(snapshot, { recursive: true, force: true });
    // It stays if another backup has its snapshot there.
    await rmdir(snapshotFolder(dataDir)).catch(() => undefined);
  }
}

/** The copy must not be what fills the disk; a quarter more is for the WAL. */
function requireRoom(folder: string): void {
  const bytes = 1.25 * statSync(join(folder, "vigo.db")).size + 2 * spareBytes;
  if (hasRoomFor(folder, bytes)) return;
  const message = `The server needs ${Math.ceil(bytes / 1_048_576)} MiB free for a copy of its database.`;
  const next = "free some disk space, or stop vigosrv and run `vigocli backup create` on its host";
  throw new Refused({ code: "BACKUP_FAILED", message, value: folder, next });
}

async function linkFiles(from: string, to: string): Promise<void> {
  for (const name of existsSync(from) ? await readdir(from) : []) {
    const source = join(from, name);
    const target = join(to, name);
    if (name.startsWith(".") || existsSync(target)) continue;
    try {
      await link(source, target).catch(() => copyFile(source, target));
    } catch (caught) {
      if (systemCode(caught) !== "ENOENT") throw caught;
    }
  }
}
