/** What the database of a stopped server tells: whether it could start on it, and in which spanner. */
import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { hasTrait } from "../../../core/kernel/errors/catalog.ts";
import type { SavedState } from "../../../core/protocol/durable.ts";
import { hasInheritedPatterns } from "../../../core/rooms/spanner/membership/claim.ts";
import { pairId } from "../../../core/roster/pairs.ts";
import { claimOf, claimTexts } from "../../../core/roster/rest.ts";
import { Roster } from "../../../core/roster/roster.ts";
import { isStandalone } from "../../../core/roster/view.ts";
import { hasStandby, loadCopyOf, withWaysBack } from "../../../adapters/backup/database-health.ts";
import { loadMemberMarker } from "../../../adapters/config/member-marker.ts";
import type { ServerConfig } from "../../../adapters/config/server-config.ts";
import { requireDisk } from "../../../adapters/os/data-disk.ts";
import { lockHolder, runningServer } from "../../../adapters/os/lockfile.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { failedBy, type Finding } from "../../../adapters/status/finding.ts";
import { withScratch } from "../backup/backup-file.ts";

/**
 * Adds the finding about the database to `stopped`, the findings that the server is down. If the database is the cause,
 * their advice points to it instead of suggesting a start.
 */
export async function withDatabaseFindings(stopped: readonly Finding[], config: ServerConfig): Promise<Finding[]> {
  const found = await databaseFinding(config);
  if (found === null) return [...stopped];
  const isCause = (one: Finding): boolean => found.result === "failed" && /^(?:server$|port )/u.test(one.check);
  return [found, ...stopped.map((one) => (isCause(one) ? { ...one, next: `see the check ${found.check}` } : one))];
}

/** Opens a copy of the database as a start would. Returns null if nothing is wrong, or if there is nothing to check. */
async function databaseFinding(config: ServerConfig): Promise<Finding | null> {
  const { dataDir } = config;
  const check = "database";
  const folder = join(dataDir, "db");
  try {
    requireDisk(dataDir);
    // A running server or a restore writes the database, so a copy of it would prove nothing.
    if (lockHolder(dataDir) !== null) return null;
    // The marker is a file beside the database which records that this server has had a roster. If there is one while
    // the database has no roster rows, and no restored database is waiting, then the database was lost.
    const marker = loadMemberMarker(dataDir);
    if (marker === null && !existsSync(folder)) return null;
    const rows = await storedRows(folder);
    if (marker === null || rows.length > 0 || existsSync(join(folder, "vigo.db.restored"))) return null;
    const message = "This server has lost its database.";
    const next = hasStandby(config)
      ? `start vigosrv, which takes its database back from its standby ${config.peers.standby ?? ""}`
      : "run `vigocli backup restore FILE --replace`. If you have no backup, start vigosrv and run vigocli doctor";
    return failedBy(check, { code: "DATABASE_LOST", message, value: folder, next });
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    const { refusal } = caught;
    if (refusal.code === "DATA_DISK_MISSING") return failedBy("disk", refusal);
    if (hasTrait(refusal.code, "database")) return failedBy(check, withWaysBack({ ...refusal, value: folder }, config));
    const next = "run this as root or the server's user, with room for a copy of the database in TMPDIR";
    return { check, result: "warning", says: `was not checked: ${refusal.message}`, next };
  }
}

/** What a server cannot change while it is in a spanner or a pair. */
export interface Membership {
  /** Null in a pair, which takes the id that its servers are given. */
  readonly spannerId: string | null;
  /** Null once it is no member. */
  readonly name: string | null;
  /** The `claimTexts` that it has on the roster; null unless it is a member of a spanner. */
  readonly claim: readonly string[] | null;
  /** Set if it is known to have the patterns of the bolt that it has succeeded. */
  readonly hasInherited?: boolean;
}

/** Null if the stopped server is in no spanner or pair, or its database cannot be read. */
export async function storedMembership({ dataDir }: ServerConfig): Promise<Membership | null> {
  try {
    const marker = runningServer(dataDir) === null ? loadMemberMarker(dataDir) : null;
    if (marker === null) return null;
    const roster = Roster.create();
    roster.merge(await storedRows(join(dataDir, "db")));
    const view = roster.view();
    if (view.genesis === null || isStandalone(view)) return null;
    const own = view.members.find(({ id }) => id === marker.key);
    const spannerId = view.spannerId === pairId ? null : view.spannerId;
    if (own === undefined || spannerId === null) return { spannerId, name: own?.name ?? null, claim: null };
    const hasInherited = hasInheritedPatterns({ self: own.id, roster });
    return { spannerId, name: own.name, claim: claimTexts(claimOf(own)), hasInherited };
  } catch (caught) {
    if (caught instanceof Refused) return null;
    throw caught;
  }
}

async function storedRows(folder: string): Promise<SavedState["rows"]> {
  const scratch = join(tmpdir(), `vigo-doctor-${randomUUID()}`);
  return (await withScratch(scratch, () => loadCopyOf(folder, scratch))).rows;
}
