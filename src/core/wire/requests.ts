/**
 * Requests between bolts as protobuf, and back with their bounds. The messages of each feature are in a file of its
 * own.
 */
import { create } from "@bufbuild/protobuf";
import { assertNever } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import type { PeerRequest } from "../protocol/peer.ts";
import { packDryRunPage, unpackDryRunPage } from "./dry-runs.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { EmptySchema, RequestSchema } from "./gen/spanner_pb.ts";
import { packJournalRequest, unpackActor, unpackJournalRequest } from "./journal.ts";
import type { Verifier } from "./signatures.ts";
import { packUpgradeCall, unpackUpgradeCall } from "./upgrades.ts";
import { packMembershipRequest, unpackMembershipRequest } from "./membership.ts";
import { unpackMove, unpackEnvoyRequest, packMove, packEnvoyRequest, packPush, unpackPush } from "./moves.ts";
import { packMovingRequest, unpackMovingRequest } from "./moving.ts";
import { packPlacementRequest, unpackPlacementRequest } from "./placements.ts";
import { packPageRequest, packQueryRequest, unpackPageRequest, unpackQueryRequest } from "./queries.ts";
import { packExchangeRequest, unpackExchangeRequest } from "./roster-exchange.ts";
import { packFilePartRequest, unpackFilePartRequest } from "./file-parts.ts";
import { packOriginRequest, unpackOriginRequest } from "./envoy-origins.ts";

type Packed = Exclude<wire.Request["request"], { case: undefined }>;

export function packRequest(request: PeerRequest): wire.Request {
  const { actor } = request;
  return create(RequestSchema, { request: packed(request), ...(actor === undefined ? {} : { actor }) });
}

function packed(request: PeerRequest): Packed {
  switch (request.type) {
    case "reconcile":
    case "fetch":
    case "offer":
    case "newest-beacon":
    case "heads":
    case "present-ancestry":
      return packExchangeRequest(request);
    case "redeem":
    case "join":
    case "remove":
    case "return":
      return packMembershipRequest(request);
    case "offer-envoy":
    case "arrived":
    case "enroll":
    case "duplicate":
    case "reconcile-envoys":
      return packPlacementRequest(request);
    case "unconfirmed":
    case "admit-envoy":
    case "token-envoys":
      return packOriginRequest(request);
    case "moving":
    case "offer-expected":
      return packMovingRequest(request);
    case "journal":
    case "journal-head":
    case "testimonies":
      return packJournalRequest(request);
    case "peer-view":
      return { case: "sight", value: create(EmptySchema) };
    case "file-part":
      return { case: "filePart", value: packFilePartRequest(request) };
    case "policy-page":
      return { case: "policyPage", value: packPageRequest(request) };
    case "push":
      return { case: "push", value: packPush(request) };
    case "dry-run":
      return { case: "dryRun", value: packDryRunPage(request) };
    case "upgrades":
      return { case: "upgrades", value: packUpgradeCall(request) };
    case "move":
      return { case: "move", value: packMove(request.request) };
    case "locate":
    case "reassign":
    case "take-out":
    case "enrollment-tokens":
    case "enrollment-token-uses":
    case "expected":
    case "revoke-enrollment-token":
    case "old-agents":
      return packEnvoyRequest(request);
    case "envoys":
    case "envoy":
    case "fleet":
    case "chunks":
    case "runs":
      return packQueryRequest(request);
    default:
      return assertNever(request);
  }
}

export function unpackRequest({ request, actor }: wire.Request, verifier: Verifier): PeerRequest {
  const bare = unpacked(request, verifier);
  return actor === undefined ? bare : { ...bare, actor: unpackActor(actor) };
}

function unpacked(request: wire.Request["request"], verifier: Verifier): PeerRequest {
  switch (request.case) {
    case "reconcile":
    case "fetch":
    case "offer":
    case "beaconOf":
    case "headsOf":
    case "present":
      return unpackExchangeRequest(request, verifier);
    case "redeem":
    case "join":
    case "remove":
    case "return":
      return unpackMembershipRequest(request, verifier);
    case "take":
    case "arrived":
    case "enrol":
    case "duplicate":
    case "taken":
      return unpackPlacementRequest(request, verifier);
    case "unconfirmed":
    case "admitEnvoy":
    case "tokenEnvoys":
      return unpackOriginRequest(request);
    case "moving":
    case "takeExpected":
      return unpackMovingRequest(request);
    case "journal":
    case "journalHead":
    case "testimonies":
      return unpackJournalRequest(request);
    case "sight":
      return { type: "peer-view" };
    case "filePart":
      return unpackFilePartRequest(request.value);
    case "policyPage":
      return unpackPageRequest(request.value);
    case "push":
      return { type: "push", choice: unpackPush(request.value), dryRun: request.value.dryRun };
    case "dryRun":
      return { type: "dry-run", ...unpackDryRunPage(request.value) };
    case "upgrades":
      return unpackUpgradeCall(request.value);
    case "move":
      return { type: "move", request: unpackMove(request.value) };
    case "locate":
    case "reassign":
    case "takeOut":
    case "vouchers":
    case "voucherUses":
    case "expected":
    case "revokeVoucher":
    case "oldAgents":
      return unpackEnvoyRequest(request);
    case "envoys":
    case "envoy":
    case "fleet":
    case "chunks":
    case "runs":
      return unpackQueryRequest(request);
    case undefined:
      throw new Malformed("a request of an unknown kind");
    default:
      return assertNever(request);
  }
}
