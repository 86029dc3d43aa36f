/** Finds the parts of a scenario that real processes cannot play, before anything starts. */
import { loadServerConfig } from "../../../src/adapters/config/find-config.ts";
import type { Complaint, Path } from "../../../src/adapters/yaml/problem.ts";
import type { RealNetwork } from "../../report/verdict-text.ts";
import { agentsStartedBy, endOf } from "../../scenario/bounds.ts";
import { stateOf } from "../../scenario/expectations.ts";
import { isEverydayFault, type Fault } from "../../scenario/fault-forms.ts";
import type { Scenario, ScenarioEvent } from "../../scenario/grammar.ts";
import { isLinkFault } from "../../scenario/link-faults.ts";
import { boltNames } from "../../scenario/load.ts";
import { lan } from "../../scenario/network-forms.ts";
import { mixesReleases } from "../../scenario/releases.ts";
import { hasProcessors } from "../../scenario/load-watch.ts";
import { whyNotReal } from "../../scenario/steps.ts";
import { hostsMax } from "../network/preflight.ts";
import { checkOwnPolicy } from "./own-policy.ts";
import { serverYaml, settingsOf } from "./server-settings.ts";
import { serverNames, usualPorts } from "./site.ts";

type Complain = (path: Path, complaint: Complaint) => void;

/**
 * Each server and agent is a process of 60 to 100 MiB. In network namespaces a server takes two hosts: one for its
 * agents.
 */
const limits = { servers: hostsMax / 2, agents: 100, hours: 1 };

const aimed = "A signal cannot be aimed at a moment inside a process; use crash or agent-crash.";
const disk = "Real disks can be filled, lost and put back, but do not fail in this way.";
const misbehaving = "The real programs do not misbehave on request.";
const ownSpeed = "Real processes work at the speed of this machine; vigosim bench herd measures one under load.";
const drawn = "Only the simulator draws events by chance; use agent-crash, enroll, take-out or resource-fails.";

const unplayable: Readonly<Partial<Record<Fault["fault"], string>>> = {
  "crash-at-effect": aimed,
  "crash-at-write": aimed,
  "agent-crash-at-write": aimed,
  "disk-read-only": disk,
  "disk-fsync": disk,
  "disk-slow": disk,
  "copy-full": disk,
  slow: ownSpeed,
  "agent-slow": ownSpeed,
  "agent-leave": "Only the simulator plays ephemeral machines; use agent-crash.",
  flood: misbehaving,
  "agent-deaf": misbehaving,
  "lost-answer": "The network cannot pick one answer out of a TLS stream.",
  "stream-corrupt": "The network does not change TCP segments, and no bit can be flipped inside a process.",
  misdirect: "Each address has one host; use take-address or swap-addresses.",
  "agent-rename": "All agents share the hostname of this machine; use the step rename.",
};

/** The faults that need a network although they are not faults of links. */
const ofAddresses: readonly Fault["fault"][] = ["capture", "replay", "noise", "move", "take-address", "swap-addresses"];

const unobservable = {
  rows_of: "No command counts the rows of one author.",
  busiest_second: "The load of one second depends on this machine.",
  load_of: ownSpeed,
  agents_waiting: "No command shows which agents are connected; use `that: every envoy served`.",
};

/** The places in a scenario that need network namespaces, because loopback has no links to disturb. */
export function networkNeeds({ steps, network }: Scenario): Path[] {
  const needs = (event: ScenarioEvent): boolean =>
    "fault" in event && (isLinkFault(event) || ofAddresses.includes(event.fault));
  const isSlow = (network.between ?? network.lines ?? network.bandwidth) !== undefined || network.latency.max > lan.max;
  return [
    ...(isSlow ? [["network"]] : []),
    ...steps.flatMap((event, at) => (needs(event) ? [["steps", at, "fault"]] : [])),
  ];
}

export function checkPlayable(scenario: Scenario, on: RealNetwork | undefined, complain: Complain): void {
  if (scenario.exercise !== undefined)
    complain(["exercise"], { message: "Only the simulator plays an exercise; take this line out." });
  scenario.steps.forEach((event, at) => {
    const [field, value] = "do" in event ? ["do", event.do] : ["fault", event.fault];
    const message = "do" in event ? whyNotReal(event) : isEverydayFault(event) ? drawn : unplayable[event.fault];
    if (message !== undefined) complain(["steps", at, field], { message, value });
    if ("keeps_removals" in event && event.keeps_removals === true)
      complain(["steps", at, "keeps_removals"], { message: "A real disk is put back as it was copied." });
    if ("fault" in event && event.fault === "disk-rot" && (event.in === "runs" || event.in === "journal"))
      complain(["steps", at, "in"], {
        message: "A running server's records cannot be picked out of its file.",
        value: event.in,
      });
  });
  scenario.expect.forEach((expectation, at) => {
    for (const [value, message] of Object.entries(unobservable))
      if (value in stateOf(expectation)) complain(["expect", at], { message, value });
  });
  for (const path of on === "loopback" ? networkNeeds(scenario) : [])
    complain(path, { message: "Loopback has no links of its own; use --on netns." });
  const { agents } = scenario;
  if (hasProcessors(scenario)) complain(["bolts"], { message: ownSpeed });
  if (agents?.backoff === false || agents?.spread === false) complain(["agents"], { message: misbehaving });
  checkOwnPolicy(scenario, complain);
  if (mixesReleases(scenario)) complain(["bolts"], { message: "Real processes all run one release." });
  checkSize(scenario, complain);
  checkSettings(scenario, complain);
}

function checkSize(scenario: Scenario, complain: Complain): void {
  const tooMany = (count: number, what: keyof typeof limits): Complaint => ({
    message: `This makes ${count} ${what}; at most ${limits[what]} are played.`,
  });
  const servers = serverNames(scenario).length;
  if (servers > limits.servers) complain(["bolts", "count"], tooMany(servers, "servers"));
  let agents = 0;
  const at = scenario.steps.findIndex((step) => (agents += agentsStartedBy(step)) > limits.agents);
  if (at >= 0) complain(["steps", at, "envoys"], tooMany(agents, "agents"));
  if (endOf(scenario) > limits.hours * 3_600_000_000)
    complain(["steps"], {
      message: "Real time cannot be skipped, and with settle these steps take more than an hour.",
    });
}

/** Refuses the settings that the simulator accepts and server.yaml does not. */
function checkSettings(scenario: Scenario, complain: Complain): void {
  const address = { host: "127.0.0.1", ...usualPorts };
  for (const name of boltNames(scenario).slice(0, limits.servers)) {
    const text = serverYaml(scenario, settingsOf(scenario, name), address);
    const read = loadServerConfig({
      option: "server.yaml",
      environment: {},
      workingFolder: "/",
      hostname: name,
      readText: () => text,
    });
    const [problem] = read.ok ? [] : read.problems;
    if (problem !== undefined)
      return complain(["bolts"], { message: `vigosrv would refuse ${problem.path} of ${name}: ${problem.message}` });
  }
}
