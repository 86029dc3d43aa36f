/** The caller of a request, and the hash by which the server recognizes secrets without storing them. */
import { createHash } from "node:crypto";
import type { Actor } from "../../../core/protocol/access.ts";
import type { OrderInput } from "../../../core/protocol/journal.ts";

export interface Caller {
  readonly actor: Actor;
  /** Set if an identity provider has vouched for the caller. The facts say who it is, for the audit log. */
  readonly vouched?: { readonly kind: "person" | "job"; readonly facts: OrderInput };
  /** When the caller's token expires; null: never. */
  readonly expiresMs: number | null;
  /** How long ago a browser signed in; null for all other callers. */
  readonly signInAgeMs: number | null;
  /** When the browser's user last proved who they are, by the monotonic clock of `WebSessions`. */
  readonly signedInAtMs?: number;
  /** Whether the token or session is still valid. Work that takes time must ask again (AC-5). */
  readonly isValid: () => boolean;
  /** Counts a request of a browser as a use of the token that signed it in. */
  readonly noteUse?: (address: string) => void;
}

/** Secrets are compared by this hash, so the time of a comparison reveals nothing about them. */
export function hashOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}
