/** Messages about envoys, fleets, runs, peer views and policies, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { decodeRunParts, encodeRunParts, statuses } from "../fleet-model/run-codec.ts";
import { Malformed, readOrThrow } from "../kernel/bytes.ts";
import { idBytes } from "../kernel/id.ts";
import { policyLimits } from "../policy/policy.ts";
import { runPageMax } from "../protocol/durable.ts";
import type { PeerReply, PeerRequest, PolicyReference } from "../protocol/peer.ts";
import type { RunQuery, PeerRun } from "../protocol/runs.ts";
import {
  allMarks,
  allPhases,
  beaconSources,
  type ServedPolicy,
  type PeerView,
  type BoltView,
} from "../protocol/status.ts";
import { unpackEnvoyId, unpackHostname } from "./envoys.ts";
import * as fleet from "./fleet-parts.ts";
import { unpackCount } from "./fleet-parts.ts";
import type * as wire from "./gen/spanner_pb.ts";
import {
  PolicyMarkSchema,
  PolicyPageReplySchema,
  PolicyPageSchema,
  RunPlaceSchema,
  RunsAskSchema,
  RunsReplySchema,
  ServedPolicySchema,
  SightSchema,
  SightingSchema,
} from "./gen/spanner_pb.ts";
import type { Verifier } from "./signatures.ts";
import { unpackBoltId, bytesOf, unpackDurationMs, hexOf, listOf, oneOf, unpackRowId, boundedText } from "./parts.ts";

type Kind = "envoys" | "envoy" | "fleet" | "chunks" | "runs";
type PackedRequest = Extract<wire.Request["request"], { case: Kind }>;
type PackedReply = Extract<wire.Reply["reply"], { case: Kind }>;

/** A hostname, or a key and nothing longer. */
const envoyTextBytes = 253;

export function packQueryRequest(request: Extract<PeerRequest, { type: Kind }>): PackedRequest {
  switch (request.type) {
    case "envoys":
      return { case: "envoys", value: fleet.packEnvoysRequest(request.query) };
    case "envoy":
      return { case: "envoy", value: request.envoy };
    case "fleet":
      return { case: "fleet", value: fleet.packFleetRequest(request.requests) };
    case "chunks":
      return { case: "chunks", value: fleet.packChunksRequest(request.request) };
    case "runs":
      return { case: "runs", value: packRunsRequest(request.query) };
  }
}

export function unpackQueryRequest(request: PackedRequest): PeerRequest {
  switch (request.case) {
    case "envoys":
      return { type: "envoys", query: fleet.unpackEnvoysRequest(request.value) };
    case "envoy":
      return { type: "envoy", envoy: boundedText(request.value, envoyTextBytes) };
    case "fleet":
      return { type: "fleet", requests: fleet.unpackFleetRequest(request.value) };
    case "chunks":
      return { type: "chunks", request: fleet.unpackChunksRequest(request.value) };
    case "runs":
      return { type: "runs", query: unpackRunsRequest(request.value) };
  }
}

export function packQueryReply(reply: Extract<PeerReply, { type: Kind }>): PackedReply {
  switch (reply.type) {
    case "envoys":
      return { case: "envoys", value: fleet.packEnvoysReply(reply) };
    case "envoy":
      return { case: "envoy", value: fleet.packEnvoyDetails(reply.version, reply.found) };
    case "fleet":
      return { case: "fleet", value: fleet.packFleetReply(reply.parts) };
    case "chunks":
      return { case: "chunks", value: fleet.packChunksReply(reply.part) };
    case "runs":
      return { case: "runs", value: packRunsReply(reply.runs, reply.more, reply.copyUpToMs) };
  }
}

