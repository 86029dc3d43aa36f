/**
 * A browser's trip to the provider and back. The browser carries it in an encrypted cookie, so strangers who begin
 * many trips fill nothing at the server. Each trip has its own cookie, since several tabs may sign in at once.
 */
import { randomBytes } from "node:crypto";
import { parseCookie, stringifySetCookie } from "cookie";
import { unwrap, wrap } from "../../../adapters/os/secrets.ts";
import { signInRefused } from "./refusals.ts";

/** What the sign-in is for: to see a page, to confirm an order with a new proof (OR-4), or for `vigocli login`. */
export type Aim =
  | { readonly is: "page"; readonly to: string }
  | { readonly is: "again" }
  | { readonly is: "terminal"; readonly challenge: string };

export interface Trip {
  readonly aim: Aim;
  readonly callback: string;
  readonly state: string;
  readonly nonce: string;
  readonly verifier: string;
  readonly beganMs: number;
}

const tripS = 600;
/** Lax, because the way back begins at the provider's site. */
const cookieTraits = { path: "/", secure: true, httpOnly: true, sameSite: "lax" } as const;

export class Trips {
  readonly #key = randomBytes(32);

  begin(aim: Aim, callback: string, beganMs: number): { readonly trip: Trip; readonly cookie: string } {
    const draw = (): string => randomBytes(32).toString("base64url");
    const trip: Trip = { aim, callback, beganMs, state: draw(), nonce: draw(), verifier: draw() };
    const sealed = Buffer.from(wrap(this.#key, trip.state, Buffer.from(JSON.stringify(trip)))).toString("base64url");
    return {
      trip,
      cookie: stringifySetCookie({ name: cookieName(trip.state), value: sealed, ...cookieTraits, maxAge: tripS }),
    };
  }

  /** The trip of this state among the browser's cookies, and a cookie that deletes it. Throws `Refused`. */
  end(state: string, cookies: string, nowMs: number): { readonly trip: Trip; readonly cookie: string } {
    const sealed = parseCookie(cookies)[cookieName(state)];
    const bytes = unwrap(this.#key, state, Buffer.from(sealed ?? "", "base64url"));
    const trip = bytes === undefined ? null : (JSON.parse(Buffer.from(bytes).toString()) as Trip);
    if (trip === null || nowMs - trip.beganMs > 1_000 * tripS)
      throw signInRefused("its state is not one that this browser got here in the last ten minutes", "sign in again");
    return { trip, cookie: stringifySetCookie({ name: cookieName(state), value: "", ...cookieTraits, maxAge: 0 }) };
  }
}

function cookieName(state: string): string {
  return `__Host-vigo-trip-${state.slice(0, 8)}`;
}
