/**
 * Finds out whether the key of a stopped server still counts in its spanner, by reading the roster from its database as
 * the next start would. `spanner identity --new` needs to know this before it replaces the key.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { standingIn } from "../../../core/rooms/spanner/membership/own-phase.ts";
import { boltIdOf, type BoltId } from "../../../core/kernel/id.ts";
import type { RefusalCode } from "../../../core/kernel/refusal.ts";
import { Roster } from "../../../core/roster/roster.ts";
import type { RosterView } from "../../../core/roster/view.ts";
import { loadMemberMarker } from "../../../adapters/config/member-marker.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { openSqliteStore } from "../../../adapters/sqlite/store.ts";
import { hasIdentity, openIdentity } from "../../../adapters/crypto/identity.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { openMasterKey } from "../../../adapters/os/secrets.ts";

export interface KeyStatus {
  /** The server's key; null when there is none, or its file cannot be opened. */
  readonly key: BoltId | null;
  /** `unreadable`: the key or the database is damaged. `set aside`: an interrupted run has begun to replace them. */
  readonly phase: StatusJson["phase"] | "unreadable" | "set aside";
  /** The reason for the phase, as one sentence. */
  readonly why: string;
  /** Whether the server has lost its database, now or at some earlier time. */
  readonly hasLostDatabase?: boolean;
}

const damage = new Set<RefusalCode>(["IDENTITY_CORRUPT", "DATABASE_DAMAGED"]);

/** The data directory must be locked. A damaged key or database gives `unreadable`; other errors throw `Refused`. */
export async function readKeyStatus(dataDir: string): Promise<KeyStatus> {
  let key: BoltId | null = null;
  try {
    if (!hasIdentity(dataDir)) return { key, phase: "unadmitted", why: "It has no key yet; the next start makes one." };
    const { bytes } = openMasterKey(dataDir);
    key = boltIdOf(openIdentity(dataDir, bytes, createEd25519()).key.publicKey);
    const view = await readView(dataDir);
    // The marker is a file outside the database which records that this key was a member.
    const marker = loadMemberMarker(dataDir);
    if (marker?.key === key && view.genesis === null)
      return { key, phase: "unadmitted", why: "It has lost its database.", hasLostDatabase: true };
    const standing = standingIn(view, key);
    // A server that has missed earlier rows cannot store the row by which it is out, so only the marker tells.
    if (standing.phase === "member" && marker?.key === key && marker.was === "out")
      return { key, phase: "removed", why: "Another bolt has told it that it is out of the spanner." };
    return { key, ...standing, hasLostDatabase: marker?.key === key && marker.hasLostDatabase };
  } catch (caught) {
    if (!(caught instanceof Refused)) throw caught;
    const { refusal } = caught;
    if (!damage.has(refusal.code)) throw new Refused(refusal, caught);
    return { key, phase: "unreadable", why: refusal.message };
  }
}

async function readView(dataDir: string): Promise<RosterView> {
  const roster = Roster.create();
  const path = join(dataDir, "db", "vigo.db");
  if (!existsSync(path)) return roster.view();
  const database = await openSqliteStore(path, { verifier: createEd25519() });
  try {
    roster.merge(database.saved.rows);
    return roster.view();
  } finally {
    await database.close();
  }
}
