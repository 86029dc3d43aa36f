/**
 * The parts of messages that both agents and bolts use. The agent's program includes this file, so it must not import
 * the messages between bolts.
 */
import { create } from "@bufbuild/protobuf";
import { dryRunLimits, type DryRunOutcome, type DryRunReport } from "../../fleet-model/dry-run.ts";
import { parseFacts, withHost, type PackedFacts } from "../../fleet-model/packed-facts.ts";
import { placementMax, type Placement } from "../../fleet-model/placement.ts";
import { decodeRunParts, encodeRunParts } from "../../fleet-model/run-codec.ts";
import { runLimits, type Run, type RunDownload } from "../../fleet-model/run.ts";
import type { SignedAssignment, SignedEnrollmentToken, SignedReceipt } from "../../fleet-model/statement.ts";
import { upgradeLimits } from "../../fleet-model/upgrade.ts";
import { Malformed, readOrThrow } from "../../kernel/bytes.ts";
import { boltIdOf, envoyIdOf, idBytes, rowIdOf, type BoltId, type EnvoyId, type RowId } from "../../kernel/id.ts";
import { receivedCode, type Refusal, type RefusalCode } from "../../kernel/refusal.ts";
import { decodeUtf8, encodeUtf8 } from "../../kernel/utf8.ts";
import type { Verified } from "../../kernel/verified.ts";
import { hostnameLimit, isHostname, type Hostname } from "../../pattern/hostname.ts";
import { decodeSigning, encodeSigning } from "../../policy/codec.ts";
import { digestBytes, fileLimits } from "../../policy/file-source.ts";
import type { Signing } from "../../policy/signing.ts";
import type { FilePart, FilePartRequest } from "../../protocol/files.ts";
import { groundsLimits, rowLimits, type SignedRow } from "../../roster/row.ts";
import { codec, group, only, type Codec, type MessageCodec } from "../codec.ts";
import * as field from "../fields.ts";
import * as wire from "../gen/parts_pb.ts";
import { checkRow, type SignedBytes } from "../rows.ts";
import type { Verifier } from "../signatures.ts";
import { checkAssignment, checkEnrollmentToken, checkReceipt } from "../statements.ts";

export const empty: MessageCodec<object, wire.Empty> = codec(wire.EmptySchema, {});

export const boltId: Codec<BoltId, Uint8Array> = id("a key", boltIdOf);
export const envoyId: Codec<EnvoyId, Uint8Array> = id("a key", envoyIdOf);
export const rowId: Codec<RowId, Uint8Array> = id("a row id", rowIdOf);

function id<Id extends BoltId | EnvoyId | RowId>(what: string, idOf: (bytes: Uint8Array) => Id): Codec<Id, Uint8Array> {
  return {
    pack: idBytes,
    unpack: (packed) => {
      if (packed.length !== 32) throw new Malformed(`${what} of ${packed.length} bytes`);
      return idOf(packed);
    },
  };
}

export const hostname: Codec<Hostname, string> = {
  pack: field.same,
  unpack: (packed) => {
    if (packed.length > hostnameLimit || !isHostname(packed)) throw new Malformed("not a hostname");
    return packed;
  },
};

export const runDownload: Codec<RunDownload | undefined, wire.RunDownload | undefined> = field.optional(
  codec(wire.RunDownloadSchema, {
    policyVersion: field.count,
    name: field.text(runLimits.idBytes),
    heldBytes: field.count,
    sizeBytes: field.nullable(field.count),
  }),
);

const placementNumber = field.countUpTo(placementMax - 1);

export const placement: MessageCodec<Placement, wire.Placement> = codec(wire.PlacementSchema, {
  fence: placementNumber,
  generation: placementNumber,
  owner: boltId,
});

type Check<Signed> = (signed: SignedBytes, verifier: Verifier) => Signed | Malformed;

/** A signed message. It travels as the bytes that were signed, and is read only if `check` accepts its signature. */
export function sealed<Signed extends Verified<unknown, unknown>>(
  what: string,
  check: Check<Signed>,
  payloadBytesMax: number = Infinity,
): MessageCodec<Signed, wire.Sealed> {
  return {
    pack: packSealed,
    unpack: (packed, { verifier }) => {
      if (packed === undefined) throw new Malformed(`${what} is missing`);
      if (packed.payload.length > payloadBytesMax) throw new Malformed(`${what} of ${packed.payload.length} bytes`);
      return readOrThrow(check(packed, verifier));
    },
  };
}

export function packSealed({ bytes, signature }: Verified<unknown, unknown>): wire.Sealed {
  return { $typeName: wire.SealedSchema.typeName, payload: bytes, signature };
}

/** A signed statement about an envoy. */
export function statement<Signed extends Verified<unknown, unknown>>(
  check: Check<Signed>,
): MessageCodec<Signed, wire.Sealed> {
  return sealed("a statement", check, 8_192);
}

