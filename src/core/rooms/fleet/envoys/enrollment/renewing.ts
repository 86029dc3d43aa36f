/**
 * Renews an enrollment token: makes a new one here, for the same hostnames, count and lifetime. The old one may be of
 * any bolt, revoked or spent, and is left as it is. A token with {id} gets a new tag, and stays of the same group. Of
 * expired tokens, only the last of a group that has machines here is sure to be known.
 */
import type { EnrollmentTokenList, RenewToken } from "../../../../protocol/enrollment-tokens.ts";
import type { CallId } from "../../../context.ts";
import * as refusals from "../refusals.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { makeEnrollmentToken } from "./enrollment-tokens.ts";

/** `found` has what the members list. This bolt also knows own tokens that have ended, which no list has. */
export function renewToken(
  room: EnvoysRoom,
  call: CallId,
  request: RenewToken,
  found: EnrollmentTokenList,
  ctx: EnvoysContext,
): void {
  const prefix = request.token.toLowerCase();
  // Of a token that it has only revoked or recalled as revoked, this bolt does not know the lifetime.
  const known = [...room.tokens, ...room.tokenNotes.byId.values(), ...found.tokens].filter(
    ({ id, madeMs }) => madeMs > 0 && id.startsWith(prefix),
  );
  const [old, ...others] = new Map(known.map((one) => [one.id, one])).values();
  if (old === undefined) return ctx.refuse(call, refusals.nothingToRenew(request.token, found.missing));
  if (others.length > 0) return ctx.refuse(call, refusals.enrollmentTokenAmbiguous(request.token, others.length + 1));
  const count = request.count ?? old.count;
  const ttlMs = request.ttlMs ?? Math.round(old.expiresMs - old.madeMs);
  makeEnrollmentToken(room, call, { ...request, pattern: old.pattern, count, ttlMs }, ctx);
}
