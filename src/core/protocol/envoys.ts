/**
 * Requests that list, count or show the envoys of the whole spanner, and the answers. The bolt that is asked either
 * calls every other bolt (a fan-out), or uses its replicas of their lists of envoys; a "row" is one envoy's entry in
 * such a list. An answer names its source for each bolt, so that an incomplete one is recognized (QU-1).
 */
import type { FleetVersion } from "../fleet-model/fleet-history.ts";
import type { FleetKey, FleetRow, Reachability } from "../fleet-model/fleet-row.ts";
import type { CommonFact, FactValues, PackedFacts, OwnNames } from "../fleet-model/packed-facts.ts";
import type { PolicyState, PolicyStateCounts } from "../fleet-model/policy-state.ts";
import type { Drift, EnvoyStatus, RunDownload } from "../fleet-model/run.ts";
import type { PlacedBy } from "../fleet-model/record.ts";
import type { Software } from "../fleet-model/agent.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { Duplicate } from "./duplicates.ts";
import type { MoveMark } from "../fleet-model/agent-table.ts";
import type { MovingReport } from "./moving.ts";
import type { Unserved } from "./unserved.ts";
import type { PauseReport } from "./pauses.ts";

/** One word, or several of which any may match. */
export type Words<Word extends string> = Word | readonly Word[];

/** Whether a word is among those of a filter. */
export function isAmong<Word extends string>(word: Word, words: Words<Word> | null): boolean {
  return words === null || (typeof words === "string" ? words === word : words.includes(word));
}

/** A filter of envoys; null matches any value. */
export interface EnvoyFilter {
  /** A hostname or a pattern. */
  readonly hostname: string | null;
  readonly status: Words<EnvoyStatus> | null;
  readonly drift: Words<Drift> | null;
  readonly reachability: Words<Reachability> | null;
  readonly policyState: Words<PolicyState> | null;
  /** Whether the envoy is served by a different bolt than pins and patterns assign it to. */
  readonly misplaced: boolean | null;
  readonly policyVersion: number | null;
  /** Conditions on facts (fleet-model/fact-filter.ts). They are judged by the copies held here, and never travel. */
  readonly facts?: string;
}

export const allEnvoys: EnvoyFilter = {
  hostname: null,
  status: null,
  drift: null,
  reachability: null,
  policyState: null,
  misplaced: null,
  policyVersion: null,
};

/** The sort keys of envoys; equal ones are ordered by hostname, then by key. */
export const envoySorts = ["hostname", "status", "drift", "reachability", "policy", "last-run"] as const;
export type EnvoySort = (typeof envoySorts)[number];

/** A position in sorted envoys, where a page ends. */
export interface EnvoyPosition extends FleetKey {
  readonly value: number;
}

/** A query of one bolt for a page of envoys. */
export interface EnvoyQuery {
  readonly filter: EnvoyFilter;
  readonly sort: EnvoySort;
  readonly descending: boolean;
  readonly after: EnvoyPosition | null;
  readonly limit: number;
  /** The version of its fleet; null: the current one. */
  readonly at: FleetVersion | null;
  /** The digest of the caller's policy. A bolt that serves another leaves the filter on policy states to the caller. */
  readonly policyDigest?: string | undefined;
}

export const envoyPageMax = 500;

/** Asks for the first page of all envoys by hostname. */
export function firstPageRequest(source: ReadSource): Extract<EnvoysRequest, { type: "envoys" }> {
  return {
    type: "envoys",
    bolt: null,
    filter: allEnvoys,
    sort: "hostname",
    descending: false,
    cursor: null,
    offset: null,
    limit: envoyPageMax,
    at: null,
    readPreference: { source, maxAgeMs: null, fresh: false },
  };
}

/** Where a bolt's envoys in an answer come from: the bolt itself (`live`), the local replica (`cache`), or nowhere. */
export type SourceKind = "live" | "cache" | "missing";