export const row: MessageCodec<SignedRow, wire.Sealed> = sealed("a row", checkRow, rowLimits.rowBytes);
export const assignment: MessageCodec<SignedAssignment, wire.Sealed> = statement(checkAssignment);
export const receipt: MessageCodec<SignedReceipt, wire.Sealed> = statement(checkReceipt);
export const enrollmentToken: MessageCodec<SignedEnrollmentToken, wire.Sealed> = statement(checkEnrollmentToken);

/** The signatures of a policy's authors. */
export const signing: Codec<Signing | undefined, Uint8Array> = field.absentIfEmpty(
  { pack: encodeSigning, unpack: (packed: Uint8Array) => readOrThrow(decodeSigning(packed)) },
  new Uint8Array(0),
);

export const run: Codec<Run, { run: Uint8Array; more: Uint8Array }> = {
  pack: encodeRunParts,
  unpack: (packed) => readOrThrow(decodeRunParts(packed)),
};

const codeForm = /^[A-Z][A-Z0-9_]{1,63}$/;
export const refusalCode: Codec<RefusalCode, string> = {
  pack: field.same,
  unpack: (packed) => {
    if (!codeForm.test(packed)) throw new Malformed("a refusal without a code");
    return receivedCode(packed);
  },
};
const refusalText = field.text(2_048);

const refusalFields: MessageCodec<Omit<Refusal, "details">, wire.Refusal> = codec(
  wire.RefusalSchema,
  {
    code: refusalCode,
    message: refusalText,
    value: field.optional(refusalText),
    next: field.optional(refusalText),
    retryAfterS: field.optional(field.uint32),
  },
  { row: undefined, grounds: [] },
);
const explainingRow = field.nullable(row);
export const grounds: Codec<readonly SignedRow[] | undefined, wire.Sealed[]> = field.absentIfEmpty(
  field.list(row, groundsLimits.rows),
  [],
);

/** A refusal with the row that explains it, if one does. */
export const explainedRefusal: MessageCodec<
  { readonly refusal: Refusal; readonly row: SignedRow | null; readonly grounds?: readonly SignedRow[] },
  wire.Refusal
> = {
  pack: (value) => ({
    ...refusalFields.pack(value.refusal),
    row: explainingRow.pack(value.row),
    grounds: grounds.pack(value.grounds),
  }),
  unpack: (packed, context) => {
    const bare = { refusal: refusalFields.unpack(packed, context), row: explainingRow.unpack(packed?.row, context) };
    const rows = grounds.unpack(packed?.grounds ?? [], context);
    return rows === undefined ? bare : { ...bare, grounds: rows };
  },
};

/** A refusal that is sent without a row. A row that arrives with it is checked and dropped. */
export const refusal: MessageCodec<Refusal, wire.Refusal> = {
  pack: refusalFields.pack,
  unpack: (packed, context) => explainedRefusal.unpack(packed, context).refusal,
};

export const filePartRequest: MessageCodec<Omit<FilePartRequest, "type">, wire.FilePartAsk> = codec(
  wire.FilePartAskSchema,
  {
    digest: field.hex(digestBytes),
    // An agent's program, which includes Node, is larger than any file of a policy.
    from: field.between(0, upgradeLimits.programBytes),
  },
);

export const filePart: Codec<Omit<FilePart, "type">, Uint8Array> = only(
  "bytes",
  field.checked(field.anyBytes, ({ length }) => length <= fileLimits.partBytes, "a part of a file that is too large"),
);

const dryRunOutcome: Codec<DryRunOutcome, wire.DryRunReport_Outcome> = codec(wire.DryRunReport_OutcomeSchema, {
  id: field.text(runLimits.idBytes),
  result: field.oneOf(wire.DryRunResult),
  detail: field.anyText,
});

export const dryRunReport: MessageCodec<DryRunReport, wire.DryRunReport> = codec(wire.DryRunReportSchema, {
  counts: group({
    ok: field.uint32,
    changed: field.uint32,
    unknown: field.uint32,
    failed: field.uint32,
    skipped: field.uint32,
  }),
  outcomes: field.list(dryRunOutcome, dryRunLimits.outcomes),
  error: field.nullable(field.text(runLimits.errorBytes)),
});

/** The reason for the state of an upgrade. It is cut and made ASCII, so that its length is its size in bytes. */
export const upgradeReason: Codec<string, string> = {
  pack: field.same,
  unpack: (packed) => packed.slice(0, upgradeLimits.whyBytes).replace(/[^ -~]/gu, "?"),
};

/** Facts that are out of bounds are dropped, and the message is accepted without them. */
export const facts: Codec<PackedFacts | undefined, wire.Facts | undefined> = {
  pack: (value) =>
    value &&
    create(wire.FactsSchema, {
      common: encodeUtf8(value.common),
      addresses: encodeUtf8(value.addresses),
      host: encodeUtf8(value.host ?? ""),
    }),
  unpack: (packed) => {
    if (packed === undefined) return undefined;
    const parsed = parseFacts(decodeUtf8(packed.common) ?? "", decodeUtf8(packed.addresses) ?? "?");
    return parsed && withHost(parsed, decodeUtf8(packed.host) ?? "");
  },
};
