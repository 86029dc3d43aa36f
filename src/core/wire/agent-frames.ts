/**
 * Messages between agents and bolts as bytes and back (WI-15). Decoding trusts nothing: size first, then the schema,
 * then every bound, and statements become `Verified` only after their signatures were checked.
 */
import { create, fromBinary, toBinary } from "@bufbuild/protobuf";
import { BinaryReader, BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import { assertNever } from "../kernel/assert.ts";
import { Malformed, equalBytes, readOrThrow } from "../kernel/bytes.ts";
import { softwareLevel } from "../kernel/software-version.ts";
import { decodeUtf8, encodeUtf8 } from "../kernel/utf8.ts";
import { hostnameLimit } from "../pattern/hostname.ts";
import {
  parseSoftware,
  versionBytesMax,
  type AgentReply,
  type AgentRequest,
  type ServedReply,
} from "../fleet-model/agent.ts";
import { decodeRunParts, encodeRunParts } from "../fleet-model/run-codec.ts";
import { statementLimits, type Endpoint, type SignedFallback, type SignedReceipt } from "../fleet-model/statement.ts";
import { catalogFingerprint } from "../policy/live.ts";
import { policyLimits } from "../policy/policy.ts";
import { packUpgradeOffer, packUpgradeProgress, unpackUpgradeOffer, unpackUpgradeProgress } from "./upgrades.ts";
import { packDryRunCatalog, packDryRunQuestion, unpackDryRunCatalog, unpackDryRunQuestion } from "./dry-runs.ts";
import * as envoys from "./envoys.ts";
import { packPlacement } from "./envoys.ts";
import {
  AgentReplySchema,
  AgentRequestSchema,
  CheckInSchema,
  EnrolledSchema,
  EnrolSchema,
  GetFilePartSchema,
  NotedSchema,
  PolicySchema,
  PushSchema,
  ReportSchema,
  SameSchema,
  WaitSchema,
} from "./gen/agent_pb.ts";
import { EmptySchema } from "./gen/spanner_pb.ts";
import type * as wire from "./gen/agent_pb.ts";
import type { Verifier } from "./signatures.ts";
import { packRefusal, unpackRefusal } from "./replies.ts";
import { bytesOf, hexOf, requiredPart, packSigned, boundedText, packSigning, unpackSigning } from "./parts.ts";
import {
  checkAssignment,
  checkFallback,
  checkAdoptionRequest,
  checkReceipt,
  checkEnrollmentToken,
} from "./statements.ts";
import { packFilePartRequest, unpackFilePart, unpackFilePartRequest } from "./file-parts.ts";
import { signingLimits } from "../policy/signing.ts";

/** Bytes of one request, and of one reply, which may bring a catalog. */
export const agentBytesMax = 66_560;
export const agentReplyBytesMax: number = agentBytesMax + policyLimits.catalogBytes + signingLimits.bytes;
const fingerprintBytes = 16;
/** Longest wait that a bolt may order, ms. */
const waitMax = 7 * 24 * 3_600_000;

export function encodeAgentRequest(request: AgentRequest): Uint8Array {
  return toBinary(AgentRequestSchema, create(AgentRequestSchema, { request: packedRequest(request) }));
}

/** The receipt that a bolt has on record of the caller. */
export type ReceiptOnRecord = () => SignedReceipt | undefined;

/** Never throws. */
export function decodeAgentRequest(
  bytes: Uint8Array,
  verifier: Verifier,
  onRecord?: ReceiptOnRecord,
): AgentRequest | Malformed {
  return decoded(bytes, agentBytesMax, () =>
    unpackedRequest(fromBinary(AgentRequestSchema, bytes), verifier, onRecord),
  );
}

export function encodeAgentReply(reply: AgentReply): Uint8Array {
  const isPushed = reply.type === "placed" && reply.isPushed;
  return toBinary(AgentReplySchema, create(AgentReplySchema, { says: packedReply(reply), isPushed }));
}

/** Never throws. */
export function decodeAgentReply(bytes: Uint8Array, verifier: Verifier): AgentReply | Malformed {
  return decoded(bytes, agentReplyBytesMax, () => unpackedReply(fromBinary(AgentReplySchema, bytes), verifier));
}

function decoded<T>(bytes: Uint8Array, most: number, unpack: () => T): T | Malformed {
  if (bytes.length > most) return new Malformed(`a message of ${bytes.length} bytes`);
  try {
    return unpack();
  } catch (error) {
    // The protobuf library throws errors of several kinds at bytes it cannot read; all of them mean this.
    return error instanceof Malformed ? error : new Malformed("not a message of an agent");
  }
}

function packedRequest(request: AgentRequest): Exclude<wire.AgentRequest["request"], { case: undefined }> {
  switch (request.type) {
    case "enroll": {
      const { hostname, token, again, renames } = request;
      const held = renames === undefined ? {} : { renames: packPlacement(renames) };
      return { case: "enrol", value: create(EnrolSchema, { hostname, voucher: packSigned(token), again, ...held }) };
    }
    case "dry-run":
      return { case: "dryRun", value: packDryRunQuestion(request.question) };
    case "upgrade":
      return { case: "upgrade", value: packUpgradeProgress(request) };
    case "check-in": {
      const {
        hostname,
        held,
        receipt,
        assignment,
        adoptionRequest: plea,
        fingerprint,
        reported,
        fallback,
        push,
        software,
      } = request;
      const statements = {
        ...(receipt === null ? {} : { receipt: packSigned(receipt) }),
        ...(assignment === null ? {} : { assignment: packSigned(assignment) }),
        ...(plea === null ? {} : { plea: packSigned(plea) }),
      };
      const plain = {
        hostname,
        held: packPlacement(held),
        fingerprint: bytesOf(fingerprint),
        reported: BigInt(reported),
        fallback: BigInt(fallback),
        foreignList: request.hasForeignList === true,
        push: BigInt(push),
        level: software?.level ?? 0,
        version: encodeUtf8(software?.version ?? ""),
        authors: software?.authors ?? "",
      };
      return { case: "checkIn", value: create(CheckInSchema, { ...plain, ...statements }) };
    }
    case "file-part": {
      const value = create(GetFilePartSchema, { hostname: request.hostname, part: packFilePartRequest(request) });
      return { case: "filePart", value };
    }
    case "report": {
      const { hostname, held, run } = request;
      const value = create(ReportSchema, { hostname, held: packPlacement(held), ...encodeRunParts(run) });
      return { case: "report", value };
    }
    default:
      return assertNever(request);
  }
}

/** After a start each agent shows its receipt, and a key that is new to the verifier costs milliseconds (EV-18). */
function unpackReceipt(
  packed: wire.CheckIn["receipt"],
  verifier: Verifier,
  onRecord?: ReceiptOnRecord,
): SignedReceipt | null {
  if (packed === undefined) return null;
  const known = onRecord?.();
  const isKnown =
    known !== undefined && equalBytes(known.bytes, packed.payload) && equalBytes(known.signature, packed.signature);
  return isKnown ? known : envoys.requiredStatement(packed, checkReceipt, verifier);
}

function unpackedRequest({ request }: wire.AgentRequest, verifier: Verifier, onRecord?: ReceiptOnRecord): AgentRequest {
  switch (request.case) {
    case "enrol": {
      const { hostname, voucher, again, renames } = request.value;
      const name = boundedText(hostname, hostnameLimit * 4);
      return {
        type: "enroll",
        hostname: name,
        token: envoys.requiredStatement(voucher, checkEnrollmentToken, verifier),
        again,
        ...(renames === undefined ? {} : { renames: envoys.unpackPlacement(renames) }),
      };
    }
    case "dryRun":
      return { type: "dry-run", question: unpackDryRunQuestion(request.value) };
    case "upgrade":
      return { type: "upgrade", ...unpackUpgradeProgress(request.value) };
    case "checkIn": {
      const { hostname, held, receipt, assignment, plea, fingerprint, reported, fallback, push } = request.value;
      const { level, version, authors, foreignList } = request.value;
      return {
        type: "check-in",
        hostname: envoys.unpackHostname(hostname),
        held: envoys.unpackPlacement(held),
        receipt: unpackReceipt(receipt, verifier, onRecord),
        assignment: envoys.optionalStatement(assignment, checkAssignment, verifier),
        adoptionRequest: envoys.optionalStatement(plea, checkAdoptionRequest, verifier),
        fingerprint: fingerprint.length === 0 ? "" : hexOf(fingerprint, fingerprintBytes),
        reported: unpackCount(reported),
        fallback: unpackCount(fallback),
        ...(foreignList ? { hasForeignList: true } : {}),
        push: unpackCount(push),
        software: parseSoftware(level, version.length > versionBytesMax ? "" : (decodeUtf8(version) ?? ""), authors),
      };
    }
    case "report": {
      const { hostname, held } = request.value;
      const report = { hostname: envoys.unpackHostname(hostname), held: envoys.unpackPlacement(held) };
      return { type: "report", ...report, run: readOrThrow(decodeRunParts(request.value)) };
    }
    case "filePart": {
      const { hostname, part } = request.value;
      return { ...unpackFilePartRequest(requiredPart(part, "a part")), hostname: envoys.unpackHostname(hostname) };
    }
    case "pushed":
    case undefined:
      throw new Malformed("a request of an unknown kind");
    default:
      return assertNever(request);
  }
}

function packedReply(reply: AgentReply): Exclude<wire.AgentReply["says"], { case: undefined }> {
  switch (reply.type) {
    case "enrolled": {
      const { assignment, fallback } = reply;
      const value = { assignment: packSigned(assignment), ...withFallback(fallback) };
      return { case: "enrolled", value: create(EnrolledSchema, value) };
    }
    case "same":
      return { case: "same", value: create(SameSchema, servedOf(reply)) };
    case "policy": {
      const { version, catalog } = reply;
      const policy = { version: BigInt(version), ...(catalog === null ? {} : { catalog: catalog.bytes }) };
      const withdrawn = reply.withdrawn?.map(BigInt) ?? [];
      return { case: "policy", value: create(PolicySchema, { ...servedOf(reply), ...policy, withdrawn }) };
    }
    case "file-part":
      return { case: "filePart", value: reply.bytes };
    case "noted":
      return { case: "noted", value: create(NotedSchema, { last: BigInt(reply.last) }) };
    case "placed":
      return { case: "placed", value: packSigned(reply.assignment) };
    case "dry-run":
      return { case: "dryRun", value: packDryRunCatalog(reply) };
    case "upgrade":
      return { case: "upgrade", value: packUpgradeOffer(reply) };
    case "show":
      return { case: "show", value: create(EmptySchema) };
    case "wait": {
      const { retryMs, refusal: why, ownerAt } = reply;
      const at = ownerAt === undefined ? {} : { ownerAt: { ...ownerAt, addresses: [...ownerAt.addresses] } };
      return { case: "wait", value: create(WaitSchema, { retryMs, refusal: packRefusal(why, null), ...at }) };
    }
    case "refused":
      return { case: "refused", value: packRefusal(reply.refusal, null) };
    default:
      return assertNever(reply);
  }
}

function unpackedReply({ says, isPushed }: wire.AgentReply, verifier: Verifier): AgentReply {
  switch (says.case) {
    case "enrolled": {
      const { assignment, fallback } = says.value;
      return {
        type: "enrolled",
        assignment: envoys.requiredStatement(assignment, checkAssignment, verifier),
        fallback: envoys.optionalStatement(fallback, checkFallback, verifier),
      };
    }
    case "same":
      return { type: "same", ...unpackServed(says.value, verifier) };
    case "policy": {
      const { version, catalog, withdrawn } = says.value;
      const held = catalog === undefined ? null : { bytes: catalog, fingerprint: catalogFingerprint(catalog) };
      const policy = { version: unpackCount(version), catalog: held };
      const more = withdrawn.length === 0 ? {} : { withdrawn: withdrawn.map(unpackCount) };
      return { type: "policy", ...unpackServed(says.value, verifier), ...policy, ...more };
    }
    case "filePart":
      return unpackFilePart(says.value);
    case "noted":
      return { type: "noted", last: unpackCount(says.value.last) };
    case "placed":
      return { type: "placed", assignment: envoys.requiredStatement(says.value, checkAssignment, verifier), isPushed };
    case "dryRun":
      return { type: "dry-run", ...unpackDryRunCatalog(says.value) };
    case "upgrade":
      return { type: "upgrade", ...unpackUpgradeOffer(says.value) };
    case "show":
      return { type: "show" };
    case "wait": {
      const { retryMs, refusal: packed, ownerAt } = says.value;
      const why = unpackRefusal(requiredPart(packed, "a reason"), verifier).refusal;
      const at = ownerAt === undefined ? {} : { ownerAt: unpackEndpoint(ownerAt) };
      return { type: "wait", retryMs: waitOf(retryMs), refusal: why, ...at };
    }
    case "refused":
      return { type: "refused", refusal: unpackRefusal(says.value, verifier).refusal };
    case "push":
    case undefined:
      throw new Malformed("a reply of an unknown kind");
    default:
      return assertNever(says);
  }
}

/** The kind of a message on a stream. */
export type AgentFrame = { readonly type: AgentRequest["type"] | "other" } | PushFrame;
/** A push on its way down, or the answer to one on its way up. */
export interface PushFrame {
  readonly type: "push";
  readonly number: number;
  /** The job that the agent is to ask for, instead of checking in. */
  readonly dryRun?: number;
}

const pushField = 25;
const frames = new Map<number, AgentRequest["type"]>([
  [1, "enroll"],
  [2, "check-in"],
  [3, "report"],
  [55, "dry-run"],
  [40, "file-part"],
  [210, "upgrade"],
]);

/**
 * The kind of a message, without decoding it; undefined unless the message is exactly one field. So nothing is decoded
 * as another kind than the one that was let in.
 */
export function agentFrameOf(bytes: Uint8Array): AgentFrame | undefined {
  try {
    const reader = new BinaryReader(bytes);
    const [field, type] = reader.tag();
    if (type !== WireType.LengthDelimited) return undefined;
    const length = reader.uint32();
    if (reader.pos + length !== bytes.length) return undefined;
    if (field !== pushField) return { type: frames.get(field) ?? "other" };
    const { number, dryRun } = fromBinary(PushSchema, bytes.subarray(reader.pos));
    return { type: "push", number, ...(dryRun === 0 ? {} : { dryRun }) };
  } catch {
    return undefined;
  }
}

/** A push, or the answer to it; the two have one form. */
export function encodePush(number: number, dryRun = 0): Uint8Array {
  const push = create(PushSchema, { number, dryRun });
  return new BinaryWriter().tag(pushField, WireType.LengthDelimited).bytes(toBinary(PushSchema, push)).finish();
}

function servedOf({ nextMs, spreadMs, fallback, wantsRun, push, signing, hasStandby }: ServedReply): {
  readonly nextMs: number;
  readonly spreadMs: number;
  readonly wantsRun: boolean;
  readonly push: bigint;
  readonly level: number;
  readonly fallback?: ReturnType<typeof packSigned>;
} {
  const more = { ...withFallback(fallback), ...packSigning(signing), ...(hasStandby && { hasStandby }) };
  return { nextMs, spreadMs, wantsRun, push: BigInt(push), level: softwareLevel, ...more };
}

function unpackServed(
  { nextMs, spreadMs, fallback, wantsRun, push, signing, hasStandby }: wire.Same | wire.Policy,
  verifier: Verifier,
): ServedReply {
  const list = envoys.optionalStatement(fallback, checkFallback, verifier);
  const spread = waitOf(spreadMs === 0 ? nextMs : spreadMs);
  const more = { ...unpackSigning(signing), ...(hasStandby && { hasStandby }) };
  return { nextMs: waitOf(nextMs), spreadMs: spread, fallback: list, wantsRun, push: unpackCount(push), ...more };
}

function unpackCount(value: bigint): number {
  if (value > BigInt(Number.MAX_SAFE_INTEGER)) throw new Malformed("a number out of bounds");
  return Number(value);
}

function withFallback(fallback: SignedFallback | null): { readonly fallback?: ReturnType<typeof packSigned> } {
  return fallback === null ? {} : { fallback: packSigned(fallback) };
}

function unpackEndpoint({ addresses, tlsPin }: wire.DoorAt): Endpoint {
  const { addresses: most, addressBytes, pinBytes } = statementLimits;
  if (addresses.length > most) throw new Malformed("too many addresses");
  return {
    addresses: addresses.map((address) => boundedText(address, addressBytes)),
    tlsPin: boundedText(tlsPin, pinBytes),
  };
}

function waitOf(ms: number): number {
  if (ms > waitMax) throw new Malformed("a wait of more than a week");
  return ms;
}
