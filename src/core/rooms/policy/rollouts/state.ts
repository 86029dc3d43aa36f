/** The state of the rollouts room, beside its watches (watch-state.ts). Waves are counted from 0 throughout the room. */
import type { OwnMachines, RecordedAct } from "../../../fleet-model/rollout.ts";
import type { BoltId, EnvoyId, RowId } from "../../../kernel/id.ts";
import type { Micros } from "../../../kernel/time.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { Progress, Report, SignedReport } from "../../../protocol/rollout-reports.ts";
import type { MissingMachines, RolloutStatus, WaveCounts } from "../../../protocol/rollouts.ts";
import type { CallId } from "../../context.ts";
import type { PolicyRoomContext } from "../world.ts";
import type { Orders } from "../rollout-acts.ts";
import type { ReportedFleetOf } from "../../../protocol/machines.ts";
import type { Watch } from "./watch-state.ts";
import type { RoleCounts, RolesReport, RolesOutcome } from "../../../protocol/rollout-roles.ts";
import type { CarriedOut } from "../../confirming.ts";
import type { WaitingCheckIn } from "../../fleet/events.ts";

/** The two budgets, named as the counts of a report in which their machines stand. */
export const suspicions = ["failed", "silent"] as const;
export type Suspicion = (typeof suspicions)[number];

/** A machine that the candidate changes, and that has not been given it. */
export interface Waiter {
  readonly hostname: Hostname;
  readonly role: string | null;
  readonly wave: number;
  pushedAt: Micros | null;
  /** When its turn was first put off. */
  deferredAt: Micros | null;
  /** It has enrolled during this rollout, as far as this process knows. */
  isNewcomer?: boolean;
  /** It has checked in since this process has followed the rollout. */
  isHeard?: boolean;
}

export type Roles = Map<string, { -readonly [Name in keyof RoleCounts]: number }>;

/** What the last round has found of the ephemeral machines (losses.ts). */
export interface RolesState {
  /** Those of all bolts. */
  readonly counts: Roles;
  /** The gone machines whose loss may yet be excused, and those that have no budget for silence. */
  readonly pending: Set<EnvoyId>;
  readonly unexcused: Set<EnvoyId>;
  /** The lost machines that wait for a substitute, each with the one that is asked to check in for that. */
  vacancies: { readonly hostname: Hostname; readonly role: string | null; readonly asked: EnvoyId }[];
  /** It outlasts the rollout, since a peer may hear of the finish later. */
  report: RolesReport | null;
}

export function noRoles(): RolesState {
  return { counts: new Map(), pending: new Set(), unexcused: new Set(), vacancies: [], report: null };
}

/** The first run of an ephemeral machine, with what still failed after the repeats so far. */
export interface FailedBoot {
  readonly envoy: EnvoyId;
  readonly role: string;
  readonly fingerprint: string;
  readonly failed: readonly string[];
  readonly at: Micros;
}

/** How far the newest rollout has come here. It is on disk, under these names. */
export interface SavedProgress {
  readonly of: RowId;
  /** The waves that this bolt has closed. */
  passed: number;
  /** The first wave in which any bolt was seen to have a machine with the candidate. */
  firstTried?: number;
  /** The canaries that were heard healthy here. */
  readonly witnessed: Hostname[];
  /** The other bolts that were left out at the publish, and have reported since. */
  returned?: readonly BoltId[];
  /** When each wave was seen to pass at all bolts. */
  readonly passedMs: number[];
  isHalted: boolean;
  /** The counts of all bolts, once it has ended. */
  final?: readonly WaveCounts[];
  finalRoles?: RolesOutcome;
  /** The machines of this bolt that it has left out, once it has finished. */
  missing?: MissingMachines;
  /** It has ended, and the watches on disk are those that were kept then. */
  hasLeftovers?: true;
}

export interface HeldReport {
  readonly report: Report;
  readonly signed: SignedReport;
  /** Its bolt has said since that it serves no unfinished version. */
  isIdle?: boolean;
  /** Its bolt has said since that it cannot write, or lacks a file. */
  isBlocked?: boolean;
}

/** The pace of one wave: since when this bolt has been giving it, and to how many machines. */
export interface Ramp {
  readonly wave: number;
  readonly from: Micros;
  given: number;
  /** The machines that may be given it before the next round. */
  allowance: number;
}

/**
 * What the last round has found, and a report cannot say: this bolt's suspect machines, and the hurt ones that go
 * first.
 */
