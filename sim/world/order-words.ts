/**
 * The words by which scenarios, reports and traces name the requests of operators and their answers. A word is the name
 * of the type, except for the types listed here. The length of an answer's word goes into the fingerprint of a run.
 */
import type { Actor, Role } from "../../src/core/protocol/access.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { JournalOrder } from "../../src/core/protocol/journal.ts";
import { orderInput } from "../../src/core/protocol/relayed-orders.ts";
import { orderIn } from "./orders.ts";

const otherWords: { readonly [Type in AdminRequest["type"] | AdminAnswer["type"]]?: string } = {
  "restore-accepted": "loss-accepted",
  licence: "license",
};

/** The word for a type of request or of answer. */
export function wordOf(type: AdminRequest["type"] | AdminAnswer["type"]): string {
  return otherWords[type] ?? type;
}

const owner: Actor = { name: "operator", role: "owner", address: "local", credential: "socket" };
const subjects: ReadonlySet<string> = new Set(["envoy", "hostname", "bolt", "from", "to", "pattern"]);
const actors = new WeakMap<AdminRequest, Actor>();

/** Marks a request as that of somebody with this role. All others are an owner's. */
export function givenAs(role: Role, request: AdminRequest): AdminRequest {
  actors.set(request, { ...owner, name: `some-${role}`, role });
  return request;
}

/** The journal's entry for the request of a simulated operator; undefined for a question or a dry run. */
export function simulatedOrder(request: AdminRequest): JournalOrder | undefined {
  const verb = orderIn(request)?.dryRun === false ? verbOf(request) : null;
  if (verb === null) return undefined;
  return { verb, actor: actors.get(request) ?? owner, input: orderInput(subjectsOf(request)) };
}

/** The verb under which a real server writes an order into its journal. */
function verbOf(request: AdminRequest): string | null {
  switch (request.type) {
    case "drain": {
      const { type } = request.request;
      return type === "start" ? "drain" : type === "activate" ? type : `drain-${type}`;
    }
    case "rebalance":
      return request.request.type;
    case "pin":
      return request.to === null ? "unpin" : "pin";
    case "push":
      return request.choice.type === "all" ? "bolt-push" : "envoys-push";
    case "take-out":
      return `envoy-${request.kind}`;
    case "hold":
    case "release":
      return `envoy-${request.type}`;
    case "freeze":
    case "unfreeze":
      return `config-${request.type}`;
    case "config-publish":
      return request.sent === undefined ? "config-publish" : "config-release";
    case "restore-accept":
      return "database-accept-loss";
    case "end-sign-ins":
      return "web-sessions-end";
    case "upgrades":
      return "envoy-upgrade";
    case "reconfigure":
      return "reload";
    default:
      return "dryRun" in request ? request.type : null;
  }
}

/** The arguments that name machines, a bolt or a pattern, by their names in the REST API. */
function subjectsOf(request: AdminRequest): object {
  if (request.type === "unfreeze") return { freeze: request.which };
  if (request.type === "push" && request.choice.type === "names") return { names: request.choice.names };
  const fields = Object.entries({ ...request, ...(request.type === "push" ? request.choice : orderIn(request)) });
  return Object.fromEntries(fields.filter(([name, value]) => subjects.has(name) && typeof value === "string"));
}
