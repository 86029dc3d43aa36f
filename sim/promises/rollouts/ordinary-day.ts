/**
 * Checks that a harmless version finishes without an order, while the noise stays within the budgets (R6). So no halt
 * may come that the noise does not justify, and each wave has to pass in time, however many machines arrive. The noise
 * is taken from the machines (trials.ts), and the budgets from the manual. Too much silence suspends the promise while
 * it lasts, and too many failures end it, since a halt for those needs an operator. That halt is demanded in
 * budgets.ts.
 */
import { isEverydayFault } from "../../scenario/fault-forms.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import { hasProcessors } from "../../scenario/load-watch.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { Rollout } from "./rollout.ts";
import type { RolloutJudge, RolloutView } from "./rollouts.ts";
import { longestBakeUs, type Trial, type Trials } from "./trials.ts";
import { budgetOf, stated, lossesAllowed } from "./plan-twin.ts";
import { isSpare } from "./losses.ts";

/** The manual's time is taken a little shorter, since a bolt hears of things with some delay. */
const lastingCheckins = 0.9 * stated.lastingCheckins;
/** A wave is given the version a tenth at a time, and each tenth has to run it first. */
const tenthsUs = 30_000_000;

const ordinarySteps =
  /^(?:found|admit|enroll|enroll-hosts|make-token|renew-token|enroll-with|take-out|publish|publish-crates|rollout-status|repair)$/u;
const ordinaryFaults = /^(?:agent-crash|agent-leave|agent-restart|resource-fails|stop|restart)$/u;

/** Whether nothing happens in a scenario but publishes, everyday noise and the maintenance of servers. */
export function isOrdinaryDay(scenario: Scenario): boolean {
  const isChoosy = Object.values(scenario.bolts.each).some(({ accept }) => accept !== undefined);
  if (isChoosy || hasProcessors(scenario)) return false;
  return scenario.steps.every((event) =>
    "do" in event ? ordinarySteps.test(event.do) : isEverydayFault(event) || ordinaryFaults.test(event.fault),
  );
}

/** How a rollout stands with its budgets. */
interface Account {
  /** Why nothing more is promised of it. */
  end: "harm" | "failures" | null;
  /** Since when more machines are away than the budget takes. */
  tooSilentSinceUs: number;
  /** The last moments at which silence justified a halt, and at which a canary was missing. */
  overUs: number;
  heldUs: number;
  weighedUs: number;
  hasLosses: boolean;
  isFinished: boolean;
  readonly judgedHalts: Set<string>;
}

interface Tried {
  readonly machine: MachineHistory;
  readonly trial: Trial;
}

export class OrdinaryDay implements RolloutJudge {
  readonly #scene: Scene;
  readonly #trials: Trials;
  readonly #checkinUs: number;
  readonly #accounts = new Map<Rollout, Account>();
  /** The furthest wave that each bolt has shown, and since when. */
  readonly #shown = new Map<SimProcess, { readonly rollout: Rollout; readonly wave: number; sinceUs: number }>();

  constructor(scene: Scene, trials: Trials) {
    this.#scene = scene;
    this.#trials = trials;
    this.#checkinUs = scene.scenario.bolts.checkin;
  }

