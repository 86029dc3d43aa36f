/**
 * Whether an expected state holds now. Reads the status reports of bolts and the answers to steps, in the words of the
 * JSON output, which scenarios use too.
 */
import type { EnvoyJson } from "../../src/adapters/terminal/envoy-listing.ts";
import type { BoltJson, StatusJson } from "../../src/adapters/terminal/status-json.ts";
import { assertNever, required } from "../../src/core/kernel/assert.ts";
import type { BoltId, EnvoyId } from "../../src/core/kernel/id.ts";
import { parseHostname } from "../../src/core/pattern/hostname.ts";
import { runPageMax } from "../../src/core/protocol/durable.ts";
import { servingBolts } from "../check/placements.ts";
import type { SimProcess } from "../world/process.ts";
import type { State, spannerStates } from "./expectation-forms.ts";
import { policyText } from "./publish.ts";
import type { HeldInvite, ScenarioRun } from "./scenario-run.ts";
import { codeOf } from "./scenario-run.ts";

/** Whether the state holds now. */
export function holds(run: ScenarioRun, state: State): boolean {
  if ("that" in state) return holdsEverywhere(run, state.that);
  if ("members" in state) return everyViewHas(run, state.members);
  if ("joined" in state) return isJoinAnswer(run, state.bolt, ["joined"]) === state.joined;
  if ("bolt" in state && "refused" in state) return isJoinAnswer(run, state.bolt, state.refused);
  if ("answer" in state) return state.is.includes(run.answers.get(state.answer) ?? "");
  if ("token" in state) return admits(run, state.token, state.admits);
  if ("envoy" in state && "refused" in state) {
    return state.refused.includes(run.envoys.get(state.envoy)?.refusal ?? "");
  }
  if ("envoy" in state && "served_by" in state) return servedBy(run, state.envoy) === state.served_by;
  if ("envoy" in state) return matchesEnvoy(run, state);
  if ("noted" in state) return (run.noteCounts.get(state.noted) ?? 0) > 0;
  if ("bolt" in state) return statusOf(run.bolt(state.bolt))?.phase === state.is;
  return holdsOn(run, run.bolt(state.on), state);
}

type On = Extract<State, { on: string }>;

/** The status of a bolt; null while it is down. */
export function statusOf(process: SimProcess): StatusJson | null {
  return process.status();
}

function holdsOn(run: ScenarioRun, process: SimProcess, state: On): boolean {
  if ("copy_of" in state) return run.pairOf(run.bolt(state.copy_of))?.state() === state.is;
  const status = statusOf(process);
  if (status === null) return false;
  if ("sees" in state) return sees(status, run.bolt(state.sees).id, state);
  if ("holds_of" in state) {
    return (process.bolt()?.replicaOf(run.bolt(state.holds_of).id)?.tree.size ?? 0) === state.envoys;
  }
  if ("rows_of" in state) {
    return (process.bolt()?.roster.ofAuthor(run.bolt(state.rows_of).id).length ?? 0) <= state.at_most;
  }
  if ("busiest_second" in state) return run.checkIns.busiestSecond(process, state.since) <= state.busiest_second;
  if ("counts" in state) return countersMatch(process, state.counts);
  if ("serves" in state) return process.bolt()?.ledger.held() === state.serves;
  if ("counted" in state) return status.licence.counted === state.counted;
  if ("licence" in state) return status.licence.stage === state.licence;
  if ("gives" in state) return policyText(process.bolt()?.policy ?? null) === state.gives;
  if ("isolated" in state) return status.isolated === state.isolated;
  if ("multicast" in state) return (status.multicastWorks === true) === (state.multicast === "works");
  if ("owner_of" in state) return owner(process, state.owner_of) === state.is;
  if ("contested" in state) return status.contested.length > 0 === state.contested;
  if ("alarm" in state) return status.alarms.some(({ kind }) => kind === state.alarm);
  if ("undone" in state) return status.undone.length > 0 === state.undone;
  if ("foreign" in state) return status.foreign.length > 0 === state.foreign;
  if ("evidence" in state) return (run.evidenceCounts.get(process) ?? 0) > 0 === state.evidence;
  return inviteState(process, invite(run, state.invite)) === state.is;
}

