/** Requests of operators about enrollment tokens, and the answers. */
import type { BoltEndpoint, SignedEnrollmentToken } from "../fleet-model/statement.ts";
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import { isEphemeralPattern } from "../pattern/ephemeral.ts";
import type { Hostname } from "../pattern/hostname.ts";
import type { Gone } from "./unserved.ts";
import type { TokenLines } from "../policy/token-lines.ts";
import type { Unconfirmed } from "./confirmation.ts";

/** The record of a token at its issuer, which keeps it until it expires. */
export interface IssuedEnrollmentToken {
  /** SHA-256 of its bytes, 64 hex digits. */
  readonly id: string;
  readonly pattern: string;
  readonly count: number;
  readonly madeMs: number;
  readonly expiresMs: number;
  readonly isRevoked: boolean;
  /** The short keys of the bolts whose addresses it has. Absent if that is not known. Stored by 0.4.0: such tokens. */
  readonly bolts?: readonly string[] | undefined;
  /** Set if its count holds for all bolts together, and not at each. */
  readonly isTotal?: true | undefined;
}

/** With whole keys, a page of tokens would not fit a message. */
export const shortKeyBytes = 4;

export function shortKeyOf(bolt: BoltId): string {
  return bolt.slice(0, 2 * shortKeyBytes);
}

/** A token with its issuer. */
export interface EnrollmentTokenReport extends IssuedEnrollmentToken {
  readonly issuer: BoltId;
  readonly issuerName: string;
  /** Set if its issuer did not list it: the name of the bolt that did, and when that last heard of it. */
  readonly keptBy?: string;
  readonly asOfMs?: number;
  /** The name of the standby that has inherited it, so that it is good although its issuer is dead or removed. */
  readonly heir?: string;
  /** Set if it lets nobody in because its issuer is no member. */
  readonly cancelled?: "left" | "removed" | "orphaned";
}

/** What a bolt keeps of another's token. */
export interface TokenNote extends Omit<IssuedEnrollmentToken, "isRevoked"> {
  readonly issuer: BoltId;
  /** When its issuer was last known to have it. */
  readonly asOfMs: number;
  /** The standby that has inherited it, and its uses there and at its issuer. */
  readonly heir: BoltId | null;
  readonly spent: number;
}

/** A token with {id}, as one bolt judges it by its own clock. */
export interface GroupToken extends Omit<IssuedEnrollmentToken, "isRevoked"> {
  readonly leftMs: number;
  readonly state: "valid" | "expired" | "revoked" | "cancelled";
}

/** The ephemeral machines at one bolt whose tokens were made for the pattern `group`. */
export interface GroupReport {
  readonly group: string;
  readonly machines: number;
  /** The valid token that ends last, or else one that has ended; null if the bolt knows of neither. */
  readonly token: GroupToken | null;
}

/** `missing` names the bolts that did not answer. `more` says whether there are further tokens. */
export interface EnrollmentTokenList {
  readonly tokens: readonly EnrollmentTokenReport[];
  readonly more: boolean;
  readonly missing: readonly string[];
  /** The dead bolts whose tokens and uses come from the copy at their standby. They are not among `missing`. */
  readonly copies: readonly {
    readonly bolt: BoltId;
    readonly name: string;
    readonly keptBy: string;
    readonly asOfMs: number;
  }[];
}

/** A token with the number of its enrollments at all bolts, as far as they are known; null beyond the newest 1,500 tokens. */
export interface UsedEnrollmentToken extends EnrollmentTokenReport {
  readonly used: number | null;
  /** The most machines that it still lets in at one bolt; null where `used` is. */
  readonly usesLeft: number | null;
}

/** An envoy that enrolled at a bolt, or was handed over to it, and has not checked in there. */
export interface ExpectedEnvoy {
  readonly envoy: EnvoyId;
  readonly hostname: Hostname;
  /** `unconfirmed` means that only a bolt that is out of the spanner has placed it, so an operator must admit it. */
  readonly why: "enrolled" | "moved" | "unconfirmed";
  /** Set when `bolt` is gone. The envoy then moves to the bolt that its agent asks next. */
  readonly unserved?: Gone;
  /** Set when it enrolled so long ago that lists of envoys have it as offline. */
  readonly isOverdue?: true;
  readonly bolt: BoltId;
  readonly boltName: string;
}

/** The terms in the text of a token. */
export type EnrollmentTokenTerms = Pick<EnrollmentTokenReport, "id" | "issuer" | "pattern" | "count" | "expiresMs">;