/** The source of the envoys of one bolt in an answer. */
export interface EnvoySource {
  readonly bolt: BoltId;
  readonly name: string;
  readonly source: SourceKind;
  /** Age of the rows; null without any. */
  readonly ageMs: number | null;
  readonly version: FleetVersion | null;
  /** The reason why it is not live although the bolt was called; null otherwise. */
  readonly why: string | null;
  /** Set for a former member, and with `isVacant`. Nobody has newer rows, so this part makes no answer incomplete. */
  readonly isFinal?: boolean;
  readonly isVacant?: true;
  /** Set in an answer about facts while those of a copy have not caught up with its rows, so `ageMs` is not their age. */
  readonly hasOlderFacts?: boolean;
}

/** An envoy in an answer. */
export interface EnvoyReport {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  readonly bolt: BoltId;
  readonly boltName: string;
  readonly status: EnvoyStatus;
  readonly drift: Drift;
  readonly reachability: Reachability;
  /** By the policy of the bolt that answers. */
  readonly policyState: PolicyState;
  readonly misplaced: boolean;
  readonly placedBy: PlacedBy;
  readonly fence: number;
  readonly generation: number;
  readonly policyVersion: number;
  readonly fingerprint: string;
  readonly lastRun: number;
  readonly lastRunMs: number;
  /** The last check-in of an envoy that is offline; null if that is not known. Not in answers at a vector. */
  readonly offlineSinceMs?: number | null;
  /** Set when two machines use its key, except in answers at a vector (at the fleet versions of an earlier answer). */
  readonly duplicate?: Duplicate;
  /** Set while the envoy is being handed over to `bolt`. */
  readonly moving?: MovingReport;
  /** Set when `bolt` is gone or silent, except in answers at a vector. The other fields are then its last state. */
  readonly unserved?: Unserved;
  /** Its first holds and freezes; left out without any, and in answers at a vector. */
  readonly pauses?: readonly PauseReport[];
  /** As its agent last told them; left out if none are known, and in answers at a vector. */
  readonly facts?: FactValues;
  /** In a page without facts: of an ephemeral machine, and of any that a filter has found by them. */
  readonly own?: OwnNames;
}

/**
 * The software of the agents in a page, where known. It is not in the rows, and only its current value is kept, so
 * answers at a vector do not have it.
 */
export type PageAgents = ReadonlyMap<EnvoyId, Software>;

export const takenOutMax = 32;

/** A page of one bolt's fleet. */
export interface EnvoyPage {
  readonly rows: readonly FleetRow[];
  /** Whether others follow the last of these. */
  readonly more: boolean;
  /** Absent when no agent is known. */
  readonly agents?: PageAgents | undefined;
  /** The wall time of each envoy's last check-in. */
  readonly seen?: ReadonlyMap<EnvoyId, number> | undefined;
  readonly moves?: ReadonlyMap<EnvoyId, MoveMark> | undefined;
  /** The rows of envoys that were taken out of the fleet and lie in the range that this page has scanned. */
  readonly takenOut?: readonly FleetRow[] | undefined;
}

/** The software of an agent in an answer to an operator. */
export interface AgentReport extends Software {
  /** Set when the agent cannot read its policy, and so keeps the previous one. */
  readonly isTooOld?: boolean;
}

/** An envoy with the details that are not in its row. */
export interface EnvoyDetail {
  readonly row: FleetRow;
  /** Id of the token it enrolled with; null when it came another way, or if its bolt was not asked. */
  readonly token: string | null;
  /** The last check-in by the bolt's wall clock; null: not known. */
  readonly seenMs: number | null;
  /** The last check-in was at `seenMs` or later. Only a copy says so. */
  readonly isRoughlySeen?: true;
  /** The software of its agent; absent while unknown. */
  readonly agent?: Software | undefined;
  readonly facts?: PackedFacts | undefined;
  readonly move?: MoveMark | undefined;
  /** What its run waited for at `seenMs`. Only its own bolt knows. */
  readonly download?: RunDownload | undefined;
}

/** The source of answers: replicas held here, or a fan-out to all bolts. */
export type ReadSource = "local" | "fanout";

