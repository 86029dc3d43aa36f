/**
 * What the commands for a primary and its standby share: the status of the pair, and the rewording of
 * refusals, which would otherwise advise `vigocli spanner` commands.
 */
import { Refused } from "../../../adapters/os/refused.ts";
import { reloadCommand } from "../../../adapters/status/finding.ts";
import type { PairJson } from "../../../adapters/status/pair-json.ts";
import type { StatusJson } from "../../../adapters/status/status-json.ts";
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
