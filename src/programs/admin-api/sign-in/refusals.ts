/** Why a sign-in through a provider fails, and what its caller may not do. No sentence here quotes a token or a code. */
import { Refused } from "../../../adapters/os/refused.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import type { Caller } from "../access/caller.ts";

const usualNext = "sign in again; if that fails too, compare sign_in in server.yaml with the provider's settings";

export function signInRefused(cause: string, next = usualNext): Refused {
  return new Refused({ code: "SIGN_IN_REFUSED", message: `The sign-in is refused: ${cause}.`, next });
}

/** The refusal for an error of openid-client or jose. Their messages name a check, and keep its values elsewhere. */
export function refusedByLibrary(caught: unknown, next?: string): Refused {
  if (caught instanceof Refused) return caught;
  if (!(caught instanceof Error)) throw caught;
  // The innermost error is the most exact, but a SyntaxError quotes the text that could not be parsed.
  if (caught.cause instanceof Error && !(caught.cause instanceof SyntaxError))
    return refusedByLibrary(caught.cause, next);
  const said = "error" in caught && typeof caught.error === "string" ? caught.error : "";
  return signInRefused(/^[a-z_]{1,40}$/u.test(said) ? `the provider answers ${said}` : caught.message, next);
}

export function signInOff(section: "people" | "jobs"): Refused {
  const next = `set sign_in.${section} in its server.yaml and reload it, or use an access token`;
  return new Refused({ code: "SIGN_IN_OFF", message: `This server has no identity provider for ${section}.`, next });
}

/** For an order that gives lasting access: its refusal, unless the caller has a token or the local socket (AC-24). */
export function lastingAccessRefusal({ vouched }: Caller): Refusal | null {
  if (vouched === undefined) return null;
  const message = "This would give access that outlasts your sign-in through the identity provider.";
  return { code: "FORBIDDEN", message, next: "run the command on the server, or with an owner's access token" };
}
