/** The events of the spanner's rooms. The bolt passes each to all rooms, in a fixed order, until there are no more. */
import type { BoltId, EnvoyId, RowId } from "../../kernel/id.ts";
import type { Outcome } from "../../kernel/refusal.ts";
import type { Write } from "../../protocol/durable.ts";
import type { SignedBeacon } from "../../protocol/fleet.ts";
import type { LiveSettings } from "../../protocol/membership.ts";
import type { Phase } from "../../protocol/status.ts";
import type { ServiceState, SignedProfile } from "../../roster/profile.ts";
import type { Leave, RowDraft, SignedRow } from "../../roster/row.ts";
import type { CarriedOut } from "../confirming.ts";
import type { CallId } from "../context.ts";

type Body = RowDraft["body"];

/** Asks for a row in this bolt's log, which is drafted when its turn comes. `appended` follows. */
export interface Append {
  readonly type: "append";
  /** Null when no operator waits for it. */
  readonly call: CallId | null;
  readonly body: Body;
  /** Rows that say more about it. They stand just before it, and share its transaction, as `writes` do. */
  readonly before?: readonly Body[];
  readonly writes?: readonly Write[];
  /** An urgent row is not held to the pace of this bolt's statements (AD-22). */
  readonly isUrgent?: true;
}

/** The outcome of `append`, for a row of this kind. */
export interface Appended {
  readonly type: "appended";
  readonly call: CallId | null;
  readonly kind: Body["kind"];
  readonly outcome: Outcome<SignedRow>;
}

export type SpannerEvent =
  | SpannerHears
  | Appended
  | {
      readonly type: "merged";
      readonly rows: readonly SignedRow[];
      readonly profiles: readonly SignedProfile[];
      /** The bolt that handed them over; null if they were pushed, or written here. */
      readonly from: BoltId | null;
    }
  | { readonly type: "phase"; readonly phase: Phase; readonly why: string }
  | { readonly type: "own-row"; readonly row: SignedRow }
  /** A `reconfigure` was accepted, and the bolt applies these settings. */
  | { readonly type: "settings"; readonly settings: LiveSettings }
  /** An order is in force here. It is answered once other bolts have it. */
  | ({ readonly type: "carried-out" } & CarriedOut)
  /** A member has stored the row by which this bolt is out. */
  | { readonly type: "farewell-stored" }
  /** An entry of the journal is on disk. */
  | { readonly type: "journaled" }
  /** This bolt is about to leave, by the order in `call`. Its journal is handed on, and `journal-handed-on` follows. */
  | { readonly type: "leaving"; readonly call: CallId; readonly successor: Leave["successor"] }
  /** `keepers` names the bolts that have it. */
  | {
      readonly type: "journal-handed-on";
      readonly call: CallId;
      readonly successor: Leave["successor"];
      readonly keepers: readonly string[];
    }
  /** Peers hold this beacon of an earlier incarnation of this bolt, and its fleet differs from the current one. */
  | { readonly type: "past-beacon"; readonly beacon: SignedBeacon }
  /** Another bolt, or a clone of this one, may serve envoys that this bolt serves. `at` names them, if they are known. */
  | { readonly type: "served-elsewhere"; readonly at?: { readonly bolt: BoltId; readonly envoys: readonly EnvoyId[] } }
  /** An exchange has brought all rows that this peer had. */
  | { readonly type: "reconciled"; readonly bolt: BoltId }
  /** An operator has confirmed the clock. `beforeMs` was the bolt's time until then. */
  | { readonly type: "clock-trusted"; readonly beforeMs: number }
  /** A peer holds a beacon of ours above our incarnation: the bolt draws one above it. */
  | { readonly type: "jump"; readonly above: number }
  /** A stream with this member has opened. */
  | { readonly type: "linked"; readonly bolt: BoltId }
  /**
   * This member may lack what it was told so far. Emitted when its stream opens, and again once it is sure to listen.
   */
  | { readonly type: "untold"; readonly bolt: BoltId }
  /** A stream has closed while rows wait for others, which it might have brought. */
  | { readonly type: "unlinked" }
  /** `World.shownRemoval` has changed. */
  | { readonly type: "shown-removal" }
  /** A complete copy is kept here, and no stream to its primary is open. Repeated when either may have changed. */
  | { readonly type: "primary-away" }
  /** These rows are missing here, and rows in memory are waiting for them. */
  | { readonly type: "missing-rows"; readonly rows: readonly RowId[] };

/** What the higher parts tell the spanner. */
type SpannerHears =
  | Append
  /** The new state of service. */
  | { readonly type: "service"; readonly state: ServiceState }
  /** The new list of revoked tokens. */
  | { readonly type: "revoked"; readonly tokens: readonly string[] }
  /** An envoy has left this bolt, or has reached it by a hand-over, so a heartbeat is due. */
  | { readonly type: "moved" }
  /** A restored bolt may write rows again. */
  | { readonly type: "orders-released" };
