/** Operators' requests about envoys and tokens, and their results, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { assertNever } from "../kernel/assert.ts";
import { Malformed } from "../kernel/bytes.ts";
import { idBytes } from "../kernel/id.ts";
import { drainLimits, type MoveRequest, type MoveReason, type MoveReport, type TakeOut } from "../protocol/moves.ts";
import { expectedMax, locationsMax, type EnvoyLocation, type PeerReply, type PeerRequest } from "../protocol/peer.ts";
import { oldAgentsLimits, type OldAgentsPage } from "../protocol/policy.ts";
import { pushLimits, pushResults, type PushSelection, type PushReport } from "../protocol/push.ts";
import { enrollmentTokenLimits } from "../protocol/enrollment-tokens.ts";
import {
  unpackEnvoyId,
  unpackHostname,
  packPlacedBy,
  packPlacement,
  unpackPlacedBy,
  unpackPlacement,
} from "./envoys.ts";
import type * as wire from "./gen/spanner_pb.ts";
import {
  EmptySchema,
  LocatedReplySchema,
  MoveReplySchema,
  MoveSchema,
  OldAgentsSchema,
  PushSchema,
  PushedSchema,
  ReassignSchema,
  RevokeVoucherSchema,
  TakeOutSchema,
  VoucherUsesSchema,
} from "./gen/spanner_pb.ts";
import { unpackBoltId, bytesOf, listOf, oneOf, boundedText } from "./parts.ts";
import { unpackEnrollmentTokenId, unpackEnrollmentTokens } from "./enrollment-tokens.ts";

const moveTypes: readonly MoveRequest["type"][] = [
  ...(["start", "pause", "resume", "status", "activate", "cancel"] as const),
  ...(["rebalance", "rebalance-stop", "rebalance-status"] as const),
];
const reasons: readonly MoveReason[] = ["ordered", "pattern", "spread", "pin"];
const states: readonly MoveReport["state"][] = ["active", "draining", "paused", "drained", "rebalancing"];
const standings: readonly EnvoyLocation["state"][] = ["granted", "held", "moved", "removed"];
const codeBytes = 64;
/** Targets times reasons. */
const sharesMax = 3_072;

export function packMove(request: MoveRequest): wire.Move {
  const to = request.type === "start" && request.to !== null ? { to: idBytes(request.to) } : {};
  return create(MoveSchema, {
    order: moveTypes.indexOf(request.type),
    ...to,
    perS: "perS" in request ? request.perS : 0,
    dryRun: "dryRun" in request && request.dryRun,
  });
}

export function unpackMove({ order: code, to, perS, dryRun }: wire.Move): MoveRequest {
  const type = oneOf(moveTypes, code);
  switch (type) {
    case "start":
      return { type, to: to === undefined ? null : unpackBoltId(to), perS, dryRun };
    case "rebalance":
      return { type, perS, dryRun };
    case "rebalance-stop":
    case "pause":
    case "resume":
    case "activate":
    case "cancel":
      return { type, dryRun };
    case "status":
    case "rebalance-status":
      return { type };
  }
}

export function packTakeOut({ envoy, hostname: name, last, kind, dryRun }: TakeOut): wire.TakeOut {
  const plain = { envoy: idBytes(envoy), hostname: name, last: packPlacement(last) };
  return create(TakeOutSchema, { ...plain, replace: kind === "replace", dryRun });
}

export function unpackTakeOut({ envoy, hostname: name, last, replace, dryRun }: wire.TakeOut): TakeOut {
  const kind = replace ? "replace" : "remove";
  return { envoy: unpackEnvoyId(envoy), hostname: unpackHostname(name), last: unpackPlacement(last), kind, dryRun };
}

export function packMoveReport(report: MoveReport): wire.MoveReply {
  return create(MoveReplySchema, {
    bolt: idBytes(report.bolt),
    state: states.indexOf(report.state),
    left: report.left,
    underway: report.underway,
    began: report.began,
    plan: report.plan.map(({ to, reason, envoys }) => ({ to: idBytes(to), reason: reasons.indexOf(reason), envoys })),
    stragglers: report.stragglers.map(({ envoy, hostname: name, why }) => {
      return { envoy: idBytes(envoy), hostname: name, why };
    }),
  });
}

