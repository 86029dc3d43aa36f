/** The count of envoys against a bolt's license, which limits new enrollments but never check-ins. */
import type { BoltId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";

/**
 * `within`: below nine tenths of the limit. `warning`: near the limit, or near the end of the license. `grace`: the
 * limit is reached, and some more may enroll for some days. `blocked`: no new enrollments.
 */
export type LicenseStage = "within" | "warning" | "grace" | "blocked";

/** The share of one bolt in the count. */
export interface CountedBolt {
  readonly bolt: BoltId;
  readonly name: string;
  /** The number of envoys that the bolt reports. `ageMs` is the age of that number, or null without a beacon. */
  readonly envoys: number;
  readonly ageMs: number | null;
  /** The limit of the bolt's own license. */
  readonly limit: number;
  /** The number of its envoys that are counted. Another bolt's count is capped at its `limit`. */
  readonly weighed: number;
  /** One sentence that explains `weighed`. */
  readonly why: string;
}

export interface LicenseReport {
  readonly mode: "local" | "aggregate";
  /** null: the built-in free tier. */
  readonly id: string | null;
  readonly nodes: number;
  /** null: never. */
  readonly expiresMs: number | null;
  /** Counted envoys, without the expected ones. */
  readonly counted: number;
  /** Further envoys, which have just enrolled, are moving or have lost their bolt; each uses a seat. */
  readonly expected: number;
  readonly bolts: readonly CountedBolt[];
  readonly stage: LicenseStage;
  /** One sentence that explains `stage`. */
  readonly why: string;
  /** The time from which enrollments are blocked; null without one. */
  readonly blockedAtMs: number | null;
  /** The time used for the count, and the clock of this bolt. */
  readonly nowMs: number;
  readonly clockMs: number;
}

/** What the other rooms of a bolt may ask about the license. */
export interface LicenseView {
  report(): LicenseReport;
  /** The refusal for another enrollment once so many seats are freed; null when there is a seat. */
  refusal(freed: number): Refusal | null;
}

export type LicenseRequest =
  /** The license and the count of each bolt. */
  { readonly type: "licence" };

export type LicenseAnswer = {
  readonly type: "licence";
  readonly licence: LicenseReport;
  /** The number of envoys that each bolt's license allows, by the bolt's key, where that is known. */
  readonly limits?: Readonly<Record<string, number>>;
};
