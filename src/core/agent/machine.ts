/**
 * The interface of an agent's core: a machine like a bolt, inputs in, effects out, as plain data. The host keeps the
 * private key, signs, and stores before it answers.
 */
import type { EnvoyId } from "../kernel/id.ts";
import type { Micros } from "../kernel/time.ts";
import type { AgentReply, AgentRequest, VersionStamp } from "../fleet-model/agent.ts";
import type { AppliedRun, AwaitedFile, Run, RunTrigger } from "../fleet-model/run.ts";
import type { Catalog } from "../policy/live.ts";
import type {
  BoltEndpoint,
  AdoptionRequest,
  Receipt,
  SignedAssignment,
  SignedFallback,
  SignedReceipt,
  SignedEnrollmentToken,
} from "../fleet-model/statement.ts";
import type { Placement } from "../fleet-model/placement.ts";
import type { Pause } from "../roster/pause-rows.ts";

/** The enrollment of an agent, as on its disk. */
export interface SavedEnrollment {
  readonly assignment: SignedAssignment;
  readonly receipt: SignedReceipt;
  readonly fallback: SignedFallback | null;
  /** An operator took it out, as its owner has said: it turns to no other bolt. */
  readonly isRemoved: boolean;
}

/** A policy as an agent holds it. */
export interface HeldPolicy {
  readonly version: number;
  /** Null: no line of it is for this machine. */
  readonly catalog: Catalog | null;
}

/** A policy that the bolt serves and this agent cannot read, or must not take. */
export interface RefusedPolicy {
  readonly version: number;
  /** A code, then one sentence. */
  readonly why: string;
}

/** In the order of their codes on disk. guard.ts explains them. */
export const guardPhases = ["new", "applied", "proven", "undoing", "trying", "refusing", "aborted"] as const;
export type GuardPhase = (typeof guardPhases)[number];

/** The state of the machine's guard, as on its disk. */
export interface SavedGuard {
  /** Of the catalog that the agent holds; empty if it holds none. */
  readonly fingerprint: string;
  readonly phase: GuardPhase;
  /** The policy to go back to, and the first version after it. */
  readonly before: { readonly version: number; readonly catalog: Catalog };
  readonly since: number;
  readonly silenceMs: number;
  /** How long no bolt has answered in this phase, and how often going back has brought no answer. */
  readonly unheardMs: number;
  readonly trials: number;
  /** The `health` resources that failed before, and so say nothing of the version. */
  readonly sickBefore: readonly string[];
  /** The reason, while the version is refused. */
  readonly why: string;
  /** Authors were on when the guard began, so all that it would bring back was signed. */
  readonly isSigned: boolean;
  /** As in the terms that came with the catalog. */
  readonly isLate: boolean;
}

/** What a run does for the guard. `key` is the same for all runs of one guard. */
export type GuardOrder =
  /** It keeps what it replaces, unless a resource is as in `before`. */
  | { readonly type: "keep"; readonly key: string; readonly before: Catalog }
  /** It first puts back what was kept. `isOwnCatalog`: its catalog is the guard's, and not the one that is held. */
  | { readonly type: "undo"; readonly key: string; readonly isOwnCatalog: boolean };

/** The policy and runs of an agent, as on its disk. */
export interface SavedWork {
  readonly policy: HeldPolicy | null;
  /** Names the version that a bolt last gave it, also if that changed no catalog. Left out if none has said. */
  readonly mark?: VersionStamp;
  readonly guard?: SavedGuard;
  /** Runs that are still to be reported, the oldest first. */
  readonly queue: readonly Run[];
  /** The run reported last. */
  readonly last: Run | null;
  /** Never on disk: the policy of the saved work, if a start has put a later signed one in its place. */
  readonly replaced?: HeldPolicy | null;
}

/** The settings with which a new agent enrolls. */
export interface EnrollmentSettings {
  /** Unused with a token that gives the name. */
  readonly hostname: string;
  readonly token: SignedEnrollmentToken;
  /** Endpoints of any bolts, tried in turn. */
  readonly endpoints: readonly BoltEndpoint[];
  /** For a rename: the placement that it holds under its old hostname. */
  readonly renames?: Placement;
}

