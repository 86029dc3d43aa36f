/** Notices of moves and offers of expected envoys, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { decodeRows, encodeRows, isServedRow } from "../fleet-model/fleet-row.ts";
import { Malformed, readOrThrow } from "../kernel/bytes.ts";
import { idBytes } from "../kernel/id.ts";
import { moveStages, movingLimits, type MoveNotice } from "../protocol/moving.ts";
import type { PeerRequest } from "../protocol/peer.ts";
import * as envoys from "./envoys.ts";
import { unpackCount } from "./fleet-parts.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { MovingSchema, TakeExpectedSchema } from "./gen/spanner_pb.ts";
import * as part from "./parts.ts";
import { packPolicyReference, unpackPolicyReference } from "./queries.ts";

type Request = Extract<PeerRequest, { type: "moving" | "offer-expected" }>;
type Packed = Extract<wire.Request["request"], { case: "moving" | "takeExpected" }>;

export function packMovingRequest(request: Request): Packed {
  if (request.type === "moving") {
    const notices = request.notices.map(({ stage, row, from, to, sinceMs }) => ({
      stage: moveStages.indexOf(stage),
      row: encodeRows([row]),
      from: idBytes(from),
      to: idBytes(to),
      sinceMs: BigInt(sinceMs),
    }));
    return { case: "moving", value: create(MovingSchema, { notices }) };
  }
  const { expected, by, policy } = request;
  const value = create(TakeExpectedSchema, {
    envoy: idBytes(expected.envoy),
    hostname: expected.hostname,
    placement: envoys.packPlacement(expected.placement),
    base: envoys.packPlacement(expected.base),
    by: envoys.packPlacedBy(by),
    ...(policy === null ? {} : { policy: packPolicyReference(policy) }),
  });
  return { case: "takeExpected", value };
}

export function unpackMovingRequest(request: Packed): Request {
  if (request.case === "moving")
    return { type: "moving", notices: part.listOf(request.value.notices, unpackNotice, movingLimits.page) };
  const { envoy, hostname, placement, base, by, policy } = request.value;
  const expected = {
    envoy: envoys.unpackEnvoyId(envoy),
    hostname: envoys.unpackHostname(hostname),
    placement: envoys.unpackPlacement(placement),
    base: envoys.unpackPlacement(base),
  };
  const served = policy === undefined ? null : unpackPolicyReference(policy);
  return { type: "offer-expected", expected, by: envoys.unpackPlacedBy(by), policy: served };
}

function unpackNotice(packed: wire.MoveNotice): MoveNotice {
  const [row] = readOrThrow(decodeRows(packed.row, 1));
  if (row === undefined || !isServedRow(row)) throw new Malformed("a move without its envoy");
  const from = part.unpackBoltId(packed.from);
  const to = part.unpackBoltId(packed.to);
  return { stage: part.oneOf(moveStages, packed.stage), row, from, to, sinceMs: unpackCount(packed.sinceMs) };
}