export function unpackMoveReport({ bolt, state, left, underway, began, plan, stragglers }: wire.MoveReply): MoveReport {
  return {
    bolt: unpackBoltId(bolt),
    state: oneOf(states, state),
    left,
    underway,
    ...(began === undefined ? {} : { began }),
    plan: listOf(
      plan,
      (share) => ({ to: unpackBoltId(share.to), reason: oneOf(reasons, share.reason), envoys: share.envoys }),
      sharesMax,
    ),
    stragglers: listOf(
      stragglers,
      (one) => ({
        envoy: unpackEnvoyId(one.envoy),
        hostname: unpackHostname(one.hostname),
        why: boundedText(one.why, codeBytes),
      }),
      drainLimits.stragglers,
    ),
  };
}

export function packLocations(found: readonly EnvoyLocation[]): wire.LocatedReply {
  return create(LocatedReplySchema, {
    found: found.map(({ envoy, hostname: name, state: is, placement: at, placedBy: by }) => {
      const placed = packPlacement(at);
      const reason = packPlacedBy(by);
      return { envoy: idBytes(envoy), hostname: name, is: standings.indexOf(is), placement: placed, placedBy: reason };
    }),
  });
}

export function unpackLocations({ found }: wire.LocatedReply): EnvoyLocation[] {
  return listOf(
    found,
    (one) => ({
      envoy: unpackEnvoyId(one.envoy),
      hostname: unpackHostname(one.hostname),
      state: oneOf(standings, one.is),
      placement: unpackPlacement(one.placement),
      placedBy: unpackPlacedBy(one.placedBy),
    }),
    Math.max(locationsMax, expectedMax),
  );
}

export function packPush({ choice, dryRun }: { readonly choice: PushSelection; readonly dryRun: boolean }): wire.Push {
  return create(PushSchema, {
    dryRun,
    pattern: choice.type === "pattern" ? choice.pattern : "",
    names: choice.type === "names" ? [...choice.names] : [],
  });
}

export function unpackPush({ pattern, names }: wire.Push): PushSelection {
  if (pattern !== "" && names.length > 0) throw new Malformed("a push by pattern and by name");
  if (pattern !== "") return { type: "pattern", pattern: boundedText(pattern, pushLimits.nameBytes) };
  return names.length === 0 ? { type: "all" } : { type: "names", names: namesOf(names) };
}

export function packPushReport({ counts, envoys, unknown }: PushReport): wire.Pushed {
  return create(PushedSchema, {
    ...counts,
    envoys: envoys.map(({ envoy, hostname: name, result }) => {
      return { envoy: idBytes(envoy), hostname: name, result: pushResults.indexOf(result) };
    }),
    unknown: [...unknown],
  });
}

export function unpackPushReport({ delivered, queued, unreachable, envoys, unknown }: wire.Pushed): PushReport {
  const listed = listOf(
    envoys,
    (one) => ({
      envoy: unpackEnvoyId(one.envoy),
      hostname: unpackHostname(one.hostname),
      result: resultOf(one.result),
    }),
    pushLimits.listed,
  );
  return { counts: { delivered, queued, unreachable }, envoys: listed, unknown: namesOf(unknown) };
}

function resultOf(code: number): PushReport["envoys"][number]["result"] {
  const result = pushResults[code];
  if (result === undefined) throw new Malformed("a code that stands for nothing");
  return result;
}

function namesOf(names: readonly string[]): readonly string[] {
  return listOf(names, (name) => boundedText(name, pushLimits.nameBytes), pushLimits.names);
}

export function packOldAgents({ agents, more }: OldAgentsPage): wire.OldAgents {
  const hostnames = agents.flatMap(({ hostname, level }) => (level === null ? [] : [hostname]));
  const unheard = agents.flatMap(({ hostname, level }) => (level === null ? [hostname] : []));
  return create(OldAgentsSchema, { hostnames, levels: agents.flatMap(({ level }) => level ?? []), unheard, more });
}

