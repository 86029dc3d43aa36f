/**
 * What the operator of a simulated run knows: every request that was sent, the answer that it got, and every step and
 * fault so far. The judges of the promises draw their conclusions from this, and from the simulated machines.
 */
import { enrollmentTokenId } from "../../src/core/fleet-model/statement.ts";
import { errorOf } from "../../src/core/kernel/errors/catalog.ts";
import type { AdminRequest } from "../../src/core/protocol/admin.ts";
import type { ScenarioEvent } from "../scenario/grammar.ts";
import { orderIn } from "../world/orders.ts";
import type { SimProcess } from "../world/process.ts";
import type { SentRequest } from "../invariants/oracle.ts";

/** A server lost what it had stored between two moments, because its disk was emptied or restored from a backup. */
export interface Rewind {
  readonly server: SimProcess;
  /** When the backup was taken; 0 for an empty disk. */
  readonly toUs: number;
  readonly atUs: number;
  /** True if the server has started with the notice of this restore. */
  isTold?: boolean;
  /** True while such a server has peers and cannot have caught up with any, and once it may have. */
  isBehind?: boolean;
  hasCaughtUp?: boolean;
  /** The first life of the server that could tell without a notice: by its host, its lost database or rows of its own. */
  signEpoch?: number;
}

export type TokenTerms = Pick<Extract<AdminRequest, { type: "token-create" }>, "pattern" | "count" | "ttlMs">;

export class History {
  /** In the order in which they were sent. */
  readonly requests: SentRequest[] = [];
  /** The steps and faults that have begun. */
  readonly events: ScenarioEvent[] = [];
  readonly rewinds: Rewind[] = [];

  /** The terms of the enrollment token that a request orders, if it does. A renewal has those of the token that it names. */
  tokenTermsOf(request: AdminRequest): TokenTerms | undefined {
    if (request.type !== "token-renew") return request.type === "token-create" ? request : undefined;
    const made = this.requests.find(
      ({ answer }) =>
        answer?.type === "token-created" && answer.token !== null && enrollmentTokenId(answer.token) === request.token,
    );
    const old = made === undefined ? undefined : this.tokenTermsOf(made.request);
    return old && { pattern: old.pattern, count: request.count ?? old.count, ttlMs: request.ttlMs ?? old.ttlMs };
  }

  /** Whether a disk has gone back at that moment or later, up to `untilUs`: that of one of these servers, or of any. */
  hasRewoundSince(sinceUs: number, servers?: readonly SimProcess[], untilUs = Infinity): boolean {
    return this.rewinds.some(
      ({ server, atUs }) => atUs >= sinceUs && atUs <= untilUs && servers?.includes(server) !== false,
    );
  }

  /**
   * Whether the server lacks at `atUs`, by a rewind, what it stored at `storedUs`. A later backup brings back what an
   * earlier one took.
   */
  hasForgotten(server: SimProcess, storedUs: number, atUs = Infinity): boolean {
    let diskUs = atUs;
    for (const rewind of this.rewinds.toReversed()) {
      if (rewind.server !== server || rewind.atUs < storedUs || rewind.atUs > diskUs) continue;
      if (rewind.toUs <= storedUs) return true;
      diskUs = rewind.toUs;
    }
    return false;
  }
}

/** An order is `uncertain` when it has no answer, or a refusal whose code says that it may have been carried out. */
export function outcomeOf({ answer }: SentRequest): "confirmed" | "refused" | "uncertain" {
  if (answer === null) return "uncertain";
  if (answer.type !== "refused") return "confirmed";
  return errorOf(answer.refusal.code).retry === "check first" ? "uncertain" : "refused";
}

export function isDryRun(request: AdminRequest): boolean {
  return orderIn(request)?.dryRun === true;
}
