/**
 * Brings the runs of an envoy along when it changes its bolt. The new bolt fetches them from the former one, or from
 * the copy at its standby, by the request that also lists runs. The source of
 * a hand-over is told when they are here, and hears of the arrival only afterwards. So it is not drained while it alone
 * has the runs.
 *
 *   wanted --a lane is free--> each former bolt, page by page --> the runs on this disk --> the others are stored
 *                                 '--no answer, three times--> its runs are noted as left, and lists say so
 *   left --that bolt, or its copy, can be reached again--> wanted
 */
import { servedRowsOf } from "../../../../fleet-model/fleet-tree.ts";
import { isSamePlacement, type Placement } from "../../../../fleet-model/placement.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import { failuresOf } from "../../../../fleet-model/run-series.ts";
import { required } from "../../../../kernel/assert.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { toMs } from "../../../../kernel/time.ts";
import { runPageMax, runsOfEnvoyMax, type LoadPage, type StoredRun, type Write } from "../../../../protocol/durable.ts";
import { leftBoltsMax, type RunsPage } from "../../../../protocol/runs.ts";
import { hasDeparted, isLost } from "../../../../roster/view.ts";
import type { CallOutcome, World } from "../../../context.ts";
import { keeperOf } from "../../copy-keeper.ts";
import { whyNoWrites } from "../../../storage.ts";
import type { HandedOverEnvoy } from "../../../../protocol/moving.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { leftWrite, noteLeft, type Fetch, type RunsState } from "./runs-state.ts";
import { traceSeries } from "./series.ts";

/** Envoys that are worked on at once. Their commits are made together. */
const lanes = 64;
const triesMax = 3;

/** Has the runs of an envoy fetched from these bolts, and its series traced. `continueFetches` begins that. */
export function want({ wanted }: RunsState, envoy: EnvoyId, bolts: readonly BoltId[]): void {
  wanted.set(envoy, [...new Set([...(wanted.get(envoy) ?? []), ...bolts])]);
}

/** Called when a record is on disk, with the one that it replaces. */
export function followArrival(
  room: EnvoysRoom,
  before: EnvoyRecord | undefined,
  record: EnvoyRecord,
  ctx: EnvoysContext,
): void {
  const { envoy, state } = record;
  if (state.type !== "held" || before?.state.type === "held") return;
  if (before?.state.type !== "granted" || before.state.base === null) return followRedirect(room, record, ctx);
  const { base, how } = before.state;
  if (!isOtherBolt(base.owner, ctx.world)) return;
  if (how === "adopted") want(room.runs, envoy, [base.owner]);
  else wantOnce(room.runs, envoy, placementOf(record), base.owner);
  continueFetches(room, ctx);
}

/**
 * An agent that another bolt has sent here to be adopted (redirects.ts) has no grant that names its former bolt. That
 * is a lost bolt whose last fleet has the envoy under the fence before, perhaps with an earlier hostname.
 */
function followRedirect(room: EnvoysRoom, record: EnvoyRecord, ctx: EnvoysContext): void {
  const { world } = ctx;
  const { fence, generation } = placementOf(record);
  if (fence === 0 || generation > 0) return;
  const view = world.roster.view();
  for (const { id } of view.admitted) {
    const fleet = id !== world.self && isLost(view, id) ? room.reportedBy(id) : null;
    const row = fleet === null ? undefined : (fleet.get(record) ?? servedRowsOf(fleet).get(record.envoy));
    if (row?.fence === fence - 1) want(room.runs, record.envoy, [id]);
  }
  continueFetches(room, ctx);
}

/**
 * The source of hand-overs asks which envoys have arrived, until it is told. That makes this bolt fetch the runs of
 * machines that are off too, and again after a restart.
 */
export function fetchOffered(
  room: EnvoysRoom,
  envoys: readonly HandedOverEnvoy[],
  from: BoltId,
  ctx: EnvoysContext,
): void {
  for (const { envoy, to } of envoys) {
    const record = room.ledger.get(envoy)?.record;
    const isHere = record?.state.type === "held" || record?.state.type === "granted";
    if (!isHere || to.owner !== ctx.world.self || !isSamePlacement(placementOf(record), to)) continue;
    wantOnce(room.runs, envoy, to, from);
    // The drain of the source waits for the runs of a machine that is off, so a fetch that has failed is repeated.
    const hasFailed = isLeftAt(room.runs, envoy, from) && !awaitedBolts(room.runs, envoy).includes(from);
    if (hasFailed && record.state.type === "granted" && whyNoWrites(ctx.world) === null) want(room.runs, envoy, [from]);
  }
  continueFetches(room, ctx);
}

/** Whether the source may be told of an arrival. A bolt that cannot write does not hold up another's drain. */
export function releaseSource({ runs }: EnvoysRoom, envoy: EnvoyId, from: BoltId, world: World): boolean {
  if (awaitedBolts(runs, envoy).includes(from) && whyNoWrites(world) === null) return false;
  runs.asked.delete(envoy);
  return true;
}

