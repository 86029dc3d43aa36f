/**
 * Lets a standby recover roster rows from its copy of the primary's database (SB-38). A primary acknowledges a row once
 * the copy has it, and gossips it only afterwards. So a standby without a stream to its primary reads the rows and
 * profiles that it lacks from the copy, as if the primary had sent them.
 *
 *   no stream, a new position --> rows, page by page --> profiles --> stored --> done
 */
import { required } from "../../../kernel/assert.ts";
import type { BoltId } from "../../../kernel/id.ts";
import type { LoadPage } from "../../../protocol/durable.ts";
import { limitOf } from "../../../protocol/tiny-limits.ts";
import { isMember } from "./own-phase.ts";
import type { CopyReading, MembershipContext, MembershipRoom } from "./state.ts";

const pageRecords = 128;
/** The most new rows that one reading holds in memory. */
const rowsMax = 16_384;

/** Starts to read each copy that has changed. With `isRetry`, also repeats readings that left something out. */
export function readCopies({ state }: MembershipRoom, ctx: MembershipContext, isRetry = false): void {
  const { copy, links, storeFailed } = ctx.world;
  if (copy === null || storeFailed !== null || !isMember(ctx.world)) return;
  for (const { primary, whole } of copy.kept) {
    const last = state.copyReadings.get(primary);
    if (whole === null || links.has(primary) || last?.isDone === false) continue;
    if (last?.position === whole.position && !(isRetry && last.hasGaps)) continue;
    state.copyReadings.set(primary, {
      position: whole.position,
      rows: [],
      profiles: [],
      isDone: false,
      hasGaps: false,
    });
    loadPage(primary, "rows", "", ctx);
  }
}

function loadPage(primary: BoltId, table: "rows" | "profiles", after: string, ctx: MembershipContext): void {
  const limit = limitOf(ctx.world.config, "copy-page", pageRecords);
  const query = { type: "scan", copyOf: primary, table, after, heldSinceMs: 0, limit } as const;
  ctx.load(query, { type: "copied-rows", primary, table });
}

/** Collects a page. Pages come in key order, not causal order, so the rows are added together after the last one. */
export function onCopiedRows(
  { primary, table }: { readonly primary: BoltId; readonly table: "rows" | "profiles" },
  page: LoadPage,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  const reading = readingOf(primary, room);
  const { writes, next } = page.type === "scan" ? page : { writes: [], next: null };
  for (const write of writes) {
    if (write.type === "profile") reading.profiles.push(write.profile);
    if (write.type === "row" && ctx.world.roster.get(write.row.message.id) === undefined) reading.rows.push(write.row);
  }
  const isFull = reading[table].length >= rowsMax;
  reading.hasGaps ||= page.type !== "scan" || isFull;
  if (next !== null && !isFull) return loadPage(primary, table, next, ctx);
  if (table === "rows") return loadPage(primary, "profiles", "", ctx);
  if (ctx.world.storeFailed !== null || !isMember(ctx.world)) return endReading(primary, room, ctx);
  ctx.addRows(reading.rows, reading.profiles, { type: "copied-rows", primary }, primary);
}

/** Ends a reading, notes whether any row was not accepted, and starts another if the copy has changed meanwhile. */
export function endReading(primary: BoltId, room: MembershipRoom, ctx: MembershipContext): void {
  const reading = readingOf(primary, room);
  reading.hasGaps ||= reading.rows.some(({ message }) => ctx.world.roster.get(message.id) === undefined);
  [reading.rows, reading.profiles, reading.isDone] = [[], [], true];
  readCopies(room, ctx);
}

function readingOf(primary: BoltId, { state }: MembershipRoom): CopyReading {
  return required(state.copyReadings.get(primary), "no copy is being read");
}
