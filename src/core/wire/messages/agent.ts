/** The requests of agents and the replies of their bolts, as tables by type. */
import {
  stampBytesMax,
  parseSoftware,
  versionBytesMax,
  type AgentReply,
  type AgentRequest,
  type GuardTerms,
  type Software,
} from "../../fleet-model/agent.ts";
import { dryRunLimits, type DryRunQuestion } from "../../fleet-model/dry-run.ts";
import { statementLimits, type Endpoint, type SignedReceipt } from "../../fleet-model/statement.ts";
import { upgradeLimits } from "../../fleet-model/upgrade.ts";
import { equalBytes } from "../../kernel/bytes.ts";
import { fromHex, toHex } from "../../kernel/hex.ts";
import { softwareLevel } from "../../kernel/software-version.ts";
import { decodeUtf8, encodeUtf8 } from "../../kernel/utf8.ts";
import { hostnameLimit } from "../../pattern/hostname.ts";
import { digestBytes } from "../../policy/file-source.ts";
import { catalogFingerprint } from "../../policy/live.ts";
import { guardLimits } from "../../policy/plan.ts";
import { codec, inline, named, only, union, type Body, type Codec } from "../codec.ts";
import * as field from "../fields.ts";
import * as wire from "../gen/agent_pb.ts";
import { UpgradeState, type Sealed } from "../gen/parts_pb.ts";
import { checkAdoptionRequest, checkFallback } from "../statements.ts";
import * as part from "./parts.ts";
import { agentHolds, toldPauses } from "./pauses.ts";

type Request<Type> = Body<AgentRequest, Type>;
/** `checked` is the agent's own note on a reply, and does not travel. */
type Reply<Type> = Omit<Body<AgentReply, Type>, "checked">;

const enroll: Codec<Request<"enroll">, wire.Enrol> = codec(wire.EnrolSchema, {
  hostname: field.text(hostnameLimit * 4),
  token: named("voucher", part.enrollmentToken),
  again: field.flag,
  renames: field.optional(part.placement),
});

/**
 * The receipt on record is not verified again: after a start each agent shows its receipt, and a key that is new to the
 * verifier costs milliseconds.
 */
const shownReceipt: Codec<SignedReceipt, Sealed> = {
  pack: part.receipt.pack,
  unpack: (packed, context) => {
    const known = context.receiptOnRecord?.();
    const isKnown =
      known !== undefined && equalBytes(known.bytes, packed.payload) && equalBytes(known.signature, packed.signature);
    return isKnown ? known : part.receipt.unpack(packed, context);
  },
};

const fingerprint = field.hex(16);
const fingerprintOrNone: Codec<string, Uint8Array> = {
  pack: fingerprint.pack,
  unpack: (packed, context) => (packed.length === 0 ? "" : fingerprint.unpack(packed, context)),
};

const anyHex: Codec<string, Uint8Array> = { pack: fromHex, unpack: toHex };
const stamp = field.optional(
  field.checked(anyHex, (hex) => hex.length <= 2 * stampBytesMax, "a mark that is too long"),
);

/** A version that cannot be read is dropped, and the check-in is accepted without it. */
const software: Codec<Software | undefined, Pick<wire.CheckIn, "level" | "version" | "authors" | "hindrance">> = {
  pack: (value) => ({
    level: value?.level ?? 0,
    version: encodeUtf8(value?.version ?? ""),
    authors: value?.authors ?? "",
    hindrance: value?.hindrance ?? "",
  }),
  unpack: ({ level, version, authors, hindrance }) =>
    parseSoftware(level, version.length > versionBytesMax ? "" : (decodeUtf8(version) ?? ""), authors, hindrance),
};