export interface AgentBoot {
  /** Seeds the jitter of this agent; the same at every start. */
  readonly seed: number;
  readonly envoy: EnvoyId;
  /** Its key was made for this start, so nobody has it on record. */
  readonly isNew: boolean;
  readonly saved: SavedEnrollment | null;
  readonly work: SavedWork | null;
  /** How many runs in a row, up to this start, the agent ended in the midst of; see `apply`. */
  readonly unfinished: number;
  /** Started with `--once`, or never served: checks in at once instead of at a random moment. */
  readonly isOnce: boolean;
  /** Started with `--once`, so a failed first run is not repeated. */
  readonly isSingleRun?: boolean;
  /** Started only to sign off. It checks in at once, changes nothing of its work, and ends when `hasEnded` says so. */
  readonly isLeaving?: boolean;
  /** The check-in interval in its owner's last reply before this start; null when it was never served. */
  readonly interval: Micros | null;
  /** The span in that reply, over which agents spread when all of them ask anew; null when it is not known. */
  readonly spreadMs: number | null;
  /** Hostnames that it asked for on this machine without getting an answer; a bolt may have given it one (HN-3). */
  readonly askedNames?: readonly string[];
  /** Authors are on, so bolts cannot have runs repeated at will (AU-20). */
  readonly hasAuthors?: boolean;
  /** The pauses of the last `save-pauses` that are still in force, with their ends counted from now. */
  readonly pauses?: readonly Pause[];
  /** Null for an agent that is enrolled already. */
  readonly enrollment: EnrollmentSettings | null;
}

export type AgentOutcome =
  | { readonly ok: true; readonly reply: AgentReply }
  | { readonly ok: false; readonly why: "unreachable" | "wrong-identity" | "late" };

export type AgentInput =
  | { readonly type: "due" }
  | { readonly type: "reply"; readonly outcome: AgentOutcome }
  /** The enrollment of the effect `save` is on disk. */
  | { readonly type: "saved"; readonly saved: SavedEnrollment }
  /** The disk is full: the earlier enrollment still holds. */
  | { readonly type: "save-failed" }
  /** The run of the effect `apply` has ended. */
  | { readonly type: "applied"; readonly applied: AppliedRun }
  /** The hold that was given on the machine, with its end counted from now: after a start, and at each change. */
  | { readonly type: "hold"; readonly hold: Pause | null }
  /** A push by its bolt: it is to check in now. */
  | { readonly type: "pushed" }
  /** A bolt has answered a request of the run for a part of a file. */
  | { readonly type: "downloading" }
  /** The run begins to wait for a file, has more of it, or with null waits no longer. */
  | { readonly type: "awaiting"; readonly file: AwaitedFile | null }
  /** The resident agent is about to end, and will run again after its next start. */
  | { readonly type: "stopping" }
  /** The connection to its owner, over which pushes come, is gone. */
  | { readonly type: "disconnected" };

export type AgentEffect =
  /** One request at a time. The adoption request is to be signed and put into it. */
  | {
      readonly type: "send";
      readonly endpoint: BoltEndpoint;
      readonly request: AgentRequest;
      readonly adoptionRequest: AdoptionRequest | null;
    }
  /** Sign the receipt and store it with the assignment, then feed `saved`. */
  | {
      readonly type: "save";
      readonly assignment: SignedAssignment;
      readonly receipt: Receipt;
      readonly fallback: SignedFallback | null;
      readonly isRemoved: boolean;
    }
  /** On disk before the next effect is performed. */
  | { readonly type: "save-work"; readonly work: SavedWork }
  /**
   * Apply the catalog, then feed `applied`; one at a time. `unfinished` is on disk before it begins, and is 0 there
   * again once it has ended, unless the agent ends with it (EV-15).
   */
  | {
      readonly type: "apply";
      readonly unfinished: number;
      readonly catalog: Catalog;
      readonly version: number;
      readonly trigger: RunTrigger;
      /** Without one, the run drops what earlier ones have kept. */
      readonly guard?: GuardOrder;
    }
  /** On disk before the next effect, with their ends counted from now. `isRunning`: a run from before a hold goes on. */
  | { readonly type: "save-pauses"; readonly pauses: readonly Pause[]; readonly isRunning: boolean }
  /** Close the connection to the owner, so that the next request has to open a new one. */
  | { readonly type: "disconnect" }
  /** The run under way is of a withdrawn version: it ends before its next resource, and `applied` follows as usual. */
  | { readonly type: "end-run" }
  /** The run waits for a file, and ends for a newer catalog or a stop. `applied` follows, and the next run reports its changes. */
  | { readonly type: "give-way" }
  /** The agent has refused its bolt's policy and keeps the one it has; null when it no longer refuses any. */
  | { readonly type: "policy-refused"; readonly refused: RefusedPolicy | null }
  | { readonly type: "note"; readonly what: string; readonly detail: string };

export interface AgentMachine {
  step(input: AgentInput, now: Micros): readonly AgentEffect[];
  /** The moment of the next `due`; undefined while it waits for outcomes alone. */
  deadline(): Micros | undefined;
}
