/**
 * Checks that a rollout pauses while more machines are suspect than its budgets take, and halts once more have failed
 * than its plan tolerates (R1). Its bolts say so, name the machines, and give no further machine the version. Each bolt
 * answers for its own machines, also in a partition, and for those of the bolts that it hears.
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
  readonly #owed = new Map<SimProcess, ReadonlyMap<string, number>>();
  /** The views at which a bolt has had the time to stop, each with the reason. */
  readonly #stopped = new WeakMap<RolloutView, Duty>();

  constructor(scene: Scene, harmBounds: HarmBounds, losses: Losses) {
    this.#losses = losses;
    this.#scene = scene;
    this.#harmBounds = harmBounds;
  }

  onView(view: RolloutView): void {
    const { server, rollout, brief } = view;
    const before = this.#owed.get(server);
    this.#owed.delete(server);
    if (brief === undefined) return;
    const counted = this.#countedBy(server, rollout);
    const why = this.#losses.whyPause(view);
    if (counted.length === 0 && why === null) return;
    const forLosses: Duty[] = why === null ? [] : [{ act: "pause", why, names: [], isForLosses: true }];
    const { nowUs } = this.#scene.world.loop;
    const owed = new Map<string, number>();
    this.#owed.set(server, owed);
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
      owed.set(key, sinceUs);
      if (nowUs - sinceUs < this.#graceUs()) continue;
      if (!this.#stopped.has(view)) this.#stopped.set(view, duty);
      const neglect = neglectOf(duty, brief);
      if (neglect !== null) this.#scene.fail("R1", server, `${neglect} ${rollout.name}, although ${duty.why}`);
    }
  }

  onGiven(view: RolloutView, machine: MachineHistory): void {
    const { server, rollout } = view;
    const { why, isForLosses = false } = this.#stopped.get(view) ?? {};
    if (isForLosses && (rollout.substitutes.has(machine.hostname) || isHarmed(machine))) return;
    if (why !== undefined && rollout.changes(machine) === true && !machine.isConfused && !rollout.seriesOf(machine))
      this.#scene.fail("R1", server, `gives ${rollout.name} to ${machine.hostname}, although ${why}`);
  }

  /** A bolt counts ten times in an interval. Its report waits for its turn, and the bolt that gets it has to count too. */
  #graceUs(): number {
    const { world, scenario } = this.#scene;
    return 0.3 * scenario.bolts.checkin + 250_000 * world.processes.length + 4 * world.calm.latencyUs + 1_000_000;
  }

  /** The machines with any bad news that the server has to count. */
  #countedBy(server: SimProcess, rollout: Rollout): HarmBound[] {
    return this.#harmBounds.of(rollout).filter((one) => {
      if (!hasOffended(one) && !one.isSuspect() && one.silentForUs() <= 0) return false;
      if (rollout.mayBeExcused(one.machine) || rollout.mayBeHeld(one.machine)) return false;
      return one.server === server || this.#heeds(server, one.server, rollout);
    });
  }

  /** After a resume, a bolt may count fewer machines of others than there are. */
  #heeds(server: SimProcess, peer: SimProcess, rollout: Rollout): boolean {
    const served = peer.status()?.rollout && peer.status()?.policy;
    const marks = server.status()?.bolts.find(({ id }) => id === peer.id)?.marks;
    const isMember = marks?.every((mark) => mark !== "fenced" && mark !== "orphaned") === true;
    const takesPart = isMember && !!served && keyOf(served) === keyOf(rollout.served) && !rollout.mayBeSkipped(peer);
    const isHeeded = takesPart && rollout.orders("rollout-resume").length === 0 && this.#harmBounds.hears(server, peer);
    return this.#scene.judges("R1 a bolt counts the suspects of another", isHeeded);
  }

  /** Only a machine's own bolt halts for it. The judge of halts sees that the others follow. */
  #halts({ server, rollout }: RolloutView, counted: readonly HarmBound[]): Duty[] {
    const troubled = counted.filter((one) => hasOffended(one) || (one.silentForUs() > 0 && one.lacksSilenceBudget()));
    const duties = troubled.flatMap((one): Duty[] => {
      const { hostname } = one.machine;
      const wave = rollout.waveOf(one.machine);
      const tolerated = wave === null ? rollout.toleratedInAll() : rollout.tolerated(wave);
      const isOver = troubled.filter(({ machine }) => rollout.waveOf(machine) === wave).length > tolerated;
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

  #pauses({ server, rollout }: RolloutView, counted: readonly HarmBound[]): Duty[] {
    return (["failed", "silent"] as const).flatMap((suspicion): Duty[] => {
      const suspects = counted.filter((one) => (suspicion === "failed" ? one.isSuspect() : one.silentForUs() > 0));
      if (!this.#areTooMany(rollout, suspicion, suspects)) return [];
      const named = rollout.toleratedInAll() > 0 ? [] : suspects.filter((one) => one.server === server);
      const why = `${namesOf(suspects).join(", ")} are suspect as ${suspicion}`;
      return [{ act: "pause", why, names: namesOf(named), suspicion }];
    });
  }

  /** A machine that is tolerated leaves the budget. */
  #areTooMany(rollout: Rollout, suspicion: Suspicion, suspects: readonly HarmBound[]): boolean {
    if (!rollout.hasBudgets || suspects.length < 2) return false;
    const spared = this.#scene.machines
      .all()
      .filter(({ deliveries }) => [...deliveries.values()].every(({ staged }) => !staged));
    const given = this.#scene.world.envoys.length - spared.length;
    return suspects.length > budgetOf(suspicion, given) + rollout.toleratedInAll();
  }
}

function hasOffended({ offense, isRemoved }: HarmBound): boolean {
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
  const isWhole =
    act === "pause"
      ? pause?.why === suspicion && pause?.isForLosses !== true && named.length < namedMax
      : halts.length < listedMax && halts.every(({ machines, hostnames }) => machines === hostnames.length);
  const unnamed = isWhole ? names.find((hostname) => !named.includes(hostname)) : undefined;
  return unnamed === undefined ? null : `does not name ${unnamed} in the ${act} of`;
}
