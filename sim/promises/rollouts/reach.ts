/** Measures how far bad versions got: the machines that each harmed before an operator told it to go on. */
import { resourcesFor } from "../policy/catalog-twin.ts";
import { keyOf } from "../policy/publications.ts";
import type { Reach } from "../../invariants/oracle.ts";
import type { MachineRecord } from "../machines/record.ts";
import type { Rollout } from "./rollout.ts";

/** Null for a version that has done no harm within a bake. */
export function reachOf(rollout: Rollout, machines: MachineRecord): Reach | null {
  const orderedUs = Math.min(...rollout.orders("rollout-resume", "rollout-skip").map(({ sentUs }) => sentUs));
  const changed = machines.all().filter((machine) => rollout.changes(machine) === true);
  const struck = changed.flatMap((machine) => {
    const own = machine.runSeries.filter(({ delivery }) => delivery?.staged?.key === keyOf(rollout.served));
    const found = machine.envoy.machine.harmLog().find(({ placedUs, sinceUs, endedUs }) => {
      const isEarly = sinceUs - placedUs < rollout.bakeUs(rollout.waveOf(machine) ?? 1);
      const isOwn = own.some((series) => series.sinceUs === placedUs);
      return isEarly && isOwn && placedUs < orderedUs && sinceUs <= (endedUs ?? Infinity);
    });
    return found?.harm ?? [];
  });
  const [harm] = struck;
  if (harm === undefined) return null;
  const isStruck = ({ hostname }: { readonly hostname: string }): boolean =>
    resourcesFor(rollout.content, hostname)?.some((one) => harm.strikes(one, hostname)) === true;
  return { harms: changed.every(isStruck) ? "all" : "some", harmed: struck.length, of: changed.length };
}
