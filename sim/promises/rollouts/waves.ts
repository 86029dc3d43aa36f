/**
 * R1: a version goes to a machine only when its wave is open, and a wave opens only when the machines of the earlier
 * ones have had the version for their bake, and are well. R3: every canary is such a witness.
 *
 * A machine's "turn" is the wave that its bolt showed as open when it gave it the version. That is its own wave, or the
 * last one for a latecomer. A machine that had the catalog from an earlier candidate has its own wave as its turn.
 */
import { append } from "../../../src/core/kernel/collections.ts";
import type { LimitationId } from "../../invariants/gen/limitations.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { acceptsFrom } from "../policy/last-word.ts";
import { hasSteps } from "../policy/timeouts.ts";
import { keyOf } from "../policy/publications.ts";
import { showsIn, type Course, type Courses, type Stint } from "./courses.ts";
import { bakeShare, type Rollout } from "./rollout.ts";
import type { RolloutJudge, Sight } from "./rollouts.ts";

export class Waves implements RolloutJudge {
  readonly #scene: Scene;
  readonly #courses: Courses;

  constructor(scene: Scene, courses: Courses) {
    this.#scene = scene;
    this.#courses = courses;
  }

  onSight({ server, rollout, brief }: Sight): void {
    const open = brief?.wave ?? rollout.lastWave + 1;
    if (open <= rollout.opened) return;
    rollout.opened = open;
    this.#judgeEarlier(server, rollout);
  }

  onGiven(sight: Sight, course: Course): void {
    const { server, rollout, brief, halts } = sight;
    if (brief === undefined) return this.onSight(sight);
    if (rollout.changes(course) !== true || course.isConfused) return;
    const fail = (text: string): void =>
      this.#scene.fail("R1", server, `gives ${rollout.name} to ${course.hostname} ${text}`);
    const wave = rollout.waveOf(course) ?? 1;
    const isCanary = rollout.canaries.includes(course.hostname) || rollout.substitutes.has(course.hostname);
    if (halts.some(({ seenUs }) => (seenUs.get(server) ?? Infinity) < course.askedUs)) fail("while it is halted");
    else if (isHarmed(course)) return;
    else if (wave > brief.wave) fail(`of wave ${wave} while it shows wave ${brief.wave}`);
    else if (isCanary || rollout.isFirstBoot(course)) return;
    else this.#judgeTurn(sight, brief.wave, fail);
  }

  /** Nobody waits for a bolt that is left out, nor for one that gives the version in a wave which has passed. */
  #judgeTurn({ server, rollout }: Sight, turn: number, fail: (text: string) => void): void {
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
    for (const course of this.#courses.all()) {
      if (course.isConfused || rollout.changes(course) !== true) continue;
      const stint = rollout.stintOf(course);
      const isCanary = rollout.isCanary(course);
      if (stint === undefined) {
        if (isCanary && !this.#hasRun(rollout, course) && !rollout.mayBeExcused(course))
          fail("R3", `its canary ${course.hostname} has not run it`);
        else if (this.#isPassedBy(rollout, course) && !rollout.mayBePaused(course)) {
          if (this.#hasClone(course.service?.by)) this.#scene.excuse("clone-passes-wave", [course.envoy]);
          else fail("R1", `${course.hostname} was online and has not got it`);
        }
        continue;
      }
      const turn = isCanary ? 1 : this.#turnOf(rollout, course, stint);
      const why = turn < rollout.opened ? this.#whyNoGoodNews(rollout, course, stint, turn) : null;
      if (why === null || !this.#isAwaited(rollout, course, stint, turn)) continue;
      const excuse = isCanary ? null : this.#whyUnwatched(rollout, course, stint);
      // A latecomer counts against the tolerance of its own wave.
      const wave = isCanary ? turn : (rollout.waveOf(course) ?? turn);
      if (excuse === null) append(troubles, wave, `${course.hostname} of wave ${turn} ${why}`);
      else if (excuse !== "ordered") this.#scene.excuse(excuse, [course.envoy]);
    }
    for (const [wave, [first, ...more]] of troubles)
      if (more.length >= rollout.tolerated(wave)) fail("R1", `${first}${more.length > 0 ? ", like others" : ""}`);
  }

  /** Whether a wave needs good news of this machine. Halts judges whether the silent ones are few enough. */
  #isAwaited(rollout: Rollout, course: Course, { sinceUs, giving }: Stint, turn: number): boolean {
    const hasNewHarm = course.envoy.machine.harms().some((harm) => rollout.isNewHarm(course, harm));
    if (rollout.mayBeExcused(course) || (rollout.wasFailing(course) !== false && !hasNewHarm)) return false;
    if (rollout.isCanary(course)) return true;
    if (rollout.isFirstBoot(course)) return false;
    if (rollout.mayBeHeld(course) || (turn === rollout.lastWave && rollout.mayBeNewcomer(course))) return false;
    const wasSilent = this.#courses.steadyUs(course) < this.#scene.world.loop.nowUs - (giving?.atUs ?? sinceUs);
    return !wasSilent || !rollout.mayHaveBudget(course, sinceUs);
  }

  #turnOf(rollout: Rollout, course: Course, { giving }: Stint): number {
    if (!giving?.staged) return Infinity;
    if (giving.staged.key === keyOf(rollout.served))
      return Math.max(giving.staged.turn, rollout.waveOf(course) ?? Infinity);
    const isInherited = giving.atUs < rollout.startedUs && !rollout.mayBeLeftOut(giving.by);
    return (isInherited ? rollout.waveOf(course) : null) ?? Infinity;
  }

