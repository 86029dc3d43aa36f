/**
 * Checks ephemeral machines that go while they are well (R1). A role loses no more of them than its bakes pay for, and
 * after a loss in a role that has proved nothing, all wait for one substitute. Losses are taken from the harm bounds,
 * so they are a lower bound, and bakes from the machines' histories, so they are an upper one.
 */
import type { Scene } from "../judge.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { MachineRecord } from "../machines/record.ts";
import type { HarmBound } from "./harm-bound.ts";
import type { HarmBounds } from "./harm-bounds.ts";
import { lossesAllowed } from "./plan-twin.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";

export class Losses implements RolloutJudge {
  readonly #scene: Scene;
  readonly #harmBounds: HarmBounds;

  constructor(scene: Scene, harmBounds: HarmBounds) {
    this.#scene = scene;
    this.#harmBounds = harmBounds;
  }

  /** Why a bolt has to pause for the losses among its own machines; null if it need not. */
  whyPause({ server, rollout }: RolloutView): string | null {
    const lost = this.#harmBounds
      .of(rollout)
      .filter(
        (one) =>
          one.server === server &&
          one.loss() !== null &&
          !rollout.mayBeExcused(one.machine) &&
          !rollout.mayBeHeld(one.machine),
      );
    if (lost.length === 0 || rollout.orders("rollout-resume").length > 0) return null;
    const areTooMany = (some: readonly HarmBound[], how: "signedOff" | "vanished", role?: string | null): boolean =>
      some.length > lossesAllowed(how, bakesAtMost(rollout, this.#scene.machines, role)) + rollout.toleratedInAll();
    const vanished = lost.filter((one) => one.loss() === "vanished");
    if (areTooMany(vanished, "vanished")) return "too many machines have gone without signing off";
    for (const role of new Set(lost.map(({ machine }) => machine.role))) {
      const isOwn = ({ machine }: HarmBound): boolean => machine.role === role;
      if (areTooMany(lost.filter(isOwn), "signedOff", role) || areTooMany(vanished.filter(isOwn), "vanished", role))
        return `${role} has lost too many machines`;
      const isUnproved = rollout.toleratedInAll() === 0 && bakesAtMost(rollout, this.#scene.machines, role) === 0;
      const hasSpare = this.#scene.machines
        .all()
        .some((one) => one.role === role && one.service?.by === server && isSpare(one, rollout));
      if (isUnproved && hasSpare && rollout.hasBudgets) return `${role} has lost a machine, and none has baked`;
    }
    return null;
  }

  onGiven({ server, rollout }: RolloutView, machine: MachineHistory): void {
    const lost = this.#scene.machines.named(rollout.substitutes.get(machine.hostname) ?? "");
    if (lost === undefined) return;
    const fail = (why: string): void =>
      this.#scene.fail(
        "R1",
        server,
        `gives ${rollout.name} to ${machine.hostname} in place of ${lost.hostname}, ${why}`,
      );
    const harmBound = this.#harmBounds.of(rollout).find((one) => one.machine === lost);
    if (!rollout.hasBudgets) fail("under a strict plan");
    else if (lost.role === null || lost.role !== machine.role) fail("which is not of its role");
    else if (lost.steadyUs() > this.#scene.world.loop.nowUs - rollout.startedUs) fail("which has never been away");
    else if (harmBound?.server === server && harmBound.state === "failing" && !lost.envoy.isUp())
      fail("which has failed");
  }
}

/** Without a role, those of all ephemeral machines. */
export function bakesAtMost(rollout: Rollout, machines: MachineRecord, role?: string | null): number {
  const own = machines.all().filter((one) => one.role !== null && one.role === (role ?? one.role));
  return own.filter((one) => one.isMistakable || rollout.mayHaveBaked(one, one.askedUs)).length;
}

/** Whether nothing could keep a machine from being a substitute. */
export function isSpare(machine: MachineHistory, rollout: Rollout): boolean {
  const { runSeries, hostname, envoy } = machine;
  const isWell = runSeries.length > 0 && runSeries.every(({ failedUs, starts }) => failedUs === null && starts === 0);
  const isFree = !machine.isConfused && !rollout.mayBePaused(machine) && !envoy.wasPausedLately();
  return isWell && isFree && machine.steadyUs() > 0 && !rollout.canaries.includes(hostname);
}
