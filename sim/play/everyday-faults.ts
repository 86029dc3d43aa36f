/**
 * Plays the faults of an ordinary day. One with a rate draws its moments and machines, and causes a plain fault or step
 * each time, so that oracles and reports need not know of rates. Each fault has random numbers of its own: taking one
 * out of a scenario leaves the moments of the others as they were.
 */
import { mix32 } from "../../src/core/kernel/random.ts";
import { micros } from "../../src/core/kernel/time.ts";
import { matchesText } from "../../src/core/pattern/glob.ts";
import type { EverydayFault } from "../scenario/fault-forms.ts";
import { agentsOf } from "../scenario/hostnames.ts";
import { meanGapUs, mostEvents } from "../scenario/rates.ts";
import { numbered } from "../scenario/steps/step.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { Flake } from "../world/harms.ts";
import { entityOf, randomStreams } from "../world/sim-random.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import { resizeGroup, startGroup, type Stage } from "./cloud.ts";
import { idPlaceholder, isEphemeralPattern } from "../../src/core/pattern/ephemeral.ts";
import { keptToken } from "../scenario/steps/token-steps.ts";
import { simOperator } from "./sim-operator.ts";

type FaultOf<Kind> = Extract<EverydayFault, { fault: Kind }>;

const words = 2 ** 32;

export function applyEverydayFault(stage: Stage, fault: EverydayFault): void {
  if (fault.fault === "resource-flakes") return flake(stage, fault);
  if (fault.fault === "machines-arrive") return arrive(stage, fault);
  if (fault.fault === "machines-scale") return scale(stage, fault);
  if (fault.fault === "cloud-group") return startGroup(stage, fault);
  if (fault.fault === "cloud-resize") return resizeGroup(stage, fault);
  const { run, strike, cause } = stage;
  atRate(run, fault, runningOf(run, fault.envoys).length, (word) => {
    const envoy = chosenBy(word, runningOf(run, fault.envoys));
    if (envoy === undefined) return;
    const at = micros(run.world.loop.nowUs);
    const signsOff = envoy.isEphemeral && word % 2 === 0;
    const crash = { at, fault: signsOff ? "agent-leave" : "agent-crash", envoys: envoy.hostname } as const;
    strike();
    if (fault.fault === "machines-retire") {
      cause(crash);
      if (!envoy.isEphemeral) removeAt(stage, envoy, at + fault.after, fault.until);
      return;
    }
    const { min, max } = fault.takes;
    cause({ ...crash, until: micros(Math.min(fault.until, at + min + wholeMsUs(((max - min) * word) / words))) });
  });
}

/** Acts at independent moments, each time with a random word. */
function atRate(
  { world }: ScenarioRun,
  fault: Extract<EverydayFault, { rate: unknown }>,
  machines: number,
  act: (word: number) => void,
): void {
  const entity = entityOfFault(fault);
  const draw = (): number => world.random.word(randomStreams.everyday, entity);
  const plan = (lastUs: number, left: number): void => {
    const atUs = lastUs - meanGapUs(fault.rate, machines) * Math.log((draw() + 0.5) / words);
    if (left === 0 || atUs >= fault.until) return;
    world.at(fault.at + wholeMsUs(atUs - fault.at), () => {
      act(draw());
      plan(atUs, left - 1);
    });
  };
  plan(fault.at, mostEvents(fault, machines));
}

/** It leaves out the end, so that a fault which is cut short begins in the same way. */
function entityOfFault(fault: EverydayFault): number {
  return entityOf(JSON.stringify({ ...fault, until: undefined }));
}

function wholeMsUs(us: number): number {
  return 1_000 * Math.floor(us / 1_000);
}

function runningOf(run: ScenarioRun, pattern: string): SimEnvoy[] {
  return agentsOf(run, pattern).filter((envoy) => envoy.isUp() && envoy.saved?.isRemoved === false);
}

/** The machine with the lowest lot. Unlike a choice by position, it seldom changes when other machines come or go. */
function chosenBy(word: number, envoys: readonly SimEnvoy[]): SimEnvoy | undefined {
  const lots = envoys.map(({ hostname }) => mix32(word, entityOf(hostname), 0));
  return envoys[lots.indexOf(lots.reduce((lowest, lot) => Math.min(lowest, lot), Infinity))];
}

/** The operator waits for the machine's bolt if that is down, but no longer than the fault lasts. */
function removeAt(stage: Stage, envoy: SimEnvoy, atUs: number, untilUs: number): void {
  const { world, scenario } = stage.run;
  const at = micros(Math.min(atUs, untilUs));
  world.at(at, () => {
    const on = world.processes.find((one) => one.id === envoy.placement()?.owner && one.bolt() !== null)?.name;
    if (on !== undefined) stage.cause({ at, do: "take-out", on, envoy: envoy.hostname, replace: false, by_key: false });
    else if (at < untilUs) removeAt(stage, envoy, at + scenario.bolts.checkin, untilUs);
  });
}

function arrive({ run, strike, cause }: Stage, fault: FaultOf<"machines-arrive">): void {
  let number = 0;
  atRate(run, fault, 0, (word) => {
    const running = fault.on.filter((name) => run.bolt(name).bolt() !== null);
    const on = running[word % running.length];
    if (on === undefined) return;
    const hostnameOf = (one: number): string => numbered(fault.hostname.replaceAll("{name}", on), one);
    do number++;
    while (run.envoys.has(hostnameOf(number)));
    strike();
    const at = micros(run.world.loop.nowUs);
    cause({ at, do: "enroll", on: [on], envoys: 1, hostname: hostnameOf(number), apart: micros(0) });
  });
}

function scale({ run, strike, cause }: Stage, fault: FaultOf<"machines-scale">): void {
  const { enrollment_token, killed } = fault;
  atRate(run, fault, 0, (word) => {
    const token = keptToken(simOperator(run), enrollment_token);
    if (token === undefined || !isEphemeralPattern(token.message.pattern)) return;
    const group = run.world.envoys.filter((envoy) => envoy.isUp() && envoy.enrollment.token === token);
    const harmed = group.filter(({ machine }) => machine.harms().length > 0);
    const envoys = chosenBy(word, harmed.length > 0 ? harmed : group)?.hostname;
    const at = micros(run.world.loop.nowUs);
    strike();
    if (envoys !== undefined) cause({ at, fault: word % 1_000_000 < killed ? "agent-crash" : "agent-leave", envoys });
    cause({ at, do: "enroll-with", enrollment_token, envoys: 1, hostname: idPlaceholder, reinstalled: false });
  });
}

function flake({ run: { world, scenario }, strike }: Stage, fault: FaultOf<"resource-flakes">): void {
  const entity = entityOfFault(fault);
  const one: Flake = {
    resource: fault.resource,
    draw: (hostname) =>
      world.random.chance(randomStreams.everyday, entityOf(hostname, entity), fault.share) &&
      matchesText(fault.envoys, hostname),
    onFailure: () => {
      strike();
      world.calm.disturb({ cause: "resource-fails", scope: "other" }, world.loop.nowUs + scenario.bolts.checkin);
    },
  };
  world.harms.flakes.add(one);
  world.at(fault.until, () => void world.harms.flakes.delete(one));
}
