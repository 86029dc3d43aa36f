/**
 * The rest is every hostname that no pattern of a member matches. One bolt can take it, by a REST row (VI-26). Unlike
 * the pattern `*` it overlaps nothing, so other bolts can claim patterns out of it, and it gets their names back when
 * they give the patterns up or leave.
 */
import { required } from "../kernel/assert.ts";
import { sameTexts } from "../kernel/collections.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { parsePattern, type Pattern } from "../pattern/glob.ts";
import type { Member } from "./view.ts";

const anyName = parsePattern("*");

/** Stands for the rest wherever a pattern is shown. No real pattern has its text. */
export const restPattern: Pattern = Object.freeze({
  ...required(anyName.ok ? anyName.value : undefined, "* is a pattern"),
  text: "(the rest)",
});

/** The hostnames that a bolt has, or asks for. */
export interface ClaimedNames {
  readonly patterns: readonly string[];
  readonly takesRest?: boolean | undefined;
}

/** What server.yaml asks for. */
export interface ConfiguredClaim extends ClaimedNames {
  /** Whether it was edited since a succession or a restore (GR-10). Left out if the host has recorded neither. */
  readonly isClaimEdited?: boolean | undefined;
}

export function claimOf({ patterns, rest }: Member): ClaimedNames & { readonly takesRest: boolean } {
  return { patterns: patterns.map(({ pattern }) => pattern), takesRest: rest !== null };
}

/** The patterns, followed by the text of the rest if it is taken. */
export function claimTexts({ patterns, takesRest }: ClaimedNames): readonly string[] {
  return takesRest === true ? [...patterns, restPattern.text] : patterns;
}

/** Whether two `claimTexts` give the same hostnames, in whatever order. */
export function isSameNames(a: readonly string[], b: readonly string[]): boolean {
  return sameTexts(a.toSorted(), b.toSorted());
}

/** The reverse of `claimTexts`. */
export function claimedNamesOf(texts: readonly string[]): { patterns: readonly string[]; takesRest: boolean } {
  return { patterns: texts.filter((text) => text !== restPattern.text), takesRest: texts.includes(restPattern.text) };
}

/** Why a bolt cannot take the rest, given the name of the active bolt that has it. */
export function restRefusal(holder: string | undefined): Refusal | null {
  if (holder === undefined) return null;
  return {
    code: "PATTERN_OVERLAP",
    message: `Only one bolt can take the rest, and ${holder} has it.`,
    value: restPattern.text,
    next: `leave out spanner.take_rest here, or first drain ${holder} or give the rest up there`,
  };
}