export function unpackQueryReply(reply: PackedReply, verifier: Verifier): PeerReply {
  switch (reply.case) {
    case "envoys":
      return { type: "envoys", ...fleet.unpackEnvoysReply(reply.value) };
    case "envoy":
      return { type: "envoy", ...fleet.unpackEnvoyDetails(reply.value) };
    case "fleet":
      return { type: "fleet", parts: fleet.unpackFleetReply(reply.value, verifier) };
    case "chunks":
      return { type: "chunks", part: fleet.unpackChunksReply(reply.value) };
    case "runs":
      return { type: "runs", ...unpackRunsReply(reply.value) };
  }
}

export function packRunsRequest(query: RunQuery): wire.RunsAsk {
  const { envoy, number, status, sinceMs, beforeMs, after, outcomes, limit } = query;
  return create(RunsAskSchema, {
    ...(envoy === null ? {} : { envoy }),
    ...(number === null ? {} : { number: BigInt(number) }),
    ...(status === null ? {} : { status: statuses.indexOf(status) }),
    ...(sinceMs === null ? {} : { sinceMs: BigInt(sinceMs) }),
    ...(beforeMs === null ? {} : { beforeMs: BigInt(beforeMs) }),
    ...(after === null ? {} : { after: packPlace(after) }),
    ...(query.copyOf === undefined ? {} : { copyOf: idBytes(query.copyOf) }),
    outcomes,
    limit,
  });
}

function packPlace({ startedMs, envoy, number }: NonNullable<RunQuery["after"]>): wire.RunPlace {
  return create(RunPlaceSchema, { startedMs: BigInt(startedMs), envoy: idBytes(envoy), number: BigInt(number) });
}

export function unpackRunsRequest(packed: wire.RunsAsk): RunQuery {
  const { envoy, number, status, sinceMs, beforeMs, after, outcomes, limit } = packed;
  if (limit < 1 || limit > runPageMax) throw new Malformed("a page of that length");
  const unpackPlace = (packedPlace: wire.RunPlace): RunQuery["after"] => {
    return {
      startedMs: unpackCount(packedPlace.startedMs),
      envoy: unpackEnvoyId(packedPlace.envoy),
      number: unpackCount(packedPlace.number),
    };
  };
  return {
    envoy: envoy === undefined ? null : boundedText(envoy, envoyTextBytes),
    number: number === undefined ? null : unpackCount(number),
    status: status === undefined ? null : oneOf(statuses, status),
    sinceMs: sinceMs === undefined ? null : unpackCount(sinceMs),
    beforeMs: beforeMs === undefined ? null : unpackCount(beforeMs),
    after: after === undefined ? null : unpackPlace(after),
    ...(packed.copyOf === undefined ? {} : { copyOf: unpackBoltId(packed.copyOf) }),
    outcomes,
    limit,
  };
}

export function packRunsReply(runs: readonly PeerRun[], more: boolean, copyUpToMs?: number): wire.RunsReply {
  const packed = runs.map(({ envoy, hostname: name, heldMs, run }) => ({
    envoy: idBytes(envoy),
    ...(name === null ? {} : { hostname: name }),
    heldMs: BigInt(heldMs),
    ...encodeRunParts(run),
  }));
  return create(RunsReplySchema, {
    runs: packed,
    more,
    ...(copyUpToMs === undefined ? {} : { copyUpToMs: BigInt(copyUpToMs) }),
  });
}

export function unpackRunsReply({
  runs,
  more,
  copyUpToMs,
}: wire.RunsReply): Omit<Extract<PeerReply, { type: "runs" }>, "type"> {
  const unpackRun = (packed: wire.ToldRun): PeerRun => {
    const name = packed.hostname === undefined ? null : unpackHostname(packed.hostname);
    const run = readOrThrow(decodeRunParts(packed));
    return { envoy: unpackEnvoyId(packed.envoy), hostname: name, heldMs: unpackCount(packed.heldMs), run };
  };
  return {
    runs: listOf(runs, unpackRun, runPageMax),
    more,
    ...(copyUpToMs === undefined ? {} : { copyUpToMs: unpackCount(copyUpToMs) }),
  };
}

