/**
 * Checks what interrupts an agent (P2). After a push it checks in, at once or when its request has ended. It cuts a run
 * short exactly when its bolt gives it another catalog and says that a rollback has withdrawn the run's version.
 */
import type { HeldPolicy } from "../../../src/core/agent/machine.ts";
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { Judge, Scene } from "../judge.ts";
import { isOwnTakeBack } from "./timeouts.ts";

interface Watched {
  /** The life in which it has taken a push that no check-in has followed, and the checks that found it idle since. */
  push: { readonly life: number; idle: number } | null;
  run: { policy: HeldPolicy; isWithdrawn: boolean; isCut: boolean } | null;
}

const newWatched = (): Watched => ({ push: null, run: null });

export class Interruptions implements Judge {
  readonly #scene: Scene;
  readonly #watched = new Map<SimEnvoy, Watched>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** A machine that has taken its version back runs another catalog than the one that it holds. */
  onRun(envoy: SimEnvoy, { fingerprint }: AppliedRun): void {
    const run = this.#watched.get(envoy)?.run;
    if (run && isOwnTakeBack(envoy, fingerprint)) run.policy = envoy.work?.guard?.before ?? run.policy;
  }

  onAgent(envoy: SimEnvoy, act: AgentAct, message?: AgentRequest | AgentReply): void {
    const watched =
      act === "applies" ? this.#scene.machines.stateIn(this.#watched, envoy, newWatched) : this.#watched.get(envoy);
    if (watched === undefined) return;
    const { run } = watched;
    if (act === "is pushed") watched.push = { life: envoy.life(), idle: 0 };
    else if (act === "asks" && message?.type !== "report") watched.push = null;
    else if (act === "applies") {
      const policy = envoy.work?.policy;
      watched.run = policy ? { policy, isWithdrawn: false, isCut: false } : null;
    }
    if (run === null) return;
    if (act === "cuts its run short") {
      run.isCut = true;
      // The machine's own guard ends a run too. ../rollouts/guard.ts judges whether it may take the version back.
      run.isWithdrawn ||= envoy.work?.guard?.phase === "undoing";
    } else if (message?.type === "policy" && message.withdrawn?.includes(run.policy.version) === true)
      run.isWithdrawn ||= message.catalog?.fingerprint !== run.policy.catalog?.fingerprint;
    else if (act === "has applied" && run.isCut !== run.isWithdrawn) {
      const what = run.isCut ? "cuts short a run of a valid" : "carries on with a withdrawn";
      this.#scene.fail("P2", null, `${envoy.hostname} ${what} version ${run.policy.version}`);
    }
  }

  check(): void {
    for (const [envoy, watched] of this.#watched) {
      const { push } = watched;
      if (push?.life !== envoy.life() || envoy.isAsking || envoy.saved === null || ++push.idle !== 2) continue;
      this.#scene.fail("P2", null, `${envoy.hostname} does not check in after a push`);
    }
  }
}
