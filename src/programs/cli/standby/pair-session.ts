/**
 * What the commands for a primary and its standby share: the status of the pair, short waits, and the rewording of
 * refusals, which would otherwise advise `vigocli spanner` commands.
 */
import { Refused } from "../../../adapters/os/refused.ts";
import { reloadCommand } from "../../../adapters/status/finding.ts";
import type { PairJson } from "../../../adapters/status/pair-json.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
import { silenceMsMax } from "../../../core/driver/silence.ts";
import type { Refusal, RefusalCode } from "../../../core/kernel/refusal.ts";
import type { Action } from "../actions.ts";
import { refusalIn, type Session } from "../session.ts";
import { askStatus } from "../members/status.ts";

export type PairStatus = StatusJson & { readonly pair: PairJson };

/** Throws `Refused` NO_PEERS. */
export async function askPair(session: Session): Promise<PairStatus> {
  const status = await askStatus(session);
  if (status.pair !== undefined) return { ...status, pair: status.pair };
  const keys =
    "`peers: {standby: STANDBY_NAME}` on the primary and `peers: {standby_of: [PRIMARY_NAME]}` on the standby";
  const message = `This server (${status.name}) is not configured as one of a pair.`;
  throw new Refused({ code: "NO_PEERS", message, next: `in server.yaml, set ${keys}. Then run ${reloadCommand}` });
}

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

const recoveryAdvice =
  "repeat the command with --recovery-key-file FILE, using the key from the first `vigocli peer invite`";
const reworded: { readonly [code in RefusalCode]?: Partial<Refusal> } = {
  NOT_IN_SPANNER_MODE: { code: "NO_PEERS", message: "This server is not in a pair.", next: "vigocli peer status" },
  WRONG_SPANNER: { message: "The invite is not for this pair.", next: "on the other server, run vigocli peer invite" },
  NAME_TAKEN: {
    next: "if this server is a replacement, first run `vigocli peer remove NAME` on the other server of the pair",
  },
  REMOVE_NEEDS_ELDER: {
    message: "The older server of a pair can only be removed with the recovery key.",
    next: recoveryAdvice,
  },
  REMOVE_SELF: { next: "run this command on the other server" },
  REMOVED: {
    message: "This server was removed for good.",
    next: "start vigosrv with an empty data directory, then join again",
  },
};

/** Wraps an action so that the refusals of a standalone server speak of a pair instead of a spanner. */
export function inPairWords<Options>(action: Action<Options>): Action<Options> {
  return async (session, options, args) => {
    try {
      await action(session, options, args);
    } catch (caught) {
      if (!(caught instanceof Refused) || caught.refusal.code === "BAD_USAGE") throw caught;
      const status = await askStatus(session).catch(refusalIn);
      if ("code" in status || status.mode === "spanner") throw caught;
      const { code, message, next = "vigocli peer status" } = caught.refusal;
      const advice = next
        .replaceAll(/vigocli spanner bolt (invite|join|remove|return)\b/gu, "vigocli peer $1")
        .replaceAll(/vigocli spanner (?:status|bolt list)\b/gu, "vigocli peer status");
      const plain = message.replaceAll(/\b(the|a|another) spanner\b/giu, "$1 pair");
      throw new Refused({ ...caught.refusal, message: plain, next: advice, ...reworded[code] });
    }
  };
}
