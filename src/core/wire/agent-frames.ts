/**
 * Messages between agents and bolts as bytes and back. Decoding trusts nothing: it checks the size, then the
 * schema, then every bound, and statements become `Verified` only after their signatures were checked.
 */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import type { AgentReply, AgentRequest } from "../fleet-model/agent.ts";
import { Malformed } from "../kernel/bytes.ts";
import { policyLimits } from "../policy/policy.ts";
import { signingLimits } from "../policy/signing.ts";
import { decode, type Context } from "./codec.ts";
import { AgentReplySchema, AgentRequestSchema, PushSchema } from "./gen/agent_pb.ts";
import { agentReply, agentRequests } from "./messages/agent.ts";
import type { Verifier } from "./signatures.ts";
import { Damaged, isDamaged, sealed, sealedInside } from "./seal.ts";

/** The largest request, and the largest reply, which may bring a catalog. */
export const agentBytesMax = 66_560;
export const agentReplyBytesMax: number = agentBytesMax + policyLimits.catalogBytes + signingLimits.bytes;

export function encodeAgentRequest(request: AgentRequest): Uint8Array {
  return toBinary(AgentRequestSchema, { $typeName: AgentRequestSchema.typeName, request: agentRequests.pack(request) });
}

/** The request as it is sent. `agentFrameOf` allows no second field, so the seal is inside. */
export function sealAgentRequest(request: AgentRequest): Uint8Array {
  return sealedInside(encodeAgentRequest(request), agentBytesMax);
}

/** Never throws. */
export function decodeAgentRequest(
  bytes: Uint8Array,
  verifier: Verifier,
  receiptOnRecord?: Context["receiptOnRecord"],
): AgentRequest | Malformed {
  if (bytes.length > agentBytesMax) return new Malformed(`a message of ${bytes.length} bytes`);
  if (isDamaged(bytes)) return new Damaged();
  return decode(AgentRequestSchema, bytes, "a message of an agent", ({ request }) =>
    agentRequests.unpack(request, { verifier, receiptOnRecord }),
  );
}

export function encodeAgentReply(reply: AgentReply): Uint8Array {
  return toBinary(AgentReplySchema, agentReply.pack(reply));
}

/** The reply as it is sent. */
export function sealAgentReply(reply: AgentReply): Uint8Array {
  return sealed(encodeAgentReply(reply), agentReplyBytesMax);
}

/**
 * A `sealAgentReply` that keeps the bytes of its last `same`, which nearly all check-ins get. Their seal is checked at
 * each use, or one flipped bit would spoil every later reply.
 */
export function replySealer(): (reply: AgentReply) => Uint8Array {
  let last: { readonly reply: AgentReply; readonly bytes: Uint8Array } | null = null;
  return (reply) => {
    if (reply.type !== "same") return sealAgentReply(reply);
    if (last === null || !hasSameFields(last.reply, reply) || isDamaged(last.bytes))
      last = { reply, bytes: sealAgentReply(reply) };
    return last.bytes;
  };
}

function hasSameFields(a: AgentReply, b: AgentReply): boolean {
  if (a === b) return true;
  const keys = Object.keys(a) as (keyof AgentReply)[];
  return keys.length === Object.keys(b).length && keys.every((key) => key in b && a[key] === b[key]);
}

/** Never throws. */
export function decodeAgentReply(bytes: Uint8Array, verifier: Verifier): AgentReply | Malformed {
  if (bytes.length > agentReplyBytesMax) return new Malformed(`a message of ${bytes.length} bytes`);
  if (isDamaged(bytes)) return new Damaged();
  return decode(AgentReplySchema, bytes, "a message of an agent", (packed) => agentReply.unpack(packed, { verifier }));
}

/** The kind of a message on a stream. */
export type AgentFrame = { readonly type: AgentRequest["type"] | "other" } | PushFrame;
/** A push from the bolt, or the agent's acknowledgement of one. */
export interface PushFrame {
  readonly type: "push";
  readonly number: number;
  /** The job that the agent is to ask for, instead of checking in. */
  readonly dryRun?: number;
}

const pushField = 25;
const typesByField = new Map<number, AgentRequest["type"]>([
  [1, "enroll"],
  [2, "check-in"],
  [3, "report"],
  [55, "dry-run"],
  [40, "file-part"],
  [210, "upgrade"],
]);

/**
 * The kind of a message, without decoding it; undefined unless the message is exactly one field. So no message is
 * decoded as another kind than the one that the transport admitted.
 */
export function agentFrameOf(bytes: Uint8Array): AgentFrame | undefined {
  try {
    const reader = new BinaryReader(bytes);
    const [field, type] = reader.tag();
    if (type !== WireType.LengthDelimited) return undefined;
    const length = reader.uint32();
    if (reader.pos + length !== bytes.length) return undefined;
    if (field !== pushField) return { type: typesByField.get(field) ?? "other" };
    const { number, dryRun } = fromBinary(PushSchema, bytes.subarray(reader.pos));
    return { type: "push", number, ...(dryRun === 0 ? {} : { dryRun }) };
  } catch {
    return undefined;
  }
}

/** Encodes a push or its acknowledgement; both have the same form. */
export function encodePush(number: number, dryRun = 0): Uint8Array {
  const push = create(PushSchema, { number, dryRun });
  return new BinaryWriter().tag(pushField, WireType.LengthDelimited).bytes(toBinary(PushSchema, push)).finish();
}
