/**
 * Checks that a version goes to a machine only when its wave is open, and a wave opens only when the machines of the
 * earlier ones have had the version for their bake, and are well (R1). R3: every canary is such a witness.
 *
 * A machine's "turn" is the wave that its bolt showed as open when it gave it the version. That is its own wave, or the
 * last one for a latecomer. A machine that had the catalog from an earlier candidate has its own wave as its turn.
 */
import { append } from "../../../src/core/kernel/collections.ts";
import type { LimitationId } from "../../invariants/limitations/all.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { acceptsFrom } from "../policy/last-word.ts";
import { hasSteps } from "../policy/timeouts.ts";
import { keyOf } from "../policy/publications.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import { showsIn, type RunSeries } from "../machines/run-series.ts";
import { bakeShare, type Rollout } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";

export class Waves implements RolloutJudge {
  readonly #scene: Scene;

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onView({ server, rollout, brief }: RolloutView): void {
    const open = brief?.wave ?? rollout.lastWave + 1;
    if (open <= rollout.opened) return;
    rollout.opened = open;
    this.#judgeEarlier(server, rollout);
  }

  onGiven(view: RolloutView, machine: MachineHistory): void {
    const { server, rollout, brief, halts } = view;
    if (brief === undefined) return this.onView(view);
    if (rollout.changes(machine) !== true || !this.#scene.judges("R1 a machine has one history", !machine.isConfused))
      return;
    const fail = (text: string): void =>
      this.#scene.fail("R1", server, `gives ${rollout.name} to ${machine.hostname} ${text}`);
    const wave = rollout.waveOf(machine) ?? 1;
    const isCanary = rollout.canaries.includes(machine.hostname) || rollout.substitutes.has(machine.hostname);
    if (halts.some(({ seenUs }) => (seenUs.get(server) ?? Infinity) < machine.askedUs)) fail("while it is halted");
    else if (isHarmed(machine)) return;
    else if (wave > brief.wave) fail(`of wave ${wave} while it shows wave ${brief.wave}`);
    else if (isCanary || rollout.isFirstBoot(machine)) return;
    else this.#judgeTurn(view, brief.wave, fail);
  }

  /** Nobody waits for a bolt that is left out, nor for one that gives the version in a wave which has passed. */
  #judgeTurn({ server, rollout }: RolloutView, turn: number, fail: (text: string) => void): void {
    rollout.given = Math.max(rollout.given, turn);
    if (turn === rollout.lastWave) return;
    if (rollout.preview?.leftOut.includes(server.name) === true) fail("before the last wave, though it is left out");
    else if (turn < rollout.given && !this.#mayBePassedOver(rollout, server) && !this.#hasForgotten(server, rollout))
      fail(`in wave ${turn}, which has passed`);
  }

  /** A bolt says that all waves before `rollout.opened` have passed. */
  #judgeEarlier(server: SimProcess, rollout: Rollout): void {
    const what = rollout.opened > rollout.lastWave ? "finishes" : `opens wave ${rollout.opened} of`;
    const fail = (promise: "R1" | "R3", why: string): void =>
      this.#scene.fail(promise, server, `${what} ${rollout.name}, although ${why}`);
    const troubles = new Map<number, string[]>();
    for (const machine of this.#scene.machines.all()) {
      if (rollout.changes(machine) !== true || !this.#scene.judges("R1 a machine has one history", !machine.isConfused))
        continue;
      const series = rollout.seriesOf(machine);
      const isCanary = rollout.isCanary(machine);
      if (series === undefined) {
        if (isCanary && !this.#hasRun(rollout, machine) && !rollout.mayBeExcused(machine))
          fail("R3", `its canary ${machine.hostname} has not run it`);
        else if (this.#isPassedBy(rollout, machine) && !rollout.mayBePaused(machine)) {
          if (
            this.#scene.judges(
              "R1 the bolt of a machine has no clone",
              !this.#hasClone(machine.service?.by),
              "clone-passes-wave",
              [machine.envoy],
            )
          )
            fail("R1", `${machine.hostname} was online and has not got it`);
        }
        continue;
      }
      const turn = isCanary ? 1 : this.#turnOf(rollout, machine, series);
      const why = turn < rollout.opened ? this.#whyNoGoodNews(rollout, machine, series, turn) : null;
      if (why === null || !this.#isAwaited(rollout, machine, series, turn)) continue;
      const excuse = isCanary ? null : this.#whyUnwatched(rollout, machine, series);
      // A latecomer counts against the tolerance of its own wave.
      const wave = isCanary ? turn : (rollout.waveOf(machine) ?? turn);
      const limitation = excuse === null || excuse === "ordered" ? undefined : excuse;
      if (this.#scene.judges("R1 a wave has watched its machine", excuse === null, limitation, [machine.envoy]))
        append(troubles, wave, `${machine.hostname} of wave ${turn} ${why}`);
    }
    for (const [wave, [first, ...more]] of troubles)
      if (more.length >= rollout.tolerated(wave)) fail("R1", `${first}${more.length > 0 ? ", like others" : ""}`);
  }

  /** Whether a wave needs good news of this machine. Halts judges whether the silent ones are few enough. */
  #isAwaited(rollout: Rollout, machine: MachineHistory, { sinceUs, delivery }: RunSeries, turn: number): boolean {
    const hasNewHarm = machine.envoy.machine.harms().some((harm) => rollout.isNewHarm(machine, harm));
    if (rollout.mayBeExcused(machine) || (rollout.wasFailing(machine) !== false && !hasNewHarm)) return false;
    if (rollout.isCanary(machine)) return true;
    if (rollout.isFirstBoot(machine)) return false;
    if (rollout.mayBeHeld(machine) || (turn === rollout.lastWave && rollout.mayBeNewcomer(machine))) return false;
    const wasSilent = machine.steadyUs() < this.#scene.world.loop.nowUs - (delivery?.atUs ?? sinceUs);
    return !wasSilent || !rollout.mayHaveBudget(machine, sinceUs);
  }

  #turnOf(rollout: Rollout, machine: MachineHistory, { delivery }: RunSeries): number {
    if (!delivery?.staged) return Infinity;
    if (delivery.staged.key === keyOf(rollout.served))
      return Math.max(delivery.staged.turn, rollout.waveOf(machine) ?? Infinity);
    const isInherited = delivery.atUs < rollout.startedUs && !rollout.mayBeLeftOut(delivery.by);
    return (isInherited ? rollout.waveOf(machine) : null) ?? Infinity;
  }

  #whyNoGoodNews(rollout: Rollout, machine: MachineHistory, series: RunSeries, turn: number): string | null {
    const { sinceUs, fingerprint } = series;
    const bakeUs = bakeShare * Math.min(rollout.bakeUs(turn), rollout.bakeUs(rollout.waveOf(machine) ?? 1));
    const hadUs = this.#scene.world.loop.nowUs - sinceUs;
    // A revert, a push or a downgraded bolt may have put it back after a whole bake, which need not be repeated. R4 judges that.
    const mayBePutBack =
      machine.hasRefused || rollout.orders("push").length > 0 || hasSteps(this.#scene.history, "downgrade");
    const hasBaked =
      mayBePutBack &&
      machine.runSeries.some((one, at) => {
        const bakedUs = Math.max(one.sinceUs, rollout.startedUs) + bakeUs;
        return (
          one.fingerprint === fingerprint &&
          one.failingSinceUs === null &&
          (machine.runSeries[at + 1]?.sinceUs ?? 0) >= bakedUs
        );
      });
    if (hadUs < bakeUs && !hasBaked) return `has had it for only ${Math.round(hadUs / 1e6)}s`;
    const harm = machine.envoy.machine.harms().find((one) => one.sinceUs < sinceUs + bakeUs && showsIn(series, one));
    return harm === undefined ? null : `suffers the harm ${harm.kind} within its bake`;
  }

  #hasRun(rollout: Rollout, machine: MachineHistory): boolean {
    return machine.runSeries.some(({ fingerprint }) => fingerprint === rollout.fingerprintFor(machine));
  }