export interface OwnSuspects extends Readonly<Record<Suspicion | "hurt", readonly Hostname[]>> {
  /** The number of its machines that a resume has named. */
  readonly resumed: number;
}

export const noSuspects: OwnSuspects = { failed: [], silent: [], hurt: [], resumed: 0 };

export interface RolloutsState {
  /** Identifies the candidate and the base that `waiters` and the waves of watches refer to; empty without a rollout. */
  followed: string;
  /** Since when this process has followed them. */
  followedAt: Micros | null;
  progress: SavedProgress | null;
  readonly watches: Map<EnvoyId, Watch>;
  readonly waiters: Map<EnvoyId, Waiter>;
  /** The machines that the candidate changes, and whose agents cannot read it. */
  readonly oldAgents: Set<EnvoyId>;
  /** What other bolts have said of the machines that the served version has left out, and when. */
  readonly missingLists: Map<BoltId, { readonly at: Micros; readonly missing: MissingMachines | null }>;
  /** When the last of the bakes began that this bolt waits for. */
  lastBakeFrom: Micros | null;
  /** The served machines that have yet to be sorted into their waves. */
  unsorted: EnvoyId[];
  ramp: Ramp | null;
  /** Machines of halts for silence that were heard healthy again. */
  readonly recovered: Set<EnvoyId>;
  roundAt: Micros | null;
  lastRoundAt: Micros | null;

  /** The watches on each page of the disk, the pages that have changed, and whether `progress` has. */
  readonly pages: EnvoyId[][];
  readonly dirtyPages: Set<number>;
  isProgressDirty: boolean;
  /** A stored watch could not be read at the start. */
  hasUnreadWatch: boolean;
  isSaving: boolean;
  /** The check-ins that wait for the next write. */
  parked: WaitingCheckIn[];

  /** What the last round found, and the report that waits to be signed. */
  own: Progress | null;
  unsigned: Report | null;
  ownSuspects: OwnSuspects;
  roles: RolesState;
  /** What other bolts have last said of their roles. */
  readonly rolesReports: Map<BoltId, RolesReport>;
  /** One for each role and served catalog at most. */
  failedBoots: readonly FailedBoot[];
  /** Since when more machines have been silent than the budget takes. */
  tooSilentSince: Micros | null;
  /** The newest report of each bolt, this one included. */
  readonly reports: Map<BoltId, HeldReport>;
  /** The drained bolts that are off and have no more part, each with the number of its last report. */
  stoodDown: ReadonlyMap<BoltId, number>;
  /** This bolt's last report: its number, its time, and digests of its counts and of all else. */
  told: { readonly number: number; readonly at: Micros; readonly counts: string; readonly gist: string } | null;
  askedAt: Micros | null;
  /** The other bolts that have last said that they or their machines fetch source files. */
  readonly fetching: Set<BoltId>;
  /** The watched machines that have asked for parts of files since their last run: when first, and when last. */
  readonly downloads: Map<EnvoyId, { readonly sinceAt: Micros; readonly askedAt: Micros }>;

  /** An act that no operator ordered is being written; and when the last one was. */
  isActing: boolean;
  actedAt: Micros | null;
  /** Since when all waves have passed. */
  passedAllAt: Micros | null;
  /** The orders that are being written, each with the rollout as it was. */
  readonly ordered: Map<CallId, { readonly rollout: RolloutStatus } & Pick<CarriedOut, "needs">>;
  /** The acts of a standalone server as they are on disk, and as they were last written. */
  standaloneActs: readonly RecordedAct[];
  writtenActs: readonly RecordedAct[];
}

/** What follows from rows and reports. It is no part of an image, and is dropped whenever one of those changes. */
export interface Derived {
  orders: Orders | null;
  silenced: ReadonlySet<EnvoyId> | null;
  open: number | null;
}

export interface RolloutsRoom {
  readonly state: RolloutsState;
  readonly machines: OwnMachines;
  /** The last report of a gone bolt is matched with its last fleet. */
  readonly reportedBy: ReportedFleetOf;
  readonly derived: Derived;
}

export interface RolloutsContinuations {
  readonly store:
    | {
        readonly type: "saved";
        readonly checkIns: readonly WaitingCheckIn[];
        readonly given: readonly string[];
        readonly report: Report | null;
      }
    | { readonly type: "act"; readonly call: CallId | null; readonly acts: readonly RecordedAct[] };
  readonly call: { readonly type: "reports"; readonly bolt: BoltId };
  readonly gather: { readonly type: "missing"; readonly of: RowId };
}

export type RolloutsContext = PolicyRoomContext<RolloutsContinuations>;
