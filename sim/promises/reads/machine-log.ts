/** What really happened to each machine: the runs that it made, which bolt served it when, and which runs they took. */
import type { Input } from "../../../src/core/bolt/machine.ts";
import {
  isSameSoftware,
  type AgentReply,
  type AgentRequest,
  type Software,
} from "../../../src/core/fleet-model/agent.ts";
import { isSamePlacement, type Placement } from "../../../src/core/fleet-model/placement.ts";
import type { AppliedRun, Run } from "../../../src/core/fleet-model/run.ts";
import type { BoltId, EnvoyId } from "../../../src/core/kernel/id.ts";
import type { Facts } from "../../../src/core/policy/facts.ts";
import { runPageMax } from "../../../src/core/protocol/durable.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import { overlaps, type Span } from "../../world/calm.ts";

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
  /** Agent or bolt is of a release without facts. */
  readonly isEarlier: boolean;
  /** When the bolt has to have the facts; Infinity until then. */
  settledUs: number;
  /** The check-ins that count toward that. */
  checkIns: number;
}

/** All machines with one key: more than one only after cloning. */
export interface LoggedMachine {
  readonly agent: SimEnvoy;
  /** When a bolt first answered it. */
  readonly knownUs: number;
  readonly hostnames: Set<string>;
  readonly sessions: Session[];
  /** The bolts that were asked to take it over, each with the last time. */
  readonly offeredTo: Map<BoltId, number>;
  readonly made: AppliedRun[];
  /** Each run once for each placement under which its report has reached a bolt, unless the bolt had asked for a repeat. */
  readonly delivered: Map<string, Run>;
  /** The run that a bolt has asked it to repeat. */
  wanted: { readonly server: SimProcess; readonly epoch: number; readonly number: number } | null;
  readonly acknowledged: Acknowledged[];
  /** The software in its check-ins, each time that it changed. */
  readonly reported: { readonly software: Software | undefined; readonly atUs: number }[];
  readonly periods: FactsPeriod[];
  /** When a bolt last enrolled it. */
  enrolledUs: number;
  isCloned: boolean;
  /** The spans within which the process of its agent ended or began. */
  readonly restarts: Span[];
  /** The life of that process when the machine last showed itself, and that moment. */
  life: number;
  seenUs: number;
}

/** Larger worlds and longer runs are judged by a part. */
const machinesMax = 1_000;
const runsMax = 200_000;

export class MachineLog {
  readonly machines = new Map<EnvoyId, LoggedMachine>();
  #runs = 0;

  /** Whether every machine is followed. */
  hasAllMachines(): boolean {
    return this.machines.size < machinesMax;
  }

  /** Whether `made` has every run of the machines that are followed. */
  hasAllRuns(): boolean {
    return this.#runs < runsMax;
  }

  onRun(agent: SimEnvoy, run: AppliedRun, nowUs: number): void {
    const machine = this.machines.get(agent.id);
    if (machine === undefined) return;
    noteLife(machine, agent, nowUs);
    if (this.#runs++ < runsMax) machine.made.push(run);
  }

  onInput(server: SimProcess, input: Input, nowUs: number): void {
    const { id } = server;
    if (input.type === "request" && input.from.type === "envoy" && "agent" in input.request) {
      const machine = this.machines.get(input.from.envoy);
      if (machine !== undefined && input.request.agent.type === "report")
        noteReport(machine, server, input.request.agent);
    }
    if (input.type !== "request" || !("peer" in input.request)) return;
    const request = input.request.peer;
    if (request.type === "offer-envoy") this.machines.get(request.receipt.message.envoy)?.offeredTo.set(id, nowUs);
    else if (request.type === "offer-expected") this.machines.get(request.expected.envoy)?.offeredTo.set(id, nowUs);
    else if (request.type === "enroll" && request.isRename) this.machines.get(request.envoy)?.offeredTo.set(id, nowUs);
  }

  onBoltReply(agent: SimEnvoy, server: SimProcess, request: AgentRequest, reply: AgentReply, nowUs: number): void {
    const machine = this.machines.get(agent.id) ?? this.#follow(agent, nowUs);
    if (machine === undefined) return;
    noteLife(machine, agent, nowUs);
    if (request.type === "check-in" && (reply.type === "same" || reply.type === "policy")) {
      noteServed(machine, server, request, 1_000 * reply.nextMs, nowUs);
      noteFacts(machine, agent, server, nowUs);
      if (reply.wantsRun) machine.wanted = { server, epoch: server.epoch(), number: request.reported };
      const { software } = request;
      if (!isSameSoftware(machine.reported.at(-1)?.software, software))
        machine.reported.push({ software, atUs: nowUs });
    } else if (request.type === "report" && reply.type === "noted" && reply.last === request.run.number) {
      const isSynced = server.config.peers?.sync === "one";
      machine.acknowledged.push({ run: request.run, server, placement: request.held, atUs: nowUs, isSynced });
    } else if (request.type === "enroll") {
      machine.hostnames.add(request.hostname.toLowerCase());
      if (reply.type === "enrolled") machine.enrolledUs = nowUs;
    }
  }

  #follow(agent: SimEnvoy, knownUs: number): LoggedMachine | undefined {
    if (!this.hasAllMachines()) return undefined;
    const hostnames = new Set([agent.enrollment.hostname.toLowerCase()]);
    const machine = {
      agent,
      knownUs,
      hostnames,
      sessions: [],
      offeredTo: new Map<BoltId, number>(),
      made: [],
      delivered: new Map<string, Run>(),
      wanted: null,
      acknowledged: [],
      reported: [],
      periods: [],
      enrolledUs: 0,
      isCloned: false,
      restarts: [],
      life: agent.life(),
      seenUs: knownUs,
    };
    this.machines.set(agent.id, machine);
    return machine;
  }
}

