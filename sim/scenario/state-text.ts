/** Says what a run has in place of a state that was expected of it. */
import type { StatusJson } from "../../src/adapters/status/status-json.ts";
import { fewOf } from "../world/names.ts";
import type { State } from "./expectation-forms.ts";
import { actualLoadText, isLoadState } from "./load-forms.ts";
import { isMachineState } from "./machine-state-forms.ts";
import type { ObservedBolt, ObservedRun } from "./observed.ts";
import { admittedBy, holds, isStale, memberStatuses, objections, resultOf, servedBy, wholeOf } from "./state-check.ts";

/** Adds to a failure what its machines have, the load, or that its bolt is off, on which no state holds. */
function reasonText(run: ObservedRun, state: State): string {
  if (isMachineState(state)) return `; ${run.machines(state).actual}`;
  if (isLoadState(state) && run.load !== undefined) return `; it was ${actualLoadText(run.load, state)}`;
  return "on" in state && state.on !== undefined && !run.bolt(state.on).isUp() ? `; ${state.on} is off` : "";
}

/** The actual value, where a few words describe it. */
export function actualText(run: ObservedRun, state: State): string {
  const reason = reasonText(run, state);
  if (reason !== "" || isMachineState(state)) return reason;
  if ("that" in state) return holds(run, state) ? "" : `; ${spannerText(run, state.that)}`;
  if ("token" in state) {
    const keys = admittedBy(run, state.token);
    return `; it admitted ${fewOf(run.bolts().flatMap(({ id, name }) => (keys.has(id) ? name : []))) || "nobody"}`;
  }
  if ("answer" in state)
    return `; it was ${run.answer(state.answer) ?? "never given"}${run.isUnconfirmed(state.answer) ? ", and not confirmed" : ""}`;
  if ("envoy" in state && "served_by" in state) return `; it was ${servedBy(run, state.envoy)}`;
  if ("envoy" in state && "refused" in state) return `; it was ${run.refusalOf(state.envoy) ?? "taken"}`;
  if ("busiest_second" in state) return `; it was ${run.bolt(state.on).busiestSecond(state.since)}`;
  if ("applied" in state) return `; it was ${run.appliedText(state.envoy)}`;
  if ("envoy" in state) return `; it was ${envoyText(run, state.envoy)}`;
  if ("counts" in state) return `; it was ${valueText(run.bolt(state.on).counters() ?? {})}`;
  if ("members" in state) return `; ${membersText(run)}`;
  if ("up" in state) return "";
  if ("bolt" in state && "is" in state) return `; it was ${run.bolt(state.bolt).status()?.phase ?? "down"}`;
  if ("bolt" in state) return `; its last join got ${run.bolt(state.bolt).lastJoinAnswer() ?? "no answer"}`;
  if (!("on" in state)) return "";
  const actual = actualOn(run, state);
  if (actual !== undefined) return `; it was ${actual}`;
  const status = run.bolt(state.on).status();
  const shown = status === null ? ["has not started"] : shownBy(status, state);
  return shown.length === 0 ? "" : `; ${state.on} ${fewOf(shown)}`;
}

function actualOn(run: ObservedRun, state: Extract<State, { on: string }>): string | number | undefined {
  const bolt = run.bolt(state.on);
  if ("check" in state) return resultOf(bolt, state.check);
  if ("gives" in state) return bolt.policyText();
  if ("rollout" in state) {
    const rollout = bolt.rollout();
    return rollout === null ? "none" : `${rollout.state} in wave ${rollout.wave}`;
  }
  if ("rivals" in state) return bolt.status()?.rivals?.count ?? 0;
  if ("machines_ahead" in state) return bolt.status()?.ahead?.machines ?? 0;
  if ("serves" in state) return bolt.serves() ?? undefined;
  if ("counted" in state) return bolt.status()?.licence.counted;
  if ("license" in state) return bolt.status()?.licence.stage;
  if ("owner_of" in state) return bolt.ownerOf(state.owner_of) ?? "nobody";
  if ("holds_of" in state) return bolt.holdsOf(run.bolt(state.holds_of).id);
  if ("rows_of" in state) return bolt.rowsOf(run.bolt(state.rows_of).id);
  if ("copy_of" in state) return run.bolt(state.copy_of).copyState();
  if ("sees" in state) {
    const peer = bolt.status()?.bolts.find(({ id }) => id === run.bolt(state.sees).id);
    return peer === undefined ? "not listed" : `${peer.marks.join(", ") || "without marks"}, by ${peer.heardBy}`;
  }
  const mint = "invite" in state ? run.mintOf(state.invite) : undefined;
  return mint === undefined ? undefined : bolt.inviteState(mint);
}

