/**
 * Counts envoys against a license (protocol §7, LI-13, LI-101). Pure functions give the count of each bolt, the sum,
 * and the stage that the sum has reached:
 *
 *   within --nine tenths, or 30 days to its end--> warning --limit--> grace --14 days, or a tenth more--> blocked
 *   any --expired--> blocked
 */
import type { Refusal } from "../../../kernel/refusal.ts";
import { wallText } from "../../../kernel/time.ts";
import type { CountedBolt, LicenseReport, LicenseStage } from "../../../protocol/license.ts";
import { freeNodes } from "./license-checks.ts";
import type { License } from "./terms.ts";

const dayMs = 86_400_000;
/** A license warns for this long before it expires. */
export const warningMs: number = 30 * dayMs;
/** The grace period after the limit is reached, and the share of envoys above the limit that it allows. */
export const graceMs: number = 14 * dayMs;
const graceShare = 0.1;
const warningShare = 0.9;

/** The limits of a license; those of the free tier without one. */
export interface Allowance {
  readonly id: string | null;
  readonly nodes: number;
  readonly expiresMs: number | null;
}

export function allowanceOf(license: License | null): Allowance {
  if (license === null) return { id: null, nodes: freeNodes, expiresMs: null };
  const { id, nodes, expiresMs } = license;
  return { id, nodes, expiresMs };
}

/** The last known count of a bolt. `limit` comes from its license, and is null without a validly signed one. */
export interface ReportedCount extends Pick<CountedBolt, "bolt" | "name" | "envoys" | "ageMs"> {
  readonly isSelf: boolean;
  readonly limit: number | null;
  /** The number of these envoys that other bolts have taken over. */
  readonly takenOver: number;
}

/** The count of a bolt for the sum: never above the limit of its own license, whatever it claims (T57). */
export function countBolt({ bolt, name, envoys, ageMs, isSelf, limit, takenOver }: ReportedCount): CountedBolt {
  const most = limit ?? freeNodes;
  const counted = (weighed: number, why: string): CountedBolt => ({
    bolt,
    name,
    envoys,
    ageMs,
    limit: most,
    weighed,
    why,
  });
  if (isSelf) return counted(envoys, "its own count");
  if (ageMs === null) return counted(0, "never heard");
  const says =
    limit === null ? `its license is not known, so at most ${most} are counted` : `its license is for ${most}`;
  if (takenOver > 0) {
    const weighed = Math.min(most, Math.max(0, envoys - takenOver));
    return counted(weighed, `silent; ${takenOver} of its envoys are with other bolts by now`);
  }
  if (envoys > most) return counted(most, `claims ${envoys}; ${says}`);
  return counted(envoys, "its newest count known here");
}

/** The input of the counting rule. `fullSinceMs`: the time at which the limit was reached; null below it. */
export interface Count {
  readonly mode: LicenseReport["mode"];
  readonly allowance: Allowance;
  readonly bolts: readonly CountedBolt[];
  /** Number of envoys that hold a seat and are not in the counts of `bolts`. */
  readonly expected: number;
  readonly fullSinceMs: number | null;
  readonly nowMs: number;
  readonly clockMs: number;
}

export function reportOf(count: Count): LicenseReport {
  const { mode, allowance, bolts, expected, nowMs, clockMs } = count;
  return { mode, ...allowance, counted: sumOf(bolts), expected, bolts, ...stageOf(count), nowMs, clockMs };
}

/** The number of used seats: counted envoys, and expected ones. */
function seatsOf({ bolts, expected }: Count): number {
  return sumOf(bolts) + expected;
}

function sumOf(bolts: readonly CountedBolt[]): number {
  return bolts.reduce((sum, { weighed }) => sum + weighed, 0);
}

/** The new value of `fullSinceMs`. It is reset only below nine tenths, so a small dip earns no new grace period. */
export function nextFullSince(count: Count): number | null {
  const { allowance, fullSinceMs, nowMs } = count;
  const seats = seatsOf(count);
  // A time in the future comes from a wrong clock, and would prolong the grace period.
  const isWrong = fullSinceMs !== null && fullSinceMs > nowMs + dayMs;
  if (seats >= allowance.nodes) return isWrong ? nowMs : (fullSinceMs ?? nowMs);
  return seats < allowance.nodes * warningShare ? null : fullSinceMs;
}

interface StageReport {
  readonly stage: LicenseStage;
  readonly why: string;
  readonly blockedAtMs: number | null;
}

function stageOf(count: Count): StageReport {
  const { allowance, expected, fullSinceMs, nowMs } = count;
  const { id, nodes, expiresMs } = allowance;
  const counted = seatsOf(count);
  const unseen = expected === 0 ? "" : `, ${expected} of them expected to check in`;
  const sum = `${counted} of ${nodes} nodes are counted${unseen}`;
  if (expiresMs !== null && nowMs >= expiresMs) {
    const why = `The license expired at ${wallText(expiresMs)}; envoys that are enrolled are still served.`;
    return { stage: "blocked", why, blockedAtMs: expiresMs };
  }
  if (counted >= nodes) {
    const most = Math.floor(nodes * (1 + graceShare));
    const untilMs = (fullSinceMs ?? nowMs) + graceMs;
    // The free tier, which has no license id, gets no grace period.
    if (id !== null && counted < most && nowMs < untilMs) {
      const why = `${sum}; up to ${most} are allowed until ${graceEndText(untilMs, allowance)}.`;
      return { stage: "grace", why, blockedAtMs: untilMs };
    }
    const isOver = id !== null && counted < most;
    return { stage: "blocked", why: `${sum}; no more can enroll.`, blockedAtMs: isOver ? untilMs : null };
  }
  const endsSoon = expiresMs !== null && nowMs >= expiresMs - warningMs;
  if (endsSoon)
    return { stage: "warning", why: `The license expires at ${wallText(expiresMs)}.`, blockedAtMs: expiresMs };
  return { stage: counted >= nodes * warningShare ? "warning" : "within", why: `${sum}.`, blockedAtMs: null };
}

function graceEndText(untilMs: number, { expiresMs }: Allowance): string {
  return expiresMs !== null && expiresMs < untilMs
    ? `the license expires at ${wallText(expiresMs)}`
    : wallText(untilMs);
}

/** The refusal for another envoy; null when there is a seat (LI-101). */
export function enrollmentRefusal(count: Count): Refusal | null {
  const { stage, why } = stageOf(count);
  if (stage !== "blocked") return null;
  const { expiresMs } = count.allowance;
  const isExpired = expiresMs !== null && count.nowMs >= expiresMs;
  const refusal = { message: why, next: "vigocli license explain" };
  return isExpired
    ? { code: "LICENSE_EXPIRED", ...refusal }
    : { code: "LICENSE_LIMIT", ...refusal, value: String(seatsOf(count)) };
}
