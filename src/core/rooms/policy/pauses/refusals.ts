/** The refusals of the pauses room. */
import type { Refusal } from "../../../kernel/refusal.ts";
import { pauseLimits } from "../../../roster/pause-rows.ts";

export const busy: Refusal = { code: "BUSY", message: "Too many bolts wait for a row here.", retryAfterS: 2 };

export const reasonTooLong: Refusal = {
  code: "REQUEST_INVALID",
  message: `The reason must not exceed ${pauseLimits.reasonBytes} bytes.`,
  next: "run the same command with a shorter reason",
};

export function notAMember(phase: string): Refusal {
  const message = `This server is in the phase "${phase}"; only a member of a spanner can freeze or hold machines.`;
  return { code: "NOT_A_MEMBER", message, next: "vigocli spanner status" };
}

export function tooMany(kind: "freeze" | "hold", most: number): Refusal {
  const next =
    kind === "freeze" ? "end some with `vigocli config unfreeze`, or use one wider pattern" : "vigocli envoys release";
  return { code: "TOO_MANY_PAUSES", message: `${most} ${kind}s are in force, which is the limit.`, next };
}

export function agentTooOld(hostname: string): Refusal {
  return {
    code: "AGENT_TOO_OLD",
    message: `The agent on ${hostname} is too old to support holds, and would keep applying its policy.`,
    value: hostname,
    next: "stop vigo on the machine, or upgrade it with vigocli envoys upgrade",
  };
}

export function whichFreeze(count: number): Refusal {
  const next =
    "find the id with `vigocli config freezes`, then run `vigocli config unfreeze ID`. To end every freeze, add --all";
  return { code: "PAUSE_AMBIGUOUS", message: `${count} freezes are in force, so you must name one.`, next };
}

export function noSuchFreeze(which: string): Refusal {
  const message = "No freeze with this id or pattern is in force here.";
  return { code: "PAUSE_UNKNOWN", message, value: which, next: "vigocli config freezes" };
}

export function envoyUnknown(text: string): Refusal {
  const message = "This bolt knows no envoy of this name or key.";
  const next = "check the name with `vigocli envoys list`. If the machine has just enrolled, ask its own bolt";
  return { code: "ENVOY_UNKNOWN", message, value: text, next };
}

export function envoyAmbiguous(text: string, count: number): Refusal {
  return { code: "ENVOY_AMBIGUOUS", message: `${count} envoys match.`, value: text, next: "give the full key" };
}

export function shortNameAmbiguous(text: string, hostnames: readonly string[]): Refusal {
  const message = `Several machines have this short name, such as ${hostnames.join(" and ")}; nothing was frozen.`;
  const next = `give one full hostname, or the pattern '${text}.*' for all of them`;
  return { code: "ENVOY_AMBIGUOUS", message, value: text, next };
}

/** These two go to other bolts. */
export const notHeard: Refusal = { code: "ROWS_WAIT", message: "The row has not reached this bolt." };
export const overHere: Refusal = { code: "PAUSE_UNKNOWN", message: "By the clock of this bolt it is over." };
