/**
 * What a bolt cannot fail to know of one machine to which it has given a version. Bad news counts from when the bolt
 * has acknowledged it, and each doubt is settled in favor of the machine. So this is a lower bound of the harm, by
 * which pauses and halts are demanded. A trial (trials.ts) is the upper bound, by which they are allowed.
 */
import { isServed, type AgentReply, type AgentRequest, type CheckIn } from "../../../src/core/fleet-model/agent.ts";
import type { Run } from "../../../src/core/fleet-model/run.ts";
import { failedIn } from "../../../src/core/fleet-model/run-series.ts";
import type { Disturbance } from "../../world/calm.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Scene } from "../judge.ts";
import type { MachineHistory } from "../machines/machine-history.ts";
import type { Paces } from "./paces.ts";
import { stated } from "./plan-twin.ts";
import { bakeShare, type Rollout } from "./rollout.ts";

/** An agent whose stream has ended is not offline before this time, unless it has missed its check-ins. */
const comeBackUs = 10_000_000;
/** A bolt looks for silent machines only now and then. */
const sweepUs = 2_000_000;

/** What is known of a machine from before it got the version. */
interface Past {
  readonly oldFailures: ReadonlySet<string>;
  readonly paces: Paces;
}

export class HarmBound {
  readonly rollout: Rollout;
  readonly machine: MachineHistory;
  readonly server: SimProcess;
  readonly givenUs: number;
  /** What the machine has done that counts against the tolerance until an operator acts; null if nothing has. */
  offense: string | null = null;
  /** What its last acknowledged run says, and since when its runs have said that. */
  state: "pending" | "well" | "failing" | "refuses" = "pending";
  sinceUs: number;
  /** Since when the present process of its bolt has been running. */
  #listeningUs = 0;
  /** When its bolt last saw its stream end. */
  vanishedUs = -Infinity;
  isRemoved = false;
  isLeaving = false;
  readonly #scene: Scene;
  readonly #checkinUs: number;
  readonly #oldFailures: ReadonlySet<string>;
  readonly #paces: Paces;
  #hasSignedOff = false;
  #lastRun = 0;
  #spells = 0;
  #reverts = 0;
  #mayHaveRunWell = false;
  #mayHaveReached = false;
  /** Whether its bolt had only just come back from an outage when it heard of a revert. */
  #mayBlameOutage = false;
  /** Its last request of any kind, and its last check-in that was served. */
  #heardUs: number;
  #servedUs: number;
  /** Since when it cannot have counted as offline. */
  #onlineUs: number;

  constructor(scene: Scene, rollout: Rollout, machine: MachineHistory, server: SimProcess, past: Past) {
    this.#scene = scene;
    this.#checkinUs = scene.scenario.bolts.checkin;
    this.#oldFailures = past.oldFailures;
    this.#paces = past.paces;
    this.rollout = rollout;
    this.machine = machine;
    this.server = server;
    this.givenUs = this.sinceUs = this.#heardUs = this.#servedUs = this.#onlineUs = this.#nowUs;
  }

