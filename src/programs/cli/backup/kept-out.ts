/**
 * Changes an unpacked backup so that it lets nobody back in (BK-106). It gets the removals, revocations, freezes and
 * admin token of the data that it replaces. Without those, it gets a new admin token, and its access tokens are
 * suspended. All this happens before the swap, so no server ever starts on the backup as it was made.
 */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { loadCopyOf } from "../../../adapters/backup/database-health.ts";
import { keptPauses } from "../../../adapters/backup/kept-pauses.ts";
import { knownSinceMs, saveKeptSince } from "../../../adapters/backup/losses.ts";
import { folderOfReplaced } from "../../../adapters/backup/swap.ts";
import { suspendedAdvice } from "../../../adapters/checks/token-checks.ts";
import { loadMemberMarker } from "../../../adapters/config/member-marker.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { loadAdminToken, replaceAdminToken } from "../../../adapters/os/admin-token.ts";
import { makeFolder, saveFile, secretFileMode, secretFolderMode } from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { openSqliteStore } from "../../../adapters/sqlite/store.ts";
import { JournalWriter } from "../../../core/bolt/journal-writer.ts";
import { wallText } from "../../../core/kernel/time.ts";
import type { SavedState, Write } from "../../../core/protocol/durable.ts";
import { savedPages } from "../../../core/protocol/removals.ts";
import { RemovalLog } from "../../../core/rooms/fleet/envoys/removals/removal-log.ts";
import { filesNamedBy, keptRemovals } from "../../../adapters/backup/kept-removals.ts";
import { reportOf } from "../../../core/rooms/policy/pauses/in-force.ts";
import { failedWrite } from "../../../core/rooms/storage.ts";
import type { BoltId } from "../../../core/kernel/id.ts";
import { drawSecret } from "../../admin-api/access/access-tokens.ts";
import { restoredTokens } from "../../admin-api/access/restored-tokens.ts";
import { loadTokenFile, saveTokenFile } from "../../admin-api/access/token-file.ts";
import type { Session } from "../session.ts";

export interface BroughtBack {
  /** These two are always empty. */
  readonly envoys: readonly { readonly envoy: string; readonly hostname: string }[];
  readonly revokedTokens: readonly string[];
  /** The ids of the enrollment tokens for many machines whose count of uses goes back. */
  readonly usedTokens: readonly string[];
}

export interface KeptOut {
  /** What a server without peers accepts again; null if it has peers, or its present data cannot tell. */
  readonly broughtBack: BroughtBack | null;
  readonly hasNewAdminToken: boolean;
  /** The names of the access tokens that wait for `auth token confirm`. */
  readonly suspendedTokens: readonly string[];
  /** The freezes and holds of a standalone server that stay in force, each with its pattern or hostname. */
  readonly keptPauses: readonly { readonly kind: string; readonly machines: string }[];
}

interface Restoring {
  /** The unpacked backup, and the key of its server. */
  readonly folder: string;
  readonly key: string;
  /** When the backup was made. */
  readonly createdMs: number;
  readonly dataDir: string;
  readonly nowMs: number;
}

/** Whether the data that a restore replaces are those of the server with this key. */
export async function isOfServer(dataDir: string, key: string): Promise<boolean> {
  return (await readPart(dataDir, "bolt", loadMemberMarker))?.key === key;
}

export async function keepOut({ folder, key, createdMs, dataDir, nowMs }: Restoring): Promise<KeptOut> {
  const scratch = join(folder, "check");
  const isSameServer = await isOfServer(dataDir, key);
  const read = <Value>(part: string, load: (parent: string) => Value): Promise<Awaited<Value> | undefined> =>
    isSameServer ? readPart(dataDir, part, load) : Promise.resolve(undefined);
  const replaced = await read("db", (parent) => loadCopyOf(join(parent, "db"), scratch));
  const tokens = await read("secrets", (parent) => loadTokenFile(parent, key).tokens);
  const backup = await loadCopyOf(join(folder, "db"), scratch);
  // Data that are older than the backup, such as the snapshot of a disk, know nothing of what came after it.
  const isLost = replaced === undefined || (replaced.rows.length === 0 && backup.rows.length > 0);
  const sinceMs = (await read("bolt", knownSinceMs)) ?? Infinity;
  const isLater = !isLost && sinceMs <= createdMs && journalEnd(replaced) >= journalEnd(backup);
  const pauses = await read("db", () => replaced && keptPauses(replaced, backup, isLater, nowMs));
  const writes = replaced === undefined ? [] : [...keptRemovals(replaced, backup, key), ...(pauses?.writes ?? [])];
  await addWrites(folder, writes);
  for (const digest of new Set(filesNamedBy(writes))) await keepFile(digest, dataDir, folder);
  if (isLater) saveKeptSince(folder, sinceMs);
  const adminToken = isLater ? await read("secrets", (parent) => loadAdminToken(parent)) : undefined;
  replaceAdminToken(folder, adminToken ?? drawSecret());
  const file = loadTokenFile(folder, key);
  const kept = restoredTokens(file.tokens, tokens ?? [], isLater, nowMs);
  saveTokenFile(folder, { ...file, tokens: kept });
  const isKnown = isLater && !hasPeers(folder);
  return {
    broughtBack: isKnown ? { envoys: [], revokedTokens: [], usedTokens: unloggedUses(replaced, backup, key) } : null,
    hasNewAdminToken: adminToken === undefined,
    suspendedTokens: kept.flatMap(({ name, isSuspended }) => (isSuspended === true ? [name] : [])),
    keptPauses: (pauses?.inForce ?? []).map((one) => ({ kind: one.kind, machines: reportOf(one).machines })),
  };
}

