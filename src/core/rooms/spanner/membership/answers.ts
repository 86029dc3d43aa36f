/**
 * Answers requests to join, and limits the rate of join attempts and of the rows that operators order.
 *
 * An admitted key gets its ADMIT row with all ancestors in row order, in pages of at most 64 KiB. A row fixes its
 * ancestors, so every bolt cuts the same pages, and each page may come from a different bolt. A member that has
 * lost its database gets all rows: otherwise it would continue its own log from the middle and fork it (AD-29).
 */
import {
  refundLimit,
  takeFromLimit,
  rateLimitWait,
  type RateLimit,
  type RateLimits,
} from "../../../kernel/rate-limit.ts";
import type { RowId } from "../../../kernel/id.ts";
import { refused, type Outcome, type Refusal } from "../../../kernel/refusal.ts";
import { secondUs, type Micros } from "../../../kernel/time.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import { ancestryOf, rowBytes } from "../../../roster/exchange.ts";
import type { Roster } from "../../../roster/roster.ts";
import { joinBytesMax, rowLimits, signatureBytes, type SignedRow } from "../../../roster/row.ts";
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
export const pageBytes: number = 60 * 1024;

/** The most pages that `joinBytesMax` and an ADMIT can fill, since a page ends only where the next row does not fit. */
export const joinPagesMax: number = Math.ceil(joinBytesMax / (pageBytes - rowLimits.rowBytes - signatureBytes)) + 1;

type Pages = readonly (readonly SignedRow[])[];

/**
 * The pages of the last answers, by their ADMIT or, for all rows, by the size of the roster. Cutting them walks all rows,
 * which would make a join quadratic if it were done for each page.
 */
const recentAnswers = new WeakMap<Roster, Map<RowId | number, Pages>>();
const recentAnswersMax = 16;

/** One page of the answer, or of all rows if `isWhole`. A page past the last is empty but has the page count. */
export function admittedPage(roster: Roster, admit: RowId, page: number, isWhole = false): PeerReply {
  const recent = recentAnswers.get(roster) ?? new Map<RowId | number, Pages>();
  const key = isWhole ? roster.size() : admit;
  const pages = recent.get(key) ?? pagesOf(isWhole ? roster.index.all() : ancestryOf(roster, admit));
  recentAnswers.set(roster, new Map([...recent.set(key, pages)].slice(-recentAnswersMax)));
  return { type: "admitted", admit, rows: pages[page] ?? [], page, pages: pages.length };
}

/** Cuts rows into pages, each as full as it gets. */
function pagesOf(rows: readonly SignedRow[]): Pages {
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

/** Sends the requested page. A successful attempt does not count against the rate limit of its source. */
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

/** Counts a join attempt of a network source (AD-12, T5). Returns a refusal if the source has none left. */
export function takeAttempt(attempts: RateLimits, source: string, now: Micros): Refusal | null {
  const waitUs = rateLimitWait(attempts, source, limits, now);
  if (waitUs > 0) return rateLimited(Math.ceil(waitUs / secondUs));
  takeFromLimit(attempts, source, limits, now);
  return null;
}

/** Refunds an attempt that ended in an admission, so that reading a long answer page by page is never throttled. */
export function returnAttempt(attempts: RateLimits, source: string): void {
  refundLimit(attempts, source, limits);
}

/**
 * The rate limit on this bolt's rows of the kinds that are not urgent, by `canWait` (AD-22, T25). It is half the
 * rate at which other bolts accept one author's rows (BO-12), so joins and removals always have room and no honest bolt
 * is throttled. The burst allows a thousand invites and as many pins.
 */
export const statementPace: RateLimit = { burst: 2_048, every: 2 * secondUs, namesMax: 1 };

function canWait(order: LogOrder): boolean {
  if (order.type === "append") return order.isUrgent !== true;
  return ["mint", "revoke", "pin", "claim", "standby"].includes(order.type);
}

const own = "own";

/** Refuses an order that exceeds that limit; null when it may be written. */
export function checkPace(order: LogOrder, { statements }: MembershipState, now: Micros): Outcome<never> | null {
  const waitUs = canWait(order) ? rateLimitWait(statements, own, statementPace, now) : 0;
  return waitUs === 0 ? null : refused(refusals.tooManyStatements(Math.ceil(waitUs / secondUs)));
}

/** Counts an order whose row is about to be written. */
export function countStatement(order: LogOrder, { statements }: MembershipState, now: Micros): void {
  if (canWait(order)) takeFromLimit(statements, own, statementPace, now);
}