  #whyNoGoodNews(rollout: Rollout, course: Course, stint: Stint, turn: number): string | null {
    const { sinceUs, fingerprint } = stint;
    const bakeUs = bakeShare * Math.min(rollout.bakeUs(turn), rollout.bakeUs(rollout.waveOf(course) ?? 1));
    const hadUs = this.#scene.world.loop.nowUs - sinceUs;
    // A revert, a push or a downgraded bolt may have put it back after a whole bake, which need not be repeated. R4 judges that.
    const mayBePutBack =
      course.hasRefused || rollout.orders("push").length > 0 || hasSteps(this.#scene.history, "downgrade");
    const hasBaked =
      mayBePutBack &&
      course.stints.some((one, at) => {
        const bakedUs = Math.max(one.sinceUs, rollout.startedUs) + bakeUs;
        return (
          one.fingerprint === fingerprint &&
          one.failingSinceUs === null &&
          (course.stints[at + 1]?.sinceUs ?? 0) >= bakedUs
        );
      });
    if (hadUs < bakeUs && !hasBaked) return `has had it for only ${Math.round(hadUs / 1e6)}s`;
    const harm = course.envoy.machine.harms().find((one) => one.sinceUs < sinceUs + bakeUs && showsIn(stint, one));
    return harm === undefined ? null : `suffers the harm ${harm.kind} within its bake`;
  }

  #hasRun(rollout: Rollout, course: Course): boolean {
    return course.stints.some(({ fingerprint }) => fingerprint === rollout.fingerprintFor(course));
  }

  /** Whether a machine of a passed wave was left without the version, though its bolt has served it all the time. */
  #isPassedBy(rollout: Rollout, course: Course): boolean {
    const { world, scenario } = this.#scene;
    const server = course.service?.by;
    const isSteady = this.#courses.steadyUs(course) > world.loop.nowUs - rollout.startedUs + 3 * scenario.bolts.checkin;
    if (server === undefined || !isSteady || (rollout.waveOf(course) ?? Infinity) >= rollout.opened) return false;
    const served = server.status()?.policy;
    if (!served || keyOf(served) !== keyOf(rollout.served) || this.#mayBePassedOver(rollout, server)) return false;
    return !course.givings.has(rollout.fingerprintFor(course) ?? "") && rollout.wasFailing(course) === false;
  }

  /** Why no bolt need answer for a machine; null if one has to. */
  #whyUnwatched(rollout: Rollout, course: Course, { giving }: Stint): LimitationId | "ordered" | null {
    if (giving === undefined || rollout.mayBeLeftOut(giving.by)) return "ordered";
    if (course.service !== null && rollout.mayBeLeftOut(course.service.by)) return "ordered";
    if (this.#hasClone(giving.by)) return "clone-passes-wave";
    const rewinds = this.#scene.history.rewinds.filter(
      ({ server, atUs }) => server === giving.by && atUs >= giving.atUs,
    );
    if (rewinds.some(({ isTold, signEpoch }) => isTold !== true && signEpoch === undefined)) return "wave-forgotten";
    // A bolt that can tell that it has forgotten halts the rollout, until an operator resumes it or publishes anew.
    if (rewinds.some(({ atUs }) => atUs < rollout.startedUs || rollout.orders("rollout-resume").length > 0))
      return "ordered";
    return giving.isLate ? "late-machine-not-baked" : null;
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
export function isHarmed({ stints, envoy }: Course): boolean {
  const restarts = envoy.machine.suffers("restarts");
  // One that has taken it back runs the catalog before, and fails by saying so.
  const isBack = envoy.machine.hasUndone && (stints.at(-1)?.failedUs ?? null) !== null;
  return stints
    .slice(-2)
    .some(
      ({ giving, failedUs, wasHarmed }) =>
        Boolean(giving?.staged) && (restarts || wasHarmed || isBack || failedUs !== null),
    );
}
