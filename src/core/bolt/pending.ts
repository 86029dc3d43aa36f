/**
 * Pending operations: a ticket or call leads from an outcome back to its room and continuation. Tickets complete in the
 * order they were given out (BO-1). Also the outbox, which collects the effects, facts and new rows of one step.
 * Everything here is plain and bounded.
 */
import { Bug, invariant } from "../kernel/assert.ts";
import { InFlightMap, clonePlain } from "../kernel/collections.ts";
import type { BoltId, RowId } from "../kernel/id.ts";
import type { CallId, Fact, Tagged } from "../rooms/context.ts";
import type { SignedProfile } from "../roster/profile.ts";
import type { SignedRow } from "../roster/row.ts";
import type { Effect, Ticket } from "./machine.ts";

export type RoomName =
  "membership" | "gossip" | "envoys" | "policy" | "query" | "license" | "journal" | "status" | "upgrades";

/** A continuation as its room gave it; only that room reads it again. */
export interface Operation {
  readonly room: RoomName;
  readonly continuation: Tagged;
}

/** A call of ours: by itself, or as a part of the question that the call `gathering` waits for. Null: nobody waits. */
export type PendingCall =
  Operation | { readonly room: RoomName; readonly gathering: CallId; readonly bolt: BoltId } | null;

/** The operation behind a ticket. `rows`: rows and profiles of others, merged once they are on disk. */
export type PendingTicket =
  | {
      readonly type: "store";
      readonly operation: Operation | null;
      /** The store empties the roster first. */ readonly resetsRoster: boolean;
    }
  | {
      readonly type: "rows";
      readonly operation: Operation | null;
      readonly resetsRoster: boolean;
      readonly rows: readonly SignedRow[];
      readonly profiles: readonly SignedProfile[];
    }
  | { readonly type: "draw" | "verify"; readonly operation: Operation }
  | { readonly type: "load" | "file"; readonly operation: Operation };

/** Plain state of `PendingOperations`. */
export interface PendingOperationsImage {
  readonly nextTicket: number;
  readonly nextCall: number;
  readonly tickets: ReadonlyMap<Ticket, PendingTicket>;
  readonly calls: ReadonlyMap<CallId, PendingCall>;
  readonly open: ReadonlySet<CallId>;
}

/**
 * Limits of operations under way; reaching one is a bug of a room, for rooms have smaller bounds of their own. Calls at
 * 1,024 bolts: about 88,000 of questions to several (`gatherLimits`), 16 pushes of 1,000 agents, three a bolt of
 * gossip, 256 each of relays and hand-overs, one an open request: about 113,000.
 */
export const pendingLimits = { tickets: 65_536, calls: 131_072, open: 4_096 } as const;

export const nothingPending: PendingOperationsImage = {
  nextTicket: 1,
  nextCall: 1,
  tickets: new Map(),
  calls: new Map(),
  open: new Set(),
};

export class PendingOperations {
  #nextTicket: number;
  #nextCall: number;
  readonly #tickets: Map<Ticket, PendingTicket>;
  readonly #calls: Map<CallId, PendingCall>;
  /** Calls of others without an answer yet. */
  readonly #open = new InFlightMap<CallId, true>();
  /** Rows of others in all tickets. */
  readonly #rowsUnderWay = new Map<RowId, SignedRow>();

  constructor(image: PendingOperationsImage) {
    this.#nextTicket = image.nextTicket;
    this.#nextCall = image.nextCall;
    this.#tickets = new Map(image.tickets);
    this.#calls = new Map(image.calls);
    for (const call of image.open) this.#open.add(call, true);
    for (const waiting of this.#tickets.values()) {
      for (const row of rowsOf(waiting)) this.#rowsUnderWay.set(row.message.id, row);
    }
  }

