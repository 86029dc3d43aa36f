/**
 * The interface of a room: tables of the requests, outcomes and facts that it handles. A room that can begin an
 * operation has to have a handler for each of its continuations; everything else may be left out (BO-16).
 */
import type { BoltId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Deadline, Micros } from "../kernel/time.ts";
import type { Secret } from "../kernel/verified.ts";
import type { AdminRequest } from "../protocol/admin.ts";
import type { LoadPage, Signed, StoreFailure } from "../protocol/durable.ts";
import type { FileOutcome } from "../protocol/files.ts";
import type { PeerRequest } from "../protocol/peer.ts";
import type { CallId, CallOutcome, ContinuationOf, Continuations, Fact, RoomContext, Tagged } from "./context.ts";
import type { MemberReply } from "./gather.ts";

/** The caller: a bolt, named by its stream, or an anonymous client. */
export type PeerCaller =
  { readonly type: "bolt"; readonly bolt: BoltId } | { readonly type: "anonymous"; readonly source: string };

/** A function for each `type` of a union, which gets that member first. */
export type Table<Union extends Tagged, Rest extends unknown[], Result = void> = {
  readonly [Member in Union as Member["type"]]: (value: Member, ...rest: Rest) => Result;
};

export interface RequestHandlers {
  readonly admin?: Partial<Table<AdminRequest, [call: CallId]>>;
  /** Why this room answers no such request now; null when it does. */
  readonly adminRefusal?: (request: AdminRequest) => Refusal | null;
  /** Requests of members; anyone else is refused. */
  readonly member?: Partial<Table<PeerRequest, [call: CallId, from: BoltId]>>;
  /** That refusal, unless it is NOT_A_MEMBER. */
  readonly strangerRefusal?: Refusal;
  /** Requests of any caller, whom the handler has to judge. */
  readonly peer?: Partial<Table<PeerRequest, [call: CallId, from: PeerCaller, timeout: Micros]>>;
}

export interface EventHandlers {
  readonly start?: () => void;
  readonly stop?: () => void;
  /** The room's deadline has come. */
  readonly due?: () => void;
  readonly facts?: Partial<Table<Fact, []>>;
  /** Runs after each request, outcome and fact that the room handled. */
  readonly afterEach?: () => void;
}

/** The handlers that each operation calls for. */
export interface OutcomeHandlers<Own extends Continuations> {
  readonly store: {
    readonly stored: Table<ContinuationOf<Own, "store">, [signed: readonly Signed[]]>;
    readonly notStored: Table<ContinuationOf<Own, "store">, [why: StoreFailure]>;
  };
  readonly call: { readonly replied: Table<ContinuationOf<Own, "call">, [outcome: CallOutcome]> };
  readonly load: { readonly loaded: Table<ContinuationOf<Own, "load">, [page: LoadPage]> };
  readonly draw: { readonly drawn: Table<ContinuationOf<Own, "draw">, [publicKey: BoltId, secret: Secret]> };
  readonly verify: { readonly verified: Table<ContinuationOf<Own, "verify">, [isValid: boolean]> };
  readonly file: { readonly fileDone: Table<ContinuationOf<Own, "file">, [outcome: FileOutcome]> };
  readonly gather: {
    readonly gathered: Table<ContinuationOf<Own, "gather">, [call: CallId, replies: readonly MemberReply[]]>;
    /**
     * For questions of several rounds: sees each reply, counted from 1 for each bolt. True: that bolt is not done, and
     * the room goes on with `askAgain` or, in a later step, `addReply`.
     */
    readonly followUp?: Partial<
      Table<ContinuationOf<Own, "gather">, [call: CallId, reply: MemberReply, round: number], boolean>
    >;
  };
}

type IfUsed<Own extends Continuations, Operation extends keyof Continuations> = Operation extends keyof Own
  ? OutcomeHandlers<Own>[Operation]
  : object;

export type Handlers<Own extends Continuations> = RequestHandlers &
  EventHandlers &
  IfUsed<Own, "store"> &
  IfUsed<Own, "call"> &
  IfUsed<Own, "load"> &
  IfUsed<Own, "draw"> &
  IfUsed<Own, "verify"> &
  IfUsed<Own, "file"> &
  IfUsed<Own, "gather">;

/** One room of a bolt. All its state is plain and comes out with `image`. */
export interface Room<Own extends Continuations, State> {
  /** Called once, with the context that is the room's for as long as the bolt lives. */
  handlers(ctx: RoomContext<Own>): Handlers<Own>;
  /** A room that has one is named in `Rooms.deadline` and `Rooms.onDue`. */
  deadline?(): Deadline | undefined;
  image(): State;
}
