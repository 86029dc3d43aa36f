/** Messages about joining, removing and returning bolts, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { assertNever } from "../kernel/assert.ts";
import { idBytes } from "../kernel/id.ts";
import type { JoinProof, PeerReply, PeerRequest } from "../protocol/peer.ts";
import type * as wire from "./gen/spanner_pb.ts";
import type { Verifier } from "./signatures.ts";
import * as part from "./parts.ts";
import { Malformed } from "../kernel/bytes.ts";
import { rowLimits } from "../roster/row.ts";
import { AdmittedSchema, CutSchema, JoinSchema, RemoveSchema, ReturnReplySchema } from "./gen/spanner_pb.ts";
import { checkJoin } from "./join.ts";
import { packSigned } from "./parts.ts";

type Request = Extract<PeerRequest, { type: "redeem" | "join" | "remove" | "return" }>;
type PackedRequest = Extract<wire.Request["request"], { case: "redeem" | "join" | "remove" | "return" }>;
type Reply = Extract<PeerReply, { type: "admitted" | "removed" | "returned" }>;
type PackedReply = Extract<wire.Reply["reply"], { case: "admitted" | "removed" | "returned" }>;

export function packMembershipRequest(request: Request): PackedRequest {
  switch (request.type) {
    case "redeem":
      return { case: "redeem", value: packJoin(request.proof, request.page) };
    case "join":
      return { case: "join", value: { ...packJoin(request.proof, request.page), level: request.level ?? 0 } };
    case "remove": {
      const cut = request.cut === null ? {} : { cut: create(CutSchema, { rows: request.cut.map(idBytes) }) };
      return { case: "remove", value: create(RemoveSchema, { target: idBytes(request.target), ...cut }) };
    }
    case "return":
      return { case: "return", value: request.dryRun };
    default:
      return assertNever(request);
  }
}

export function unpackMembershipRequest(request: PackedRequest, verifier: Verifier): Request {
  switch (request.case) {
    case "redeem":
      return { type: "redeem", proof: unpackJoin(request.value, verifier), page: request.value.page };
    case "join": {
      const { page, level } = request.value;
      return { type: "join", proof: unpackJoin(request.value, verifier), page, ...(level === 0 ? {} : { level }) };
    }
    case "remove": {
      const { target, cut } = request.value;
      const rows = cut === undefined ? null : part.listOf(cut.rows, part.unpackRowId, rowLimits.cutHeads);
      return { type: "remove", target: part.unpackBoltId(target), cut: rows };
    }
    case "return":
      return { type: "return", dryRun: request.value };
    default:
      return assertNever(request);
  }
}

export function packMembershipReply(reply: Reply): PackedReply {
  switch (reply.type) {
    case "admitted": {
      const { admit, rows, page, pages } = reply;
      const value = create(AdmittedSchema, { admit: idBytes(admit), rows: rows.map(packSigned), page, pages });
      return { case: "admitted", value };
    }
    case "removed":
      return { case: "removed", value: idBytes(reply.row) };
    case "returned": {
      const row = reply.row === null ? {} : { row: idBytes(reply.row) };
      return {
        case: "returned",
        value: create(ReturnReplySchema, { ...row, takeovers: reply.takeovers.map(idBytes) }),
      };
    }
    default:
      return assertNever(reply);
  }
}

export function unpackMembershipReply(reply: PackedReply, verifier: Verifier): Reply {
  switch (reply.case) {
    case "admitted": {
      const { admit, rows, page, pages } = reply.value;
      return { type: "admitted", admit: part.unpackRowId(admit), rows: part.unpackRows(rows, verifier), page, pages };
    }
    case "removed":
      return { type: "removed", row: part.unpackRowId(reply.value) };
    case "returned": {
      const { row, takeovers } = reply.value;
      const lifted = part.listOf(takeovers, part.unpackRowId, rowLimits.takeovers);
      return { type: "returned", row: row === undefined ? null : part.unpackRowId(row), takeovers: lifted };
    }
    default:
      return assertNever(reply);
  }
}

function packJoin({ message, signature }: JoinProof, page: number): wire.Join {
  const { claim, tokenProof } = message;
  return create(JoinSchema, {
    claim: {
      genesis: idBytes(claim.genesis),
      mint: idBytes(claim.mint),
      tokenKey: idBytes(claim.tokenKey),
      key: idBytes(claim.key),
      name: claim.name,
      patterns: [...claim.patterns],
      grpcAddresses: [...claim.addresses.grpc],
      apiAddresses: [...claim.addresses.api],
    },
    keyProof: signature,
    tokenProof,
    page,
  });
}

function unpackJoin({ claim, keyProof, tokenProof }: wire.Join, verifier: Verifier): JoinProof {
  const packed = part.requiredPart(claim, "a claim");
  const name = part.boundedText(packed.name, rowLimits.nameBytes);
  const pattern = (text: string): string => part.boundedText(text, rowLimits.patternBytes);
  const read = checkJoin(
    {
      genesis: part.unpackRowId(packed.genesis),
      mint: part.unpackRowId(packed.mint),
      tokenKey: part.unpackBoltId(packed.tokenKey),
      key: part.unpackBoltId(packed.key),
      name,
      patterns: part.listOf(packed.patterns, pattern, rowLimits.patterns),
      addresses: part.unpackAddresses(packed.grpcAddresses, packed.apiAddresses),
    },
    part.unpackSignature(keyProof),
    part.unpackSignature(tokenProof),
    verifier,
  );
  if (read instanceof Malformed) throw read;
  return read;
}
