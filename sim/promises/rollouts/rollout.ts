/** One version that goes in waves, as its operators know it: its plan, its preview, its halts and their orders. */
import type { Plan } from "../../../src/core/policy/plan.ts";
import type { Policy } from "../../../src/core/policy/policy.ts";
import type { HaltReport, RolloutPreview } from "../../../src/core/protocol/rollouts.ts";
import type { ServedPolicy } from "../../../src/core/protocol/status.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SentRequest } from "../../invariants/oracle.ts";
import { isDryRun, outcomeOf } from "../history.ts";
import type { Scene } from "../judge.ts";
import { fingerprintFor, resourcesFor } from "../policy/catalog-twin.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { RunSeries } from "../machines/run-series.ts";
import { bakeUsOf, budgetOf, stated, waveOf } from "./plan-twin.ts";
import { ordersFor } from "../pauses/orders.ts";
import { unsavedId } from "../../../src/core/fleet-model/run.ts";
import { wholeRun } from "../../../src/core/fleet-model/run-series.ts";
import type { Suffered } from "../../world/harms.ts";

/** Statuses are read once a second, so a bolt may have had a halt for so long before it was seen there. */
const unseenUs = 1_100_000;
/** How long a bolt may take to hear that a hold has ended, and how long a publish may take. */
const heardUs = 120_000_000;
const publishUs = 7_000_000;

/** The clock of a bolt may be a tenth fast. */
export const bakeShare = 0.88;

/** A status lists so many halts. */
export const listedMax = 20;

export interface SeenHalt {
  readonly report: HaltReport;
  /** When each server first showed it. */
  readonly seenUs: Map<SimProcess, number>;
}

export class Rollout {
  readonly served: ServedPolicy;
  readonly content: Policy;
  readonly plan: Plan;
  /** No later than its publish. */
  readonly startedUs: number;
  /** Null if the answer to its publish was lost, or a bolt has published it again by itself. */
  preview: RolloutPreview | null = null;
  /** All that bolts may have meant by the number of its base. Null is none, and undefined an unknown one. */
  readonly bases = new Set<Policy | null | undefined>();
  readonly halts = new Map<string, SeenHalt>();
  /** The machines that were in trouble when a bolt was told to resume whose status could not list all halts. */
  readonly resumedUnlisted = new Set<string>();
  /** The latest wave that a bolt has shown as open; one more than the plan has once it was shown as finished. */
  opened = 1;
  /** The machines that last came to their bolt, or back to it, after that had closed the last wave. */
  readonly latecomers = new Set<MachineHistory>();
  /** The bolts that were seen to have closed the last wave, each with the epoch of that process. */
  readonly closers = new Map<SimProcess, number>();
  /** The latest wave in which a bolt has given it to a machine. */
  given = 1;
  /** The substitutes that bolts have named, each with its lost machine. Losses judges whether they were due. */
  readonly substitutes = new Map<string, string>();
  /** Those lost machines that were served again. */
  readonly returned = new Set<string>();
  readonly #scene: Scene;

  constructor(scene: Scene, served: ServedPolicy, content: Policy, plan: Plan, startedUs: number) {
    this.#scene = scene;
    this.served = served;
    this.content = content;
    this.plan = plan;
    this.startedUs = startedUs;
  }

  get name(): string {
    return `version ${this.served.version}`;
  }

  get lastWave(): number {
    return this.plan.waves.length;
  }

  get hasBudgets(): boolean {
    return this.plan.tolerate.hasBudgets === true;
  }

  get guardUs(): number {
    return this.plan.guardMs === undefined ? stated.usualGuardUs : 1_000 * this.plan.guardMs;
  }

  get canaries(): readonly string[] {
    return this.preview?.canaries.map(({ hostname }) => hostname) ?? [];
  }

  /** Null where the machine may be a canary that nobody was told of. */
  waveOf({ hostname }: MachineHistory): number | null {
    const isUnknown = this.preview === null && this.plan.waves[0]?.machines.type === "canaries";
    return isUnknown ? null : waveOf(this.plan, this.canaries, this.substitutes.get(hostname) ?? hostname);
  }

