/**
 * The interface of a room, which is one feature of a bolt: tables of handlers for requests, outcomes and events. A room
 * that can begin an operation must handle each of its continuations; all other handlers are optional.
 */
import type { BoltId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Deadline, Micros } from "../kernel/time.ts";
import type { Secret } from "../kernel/verified.ts";
import type { AdminRequest } from "../protocol/admin.ts";
import type { LoadPage, Signed, StoreFailure } from "../protocol/durable.ts";
import type { FileOutcome } from "../protocol/files.ts";
import type { PeerRequest } from "../protocol/peer.ts";
import type { CallId, CallOutcome, ContinuationOf, Continuations, RoomContext, Tagged, World } from "./context.ts";
import type { MemberReply } from "./gather.ts";
import type { AwaitedBy, SelfCheck } from "./self-check.ts";

/** The caller: a bolt, named by its stream, or an anonymous client. */
export type PeerCaller =
  | { readonly type: "bolt"; readonly bolt: BoltId }
  | { readonly type: "anonymous"; readonly source: string };

/** One function for each `type` of a union. Its first argument is that member of the union. */
export type Table<Union extends Tagged, Rest extends unknown[], Result = void> = {
  readonly [Member in Union as Member["type"]]: (value: Member, ...rest: Rest) => Result;
};

export interface RequestHandlers {
  readonly admin?: Partial<Table<AdminRequest, [call: CallId]>>;
  /** Returns the refusal if the room cannot take this admin request now, and null if it can. */
  readonly adminRefusal?: (request: AdminRequest) => Refusal | null;
  /** Requests of members; anyone else is refused. */
  readonly member?: Partial<Table<PeerRequest, [call: CallId, from: BoltId]>>;
  /** The refusal for a caller that is not a member. Defaults to NOT_A_MEMBER. */
  readonly strangerRefusal?: Refusal;
  /** Requests that anyone may send. The handler must check the caller itself. */
  readonly peer?: Partial<Table<PeerRequest, [call: CallId, from: PeerCaller, timeout: Micros]>>;
}

export interface EventHandlers<Event extends Tagged> {
  readonly start?: () => void;
  readonly stop?: () => void;
  /** The room's deadline has come. */
  readonly due?: () => void;
  readonly events?: Partial<Table<Event, []>>;
  /** Runs after each request, outcome and event that the room handled. */
  readonly afterEach?: () => void;
}

/** The handlers that a room needs for each operation that it uses. */
export interface OutcomeHandlers<Own extends Continuations> {
  readonly store: {
    readonly stored: Table<ContinuationOf<Own, "store">, [signed: readonly Signed[]]>;
    readonly notStored: Table<ContinuationOf<Own, "store">, [why: StoreFailure]>;
  };
  readonly call: { readonly replied: Table<ContinuationOf<Own, "call">, [outcome: CallOutcome]> };
  readonly load: { readonly loaded: Table<ContinuationOf<Own, "load">, [page: LoadPage]> };
  readonly draw: { readonly drawn: Table<ContinuationOf<Own, "draw">, [publicKey: BoltId, secret: Secret]> };
  readonly verify: { readonly verified: Table<ContinuationOf<Own, "verify">, [isValid: boolean]> };
  readonly compute: { readonly computed: Table<ContinuationOf<Own, "compute">, []> };
  readonly file: { readonly fileDone: Table<ContinuationOf<Own, "file">, [outcome: FileOutcome]> };
  readonly gather: {
    readonly gathered: Table<ContinuationOf<Own, "gather">, [call: CallId, replies: readonly MemberReply[]]>;
    /**
     * Sees each reply to a question of several rounds; `round` counts from 1 for each bolt. It returns true if that
     * bolt is not done, and must then continue with `askAgain` or, in a later step, `addReply`.
     */
    readonly followUp?: Partial<
      Table<ContinuationOf<Own, "gather">, [call: CallId, reply: MemberReply, round: number], boolean>
    >;
  };
}

type IfUsed<Own extends Continuations, Operation extends keyof Continuations> = Operation extends keyof Own
  ? OutcomeHandlers<Own>[Operation]
  : object;

/** `Event` is the events of the room's part. */
export type Handlers<Own extends Continuations, Event extends Tagged> = RequestHandlers &
  EventHandlers<Event> &
  IfUsed<Own, "store"> &
  IfUsed<Own, "call"> &
  IfUsed<Own, "load"> &
  IfUsed<Own, "draw"> &
  IfUsed<Own, "verify"> &
  IfUsed<Own, "compute"> &
  IfUsed<Own, "file"> &
  IfUsed<Own, "gather">;

/** One room of a bolt. All its state is plain data, which `image` returns. */
export interface Room<Own extends Continuations, State> {
  /** Called once. The context stays valid for as long as the bolt lives. */
  handlers(ctx: RoomContext<Own, World, never>): Handlers<Own, never>;
  /** A room with this method must be listed in `Rooms.deadline` and `Rooms.onDue`. */
  deadline?(): Deadline | undefined;
  /** For a room with derived or durable state, or with marks of work under way. */
  selfCheck?(awaited: AwaitedBy<Own>, world: never): SelfCheck<State>;
  image(): State;
}

/** The request of an operator or a peer. */
export interface Asked {
  readonly call: CallId;
  readonly from: PeerCaller | { readonly type: "admin"; readonly user: string };
  readonly request: { readonly admin: AdminRequest } | { readonly peer: PeerRequest };
  readonly timeout: Micros;
}
