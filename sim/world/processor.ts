/**
 * The one thread of a simulated bolt, on which work takes time. Work is counted in µs of the machine of the benches,
 * and is paid before it has its effect. There are two lanes:
 *
 *   own     messages of peers, timers, finished writes and operators. They go first, as vigosrv gives them their turn
 *           between two slices of the work for agents.
 *   agents  what the queues of the port hand over (agent-port.ts), in that order.
 */
import { workQueueLimits } from "../../src/core/driver/work-queue.ts";
import type { Loop } from "../loop/loop.ts";
import type { Costs } from "./costs.ts";
import { events, nobody } from "./kinds.ts";

interface Job {
  leftUs: number;
  readonly done: () => void;
}

/** Own work that would be done within a slice has its effect at once and is paid afterwards, which saves an event. */
const atOnceUs = workQueueLimits.sliceMs * 1_000;
/** The most own work that waits. More is lost, as in the inbox of a paused process. */
const ownMax = 65_536;

export class Processor {
  readonly costs: Costs;
  /** Called for each piece of work that comes while a fault slows it. */
  onStrike: (() => void) | undefined;
  readonly #loop: Loop;
  readonly #bolt: number;
  readonly #usualSpeed: number;
  /** The shares of its speed that the faults in force leave it. */
  readonly #slowdowns: number[] = [];
  readonly #own: Job[] = [];
  readonly #agents: Job[] = [];
  /** Own work that has had its effect and is not paid yet. */
  #debtUs = 0;
  #isPaused = false;
  #busyUs = 0;
  /** The moment up to which the time has been spent on the work. */
  #settledUs: number;
  /** The moment of the event at which it next looks for finished work; Infinity without one. */
  #armedUs = Infinity;

  constructor(loop: Loop, bolt: number, costs: Costs, speed: number) {
    this.costs = costs;
    this.#loop = loop;
    this.#bolt = bolt;
    this.#usualSpeed = speed;
    this.#settledUs = loop.nowUs;
  }

  /** 1 is the speed of the machine of the benches. */
  get speed(): number {
    return this.#slowdowns.reduce((speed, share) => speed * share, this.#usualSpeed);
  }

  /** The simulated time for which it has worked so far. */
  busyUs(): number {
    this.#settle();
    return this.#busyUs;
  }

  isSlowed(): boolean {
    return this.#slowdowns.length > 0;
  }

  /** Whether work that came now would have to wait. */
  isBehind(): boolean {
    return this.#agents.length > 0 || this.#ownWaits();
  }

  /** Leaves it this share of its speed, also for the work that has begun. */
  slowDown(share: number): void {
    this.#change(() => this.#slowdowns.push(share));
  }

  /** Ends one slowdown by this share, or all. */
  speedUp(share?: number): void {
    const at = share === undefined ? 0 : this.#slowdowns.indexOf(share);
    if (at >= 0) this.#change(() => this.#slowdowns.splice(at, share === undefined ? Infinity : 1));
  }

  setPaused(isPaused: boolean): void {
    this.#change(() => (this.#isPaused = isPaused));
  }

  /** Drops all work, because the process has ended. */
  clear(): void {
    this.#settle();
    this.#own.length = this.#agents.length = this.#debtUs = 0;
    this.#isPaused = false;
  }

  /** Does a piece of the bolt's own work, now or when it is paid. */
  doOwn(action: (hasWaited: boolean) => void): void {
    if (this.isSlowed()) this.onStrike?.();
    const costUs = this.costs.message;
    if (!this.#ownWaits()) {
      this.#debtUs += costUs;
      action(false);
    } else if (this.#own.length < ownMax) {
      this.#change(() => this.#own.push({ leftUs: costUs, done: () => action(true) }));
    }
  }

  /** Calls `done` when this work, and all earlier work for agents, is paid. */
  doForAgent(costUs: number, done: () => void): void {
    if (this.isSlowed()) this.onStrike?.();
    this.#change(() => this.#agents.push({ leftUs: costUs, done }));
  }

  /** Pays for work that was just done for an agent, before any other work for agents. */
  charge(costUs: number): void {
    const [next] = this.#agents;
    if (next === undefined) this.doForAgent(costUs, () => undefined);
    else this.#change(() => (next.leftUs += costUs));
  }

  #ownWaits(): boolean {
    this.#settle();
    return this.#own.length > 0 || this.#debtUs + this.costs.message > atOnceUs * this.speed;
  }

  #change(change: () => unknown): void {
    this.#settle();
    change();
    this.#arm();
  }

  #lane(): Job[] {
    return this.#own.length > 0 ? this.#own : this.#agents;
  }

  /** Spends the time since the last call on the debt and on the first job. An event ends it no later than that job. */
  #settle(): void {
    const passedUs = this.#loop.nowUs - this.#settledUs;
    this.#settledUs = this.#loop.nowUs;
    if (passedUs === 0 || this.#isPaused) return;
    const { speed } = this;
    const [job] = this.#lane();
    const forDebtUs = Math.min(this.#debtUs, passedUs * speed);
    const forJobUs = Math.min(job?.leftUs ?? 0, passedUs * speed - forDebtUs);
    this.#debtUs -= forDebtUs;
    if (job !== undefined) job.leftUs -= forJobUs;
    this.#busyUs += (forDebtUs + forJobUs) / speed;
  }

  /** Schedules an event for the end of the first job, unless there is one by then. */
  #arm(): void {
    const [job] = this.#lane();
    if (job === undefined || this.#isPaused) return;
    const atUs = this.#loop.nowUs + Math.ceil((this.#debtUs + job.leftUs) / this.speed);
    if (this.#armedUs <= atUs) return;
    this.#armedUs = atUs;
    this.#loop.schedule(atUs, events.worked, this.#bolt, nobody, () => {
      if (this.#armedUs === atUs) this.#finishPaid();
    });
  }

  #finishPaid(): void {
    this.#settle();
    while (!this.#isPaused && this.#lane()[0]?.leftUs === 0) this.#lane().shift()?.done();
    this.#armedUs = Infinity;
    this.#arm();
  }
}
