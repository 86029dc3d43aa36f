/** Finds what a restore brings back: the machines and enrollment tokens that the present data refuse and a backup does not. */
import { comparePlacements } from "../../core/fleet-model/placement.ts";
import { placementOf } from "../../core/fleet-model/record.ts";
import { entriesOf, type RemovalEntry } from "../../core/fleet-model/removal-page.ts";
import type { EnvoyId } from "../../core/kernel/id.ts";
import type { SavedState } from "../../core/protocol/durable.ts";
import { savedPages } from "../../core/protocol/removals.ts";
import { savedEnrollmentTokens } from "../../core/rooms/envoys/enrollment/token-store.ts";
import { Ledger } from "../../core/rooms/envoys/records/ledger.ts";
import { RemovalLog } from "../../core/rooms/envoys/removals/removal-log.ts";

export interface BroughtBack {
  /** Machines that were removed since the backup. */
  readonly envoys: readonly { readonly envoy: string; readonly hostname: string }[];
  /** The ids of the tokens that were revoked since, and of those that were used since and are not revoked. */
  readonly revokedTokens: readonly string[];
  readonly usedTokens: readonly string[];
}

export function broughtBack(present: SavedState, backup: SavedState): BroughtBack {
  const now = ledgerOf(present);
  const then = ledgerOf(backup);
  const removed = new Set<EnvoyId>();
  const used = new Set<string>();
  for (const { record } of present.envoys) {
    if (record.state.type === "removed") removed.add(record.envoy);
    if (record.token !== null && now.usesOf(record.token) > then.usesOf(record.token)) used.add(record.token);
  }
  const revoked = revokedIn(present);
  for (const entry of newEntries(now.log, then.log)) {
    if (entry.type === "removal") removed.add(entry.envoy);
    if (entry.type === "revocation") revoked.add(entry.token);
  }
  const revokedThen = revokedIn(backup);
  return {
    envoys: [...removed].flatMap((envoy) => removedSince(envoy, now, then)),
    revokedTokens: [...revoked].filter((id) => !revokedThen.has(id) && !then.log.isRevoked(id)),
    usedTokens: [...used].filter((id) => !revoked.has(id) && !now.log.isRevoked(id)),
  };
}

function ledgerOf(saved: SavedState): Ledger {
  return new Ledger(saved.envoys, new RemovalLog(savedPages(saved)));
}

function revokedIn({ settings }: SavedState): Set<string> {
  return new Set(savedEnrollmentTokens(settings).flatMap(({ id, isRevoked }) => (isRevoked ? [id] : [])));
}

/** The entries of the pages that the earlier log lacks, or has a shorter version of. */
function* newEntries(now: RemovalLog, then: RemovalLog): Generator<RemovalEntry, void, undefined> {
  for (const page of now.pages().values()) if (then.placeOf(page) !== "held") yield* entriesOf(page.payload);
}

function removedSince(envoy: EnvoyId, now: Ledger, then: Ledger): BroughtBack["envoys"] {
  const record = now.recordOrRemoval(envoy);
  if (record?.state.type !== "removed") return [];
  const before = then.recordOrRemoval(envoy);
  const wasOut = before?.state.type === "removed" && comparePlacements(placementOf(before), record.state.last) >= 0;
  return wasOut ? [] : [{ envoy, hostname: record.hostname }];
}
