/**
 * Checks that the result of a finished rollout names each machine that had got the version and was silent, failing or
 * refusing at the finish, with that reason, and none that was well on it (P2).
 */
import { missingNamed, type MissingReason, type RolloutStatus } from "../../../src/core/protocol/rollouts.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { HarmBound } from "./harm-bound.ts";
import type { HarmBounds } from "./harm-bounds.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge, Rollouts, RolloutView } from "./rollouts.ts";

type Verdicts = ReadonlyMap<HarmBound, MissingReason | "well">;

/** How the machines of one process were at its last view of a running rollout, or on both sides of the finish. */
interface Finish {
  readonly rollout: Rollout;
  readonly epoch: number;
  readonly verdicts: Verdicts;
  readonly isOver: boolean;
}

export class LeftOut implements RolloutJudge {
  readonly #scene: Scene;
  readonly #rollouts: Rollouts;
  readonly #harmBounds: HarmBounds;
  readonly #finishes = new Map<SimProcess, Finish>();

  constructor(scene: Scene, rollouts: Rollouts, harmBounds: HarmBounds) {
    this.#scene = scene;
    this.#rollouts = rollouts;
    this.#harmBounds = harmBounds;
  }

  onView({ server, rollout, brief }: RolloutView): void {
    const last = this.#finishes.get(server);
    const isOver = brief === undefined;
    if (isOver ? last?.rollout !== rollout || last.isOver : brief.wave < rollout.lastWave) return;
    const own = this.#harmBounds.isAble(server)
      ? this.#harmBounds.of(rollout).filter((one) => one.server === server)
      : [];
    const verdicts = own.flatMap((one) => {
      const verdict = verdictOn(one);
      return verdict === null || (isOver && last?.verdicts.get(one) !== verdict) ? [] : [[one, verdict] as const];
    });
    this.#finishes.set(server, { rollout, epoch: server.epoch(), verdicts: new Map(verdicts), isOver });
  }

  judge(server: SimProcess, status: RolloutStatus | null): void {
    const rollout = status?.state === "finished" ? this.#rollouts.look(server)?.rollout : undefined;
    if (rollout === undefined || status?.version !== rollout.served.version || status.checkinMs === undefined) return;
    const named = status.missing?.first ?? [];
    for (const [owner, finish] of this.#finishes) {
      if (finish.rollout !== rollout || !finish.isOver) continue;
      if (!this.#scene.judges("P2 a finish names its unwell machines", this.#hasList(server, owner, finish))) continue;
      for (const [{ machine }, verdict] of finish.verdicts) {
        const said = named.find(({ hostname }) => hostname === machine.hostname)?.why ?? "well";
        const isCut = said === "well" && named.filter(({ why }) => why === verdict).length >= missingNamed;
        const canName = !isCut && !machine.isConfused && !rollout.mayBeHeld(machine);
        if (said === verdict || !this.#scene.judges("P2 a result can name a machine", canName)) continue;
        const text = said === "well" ? `does not name ${machine.hostname}` : `names ${machine.hostname} as ${said}`;
        return this.#scene.fail("P2", server, `the result of ${rollout.name} ${text}, whose state was: ${verdict}`);
      }
    }
  }

  /** A bolt asks another for its list once in a heartbeat. */
  #hasList(server: SimProcess, owner: SimProcess, { rollout, epoch }: Finish): boolean {
    const { calm } = this.#scene.world;
    if (owner.epoch() !== epoch || this.#rollouts.look(owner)?.rollout !== rollout) return false;
    return (
      owner === server || (this.#harmBounds.hears(server, owner) && calm.clearForUs("members") > 2 * calm.heartbeatUs)
    );
  }
}

function verdictOn(harmBound: HarmBound): MissingReason | "well" | null {
  const { state, machine } = harmBound;
  if (harmBound.silentForUs() > 0 || harmBound.hasGoneUnbaked())
    return machine.envoy.machine.hasUndone || machine.hasRefused ? null : "silent";
  if (!harmBound.isOnline() || state === "pending" || (machine.refusingSinceUs !== null) !== (state === "refuses"))
    return null;
  const series = machine.runSeries.at(-1);
  return state === "well" && (series?.failedUs !== null || series.starts > 0) ? null : state;
}
