/**
 * The health checks of tokens that end. The notice grows with a token's life, so that one which is rotated every week
 * does not warn all the time. Each server checks the tokens that it has made, and those of the groups that it serves.
 */
import { quoted } from "../../core/kernel/text.ts";
import { wallText } from "../../core/kernel/time.ts";
import { withoutTag } from "../../core/pattern/ephemeral.ts";
import type { GroupReport, GroupToken, IssuedEnrollmentToken } from "../../core/protocol/enrollment-tokens.ts";
import { ok, type Finding } from "../status/finding.ts";
import { countText, shortId } from "../wording/amount-text.ts";
import { renewalCommand } from "../wording/token-text.ts";

/** An access token that has an end and is not revoked. It may have ended. */
export interface DatedToken {
  readonly name: string;
  readonly madeMs: number;
  readonly expiresMs: number;
  readonly lastUsedMs: number | null;
}

export interface TokenInputs {
  readonly accessTokens?: readonly DatedToken[];
  /** The names of the access tokens that a restore has suspended. */
  readonly suspendedTokens?: readonly string[];
  /** The enrollment tokens that machines may depend on; `lastingTokens` of the core says which those are. */
  readonly enrollmentTokens?: readonly IssuedEnrollmentToken[];
  readonly groups?: readonly GroupReport[];
}

type Life = Pick<DatedToken, "madeMs" | "expiresMs">;

const hourMs = 3_600_000;
const dayMs = 24 * hourMs;
const noticeMinMs = 2 * hourMs;
export const noticeMaxMs = 14 * dayMs;
const tokensNamed = 3;

/** How long before its end a token is said to end soon: a quarter of its life, within bounds. */
export function noticeMs({ madeMs, expiresMs }: Life): number {
  return Math.min(noticeMaxMs, Math.max(noticeMinMs, (expiresMs - madeMs) / 4));
}

/** `nowMs` is the time by which tokens end, which does not go back with the clock. */
export function tokenFindings(
  { accessTokens = [], suspendedTokens = [], enrollmentTokens = [], groups = [] }: TokenInputs,
  nowMs = 0,
): Finding[] {
  const access = suspendedTokens.length > 0 ? [suspendedFinding(suspendedTokens)] : accessFindings(accessTokens, nowMs);
  return [...access, ...enrollmentFindings(enrollmentTokens, groups, nowMs)];
}

export const suspendedAdvice =
  "on the server's host, run vigocli auth token confirm NAME for each one that was neither revoked nor rotated " +
  "after the backup, and revoke or rotate the others";

function suspendedFinding(names: readonly string[]): Finding {
  const title = "A restore has suspended access tokens";
  const says = `suspended since a restore: ${listText(names)}`;
  return { check: "access tokens", result: "warning", title, says, next: suspendedAdvice, count: names.length };
}

function accessFindings(tokens: readonly DatedToken[], nowMs: number): Finding[] {
  const check = "access tokens";
  const sorted = tokens.toSorted((a, b) => a.expiresMs - b.expiresMs);
  const textOf = ({ name, expiresMs }: DatedToken): string =>
    `${name} ${expiresMs > nowMs ? "expires" : "expired"} at ${wallText(expiresMs)}`;
  const due = sorted.filter((token) => needsRotating(token, nowMs));
  const [first] = due;
  if (first === undefined) {
    const soonest = sorted.find(({ expiresMs }) => expiresMs > nowMs);
    return soonest === undefined ? [] : [ok(check, `token ${textOf(soonest)}, and no active token expires sooner`)];
  }
  const title = first.expiresMs > nowMs ? "An access token expires soon" : "An access token has expired";
  const next =
    `to renew the token, run vigocli auth token rotate ${first.name} --grace 1h. ` +
    `If it is no longer needed, run vigocli auth token revoke ${first.name}`;
  return [{ check, result: "warning", title, says: listText(due.map(textOf)), next, count: due.length }];
}

/**
 * A token for less than an hour is for one job. One that was in use until its end has locked somebody out, so its
 * warning lasts as long again, unless it was made for a day or less.
 */
function needsRotating(token: DatedToken, nowMs: number): boolean {
  const { madeMs, expiresMs, lastUsedMs } = token;
  const notice = noticeMs(token);
  if (expiresMs > nowMs) return expiresMs - madeMs >= hourMs && expiresMs - nowMs <= notice;
  const wasInUse = lastUsedMs !== null && expiresMs - lastUsedMs <= notice;
  return expiresMs - madeMs > dayMs && wasInUse && nowMs - expiresMs <= notice;
}

/** The groups that cannot grow come first, then those that soon cannot, and then other tokens. */
function enrollmentFindings(
  tokens: readonly IssuedEnrollmentToken[],
  groups: readonly GroupReport[],
  nowMs: number,
): Finding[] {
  const atRisk = groups
    .filter(({ token }) => token?.state !== "valid" || token.leftMs <= noticeMs(token))
    .sort((a, b) => growsForMs(a) - growsForMs(b));
  const named = new Set(atRisk.map(({ group }) => group));
  const due = tokens
    .filter((token) => token.expiresMs - nowMs <= noticeMs(token) && !named.has(withoutTag(token.pattern)))
    .sort((a, b) => a.expiresMs - b.expiresMs);
  const texts = [...atRisk.map(groupText), ...due.map(expiryText)];
  if (texts.length === 0) return [];
  const [first] = atRisk;
  const hasEnded = first !== undefined && growsForMs(first) === 0;
  const title = hasEnded ? "A group has no valid enrollment token" : "An enrollment token expires soon";
  const next =
    first === undefined
      ? "to replace the token, run `vigocli envoys token renew ID` here. " +
        "If it is no longer needed, run vigocli envoys token revoke ID"
      : `run \`${renewalOf(first)}\`, and put the new token into the group's launch template`;
  return [{ check: "enrollment tokens", result: "warning", title, says: listText(texts), next, count: texts.length }];
}

/** The new token is like the last one, but lasts long enough to end the warning. */
function renewalOf({ group, token }: GroupReport): string {
  if (token === null) return `vigocli envoys token create ${quoted(group)} --ttl 30d`;
  return `${renewalCommand(token.id)}${token.expiresMs - token.madeMs < dayMs ? " --ttl 1d" : ""}`;
}

function growsForMs({ token }: GroupReport): number {
  return token?.state === "valid" ? token.leftMs : 0;
}

function expiryText({ id, pattern, expiresMs }: Omit<IssuedEnrollmentToken, "isRevoked">): string {
  return `${shortId(id)} for ${pattern} expires at ${wallText(expiresMs)}`;
}

function groupText({ group, machines, token }: GroupReport): string {
  const size = `${countText(machines, "machine")} here`;
  if (token?.state === "valid") return `${expiryText(token)} (its group has ${size})`;
  return `the group ${group} has ${size} and no valid token (${endText(token)})`;
}

function endText(token: GroupToken | null): string {
  if (token === null) return "none is known here";
  const id = shortId(token.id);
  if (token.state === "expired") return `${id} expired at ${wallText(token.expiresMs)}`;
  return token.state === "revoked" ? `${id} was revoked` : `${id} was cancelled with its bolt's membership`;
}

function listText(texts: readonly string[]): string {
  const more = texts.length > tokensNamed ? `, and ${texts.length - tokensNamed} more` : "";
  return `${texts.slice(0, tokensNamed).join(", ")}${more}`;
}
