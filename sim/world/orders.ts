/** Tells the orders of an operator from questions, and makes dry runs of them. An order is a request with `dryRun`. */
import type { AdminRequest } from "../../src/core/protocol/admin.ts";

/** The part of a request that says whether it is a dry run; null for a question. */
export function orderIn(request: AdminRequest): { readonly dryRun: boolean } | null {
  const inner = "request" in request ? request.request : request.type === "upgrades" ? request.order : request;
  return inner !== null && "dryRun" in inner ? inner : null;
}

/** The dry run of an order; null for a question. */
export function dryRunOf(request: AdminRequest): AdminRequest | null {
  const order = orderIn(request);
  if (order === null) return null;
  const dry = { ...order, dryRun: true };
  // Only `dryRun` differs, so the request keeps its type, which the compiler cannot follow through the union.
  return (order === request ? dry : { ...request, ["request" in request ? "request" : "order"]: dry }) as AdminRequest;
}
