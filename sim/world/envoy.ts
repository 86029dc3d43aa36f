/**
 * A simulated machine with an agent: the core and driver of `vigo`, a disk, and a connection to the bolts. It is placed
 * beside one bolt, called its site, and shares the conditions of that bolt's links.
 *
 *   up --due--> asks a bolt --answer or timeout--> up        up --crash--> down --start--> up, from its disk
 */
import type { BoltId, EnvoyId } from "../../src/core/kernel/id.ts";
import { micros, ofMs, toMs, type Micros } from "../../src/core/kernel/time.ts";
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import {
  envoyUnconfirmed,
  travelsOnStream,
  isServed,
  type AgentReply,
  type AgentRequest,
  type Served,
} from "../../src/core/fleet-model/agent.ts";
import type { Gate, SavedAuthors } from "../../src/core/agent/authors-gate.ts";
import type { Pin } from "../../src/core/authors/release.ts";
import { upgradeJob } from "../../src/core/fleet-model/upgrade.ts";
import type { Refusal } from "../../src/core/kernel/refusal.ts";
import type { Placement } from "../../src/core/fleet-model/placement.ts";
import type { BoltEndpoint } from "../../src/core/fleet-model/statement.ts";
import type { AgentBoot, AgentOutcome, SavedEnrollment, SavedWork } from "../../src/core/agent/machine.ts";
import type { AgentDriver, AgentPorts, ApplyRequest } from "../../src/core/driver/agent-driver.ts";
import type { Packet, Received } from "../../src/core/driver/codec.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import type { AppliedRun } from "../../src/core/fleet-model/run.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";
import { connectMs, requestMs } from "../../src/core/agent/delays.ts";
import type { AgentPort } from "./agent-port.ts";
import { randomStreams } from "./sim-random.ts";
import { thisBuild, type Build } from "./build.ts";
import { epochMs } from "./clock.ts";
import { events, nobody } from "./kinds.ts";
import { fetchFiles, makeDryRun, type Ask, type Download } from "./agent-errands.ts";
import type { AgentInstallation } from "./agent-upgrade.ts";
import { appliedRun, emptyRun, refusedRun, SimMachine, type ApplyResult } from "./machine.ts";
import type { SimProcess } from "./process.ts";
import { agentDelayUs, type EnvoyContext } from "./context.ts";
import { throughMemory } from "./flipped-bits.ts";
import { isHold, pausesLeft, type SavedPauses } from "../../src/core/agent/pauses.ts";
import { longest, type Pause } from "../../src/core/roster/pause-rows.ts";
import { sampleFacts, type Facts } from "../../src/core/policy/facts.ts";
import { signedPause } from "../../src/core/policy/signing.ts";
import { isEphemeralPattern } from "../../src/core/pattern/ephemeral.ts";
import { fileLimits } from "../../src/core/policy/file-source.ts";
import type { FileSource } from "../../src/core/policy/resource.ts";
import { stallTime } from "../../src/core/kernel/transfer.ts";
import { ClientConnection, type LineCall } from "./line-calls.ts";
import { Departures, noDepartures } from "./departures.ts";

const timeout = ofMs(requestMs);
/** The pause between two attempts of an agent without back-off, µs. */
const hastyUs = 1_000_000;
/** The duration of a sync of its disk, µs. */
const syncUs = 1_000;
/** The time without a message after which a connection counts as lost, µs. */
const silenceUs = 80_000_000;
/** How long a machine that shuts down tries to sign off, µs. */
const leavingUs = 5_000_000;
const usualFacts: readonly Facts[] = [sampleFacts];
const noFiles: readonly FileSource[] = [];
const noNames: readonly string[] = [];

const sizeOf = (arrival: Received<AgentRequest>): number => ("message" in arrival ? 0 : arrival.bytes.length);
const lineOf = ({ code, message }: Refusal): string => `${code}: ${message}`;

type Context = EnvoyContext<SimEnvoy, SimProcess>;

interface HoldFiles {
  readonly own: SavedPauses | null;
  readonly taken: SavedPauses | null;
}
const noHoldFiles: HoldFiles = { own: null, taken: null };

/** The state that survives a restart of the agent. */
export type AgentDisk = Pick<SimEnvoy, "saved" | "work" | "unfinished" | "interval" | "spreadMs"> &
  Partial<Pick<SimEnvoy, "authors" | "build" | "holdFiles">>;

/** The current request; answers to earlier ones are ignored. */
interface OpenRequest {
  readonly id: number;
  readonly askedUs: number;
  /** The moment at which the request times out, µs. */
  readonly lateUs: number;
  readonly handshakeMs: number;
  readonly request: AgentRequest;
  /** Set over a line with a bandwidth. Its deadline then counts, and not `lateUs`. */
  onLine?: LineCall | undefined;
}

/** The connections of an agent to one bolt: `bulk` is for the parts of large files. */
type Connections = Partial<Record<"main" | "bulk", ClientConnection>>;

/**
 * The machine implements its driver's ports itself, because separate objects for tens of thousands of agents would take
 * much memory.
 */
