/** Invites, routes, runs and other parts of answers, written out by hand for the reasons in answer-json.ts. */
import type { SourceJson } from "../../adapters/terminal/envoy-listing.ts";
import type { EnvoySource } from "../../core/protocol/envoys.ts";
import type { PreviewJson, SignaturesJson } from "./stacks-json.ts";

export type InviteJson = {
  readonly id: string;
  readonly minter: string;
  readonly minterName: string;
  readonly mode: "bearer" | "key-bound";
  readonly state: "open" | "spent" | "revoked" | "expired" | "void";
  readonly mintedMs: number;
  readonly expiresMs: number;
  readonly boundTo: BoundJson;
  readonly admitted: string | null;
};

type BoundJson = { readonly key: string; readonly name: string; readonly patterns: readonly string[] } | null;

/** What an invite says, without its secret. */
export type BundleJson = {
  readonly genesis: string;
  readonly spannerId: string;
  readonly mint: string;
  readonly minter: string;
  readonly tokenKey: string;
  readonly expiresMs: number;
  /** SHA-256 of the public key of the minter's API certificate, hex. */
  readonly pin: string;
  /** The minter's https URLs. */
  readonly addresses: readonly string[];
};

/** Where a hostname is pinned to. */
export type PinnedJson = {
  readonly bolt: string;
  readonly name: string;
  readonly state: "active" | "draining" | "leaving" | "fenced" | "out";
};

/** Why a hostname goes where it goes. */
export type RouteJson = {
  readonly hostname: string;
  readonly owner: string | null;
  readonly ownerName: string | null;
  readonly pattern: string | null;
  /** Where operators pinned it; patterns decide all the same while that bolt is not active. */
  readonly pin: PinnedJson | null;
  readonly because: string;
  readonly others: readonly {
    readonly bolt: string;
    readonly name: string;
    readonly pattern: string;
    readonly why: string;
  }[];
  readonly nearest: readonly { readonly bolt: string; readonly name: string; readonly pattern: string }[];
  readonly wouldChange: readonly string[];
};

export type PlacementJson = {
  /** Raised by one when a bolt adopts the envoy of a dead one. */
  readonly fence: number;
  /** Raised by one with each hand-over; 0 after an adoption. */
  readonly generation: number;
  readonly owner: string;
};

/** Where an envoy is. */
export type WhereJson = {
  /** Null: nobody who answered knows it. */
  readonly found: {
    readonly envoy: string;
    readonly hostname: string;
    /** The bolt it belongs to, by the highest placement on record. */
    readonly bolt: string;
    readonly name: string;
    readonly placement: PlacementJson;
    /** `promised`: its agent has not been there yet. */
    readonly is: "served" | "promised" | "removed" | "unknown to its owner";
    readonly placedBy: "route" | "operator" | "drain";
    /** Where routing would have it; null when it is there. */
    readonly misplaced: { readonly to: string; readonly by: "pin" | "pattern"; readonly name: string } | null;
  } | null;
  /** Bolts that did not answer. */
  readonly missing: readonly string[];
};

/** How far a drain or a rebalance is. */
export type MovesJson = {
  readonly bolt: string;
  readonly state: "active" | "draining" | "paused" | "drained" | "rebalancing";
  /** Envoys that are to go and are still served here: all in a drain, the misplaced ones in a rebalance. */
  readonly left: number;
  /** Handed over, and not yet seen at their target. */
  readonly underway: number;
  /** The number of envoys that a drain began with, where that is known. */
  readonly began?: number;
  /** Where those that are left would go, by target and reason. */
  readonly plan: readonly {
    readonly to: string;
    readonly reason: "ordered" | "pattern" | "spread" | "pin";
    readonly envoys: number;
  }[];
  /** Those that could not be handed over, with the code of the refusal, then those `notArrived`; at most 100. */
  readonly stragglers: readonly { readonly envoy: string; readonly hostname: string; readonly why: string }[];
};

/** `to`: the version that a rollback goes back to. `push`: whether the machines that it changes are pushed. */
export type RollbackJson = { readonly to: number; readonly push: boolean };

/** One version of the policy that was published. */
export type VersionJson = {
  /** Null on a server that shares its fleet with nobody. */
  readonly row: string | null;
  readonly author: string | null;
  readonly authorName: string | null;
  readonly version: number;
  readonly tree: string;
  readonly comment: string;
  readonly wallMs: number;
  readonly rollback?: RollbackJson;
  /** Of those that this bolt accepts and may serve it is the last. */
  readonly isLive: boolean;
  /** Whether its bytes and files are here: then one can go back to it. */
  readonly isHeld: boolean;
  /** Why no bolt may serve it, as its bytes are; null when it may be served, or its bytes were not read here. */
  readonly refusedFor: string | null;
  /** Of the live version, when files of it are not here. `why`: of the first; null while it is being fetched. */
  readonly lacks?: { readonly files: number; readonly first: string; readonly why: string | null };
  /** Of a version that is held, where there are or were authors. */
  readonly signatures?: SignaturesJson;
};

