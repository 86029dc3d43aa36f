/**
 * Recognizes the peer requests that relay an operator's order. The bolt that carries out such an order derives its
 * verb, its input and the needed role from the request itself, and trusts the peer only for who gave it (JO-4).
 */
import type { Role } from "./access.ts";
import type { OrderInput } from "./journal.ts";
import type { MoveRequest } from "./moves.ts";
import type { PeerRequest } from "./peer.ts";

export interface RelayedOrder {
  readonly verb: RelayedVerb;
  readonly input: OrderInput;
  /** The role is checked for a dry run too, but the journal gets an entry only if the check fails. */
  readonly isDryRun: boolean;
}

/** The role that each verb needs. It must agree with the verb's declaration in the REST API. */
export const relayedRoles = {
  remove: "owner",
  return: "owner",
  "envoy-remove": "owner",
  "envoy-replace": "owner",
  "web-sessions-end": "owner",
  "config-publish": "publisher",
  "envoy-upgrade": "publisher",
  "token-revoke": "enroller",
  "envoy-admit": "enroller",
  reassign: "operator",
  "envoys-push": "operator",
  "bolt-push": "operator",
  drain: "operator",
  "drain-pause": "operator",
  "drain-resume": "operator",
  "drain-cancel": "operator",
  activate: "operator",
  rebalance: "operator",
  "rebalance-stop": "operator",
} as const;
type RelayedVerb = keyof typeof relayedRoles;

export function roleFor({ verb }: RelayedOrder): Role {
  return relayedRoles[verb];
}

const moveVerbs: Readonly<Record<MoveRequest["type"], RelayedVerb | null>> = {
  start: "drain",
  pause: "drain-pause",
  resume: "drain-resume",
  cancel: "drain-cancel",
  activate: "activate",
  rebalance: "rebalance",
  "rebalance-stop": "rebalance-stop",
  status: null,
  "rebalance-status": null,
};

/** The order that a request relays; null if it only reads, or if bolts send it on their own. */
export function relayedOrderOf(request: PeerRequest): RelayedOrder | null {
  switch (request.type) {
    case "remove":
      return orderOf("remove", { bolt: request.target, cut: request.cut });
    case "return":
      return orderOf("return", { dryRun: request.dryRun });
    case "reassign":
      return orderOf("reassign", { envoy: request.envoy, to: request.to, dryRun: request.dryRun });
    case "revoke-enrollment-token":
      return orderOf("token-revoke", { token: request.id, dryRun: request.dryRun });
    case "end-sign-ins":
      return orderOf("web-sessions-end", { person: request.person, dryRun: request.dryRun });
    case "admit-envoy":
      return orderOf("envoy-admit", { envoy: request.hostname, key: request.envoy, dryRun: request.dryRun });
    case "take-out": {
      const { hostname, envoy, kind, dryRun } = request.request;
      return orderOf(kind === "replace" ? "envoy-replace" : "envoy-remove", { envoy: hostname, key: envoy, dryRun });
    }
    case "push": {
      const { type, ...choice } = request.choice;
      return orderOf(type === "all" ? "bolt-push" : "envoys-push", { ...choice, dryRun: request.dryRun });
    }
    case "upgrades": {
      const { order } = request;
      return order && orderOf("envoy-upgrade", { envoy: order.hostname, key: order.envoy, dryRun: order.dryRun });
    }
    case "move": {
      const { type, ...fields } = request.request;
      return moveVerbs[type] === null ? null : orderOf(moveVerbs[type], fields);
    }
    case "dry-run":
      // This dry run is journaled, because a machine runs the checks of an unpublished policy. Only its first page gets
      // an entry.
      return { ...orderOf("config-publish", { dryRun: true, on: request.hostname }), isDryRun: request.from > 0 };
    default:
      return null;
  }
}

function orderOf(verb: RelayedVerb, fields: Readonly<Record<string, unknown>>): RelayedOrder {
  return { verb, input: orderInput(fields), isDryRun: fields["dryRun"] === true };
}

/** The fields as pairs of name and text, without those that are undefined, null, false or empty. */
export function orderInput(fields: object): OrderInput {
  return Object.entries(fields).flatMap(([name, value]: [string, unknown]) => {
    if (value === undefined || value === null || value === false) return [];
    const items: readonly unknown[] = Array.isArray(value) ? value : [value];
    const text = items.map((item) => (typeof item === "string" ? item : JSON.stringify(item))).join(",");
    return text === "" ? [] : [[name, text] as const];
  });
}
