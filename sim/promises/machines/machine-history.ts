/** What has happened to one machine: its life, the bolts that served it, what they gave it, and what it ran. */
import { isServed, type AgentReply, type CheckIn, type Served } from "../../../src/core/fleet-model/agent.ts";
import type { Placement } from "../../../src/core/fleet-model/placement.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Exchange } from "./exchange.ts";
import { RunSeries, type Delivery } from "./run-series.ts";

/** A machine is offline after 2.5 check-in intervals, by a clock that may be a tenth fast. */
const offlineAfter = 2.25;
/** It is so sooner if its process has ended, and is not back within this time. */
const comeBackUs = 9_000_000;
/** A machine without trouble checks in within so many intervals, and the time that its request takes. */
const longestGap = { intervals: 1.5, wayUs: 500_000 };

/** A bolt has enrolled a machine as its own, served it, or taken its sign-off. */
export interface Visit {
  readonly envoy: SimEnvoy;
  readonly reply: AgentReply["type"];
  readonly atUs: number;
}

/** The time in which one process of a bolt, without a pause, has served each check-in of one process of the agent. */
interface Service {
  readonly by: SimProcess;
  readonly epoch: number;
  readonly pauses: number;
  readonly life: number;
  readonly sinceUs: number;
  lastUs: number;
}

export class MachineHistory {
  readonly envoy: SimEnvoy;
  /** The one with which it began. */
  readonly hostname: string;
  /** Null unless it is ephemeral. */
  readonly role: string | null;
  /** When its agent first started, and where it enrolled. */
  readonly bornUs: number;
  firstPlacement: Placement | null = null;
  /** Since when it has been up, or down. This is sampled, and only in a run with ephemeral machines. */
  life = { number: -1, sinceUs: Infinity };
  /** Whether it was cloned, renamed, restored or enrolled again. */
  isMistakable = false;
  /** Whether an operator has ordered that it is taken out or banned. */
  mayBeRemoved = false;

  /** When it last sent a request. */
  askedUs = 0;
  /** When a bolt first served it, and when one first sent it a policy. */
  firstServedUs = Infinity;
  firstPolicyUs = Infinity;
  /** The last service that it has had. */
  service: Service | null = null;
  /** Its last visit to each server, if it is ephemeral. */
  readonly visits = new Map<SimProcess, Visit>();
  /** When a bolt last served a check-in at which it showed no hold. */
  heardUnheldUs = 0;
  /** Whether its last check-in was its first since it enrolled, moved, was offline, or was frozen or held. */
  hasArrived = false;

  /** The last delivery of each catalog, by its fingerprint. ../rollouts/rollouts.ts enters them, as it knows the waves. */
  readonly deliveries = new Map<string, Delivery>();
  /** The fingerprint of the unfinished version that it was given, without a guard, before it had run anything. */
  bootedOn: string | null = null;
  readonly runSeries: RunSeries[] = [];
  /** Whether it has ever reported a refusal, and since when its check-ins say that it has reverted a version. */
  hasRefused = false;
  refusingSinceUs: number | null = null;

  readonly #loop: { readonly nowUs: number };
  readonly #checkinUs: number;
  /** The placement at its last check-in, and whether a freeze or a hold was on it then. */
  #lastCheckIn: { readonly held: Placement; readonly isPaused: boolean } | null = null;

  constructor(envoy: SimEnvoy, loop: { readonly nowUs: number }, checkinUs: number) {
    this.envoy = envoy;
    this.hostname = envoy.hostname;
    this.role = envoy.isEphemeral ? envoy.hostname.replace(/\d{8}-\d{16}/u, "{id}") : null;
    this.bornUs = loop.nowUs;
    this.#loop = loop;
    this.#checkinUs = checkinUs;
  }

  /** Whether a bolt may take it for another machine, as after a clone or a rename, or may have removed it. */
  get isConfused(): boolean {
    return this.isMistakable || this.mayBeRemoved;
  }

