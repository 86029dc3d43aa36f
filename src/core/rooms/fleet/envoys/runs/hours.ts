/**
 * Counts this bolt's runs and failing envoys by the hour of its own clock, for `runs trend`. An hour in which nothing
 * changed has no entry. The newest hour is stored with each run, so it costs no commit; a change without a run, such as
 * a move, is stored a little later.
 */
import { after, ofMs, type Micros } from "../../../../kernel/time.ts";
import type { Write } from "../../../../protocol/durable.ts";
import { hourMs, noRunCounts, runHoursMax, withRunsOf, type RunCountsOfHour } from "../../../../protocol/runs.ts";
import type { World } from "../../../context.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { hourWrite, type NumberedHour, type RunsState } from "./runs-state.ts";

/** How long the disk may lack a change of the number of failing envoys, and one of the number of all. */
const failingDelay = ofMs(5_000);
const envoysDelay = ofMs(600_000);

/** Counts a run that is about to be stored, and returns the writes that go with it. */
export function countRun(room: EnvoysRoom, counts: RunCountsOfHour, world: World): Write[] {
  const entry = advance(room, counts, world);
  return room.runs.hourDueAt === null ? [hourWrite(entry)] : takeWrites(room.runs);
}

/** Called at a start, and whenever an envoy has come or gone. */
export function countEnvoys(room: EnvoysRoom, world: World): void {
  const { runs } = room;
  if (runs.countedSinceMs === 0) runs.countedSinceMs = world.wallMs;
  const { envoys = 0, failing = 0 } = runs.hours.at(-1) ?? {};
  const now = numbersOf(room);
  if (now.envoys === envoys && now.failing === failing) return;
  advance(room, noRunCounts, world);
  const dueAt = after(world.now, now.failing === failing ? envoysDelay : failingDelay);
  if (runs.hourDueAt === null || dueAt < runs.hourDueAt) runs.hourDueAt = dueAt;
}

/** Stores the newest hour if that is due by the moment `upTo`; null: if the disk lacks it. */
export function storeHour({ runs }: EnvoysRoom, upTo: Micros | null, ctx: EnvoysContext): void {
  if (runs.hourDueAt === null || (upTo !== null && runs.hourDueAt > upTo)) return;
  const writes = takeWrites(runs);
  if (ctx.world.storeFailed === null) ctx.store(writes, [], null);
}

/** The hour before the newest may have ended while its write was put off. */
function takeWrites(runs: RunsState): Write[] {
  runs.hourDueAt = null;
  return runs.hours.slice(-2).map(hourWrite);
}

/** Runs that are being stored count already, because the hour is written together with them. */
function numbersOf({ served, runs }: EnvoysRoom): { readonly envoys: number; readonly failing: number } {
  const { envoys, failed, degraded } = served.counters();
  return { envoys, failing: Math.max(0, failed + degraded + runs.failingSoon) };
}

/** Brings the entry of this hour up to date. After the clock was set back, it takes in those of later hours. */
function advance(room: EnvoysRoom, counts: RunCountsOfHour, { wallMs }: World): NumberedHour {
  const { hours, countedSinceMs } = room.runs;
  const hour = Math.floor(wallMs / hourMs);
  const last = hours.at(-1);
  const serial = last === undefined ? 0 : last.serial + (last.hour === hour ? 0 : 1);
  const replaced = hours.splice(hours.findLastIndex((one) => one.hour < hour) + 1);
  const { runs, failedRuns, newFailures } = replaced.reduce<RunCountsOfHour>(withRunsOf, counts);
  const { envoys, failing } = numbersOf(room);
  const entry = { serial, countedSinceMs, hour, envoys, failing, runs, failedRuns, newFailures };
  if (hours.push(entry) > runHoursMax) hours.shift();
  return entry;
}