function noteReport(machine: LoggedMachine, server: SimProcess, { run, held }: { run: Run; held: Placement }): void {
  const { wanted, delivered } = machine;
  // A bolt that has forgotten the machine cannot tell that a run is reported again.
  const forgottenUs = machine.agent.departures.forgottenUs(server.id);
  machine.wanted = null;
  if (wanted?.server !== server || wanted.epoch !== server.epoch() || wanted.number !== run.number)
    delivered.set(
      `${server.name} ${server.genesis()} ${forgottenUs} ${held.fence} ${held.generation} ${run.number} ${run.startedMs}`,
      run,
    );
}

function noteLife(machine: LoggedMachine, agent: SimEnvoy, nowUs: number): void {
  if (machine.agent !== agent) machine.isCloned = true;
  const life = machine.agent.life();
  if (life !== machine.life) machine.restarts.push({ fromUs: machine.seenUs, toUs: nowUs });
  machine.life = life;
  machine.seenUs = nowUs;
}

/** Whether the agent's process may have ended within the span. */
export function mayHaveStopped({ agent, restarts, life, seenUs }: LoggedMachine, span: Span): boolean {
  return restarts.some((one) => overlaps(one, span)) || (agent.life() !== life && seenUs <= span.toUs);
}

/**
 * The first check-in of a period may have left before the change, or be the one in which the bolt asks; the second has
 * the facts. After four changes a bolt takes one in three intervals.
 */
function noteFacts({ periods, sessions }: LoggedMachine, agent: SimEnvoy, server: SimProcess, nowUs: number): void {
  const session = sessions.at(-1);
  if (session === undefined) return;
  const facts = agent.facts();
  const isEarlier = agent.build.isOldest || server.build.isOldest;
  let period = periods.at(-1);
  if (
    period?.facts !== facts ||
    period.session !== session ||
    period.epoch !== session.epoch ||
    period.isEarlier !== isEarlier
  )
    periods.push(
      (period = { facts, session, epoch: session.epoch, fromUs: nowUs, isEarlier, settledUs: Infinity, checkIns: 0 }),
    );
  const mayWait = periods.length > 4 && nowUs <= period.fromUs + 3 * session.longestUs;
  if (!mayWait && ++period.checkIns === 2) period.settledUs = nowUs;
}

function runsInCopy(standby: SimProcess, primary: SimProcess, envoy: EnvoyId): number[] {
  const any = { number: null, status: null, sinceMs: null, beforeMs: null, after: null };
  const copy = standby.copies.stored.whole.get(primary.id);
  const page = copy?.load({ type: "runs", ...any, envoy, outcomes: false, limit: runPageMax });
  return page?.type === "runs" ? page.runs.map(({ run }) => run.startedMs) : [];
}

function noteServed(
  { agent, sessions, hostnames }: LoggedMachine,
  server: SimProcess,
  { held: placement, hostname }: { readonly held: Placement; readonly hostname: string },
  intervalUs: number,
  nowUs: number,
): void {
  const session = sessions.at(-1);
  const epoch = server.epoch();
  const { restores } = server.disk;
  if (
    session?.server !== server ||
    session.restores !== restores ||
    agent.departures.hasAnySince(session.toUs, server.id) ||
    !isSamePlacement(session.placement, placement)
  ) {
    hostnames.add(hostname);
    sessions.push({
      server,
      placement,
      hostname,
      restores,
      fromUs: nowUs,
      toUs: nowUs,
      epoch,
      intervalUs,
      longestUs: intervalUs,
      silences: [],
      copiedMs: session === undefined ? [] : runsInCopy(server, session.server, agent.id),
    });
    return;
  }
  if (session.epoch !== epoch || nowUs - session.toUs > 2 * session.intervalUs)
    session.silences.push({ fromUs: session.toUs, toUs: nowUs });
  else session.longestUs = Math.max(session.longestUs, intervalUs, nowUs - session.toUs);
  session.toUs = nowUs;
  session.epoch = epoch;
  session.intervalUs = intervalUs;
}

/** The bolts that have served the machine, or were asked to. */
export function boltsOf({ agent, sessions, offeredTo }: LoggedMachine): { readonly id: BoltId }[] {
  const ids = [...sessions.map(({ server }) => server.id), ...offeredTo.keys(), agent.placement()?.owner];
  return ids.flatMap((id) => (id === undefined ? [] : { id }));
}