  /** How long its service has lasted; 0 if that is over. */
  steadyUs(): number {
    const { nowUs } = this.#loop;
    const { service, envoy } = this;
    if (service === null || !envoy.isHealthy() || envoy.lostAnswerType !== null) return 0;
    const { by, epoch, pauses, life, sinceUs, lastUs } = service;
    const isUnbroken = life === envoy.life() && epoch === by.epoch() && pauses === by.pauses;
    return isUnbroken && nowUs - lastUs <= longestGap.intervals * this.#checkinUs + longestGap.wayUs
      ? nowUs - sinceUs
      : 0;
  }

  sampleLife(): void {
    if (this.life.number !== this.envoy.life()) this.life = { number: this.envoy.life(), sinceUs: this.#loop.nowUs };
  }

  onExchange({ by, request, reply, atUs }: Exchange): void {
    const { envoy } = this;
    if (reply.type === "enrolled") this.firstPlacement ??= reply.assignment.message.placement;
    if (envoy.isEphemeral && isVisit(by, reply)) this.visits.set(by, { envoy, reply: reply.type, atUs });
    // An agent that has refused a version reports that as an error of its next run.
    if (request.type === "report" && request.run.refusedPolicy !== undefined) {
      this.hasRefused = true;
      const series = this.#lastSeriesOf(request.run.fingerprint);
      if (series !== undefined) series.failedUs = atUs;
    }
    if (!isServed(reply)) return;
    if (reply.type === "policy") this.firstPolicyUs = Math.min(this.firstPolicyUs, atUs);
    if (request.type === "check-in") this.#noteCheckIn(by, request, reply, atUs);
    if (this.service?.by === by && this.steadyUs() > 0) this.service.lastUs = atUs;
    else this.service = { by, epoch: by.epoch(), pauses: by.pauses, life: envoy.life(), sinceUs: atUs, lastUs: atUs };
  }

  onRun(run: AppliedRun): void {
    const { nowUs } = this.#loop;
    let series = this.runSeries.at(-1);
    if (series?.fingerprint === run.fingerprint) series.countStarts(run);
    else this.runSeries.push((series = new RunSeries(run.fingerprint, this.deliveries.get(run.fingerprint), nowUs)));
    series.noteFailures(run, nowUs);
    series.wasHarmed ||= series.starts > 1 || this.envoy.machine.suffers("restarts");
  }

  #noteCheckIn(by: SimProcess, request: CheckIn, reply: Served, nowUs: number): void {
    const { service, envoy } = this;
    const pauses = reply.pauses?.pauses ?? [];
    this.firstServedUs = Math.min(this.firstServedUs, nowUs);
    this.refusingSinceUs = request.isTakenBack ? (this.refusingSinceUs ?? nowUs) : null;
    if (request.holds === undefined) this.heardUnheldUs = nowUs;

    const unheardUs = nowUs - (service?.lastUs ?? 0);
    const wasOffline = unheardUs > offlineAfter * this.#checkinUs;
    const wasGone = service !== null && service.life !== envoy.life() && unheardUs > comeBackUs;
    const isHeld = request.holds !== undefined || pauses.some(({ kind }) => kind !== "freeze");
    const series = this.runSeries.at(-1);
    if (series !== undefined && isHeld && (wasOffline || wasGone)) series.wasHarmed = true;
    // A machine that has taken the version back says so here, before it has reported the run that did it.
    const undone = request.isTakenBack && envoy.machine.hasUndone ? this.#lastSeriesOf(request.fingerprint) : undefined;
    if (undone !== undefined) undone.wasHarmed = true;

    const { held } = request;
    const last = this.#lastCheckIn;
    const isInPlace = service?.by === by && last?.held.fence === held.fence && last.held.generation === held.generation;
    this.hasArrived = wasOffline || !isInPlace || last.isPaused;
    this.#lastCheckIn = { held, isPaused: pauses.length > 0 };
  }

  #lastSeriesOf(fingerprint: string | null): RunSeries | undefined {
    return this.runSeries.findLast((series) => series.fingerprint === fingerprint);
  }
}

function isVisit(by: SimProcess, reply: AgentReply): boolean {
  if (reply.type === "enrolled") return reply.assignment.message.placement.owner === by.id;
  return isServed(reply) || reply.type === "left";
}
