/** How a room answers an order that other bolts have to store too. The confirmation room does the waiting. */
import type { BoltId, RowId } from "../kernel/id.ts";
import type { FileSource } from "../policy/resource.ts";
import type { AdminAnswer } from "../protocol/admin.ts";
import type { PeerRequest } from "../protocol/peer.ts";
import type { Roster } from "../roster/roster.ts";

type WithField<Answer> = Answer extends unknown ? ("unconfirmed" extends keyof Answer ? Answer : never) : never;
export type ConfirmableAnswer = WithField<AdminAnswer>;

/** An order that is on this disk and in force. */
export interface CarriedOut {
  readonly call: number;
  readonly answer: ConfirmableAnswer;
  /** `all` is for orders that stop harm, which goes on at any member that lacks them. `rows` is a version's second wait. */
  readonly needs: "one" | "all" | "rows";
  /** A member has the order once it has granted each of these. Null if this bolt cannot pass the order on. */
  readonly requests: readonly PeerRequest[] | null;
  /** For a publish: the files that the member must have too. */
  readonly files?: readonly FileSource[];
  /** Further orders that the same requests confirm. */
  readonly others?: readonly Pick<CarriedOut, "call" | "answer">[];
}

/**
 * The request that has a member store this row, and so all rows before it. The default is this bolt's newest row,
 * which also stands for an order that has changed nothing because an earlier one is in force.
 */
export function offerOf(
  { roster, self }: { readonly roster: Roster; readonly self: BoltId | null },
  id?: RowId | null,
): readonly PeerRequest[] {
  const row = (id ? roster.get(id) : undefined) ?? (self === null ? undefined : roster.index.heads(self).at(-1));
  return row === undefined ? [] : [{ type: "offer", rows: [row], profiles: [] }];
}
