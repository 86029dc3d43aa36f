/** The messages about enrolling envoys and about enrollment tokens, which the .proto files call `voucher`. */
import { statementLimits } from "../../fleet-model/statement.ts";
import {
  enrollmentTokenLimits,
  shortKeyBytes,
  type IssuedEnrollmentToken,
  type TokenNote,
} from "../../protocol/enrollment-tokens.ts";
import { codec, named, group, type Codec } from "../codec.ts";
import {
  absentIfEmpty,
  checked,
  moment,
  count,
  flag,
  hex,
  list,
  nullable,
  optional,
  text,
  trueOrAbsent,
  uint32,
} from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { refusalCode, boltId, enrollmentToken, envoyId, hostname, placement } from "./parts.ts";
import { idPrefix, type Reply, type Request } from "./peer-parts.ts";
import { isPrintable } from "../../kernel/text.ts";
import { hostnameLimit } from "../../pattern/hostname.ts";
import { newcomerLimits, type RefusedEnrollment } from "../../protocol/newcomers.ts";
import { failedGroupLimits, type FailedGroup } from "../../protocol/failed-groups.ts";

export const enroll: Codec<Request<"enroll">, wire.EnrolFor> = codec(wire.EnrolForSchema, {
  envoy: envoyId,
  hostname,
  token: named("voucher", enrollmentToken),
  last: nullable(placement),
  isRename: trueOrAbsent,
});

export const admitEnvoy: Codec<Request<"admit-envoy">, wire.AdmitEnvoy> = codec(wire.AdmitEnvoySchema, {
  envoy: envoyId,
  hostname,
  dryRun: flag,
});

export const tokenEnvoys: Codec<Request<"token-envoys">, wire.TokenEnvoys> = codec(wire.TokenEnvoysSchema, {
  token: idPrefix,
  after: idPrefix,
});

function printable(most: number): Codec<string, string> {
  return checked(text(most), isPrintable, "a text with control characters");
}

const refusedEnrollment: Codec<RefusedEnrollment, wire.RefusedEnrollment> = codec(wire.RefusedEnrollmentSchema, {
  hostname: printable(hostnameLimit),
  code: refusalCode,
  message: printable(newcomerLimits.textCharacters),
  next: nullable(printable(newcomerLimits.textCharacters)),
  address: nullable(printable(newcomerLimits.addressCharacters)),
  attempts: count,
  firstMs: moment,
  lastMs: moment,
});

const failedGroup: Codec<FailedGroup, wire.FailedGroup> = codec(wire.FailedGroupSchema, {
  machines: uint32,
  last: group({
    envoy: envoyId,
    hostname,
    number: count,
    resource: nullable(text(failedGroupLimits.resourceCharacters)),
    forgottenMs: moment,
  }),
});

export const newcomers: Codec<Request<"newcomers">, wire.Newcomers> = codec(wire.NewcomersSchema, {
  seats: uint32,
  signedOff: uint32,
  awaited: optional(uint32),
  refused: list(refusedEnrollment, newcomerLimits.refused),
  failed: list(failedGroup, failedGroupLimits.groups),
});

const tokenId = hex(32);
const tokenBolts = absentIfEmpty(list(hex(shortKeyBytes), enrollmentTokenLimits.bolts), []);

const issuedToken: Codec<IssuedEnrollmentToken, wire.IssuedVoucher> = codec(wire.IssuedVoucherSchema, {
  id: tokenId,
  pattern: text(statementLimits.patternBytes),
  count: uint32,
  madeMs: count,
  expiresMs: count,
  isRevoked: named("revoked", flag),
  bolts: tokenBolts,
  isTotal: trueOrAbsent,
});

export const tokensReply: Codec<Reply<"enrollment-tokens">, wire.VouchersReply> = codec(wire.VouchersReplySchema, {
  tokens: named("vouchers", list(issuedToken, enrollmentTokenLimits.listed)),
  more: flag,
});

const note: Codec<TokenNote, wire.VoucherNote> = codec(wire.VoucherNoteSchema, {
  id: tokenId,
  issuer: boltId,
  pattern: text(statementLimits.patternBytes),
  count: uint32,
  madeMs: count,
  expiresMs: count,
  asOfMs: count,
  heir: nullable(boltId),
  spent: uint32,
  bolts: tokenBolts,
  isTotal: trueOrAbsent,
});

export const noteTokens: Codec<Request<"note-tokens">, wire.NoteVouchers> = codec(wire.NoteVouchersSchema, {
  notes: list(note, enrollmentTokenLimits.noted),
});

export const notedTokens: Codec<Request<"noted-tokens">, wire.NotedVouchers> = codec(wire.NotedVouchersSchema, {
  id: idPrefix,
  silent: list(boltId),
});

const readCopy: Codec<Reply<"noted-tokens">["copies"][number], wire.ReadCopy> = codec(wire.ReadCopySchema, {
  bolt: boltId,
  asOfMs: count,
});

export const notedTokensReply: Codec<Reply<"noted-tokens">, wire.NotedVouchersReply> = codec(
  wire.NotedVouchersReplySchema,
  { notes: list(note, enrollmentTokenLimits.noted), more: flag, copies: list(readCopy, enrollmentTokenLimits.copies) },
);

export const tokenUses: Codec<Request<"enrollment-token-uses">, wire.VoucherUses> = codec(wire.VoucherUsesSchema, {
  ids: list(tokenId, enrollmentTokenLimits.counted),
  silent: list(boltId),
  turn: count,
});

export const tokenUsesReply: Codec<Reply<"enrollment-token-uses">, wire.VoucherUsesReply> = codec(
  wire.VoucherUsesReplySchema,
  { counts: list(uint32, enrollmentTokenLimits.counted), reserved: uint32 },
);

export const revokeToken: Codec<Request<"revoke-enrollment-token">, wire.RevokeVoucher> = codec(
  wire.RevokeVoucherSchema,
  { id: tokenId, dryRun: flag },
);
