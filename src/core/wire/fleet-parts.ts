/** Messages about the rows of fleets, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { concat, Malformed, readOrThrow } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { idBytes } from "../kernel/id.ts";
import type { FleetVersion } from "../fleet-model/fleet-history.ts";
import { decodePatches, encodePatches } from "../fleet-model/fleet-patch.ts";
import { decodeRows, encodeRows, reachabilities, type FleetKey, type FleetRow } from "../fleet-model/fleet-row.ts";
import { chunkRowsMax } from "../fleet-model/fleet-tree.ts";
import { drifts, statuses } from "../fleet-model/run-codec.ts";
import {
  envoyPageMax,
  envoySorts,
  takenOutMax,
  type EnvoyDetail,
  type EnvoyPosition,
  type EnvoyQuery,
} from "../protocol/envoys.ts";
import {
  fleetLimits,
  type ChunksPart,
  type ChunksRequest,
  type FleetPart,
  type FleetRequest,
} from "../protocol/fleet.ts";
import type { PeerReply } from "../protocol/peer.ts";
import { unpackAgents, unpackEnvoyId, unpackHostname, packAgents, packSoftware, unpackSoftware } from "./envoys.ts";
import * as wire from "./gen/spanner_pb.ts";
import type { Verifier } from "./signatures.ts";
import { unpackBeacon, unpackBoltId, listOf, requiredPart, oneOf, packBeacon, boundedText } from "./parts.ts";

const patternBytes = 253;
const enrollmentTokenBytes = 64;
/** Rows in a message of 64 KiB. */
const rowsMax = 1_024;
const digestBytes = 16;
const parts: readonly FleetPart["type"][] = ["changes", "outdated", "none"];

function packVersion({ incarnation, version }: FleetVersion): wire.Stand {
  return create(wire.StandSchema, { incarnation: BigInt(incarnation), version: BigInt(version) });
}

function unpackVersion(packed: wire.Stand | undefined): FleetVersion {
  const { incarnation, version } = requiredPart(packed, "a version");
  return { incarnation: unpackCount(incarnation), version: unpackCount(version) };
}

/** A whole number that a number can be. */
export function unpackCount(value: bigint): number {
  if (value > BigInt(Number.MAX_SAFE_INTEGER)) throw new Malformed("a number out of bounds");
  return Number(value);
}

function packKey({ hostname: name, envoy }: FleetKey): wire.FleetKey {
  return create(wire.FleetKeySchema, { hostname: name, envoy: idBytes(envoy) });
}

function unpackKey({ hostname: name, envoy }: wire.FleetKey): FleetKey {
  return { hostname: unpackHostname(name), envoy: unpackEnvoyId(envoy) };
}

function unpackFleetRows(bytes: Uint8Array, most: number): FleetRow[] {
  return readOrThrow(decodeRows(bytes, most));
}

export function packEnvoysRequest(query: EnvoyQuery): wire.EnvoysAsk {
  const { filter, sort, descending: falling, after, limit, at } = query;
  const { status, drift, reachability, misplaced, policyVersion } = filter;
  return create(wire.EnvoysAskSchema, {
    ...(filter.hostname === null ? {} : { hostname: filter.hostname }),
    ...(status === null ? {} : { status: statuses.indexOf(status) }),
    ...(drift === null ? {} : { drift: drifts.indexOf(drift) }),
    ...(reachability === null ? {} : { reachability: reachabilities.indexOf(reachability) }),
    ...(misplaced === null ? {} : { misplaced }),
    ...(policyVersion === null ? {} : { policyVersion: BigInt(policyVersion) }),
    sort: envoySorts.indexOf(sort),
    falling,
    limit,
    ...(after === null ? {} : { after: packPlace(after) }),
    ...(at === null ? {} : { at: packVersion(at) }),
  });
}

function packPlace({ value, hostname: name, envoy }: EnvoyPosition): wire.EnvoyPlace {
  return create(wire.EnvoyPlaceSchema, { value: BigInt(value), hostname: name, envoy: idBytes(envoy) });
}

