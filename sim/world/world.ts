/**
 * A simulated spanner: machines with their processes, the network between them, and the event loop. A run follows from
 * the seed and the scheduled actions alone.
 */
import { required, type Bug } from "../../src/core/kernel/assert.ts";
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import type { BoltId, EnvoyId } from "../../src/core/kernel/id.ts";
import { mix32 } from "../../src/core/kernel/random.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import type { Observer } from "../../src/core/driver/driver.ts";
import { packet, type DatagramMessage, type Packet, type Received } from "../../src/core/driver/codec.ts";
import type { Frame } from "../../src/core/wire/frame.ts";
import { signerOf, type SignatureScheme } from "../../src/core/driver/keys.ts";
import type { Keyring } from "../../src/core/bolt/machine.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import type { BoltConfig, Note } from "../../src/core/rooms/context.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";
import { encodeFrame, isPresenting } from "../../src/core/wire/frames.ts";
import { departureOf } from "../../src/core/bolt/keyring.ts";
import { strangerRefusal } from "../../src/core/wire/stream-refusals.ts";
import { Loop } from "../loop/loop.ts";
import type { ReleaseName } from "./release-names.ts";
import { SimRandom, randomStreams } from "./sim-random.ts";
import type { Delivery, NetworkContext } from "./connection.ts";
import type { EnrollmentSettings } from "../../src/core/agent/machine.ts";
import { AgentTwins } from "./agent-twins.ts";
import { SimEnvoy } from "./envoy.ts";
import { Harms } from "./harms.ts";
import { Catalogs } from "./machine.ts";
import { answerJoin } from "./join-port.ts";
import { events, effectKinds, nobody } from "./kinds.ts";
import { Multicast } from "./multicast.ts";
import { simulatedOrder, wordOf } from "./order-words.ts";
import { SimProcess } from "./process.ts";
import { Recordings } from "./recordings.ts";
import { Streams, type Directory } from "./streams.ts";
import type { AgentHabits, EnvoyContext, JoinCall, ProcessContext, ServiceWatch, Watch } from "./context.ts";
import { Lines } from "./lines.ts";
import { LinkConditions } from "./link-conditions.ts";
import { settingSharer } from "./disk.ts";
import { Traffic, type Carried } from "./traffic.ts";
import { Calm, fullLine } from "./calm.ts";
import { nameToAsk } from "../../src/core/agent/contact.ts";

/** The options of a world. */
export interface WorldOptions {
  readonly seed: number;
  readonly signatures: SignatureScheme;
  /** Encode, verify and decode on every hop instead of passing messages by reference. */
  readonly inBytes: boolean;
  /** Trace records to keep; 0 keeps the fingerprint alone. */
  readonly keepRecords: number;
  readonly latencyUs: { readonly min: number; readonly max: number };
  readonly habits?: AgentHabits | undefined;
  readonly watch: Watch<SimProcess> | null;
  /** Makes the recorder of a process at each of its starts, as vigosrv --record does. */
  readonly recorderOf?: (bolt: string) => Observer;
}

/** A note of a bolt, with its time. */
export interface NoteEvent {
  readonly atUs: number;
  readonly process: SimProcess;
  readonly note: Note;
}

/** The configuration of a bolt in a scenario; the world adds addresses and certificates. */
export type SimConfig = Omit<BoltConfig, "addresses" | "tlsPin" | "caCertificate" | "softwareVersion">;

/** Says which release a server or agent runs from its next start on. Each method returns false if it has that already. */
export interface Installer {
  installServer(server: SimProcess, release: ReleaseName): boolean;
  installAgent(envoy: SimEnvoy, release: ReleaseName): boolean;
  /** Machines that come from now on begin with the current build. */
  upgradeNewcomers(): void;
  /** Whether a server or agent runs the earlier release, or would at its next start. */
  isMixed(): boolean;
}

