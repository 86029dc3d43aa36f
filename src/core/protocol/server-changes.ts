/** The question of what a change of servers would cost, and its answer. rooms/status/preview works it out. */
import type { BoltId } from "../kernel/id.ts";
import type { TokenNote, UsedEnrollmentToken } from "./enrollment-tokens.ts";

/**
 * `none` asks about the present. `prepare` and `reload` give this server other patterns, and `prepare` also readies a
 * standalone server for a spanner. `takeover` declares a bolt dead. `hand-on` is a leave with a successor.
 */
export const serverChanges = [
  "none",
  "prepare",
  "reload",
  "init",
  "join",
  "drain",
  "takeover",
  "leave",
  "hand-on",
  "remove",
] as const;
export type ServerChange = (typeof serverChanges)[number];

export function endsMembership(change: ServerChange): boolean {
  return change === "leave" || change === "hand-on" || change === "remove";
}

/** Whether a bolt goes out of service, for a time or for good. */
export function takesBoltOut(change: ServerChange): boolean {
  return change === "drain" || change === "takeover" || endsMembership(change);
}

export interface PreviewRequest {
  readonly type: "preview";
  readonly change: ServerChange;
  /** The bolt that changes, by name or key; null for this one. */
  readonly bolt: string | null;
  /** The patterns that this server is to have, as `claimTexts` gives them; null for those that it runs with. */
  readonly patterns: readonly string[] | null;
  /** What `token-list` has just answered. It has the uses at other bolts, and tokens of which this one keeps no note. */
  readonly listed: readonly UsedEnrollmentToken[];
}

/** A token that lets machines in. It ends with its `holder`, which is its maker or the standby that has inherited it. */
export interface UsableToken extends Omit<TokenNote, "issuer" | "asOfMs" | "heir" | "spent"> {
  readonly holder: BoltId;
  /** The most machines that it still lets in at one bolt. */
  readonly left: number;
}

export interface PreviewedToken extends Pick<UsableToken, "id" | "pattern" | "count" | "left"> {
  /** The names of the bolts whose addresses it has; empty if that is not known. */
  readonly boltNames: readonly string[];
  /** A newer token for the same hostnames, which the change does not harm. Only the operator knows which is in use. */
  readonly newer: { readonly id: string; readonly boltName: string } | null;
}

export interface UnownedNames {
  /** The hostnames of permanent machines, sorted. */
  readonly machines: readonly string[];
  /** The groups of ephemeral machines, as their tokens were asked for. */
  readonly groups: readonly string[];
  /** The patterns of a bolt that goes, and its claim to the rest, if no other bolt has all their hostnames. */
  readonly patterns: readonly string[];
}

/** Only what the change itself costs. For `none`, what is wrong already. */
export interface ChangePreview {
  readonly change: ServerChange;
  readonly boltName: string;
  readonly isThisServer: boolean;
  /** Whether this server enters a spanner, whose other bolts it may not know yet. */
  readonly isEntering: boolean;
  readonly unowned: UnownedNames;
  /** The hostnames of the machines that know no remaining bolt, sorted. */
  readonly strandedMachines: readonly string[];
  /** The tokens that name no remaining bolt. For `none`, also the lasting ones that name only one of several. */
  readonly strandedTokens: readonly PreviewedToken[];
  readonly endingTokens: readonly PreviewedToken[];
  /** The hostnames of the machines whose runs only the bolt that goes has, sorted. */
  readonly endingRuns: readonly string[];
  /** The pinned hostnames whose pins end. */
  readonly pins: readonly string[];
  /** The numbers of the kept versions that end. */
  readonly versions: readonly number[];
  /** How many machines get the policy of the spanner that this server joins. */
  readonly switching: number;
  /** The primaries whose writes wait while the bolt is off. For 0.7.0, which does not tell, that is not sure. */
  readonly waitingPrimaries: readonly { readonly name: string; readonly isSure: boolean }[];
}

export interface PreviewAnswer {
  readonly type: "preview";
  readonly preview: ChangePreview;
}
