/**
 * Does what a bolt's port does for agents with one key: it tells the bolt when two machines take the connection from
 * each other.
 */
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import type { Loop } from "../loop/loop.ts";
import type { SimEnvoy } from "./envoy.ts";
import { events } from "./kinds.ts";
import type { SimProcess } from "./process.ts";

export class AgentTwins {
  /** For each key that was cloned, the machine that was served last, and by whom. */
  readonly #served = new Map<EnvoyId, { readonly machine: SimEnvoy; readonly by: SimProcess } | null>();

  add(key: EnvoyId): void {
    this.#served.set(key, null);
  }

  onServed(machine: SimEnvoy, by: SimProcess, loop: Loop): void {
    const before = this.#served.size === 0 ? undefined : this.#served.get(machine.id);
    if (before === undefined) return;
    this.#served.set(machine.id, { machine, by });
    if (before === null || before.machine === machine || before.by !== by || !before.machine.isUp()) return;
    loop.schedule(loop.nowUs, events.envoy, by.index, machine.site, () => {
      by.run((driver) => driver.onDuplicate(machine.id, ["10.1.0.1:50000", "10.1.0.2:50000"]));
    });
  }
}
