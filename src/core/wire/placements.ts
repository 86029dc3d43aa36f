/** Messages about enrolling envoys and moving them between bolts, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { assertNever } from "../kernel/assert.ts";
import { idBytes } from "../kernel/id.ts";
import { takenMax, type EnrollmentRequest, type PeerReply, type PeerRequest } from "../protocol/peer.ts";
import type * as wire from "./gen/spanner_pb.ts";
import type { Verifier } from "./signatures.ts";
import * as part from "./parts.ts";
import type { SignedReceipt } from "../fleet-model/statement.ts";
import { packPlacedBy, packPlacement } from "./envoys.ts";
import * as envoys from "./envoys.ts";
import {
  ArrivedReplySchema,
  ArrivedSchema,
  DuplicateSchema,
  EnrolForSchema,
  ReassignedSchema,
  SupersededSchema,
  TakeSchema,
  TakenReplySchema,
  TakenSchema,
} from "./gen/spanner_pb.ts";
import { packSigned } from "./parts.ts";
import { unpackPolicyReference, packPolicyReference } from "./queries.ts";
import { checkAssignment, checkEnrollmentToken, checkReceipt } from "./statements.ts";
import { duplicateLimits, type DuplicateNotice } from "../protocol/duplicates.ts";

type Request = Extract<PeerRequest, { type: "offer-envoy" | "arrived" | "enroll" | "reconcile-envoys" | "duplicate" }>;
type PackedRequest = Extract<wire.Request["request"], { case: "take" | "arrived" | "enrol" | "taken" | "duplicate" }>;
type Reply = Extract<PeerReply, { type: "superseded" | "arrived" | "enrolled" | "reconcile-envoys" | "reassigned" }>;
type PackedReply = Extract<
  wire.Reply["reply"],
  { case: "superseded" | "arrived" | "enrolled" | "taken" | "reassigned" }
>;
type Arrival = Extract<Request, { type: "arrived" }>["envoys"][number];
type Reconciled = Extract<Reply, { type: "reconcile-envoys" }>;

/** Envoys in one request. */
const arrivalsMax = 400;

export function packPlacementRequest(request: Request): PackedRequest {
  switch (request.type) {
    case "offer-envoy": {
      const { receipt, by, policy } = request;
      const marked = policy === null ? {} : { policy: packPolicyReference(policy) };
      const value = create(TakeSchema, { receipt: packSigned(receipt), by: packPlacedBy(by), ...marked });
      return { case: "take", value };
    }
    case "arrived":
      return { case: "arrived", value: packArrived(request) };
    case "duplicate": {
      const { envoy, hostname, addresses, lastsMs } = request;
      const value = { envoy: idBytes(envoy), hostname, addresses: [...addresses], lastsMs: BigInt(lastsMs) };
      return { case: "duplicate", value: create(DuplicateSchema, value) };
    }
    case "enroll": {
      const { envoy, hostname, token, last, isRename = false } = request;
      const had = last === null ? {} : { last: packPlacement(last) };
      const value = { envoy: idBytes(envoy), hostname, voucher: packSigned(token), isRename, ...had };
      return { case: "enrol", value: create(EnrolForSchema, value) };
    }
    case "reconcile-envoys":
      return { case: "taken", value: create(TakenSchema, { envoys: request.envoys.map(idBytes) }) };
    default:
      return assertNever(request);
  }
}

export function unpackPlacementRequest(request: PackedRequest, verifier: Verifier): Request {
  switch (request.case) {
    case "take": {
      const { receipt, by, policy } = request.value;
      const offered = policy === undefined ? null : unpackPolicyReference(policy);
      const signed = envoys.requiredStatement(receipt, checkReceipt, verifier);
      return { type: "offer-envoy", receipt: signed, by: envoys.unpackPlacedBy(by), policy: offered };
    }
    case "arrived":
      return { type: "arrived", envoys: part.listOf(request.value.envoys, unpackArrival, arrivalsMax) };
    case "duplicate":
      return { type: "duplicate", ...unpackDuplicate(request.value) };
    case "enrol":
      return { type: "enroll", ...unpackEnrollment(request.value, verifier) };
    case "taken":
      return { type: "reconcile-envoys", envoys: part.listOf(request.value.envoys, envoys.unpackEnvoyId, takenMax) };
    default:
      return assertNever(request);
  }
}

