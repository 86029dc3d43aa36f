/** Checks whether the database of a stopped server would open, and words the ways to recover a damaged one. */
import { constants, existsSync, mkdirSync, rmSync } from "node:fs";
import { copyFile } from "node:fs/promises";
import { join } from "node:path";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { quoted } from "../../core/kernel/text.ts";
import type { SavedState } from "../../core/protocol/durable.ts";
import { loadMemberMarker } from "../config/member-marker.ts";
import type { ServerConfig } from "../config/server-config.ts";
import { createEd25519 } from "../crypto/ed25519.ts";
import { secretFolderMode } from "../os/files.ts";
import { openSqliteStore } from "../sqlite/store.ts";

/**
 * Returns the state that a start would load from this `db/`. Opening upgrades a database's layout, and this one may
 * belong to an older server, so a copy is opened in `scratch`, a folder that is made and removed here. Rejects with
 * `Refused`, or the system's error.
 */
export async function loadCopyOf(folder: string, scratch: string): Promise<SavedState> {
  mkdirSync(scratch, { mode: secretFolderMode });
  try {
    for (const name of ["vigo.db", "vigo.db-wal"]) {
      const path = join(folder, name);
      if (existsSync(path)) await copyFile(path, join(scratch, name), constants.COPYFILE_FICLONE);
    }
    const { saved, close } = await openSqliteStore(join(scratch, "vigo.db"), { verifier: createEd25519() });
    await close();
    return saved;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

/** Whether a start without a database would take it back from a standby (SB-24). */
export function hasStandby({ dataDir, peers }: ServerConfig): boolean {
  return peers.standby !== null && existsSync(join(dataDir, "bolt", "standby.json"));
}

/** Adds to DATABASE_DAMAGED the ways to recover that this server has. Other refusals are returned unchanged. */
export function withWaysBack(refusal: Refusal, config: ServerConfig): Refusal {
  const { dataDir, mode, peers } = config;
  if (refusal.code !== "DATABASE_DAMAGED") return refusal;
  const folder = join(dataDir, "db");
  const value = join(folder, "vigo.db");
  const restore = "vigocli backup restore FILE --replace";
  const aside = `run mv -T ${quoted(folder)} ${quoted(`${folder}.damaged`)}, and start vigosrv`;
  if (hasStandby(config)) {
    const next =
      `stop vigosrv, ${aside}. It then recovers the database from its standby ${peers.standby}. ` +
      `To use a backup instead, run ${restore}`;
    return { ...refusal, value, next };
  }
  const again = `vigocli ${mode === "spanner" ? "spanner bolt" : "peer"} join --again`;
  const otherwise =
    loadMemberMarker(dataDir)?.was === "member" ? `. If you have no backup, ${aside}. Then run ${again}` : "";
  return { ...refusal, value, next: `stop vigosrv, then run ${restore}${otherwise}` };
}
