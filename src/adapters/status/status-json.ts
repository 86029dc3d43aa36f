/**
 * A status as it leaves the process: in REST answers, with `-o json`, and from vigosim. Written out apart from the
 * types of bolts, whose names and words may change; src/programs/admin-api/answer-json.ts says more.
 */
import type { RefusalCode } from "../../core/kernel/refusal.ts";
import type { DuplicateJson } from "../wording/duplicate-text.ts";
import type { Finding } from "./finding.ts";
import type { PairJson } from "./pair-json.ts";

export type StatusJson = {
  readonly mode: "standalone" | "spanner";
  readonly phase:
    "standalone" | "unadmitted" | "founding" | "joining" | "member" | "orphaned" | "leaving" | "left" | "removed";
  readonly phaseWhy: string;
  /** Of the server that answers; left out by older and by simulated ones. */
  readonly version?: string;
  readonly self: string | null;
  readonly name: string;
  readonly spannerId: string;
  readonly genesis: string | null;
  /** First 16 bytes of the roster digest, as 32 hex digits; null without a roster. */
  readonly digest: string | null;
  readonly rows: number;
  readonly isolated: boolean;
  /** Whether any peer is heard by multicast; null when it is switched off or there is no peer. */
  readonly multicastWorks: boolean | null;
  readonly bolts: readonly BoltJson[];
  readonly contested: readonly {
    readonly winner: string;
    readonly winnerPattern: string;
    readonly loser: string;
    readonly loserPattern: string;
    readonly witness: string;
  }[];
  readonly alarms: readonly (
    | { readonly kind: "twin-rows"; readonly origin: string; readonly rows: readonly string[] }
    | { readonly kind: "fork"; readonly origin: string; readonly heads: readonly string[] }
    | { readonly kind: "many-rows"; readonly rows: number }
  )[];
  readonly undone: readonly {
    readonly row: string;
    readonly by: string;
    /** Both in words. */
    readonly says: string;
  }[];
  readonly openInvites: number;
  /** What agents are given here; null before anything was published. */
  readonly policy: PolicyJson | null;
  readonly licence: {
    readonly nodes: number;
    /** null: never. */
    readonly expiresMs: number | null;
    /** Beside those that are expected. */
    readonly counted: number;
    readonly stage: "within" | "warning" | "grace" | "blocked";
    /** One sentence. */
    readonly why: string;
    /** When the next stage takes new envoys away, or did; null without a countdown. */
    readonly blockedAtMs: number | null;
  };
  /** Why its disk takes no more writes; null while it does. */
  readonly storeFailed: "full" | "read-only" | "fsync" | "stopped" | null;
  /** Bolts of the same spanner_id but another genesis that were heard: the genesis tag, and where from. */
  readonly foreign: readonly { readonly tag: string; readonly from: string }[];
  /** Left out unless server.yaml names a standby or a primary. */
  readonly pair?: PairJson;
  /** By the key of each bolt that has one, its standby; left out without any. */
  readonly standbys?: Readonly<Record<string, string>>;
  /** By the key of each dead bolt, how many of its envoys others serve by now; left out without any. */
  readonly adopted?: Readonly<Record<string, number>>;
  /** The first envoys of all bolts whose key two machines use; left out without any. */
  readonly duplicates?: readonly ({ readonly envoy: string; readonly hostname: string } & DuplicateJson)[];
  /** The first hostnames of the machines that wait at this bolt to be admitted; left out without any. */
  readonly unconfirmed?: readonly string[];
  /** The results of its checks; left out by earlier releases and by the simulator. */
  readonly findings?: readonly Finding[];
  /** How often the server has read its files again since its start, and why it refused them the last time. */
  readonly reloads?: {
    readonly count: number;
    readonly refusal: {
      readonly code: RefusalCode;
      readonly message: string;
      readonly value?: string;
      readonly next?: string;
    } | null;
  };
  /** Envoys between two bolts, which no bolt counts; left out without any. */
  readonly moving?: number;
  /** What has happened and what helps; left out unless this server has lost its database. */
  readonly lostDatabase?: { readonly code: RefusalCode; readonly message: string; readonly next?: string };
};

export type BoltJson = {
  readonly id: string;
  readonly name: string;
  readonly order: number;
  readonly patterns: readonly string[];
  readonly marks: readonly (
    | "this bolt"
    | "stale"
    | "link down"
    | "stopping"
    | "contested"
    | "forked"
    | "duplicate"
    | "draining"
    | "leaving"
    | "orphaned"
    | "isolated"
    | "never heard"
    | "disk failed"
    | "fenced"
  )[];
  readonly counters: {
    readonly envoys: number;
    readonly converged: number;
    readonly degraded: number;
    readonly failed: number;
    readonly noData: number;
    readonly changed: number;
    readonly diverged: number;
    readonly offline: number;
  };
  /** Age of the newest beacon held; null when none was ever held (and 0 of this bolt itself). */
  readonly ageMs: number | null;
  /** Age of the envoys' rows that are held of it; null when none are (and 0 of this bolt itself). */
  readonly rowsAgeMs: number | null;
  readonly staleAfterMs: number;
  readonly intervalMs: number | null;
  readonly heardBy: "multicast" | "stream" | "relay" | "none";
  /** Whether a stream to it is open; null of this bolt itself. */
  readonly linkUp: boolean | null;
  /** Its clock less ours when its newest beacon came, including the time on the way; null when unknown. */
  readonly skewMs: number | null;
  readonly version: string | null;
  readonly addresses: { readonly grpc: readonly string[]; readonly api: readonly string[] };
  /** The roster digest its newest beacon told (32 hex digits). */
  readonly digest: string | null;
  readonly incarnation: number | null;
};

/** The policy that a bolt gives its agents. */
export type PolicyJson = {
  readonly version: number;
  /** Null on a server that shares its fleet with nobody. */
  readonly row: string | null;
  /** SHA-256 of its bytes. */
  readonly tree: string;
};

/** One bolt as another one sees it. */
export type SightingJson = Pick<BoltJson, "id" | "marks" | "ageMs" | "heardBy" | "linkUp">;

/** The spanner as another bolt sees it. */
export type SightJson = {
  readonly phase: StatusJson["phase"];
  readonly digest: string | null;
  readonly rows: number;
  readonly isolated: boolean;
  readonly policy: PolicyJson | null;
  /** The highest level of policies that it reads. */
  readonly level: number;
  readonly bolts: readonly SightingJson[];
};
