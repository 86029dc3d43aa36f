/**
 * R1 for first boots. One new machine starts on a version once that has baked in its role, and further ones after a good
 * run. A first boot that keeps failing holds the finish, halts the rollout, and gets the base. R3: not for what fails on the
 * base too.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { isFirstBootHalt } from "../../../src/core/protocol/rollout-roles.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { Publications } from "../policy/publications.ts";
import type { Course, Courses } from "./courses.ts";
import type { Dossiers } from "./dossiers.ts";
import { bakesAtMost } from "./losses.ts";
import { repeatsUs, stated } from "./plan-twin.ts";
import { bakeShare, type Rollout } from "./rollout.ts";
import type { RolloutJudge, Rollouts, Sight } from "./rollouts.ts";
import { isOrdinaryDay } from "./ordinary-day.ts";

interface Boot {
  readonly rollout: Rollout;
  readonly course: Course;
  readonly server: SimProcess;
  readonly atUs: number;
}

/** What this judge reads of the others. */
interface Sources {
  readonly courses: Courses;
  readonly dossiers: Dossiers;
  readonly rollouts: Rollouts;
  readonly publications: Publications;
}

export class FirstBoots implements RolloutJudge {
  readonly #scene: Scene;
  readonly #sources: Sources;
  /** Those that their bolt has been able to follow without a break. */
  #open: Boot[] = [];
  /** The new machines that have got the base, although a first boot was due. */
  #passedBy: Boot[] = [];
  /** When each rollout was last seen halted or paused. */
  readonly #stoodUs = new Map<Rollout, number>();

  constructor(scene: Scene, sources: Sources) {
    this.#scene = scene;
    this.#sources = sources;
  }

