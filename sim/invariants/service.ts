/**
 * Checks that an overload ends (I22). When its cause is gone, a bolt soon has time for every agent again: it refuses
 * none for lack of room, and none gives up before its turn. That each of them is then served is I1.
 */
import { connectMs, requestMs } from "../../src/core/agent/delays.ts";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import type { SimProcess } from "../world/process.ts";
import type { Processor } from "../world/processor.ts";
import type { SimWorld } from "../world/world.ts";
import type { Oracle, Stage } from "./oracle.ts";
import { momentsOfEvents } from "../scenario/bounds.ts";

/** The attempts that an agent may need, each with the longest wait and a pause of at most an interval. */
const attempts = 3;
/** How often the work may be done that the return of all agents needs; the rest is for callers that gave up. */
const workTimes = 2;

export class Service implements Oracle {
  readonly #stage: Stage;
  /** The moments of all steps and faults, and of the ends of faults, the latest first. */
  readonly #causesUs: number[];
  /** The refusals and time-outs of each bolt at the last check; Infinity once it is reported. */
  readonly #failed = new Map<SimProcess, number>();

  constructor(stage: Stage) {
    this.#stage = stage;
    this.#causesUs = momentsOfEvents(stage.scenario).toSorted((a, b) => b - a);
  }

  onLoadSample(): void {
    const { judges, world } = this.#stage;
    const { nowUs } = world.loop;
    for (const server of world.processes) {
      const failed = server.overload.refusals + server.overload.timeouts;
      if (server.processor === null || failed <= (this.#failed.get(server) ?? 0)) continue;
      const clearUs = world.calm.clearForUs("links", ({ cause }) => cause !== "overload");
      const calmUs = Math.min(clearUs, nowUs - (this.#causesUs.find((atUs) => atUs <= nowUs) ?? 0));
      const allowedUs = recoveryUs(server, server.processor, world);
      this.#failed.set(server, calmUs > allowedUs ? Infinity : failed);
      if (!judges("I22 an overloaded bolt had time to recover", calmUs > allowedUs)) continue;
      const allowed = durationText(ofMs(1_000 * Math.ceil(allowedUs / 1e6)));
      this.#stage.fail("I22", server, `is still overloaded ${allowed} after the last step or fault`);
    }
  }
}

/** The time in which a bolt has to get over an overload. Its own agents come to it, and may all that have no bolt. */
function recoveryUs(server: SimProcess, { costs, speed }: Processor, world: SimWorld): number {
  const agents = world.envoys.filter((envoy) => {
    const owner = envoy.placement()?.owner;
    return owner === undefined || owner === server.id || world.byId(owner)?.isUp() !== true;
  });
  const arrivalUs = costs.connection + Math.max(costs.enrollment, costs.adoption);
  const returnUs = costs.connection + costs.checkin + costs.catalog + costs.report;
  const attemptUs = 1_000 * (connectMs + requestMs) + server.config.checkinUs;
  return attempts * attemptUs + (workTimes * agents.length * (arrivalUs + returnUs)) / speed;
}
