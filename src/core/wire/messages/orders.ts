/** The orders that a bolt relays for an operator, and their reports: drains, pushes, dry runs and upgrades. */
import { create } from "@bufbuild/protobuf";
import { versionBytesMax } from "../../fleet-model/agent.ts";
import { upgradeLimits } from "../../fleet-model/upgrade.ts";
import { Malformed } from "../../kernel/bytes.ts";
import { policyLimits } from "../../policy/policy.ts";
import { drainLimits, type MoveReport, type MoveRequest } from "../../protocol/moves.ts";
import { pushLimits, type BoltPushReport, type PushedEnvoy, type PushSelection } from "../../protocol/push.ts";
import type { UpgradeOrder, UpgradeReport } from "../../protocol/upgrades.ts";
import { codec, group, inline, named, type Codec } from "../codec.ts";
import {
  absentIfEmpty,
  anyBytes,
  between,
  checked,
  flag,
  list,
  nullable,
  oneOf,
  optional,
  text,
  trueOrAbsent,
  uint32,
} from "../fields.ts";
import { UpgradeState } from "../gen/parts_pb.ts";
import * as wire from "../gen/spanner_pb.ts";
import { boltId, envoyId, hostname, signing, upgradeReason } from "./parts.ts";
import type { Reply, Request } from "./peer-parts.ts";

const moveOrder = oneOf(wire.MoveOrder);
const target = nullable(boltId);

/** All orders share one message. The fields that an order does not have are not read. */
export const move: Codec<MoveRequest, wire.Move> = {
  pack: (request) =>
    create(wire.MoveSchema, {
      order: moveOrder.pack(request.type),
      to: request.type === "start" ? target.pack(request.to) : undefined,
      perS: "perS" in request ? request.perS : 0,
      dryRun: "dryRun" in request && request.dryRun,
    }),
  unpack: ({ order, to, perS, dryRun }, context) => {
    const type = moveOrder.unpack(order, context);
    if (type === "start") return { type, to: target.unpack(to, context), perS, dryRun };
    if (type === "rebalance") return { type, perS, dryRun };
    return type === "status" || type === "rebalance-status" ? { type } : { type, dryRun };
  },
};

/** A plan has one share for each target and reason. */
const sharesMax = 3_072;

const share: Codec<MoveReport["plan"][number], wire.DrainShare> = codec(wire.DrainShareSchema, {
  to: boltId,
  reason: oneOf(wire.MoveReason),
  envoys: uint32,
});

const straggler: Codec<MoveReport["stragglers"][number], wire.Straggler> = codec(wire.StragglerSchema, {
  envoy: envoyId,
  hostname,
  why: text(64),
});

export const moveReport: Codec<MoveReport, wire.MoveReply> = codec(wire.MoveReplySchema, {
  bolt: boltId,
  state: oneOf(wire.MoveState),
  left: uint32,
  underway: uint32,
  unawaited: optional(uint32),
  began: optional(uint32),
  plan: list(share, sharesMax),
  barred: absentIfEmpty(list(boltId), []),
  stragglers: list(straggler, drainLimits.stragglers),
});

const pushName = text(pushLimits.nameBytes);
const pushNames = list(pushName, pushLimits.names);

const pushSelection: Codec<PushSelection, Pick<wire.Push, "pattern" | "names">> = {
  pack: (choice) => ({
    pattern: choice.type === "pattern" ? choice.pattern : "",
    names: choice.type === "names" ? pushNames.pack(choice.names) : [],
  }),
  unpack: ({ pattern, names }, context) => {
    if (pattern !== "" && names.length > 0) throw new Malformed("a push by pattern and by name");
    if (pattern !== "") return { type: "pattern", pattern: pushName.unpack(pattern, context) };
    return names.length === 0 ? { type: "all" } : { type: "names", names: pushNames.unpack(names, context) };
  },
};

export const push: Codec<Request<"push">, wire.Push> = codec(wire.PushSchema, {
  choice: inline(pushSelection),
  dryRun: flag,
  id: optional(text(64)),
  hops: optional(uint32),
  isQuestion: trueOrAbsent,
});

const pushedEnvoy: Codec<PushedEnvoy, wire.PushedEnvoy> = codec(wire.PushedEnvoySchema, {
  envoy: envoyId,
  hostname,
  result: oneOf(wire.PushResult),
});

export const pushReport: Codec<BoltPushReport, wire.Pushed> = codec(wire.PushedSchema, {
  counts: group({ delivered: uint32, queued: uint32, unreachable: uint32 }),
  envoys: list(pushedEnvoy, pushLimits.listed),
  unknown: pushNames,
  unreached: absentIfEmpty(list(boltId, pushLimits.listed), []),
});

const anyDryRunPage: Codec<Request<"dry-run">, wire.DryRunPage> = codec(wire.DryRunPageSchema, {
  job: uint32,
  envoy: envoyId,
  hostname,
  level: uint32,
  length: between(0, policyLimits.catalogBytes),
  from: uint32,
  bytes: named("page", anyBytes),
  signing,
});

export const dryRunPage: typeof anyDryRunPage = checked(
  anyDryRunPage,
  ({ from, bytes, length }) => from + bytes.length <= length,
  "a page out of bounds",
);

const upgradeOrder: Codec<UpgradeOrder, wire.UpgradeCall> = codec(wire.UpgradeCallSchema, {
  envoy: envoyId,
  hostname,
  dryRun: flag,
  signing,
});

/** A call without an envoy orders nothing, and only asks for the reports. */
export const upgradeCall: Codec<Request<"upgrades">, wire.UpgradeCall> = {
  pack: ({ order }) => (order === null ? create(wire.UpgradeCallSchema) : upgradeOrder.pack(order)),
  unpack: (packed, context) => {
    if (packed.envoy.length === 0) return { order: null };
    if (packed.signing.length > upgradeLimits.signingBytes) throw new Malformed("signatures out of bounds");
    return { order: upgradeOrder.unpack(packed, context) };
  },
};

const upgradeReport: Codec<UpgradeReport, wire.UpgradeReply_Upgrade> = codec(wire.UpgradeReply_UpgradeSchema, {
  envoy: envoyId,
  state: oneOf(UpgradeState),
  why: upgradeReason,
});

export const upgradeReply: Codec<Reply<"upgrades">, wire.UpgradeReply> = codec(wire.UpgradeReplySchema, {
  version: text(versionBytesMax),
  upgrades: list(upgradeReport, upgradeLimits.kept),
});
