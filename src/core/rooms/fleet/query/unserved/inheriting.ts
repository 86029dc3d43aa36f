/**
 * Collects what is known of the envoys of a bolt that is gone, beyond its replica (inherited.ts). This "search" begins
 * when the bolt goes, and again after each start. It has three sources:
 *
 *   the copy of its database, if this bolt is its standby   health --> presence --> records, page by page
 *   the records here of envoys that moved to it             in one step
 *   what peers have inherited, above all its standby        one peer at a time, page by page
 *
 * So a third bolt lists all that the standby's copy has, and so does a server that joins in place of the lost one.
 */
import { isServedRow, rowWithHealth, type FleetRow } from "../../../../fleet-model/fleet-row.ts";
import { canRise } from "../../../../fleet-model/placement.ts";
import { isEnrolling, placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { noHealth } from "../../../../fleet-model/run.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { after, micros, ofMs, type Micros } from "../../../../kernel/time.ts";
import { scanRecordsMax } from "../../../../protocol/copy.ts";
import type { LoadPage } from "../../../../protocol/durable.ts";
import { limitOf } from "../../../../protocol/tiny-limits.ts";
import { inheritedLimits, type InheritedReply, type InheritedRequest } from "../../../../protocol/unserved.ts";
import { isLost } from "../../../../roster/view.ts";
import type { CallOutcome, World } from "../../../context.ts";
import { goneBolts, lastDeparted, whyGone } from "../../../spanner/gone-bolts.ts";
import { type QueryContext, type QueryRoom, copyTables, type CopyReading, type Search } from "../state.ts";
import { dropInherited, inherit, storeInherited } from "./inherited.ts";
import { hasUnserved } from "./unserved.ts";
import { hasExpired } from "./expiry.ts";

const firstPause = ofMs(500);
/** The most peers that are asked, besides the standby. */
const peersMax = 8;

/** Begins, continues and ends the searches, as the roster, the links and the copies now demand. */
export function followGoneBolts(room: QueryRoom, ctx: QueryContext): void {
  const { world } = ctx;
  const { searches, inherited } = room.lastFleets;
  const gone = goneBolts(world);
  room.lastFleets.expired = gone.filter((bolt) => hasExpired(room, bolt, world));
  if (gone.length + searches.size + inherited.size === 0) return;
  const departed = lastDeparted(world);
  const isSought = (bolt: BoltId): boolean => departed.includes(bolt) || whyGone(bolt, world) === "dead";
  const sought = room.nextPullAt === null ? [] : gone.filter(isSought);
  for (const [bolt, search] of searches) {
    if (sought.includes(bolt)) continue;
    search.retryAt = null;
    if (search.reading === null && search.asked === null) searches.delete(bolt);
  }
  for (const bolt of sought) {
    const search = searches.getOrInsertComputed(bolt, () => newSearch(world.now));
    continueSearch(room, bolt, search, ctx);
  }
  awaitMembers(room, world);
  for (const [bolt, one] of inherited) {
    one.backAt = gone.includes(bolt) ? null : (one.backAt ?? world.now);
    if (isSought(bolt) || isNeeded(room, bolt, one.backAt, world)) storeInherited(bolt, one, ctx);
    else dropInherited(room, bolt, ctx);
  }
}

/**
 * Until the fleets of the members have come, their adopted envoys look unserved, as at a server that has just joined.
 * So in the first interval of a search, missing fleets are pulled again after a short pause.
 */
function awaitMembers(room: QueryRoom, { now, config, links, roster }: World): void {
  const isEarly = [...room.lastFleets.searches.values()].some(({ begunAt }) => now - begunAt < config.tier1Us);
  if (!isEarly || room.nextPullAt === null) return;
  if (roster.view().members.some(({ id }) => links.has(id) && !room.replicas.has(id)))
    room.nextPullAt = micros(Math.min(room.nextPullAt, after(now, firstPause)));
}

function newSearch(begunAt: Micros): Search {
  const unasked = { answered: [], asked: null, retryAt: null, pause: firstPause };
  return { ...unasked, begunAt, position: null, reading: null, hasReadRecords: false };
}

/** The rows of a bolt that is back are needed until its own fleet has come. */
function isNeeded(room: QueryRoom, bolt: BoltId, backAt: Micros | null, world: World): boolean {
  if (backAt === null) return hasUnserved(room, bolt, world);
  const isMember = world.roster.view().byId.get(bolt)?.standing.status === "member";
  return isMember && bolt !== world.self && (room.replicas.get(bolt)?.confirmedAt ?? backAt) <= backAt;
}

function continueSearch(room: QueryRoom, bolt: BoltId, search: Search, ctx: QueryContext): void {
  const { world } = ctx;
  const whole = world.copy?.kept.find(({ primary }) => primary === bolt)?.whole ?? null;
  if (whole !== null && whole.position !== search.position && search.reading === null) {
    search.position = whole.position;
    search.reading = { table: "health", health: new Map(), offline: new Set() };
    loadCopy(bolt, search.reading, "", ctx);
  }
  // Without a replica these few rows would pass for the whole fleet.
  if (!search.hasReadRecords && search.reading === null && room.replicas.has(bolt)) {
    search.hasReadRecords = true;
    const tree = room.replicas.get(bolt)?.history.tree;
    const lacking = room.ownFleet.movedTo(bolt).filter((row) => tree?.get(row)?.generation !== row.generation);
    inherit(room, bolt, { rows: lacking, enrolled: [] }, ctx);
    if (lacking.length > 0) ctx.emit({ type: "dead-bolts" });
  }
  if (search.asked !== null || (search.retryAt !== null && search.retryAt > world.now)) return;
  search.retryAt = null;
  const peer = nextPeer(bolt, search, ctx);
  if (peer !== undefined) askPeer(bolt, search, peer, 0, ctx);
}

function loadCopy(bolt: BoltId, { table }: CopyReading, from: string, ctx: QueryContext): void {
  const limit = limitOf(ctx.world.config, "copy-page", scanRecordsMax);
  ctx.load({ type: "scan", copyOf: bolt, table, after: from, heldSinceMs: 0, limit }, { type: "copied-fleet", bolt });
}

/** Takes a page of the copy, and loads the next. A copy that cannot be read is tried again in the next interval. */
export function onCopiedFleet(room: QueryRoom, bolt: BoltId, page: LoadPage, ctx: QueryContext): void {
  const search = room.lastFleets.searches.get(bolt);
  const reading = search?.reading ?? null;
  if (search === undefined || reading === null) return;
  if (page.type !== "scan") {
    [search.reading, search.position] = [null, null];
    return;
  }
  const rows: FleetRow[] = [];
  const enrolled: FleetRow[] = [];
  for (const write of page.writes) {
    if (write.type === "health") reading.health.set(write.envoy, write.health);
    else if (write.type === "presence" && write.presence.isOffline) reading.offline.add(write.envoy);
    else if (write.type === "envoy" && write.record.state.type === "held") rows.push(rowOf(write.record, reading));
    else if (write.type === "envoy" && isEnrolling(write.record.state)) enrolled.push(rowOf(write.record));
  }
  inherit(room, bolt, { rows, enrolled }, ctx);
  if (page.next !== null) return loadCopy(bolt, reading, page.next, ctx);
  const table = copyTables[copyTables.indexOf(reading.table) + 1];
  if (table !== undefined) {
    reading.table = table;
    return loadCopy(bolt, reading, "", ctx);
  }
  cover("a standby read the fleet in its copy");
  search.reading = null;
  ctx.emit({ type: "dead-bolts" });
}

/** The row of a record. Without a copy nothing is known of its runs, or that it was ever online. */
function rowOf(record: EnvoyRecord, copy?: CopyReading): FleetRow {
  const health = copy?.health.get(record.envoy) ?? noHealth;
  return rowWithHealth({ ...record, ...placementOf(record) }, health, copy?.offline.has(record.envoy) !== false);
}

function nextPeer(bolt: BoltId, { answered, pause }: Search, { world, random }: QueryContext): BoltId | undefined {
  const { members, namings } = world.roster.view();
  const peers = members.flatMap(({ id }) => (id !== bolt && world.links.has(id) && !answered.includes(id) ? [id] : []));
  const standby = peers.find((id) => id === namings.get(bolt)?.standby);
  if (answered.length >= peersMax) return standby;
  // A standby that keeps failing to answer must not keep the others from being asked.
  return standby !== undefined && pause === firstPause ? standby : random.pick(peers);
}

function askPeer(bolt: BoltId, search: Search, peer: BoltId, page: number, ctx: QueryContext): void {
  search.asked = peer;
  ctx.transfer(peer, { type: "inherited", bolt, page }, { type: "inherited", bolt, page });
}

/** Takes a peer's page. */
export function onInheritedPage(
  room: QueryRoom,
  { bolt, page }: Omit<InheritedRequest, "type">,
  outcome: CallOutcome,
  ctx: QueryContext,
): void {
  const search = room.lastFleets.searches.get(bolt);
  const peer = search?.asked ?? null;
  if (search === undefined || peer === null) return;
  const { now, config } = ctx.world;
  search.asked = null;
  const reply = outcome.ok && outcome.reply.type === "inherited" ? outcome.reply : null;
  if (reply !== null && reply.rows.length + reply.enrolled.length > 0 && whyGone(bolt, ctx.world) !== null) {
    const isValid = (row: FleetRow): boolean => isServedRow(row) && canRise({ ...row, owner: bolt });
    inherit(room, bolt, { rows: reply.rows.filter(isValid), enrolled: reply.enrolled.filter(isValid) }, ctx);
    if (page + 1 < inheritedLimits.pages) return askPeer(bolt, search, peer, page + 1, ctx);
  }
  if (reply?.isEarly === false) search.answered.push(peer);
  else {
    search.retryAt = after(now, search.pause);
    search.pause = micros(Math.min(2 * search.pause, config.tier1Us));
  }
  if (page > 0) ctx.emit({ type: "dead-bolts" });
  followGoneBolts(room, ctx);
}

export function inheritedReply(room: QueryRoom, { bolt, page }: InheritedRequest, world: World): InheritedReply {
  const { inherited, searches } = room.lastFleets;
  const { rows = [], enrolled = [] } = inherited.get(bolt)?.pages[page] ?? {};
  const isReading = world.copy?.isOpening === true || (searches.get(bolt)?.reading ?? null) !== null;
  // The caller may see a stream to a fenced bolt end before this bolt does.
  const isUnread = world.links.has(bolt) && world.copy?.kept.some(({ primary }) => primary === bolt) === true;
  return { type: "inherited", rows, enrolled, isEarly: isReading || isUnread || !isLost(world.roster.view(), bolt) };
}

/** When a peer is to be asked again; null if none is. */
export function searchDueAt({ lastFleets: { searches } }: QueryRoom): Micros | null {
  if (searches.size === 0) return null;
  let soonest: Micros | null = null;
  for (const { retryAt } of searches.values())
    if (retryAt !== null && retryAt < (soonest ?? Infinity)) soonest = retryAt;
  return soonest;
}

/** Has the next pull begin at once if the last fleet of a bolt is missing, as at a server that has just joined. */
export function hurryPull(room: QueryRoom, world: World): void {
  const { searches, answered } = room.lastFleets;
  const isMissing = [...searches.keys()].some((bolt) => !room.replicas.has(bolt));
  if (isMissing && answered.length === 0 && room.nextPullAt !== null) room.nextPullAt = world.now;
}
