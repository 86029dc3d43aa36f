/**
 * Keeps the room's state on disk, as settings: the watches in pages, the progress, and the acts of a standalone server.
 * One write is under way at a time, and carries all that has changed. Check-ins that are given the candidate, and the
 * report that speaks of the new state, leave the bolt only after it (WV-114).
 */
import type { RecordedAct } from "../../../fleet-model/rollout.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import { listForm, nullableForm } from "../../../kernel/json-form.ts";
import { jsonSetting, settingNames, settingPrefixes } from "../../../kernel/stored-settings.ts";
import type { Draft, Write } from "../../../protocol/durable.ts";
import { encodeReport } from "../../../protocol/rollout-reports.ts";
import { noRoles, noSuspects, type RolloutsContext, type RolloutsState } from "./state.ts";
import { readPage, storedPart, watchOf, type StoredWatch } from "./stored-watch.ts";
import { markSaved, touch } from "./marks.ts";
import { becomeSilent } from "./transitions.ts";
import type { Watch } from "./watch-state.ts";
import { recordedActForm } from "../../../fleet-model/stored-versions.ts";
import type { WaitingCheckIn } from "../../fleet/events.ts";
import { progressForm } from "./stored-progress.ts";

const pageSetting = (page: number): string => `${settingPrefixes.watches}${page}`;
/** The watches on one page, which is written whole. */
const pageMax = 32;

/** The state at a start. */
export function savedState(settings: ReadonlyMap<string, string>): RolloutsState {
  const state: RolloutsState = {
    followed: "",
    followedAt: null,
    progress: jsonSetting(settings, settingNames.rolloutProgress, nullableForm(progressForm)) ?? null,
    watches: new Map(),
    waiters: new Map(),
    oldAgents: new Set(),
    missingLists: new Map(),
    lastBakeFrom: null,
    unsorted: [],
    ramp: null,
    recovered: new Set(),
    roundAt: null,
    lastRoundAt: null,
    pages: [],
    dirtyPages: new Set(),
    isProgressDirty: false,
    hasUnreadWatch: false,
    isSaving: false,
    parked: [],
    own: null,
    unsigned: null,
    ownSuspects: noSuspects,
    roles: noRoles(),
    rolesReports: new Map(),
    failedBoots: [],
    tooSilentSince: null,
    reports: new Map(),
    told: null,
    askedAt: null,
    fetching: new Set(),
    stoodDown: new Map(),
    downloads: new Map(),
    isActing: false,
    actedAt: null,
    passedAllAt: null,
    standaloneActs: jsonSetting(settings, settingNames.rolloutActs, listForm(recordedActForm)) ?? [],
    writtenActs: [],
    ordered: new Map(),
  };
  // Settings cannot be deleted, so the pages end at the first one that is blank.
  for (let page = 0; (settings.get(pageSetting(page)) ?? "") !== ""; page++) {
    const read = readPage(settings.get(pageSetting(page)) ?? "", page);
    const watches = read.filter((one) => one !== null);
    if (watches.length < read.length) {
      state.hasUnreadWatch = true;
      state.dirtyPages.add(page);
    }
    state.pages.push(watches.map(({ envoy }) => envoy));
    for (const watch of watches) state.watches.set(watch.envoy, watch);
  }
  return state;
}

export function addWatch(state: RolloutsState, saved: StoredWatch): Watch {
  if ((state.pages.at(-1)?.length ?? pageMax) >= pageMax) state.pages.push([]);
  state.pages.at(-1)?.push(saved.envoy);
  const watch = watchOf(saved, state.pages.length - 1, false);
  state.watches.set(saved.envoy, watch);
  touch(state, watch);
  return watch;
}

export function dropWatch(state: RolloutsState, watch: Watch): void {
  state.watches.delete(watch.envoy);
  state.pages[watch.page] = state.pages[watch.page]?.filter((envoy) => envoy !== watch.envoy) ?? [];
  touch(state, watch);
}

/** Drops all watches but these, which lose their times. */
export function dropAllWatches(state: RolloutsState, kept: readonly Watch[] = []): void {
  for (const page of state.pages.keys()) state.dirtyPages.add(page);
  state.pages.length = 0;
  state.watches.clear();
  for (const watch of kept) {
    const added = addWatch(state, storedPart(watch));
    if (watch.phase.is === "silent") becomeSilent(added);
  }
}

/** Begins the next write, if there is something to write and none is under way. */
export function save(state: RolloutsState, ctx: RolloutsContext): void {
  const { dirtyPages, parked: checkIns, unsigned: report } = state;
  const isDirty = dirtyPages.size > 0 || state.isProgressDirty || checkIns.length > 0 || report !== null;
  if (state.isSaving || !isDirty) return;
  state.parked = [];
  if (ctx.world.storeFailed !== null) return release(checkIns, ctx);
  const writes = [...dirtyPages].map((page) => setting(pageSetting(page), pageText(state, state.pages[page])));
  if (state.isProgressDirty) writes.push(setting(settingNames.rolloutProgress, JSON.stringify(state.progress)));
  const drafts: Draft[] = report === null ? [] : [{ type: "rollout-report", payload: encodeReport(report) }];
  const given = checkIns.map(({ envoy }) => state.watches.get(envoy)?.given ?? "");
  dirtyPages.clear();
  Object.assign(state, { isProgressDirty: false, unsigned: null, isSaving: true });
  ctx.store(writes, drafts, { type: "saved", checkIns, given, report });
}

/** `given` has, for each check-in, the fingerprint that is on disk for its machine; none after a failed write. */
export function onSaved(
  state: RolloutsState,
  checkIns: readonly WaitingCheckIn[],
  given: readonly string[],
  ctx: RolloutsContext,
): void {
  state.isSaving = false;
  for (const [at, { envoy }] of checkIns.entries()) {
    const watch = state.watches.get(envoy);
    if (watch !== undefined && watch.given === given[at]) markSaved(watch);
  }
  release(checkIns, ctx);
  save(state, ctx);
}

function release(checkIns: readonly WaitingCheckIn[], ctx: RolloutsContext): void {
  if (checkIns.length > 0) ctx.emit({ type: "recorded", checkIns });
}

function pageText({ watches }: RolloutsState, envoys: readonly EnvoyId[] | undefined): string {
  const saved = envoys?.flatMap((envoy) => watches.get(envoy) ?? []).map(storedPart);
  return saved === undefined ? "" : JSON.stringify(saved);
}

export function actsWrite(acts: readonly RecordedAct[]): Write {
  return setting(settingNames.rolloutActs, JSON.stringify(acts));
}

function setting(name: string, value: string): Write {
  return { type: "setting", name, value };
}
