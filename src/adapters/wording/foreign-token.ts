/** The refusal to revoke a token of another spanner, which both the server and vigocli give. */
import type { Refusal } from "../../core/kernel/refusal.ts";
import { shortId } from "./amount-text.ts";

export function foreignTokenRefusal(id: string): Refusal {
  const message = "Nothing was revoked, because the token belongs to another spanner or server.";
  return { code: "VOUCHER_UNKNOWN", message, value: shortId(id), next: "revoke it there" };
}
