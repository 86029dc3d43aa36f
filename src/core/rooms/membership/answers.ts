/**
 * Answers to join proofs, and the rate limits on joining and on statements of operators.
 *
 * The answer to an admitted key is its ADMIT with all ancestry in row order, cut into pages of at most 64 KiB. The
 * ancestry of a row is fixed by the row, so every holder cuts the same pages, and each may come from another one
 * (AD-9). A member that returns gets all rows: with less it would write its own log anew from the middle (AD-29).
 */
import { refundLimit, takeFromLimit, rateLimitWait, type RateLimit, type RateLimits } from "../../kernel/rate-limit.ts";
import type { RowId } from "../../kernel/id.ts";
import { refused, type Outcome, type Refusal } from "../../kernel/refusal.ts";
import { secondUs, type Micros } from "../../kernel/time.ts";
import type { PeerReply } from "../../protocol/peer.ts";
import { ancestryOf, rowBytes } from "../../roster/exchange.ts";
import type { Roster } from "../../roster/roster.ts";
import type { SignedRow } from "../../roster/row.ts";
import { compareSignedRows } from "../../roster/row-index.ts";
import { isReturn } from "./claim-check.ts";
import { rateLimited } from "./refusals.ts";
import * as refusals from "./refusals.ts";
import {
  membershipLimits,
  type MembershipState,
  type MembershipContext,
  type Redemption,
  type MembershipRoom,
  type LogOrder,
} from "./state.ts";

/** Bytes of rows in a page: 64 KiB less the message around them. */
const pageBytes = 60 * 1024;

/** One page; a page past the last is empty and says how many there are. */
export function admittedPage(roster: Roster, admit: RowId, page: number, isWhole = false): PeerReply {
  const pages = pagesOf(isWhole ? roster.index.all().toSorted(compareSignedRows) : ancestryOf(roster, admit));
  return { type: "admitted", admit, rows: pages[page] ?? [], page, pages: pages.length };
}

/** Cuts rows into pages, each as full as it gets. */
export function pagesOf(rows: readonly SignedRow[]): readonly (readonly SignedRow[])[] {
  const pages: SignedRow[][] = [];
  let current: SignedRow[] = [];
  let bytes = 0;
  for (const row of rows) {
    const more = rowBytes(row);
    if (current.length > 0 && bytes + more > pageBytes) {
      pages.push(current);
      current = [];
      bytes = 0;
    }
    current.push(row);
    bytes += more;
  }
  if (current.length > 0) pages.push(current);
  return pages;
}

/** Answers the requested page; an attempt that ends so costs its source nothing. */
export function answerAdmitted(
  redemption: Redemption,
  admit: RowId,
  room: MembershipRoom,
  ctx: MembershipContext,
): void {
  if (redemption.source !== null) returnAttempt(room.state.attempts, redemption.source);
  const isWhole = isReturn(redemption.proof.message.claim);
  ctx.respond(redemption.call, admittedPage(ctx.world.roster, admit, redemption.page, isWhole));
}

/** Refuses the join, with a note for the audit. */
export function answerRefused(
  redemption: Redemption,
  refusal: Refusal,
  ctx: MembershipContext,
  row: SignedRow | null = null,
): void {
  ctx.note({ what: "join-refused", about: redemption.proof.message.claim.key, detail: refusal.code });
  ctx.respond(redemption.call, { type: "refused", refusal, row });
}

const limits: RateLimit = { burst: 20, every: 3 * secondUs, namesMax: membershipLimits.sources };

/** Counts an attempt of a network source to join (AD-12, T5); the refusal when it has none left. */
export function takeAttempt(attempts: RateLimits, source: string, now: Micros): Refusal | null {
  const waitUs = rateLimitWait(attempts, source, limits, now);
  if (waitUs > 0) return rateLimited(Math.ceil(waitUs / secondUs));
  takeFromLimit(attempts, source, limits, now);
  return null;
}

/**
 * Takes back an attempt that ended in an admission, so a joiner that reads a long answer page by page is never held up.
 */
export function returnAttempt(attempts: RateLimits, source: string): void {
  refundLimit(attempts, source, limits);
}

/**
 * The pace of statements that can wait (AD-22, T25): half of that at which others accept rows of one author (BO-12), so
 * that joins and removals always find room, and no honest bolt is held back. The burst is a thousand invites and as
 * many pins.
 */
export const statementPace: RateLimit = { burst: 2_048, every: 2 * secondUs, namesMax: 1 };

const canWait: ReadonlySet<LogOrder["type"]> = new Set(["mint", "revoke", "pin", "claim", "policy", "standby"]);
const own = "own";

/** The refusal of an order above the pace; null when it may be written. */
export function checkPace(order: LogOrder, { statements }: MembershipState, now: Micros): Outcome<never> | null {
  // A ROLLBACK row waits with the POLICY row after it, and only that one is counted.
  const waitUs = canWait.has(order.type === "rollback" ? "policy" : order.type)
    ? rateLimitWait(statements, own, statementPace, now)
    : 0;
  return waitUs === 0 ? null : refused(refusals.tooManyStatements(Math.ceil(waitUs / secondUs)));
}

/** Counts an order whose row is about to be written. */
export function countStatement(order: LogOrder, { statements }: MembershipState, now: Micros): void {
  if (canWait.has(order.type)) takeFromLimit(statements, own, statementPace, now);
}
