/**
 * The record of what really happened to each machine of a run. It takes each event before any judge does, and judges
 * nothing itself. A machine has a history of its own, and shares that of its key with its clones, because bolts know a
 * machine by nothing but its key:
 *
 * - `MachineHistory`: its life, who served it, its visits, what it was given, and its runs of each catalog;
 * - `KeyHistory`: enrollments, sessions with bolts, and the runs that were made, reported and acknowledged.
 */
import type { Input } from "../../../src/core/bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import type { AppliedRun } from "../../../src/core/fleet-model/run.ts";
import type { EnvoyId } from "../../../src/core/kernel/id.ts";
import type { PeerRequest } from "../../../src/core/protocol/peer.ts";
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import type { AgentAct } from "../../world/context.ts";
import type { SimEnvoy } from "../../world/envoy.ts";
import type { SimProcess } from "../../world/process.ts";
import type { SimWorld } from "../../world/world.ts";
import type { Oracle, SentRequest, Stage } from "../../invariants/oracle.ts";
import { isDryRun } from "../history.ts";
import { isMatch } from "../policy/catalog-twin.ts";
import { KeyHistory } from "./key-history.ts";
import { MachineHistory, type Visit } from "./machine-history.ts";

/**
 * A larger fleet is judged by its first machines, and its verdict says so. Ephemeral machines are followed beyond
 * that, because which of them a bolt may forget depends on all the others.
 */
export const followedMax = 2_000;
/** The runs that are kept one by one, of all machines together. */
const keptRunsMax = 200 * followedMax;
/** After these faults, bolts know a machine as another than it is. */
const confusing: ReadonlySet<string> = new Set(["agent-clone", "agent-rename", "agent-old-image"]);

export class MachineRecord implements Oracle {
  /** The keys of all followed machines. */
  readonly keys = new Map<EnvoyId, KeyHistory>();
  /** Those of them that a bolt has answered. */
  readonly known = new Map<EnvoyId, KeyHistory>();
  /** The keys under which a failed run was reported, followed or not. */
  readonly failed = new Set<EnvoyId>();
  readonly ephemeral: MachineHistory[] = [];
  readonly #world: SimWorld;
  readonly #judges: Stage["judges"];
  readonly #checkinUs: number;
  readonly #machines = new Map<SimEnvoy, MachineHistory>();
  /** By the hostname with which they began. */
  readonly #namesakes = new Map<string, MachineHistory[]>();
  readonly #unfollowed = new Set<SimEnvoy>();
  #runs = 0;

  constructor({ world, scenario, judges }: Stage) {
    this.#judges = judges;
    this.#world = world;
    this.#checkinUs = scenario.bolts.checkin;
  }