function holdsEverywhere(run: ScenarioRun, what: (typeof spannerStates)[number]): boolean {
  const members = memberStatuses(run);
  if (members.length < 2) return false;
  switch (what) {
    case "all rosters equal":
      return new Set(members.map(({ process }) => process.bolt()?.roster.digest())).size === 1;
    case "everyone sees everyone fresh":
      return members.every(({ status }) => otherReports(status).every(({ marks }) => !isStale(marks)));
    case "every link is up":
      return members.every(({ status }) => otherReports(status).every(({ linkUp }) => linkUp === true));
    case "no alarm anywhere":
      return members.every(({ status }) => status.alarms.length === 0);
    case "nothing contested":
      return members.every(({ status }) => status.contested.length === 0);
    case "nothing undone":
      return members.every(({ status }) => status.undone.length === 0);
    case "every envoy served":
      return run.envoys.size > 0 && [...run.envoys.keys()].every((envoy) => servedBy(run, envoy) !== "nobody");
    case "one policy everywhere":
      return new Set(members.map(({ status }) => status.policy?.row ?? null)).size === 1;
    case "nothing pending":
      return run.pending().length === 0;
    default:
      return assertNever(what);
  }
}

/** The only bolt that serves an agent by the agent's own placement; `nobody` for none or several. */
export function servedBy(run: ScenarioRun, hostname: string): string {
  const envoy = run.envoys.get(hostname);
  const [first, ...others] = envoy === undefined ? [] : servingBolts(envoy, run.world.processes);
  return first === undefined || others.length > 0 ? "nobody" : first.name;
}

/** A bolt's counters of its own envoys; null while it is down. */
export function countersOf(process: SimProcess): BoltJson["counters"] | null {
  return process.bolt()?.counters() ?? null;
}

function countersMatch(process: SimProcess, wanted: Partial<BoltJson["counters"]>): boolean {
  const counters = countersOf(process);
  return Object.entries(wanted).every(([name, count]) => counters?.[name as keyof typeof wanted] === count);
}

type Health = Pick<EnvoyJson, "status" | "drift">;

/** The state of an agent at the bolt that serves it, as text. */
export function envoyText(run: ScenarioRun, hostname: string): string {
  const agent = run.envoys.get(hostname);
  const [by] = agent === undefined ? [] : servingBolts(agent, run.world.processes);
  const vital = agent === undefined ? undefined : by?.bolt()?.served.get(agent.id);
  if (agent === undefined || by === undefined || vital === undefined) return "served by nobody";
  const { status, drift }: Health = vital.health;
  return `${status}, drift ${drift}, ${vital.isOffline ? "offline" : "online"}, runs ${runsOnDisk(by, agent.id)}`;
}

type EnvoyState = Exclude<Extract<State, { envoy: string }>, { served_by: string } | { refused: string[] }>;

/** Whether the bolt that serves an agent has it in this state. */
function matchesEnvoy(run: ScenarioRun, { envoy, status, drift, offline, runs }: EnvoyState): boolean {
  const agent = run.envoys.get(envoy);
  const [by] = agent === undefined ? [] : servingBolts(agent, run.world.processes);
  const vital = agent === undefined ? undefined : by?.bolt()?.served.get(agent.id);
  if (agent === undefined || by === undefined || vital === undefined) return false;
  const health: Health = vital.health;
  if (status !== undefined && health.status !== status) return false;
  if (drift !== undefined && health.drift !== drift) return false;
  if (offline !== undefined && vital.isOffline !== offline) return false;
  return runs === undefined || runsOnDisk(by, agent.id) === runs;
}

