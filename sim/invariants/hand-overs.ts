/** Checks that in the end each running agent has followed its last acknowledged hand-over, or a later one (I2). */
import { compareHeights } from "../../src/core/fleet-model/placement.ts";
import type { SimEnvoy } from "../world/envoy.ts";
import type { Side } from "../world/sides.ts";
import type { Facts } from "./facts.ts";
import type { Oracle, Stage } from "./oracle.ts";
import { isOwedService } from "./placements.ts";

export function handOvers(stage: Stage, facts: Facts): Oracle {
  function checkMachine(envoy: SimEnvoy, { machines, servers }: Side): void {
    const handOver = facts.handOvers.get(envoy.id);
    const held = envoy.placement();
    if (handOver === undefined || held === null) return;
    const isOwed = isOwedService(envoy, machines, servers, stage.world.processes);
    if (!stage.judges("I2 a machine that was handed over has a right to be served", isOwed)) return;
    // A restored source may have handed the envoy to another bolt instead, which is as good.
    const order = compareHeights(held, handOver.placement);
    if (order > 0 || (order === 0 && held.owner !== handOver.from)) return;
    // The blame is on the agent's current owner, which has forgotten the acknowledged hand-over.
    const source = servers.find(({ id }) => id === held.owner) ?? handOver.by;
    const hasItsDisk = !facts.mayHaveForgotten(source, handOver.atUs);
    if (
      stage.judges("I2 the source of a lost hand-over kept its disk", hasItsDisk, "order-not-passed-on", [
        source,
        envoy,
      ])
    )
      stage.fail("I2", source, `handed ${envoy.hostname} over, and its agent never heard of it`);
  }
  return {
    atEnd({ sides }) {
      for (const side of sides) for (const envoy of side.machines) checkMachine(envoy, side);
    },
  };
}
