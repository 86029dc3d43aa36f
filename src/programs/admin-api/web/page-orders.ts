/** The orders that pages may give. Server and pages read this table; roles and routes are in the table of verbs. */
import type { Role } from "../../../core/protocol/access.ts";
import type { AnswerJson } from "../answer-json.ts";
import type { VerbName } from "../verbs.ts";

/** `recent`: within `recentSignInMs`. `new`: after its preview; such an order cannot be undone (OR-4). */
type SignIn = "any" | "recent" | "new";

export const recentSignInMs = 5 * 60_000;

/** Names a preview, and then the order that carries it out. */
export const planHeader = "vigo-plan";

export const pageOrders = {
  "envoys-push": { answer: "pushed", signIn: "any" },
  "bolt-push": { answer: "pushed", signIn: "any" },
  reassign: { answer: "reassigned", signIn: "any" },
  drain: { answer: "drain", signIn: "any" },
  "drain-pause": { answer: "drain", signIn: "any" },
  "drain-resume": { answer: "drain", signIn: "any" },
  "drain-cancel": { answer: "drain", signIn: "any" },
  activate: { answer: "drain", signIn: "any" },
  rebalance: { answer: "rebalance", signIn: "any" },
  "rebalance-stop": { answer: "rebalance", signIn: "any" },
  return: { answer: "returned", signIn: "recent" },
  "config-rollback": { answer: "published", signIn: "recent" },
  invite: { answer: "invited", signIn: "recent" },
  "token-create": { answer: "voucher", signIn: "recent" },
  "auth-token-create": { answer: "auth-token", signIn: "recent" },
  "web-sessions-end": { answer: "web-sessions-ended", signIn: "recent" },
  "invite-revoke": { answer: "revoked", signIn: "new" },
  "token-revoke": { answer: "voucher-revoked", signIn: "new" },
  "auth-token-revoke": { answer: "auth-token-revoked", signIn: "new" },
  "auth-token-rotate": { answer: "auth-token", signIn: "new" },
  "envoy-remove": { answer: "taken-out", signIn: "new" },
  "envoy-replace": { answer: "taken-out", signIn: "new" },
  takeover: { answer: "fenced", signIn: "new" },
  promote: { answer: "promoted", signIn: "new" },
  remove: { answer: "removed", signIn: "new" },
} as const satisfies { readonly [Name in VerbName]?: { answer: AnswerJson["answer"]; signIn: SignIn } };

export type PageOrder = keyof typeof pageOrders;

export function isPageOrder(name: string): name is PageOrder {
  return Object.hasOwn(pageOrders, name);
}

/** What a page is told of its session. */
export interface PageSession {
  readonly name: string;
  readonly role: Role;
  readonly credential: string;
  readonly orders: Readonly<Record<PageOrder, { readonly path: string; readonly role: Role }>>;
  /** Installs the agent from this server; a token follows. */
  readonly install: string;
}
