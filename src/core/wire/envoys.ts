/** Parts of messages about envoys, packed and unpacked with their bounds. */
import { create } from "@bufbuild/protobuf";
import { parseSoftware, softwareKey, type Software } from "../fleet-model/agent.ts";
import type { FleetRow } from "../fleet-model/fleet-row.ts";
import { placementMax, type Placement } from "../fleet-model/placement.ts";
import { placedByAll, type PlacedBy } from "../fleet-model/record.ts";
import { Malformed, readOrThrow } from "../kernel/bytes.ts";
import { envoyIdOf, idBytes, type EnvoyId } from "../kernel/id.ts";
import type { Verified } from "../kernel/verified.ts";
import { hostnameLimit, isHostname, type Hostname } from "../pattern/hostname.ts";
import type { PageAgents } from "../protocol/envoys.ts";
import type * as wire from "./gen/spanner_pb.ts";
import { PlacementSchema, SoftwareSchema } from "./gen/spanner_pb.ts";
import type { Verifier } from "./signatures.ts";
import { unpackBoltId, requiredPart, boundedText } from "./parts.ts";
import type { SignedBytes } from "./rows.ts";

const statementBytes = 8_192;

export function packPlacement({ fence, generation, owner }: Placement): wire.Placement {
  return create(PlacementSchema, { fence: BigInt(fence), generation: BigInt(generation), owner: idBytes(owner) });
}

export function unpackPlacement(packed: wire.Placement | undefined): Placement {
  const { fence, generation, owner } = requiredPart(packed, "a placement");
  return {
    fence: unpackPlacementNumber(fence),
    generation: unpackPlacementNumber(generation),
    owner: unpackBoltId(owner),
  };
}

export function packPlacedBy(by: PlacedBy): number {
  return placedByAll.indexOf(by);
}

export function unpackPlacedBy(packed: number): PlacedBy {
  const by = placedByAll[packed];
  if (by === undefined) throw new Malformed("a reason that this version does not know");
  return by;
}

export function unpackEnvoyId(bytes: Uint8Array): EnvoyId {
  if (bytes.length !== 32) throw new Malformed(`a key of ${bytes.length} bytes`);
  return envoyIdOf(bytes);
}

export function unpackHostname(packed: string): Hostname {
  const read = boundedText(packed, hostnameLimit);
  if (!isHostname(read)) throw new Malformed("not a hostname");
  return read;
}

/** A statement that must be there, checked by its own rule. */
export function requiredStatement<T, Key>(
  packed: wire.Sealed | undefined,
  check: (signed: SignedBytes, verifier: Verifier) => Verified<T, Key> | Malformed,
  verifier: Verifier,
): Verified<T, Key> {
  const signed = requiredPart(packed, "a statement");
  if (signed.payload.length > statementBytes) throw new Malformed(`a statement of ${signed.payload.length} bytes`);
  return readOrThrow(check(signed, verifier));
}

/** A statement that may be left out. */
export function optionalStatement<T, Key>(
  packed: wire.Sealed | undefined,
  check: (signed: SignedBytes, verifier: Verifier) => Verified<T, Key> | Malformed,
  verifier: Verifier,
): Verified<T, Key> | null {
  return packed === undefined ? null : requiredStatement(packed, check, verifier);
}

function unpackPlacementNumber(value: bigint): number {
  if (value >= BigInt(placementMax)) throw new Malformed("a placement out of bounds");
  return Number(value);
}

/**
 * Programs that one page names, so that it fits a message whatever agents call theirs. An agent with another one counts
 * as unknown.
 */
const programsMax = 64;

export function packSoftware({ level, version, authors = "" }: Software): wire.Software {
  return create(SoftwareSchema, version === null ? { level, authors } : { level, version, authors });
}

export function unpackSoftware({ level, version, authors }: wire.Software): Software {
  return parseSoftware(level, version ?? "", authors);
}

type Packed = Pick<wire.EnvoysReply, "software" | "agents">;

export function packAgents(rows: readonly FleetRow[], known: PageAgents | undefined): Packed {
  if (known === undefined) return { software: [], agents: [] };
  const places = new Map<string, number>();
  const programs: wire.Software[] = [];
  const agents = rows.map(({ envoy }) => {
    const agent = known.get(envoy);
    if (agent === undefined) return 0;
    const name = softwareKey(agent);
    const place = places.get(name);
    if (place !== undefined || programs.length === programsMax) return place ?? 0;
    places.set(name, programs.push(packSoftware(agent)));
    return programs.length;
  });
  return { software: programs, agents };
}

/** Undefined when no agent's program is known. Positions without a program are skipped. */
export function unpackAgents(
  { software: programs, agents }: Packed,
  rows: readonly FleetRow[],
): PageAgents | undefined {
  const read = programs.slice(0, programsMax).map(unpackSoftware);
  const known = new Map<EnvoyId, Software>();
  for (const [at, { envoy }] of rows.entries()) {
    const agent = read[(agents[at] ?? 0) - 1];
    if (agent !== undefined) known.set(envoy, agent);
  }
  return known.size === 0 ? undefined : known;
}
