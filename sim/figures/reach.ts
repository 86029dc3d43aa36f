/**
 * Follows the sides of a simulated run: the groups of running members that can reach each other. It looks after each
 * event that has changed a roster, a process or the network, and schedules nothing, so the run stays the same.
 */
import { append } from "../../src/core/kernel/collections.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { hasDeparted } from "../../src/core/roster/view.ts";
import type { SimProcess } from "../world/process.ts";
import { sidesOf } from "../world/sides.ts";
import type { SimWorld } from "../world/world.ts";

export type Side = readonly SimProcess[];

export interface ReachChange {
  /** The side of each member before this change; null if all sides are the same. */
  readonly before: ReadonlyMap<SimProcess, Side> | null;
  /** Whether the network has changed, or a process has ended or was paused, rather than a roster. */
  readonly isFault: boolean;
}

export class Reach {
  /** Each is called after every change of a roster or of the sides. */
  readonly listeners: ((change: ReachChange) => void)[] = [];
  readonly #world: SimWorld;
  readonly #digests: (string | undefined)[] = [];
  #sides: readonly Side[] = [];
  #sideOf = new Map<SimProcess, Side>();
  /** The spanner of each running member. */
  #members = new Map<SimProcess, string | null>();
  #out: ReadonlySet<BoltId> = new Set();

  constructor(world: SimWorld) {
    this.#world = world;
    const { onStep } = world;
    world.onStep = (touched) => {
      onStep?.(touched);
      let hasChanged = false;
      for (const process of touched) hasChanged = this.#hasChanged(process) || hasChanged;
      if (hasChanged) this.#update(false);
    };
    world.onReach = () => this.#update(true);
  }

  sides(): readonly Side[] {
    return this.#sides;
  }

  /** Undefined for a server that is down or paused, or no member. */
  sideOf(process: SimProcess): Side | undefined {
    return this.#sideOf.get(process);
  }

  /** Whether some running bolt knows that it has left, was removed or is an orphan. Nobody tells it anything then. */
  isOut({ id }: SimProcess): boolean {
    return this.#out.has(id);
  }

  #hasChanged(process: SimProcess): boolean {
    const digest = process.bolt()?.roster.digest();
    if (digest === this.#digests[process.index]) return false;
    this.#digests[process.index] = digest;
    return true;
  }

  #update(isFault: boolean): void {
    const members = this.#findMembers();
    const isSame =
      !isFault &&
      members.size === this.#members.size &&
      [...members].every(([one, of]) => this.#members.get(one) === of);
    const before = isSame ? null : this.#sideOf;
    if (!isSame) {
      const spanners = new Map<string | null, SimProcess[]>();
      for (const [process, genesis] of members) append(spanners, genesis, process);
      this.#members = members;
      this.#sides = [...spanners.values()].flatMap((servers) => sidesOf(servers, this.#world.conditions));
      this.#sideOf = new Map(this.#sides.flatMap((side) => side.map((process) => [process, side] as const)));
    }
    for (const listener of this.listeners) listener({ before, isFault });
  }

  #findMembers(): Map<SimProcess, string | null> {
    const members = new Map<SimProcess, string | null>();
    const out = new Set<BoltId>();
    for (const process of this.#world.processes) {
      const view = process.bolt()?.roster.view();
      // A bolt that comes back with the roster that it had may differ from the others by then.
      if (view === undefined) this.#digests[process.index] = undefined;
      if (view === undefined) continue;
      if (view.byId.has(process.id) && !process.isPaused()) members.set(process, view.genesis);
      if (view.admitted.length > view.members.length)
        for (const { id } of view.admitted) if (hasDeparted(view, id)) out.add(id);
      for (const id of view.orphans.keys()) out.add(id);
    }
    if (out.size > 0) for (const process of members.keys()) if (out.has(process.id)) members.delete(process);
    this.#out = out;
    return members;
  }
}
