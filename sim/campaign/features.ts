/**
 * Counts in how many seeds each two features have met. A feature counts when a scenario has its step, fault or setting,
 * whether or not the two overlap in time.
 */
import { isEphemeralPattern } from "../../src/core/pattern/ephemeral.ts";
import type { Scenario, ScenarioEvent } from "../scenario/grammar.ts";
import { hasBandwidth } from "../scenario/network-forms.ts";
import { countsOf, type Coverage } from "./coverage.ts";

type Test = (scenario: Scenario) => boolean;
type Kind = Extract<ScenarioEvent, { do: string }>["do"] | Extract<ScenarioEvent, { fault: string }>["fault"];

function step(isMeant: (event: ScenarioEvent) => boolean): Test {
  return ({ steps }) => steps.some(isMeant);
}

function kinds(...meant: Kind[]): Test {
  return step((event) => meant.includes("do" in event ? event.do : event.fault));
}

function crate(name: "choices" | "team"): Test {
  return step((event) => "lines" in event && event.lines.some(({ crates }) => crates.includes(name)));
}

const features: Readonly<Record<string, Test>> = {
  authors: kinds("set-authors"),
  clocks: kinds("clock-jump", "clock-drift", "clock-freeze"),
  cloud: kinds("cloud-group"),
  conditions: crate("choices"),
  damage: kinds(
    "disk-rot",
    "disk-lose-tail",
    "copy-rot",
    "copy-lose-tail",
    "agent-damage",
    "stream-corrupt",
    "certificate-ends",
    "new-tls-key",
    "swap-addresses",
    "take-address",
    "misdirect",
  ),
  disks: kinds("disk-full", "disk-read-only", "disk-fsync"),
  drains: kinds("drain"),
  ephemeral: step((event) => "do" in event && event.do === "make-token" && isEphemeralPattern(event.hostnames)),
  expansion: crate("team"),
  freezes: kinds("freeze", "hold", "vigo-hold"),
  guard: step((event) => "plan" in event && event.plan?.guardMs !== undefined),
  harm: step((event) => "harm" in event && event.harm !== undefined),
  licenses: kinds("install-license"),
  lines: ({ network }) => hasBandwidth(network),
  load: (scenario) => scenario.bolts.costs !== undefined || kinds("slow", "agent-slow")(scenario),
  membership: kinds("join", "leave", "remove"),
  noise: kinds("machines-reboot", "machines-go-off", "machines-retire", "machines-arrive", "resource-flakes"),
  partitions: kinds("partition", "isolate", "one-way", "bridge", "ring"),
  restores: kinds("restore", "old-image"),
  rollouts: step(
    (event) => ("plan" in event && event.plan !== undefined) || ("staged" in event && event.staged === true),
  ),
  standby: ({ bolts }) => Object.values(bolts.each).some(({ peers }) => peers?.standby !== undefined),
  takeovers: kinds("takeover"),
  upgrades: kinds("upgrade", "install-agents"),
};

function pairsOf(names: readonly string[]): string[] {
  return names.flatMap((one, at) => names.slice(at + 1).map((other) => `${one}+${other}`));
}

/** The entries for what a seed has reached. */
export function pairsIn(scenario: Scenario): string[] {
  const present = Object.entries(features).flatMap(([name, has]) => (has(scenario) ? name : []));
  return pairsOf(present).map((pair) => `pair ${pair}`);
}

/** The seeds of every pair, the rarest first. It is empty if no pair was counted. */
export function featurePairs(reached: Coverage): Coverage {
  const met = countsOf("pair", reached);
  const pairs = Object.keys(met).length === 0 ? [] : pairsOf(Object.keys(features));
  return Object.fromEntries(pairs.map((pair) => [pair, met[pair] ?? 0] as const).sort(([, a], [, b]) => a - b));
}
