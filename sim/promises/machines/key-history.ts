/**
 * What has happened under one key, which is all that bolts can know of a machine: its enrollments, its sessions with
 * bolts, and its runs from when they were made until a bolt acknowledged them. Clones share one such history.
 */
import {
  isSameSoftware,
  isServed,
  type AgentReply,
  type AgentRequest,
  type CheckIn,
  type Software,
} from "../../../src/core/fleet-model/agent.ts";
import { isSamePlacement, type Placement } from "../../../src/core/fleet-model/placement.ts";
import type { AppliedRun, Run } from "../../../src/core/fleet-model/run.ts";
import type { BoltId, EnvoyId } from "../../../src/core/kernel/id.ts";
import type { Facts } from "../../../src/core/policy/facts.ts";
import { runPageMax } from "../../../src/core/protocol/durable.ts";
import { overlaps, type Span } from "../../world/calm.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { Exchange } from "./exchange.ts";

export type Enroll = Extract<AgentRequest, { type: "enroll" }>;

/** The answer to a request to enroll. */
interface EnrollmentAnswer {
  readonly request: Enroll;
  readonly reply: AgentReply;
  readonly atUs: number;
  /** Whether it gives the key a hostname that no earlier answer gave it. */
  readonly isNewName: boolean;
}

/** The time from the first to the last check-in that one server served under one placement, with one disk. */
export interface Session {
  readonly server: SimProcess;
  readonly placement: Placement;
  readonly hostname: string;
  readonly restores: number;
  readonly fromUs: number;
  toUs: number;
  /** The life of the server's process, and the interval that it set, at the last check-in. */
  epoch: number;
  intervalUs: number;
  /** The longest gap between check-ins that was no silence. */
  longestUs: number;
  /** The gaps between check-ins that were longer than two intervals, or in which the server restarted. */
  readonly silences: Span[];
  /** When each run began that this server had, at the first check-in, in its copy of the machine's former bolt. */
  readonly copiedMs: readonly number[];
}

/** A run that a bolt has acknowledged. */
export interface Acknowledged {
  readonly run: Run;
  readonly server: SimProcess;
  readonly placement: Placement;
  readonly atUs: number;
  /** Whether the server acknowledges only what its standby has. */
  readonly isSynced: boolean;
}

/** The check-ins that one process of a bolt has served in one session while the facts of the machine were the same. */
export interface FactsPeriod {
  readonly facts: Facts;
  readonly session: Session;
  readonly epoch: number;
  readonly fromUs: number;
  /** When the bolt has to have the facts; Infinity until then. */
  settledUs: number;
  /** The check-ins that count toward that. */
  checkIns: number;
}

export class KeyHistory {
  /** The first machine with this key, and when that started. */
  readonly original: SimEnvoy;
  readonly bornUs: number;
  /** Whether a second machine has had the key. */
  hasClone = false;
  /** The machine that a bolt first answered under this key, which may be a clone, and when that was. */
  agent: SimEnvoy;
  knownUs = Infinity;
  /** Whether another machine than that has since been answered, or has made a run. */
  isShared = false;
  /** The spans within which the process of its agent ended or began. */
  readonly restarts: Span[] = [];
  /** The life of that process when the machine last showed itself, and that moment. */
  life = -1;
  seenUs = 0;

  /** The hostnames that it has asked for, and those that a bolt has given it. */
  readonly asked: Set<string>;
  readonly given = new Set<string>();
  lastAnswer: EnrollmentAnswer | null = null;
  /** When a bolt last enrolled it. */
  enrolledUs = 0;

  readonly sessions: Session[] = [];
  /** Those that it has asked for, or was served under. */
  readonly hostnames: Set<string>;
  /** The bolts that were asked to take it over, each with the last time. */
  readonly offeredTo = new Map<BoltId, number>();
  /** The software in its check-ins, each time that it changed. */
  readonly reported: { readonly software: Software | undefined; readonly atUs: number }[] = [];
  readonly periods: FactsPeriod[] = [];

  readonly made: AppliedRun[] = [];
  /** Each run once for each placement under which its report has reached a bolt, unless the bolt had asked for a repeat. */
  readonly delivered = new Map<string, Run>();
  readonly acknowledged: Acknowledged[] = [];
  /** The run that a bolt has asked it to repeat. */
  #wanted: { readonly server: SimProcess; readonly epoch: number; readonly number: number } | null = null;

  constructor(agent: SimEnvoy, bornUs: number) {
    this.original = this.agent = agent;
    this.bornUs = bornUs;
    this.asked = new Set([agent.enrollment.hostname.toLowerCase()]);
    this.hostnames = new Set(this.asked);
  }

  /** `sender` is the original, or one of its clones. */
  onExchange(sender: SimEnvoy, { by: server, request, reply, atUs }: Exchange): void {
    if (this.knownUs === Infinity) this.agent = sender;
    this.noteLife(sender, atUs);
    this.knownUs = Math.min(this.knownUs, atUs);
    if (request.type === "check-in" && isServed(reply)) {
      this.#noteFacts(sender, this.#noteSession(server, request, 1_000 * reply.nextMs, atUs), atUs);
      if (reply.wantsRun) this.#wanted = { server, epoch: server.epoch(), number: request.reported };
      const { software } = request;
      if (!isSameSoftware(this.reported.at(-1)?.software, software)) this.reported.push({ software, atUs });
    } else if (request.type === "report" && reply.type === "noted" && reply.last === request.run.number) {
      const isSynced = server.config.peers?.sync === "one";
      this.acknowledged.push({ run: request.run, server, placement: request.held, atUs, isSynced });
    } else if (request.type === "enroll") this.#noteEnrollment(request, reply, atUs);
  }

