/** Says whether another server is too old for something. Agents are judged by their `softwareLevel` instead. */
import type { Refusal } from "./refusal.ts";
import { isOlderVersion } from "./software-version.ts";

/** What is known of the server: the version that it has told, or what it has said to a request. */
type Evidence =
  | {
      readonly version: string;
      /** The first release that can do it. */
      readonly needed: string;
      /** The verdict on a version without numbers, as of a bolt whose profile has not arrived. False by default. */
      readonly ifUnknown?: boolean;
    }
  | { readonly refusal: Refusal }
  /** Its refusal at a route of the admin API that earlier releases lack. */
  | { readonly atNewRoute: Refusal }
  /** A field of its answer that came with the feature, and that newer servers always send. */
  | { readonly newField: unknown }
  | { readonly reply: { readonly type: string; readonly refusal?: Refusal | null } | null };

/**
 * Where trying does no harm, the caller tries: every release answers REQUEST_INVALID to a request that it does not know.
 * Silence proves nothing. The version decides where an old server would not object, as a standby of 0.2.0 does not when
 * it is told to delete a machine, and keeps the record.
 */
export function isTooOld(evidence: Evidence): boolean {
  if ("version" in evidence) {
    const { version, needed, ifUnknown = false } = evidence;
    return /^\d+\./u.test(version) ? isOlderVersion(version, needed) : ifUnknown;
  }
  if ("newField" in evidence) return evidence.newField === undefined;
  if ("atNewRoute" in evidence) return evidence.atNewRoute.code === "NOT_FOUND";
  if ("refusal" in evidence) return evidence.refusal.code === "REQUEST_INVALID";
  return evidence.reply?.type === "refused" && evidence.reply.refusal?.code === "REQUEST_INVALID";
}
