/** Revokes the enrollment tokens that this bolt has made while its time was ahead (BO-17). */
import { isInFuture, type MadeInFuture } from "../../../../protocol/future.ts";
import { append } from "../removals/log-writer.ts";
import type { EnvoysRoom } from "../state.ts";

/** Those that have expired by the wrong time count too, because the right one would make them valid again. */
export function futureTokens({ tokens, ledger }: EnvoysRoom, clockMs: number): MadeInFuture[] {
  return tokens
    .filter(({ id, madeMs, isRevoked }) => isInFuture(madeMs, clockMs) && !isRevoked && !ledger.log.isRevoked(id))
    .map(({ id, pattern }) => ({ kind: "envoy-token", id, name: pattern }));
}

/** Only the removal log takes these revocations, because a PROFILE has room for few, and would name them until their end. */
export function revokeFutureTokens(room: EnvoysRoom, clockMs: number): void {
  for (const { id } of futureTokens(room, clockMs)) append(room, { type: "revocation", token: id });
}