export function unpackEnvoysRequest(packed: wire.EnvoysAsk): EnvoyQuery {
  const { status, drift, reachability, misplaced, policyVersion, sort, falling, after, limit, at } = packed;
  if (limit < 1 || limit > envoyPageMax) throw new Malformed("a page of that length");
  return {
    filter: {
      hostname: packed.hostname === undefined ? null : boundedText(packed.hostname, patternBytes),
      status: status === undefined ? null : oneOf(statuses, status),
      drift: drift === undefined ? null : oneOf(drifts, drift),
      reachability: reachability === undefined ? null : oneOf(reachabilities, reachability),
      misplaced: misplaced ?? null,
      policyVersion: policyVersion === undefined ? null : unpackCount(policyVersion),
    },
    sort: oneOf(envoySorts, sort),
    descending: falling,
    after:
      after === undefined
        ? null
        : {
            value: unpackCount(after.value),
            hostname: unpackHostname(after.hostname),
            envoy: unpackEnvoyId(after.envoy),
          },
    limit,
    at: at === undefined ? null : unpackVersion(at),
  };
}

type EnvoysReply = Omit<Extract<PeerReply, { type: "envoys" }>, "type">;

export function packEnvoysReply({ version: at, rows, more, agents, seen, takenOut }: EnvoysReply): wire.EnvoysReply {
  const page = { stand: packVersion(at), rows: encodeRows(rows), more, ...packAgents(rows, agents) };
  const seenMs = seen === undefined ? [] : rows.map(({ envoy }) => BigInt(seen.get(envoy) ?? 0));
  return create(wire.EnvoysReplySchema, { ...page, seenMs, ...(takenOut && { takenOut: encodeRows(takenOut) }) });
}

export function unpackEnvoysReply(packed: wire.EnvoysReply): EnvoysReply {
  const rows = unpackFleetRows(packed.rows, envoyPageMax);
  const seen = rows.flatMap(({ envoy }, at) => {
    const seenMs = unpackCount(packed.seenMs[at] ?? 0n);
    return seenMs === 0 ? [] : [[envoy, seenMs] as const];
  });
  return {
    version: unpackVersion(packed.stand),
    rows,
    more: packed.more,
    agents: unpackAgents(packed, rows),
    seen: seen.length === 0 ? undefined : new Map(seen),
    takenOut: packed.takenOut.length === 0 ? undefined : unpackFleetRows(packed.takenOut, takenOutMax),
  };
}

export function packEnvoyDetails(at: FleetVersion, found: readonly EnvoyDetail[]): wire.EnvoyReply {
  return create(wire.EnvoyReplySchema, {
    stand: packVersion(at),
    found: found.map(({ row, token, seenMs, agent }) => ({
      row: encodeRows([row]),
      ...(token === null ? {} : { voucher: token }),
      ...(seenMs === null ? {} : { seenMs: BigInt(seenMs) }),
      ...(agent === undefined ? {} : { agent: packSoftware(agent) }),
    })),
  });
}

export function unpackEnvoyDetails(packed: wire.EnvoyReply): { version: FleetVersion; found: EnvoyDetail[] } {
  const found = listOf(packed.found, ({ row, voucher, seenMs, agent }) => {
    const seen = seenMs === undefined ? null : unpackCount(seenMs);
    const id = voucher === undefined ? null : boundedText(voucher, enrollmentTokenBytes);
    const known = agent === undefined ? {} : { agent: unpackSoftware(agent) };
    return { row: requiredPart(unpackFleetRows(row, 1)[0], "a row"), token: id, seenMs: seen, ...known };
  });
  return { version: unpackVersion(packed.stand), found };
}

export function packFleetRequest(wants: readonly FleetRequest[]): wire.FleetAsk {
  return create(wire.FleetAskSchema, {
    wants: wants.map(({ author, held, requested: wanted, after }) => ({
      author: idBytes(author),
      ...(held === null ? {} : { held: packVersion(held) }),
      wanted: packVersion(wanted),
      ...(after === null ? {} : { after: packKey(after) }),
    })),
  });
}

