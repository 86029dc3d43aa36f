/** The messages by which bolts exchange their reports of a rollout, and the machines that it has left out. */
import { Malformed, readOrThrow } from "../../kernel/bytes.ts";
import { inDomain } from "../../kernel/digest.ts";
import { idBytes } from "../../kernel/id.ts";
import { decodeReport, reportDomain, reportLimits, type SignedReport } from "../../protocol/rollout-reports.ts";
import { codec, type Codec, type MessageCodec } from "../codec.ts";
import { flag, list, nullable, oneOf, optional, text, trueOrAbsent, uint32 } from "../fields.ts";
import { SealedSchema, type Sealed } from "../gen/parts_pb.ts";
import * as wire from "../gen/spanner_pb.ts";
import { boltId, hostname, rowId } from "./parts.ts";
import type { Reply, Request } from "./peer-parts.ts";
import { missingNamed, missingReasons, type MissingMachines, type MissingReason } from "../../protocol/rollouts.ts";
import { type RolesReport, type Substitution, rolesReportLimits } from "../../protocol/rollout-roles.ts";
import { hostnameLimit } from "../../pattern/hostname.ts";

const report: MessageCodec<SignedReport, Sealed> = {
  pack: ({ payload, signature }) => ({ $typeName: SealedSchema.typeName, payload, signature }),
  unpack: (packed, { verifier }) => {
    if (packed === undefined) throw new Malformed("not a report of a rollout");
    const { payload, signature } = packed;
    const key = idBytes(readOrThrow(decodeReport(payload)).bolt);
    const signed = inDomain(reportDomain, payload);
    if (signature.length !== 64 || !verifier.acceptsKey(key) || !verifier.verify(key, signed, signature))
      throw new Malformed("the signature of a report of a rollout does not hold");
    // A report is kept, and must not keep the buffer of its whole message alive.
    return { payload: new Uint8Array(payload), signature: new Uint8Array(signature) };
  },
};

const role: Codec<RolesReport["roles"][number], wire.RolloutRoles_Role> = codec(wire.RolloutRoles_RoleSchema, {
  role: text(hostnameLimit),
  baked: uint32,
  baking: uint32,
  lost: uint32,
  vanished: uint32,
  boots: uint32,
  booted: uint32,
});

const substitution: Codec<Substitution, wire.RolloutRoles_Substitution> = codec(wire.RolloutRoles_SubstitutionSchema, {
  lost: hostname,
  substitute: hostname,
});

const roles: Codec<RolesReport, wire.RolloutRoles> = codec(wire.RolloutRolesSchema, {
  of: rowId,
  roles: list(role, rolesReportLimits.roles),
  substitutes: list(substitution, rolesReportLimits.substitutes),
  went: uint32,
  pausing: uint32,
  pausedFor: list(hostname, rolesReportLimits.pausedFor),
});

export const reports: Codec<Request<"rollout-reports">, wire.RolloutReports> = codec(wire.RolloutReportsSchema, {
  reports: list(report, reportLimits.reports),
  wanted: list(boltId, reportLimits.reports),
  roles: optional(roles),
});

export const reportsReply: Codec<Reply<"rollout-reports">, wire.RolloutReportsReply> = codec(
  wire.RolloutReportsReplySchema,
  {
    reports: list(report, reportLimits.reports),
    acceptsCaller: flag,
    isIdle: trueOrAbsent,
    isBlocked: trueOrAbsent,
    isFetching: trueOrAbsent,
    roles: optional(roles),
  },
);

const reasonWord = oneOf(wire.MissingMachines_Reason);
const reason: Codec<MissingReason, wire.MissingMachines_Reason> = {
  pack: (why) => reasonWord.pack(why === "too old" ? "too-old" : why),
  unpack: (packed, context) => {
    const word = reasonWord.unpack(packed, context);
    return word === "too-old" ? "too old" : word;
  },
};

const missingMachine: Codec<MissingMachines["first"][number], wire.MissingMachines_Machine> = codec(
  wire.MissingMachines_MachineSchema,
  { hostname, why: reason },
);

const missing: Codec<MissingMachines, wire.MissingMachines> = codec(wire.MissingMachinesSchema, {
  machines: uint32,
  first: list(missingMachine, missingNamed * missingReasons.length),
});

export const missingReply: Codec<Reply<"rollout-missing">, wire.RolloutMissingReply> = codec(
  wire.RolloutMissingReplySchema,
  { list: nullable(missing) },
);
