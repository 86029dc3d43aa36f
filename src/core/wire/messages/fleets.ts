/** The messages by which a bolt keeps its copies of other bolts' fleets current: by changes, or chunk by chunk. */
import { create } from "@bufbuild/protobuf";
import { decodeEntries, encodeEntries, encodeHosts, withHosts } from "../../fleet-model/agent-table-codec.ts";
import type { FleetVersion } from "../../fleet-model/fleet-history.ts";
import { decodePatches, encodePatches } from "../../fleet-model/fleet-patch.ts";
import type { FleetKey } from "../../fleet-model/fleet-row.ts";
import { chunkRowsMax } from "../../fleet-model/fleet-tree.ts";
import { concat, Malformed, readOrThrow } from "../../kernel/bytes.ts";
import { fromHex, toHex } from "../../kernel/hex.ts";
import {
  fleetLimits,
  type ChunksPart,
  type ChunksRequest,
  type FleetPart,
  type FleetRequest,
  type TablePart,
  type TableRequest,
} from "../../protocol/fleet.ts";
import { inheritedLimits } from "../../protocol/unserved.ts";
import { codec, inline, named, type Body, type Codec, type MessageCodec } from "../codec.ts";
import { count, flag, list, nullable, oneOf, uint32 } from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { boltId, envoyId, hostname } from "./parts.ts";
import { beacon, fleetRows, moveMarks, type Reply, type Request } from "./peer-parts.ts";

/** The most envoys (rows of a fleet) that fit a message of 64 KiB. */
const rowsMax = 1_024;
const digestBytes = 16;

export const fleetVersion: MessageCodec<FleetVersion, wire.Stand> = codec(wire.StandSchema, {
  incarnation: count,
  version: count,
});

const fleetKey: Codec<FleetKey, wire.FleetKey> = codec(wire.FleetKeySchema, { hostname, envoy: envoyId });

const want: Codec<FleetRequest, wire.FleetWant> = codec(wire.FleetWantSchema, {
  author: boltId,
  held: nullable(fleetVersion),
  requested: named("wanted", fleetVersion),
  after: nullable(fleetKey),
});

export const fleet: Codec<Request<"fleet">, wire.FleetAsk> = codec(wire.FleetAskSchema, {
  requests: named("wants", list(want, fleetLimits.requests)),
});

const partKind = oneOf(wire.FleetPartKind);
const proof = nullable(beacon);

const changes: Codec<Body<FleetPart, "changes">, wire.FleetPart> = codec(
  wire.FleetPartSchema,
  {
    proof,
    rows: fleetRows(rowsMax),
    patches: { pack: encodePatches, unpack: (packed: Uint8Array) => readOrThrow(decodePatches(packed)) },
    removed: list(fleetKey),
    next: nullable(fleetKey),
  },
  { part: wire.FleetPartKind.CHANGES },
);

/** All kinds of part share one message. The fields that a kind does not have are not read. */
const part: Codec<FleetPart, wire.FleetPart> = {
  pack: (value) => {
    if (value.type === "changes") return changes.pack(value);
    return create(wire.FleetPartSchema, {
      part: partKind.pack(value.type),
      proof: value.type === "outdated" ? proof.pack(value.proof) : undefined,
    });
  },
  unpack: (packed, context) => {
    const type = partKind.unpack(packed.part, context);
    if (type === "changes") return { type, ...changes.unpack(packed, context) };
    return type === "outdated" ? { type, proof: proof.unpack(packed.proof, context) } : { type };
  },
};

export const fleetReply: Codec<Reply<"fleet">, wire.FleetReply> = codec(wire.FleetReplySchema, {
  parts: list(part, fleetLimits.requests),
});

export const inherited: Codec<Request<"inherited">, wire.InheritedAsk> = codec(wire.InheritedAskSchema, {
  bolt: boltId,
  page: uint32,
});

export const inheritedReply: Codec<Reply<"inherited">, wire.InheritedReply> = codec(wire.InheritedReplySchema, {
  rows: fleetRows(inheritedLimits.rows),
  enrolled: fleetRows(inheritedLimits.rows),
  isEarly: flag,
});

const places = list(uint32, fleetLimits.chunks);

const selection: Codec<ChunksRequest["selection"], Pick<wire.ChunksAsk, "from" | "places">> = {
  pack: (value) =>
    value.type === "digests" ? { from: value.from, places: [] } : { places: places.pack(value.places) },
  unpack: (packed, context) =>
    packed.from === undefined
      ? { type: "chunks", places: places.unpack(packed.places, context) }
      : { type: "digests", from: packed.from },
};

export const chunksRequest: Codec<ChunksRequest, wire.ChunksAsk> = codec(wire.ChunksAskSchema, {
  author: boltId,
  version: named("stand", fleetVersion),
  selection: inline(selection),
});

const joinedDigests: Codec<readonly string[], Uint8Array> = {
  pack: (all) => concat(...all.map(fromHex)),
  unpack: (packed) => {
    if (packed.length % digestBytes !== 0) throw new Malformed("digests of another length");
    const all: string[] = [];
    for (let at = 0; at < packed.length; at += digestBytes) all.push(toHex(packed.subarray(at, at + digestBytes)));
    return all;
  },
};

const digests: Codec<Body<ChunksPart, "digests">, wire.Digests> = codec(wire.DigestsSchema, {
  size: uint32,
  count: uint32,
  digests: joinedDigests,
});

const chunks = list(fleetRows(chunkRowsMax), fleetLimits.chunks);

export const chunksPart: Codec<ChunksPart, wire.ChunksReply> = {
  pack: (value) =>
    create(
      wire.ChunksReplySchema,
      value.type === "chunks" ? { chunks: chunks.pack(value.chunks) } : { digests: digests.pack(value) },
    ),
  unpack: (packed, context) =>
    packed.digests === undefined
      ? { type: "chunks", chunks: chunks.unpack(packed.chunks, context) }
      : { type: "digests", ...digests.unpack(packed.digests, context) },
};

const tableRequest: Codec<TableRequest, wire.TablesAsk_Want> = codec(wire.TablesAsk_WantSchema, {
  author: boltId,
  incarnation: count,
  above: count,
});

export const tables: Codec<Request<"agent-tables">, wire.TablesAsk> = codec(wire.TablesAskSchema, {
  requests: named("wants", list(tableRequest, fleetLimits.requests)),
});

const tableEntries: Codec<TablePart["entries"], Pick<wire.TablesReply_Part, "entries" | "hosts" | "moves">> = {
  pack: (entries) => ({
    entries: encodeEntries(entries),
    hosts: encodeHosts(entries),
    moves: moveMarks.pack(entries.map(({ move }) => move)),
  }),
  unpack: ({ entries, hosts, moves }, context) => {
    const marks = moveMarks.unpack(moves, context);
    const known = withHosts(readOrThrow(decodeEntries(entries)), hosts);
    return known.map((entry, at) => (marks[at] === undefined ? entry : { ...entry, move: marks[at] }));
  },
};

const tablePart: Codec<TablePart, wire.TablesReply_Part> = codec(wire.TablesReply_PartSchema, {
  above: count,
  serial: count,
  version: nullable(count),
  entries: inline(tableEntries),
});

export const tablesReply: Codec<Reply<"agent-tables">, wire.TablesReply> = codec(wire.TablesReplySchema, {
  parts: list(tablePart, fleetLimits.requests),
});
