/** Says what has to be true at the bolt that has confirmed an order about members, and which order a row needs (P2). */
import type { BoltId, RowId } from "../../../src/core/kernel/id.ts";
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { Row } from "../../../src/core/roster/row.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import { invitesNamed } from "./invites.ts";
import type { MemberList } from "./member-list.ts";
import { hasClaimed } from "./owners.ts";
import { differences, type BoltView } from "./bolt-views.ts";

/** The row that an answer names as the one that carries the order out. */
export function rowIn(answer: AdminAnswer): RowId | null {
  switch (answer.type) {
    case "founded":
      return answer.genesis;
    case "invited":
      return answer.bundle?.mint ?? null;
    case "joined":
      return answer.admit;
    case "left":
    case "removed":
    case "fenced":
    case "promoted":
    case "returned":
    case "pinned":
    case "recovery-replaced":
      return answer.row;
    default:
      return null;
  }
}

/** Whether this request asks for this row. Bolts write the kinds that are not listed by their server.yaml, too. */
export function asksFor({ request, to, answer }: SentRequest, { id, origin, body }: Row, list: MemberList): boolean {
  // The member list may have grown since the order, and with it the bolts that a name fits.
  const names = (text: string | null, bolt: BoltId | null): boolean =>
    text === null || bolt === null
      ? text === bolt
      : [bolt, list.seats.get(bolt)?.name].some((one) => one?.startsWith(text.toLowerCase()) ?? true);
  const isOwn = origin === to.id;
  switch (body.kind) {
    case "admit":
      return request.type === "join" && to.id === body.key && request.bundle.mint === body.mint;
    case "revoke":
      if (answer?.type === "made-in-future") return isOwn && answer.made.some((one) => one.id === body.mint);
      return request.type === "invite-revoke" && isOwn && body.mint.startsWith(request.invite.toLowerCase());
    case "leave":
      return request.type === "leave" && isOwn && request.successor?.key === body.successor?.key;
    case "remove":
      if (request.type === "remove-signed") return request.row.message.id === id;
      if (request.type !== "remove" || (request.recovery !== null && request.recovery.publicKey !== origin))
        return false;
      return names(request.bolt, body.target) && (request.cut === null || request.cut.join() === body.cut.join());
    case "takeover":
      if (request.type === "promote") return isOwn && names(request.bolt ?? body.target, body.target);
      return request.type === "takeover" && isOwn && names(request.bolt, body.target);
    case "return":
      return request.type === "return" && names(request.bolt, origin);
    case "pin":
      return (
        request.type === "pin" &&
        isOwn &&
        request.hostname.toLowerCase() === body.hostname &&
        names(request.to, body.bolt)
      );
    case "recovery":
      return request.type === "recovery-replace" && isOwn && request.key === body.key;
    // Only a bolt that is out, or a replaced key, has rows that do not count.
    case "vouch":
      return ["remove", "remove-signed", "leave", "recovery-replace"].includes(request.type);
    default:
      return true;
  }
}

export function mayHaveHappened(sent: SentRequest): boolean {
  return !isDryRun(sent.request) && outcomeOf(sent) !== "refused";
}

/** What is missing after a confirmed order, during which the bolt has got no other rows. */
export function missingEffects(
  { request }: SentRequest,
  answer: AdminAnswer,
  before: BoltView,
  { list, server, status }: BoltView,
): string[] {
  const lacks = (isThere: boolean, what: string): string[] =>
    isThere ? [] : [`has confirmed ${what}, which has no effect`];
  const meant = (text: string | null): BoltId | undefined =>
    text === null ? undefined : before.list.named(text)[0]?.id;
  switch (request.type) {
    case "invite": {
      const [mint] = invitesNamed(list, rowIn(answer) ?? "");
      if (mint === undefined) return lacks(false, "an invite");
      // The row is dated a moment after its end was worked out.
      const ttlS = Math.round((mint.body.expiresMs - mint.wallMs) / 1_000);
      return differences(
        "a new invite",
        { ttlS, bound: mint.body.bound },
        { ttlS: Math.round(request.ttlMs / 1_000), bound: request.bound },
      );
    }
    case "invite-revoke":
      return lacks(
        list.counting("revoke").some(({ body }) => body.mint.startsWith(request.invite.toLowerCase())),
        "a revocation",
      );
    case "leave":
      return lacks(list.seats.get(server.id)?.standing === "left", "a leave");
    case "remove":
    case "remove-signed":
      if (answer.type !== "removed" || !before.list.isMember(server.id)) return [];
      return lacks(
        list.seats.get(answer.target)?.standing === "removed" &&
          (request.type !== "remove" || answer.target === meant(request.bolt)),
        "a removal",
      );
    case "takeover":
    case "promote":
      return lacks("target" in answer && list.isFenced(meant(request.bolt) ?? answer.target), "a takeover");
    case "return":
      return lacks(
        !list.takeovers.some(
          ({ id, body }) =>
            body.target === meant(request.bolt) && answer.type === "returned" && answer.takeovers.includes(id),
        ),
        "a return",
      );
    case "pin":
      return lacks(list.pins().get(request.hostname.toLowerCase())?.bolt === meant(request.to), "a pin");
    case "recovery-replace":
      return lacks(list.recoveryKey() === request.key, "a new recovery key");
    case "reconfigure": {
      const own = list.seats.get(server.id);
      const isHeir = own !== undefined && list.rows.get(own.admittedBy)?.body.kind === "leave";
      // A bolt can learn of its removal from a row that it does not store.
      const isFree =
        before.status.phase !== "member" ||
        ((isHeir || request.settings.isClaimEdited === false || status.phase === "removed") &&
          answer.type === "reconfigured" &&
          !answer.claimed);
      return lacks(isFree || (own !== undefined && hasClaimed(own, request.settings)), "a claim");
    }
    default:
      return [];
  }
}