export class SimWorld {
  readonly loop: Loop;
  readonly random: SimRandom;
  /** Chooses the questions of the audit and the exercise. It follows from the seed alone, so no event changes them. */
  readonly turn: number;
  readonly conditions: LinkConditions;
  readonly lines: Lines;
  readonly calm: Calm;
  readonly harms: Harms;
  readonly multicast: Multicast;
  readonly streams: Streams;
  readonly traffic: Traffic;
  readonly recordings = new Recordings();
  readonly processes: SimProcess[] = [];
  readonly envoys: SimEnvoy[] = [];
  /** Broken invariants of bolts; each is a violation. */
  readonly bugs: {
    readonly process: SimProcess;
    readonly bug: Bug;
    readonly atUs: number;
    readonly event: number;
  }[] = [];
  /** The next steps that refusals have advised, until an operator follows one. */
  readonly advice: { readonly server: SimProcess; readonly next: string }[] = [];
  /** Called after every event with the bolts whose state may have changed. */
  onStep: ((touched: readonly SimProcess[]) => void) | null = null;
  /** Called when the network has changed, or a process has ended, was paused or goes on. */
  onReach: (() => void) | null = null;
  serviceWatch: ServiceWatch<SimEnvoy> | null = null;
  onRewind: ProcessContext<SimProcess>["onRewind"] | null = null;
  onNote: ((noted: NoteEvent) => void) | null = null;
  /** Called when a bolt serves an envoy, before the answer leaves. */
  onServed: ((envoy: SimEnvoy, by: SimProcess) => void) | null = null;
  onBoltReply: EnvoyContext<SimEnvoy, SimProcess>["onBoltReply"] | null = null;
  onRun: EnvoyContext<SimEnvoy, SimProcess>["onRun"] | null = null;
  onAgent: EnvoyContext<SimEnvoy, SimProcess>["onAgent"] | null = null;
  /** Null unless the run mixes releases. */
  installer: Installer | null = null;
  /** Called before the agent of a new machine starts. */
  onNewEnvoy: ((envoy: SimEnvoy) => void) | null = null;
  /** Called when an agent has saved a placement. */
  onPlaceSaved: ((envoy: SimEnvoy) => void) | null = null;
  readonly #options: WorldOptions;
  readonly #network: NetworkContext;
  /** The bolts that have run in the current event, for `onStep`. */
  readonly #touched: SimProcess[] = [];
  readonly #byHost = new Map<string, SimProcess>();
  /** A cache of addresses, cleared when a machine is added or moved. */
  readonly #addresses = new Map<string, SimProcess>();
  readonly #indexes = new Map<BoltId, number>();
  /** The number of machines made so far, including removed clones, so that no two machines share random draws. */
  #envoysMade = 0;
  readonly #envoysById = new Map<EnvoyId, SimEnvoy>();
  readonly #twins = new AgentTwins();
  readonly #processContext: ProcessContext<SimProcess>;
  /** Shared by all agents, so that it stays in the processor's cache. */
  readonly #envoyContext: EnvoyContext<SimEnvoy, SimProcess>;

