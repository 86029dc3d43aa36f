/** What is known of the placement of each machine, from its own disk and from the replies that it got. */
import { comparePlacements, isSamePlacement, type Placement } from "../../../src/core/fleet-model/placement.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import type { Scene } from "../judge.ts";
import { mayHaveHappened } from "./effects.ts";

export class Placements {
  readonly #scene: Pick<Scene, "world" | "history">;
  /** The placements that bolts have given to each key, to which of its machines, and when. */
  readonly #given = new Map<
    string,
    { readonly placement: Placement; readonly to: SimEnvoy; readonly atUs: number }[]
  >();
  /** The highest placement that each key has held before its disk was restored. */
  readonly #left = new Map<string, Placement>();

  constructor(scene: Pick<Scene, "world" | "history">) {
    this.#scene = scene;
  }

  /** Notes a placement that a bolt gives to a machine. Returns whether that is the first time. */
  give(to: SimEnvoy, placement: Placement): boolean {
    const given = this.#given.get(to.id) ?? [];
    const same = given.filter((one) => isSamePlacement(one.placement, placement));
    const atUs = this.#scene.world.loop.nowUs;
    if (!same.some((one) => one.to === to)) this.#given.set(to.id, [...given, { placement, to, atUs }]);
    return same.length === 0;
  }

  /** When a bolt last gave the key a new placement. */
  givenUs(envoy: SimEnvoy): number {
    return this.#given.get(envoy.id)?.at(-1)?.atUs ?? 0;
  }

  /** Notes the placement on the disk of a machine before that disk is replaced. */
  keep(envoy: SimEnvoy): void {
    const held = envoy.placement();
    if (held !== null && !this.#hasGoneBack(envoy, held)) this.#left.set(envoy.id, held);
  }

  /** When a bolt last served the machine by the placement that it holds; 0 if none has. */
  servedUs(envoy: SimEnvoy): number {
    const held = envoy.placement();
    const isServed = held !== null && envoy.servedPlacement !== null && isSamePlacement(envoy.servedPlacement, held);
    return isServed ? (envoy.servedMs ?? 0) * 1_000 : 0;
  }

  /** Whether it runs, and was served within the last two intervals. */
  isSettled(envoy: SimEnvoy): boolean {
    const servedUs = this.servedUs(envoy);
    return envoy.isHealthy() && servedUs > 0 && this.#scene.world.loop.nowUs - servedUs < 2 * (envoy.interval ?? 0);
  }

  /** Whether the bolt in its placement has to answer for it: it is no backup or clone, and nobody took it out. */
  dependsOnOwner(envoy: SimEnvoy): boolean {
    const held = envoy.placement();
    if (held === null || this.#hasGoneBack(envoy, held) || this.ordersAbout(envoy, "take-out").length > 0) return false;
    if (envoy.mayBeForgotten()) return false;
    // A clone that is gone may have taken the key elsewhere.
    const given = this.#given.get(envoy.id) ?? [];
    if (given.some(({ placement, to }) => to !== envoy && comparePlacements(placement, held) > 0)) return false;
    // It never arrived, and another bolt has adopted it. If that reply was lost, it gets the same again there.
    if (this.servedUs(envoy) === 0 && given.some(({ placement }) => placement.fence > held.fence)) return false;
    return !this.#scene.world.envoys.some((other) => other !== envoy && other.id === envoy.id);
  }

  /** The orders that may have been carried out on this machine. They name it by a hostname, its first label or its key. */
  ordersAbout(envoy: SimEnvoy, type: "take-out" | "reassign"): SentRequest[] {
    const names = [envoy.id, envoy.hostname, envoy.enrollment.hostname].map((name) => name.toLowerCase());
    const isRenamed = envoy.onRenamed !== null;
    return this.#scene.history.requests.filter((sent) => {
      const { request } = sent;
      if (request.type !== type || !("envoy" in request) || !mayHaveHappened(sent)) return false;
      return isRenamed || names.some((name) => name.startsWith(request.envoy.toLowerCase()));
    });
  }

  /** The confirmed reassignment that gave this placement to this key. */
  reassignmentTo(envoy: string, placement: Placement): SentRequest | undefined {
    return this.#scene.history.requests.find(
      ({ answer }) =>
        answer?.type === "reassigned" &&
        !answer.dryRun &&
        answer.envoy === envoy &&
        isSamePlacement(answer.placement, placement),
    );
  }

  #hasGoneBack({ id }: SimEnvoy, held: Placement): boolean {
    const left = this.#left.get(id);
    return left !== undefined && comparePlacements(held, left) < 0;
  }
}