function runsOnDisk(process: SimProcess, envoy: EnvoyId): number {
  const page = process.disk.load({
    ...{ type: "runs", envoy, number: null, status: null, sinceMs: null, beforeMs: null, after: null },
    ...{ outcomes: false, limit: runPageMax },
  });
  return page.type === "runs" ? page.runs.length : 0;
}

function isStale(marks: readonly string[]): boolean {
  return marks.includes("stale") || marks.includes("never heard");
}

function otherReports(status: StatusJson): StatusJson["bolts"] {
  return status.bolts.filter(({ id }) => id !== status.self);
}

function memberStatuses(run: ScenarioRun): { readonly process: SimProcess; readonly status: StatusJson }[] {
  return run.world.processes.flatMap((process) => {
    const status = statusOf(process);
    return status?.phase === "member" ? [{ process, status }] : [];
  });
}

function everyViewHas(run: ScenarioRun, names: readonly string[]): boolean {
  const wanted = new Set<BoltId>(run.bolts(names).map(({ id }) => id));
  const members = memberStatuses(run);
  return (
    members.length > 0 &&
    members.every(({ process }) => {
      const view = required(process.bolt(), "a member is not running").roster.view();
      return view.members.length === wanted.size && view.members.every(({ id }) => wanted.has(id));
    })
  );
}

/** The members in the view of each member. */
export function membersText(run: ScenarioRun): string {
  const seen = new Map<string, string[]>();
  for (const { process } of memberStatuses(run)) {
    const { members } = required(process.bolt(), "a member is not running").roster.view();
    const names = members.map(({ name }) => name).join(", ");
    seen.set(names, [...(seen.get(names) ?? []), process.name]);
  }
  const views = [...seen].map(([names, by]) => `${by.join(", ")} ${by.length === 1 ? "has" : "have"} ${names}`);
  return views.length === 0 ? "nobody is a member" : views.join("; ");
}

function isJoinAnswer(run: ScenarioRun, bolt: string, codes: readonly string[]): boolean {
  const last = run.joinAnswers.get(run.bolt(bolt))?.at(-1);
  return last !== undefined && codes.includes(codeOf(last));
}

function invite(run: ScenarioRun, name: string): HeldInvite | undefined {
  return run.invites.get(name);
}

/** Whether a token admits the expected keys, in all views together. */
function admits(run: ScenarioRun, name: string, expected: "nobody" | "one" | "at most one" | string[]): boolean {
  const mint = invite(run, name)?.bundle.mint;
  const keys = new Set<BoltId>();
  for (const process of run.world.processes) {
    const token = mint === undefined ? undefined : process.bolt()?.roster.view().invites.get(mint);
    for (const admit of token?.admits ?? []) if (admit.counts) keys.add(admit.key);
  }
  if (expected === "nobody") return keys.size === 0;
  if (expected === "one") return keys.size === 1;
  if (expected === "at most one") return keys.size <= 1;
  const wanted = run.bolts(expected).map(({ id }) => id);
  return keys.size === wanted.length && wanted.every((id) => keys.has(id));
}

function sees(status: StatusJson, id: BoltId, state: Extract<State, { sees: string }>): boolean {
  const report = status.bolts.find((one) => one.id === id);
  if (report === undefined) return false;
  if (!(state.marked ?? []).every((mark) => report.marks.includes(mark))) return false;
  if ((state.not ?? []).some((mark) => report.marks.includes(mark))) return false;
  return state.by === undefined || report.heardBy === state.by;
}

function owner(process: SimProcess, hostname: string): string {
  const parsed = parseHostname(hostname);
  const roster = process.bolt()?.roster;
  const found = parsed.ok ? roster?.routing().route(parsed.value) : undefined;
  return found?.owner.name ?? "nobody";
}

function inviteState(
  process: SimProcess,
  held: HeldInvite | undefined,
): Extract<State, { invite: string }>["is"] | "none" {
  const bolt = process.bolt();
  if (held === undefined || bolt === null) return "none";
  const found = bolt.invites().find(({ id }) => id === held.bundle.mint);
  return found?.state ?? "none";
}