/** Requirements for the sources of an answer. */
export interface ReadPreference {
  /** Null: as server.yaml says. */
  readonly source: ReadSource | null;
  /** Maximum age of a replica, ms; null: any. */
  readonly maxAgeMs: number | null;
  /** Whether a replica must not be older than `stale_after`. */
  readonly fresh: boolean;
}

/** The sources of an answer about all envoys. */
export interface AnswerSources {
  /** Whether no source is missing or older than requested. */
  readonly complete: boolean;
  /** The fleet versions of the answer; a request at this vector has the same envoys. */
  readonly vector: string;
  readonly bolts: readonly EnvoySource[];
}

/**
 * Numbers of envoys. The counts by status ignore the filter on status, and likewise for the other breakdowns, so that
 * they show what another choice would give.
 */
export interface EnvoyCounts {
  /** With all filters. */
  readonly total: number;
  readonly status: Readonly<Record<EnvoyStatus, number>>;
  readonly drift: Readonly<Record<Drift, number>>;
  readonly reachability: Readonly<Record<Reachability, number>>;
  readonly policyState: PolicyStateCounts;
}

export const factGroupsMax = 200;

/** The envoys that fit all filters, by their values of some facts. */
export interface FactCounts {
  readonly facts: readonly CommonFact[];
  /** The largest `factGroupsMax`, in the order of their values. These are texts, one for each of the facts. */
  readonly groups: readonly { readonly values: readonly string[]; readonly count: number }[];
  /** The number of envoys in all further groups. */
  readonly others: number;
}

export type EnvoysRequest =
  /** A page of all envoys, or of one bolt's. `at`: the vector of an earlier answer. */
  | {
      readonly type: "envoys";
      readonly bolt: string | null;
      /** True: only the envoys of bolts that are gone; false: only those of the others. */
      readonly unserved?: boolean;
      readonly filter: EnvoyFilter;
      readonly sort: EnvoySort;
      readonly descending: boolean;
      readonly cursor: string | null;
      /** The index in the list at which the page begins, from 0. It is looked up in local replicas, without calls. */
      readonly offset: number | null;
      readonly limit: number;
      readonly at: string | null;
      readonly readPreference: ReadPreference;
      /** The rows need no facts, which are half of their size. */
      readonly omitsFacts?: true;
      /** Leaves out the offline ephemeral machines whose address an online machine has, so a page may be short. */
      readonly omitsDisplaced?: true;
    }
  /** Counts the envoys of all bolts, or of one, from local replicas; no bolt is called. */
  | {
      readonly type: "envoy-counts";
      readonly bolt: string | null;
      readonly unserved?: boolean;
      readonly filter: EnvoyFilter;
      readonly at: string | null;
      /** Also counts by the values of these facts. */
      readonly by?: readonly CommonFact[];
    }
  /** An envoy, by hostname, key or the beginning of a key. */
  | { readonly type: "envoy-show"; readonly envoy: string; readonly readPreference: ReadPreference };

export type EnvoysAnswer =
  | ({
      readonly type: "envoys";
      readonly envoys: readonly EnvoyReport[];
      /** Absent when no agent is known. */
      readonly agents?: ReadonlyMap<EnvoyId, AgentReport> | undefined;
      /** By key; absent when none is known. */
      readonly lastSeen?: Readonly<Record<string, number>>;
      /** The envoys that were last seen at the time in `lastSeen` or later; absent without any. */
      readonly roughlySeen?: readonly EnvoyId[];
      /** The cursor of the next page; null after the last. */
      readonly next: string | null;
    } & AnswerSources)
  | ({ readonly type: "envoy-counts"; readonly by?: FactCounts } & EnvoyCounts & AnswerSources)
  | ({
      readonly type: "envoy";
      readonly envoy: EnvoyReport;
      readonly agent?: AgentReport | undefined;
    } & Omit<EnvoyDetail, "row" | "agent" | "facts" | "move"> &
      AnswerSources);
