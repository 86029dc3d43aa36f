/**
 * Counts the machines that surely had a seat at a bolt at some past moment. Placements only rise, so a machine that a
 * bolt serves by one placement before and after that moment was there at it.
 */
import { isSamePlacement, type Placement } from "../../../src/core/fleet-model/placement.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { Applicant } from "./applicants.ts";

/** A machine that had signed off has its seat again by this time after its check-in. */
const returnsWithinUs = 35_000_000;

interface Occupancy {
  readonly machine: Applicant;
  readonly at: SimProcess;
  readonly placement: Placement;
  /** Infinity for a machine that did not enroll there, or has not checked in. */
  readonly enrolledUs: number;
  firstServedUs: number;
  lastServedUs: number;
  /** How often the disk of the bolt had been replaced. A bolt may lose a machine with its disk, or get it back. */
  readonly restores: number;
}

export class Seats {
  readonly #scene: Scene;
  readonly #occupancies: Occupancy[] = [];
  readonly #current = new Map<Applicant, Occupancy>();

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  onEnrolled(machine: Applicant, at: SimProcess, placement: Placement): void {
    this.#begin(machine, at, placement, this.#scene.world.loop.nowUs);
  }

  onServed(machine: Applicant, at: SimProcess, placement: Placement): void {
    const { nowUs } = this.#scene.world.loop;
    const last = this.#current.get(machine);
    const isSame = last?.at === at && last.restores === at.disk.restores && isSamePlacement(last.placement, placement);
    const { departures } = machine.envoy;
    const occupancy =
      isSame && !departures.hasAnySince(last.lastServedUs + 1) ? last : this.#begin(machine, at, placement, Infinity);
    occupancy.firstServedUs = Math.min(
      occupancy.firstServedUs,
      nowUs + (departures.signedOffUs() < 0 ? 0 : returnsWithinUs),
    );
    occupancy.lastServedUs = nowUs;
  }

  /** The machines that were served there from `servedUs` on, or had enrolled there by `enrolledUs`, until `untilUs`. */
  count(at: SimProcess, servedUs: number, enrolledUs: number, untilUs: number): number {
    const occupancies = this.#occupancies.filter((occupancy) => {
      const hadBegun = occupancy.firstServedUs <= servedUs || occupancy.enrolledUs <= enrolledUs;
      return occupancy.at === at && hadBegun && occupancy.lastServedUs >= untilUs;
    });
    return new Set(occupancies.map(({ machine }) => machine)).size;
  }

  #begin(machine: Applicant, at: SimProcess, placement: Placement, enrolledUs: number): Occupancy {
    const occupancy = {
      machine,
      at,
      placement,
      enrolledUs,
      firstServedUs: Infinity,
      lastServedUs: -1,
      restores: at.disk.restores,
    };
    this.#occupancies.push(occupancy);
    this.#current.set(machine, occupancy);
    return occupancy;
  }
}
