/**
 * R1: a rollout pauses while more machines are suspect than its budgets take, and halts once more have failed than its
 * plan tolerates. Its bolts say so, name the machines, and give no further machine the version. Each bolt answers for its
 * own machines, also in a partition, and for those of the bolts that it hears.
 */
import type { RolloutBrief } from "../../../src/core/protocol/rollouts.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { keyOf } from "../policy/publications.ts";
import type { Course, Courses } from "./courses.ts";
import type { Dossier } from "./dossier.ts";
import type { Dossiers } from "./dossiers.ts";
import type { Losses } from "./losses.ts";
import { budgetOf, stated, type Suspicion } from "./plan-twin.ts";
import { bakeShare, listedMax, type Rollout } from "./rollout.ts";
import type { RolloutJudge, Sight } from "./rollouts.ts";
import { isHarmed } from "./waves.ts";

/** A pause names so many machines. */
const namedMax = 10;

/** What a bolt has to do about some machines. */
interface Duty {
  readonly act: "pause" | "halt";
  readonly why: string;
  /** The machines that it has to name. */
  readonly names: readonly string[];
  readonly suspicion?: Suspicion;
  readonly isForLosses?: true;
}

export class Budgets implements RolloutJudge {
  readonly #scene: Scene;
  readonly #courses: Courses;
  readonly #dossiers: Dossiers;
  readonly #losses: Losses;
  /** The duties of each bolt at its last sight, by their texts, and since when it has had each. */
  readonly #owed = new Map<SimProcess, ReadonlyMap<string, number>>();
  /** The sights at which a bolt has had the time to stop, each with the reason. */
  readonly #stopped = new WeakMap<Sight, Duty>();

  constructor(scene: Scene, courses: Courses, dossiers: Dossiers, losses: Losses) {
    this.#losses = losses;
    this.#scene = scene;
    this.#courses = courses;
    this.#dossiers = dossiers;
  }

  onSight(sight: Sight): void {
    const { server, rollout, brief } = sight;
    const before = this.#owed.get(server);
    this.#owed.delete(server);
    if (brief === undefined) return;
    const counted = this.#countedBy(server, rollout);
    const why = this.#losses.whyPause(sight);
    if (counted.length === 0 && why === null) return;
    const forLosses: Duty[] = why === null ? [] : [{ act: "pause", why, names: [], isForLosses: true }];
    const { nowUs } = this.#scene.world.loop;
    const owed = new Map<string, number>();
    this.#owed.set(server, owed);
    for (const duty of [...this.#halts(sight, counted), ...this.#pauses(sight, counted), ...forLosses]) {
      if (!this.#scene.judges(`R1 a rollout that has to ${duty.act} does`, this.#dossiers.isAble(server))) continue;
      // Further halts are written one at a time, with a rest between them, so each gives the next more time.
      const key = [
        keyOf(rollout.served),
        rollout.orders("rollout-resume").length,
        brief.halts.length,
        duty.act,
        duty.why,
      ].join(" ");
      const sinceUs = before?.get(key) ?? nowUs;
      owed.set(key, sinceUs);
      if (nowUs - sinceUs < this.#graceUs()) continue;
      if (!this.#stopped.has(sight)) this.#stopped.set(sight, duty);
      const neglect = neglectOf(duty, brief);
      if (neglect !== null) this.#scene.fail("R1", server, `${neglect} ${rollout.name}, although ${duty.why}`);
    }
  }

  onGiven(sight: Sight, course: Course): void {
    const { server, rollout } = sight;
    const { why, isForLosses = false } = this.#stopped.get(sight) ?? {};
    if (isForLosses && (rollout.substitutes.has(course.hostname) || isHarmed(course))) return;
    if (why !== undefined && rollout.changes(course) === true && !course.isConfused && !rollout.stintOf(course))
      this.#scene.fail("R1", server, `gives ${rollout.name} to ${course.hostname}, although ${why}`);
  }

  /** A bolt counts ten times in an interval. Its report waits for its turn, and the bolt that gets it has to count too. */
  #graceUs(): number {
    const { world, scenario } = this.#scene;
    return 0.3 * scenario.bolts.checkin + 250_000 * world.processes.length + 4 * world.calm.latencyUs + 1_000_000;
  }

  /** The machines with any bad news that the server has to count. */
  #countedBy(server: SimProcess, rollout: Rollout): Dossier[] {
    return this.#dossiers.of(rollout).filter((one) => {
      if (!hasOffended(one) && !one.isSuspect() && one.silentForUs() <= 0) return false;
      if (rollout.mayBeExcused(one.course) || rollout.mayBeHeld(one.course)) return false;
      return one.server === server || this.#heeds(server, one.server, rollout);
    });
  }