  constructor(options: WorldOptions) {
    this.#options = options;
    this.loop = new Loop((kind, bolt, peer, payload) => this.#handle(kind, bolt, peer, payload), options.keepRecords);
    this.random = new SimRandom(options.seed);
    this.turn = mix32(options.seed, 0, 0);
    this.conditions = new LinkConditions(options.latencyUs.min, options.latencyUs.max);
    this.lines = new Lines(this.loop, this.conditions);
    this.calm = new Calm(this.loop, this.processes);
    this.lines.onFull = () => this.calm.disturb(fullLine);
    this.harms = new Harms(this.loop);
    // To its bolt, a machine that its policy has cut off is like one whose answers are lost.
    this.harms.onCuts = (isAnyCut) => {
      if (isAnyCut) this.calm.disturb({ cause: "cut-off", scope: "machine" }, Infinity);
      else this.calm.end(({ cause }) => cause === "cut-off");
    };
    this.multicast = new Multicast(this.loop, this.random, this.conditions, options.inBytes);
    this.traffic = new Traffic(options.inBytes);
    const { loop, random, conditions, lines, traffic } = this;
    this.#network = { loop, random, conditions, lines, inBytes: options.inBytes, traffic };
    this.streams = new Streams(this.#network, this.#directory());
    this.#processContext = this.#makeContext();
    this.#envoyContext = {
      loop,
      random,
      conditions,
      lines,
      signatures: options.signatures,
      inBytes: options.inBytes,
      catalogs: new Catalogs(),
      habits: options.habits ?? {},
      harms: this.harms,
      byAddress: (address) => this.#byAddress(address),
      onServed: (served, by) => {
        this.#twins.onServed(served, by, loop);
        this.onServed?.(served, by);
      },
      onBoltReply: (envoy, by, request, reply) => this.onBoltReply?.(envoy, by, request, reply),
      serviceWatch: () => this.serviceWatch,
      onRun: (envoy, run) => this.onRun?.(envoy, run),
      onAgent: (envoy, act, message) => this.onAgent?.(envoy, act, message),
      onPlaceSaved: (kept, hasMoved) => {
        if (hasMoved) this.calm.disturb({ cause: "placement", scope: "move" });
        this.onPlaceSaved?.(kept);
      },
    };
  }

  /** The scheme of all signatures in this world. */
  get signatures(): SignatureScheme {
    return this.#options.signatures;
  }

  /** Adds a machine with an empty disk. It has a new key, or the key of `original`. */
  addBolt(name: string, config: SimConfig, segment: number, original: SimProcess | null = null): SimProcess {
    const index = this.processes.length;
    const seed = this.random.bytes(randomStreams.keys, index, 32);
    const signer = original?.signer ?? signerOf(this.#options.signatures, this.#options.signatures.generate(seed));
    const process = new SimProcess(index, name, signer, this.#configOf(name, config), this.#processContext);
    this.processes.push(process);
    this.#byHost.set(name, process);
    this.#addresses.clear();
    if (original === null) this.#indexes.set(process.id, index);
    else process.installed = original.installed;
    this.multicast.place(index, segment);
    return process;
  }

  /** Gives the machine another hostname; it announces its new addresses at its next start. */
  move(process: SimProcess, host: string): void {
    this.#byHost.delete(process.host);
    process.host = host;
    this.#byHost.set(host, process);
    this.#addresses.clear();
    process.config = { ...process.config, addresses: addressesOf(host) };
  }

  /** Adds a machine with a new agent beside a bolt or at a site, and starts it. */
  addEnvoy(enrollment: EnrollmentSettings, site: { readonly index: number }): SimEnvoy {
    const { signatures } = this.#options;
    const signer = signerOf(
      signatures,
      signatures.generate(this.random.bytes(randomStreams.envoyKeys, this.#envoysMade, 32)),
    );
    const hostname = nameToAsk(enrollment, signer.id as string as EnvoyId);
    const envoy = this.#makeEnvoy(signer, site.index, { ...enrollment, hostname });
    this.#envoysById.set(envoy.id, envoy);
    this.onNewEnvoy?.(envoy);
    envoy.start();
    return envoy;
  }

  /** Adds a second machine with the key and disk of another, beside the same bolt, and starts it. */
  addClone(original: SimEnvoy): SimEnvoy {
    const clone = this.#makeEnvoy(original.signer, original.site, original.enrollment);
    this.#twins.add(original.id);
    clone.hostname = original.hostname;
    clone.departures = original.departures;
    clone.aheadMs = original.aheadMs;
    clone.installed = original.installed;
    clone.restore(original.image());
    clone.start();
    return clone;
  }

  /** Removes cloned machines for good. */
  removeClones(clones: readonly SimEnvoy[]): void {
    for (const clone of clones) {
      clone.crash();
      this.envoys.splice(this.envoys.indexOf(clone), 1);
    }
  }

  #makeEnvoy(signer: Signer, site: number, enrollment: EnrollmentSettings): SimEnvoy {
    const seed = this.random.word(randomStreams.envoys, this.#envoysMade++);
    const envoy = new SimEnvoy(signer, site, enrollment, seed, this.#envoyContext);
    this.envoys.push(envoy);
    return envoy;
  }

  /** Sends an operator's request. The answer comes once, or never when the process dies. */
  ask(process: SimProcess, request: AdminRequest, answer: (answer: AdminAnswer) => void): void {
    process.run((driver) => {
      const answered = (given: AdminAnswer): void => {
        this.loop.traceEffect(effectKinds.answered, process.index, nobody, wordOf(given.type).length);
        const next = given.type === "refused" ? given.refusal.next : undefined;
        if (next !== undefined) this.advice.push({ server: process, next });
        answer(given);
      };
      driver.onAdmin("operator", request, answered, simulatedOrder(request));
    });
  }

  /** Runs `action` at a simulated time. */
  at(timeUs: number, action: () => void): void {
    this.loop.schedule(timeUs, events.action, nobody, nobody, action);
  }

  /** Runs until the time is reached. */
  run(untilUs: number): void {
    this.loop.run(untilUs);
  }

  /** Call this after the rules of links have changed, or a process was paused or resumed. */
  conditionsChanged(): void {
    this.lines.onConditions();
    this.streams.onConditions();
    this.onReach?.();
  }

  byId(id: BoltId): SimProcess | undefined {
    const index = this.#indexes.get(id);
    return index === undefined ? undefined : this.processes[index];
  }

  envoyById(id: EnvoyId): SimEnvoy | undefined {
    return this.#envoysById.get(id);
  }

  /** Whether two servers have this key. Nobody can tell which of them an answer is from. */
  hasTwin(id: BoltId): boolean {
    return this.#indexes.size < this.processes.length && this.processes.filter((one) => one.id === id).length > 1;
  }

  #byAddress(address: string): SimProcess | undefined {
    const known = this.#addresses.get(address);
    if (known !== undefined) return this.#answering(known);
    const found = this.#byHost.get(hostOf(address));
    if (found !== undefined) this.#addresses.set(address, found);
    return this.#answering(found);
  }

  /** The machine that answers at the address of this one. */
  #answering(owner: SimProcess | undefined): SimProcess | undefined {
    if (owner === undefined || !this.conditions.hasFaults()) return owner;
    const { answeredBy } = this.conditions.link(owner.index, owner.index);
    if (answeredBy !== owner.index) this.conditions.strike(owner.index, owner.index, "misdirect");
    return answeredBy === null ? undefined : this.processes[answeredBy];
  }

  #configOf(name: string, config: SimConfig): BoltConfig {
    return {
      addresses: addressesOf(name),
      tlsPin: pinOf(name),
      caCertificate: new Uint8Array(0),
      softwareVersion: "simulated",
      ...config,
    };
  }

  /** Handles one event of the loop. `kind` tells the type of the payload; most payloads are functions to call. */
  #handle(kind: number, bolt: number, peer: number, payload: unknown): void {
    switch (kind) {
      case events.datagram: {
        const arrival = payload as Carried<DatagramMessage>;
        const process = this.processes[bolt];
        if (process?.isUp() === true) this.traffic.onDatagram(bolt, "received", arrival);
        process?.run((driver) => driver.onDatagram(arrival, `10.0.0.${peer}`));
        break;
      }
      case events.frame:
        this.streams.deliver(payload as Delivery);
        break;
      case events.due:
        required(this.processes[bolt], "a deadline belongs to no bolt").onDue(payload as number);
        break;
      case events.agentDue:
        (payload as SimEnvoy).onDue();
        break;
      default:
        (payload as () => void)();
    }
    if (this.#touched.length === 0) return;
    this.onStep?.(this.#touched);
    // Setting the length to 0 would free the memory of the list, which the next event would allocate again.
    while (this.#touched.pop() !== undefined);
  }

  #directory(): Directory {
    return {
      byAddress: (address) => this.#byAddress(address),
      refuseStranger: (frame) => (this.#isPresenting(frame) ? null : strangerReply),
      packRow: (keyring, bolt) => {
        const row = rowPacket(keyring, bolt);
        return row !== null && this.#options.inBytes ? { bytes: row.bytes() } : row;
      },
    };
  }

  /** Whether a frame is the request `present-ancestry`, the only one that a stranger may send. */
  #isPresenting(arrival: Received<Frame>): boolean {
    if (!("message" in arrival)) return isPresenting(arrival.bytes);
    return arrival.message.type === "request" && arrival.message.request.type === "present-ancestry";
  }

  #makeContext(): ProcessContext<SimProcess> {
    const { loop, random } = this;
    const { signatures, watch, recorderOf } = this.#options;
    return {
      loop,
      random,
      signatures,
      streams: this.streams,
      watch,
      recorderOf: ({ name }) => this.recordings.recorderOf(name) ?? recorderOf?.(name) ?? null,
      multicast: (from, datagram) => {
        this.traffic.onDatagram(from.index, "sent", datagram);
        this.multicast.send(from.index, datagram);
      },
      join: (from, call) => this.#join(from, call),
      push: (from, to, timeout, done, job) => {
        const envoy = this.#envoysById.get(to);
        if (envoy === undefined)
          this.loop.schedule(loop.nowUs + 1, events.envoy, from.index, nobody, () => done(false));
        else envoy.push(from, timeout, done, job);
      },
      indexOf: (bolt) => this.#indexes.get(bolt) ?? nobody,
      onNote: (process, note) => this.onNote?.({ atUs: loop.nowUs, process, note }),
      onRewind: (process, toUs) => this.onRewind?.(process, toUs),
      share: settingSharer(),
      onBug: (process, bug) => this.bugs.push({ process, bug, atUs: loop.nowUs, event: loop.event() }),
      onLife: (process) => this.calm.onLife(process),
      onExit: (process, bolt, withPower) => {
        this.streams.onExit(process, withPower);
        for (const envoy of this.envoys) envoy.onBoltExit(bolt, process, withPower);
        this.onReach?.();
      },
      touched: (process) => {
        if (!this.#touched.includes(process)) this.#touched.push(process);
      },
    };
  }

  /** Carries a request to join the spanner to the machine that its URL names. */
  #join(from: SimProcess, call: JoinCall): void {
    const host = call.url.replace(/^https:\/\//u, "").replace(/[:/].*$/u, "");
    answerJoin(this.#network, from, this.#answering(this.#byHost.get(host)), call);
  }
}

/** The addresses of a simulated machine. */
export function addressesOf(host: string): BoltConfig["addresses"] {
  return { grpc: [`${host}:1530`], api: [`https://${host}:8443`] };
}

/** The pin of a simulated machine's certificate. */
export function pinOf(name: string): string {
  return sha256Hex(encodeUtf8(`certificate of ${name}`));
}

const strangerReply = packet(strangerRefusal, encodeFrame);

function rowPacket(keyring: Keyring, bolt: BoltId): Packet<Frame> | null {
  const departure = departureOf(bolt, keyring);
  if (departure === undefined) return null;
  return packet<Frame>({ type: "notification", message: { type: "row", ...departure }, heldMs: 0 }, encodeFrame);
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":"));
}
