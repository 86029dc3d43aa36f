/** The parts that messages between bolts share, and the types of the codecs of requests and replies. */
import { create } from "@bufbuild/protobuf";
import { parseSoftware, type Software } from "../../fleet-model/agent.ts";
import type { MoveMark } from "../../fleet-model/agent-table.ts";
import { decodeRows, encodeRows, type FleetRow } from "../../fleet-model/fleet-row.ts";
import { Malformed, readOrThrow } from "../../kernel/bytes.ts";
import { hostnameLimit } from "../../pattern/hostname.ts";
import type { SignedBeacon } from "../../protocol/fleet.ts";
import type { PeerReply, PeerRequest } from "../../protocol/peer.ts";
import type { Body, Codec } from "../codec.ts";
import { checkBeacon } from "../datagram.ts";
import * as field from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { boltId, packSealed, rowId } from "./parts.ts";

/** The fields of one type of request. Its `actor` travels beside them (peer.ts). */
export type Request<Type> = Omit<Body<PeerRequest, Type>, "actor">;
export type Reply<Type> = Body<PeerReply, Type>;

/** An envoy as an operator names it: by its hostname, its key or the beginning of its key. */
export const envoyName: Codec<string, string> = field.text(hostnameLimit);

/** An id in hex, or its beginning. */
export const idPrefix: Codec<string, string> = field.text(64);

/** A measured time. It is sent in whole milliseconds, and never negative. */
export const durationMs: Codec<number, bigint> = field.checked(
  { pack: (ms) => BigInt(Math.max(0, Math.round(ms))), unpack: field.uint64.unpack },
  (ms) => ms <= 1_000_000_000_000,
  "held for longer than anything exists",
);

/** The signature of a beacon covers the genesis, which therefore travels beside it. */
export const beacon: Codec<SignedBeacon, wire.SealedBeacon> = {
  pack: (signed) => ({
    $typeName: wire.SealedBeaconSchema.typeName,
    genesis: rowId.pack(signed.message.genesis),
    sealed: packSealed(signed),
  }),
  unpack: ({ genesis, sealed }, context) => {
    if (sealed === undefined) throw new Malformed("a beacon's content is missing");
    return readOrThrow(checkBeacon(sealed, rowId.unpack(genesis, context), context.verifier));
  },
};

/** At most so many rows of a fleet, one after the other in one field. */
export function fleetRows(most: number): Codec<readonly FleetRow[], Uint8Array> {
  return { pack: encodeRows, unpack: (packed) => readOrThrow(decodeRows(packed, most)) };
}

export const fleetRow: Codec<FleetRow, Uint8Array> = {
  pack: (row) => encodeRows([row]),
  unpack: (packed) => {
    const [row] = readOrThrow(decodeRows(packed, 1));
    if (row === undefined) throw new Malformed("a row is missing");
    return row;
  },
};

export const software: Codec<Software, wire.Software> = {
  pack: ({ level, version, authors = "", hindrance }) =>
    create(wire.SoftwareSchema, { level, version: version ?? undefined, authors, hindrance: hindrance ?? "" }),
  unpack: ({ level, version, authors, hindrance }) => parseSoftware(level, version ?? "", authors, hindrance),
};

/** The marks of a list of machines, by their positions. Nothing is sent if none is on its way. */
export const moveMarks: Codec<readonly (MoveMark | undefined)[], wire.MoveMarks | undefined> = {
  pack: (marks) => {
    const sources = [...new Set(marks.flatMap((mark) => mark?.from ?? []))];
    if (sources.length === 0) return undefined;
    return create(wire.MoveMarksSchema, {
      sources: sources.map(boltId.pack),
      from: marks.map((mark) => (mark === undefined ? 0 : sources.indexOf(mark.from) + 1)),
      sinceMs: marks.map((mark) => field.moment.pack(mark?.sinceMs ?? 0)),
      isOverdue: marks.map((mark) => mark?.isOverdue === true),
    });
  },
  unpack: (packed, context) => {
    const sources = field.list(boltId).unpack(packed?.sources ?? [], context);
    return (packed?.from ?? []).map((position, at) => {
      const from = sources[position - 1];
      const sinceMs = field.moment.unpack(packed?.sinceMs[at] ?? 0n, context);
      return from === undefined ? undefined : { from, sinceMs, isOverdue: packed?.isOverdue[at] === true };
    });
  },
};
