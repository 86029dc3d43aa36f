/**
 * Checks the two ends of a rollout (R1). A successor of a halted version goes to no further machine before those that
 * halted it have baked. And no version finishes while more machines refuse it than its plan tolerates.
 */
import type { Scene } from "../judge.ts";
import { keyOf } from "../policy/publications.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { Delivery } from "../machines/run-series.ts";
import { bakeShare, type Rollout } from "./rollout.ts";
import type { RolloutJudge, Rollouts, RolloutView } from "./rollouts.ts";
import { haltCauseOf } from "../../../src/core/protocol/halt-cause.ts";

export class RolloutEnds implements RolloutJudge {
  readonly #scene: Scene;
  readonly #rollouts: Rollouts;
  readonly #finished = new Set<Rollout>();

  constructor(scene: Scene, rollouts: Rollouts) {
    this.#scene = scene;
    this.#rollouts = rollouts;
  }

  onGiven({ server, rollout, brief }: RolloutView, machine: MachineHistory): void {
    const { world, scenario } = this.#scene;
    const isEarly = world.loop.nowUs - rollout.startedUs < bakeShare * 2 * scenario.bolts.checkin;
    if (brief === undefined || !isEarly || rollout.changes(machine) !== true) return;
    if (!this.#scene.judges("R1 a machine has one history", !machine.isConfused)) return;
    const halted = this.#rollouts.all().find(({ served }) => served.version === rollout.served.version - 1);
    if (halted?.preview?.base !== brief.base || halted.orders("rollout-resume").length > 0) return;
    // A machine that has had an unfinished version may be hurt itself.
    const hadOne = ({ staged }: Delivery): boolean =>
      staged !== null && staged.version > (brief.base ?? 0) && staged.key !== keyOf(rollout.served);
    const hasOne = machine.runSeries.some(({ delivery }) => delivery !== undefined && hadOne(delivery));
    if (hasOne || [...machine.deliveries.values()].some(hadOne) || rollout.plan.tolerate.amount > 0) return;
    const hurt = [...halted.halts.values()]
      .flatMap(({ report }) =>
        report.why === "failed" && haltCauseOf(report) !== "first-boot" ? report.hostnames : [],
      )
      .flatMap((hostname) => this.#scene.machines.named(hostname) ?? [])
      .find((one) => {
        const series = one.runSeries.findLast(({ sinceUs }) => sinceUs < rollout.startedUs);
        const isFailing = (series?.failingSinceUs ?? Infinity) < rollout.startedUs && halted.wasFailing(one) === false;
        return isFailing && this.#isAnsweredFor(rollout, one, halted.startedUs);
      });
    if (hurt !== undefined)
      this.#scene.fail(
        "R1",
        server,
        `gives ${rollout.name} to ${machine.hostname} before the hurt ${hurt.hostname} is well`,
      );
  }

  onView({ server, rollout, brief }: RolloutView): void {
    if (brief !== undefined || this.#finished.has(rollout)) return;
    this.#finished.add(rollout);
    const knownUs = this.#scene.world.loop.nowUs - 2 * this.#scene.scenario.bolts.checkin;
    const refusing = this.#scene.machines.all().filter((machine) => {
      const holdsIt = machine.envoy.work?.policy?.catalog?.fingerprint === rollout.fingerprintFor(machine);
      const isRefusing = holdsIt && machine.envoy.work?.guard?.phase === "refusing";
      return (
        isRefusing && (machine.refusingSinceUs ?? Infinity) < knownUs && this.#isAnsweredFor(rollout, machine, knownUs)
      );
    });
    const over = refusing.find((machine) => {
      const wave = rollout.waveOf(machine);
      return wave !== null && refusing.filter((one) => rollout.waveOf(one) === wave).length > rollout.tolerated(wave);
    });
    if (over !== undefined) this.#scene.fail("R1", server, `finishes ${rollout.name}, which ${over.hostname} refuses`);
  }

  /** Whether the machine takes part in the rollout, and all bolts have been able to know how it is since that moment. */
  #isAnsweredFor(rollout: Rollout, machine: MachineHistory, sinceUs: number): boolean {
    const { world } = this.#scene;
    const server = machine.service?.by;
    if (server === undefined || machine.isConfused || rollout.changes(machine) !== true) return false;
    const isFenced = server.status()?.bolts.some(({ marks }) => marks.includes("fenced")) !== false;
    const isOut =
      isFenced || rollout.mayBeLeftOut(server) || rollout.mayBePaused(machine) || machine.envoy.wasPausedLately();
    const areAlike = world.processes.every(({ config }) => config.policyAccept === null);
    const isSteady = machine.steadyUs() >= world.loop.nowUs - sinceUs;
    const isClear = world.calm.clearForUs("links") >= world.loop.nowUs - sinceUs;
    return this.#scene.judges(
      "R1 hurt and refusing machines hold a rollout",
      !isOut && areAlike && isSteady && isClear,
    );
  }
}
