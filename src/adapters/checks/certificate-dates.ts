/**
 * What follows from the dates of certificates, for real and simulated servers alike: how long a new one lasts, when one
 * is renewed, and what the checks say of it.
 */
import { wallText } from "../../core/kernel/time.ts";
import type { Finding } from "../status/finding.ts";

export interface Validity {
  readonly beginsMs: number;
  readonly endsMs: number;
}

const dayMs = 86_400_000;
/** The server renews a certificate this long before its end, and warns of one no earlier. */
const renewBeforeMs = 30 * dayMs;
const renewEveryMs = 3_600_000;
/** The longest that browsers take for a server certificate. */
const leafDaysMax = 825;
const caDays = 7_300;
// Clocks of clients that are a little behind must not find the certificate from the future.
const backdatedMs = dayMs;
/**
 * No correct clock shows an earlier time. A CA covers at least the twenty years from this date, whatever the clock said
 * when it was made.
 */
const earliestMs = Date.UTC(2026, 0, 1);

export const harm = "browsers and monitoring refuse it";

export function newCaValidity(nowMs: number): Validity {
  return { beginsMs: Math.min(nowMs - backdatedMs, earliestMs), endsMs: Math.max(nowMs, earliestMs) + caDays * dayMs };
}

/** A server certificate lasts 825 days, but only `within` the time of its CAs. */
export function newLeafValidity(within: Validity, nowMs: number): Validity {
  const beginsMs = Math.max(Math.min(nowMs, within.endsMs) - backdatedMs, within.beginsMs);
  return { beginsMs, endsMs: Math.min(beginsMs + leafDaysMax * dayMs, within.endsMs) };
}

/** The date that calls for another certificate; null when neither does. */
export function dateToRenew({ beginsMs, endsMs }: Validity, nowMs: number): "end" | "beginning" | null {
  if (endsMs < nowMs + renewBeforeMs) return "end";
  return beginsMs > nowMs ? "beginning" : null;
}

/** A certificate cannot outlast or predate its CAs, so at the limits of their period a new one would be no better. */
export function isAtLimit(own: Validity, limits: Validity, nowMs: number): boolean {
  return own.beginsMs > nowMs ? own.beginsMs <= limits.beginsMs : own.endsMs >= limits.endsMs;
}

/** A running server tries a renewal once an hour, and at once after its clock was set. */
export function mayTryRenewal(triedMs: number | undefined, nowMs: number): boolean {
  return Math.abs(nowMs - (triedMs ?? Infinity)) >= renewEveryMs;
}

/** `what` is the subject of the title, such as "The CA". */
export function dateProblem(
  what: string,
  { beginsMs, endsMs }: Validity,
  nowMs: number,
): Pick<Finding, "result" | "title" | "says"> | null {
  if (endsMs <= nowMs)
    return { result: "failed", title: `${what} has expired`, says: `expired at ${wallText(endsMs)}; ${harm}` };
  if (beginsMs > nowMs) {
    const says = `is not valid until ${wallText(beginsMs)}; ${harm}, unless this clock is wrong`;
    return { result: "failed", title: `${what} is not valid yet`, says };
  }
  // ACME clients renew when a third of the lifetime is left, so a short certificate is overdue only after that.
  if (endsMs - nowMs > Math.min(renewBeforeMs, (endsMs - beginsMs) / 4)) return null;
  return { result: "warning", title: `${what} expires soon`, says: `expires at ${wallText(endsMs)}` };
}