export class SimEnvoy implements AgentPorts {
  // The fields that every check-in reads come first, to touch few cache lines.
  readonly id: EnvoyId;
  readonly #context: Context;
  #driver: AgentDriver | null = null;
  /** The moment of its timer, if it is set. */
  #armedMs: number | null = null;
  /** The index of the bolt beside which the machine is placed, or of a site without a bolt. */
  site: number;
  /** Whether it was told to wait for an operator, and has got only refusals since. */
  isUnconfirmed = false;
  /** For how long no bolt had served it when that began. */
  unservedBeforeUs = 0;
  /** Whether it was told that another key has its hostname, and has got only refusals since. */
  isNameRefused = false;
  /** Whether a request waits for its outcome. */
  isAsking = false;
  /** Whether its last request has ended without an answer. */
  isUnanswered = false;
  /** The id of the current request. */
  #requestId = 0;
  /** Counts starts and crashes, so that events of an earlier process are ignored. */
  #life = 0;
  /** The enrollment on its disk. `AgentDisk` lists the other fields that are on the disk. */
  saved: SavedEnrollment | null = null;
  /** The bolt at the other end of its open stream. */
  servedBy: Bolt | null = null;
  #servedAt: SimProcess | null = null;
  /**
   * What the oracles know of the last check-in that a bolt served: the placement that the agent presented, the
   * enrollment on its disk, and the time. They are set even if the answer is lost.
   */
  servedPlacement: Placement | null = null;
  servedSaved: SavedEnrollment | null = null;
  servedMs: number | null = null;
  /** The check-in interval that its owner set last. */
  interval: Micros | null = null;
  /** The time over which it spreads its reconnect after a restart of its owner, as that owner last set it. */
  spreadMs: number | null = null;
  /** The code of the refusal in the last answer; null when that answer was no refusal. */
  refusal: string | null = null;
  /** The type of answers that get lost on their way to it; null for none. */
  lostAnswerType: AgentReply["type"] | null = null;
  /** Whether it ignores redirects to other bolts. */
  ignoresRedirects = false;
  /** How much longer each run takes, and each answer until the agent has read it, µs. */
  slowUs = 0;
  /** What to call when a fault of each kind strikes it. */
  onStrike:
    | Partial<Record<"lost-answer" | "agent-deaf" | "agent-slow" | "agent-crash-at-write", () => void>>
    | undefined;
  /** The end of the last run that took longer for that, µs. */
  #slowRunEndsUs = 0;
  /** The port to which it has opened its stream, at a bolt whose work takes time. It may not be served there yet. */
  #connectedTo: AgentPort | null = null;
  /** Its connections over lines with a bandwidth; made at the first one. */
  #connections: Map<SimProcess, Connections> | undefined;
  /** The policy and the run reports on its disk. */
  work: SavedWork | null = null;
  /** The second copy of that file, which is one write older. */
  previousWork: SavedWork | null = null;
  /** The file of which both copies are damaged, so that the agent does not start. */
  unreadable: "key" | "place" | null = null;
  /** The number of runs in a row that the agent began and did not finish. */
  unfinished = 0;
  /** The list of authors and the signed policy on its disk. */
  authors: SavedAuthors | null = null;
  /** The files of its own hold, and of the pauses that its agent has taken. */
  holdFiles: HoldFiles = noHoldFiles;
  /** Until when those keep its agent from runs, or have last done so, µs; -1 if they never have. */
  heldUntilUs = -1;
  /** When its agent last found that no hold is left, µs. It looks at its next check-in or run, and not at the very end. */
  #releasedUs = -1;
  /** When a bolt last answered its check-in with a freeze or a hold, µs; -1 if none has. */
  pausedUs = -1;
  /** Made when it has authors, or is first sent some. */
  #gate: Gate | null = null;
  /** Replaces the next reply that serves it, as a bolt in other hands would. */
  forge: ((reply: Served) => Served) | null = null;
  /** Null for an agent of version 0.1.0, which cannot upgrade itself. */
  installation: AgentInstallation | null = null;
  /** The code for the next start, and that of the last one, which has written its disk. */
  installed: Build = thisBuild;
  build: Build = thisBuild;
  /** All facts that its machine has had, the present ones last. */
  allFacts: readonly Facts[] = usualFacts;
  /** How far the clock of its machine is ahead. Only the times of its runs show that. */
  aheadMs = 0;
  /** Whether its run is waiting for source files. */
  isFetching = false;
  /** The source files that the machine lacked when its last run began. */
  awaitedFiles: readonly FileSource[] = noFiles;
  /** Whether its last run was told to end early. */
  /** How the run that fetches files was told to end early. */
  #runEnding: "cut" | "gives way" | null = null;
  readonly #downloadMemory: Download["memory"] = { unfinished: null };
  /** Its placement when an operator removed it from the fleet. */
  removedPlacement: Placement | null = null;
  /** Whether all other members have confirmed that removal. */
  isRemovalConfirmed = false;
  /** Whether its token has given it its name. */
  readonly isEphemeral: boolean;
  /** When an operator first ordered a ban of it, µs. */
  bannedUs = Infinity;
  /** A clone shares this record with its original. */
  departures: Departures;
  /** Whether its process is that of `vigo leave`, which counts as down. */
  #isLeaving = false;
  /** Made at first use, because most machines of large worlds apply nothing. */
  #machine: SimMachine | null = null;
  /** A planned crash: `left` more disk writes succeed, and the agent dies just before or just after the next. */
  #crashPoint: { left: number; readonly isAfter: boolean } | null = null;
  /** The machine's current hostname. Its bolt may still know it by the hostname with which it enrolled. */
  hostname: string;
  /** The new hostnames that it has asked for and not yet got. They survive a restart. */
  askedNames: readonly string[] = noNames;
  onRenamed: ((hostname: string) => void) | null = null;
  readonly enrollment: NonNullable<AgentBoot["enrollment"]>;
  readonly signer: Signer;
  readonly #seed: number;

  constructor(signer: Signer, site: number, enrollment: SimEnvoy["enrollment"], seed: number, context: Context) {
    this.signer = signer;
    this.id = signer.id as string as EnvoyId;
    this.hostname = enrollment.hostname;
    this.isEphemeral = isEphemeralPattern(enrollment.token.message.pattern);
    this.departures = this.isEphemeral ? new Departures() : noDepartures;
    this.site = site;
    this.enrollment = enrollment;
    this.#seed = seed;
    this.#context = context;
  }

