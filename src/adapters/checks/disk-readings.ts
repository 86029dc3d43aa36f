/** What a server knows about its disk and the databases on it, and the summary that it tells its peers. */
import type { BoltId } from "../../core/kernel/id.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { wallText } from "../../core/kernel/time.ts";
import type { DiskReport } from "../../core/protocol/disk.ts";
import { countText } from "../wording/amount-text.ts";

export interface DatabaseState {
  readonly bytes: number | null;
  /** How it was deleted or replaced under the server. */
  readonly fault: string | null;
  /** What the last reading from the disk found: damage that a start would refuse, and damaged runs or entries. */
  readonly damage: string | null;
  readonly damagedRecords: number;
  /** Why the last attempt to read it had no result. */
  readonly unread: string | null;
  readonly readMs: number | null;
}

export interface CopyState extends DatabaseState {
  readonly primary: BoltId;
  /** The acknowledged commits that it lacked when it was opened, until its primary has sent more. */
  readonly lostCommits: number;
  readonly waitMs: number;
}

export interface DiskReadings {
  readonly own: DatabaseState;
  readonly copies: readonly CopyState[];
  /** The fault or damage of the server's own database, with the ways back. */
  readonly damage: Refusal | null;
  /** Whether the fault is one from which the server recovers without a loss. */
  readonly healsItself: boolean;
  /** The damaged records of its own database that no operator has accepted. */
  readonly damagedRecords: number;
  readonly lostWrites: { readonly foundMs: number; readonly commits: number | null } | null;
  readonly space: { readonly freeBytes: number; readonly sizeBytes: number } | null;
  /** Whether an ordered reading is under way. */
  readonly isReading: boolean;
}

/** Agents and other bolts wait no longer than this for an answer. */
export const commitWaitMaxMs = 10_000;

const gibibyte = 2 ** 30;

/** A share alone would warn too early on a large disk, and an amount alone always on a small one. */
export function spaceResult(space: DiskReadings["space"]): "ok" | "warning" | "failed" {
  if (space === null) return "ok";
  const { freeBytes, sizeBytes } = space;
  if (freeBytes < 0.02 * sizeBytes) return freeBytes < gibibyte ? "failed" : "warning";
  return freeBytes < Math.min(0.1 * sizeBytes, 20 * gibibyte) ? "warning" : "ok";
}

/** Why a takeover could not rely on this copy; null if nothing is known against it. */
export function copyFault({ fault, damage, damagedRecords, lostCommits }: CopyState): string | null {
  if (fault !== null || damage !== null) return `is damaged on the disk (${fault ?? damage})`;
  if (lostCommits > 0) return `lacks ${countText(lostCommits, "write")} that this server had acknowledged`;
  return damagedRecords > 0 ? recordsText(damagedRecords) : null;
}

export function recordsText(damagedRecords: number): string {
  return `has ${countText(damagedRecords, "damaged record")} among its runs and its journal`;
}

export function lossText({ foundMs, commits }: NonNullable<DiskReadings["lostWrites"]>): string {
  return commits === null
    ? `at ${wallText(foundMs)} another file had been put in the place of the database`
    : `at the start of ${wallText(foundMs)} the database lacked at least ${countText(commits, "acknowledged write")}`;
}

export function isHung(commitWaitMs: number, disk?: DiskReadings): boolean {
  return commitWaitMs > commitWaitMaxMs || disk?.copies.some(({ waitMs }) => waitMs > commitWaitMaxMs) === true;
}

/** A simulated disk has `DiskReadings` only once damage was found on it. */
export function diskReportOf(commitWaitMs: number, disk?: DiskReadings): DiskReport {
  const states: DiskReport["states"][number][] = isHung(commitWaitMs, disk) ? ["hung"] : [];
  if (disk === undefined) return { states, damagedCopies: [] };
  if (disk.own.fault !== null) states.push("deleted");
  else if (disk.damage !== null || disk.damagedRecords > 0) states.push("damaged");
  if (disk.lostWrites !== null) states.push("lost-writes");
  if (spaceResult(disk.space) !== "ok") states.push("low-space");
  if (disk.isReading) states.push("reading");
  return {
    states,
    damagedCopies: disk.copies.filter((copy) => copyFault(copy) !== null).map(({ primary }) => primary),
  };
}