function unpackOldAgents({ hostnames, levels, unheard, more }: wire.OldAgents): PeerReply {
  const named = listOf(hostnames, unpackHostname, oldAgentsLimits.page);
  const agents = named.map((hostname, at) => ({ hostname, level: Math.max(1, levels[at] ?? 1) }));
  const others = listOf(unheard, (name) => ({ hostname: unpackHostname(name), level: null }), oldAgentsLimits.page);
  return { type: "old-agents", agents: [...agents, ...others], more };
}

/** Bytes of the name that an operator gives for an envoy, and of the beginning of a token's id. */
const envoyTextBytes = 253;
const enrollmentTokenTextBytes = 64;

type EnvoyRequest = Extract<
  PeerRequest,
  {
    type:
      | "locate"
      | "reassign"
      | "take-out"
      | "enrollment-tokens"
      | "enrollment-token-uses"
      | "expected"
      | "revoke-enrollment-token"
      | "old-agents";
  }
>;
type Packed = Extract<
  wire.Request["request"],
  { case: "locate" | "reassign" | "takeOut" | "vouchers" | "voucherUses" | "expected" | "revokeVoucher" | "oldAgents" }
>;

export function packEnvoyRequest(request: EnvoyRequest): Packed {
  switch (request.type) {
    case "locate":
      return { case: "locate", value: request.envoy };
    case "reassign": {
      const { envoy, to, dryRun } = request;
      return { case: "reassign", value: create(ReassignSchema, { envoy, to: idBytes(to), dryRun }) };
    }
    case "take-out":
      return { case: "takeOut", value: packTakeOut(request.request) };
    case "enrollment-tokens":
      return { case: "vouchers", value: request.id };
    case "enrollment-token-uses":
      return {
        case: "voucherUses",
        value: create(VoucherUsesSchema, { ids: request.ids.map(bytesOf) }),
      };
    case "expected":
      return { case: "expected", value: create(EmptySchema) };
    case "old-agents":
      return { case: "oldAgents", value: request.from };
    case "revoke-enrollment-token": {
      const { id, dryRun } = request;
      return { case: "revokeVoucher", value: create(RevokeVoucherSchema, { id: bytesOf(id), dryRun }) };
    }
    default:
      return assertNever(request);
  }
}

export function unpackEnvoyRequest(request: Packed): EnvoyRequest {
  switch (request.case) {
    case "locate":
      return { type: "locate", envoy: boundedText(request.value, envoyTextBytes) };
    case "reassign": {
      const { envoy, to, dryRun } = request.value;
      return { type: "reassign", envoy: boundedText(envoy, envoyTextBytes), to: unpackBoltId(to), dryRun };
    }
    case "takeOut":
      return { type: "take-out", request: unpackTakeOut(request.value) };
    case "vouchers":
      return { type: "enrollment-tokens", id: boundedText(request.value, enrollmentTokenTextBytes) };
    case "voucherUses":
      return {
        type: "enrollment-token-uses",
        ids: listOf(request.value.ids, unpackEnrollmentTokenId, enrollmentTokenLimits.counted),
      };
    case "expected":
      return { type: "expected" };
    case "oldAgents":
      return { type: "old-agents", from: request.value };
    case "revokeVoucher":
      return {
        type: "revoke-enrollment-token",
        id: unpackEnrollmentTokenId(request.value.id),
        dryRun: request.value.dryRun,
      };
    default:
      return assertNever(request);
  }
}

type PackedReply = Extract<
  wire.Reply["reply"],
  { case: "pushed" | "moves" | "vouchers" | "voucherUses" | "located" | "oldAgents" }
>;

export function unpackEnvoyReply(reply: PackedReply): PeerReply {
  switch (reply.case) {
    case "pushed":
      return { type: "pushed", report: unpackPushReport(reply.value) };
    case "moves":
      return { type: "moves", report: unpackMoveReport(reply.value) };
    case "vouchers":
      return unpackEnrollmentTokens(reply.value);
    case "voucherUses":
      return {
        type: "enrollment-token-uses",
        counts: listOf(reply.value.counts, (count) => count, enrollmentTokenLimits.counted),
      };
    case "located":
      return { type: "located", found: unpackLocations(reply.value) };
    case "oldAgents":
      return unpackOldAgents(reply.value);
    default:
      return assertNever(reply);
  }
}
