/** The access tokens after a restore: none that was refused before it is accepted after it (BK-106). */
import type { StoredToken } from "./token-file.ts";

/**
 * `replaced` are the tokens of the data that the restore replaces, as far as they can be read. `isLater` says that those
 * data know all that has happened since the backup. Whatever they do not vouch for is suspended.
 */
export function restoredTokens(
  backup: readonly StoredToken[],
  replaced: readonly StoredToken[],
  isLater: boolean,
  nowMs: number,
): StoredToken[] {
  return backup.map((token) => {
    const now = replaced.find(({ name }) => name === token.name);
    const isSame = now?.hash === token.hash;
    if (isSame && isRevoked(token)) return token;
    if (now !== undefined && ((isLater && now.createdMs >= token.createdMs) || (isSame && isRevoked(now)))) return now;
    return token.revokedMs === null ? { ...token, revokedMs: nowMs, isSuspended: true } : token;
  });
}

function isRevoked({ revokedMs, isSuspended }: StoredToken): boolean {
  return revokedMs !== null && isSuspended !== true;
}
