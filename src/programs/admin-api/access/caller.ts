/** The caller of a request, and the hash by which the server recognizes secrets without storing them. */
import { createHash } from "node:crypto";
import type { Actor } from "../../../core/protocol/access.ts";

export interface Caller {
  readonly actor: Actor;
  /** When the caller's token expires; null: never. */
  readonly expiresMs: number | null;
  /** How long ago a browser signed in; null for all other callers. */
  readonly signInAgeMs: number | null;
  /** When the browser signed in, by the monotonic clock of `WebSessions`. */
  readonly signedInAtMs?: number;
  /** Whether the token or session is still valid. Work that takes time must ask again (AC-5). */
  readonly isValid: () => boolean;
}

/** Secrets are compared by this hash, so the time of a comparison reveals nothing about them. */
export function hashOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}
