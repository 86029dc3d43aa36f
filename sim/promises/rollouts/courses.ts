/**
 * What really happens to each machine while versions spread: what bolts give it, what it runs, and when it is heard.
 */
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun, type SentRequest } from "../history.ts";
import type { Judge, Scene } from "../judge.ts";
import { isMatch } from "../policy/catalog-twin.ts";
import { wholeRun } from "../../../src/core/fleet-model/run-series.ts";
import type { Placement } from "../../../src/core/fleet-model/placement.ts";
import type { Suffered } from "../../world/harms.ts";

/** A larger fleet is judged by its first machines. */
const followedMax = 2_000;
/** A machine is offline after 2.5 check-in intervals, by a clock that may be a tenth fast. */
const offlineAfter = 2.25;
/** It is so sooner if its process has ended, and is not back within this time. */
const comeBackUs = 9_000_000;
/** After these faults, bolts know a machine as another than it is. */
const confusing: ReadonlySet<string> = new Set(["agent-clone", "agent-rename", "agent-old-image"]);

/** A bolt has answered a check-in with a catalog. The answer may have been lost. */
export interface Delivery {
  readonly by: SimProcess;
  readonly atUs: number;
  /** Whether the machine came to this bolt, or back to it, only after the bolt had closed the last wave. */
  readonly isLate: boolean;
  /** Set if it was the candidate's: the name and number of that version, and the wave that the bolt showed as open. */
  readonly staged: { readonly key: string; readonly version: number; readonly turn: number } | null;
}

/** The runs of one catalog in a row. */
export interface RunSeries {
  readonly fingerprint: string;
  readonly delivery: Delivery | undefined;
  readonly sinceUs: number;
  /** Since when all its runs have failed; null if the last one has not. */
  failingSinceUs: number | null;
  /** The last run that failed. */
  failedUs: number | null;
  /** The resources that failed in its last run, each with the time since which it has; and those that ever did. */
  failing: ReadonlyMap<string, number>;
  readonly everFailed: Set<string>;
  /** Whether a service has kept dying in it, or the machine came back from a silence under a hold. */
  wasHarmed: boolean;
  /** The runs after its first that had to start a service, as after an edit by hand. */
  starts: number;
}

export class MachineHistory {
  readonly envoy: SimEnvoy;
  readonly hostname: string;
  /** Null unless it is ephemeral. */
  readonly role: string | null;
  /** The fingerprint of the unfinished version that it was given, without a guard, before it had run anything. */
  bootedOn: string | null = null;
  /** The last giving of each catalog, by its fingerprint. */
  readonly deliveries = new Map<string, Delivery>();
  readonly runSeries: RunSeries[] = [];
  askedUs = 0;
  /** When a bolt first served it. */
  firstServedUs = Infinity;
  /** Whether it has ever reported a refusal, and since when its check-ins say that it has reverted a version. */
  hasRefused = false;
  refusingSinceUs: number | null = null;
  /** When a bolt last served a check-in at which it showed no hold. */
  heardUnheldUs = 0;
  /** The process that served it last, and since when that has served each check-in of one agent's process. */
  service: { readonly by: SimProcess; readonly lives: string; readonly sinceUs: number; lastUs: number } | null = null;
  /** Its placement at the last check-in, and whether a freeze or a hold was on it then. */
  standing: { readonly placement: string; readonly isPaused: boolean } | null = null;
  /** Whether that check-in was its first since it enrolled, moved, was offline, or was frozen or held. */
  hasArrived = false;
  /** When its agent first started, and where it enrolled. */
  readonly bornUs: number;
  firstPlacement: Placement | null = null;
  /** Whether it was cloned, renamed, restored or enrolled again. */
  isMistakable = false;
  /** Whether an operator has ordered that it is taken out or banned. */
  mayBeRemoved = false;

  constructor(envoy: SimEnvoy, bornUs: number) {
    this.envoy = envoy;
    this.hostname = envoy.hostname;
    this.role = envoy.isEphemeral ? envoy.hostname.replace(/\d{8}-\d{16}/u, "{id}") : null;
    this.bornUs = bornUs;
  }

