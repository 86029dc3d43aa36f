/** Why a sign-in through a provider fails, and what its caller may not do. No sentence here quotes a token or a code. */
import { Refused } from "../../../adapters/os/refused.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import type { OrderInput } from "../../../core/protocol/journal.ts";
import type { Caller } from "../access/caller.ts";

const usualNext = "sign in again; if that fails too, compare sign_in in server.yaml with the provider's settings";

/** A refusal with facts for the server's log, which the caller does not get. */
export class RefusedWithFacts extends Refused {
  readonly facts: OrderInput;

  constructor(refusal: Refusal, facts: OrderInput) {
    super(refusal);
    this.facts = facts;
  }
}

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
  const said = "error" in caught ? errorCodeIn(caught.error) : null;
  if (said !== null) return signInRefused(`the provider answers ${said}`, next);
  const forKey = "give the client a signing key at the provider, such as RS256 or ES256; HS256 is not accepted";
  return signInRefused(caught.message, caught.message.includes('"alg"') ? forKey : next);
}

/** An error code of OAuth. Any other text of a provider goes only to the log. */
export function errorCodeIn(value: unknown): string | null {
  return typeof value === "string" && /^[a-z_]{1,40}$/u.test(value) ? value : null;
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
