/** What to say when a server counts by a later time than its clock shows. */
import { wallText } from "../../core/kernel/time.ts";

/** Time services correct clocks by less. */
const slackMs = 60_000;

/** A sentence; null when the clock is right, and for older servers, which do not tell their time. */
export function timeWarning({ nowMs, clockMs }: { readonly nowMs?: number; readonly clockMs?: number }): string | null {
  if (nowMs === undefined || clockMs === undefined || nowMs - clockMs <= slackMs) return null;
  return `${wallText(nowMs)} counts, for it was seen here or most bolts show it; the clock shows ${wallText(clockMs)}`;
}

export const timeAdvice = "set the clock right; if it is right: vigocli license update --trust-clock";
