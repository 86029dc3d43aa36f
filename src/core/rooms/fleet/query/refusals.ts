/** The refusals of the query room, which answers questions about the envoys and runs of the whole fleet. */
import type { EnvoySource } from "../../../protocol/envoys.ts";
import type { RunQuery } from "../../../protocol/runs.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { silentAdvice } from "../../../protocol/bolt-advice.ts";

export const busy: Refusal = {
  code: "BUSY",
  message: "Too many questions about the fleet are under way here.",
  retryAfterS: 5,
};

export function noFleetHere(phase: string): Refusal {
  return {
    code: "NOT_A_MEMBER",
    message: `This server is in the phase "${phase}" and knows of no fleet.`,
    next: "vigocli spanner status",
  };
}

export function cursorInvalid(cursor: string): Refusal {
  return {
    code: "CURSOR_INVALID",
    message: "This cursor is not valid for this sort order.",
    value: cursor.slice(0, 64),
    next: "ask for the first page, without a cursor",
  };
}

export function offsetInvalid(offset: number, hasCursor: boolean): Refusal {
  return {
    code: "OFFSET_INVALID",
    message: hasCursor
      ? "A page begins at an offset or after a cursor, not at both."
      : "An offset works only on the rows that this bolt holds, not with source=fanout.",
    value: `${offset}`,
    next: hasCursor ? "leave out one of the two" : "ask without source=fanout, or by cursor",
  };
}

export const factsAreCopied: Refusal = {
  code: "FACT_FILTER_INVALID",
  message: "A filter by facts reads the copies that this bolt holds, so it does not work with source=fanout.",
  next: "ask without source=fanout; the answer says how old each copy is",
};

export const factsHaveNoPast: Refusal = {
  code: "FACT_FILTER_INVALID",
  message: "Only the present facts of a machine are kept, so they cannot be filtered or counted at a vector.",
  next: "ask without the vector",
};

export function vectorInvalid(part: string): Refusal {
  return {
    code: "VECTOR_INVALID",
    message: "A vector names each bolt once, as BOLT:INCARNATION.VERSION with commas between.",
    value: part.slice(0, 64),
    next: "take the vector of another answer, as -o json shows it",
  };
}

export function versionGone(version: string): Refusal {
  return {
    code: "VERSION_GONE",
    message: "This version of the fleet is no longer kept.",
    value: version,
    next: "ask without --at",
  };
}

export function envoyUnknown(text: string, silent: readonly string[]): Refusal {
  if (silent.length === 0) {
    const message = "No bolt serves an envoy of this name or key.";
    const next =
      "check the name with `vigocli envoys list`. " +
      "If the machine has just enrolled or is moving, run vigocli envoys expected";
    return { code: "ENVOY_UNKNOWN", message, value: text, next };
  }
  return {
    code: "ANSWERS_MISSING",
    message: `No bolt that answered serves such an envoy; ${silent.join(", ")} did not answer.`,
    value: text,
    next: silentAdvice(silent),
  };
}

export function envoyAmbiguous(text: string, count: number): Refusal {
  return { code: "ENVOY_AMBIGUOUS", message: `${count} envoys match; give more of the key.`, value: text };
}

export function runUnknown(
  { envoy, number }: Pick<RunQuery, "envoy" | "number">,
  silent: readonly EnvoySource[],
  departed: readonly EnvoySource[],
): Refusal {
  const namesOf = (bolts: readonly EnvoySource[]): string => bolts.map(({ name }) => name).join(", ");
  const value = number === null ? (envoy ?? "") : `${envoy ?? ""} ${number}`;
  const next = "vigocli runs list";
  const lost =
    departed.length === 0 ? "" : `; runs of this machine were left on ${namesOf(departed)} (no longer in the spanner)`;
  if (silent.length === 0)
    return {
      code: "RUN_UNKNOWN",
      message: `No such run is stored for a machine of this name or key${lost}.`,
      value,
      next,
    };
  const message = `No bolt that answered keeps such a run; ${namesOf(silent)} did not answer.`;
  return { code: "ANSWERS_MISSING", message, value, next: "vigocli spanner status" };
}

export const policyNotWorkedOut: Refusal = {
  code: "BUSY",
  message: "This server is still working out which machines have applied the new policy.",
  retryAfterS: 2,
};