  onView({ server, rollout, brief }: RolloutView): void {
    if (!rollout.hasBudgets || rollout.preview === null) return;
    const { loop, calm, envoys } = this.#scene.world;
    const account = this.#accountOf(rollout);
    account.isFinished ||= brief === undefined;
    if (brief === undefined || account.end !== null) return;
    if (!this.#scene.judges("R6 all machines are followed", this.#scene.machines.all().length >= envoys.length)) return;
    const halts = brief.halts.filter(({ bolt, wallMs }) => !account.judgedHalts.has(`${bolt} ${wallMs}`));
    const isDue = halts.length > 0 || loop.nowUs - account.weighedUs >= this.#checkinUs / 10;
    if (isDue && !this.#weigh(rollout, account, brief.wave)) return;
    const fail = (text: string, detail: string): void =>
      this.#scene.fail("R6", server, `${rollout.name} ${text}, although the noise is within its budgets; ${detail}`);
    for (const { bolt, wallMs, why, hostnames } of halts) {
      account.judgedHalts.add(`${bolt} ${wallMs}`);
      if (why !== "silent" || !this.#wasOverLately(account)) fail(`is halted as ${why}`, `for ${hostnames.join(", ")}`);
    }
    // R2 judges whether machines keep a rival.
    if (brief.disputedOn !== undefined) account.heldUs = loop.nowUs;
    const shown = this.#shown.get(server);
    if (shown?.rollout !== rollout || shown.wave < brief.wave)
      return void this.#shown.set(server, { rollout, wave: brief.wave, sinceUs: loop.nowUs });
    // Noise may begin a bake anew, or pause the wave. After a loss, the wave waits for a whole bake.
    const quietUs = loop.nowUs - Math.max(shown.sinceUs, account.overUs, account.heldUs, this.#trials.lastNoiseUs);
    const waveUs = (account.hasLosses ? 2 : 1) * (2 * longestBakeUs(rollout) + 6 * this.#checkinUs) + tenthsUs;
    if (quietUs < waveUs) return;
    const areSound = calm.clearForUs("servers") >= waveUs + 4 * calm.heartbeatUs;
    if (!this.#scene.judges("R6 all bolts were sound during an overdue wave", areSound)) return;
    shown.sinceUs = Infinity;
    fail(`does not pass wave ${brief.wave}`, `it is ${brief.state} after ${Math.round(quietUs / 1e6)}s without noise`);
  }

  /** Counts the harmless versions of which something was promised. One that a later one has replaced need not finish. */
  audit(): void {
    const all = [...this.#accounts.values()];
    for (const account of all.filter(({ end }) => end !== "harm")) {
      const { end, overUs, isFinished } = account;
      this.#scene.judges("R6 a harmless version is never halted", end === null && overUs < 0);
      if (isFinished || account === all.at(-1))
        this.#scene.judges("R6 a harmless version finishes by itself", end === null && isFinished);
    }
  }

  #accountOf(rollout: Rollout): Account {
    return this.#accounts.getOrInsertComputed(rollout, () => ({
      end: null,
      tooSilentSinceUs: Infinity,
      overUs: -Infinity,
      heldUs: 0,
      weighedUs: 0,
      hasLosses: false,
      isFinished: false,
      judgedHalts: new Set<string>(),
    }));
  }

  /** A halt takes a moment to show, and longer if its bolt is stopped just then. */
  #wasOverLately({ overUs }: Account): boolean {
    const { loop, calm } = this.#scene.world;
    const toUs = overUs + 2 * this.#checkinUs;
    return loop.nowUs <= toUs || calm.had("outage", { fromUs: overUs, toUs });
  }

  /** Compares the noise with budgets and tolerance. Returns whether the promise still holds. */
  #weigh(rollout: Rollout, account: Account, wave: number): boolean {
    const { nowUs } = this.#scene.world.loop;
    const machines = this.#scene.machines.all();
    const tried = machines.flatMap((machine): Tried[] => {
      const trial = this.#trials.of(rollout, machine) ?? this.#trials.inherited(rollout, machine);
      return trial === undefined || rollout.changes(machine) === false ? [] : [{ machine, trial }];
    });
    const failed = tried.filter((one) => this.#hasFailedTooMuch(rollout, one));
    const gone = tried.filter(({ machine }) => machine.role !== null && this.#trials.isAway(machine.envoy));
    const staying = tried.filter((one) => !gone.includes(one));
    const unexcused = gone.filter((one) => !this.#mustBeExcused(rollout, one, gone, tried));
    const troubled = [
      ...new Set([...failed, ...unexcused, ...this.#silentTooMuch(rollout, account, [...staying, ...unexcused])]),
    ];
    account.hasLosses ||= gone.length > 0;
    const isOver = ({ machine }: Tried): boolean => {
      const own = rollout.waveOf(machine) ?? 1;
      return (
        rollout.isFirstBoot(machine) ||
        troubled.filter((other) => rollout.waveOf(other.machine) === own).length > rollout.tolerated(own)
      );
    };
    const isMissed = ({ hostname, envoy }: MachineHistory): boolean =>
      this.#trials.isAway(envoy) && rollout.canaries.includes(hostname);
    const isHarmed = ({ envoy }: MachineHistory): boolean =>
      envoy.machine.harmLog().some(({ endedUs }) => (endedUs ?? Infinity) > rollout.startedUs);
    account.weighedUs = nowUs;
    if (troubled.some(isOver)) account.overUs = nowUs;
    if (wave === 1 && machines.some(isMissed)) account.heldUs = nowUs;
    if (failed.some(isOver)) account.end = "failures";
    if (machines.some(isHarmed)) account.end = "harm";
    return account.end === null;
  }

  #hasFailedTooMuch(rollout: Rollout, one: Tried): boolean {
    const { machine, trial } = one;
    const lastedUs = trial.longestFailureUs(this.#scene.world.loop.nowUs);
    if (trial.spells >= stated.spells || lastedUs > lastingCheckins * this.#checkinUs) return true;
    if (trial.hasFailedFirst && !rollout.isFirstBoot(machine) && isEarly(rollout, one, this.#scene.machines.all()))
      return true;
    const isBakingCanary = trial.hasRevertedUnbaked && rollout.waveOf(machine) === 1 && rollout.canaries.length > 0;
    return isBakingCanary || trial.reverts > (trial.hasReached ? 1 : 0);
  }

  /** Whether an ephemeral machine went while it was well, and its role has earned that and can spare a substitute. */
  #mustBeExcused(
    rollout: Rollout,
    { machine, trial }: Tried,
    gone: readonly Tried[],
    tried: readonly Tried[],
  ): boolean {
    const isWell = trial.rollout === rollout && trial.spells === 0 && trial.wellSinceUs < Infinity && !trial.mayBeHurt;
    const isFurtherBoot =
      rollout.isFirstBoot(machine) && gone.filter((one) => rollout.isFirstBoot(one.machine)).length > 1;
    if (!isWell || isFurtherBoot || rollout.substitutes.has(machine.hostname)) return false;
    const hasVanished = (one: Tried): boolean => one.machine.envoy.departures.signedOffUs() < 0;
    const isOwn = (one: Tried): boolean => one.machine.role === machine.role;
    const lost = gone.filter((one) => hasVanished(one) || !one.trial.hasBaked);
    const bakes = tried.filter(
      (one) =>
        isOwn(one) &&
        one.trial.hasBaked &&
        one.trial.rollout === rollout &&
        one.machine.service?.by === machine.service?.by,
    ).length;
    if (lost.filter(isOwn).length > lossesAllowed("signedOff", bakes)) return false;
    if (lost.filter(hasVanished).length > lossesAllowed("vanished", bakes)) return false;
    const isHeir = (one: MachineHistory): boolean =>
      one.role === machine.role && one.service?.by === machine.service?.by && isSpare(one, rollout);
    return (bakes > 0 && !rollout.canaries.includes(machine.hostname)) || this.#scene.machines.all().some(isHeir);
  }

  /** The machines whose absence counts against the tolerance. */
  #silentTooMuch(rollout: Rollout, account: Account, tried: readonly Tried[]): Tried[] {
    const { nowUs } = this.#scene.world.loop;
    const counted = tried.filter(({ machine, trial }) => machine.envoy.removedPlacement === null || !trial.hasBaked);
    const away = counted.filter(({ machine }) => this.#trials.isAway(machine.envoy));
    const areTooMany = away.length > budgetOf("silent", counted.length);
    account.tooSilentSinceUs = areTooMany ? Math.min(account.tooSilentSinceUs, nowUs) : Infinity;
    if (nowUs - account.tooSilentSinceUs > lastingCheckins * this.#checkinUs) return away;
    return away.filter((one) => !one.trial.hasBaked && isEarly(rollout, one, this.#scene.machines.all()));
  }
}

/** A machine that has come about the time of the publish may go with its own wave, or as a newcomer with the last. */
function isEarly(rollout: Rollout, { machine, trial }: Tried, all: readonly MachineHistory[]): boolean {
  const waves = rollout.preview?.waves ?? [];
  const turnOf = (one: MachineHistory): number =>
    one.deliveries.get(rollout.fingerprintFor(one) ?? "")?.staged?.turn ?? Infinity;
  // The machines of the earlier waves may also have gone off too lately for the preview.
  const isFirst = (wave: number): boolean =>
    waves.slice(0, wave - 1).every(({ machines, off }) => machines === off) ||
    (rollout.opened >= wave && all.every((one) => rollout.changes(one) === false || turnOf(one) >= wave));
  const isSmall = (wave: number): boolean => isFirst(wave) || (waves[wave - 1]?.machines ?? 0) < stated.smallWave;
  const mayBeNew = (machine.runSeries[0]?.sinceUs ?? Infinity) >= rollout.startedUs;
  return trial.mayBeHurt || isSmall(rollout.waveOf(machine) ?? 1) || (mayBeNew && isSmall(rollout.lastWave));
}
