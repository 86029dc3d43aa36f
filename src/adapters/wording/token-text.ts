/** What terminal and pages say about enrollment tokens. */
import type { TokenLines } from "../../core/policy/token-lines.ts";
import { isSpent } from "../../core/protocol/enrollment-tokens.ts";
import { isEphemeralPattern } from "../../core/pattern/ephemeral.ts";
import { countText, shortId } from "./amount-text.ts";

interface Token {
  readonly pattern: string;
  readonly count: number;
  readonly isTotal?: true | undefined;
  readonly used: number | null;
  readonly usesLeft: number | null;
  readonly isRevoked: boolean;
  readonly cancelled?: string;
}

/** How many machines a token lets in, such as "50 machines in total". */
export function allowanceText({ pattern, count, isTotal }: Pick<Token, "pattern" | "count" | "isTotal">): string {
  const where = isTotal ? "in total" : `${isEphemeralPattern(pattern) ? "at once " : ""}at each bolt`;
  return `${countText(count, "machine")} ${where}`;
}

export function tokenState({
  pattern,
  count,
  usesLeft,
  isRevoked,
  cancelled,
}: Token): "cancelled" | "revoked" | "used" | "open" {
  if (cancelled !== undefined) return "cancelled";
  if (isRevoked) return "revoked";
  const fewest = count - (usesLeft ?? count);
  return isSpent({ pattern, count }, fewest) ? "used" : "open";
}

/** The bolts in `missing` did not answer, and may have counted further uses. */
export function usesText({ used }: Token, missing: readonly string[]): string {
  return used === null ? "-" : `${used}${missing.length > 0 ? "+" : ""}`;
}

/** A token that has reached its count at each bolt is not void (EN-2), and its state must not suggest that. */
export function usedNotes(tokens: readonly Token[]): string[] {
  const note =
    "A used token from before 0.7.0 has reached its --count limit at each bolt, " +
    "so a bolt that gets its hostnames may still accept it. To prevent that, run vigocli envoys token revoke ID";
  return tokens.some((token) => !token.isTotal && tokenState(token) === "used") ? [note] : [];
}

/** The command that makes another token on the terms of this one. */
export function renewalCommand(id: string): string {
  return `vigocli envoys token renew ${shortId(id)}`;
}

/** What the removal of a bolt's key means for the machines that no fleet lists any more. */
export const stoppedMachinesText =
  "An ephemeral machine of that server that is stopped and forgotten, as in a warm pool, is not served when it starts again. " +
  "It waits until you run vigocli envoys admit KEY";

export function unheardRevocationText(bolts: readonly string[]): string {
  const risk = `The token may still work on ${bolts.join(", ")}, which did not confirm the revocation.`;
  return `${risk} If such a bolt is running, revoke the token there too.`;
}

/** The warnings about the lines of the policy that the machines of a new ephemeral token can get. */
export function lineWarnings(lines: TokenLines | undefined): string[] {
  const partial = (match: string): string =>
    `Warning: the line ${match} of envoys.vgo matches only some names of this token, so a machine could choose whether to get it. Match by the text around {id}.`;
  const none = "Warning: no line of envoys.vgo matches all names of this token, so its machines may get no policy.";
  return lines === undefined ? [] : [...lines.some.map(partial), ...(lines.all === null ? [none] : [])];
}

/**
 * Completes a bootstrap line that ends in `--token`. All users of a machine can read a program's arguments, so the
 * shell's own `echo` puts the token before the script. Unlike a variable of the environment, that also passes sudo.
 */
export function withPipedToken(install: string, token: string): string {
  return `${install.replace("(grep ", `(echo vigo_token=${token}; grep `)}-piped`;
}