export function packPlacementReply(reply: Reply): PackedReply {
  switch (reply.type) {
    case "superseded": {
      const receipt = reply.receipt === null ? {} : { receipt: packSigned(reply.receipt) };
      return { case: "superseded", value: create(SupersededSchema, { by: packPlacement(reply.by), ...receipt }) };
    }
    case "arrived":
      return { case: "arrived", value: create(ArrivedReplySchema, { envoys: reply.envoys.map(idBytes) }) };
    case "enrolled":
      return { case: "enrolled", value: packSigned(reply.assignment) };
    case "reconcile-envoys":
      return { case: "taken", value: packTaken(reply) };
    case "reassigned": {
      const { envoy, hostname, placement } = reply;
      const value = { envoy: idBytes(envoy), hostname, placement: packPlacement(placement) };
      return { case: "reassigned", value: create(ReassignedSchema, value) };
    }
    default:
      return assertNever(reply);
  }
}

export function unpackPlacementReply(reply: PackedReply, verifier: Verifier): Reply {
  switch (reply.case) {
    case "superseded": {
      const { by, receipt } = reply.value;
      const seen = envoys.optionalStatement(receipt, checkReceipt, verifier);
      return { type: "superseded", by: envoys.unpackPlacement(by), receipt: seen };
    }
    case "arrived":
      return { type: "arrived", envoys: part.listOf(reply.value.envoys, envoys.unpackEnvoyId) };
    case "enrolled":
      return { type: "enrolled", assignment: envoys.requiredStatement(reply.value, checkAssignment, verifier) };
    case "taken":
      return unpackTaken(reply.value, verifier);
    case "reassigned": {
      const { envoy, hostname, placement } = reply.value;
      const id = envoys.unpackEnvoyId(envoy);
      const name = envoys.unpackHostname(hostname);
      return { type: "reassigned", envoy: id, hostname: name, placement: envoys.unpackPlacement(placement) };
    }
    default:
      return assertNever(reply);
  }
}

function packArrived({ envoys }: Extract<PeerRequest, { type: "arrived" }>): wire.Arrived {
  const underway = envoys.map(({ envoy, to }) => ({ envoy: idBytes(envoy), to: packPlacement(to) }));
  return create(ArrivedSchema, { envoys: underway });
}

function unpackArrival({ envoy, to }: wire.Underway): Arrival {
  return { envoy: envoys.unpackEnvoyId(envoy), to: envoys.unpackPlacement(to) };
}

function unpackEnrollment(
  { envoy, hostname, voucher, last, isRename }: wire.EnrolFor,
  verifier: Verifier,
): EnrollmentRequest {
  return {
    envoy: envoys.unpackEnvoyId(envoy),
    hostname: envoys.unpackHostname(hostname),
    token: envoys.requiredStatement(voucher, checkEnrollmentToken, verifier),
    last: last === undefined ? null : envoys.unpackPlacement(last),
    ...(isRename ? { isRename } : {}),
  };
}

function unpackDuplicate({ envoy, hostname, addresses, lastsMs }: wire.Duplicate): DuplicateNotice {
  return {
    envoy: envoys.unpackEnvoyId(envoy),
    hostname: envoys.unpackHostname(hostname),
    addresses: part.listOf(addresses, (address) => part.boundedText(address, duplicateLimits.addressBytes), 2),
    lastsMs: Math.min(Number(lastsMs), duplicateLimits.lastsMs),
  };
}

function packTaken({ receipts, out }: Extract<PeerReply, { type: "reconcile-envoys" }>): wire.TakenReply {
  const takenOut = out.map(({ envoy, last, kind }) => {
    return { envoy: idBytes(envoy), last: packPlacement(last), replaced: kind === "replace" };
  });
  return create(TakenReplySchema, { receipts: receipts.map(packSigned), out: takenOut });
}

function unpackTaken({ receipts, out }: wire.TakenReply, verifier: Verifier): Reconciled {
  const receipt = (signed: wire.Sealed): SignedReceipt => envoys.requiredStatement(signed, checkReceipt, verifier);
  const takenOut = ({ envoy, last, replaced }: wire.TakenOut): Reconciled["out"][number] => {
    const kind = replaced ? "replace" : "remove";
    return { envoy: envoys.unpackEnvoyId(envoy), last: envoys.unpackPlacement(last), kind };
  };
  const lists = { receipts: part.listOf(receipts, receipt, takenMax), out: part.listOf(out, takenOut, takenMax) };
  return { type: "reconcile-envoys", ...lists };
}
