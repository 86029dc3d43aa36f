/**
 * Faults of machines with agents: crashes, lost answers, clones, renames, restored disks, ignored redirects, and
 * resources that cannot be applied.
 */
import { assertNever } from "../../src/core/kernel/assert.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import { agentsOf } from "../scenario/hostnames.ts";
import { numbered } from "../scenario/steps/step.ts";
import type { PlainFault } from "../scenario/fault-forms.ts";
import type { ScenarioRun } from "./scenario-run.ts";
import { damageAgents } from "./damage-faults.ts";
import type { Strike } from "./strikes.ts";

export type AgentFault = Extract<PlainFault, { envoys: string }>;

type LastingFault = Extract<
  AgentFault,
  { fault: "agent-crash" | "agent-crash-at-write" | "resource-fails" | "lost-answer" | "agent-deaf" | "agent-slow" }
>;

export function applyAgentFault(run: ScenarioRun, fault: AgentFault, strike: Strike): void {
  const agents = agentsOf(run, fault.envoys);
  switch (fault.fault) {
    case "agent-restart":
      strike(agents.length);
      return agents.forEach(restart);
    case "agent-leave":
      strike(agents.filter((envoy) => envoy.isUp()).length);
      if (fault.until !== undefined) run.world.at(fault.until, () => agents.forEach((envoy) => envoy.start()));
      return agents.forEach((envoy) => envoy.leave());
    case "agent-crash-loop":
      for (let at: number = fault.at; at < fault.until; at += fault.every)
        run.world.at(at, () => {
          strike(agents.length);
          agents.forEach(restart);
        });
      return;
    case "agent-damage":
      strike(agents.length);
      return damageAgents(run, agents, fault);
    case "agent-clone":
      strike(agents.length);
      return clone(run, agents, fault.until);
    case "agent-rename":
      strike(agents.length);
      return agents.forEach((envoy, at) => rename(run, envoy, numbered(fault.to, at + 1)));
    case "agent-keep-image":
      return void run.agentImages.set(fault.as, new Map(agents.map((envoy) => [envoy, envoy.image()])));
    case "agent-old-image":
      return agents.forEach((envoy) => restoreImage(run, envoy, fault.copy, strike));
    default:
      return applyLasting(run, agents, fault, strike);
  }
}

function restart(envoy: SimEnvoy): void {
  envoy.crash();
  envoy.start();
}

function clone(run: ScenarioRun, agents: readonly SimEnvoy[], until: number | undefined): void {
  const clones = agents.map((envoy) => run.world.addClone(envoy));
  if (until !== undefined) run.world.at(until, () => run.world.removeClones(clones));
}

function rename(run: ScenarioRun, envoy: SimEnvoy, hostname: string): void {
  run.envoys.delete(envoy.hostname);
  run.envoys.set(hostname, envoy);
  envoy.hostname = hostname;
  restart(envoy);
}

function restoreImage(run: ScenarioRun, envoy: SimEnvoy, image: string, strike: Strike): void {
  const disk = run.agentImages.get(image)?.get(envoy);
  if (disk === undefined) return;
  strike();
  run.checker.onAgentRestored(envoy);
  envoy.crash();
  envoy.restore(disk);
  envoy.start();
}

/** Starts a fault that lasts, and schedules its end. */
function applyLasting(run: ScenarioRun, agents: readonly SimEnvoy[], fault: LastingFault, strike: Strike): void {
  for (const envoy of agents) beginFault(envoy, fault, strike);
  if (fault.until === undefined) return;
  run.world.at(fault.until, () => {
    for (const envoy of agents) endFault(envoy, fault);
  });
}

function beginFault(envoy: SimEnvoy, fault: LastingFault, strike: Strike): void {
  if (fault.fault !== "agent-crash" && fault.fault !== "resource-fails") (envoy.onStrike ??= {})[fault.fault] = strike;
  switch (fault.fault) {
    case "agent-crash":
      if (envoy.isUp()) strike();
      return envoy.crash();
    case "agent-crash-at-write":
      return envoy.crashAtWrite(fault.number, fault.moment === "after");
    case "resource-fails":
      return envoy.machine.breakResource(fault.resource, strike);
    case "lost-answer":
      envoy.lostAnswerType = fault.says;
      return;
    case "agent-deaf":
      envoy.ignoresRedirects = true;
      return;
    case "agent-slow":
      envoy.slowUs += fault.by;
      return;
    default:
      return assertNever(fault);
  }
}

function endFault(envoy: SimEnvoy, fault: LastingFault): void {
  switch (fault.fault) {
    case "agent-crash":
      return envoy.start();
    case "agent-crash-at-write":
      envoy.cancelCrash();
      return envoy.start();
    case "resource-fails":
      return envoy.machine.repairResource(fault.resource);
    case "lost-answer":
      envoy.lostAnswerType = null;
      return;
    case "agent-deaf":
      envoy.ignoresRedirects = false;
      return;
    case "agent-slow":
      envoy.slowUs -= fault.by;
      return;
    default:
      return assertNever(fault);
  }
}
