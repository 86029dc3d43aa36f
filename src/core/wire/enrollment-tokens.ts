/** Messages about enrollment tokens, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { Malformed } from "../kernel/bytes.ts";
import { fromHex } from "../kernel/hex.ts";
import { statementLimits } from "../fleet-model/statement.ts";
import type { PeerReply } from "../protocol/peer.ts";
import { enrollmentTokenLimits, type IssuedEnrollmentToken } from "../protocol/enrollment-tokens.ts";
import { VouchersReplySchema } from "./gen/spanner_pb.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { hexOf, listOf, boundedText } from "./parts.ts";

const idBytes = 32;
type Reply = Extract<PeerReply, { type: "enrollment-tokens" }>;

export function packEnrollmentTokens({ tokens, more }: Reply): wire.VouchersReply {
  const packed = tokens.map(({ id, pattern, count, madeMs, expiresMs, isRevoked }) => {
    const times = { madeMs: BigInt(madeMs), expiresMs: BigInt(expiresMs) };
    return { id: fromHex(id), pattern, count, ...times, revoked: isRevoked };
  });
  return create(VouchersReplySchema, { vouchers: packed, more });
}

export function unpackEnrollmentTokens({ vouchers, more }: wire.VouchersReply): Reply {
  return {
    type: "enrollment-tokens",
    tokens: listOf(vouchers, unpackEnrollmentToken, enrollmentTokenLimits.listed),
    more,
  };
}

/** The id of a token. */
export function unpackEnrollmentTokenId(bytes: Uint8Array): string {
  return hexOf(bytes, idBytes);
}

function unpackEnrollmentToken({
  id,
  pattern,
  count,
  madeMs,
  expiresMs,
  revoked,
}: wire.IssuedVoucher): IssuedEnrollmentToken {
  const times = { madeMs: unpackTime(madeMs), expiresMs: unpackTime(expiresMs) };
  const name = boundedText(pattern, statementLimits.patternBytes);
  return { id: unpackEnrollmentTokenId(id), pattern: name, count, ...times, isRevoked: revoked };
}

function unpackTime(value: bigint): number {
  if (value > BigInt(Number.MAX_SAFE_INTEGER)) throw new Malformed("a time out of bounds");
  return Number(value);
}