export function unpackFleetRequest({ wants }: wire.FleetAsk): FleetRequest[] {
  const unpackWant = ({ author, held, wanted, after }: wire.FleetWant): FleetRequest => ({
    author: unpackBoltId(author),
    held: held === undefined ? null : unpackVersion(held),
    requested: unpackVersion(wanted),
    after: after === undefined ? null : unpackKey(after),
  });
  return listOf(wants, unpackWant, fleetLimits.requests);
}

export function packFleetReply(fleets: readonly FleetPart[]): wire.FleetReply {
  return create(wire.FleetReplySchema, { parts: fleets.map(packPart) });
}

function packPart(part: FleetPart): wire.FleetPart {
  const head = { part: parts.indexOf(part.type) };
  if (part.type === "none") return create(wire.FleetPartSchema, head);
  const proof = part.proof === null ? {} : { proof: packBeacon(part.proof) };
  const known = { ...head, ...proof };
  if (part.type === "outdated") return create(wire.FleetPartSchema, known);
  const next = part.next === null ? {} : { next: packKey(part.next) };
  const rows = { rows: encodeRows(part.rows), patches: encodePatches(part.patches) };
  const changes = { ...rows, removed: part.removed.map(packKey), ...next };
  return create(wire.FleetPartSchema, { ...known, ...changes });
}

export function unpackFleetReply(packed: wire.FleetReply, verifier: Verifier): FleetPart[] {
  const unpackPart = (part: wire.FleetPart): FleetPart => {
    const is = oneOf(parts, part.part);
    if (is === "none") return { type: is };
    const proof = part.proof === undefined ? null : unpackBeacon(part.proof, verifier);
    if (is === "outdated") return { type: is, proof };
    const next = part.next === undefined ? null : unpackKey(part.next);
    const patches = readOrThrow(decodePatches(part.patches));
    return {
      type: is,
      proof,
      rows: unpackFleetRows(part.rows, rowsMax),
      patches,
      removed: listOf(part.removed, unpackKey),
      next,
    };
  };
  return listOf(packed.parts, unpackPart, fleetLimits.requests);
}

export function packChunksRequest({ author, version: at, selection: what }: ChunksRequest): wire.ChunksAsk {
  const chosen = what.type === "digests" ? { from: what.from } : { places: [...what.places] };
  return create(wire.ChunksAskSchema, { author: idBytes(author), stand: packVersion(at), ...chosen });
}

export function unpackChunksRequest({ author, stand: at, from, places }: wire.ChunksAsk): ChunksRequest {
  const selection: ChunksRequest["selection"] =
    from === undefined
      ? { type: "chunks", places: listOf(places, (place) => place, fleetLimits.chunks) }
      : { type: "digests", from };
  return { author: unpackBoltId(author), version: unpackVersion(at), selection };
}

export function packChunksReply(part: ChunksPart): wire.ChunksReply {
  if (part.type === "chunks") return create(wire.ChunksReplySchema, { chunks: part.chunks.map(encodeRows) });
  const { size, count: all, digests } = part;
  return create(wire.ChunksReplySchema, {
    digests: create(wire.DigestsSchema, { size, count: all, digests: concat(...digests.map(fromHex)) }),
  });
}

export function unpackChunksReply({ digests, chunks }: wire.ChunksReply): ChunksPart {
  if (digests === undefined) {
    return {
      type: "chunks",
      chunks: listOf(chunks, (bytes) => unpackFleetRows(bytes, chunkRowsMax), fleetLimits.chunks),
    };
  }
  const { size, count: all, digests: bytes } = digests;
  if (bytes.length % digestBytes !== 0) throw new Malformed("digests of another length");
  const list: string[] = [];
  for (let at = 0; at < bytes.length; at += digestBytes) list.push(toHex(bytes.subarray(at, at + digestBytes)));
  return { type: "digests", size, count: all, digests: list };
}
