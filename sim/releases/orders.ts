/**
 * Stands between today's operator and a bolt of ab8d57b0, where real ones have vigocli and the REST API. An
 * option that the release lacks is refused, and a list that its answers lack is empty.
 */
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { EnvoyFilter, EnvoyReport } from "../../src/core/protocol/envoys.ts";

const fieldsOfThen = `actor address after at beforeMs bolt bound bundle by choice comment consent count cursor cut descending draft
  dryRun envoy filter former from genesis hostname invite isForward key kind leaveBehind leaver limit linkLocal
  number offset on onSigning order pattern pin policy query readPreference recovery recoveryKey report request
  result row sent settings sinceMs sort stacks successor terms to token tokenSeed tree ttlMs type verb version
  wantsLive withoutCopy`;

/** Today's vigocli adds these without being asked, and that of the release does the same without them. */
const unasked = ["push", "rollback", "isConfirmed"];

const knownFields: ReadonlySet<string> = new Set([...fieldsOfThen.split(/\s+/u), ...unasked]);

/** A request that the release does not know. Its bolt refuses it with NOT_SUPPORTED, and writes that in its journal. */
const unknownRequest: AdminRequest = { type: "run-trend", span: "day" };

export function requestOfThen(request: AdminRequest): AdminRequest {
  return hasLaterOption(request) ? unknownRequest : request;
}

function hasLaterOption(request: AdminRequest): boolean {
  if (request.type === "journal-list" && request.envoy !== undefined) return true;
  if (request.type === "envoy-counts" && request.by !== undefined) return true;
  if ("filter" in request && isLaterFilter(request.filter)) return true;
  return Object.entries(request).some(([field, value]) => !knownFields.has(field) && (value ?? false) !== false);
}

function isLaterFilter(filter: EnvoyFilter): boolean {
  return filter.policyState !== null || filter.facts !== undefined || Object.values(filter).some(Array.isArray);
}

export function answerOfToday(answer: AdminAnswer): AdminAnswer {
  if (answer.type === "envoys") return { ...answer, envoys: answer.envoys.map(rowOfToday) };
  if (answer.type === "envoy") return { ...answer, envoy: rowOfToday(answer.envoy) };
  if (answer.type === "envoy-counts")
    return { ...answer, policyState: { applied: 0, pending: 0, "no-policy": 0, unknown: answer.total } };
  if (answer.type === "policy-changes") return { ...answer, texts: [] };
  const hasCopies =
    answer.type === "journal-entries" || answer.type === "journal-verified" || answer.type === "token-list";
  return hasCopies ? { ...answer, copies: [] } : answer;
}

function rowOfToday(row: EnvoyReport): EnvoyReport {
  return { ...row, policyState: "unknown" };
}
