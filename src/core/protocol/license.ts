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
  /** Its own count and the age of that; null without a beacon. */
  readonly envoys: number;
  readonly ageMs: number | null;
  /** The limit of its own license, and the maximum of `weighed`. */
  readonly limit: number;
  readonly weighed: number;
  /** One sentence. */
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
  /** Envoys that enrolled here and have not checked in; each uses a seat. */
  readonly expected: number;
  readonly bolts: readonly CountedBolt[];
  readonly stage: LicenseStage;
  /** One sentence. */
  readonly why: string;
  /** The time from which enrollments are blocked; null without one. */
  readonly blockedAtMs: number | null;
  /** The time used for the count, and the clock of this bolt. */
  readonly nowMs: number;
  readonly clockMs: number;
}

/** The license as other rooms use it in a turn. */
export interface LicenseView {
  report(): LicenseReport;
  /** The refusal for another enrollment; null when there is a seat. */
  refusal(): Refusal | null;
}

export type LicenseRequest =
  /** The license and the count of each bolt. */
  { readonly type: "licence" };

export type LicenseAnswer = {
  readonly type: "licence";
  readonly licence: LicenseReport;
  /** By the key of a bolt what its license allows, where that is known. */
  readonly limits?: Readonly<Record<string, number>>;
};
