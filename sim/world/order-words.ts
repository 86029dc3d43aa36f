/**
 * The words by which scenarios, reports and traces name the requests of operators and their answers. A word is the name
 * of the type, except for the types listed here, which keep an older name. The length of an answer's word goes into the
 * fingerprint of a run, so another word would change the fingerprints.
 */
import type { Actor, Role } from "../../src/core/protocol/access.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { Order } from "../../src/core/protocol/journal.ts";
import { orderInput } from "../../src/core/protocol/relayed-orders.ts";
import { orderIn } from "./orders.ts";

const formerNames: { readonly [Type in AdminRequest["type"] | AdminAnswer["type"]]?: string } = {
  "restore-accepted": "loss-accepted",
  "token-create": "voucher",
  "token-created": "voucher",
  "token-list": "vouchers",
  "token-revoke": "voucher-revoke",
  "token-revoked": "voucher-revoked",
};

/** The word for a type of request or of answer. */
export function wordOf(type: AdminRequest["type"] | AdminAnswer["type"]): string {
  return formerNames[type] ?? type;
}

const owner: Actor = { name: "operator", role: "owner", address: "local", credential: "socket" };
const actors = new WeakMap<AdminRequest, Actor>();

/** Marks a request as that of somebody with this role. All others are an owner's. */
export function givenAs(role: Role, request: AdminRequest): AdminRequest {
  actors.set(request, { ...owner, name: `some-${role}`, role });
  return request;
}

/** The journal's entry for the request of a simulated operator; undefined for a question or a dry run. */
export function simulatedOrder(request: AdminRequest): Order | undefined {
  if (orderIn(request)?.dryRun !== false) return undefined;
  return { verb: wordOf(request.type), actor: actors.get(request) ?? owner, input: orderInput(subjectsOf(request)) };
}

/** The arguments that name a machine, a bolt or a pattern. They have these names in the REST API too. */
const subjects: ReadonlySet<string> = new Set(["envoy", "hostname", "bolt", "from", "to", "pattern"]);

function subjectsOf(request: AdminRequest): object {
  const fields = Object.entries({ ...request, ...orderIn(request) });
  return Object.fromEntries(fields.filter(([name, value]) => subjects.has(name) && typeof value === "string"));
}
