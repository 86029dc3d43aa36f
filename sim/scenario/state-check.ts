/**
 * Decides whether a state that a scenario expects, such as `{on: b1, sees: b3, marked: [stale]}`, holds now. A state
 * has no type tag, so its form is recognized by its fields (expectation-forms.ts defines them). The facts come from the
 * status reports of bolts and the answers to steps, in the words of the JSON output, which scenarios use too.
 */
import { checkName } from "../../src/adapters/status/check-names.ts";
import { problemsOf } from "../../src/adapters/status/finding.ts";
import type { BoltJson, StatusJson } from "../../src/adapters/status/status-json.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { State, spannerStates } from "./expectation-forms.ts";
import { isLoadState, loadHolds } from "./load-forms.ts";
import { isMachineState } from "./machine-state-forms.ts";
import type { ObservedBolt, ObservedRun } from "./observed.ts";
import { sharedName } from "./publish.ts";

/** Whether the state holds now. */
export function holds(run: ObservedRun, state: State): boolean {
  if (isMachineState(state)) return run.machines(state).holds;
  if ("that" in state) return holdsEverywhere(run, state.that);
  if (isLoadState(state)) return run.load !== undefined && loadHolds(run.load, state);
  if ("members" in state) return everyViewHas(run, state.members, state.on);
  if ("up" in state) return run.bolt(state.bolt).isUp() === state.up;
  if ("joined" in state) return isJoinAnswer(run, state.bolt, ["joined"]) === state.joined;
  if ("bolt" in state && "refused" in state) return isJoinAnswer(run, state.bolt, state.refused);
  if ("answer" in state)
    return state.is.includes(run.answer(state.answer) ?? "") && state.confirmed !== run.isUnconfirmed(state.answer);
  if ("token" in state) return admits(run, state.token, state.admits);
  if ("envoy" in state && "refused" in state) return state.refused.includes(run.refusalOf(state.envoy) ?? "");
  if ("envoy" in state && "served_by" in state) return servedBy(run, state.envoy) === state.served_by;
  if ("applied" in state) return run.appliedText(state.envoy) === state.applied;
  if ("envoy" in state) return matchesEnvoy(run, state);
  if ("noted" in state) return run.wasNoted(state.noted);
  if ("bolt" in state) return run.bolt(state.bolt).status()?.phase === state.is;
  return holdsOn(run, run.bolt(state.on), state);
}

type On = Extract<State, { on: string }>;

/** The states that are judged by the view of one bolt, which the field `on` names. */
function holdsOn(run: ObservedRun, bolt: ObservedBolt, state: On): boolean {
  if ("copy_of" in state) return run.bolt(state.copy_of).copyState() === state.is;
  const status = bolt.status();
  if (status === null) return false;
  if ("check" in state) return resultOf(bolt, state.check) === state.is;
  if ("sees" in state) return sees(status, run.bolt(state.sees).id, state);
  if ("holds_of" in state) return bolt.holdsOf(run.bolt(state.holds_of).id) === state.envoys;
  if ("rows_of" in state) return bolt.rowsOf(run.bolt(state.rows_of).id) <= state.at_most;
  if ("busiest_second" in state) return bolt.busiestSecond(state.since) <= state.busiest_second;
  if ("counts" in state) return countersMatch(bolt, state.counts);
  if ("serves" in state) return bolt.serves() === state.serves;
  if ("counted" in state) return status.licence.counted === state.counted;
  if ("license" in state) return status.licence.stage === state.license;
  if ("gives" in state) return bolt.policyText() === sharedName(state.gives, run.folders);
  if ("rollout" in state) {
    const { state: word = "none", wave } = bolt.rollout() ?? {};
    return word === state.rollout && wave === (state.wave ?? wave);
  }
  if ("rivals" in state) return (status.rivals?.count ?? 0) === state.rivals;
  if ("machines_ahead" in state) return (status.ahead?.machines ?? 0) === state.machines_ahead;
  if ("isolated" in state) return status.isolated === state.isolated;
  if ("multicast" in state) return (status.multicastWorks === true) === (state.multicast === "works");
  if ("owner_of" in state) return (bolt.ownerOf(state.owner_of) ?? "nobody") === state.is;
  if ("contested" in state) return status.contested.length > 0 === state.contested;
  if ("alarm" in state) return status.alarms.some(({ kind }) => kind === state.alarm);
  if ("undone" in state) return status.undone.length > 0 === state.undone;
  if ("foreign" in state) return status.foreign.length > 0 === state.foreign;
  if ("evidence" in state) return bolt.hasEvidence() === state.evidence;
  const mint = run.mintOf(state.invite);
  return mint !== undefined && bolt.inviteState(mint) === state.is;
}

/** The worst result of one of a bolt's checks. */
export function resultOf(bolt: ObservedBolt, check: string): string {
  return problemsOf(bolt.findings()).find((one) => checkName(one.check) === checkName(check))?.result ?? "ok";
}

/** The servers that make up the whole, or why there is none. One member of several would always agree with itself. */
export function wholeOf(run: ObservedRun): Seen[] | string {
  const isAlone = run.bolts().length === 1;
  const members = memberStatuses(run, isAlone ? ["member", "standalone"] : ["member"]);
  if (members.length >= (isAlone ? 1 : 2)) return members;
  return isAlone ? "no member is up" : "fewer than two members are up";
}

