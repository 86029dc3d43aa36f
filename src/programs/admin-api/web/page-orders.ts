/** The orders that pages may give. Both the server and the pages read this table. */
import type { Role } from "../../../core/protocol/access.ts";
import type { VerbName } from "../verbs.ts";
import type { SessionEnd } from "../access/access-json.ts";

/**
 * How recently the user must have signed in to give an order. `recent`: within `recentSignInMs`. `new`: after the
 * preview of the order was shown, which is for orders that cannot be undone (OR-4).
 */
type SignIn = "any" | "recent" | "new";

export const recentSignInMs = 5 * 60_000;

/** This header carries the id that ties an order to its preview. */
export const planHeader = "vigo-plan";

/** By verb, how fresh the sign-in has to be. */
export const pageOrders = {
  "envoys-push": "any",
  "bolt-push": "any",
  reassign: "any",
  drain: "any",
  "drain-pause": "any",
  "drain-resume": "any",
  "drain-cancel": "any",
  activate: "any",
  rebalance: "any",
  "rebalance-stop": "any",
  "rollout-halt": "any",
  "config-freeze": "any",
  "envoy-hold": "any",
  "envoy-release": "any",
  return: "recent",
  "rollout-resume": "recent",
  "config-unfreeze": "recent",
  "rollout-skip": "recent",
  "rollout-abort": "recent",
  "config-rollback": "recent",
  invite: "recent",
  "token-create": "recent",
  "auth-token-create": "recent",
  "web-sessions-end": "recent",
  "invite-revoke": "new",
  "token-revoke": "new",
  "auth-token-revoke": "new",
  "auth-token-rotate": "new",
  "envoy-remove": "new",
  "envoy-replace": "new",
  takeover: "new",
  promote: "new",
  remove: "new",
} as const satisfies { readonly [Name in VerbName]?: SignIn };

export type PageOrder = keyof typeof pageOrders;

export function isPageOrder(name: string): name is PageOrder {
  return Object.hasOwn(pageOrders, name);
}

/** What a page learns about its session. */
export interface PageSession {
  readonly name: string;
  readonly role: Role;
  readonly credential: string;
  /** Set if the user signed in through the identity provider. */
  readonly isByProvider?: true;
  /** When the token of the session expires; null unless that is soon. */
  readonly tokenEndMs: number | null;
  /** The orders that this sign-in does not allow, whatever its role (AC-24). */
  readonly barred: readonly string[];
  /** The command that installs the agent from this server, up to the token. */
  readonly install: string;
}

/** What the sign-in page learns. `signedOut` is null unless the browser has the cookie of a session that ended. */
export interface SignInDetails {
  readonly name: string;
  readonly tlsPin: string;
  /** The identity provider for people, if there is one. */
  readonly issuer?: string;
  readonly signedOut: SessionEnd | null;
}