/** What a bolt shows, for the states that only say whether it shows something. */
function shownBy(status: StatusJson, state: State): string[] {
  const orElse = (phrases: string[], none: string): string[] => (phrases.length > 0 ? phrases : [none]);
  if ("alarm" in state) return orElse(objections["no alarm anywhere"](status), "has no alarm");
  if ("contested" in state) return objections["nothing contested"](status);
  if ("undone" in state) return objections["nothing undone"](status);
  if ("foreign" in state) return status.foreign.map(({ from }) => `hears another spanner from ${from}`);
  if (!("isolated" in state || "multicast" in state)) return [];
  const heard = status.bolts.filter(({ id, marks }) => id !== status.self && !isStale(marks));
  return orElse(
    heard.map(({ name, heardBy }) => `hears ${name} by ${heardBy}`),
    "hears nobody",
  );
}

function spannerText(run: ObservedRun, what: Extract<State, { that: string }>["that"]): string {
  if (what === "every envoy served") {
    const unserved = run.hostnames().filter((hostname) => servedBy(run, hostname) === "nobody");
    if (unserved.length > 0) return `nobody serves ${fewOf(unserved)}`;
    if (run.hostnames().length === 0) return "no agent was started";
  }
  const members = wholeOf(run);
  if (typeof members === "string") return members;
  switch (what) {
    case "every envoy served":
      return "";
    case "all rosters equal":
      return run.rosterGaps?.(members.map(({ bolt }) => bolt.name)) ?? valuesText(run, rosterText);
    case "one policy everywhere":
      return valuesText(run, (bolt) => bolt.policyText());
    case "nothing pending":
      return fewOf(
        run.pending().map((order) => `${order} has no answer`),
        "; ",
      );
    default:
      return fewOf(
        members.flatMap(({ bolt, status }) => objections[what](status).map((one) => `${bolt.name} ${one}`)),
        "; ",
      );
  }
}

function rosterText(bolt: ObservedBolt): string {
  const status = bolt.status();
  return `${status?.rows ?? 0} rows with the digest ${status?.digest?.slice(0, 8) ?? "none"}`;
}

/** The state of an agent at the bolt that serves it, as text. */
function envoyText(run: ObservedRun, hostname: string): string {
  const [by] = run.servings(hostname);
  const health = by?.health();
  if (by === undefined || health === undefined) return "served by nobody";
  return `${health.status}, drift ${health.drift}, ${health.isOffline ? "offline" : "online"}, runs ${by.runsOnDisk()}`;
}

/** The members in the view of each member. */
function membersText(run: ObservedRun): string {
  const namesSeen = (bolt: ObservedBolt): string =>
    bolt
      .members()
      .map(({ name }) => name)
      .join(", ");
  return groupedText(run, namesSeen, (names, by) => `${by.join(", ")} ${by.length === 1 ? "has" : "have"} ${names}`);
}

function valuesText(run: ObservedRun, valueOf: (bolt: ObservedBolt) => string): string {
  return groupedText(run, valueOf, (value, by) => `${value} at ${by.join(", ")}`);
}

/** One phrase for all members with the same value. */
function groupedText(
  run: ObservedRun,
  valueOf: (bolt: ObservedBolt) => string,
  phrase: (value: string, by: readonly string[]) => string,
): string {
  const seen = new Map<string, string[]>();
  for (const { bolt } of memberStatuses(run)) {
    const value = valueOf(bolt);
    seen.set(value, [...(seen.get(value) ?? []), bolt.name]);
  }
  return seen.size === 0 ? "nobody is a member" : [...seen].map(([value, by]) => phrase(value, by)).join("; ");
}

export function valueText(value: unknown): string {
  if (Array.isArray(value)) return value.join(", ");
  if (typeof value !== "object" || value === null) return String(value);
  return Object.entries(value)
    .map(([name, count]) => `${count} ${name}`)
    .join(", ");
}
