/**
 * R1 for ephemeral machines that go while they are well. A role loses no more of them than its bakes pay for, and after a
 * loss in a role that has proved nothing, all wait for one substitute. Losses are taken from the dossiers, so they are a
 * lower bound, and bakes from the courses, so they are an upper one.
 */
import type { Scene } from "../judge.ts";
import type { Course, Courses } from "./courses.ts";
import type { Dossier } from "./dossier.ts";
import type { Dossiers } from "./dossiers.ts";
import { lossesAllowed } from "./plan-twin.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge, Sight } from "./rollouts.ts";

export class Losses implements RolloutJudge {
  readonly #scene: Scene;
  readonly #courses: Courses;
  readonly #dossiers: Dossiers;

  constructor(scene: Scene, courses: Courses, dossiers: Dossiers) {
    this.#scene = scene;
    this.#courses = courses;
    this.#dossiers = dossiers;
  }

  /** Why a bolt has to pause for the losses among its own machines; null if it need not. */
  whyPause({ server, rollout }: Sight): string | null {
    const lost = this.#dossiers
      .of(rollout)
      .filter(
        (one) =>
          one.server === server &&
          one.loss() !== null &&
          !rollout.mayBeExcused(one.course) &&
          !rollout.mayBeHeld(one.course),
      );
    if (lost.length === 0 || rollout.orders("rollout-resume").length > 0) return null;
    const areTooMany = (some: readonly Dossier[], how: "signedOff" | "vanished", role?: string | null): boolean =>
      some.length > lossesAllowed(how, bakesAtMost(rollout, this.#courses, role)) + rollout.toleratedInAll();
    const vanished = lost.filter((one) => one.loss() === "vanished");
    if (areTooMany(vanished, "vanished")) return "too many machines have gone without signing off";
    for (const role of new Set(lost.map(({ course }) => course.role))) {
      const isOwn = ({ course }: Dossier): boolean => course.role === role;
      if (areTooMany(lost.filter(isOwn), "signedOff", role) || areTooMany(vanished.filter(isOwn), "vanished", role))
        return `${role} has lost too many machines`;
      const isUnproved = rollout.toleratedInAll() === 0 && bakesAtMost(rollout, this.#courses, role) === 0;
      const hasSpare = this.#courses
        .all()
        .some((one) => one.role === role && one.service?.by === server && isSpare(one, rollout, this.#courses));
      if (isUnproved && hasSpare && rollout.hasRoles) return `${role} has lost a machine, and none has baked`;
    }
    return null;
  }

  onGiven({ server, rollout }: Sight, course: Course): void {
    const lost = this.#courses.named(rollout.substitutes.get(course.hostname) ?? "");
    if (lost === undefined) return;
    const fail = (why: string): void =>
      this.#scene.fail(
        "R1",
        server,
        `gives ${rollout.name} to ${course.hostname} in place of ${lost.hostname}, ${why}`,
      );
    const dossier = this.#dossiers.of(rollout).find((one) => one.course === lost);
    if (!rollout.mayHaveRoles) fail("beside an older bolt or under a strict plan");
    else if (lost.role === null || lost.role !== course.role) fail("which is not of its role");
    else if (this.#courses.steadyUs(lost) > this.#scene.world.loop.nowUs - rollout.startedUs)
      fail("which has never been away");
    else if (dossier?.server === server && dossier.state === "failing" && !lost.envoy.isUp()) fail("which has failed");
  }
}

/** Without a role, those of all ephemeral machines. */
export function bakesAtMost(rollout: Rollout, courses: Courses, role?: string | null): number {
  const own = courses.all().filter((one) => one.role !== null && one.role === (role ?? one.role));
  return own.filter((one) => one.isMistakable || rollout.mayHaveBaked(one, one.askedUs)).length;
}

/** Whether nothing could keep a machine from being a substitute. */
export function isSpare(course: Course, rollout: Rollout, courses: Courses): boolean {
  const { stints, hostname, envoy } = course;
  const isWell = stints.length > 0 && stints.every(({ failedUs, starts }) => failedUs === null && starts === 0);
  const isFree = !course.isConfused && !rollout.mayBePaused(course) && !envoy.wasPausedLately();
  return isWell && isFree && courses.steadyUs(course) > 0 && !rollout.canaries.includes(hostname);
}
