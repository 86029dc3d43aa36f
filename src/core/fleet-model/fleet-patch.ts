/**
 * Encodes the changes to a bolt's list of envoys for a peer that holds the previous version of that list. A "patch"
 * names a changed row by its index in that version, and has only the fields that differ. That takes about 7 bytes
 * instead of the 85 of a whole row; nearly all fleet traffic between bolts is of this kind (docs/contributing/decisions/machines.md).
 */
import { decoding, Malformed, Reader, Writer } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { fleetRow, reachabilities, rowPlacedByAll, type FleetRowFields, type FleetRow } from "./fleet-row.ts";
import type { FleetTree } from "./fleet-tree.ts";
import { drifts, statuses } from "./run-codec.ts";
import { readHeight } from "./statement.ts";
import { invariant } from "../kernel/assert.ts";

export interface RowPatch {
  /** Place of the row in the version before; rising from patch to patch. */
  readonly at: number;
  /** The groups of fields that differ, each whole: state, run, policy, placement. */
  readonly changes: Partial<FleetRowFields>;
  /** The new row, shared between simulated bolts; it is not sent. */
  readonly row: FleetRow | null;
}

/** The patch from one row to another. */
export function diffRows(at: number, before: FleetRow, row: FleetRow): RowPatch {
  const { placedBy, status, drift, reachability, lastRun, lastRunMs, policyVersion, fingerprint } = row;
  const { fence, generation } = row;
  const changes: Partial<FleetRowFields> = {};
  const isSameHealth = before.status === status && before.drift === drift;
  if (!isSameHealth || before.placedBy !== placedBy || before.reachability !== reachability)
    Object.assign(changes, { placedBy, status, drift, reachability });
  if (before.lastRun !== lastRun || before.lastRunMs !== lastRunMs) Object.assign(changes, { lastRun, lastRunMs });
  if (before.policyVersion !== policyVersion || before.fingerprint !== fingerprint)
    Object.assign(changes, { policyVersion, fingerprint });
  if (before.fence !== fence || before.generation !== generation) Object.assign(changes, { fence, generation });
  return { at, changes, row };
}

/** The patched row; null when there is none at that place. */
export function applyPatch(held: FleetTree, { at, changes, row }: RowPatch): FleetRow | null {
  const before = held.rowAt(at);
  return before === undefined ? null : (row ?? fleetRow({ ...before, ...changes }));
}

/** Approximate size of a patch in bytes. */
export function patchSize({ changes }: RowPatch): number {
  return changes.fingerprint === undefined ? 12 : 32;
}

/** The bits of a patch's mask: which groups of fields follow. `samePolicy` repeats the policy sent last. */
const has = { state: 1, run: 2, policy: 4, samePolicy: 8, placement: 16 } as const;
const fingerprintBytes = 16;

/**
 * Encodes patches, whose `at` must rise. Each is written relative to `last`, which `decodePatches` rebuilds with the
 * same function `after`. A patch is the number of rows skipped, a mask, and the groups that the mask names:
 *
 *   has.state        placedBy, status, drift and reachability, in one byte
 *   has.run          lastRun, then the sign and size of `lastRunMs - last.lastRunMs`
 *   has.policy       policyVersion, fingerprint
 *   has.samePolicy   nothing; after a publish many rows change to the policy in `last`
 *   has.placement    fence, generation
 *
 * Groups have no lengths. One that the mask names but that is not written would shift all the bytes after it.
 */