/** A revoked token. */
export type RevokedEnrollmentToken = EnrollmentTokenTerms & Pick<EnrollmentTokenReport, "issuerName">;

/** Admits an unconfirmed envoy, given by hostname, key or key prefix. If `hostname` is set, the envoy must have it. */
export interface AdmitEnvoy {
  readonly type: "envoy-admit";
  readonly envoy: string;
  readonly hostname?: string | undefined;
  readonly dryRun: boolean;
}

export interface AdmittedEnvoy extends Pick<ExpectedEnvoy, "envoy" | "hostname"> {
  readonly type: "envoy-admitted";
  readonly dryRun: boolean;
}

/**
 * Asks for a page of the envoys that enrolled with the token whose id has this prefix, with keys above `after`. A peer
 * replies with `located`.
 */
export interface TokenEnvoys {
  readonly type: "token-envoys";
  readonly token: string;
  readonly after: string;
}

/** Makes a token like the one whose id has this prefix. A count or a lifetime that is null is as in the old one. */
export interface RenewToken {
  readonly type: "token-renew";
  readonly token: string;
  readonly count: number | null;
  readonly ttlMs: number | null;
  readonly dryRun: boolean;
}

export type EnrollmentTokenRequest =
  | AdmitEnvoy
  | RenewToken
  | TokenEnvoys
  /** Makes a token for agents with a matching hostname. */
  | {
      readonly type: "token-create";
      readonly pattern: string;
      readonly count: number;
      readonly ttlMs: number;
      readonly dryRun: boolean;
    }
  /** The unexpired tokens, including revoked ones. */
  | { readonly type: "token-list" }
  /** The envoys that enrolled or were handed over, and have not checked in. */
  | { readonly type: "expected" }
  /**
   * `token` is the id or a prefix of it. `terms` come from the token's text; without the text they are null, and the
   * token's issuer has to answer.
   */
  | {
      readonly type: "token-revoke";
      readonly token: string;
      readonly terms: EnrollmentTokenTerms | null;
      readonly dryRun: boolean;
    };

export type EnrollmentTokenAnswer =
  | AdmittedEnvoy
  | {
      readonly type: "token-envoys";
      readonly envoys: readonly Omit<ExpectedEnvoy, "why" | "unserved" | "isOverdue">[];
      readonly next: EnvoyId | null;
      readonly missing: readonly string[];
    }
  | {
      readonly type: "token-created";
      readonly unconfirmed?: Unconfirmed;
      readonly token: SignedEnrollmentToken | null;
      /** The endpoints that accept it. */
      readonly endpoints: readonly BoltEndpoint[];
      readonly isTotal?: true;
      readonly lines?: TokenLines;
      /** What the dry run of a renewal would have made. */
      readonly terms?: { readonly pattern: string; readonly count: number; readonly ttlMs: number };
      readonly dryRun: boolean;
    }
  | ({ readonly type: "token-list"; readonly tokens: readonly UsedEnrollmentToken[] } & Omit<
      EnrollmentTokenList,
      "tokens"
    >)
  | ({ readonly type: "expected"; readonly envoys: readonly ExpectedEnvoy[] } & Pick<
      EnrollmentTokenList,
      "more" | "missing"
    >)
  | {
      readonly type: "token-revoked";
      readonly unconfirmed?: Unconfirmed;
      readonly token: RevokedEnrollmentToken;
      /** The names of the members that have not confirmed it, if there are any. */
      readonly unheard?: readonly string[];
      readonly dryRun: boolean;
    };

export const enrollmentTokenLimits = {
  /** The range of lifetimes that a token may have. */
  lifetime: { min: "1m", max: "365d" },
  /** Bolts in a token: enough that one is reachable, few enough to copy the token by hand. */
  bolts: 3,
  /** Unexpired tokens of one bolt. */
  open: 1_000,
  /** Tokens in one answer of a bolt. */
  listed: 150,
  /** Tokens of other bolts that one keeps, and those in one message. */
  kept: 5_000,
  noted: 150,
  /** Copies that one message names. */
  copies: 32,
  /** Tokens in one request for the number of uses. */
  counted: 1_500,
  /** Unexpired revoked tokens of one bolt, which are listed in its PROFILE. */
  revoked: 128,
} as const;

/** A token with {id} is never spent: its machines make room for others. */
export function isSpent({ pattern, count }: Pick<IssuedEnrollmentToken, "pattern" | "count">, used: number): boolean {
  return used >= count && !isEphemeralPattern(pattern);
}