  get #nowUs(): number {
    return this.#scene.world.loop.nowUs;
  }

  /** Takes an exchange with its bolt. Returns false if this bound proves nothing from now on. */
  onReply(request: AgentRequest, reply: AgentReply): boolean {
    this.#heardUs = this.#nowUs;
    this.#hasSignedOff ||= reply.type === "left";
    this.#mayHaveReached ||= bakeShare * (this.#nowUs - this.givenUs) < this.rollout.guardUs;
    const isRefusal =
      request.type === "report"
        ? request.run.refusedPolicy !== undefined
        : "isTakenBack" in request && request.isTakenBack === true;
    this.#mayBlameOutage ||= isRefusal && this.state !== "failing" && this.#isBoltJustBack();
    if (request.type === "report" && reply.type === "noted") return this.#onRun(request.run);
    if (request.type === "check-in" && isServed(reply)) this.#onCheckIn(request);
    return true;
  }

  /** A bolt that starts measures all times anew, and may have stored a run that it could not acknowledge. */
  onRestart(): void {
    this.#listeningUs = this.#nowUs;
    this.#servedUs = -Infinity;
    this.#hasSignedOff = false;
    this.#mayHaveReached = true;
  }

  /** Whether it counts against the budget for failures. */
  isSuspect(): boolean {
    const isRecovering = this.#nowUs - this.sinceUs < bakeShare * stated.recoveryCheckins * this.#checkinUs;
    return this.#spells > 0 && (this.state !== "well" || isRecovering) && this.isOnline();
  }

  isOnline(): boolean {
    const { envoy, service } = this.machine;
    const agoUs = this.#nowUs - this.#servedUs;
    if (this.isLeaving || this.isRemoved || agoUs > bakeShare * stated.offlineCheckins * this.#checkinUs) return false;
    if (agoUs < bakeShare * comeBackUs) return true;
    const hasStream = envoy.isHealthy() && (service?.sinceUs ?? Infinity) <= this.#servedUs && !envoy.isUnanswered;
    const isSameAgent = service?.life === envoy.life();
    return hasStream && isSameAgent && this.#scene.world.calm.clearForUs("links") > agoUs;
  }

  /** For how long it has counted as silent; not above zero if it need not yet. */
  silentForUs(): number {
    const absentUs = this.#absentForUs();
    return absentUs > 0 && (this.#mayHaveRetired() || this.#mayBeLost()) ? 0 : absentUs;
  }

  /** How it has gone, if that has to count as a loss of its role. */
  loss(): "signed off" | "vanished" | null {
    if (!this.#mayBeLost() || this.hasEverFailed() || this.isRemoved || this.machine.runSeries.at(-1)?.starts !== 0)
      return null;
    if (!this.isLeaving) return this.#absentForUs() > 0 ? "vanished" : null;
    return this.#hasSignedOff && !this.#mayHaveBaked() ? "signed off" : null;
  }

  hasEverFailed(): boolean {
    return this.#spells > 0;
  }

  #mayBeLost(): boolean {
    const mayBeWell = this.state === "well" || (this.state === "pending" && this.#listeningUs > 0);
    return mayBeWell && this.rollout.mayLose(this.machine);
  }

  #absentForUs(): number {
    const { id, interval, spreadMs } = this.machine.envoy;
    const spreadUs = 1_000 * (spreadMs ?? 0);
    const missedUs =
      stated.offlineCheckins * Math.max(this.#checkinUs, interval ?? 0, bakeShare * this.#paces.slowestUs(id));
    const dueUs =
      this.#listeningUs > this.#servedUs
        ? missedUs + spreadUs
        : Math.max(missedUs, this.vanishedUs - this.#heardUs + spreadUs);
    return this.#nowUs - Math.max(this.#heardUs, this.#listeningUs) - dueUs / bakeShare - sweepUs;
  }

  /** Whether it went away in the middle of a good bake, so that its wave can only pass once it counts as silent. */
  hasGoneUnbaked(): boolean {
    const { rollout, machine, server } = this;
    const series = rollout.seriesOf(machine);
    if ((machine.envoy.isUp() && !machine.envoy.isCutOff()) || series?.delivery?.isLate !== false || series.wasHarmed)
      return false;
    const isAwaited =
      !rollout.mayBeNewcomer(machine) &&
      !rollout.mayBeExcused(machine) &&
      !rollout.mayBeLeftOut(server) &&
      server.config.policyAccept === null &&
      rollout.orders("takeover", "promote", "remove", "join").length === 0;
    return isAwaited && this.#spells === 0 && !this.#mayHaveBaked() && !this.#mayHaveRetired() && !this.#mayBeLost();
  }

  /** Whether its silence counts against the tolerance at once. */
  lacksSilenceBudget(): boolean {
    return !this.rollout.hasBudgets || (this.#isEarly() && !this.#mayHaveBaked());
  }

  #mayHaveRetired(): boolean {
    if (this.isRemoved) return this.#mayHaveBaked() || !this.rollout.hasBudgets;
    return this.isLeaving && this.state === "well" && (this.#mayHaveBaked() || this.#wave() !== 1);
  }

  #mayHaveBaked(): boolean {
    const proofUs = bakeShare * stated.proofCheckins * this.#checkinUs;
    return this.#mayHaveRunWell && this.rollout.mayHaveBaked(this.machine, this.#heardUs - proofUs);
  }

  /** Null if it may go with the last wave instead of its own. */
  #wave(): number | null {
    const { rollout, machine } = this;
    const wave = rollout.waveOf(machine);
    return rollout.mayBeNewcomer(machine) && !rollout.substitutes.has(machine.hostname) && wave !== rollout.lastWave
      ? null
      : wave;
  }

  #isEarly(): boolean {
    const wave = this.#wave();
    return wave === 1 || (this.rollout.preview?.waves[(wave ?? 0) - 1]?.machines ?? Infinity) < stated.smallWave;
  }

  #onCheckIn({ fingerprint, isTakenBack }: CheckIn): void {
    if (!this.isOnline()) this.#onlineUs = this.#nowUs;
    this.#servedUs = this.#nowUs;
    this.#mayHaveReached ||= isTakenBack === undefined && fingerprint === this.rollout.fingerprintFor(this.machine);
    const lastedUs = bakeShare * (this.#nowUs - Math.max(this.sinceUs, this.#onlineUs));
    if (this.state === "failing" && isTakenBack === undefined && lastedUs > stated.lastingCheckins * this.#checkinUs)
      this.offense ??= "keeps failing";
  }

  #onRun(run: Run): boolean {
    if (run.number <= this.#lastRun) return true;
    this.#lastRun = run.number;
    const hasFailed = [...failedIn(run).keys()].some((id) => !this.#oldFailures.has(id));
    if (run.refusedPolicy === this.rollout.served.version) this.#onRefusal();
    else if (run.refusedPolicy !== undefined) return false;
    else if (run.fingerprint !== this.rollout.fingerprintFor(this.machine))
      return this.state === "pending" && !hasFailed;
    else if (hasFailed) this.#onFailure();
    // The bolt may take a failure for new that was only rare on the base, so this run need not end a spell.
    else if (run.counts.failed > 0 && this.state === "failing") return false;
    else this.#enter("well");
    return true;
  }

  #onFailure(): void {
    if (this.state === "failing") return;
    this.#enter("failing");
    if (!this.rollout.hasBudgets) this.offense ??= "has failed";
    if (!this.#mayHaveRunWell && this.#isEarly()) this.offense ??= "is early and has failed its first run";
    if (++this.#spells >= stated.spells) this.offense ??= "has failed for the third time";
  }

  #onRefusal(): void {
    const { rollout, machine, state } = this;
    if (state === "refuses") return;
    this.#enter("refuses");
    if (state !== "failing") this.#spells++;
    if (++this.#reverts > 1) this.offense ??= "has reverted it again";
    if (this.#mayBlameOutage) return;
    if (!rollout.hasBudgets) this.offense ??= "refuses it";
    if (!this.#mayHaveReached) this.offense ??= "has reverted it without having reached its bolt";
    if (rollout.canaries.includes(machine.hostname) && !this.#mayHaveBaked())
      this.offense ??= "has reverted it as a baking canary";
  }

  #isBoltJustBack(): boolean {
    const isOwnPause = ({ server, cause }: Disturbance): boolean => server === this.server.name && cause === "pause";
    const backUs = Math.max(this.#listeningUs, this.#nowUs - this.#scene.world.calm.clearForUs("links", isOwnPause));
    return backUs > this.givenUs && bakeShare * (this.#nowUs - backUs) < 2 * this.#checkinUs + stated.justBackUs;
  }

  #enter(state: HarmBound["state"]): void {
    if (state !== this.state) this.sinceUs = this.#nowUs;
    this.state = state;
    this.#mayHaveRunWell ||= state === "well";
  }
}