  get isConfused(): boolean {
    return this.isMistakable || this.mayBeRemoved;
  }
}

/** An earlier version's failure stays on a resource that this stint's has dropped, where no run shows it. */
export function showsIn({ sinceUs, everFailed }: RunSeries, { kind, shownIn, placedUs }: Suffered): boolean {
  return kind !== "fails" || placedUs >= sinceUs || everFailed.has(shownIn);
}

export class MachineRecord implements Judge {
  readonly #scene: Scene;
  readonly #all = new Map<SimEnvoy, MachineHistory>();
  /** The longest time between two check-ins of a machine that has no trouble. */
  readonly #gapUs: number;

  constructor(scene: Scene) {
    this.#scene = scene;
    this.#gapUs = 1.5 * scene.scenario.bolts.checkin + 500_000;
  }

  all(): MachineHistory[] {
    return [...this.#all.values()];
  }

  of(envoy: SimEnvoy): MachineHistory | undefined {
    return this.#all.get(envoy);
  }

  /** The machine of this name, unless there is any doubt which one bolts mean by it. */
  named(hostname: string): MachineHistory | undefined {
    const machine = this.all().find((one) => one.hostname === hostname);
    return machine?.isConfused === false ? machine : undefined;
  }

  /** Whether every machine is followed, and bolts know each as what it is. */
  areAllPlain(): boolean {
    return this.#all.size === this.#scene.world.envoys.length && !this.all().some(({ isConfused }) => isConfused);
  }

  /** How long one process of a bolt has served each check-in of the machine, up to now. */
  steadyUs({ service, envoy }: MachineHistory): number {
    const { nowUs } = this.#scene.world.loop;
    const isServed = service?.lives === livesOf(envoy, service?.by) && nowUs - service.lastUs <= this.#gapUs;
    return isServed && envoy.isHealthy() && envoy.lostAnswerType === null ? nowUs - service.sinceUs : 0;
  }

  onEvent(event: ScenarioEvent): void {
    if ("fault" in event && "envoys" in event && confusing.has(event.fault))
      this.#confuse(({ envoy }) => isMatch(event.envoys, envoy.hostname));
  }

  onRequest({ request }: SentRequest): void {
    if (request.type === "envoy-ban" && !request.dryRun)
      this.#noteRemoval(({ envoy, hostname }) =>
        [hostname, envoy.enrollment.token.message.pattern].includes(request.name),
      );
    if (request.type === "take-out" && !isDryRun(request))
      this.#noteRemoval(
        ({ envoy, hostname }) => hostname.startsWith(request.envoy) || envoy.id.startsWith(request.envoy),
      );
  }

  onAgent(envoy: SimEnvoy, act: AgentAct): void {
    const known = this.#all.get(envoy);
    if (known !== undefined && act === "asks") known.askedUs = this.#scene.world.loop.nowUs;
    if (act !== "starts" && act !== "starts to enroll") return;
    if (known === undefined && this.#all.size < followedMax)
      this.#all.set(envoy, new MachineHistory(envoy, this.#scene.world.loop.nowUs));
    else if (known !== undefined && act === "starts to enroll" && envoy.saved !== null) known.isMistakable = true;
    else return;
    const namesakes = this.all().filter((one) => one.hostname === envoy.hostname || one.envoy.id === envoy.id);
    if (namesakes.length > 1) this.#confuse((one) => namesakes.includes(one));
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    const machine = this.#all.get(envoy);
    if (machine === undefined) return;
    const { nowUs } = this.#scene.world.loop;
    if (reply.type === "enrolled") machine.firstPlacement ??= reply.assignment.message.placement;
    // A rename may take the hostname that another machine asks for.
    if (request.type === "enroll" && reply.type === "enrolled" && request.hostname !== machine.hostname)
      this.#confuse(({ hostname }) => hostname === request.hostname);
    // An agent that has refused a version reports that as an error of its next run.
    if (request.type === "report" && request.run.refusedPolicy !== undefined) {
      machine.hasRefused = true;
      const series = machine.runSeries.findLast(({ fingerprint }) => fingerprint === request.run.fingerprint);
      if (series !== undefined) series.failedUs = nowUs;
    }
    if (reply.type !== "same" && reply.type !== "policy") return;
    if (request.type === "check-in") {
      const { service, standing } = machine;
      machine.firstServedUs = Math.min(machine.firstServedUs, nowUs);
      machine.refusingSinceUs = request.isTakenBack ? (machine.refusingSinceUs ?? nowUs) : null;
      const placement = `${request.held.fence} ${request.held.generation} ${by.index}`;
      const unheardUs = nowUs - (service?.lastUs ?? 0);
      const wasOffline = unheardUs > offlineAfter * this.#scene.scenario.bolts.checkin;
      if (request.holds === undefined) machine.heardUnheldUs = nowUs;
      const isHeld = request.holds !== undefined || reply.pauses?.pauses.some(({ kind }) => kind !== "freeze") === true;
      const series = machine.runSeries.at(-1);
      const wasGone = service?.lives.startsWith(`${envoy.life()} `) === false && unheardUs > comeBackUs;
      if (series !== undefined && isHeld && (wasOffline || wasGone)) series.wasHarmed = true;
      // A machine that has taken the version back says so here, before it has reported the run that did it.
      const isUndone = request.isTakenBack === true && envoy.machine.hasUndone;
      const undone = isUndone
        ? machine.runSeries.findLast((one) => one.fingerprint === request.fingerprint)
        : undefined;
      if (undone !== undefined) undone.wasHarmed = true;
      machine.hasArrived = wasOffline || standing?.placement !== placement || standing.isPaused;
      machine.standing = { placement, isPaused: (reply.pauses?.pauses.length ?? 0) > 0 };
    }
    if (machine.service?.by === by && this.steadyUs(machine) > 0) machine.service.lastUs = nowUs;
    else machine.service = { by, lives: livesOf(envoy, by), sinceUs: nowUs, lastUs: nowUs };
  }

  onRun(envoy: SimEnvoy, { fingerprint, counts, outcomes, error }: AppliedRun): void {
    const machine = this.#all.get(envoy);
    if (machine === undefined) return;
    const { nowUs } = this.#scene.world.loop;
    let series = machine.runSeries.at(-1);
    if (series?.fingerprint !== fingerprint) {
      const delivery = machine.deliveries.get(fingerprint);
      series = {
        fingerprint,
        delivery,
        sinceUs: nowUs,
        failingSinceUs: null,
        failedUs: null,
        failing: new Map(),
        everFailed: new Set(),
        wasHarmed: false,
        starts: 0,
      };
      machine.runSeries.push(series);
    } else if (outcomes.some(({ id, result }) => result === "changed" && id.startsWith("service "))) series.starts++;
    const hasFailed = error !== null || counts.failed > 0;
    series.failingSinceUs = hasFailed ? (series.failingSinceUs ?? nowUs) : null;
    if (hasFailed) series.failedUs = nowUs;
    const { failing } = series;
    const ids = error === null ? outcomes.flatMap(({ id, result }) => (result === "failed" ? id : [])) : [wholeRun];
    if (hasFailed || failing.size > 0) series.failing = new Map(ids.map((id) => [id, failing.get(id) ?? nowUs]));
    for (const id of ids) series.everFailed.add(id);
    series.wasHarmed ||= series.starts > 1 || envoy.machine.suffers("restarts");
  }

  #confuse(isMeant: (machine: MachineHistory) => boolean): void {
    for (const machine of this.#all.values()) machine.isMistakable ||= isMeant(machine);
  }

  #noteRemoval(isMeant: (machine: MachineHistory) => boolean): void {
    for (const machine of this.#all.values()) machine.mayBeRemoved ||= isMeant(machine);
  }
}

function livesOf(envoy: SimEnvoy, server: SimProcess | undefined): string {
  return `${envoy.life()} ${server?.epoch()} ${server?.pauses}`;
}