  ticket(waiting: PendingTicket): Ticket {
    invariant(this.#tickets.size < pendingLimits.tickets, "too many tickets under way");
    const ticket = this.#nextTicket++;
    this.#tickets.set(ticket, waiting);
    for (const row of rowsOf(waiting)) this.#rowsUnderWay.set(row.message.id, row);
    return ticket;
  }

  /** Ends a ticket; a `Bug` when the host never got it or ended it before. */
  endTicket(ticket: Ticket): PendingTicket {
    const waiting = this.#tickets.get(ticket);
    if (waiting === undefined) throw new Bug(`outcome of an unknown ticket ${ticket}`);
    this.#tickets.delete(ticket);
    for (const { message } of rowsOf(waiting)) this.#rowsUnderWay.delete(message.id);
    return waiting;
  }

  hasSequel(ticket: Ticket): boolean {
    const waiting = this.#tickets.get(ticket);
    return waiting?.type !== "store" || waiting.operation !== null;
  }

  /** Rows of others on their way to disk; each is in one ticket. */
  rowsUnderWay(): ReadonlyMap<RowId, SignedRow> {
    return this.#rowsUnderWay;
  }

  call(operation: PendingCall): CallId {
    invariant(this.#calls.size < pendingLimits.calls, "too many calls under way");
    const call = this.#nextCall++;
    this.#calls.set(call, operation);
    return call;
  }

  endCall(call: CallId): PendingCall {
    const operation = this.#calls.get(call);
    if (operation === undefined) throw new Bug(`outcome of an unknown call ${call}`);
    this.#calls.delete(call);
    return operation;
  }

  /** Registers a call of a peer, an agent or an operator; false when too many are open. */
  open(call: CallId): boolean {
    if (this.#open.size() >= pendingLimits.open) return false;
    this.#open.add(call, true);
    return true;
  }

  /** True the first time a call is answered. */
  answered(call: CallId): boolean {
    return this.#open.take(call) !== undefined;
  }

  /** Whether no write and no call of others is pending. Calls of ours may be; no caller waits for them. */
  isIdle(): boolean {
    return this.#tickets.size === 0 && this.#open.size() === 0;
  }

  /** Numbers of pending operations, for bounds checked from outside. */
  load(): { readonly tickets: number; readonly calls: number; readonly open: number } {
    return { tickets: this.#tickets.size, calls: this.#calls.size, open: this.#open.size() };
  }

  image(): PendingOperationsImage {
    return {
      nextTicket: this.#nextTicket,
      nextCall: this.#nextCall,
      tickets: clonePlain(this.#tickets),
      calls: clonePlain(this.#calls),
      open: new Set(this.#open.keys()),
    };
  }
}

function rowsOf(waiting: PendingTicket): readonly SignedRow[] {
  return waiting.type === "rows" ? waiting.rows : [];
}

/** Rows and profiles to store and merge. */
export interface NewRows {
  readonly rows: readonly SignedRow[];
  readonly profiles: readonly SignedProfile[];
  readonly operation: Operation | null;
  /** The bolt that handed them over; null when they were pushed to everyone. */
  readonly from: BoltId | null;
}

export type Task =
  { readonly type: "fact"; readonly fact: Fact } | { readonly type: "rows"; readonly incoming: NewRows };

/** Limit of tasks of one step; beyond it two rooms feed each other for ever. */
const tasksMax = 20_000;

export class Outbox {
  #effects: Effect[] = [];
  #tasks: Task[] = [];
  #next = 0;

  effect(effect: Effect): void {
    this.#effects.push(effect);
  }

  fact(fact: Fact): void {
    this.#tasks.push({ type: "fact", fact });
  }

  addRows(incoming: NewRows): void {
    this.#tasks.push({ type: "rows", incoming });
  }

  /** The next task, in the order of their arrival. */
  nextTask(): Task | undefined {
    invariant(this.#next < tasksMax, "the rooms of a bolt offer each other facts without end");
    return this.#next < this.#tasks.length ? this.#tasks[this.#next++] : undefined;
  }

  /** Ends the step and gives its effects. */
  drain(): readonly Effect[] {
    const effects = this.#effects;
    this.#effects = [];
    if (this.#tasks.length > 0) this.#tasks = [];
    this.#next = 0;
    return effects;
  }
}
