/**
 * The warning for a server that uses a later time than its clock shows. A bolt's time never goes back, so that setting
 * the clock back cannot prolong a license.
 */
import { wallText } from "../../core/kernel/time.ts";

/** Time services correct clocks by less than this. */
const slackMs = 60_000;

/** A sentence; null when the clock is right. */
export function timeWarning({ nowMs, clockMs }: { readonly nowMs: number; readonly clockMs: number }): string | null {
  if (nowMs - clockMs <= slackMs) return null;
  const reason = "which it saw earlier or most bolts show";
  return `the server takes the time to be ${wallText(nowMs)}, ${reason}; its clock shows ${wallText(clockMs)}`;
}

export const timeAdvice = "correct the clock. If it is already correct, run vigocli license update --trust-clock";
