/**
 * Plans an agent's first check-in after a start, and how long it holds back its first run. The policy on its disk may
 * be outdated, or may be what ended the agent in the middle of a run (EV-15).
 */
import { toMs, type Micros } from "../kernel/time.ts";
import type { Random } from "../kernel/random.ts";
import type { AgentBoot } from "./machine.ts";
import { scheduleReconnect, type Reconnect } from "./reconnect.ts";

/** The value of `heldUntilMs` that holds runs back until the bolt has answered, however long that takes. */
export const untilAnswered = -1;
/** How long an agent waits for an answer before it applies the policy it holds. */
const answerMs = 5_000;

export interface Start {
  /** The usual time of its first check-in. */
  readonly dueMs: number;
  /** An additional check-in before that, which opens the connection. */
  readonly reconnect: Reconnect | null;
  readonly heldUntilMs: number;
}

/**
 * Agents that start together spread their "usual times", those of their regular check-ins, over the whole interval.
 * Before that, each connects at a random moment of the span that its owner has named. An agent that is new, or has
 * `isOnce`, asks at once. One whose last run never finished asks within a tenth of an interval.
 */
export function planStart(boot: AgentBoot, interval: Micros, nowMs: number, random: Random): Start {
  const intervalMs = toMs(interval);
  const tenthMs = Math.ceil(intervalMs / 10);
  const isAtOnce = boot.saved === null || boot.isOnce || boot.isLeaving === true;
  if (boot.unfinished > 0) {
    const dueMs = isAtOnce ? nowMs : nowMs + random.below(tenthMs);
    return { dueMs, reconnect: null, heldUntilMs: untilAnswered };
  }
  if (isAtOnce) return { dueMs: nowMs, reconnect: null, heldUntilMs: nowMs + answerMs };
  const usualMs = nowMs + random.below(intervalMs);
  // The usual times fill a span of a whole interval already, and an additional check-in would double the load.
  if (boot.spreadMs === intervalMs) return { dueMs: usualMs, reconnect: null, heldUntilMs: usualMs + answerMs };
  const spread = { spreadMs: boot.spreadMs ?? tenthMs, spanMsMax: 2 * intervalMs };
  const { atMs, spanMs } = scheduleReconnect(null, spread, nowMs, random);
  // A usual time before the reconnection is put off by whole intervals. Otherwise up to twice as many agents would
  // connect at first as the bolt has planned for.
  const dueMs = usualMs + intervalMs * Math.max(0, Math.ceil((atMs - usualMs) / intervalMs));
  // A repeated loss of the connection doubles the span. A start is no loss, so the span is halved to make up for it.
  return { dueMs, reconnect: { atMs, spanMs: spanMs / 2, endMs: nowMs }, heldUntilMs: atMs + answerMs };
}