  get #nowUs(): number {
    return this.#scene.world.loop.nowUs;
  }

  onGiven({ server, rollout, brief }: Sight, course: Course): void {
    if (brief === undefined || !rollout.isFirstBoot(course) || this.#open.some((one) => one.course === course)) return;
    const { courses } = this.#sources;
    const fail = (why: string): void =>
      this.#scene.fail("R1", server, `starts ${course.hostname} on ${rollout.name} ${why}`);
    const others = courses
      .all()
      .filter((one) => one !== course && one.role === course.role && rollout.isFirstBoot(one));
    const isTrying = this.#open.some(
      (one) => one.rollout === rollout && one.server === server && others.includes(one.course),
    );
    if (!rollout.mayHaveRoles) fail("beside an older bolt or under a strict plan");
    else if (bakesAtMost(rollout, courses, course.role) === 0) fail("before that has baked in its role");
    else if (isTrying && !others.some((one) => this.#mayHavePassed(rollout, one)))
      fail("before a first boot has succeeded");
    this.#open.push({ rollout, course, server, atUs: this.#nowUs });
  }

  onSight(sight: Sight): void {
    const { server, rollout, brief } = sight;
    if (brief?.state === "halted" || brief?.pause !== undefined) this.#stoodUs.set(rollout, this.#nowUs);
    this.#passedBy = this.#passedBy.filter((boot) => !this.#judgePassedBy(boot));
    if (this.#open.length === 0) return;
    this.#open = this.#open.filter(
      (boot) => boot.server !== server || (boot.rollout === rollout && this.#follow(boot, sight)),
    );
  }

  /** Returns whether anything is left to judge. */
  #follow(boot: Boot, { server, rollout, brief }: Sight): boolean {
    const { course, atUs } = boot;
    const { courses, dossiers, publications } = this.#sources;
    const { checkin } = this.#scene.scenario.bolts;
    const ageUs = this.#nowUs - atUs;
    const isPlain =
      !course.isConfused &&
      !rollout.mayBePaused(course) &&
      !course.envoy.wasPausedLately() &&
      !rollout.mayBeExcused(course);
    if (!isPlain || !dossiers.isAble(server) || courses.steadyUs(course) < ageUs) return false;
    const fail = (text: string, promise: "R1" | "R3" = "R1"): void =>
      this.#scene.fail(promise, server, `${text} ${course.hostname}, whose first boot on ${rollout.name} fails`);
    const lastingUs = repeatsUs(checkin) + stated.lastingCheckins * checkin;
    const isHalted =
      brief?.halts.some((halt) => isFirstBootHalt(halt) && halt.hostnames.some((one) => one === course.hostname)) ===
      true;
    if (isHalted && ageUs < bakeShare * lastingUs && !course.hasRefused) fail("halts too soon for", "R3");
    if (isHalted && this.#failsOnBaseToo(boot)) fail("halts for an old failure of", "R3");
    const failingUs = this.#nowUs - (course.stints[0]?.sinceUs ?? Infinity);
    if (this.#mayHavePassed(rollout, course) || rollout.toleratedInAll() > 0)
      return brief !== undefined && ageUs < 2 * lastingUs;
    const isAwaited = !rollout.mayBeLeftOut(server) && rollout.orders("takeover", "promote", "remove").length === 0;
    if (brief === undefined && isAwaited) fail("finishes without");
    if (brief === undefined || failingUs < lastingUs / bakeShare + 3 * checkin) return brief !== undefined;
    if (this.#scene.judges("R1 a failed first boot halts", true) && brief.state !== "halted") fail("does not halt for");
    else if (rollout.stintOf(course) !== undefined && !publications.hasAuthors() && !course.envoy.isSlow())
      fail("does not give the base to");
    return false;
  }

  /** Whether it has had a good run, or has failed only in what has failed in its role on another catalog. */
  #mayHavePassed(rollout: Rollout, course: Course): boolean {
    const [first] = course.stints;
    if (first === undefined) return false;
    if (first.failingSinceUs !== first.sinceUs || first.fingerprint !== rollout.fingerprintFor(course)) return true;
    const fellows = this.#sources.courses.all().filter((one) => one !== course && one.role === course.role);
    const earlier = fellows
      .flatMap(({ stints }) => stints)
      .filter(({ fingerprint }) => fingerprint !== first.fingerprint);
    const lasting = [...first.failing].filter(([, sinceUs]) => sinceUs === first.sinceUs);
    return lasting.every(([id]) => earlier.some(({ everFailed }) => everFailed.has(id)));
  }

  /** Whether all older machines of its role and bolt have failed in the same resources since before the rollout. */
  #failsOnBaseToo({ rollout, course, server }: Boot): boolean {
    const { courses } = this.#sources;
    const failed = [...(course.stints[0]?.everFailed ?? [])];
    const older = courses
      .all()
      .filter((one) => one.role === course.role && one.service?.by === server && one.bornUs < rollout.startedUs);
    const failsToo = (one: Course): boolean => {
      const isSteady = courses.steadyUs(one) > this.#nowUs - rollout.startedUs;
      const isOld = one.stints.every(({ failing }) => failed.every((id) => failing.has(id)));
      return isSteady && isOld && !one.hasRefused && rollout.wasFailing(one) === true;
    };
    return older.length > 0 && older.every(failsToo);
  }

  /** On an ordinary day, a new machine gets the base only if something speaks against a first boot. */
  onBoltReply(envoy: SimEnvoy, server: SimProcess, _request: AgentRequest, reply: AgentReply): void {
    const { courses, rollouts } = this.#sources;
    const course = envoy.isEphemeral && reply.type === "policy" ? courses.of(envoy) : undefined;
    if (course?.firstServedUs !== this.#nowUs || course.firstPlacement?.owner !== server.id) return;
    const sight = isOrdinaryDay(this.#scene.scenario) ? rollouts.look(server) : undefined;
    if (sight === undefined || !this.#scene.judges("R1 a first boot is tried", this.#isDue(sight, course))) return;
    if (!course.givings.has(sight.rollout.fingerprintFor(course) ?? ""))
      this.#passedBy.push({ rollout: sight.rollout, course, server, atUs: this.#nowUs });
  }

  /** In a scale-out, the others are answered while the first boot waits for the disk. Returns whether it is judged. */
  #judgePassedBy({ rollout, course, server, atUs }: Boot): boolean {
    if (this.#nowUs < atUs + 1_000_000) return false;
    if (
      !this.#isTried(rollout, course) &&
      this.#scene.world.calm.isClear({ fromUs: atUs, toUs: this.#nowUs }, "servers")
    )
      this.#scene.fail("R1", server, `tries no first boot of ${rollout.name} on ${course.hostname}`);
    return true;
  }

  /** Whether another machine of the role has started on the version. */
  #isTried(rollout: Rollout, course: Course): boolean {
    return this.#sources.courses
      .all()
      .some((one) => one !== course && one.role === course.role && rollout.isFirstBoot(one));
  }

  #isDue({ server, rollout, brief }: Sight, course: Course): boolean {
    const { courses, dossiers } = this.#sources;
    if (!rollout.hasRoles || brief === undefined || (rollout.waveOf(course) ?? Infinity) > brief.wave) return false;
    const { checkin } = this.#scene.scenario.bolts;
    const own = dossiers.of(rollout).filter((one) => one.server === server && one.isOnline() && !one.hasEverFailed());
    const hasBaked = own.some(({ course: one, state, sinceUs }) => {
      const wellUs = Math.min(this.#nowUs - sinceUs, courses.steadyUs(one));
      const isWell = state === "well" && one.stints.at(-1)?.starts === 0;
      return one.role === course.role && isWell && wellUs > rollout.bakeUs(rollout.waveOf(one) ?? 1) + 3 * checkin;
    });
    // The bolt has not closed the last wave while an older machine bakes there.
    const isOpen =
      brief.wave < rollout.lastWave ||
      own.some(({ course: one }) => !rollout.mayBeNewcomer(one) && !rollout.mayHaveBaked(one, this.#nowUs));
    const isMoving = this.#nowUs - (this.#stoodUs.get(rollout) ?? 0) > checkin && brief.base !== null;
    const isCalm = !rollout.mayBeLeftOut(server) && this.#scene.world.calm.clearForUs("servers") > 3 * checkin;
    return hasBaked && isOpen && isMoving && !this.#isTried(rollout, course) && isCalm;
  }
}
