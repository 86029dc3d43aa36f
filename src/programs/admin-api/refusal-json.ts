/** Refusals as the REST API sends them. This file loads no schemas, because vigocli needs it at its start. */
import type { RefusalJson } from "../../adapters/status/json.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { RefusedJson } from "./verbs/refusal.ts";

/** The answer of any route that refuses. */
export function refusedJson(refusal: Refusal): RefusedJson {
  return { answer: "refused", refusal: refusalJson(refusal), row: null };
}

/** Puts the fields of a refusal into their fixed order. */
export function refusalJson({ code, message, value, next, retryAfterS, details }: Refusal): RefusalJson {
  // The fields that are undefined here are left out of the JSON text.
  return { code, message, value, next, retryAfterS, details } as RefusalJson;
}
