/**
 * Estimates when a rollout will finish. Each bolt spreads its machines of a wave over one bake (round.ts), and the wave
 * passes when the last of them has baked and has proved that (judging.ts).
 */
import { micros, toMs, type Micros } from "../../../kernel/time.ts";
import type { Progress } from "../../../protocol/rollout-reports.ts";
import type { RolloutBrief, RolloutStatus, WaveStatus } from "../../../protocol/rollouts.ts";
import { proofCheckins } from "./judging.ts";
import type { Scene } from "./rollout.ts";
import type { Watch } from "./watch-state.ts";

/** Null while the rollout stands still, since nobody knows for how long. */
export function expectedEndOf(
  status: RolloutStatus,
  reports: readonly Progress[],
  { room, world }: Scene,
): number | null {
  if (!isMoving(status)) return null;
  const { waves, keeping, startedMs } = status;
  const bolts = reports.filter((one) => one.keeping > 0 || one.waves.some(({ given }) => given > 0)).length;
  const settlingMs = ({ bakeMs }: WaveStatus): number => bakeMs + proofCheckins * toMs(world.config.checkinUs);
  /** How long a wave takes while so many of its machines have yet to get the version. */
  const takesMs = (wave: WaveStatus, left: number): number => {
    if (left <= 0) return 0;
    const spread = wave.selects.type === "canaries" ? 0 : Math.max(0, left - Math.max(1, bolts)) / awaitedIn(wave);
    return spread * wave.bakeMs + settlingMs(wave);
  };
  const [present, ...later] = waves.slice(status.wave - 1);
  if (present === undefined) return null;
  // The sizes of waves are those of the publish, and machines may have left since.
  const waiting = waves.reduce((left, { off, paused = 0 }) => left - off - paused, keeping);
  const { lastBakeFrom } = room.state;
  const bakedMs = lastBakeFrom === null ? 0 : world.wallMs - toMs(world.now) + toMs(lastBakeFrom) + settlingMs(present);
  // The rest of the first wave comes after the hurt machines.
  const nextTurnMs = Math.max(world.wallMs, status.pause === undefined ? 0 : bakedMs);
  const passesMs = Math.max(
    (waves[status.wave - 2]?.passedMs ?? startedMs) + takesMs(present, awaitedIn(present)),
    nextTurnMs + takesMs(present, Math.min(waiting, awaitedIn(present) - present.given)),
    bakedMs,
  );
  return Math.round(later.reduce((endMs, wave) => endMs + takesMs(wave, awaitedIn(wave) - wave.given), passesMs));
}

/** When the last of these machines began to bake. A round notes that, so that a status need not go through them. */
export function lastBakeOf(baking: readonly Watch[], now: Micros): Micros | null {
  if (baking.length === 0) return null;
  return micros(baking.reduce((last, { appliedAt }) => Math.max(last, appliedAt ?? now), 0));
}

function awaitedIn({ machines, off, paused = 0 }: WaveStatus): number {
  return machines - off - paused;
}

function isMoving(brief: RolloutBrief): boolean {
  const { halts, heldBy, unfitCanaries, frozenBy, frozenOn, ignoredOn, blockedOn, fetchingOn, overdue, pause } = brief;
  const obstacles = [
    halts,
    heldBy,
    unfitCanaries,
    frozenBy,
    frozenOn,
    ignoredOn,
    blockedOn,
    fetchingOn,
    overdue,
    brief.disputedOn,
  ];
  // Hurt machines bake like any others, so that pause has a known length.
  return (pause === undefined || pause.why === "hurt") && obstacles.every((list = []) => list.length === 0);
}
