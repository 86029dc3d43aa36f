/**
 * I22: service returns. When the cause of an overload is gone, a bolt soon has time for every agent again: it refuses
 * none for lack of room, and none gives up before its turn. That each of them is then served is I1.
 */
import { connectMs, requestMs } from "../../src/core/agent/delays.ts";
import { durationText } from "../../src/adapters/yaml/units.ts";
import { ofMs } from "../../src/core/kernel/time.ts";
import type { SimProcess } from "../world/process.ts";
import type { Processor } from "../world/processor.ts";
import type { SimWorld } from "../world/world.ts";
import type { Finding } from "./roster-checks.ts";

/** The attempts that an agent may need, each with the longest wait and a pause of at most an interval. */
const attempts = 3;
/** How often the work may be done that the return of all agents needs; the rest is for callers that gave up. */
const workTimes = 2;

export class Service {
  /** The moments of all steps and faults, and of the ends of faults, the latest first. */
  readonly #causesUs: number[];
  /** The refusals and time-outs of each bolt at the last check; Infinity once it is reported. */
  readonly #failed = new Map<SimProcess, number>();

  constructor(causesUs: readonly number[]) {
    this.#causesUs = causesUs.toSorted((a, b) => b - a);
  }

  check(world: SimWorld): (readonly [SimProcess, Finding])[] {
    const { nowUs } = world.loop;
    return world.processes.flatMap((server) => {
      const failed = server.overload.refusals + server.overload.timeouts;
      if (server.processor === null || failed <= (this.#failed.get(server) ?? 0)) return [];
      const clearUs = world.calm.clearForUs("links", ({ cause }) => cause !== "overload");
      const calmUs = Math.min(clearUs, nowUs - (this.#causesUs.find((atUs) => atUs <= nowUs) ?? 0));
      const allowedUs = recoveryUs(server, server.processor, world);
      this.#failed.set(server, calmUs > allowedUs ? Infinity : failed);
      if (calmUs <= allowedUs) return [];
      const allowed = durationText(ofMs(1_000 * Math.ceil(allowedUs / 1e6)));
      return [[server, ["I22", `is still overloaded ${allowed} after the last step or fault`]] as const];
    });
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