const checkIn: Codec<Request<"check-in">, wire.CheckIn> = codec(wire.CheckInSchema, {
  hostname: part.hostname,
  held: part.placement,
  receipt: field.nullable(shownReceipt),
  assignment: field.nullable(part.assignment),
  adoptionRequest: named("plea", field.nullable(part.statement(checkAdoptionRequest))),
  fingerprint: fingerprintOrNone,
  mark: stamp,
  isTakenBack: field.trueOrAbsent,
  owesReport: field.trueOrAbsent,
  isLeaving: field.trueOrAbsent,
  reported: field.count,
  fallback: field.count,
  hasForeignList: named("foreignList", field.trueOrAbsent),
  push: field.count,
  software: inline(software),
  holds: agentHolds,
  facts: part.facts,
  download: part.runDownload,
});

const report: Codec<Request<"report">, wire.Report> = codec(wire.ReportSchema, {
  hostname: part.hostname,
  held: part.placement,
  run: inline(part.run),
});

const getFilePart: Codec<Request<"file-part">, wire.GetFilePart> = codec(wire.GetFilePartSchema, {
  "...": named("part", part.filePartRequest),
  hostname: part.hostname,
});

const published: Codec<Body<DryRunQuestion, "published">, wire.DryRunQuestion_Published> = codec(
  wire.DryRunQuestion_PublishedSchema,
  { hostname: part.hostname, version: field.nullable(field.text(dryRunLimits.versionBytes)) },
);

const result: Codec<Body<DryRunQuestion, "result">, wire.DryRunQuestion_Result> = codec(
  wire.DryRunQuestion_ResultSchema,
  { job: field.uint32, report: field.nullable(part.dryRunReport) },
);

const question: Codec<DryRunQuestion, wire.DryRunQuestion["question"]> = union("a question", {
  published,
  job: only("job", field.uint32),
  result,
});

const dryRun: Codec<Request<"dry-run">, wire.DryRunQuestion> = codec(wire.DryRunQuestionSchema, { question });

const upgradeProgress: Codec<Request<"upgrade">, wire.UpgradeProgress> = codec(wire.UpgradeProgressSchema, {
  kind: field.text(versionBytesMax),
  state: field.oneOf(UpgradeState),
  why: part.upgradeReason,
});

/** The transport handles pushes and their acknowledgements (`agentFrameOf`), so these tables lack them. */
export const agentRequests: Codec<AgentRequest, wire.AgentRequest["request"]> = union(
  "a request",
  {
    enroll: named("enrol", enroll),
    "check-in": named("checkIn", checkIn),
    report,
    "file-part": named("filePart", getFilePart),
    "dry-run": named("dryRun", dryRun),
    upgrade: upgradeProgress,
  },
  ["pushed"],
);

const fallback = field.nullable(part.statement(checkFallback));

const enrolled: Codec<Reply<"enrolled">, wire.Enrolled> = codec(wire.EnrolledSchema, {
  assignment: part.assignment,
  fallback,
  noPolicy: field.trueOrAbsent,
});

const weekMs = 7 * 24 * 3_600_000;
const waitMs = field.checked(field.uint32, (ms) => ms <= weekMs, "a wait of more than a week");

/** A spread of 0 means the time until the next check-in. */
const spreadMs: Codec<number, { spreadMs: number }, { spreadMs: number; nextMs: number }> = {
  pack: (ms) => ({ spreadMs: ms }),
  unpack: (packed, context) => waitMs.unpack(packed.spreadMs === 0 ? packed.nextMs : packed.spreadMs, context),
};

const guard: Codec<Omit<GuardTerms, "isLate">, wire.Guard> = codec(wire.GuardSchema, {
  silenceMs: field.checked(field.uint32, (ms) => ms >= guardLimits.leastMs, "a guard that waits too little"),
  base: fingerprintOrNone,
});

type Guards = Pick<wire.Same, "guard" | "lateGuard">;

