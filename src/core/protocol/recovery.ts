/**
 * Requests of operators about the recovery key, and the answers. The recovery key can remove any member; its secret
 * half stays on the operator's own machine.
 */
import type { BoltId, RowId } from "../kernel/id.ts";
import type { ReplaceRecovery, SignedRow } from "../roster/row.ts";
import type { Unconfirmed } from "./confirmation.ts";

/** A recovery key that was replaced. */
export interface FormerRecoveryKey {
  readonly key: BoltId;
  readonly by: BoltId;
  readonly byName: string;
  readonly replacedMs: number;
  /**
   * The cut (last row that stays valid) with which this key can still remove the bolt `by`, and so undo its own
   * replacement. It is null if the key consented to the replacement, and so has no power left.
   */
  readonly undoCut: RowId | null;
}

export interface RecoveryReport {
  readonly genesis: RowId;
  readonly key: BoltId;
  /** The heads of its log. */
  readonly cut: readonly RowId[];
  /** The bolt that may replace it; null without members. */
  readonly oldest: { readonly bolt: BoltId; readonly name: string } | null;
  readonly former: readonly FormerRecoveryKey[];
}

export interface RecoveryReplacement extends Omit<ReplaceRecovery, "kind"> {
  readonly type: "recovery-replace";
  /** The spanner and the bolt that the consent is for; the host has verified it. */
  readonly genesis: RowId;
  readonly by: BoltId;
  readonly dryRun: boolean;
}

export type RecoveryRequest =
  | { readonly type: "recovery-show" }
  | RecoveryReplacement
  | { readonly type: "remove-signed"; readonly row: SignedRow; readonly dryRun: boolean };

export type RecoveryAnswer =
  | ({ readonly type: "recovery" } & RecoveryReport)
  | {
      readonly type: "recovery-replaced";
      readonly unconfirmed?: Unconfirmed;
      readonly key: BoltId;
      readonly row: RowId | null;
      readonly dryRun: boolean;
    }
  /** The bytes of a REMOVE for the recovery key to sign. */
  | { readonly type: "removal-draft"; readonly payload: Uint8Array; readonly notAsked: readonly string[] };

/** What a removal with the operator's own cut would undo, by the rows that the answering bolt holds. */
export interface CutPreview {
  /** The other bolts that would lose their admission, the oldest first. */
  readonly bolts: readonly {
    readonly bolt: BoltId;
    readonly name: string;
    readonly isThisServer: boolean;
    /** The earliest cut that keeps its admission; null if that does not stem from the removed bolt. */
    readonly keptBy: RowId | null;
  }[];
  readonly membersLeft: number;
  /** The oldest of the `statementCount` rows that would lose their effect. */
  readonly statements: readonly { readonly row: RowId; readonly signedMs: number; readonly says: string }[];
  readonly statementCount: number;
}
