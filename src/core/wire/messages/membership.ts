/** The messages by which bolts join a spanner, are removed from it, and return after a takeover. */
import { readOrThrow } from "../../kernel/bytes.ts";
import type { RowId } from "../../kernel/id.ts";
import type { JoinClaim, JoinProof } from "../../protocol/peer.ts";
import { softwareLevel } from "../../kernel/software-version.ts";
import { rowLimits, type Addresses } from "../../roster/row.ts";
import { codec, inline, type Codec, type MessageCodec } from "../codec.ts";
import { anyBytes, checked, list, listMax, nullable, text, uint32 } from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { checkJoin } from "../join.ts";
import { boltId, row, rowId } from "./parts.ts";
import type { Reply, Request } from "./peer-parts.ts";

const addressList = list(text(rowLimits.addressBytes), rowLimits.addresses);

const addresses: Codec<Addresses, Pick<wire.JoinClaim, "grpcAddresses" | "apiAddresses">> = {
  pack: ({ grpc, api }) => ({ grpcAddresses: addressList.pack(grpc), apiAddresses: addressList.pack(api) }),
  unpack: ({ grpcAddresses, apiAddresses }, context) => ({
    grpc: addressList.unpack(grpcAddresses, context),
    api: addressList.unpack(apiAddresses, context),
  }),
};

const claim: MessageCodec<JoinClaim, wire.JoinClaim> = codec(wire.JoinClaimSchema, {
  genesis: rowId,
  mint: rowId,
  tokenKey: boltId,
  key: boltId,
  name: text(rowLimits.nameBytes),
  patterns: list(text(rowLimits.patternBytes), rowLimits.patterns),
  addresses: inline(addresses),
});

const signature = checked(anyBytes, ({ length }) => length === 64, "a signature that does not have 64 bytes");

const proof: Codec<JoinProof, Pick<wire.Join, "claim" | "keyProof" | "tokenProof">> = {
  pack: ({ message, signature: keyProof }) => ({
    claim: claim.pack(message.claim),
    keyProof,
    tokenProof: message.tokenProof,
  }),
  unpack: (packed, context) => {
    const claimed = claim.unpack(packed.claim, context);
    const keyProof = signature.unpack(packed.keyProof, context);
    const tokenProof = signature.unpack(packed.tokenProof, context);
    return readOrThrow(checkJoin(claimed, keyProof, tokenProof, context.verifier));
  },
};

export const join: Codec<Request<"join">, wire.Join> = codec(
  wire.JoinSchema,
  { proof: inline(proof), page: uint32, version: uint32 },
  // For 0.7.0, which refuses a joiner without a level.
  { level: softwareLevel },
);

export const redeem: Codec<Request<"redeem">, wire.Join> = codec(
  wire.JoinSchema,
  { proof: inline(proof), page: uint32 },
  { level: 0, version: 0 },
);

export const admitted: Codec<Reply<"admitted">, wire.Admitted> = codec(wire.AdmittedSchema, {
  admit: rowId,
  rows: list(row),
  page: uint32,
  pages: uint32,
});

const cutHeads = list(rowId, rowLimits.cutHeads);
const cut: Codec<readonly RowId[], wire.Cut> = {
  pack: (heads) => ({ $typeName: wire.CutSchema.typeName, rows: cutHeads.pack(heads) }),
  unpack: ({ rows }, context) => cutHeads.unpack(rows, context),
};

export const remove: Codec<Request<"remove">, wire.Remove> = codec(wire.RemoveSchema, {
  target: boltId,
  cut: nullable(cut),
});

export const removedUnasked: Codec<Reply<"removed-unasked">, wire.RemovedUnasked> = codec(wire.RemovedUnaskedSchema, {
  row: rowId,
  notAsked: list(text(256), listMax),
});

export const returned: Codec<Reply<"returned">, wire.ReturnReply> = codec(wire.ReturnReplySchema, {
  row: nullable(rowId),
  takeovers: list(rowId, rowLimits.takeovers),
});
