/**
 * When an agent first asks after a start, and how long it applies nothing meanwhile: what it holds may be outdated
 * (EV-17), or what ended it (EV-15).
 */
import { toMs, type Micros } from "../kernel/time.ts";
import type { Random } from "../kernel/random.ts";
import type { AgentBoot } from "./machine.ts";
import { scheduleReconnect, type Reconnect } from "./reconnect.ts";

/** `heldUntilMs`, instead of a moment: until the bolt has answered. */
export const untilAnswered = -1;
/** How long an agent waits for an answer before it applies the policy it holds. */
const answerMs = 5_000;

export interface Start {
  /** The usual time of its first check-in. */
  readonly dueMs: number;
  /** A question before that. */
  readonly reconnect: Reconnect | null;
  readonly heldUntilMs: number;
}

/**
 * A herd that starts together has its usual times all over the interval, and asks before that over the span that its
 * owner has named. An agent that is new or in a hurry asks at once.
 */
export function planStart(boot: AgentBoot, interval: Micros, nowMs: number, random: Random): Start {
  const intervalMs = toMs(interval);
  const tenthMs = Math.ceil(intervalMs / 10);
  const isAtOnce = boot.saved === null || boot.isOnce;
  if (boot.unfinished > 0) {
    const dueMs = isAtOnce ? nowMs : nowMs + random.below(tenthMs);
    return { dueMs, reconnect: null, heldUntilMs: untilAnswered };
  }
  if (isAtOnce) return { dueMs: nowMs, reconnect: null, heldUntilMs: nowMs + answerMs };
  const usualMs = nowMs + random.below(intervalMs);
  // The usual times fill such a span already: a question before them would double the load.
  if (boot.spreadMs === intervalMs) return { dueMs: usualMs, reconnect: null, heldUntilMs: usualMs + answerMs };
  const spread = { spreadMs: boot.spreadMs ?? tenthMs, spanMsMax: 2 * intervalMs };
  const { atMs, spanMs } = scheduleReconnect(null, spread, nowMs, random);
  // Nobody asks before its moment in the span, or up to twice as many would connect at first as the bolt has planned.
  const dueMs = usualMs + intervalMs * Math.max(0, Math.ceil((atMs - usualMs) / intervalMs));
  // Half of the span: the next one is twice as long, and a connection that is lost later is the first.
  return { dueMs, reconnect: { atMs, spanMs: spanMs / 2 }, heldUntilMs: atMs + answerMs };
}