export function hasPeers(folder: string): boolean {
  return loadMemberMarker(folder)?.was === "member";
}

/** Undefined if the part cannot be read. Damage is the usual reason for a restore. */
async function readPart<Value>(
  dataDir: string,
  part: string,
  load: (parent: string) => Value,
): Promise<Awaited<Value> | undefined> {
  try {
    const parent = folderOfReplaced(dataDir, part);
    return parent === null ? undefined : await load(parent);
  } catch {
    return undefined;
  }
}

function journalEnd({ settings }: SavedState): number {
  return JournalWriter.initial(settings).head.seq;
}

async function addWrites(folder: string, writes: readonly Write[]): Promise<void> {
  if (writes.length === 0) return;
  const { store, close } = await openSqliteStore(join(folder, "db", "vigo.db"), { verifier: createEd25519() });
  const failure = await new Promise<Parameters<typeof failedWrite>[0] | null>((resolve) =>
    store.commit(writes, resolve),
  );
  await close();
  if (failure !== null) throw new Refused(failedWrite(failure));
}

/** A file that cannot be read is left out. The server then reports it as missing, as after any damage. */
async function keepFile(digest: string, dataDir: string, folder: string): Promise<void> {
  const files = join("db", "files");
  const bytes = await readPart(dataDir, "db", (parent) => readFileSync(join(parent, files, digest)));
  if (bytes === undefined) return;
  makeFolder(join(folder, files), secretFolderMode);
  saveFile(join(folder, files, digest), bytes, secretFileMode);
}

function unloggedUses(replaced: SavedState, backup: SavedState, key: string): string[] {
  const log = new RemovalLog(savedPages(replaced));
  const known = new Set(backup.envoys.map(({ record }) => record.envoy));
  const used = new Set(replaced.envoys.flatMap(({ record }) => (known.has(record.envoy) ? [] : (record.token ?? []))));
  return [...used].filter((id) => !log.isRevoked(id) && log.usesOf(id, key as BoltId).length === 0);
}

/** `createdMs` is when the backup was made. */
export function noteKeptOut(session: Session, kept: KeptOut, folder: string, createdMs: number): void {
  const { broughtBack, hasNewAdminToken, suspendedTokens } = kept;
  if (hasPeers(folder)) {
    session.note(
      "The restore does not bring back machines removed or enrollment tokens revoked since the backup. " +
        "The server gets those changes from its peers before it serves machines.",
    );
  } else if (broughtBack !== null)
    session.note("The restore keeps the removals and revocations of the data that it replaces.");
  else {
    const what = "removed machines are served again, and revoked or spent enrollment tokens are valid again";
    session.complain(`Warning: the restore undoes changes made after ${wallText(createdMs)}: ${what}.`);
    session.note(
      "Check `vigocli envoys list` and `vigocli envoys token list`, and repeat those removals and revocations.",
    );
  }
  for (const id of broughtBack?.usedTokens ?? [])
    session.complain(`Warning: the uses of the enrollment token ${id} since the backup no longer count.`);
  const pauses = kept.keptPauses.map(({ kind, machines }) => `the ${kind === "freeze" ? kind : "hold"} of ${machines}`);
  if (pauses.length > 0) session.note(`The restore keeps ${pauses.join(", ")}.`);
  if (hasNewAdminToken) session.note("The server gets a new admin token, in secrets/admin.token.");
  else session.note("The admin token stays, and access tokens that were revoked or rotated since the backup stay so.");
  if (suspendedTokens.length === 0) return;
  session.complain(
    `Warning: these access tokens may have been revoked since the backup, and are suspended: ${suspendedTokens.join(", ")}.`,
  );
  session.note(`After the start, ${suspendedAdvice}.`);
}
