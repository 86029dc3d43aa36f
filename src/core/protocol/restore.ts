/** What a server that was restored from a backup says of that, and the order by which an operator accepts the loss. */

/** The end of the notice of a restore that has kept all removals and revocations since the backup (BK-106). */
export const keptNotice = ", with the later removals and revocations";

/** Part of the status until the server has caught up with its peers, or an operator has dealt with the loss. */
export interface RestoreReport {
  /** When and from what it was restored, in the words of the host's notice. */
  readonly notice: string;
  /** `behind`: it has yet to catch up with its peers. `alone`: it has none, so all that came after the backup is lost. */
  readonly state: "behind" | "alone";
}

export interface AcceptRestore {
  readonly type: "restore-accept";
  readonly dryRun: boolean;
}

export interface RestoreAccepted {
  readonly type: "restore-accepted";
  /** That of the restore; left out if no loss was open. */
  readonly notice?: string;
  readonly dryRun: boolean;
}
