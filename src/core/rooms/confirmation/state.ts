/** The state of the confirmation room. None of it is on disk: the caller of an order goes with the process. */
import type { AgentCaller, CheckIn } from "../../fleet-model/agent.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { Micros } from "../../kernel/time.ts";
import type { FileSource } from "../../policy/resource.ts";
import type { Unheard } from "../../protocol/confirmation.ts";
import type { PeerRequest } from "../../protocol/peer.ts";
import type { CarriedOut } from "../confirming.ts";
import type { CallId } from "../context.ts";
import type { PolicyRoomContext } from "../policy/world.ts";
import type { Asked as Request } from "../room.ts";

/** Why the last round has not shown that a member has the order. */
export interface Setback extends Pick<Unheard, "why" | "detail"> {
  /** The path of a file that it lacks. */
  readonly path?: string;
  /** Asking again is of no use. */
  readonly isFinal?: boolean;
}

/** A member that is being asked. */
export interface Asked {
  /** The requests that it has yet to grant, by their place in the order. */
  readonly requests: Map<number, PeerRequest>;
  /** The files that it has not been seen to have, by digest. */
  readonly files: Map<string, FileSource>;
  rounds: number;
  /** The calls of this round that are under way. */
  calls: number;
  setback: Setback | null;
  /** Null while a round is under way. */
  retryAt: Micros | null;
}

/** An order whose answer waits. */
export interface Wait {
  readonly order: CarriedOut;
  /** It is a publish under `sync: one`, for which only the standby counts. */
  readonly isForStandby: boolean;
  /** The members that have not confirmed it, and may. */
  readonly lacking: Map<BoltId, Setback>;
  readonly asked: Map<BoltId, Asked>;
  /** The linked members that have not been asked yet, in the order in which they will be. */
  readonly spare: BoltId[];
  /** How far each fetch of a member has got. */
  readonly fetches: Map<string, { readonly bytes: number; readonly hasGoneBack: boolean }>;
  /** No round begins after this time. The progress of a publish moves it on. */
  untilMs: number;
}

export interface ConfirmationState {
  readonly waits: Map<CallId, Wait>;
  /** All calls of this room that are under way, also for orders that are answered. */
  calls: number;
  /** Until this time a link may just not be up yet, after a start or an admission. */
  dialingUntilMs: number;
}

/** `about` is the place of a request in the order, the digests of files, or the question of `policy.accept`. */
export interface Question {
  readonly type: "asked";
  readonly call: CallId;
  readonly bolt: BoltId;
  readonly about: number | readonly string[] | "accepts";
  /** Tells the two waits of a version apart. */
  readonly isForRows: boolean;
}

/** An order, or the check-in of an agent that asks to be adopted. */
export type Held = Request | { readonly call: CallId; readonly from: AgentCaller; readonly checkIn: CheckIn };

export interface SecondOpinion {
  readonly type: "second-opinion";
  readonly about: Held;
}

export interface ConfirmationContinuations {
  readonly call: Question;
  readonly gather: SecondOpinion;
}

export type ConfirmationContext = PolicyRoomContext<ConfirmationContinuations>;