  get machine(): SimMachine {
    this.#machine ??= new SimMachine(this, this.#context.harms);
    return this.#machine;
  }

  facts(): Facts {
    return this.allFacts.at(-1) ?? sampleFacts;
  }

  /** The placement on its disk. */
  placement(): Placement | null {
    return this.saved?.receipt.message.placement ?? null;
  }

  isUp(): boolean {
    return this.#driver !== null && !this.#isLeaving;
  }

  /** Whether it is banned, or a bolt has deleted its record and none has served it since. */
  mayBeForgotten(): boolean {
    return this.bannedUs < Infinity || this.departures.forgottenUs() >= 1_000 * (this.servedMs ?? 0);
  }

  /** Whether its last word, to this bolt or to any, was a sign-off. */
  hasSignedOff(bolt?: BoltId): boolean {
    return this.departures.signedOffUs(bolt) >= 1_000 * (this.servedMs ?? 0);
  }

  /** Rises with each start and each crash. */
  life(): number {
    return this.#life;
  }

  /** Whether it runs at its usual speed, follows redirects, and is not cut off by its own policy. */
  isHealthy(): boolean {
    return this.isUp() && !this.ignoresRedirects && !this.isSlow() && !this.isCutOff();
  }

  /** From when no hold keeps it from runs. The manual lets an agent wait 10 s for its bolt after the last one. */
  freeFromUs(): number {
    return this.heldUntilUs < 0 ? -1 : Math.max(this.heldUntilUs, this.#releasedUs) + 10_000_000;
  }

  /** Whether a freeze or hold is in force, or has ended too recently for a new version to be on the machine. */
  wasPausedLately(): boolean {
    const endUs = Math.max(this.pausedUs, this.heldUntilUs);
    return endUs >= 0 && endUs > this.#context.loop.nowUs - 3 * (this.interval ?? 0) - signedPause;
  }

  /** Whether the fault `agent-slow` is in force, or a run goes on that began under it. */
  isSlow(): boolean {
    return this.slowUs > 0 || this.#context.loop.nowUs < this.#slowRunEndsUs;
  }

  /** Whether a harmful state on the machine lets nothing pass between it and the bolts. */
  isCutOff(): boolean {
    return this.#machine?.suffers("cuts-off") === true;
  }

  /** The delay of a message between its site and a bolt, in either direction; null when it is lost. */
  #delayUs(from: number, to: number): number | null {
    return this.isCutOff() ? null : agentDelayUs(this.#context, from, to);
  }

  /** Its connection to a bolt; undefined if no line with a bandwidth lies between them. */
  #connection(target: SimProcess, kind: keyof Connections): ClientConnection | undefined {
    if (!this.#context.lines.isNarrow(this.site, target.index)) return undefined;
    const held = (this.#connections ??= new Map<SimProcess, Connections>()).get(target) ?? {};
    this.#connections.set(target, held);
    return (held[kind] ??= new ClientConnection(this.#context, events.envoy, this.site, target.index));
  }

  /** Ends its connections to a bolt. Their calls fail after `resetUs`, or else at their deadlines. */
  #closeConnections(target: SimProcess, resetUs: number | null): void {
    for (const connection of Object.values(this.#connections?.get(target) ?? {})) {
      connection.fallSilent();
      if (resetUs !== null) this.#later(resetUs, () => connection.reset());
    }
    this.#connections?.delete(target);
  }

  image(): AgentDisk {
    const { saved, work, unfinished, interval, spreadMs, authors, build, holdFiles } = this;
    return { saved, work, unfinished, interval, spreadMs, authors, build, holdFiles };
  }

  /** Whether its stream is open to the present process of this server. */
  isServedBy(server: SimProcess): boolean {
    return this.servedBy !== null && this.servedBy === server.bolt();
  }

  /** Replaces the disk while the agent is down. The last served placement is forgotten, as the disk may be older. */
  restore(disk: AgentDisk): void {
    this.servedPlacement = null;
    Object.assign(this, disk);
    this.#context.onAgent(this, "is restored");
  }

  /** Starts the agent from its disk. With `rename` it first enrolls again, under that hostname. */
  start(rename?: SimEnvoy["enrollment"]): void {
    if (this.#isLeaving) this.crash();
    this.#boot(rename);
  }

  /** Shuts down cleanly: the agent stops, and on an ephemeral machine `vigo leave` tries to sign off. */
  leave(): void {
    if (!this.isUp()) return;
    this.crash();
    if (!this.isEphemeral || this.saved === null || this.installed !== thisBuild) return;
    this.#isLeaving = true;
    this.#boot();
    this.#later(leavingUs, () => this.crash());
  }

  #boot(rename?: SimEnvoy["enrollment"]): void {
    if (this.#driver !== null || (!this.#isLeaving && this.#machine?.suffers("powers-off") === true)) return;
    if (this.unreadable === "key" || (this.unreadable === "place" && rename === undefined)) return;
    const isNew = this.#life++ === 0;
    if (this.build.release !== this.installed.release) Object.assign(this, this.installed.readAgentFiles(this));
    this.build = this.installed;
    const gate = this.authors === null ? null : this.#openGate();
    this.#gate = gate;
    this.work = gate?.restore(this.work) ?? this.work;
    const { authors: _, build: __, holdFiles: ___, ...disk } = this.image();
    const boot = {
      seed: this.#seed,
      envoy: this.id,
      isNew,
      ...disk,
      ...(this.holdFiles.taken && { pauses: pausesLeft(this.holdFiles.taken, this.#wallMs()) }),
      hasAuthors: gate?.isOn() === true,
      isOnce: false,
      isLeaving: this.#isLeaving,
      askedNames: this.askedNames,
      ...(rename === undefined ? { enrollment: this.enrollment } : { enrollment: rename, saved: null }),
    };
    this.#context.onAgent(this, boot.saved === null ? "starts to enroll" : "starts");
    this.#driver = this.build.createAgent(boot, this.signer, this);
    if (this.holdFiles !== noHoldFiles || this.heldUntilUs >= 0) this.#followHoldFiles(this.holdFiles, true);
    this.#driver.start();
  }

  /** Plays `vigo hold`, with the end counted from now, or `vigo release`. */
  holdHere(hold: Pause | null): void {
    const own = hold && { wallMs: this.#wallMs(), pauses: [hold], isRunning: false };
    if (this.saved !== null) this.#followHoldFiles({ ...this.holdFiles, own }, true);
  }

  savePauses(pauses: readonly Pause[], isRunning: boolean): void {
    if (this.holdFiles.taken?.pauses.some(isHold) === true && !pauses.some(isHold))
      this.#releasedUs = this.#context.loop.nowUs;
    this.#followHoldFiles({ ...this.holdFiles, taken: { wallMs: this.#wallMs(), pauses, isRunning } }, false);
  }

  #followHoldFiles(files: HoldFiles, tellsAgent: boolean): void {
    this.holdFiles = files;
    const { nowUs } = this.#context.loop;
    const own = pausesLeft(files.own, this.#wallMs());
    const told = pausesLeft(files.taken, this.#wallMs()).filter(({ kind }) => kind === "hold");
    const leftMs = longest([...own, ...told])?.untilMs ?? 0;
    this.heldUntilUs = leftMs > 0 ? nowUs + 1_000 * leftMs : Math.min(this.heldUntilUs, nowUs);
    if (tellsAgent) this.#driver?.onHold(own[0] ?? null);
  }

  /** Crashes now; its disk stays. */
  crash(): void {
    this.#context.serviceWatch()?.onEnd(this);
    this.#endStream();
    for (const target of this.#connections?.keys() ?? []) this.#closeConnections(target, null);
    this.#driver?.die();
    this.#driver = null;
    this.#downloadMemory.unfinished = null;
    this.#isLeaving = false;
    this.#life++;
    this.#requestId++;
    this.#armedMs = null;
    this.servedBy = this.#connectedTo = null;
    this.#crashPoint = null;
    this.isFetching = false;
    this.isAsking = false;
  }

  /**
   * Closes the stream to its bolt. The bolt notices at once, so that it cannot get a check-in of the restarted agent
   * before it learns that the old stream is gone.
   */
  #endStream(): void {
    const { loop } = this.#context;
    const bolt = this.servedBy;
    const there = this.#servedAt;
    if (bolt === null || there === null || this.isCutOff()) return;
    loop.schedule(loop.nowUs, events.envoy, there.index, this.site, () => {
      if (there.isUp() && there.bolt() === bolt) there.run((driver) => driver.onVanished(this.id));
    });
  }

  /** Crashes the agent at a later write of its disk: just before it, or just after. */
  crashAtWrite(number: number, isAfter: boolean): void {
    this.#crashPoint = { left: number, isAfter };
  }

  /** Cancels a crash that has not happened yet. */
  cancelCrash(): void {
    this.#crashPoint = null;
  }

  /**
   * Delivers a bolt's push on the open stream. `done` is called once: with true when the agent's acknowledgement
   * arrives, and with false after the timeout, or at once if no stream to that bolt is open. `job` is the
   * number of a dry run.
   */
  push(from: SimProcess, timeout: Micros, done: (isDelivered: boolean) => void, job?: number): void {
    const { loop } = this.#context;
    const way = this.#delayUs(from.index, this.site);
    // The acknowledgement takes the shortest delay, so that no later message on the stream overtakes it.
    const { cutsStreams, minUs } = this.#context.conditions.link(this.site, from.index);
    const back = cutsStreams && from.index !== this.site ? null : minUs;
    let isOver = false;
    const end = (isDelivered: boolean): void => {
      if (isOver) return;
      isOver = true;
      done(isDelivered);
    };
    const isOpen = this.isServedBy(from);
    loop.schedule(loop.nowUs + (isOpen ? timeout : 1), events.envoy, from.index, this.site, () => end(false));
    if (!isOpen || way === null) return;
    const life = this.#life;
    const arrive = (): void => {
      if (life !== this.#life) return;
      if (back !== null) loop.schedule(loop.nowUs + back, events.envoy, from.index, this.site, () => end(true));
      if (job === undefined) this.#onPush();
      else if (job === upgradeJob) this.#upgrade(from);
      else this.#takeJob(from, job);
    };
    const connection = this.#connection(from, "main");
    if (connection === undefined) loop.schedule(loop.nowUs + way, events.envoy, this.site, from.index, arrive);
    else connection.push(way, arrive);
  }

  /** Called when a bolt's process has ended. After a power cut the agent notices that only by an unanswered ping. */
  onBoltExit(bolt: Bolt, from: SimProcess, withPower: boolean): void {
    if (this.#connections?.has(from) === true)
      this.#closeConnections(from, withPower ? null : this.#delayUs(from.index, this.site));
    if (this.servedBy !== bolt || this.#driver === null) return;
    this.#context.serviceWatch()?.onBoltLost(this);
    const way = withPower ? null : this.#delayUs(from.index, this.site);
    this.#later(way ?? silenceUs, () => {
      if (this.servedBy !== bolt) return;
      this.servedBy = null;
      this.#driver?.onDisconnected();
    });
  }

  /**
   * Handles a timer event. Scheduled events cannot be cancelled, so those of replaced timers and of earlier processes
   * still arrive. They are ignored unless the current timer is due.
   */
  onDue(): void {
    if (this.#armedMs === null || this.#context.loop.nowUs < this.#armedMs * 1_000) return;
    this.#armedMs = null;
    const deadline = this.#driver?.deadline();
    if (deadline === undefined) return;
    if (deadline > this.now()) return this.wake(deadline);
    this.#driver?.onDue();
  }

  now(): Micros {
    return micros(Math.floor(this.#context.loop.nowUs));
  }

  /** Sets the timer, unless it is already set to go off by then. `onDue` sets it again if it goes off too early. */
  wake(at: Micros | undefined): void {
    const { loop } = this.#context;
    if (at === undefined) return;
    const atMs = Math.ceil(Math.max(at, loop.nowUs) / 1_000);
    if (this.#armedMs !== null && this.#armedMs <= atMs) return;
    this.#armedMs = atMs;
    // The payload is the agent itself and no closure, because tens of thousands of these events wait for minutes.
    loop.schedule(atMs * 1_000, events.agentDue, this.site, nobody, this);
  }

  disconnect(): void {
    this.#context.onAgent(this, "disconnects");
  }

  note(): void {}

  onPolicyRefused(): void {}

  onStep(): void {}

  saveEnrollment(saved: SavedEnrollment): void {
    this.#later(syncUs, () => {
      this.#write(() => {
        // If a bolt other than its owner redirected the agent, the owner may learn of the move only later. Forgetting
        // the served placement keeps oracle I8 from blaming the owner for still counting the envoy.
        const held = this.placement();
        const { issuer, placement } = saved.assignment.message;
        const isRaised = held?.fence === placement.fence && held.generation < placement.generation;
        if (isRaised && issuer !== held.owner) this.servedPlacement = null;
        this.saved = saved;
        this.unreadable = null;
        if (this.askedNames.includes(saved.receipt.message.hostname)) {
          this.askedNames = noNames;
          this.onRenamed?.(saved.receipt.message.hostname);
        }
        if (held !== null && held.owner !== placement.owner) this.#context.serviceWatch()?.onMoved(this);
        this.#context.onPlaceSaved(
          this,
          held !== null && (held.fence !== placement.fence || held.generation !== placement.generation),
        );
      });
      this.#driver?.onSaved(saved);
    });
  }

  saveWork(work: SavedWork): void {
    this.#write(() => ([this.previousWork, this.work] = [this.work, work]));
  }

  saveUnfinished(count: number): void {
    this.unfinished = count;
  }

  /** A run begins with fetching the source files that the machine lacks. */
  apply(request: ApplyRequest): void {
    const { catalogs } = this.#context;
    this.#context.onAgent(this, "applies");
    const startedMs = this.#wallMs();
    this.awaitedFiles = noFiles;
    const { catalog } = request;
    const hostname = this.saved?.receipt.message.hostname;
    const refusal = this.#gate?.whyNotApplied(request, hostname ?? "") ?? null;
    if (refusal !== null) return this.#endRun(request, refusedRun(lineOf(refusal)), startedMs);
    const { machine } = this;
    machine.guard(request.guard, catalogs);
    const lacked = machine.lackedFiles(catalog, catalogs);
    if (lacked.length === 0 || hostname === undefined)
      return this.#endRun(request, machine.apply(catalog, catalogs), startedMs);
    this.isFetching = true;
    this.awaitedFiles = lacked;
    const held = (machine.files ??= new Set());
    const after = (delayUs: number, action: () => void): void => this.#later(delayUs, action);
    const large = new Set(lacked.flatMap(({ digest, size }) => (size > fileLimits.partBytes ? digest : [])));
    const download = {
      hostname,
      bolts: this.#knownBolts(large),
      held,
      memory: this.#downloadMemory,
      after,
      nowMs: () => Math.floor(this.#context.loop.nowUs / 1_000),
      isCancelled: () => this.#runEnding !== null,
      onAnswer: () => this.#driver?.onDownloading(),
      agent: this.build === thisBuild ? this.#waitingAgent() : undefined,
    };
    this.#runEnding = null;
    fetchFiles(download, lacked, () => {
      this.isFetching = false;
      if (this.#runEnding === "gives way") return this.#onGivenWay(request, startedMs);
      const isEnded = this.#runEnding === "cut" && lacked.some(({ digest }) => !held.has(digest));
      const made = isEnded ? machine.leaveUnapplied(catalog, catalogs) : machine.apply(catalog, catalogs);
      this.#endRun(request, made, startedMs);
    });
  }

  /** A run without changes ends at once; any other takes some time. */
  #endRun({ catalog, version, trigger }: ApplyRequest, made: ApplyResult, startedMs: number): void {
    const isQuiet = made.outcomes.length === 0;
    const usualMs = isQuiet ? 0 : 50 + this.#context.random.below(randomStreams.runs, this.site, 2_000);
    const tookMs = usualMs + Math.ceil(this.slowUs / 1_000);
    if (this.slowUs > 0) this.#slowRunEndsUs = this.#context.loop.nowUs + 1_000 * tookMs;
    if (this.slowUs > 0) this.onStrike?.["agent-slow"]?.();
    const fetchedMs = this.#wallMs() - startedMs;
    const applied = appliedRun(made, catalog, version, trigger, { startedMs, tookMs: fetchedMs + tookMs });
    this.#context.onRun(this, applied);
    if (tookMs === 0) this.#onApplied(applied);
    else this.#later(tookMs * 1_000, () => this.#onApplied(applied));
  }

  /** A simulated run applies all of its resources at once, so only one that waits for files can end early. */
  endRun(): void {
    this.#runEnding ??= "cut";
    this.#context.onAgent(this, "cuts its run short");
  }

  giveWay(): void {
    this.#runEnding ??= "gives way";
  }

  /** Nothing has been applied, so to the judges this was no run. */
  #onGivenWay({ catalog, version, trigger }: ApplyRequest, startedMs: number): void {
    this.#context.onAgent(this, "gives way");
    const times = { startedMs, tookMs: this.#wallMs() - startedMs };
    this.#driver?.onApplied(appliedRun(emptyRun, catalog, version, trigger, times), false);
  }

  #waitingAgent(): Download["agent"] {
    return {
      onAwaiting: (file) => this.#driver?.onAwaiting(file),
      checkIn: () => this.#driver?.onPush(),
      isInContact: () => this.#driver?.isInContact() === true,
    };
  }

  #onPush(): void {
    this.#context.onAgent(this, "is pushed");
    this.#driver?.onPush();
  }

  #wallMs(): number {
    return epochMs + this.aheadMs + Math.floor(this.#context.loop.nowUs / 1_000);
  }

  #onApplied(applied: AppliedRun): void {
    this.#context.onAgent(this, "has applied");
    this.#driver?.onApplied(applied, false);
  }

  /** Plays `vigo authors reset`, with the agent stopped meanwhile. A pin never lowers the number under its list. */
  pinAuthors(pin: Pin): void {
    const wasUp = this.isUp();
    const held = this.authors?.trust;
    if (held?.list === pin.list && held.number >= pin.number) return;
    this.crash();
    this.authors = { trust: { ...pin, id: "", terms: null }, isPinned: true, policy: null, dryRuns: [] };
    if (wasUp) this.start();
  }

  /** Asks its bolt for the catalog of a version, as `vigo run --dry-run` does. Null is the live version. */
  tryVersion(version: string | null): void {
    const hostname = this.saved?.receipt.message.hostname;
    if (hostname === undefined) return;
    this.#knownBolts()[0]?.({ type: "dry-run", question: { type: "published", hostname, version } }, () => undefined);
  }

  /**
   * Sends a request beside those of its core. The reply is null when none comes in time. With `isLarge` it asks for a
   * part of a large file, for which an agent of the current build has a second connection.
   */
  askAside(
    target: SimProcess | undefined,
    request: AgentRequest,
    done: (reply: AgentReply | null) => void,
    isLarge = false,
  ): void {
    const { loop, inBytes, signatures } = this.#context;
    const life = this.#life;
    let isOver = false;
    const end = (reply: AgentReply | Malformed | null): void => {
      onLine?.end();
      if (isOver || life !== this.#life) return;
      isOver = true;
      done(reply instanceof Malformed ? null : reply);
    };
    const file = request.type === "file-part" ? request.digest : undefined;
    const timeoutUs = file === undefined ? timeout : stallTime;
    const isUp = target?.isUp() === true;
    const connection = isUp ? this.#connection(target, isLarge ? "bulk" : "main") : undefined;
    const onLine: LineCall | undefined = connection?.call(timeoutUs, () => end(null));
    if (onLine === undefined) this.#later(isUp ? timeoutUs : 1_000, () => end(null));
    const wayUs = target === undefined ? null : this.#delayUs(this.site, target.index);
    if (target === undefined || wayUs === null) return;
    const arrival: Received<AgentRequest> = inBytes
      ? { bytes: this.build.encodeAgentRequest(request) }
      : { message: request };
    const onReply = (reply: Packet<AgentReply>): void => {
      target.beforeAnswer();
      this.#context.onBoltReply(this, target, request, reply.message);
      const backUs = this.#delayUs(target.index, this.site);
      if (backUs === null || life !== this.#life) return;
      const bytes = inBytes ? throughMemory(this.#context, target.index, this.site, reply.bytes()) : null;
      const read = (): void => end(bytes === null ? reply.message : this.build.decodeAgentReply(bytes, signatures));
      const cargo = file !== undefined && reply.message.type === "file-part" ? { file, machine: this.id } : undefined;
      if (onLine === undefined) this.#later(backUs, read);
      else onLine.answer(reply.bytes().length, backUs, read, cargo);
    };
    const call = { request, lateUs: loop.nowUs + timeoutUs };
    const arrive = (): void => target.serve(this.id, this.#afterMemory(arrival, target), call, onReply);
    if (onLine === undefined) loop.schedule(loop.nowUs + wayUs, events.envoy, target.index, this.site, arrive);
    else onLine.ask(sizeOf(arrival), wayUs, arrive);
  }

  /** Its own bolt, and then up to two of its fallback list. */
  #knownBolts(largeFiles?: ReadonlySet<string>): Ask[] {
    const { saved } = this;
    if (saved === null) return [];
    const own = saved.assignment.message;
    const others = saved.fallback?.message.endpoints ?? [];
    const [listed] = others.filter(({ bolt }) => bolt === own.placement.owner);
    const endpoints = [listed ?? own, ...others.filter((one) => one !== listed).slice(0, 2)];
    const servers = endpoints.map((endpoint) => {
      const server = this.#context.byAddress(endpoint.addresses[0] ?? "");
      return server?.id === ("bolt" in endpoint ? endpoint.bolt : own.placement.owner) ? server : undefined;
    });
    if (this.servedBy !== null && this.#servedAt !== null) servers[0] = this.#servedAt;
    const isLarge = (request: AgentRequest): boolean =>
      request.type === "file-part" && largeFiles?.has(request.digest) === true;
    return servers.map((server) => (request, done) => this.askAside(server, request, done, isLarge(request)));
  }

  #upgrade(from: SimProcess): void {
    const hostname = this.saved?.receipt.message.hostname;
    if (hostname === undefined) return;
    const { build } = from;
    this.installation?.onOrder({
      hostname,
      life: this.#life,
      trust: () => (this.#gate?.isOn() === true ? (this.authors?.trust ?? null) : null),
      ask: (request, done) => this.askAside(from, request, done, request.type === "file-part"),
      after: (delayUs, action) => this.#later(delayUs, action),
      nowMs: () => Math.floor(this.#context.loop.nowUs / 1_000),
      restart: () => {
        this.crash();
        this.installed = build;
        this.start();
      },
    });
  }

  #takeJob(from: SimProcess, job: number): void {
    makeDryRun(
      (request, done) => this.askAside(from, request, done),
      job,
      (given) => {
        const refusal = this.#gate?.whyNotJob(given, this.saved?.receipt.message.hostname ?? given.hostname) ?? null;
        const report = this.machine.lookAt(refusal === null ? given.catalog : null, this.#context.catalogs);
        return refusal === null ? report : { ...report, error: lineOf(refusal) };
      },
    );
  }

  #openGate(): Gate {
    const life = this.#life;
    const save = (saved: SavedAuthors): null => {
      if (life === this.#life) this.#write(() => (this.authors = saved));
      return null;
    };
    return this.build.createGate(this.authors, { save, lineOf });
  }

  /** The reply as the agent's core gets it: after a thief, if there is one, and the gate for signed policies. */
  #screened(reply: AgentReply, request: AgentRequest): AgentReply {
    if (!isServed(reply)) return reply;
    const offered = this.forge?.(reply) ?? reply;
    this.forge = null;
    if (offered.signing !== undefined) this.#gate ??= this.#openGate();
    return this.#gate?.screen(offered, request, this.work?.policy ?? null) ?? offered;
  }

  /** Writes to its disk, unless the agent crashes there. */
  #write(write: () => void): void {
    const point = this.#crashPoint;
    if (point === null || point.left-- > 0) return void write();
    if (point.isAfter) write();
    this.onStrike?.["agent-crash-at-write"]?.();
    this.crash();
  }

  /**
   * Sends a request to the first address of the endpoint at which a bolt runs. The request ends in `#answer`, with the
   * bolt's reply or with a failure.
   */
  send(endpoint: BoltEndpoint, asked: AgentRequest, handshakeMs: number): void {
    this.#context.onAgent(this, "asks", asked);
    this.isAsking = true;
    const told = this.#gate !== null && asked.type === "check-in" ? this.#gate.tell(asked) : asked;
    const request = this.installation?.stamp(told) ?? told;
    const { loop, inBytes } = this.#context;
    const { nowUs } = loop;
    const open: OpenRequest = { id: ++this.#requestId, askedUs: nowUs, lateUs: nowUs + timeout, handshakeMs, request };
    let target: SimProcess | undefined;
    for (const address of endpoint.addresses) if (target?.isUp() !== true) target = this.#context.byAddress(address);
    if (target === undefined || !target.isUp()) return this.#unreachable(open);
    if (endpoint.bolt !== target.id) {
      return this.#later(1_000, () => this.#answer(open, { ok: false, why: "wrong-identity" }));
    }
    const delayUs = this.#delayUs(this.site, target.index);
    if (delayUs === null) return this.#timeOut(open);
    open.onLine = this.#connection(target, "main")?.call(timeout, () => this.#answer(open, { ok: false, why: "late" }));
    const arrival: Received<AgentRequest> = inBytes
      ? { bytes: this.build.encodeAgentRequest(request) }
      : { message: request };
    const there = target;
    const sent = this.#afterMemory(arrival, there);
    const arrive = (): void => this.#arrive(there, sent, open);
    if (open.onLine === undefined) loop.schedule(loop.nowUs + delayUs, events.envoy, there.index, this.site, arrive);
    else open.onLine.ask(sizeOf(sent), delayUs, arrive);
  }

  /** A request as it reaches the decoder of a bolt. */
  #afterMemory(arrival: Received<AgentRequest>, { index }: SimProcess): Received<AgentRequest> {
    return "message" in arrival ? arrival : { bytes: throughMemory(this.#context, this.site, index, arrival.bytes) };
  }

  #arrive(target: SimProcess, arrival: Received<AgentRequest>, open: OpenRequest): void {
    if (!target.isUp()) return this.#unreachable(open);
    const { port } = target;
    if (port === null) return this.#hand(target, arrival, open);
    const isOnStream = travelsOnStream(open.request);
    const hasStream = this.#connectedTo === port || this.isServedBy(target);
    if (isOnStream && hasStream) return this.#hand(target, arrival, open);
    open.onLine?.deadline.allow(1_000 * open.handshakeMs + timeout);
    port.connect(this.#context.habits.backoff === false ? connectMs : open.handshakeMs, (isOpen) => {
      if (open.id !== this.#requestId) return;
      if (!isOpen) return this.#unreachable(open);
      if (isOnStream) this.#connectedTo = port;
      open.onLine?.deadline.allow(timeout);
      this.#hand(target, arrival, { ...open, lateUs: this.#context.loop.nowUs + timeout });
    });
  }

  /** Hands the request to the bolt, on an open connection. */
  #hand(target: SimProcess, arrival: Received<AgentRequest>, open: OpenRequest): void {
    let isAnswered = false;
    target.serve(this.id, arrival, open, (reply) => {
      target.beforeAnswer();
      isAnswered = true;
      this.#onAnswer(target, reply, open);
    });
    // Nearly every request is answered at once and needs no timeout event.
    if (!isAnswered) this.#timeOut(open);
  }

  /** Sends the bolt's answer to the agent, or loses it. */
  #onAnswer(target: SimProcess, reply: Packet<AgentReply>, open: OpenRequest): void {
    const { loop, inBytes, signatures } = this.#context;
    const { type: says } = reply.message;
    this.#context.onBoltReply(this, target, open.request, reply.message);
    // A bolt that was paused may answer requests that have timed out; the agent may be served elsewhere by now.
    if (open.id !== this.#requestId) return;
    if (open.onLine === undefined && loop.nowUs > open.lateUs) return this.#timeOut(open);
    if (isServed(reply.message)) {
      this.servedMs = Math.floor(loop.nowUs / 1_000);
      this.#context.onServed(this, target);
      this.servedBy = target.bolt();
      this.#servedAt = target;
      this.servedPlacement = open.request.type === "check-in" ? open.request.held : null;
      this.servedSaved = this.saved;
      if ((reply.message.pauses?.pauses.length ?? 0) > 0) this.pausedUs = loop.nowUs;
    }
    if (says === this.lostAnswerType) this.onStrike?.["lost-answer"]?.();
    else if (this.slowUs > 0) this.onStrike?.["agent-slow"]?.();
    const delayUs = says === this.lostAnswerType ? null : this.#delayUs(target.index, this.site);
    const readUs = loop.nowUs + (delayUs ?? Infinity) + this.slowUs;
    if (open.onLine === undefined ? readUs > open.lateUs : delayUs === null) return this.#timeOut(open);
    const bytes = inBytes ? throughMemory(this.#context, target.index, this.site, reply.bytes()) : null;
    const given = bytes === null ? reply.message : this.build.decodeAgentReply(bytes, signatures);
    const arrive = (): void => this.#onReply(open, given);
    if (open.onLine === undefined) loop.schedule(readUs, events.envoy, this.site, target.index, arrive);
    else open.onLine.answer(reply.bytes().length, readUs - loop.nowUs, arrive);
  }

  /** Ends the request at its timeout. */
  #timeOut(open: OpenRequest): void {
    if (open.onLine !== undefined) return;
    const { loop } = this.#context;
    loop.schedule(Math.max(open.lateUs, loop.nowUs), events.envoy, this.site, 0, () => {
      this.#answer(open, { ok: false, why: "late" });
    });
  }

  #onReply(open: OpenRequest, given: AgentReply | Malformed): void {
    if (given instanceof Malformed) return this.#answer(open, { ok: false, why: "late" });
    const screened = open.id === this.#requestId ? this.#screened(given, open.request) : given;
    const reply =
      this.#context.habits.spread === false && "nextMs" in screened ? { ...screened, spreadMs: 1 } : screened;
    if ("nextMs" in reply) {
      this.interval = ofMs(reply.nextMs);
      this.spreadMs = reply.spreadMs;
    }
    this.refusal = "refusal" in reply ? reply.refusal.code : null;
    if (!this.isUnconfirmed && this.refusal === envoyUnconfirmed)
      this.unservedBeforeUs = this.#context.loop.nowUs - 1_000 * (this.servedMs ?? 0);
    this.isUnconfirmed = this.refusal !== null && (this.isUnconfirmed || this.refusal === envoyUnconfirmed);
    this.isNameRefused = this.refusal !== null && (this.isNameRefused || this.refusal === "IDENTITY_CONFLICT");
    const isIgnored = this.ignoresRedirects && reply.type === "placed" && this.saved !== null;
    if (isIgnored) this.onStrike?.["agent-deaf"]?.();
    this.#answer(open, { ok: true, reply: isIgnored ? this.#ignoredRedirect() : reply });
  }

  /** The reply that replaces an ignored redirect: nothing to do until the next check-in. */
  #ignoredRedirect(): AgentReply {
    const refusal = { code: "REDIRECT_IGNORED", message: "This agent goes nowhere." } as const;
    return { type: "wait", retryMs: toMs(this.interval ?? timeout), refusal };
  }

  #unreachable(open: OpenRequest): void {
    this.#later(1_000, () => this.#answer(open, { ok: false, why: "unreachable" }));
  }

  /** Gives the agent the outcome of its current request. Any further outcome of that request is ignored. */
  #answer({ id, askedUs, onLine }: OpenRequest, outcome: AgentOutcome): void {
    onLine?.end();
    if (id !== this.#requestId) return;
    this.#requestId++;
    this.isAsking = false;
    this.isUnanswered = !outcome.ok;
    this.#context.serviceWatch()?.onOutcome(this, askedUs, outcome);
    this.#context.loop.probe?.onAgentOutcome(this.hostname, outcome);
    // The agent closes a connection on which it got no answer.
    if (!outcome.ok) this.servedBy = this.#connectedTo = null;
    else if ("nextMs" in outcome.reply || outcome.reply.type === "refused")
      this.#context.onAgent(this, "is answered", outcome.reply);
    this.#driver?.onReply(outcome);
    if (outcome.ok && outcome.reply.type === "left") return this.crash();
    if (this.#context.habits.backoff !== false || (outcome.ok && outcome.reply.type !== "wait")) return;
    // The core cannot be told to leave out its pause, but a push ends it.
    this.#later(hastyUs, () => {
      if (this.#requestId === id + 1) this.#driver?.onPush();
    });
  }

  /** Runs an action after a delay, unless the agent has crashed or started in between. */
  #later(delayUs: number, action: () => void): void {
    const { loop } = this.#context;
    const life = this.#life;
    loop.schedule(loop.nowUs + delayUs, events.envoy, this.site, 0, () => {
      if (life === this.#life) action();
    });
  }
}