/** Whether this disk has all the runs of the envoy that its source has. */
export function hasRunsFrom(runs: RunsState, envoy: EnvoyId, from: BoltId): boolean {
  return !awaitedBolts(runs, envoy).includes(from) && !isLeftAt(runs, envoy, from);
}

function isLeftAt({ left }: RunsState, envoy: EnvoyId, bolt: BoltId): boolean {
  return left.get(bolt)?.envoys.has(envoy) === true;
}

/** The bolts whose runs of this envoy are on their way. */
export function awaitedBolts({ wanted, fetches }: RunsState, envoy: EnvoyId): readonly BoltId[] {
  return [...(wanted.get(envoy) ?? []), ...(fetches.get(envoy)?.bolts ?? [])];
}

function wantOnce(runs: RunsState, envoy: EnvoyId, placement: Placement, bolt: BoltId): void {
  const known = runs.asked.get(envoy);
  const bolts = known !== undefined && isSamePlacement(known.placement, placement) ? known.bolts : [];
  if (bolts.includes(bolt)) return;
  runs.asked.set(envoy, { placement, bolts: [...bolts, bolt] });
  want(runs, envoy, [bolt]);
}

function isOtherBolt(bolt: BoltId, { self, roster }: World): boolean {
  return bolt !== self && roster.view().byId.has(bolt);
}

/** Called when a bolt or a copy may have come within reach: tries again for the runs that are left there. */
export function fetchLeft(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { world } = ctx;
  for (const [bolt, { envoys, newestMs }] of room.runs.left) {
    if (!wouldBeKept(newestMs, world) || (!world.links.has(bolt) && lastKeeperOf(bolt, world) === null)) continue;
    for (const envoy of envoys.keys()) want(room.runs, envoy, [bolt]);
  }
  continueFetches(room, ctx);
}

/** Whether runs from up to this moment are within the retention. */
export function wouldBeKept(atMs: number, { wallMs, config }: World): boolean {
  return atMs > wallMs - toMs(config.retentionUs);
}

export function continueFetches(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { wanted, fetches } = room.runs;
  for (const [envoy, bolts] of wanted) {
    if (fetches.size >= lanes) return;
    if (fetches.has(envoy)) continue;
    wanted.delete(envoy);
    const fetch: Fetch = {
      bolts: [...bolts],
      done: 0,
      failed: [],
      tries: 0,
      pages: 0,
      after: null,
      fetched: new Map(),
      own: new Map(),
      told: [],
    };
    fetches.set(envoy, fetch);
    askForPage(envoy, fetch, ctx);
  }
}

function askForPage(envoy: EnvoyId, fetch: Fetch, ctx: EnvoysContext): void {
  const { world } = ctx;
  const any = { number: null, status: null, sinceMs: null, beforeMs: null };
  const query = { ...any, envoy, after: fetch.after, outcomes: true, limit: runPageMax };
  const bolt = fetch.bolts[fetch.done];
  if (bolt === undefined) return ctx.load({ type: "runs", ...query }, { type: "own-runs", envoy });
  const keeper = lastKeeperOf(bolt, world);
  const continuation = { type: "former-runs", envoy } as const;
  // A bolt that has just died may still be linked, so the last try goes to its copy.
  if (world.links.has(bolt) && fetch.tries < (keeper === null ? triesMax : triesMax - 1))
    return ctx.transfer(bolt, { type: "runs", query }, continuation);
  if (keeper === null || fetch.tries >= triesMax) {
    cover("the runs of an envoy were left at its former bolt");
    fetch.failed.push(bolt);
    return askNextBolt(envoy, fetch, ctx);
  }
  if (keeper === world.self) ctx.load({ type: "runs", ...query, copyOf: bolt }, continuation);
  else ctx.transfer(keeper, { type: "runs", query: { ...query, copyOf: bolt } }, continuation);
}

/** A standby keeps the copy of a primary that is out of the spanner, although the two are no pair any more. */
function lastKeeperOf(bolt: BoltId, world: World): BoltId | null {
  const view = world.roster.view();
  const named = hasDeparted(view, bolt) ? (view.namings.get(bolt)?.standby ?? null) : null;
  return keeperOf(bolt, world) ?? (named !== null && world.links.has(named) ? named : null);
}

function askNextBolt(envoy: EnvoyId, fetch: Fetch, ctx: EnvoysContext): void {
  fetch.done++;
  fetch.tries = 0;
  fetch.pages = 0;
  fetch.after = null;
  askForPage(envoy, fetch, ctx);
}

function fetchOf({ runs }: EnvoysRoom, envoy: EnvoyId): Fetch {
  return required(runs.fetches.get(envoy), "runs came that nobody fetches");
}

export function onFormerReply(room: EnvoysRoom, envoy: EnvoyId, outcome: CallOutcome, ctx: EnvoysContext): void {
  onFormerRuns(room, envoy, outcome.ok && outcome.reply.type === "runs" ? outcome.reply : null, ctx);
}

