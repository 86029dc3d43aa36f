/** What terminal and pages say about enrollment tokens. */

interface Token {
  readonly count: number;
  readonly used: number | null;
  readonly isRevoked: boolean;
  readonly cancelled?: string;
}

export function tokenState({ count, used, isRevoked, cancelled }: Token): "cancelled" | "revoked" | "used" | "open" {
  if (cancelled !== undefined) return "cancelled";
  if (isRevoked) return "revoked";
  return (used ?? 0) >= count ? "used" : "open";
}

/** The bolts in `missing` did not answer, and may have counted further uses. */
export function usesText({ used }: Token, missing: readonly string[]): string {
  return used === null ? "-" : `${used}${missing.length > 0 ? "+" : ""}`;
}

/** A token that has reached its count is not void (EN-2), and its state must not suggest that. */
export function usedNotes(tokens: readonly Token[]): string[] {
  const note =
    "A token marked as used has reached its --count limit. " +
    "Each bolt counts its own enrollments, so another bolt may still accept the token. To prevent that, run vigocli envoys token revoke ID";
  return tokens.some((token) => tokenState(token) === "used") ? [note] : [];
}

export function unheardRevocationText(bolts: readonly string[]): string {
  const risk = `The token may still work on ${bolts.join(", ")}, which did not confirm the revocation.`;
  return `${risk} If such a bolt is running, revoke the token there too.`;
}
