/** The roles of a server's callers, and what each role allows (AC-1). */
import type { Refusal } from "../kernel/refusal.ts";

export const roles = ["metrics", "viewer", "operator", "enroller", "publisher", "owner"] as const;

export type Role = (typeof roles)[number];

/**
 * The roles that each role includes. They are not a ranking: an enroller cannot move machines, and a publisher cannot
 * enroll them.
 */
const included: Readonly<Record<Role, readonly Role[]>> = {
  metrics: ["metrics"],
  viewer: ["metrics", "viewer"],
  operator: ["metrics", "viewer", "operator"],
  enroller: ["metrics", "viewer", "enroller"],
  publisher: ["metrics", "viewer", "operator", "publisher"],
  owner: roles,
};

export function allows(role: Role, needed: Role): boolean {
  return included[role].includes(needed);
}

/** The caller of a request, as the journal records it. It contains no secret. */
export interface Actor {
  /** The name of a token, `admin` for the admin token, `local` or `local:USER` at the local socket. */
  readonly name: string;
  readonly role: Role;
  /** The IP address of the request; `local` at the local socket. */
  readonly address: string;
  /** `token:ID`, `session:ID` or `socket`, with the ids that lists show. */
  readonly credential: string;
}

/** The refusal for a caller whose role does not include the needed one; null when it does. */
export function roleRefusal(role: Role, needed: Role): Refusal | null {
  if (allows(role, needed)) return null;
  return {
    code: "FORBIDDEN",
    message: `This needs the role ${needed}, and yours is ${role}.`,
    next: `ask an owner for a token: vigocli auth token create NAME --role ${needed}`,
  };
}
