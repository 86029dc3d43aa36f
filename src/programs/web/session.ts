/** Who is signed in, and which orders that allows. */
import { allows } from "../../core/protocol/access.ts";
import { routes } from "../admin-api/gen/routes.ts";
import type { PageOrder } from "../admin-api/web/page-orders.ts";
import { askSession } from "./ask.ts";
import { live } from "./live.ts";

/** The session changes only with a new sign-in, perhaps in another tab. */
export const session = live(askSession, 60_000);

/** Why this user may not give an order; null when they may, empty while that is not known. */
export function whyForbidden(verb: PageOrder): string | null {
  const current = session.value.value;
  if (current === null) return "";
  const { role } = routes[verb];
  if (!allows(current.role, role)) return `Needs the role ${role}`;
  return current.barred.includes(verb) ? "Needs a sign-in with an access token" : null;
}
