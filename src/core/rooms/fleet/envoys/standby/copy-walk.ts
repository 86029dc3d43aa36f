/**
 * A standby that serves in place of its primary reads all envoy records in its copy of the primary's database, page by
 * page (a "walk"). Looking up the agents that ask is not enough, because some never do.
 *
 * The walk counts how often each enrollment token was used at the primary. If the primary is lost (fenced or out of the
 * spanner), the walk also takes over which envoys were removed and which hostnames are taken (SB-35). When the copy has
 * changed, the walk is repeated, at most once in a tier-2 interval.
 */
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { required } from "../../../../kernel/assert.ts";
import { append } from "../../../../kernel/collections.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { after } from "../../../../kernel/time.ts";
import type { KeptStatus } from "../../../../protocol/copy.ts";
import type { LoadPage } from "../../../../protocol/durable.ts";
import { limitOf } from "../../../../protocol/tiny-limits.ts";
import { isLost } from "../../../../roster/view.ts";
import type { World } from "../../../context.ts";
import { whyNoWrites } from "../../../storage.ts";
import { recordFrom } from "./copy-lookup.ts";
import type { CopiedUse, CopyWalk } from "./pair-state.ts";
import { writeRecords } from "../records/record-writer.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

const pageRecords = 500;
/** With more records on their way to disk the walk pauses. */
const writingMax = 4_096;

/** The copies of primaries that are lost or not active, if they are complete or are still being opened. */
function replacedCopies({ copy, roster }: World): readonly KeptStatus[] {
  const isReplaced = (bolt: BoltId): boolean =>
    isLost(roster.view(), bolt) || (roster.profile(bolt)?.message.state ?? "active") !== "active";
  return (
    copy?.kept.filter(({ primary, whole }) => (whole !== null || copy.isOpening === true) && isReplaced(primary)) ?? []
  );
}

/** Begins the walks that are due and goes on with paused ones; true while any is under way or awaits its copy. */
export function continueWalks(room: EnvoysRoom, ctx: EnvoysContext): boolean {
  const { walks } = room.pair;
  const { now, config, roster } = ctx.world;
  const copies = replacedCopies(ctx.world);
  for (const [bolt, { isLoading }] of walks)
    if (!isLoading && copies.every(({ primary }) => primary !== bolt)) walks.delete(bolt);
  for (const { primary, whole } of copies) {
    if (whole === null) continue;
    const last = walks.get(primary);
    const position = whole.position;
    const isOfLost = isLost(roster.view(), primary);
    const isOutdated = last?.isOfLost !== isOfLost || (last.position !== position && last.againAt <= now);
    if (!isOutdated || (last !== undefined && last.next !== null)) continue;
    const begun = { next: "", isLoading: false, counting: new Map<string, CopiedUse[]>(), uses: last?.uses ?? null };
    walks.set(primary, { ...begun, position, isOfLost, againAt: after(now, config.tier2Us) });
  }
  for (const [primary, walk] of walks) loadPage(primary, walk, room, ctx);
  return copies.some(({ whole }) => whole === null) || [...walks.values()].some(({ next }) => next !== null);
}

function loadPage(primary: BoltId, walk: CopyWalk, room: EnvoysRoom, ctx: EnvoysContext): void {
  if (walk.next === null || walk.isLoading || room.writing.size() > writingMax || whyNoWrites(ctx.world) !== null)
    return;
  walk.isLoading = true;
  const limit = limitOf(ctx.world.config, "copy-page", pageRecords);
  const page = { table: "envoys", after: walk.next, heldSinceMs: 0, limit } as const;
  ctx.load({ type: "scan", copyOf: primary, ...page }, { type: "copy-page", primary });
}

/** Counts the tokens in one page of the copy, takes over records if the primary is lost, and loads the next page. */
export function onCopyPage(room: EnvoysRoom, primary: BoltId, page: LoadPage, ctx: EnvoysContext): void {
  const walk = required(room.pair.walks.get(primary), "a page came for no walk");
  // An unreadable copy ends the walk, so that no enrollment waits for it. No copy has the position -1, so the copy will
  // look changed and be walked again later.
  if (page.type !== "scan") walk.position = -1;
  const { writes, next } = page.type === "scan" ? page : { writes: [], next: null };
  const copied = writes.flatMap((write) => (write.type === "envoy" ? [write.record] : []));
  for (const record of copied) countUses(walk, record);
  const free =
    walk.isOfLost && ctx.world.storeFailed === null ? copied.filter(({ envoy }) => !room.writing.has(envoy)) : [];
  writeRecords(
    room,
    free.flatMap((record) => recordFrom(record, room, ctx.world) ?? []),
    ctx,
  );
  walk.next = next;
  walk.isLoading = false;
  if (next === null) walk.uses = new Map(walk.counting);
  loadPage(primary, walk, room, ctx);
}

function countUses({ counting }: CopyWalk, record: EnvoyRecord): void {
  const { envoy, token, earlierTokens = [], state } = record;
  const final = { envoy, fence: Number.MAX_SAFE_INTEGER };
  for (const id of earlierTokens) append(counting, id, final);
  if (token !== null)
    append(counting, token, state.type === "removed" ? final : { envoy, fence: placementOf(record).fence });
}

/** Whether the uses of tokens are still being counted in the copy of a primary that this bolt replaces. */
export function isCountingUses({ pair: { walks } }: EnvoysRoom, world: World): boolean {
  return (
    replacedCopies(world).some(({ primary }) => !walks.has(primary)) ||
    [...walks.values()].some(({ uses }) => uses === null)
  );
}