const eitherGuard: Codec<GuardTerms | undefined, Guards> = {
  pack: (terms) => (terms === undefined ? {} : { [terms.isLate ? "lateGuard" : "guard"]: guard.pack(terms) }),
  unpack: (packed, context) =>
    packed.lateGuard === undefined
      ? packed.guard && guard.unpack(packed.guard, context)
      : { ...guard.unpack(packed.lateGuard, context), isLate: true },
};

/** The fields of both replies that accept a check-in. */
const served = {
  nextMs: waitMs,
  spreadMs: inline(spreadMs),
  fallback,
  wantsRun: field.flag,
  wantsFacts: field.trueOrAbsent,
  push: field.count,
  mark: stamp,
  guard: inline(eitherGuard),
  pauses: toldPauses,
  signing: part.signing,
  hasStandby: field.trueOrAbsent,
};

const same: Codec<Reply<"same">, wire.Same> = codec(wire.SameSchema, served, { level: softwareLevel });

const catalog: Codec<NonNullable<Reply<"policy">["catalog"]>, Uint8Array> = {
  pack: ({ bytes }) => bytes,
  unpack: (bytes) => ({ bytes, fingerprint: catalogFingerprint(bytes) }),
};

const policy: Codec<Reply<"policy">, wire.Policy> = codec(
  wire.PolicySchema,
  {
    ...served,
    version: field.count,
    catalog: field.nullable(catalog),
    withdrawn: field.absentIfEmpty(field.list(field.count, Infinity), []),
  },
  { level: softwareLevel },
);

const noted: Codec<Reply<"noted">, wire.Noted> = codec(wire.NotedSchema, { last: field.count });

/** `isPushed` travels beside the oneof, so `agentReply` fills it in. */
const placed: Codec<Reply<"placed">, Sealed> = {
  pack: ({ assignment }) => part.assignment.pack(assignment),
  unpack: (packed, context) => ({ assignment: part.assignment.unpack(packed, context), isPushed: false }),
};

const dryRunCatalog: Codec<Reply<"dry-run">, wire.DryRunCatalog> = codec(wire.DryRunCatalogSchema, {
  hostname: part.hostname,
  version: field.uint64,
  isLive: field.flag,
  catalog: field.nullable(field.anyBytes),
  leftOut: field.optional(part.dryRunReport),
  signing: part.signing,
});

const upgradeOffer: Codec<Reply<"upgrade">, wire.UpgradeOffer> = codec(wire.UpgradeOfferSchema, {
  version: field.text(versionBytesMax),
  digest: field.hex(digestBytes),
  size: field.between(0, upgradeLimits.programBytes),
  signing: part.signing,
});

const endpoint: Codec<Endpoint, wire.DoorAt> = codec(wire.DoorAtSchema, {
  addresses: field.list(field.text(statementLimits.addressBytes), statementLimits.addresses),
  tlsPin: field.text(statementLimits.pinBytes),
});

const wait: Codec<Reply<"wait">, wire.Wait> = codec(wire.WaitSchema, {
  retryMs: waitMs,
  refusal: part.refusal,
  ownerAt: field.optional(endpoint),
  fetchedBytes: field.optional(field.uint64),
});

const replies: Codec<AgentReply, wire.AgentReply["says"]> = union(
  "a reply",
  {
    enrolled,
    same,
    policy,
    noted,
    placed,
    "file-part": named("filePart", part.filePart),
    "dry-run": named("dryRun", dryRunCatalog),
    upgrade: upgradeOffer,
    show: part.empty,
    left: part.empty,
    wait,
    refused: only("refusal", part.refusal),
  },
  ["push"],
);

export const agentReply: Codec<AgentReply, wire.AgentReply> = {
  pack: (reply) => ({
    $typeName: wire.AgentReplySchema.typeName,
    says: replies.pack(reply),
    isPushed: reply.type === "placed" && reply.isPushed,
  }),
  unpack: ({ says, isPushed }, context) => {
    const reply = replies.unpack(says, context);
    return reply.type === "placed" ? { ...reply, isPushed } : reply;
  },
};
