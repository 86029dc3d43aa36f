/**
 * Tells what a restore brings back of what was taken away. A server with peers learns it from them. One that is alone
 * cannot, so the backup is compared with the data that it replaces, if those can be read.
 */
import { existsSync, statSync } from "node:fs";
import { join } from "node:path";
import { broughtBack, type BroughtBack } from "../../../adapters/backup/brought-back.ts";
import { loadCopyOf } from "../../../adapters/backup/database-health.ts";
import { loadLosses } from "../../../adapters/backup/losses.ts";
import { loadMemberMarker } from "../../../adapters/config/member-marker.ts";
import { identityPath } from "../../../adapters/crypto/identity.ts";
import { wallText } from "../../../core/kernel/time.ts";
import type { Session } from "../session.ts";

/** `back` is null if it is not known. */
export type WhatIsBack = { readonly isAlone: false } | { readonly isAlone: true; readonly back: BroughtBack | null };

/** `unpacked` is the folder with the backup's data, and `createdMs` is when the backup was made. */
export async function findWhatIsBack(unpacked: string, dataDir: string, createdMs: number): Promise<WhatIsBack> {
  const marker = loadMemberMarker(unpacked);
  if (marker?.was === "member") return { isAlone: false };
  try {
    const isSameServer = loadMemberMarker(dataDir)?.key === marker?.key && existsSync(join(dataDir, "db", "vigo.db"));
    const scratch = join(unpacked, "check");
    const present =
      isSameServer && !hasForgotten(dataDir, createdMs) ? await loadCopyOf(join(dataDir, "db"), scratch) : null;
    if (present === null || present.rows.length === 0) return { isAlone: true, back: null };
    return { isAlone: true, back: broughtBack(present, await loadCopyOf(join(unpacked, "db"), scratch)) };
  } catch {
    // A damaged database is the usual reason for a restore.
    return { isAlone: true, back: null };
  }
}

/**
 * Whether the present data may lack changes since the backup, because they have lost writes or were themselves restored
 * after it was made. A restore writes the file of the key anew, and a running server does not.
 */
function hasForgotten(dataDir: string, createdMs: number): boolean {
  return statSync(identityPath(dataDir)).mtimeMs > createdMs || loadLosses(dataDir, createdMs).writes !== null;
}

export function noteWhatIsBack(session: Session, found: WhatIsBack, createdMs: number): void {
  if (!found.isAlone) {
    session.note(
      "The restore does not bring back machines removed or enrollment tokens revoked since the backup. " +
        "The server gets those changes from its peers before it serves machines.",
    );
  } else if (found.back === null) {
    const what = "removed machines are served again, and revoked or spent enrollment tokens are valid again";
    session.complain(`Warning: the restore undoes changes made after ${wallText(createdMs)}: ${what}.`);
    session.note(
      "Check `vigocli envoys list` and `vigocli envoys token list`, and repeat those removals and revocations.",
    );
  } else noteList(session, found.back);
}

function noteList(session: Session, { envoys, revokedTokens, usedTokens }: BroughtBack): void {
  const lines = [
    ...envoys.map(({ envoy, hostname }) => `the removed machine ${hostname}: vigocli envoys remove ${envoy}`),
    ...revokedTokens.map((id) => `the revoked enrollment token ${id}: vigocli envoys token revoke ${id.slice(0, 12)}`),
    ...usedTokens.map((id) => `spent uses of the enrollment token ${id}`),
  ];
  if (lines.length === 0)
    return session.note("No machine was removed, and no enrollment token revoked or used, since the backup.");
  session.complain(["Warning: the restore brings these back.", ...lines].join("\n  "));
}
