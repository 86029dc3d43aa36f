/**
 * Removals that a bolt has undone count again once that bolt is removed (docs/reference/removals.md). A machine may
 * have been let in again by then, so this follows only those that were off from before the undoing until their own bolt
 * had that removal.
 */
import type { AdminAnswer } from "../../../src/core/protocol/admin.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { mayHaveForgotten, type GroundTruth } from "./ground-truth.ts";
import type { Applicant } from "./applicants.ts";

interface Sleeper {
  readonly undoing: SentRequest;
  readonly machine: Applicant;
  /** The life of its agent at the undoing. */
  readonly life: number;
  readonly owner: SimProcess;
  hasLapsed: boolean;
}

export class Lapses {
  readonly #truth: GroundTruth;
  readonly #sleepers: Sleeper[] = [];

  constructor(truth: GroundTruth) {
    this.#truth = truth;
  }

  onUndoing(undoing: SentRequest): void {
    const { scene, applicants, knowledge } = this.#truth;
    for (const machine of applicants.all()) {
      const { envoy, removal } = machine;
      const owner = scene.world.processes.find(({ id }) => id === envoy.placement()?.owner);
      if (owner !== undefined && !envoy.isUp() && removal !== null && knowledge.knows(owner, removal.news))
        this.#sleepers.push({ undoing, machine, life: envoy.life(), owner, hasLapsed: false });
    }
  }

  onAnswer({ to }: SentRequest, answer: AdminAnswer): void {
    if (answer.type !== "removed" || answer.dryRun) return;
    for (const one of this.#sleepers)
      one.hasLapsed ||=
        one.owner === to && one.undoing.to.id === answer.target && one.life === one.machine.envoy.life();
  }

  /** Whether the undoing can no longer let this bolt serve the machine. */
  hasLapsed(undoing: SentRequest, machine: Applicant, by: SimProcess): boolean {
    const { scene } = this.#truth;
    const isMeant = (one: Sleeper): boolean => one.undoing === undoing && one.machine === machine && one.owner === by;
    if (!this.#sleepers.some((one) => one.hasLapsed && isMeant(one)) || mayHaveForgotten(scene, by, 0)) return false;
    const hasClones = scene.struck.excuses("agent image", [machine.envoy]);
    return !hasClones && by.status()?.bolts.some(({ id }) => id === undoing.to.id) === false;
  }
}
