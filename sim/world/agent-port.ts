/**
 * The port at which agents reach a simulated bolt that has a processor, for one life of its process. Connections and
 * requests wait in the queues of vigosrv, and are refused as there. Work for a caller that has given up is paid too:
 * a request on a stream in full, a handshake in part, and a cancelled call like a refusal.
 *
 *   connect --room in the backlog, or again after 1 s and 3 s--> handshake --in time--> open
 *   request --room in its queue, or BUSY--> paid --> the bolt
 */
import { connectMs } from "../../src/core/agent/delays.ts";
import { packet, type Packet, type Received } from "../../src/core/driver/codec.ts";
import type { Driver } from "../../src/core/driver/driver.ts";
import {
  admitsPart,
  backlogLimits,
  busyReply,
  busyWaitMs,
  fileQueueLimits,
  partLimits,
  WorkQueue,
  workQueueLimits,
} from "../../src/core/driver/work-queue.ts";
import { travelsOnStream, type AgentReply, type AgentRequest } from "../../src/core/fleet-model/agent.ts";
import type { EnvoyId } from "../../src/core/kernel/id.ts";
import { encodeAgentReply } from "../../src/core/wire/agent-frames.ts";
import type { Loop } from "../loop/loop.ts";
import { abandonedShare, refusalShare, type Costs } from "./costs.ts";
import { events, nobody } from "./kinds.ts";
import type { Processor } from "./processor.ts";
import { randomStreams, type SimRandom } from "./sim-random.ts";

/** A request of an agent, with the moment at which the agent gives up, µs. */
export interface AgentCall {
  readonly request: AgentRequest;
  readonly lateUs: number;
}

export type AgentAnswer = (reply: Packet<AgentReply>) => void;

/** The agents that a bolt has failed for lack of time, over all lives of its process. */
export interface Overload {
  /** Requests that were told BUSY. */
  refusals: number;
  /** Connections and requests whose agent gave up before their turn. */
  timeouts: number;
}

export interface PortHost {
  readonly loop: Loop;
  readonly random: SimRandom;
  readonly bolt: number;
  readonly processor: Processor;
  readonly overload: Overload;
  /** Runs an action on the process, at no further cost. */
  readonly act: (action: (driver: Driver) => void) => void;
}

/** The first wait of a kernel whose connection was ignored; it doubles each time. */
const knockAgainUs = 1_000_000;

export class AgentPort {
  readonly #host: PortHost;
  readonly #backlog: WorkQueue;
  readonly #requests: WorkQueue;
  readonly #fileParts: WorkQueue;
  /** How many of those each agent has asked for. */
  readonly #partsOf = new Map<EnvoyId, number>();
  /** The clock of the slices: the time that all work handed to the processor so far takes. */
  #workedMs = 0;
  #isClosed = false;

  constructor(host: PortHost) {
    const thread = { nowMs: () => this.#workedMs, soon: (slice: () => void) => host.processor.doForAgent(0, slice) };
    this.#host = host;
    this.#backlog = new WorkQueue(thread, backlogLimits);
    this.#requests = new WorkQueue(thread, workQueueLimits);
    this.#fileParts = new WorkQueue(thread, fileQueueLimits);
  }

  close(): void {
    this.#isClosed = true;
  }

  /** Opens a connection. `done` is called once: when it is open, or when the agent gives up. */
  connect(handshakeMs: number, done: (isOpen: boolean) => void): void {
    const { loop, bolt, processor, overload } = this.#host;
    let isOver = false;
    let isAccepted = false;
    const end = (isOpen: boolean): void => {
      if (isOver) return;
      isOver = true;
      if (!isOpen && !this.#isClosed) overload.timeouts++;
      done(isOpen);
    };
    const after = (delayUs: number, action: () => void): void =>
      loop.schedule(loop.nowUs + delayUs, events.envoy, bolt, nobody, action);
    const handshake = (): void =>
      this.#pay((isOver ? abandonedShare : 1) * processor.costs.connection, () => end(true));
    const knock = (waitUs: number): void => {
      if (isOver || this.#isClosed) return;
      isAccepted = this.#backlog.take(handshake);
      if (!isAccepted) after(waitUs, () => knock(2 * waitUs));
    };
    const wait = (leftMs: number): void =>
      after(Math.min(leftMs, connectMs) * 1_000, () => {
        if (leftMs > connectMs && isAccepted && !isOver && !this.#isClosed) wait(leftMs - connectMs);
        else end(false);
      });
    wait(handshakeMs);
    knock(knockAgainUs);
  }

  /** Queues a request. `answer` gets the bolt's reply in its turn, or BUSY at once. */
  take(envoy: EnvoyId, arrival: Received<AgentRequest>, { request, lateUs }: AgentCall, answer: AgentAnswer): void {
    const { loop, random, bolt, processor, overload, act } = this.#host;
    const { costs } = processor;
    const onReply: AgentAnswer = (reply) => {
      this.#chargeFor(request, reply.message);
      answer(reply);
    };
    const work = (): void => {
      const isCancelled = loop.nowUs > lateUs && !travelsOnStream(request);
      this.#pay(isCancelled ? refusalShare * costs.checkin : costOf(request, costs), () => {
        if (loop.nowUs > lateUs) overload.timeouts++;
        if (!isCancelled) act((driver) => driver.onAgent(envoy, arrival, onReply));
      });
    };
    const isPart = request.type === "file-part";
    const isExtra = isPart && this.#partsOf.has(envoy);
    if (isPart ? this.#takePart(envoy, work) : this.#requests.take(work)) return;
    if (!isExtra) overload.refusals++;
    processor.charge(refusalShare * costs.checkin);
    const waitMs = isExtra
      ? partLimits.extra.retryMs
      : busyWaitMs((bound) => random.below(randomStreams.busy, bolt, bound));
    act(() => answer(packet(busyReply(waitMs), encodeAgentReply)));
  }

  #takePart(envoy: EnvoyId, work: () => void): boolean {
    const own = this.#partsOf.get(envoy) ?? 0;
    const { waiting } = this.#fileParts;
    const begin = (): void => {
      const left = (this.#partsOf.get(envoy) ?? 0) - 1;
      if (left > 0) this.#partsOf.set(envoy, left);
      else this.#partsOf.delete(envoy);
      work();
    };
    if (!admitsPart(own, waiting, waiting) || !this.#fileParts.take(begin)) return false;
    this.#partsOf.set(envoy, own + 1);
    return true;
  }

  #pay(costUs: number, done: () => void): void {
    const { processor } = this.#host;
    this.#workedMs += costUs / processor.speed / 1_000;
    processor.doForAgent(costUs, done);
  }

  /** Only the answer shows whether a check-in has brought a catalog or an adoption. */
  #chargeFor(request: AgentRequest, reply: AgentReply): void {
    const { processor } = this.#host;
    if (reply.type === "policy") processor.charge(processor.costs.catalog);
    else if (reply.type === "placed" && !travelsOnStream(request)) processor.charge(processor.costs.adoption);
  }
}

/** Dry runs and upgrades open a connection for each request. */
function costOf({ type }: AgentRequest, costs: Costs): number {
  if (type === "enroll") return costs.enrollment;
  if (type === "report") return costs.report;
  return type === "dry-run" || type === "upgrade" ? costs.connection + costs.checkin : costs.checkin;
}
