/** The JSON of callers, access tokens and browser sessions. */
import { z } from "zod";
import type { Json } from "../../../adapters/status/json.ts";
import { roles } from "../../../core/protocol/access.ts";

const role = z.enum(roles);

export const actorSchema = z.object({ name: z.string(), role, address: z.string(), credential: z.string() });

export const accessTokenSchema = z
  .object({
    name: z.string(),
    id: z.string().describe("Identifies its current text, and is no secret. Empty in a dry run."),
    role,
    state: z
      .enum(["active", "expired", "revoked", "suspended"])
      .describe("`suspended`: by a restore, until it is confirmed."),
    createdMs: z.number().nullable().describe("When it was created or last rotated; null for the admin token."),
    createdBy: z.string().nullable(),
    expiresMs: z.number().nullable().describe("Null: never."),
    graceUntilMs: z.number().nullable().describe("Until then its text from before the last rotation counts too."),
    lastUsedMs: z.number().nullable(),
    lastUsedFrom: z.string().nullable(),
  })
  .meta({ id: "AccessToken" });
export type AccessTokenJson = Json<typeof accessTokenSchema>;

export const madeSchema = z
  .object({
    kind: z.enum(["access-token", "invite", "envoy-token"]),
    id: z.string(),
    name: z
      .string()
      .describe("An access token's name, an enrollment token's pattern, or the server an invite is bound to."),
    createdBy: z.string().nullable(),
    boltName: z.string().describe("Where it was made."),
    state: z.enum(["valid", "revoked"]).describe("After this order; in a dry run, as it would be."),
    why: z.string().nullable().describe("Why `cascade` leaves it valid, or where it may still work."),
    next: z.string().nullable().describe("How to revoke it, if it is valid."),
  })
  .meta({ id: "Made", description: "An invite or token that goes back to a revoked token, and was valid until then." });
export type MadeJson = Json<typeof madeSchema>;

export const signOutSchema = z.object({
  endedAt: z.array(z.string()).describe("The other bolts that have ended the person's sign-ins, or would."),
  missing: z
    .array(z.object({ name: z.string(), isTooOld: z.boolean().describe("Always false.") }))
    .describe("Those that have not."),
});
export type SignOutJson = Json<typeof signOutSchema>;

export const webSessionSchema = z
  .object({
    id: z.string().describe("It is no secret."),
    name: z.string().exactOptional().describe("The token that it signed in with; servers without roles leave it out."),
    role: role.exactOptional(),
    source: z.string(),
    browser: z.string(),
    ageMs: z.number(),
    idleMs: z.number(),
  })
  .meta({
    id: "WebSession",
    description: "A browser that is signed in, or a vigocli that a provider has vouched for.",
  });
export type WebSessionJson = Json<typeof webSessionSchema>;

/**
 * Why a session ended. `unknown`: the server has no memory of it, as after a restart. `lapsed`: its sign-in
 * through a provider has ended.
 */
export type SessionEnd = "idle" | "old" | "expired" | "revoked" | "lapsed" | "ended" | "crowded" | "unknown";
