/**
 * The noise that each machine has really had since it got its last version in a wave: failures, reverts and absence.
 */
import { isServed, type AgentReply, type AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";

/** The longest run. */
const runUs = 2_100_000;

/** One machine with one catalog. Bad news counts from when it happens, and good news from when a bolt has heard it. */
export class Trial {
  readonly rollout: Rollout;
  readonly fingerprint: string | null;
  readonly givenUs: number;
  /** The resources that were failing on the base. */
  oldFailures: readonly string[] = [];
  /** Whether the machine had an unfinished version before, which may have hurt it. */
  mayBeHurt = false;
  wasAway = false;
  /** How often it began to fail, and whether it did before its first good run. */
  spells = 0;
  hasFailedFirst = false;
  reverts = 0;
  hasRevertedUnbaked = false;
  /** Whether it has reached a bolt on this catalog. */
  hasReached = false;
  hasBaked = false;
  /** Since when a bolt knows it to run this catalog well; Infinity while none does. */
  wellSinceUs = Infinity;
  #hasRunWell = false;
  #last: { readonly isOwn: boolean; readonly hasFailed: boolean; readonly sinceMs: number } | null = null;
  #failingSinceUs = Infinity;
  #longestFailureUs = 0;

  constructor(rollout: Rollout, machine: MachineHistory, nowUs: number) {
    this.rollout = rollout;
    this.fingerprint = rollout.fingerprintFor(machine);
    this.givenUs = nowUs;
  }

  /** Whether a machine that was well before has failed on this catalog from its first run on. */
  hasNeverRunWell(): boolean {
    return this.hasFailedFirst && !this.#hasRunWell && this.oldFailures.length === 0;
  }

  longestFailureUs(nowUs: number): number {
    return Math.max(this.#longestFailureUs, nowUs - this.#failingSinceUs);
  }

  /** Returns whether the run begins or ends a failure or a revert. */
  onRun(run: AppliedRun, nowUs: number): boolean {
    const last = this.#last;
    const isOwn = run.fingerprint === this.fingerprint;
    const hasFailed = run.error !== null || failedIn(run).some((id) => !this.oldFailures.includes(id));
    if (last === null ? !isOwn : last.isOwn === isOwn && last.hasFailed === hasFailed) return false;
    const isRevert = !isOwn && last?.isOwn === true;
    this.#last = { isOwn, hasFailed, sinceMs: run.startedMs };
    this.wellSinceUs = Infinity;
    if ((hasFailed || isRevert) && last?.hasFailed !== true) this.spells++;
    if (hasFailed) {
      this.#failingSinceUs = Math.min(this.#failingSinceUs, nowUs);
      this.hasFailedFirst ||= !this.#hasRunWell;
    }
    if (isRevert) {
      this.reverts++;
      this.hasRevertedUnbaked ||= !this.hasBaked;
      this.hasBaked = false;
    }
    return last !== null || hasFailed;
  }

  /** A bolt has taken the report of a run that began at this time of the machine. */
  onReported(startedMs: number, nowUs: number): void {
    const last = this.#last;
    if (last === null) return;
    this.hasReached ||= nowUs + runUs - this.givenUs < this.rollout.guardUs;
    if (last.hasFailed || startedMs < last.sinceMs) return;
    this.#longestFailureUs = this.longestFailureUs(nowUs);
    this.#failingSinceUs = Infinity;
    if (!last.isOwn) return;
    this.#hasRunWell = true;
    this.wellSinceUs = Math.min(this.wellSinceUs, nowUs);
  }
}

export class Trials implements RolloutJudge {
  /** When a machine last began or ceased to fail, to refuse a version or to be away. Arrivals do not count. */
  lastNoiseUs = 0;
  readonly #scene: Scene;
  readonly #trials = new Map<SimEnvoy, Trial>();
  readonly #lastFailures = new Map<SimEnvoy, { readonly once: string[]; readonly twice: string[] }>();
  /** The life of each agent at its last check-in. */
  readonly #heardLives = new Map<SimEnvoy, number>();
  readonly #away = new Set<SimEnvoy>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  of(rollout: Rollout, machine: MachineHistory): Trial | undefined {
    const trial = this.#trials.get(machine.envoy);
    return trial?.fingerprint === rollout.fingerprintFor(machine) ? trial : undefined;
  }

  /** Its trial of a replaced version, if it went away before it had proved that one or had heard of this one. */
  inherited(rollout: Rollout, { envoy, askedUs }: MachineHistory): Trial | undefined {
    const trial = this.#trials.get(envoy);
    if (trial === undefined || trial.rollout.served.version <= (rollout.preview?.base ?? 0)) return undefined;
    const isUnheard = Math.abs(askedUs - rollout.startedUs) < 3 * this.#scene.scenario.bolts.checkin;
    return isUnheard && this.isAway(envoy) && (!trial.hasBaked || trial.spells > 0) ? trial : undefined;
  }

  /** Whether the machine is removed, is off, or has not checked in since it was. */
  isAway(envoy: SimEnvoy): boolean {
    return envoy.removedPlacement !== null || this.#heardLives.get(envoy) !== envoy.life();
  }

  check(): void {
    for (const envoy of this.#heardLives.keys()) {
      if (this.isAway(envoy) === this.#away.has(envoy)) continue;
      if (!this.#away.delete(envoy)) this.#away.add(envoy);
      this.lastNoiseUs = this.#scene.world.loop.nowUs;
      const trial = this.#trials.get(envoy);
      if (trial !== undefined) trial.wasAway = true;
    }
  }

  onGiven({ rollout, brief }: RolloutView, machine: MachineHistory): void {
    const { envoy } = machine;
    if (brief === undefined || this.of(rollout, machine) !== undefined) return;
    const earlier = this.#trials.get(envoy);
    const trial = new Trial(rollout, machine, this.#scene.world.loop.nowUs);
    trial.oldFailures = this.#lastFailures.get(envoy)?.twice ?? [];
    if (earlier !== undefined && earlier.rollout.served.version > (brief.base ?? 0)) {
      trial.oldFailures = trial.oldFailures.filter((id) => earlier.oldFailures.includes(id));
      trial.mayBeHurt = earlier.mayBeHurt || earlier.wasAway || earlier.spells > 0;
    }
    this.#trials.set(envoy, trial);
  }

  onRun(envoy: SimEnvoy, run: AppliedRun): void {
    const { nowUs } = this.#scene.world.loop;
    const before = this.#lastFailures.get(envoy)?.once ?? [];
    const once = failedIn(run);
    this.#lastFailures.set(envoy, { once, twice: once.filter((id) => before.includes(id)) });
    if (this.#trials.get(envoy)?.onRun(run, nowUs) === true) this.lastNoiseUs = nowUs;
  }

  onBoltReply(envoy: SimEnvoy, _by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    const { world, scenario } = this.#scene;
    const trial = this.#trials.get(envoy);
    if (request.type === "report" && reply.type === "noted") trial?.onReported(request.run.startedMs, world.loop.nowUs);
    const machine = this.#scene.machines.of(envoy);
    if (machine === undefined || !envoy.isUp() || !isServed(reply)) return;
    this.#heardLives.set(envoy, envoy.life());
    if (trial === undefined || trial.hasBaked) return;
    // A bake is complete once a further run has passed, and the check-in after that has shown it.
    const wellUs = Math.min(world.loop.nowUs - trial.wellSinceUs, machine.steadyUs());
    trial.hasBaked = wellUs > longestBakeUs(trial.rollout) + 2 * scenario.bolts.checkin;
  }
}

export function longestBakeUs(rollout: Rollout): number {
  return Math.max(...rollout.plan.waves.map((_, at) => rollout.bakeUs(at + 1)));
}

function failedIn({ outcomes }: AppliedRun): string[] {
  return outcomes.flatMap(({ id, result }) => (result === "failed" ? id : []));
}