/** What speaks against a state of the whole spanner in one member's status, as phrases that follow its name. */
export const objections = {
  "everyone sees everyone fresh": (status: StatusJson): string[] =>
    otherReports(status).flatMap(({ name, marks }) => (isStale(marks) ? `sees ${name} as ${marks.join(", ")}` : [])),
  "every link is up": (status: StatusJson): string[] =>
    otherReports(status).flatMap(({ name, linkUp }) => (linkUp === true ? [] : `has no link to ${name}`)),
  "no alarm anywhere": ({ alarms }: StatusJson): string[] => alarms.map(({ kind }) => `has the alarm ${kind}`),
  "nothing contested": ({ contested }: StatusJson): string[] =>
    contested.map((one) => `sees ${one.loserPattern} of ${one.loser} lose to ${one.winnerPattern} of ${one.winner}`),
  "nothing undone": ({ undone }: StatusJson): string[] => undone.map(({ says }) => `lists as undone: ${says}`),
};

/** The states of the whole spanner. */
function holdsEverywhere(run: ObservedRun, what: (typeof spannerStates)[number]): boolean {
  const members = wholeOf(run);
  if (typeof members === "string") return false;
  switch (what) {
    case "all rosters equal":
      return new Set(members.map(({ status }) => status.digest)).size === 1;
    case "every envoy served":
      return run.hostnames().length > 0 && run.hostnames().every((envoy) => servedBy(run, envoy) !== "nobody");
    case "one policy everywhere":
      return new Set(members.map(({ status }) => status.policy?.row ?? null)).size === 1;
    case "nothing pending":
      return run.pending().length === 0;
    default:
      return members.every(({ status }) => objections[what](status).length === 0);
  }
}

/** The only bolt that serves an agent by the agent's own placement; `nobody` for none or several. */
export function servedBy(run: ObservedRun, hostname: string): string {
  const [first, ...others] = run.servings(hostname);
  return first === undefined || others.length > 0 ? "nobody" : first.bolt;
}

function countersMatch(bolt: ObservedBolt, wanted: Partial<BoltJson["counters"]>): boolean {
  const counters = bolt.counters();
  return Object.entries(wanted).every(([name, count]) => counters?.[name as keyof typeof wanted] === count);
}

type EnvoyState = Exclude<
  Extract<State, { envoy: string }>,
  { served_by: string } | { refused: string[] } | { applied: string }
>;

/** Whether the bolt that serves an agent has it in this state. */
function matchesEnvoy(run: ObservedRun, { envoy, status, drift, offline, runs }: EnvoyState): boolean {
  const [by] = run.servings(envoy);
  const health = by?.health();
  if (by === undefined || health === undefined) return false;
  if (status !== undefined && health.status !== status) return false;
  if (drift !== undefined && health.drift !== drift) return false;
  if (offline !== undefined && health.isOffline !== offline) return false;
  return runs === undefined || by.runsOnDisk() === runs;
}

export function isStale(marks: readonly string[]): boolean {
  return marks.includes("stale") || marks.includes("never heard");
}

function otherReports(status: StatusJson): StatusJson["bolts"] {
  return status.bolts.filter(({ id }) => id !== status.self);
}

interface Seen {
  readonly bolt: ObservedBolt;
  readonly status: StatusJson;
}

export function memberStatuses(run: ObservedRun, phases: readonly StatusJson["phase"][] = ["member"]): Seen[] {
  return run.bolts().flatMap((bolt) => {
    const status = bolt.status();
    return status !== null && phases.includes(status.phase) ? [{ bolt, status }] : [];
  });
}

function everyViewHas(run: ObservedRun, names: readonly string[], on: string | undefined): boolean {
  const wanted = new Set<string>(names.map((name) => run.bolt(name).id));
  const members = memberStatuses(run).filter(({ bolt }) => on === undefined || bolt.name === on);
  return (
    members.length > 0 &&
    members.every(({ bolt }) => {
      const seen = bolt.members();
      return seen.length === wanted.size && seen.every(({ id }) => wanted.has(id));
    })
  );
}

function isJoinAnswer(run: ObservedRun, bolt: string, codes: readonly string[]): boolean {
  const last = run.bolt(bolt).lastJoinAnswer();
  return last !== undefined && codes.includes(last);
}

/** The keys that an invite has admitted, in all views together. */
export function admittedBy(run: ObservedRun, invite: string): Set<string> {
  const mint = run.mintOf(invite);
  return new Set(mint === undefined ? [] : run.bolts().flatMap((bolt) => bolt.admittedBy(mint)));
}

function admits(run: ObservedRun, name: string, expected: "nobody" | "one" | "at most one" | string[]): boolean {
  const keys = admittedBy(run, name);
  if (expected === "nobody") return keys.size === 0;
  if (expected === "one") return keys.size === 1;
  if (expected === "at most one") return keys.size <= 1;
  const wanted = expected.map((bolt) => run.bolt(bolt).id);
  return keys.size === wanted.length && wanted.every((id) => keys.has(id));
}

function sees(status: StatusJson, id: BoltId, state: Extract<State, { sees: string }>): boolean {
  const report = status.bolts.find((one) => one.id === id);
  if (report === undefined) return false;
  if (!(state.marked ?? []).every((mark) => report.marks.includes(mark))) return false;
  if ((state.not ?? []).some((mark) => report.marks.includes(mark))) return false;
  return state.by === undefined || report.heardBy === state.by;
}
