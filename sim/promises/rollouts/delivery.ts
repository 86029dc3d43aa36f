/**
 * R1 at the two ends of a rollout. A successor of a halted version goes to no further machine before those that halted it
 * have baked. And no version finishes while more machines refuse it than its plan tolerates.
 */
import type { Scene } from "../judge.ts";
import { keyOf } from "../policy/publications.ts";
import type { Course, Courses, Giving } from "./courses.ts";
import { bakeShare, type Rollout } from "./rollout.ts";
import type { RolloutJudge, Rollouts, Sight } from "./rollouts.ts";
import { isBefore030 } from "../../world/release-names.ts";
import { isFirstBootHalt } from "../../../src/core/protocol/rollout-roles.ts";

export class Delivery implements RolloutJudge {
  readonly #scene: Scene;
  readonly #courses: Courses;
  readonly #rollouts: Rollouts;
  readonly #finished = new Set<Rollout>();

  constructor(scene: Scene, courses: Courses, rollouts: Rollouts) {
    this.#scene = scene;
    this.#courses = courses;
    this.#rollouts = rollouts;
  }

  onGiven({ server, rollout, brief }: Sight, course: Course): void {
    const { world, scenario } = this.#scene;
    const isEarly = world.loop.nowUs - rollout.startedUs < bakeShare * 2 * scenario.bolts.checkin;
    if (brief === undefined || !isEarly || rollout.changes(course) !== true || course.isConfused) return;
    const halted = this.#rollouts.all().find(({ served }) => served.version === rollout.served.version - 1);
    if (halted?.preview?.base !== brief.base || halted.orders("rollout-resume").length > 0) return;
    // A machine that has had an unfinished version may be hurt itself.
    const hadOne = ({ staged }: Giving): boolean =>
      staged !== null && staged.version > (brief.base ?? 0) && staged.key !== keyOf(rollout.served);
    const hasOne = course.stints.some(({ giving }) => giving !== undefined && hadOne(giving));
    if (hasOne || [...course.givings.values()].some(hadOne) || rollout.plan.tolerate.amount > 0) return;
    const hurt = [...halted.halts.values()]
      .flatMap(({ report }) => (report.why === "failed" && !isFirstBootHalt(report) ? report.hostnames : []))
      .flatMap((hostname) => this.#courses.named(hostname) ?? [])
      .find((one) => {
        const stint = one.stints.findLast(({ sinceUs }) => sinceUs < rollout.startedUs);
        const isFailing = (stint?.failingSinceUs ?? Infinity) < rollout.startedUs && halted.wasFailing(one) === false;
        return isFailing && this.#isAnsweredFor(rollout, one, halted.startedUs);
      });
    if (hurt !== undefined)
      this.#scene.fail(
        "R1",
        server,
        `gives ${rollout.name} to ${course.hostname} before the hurt ${hurt.hostname} is well`,
      );
  }

  onSight({ server, rollout, brief }: Sight): void {
    if (brief !== undefined || this.#finished.has(rollout)) return;
    this.#finished.add(rollout);
    const knownUs = this.#scene.world.loop.nowUs - 2 * this.#scene.scenario.bolts.checkin;
    const refusing = this.#courses.all().filter((course) => {
      const holdsIt = course.envoy.work?.policy?.catalog?.fingerprint === rollout.fingerprintFor(course);
      const isRefusing = holdsIt && course.envoy.work?.guard?.phase === "refusing";
      return (
        isRefusing && (course.refusingSinceUs ?? Infinity) < knownUs && this.#isAnsweredFor(rollout, course, knownUs)
      );
    });
    const over = refusing.find((course) => {
      const wave = rollout.waveOf(course);
      return wave !== null && refusing.filter((one) => rollout.waveOf(one) === wave).length > rollout.tolerated(wave);
    });
    if (over !== undefined) this.#scene.fail("R1", server, `finishes ${rollout.name}, which ${over.hostname} refuses`);
  }

  /** Whether the machine takes part in the rollout, and all bolts have been able to know how it is since that moment. */
  #isAnsweredFor(rollout: Rollout, course: Course, sinceUs: number): boolean {
    const { world } = this.#scene;
    const server = course.service?.by;
    if (server === undefined || course.isConfused || rollout.changes(course) !== true) return false;
    const isFenced = server.status()?.bolts.some(({ marks }) => marks.includes("fenced")) !== false;
    const isOut =
      isFenced || rollout.mayBeLeftOut(server) || rollout.mayBePaused(course) || course.envoy.wasPausedLately();
    const areAlike = world.processes.every(
      ({ build, config }) => !isBefore030(build.release) && config.policyAccept === null,
    );
    const isSteady = this.#courses.steadyUs(course) >= world.loop.nowUs - sinceUs;
    const isClear = world.calm.clearForUs("links") >= world.loop.nowUs - sinceUs;
    return this.#scene.judges(
      "R1 hurt and refusing machines hold a rollout",
      !isOut && areAlike && isSteady && isClear,
    );
  }
}
