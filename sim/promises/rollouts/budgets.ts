/**
 * Checks that a rollout pauses while more machines are suspect than its budgets take, and halts once more have failed
 * than its plan tolerates (R1). Its bolts say so, name the machines, and give no further machine the version. Each bolt
 * answers for its own machines, also in a partition, and for those of the bolts that it hears.
 *
 * At each look at a bolt, this lists the bolt's duties from what the machines really went through:
 *
 *   duty    when
 *   halt    more machines of a wave have failed, or are silent without a budget, than the plan tolerates
 *   halt    more have stayed silent than the budget for silence and the tolerance take, while the links were fine
 *   pause   more are suspect as failed, or as silent, than the budget of that kind and the tolerance take
 *   pause   a role has lost more ephemeral machines than it may (losses.ts)
 *
 * A duty that has stood for `#graceUs` must show in the bolt's status. From then on no machine gets the version,
 * except what `onGiven` allows.
 */
import type { RolloutBrief } from "../../../src/core/protocol/rollouts.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import { keyOf } from "../policy/publications.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { HarmBound } from "./harm-bound.ts";
import type { HarmBounds } from "./harm-bounds.ts";
import type { Losses } from "./losses.ts";
import { budgetOf, stated, type Suspicion } from "./plan-twin.ts";
import { bakeShare, listedMax, type Rollout } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";
import { isHarmed } from "./waves.ts";

/** A pause names so many machines. */
const namedMax = 10;