  /** Whether the first wave needs good news of this machine. Of a lost canary that is back and its substitute, either will do. */
  isCanary({ hostname }: MachineHistory): boolean {
    const place = this.substitutes.get(hostname) ?? hostname;
    if (!this.canaries.includes(place)) return false;
    const substitute = [...this.substitutes].findLast(([, lost]) => lost === place)?.[0];
    const isBack = (): boolean =>
      this.#scene.world.envoys.some((one) => one.hostname === place && (one.isUp() || this.returned.has(place)));
    return substitute === undefined || (substitute === hostname && !isBack());
  }

  isFirstBoot(machine: MachineHistory): boolean {
    return machine.bootedOn !== null && machine.bootedOn === this.fingerprintFor(machine);
  }

  /** Whether the machine's role may lose it. */
  mayLose(machine: MachineHistory): boolean {
    return (
      this.hasBudgets && machine.role !== null && !(this.substitutes.has(machine.hostname) && this.isCanary(machine))
    );
  }

  bakeUs(wave: number): number {
    return bakeUsOf(this.plan, wave, this.#scene.scenario.bolts.checkin);
  }

  /** The most machines that may fail in a wave. Without the preview, a share may be any number. */
  tolerated(wave: number): number {
    const { waves, tolerate } = this.plan;
    if (waves[wave - 1]?.machines.type === "canaries" || tolerate.amount === 0) return 0;
    if (tolerate.unit === "machines") return tolerate.amount;
    return Math.floor(((this.preview?.waves[wave - 1]?.machines ?? Infinity) * tolerate.amount) / 10_000);
  }

  toleratedInAll(): number {
    return this.plan.waves.reduce((sum, _, at) => sum + this.tolerated(at + 1), 0);
  }

  /** The most machines that may be silent without a pause, if all have the version. */
  silenceBudget(): number {
    return this.hasBudgets ? budgetOf("silent", this.#scene.world.envoys.length) : 0;
  }

  /** Whether a machine that fell silent then may have a budget: it had baked, or its wave is neither the first nor small. */
  mayHaveBudget(machine: MachineHistory, silentUs: number): boolean {
    if (this.plan.tolerate.hasBudgets === undefined) return false;
    const wave = this.mayBeNewcomer(machine) ? this.lastWave : (this.waveOf(machine) ?? this.lastWave);
    const isLate = wave > 1 && (this.preview?.waves[wave - 1]?.machines ?? Infinity) >= stated.smallWave;
    return isLate || this.mayLose(machine) || this.mayHaveBaked(machine, silentUs);
  }

  /**
   * Whether the machine may have baked by then. One that has had this catalog since an earlier candidate baked by that
   * candidate's plan, which is unknown here, so the shortest bake is assumed: two check-ins.
   */
  mayHaveBaked(machine: MachineHistory, atUs: number): boolean {
    const { sinceUs = Infinity } =
      machine.runSeries.find((one) => one.fingerprint === this.fingerprintFor(machine)) ?? {};
    const wave = sinceUs < this.startedUs ? null : this.waveOf(machine);
    return atUs - sinceUs >= bakeShare * (wave === null ? 2 * this.#scene.scenario.bolts.checkin : this.bakeUs(wave));
  }

  mayBeNewcomer({ firstServedUs }: MachineHistory): boolean {
    return firstServedUs >= this.startedUs;
  }

  /** Whether all that has failed on this version had been failing for a while when the machine got it. */
  hasOnlyOldFailures(machine: MachineHistory): boolean {
    const own = machine.runSeries.filter(({ fingerprint }) => fingerprint === this.fingerprintFor(machine));
    const before = machine.runSeries.findLast(
      (one) => this.#isBefore(machine, one) && one.sinceUs < (own[0]?.sinceUs ?? 0),
    );
    const leftUs = machine.runSeries.find((one) => one.sinceUs > (before?.sinceUs ?? 0))?.sinceUs ?? 0;
    const recentUs = Math.min(leftUs, this.startedUs) - 3 * this.#scene.scenario.bolts.checkin;
    // A machine that has since run an earlier candidate well has no old failures.
    const between = machine.runSeries.filter(({ sinceUs }) => sinceUs >= leftUs && sinceUs < (own[0]?.sinceUs ?? 0));
    if (between.some(({ failingSinceUs }) => failingSinceUs === null)) return false;
    if ((before?.failing.get(unsavedId) ?? Infinity) < recentUs) return true;
    return own.every(({ everFailed }) =>
      [...everFailed].every((id) => (before?.failing.get(id) ?? Infinity) < recentUs),
    );
  }

  /**
   * Whether this harm has to count although the machine was failing before: one process has seen it
   * go from the base to this version, and the harm is silence or shows in another resource. A machine on which a
   * package has failed for weeks must still count when this version breaks its service.
   */
  isNewHarm(machine: MachineHistory, { kind, shownIn }: Suffered): boolean {
    const [before, series] = machine.runSeries.slice(-2);
    const { service } = machine;
    if (before === undefined || !series?.delivery || service === null || !this.#isBefore(machine, before)) return false;
    const isSeen = service.sinceUs < series.delivery.atUs - 2 * this.#scene.scenario.bolts.checkin;
    if (!isSeen || hidesNewFailures(before) || machine.hasRefused) return false;
    return kind === "cuts-off" || (series.failing.has(shownIn) && !before.everFailed.has(shownIn));
  }

  /**
   * The resources whose failures need not count on a machine that gets this version now, and that its bolt has served
   * for `steadyUs`. Null if the bolt may not know which those are.
   */
  oldFailuresOf(machine: MachineHistory, steadyUs: number): ReadonlySet<string> | null {
    const last = machine.runSeries.at(-1);
    if (last === undefined || machine.runSeries.every(({ failedUs }) => failedUs === null)) return new Set();
    if (steadyUs < 2 * this.#scene.scenario.bolts.checkin || machine.refusingSinceUs !== null) return null;
    if (this.wasFailing(machine) === false) return new Set();
    const isKnown = this.#isBefore(machine, last) && !hidesNewFailures(last) && !machine.hasRefused;
    return isKnown ? last.everFailed : null;
  }

  /** Whether these runs were of the base, or of something older. */
  #isBefore(machine: MachineHistory, { fingerprint, delivery }: RunSeries): boolean {
    if (fingerprint === this.fingerprintFor(machine)) return false;
    const isOfBase = [...this.bases].some((base) => fingerprintFor(base ?? null, machine.hostname) === fingerprint);
    return isOfBase || !delivery?.staged || delivery.staged.version < (this.preview?.base ?? 0);
  }

  fingerprintFor({ hostname }: MachineHistory): string | null {
    return fingerprintFor(this.content, hostname);
  }

  /** Whether it gives the machine another catalog than its base does; null if that depends on which is the base. */
  changes(machine: MachineHistory): boolean | null {
    const own = this.fingerprintFor(machine);
    if (own === null) return false;
    const verdicts = new Set(
      Array.from(this.bases, (base) => (base === undefined ? null : own !== fingerprintFor(base, machine.hostname))),
    );
    return verdicts.size === 1 ? ([...verdicts][0] ?? null) : null;
  }

  /** The machine's present runs, if they are of this version's catalog. */
  seriesOf(machine: MachineHistory): RunSeries | undefined {
    const series = machine.runSeries.at(-1);
    return series?.fingerprint === this.fingerprintFor(machine) ? series : undefined;
  }

  /**
   * Whether the machine was failing before any unfinished version came to it; null where a bolt may see it either way,
   * since the trouble began or ended about then.
   */
  wasFailing(machine: MachineHistory): boolean | null {
    const { runSeries, envoy } = machine;
    const at = runSeries.findLastIndex((one) => this.#isBefore(machine, one));
    const before = runSeries[at];
    if (before === undefined) return this.#wouldFailOnBase(machine) ? null : false;
    const next = runSeries[at + 1];
    const leftUs = Math.min(next?.delivery?.atUs ?? Infinity, this.startedUs);
    const recentUs = leftUs - 3 * this.#scene.scenario.bolts.checkin;
    if ((before.failingSinceUs ?? Infinity) < recentUs && this.bases.size === 1) return true;
    // Harm that no run has shown, such as a cut network, may have made the bolt take the machine for unwell too.
    const wasHarmed = envoy.machine
      .harmLog()
      .some(({ placedUs, endedUs }) => placedUs < (next?.sinceUs ?? Infinity) && (endedUs ?? Infinity) > recentUs);
    // A run failed just before the publish, say. Whether the bolt had heard of it depends on the moment of a check-in.
    const hasFailedLately = before.failingSinceUs !== null || (before.failedUs ?? -Infinity) > recentUs;
    if (hasFailedLately || wasHarmed) return null;
    return false;
  }

  /** For a machine that has never run the base: whether it suffers, and only what a base would have done to it too. */
  #wouldFailOnBase({ envoy, hostname }: MachineHistory): boolean {
    const resources = [...this.bases].flatMap((base) => (base && resourcesFor(base, hostname)) ?? []);
    const harms = envoy.machine.harms();
    return harms.length > 0 && harms.every(({ harm }) => resources.some((one) => harm.strikes(one, hostname)));
  }

  /** The orders of this type since its publish that may have been carried out. */
  orders(...types: SentRequest["request"]["type"][]): SentRequest[] {
    return this.#scene.history.requests.filter(
      (sent) =>
        types.includes(sent.request.type) &&
        (sent.answeredUs ?? Infinity) >= this.startedUs &&
        !isDryRun(sent.request) &&
        outcomeOf(sent) !== "refused",
    );
  }

  /** Whether a resume was ordered at a bolt that had this halt. One that took long may have met any halt of its time. */
  mayBeResumed({ seenUs }: SeenHalt): boolean {
    return this.orders("rollout-resume").some(({ to, sentUs, answeredUs }) => {
      const endUs = answeredUs ?? Infinity;
      if (endUs - sentUs > 50_000) return Math.min(...seenUs.values()) - unseenUs <= endUs;
      return (seenUs.get(to) ?? Infinity) <= endUs;
    });
  }

  /** Whether a resume may have gone on in spite of this machine. */
  mayBeExcused({ hostname }: MachineHistory): boolean {
    if (this.resumedUnlisted.has(hostname) && this.orders("rollout-resume").length > 0) return true;
    const mayName = ({ report: { hostnames, machines } }: SeenHalt): boolean =>
      machines > hostnames.length || hostnames.some((one) => one === hostname);
    return [...this.halts.values()].some((halt) => mayName(halt) && this.mayBeResumed(halt));
  }

  /** Whether a hold may have kept the machine from being judged. One that the machine has long seen end does not. */
  mayBeHeld({ envoy, hostname }: MachineHistory): boolean {
    return (
      envoy.heldUntilUs >= Math.max(0, this.startedUs - heardUs) ||
      ordersFor(this.#scene.history, hostname, "hold").some(({ sentUs }) => sentUs > envoy.heldUntilUs)
    );
  }

  /** The same, or a freeze that the publisher may have known. A later one holds the rollout instead. */
  mayBePaused(machine: MachineHistory): boolean {
    const freezes = ordersFor(this.#scene.history, machine.hostname, "freeze");
    return this.mayBeHeld(machine) || freezes.some(({ sentUs }) => sentUs < this.startedUs + publishUs);
  }

  /** Whether the operator was told, or has ordered, that nobody waits for this bolt. */
  mayBeLeftOut(server: SimProcess): boolean {
    return (this.preview?.leftOut.includes(server.name) ?? true) || this.mayBeSkipped(server);
  }

  mayBeSkipped({ id, name }: SimProcess): boolean {
    return this.orders("rollout-skip").some(
      ({ request }) => "bolt" in request && [id, name].includes(`${request.bolt}`),
    );
  }
}

/** After runs that have failed as a whole, or on a full disk, no failure can be told to be new. */
function hidesNewFailures({ everFailed }: RunSeries): boolean {
  return everFailed.has(wholeRun) || everFailed.has(unsavedId);
}
