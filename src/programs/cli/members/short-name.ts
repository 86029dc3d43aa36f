/** The warning that a server advertises a short hostname, which machines in another domain cannot resolve. */
import type { Session } from "../session.ts";
import { shortNameWarning } from "../../../adapters/status/trouble-text.ts";

/** Prints the warning, if it applies, for a token or an invite with these addresses. */
export function noteShortName(session: Session, addresses: readonly string[] | undefined): void {
  const warning = shortNameWarning(addresses);
  if (warning !== null) session.note(`Warning: ${warning.says}; ${warning.next}.`);
}
