/** Whoever has shown a credential, and how the server knows secrets without keeping them. */
import { createHash } from "node:crypto";
import type { Actor } from "../../../core/protocol/access.ts";

export interface Caller {
  readonly actor: Actor;
  /** The end of the token behind it; null: none. */
  readonly expiresMs: number | null;
  /** Of a browser: how long ago it signed in. Null for all others. */
  readonly signInAgeMs: number | null;
  /** That moment, by the clock of the sessions. */
  readonly signedInAtMs?: number;
  /** Whether the credential still counts; what outlasts one moment asks again (AC-5). */
  readonly isValid: () => boolean;
}

/** Secrets are compared by this, so the time of a comparison tells nothing of them. */
export function hashOf(secret: string): string {
  return createHash("sha256").update(secret).digest("hex");
}