const digestBytes = 16;

/** One message holds the view of a full roster (WI-11). */
export function packPeerView({ phase, digest, rows, isolated, policy, level, bolts }: PeerView): wire.Sight {
  return create(SightSchema, {
    phase: allPhases.indexOf(phase),
    ...(digest === null ? {} : { digest: bytesOf(digest) }),
    rows,
    isolated,
    ...(policy === null ? {} : { policy: packServedPolicy(policy) }),
    level,
    bolts: bolts.map(packBoltView),
  });
}

export function unpackPeerView({ phase, digest, rows, isolated, policy, level, bolts }: wire.Sight): PeerView {
  return {
    phase: oneOf(allPhases, phase),
    digest: digest === undefined ? null : hexOf(digest, digestBytes),
    rows,
    isolated,
    policy: policy === undefined ? null : unpackServedPolicy(policy),
    level: Math.max(1, level),
    bolts: listOf(bolts, unpackBoltView),
  };
}

function packBoltView({ id, marks, ageMs, heardBy, linkUp }: BoltView): wire.Sighting {
  return create(SightingSchema, {
    bolt: idBytes(id),
    marks: marks.reduce((bits, mark) => bits | (1 << allMarks.indexOf(mark)), 0),
    ...(ageMs === null ? {} : { ageMs: BigInt(Math.max(0, Math.round(ageMs))) }),
    heardBy: beaconSources.indexOf(heardBy),
    ...(linkUp === null ? {} : { linkUp }),
  });
}

function unpackBoltView({ bolt, marks, ageMs, heardBy, linkUp }: wire.Sighting): BoltView {
  return {
    id: unpackBoltId(bolt),
    marks: allMarks.filter((_, at) => (marks & (1 << at)) !== 0),
    ageMs: ageMs === undefined ? null : unpackDurationMs(ageMs),
    heardBy: oneOf(beaconSources, heardBy),
    linkUp: linkUp ?? null,
  };
}

const treeBytes = 32;

type PageRequest = Extract<PeerRequest, { type: "policy-page" }>;
type PageReply = Extract<PeerReply, { type: "policy-page" }>;

export function packPageRequest({ tree, from }: PageRequest): wire.PolicyPage {
  return create(PolicyPageSchema, { tree: bytesOf(tree), from });
}

export function unpackPageRequest({ tree, from }: wire.PolicyPage): PageRequest {
  if (from > policyLimits.bytes) throw new Malformed("a page past the end of any policy");
  return { type: "policy-page", tree: hexOf(tree, treeBytes), from };
}

export function packPageReply({ bytes, length }: PageReply): wire.PolicyPageReply {
  return create(PolicyPageReplySchema, bytes === null ? { length } : { bytes, length });
}

export function unpackPageReply({ bytes, length }: wire.PolicyPageReply): PageReply {
  return { type: "policy-page", bytes: bytes ?? null, length };
}

export function packPolicyReference({ version, row }: PolicyReference): wire.PolicyMark {
  return create(PolicyMarkSchema, { version: BigInt(version), row: idBytes(row) });
}

export function unpackPolicyReference({ version, row }: wire.PolicyMark): PolicyReference {
  return { version: versionOf(version), row: unpackRowId(row) };
}

export function packServedPolicy({ version, row, tree }: ServedPolicy): wire.ServedPolicy {
  const published = row === null ? {} : { row: idBytes(row) };
  return create(ServedPolicySchema, { version: BigInt(version), tree: bytesOf(tree), ...published });
}

export function unpackServedPolicy({ version, row, tree }: wire.ServedPolicy): ServedPolicy {
  return {
    version: versionOf(version),
    row: row === undefined ? null : unpackRowId(row),
    tree: hexOf(tree, treeBytes),
  };
}

function versionOf(version: bigint): number {
  if (version > BigInt(Number.MAX_SAFE_INTEGER)) throw new Malformed("a version past all counting");
  return Number(version);
}
