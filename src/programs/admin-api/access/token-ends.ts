/** The ends of access tokens, for the health checks and for the word that a caller gets about its own token. */
import { noticeMaxMs, noticeMs, type DatedToken } from "../../../adapters/checks/token-checks.ts";
import type { AccessTokenJson } from "./access-json.ts";
import type { AccessTokens } from "./access-tokens.ts";
import type { Caller } from "./caller.ts";

export function datedTokens(listed: readonly AccessTokenJson[]): DatedToken[] {
  return listed.flatMap(({ name, state, createdMs, expiresMs, lastUsedMs }) =>
    state === "revoked" || state === "suspended" || createdMs === null || expiresMs === null
      ? []
      : [{ name, madeMs: createdMs, expiresMs, lastUsedMs }],
  );
}

/** The time that the caller's token has left, if it ends soon; else null. So does an old text in its grace period. */
export function soonEndingMs(tokens: AccessTokens, { actor, expiresMs, vouched }: Caller): number | null {
  const leftMs = (expiresMs ?? Infinity) - tokens.nowMs();
  if (vouched !== undefined || leftMs > noticeMaxMs) return null;
  const token = datedTokens(tokens.list()).find(({ name }) => name === actor.name);
  return token?.expiresMs !== expiresMs || leftMs <= noticeMs(token) ? leftMs : null;
}
