/** The messages by which a bolt asks another about its envoys, their agents and their runs. */
import { create } from "@bufbuild/protobuf";
import { softwareKey } from "../../fleet-model/agent.ts";
import type { FleetRow } from "../../fleet-model/fleet-row.ts";
import type { EnvoyId } from "../../kernel/id.ts";
import { runPageMax } from "../../protocol/durable.ts";
import {
  envoyPageMax,
  takenOutMax,
  type EnvoyDetail,
  type EnvoyFilter,
  type EnvoyPosition,
  type EnvoyQuery,
  type PageAgents,
  type Words,
} from "../../protocol/envoys.ts";
import { heldLimits, oldAgentsLimits, type HeldVersion, type Publication } from "../../protocol/policy.ts";
import { leftBoltsMax, type PeerRun, type RunQuery } from "../../protocol/runs.ts";
import { codec, group, inline, named, type Codec, type Context } from "../codec.ts";
import {
  absentIfEmpty,
  between,
  count,
  flag,
  hex,
  list,
  nullable,
  oneOf,
  optional,
  trueOrAbsent,
  uint32,
  checked,
  anyText,
} from "../fields.ts";
import * as wire from "../gen/spanner_pb.ts";
import { runDownload, boltId, envoyId, facts, hostname, rowId, run } from "./parts.ts";
import { runFailures } from "./failures.ts";
import { fleetVersion } from "./fleets.ts";
import {
  envoyName,
  fleetRow,
  fleetRows,
  idPrefix,
  moveMarks,
  software,
  type Reply,
  type Request,
} from "./peer-parts.ts";
import type { OwnNames } from "../../fleet-model/packed-facts.ts";
import { isFactText, type FactName } from "../../policy/facts.ts";

const status = nullable(oneOf(wire.EnvoyStatus));

const envoyPosition: Codec<EnvoyPosition, wire.EnvoyPlace> = codec(wire.EnvoyPlaceSchema, {
  value: count,
  hostname,
  envoy: envoyId,
});

/** The words of a filter travel as a list. For 0.7.0, which sends a single word in a field of its own, that is read too. */
function words<Word extends string, Packed extends number>(word: Codec<Word, Packed, number>) {
  const several = list(word, 8);
  return {
    pack: (given: Words<Word> | null): Packed[] => several.pack(typeof given === "string" ? [given] : (given ?? [])),
    read: (one: number | undefined, many: readonly number[], context: Context): Words<Word> | null =>
      many.length > 0 ? several.unpack(many, context) : nullable(word).unpack(one, context),
  };
}

const statusWords = words(oneOf(wire.EnvoyStatus));
const driftWords = words(oneOf(wire.Drift));
const reachabilityWords = words(oneOf(wire.Reachability));
const policyWords = words(oneOf(wire.PolicyState));

const plainFilter = group({
  hostname: nullable(envoyName),
  misplaced: nullable(flag),
  policyVersion: nullable(count),
}).codec;

type FilterField = "hostname" | "misplaced" | "policyVersion" | "status" | "drift" | "reachability";
type FilterList = "statuses" | "drifts" | "reachabilities" | "policyStates";

const filter: Codec<EnvoyFilter, Pick<wire.EnvoysAsk, FilterField | FilterList>, wire.EnvoysAsk> = {
  pack: (value) => ({
    ...plainFilter.pack(value),
    statuses: statusWords.pack(value.status),
    drifts: driftWords.pack(value.drift),
    reachabilities: reachabilityWords.pack(value.reachability),
    policyStates: policyWords.pack(value.policyState ?? null),
  }),
  unpack: (packed, context) => ({
    ...plainFilter.unpack(packed, context),
    status: statusWords.read(packed.status, packed.statuses, context),
    drift: driftWords.read(packed.drift, packed.drifts, context),
    reachability: reachabilityWords.read(packed.reachability, packed.reachabilities, context),
    policyState: policyWords.read(undefined, packed.policyStates, context),
  }),
};

export const envoyQuery: Codec<EnvoyQuery, wire.EnvoysAsk> = codec(wire.EnvoysAskSchema, {
  filter: inline(filter),
  policyDigest: optional(hex(32)),
  sort: oneOf(wire.EnvoySort),
  descending: named("falling", flag),
  after: nullable(envoyPosition),
  limit: between(1, envoyPageMax),
  at: nullable(fleetVersion),
});

/**
 * A "program" is one distinct `Software` that agents report. A page of envoys lists at most this many, so that it fits
 * a message whatever versions agents report. An agent with a further program counts as unknown.
 */
const programsMax = 64;

/** Lists each program once, and gives each row the position of its program in that list, from 1. */
function packAgents(rows: readonly FleetRow[], known: PageAgents): Pick<wire.EnvoysReply, "software" | "agents"> {
  const positions = new Map<string, number>();
  const programs: wire.Software[] = [];
  const agents = rows.map(({ envoy }) => {
    const agent = known.get(envoy);
    if (agent === undefined) return 0;
    const name = softwareKey(agent);
    if (!positions.has(name) && programs.length < programsMax) positions.set(name, programs.push(software.pack(agent)));
    return positions.get(name) ?? 0;
  });
  return { software: programs, agents };
}

/** Maps each row's envoy to the value at the row's position, where there is one. Undefined when no row has one. */
function byEnvoy<T>(rows: readonly FleetRow[], valueAt: (at: number) => T | undefined): Map<EnvoyId, T> | undefined {
  const known = new Map<EnvoyId, T>();
  for (const [at, { envoy }] of rows.entries()) {
    const value = valueAt(at);
    if (value !== undefined) known.set(envoy, value);
  }
  return known.size === 0 ? undefined : known;
}

