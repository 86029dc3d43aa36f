/**
 * The end of a scenario, and the checks of its size and times: expectations that come too late, sums that no run could
 * hold in memory, and the number of servers.
 */
import type { Complaint, Path } from "../../src/adapters/yaml/problem.ts";
import { boltsMax } from "../world/link-conditions.ts";
import { periodOf, stateOf } from "./expectations.ts";
import type { Fault } from "./fault-forms.ts";
import type { Scenario, ScenarioEvent } from "./grammar.ts";
import { sitesOf } from "./sites.ts";
import { expectedEvents, mostEvents } from "./rates.ts";

type Complain = (path: Path, complaint: Complaint) => void;

/** The moment at which a fault ends, µs; its start if it has no end. */
export function endOfFault(fault: Fault): number {
  return ("until" in fault ? fault.until : undefined) ?? fault.at;
}

/** The end of the last fault, µs. */
export function healedAt({ steps }: Scenario): number {
  return Math.max(0, ...steps.filter((event) => "fault" in event).map(endOfFault));
}

/** The end of the run, µs. */
export function endOf(scenario: Scenario): number {
  return Math.max(0, ...scenario.steps.map(lastMomentOf)) + scenario.settle;
}

function lastMomentOf(event: ScenarioEvent): number {
  if ("fault" in event) return endOfFault(event);
  if (event.do === "switch-off-drained") return event.until;
  return event.at + ("apart" in event ? (event.on.length - 1) * event.apart : 0);
}

/** Finds expectations that are never checked. */
export function checkTimes(scenario: Scenario, complain: Complain, warn: Complain): void {
  const endUs = endOf(scenario);
  scenario.expect.forEach((expectation, at) => {
    const state = stateOf(expectation);
    const { from = 0, until = Infinity } = periodOf(expectation);
    if (until <= from) {
      const message = `An expectation ends after it begins, and this one begins at ${from / 1e6}s.`;
      complain(["expect", at, "until"], { message, value: `${until / 1e6}s` });
    }
    const checkedUs = "at" in expectation ? expectation.at : Math.min(until, endUs);
    if (checkedUs > endUs) {
      const message = `The run ends at ${endUs / 1e6}s, before this is checked; raise settle or check earlier.`;
      complain(["expect", at, "at"], { message, value: `${checkedUs / 1e6}s` });
    }
    if (from > endUs) {
      const message = `The run ends at ${endUs / 1e6}s, before this begins; raise settle or begin earlier.`;
      complain(["expect", at, "from"], { message, value: `${from / 1e6}s` });
    }
    if ("since" in state && state.since > checkedUs) {
      const message = `This is last checked at ${checkedUs / 1e6}s, before its since begins.`;
      complain(["expect", at], { message, value: `${state.since / 1e6}s` });
    }
  });
  warnOfEmptyReplays(scenario, warn);
}

function warnOfEmptyReplays({ steps }: Scenario, warn: Complain): void {
  const capturedUs = new Map<string, number>();
  for (const step of steps) {
    if ("fault" in step && step.fault === "capture")
      capturedUs.set(step.bolt, Math.min(step.at, capturedUs.get(step.bolt) ?? Infinity));
  }
  steps.forEach((step, at) => {
    if (!("fault" in step) || step.fault !== "replay" || (capturedUs.get(step.bolt) ?? Infinity) < step.at) return;
    const message = "This replays nothing; put the fault capture for this bolt before it.";
    warn(["steps", at, "bolt"], { message, value: step.bolt });
  });
}

export function agentsStartedBy(step: ScenarioEvent): number {
  if ("do" in step && step.do === "enroll-hosts") return step.hostnames.length;
  if ("fault" in step && (step.fault === "machines-arrive" || step.fault === "machines-scale")) return mostEvents(step);
  if ("fault" in step && step.fault === "cloud-resize") return step.size;
  if ("fault" in step && step.fault === "cloud-group") {
    const { at, until, size, lifetime = Infinity, killed } = step;
    const kills = killed === undefined ? 0 : expectedEvents({ at, until, rate: killed }, size);
    return size + kills + Math.ceil((size * Math.max(0, until - at)) / lifetime);
  }
  return "apart" in step ? step.envoys * step.on.length : 0;
}

export function agentCount({ steps }: Pick<Scenario, "steps">): number {
  return steps.reduce((sum, step) => sum + agentsStartedBy(step), 0);
}

/** A limit on the sum of `of` over all steps. `field` is where the complaint points. */
interface Budget {
  readonly what: string;
  readonly field: string;
  readonly max: number;
  readonly of: (step: ScenarioEvent, agents: number) => number;
}

const noise = (step: ScenarioEvent): number => ("count" in step ? step.count * step.to.length : 0);
const budgets: readonly Budget[] = [
  { what: "agents", field: "envoys", max: 5_000_000, of: agentsStartedBy },
  {
    what: "repetitions of faults",
    field: "every",
    max: 1_000_000,
    of: (step) => ("every" in step ? Math.max(0, Math.ceil((step.until - step.at) / step.every)) : 0),
  },
  {
    what: "events at a rate",
    field: "rate",
    max: 100_000,
    of: (step, agents) => ("fault" in step && "rate" in step ? expectedEvents(step, agents) : 0),
  },
  { what: "datagrams of noise", field: "count", max: 5_000_000, of: noise },
  {
    what: "bytes of noise",
    field: "bytes",
    max: 2 ** 31,
    of: (step) => ("bytes" in step ? noise(step) * step.bytes : 0),
  },
  { what: "rows of floods", field: "rows", max: 1_000_000, of: (step) => ("rows" in step ? step.rows : 0) },
];

/** Complains at the step with which a sum passes its limit, or that `share` of it. */
export function checkSums({ steps }: Scenario, complain: Complain, share = 1): void {
  const agents = agentCount({ steps });
  for (const { what, field, max: whole, of } of budgets) {
    const max = Math.floor(whole * share);
    let sum = 0;
    const at = steps.findIndex((step) => (sum += of(step, agents)) > max);
    if (at >= 0) complain(["steps", at, field], { message: `This makes ${sum} ${what}; at most ${max} are played.` });
  }
}

/** Checks that each server and site has a name of its own, and that all fit into one world. `counted` are b1, b2, and so on. */
export function checkServers(scenario: Scenario, counted: readonly string[], complain: Complain): void {
  const { bolts, steps } = scenario;
  const names = new Set(counted);
  const add = (value: string, path: Path): void => {
    if (names.has(value)) complain(path, { message: "Another server has this name already.", value });
    else if (names.add(value).size === boltsMax + 1)
      complain(path, { message: `With this one there are more than ${boltsMax} servers.`, value });
  };
  bolts.also?.forEach((name, at) => add(name, ["bolts", "also", at]));
  steps.forEach((step, at) => {
    if ("fault" in step && (step.fault === "clone" || step.fault === "thief")) add(step.as, ["steps", at, "as"]);
  });
  for (const [name, { step }] of sitesOf(scenario)) add(name, ["steps", step, "site"]);
}

/** The moments of all steps and faults, and of the ends of faults. */
export function momentsOfEvents({ steps }: Scenario): number[] {
  return steps.flatMap((event) => ("fault" in event ? [event.at, endOfFault(event)] : event.at));
}