/** Takes a page of a former bolt's runs; null if none came. */
export function onFormerRuns(
  room: EnvoysRoom,
  envoy: EnvoyId,
  page: (Omit<RunsPage, "runs"> & { readonly runs: readonly StoredRun[] }) | null,
  ctx: EnvoysContext,
): void {
  const fetch = fetchOf(room, envoy);
  if (page === null) {
    fetch.tries++;
    return askForPage(envoy, fetch, ctx);
  }
  for (const { envoy: of, heldMs, run } of page.runs)
    if (of === envoy && !fetch.fetched.has(run.number)) fetch.fetched.set(run.number, { envoy, heldMs, run });
  if (page.failures !== undefined && fetch.after === null) fetch.told.push(page.failures);
  // That bolt may itself be waiting for the runs of one before it.
  for (const bolt of page.left ?? [])
    if (isOtherBolt(bolt, ctx.world) && !fetch.bolts.includes(bolt) && fetch.bolts.length < leftBoltsMax)
      fetch.bolts.push(bolt);
  // No bolt has more pages than runs, whatever it says.
  if (turnPage(envoy, fetch, page) && ++fetch.pages < runsOfEnvoyMax) askForPage(envoy, fetch, ctx);
  else askNextBolt(envoy, fetch, ctx);
}

/** Moves on to the page after this one. False if there is none. */
function turnPage(envoy: EnvoyId, fetch: Fetch, page: { runs: readonly StoredRun[]; more: boolean }): boolean {
  const last = page.runs.at(-1)?.run;
  if (!page.more || last === undefined) return false;
  fetch.after = { startedMs: last.startedMs, envoy, number: last.number };
  return true;
}

/** Takes a page of the runs on this disk. After the last one, stores those that it lacks. */
export function onOwnRuns(room: EnvoysRoom, envoy: EnvoyId, page: LoadPage, ctx: EnvoysContext): void {
  const fetch = fetchOf(room, envoy);
  const { fetched, own } = fetch;
  if (page.type === "runs") {
    for (const { run } of page.runs) own.set(run.number, failuresOf(run));
    if (turnPage(envoy, fetch, page)) return askForPage(envoy, fetch, ctx);
  }
  if (ctx.world.storeFailed !== null) return onFetchEnded(room, envoy, false, ctx);
  // What the agent has reported here is never replaced, also if that was while the disk was read.
  const reported = [room.served.get(envoy)?.health.lastNumber, room.runs.storing.get(envoy)?.failures.number];
  const others = [...fetched.values()].filter(({ run }) => !own.has(run.number));
  const lacking = others
    .filter(({ run }) => !reported.includes(run.number))
    .sort((a, b) => a.run.number - b.run.number);
  const writes: Write[] = [
    ...lacking.map((one) => ({ type: "past-run", ...one }) as const),
    ...traceSeries(room, envoy, [...others.map(({ run }) => failuresOf(run)), ...own.values()], fetch.told),
    // An agent reports its last run again, so nothing is missing of one that has made no other.
    ...settleLeft(room.runs, envoy, fetch.bolts, reported.includes(1) ? [] : fetch.failed, ctx.world),
  ];
  if (lacking.length > 0) cover("the runs of an envoy came along to its new bolt");
  if (writes.length === 0) onFetchEnded(room, envoy, true, ctx);
  else ctx.store(writes, [], { type: "fetched-runs", envoy });
}

export function onFetchEnded(room: EnvoysRoom, envoy: EnvoyId, isStored: boolean, ctx: EnvoysContext): void {
  const { bolts } = fetchOf(room, envoy);
  if (!isStored) settleLeft(room.runs, envoy, bolts, bolts, ctx.world);
  room.runs.fetches.delete(envoy);
  continueFetches(room, ctx);
}

/** The first run of an envoy has come, so none is left anywhere. */
export function forgetLeft(runs: RunsState, envoy: EnvoyId, world: World): Write[] {
  return settleLeft(runs, envoy, [...runs.left.keys()], [], world);
}

/** Notes that of the bolts that were `asked`, only the `failed` ones keep runs of the envoy that are not here. */
function settleLeft(
  runs: RunsState,
  envoy: EnvoyId,
  asked: readonly BoltId[],
  failed: readonly BoltId[],
  { wallMs }: World,
): Write[] {
  const changed = asked.filter((bolt) => failed.includes(bolt) !== isLeftAt(runs, envoy, bolt));
  for (const bolt of changed) {
    const envoys = runs.left.get(bolt)?.envoys;
    if (failed.includes(bolt)) noteLeft(runs, envoy, bolt, wallMs);
    else if (envoys?.delete(envoy) === true && envoys.size === 0) runs.left.delete(bolt);
  }
  if (changed.length === 0) return [];
  const left = [...runs.left].flatMap(([bolt, { envoys }]) => {
    const atMs = envoys.get(envoy);
    return atMs === undefined ? [] : [[bolt, atMs] as const];
  });
  return [leftWrite(envoy, left)];
}