/** What one version of the policy has and another has not, or has otherwise. */
export type ChangeJson = {
  readonly what: "added" | "removed" | "changed";
  readonly of: "line" | "crate" | "resource" | "file" | "rendering";
  /** A pattern, the name of a crate, `crate: resource`, or a path below stacks/. */
  readonly name: string;
};

export type LicenseJson = {
  readonly mode: "local" | "aggregate";
  /** null: the built-in free tier. */
  readonly id: string | null;
  readonly nodes: number;
  /** null: never. */
  readonly expiresMs: number | null;
  /** Beside those that are expected. */
  readonly counted: number;
  /** Envoys that enrolled here and have not checked in; each holds a seat. */
  readonly expected: number;
  readonly bolts: readonly {
    readonly bolt: string;
    readonly name: string;
    /** As it counts itself, and how old that is; null when it was never heard. */
    readonly envoys: number;
    readonly ageMs: number | null;
    /** Its own signed limit: it weighs no more than that. */
    readonly limit: number;
    readonly weighed: number;
    /** One sentence. */
    readonly why: string;
  }[];
  readonly stage: "within" | "warning" | "grace" | "blocked";
  /** One sentence. */
  readonly why: string;
  /** When the next stage takes new envoys away, or did; null without a countdown. */
  readonly blockedAtMs: number | null;
  /** The time that it was judged by, and what the clock of this bolt shows. */
  readonly nowMs: number;
  readonly clockMs: number;
};

/** A token that agents enroll with, without its text. */
export type VoucherJson = {
  /** SHA-256 of its bytes, 64 hex digits. */
  readonly id: string;
  readonly issuer: string;
  readonly issuerName: string;
  readonly pattern: string;
  readonly count: number;
  readonly expiresMs: number;
};

/** What an answer about all envoys rests on. */
export type SourcesJson = {
  /** Nothing is missing, and nothing is older than was asked for. */
  readonly complete: boolean;
  /** The versions of the fleets it was made of; asked for again, they give the same envoys. */
  readonly vector: string;
  readonly bolts: readonly SourceJson[];
};

export type RunJson = {
  readonly envoy: string;
  readonly hostname: string | null;
  /** The bolt that keeps it. */
  readonly bolt: string;
  readonly boltName: string;
  readonly number: number;
  readonly status: "no-data" | "converged" | "degraded" | "failed";
  readonly trigger: "interval" | "policy" | "push" | "operator";
  readonly startedMs: number;
  readonly tookMs: number;
  readonly heldMs: number;
  readonly policyVersion: number;
  /** A later version, which the agent was too old to read. */
  readonly refusedPolicy?: number;
  readonly fingerprint: string;
  readonly counts: {
    readonly ok: number;
    readonly changed: number;
    readonly failed: number;
    readonly skipped: number;
  };
  readonly error: string | null;
  readonly outcomes: readonly {
    readonly id: string;
    readonly result: "changed" | "failed" | "skipped";
    /** What was changed, or why it failed or was skipped; text of the machine, shown escaped. */
    readonly detail: string;
  }[];
};

type ClaimedJson = {
  readonly name: string;
  readonly patterns: readonly string[];
  readonly addresses: { readonly grpc: readonly string[]; readonly api: readonly string[] };
};

/** A signed row: what it says, and the bytes that say so. */
export type RowJson = {
  readonly message: {
    readonly id: string;
    readonly genesis: string | null;
    readonly origin: string;
    readonly incarnation: number;
    readonly seq: number;
    readonly prev: string | null;
    readonly seen: string | null;
    readonly rank: number;
    readonly wallMs: number;
    readonly body:
      | ({ readonly kind: "genesis"; readonly spannerId: string; readonly recoveryKey: string } & ClaimedJson)
      | { readonly kind: "mint"; readonly tokenKey: string; readonly expiresMs: number; readonly bound: BoundJson }
      | { readonly kind: "revoke"; readonly mint: string }
      | ({
          readonly kind: "admit";
          readonly mint: string;
          readonly tokenKey: string;
          readonly key: string;
          readonly keyProof: string;
          readonly tokenProof: string;
        } & ClaimedJson)
      | { readonly kind: "claim"; readonly patterns: readonly string[] }
      | { readonly kind: "leave"; readonly successor: { readonly key: string; readonly consent: string } | null }
      | { readonly kind: "remove"; readonly target: string; readonly cut: readonly string[] }
      | {
          readonly kind: "recovery";
          readonly former: string;
          readonly key: string;
          readonly cut: readonly string[];
          readonly consent: string | null;
        }
      | { readonly kind: "takeover"; readonly target: string }
      | { readonly kind: "return"; readonly takeovers: readonly string[] }
      | { readonly kind: "policy"; readonly version: number; readonly tree: string; readonly comment: string }
      | ({ readonly kind: "rollback"; readonly tree: string } & RollbackJson)
      | { readonly kind: "pin"; readonly hostname: string; readonly bolt: string | null }
      | { readonly kind: "standby"; readonly standby: string | null; readonly primaries: readonly string[] }
      | { readonly kind: "inert"; readonly code: number; readonly why: string };
  };
  readonly signer: string;
  readonly bytes: string;
  readonly signature: string;
};