  /** A report has reached a server, which may never answer it. */
  onReport(server: SimProcess, { run, held }: { run: Run; held: Placement }): void {
    const wanted = this.#wanted;
    this.#wanted = null;
    if (wanted?.server === server && wanted.epoch === server.epoch() && wanted.number === run.number) return;
    // A bolt that has forgotten the machine cannot tell that a run is reported again.
    const forgottenUs = this.agent.departures.forgottenUs(server.id);
    const place = `${server.name} ${server.genesis()} ${forgottenUs} ${held.fence} ${held.generation}`;
    this.delivered.set(`${place} ${run.number} ${run.startedMs}`, run);
  }

  /** The machine has shown itself, by a request or a run. */
  noteLife(shown: SimEnvoy, nowUs: number): void {
    if (shown !== this.agent) this.isShared = true;
    const life = this.agent.life();
    if (life !== this.life && this.knownUs < Infinity) this.restarts.push({ fromUs: this.seenUs, toUs: nowUs });
    this.life = life;
    this.seenUs = nowUs;
  }

  #noteEnrollment(request: Enroll, reply: AgentReply, atUs: number): void {
    const hostname = reply.type === "enrolled" ? reply.assignment.message.hostname : null;
    for (const names of [this.asked, this.hostnames]) names.add(request.hostname.toLowerCase());
    this.lastAnswer = { request, reply, atUs, isNewName: hostname !== null && !this.given.has(hostname) };
    if (hostname === null) return;
    this.given.add(hostname);
    this.enrolledUs = atUs;
  }

  /** Returns the session to which the check-in belongs. */
  #noteSession(server: SimProcess, { held: placement, hostname }: CheckIn, intervalUs: number, nowUs: number): Session {
    const last = this.sessions.at(-1);
    const epoch = server.epoch();
    const { restores } = server.disk;
    if (
      last?.server !== server ||
      last.restores !== restores ||
      this.agent.departures.hasAnySince(last.toUs, server.id) ||
      !isSamePlacement(last.placement, placement)
    ) {
      const copiedMs = last === undefined ? [] : runsInCopy(server, last.server, this.agent.id);
      const times = { fromUs: nowUs, toUs: nowUs, intervalUs, longestUs: intervalUs };
      const session = { server, placement, hostname, restores, epoch, ...times, silences: [], copiedMs };
      this.sessions.push(session);
      this.hostnames.add(session.hostname);
      return session;
    }
    if (last.epoch !== epoch || nowUs - last.toUs > 2 * last.intervalUs)
      last.silences.push({ fromUs: last.toUs, toUs: nowUs });
    else last.longestUs = Math.max(last.longestUs, intervalUs, nowUs - last.toUs);
    last.toUs = nowUs;
    last.epoch = epoch;
    last.intervalUs = intervalUs;
    return last;
  }

  /**
   * The first check-in of a period may have left before the change, or be the one in which the bolt asks; the second
   * has the facts. After four changes a bolt takes one in three intervals.
   */
  #noteFacts(sender: SimEnvoy, session: Session, nowUs: number): void {
    const { epoch } = session;
    const facts = sender.facts();
    let period = this.periods.at(-1);
    if (period?.facts !== facts || period.session !== session || period.epoch !== epoch)
      this.periods.push((period = { facts, session, epoch, fromUs: nowUs, settledUs: Infinity, checkIns: 0 }));
    const mayWait = this.periods.length > 4 && nowUs <= period.fromUs + 3 * session.longestUs;
    if (!mayWait && ++period.checkIns === 2) period.settledUs = nowUs;
  }
}

function runsInCopy(standby: SimProcess, primary: SimProcess, envoy: EnvoyId): number[] {
  const any = { number: null, status: null, sinceMs: null, beforeMs: null, after: null };
  const copy = standby.copies.stored.whole.get(primary.id);
  const page = copy?.load({ type: "runs", ...any, envoy, outcomes: false, limit: runPageMax });
  return page?.type === "runs" ? page.runs.map(({ run }) => run.startedMs) : [];
}

/** Whether the agent's process may have ended within the span. */
export function mayHaveStopped({ agent, restarts, life, seenUs }: KeyHistory, span: Span): boolean {
  return restarts.some((one) => overlaps(one, span)) || (agent.life() !== life && seenUs <= span.toUs);
}

/** The bolts that have served the machine, or were asked to. */
export function boltsOf({ agent, sessions, offeredTo }: KeyHistory): { readonly id: BoltId }[] {
  const ids = [...sessions.map(({ server }) => server.id), ...offeredTo.keys(), agent.placement()?.owner];
  return ids.flatMap((id) => (id === undefined ? [] : { id }));
}