/** The steps between a machine's bad news and the reaction of every bolt. */
const reaction = {
  /** A bolt counts ten times in a check-in interval. Its own count, its report and the peer's count take one round each. */
  checkins: 0.3,
  /** Reports of mere counts are spaced by 200 ms for each member; this leaves a margin. */
  perBoltUs: 250_000,
  /** The report, and the row of a halt, each cross the network, and their answers return. */
  trips: 4,
  /** For the commits and signatures on the way. */
  slackUs: 1_000_000,
} as const;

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
  readonly #harmBounds: HarmBounds;
  readonly #losses: Losses;
  /** The duties of each bolt at its last view, by their texts, and since when it has had each. */
  readonly #dutiesSince = new Map<SimProcess, ReadonlyMap<string, number>>();
  /** The views at which a bolt has had the time to stop, each with the reason. */
  readonly #stopped = new WeakMap<RolloutView, Duty>();

  constructor(scene: Scene, harmBounds: HarmBounds, losses: Losses) {
    this.#losses = losses;
    this.#scene = scene;
    this.#harmBounds = harmBounds;
  }

  onView(view: RolloutView): void {
    const { server, rollout, brief } = view;
    const before = this.#dutiesSince.get(server);
    this.#dutiesSince.delete(server);
    if (brief === undefined) return;
    const counted = this.#countedBy(server, rollout);
    const why = this.#losses.whyPause(view);
    if (counted.length === 0 && why === null) return;
    const forLosses: Duty[] = why === null ? [] : [{ act: "pause", why, names: [], isForLosses: true }];
    const { nowUs } = this.#scene.world.loop;
    const since = new Map<string, number>();
    this.#dutiesSince.set(server, since);
    for (const duty of [...this.#halts(view, counted), ...this.#pauses(view, counted), ...forLosses]) {
      if (!this.#scene.judges(`R1 a rollout that has to ${duty.act} does`, this.#harmBounds.isAble(server))) continue;
      // Further halts are written one at a time, with a rest between them, so each gives the next more time.
      const key = [
        keyOf(rollout.served),
        rollout.orders("rollout-resume").length,
        brief.halts.length,
        duty.act,
        duty.why,
      ].join(" ");
      const sinceUs = before?.get(key) ?? nowUs;
      since.set(key, sinceUs);
      if (nowUs - sinceUs < this.#graceUs()) continue;
      if (!this.#stopped.has(view)) this.#stopped.set(view, duty);
      const neglect = neglectOf(duty, brief);
      if (neglect !== null) this.#scene.fail("R1", server, `${neglect} ${rollout.name}, although ${duty.why}`);
    }
  }

  onGiven(view: RolloutView, machine: MachineHistory): void {
    const { server, rollout } = view;
    const { why, isForLosses = false } = this.#stopped.get(view) ?? {};
    // A pause for losses ends by new evidence, so a substitute and a machine that needs the repair still get the version.
    if (isForLosses && (rollout.substitutes.has(machine.hostname) || isHarmed(machine))) return;
    // A machine that already runs the version is only given it again. A clone or a renamed one cannot be told apart.
    if (why !== undefined && rollout.changes(machine) === true && !machine.isConfused && !rollout.seriesOf(machine))
      this.#scene.fail("R1", server, `gives ${rollout.name} to ${machine.hostname}, although ${why}`);
  }

  /** The time that a bolt gets to do a duty. */
  #graceUs(): number {
    const { world, scenario } = this.#scene;
    const { checkins, perBoltUs, trips, slackUs } = reaction;
    const reportUs = perBoltUs * world.processes.length;
    return checkins * scenario.bolts.checkin + reportUs + trips * world.calm.latencyUs + slackUs;
  }

  /** The machines with any bad news that the server has to count. */
  #countedBy(server: SimProcess, rollout: Rollout): HarmBound[] {
    return this.#harmBounds.of(rollout).filter((one) => {
      if (!hasFailed(one) && !one.isSuspect() && one.silentForUs() <= 0) return false;
      if (rollout.mayBeExcused(one.machine) || rollout.mayBeHeld(one.machine)) return false;
      return one.server === server || this.#mustCount(server, one.server, rollout);
    });
  }

  /** Whether a bolt has to count the machines of a peer. After a resume it may count fewer than there are. */
  #mustCount(server: SimProcess, peer: SimProcess, rollout: Rollout): boolean {
    const served = peer.status()?.rollout && peer.status()?.policy;
    const marks = server.status()?.bolts.find(({ id }) => id === peer.id)?.marks;
    const isMember = marks?.every((mark) => mark !== "fenced" && mark !== "orphaned") === true;
    const takesPart = isMember && !!served && keyOf(served) === keyOf(rollout.served) && !rollout.mayBeSkipped(peer);
    const mustCount =
      takesPart && rollout.orders("rollout-resume").length === 0 && this.#harmBounds.hears(server, peer);
    return this.#scene.judges("R1 a bolt counts the suspects of another", mustCount);
  }

  /** Only a machine's own bolt halts for it. The judge of halts sees that the others follow. */
  #halts({ server, rollout }: RolloutView, counted: readonly HarmBound[]): Duty[] {
    const troubled = counted.filter((one) => hasFailed(one) || (one.silentForUs() > 0 && one.lacksSilenceBudget()));
    const duties = troubled.flatMap((one): Duty[] => {
      const { hostname } = one.machine;
      const wave = rollout.waveOf(one.machine);
      const tolerated = wave === null ? rollout.toleratedInAll() : rollout.tolerated(wave);
      const isOver = troubled.filter(({ machine }) => rollout.waveOf(machine) === wave).length > tolerated;
      const why = `${hostname} ${one.offense ?? "is silent and has no budget"}`;
      return isOver && one.server === server ? [{ act: "halt", why, names: [hostname] }] : [];
    });
    // Dividing by `bakeShare` allows for a bolt's clock being off by a tenth.
    const lastingUs = (stated.lastingCheckins * this.#scene.scenario.bolts.checkin) / bakeShare;
    const gone = counted.filter((one) => one.silentForUs() > lastingUs);
    const isOwn = gone.some((one) => one.server === server) && server.config.policyAccept === null;
    // A bolt may measure the silence anew when its links return, so they must have been fine for twice that time.
    const wereLinksFine = this.#scene.world.calm.clearForUs("links") > 2 * lastingUs;
    if (isOwn && this.#areTooMany(rollout, "silent", gone) && wereLinksFine)
      duties.push({ act: "halt", why: `${namesOf(gone).join(", ")} stay silent`, names: [] });
    return duties;
  }

  #pauses({ server, rollout }: RolloutView, counted: readonly HarmBound[]): Duty[] {
    return (["failed", "silent"] as const).flatMap((suspicion): Duty[] => {
      const suspects = counted.filter((one) => (suspicion === "failed" ? one.isSuspect() : one.silentForUs() > 0));
      if (!this.#areTooMany(rollout, suspicion, suspects)) return [];
      const named = rollout.toleratedInAll() > 0 ? [] : suspects.filter((one) => one.server === server);
      const why = `${namesOf(suspects).join(", ")} are suspect as ${suspicion}`;
      return [{ act: "pause", why, names: namesOf(named), suspicion }];
    });
  }

  /** Whether the suspects exceed their budget, which grows with the machines that have the version, plus the tolerance. */
  #areTooMany(rollout: Rollout, suspicion: Suspicion, suspects: readonly HarmBound[]): boolean {
    if (!rollout.hasBudgets || suspects.length < 2) return false;
    const notGiven = this.#scene.machines
      .all()
      .filter(({ deliveries }) => [...deliveries.values()].every(({ staged }) => !staged));
    const given = this.#scene.world.envoys.length - notGiven.length;
    return suspects.length > budgetOf(suspicion, given) + rollout.toleratedInAll();
  }
}

function hasFailed({ offense, isRemoved }: HarmBound): boolean {
  return offense !== null && !isRemoved;
}

function namesOf(harmBounds: readonly HarmBound[]): string[] {
  return harmBounds.map(({ machine }) => machine.hostname);
}

/** What the bolt fails to do; null if it does its duty. A halt serves for a pause. */
function neglectOf({ act, names, suspicion, isForLosses }: Duty, { halts, pause }: RolloutBrief): string | null {
  if (isForLosses && pause !== undefined) return null;
  if (halts.length === 0 && (act === "halt" || (pause?.why ?? "hurt") === "hurt")) return `does not ${act}`;
  const named: readonly string[] = pause?.hostnames ?? halts.flatMap(({ hostnames }) => hostnames);
  const namesAll =
    act === "pause"
      ? pause?.why === suspicion && pause?.isForLosses !== true && named.length < namedMax
      : halts.length < listedMax && halts.every(({ machines, hostnames }) => machines === hostnames.length);
  const unnamed = namesAll ? names.find((hostname) => !named.includes(hostname)) : undefined;
  return unnamed === undefined ? null : `does not name ${unnamed} in the ${act} of`;
}