  all(): MachineHistory[] {
    return [...this.#machines.values()];
  }

  /** Undefined for a machine that is not followed. */
  of(envoy: SimEnvoy): MachineHistory | undefined {
    return this.#machines.get(envoy);
  }

  /** The machine of this name, unless there is any doubt which one bolts mean by it. */
  named(hostname: string): MachineHistory | undefined {
    const machine = this.#namesakes.get(hostname)?.[0];
    return machine?.isConfused === false ? machine : undefined;
  }

  /** The last visit of an ephemeral machine to this server. */
  visitOf(envoy: SimEnvoy, server: SimProcess): Visit | undefined {
    return this.#machines.get(envoy)?.visits.get(server);
  }

  /** The last visit of each ephemeral machine to this server. */
  visitsTo(server: SimProcess): Visit[] {
    return this.ephemeral.flatMap(({ visits }) => visits.get(server) ?? []);
  }

  /** A judge's own state for a machine, which is made at first use. Undefined for a machine that is not followed. */
  stateIn<State>(states: Map<SimEnvoy, State>, envoy: SimEnvoy, make: () => State): State | undefined {
    if (!states.has(envoy) && this.#machines.has(envoy)) states.set(envoy, make());
    return states.get(envoy);
  }

  /** How many machines came after the limit was reached. */
  unfollowed(): number {
    return this.#unfollowed.size;
  }

  hasAllMachines(): boolean {
    return this.#judges("any: all machines are followed", this.#unfollowed.size === 0);
  }

  /** Whether `made` has every run of the known keys. */
  hasAllRuns(): boolean {
    return this.#judges("P4 all runs are on record", this.#runs < keptRunsMax);
  }

  /** Whether every machine is followed, and bolts know each as what it is. */
  areAllPlain(): boolean {
    return this.hasAllMachines() && !this.all().some(({ isConfused }) => isConfused);
  }

  onEvent(event: ScenarioEvent): void {
    if (!("fault" in event && "envoys" in event && confusing.has(event.fault))) return;
    for (const machine of this.#machines.values())
      machine.isMistakable ||= isMatch(event.envoys, machine.envoy.hostname);
  }

  onRequest({ request }: SentRequest): void {
    if ((request.type !== "envoy-ban" && request.type !== "take-out") || isDryRun(request)) return;
    for (const machine of this.#machines.values()) {
      const { envoy, hostname } = machine;
      machine.mayBeRemoved ||=
        request.type === "envoy-ban"
          ? [hostname, envoy.enrollment.token.message.pattern].includes(request.name)
          : hostname.startsWith(request.envoy) || envoy.id.startsWith(request.envoy);
    }
  }

  onAgent(envoy: SimEnvoy, act: AgentAct, message?: AgentRequest | AgentReply): void {
    if (message?.type === "report" && (message.run.error !== null || message.run.counts.failed > 0))
      this.failed.add(envoy.id);
    const machine = this.#machines.get(envoy);
    if (machine === undefined) return this.#follow(envoy);
    if (act === "asks") machine.askedUs = this.#world.loop.nowUs;
    if (act === "starts to enroll" && envoy.saved !== null) {
      machine.isMistakable = true;
      this.#confuse(envoy.hostname);
    }
  }

  onInput(server: SimProcess, input: Input): void {
    if (input.type !== "request") return;
    const { request, from } = input;
    if ("agent" in request && request.agent.type === "report" && from.type === "envoy")
      this.known.get(from.envoy)?.onReport(server, request.agent);
    const offered = "peer" in request ? keyOfferedIn(request.peer) : null;
    if (offered !== null) this.known.get(offered)?.offeredTo.set(server.id, this.#world.loop.nowUs);
  }

  onBoltReply(envoy: SimEnvoy, by: SimProcess, request: AgentRequest, reply: AgentReply): void {
    const key = this.keys.get(envoy.id);
    if (key === undefined) return;
    if (key.knownUs === Infinity) this.known.set(envoy.id, key);
    const exchange = { by, request, reply, atUs: this.#world.loop.nowUs };
    key.onExchange(envoy, exchange);
    const machine = this.#machines.get(envoy);
    machine?.onExchange(exchange);
    // A rename may take the hostname that another machine asks for.
    if (request.type === "enroll" && reply.type === "enrolled" && request.hostname !== machine?.hostname)
      this.#confuse(request.hostname);
  }

  onRun(envoy: SimEnvoy, run: AppliedRun): void {
    this.#machines.get(envoy)?.onRun(run);
    const key = this.known.get(envoy.id);
    key?.noteLife(envoy, this.#world.loop.nowUs);
    if (key !== undefined && this.#runs++ < keptRunsMax) key.made.push(run);
  }

  /** No event tells that an agent has died, so that is sampled. */
  check(): void {
    if (this.ephemeral.length > 0) for (const envoy of this.#world.envoys) this.#machines.get(envoy)?.sampleLife();
  }

  #follow(envoy: SimEnvoy): void {
    const original = this.keys.get(envoy.id);
    if (original !== undefined) original.hasClone = true;
    if (this.#machines.size >= followedMax && !envoy.isEphemeral) return void this.#unfollowed.add(envoy);
    if (original === undefined) this.keys.set(envoy.id, new KeyHistory(envoy, this.#world.loop.nowUs));
    const machine = new MachineHistory(envoy, this.#world.loop, this.#checkinUs);
    const namesakes = this.#namesakes.get(machine.hostname) ?? [];
    this.#machines.set(envoy, machine);
    this.#namesakes.set(machine.hostname, [...namesakes, machine]);
    if (envoy.isEphemeral) this.ephemeral.push(machine);
    if (namesakes.length > 0 || original !== undefined) this.#confuse(machine.hostname);
  }

  #confuse(hostname: string): void {
    for (const machine of this.#namesakes.get(hostname) ?? []) machine.isMistakable = true;
  }
}

/** The key of the machine that one bolt asks another to take over, if it does. */
function keyOfferedIn(request: PeerRequest): EnvoyId | null {
  if (request.type === "offer-envoy") return request.receipt.message.envoy;
  if (request.type === "offer-expected") return request.expected.envoy;
  return request.type === "enroll" && request.isRename ? request.envoy : null;
}
