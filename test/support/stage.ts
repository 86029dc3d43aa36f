/** A stage for one oracle under test, beside the oracles of a run. */
import { Facts } from "../../sim/invariants/facts.ts";
import type { Stage } from "../../sim/invariants/oracle.ts";

export interface TestStage extends Stage {
  readonly facts: Facts;
  /** The violations since the last call, such as `I8 b1: still counts web1`. */
  found(): string[];
}

export function stageOf({ scenario, world }: Pick<Stage, "scenario" | "world">): TestStage {
  const found: string[] = [];
  return {
    scenario,
    world,
    facts: new Facts(world),
    fail: (oracle, server, text) => void found.push(`${oracle}${server === null ? "" : ` ${server.name}`}: ${text}`),
    judges: (_, isDue) => isDue,
    found: () => found.splice(0),
  };
}
