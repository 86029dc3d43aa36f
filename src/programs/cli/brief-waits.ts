/** Waits of some seconds within a command, for news that is still spreading and for a server that has just started. */
import { Refused } from "../../adapters/os/refused.ts";
import { silenceMsMax } from "../../core/driver/silence.ts";
import type { RefusalCode } from "../../core/kernel/refusal.ts";
import { refusalIn, type Session } from "./session.ts";

/**
 * 40 tries with 250 ms between them make ten seconds. That is longer than roster rows take to spread.
 */
export const triesMax = 40;
export const pauseMs = 250;

/**
 * Waits until the condition is true, but returns after ten seconds in any case. Throws `Refused` (TIMEOUT) when the user
 * interrupts, so that the command does not go on to its next order.
 */
export async function awaitBriefly(
  { host }: Session,
  isMet: () => Promise<boolean>,
  clockMs = (): number => performance.now(),
): Promise<void> {
  const untilMs = clockMs() + triesMax * pauseMs;
  for (let tries = 0; tries < triesMax && clockMs() < untilMs; tries++) {
    if (await isMet()) return;
    if (await host.pause(pauseMs)) continue;
    const message = "The wait was interrupted. What the command has already ordered stays in effect.";
    throw new Refused({ code: "TIMEOUT", message, next: "to see the present state, run vigocli doctor" });
  }
}

/** The tries last five seconds longer than a stream to a dead server stays open, however far away it is. */
const retriesMs = silenceMsMax + 5_000;
const temporaryCodes: ReadonlySet<RefusalCode> = new Set([
  "NOT_DEAD",
  "BUSY",
  "UNREACHABLE",
  "NO_ANSWER",
  "BOLT_CUT_OFF",
]);

/** Repeats a request for some seconds while it is refused for now, as it is right after a power cut or a start. */
export async function askWithRetries<Result>(session: Session, ask: () => Promise<Result>): Promise<Result> {
  const untilMs = performance.now() + retriesMs;
  for (let tries = 1; ; tries++) {
    try {
      return await ask();
    } catch (caught) {
      const { code, retryAfterS } = refusalIn(caught);
      const hasTime = tries * pauseMs < retriesMs && performance.now() < untilMs;
      const mayPass = temporaryCodes.has(code) && retryAfterS !== undefined && hasTime;
      if (!mayPass || !(await session.host.pause(pauseMs))) throw caught;
    }
  }
}
