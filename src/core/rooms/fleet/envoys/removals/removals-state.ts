/** The state that the files about the removal log share, beside the log itself, which the ledger holds. */
import type { ContactRequest } from "../../../../fleet-model/agent.ts";
import type { RemovalEntry } from "../../../../fleet-model/removal-page.ts";
import type { BoltId, EnvoyId, RowId } from "../../../../kernel/id.ts";
import type { Micros } from "../../../../kernel/time.ts";
import type { ConfirmableAnswer } from "../../../confirming.ts";
import type { CallId } from "../../../context.ts";

export interface RemovalsState {
  /** The spanner that this bolt was in when it last looked; null before that, and outside of any. */
  genesis: RowId | null;
  /** The slot for the next new page. */
  nextSlot: number;
  readonly writer: LogWriter;
  readonly exchange: Exchange;
  readonly catchUp: CatchUp;
  /** Envoys whose records the log overrules, and which are still to be rewritten. None of them is served. */
  readonly overruled: Set<EnvoyId>;
}

/** An operator's order that is carried out, and is answered once its entries have reached the other bolts. */
export interface Announcement {
  readonly call: CallId;
  readonly answer: ConfirmableAnswer;
  /** The order is nothing but its entries, so it fails with them. */
  readonly isOnlyLogged?: true;
}

/** This bolt's own entries on their way into the log; see log-writer.ts. */
export interface LogWriter {
  /** The entries for the next commit, and the orders that wait for it. */
  queued: RemovalEntry[];
  waiting: Announcement[];
  isStoring: boolean;
  /** The slot of the page that this process appends to; null before its first entry. */
  openSlot: number | null;
  /** The slots of pages of another spanner, which are still to be signed anew for this one. */
  former: number[];
  /** Entries that another bolt will probably write, the oldest first. Each is written at `at` if none has. */
  readonly expected: { readonly at: Micros; readonly entry: RemovalEntry }[];
}

/** The comparison of this bolt's log with those of its peers, one at a time; see exchange.ts. */
export interface Exchange {
  /** The peers that are next, each with whether it has asked for that by a call of its own. */
  readonly queue: Map<BoltId, boolean>;
  running: RunningExchange | null;
  /** When peers are next chosen; null while there is no reason to. */
  dueAt: Micros | null;
  /** Whether the log has grown since peers were last chosen. */
  hasNews: boolean;
  /** Rounds that are left at the short interval. */
  quickRounds: number;
  /** The place in the member list at which the next choice begins; null before the first. */
  turn: number | null;
}

export interface RunningExchange {
  readonly bolt: BoltId;
  /** From this time on it gives way to a peer that is queued. */
  readonly yieldsAt: Micros;
  /** The buckets that differ and are still to be requested. */
  buckets: number[];
  /** Number of requests under way. */
  open: number;
  /** Whether the peer has caught up itself. */
  isChecked: boolean;
  /** False once something may have been missed. */
  isWhole: boolean;
}

/** The wait for what this bolt may have missed or forgotten; see catch-up.ts. */
export interface CatchUp {
  /** Until when agents wait at most; null while they do not. */
  holdUntil: Micros | null;
  /** That moment, also once agents wait no longer; null outside of a spanner. */
  deadline: Micros | null;
  /** When peers reported a later fleet of this bolt than its disk has; null unless that is being fetched. */
  fleetAskedAt: Micros | null;
  /** When they stop waiting although only some peers have answered; null before the first has. */
  enoughAt: Micros | null;
  /** Until when vacant peers are waited for too; null after that. */
  vacantUntil: Micros | null;
  /** The peers compared with since the start; null once this bolt has caught up. */
  compared: Set<BoltId> | null;
  /** Whether one of them had caught up itself. */
  hasCheckedPeer: boolean;
  /** Requests of agents that are answered when the wait ends, or at `until`. The oldest is first. */
  parked: ParkedRequest[];
}

export interface ParkedRequest {
  readonly call: CallId;
  readonly envoy: EnvoyId;
  readonly request: ContactRequest;
  readonly until: Micros;
}

export interface RemovalContinuations {
  readonly store:
    | { readonly type: "own-pages"; readonly waiting: readonly Announcement[]; readonly areFormer: boolean }
    | { readonly type: "offered-page"; readonly call: CallId }
    /** The pages of one reply are on disk, and `next` is where its bucket goes on. */
    | { readonly type: "fetched-pages"; readonly bucket: number; readonly next: string };
  readonly call:
    | { readonly type: "removal-digests" }
    | { readonly type: "removal-pages"; readonly bucket: number; readonly after: string };
}

/** The state at a start, with these slots in use. */
export function initialRemovals(slots: Iterable<number>): RemovalsState {
  let nextSlot = 0;
  for (const slot of slots) nextSlot = Math.max(nextSlot, slot + 1);
  return {
    genesis: null,
    nextSlot,
    writer: {
      queued: [],
      waiting: [],
      isStoring: false,
      openSlot: null,
      former: [],
      expected: [],
    },
    exchange: {
      queue: new Map(),
      running: null,
      dueAt: null,
      hasNews: false,
      quickRounds: 0,
      turn: null,
    },
    catchUp: {
      holdUntil: null,
      deadline: null,
      fleetAskedAt: null,
      enoughAt: null,
      vacantUntil: null,
      compared: null,
      hasCheckedPeer: false,
      parked: [],
    },
    overruled: new Set(),
  };
}
