/** The warning about a server that tells others a short name, which leads nowhere in another domain. */
import type { Session } from "./session.ts";

/** Of the first address, HOST:PORT or a URL; null when that has a full name, or none. */
export function shortNameWarning([address = ""]: readonly string[] = []): { says: string; next: string } | null {
  const name = /^(?:https:\/\/)?([^.:[\]]+):\d+$/u.exec(address)?.[1];
  if (name === undefined || name === "localhost") return null;
  const says = `others are told ${name}, which may lead nowhere in their network`;
  return { says, next: "give server.hostname the full name, and restart vigosrv" };
}

/** Below a token or an invite with these addresses. */
export function noteShortName(session: Session, addresses: readonly string[] | undefined): void {
  const warning = shortNameWarning(addresses);
  if (warning !== null) session.note(`Warning: ${warning.says}; ${warning.next}.`);
}
