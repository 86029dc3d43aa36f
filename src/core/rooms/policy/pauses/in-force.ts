/** The freezes and holds of one moment, from rows and from what machines have shown: for other rooms, and as reports. */
import type { FleetKey } from "../../../fleet-model/fleet-row.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { HoldState, PauseReport, PausesBrief, PausesView, ShownHold } from "../../../protocol/pauses.ts";
import { isFreeze, type Freeze, type Hold } from "../../../roster/pause-rows.ts";
import type { PolicyWorld } from "../world.ts";
import { shownHolds } from "./shown.ts";
import { standingOf, type StandingPauses } from "./standing.ts";
import type { PausesRoom } from "./state.ts";
import type { LivePolicy } from "../../../policy/live.ts";

const namedMax = 10;

export class InForce implements PausesView {
  readonly #world: PolicyWorld;
  readonly #standing: StandingPauses;
  readonly #shown: ReadonlyMap<EnvoyId, readonly ShownHold[]>;

  constructor(room: PausesRoom, world: PolicyWorld) {
    this.#world = world;
    this.#standing = standingOf(room.state, world);
    this.#shown = shownHolds(room, world);
  }

  freezesOf(hostname: Hostname): readonly Freeze[] {
    return this.#standing.freezesOf(hostname);
  }

  frozenTrees(): readonly string[] {
    return [...new Set(this.#standing.freezes.flatMap(({ tree }) => tree ?? []))];
  }

  frozenFor(hostname: Hostname): LivePolicy | null {
    return versionUnder(this.freezesOf(hostname), this.#world);
  }

  isHeld(envoy: EnvoyId): boolean {
    return this.holdsOf(envoy).some(({ state }) => state !== "agent-too-old");
  }

  isPaused({ envoy, hostname }: FleetKey): boolean {
    return this.holdsOf(envoy).length > 0 || this.freezesOf(hostname).length > 0;
  }

  reportsOf({ envoy, hostname }: FleetKey): readonly PauseReport[] {
    return [...this.holdsOf(envoy), ...this.freezesOf(hostname).map((freeze) => reportOf(freeze))];
  }

  freezes(): readonly PauseReport[] {
    return this.#standing.freezes.map((freeze) => {
      const found = freeze.tree === null ? null : this.#world.frozenVersion(freeze.tree);
      return { ...reportOf(freeze), ...(typeof found === "string" && { lack: found }) };
    });
  }

  holds(): readonly PauseReport[] {
    return [...new Set([...this.#standing.holds.keys(), ...this.#shown.keys()])].flatMap((one) => this.holdsOf(one));
  }

  /** A machine may show an ordered hold that this bolt has no row of, as after a restore. */
  holdsOf(envoy: EnvoyId): readonly PauseReport[] {
    const ordered = this.#standing.holds.get(envoy) ?? [];
    const shown = this.#shown.get(envoy) ?? [];
    if (ordered.length + shown.length === 0) return [];
    const state = shown.some(({ isTooOld }) => isTooOld) ? "agent-too-old" : "held";
    // A machine that shows only a shorter hold may not have heard of this one, and would run again too early.
    const ends = shown.map((one) => (ordered.find(({ id }) => id === one.id) ?? one).untilMs ?? 0);
    const stateOf = ({ untilMs }: Hold): HoldState =>
      state === "held" && (untilMs ?? 0) > Math.max(...ends) ? "unconfirmed" : state;
    const isOnlyShown = ({ id, kind }: ShownHold): boolean =>
      kind === "own-hold" || !(this.#standing.ended.has(id) || ordered.some((hold) => hold.id === id));
    // An order names the machine as it was called then.
    const named = ordered.map((hold) => ({ ...hold, hostname: shown[0]?.hostname ?? hold.hostname }));
    return [...named, ...shown.filter(isOnlyShown)].map((hold) => reportOf(hold, stateOf(hold)));
  }

  brief(): PausesBrief | undefined {
    const freezes = this.freezes();
    const holds = this.holds();
    if (freezes.length + holds.length === 0) return undefined;
    // A hold that does not work matters most.
    const isWorking = ({ state }: PauseReport): number => Number(state === "held");
    const first = [freezes, holds.toSorted((a, b) => isWorking(a) - isWorking(b))].flatMap((all) =>
      all.slice(0, namedMax),
    );
    return { first, freezes: freezes.length, holds: holds.length };
  }
}

/** The version that the machines under these freezes have, if this bolt can give it. The oldest freeze names it. */
export function versionUnder(freezes: readonly Freeze[], world: PolicyWorld): LivePolicy | null {
  const tree = freezes[0]?.tree ?? null;
  const found = tree === null ? null : world.frozenVersion(tree);
  return typeof found === "string" ? null : found;
}

export function reportOf(pause: Freeze | Hold, state: HoldState = "unconfirmed"): PauseReport {
  const { id, kind, by, reason, untilMs } = pause;
  if (isFreeze(pause)) return { id, kind, by, reason, untilMs, machines: pause.pattern };
  return { id, kind, by, reason, untilMs, machines: pause.hostname, envoy: pause.envoy, state };
}
