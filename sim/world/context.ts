/** The interfaces through which simulated processes and agents use the world around them. */
import type { AgentOutcome } from "../../src/core/agent/machine.ts";
import type { Bolt } from "../../src/core/bolt/bolt.ts";
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { Observer } from "../../src/core/driver/driver.ts";
import type { DatagramMessage, Packet } from "../../src/core/driver/codec.ts";
import type { Frame } from "../../src/core/wire/frame.ts";
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import type { SignatureScheme } from "../../src/core/driver/keys.ts";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../src/core/fleet-model/run.ts";
import type { Bug } from "../../src/core/kernel/assert.ts";
import type { BoltId, EnvoyId } from "../../src/core/kernel/id.ts";
import type { Micros } from "../../src/core/kernel/time.ts";
import type { Note } from "../../src/core/rooms/context.ts";
import { breaksTls } from "./flipped-bits.ts";
import type { Loop } from "../loop/loop.ts";
import { randomStreams, type SimRandom } from "./sim-random.ts";
import { retransmitsMax, retransmitUs } from "./connection.ts";
import type { Harms } from "./harms.ts";
import type { Lines } from "./lines.ts";
import type { Catalogs } from "./machine.ts";
import type { Streams } from "./streams.ts";
import { boltsMax, type LinkConditions } from "./link-conditions.ts";
import type { Write } from "../../src/core/protocol/durable.ts";

/** A call to a join port. */
export interface JoinCall {
  readonly url: string;
  readonly pin: string | null;
  readonly frame: Packet<Frame>;
  readonly timeout: Micros;
  readonly done: (outcome: CarrierOutcome) => void;
}

/** Called with every input of every bolt and its effects. */
export type Watch<Process> = (process: Process, input: Input, now: Micros, effects: readonly Effect[]) => void;

/** The services of the world for a process. `Process` stands for `SimProcess`, which imports this file. */
export interface ProcessContext<Process> {
  readonly loop: Loop;
  readonly random: SimRandom;
  readonly signatures: SignatureScheme;
  readonly streams: Streams;
  readonly watch: Watch<Process> | null;
  /** Makes the recorder of a starting process; null without recording. */
  recorderOf(process: Process): Observer | null;
  multicast(from: Process, datagram: Packet<DatagramMessage>): void;
  join(from: Process, call: JoinCall): void;
  /** Pushes to an agent on its open stream; with `job`, for a dry run or an upgrade. */
  push(from: Process, to: EnvoyId, timeout: Micros, done: (isDelivered: boolean) => void, job?: number): void;
  /** The bolt's number in the trace; `nobody` for an unknown key. */
  indexOf(bolt: BoltId): number;
  onNote(process: Process, note: Note): void;
  /** Called when its disk has lost all that was stored since `toUs`. */
  onRewind(process: Process, toUs: number): void;
  /** Lets all disks share equal settings in memory. */
  share(write: Write): Write;
  onBug(process: Process, bug: Bug): void;
  /** Called when the process has started or ended. */
  onLife(process: Process): void;
  onExit(process: Process, bolt: Bolt, withPower: boolean): void;
  /** Called when the state of the process may have changed. */
  touched(process: Process): void;
}

/** What can be seen of an agent on its machine. It `is answered` when it is served or refused, and not told to wait. */
export type AgentAct =
  | "is restored"
  | "starts"
  | "starts to enroll"
  | "asks"
  | "disconnects"
  | "is answered"
  | "applies"
  | "has applied"
  | "is pushed"
  | "cuts its run short"
  | "gives way";

/** What a scenario may take from its agents, to show what it is for. */
export interface AgentHabits {
  readonly backoff?: boolean | undefined;
  readonly spread?: boolean | undefined;
}

/** Follows whether machines are served. */
export interface ServiceWatch<Envoy> {
  /** Called when the request that the agent has sent at `askedUs` ends. */
  onOutcome(envoy: Envoy, askedUs: number, outcome: AgentOutcome): void;
  /** It has saved a placement at another bolt. */
  onMoved(envoy: Envoy): void;
  /** Called when the process that serves the agent has ended, which the agent may not know yet. */
  onBoltLost(envoy: Envoy): void;
  /** Called when the agent itself ends. */
  onEnd(envoy: Envoy): void;
}

/** The services of the simulated world for an agent. */
export interface EnvoyContext<Envoy, Process> {
  readonly loop: Loop;
  readonly random: SimRandom;
  readonly conditions: LinkConditions;
  readonly lines: Lines;
  readonly signatures: SignatureScheme;
  readonly inBytes: boolean;
  readonly catalogs: Catalogs;
  readonly habits: AgentHabits;
  readonly harms: Harms;
  byAddress(address: string): Process | undefined;
  /** Called when a bolt has served the agent by the placement it presented. */
  onServed(envoy: Envoy, by: Process): void;
  /** Called when a bolt answers a request of the agent, in time or not. */
  onBoltReply(envoy: Envoy, by: Process, request: AgentRequest, reply: AgentReply): void;
  serviceWatch(): ServiceWatch<Envoy> | null;
  onRun(envoy: Envoy, run: AppliedRun): void;
  /** `message` is the request that it asks, or the reply that it is answered. */
  onAgent(envoy: Envoy, act: AgentAct, message?: AgentRequest | AgentReply): void;
  /** Called when the agent has saved a placement. */
  onPlaceSaved(envoy: Envoy, hasMoved: boolean): void;
}

/** The delay of a message between an agent's site and a bolt, µs; null when it is lost. */
export function agentDelayUs(context: EnvoyContext<never, unknown>, from: number, to: number): number | null {
  if (breaksTls(context, from, to)) return null;
  const { random, conditions } = context;
  const link = conditions.link(from, to);
  const isCut = link.cutsStreams && from !== to;
  conditions.strike(from, to, isCut ? "cut" : "delay");
  if (isCut) return null;
  const pair = from * boltsMax + to;
  const delayUs = link.minUs + random.below(randomStreams.delay, pair, link.spanUs + 1);
  if (link.streamLossPerMillion === 0 || !(conditions.sites.has(from) || conditions.sites.has(to))) return delayUs;
  // On the links of a site a lost segment is sent again after a pause that doubles, until the agent has given up.
  for (let again = 0; again < retransmitsMax; again++) {
    if (!random.chance(randomStreams.loss, pair, link.streamLossPerMillion))
      return delayUs + retransmitUs * (2 ** again - 1);
    conditions.strike(from, to, "loss");
  }
  return null;
}
