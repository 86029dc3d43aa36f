/** Starts faults on real machines and schedules their end, with the meaning that apply-fault.ts gives them. */
import { join } from "node:path";
import { Bug } from "../../../src/core/kernel/assert.ts";
import type { AgentFault } from "../../play/apply-agent-fault.ts";
import type { MachineFault } from "../../play/apply-fault.ts";
import { agentsOf } from "../../scenario/hostnames.ts";
import { isEverydayFault, isDamageFault, type Fault } from "../../scenario/fault-forms.ts";
import { applyLinkFault, isLinkFault, type Links } from "../../scenario/link-faults.ts";
import type { RealAgent } from "./agent.ts";
import { emptyStateFile, performDamage } from "./damage.ts";
import type { RealRun } from "./real-run.ts";
import type { RealServer } from "./server.ts";
import { multicastGroup } from "./site.ts";
import { leaveRestoreNotice } from "../../../src/adapters/backup/restore-notice.ts";
import { wallMs } from "../../../src/adapters/os/clock.ts";

/** Resolves once the fault is in force. */
export async function performFault(run: RealRun, fault: Fault, drawBelow: Links["drawBelow"]): Promise<unknown> {
  const { site, schedule } = run;
  const indexOf = (name: string): number => run.server(name).index;
  if (isLinkFault(fault)) {
    // The change is applied before any other action that is due.
    const onChange = (): void => schedule.first(() => site.applyConditions());
    const at: Links["at"] = (atUs, action) => schedule.at(atUs, action);
    return applyLinkFault({ conditions: site.conditions, indexOf, at, onChange, drawBelow }, fault);
  }
  if (isDamageFault(fault)) return performDamage(run, fault);
  if (isEverydayFault(fault)) throw new Bug(`${fault.fault} cannot be played`);
  if ("envoys" in fault) return performAgentFault(run, fault);
  switch (fault.fault) {
    case "heal":
      return heal(run);
    case "capture":
      return site.network.capture(indexOf(fault.bolt));
    case "replay":
      return site.network.replay(indexOf(fault.bolt), fault.to.map(indexOf));
    case "noise": {
      const port = site.address(0).multicastPort;
      return site.network.noise({ ...fault, to: fault.to.map(indexOf), group: multicastGroup, port });
    }
    case "move":
      for (const name of fault.bolts) await run.server(name).crash();
      for (const name of fault.bolts) await site.move(indexOf(name));
      return Promise.all(fault.bolts.map((name) => run.server(name).start()));
    default:
      return performMachineFault(run, run.server(fault.bolt), fault);
  }
}

function atItsEnd(run: RealRun, fault: Fault, action: () => unknown): void {
  if ("until" in fault && fault.until !== undefined) run.schedule.at(fault.until, action);
}

function repeat(run: RealRun, { at, until, every }: Extract<Fault, { every: number }>, action: () => unknown): void {
  for (let atUs: number = at; atUs < until; atUs += every) run.schedule.at(atUs, action);
}

async function heal(run: RealRun): Promise<void> {
  run.site.conditions.clear();
  await run.site.applyConditions();
  for (const server of run.servers.values()) {
    server.setPaused(false);
    await server.makeRoom();
    await server.start();
  }
}

function performMachineFault(run: RealRun, server: RealServer, fault: MachineFault): unknown {
  const then = (action: () => unknown): void => atItsEnd(run, fault, action);
  switch (fault.fault) {
    case "crash":
    case "power-cut":
      then(() => server.start());
      return fault.fault === "crash" ? server.crash() : server.cutPower();
    case "crash-loop":
      repeat(run, fault, () => server.restart());
      return then(() => server.start());
    case "restart":
      return server.restart();
    case "stop":
      server.stop();
      return then(() => (server.isStopping ? server.restart() : server.start()));
    case "pause":
      server.setPaused(true);
      return then(() => server.setPaused(false));
    case "clock-jump":
      return server.setClock({ jumpMs: fault.by / 1_000 });
    case "clock-drift":
      server.setClock({ ppm: fault.ppm });
      return then(() => server.setClock({ ppm: 0 }));
    case "clock-freeze":
      server.setClock({ isFrozen: true });
      return then(() => server.setClock({ isFrozen: false }));
    default:
      return performDiskFault(run, server, fault);
  }
}

async function performDiskFault(run: RealRun, server: RealServer, fault: MachineFault): Promise<void> {
  const image = (name: string): string => join(run.folder, "images", name);
  switch (fault.fault) {
    case "disk-full":
      server.disk?.fill();
      return atItsEnd(run, fault, () => server.makeRoom());
    case "keep-image":
      return server.keepImage(image(fault.as));
    case "old-image":
      return server.restart(() => {
        server.putBack("db", image(fault.image));
        if (fault.notice === true) leaveRestoreNotice(server.dataDir, "the backup of the-testbed", wallMs());
      });
    case "copy-old-image":
      return server.restart(() => server.putBack("copies", image(fault.image)));
    case "wipe":
      return server.restart(() => server.putBack("db", null));
    case "lose-disk":
      await server.cutPower();
      server.putBack("db", null);
      server.putBack("copies", null);
      return run.schedule.at(fault.until ?? fault.at, () => server.start());
    case "clone":
    case "thief": {
      // This cannot collide with an image of the scenario, whose names have no dot.
      const disk = image(fault.fault === "thief" ? fault.image : `${fault.as}.clone`);
      if (fault.fault === "clone") server.keepImage(disk);
      const clone = await run.addClone(fault.as, server);
      clone.putBack("db", disk);
      return clone.start();
    }
    default:
      throw new Bug(`${fault.fault} cannot be played`);
  }
}

async function performAgentFault(run: RealRun, fault: AgentFault): Promise<unknown> {
  const agents = agentsOf(run, fault.envoys);
  const each = (action: (agent: RealAgent) => unknown): Promise<unknown> => Promise.all(agents.map(action));
  switch (fault.fault) {
    case "agent-crash":
      atItsEnd(run, fault, () => each((agent) => agent.start()));
      return each((agent) => agent.crash());
    case "agent-restart":
      return each((agent) => agent.restart());
    case "agent-crash-loop":
      return repeat(run, fault, () => each((agent) => agent.restart()));
    case "agent-clone":
      return each((agent) => {
        const clone = run.addAgent(agent.hostname, agent.beside, agent.enrollment);
        agent.keepImage(clone.root);
        clone.start();
        atItsEnd(run, fault, () => clone.crash());
      });
    case "agent-keep-image": {
      const images = new Map(agents.map((agent) => [agent, `${agent.root}-${fault.as}`]));
      run.agentImages.set(fault.as, images);
      return images.forEach((image, agent) => agent.keepImage(image));
    }
    case "agent-old-image":
      return each((agent) => {
        const image = run.agentImages.get(fault.copy)?.get(agent);
        return image !== undefined && agent.restart(() => agent.putBack(image));
      });
    case "agent-damage":
      run.schedule.at(fault.until ?? fault.at, () => each((agent) => agent.start()));
      return each(async (agent) => {
        await agent.crash();
        agent.isDamaged = true;
        emptyStateFile(agent.stateFolder, fault);
      });
    case "resource-fails":
      atItsEnd(run, fault, () => each((agent) => agent.setFailing(fault.resource, false)));
      return each((agent) => agent.setFailing(fault.resource, true));
    default:
      throw new Bug(`${fault.fault} cannot be played`);
  }
}