/** `total`: with all filters. An axis leaves out its own: what another choice in it would give. */
export type EnvoyCountsJson = {
  readonly total: number;
  readonly status: {
    readonly "no-data": number;
    readonly converged: number;
    readonly degraded: number;
    readonly failed: number;
  };
  readonly drift: { readonly none: number; readonly changed: number; readonly diverged: number };
  readonly reachability: { readonly online: number; readonly offline: number };
};

/** A browser that is signed in; `id` opens nothing. */
/** The resources that failed in the newest run of some envoys, those of most envoys first. */
export type RunFailuresJson = {
  readonly failures: readonly {
    /** Null: nothing could be applied. */
    readonly resource: string | null;
    readonly envoys: number;
    /** The newest of these runs. */
    readonly example: { readonly envoy: string; readonly hostname: string; readonly number: number };
    /** Why it failed there; text of the machine, shown escaped. */
    readonly detail: string;
    /** When the oldest of these runs began, by its machine's clock. */
    readonly sinceMs: number;
  }[];
  /** How many envoys failed or are degraded, by what the asked bolt holds. */
  readonly failing: number;
  /** Not all of them are counted above, or not all resources are listed. */
  readonly more: boolean;
};

/** `count` different resources on `machines` machines; the 200 that most machines have are listed. */
interface LeavingGroupJson {
  readonly count: number;
  readonly machines: number;
  /** `removeWith`: the line of a crate that takes it away. */
  readonly resources: readonly { readonly resource: string; readonly machines: number; readonly removeWith: string }[];
}

/** What a publish changes, or would. */
export interface PublishedChangesJson {
  /** Only of a dry run that names a machine. */
  readonly on?: MachineDryRunJson;
  /** Of a dry run. */
  readonly preview?: PreviewJson;
  readonly rollback?: RollbackJson;
  readonly changes: readonly ChangeJson[];
  readonly more: number;
  /** Versions whose files give way to those of this one, so that one cannot go back to them. */
  readonly displaced?: readonly number[];
  /**
   * What leaves the policy of machines, unless nothing does: what stays on them, and the cron jobs that go after an
   * hour. `uncounted`: bolts whose machines are not known here.
   */
  readonly leaving?: {
    readonly stays: LeavingGroupJson;
    readonly jobs: LeavingGroupJson;
    readonly uncounted: readonly string[];
  };
  /**
   * Who is too old to read the policy, and keeps the one before; `unknown`: bolts that did not answer. Only of a policy
   * that uses something new.
   */
  readonly behind?: {
    readonly bolts: readonly string[];
    readonly machines: readonly string[];
    /** Not heard since the start of their bolt, so perhaps too old; left out without any. */
    readonly unheard?: readonly string[];
    readonly more: boolean;
    readonly unknown: readonly string[];
  };
}

/** What the agent of a machine finds that a policy would do there. */
export interface MachineDryRunJson {
  readonly envoy: string;
  readonly hostname: string;
  readonly bolt: string;
  /** Whether a line of the policy is for this machine. */
  readonly isMatched: boolean;
  /** `unknown`: resources that depend on something that only a run shows. */
  readonly counts: {
    readonly ok: number;
    readonly changed: number;
    readonly unknown: number;
    readonly failed: number;
    readonly skipped: number;
  };
  /** All that are not ok, in the order of the run, but for `more` of them. */
  readonly outcomes: readonly {
    readonly id: string;
    readonly result: "changed" | "unknown" | "failed" | "skipped";
    readonly detail: string;
  }[];
  readonly more: number;
  /** Why not all resources were looked at. */
  readonly error: string | null;
}

export function sourceJson({ bolt, name, source, ageMs, version, why }: EnvoySource): SourceJson {
  return { bolt, name, source, ageMs, stand: version, why };
}
