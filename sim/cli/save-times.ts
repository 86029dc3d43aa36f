/** When a long command saves what it has so far. */

const saveEveryMs = 2_000;
/** A large file is saved less often, so that saving takes at most this share of the time. */
const savingShare = 0.02;

/** The time of the next save, after one that began at `beganMs` and has just ended. */
export function nextSaveMs(beganMs: number): number {
  const nowMs = performance.now();
  return nowMs + Math.max(saveEveryMs, (nowMs - beganMs) / savingShare);
}
