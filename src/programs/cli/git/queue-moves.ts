/**
 * What a job of `config publish --queue` does next. These decisions follow from what the job has seen and done, and ask
 * neither the server, git nor a clock.
 *
 *   waiting --its turn--> publishing --> following --a version with its commit has finished--> done
 *   waiting --another job has published a commit that contains its own--> following
 */
import type { RolloutJson } from "../../../adapters/status/rollout-json.ts";
import { isUnderWay } from "../../../adapters/status/rollout-text.ts";
import { errorOf } from "../../../core/kernel/errors/catalog.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { rebootMs } from "../rollout/stall-timer.ts";
import { isOf } from "../rollout/waiting.ts";
import { isDone, type CommitHistory, type Version } from "./commit-history.ts";

/** For so long after the base was left, a later commit may replace the rollout. So the newest of several waiters wins. */
const boardingMs = 60_000;
/** A waiter leaves a halt in place for so long, so that the jobs which follow that rollout can print the cause. */
export const haltShownMs = 3_000;
const retryMs = 5_000;

export interface JobState {
  readonly commit: string;
  readonly isNow: boolean;
  readonly hasWaves: boolean;
  readonly hasPublished: boolean;
  /** The last refusal that may pass: the live version of that time, and when it came first and last. */
  readonly refused: {
    readonly after: number;
    readonly firstMs: number;
    readonly lastMs: number;
    readonly why: string;
  } | null;
}

/** What one look at the server has found. */
export interface Seen {
  readonly history: CommitHistory;
  readonly rollout: RolloutJson | null;
}

interface Situation extends Seen {
  /** The version that delivers the job's commit, if there is one (queue-place.ts). */
  readonly carrier: Version | null;
  /** Whether the rollout will not go on by itself. */
  readonly isStopped: boolean;
  readonly nowMs: number;
}

type Move =
  | { readonly type: "publish" }
  | { readonly type: "done"; readonly carrier: Version }
  | { readonly type: "back off"; readonly why: string }
  | { readonly type: "await status"; readonly live: Version }
  | { readonly type: "await turn" | "follow"; readonly live: Version; readonly rollout: RolloutJson };

export function nextMove(job: JobState, situation: Situation): Move {
  const { history, carrier, isStopped } = situation;
  const { live } = history;
  const mayPublish = carrier === null || isRerun(job, carrier);
  if (!mayPublish && isDone(carrier)) return { type: "done", carrier };
  if (live === undefined || isDone(live) || (mayPublish && (job.isNow || history.rivals.length > 0)))
    return takeTurn(job, situation);
  const rollout = liveRollout(situation);
  if (rollout === null) return { type: "await status", live };
  if (!mayPublish) return { type: "follow", live, rollout };
  if (isStopped || (carrier === null && mayBoard(job, situation, rollout))) return takeTurn(job, situation);
  return { type: "await turn", live, rollout };
}

/** The rollout, if it is that of the live version and under way. History and status are two questions, and may disagree. */
export function liveRollout({ history: { live }, rollout }: Seen): RolloutJson | null {
  return live !== undefined && rollout !== null && isOf(rollout, live) && isUnderWay(rollout) ? rollout : null;
}

/** The live commit is published once more, since the secrets beside it may have changed. If not, that changes nothing. */
export function isRerun(job: JobState, { isLive, commit, rollback }: Version): boolean {
  return !job.hasPublished && isLive && commit === job.commit && rollback === undefined;
}

/** A clock that differs from the server's shifts this time, and does not make it unbounded. */
function mayBoard({ hasWaves }: JobState, { history, nowMs }: Situation, { state, wave, pause }: RolloutJson): boolean {
  const [first] = history.unfinished;
  const isEarly = first !== undefined && Math.abs(nowMs - first.wallMs) < boardingMs;
  return isEarly && hasWaves && state === "running" && wave === 1 && pause === undefined;
}

function takeTurn({ refused }: JobState, { history, nowMs }: Situation): Move {
  const isTooSoon = refused?.after === liveNumber(history) && nowMs - refused.lastMs < retryMs;
  return isTooSoon ? { type: "back off", why: refused.why } : { type: "publish" };
}

/** The job after a publish that has failed; null if it gives up. If only the answer was lost, its next look finds the version. */
export function afterRefusal(
  job: JobState,
  { history, rollout }: Seen,
  { refusal, isAway, nowMs }: { readonly refusal: Refusal; readonly isAway: boolean; readonly nowMs: number },
): JobState | null {
  const after = liveNumber(history);
  const firstMs = job.refused?.after === after ? job.refused.firstMs : nowMs;
  const isPassing = isAway || mayPass(refusal, job.hasWaves ? rollout : null);
  if (!isPassing || nowMs - firstMs > rebootMs(rollout)) return null;
  return { ...job, refused: { after, firstMs, lastMs: nowMs, why: refusal.message } };
}

export function liveNumber({ live }: CommitHistory): number {
  return live?.version ?? 0;
}

/**
 * Another job was quicker, the server is busy, a bolt is restarting, or a machine is: the only possible canary, or one that
 * has failed in the rollout which the job's own is to replace.
 */
function mayPass({ code }: Refusal, replaced: RolloutJson | null): boolean {
  if (code === "VERSION_HAS_RIVAL") return false;
  if (code === "ROLLOUT_UNDECIDED")
    return replaced?.halts.every(({ why }) => why !== "order" && why !== "silent") === true;
  return ["VERSION_OVERTAKEN", "ROLLOUT_NO_CANARY", "BOLT_CUT_OFF"].includes(code) || errorOf(code).retry !== "no";
}