const pageRows = fleetRows(envoyPageMax);
const takenOutRows = absentIfEmpty(fleetRows(takenOutMax), new Uint8Array(0));

/** The maps travel as lists that are parallel to the rows. */
export const envoysReply: Codec<Reply<"envoys">, wire.EnvoysReply> = {
  pack: ({ version, rows, more, agents, seen, moves, takenOut }) =>
    create(wire.EnvoysReplySchema, {
      stand: fleetVersion.pack(version),
      rows: pageRows.pack(rows),
      more,
      ...(agents && packAgents(rows, agents)),
      seenMs: seen === undefined ? [] : rows.map(({ envoy }) => count.pack(seen.get(envoy) ?? 0)),
      moves: moveMarks.pack(rows.map(({ envoy }) => moves?.get(envoy))),
      takenOut: takenOutRows.pack(takenOut),
    }),
  unpack: (packed, context) => {
    const rows = pageRows.unpack(packed.rows, context);
    const programs = packed.software.slice(0, programsMax).map((one) => software.unpack(one, context));
    const moves = moveMarks.unpack(packed.moves, context);
    return {
      version: fleetVersion.unpack(packed.stand, context),
      rows,
      more: packed.more,
      agents: byEnvoy(rows, (at) => programs[(packed.agents[at] ?? 0) - 1]),
      seen: byEnvoy(rows, (at) => count.unpack(packed.seenMs[at] ?? 0n, context) || undefined),
      moves: byEnvoy(rows, (at) => moves[at]),
      takenOut: takenOutRows.unpack(packed.takenOut, context),
    };
  },
};

const moveMark: Codec<EnvoyDetail["move"], wire.MoveMarks | undefined> = {
  pack: (move) => moveMarks.pack([move]),
  unpack: (packed, context) => moveMarks.unpack(packed, context)[0],
};

const envoyDetail: Codec<Omit<EnvoyDetail, "isRoughlySeen">, wire.EnvoyFound> = codec(wire.EnvoyFoundSchema, {
  row: fleetRow,
  token: named("voucher", nullable(idPrefix)),
  seenMs: nullable(count),
  agent: optional(software),
  facts,
  download: runDownload,
  move: moveMark,
});

export const envoyReply: Codec<Reply<"envoy">, wire.EnvoyReply> = codec(wire.EnvoyReplySchema, {
  version: named("stand", fleetVersion),
  found: list(envoyDetail),
});

export const agentsBelow: Codec<Request<"agents-below">, wire.AgentsBelow> = codec(wire.AgentsBelowSchema, {
  level: uint32,
  from: uint32,
});

const hostnames = list(hostname, oldAgentsLimits.page);

/** The agents with a known level travel in two parallel lists, and the others in a third. */
export const oldAgents: Codec<Reply<"old-agents">, wire.OldAgents> = {
  pack: ({ agents, more }) =>
    create(wire.OldAgentsSchema, {
      hostnames: agents.flatMap((agent) => (agent.level === null ? [] : [agent.hostname])),
      levels: agents.flatMap((agent) => agent.level ?? []),
      unheard: agents.flatMap((agent) => (agent.level === null ? [agent.hostname] : [])),
      more,
    }),
  unpack: (packed, context) => {
    const heard = hostnames
      .unpack(packed.hostnames, context)
      .map((name, at) => ({ hostname: name, level: Math.max(1, packed.levels[at] ?? 1) }));
    const unheard = hostnames.unpack(packed.unheard, context).map((name) => ({ hostname: name, level: null }));
    return { agents: [...heard, ...unheard], more: packed.more };
  },
};

const runPosition: Codec<NonNullable<RunQuery["after"]>, wire.RunPlace> = codec(wire.RunPlaceSchema, {
  startedMs: count,
  envoy: envoyId,
  number: count,
});

export const runQuery: Codec<RunQuery, wire.RunsAsk> = codec(wire.RunsAskSchema, {
  envoy: nullable(envoyName),
  number: nullable(count),
  status,
  sinceMs: nullable(count),
  beforeMs: nullable(count),
  after: nullable(runPosition),
  copyOf: optional(boltId),
  newestOnly: trueOrAbsent,
  isForgotten: trueOrAbsent,
  outcomes: flag,
  limit: between(1, runPageMax),
});

function factText(name: FactName): Codec<string, string> {
  return checked(anyText, (value) => isFactText(name, value), "a fact out of bounds");
}

const ownNames: Codec<OwnNames, wire.OwnNames> = codec(wire.OwnNamesSchema, {
  nodename: factText("nodename"),
  address: factText("address"),
});

const peerRun: Codec<PeerRun, wire.ToldRun> = codec(wire.ToldRunSchema, {
  envoy: envoyId,
  hostname: nullable(hostname),
  heldMs: count,
  run: inline(run),
  own: optional(ownNames),
});

export const runsReply: Codec<Reply<"runs">, wire.RunsReply> = codec(wire.RunsReplySchema, {
  runs: list(peerRun, runPageMax),
  more: flag,
  copyUpToMs: optional(count),
  left: absentIfEmpty(list(boltId, leftBoltsMax), []),
  failures: optional(runFailures),
});

const publication: Codec<Publication, wire.HeldVersions_Publication> = codec(wire.HeldVersions_PublicationSchema, {
  row: rowId,
  author: hex(heldLimits.prefixBytes),
  awareBelow: count,
});

const heldVersion: Codec<HeldVersion, wire.HeldVersions_Version> = codec(wire.HeldVersions_VersionSchema, {
  version: count,
  published: nullable(publication),
});

export const heldVersions: Codec<{ readonly versions: readonly HeldVersion[] }, wire.HeldVersions> = codec(
  wire.HeldVersionsSchema,
  { versions: list(heldVersion, heldLimits.told) },
);