export function encodePatches(patches: readonly RowPatch[]): Uint8Array {
  const writer = new Writer();
  let last: PatchContext = none;
  for (const { at, changes } of patches) {
    const { placedBy, status, drift, reachability, lastRun, lastRunMs, policyVersion, fingerprint } = changes;
    const isSamePolicy = fingerprint === last.fingerprint && policyVersion === last.policyVersion;
    const policyBit = fingerprint === undefined ? 0 : isSamePolicy ? has.samePolicy : has.policy;
    const mask = (status === undefined ? 0 : has.state) + (lastRun === undefined ? 0 : has.run) + policyBit;
    writer.varint(at - last.at - 1).byte(mask + (changes.fence === undefined ? 0 : has.placement));
    if (placedBy !== undefined && status !== undefined && drift !== undefined && reachability !== undefined) {
      // The state is one byte. From the top: 3 bits of placedBy, 2 of status, 2 of drift, and 1 of reachability.
      const codes = [rowPlacedByAll.indexOf(placedBy), statuses.indexOf(status), drifts.indexOf(drift)] as const;
      writer.byte(codes[0] * 32 + codes[1] * 8 + codes[2] * 2 + reachabilities.indexOf(reachability));
    } else invariant(status === undefined, "a patch has a status without the rest of its state");
    if (lastRun !== undefined && lastRunMs !== undefined) {
      // Recent runs are close in time, so `deltaMs` is short. It needs a sign, because rows are ordered by hostname.
      const deltaMs = lastRunMs - last.lastRunMs;
      writer
        .varint(lastRun)
        .byte(deltaMs < 0 ? 1 : 0)
        .varint(Math.abs(deltaMs));
    } else invariant(lastRun === undefined, "a patch has a run without its time");
    if (policyBit === has.policy) writer.varint(policyVersion ?? 0).blob(fromHex(fingerprint ?? ""));
    if (changes.fence !== undefined) writer.varint(changes.fence).varint(changes.generation ?? 0);
    last = after(last, at, changes);
  }
  return writer.finish();
}

/** Decodes patches from untrusted bytes. */
export function decodePatches(bytes: Uint8Array): RowPatch[] | Malformed {
  return decoding(() => {
    const reader = new Reader(bytes);
    const patches: RowPatch[] = [];
    let last: PatchContext = none;
    while (reader.left() > 0) {
      const at = last.at + 1 + reader.varint();
      const mask = reader.byte();
      if (mask > 31 || (mask & (has.policy + has.samePolicy)) === has.policy + has.samePolicy) {
        throw new Malformed("a patch that this version does not know");
      }
      const changes: Partial<FleetRowFields> = {
        ...((mask & has.state) === 0 ? {} : readState(reader.byte())),
        ...((mask & has.run) === 0 ? {} : readRun(reader, last)),
        ...((mask & has.policy) === 0 ? {} : readPolicy(reader)),
        ...((mask & has.samePolicy) === 0 ? {} : policyOf(last)),
        ...((mask & has.placement) === 0 ? {} : readHeight(reader)),
      };
      patches.push({ at, changes, row: null });
      last = after(last, at, changes);
    }
    return patches;
  });
}

/** Values of the patches before, which the next one refers to. */
interface PatchContext {
  readonly at: number;
  readonly lastRunMs: number;
  readonly policyVersion: number | null;
  readonly fingerprint: string | null;
}
const none: PatchContext = { at: -1, lastRunMs: 0, policyVersion: null, fingerprint: null };

function after(
  last: PatchContext,
  at: number,
  { lastRunMs, policyVersion, fingerprint }: Partial<FleetRowFields>,
): PatchContext {
  return {
    at,
    lastRunMs: lastRunMs ?? last.lastRunMs,
    policyVersion: policyVersion ?? last.policyVersion,
    fingerprint: fingerprint ?? last.fingerprint,
  };
}

function readState(code: number): Partial<FleetRowFields> {
  const placedBy = rowPlacedByAll[code >> 5];
  const status = statuses[(code >> 3) & 3];
  const drift = drifts[(code >> 1) & 3];
  const reachability = reachabilities[code & 1];
  const isKnown = placedBy !== undefined && status !== undefined && drift !== undefined && reachability !== undefined;
  if (!isKnown) throw new Malformed("a state that this version does not know");
  return { placedBy, status, drift, reachability };
}

function readRun(reader: Reader, last: PatchContext): Partial<FleetRowFields> {
  const lastRun = reader.varint();
  const isEarlier = reader.byte() === 1;
  const step = reader.varint();
  const lastRunMs = last.lastRunMs + (isEarlier ? -step : step);
  if (lastRunMs < 0 || !Number.isSafeInteger(lastRunMs)) throw new Malformed("a time out of bounds");
  return { lastRun, lastRunMs };
}

function readPolicy(reader: Reader): Partial<FleetRowFields> {
  const policyVersion = reader.varint();
  const fingerprint = reader.blob(fingerprintBytes);
  if (fingerprint.length % fingerprintBytes !== 0) throw new Malformed("a fingerprint of another length");
  return { policyVersion, fingerprint: toHex(fingerprint) };
}

function policyOf({ policyVersion, fingerprint }: PatchContext): Partial<FleetRowFields> {
  if (policyVersion === null || fingerprint === null) throw new Malformed("the policy of no patch before");
  return { policyVersion, fingerprint };
}
