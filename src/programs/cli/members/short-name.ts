/** The warning about a server that tells others a short name, which leads nowhere in another domain. */
import type { Session } from "../session.ts";
import { shortNameWarning } from "../../../adapters/status/trouble-text.ts";

/** Below a token or an invite with these addresses. */
export function noteShortName(session: Session, addresses: readonly string[] | undefined): void {
  const warning = shortNameWarning(addresses);
  if (warning !== null) session.note(`Warning: ${warning.says}; ${warning.next}.`);
}
