/**
 * Replies between bolts as protobuf, and back with their bounds. The messages of each feature are in a file of its own.
 */
import { create } from "@bufbuild/protobuf";
import { assertNever } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import { receivedCode, type Refusal } from "../kernel/refusal.ts";
import type { PeerReply } from "../protocol/peer.ts";
import type { SignedRow } from "../roster/row.ts";
import { packDryRunReport, unpackDryRunReport } from "./dry-runs.ts";
import { packEnrollmentTokens } from "./enrollment-tokens.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { EmptySchema, RefusalSchema, ReplySchema, VoucherUsesReplySchema } from "./gen/spanner_pb.ts";
import { packJournalReply, unpackJournalReply } from "./journal.ts";
import { packUpgradeReply, unpackUpgradeReply } from "./upgrades.ts";
import type { Verifier } from "./signatures.ts";
import { packMembershipReply, unpackMembershipReply } from "./membership.ts";
import { unpackEnvoyReply, packLocations, packMoveReport, packOldAgents, packPushReport } from "./moves.ts";
import { packSigned } from "./parts.ts";
import * as part from "./parts.ts";
import { packPlacementReply, unpackPlacementReply } from "./placements.ts";
import {
  unpackQueryReply,
  packQueryReply,
  packPageReply,
  packPeerView,
  unpackPageReply,
  unpackPeerView,
} from "./queries.ts";
import { packExchangeReply, unpackExchangeReply } from "./roster-exchange.ts";
import { unpackFilePart } from "./file-parts.ts";

type Packed = Exclude<wire.Reply["reply"], { case: undefined }>;

/** Characters of a refusal's texts. */
const refusalCharacters = 2_048;
const codeForm = /^[A-Z][A-Z0-9_]{1,63}$/;

export function packReply(reply: PeerReply): wire.Reply {
  return create(ReplySchema, { reply: packed(reply) });
}

function packed(reply: PeerReply): Packed {
  switch (reply.type) {
    case "reconcile":
    case "fetch":
    case "beacon":
    case "heads":
      return packExchangeReply(reply);
    case "admitted":
    case "removed":
    case "returned":
      return packMembershipReply(reply);
    case "superseded":
    case "arrived":
    case "enrolled":
    case "reconcile-envoys":
    case "reassigned":
      return packPlacementReply(reply);
    case "dry-run":
      return { case: "dryRun", value: packDryRunReport(reply.report) };
    case "upgrades":
      return { case: "upgrades", value: packUpgradeReply(reply) };
    case "accepted":
      return { case: "took", value: create(EmptySchema) };
    case "refused":
      return { case: "refused", value: packRefusal(reply.refusal, reply.row) };
    case "file-part":
      return { case: "filePart", value: reply.bytes };
    case "policy-page":
      return { case: "policyPage", value: packPageReply(reply) };
    case "peer-view":
      return { case: "sight", value: packPeerView(reply.view) };
    case "pushed":
      return { case: "pushed", value: packPushReport(reply.report) };
    case "moves":
      return { case: "moves", value: packMoveReport(reply.report) };
    case "enrollment-tokens":
      return { case: "vouchers", value: packEnrollmentTokens(reply) };
    case "enrollment-token-uses":
      return {
        case: "voucherUses",
        value: create(VoucherUsesReplySchema, { counts: [...reply.counts] }),
      };
    case "located":
      return { case: "located", value: packLocations(reply.found) };
    case "old-agents":
      return { case: "oldAgents", value: packOldAgents(reply) };
    case "envoys":
    case "envoy":
    case "fleet":
    case "chunks":
    case "runs":
      return packQueryReply(reply);
    case "journal":
    case "testimonies":
      return packJournalReply(reply);
    default:
      return assertNever(reply);
  }
}

export function unpackReply({ reply }: wire.Reply, verifier: Verifier): PeerReply {
  switch (reply.case) {
    case "reconcile":
    case "fetch":
    case "beacon":
    case "heads":
      return unpackExchangeReply(reply, verifier);
    case "admitted":
    case "removed":
    case "returned":
      return unpackMembershipReply(reply, verifier);
    case "superseded":
    case "arrived":
    case "enrolled":
    case "taken":
    case "reassigned":
      return unpackPlacementReply(reply, verifier);
    case "dryRun":
      return { type: "dry-run", report: unpackDryRunReport(reply.value) };
    case "upgrades":
      return unpackUpgradeReply(reply.value);
    case "took":
      return { type: "accepted" };
    case "refused":
      return { type: "refused", ...unpackRefusal(reply.value, verifier) };
    case "filePart":
      return unpackFilePart(reply.value);
    case "policyPage":
      return unpackPageReply(reply.value);
    case "sight":
      return { type: "peer-view", view: unpackPeerView(reply.value) };
    case "pushed":
    case "moves":
    case "vouchers":
    case "voucherUses":
    case "located":
    case "oldAgents":
      return unpackEnvoyReply(reply);
    case "envoys":
    case "envoy":
    case "fleet":
    case "chunks":
    case "runs":
      return unpackQueryReply(reply, verifier);
    case "journal":
    case "testimonies":
      return unpackJournalReply(reply);
    case undefined:
      throw new Malformed("a reply of an unknown kind");
    default:
      return assertNever(reply);
  }
}

/** A refusal with the row that explains it. */
export function packRefusal(refusal: Refusal, row: SignedRow | null): wire.Refusal {
  const { code, message, value, next, retryAfterS } = refusal;
  return create(RefusalSchema, {
    code,
    message,
    ...(value === undefined ? {} : { value }),
    ...(next === undefined ? {} : { next }),
    ...(retryAfterS === undefined ? {} : { retryAfterS }),
    ...(row === null ? {} : { row: packSigned(row) }),
  });
}

/** A refusal; one without a well-formed code is malformed. */
export function unpackRefusal(
  packed: wire.Refusal,
  verifier: Verifier,
): { readonly refusal: Refusal; readonly row: SignedRow | null } {
  const { code, message, value, next, retryAfterS, row } = packed;
  if (!codeForm.test(code)) throw new Malformed("a refusal without a code");
  return {
    refusal: {
      code: receivedCode(code),
      message: part.boundedText(message, refusalCharacters),
      ...(value === undefined ? {} : { value: part.boundedText(value, refusalCharacters) }),
      ...(next === undefined ? {} : { next: part.boundedText(next, refusalCharacters) }),
      ...(retryAfterS === undefined ? {} : { retryAfterS }),
    },
    row: row === undefined ? null : part.unpackRow(row, verifier),
  };
}
