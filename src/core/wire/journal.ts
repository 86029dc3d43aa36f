/** Messages about journals, and the actor of a relayed order, as protobuf and back with their bounds. */
import { create } from "@bufbuild/protobuf";
import { Malformed } from "../kernel/bytes.ts";
import { idBytes } from "../kernel/id.ts";
import { roles, type Actor } from "../protocol/access.ts";
import { isMoment } from "../protocol/journal-chain.ts";
import {
  journalFaults,
  journalLimits,
  type JournalHead,
  type JournalPeerReply,
  type JournalPeerRequest,
  type JournalRecord,
  type Testimony,
} from "../protocol/journal.ts";
import type * as wire from "./gen/spanner_pb.ts";
import {
  EmptySchema,
  JournalHeadSchema,
  JournalPageSchema,
  JournalQuerySchema,
  TestimoniesSchema,
} from "./gen/spanner_pb.ts";
import { boundedText, bytesOf, hexOf, listOf, oneOf, requiredPart, unpackBoltId } from "./parts.ts";

type PackedRequest = Extract<wire.Request["request"], { case: "journal" | "journalHead" | "testimonies" }>;
type PackedReply = Extract<wire.Reply["reply"], { case: "journal" | "testimonies" }>;

/** A role of a later release allows no order here. */
export function unpackActor({ name, role, address, credential }: wire.Actor): Actor {
  return {
    name: boundedText(name, 256),
    role: roles.find((known) => known === role) ?? "metrics",
    address: boundedText(address, 256),
    credential: boundedText(credential, 256),
  };
}

export function packJournalRequest(request: JournalPeerRequest): PackedRequest {
  if (request.type === "testimonies") return { case: "testimonies", value: create(EmptySchema) };
  if (request.type === "journal-head") return { case: "journalHead", value: packHead(request.head) };
  const { isForward, containing, limit } = request;
  const value = create(JournalQuerySchema, { isForward, containing: [...containing], limit });
  for (const field of ["after", "sinceMs", "beforeMs"] as const) {
    if (request[field] !== null) value[field] = BigInt(request[field]);
  }
  return { case: "journal", value };
}

export function unpackJournalRequest(request: PackedRequest): JournalPeerRequest {
  if (request.case === "testimonies") return { type: "testimonies" };
  if (request.case === "journalHead") return { type: "journal-head", head: unpackHead(request.value) };
  const { isForward, after, sinceMs, beforeMs, containing, limit } = request.value;
  const bound = (value: bigint | undefined): number | null =>
    value === undefined ? null : Math.min(Number(value), Number.MAX_SAFE_INTEGER);
  return {
    type: "journal",
    isForward,
    after: bound(after),
    sinceMs: bound(sinceMs),
    beforeMs: bound(beforeMs),
    containing: listOf(containing, (piece) => boundedText(piece, 1_024), 8),
    limit: Math.min(limit, journalLimits.page),
  };
}

export function packJournalReply(reply: JournalPeerReply): PackedReply {
  if (reply.type === "journal") {
    const records = reply.records.map((one) => ({ id: packHead(one), wallMs: BigInt(one.wallMs), text: one.text }));
    return {
      case: "journal",
      value: create(JournalPageSchema, { records, more: reply.more, head: packHead(reply.head) }),
    };
  }
  const testimonies = reply.testimonies.map(({ bolt, head, broken }) => {
    const held = { bolt: idBytes(bolt), head: packHead(head) };
    if (broken === null) return held;
    const fault = journalFaults.indexOf(broken.fault);
    return { ...held, broken: { fault, seq: BigInt(broken.seq), wallMs: BigInt(broken.wallMs) } };
  });
  return { case: "testimonies", value: create(TestimoniesSchema, { testimonies }) };
}

export function unpackJournalReply(reply: PackedReply): JournalPeerReply {
  if (reply.case === "testimonies") {
    return {
      type: "testimonies",
      testimonies: listOf(reply.value.testimonies, unpackTestimony, journalLimits.witnessed),
    };
  }
  const { records, more, head } = reply.value;
  return { type: "journal", records: listOf(records, unpackRecord, journalLimits.page), more, head: unpackHead(head) };
}

function unpackRecord({ id, wallMs, text }: wire.JournalRecord): JournalRecord {
  return { ...unpackHead(id), wallMs: unpackNumber(wallMs), text: boundedText(text, journalLimits.text) };
}

function unpackTestimony({ bolt, head, broken }: wire.Testimony): Testimony {
  const held = { bolt: unpackBoltId(bolt), head: unpackHead(head) };
  if (broken === undefined) return { ...held, broken: null };
  const fault = oneOf(journalFaults, broken.fault);
  return { ...held, broken: { fault, seq: unpackNumber(broken.seq), wallMs: unpackNumber(broken.wallMs) } };
}

function packHead({ seq, hash }: JournalHead): wire.JournalHead {
  return create(JournalHeadSchema, { seq: BigInt(seq), hash: bytesOf(hash) });
}

function unpackHead(head: wire.JournalHead | undefined): JournalHead {
  const { seq, hash } = requiredPart(head, "the head of a journal");
  return { seq: unpackNumber(seq), hash: hexOf(hash, 32) };
}

/** A moment, or the number of an entry: no journal has more entries than there are milliseconds. */
function unpackNumber(value: bigint): number {
  if (!isMoment(Number(value))) throw new Malformed("a number beyond any journal");
  return Number(value);
}
