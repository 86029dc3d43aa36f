/**
 * Requests of operators about the members of a spanner, and the answers.
 *
 * An invite has a key pair of its own: `tokenKey` is its public half, and `tokenSeed` the secret half that the joiner
 * gets. `mint` is the id of the invite's MINT row. Fields named `bolt` or `invite` that are plain strings hold what the
 * operator typed. In the answer to a dry run, the ids of rows that were not written are null.
 */
import type { ConfiguredClaim } from "../roster/rest.ts";
import type { BoltId, RowId } from "../kernel/id.ts";
import type { Secret } from "../kernel/verified.ts";
import type { PeerSettings, Promote, Promoted } from "./pair.ts";
import type { CutPreview } from "./recovery.ts";
import type { Unconfirmed } from "./confirmation.ts";

/** The content of an invite, without its secret. */
export interface Bundle {
  readonly genesis: RowId;
  readonly spannerId: string;
  readonly mint: RowId;
  readonly minter: BoltId;
  readonly tokenKey: BoltId;
  readonly expiresMs: number;
  /** SHA-256 of the public key of the minter's API certificate, hex. */
  readonly pin: string;
  /** The minter's https URLs. */
  readonly addresses: readonly string[];
}

/** Settings an operator may change while the server runs. */
export interface LiveSettings extends ConfiguredClaim {
  readonly tier1Ms: number;
  readonly tier2Ms: number;
  /** The interval between check-ins of an agent. */
  readonly checkinMs: number;
  /** Null means three beacon intervals of the bolt in question. */
  readonly staleAfterMs: number | null;
  /** The pin of the new certificate. */
  readonly tlsPin: string;
  readonly caCertificate: Uint8Array;
  readonly license: Uint8Array;
  /** Unchanged unless given. */
  readonly peers?: PeerSettings;
}

export type InviteState = "open" | "spent" | "revoked" | "expired" | "void";

export interface InviteReport {
  readonly id: RowId;
  readonly minter: BoltId;
  readonly minterName: string;
  readonly mode: "bearer" | "key-bound";
  readonly state: InviteState;
  readonly mintedMs: number;
  readonly expiresMs: number;
  readonly boundTo: { readonly key: BoltId; readonly name: string; readonly patterns: readonly string[] } | null;
  readonly admitted: BoltId | null;
}

export type MembershipRequest =
  | Promote
  | { readonly type: "identity" }
  /** `recoveryKey` is the public half of a key that the operator has made; without it the host generates one. */
  | { readonly type: "init"; readonly recoveryKey?: BoltId; readonly dryRun: boolean }
  | {
      readonly type: "invite";
      readonly ttlMs: number;
      readonly bound: { readonly key: BoltId; readonly name: string; readonly patterns: readonly string[] } | null;
      readonly dryRun: boolean;
    }
  | { readonly type: "invite-list" }
  | { readonly type: "invite-show"; readonly invite: string }
  | { readonly type: "invite-revoke"; readonly invite: string; readonly dryRun: boolean }
  | {
      readonly type: "join";
      readonly bundle: Bundle;
      readonly tokenSeed: Secret;
      /** The URLs to try, in order: of `--from`, otherwise of the bundle. */
      readonly from: readonly string[];
      /** Whether link-local addresses are allowed (T9). */
      readonly linkLocal: boolean;
      readonly dryRun: boolean;
    }
  | {
      readonly type: "leave";
      readonly successor: { readonly key: BoltId; readonly consent: Uint8Array } | null;
      readonly dryRun: boolean;
    }
  /** Signs this (never admitted) server's consent to succeed a leaver. */
  | { readonly type: "consent"; readonly genesis: RowId; readonly leaver: BoltId }
  | {
      readonly type: "remove";
      readonly bolt: string;
      readonly cut: readonly RowId[] | null;
      /** Removes with the recovery key. If `seed` is null, the answer is a draft for the operator to sign. */
      readonly recovery: { readonly publicKey: BoltId; readonly seed: Secret | null } | null;
      readonly dryRun: boolean;
    }
  | { readonly type: "repoint"; readonly bolt: string; readonly address: string; readonly dryRun: boolean }
  /** Fences a bolt that is dead, so that its envoys may be adopted. */
  | { readonly type: "takeover"; readonly bolt: string; readonly dryRun: boolean }
  /** Lifts the fence of a bolt that is back. */
  | { readonly type: "return"; readonly bolt: string; readonly dryRun: boolean }
  | {
      readonly type: "reconfigure";
      readonly settings: LiveSettings;
      readonly dryRun: boolean;
      /** Set for a reload that was answered while the start waited for the standby. */
      readonly isConfirmed?: true;
    };

export type MembershipAnswer =
  | Promoted
  | {
      readonly type: "identity";
      readonly key: BoltId | null;
      readonly name: string;
      readonly patterns: readonly string[];
      readonly tlsPin: string;
    }
  | {
      readonly type: "founded";
      readonly genesis: RowId | null;
      readonly recoveryKey: BoltId | null;
      readonly recoverySeed: Secret | null;
      readonly dryRun: boolean;
    }
  | {
      readonly type: "invited";
      readonly invite: InviteReport | null;
      readonly bundle: Bundle | null;
      readonly tokenSeed: Secret | null;
      readonly dryRun: boolean;
    }
  | { readonly type: "invites"; readonly invites: readonly InviteReport[] }
  | {
      readonly type: "revoked";
      readonly unconfirmed?: Unconfirmed;
      readonly invite: InviteReport;
      readonly dryRun: boolean;
    }
  | {
      readonly type: "joined";
      readonly bolt: BoltId;
      readonly sponsor: BoltId | null;
      readonly admit: RowId | null;
      readonly dryRun: boolean;
    }
  /** `journalKeptBy` names the bolts that have taken the journal; absent in a dry run. */
  | {
      readonly type: "left";
      readonly unconfirmed?: Unconfirmed;
      readonly row: RowId | null;
      readonly journalKeptBy?: readonly string[];
      readonly dryRun: boolean;
    }
  | { readonly type: "consent"; readonly key: BoltId; readonly consent: Uint8Array }
  | {
      readonly type: "removed";
      readonly unconfirmed?: Unconfirmed;
      readonly target: BoltId;
      readonly row: RowId | null;
      readonly by: BoltId | null;
      readonly cut: readonly RowId[];
      readonly notAsked: readonly string[];
      /** The envoys that it leaves without a bolt; null if nothing is held of its fleet. */
      readonly waiting: number | null;
      /** In a dry run with a cut whose rows are held here. */
      readonly preview?: CutPreview;
      readonly dryRun: boolean;
    }
  | { readonly type: "repointed"; readonly bolt: BoltId; readonly address: string; readonly dryRun: boolean }
  /** `row`: the valid TAKEOVER row; null for a dry run without one. */
  | { readonly type: "fenced"; readonly target: BoltId; readonly row: RowId | null; readonly dryRun: boolean }
  | {
      readonly type: "returned";
      readonly unconfirmed?: Unconfirmed;
      readonly bolt: BoltId;
      readonly row: RowId | null;
      readonly takeovers: readonly RowId[];
      readonly dryRun: boolean;
    }
  | { readonly type: "reconfigured"; readonly claimed: boolean; readonly dryRun: boolean };