  /** Whether a machine of a passed wave was left without the version, though its bolt has served it all the time. */
  #isPassedBy(rollout: Rollout, machine: MachineHistory): boolean {
    const { world, scenario } = this.#scene;
    const server = machine.service?.by;
    const isSteady = machine.steadyUs() > world.loop.nowUs - rollout.startedUs + 3 * scenario.bolts.checkin;
    if (server === undefined || !isSteady || (rollout.waveOf(machine) ?? Infinity) >= rollout.opened) return false;
    const served = server.status()?.policy;
    if (!served || keyOf(served) !== keyOf(rollout.served) || this.#mayBePassedOver(rollout, server)) return false;
    return !machine.deliveries.has(rollout.fingerprintFor(machine) ?? "") && rollout.wasFailing(machine) === false;
  }

  /** Why no bolt need answer for a machine; null if one has to. */
  #whyUnwatched(rollout: Rollout, machine: MachineHistory, { delivery }: RunSeries): LimitationId | "ordered" | null {
    if (delivery === undefined || rollout.mayBeLeftOut(delivery.by)) return "ordered";
    if (machine.service !== null && rollout.mayBeLeftOut(machine.service.by)) return "ordered";
    if (this.#hasClone(delivery.by)) return "clone-passes-wave";
    const rewinds = this.#scene.history.rewinds.filter(
      ({ server, atUs }) => server === delivery.by && atUs >= delivery.atUs,
    );
    if (rewinds.some(({ isTold, signEpoch }) => isTold !== true && signEpoch === undefined)) return "wave-forgotten";
    // A bolt that can tell that it has forgotten halts the rollout, until an operator resumes it or publishes anew.
    if (rewinds.some(({ atUs }) => atUs < rollout.startedUs || rollout.orders("rollout-resume").length > 0))
      return "ordered";
    return delivery.isLate ? "late-machine-not-baked" : null;
  }

  /** Whether others may have gone on without this bolt. */
  #mayBePassedOver(rollout: Rollout, server: SimProcess): boolean {
    const isChoosy = this.#scene.world.processes.some((one) => !acceptsFrom(server, one));
    const isFenced = server.status()?.bolts.some(({ id, marks }) => id === server.id && marks.includes("fenced"));
    const hasReturned = rollout
      .orders("return")
      .some(({ request, answer }) =>
        answer?.type === "returned"
          ? answer.bolt === server.id
          : request.type === "return" && [server.id, server.name].includes(request.bolt),
      );
    return (
      isChoosy ||
      isFenced === true ||
      hasReturned ||
      rollout.mayBeLeftOut(server) ||
      rollout.orders("takeover", "promote", "remove", "join").length > 0
    );
  }

  /** Whether a server has lost its disk since that moment, or another one has its key. */
  #hasForgotten(server: SimProcess, { startedUs }: Rollout, sinceUs = startedUs): boolean {
    return this.#hasClone(server) || this.#scene.history.hasRewoundSince(sinceUs, [server]);
  }

  #hasClone(server: SimProcess | undefined): boolean {
    return this.#scene.world.processes.some((one) => one !== server && one.id === server?.id);
  }
}

/** A machine that an unfinished version has harmed gets the next one first, since that may be the fix. */
export function isHarmed({ runSeries, envoy }: MachineHistory): boolean {
  const restarts = envoy.machine.suffers("restarts");
  // One that has taken it back runs the catalog before, and fails by saying so.
  const isBack = envoy.machine.hasUndone && (runSeries.at(-1)?.failedUs ?? null) !== null;
  return runSeries
    .slice(-2)
    .some(
      ({ delivery, failedUs, wasHarmed }) =>
        Boolean(delivery?.staged) && (restarts || wasHarmed || isBack || failedUs !== null),
    );
}