  /** After a resume, a bolt may count fewer machines of others than there are. */
  #heeds(server: SimProcess, peer: SimProcess, rollout: Rollout): boolean {
    const served = peer.status()?.rollout && peer.status()?.policy;
    const marks = server.status()?.bolts.find(({ id }) => id === peer.id)?.marks;
    const isMember = marks?.every((mark) => mark !== "fenced" && mark !== "orphaned") === true;
    const takesPart = isMember && !!served && keyOf(served) === keyOf(rollout.served) && !rollout.mayBeSkipped(peer);
    const isHeeded = takesPart && rollout.orders("rollout-resume").length === 0 && this.#dossiers.hears(server, peer);
    return this.#scene.judges("R1 a bolt counts the suspects of another", isHeeded);
  }

  /** Only a machine's own bolt halts for it. The judge of halts sees that the others follow. */
  #halts({ server, rollout }: Sight, counted: readonly Dossier[]): Duty[] {
    const troubled = counted.filter((one) => hasOffended(one) || (one.silentForUs() > 0 && one.lacksSilenceBudget()));
    const duties = troubled.flatMap((one): Duty[] => {
      const { hostname } = one.course;
      const wave = rollout.waveOf(one.course);
      const tolerated = wave === null ? rollout.toleratedInAll() : rollout.tolerated(wave);
      const isOver = troubled.filter(({ course }) => rollout.waveOf(course) === wave).length > tolerated;
      const why = `${hostname} ${one.offense ?? "is silent and has no budget"}`;
      return isOver && one.server === server ? [{ act: "halt", why, names: [hostname] }] : [];
    });
    const lastingUs = (stated.lastingCheckins * this.#scene.scenario.bolts.checkin) / bakeShare;
    const gone = counted.filter((one) => one.silentForUs() > lastingUs);
    const isOwn = gone.some((one) => one.server === server) && server.config.policyAccept === null;
    if (
      isOwn &&
      this.#areTooMany(rollout, "silent", gone) &&
      this.#scene.world.calm.clearForUs("links") > 2 * lastingUs
    )
      duties.push({ act: "halt", why: `${namesOf(gone).join(", ")} stay silent`, names: [] });
    return duties;
  }

  #pauses({ server, rollout }: Sight, counted: readonly Dossier[]): Duty[] {
    return (["failed", "silent"] as const).flatMap((suspicion): Duty[] => {
      const suspects = counted.filter((one) => (suspicion === "failed" ? one.isSuspect() : one.silentForUs() > 0));
      if (!this.#areTooMany(rollout, suspicion, suspects)) return [];
      const named = rollout.toleratedInAll() > 0 ? [] : suspects.filter((one) => one.server === server);
      const why = `${namesOf(suspects).join(", ")} are suspect as ${suspicion}`;
      return [{ act: "pause", why, names: namesOf(named), suspicion }];
    });
  }

  /** A machine that is tolerated leaves the budget. */
  #areTooMany(rollout: Rollout, suspicion: Suspicion, suspects: readonly Dossier[]): boolean {
    if (!rollout.hasBudgets || suspects.length < 2) return false;
    const spared = this.#courses.all().filter(({ givings }) => [...givings.values()].every(({ staged }) => !staged));
    const given = this.#scene.world.envoys.length - spared.length;
    return suspects.length > budgetOf(suspicion, given) + rollout.toleratedInAll();
  }
}

function hasOffended({ offense, isRemoved }: Dossier): boolean {
  return offense !== null && !isRemoved;
}

function namesOf(dossiers: readonly Dossier[]): string[] {
  return dossiers.map(({ course }) => course.hostname);
}

/** What the bolt fails to do; null if it does its duty. A halt serves for a pause. */
function neglectOf({ act, names, suspicion, isForLosses }: Duty, { halts, pause }: RolloutBrief): string | null {
  if (isForLosses && pause !== undefined) return null;
  if (halts.length === 0 && (act === "halt" || (pause?.why ?? "hurt") === "hurt")) return `does not ${act}`;
  const named: readonly string[] = pause?.hostnames ?? halts.flatMap(({ hostnames }) => hostnames);
  const isWhole =
    act === "pause"
      ? pause?.why === suspicion && pause?.isForLosses !== true && named.length < namedMax
      : halts.length < listedMax && halts.every(({ machines, hostnames }) => machines === hostnames.length);
  const unnamed = isWhole ? names.find((hostname) => !named.includes(hostname)) : undefined;
  return unnamed === undefined ? null : `does not name ${unnamed} in the ${act} of`;
}
