/** One bolt of a harness: the real machine and driver, with the ports of the harness. */
import { DiskStore } from "../../sim/world/disk-store.ts";
import { SimDisk } from "../../sim/world/disk.ts";
import { Bolt } from "../../src/core/bolt/bolt.ts";
import type { Boot } from "../../src/core/bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../../src/core/fleet-model/agent.ts";
import { Codec } from "../../src/core/driver/codec.ts";
import { Driver, type Observer } from "../../src/core/driver/driver.ts";
import type { CarrierOutcome, NetPort, Ports } from "../../src/core/driver/ports.ts";
import { required } from "../../src/core/kernel/assert.ts";
import { idBytes, type BoltId, type EnvoyId } from "../../src/core/kernel/id.ts";
import { after, micros, ofMs, toMs, type Micros } from "../../src/core/kernel/time.ts";
import type { SignedProfile } from "../../src/core/roster/profile.ts";
import type { Roster } from "../../src/core/roster/roster.ts";
import type { RowDraft, SignedRow } from "../../src/core/roster/row.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";
import { noEnvoys, noFleet, type Beacon, type SignedBeacon } from "../../src/core/protocol/fleet.ts";
import type { StoreFailure, Write } from "../../src/core/protocol/durable.ts";
import type { PeerReply, PeerRequest, PeerNotification } from "../../src/core/protocol/peer.ts";
import type { PeerCaller } from "../../src/core/rooms/room.ts";
import type { BoltReport, Phase, StatusReport } from "../../src/core/protocol/status.ts";
import type { BoltConfig, CallOutcome, CallTarget, Note } from "../../src/core/rooms/context.ts";
import { signBeacon } from "../../src/core/wire/datagram.ts";
import type { Frame } from "../../src/core/wire/frame.ts";
import { signRow } from "../../src/core/wire/rows.ts";
import { harnessConfig } from "./bolt-config.ts";
import { keyOf, signerOf, toySignatures } from "./toy-signatures.ts";

/** A call of one bolt to another, until its caller has an outcome. */
export interface HarnessCall {
  readonly caller: HarnessBolt;
  readonly to: CallTarget;
  readonly request: PeerRequest;
  /** The timeout of its caller. */
  readonly endsAt: Micros;
  /** Gives the caller an outcome; of several the first counts. */
  readonly end: (outcome: CallOutcome) => void;
}

/** An effect that was requested and is still pending. `sync`: that of a disk, with all requests that wait for it. */
export type PendingEvent = { readonly at: Micros; readonly perform: () => void } & (
  | { readonly type: "sync" | "say" | "copy"; readonly bolt: HarnessBolt }
  | { readonly type: "request"; readonly call: HarnessCall }
  | { readonly type: "reply"; readonly call: HarnessCall; readonly reply: PeerReply }
);

/** The services of a harness for its bolts. */
export interface HarnessContext {
  readonly now: Micros;
  readonly wallMs: number;
  readonly bolts: ReadonlyMap<BoltId, HarnessBolt>;
  readonly pending: PendingEvent[];
  readonly carries: (from: HarnessBolt, to: HarnessBolt, say: PeerNotification, way: "group" | "stream") => boolean;
  /** The delay of each message and each sync. */
  readonly wayUs: number;
  /** The arrival of a message that is sent now. */
  soon(): Micros;
  call(call: HarnessCall): void;
  perform(happening: PendingEvent): void;
  settle(): void;
}

/** A message that a bolt sent; `to` is null for the group. */
export interface Sent {
  readonly at: Micros;
  readonly to: BoltId | string | null;
  readonly type: PeerNotification["type"] | PeerRequest["type"];
  readonly say: PeerNotification | null;
}

/** An agent that is asked to check in now. */
export interface Push {
  readonly to: EnvoyId;
  /** The job that it is to ask for instead. */
  readonly dryRun: number | undefined;
  readonly end: (isDelivered: boolean) => void;
}

interface Life {
  readonly machine: Bolt;
  readonly driver: Driver;
  readonly store: DiskStore;
}

export class HarnessBolt {
  /** Sees every step while it is set. */
  recorder: Observer | null = null;
  readonly id: BoltId;
  readonly name: string;
  readonly disk: SimDisk = new SimDisk();
  readonly links: Set<BoltId> = new Set();
  readonly sent: Sent[] = [];
  readonly notes: Note[] = [];
  readonly pushes: Push[] = [];
  /** The network address that anonymous calls of it come from. */
  source: string;
  /** The configuration for its next start, as from server.yaml. */
  config: BoltConfig;
  /** The offset of its wall clock. */
  aheadMs = 0;
  morePorts: Pick<Ports, "copies"> = {};
  wakeAt: Micros | undefined;
  readonly #harness: HarnessContext;
  #life: Life | null = null;
  #draws = 0;
  /** Changes with each start, because two lives with equal draws would write as one. */
  #seed = 7;
  #drawn: "token-key" | "recovery-key" = "token-key";

  constructor(harness: HarnessContext, name: string, config: Partial<BoltConfig>) {
    this.#harness = harness;
    this.name = name;
    this.id = keyOf(name);
    this.source = `host of ${name}`;
    this.config = { ...harnessConfig(name), ...config };
  }

  get machine(): Bolt {
    return this.#alive().machine;
  }

  get driver(): Driver {
    return this.#alive().driver;
  }

  get roster(): Roster {
    return this.machine.roster;
  }

  get phase(): Phase {
    return this.status().phase;
  }

  get incarnation(): number {
    return required(this.machine.image().world.ownIncarnations.at(-1), "a bolt was born without an incarnation");
  }

  isUp(): boolean {
    return this.#life !== null;
  }

  boot(): void {
    const boot: Boot = {
      seed: this.#seed++,
      key: this.id,
      config: this.config,
      saved: this.disk.saved(),
      files: [...this.disk.files.held.keys()],
      wallMs: this.#wallMs(),
    };
    const machine = Bolt.create(boot, this.#harness.now);
    const store = new DiskStore(
      this.disk,
      (delayUs, perform) => {
        const at = after(this.#harness.now, micros(delayUs));
        this.#harness.pending.push({ type: "sync", bolt: this, at, perform });
      },
      () => this.#harness.wayUs,
    );
    const codec = new Codec(toySignatures, this.config.spannerId);
    const observer: Observer = {
      beforeStep: (stepped, now) => this.recorder?.beforeStep(stepped, now),
      afterStep: (input, now, effects) => {
        this.recorder?.afterStep(input, now, effects);
        for (const effect of effects) if (effect.type === "draw") this.#drawn = effect.what;
      },
    };
    const self = signerOf(this.id);
    const driver = new Driver({ machine, ports: this.#ports(store), signatures: toySignatures, self, codec, observer });
    this.#life = { machine, driver, store };
    driver.start(boot);
  }

  /** Crashes: only the disk stays, with the first `survivors` of the unsynced batches. */
  crash(survivors: number = Infinity): void {
    this.#life?.store.detach();
    this.#life = null;
    this.wakeAt = undefined;
    this.disk.crash(survivors);
    for (const id of this.links) this.#harness.bolts.get(id)?.linked(this.id, false);
    this.links.clear();
  }

  restart(): void {
    this.crash();
    this.boot();
  }

  /** Handles the deadline it asked for. */
  wake(): void {
    this.wakeAt = undefined;
    this.driver.onDue();
  }

  trustClock(): void {
    this.#life?.driver.onWall(true);
  }

  /** Writes to its disk while it is down. */
  write(writes: readonly Write[]): void {
    const number = this.disk.write(writes);
    if (typeof number === "number") this.disk.sync(number);
  }

  rows(): readonly SignedRow[] {
    return this.disk.saved().rows;
  }

  breakDisk(fault: StoreFailure & ("full" | "read-only" | "fsync")): void {
    this.disk.fault = fault;
  }

  linked(peer: BoltId, up: boolean): void {
    if (up) this.links.add(peer);
    else this.links.delete(peer);
    this.#life?.driver.onLink(peer, up, "test");
  }

  status(): StatusReport {
    return this.machine.view(this.#harness.now);
  }

  /** Its report about another bolt. */
  sees(other: { readonly id: BoltId }): BoltReport {
    const report = this.status().bolts.find(({ id }) => id === other.id);
    return required(report, `${this.name} reports nothing of that bolt`);
  }

  /** Receives a datagram, or a message on the stream of a bolt. */
  receive(say: PeerNotification, from: BoltId | null = null, heldMs = 0): void {
    if (from === null) this.driver.onDatagram({ message: say }, "group");
    else this.driver.onMessage(from, { message: { type: "notification", message: say, heldMs } });
  }

  receiveBeacon(beacon: SignedBeacon): void {
    this.receive({ type: "beacon", beacon });
  }

  /** Sends an operator's request. The answer appears in the returned object. */
  ask(request: AdminRequest): { answer: AdminAnswer | null } {
    const box: { answer: AdminAnswer | null } = { answer: null };
    this.driver.onAdmin("test", request, (answer) => (box.answer = answer));
    return box;
  }

  /**
   * Sends an operator's request and settles the harness. No time passes, so an order that still waits for other bolts
   * gives the answer that it will get once they have it.
   */
  execute(request: AdminRequest): AdminAnswer {
    const box = this.ask(request);
    this.#harness.settle();
    const answer = box.answer ?? [...this.machine.image().rooms.confirmation.waits.values()].at(-1)?.order.answer;
    return required(answer, `${request.type} was not answered`);
  }

  /** Sends a request of another bolt or an anonymous client. */
  serve(from: PeerCaller, request: PeerRequest, answer: (reply: PeerReply) => void): void {
    this.driver.onRequest(from, { message: { type: "request", request } }, ofMs(5_000), (reply) => {
      const frame = "message" in reply ? reply.message : null;
      if (frame?.type === "reply") answer(frame.reply);
    });
  }

  /** Sends a request of another bolt or an anonymous client, and settles the harness. */
  askAsPeer(from: PeerCaller, request: PeerRequest): PeerReply {
    const replies: PeerReply[] = [];
    this.serve(from, request, (reply) => replies.push(reply));
    this.#harness.settle();
    return required(replies[0], `${request.type} was not answered`);
  }

  /** Sends an agent's request. */
  sendAsAgent(envoy: EnvoyId, request: AgentRequest, answer: (reply: AgentReply) => void): void {
    this.driver.onAgent(envoy, { message: request }, (reply) => answer(reply.message));
  }

  /** Sends an agent's request and settles the harness. */
  askAsAgent(envoy: EnvoyId, request: AgentRequest): AgentReply {
    const replies: AgentReply[] = [];
    this.sendAsAgent(envoy, request, (reply) => replies.push(reply));
    this.#harness.settle();
    return required(replies[0], `${request.type} was not answered`);
  }

  /** Receives rows and profiles from a member, and syncs them to its disk. */
  receiveRows(rows: readonly SignedRow[], profiles: readonly SignedProfile[] = []): void {
    if (!this.isUp()) return;
    const { members } = this.roster.view();
    const by = members.find(({ id }) => id !== this.id) ?? members[0];
    if (by === undefined) return;
    const replies: PeerReply[] = [];
    this.serve({ type: "bolt", bolt: by.id }, { type: "offer", rows, profiles }, (reply) => replies.push(reply));
    while (replies.length === 0) {
      const sync = this.#harness.pending.find((next) => next.type === "sync" && next.bolt === this);
      this.#harness.perform(required(sync, "rows that were offered are not on their way to disk"));
    }
  }

  /** A beacon as this bolt would sign it, or another process with its key. */
  beacon(over: Partial<Beacon> = {}): SignedBeacon {
    const beacon: Beacon = {
      genesis: required(this.roster.view().genesis, "a bolt without a spanner sends no beacon"),
      author: this.id,
      incarnation: this.incarnation,
      number: 0,
      intervalMs: toMs(this.config.tier1Us),
      wallMs: this.#wallMs(),
      digest: this.roster.digest().slice(0, 32),
      head: null,
      rank: this.roster.headRank(),
      counters: noEnvoys,
      fleet: noFleet,
      stopping: false,
      ...over,
    };
    return signBeacon(beacon, signerOf(this.id));
  }

  /** A row signed outside of any bolt, as by an attacker or an old process. */
  forge(body: RowDraft["body"], as: BoltId = this.id, over: Partial<RowDraft["header"]> = {}): SignedRow {
    const head = { ...this.roster.nextHeader(as, this.incarnation, this.#wallMs()), ...over };
    return signRow({ header: head, body }, signerOf(as), toySignatures);
  }

  /** The number of sent messages of a type, to all or to one bolt. */
  count(type: Sent["type"], to?: HarnessBolt): number {
    return this.sent.filter((sent) => sent.type === type && (to === undefined || sent.to === to.id)).length;
  }

  #alive(): Life {
    return required(this.#life, `${this.name} is down`);
  }

  #wallMs(): number {
    return this.#harness.wallMs + this.aheadMs;
  }

  #ports(store: DiskStore): Ports {
    return {
      clock: { now: () => this.#harness.now, wallMs: () => this.#wallMs() },
      store,
      files: store,
      ...this.morePorts,
      net: this.#net(),
      randomBytes: () =>
        idBytes(keyOf(this.#drawn === "recovery-key" ? "recovery" : `token ${this.name} ${++this.#draws}`)),
      wake: (at) => (this.wakeAt = at),
      note: (note) => void this.notes.push(note),
      stopped: () => this.crash(),
    };
  }

  #net(): NetPort {
    return {
      multicast: ({ message: carried }) => {
        this.#note(null, carried.type, carried);
        for (const other of this.#harness.bolts.values()) if (other !== this) this.#say(other, null, carried, 0);
      },
      send: (to, { message: carried }) => {
        if (carried.type !== "notification") return;
        this.#note(to, carried.message.type, carried.message);
        const other = this.#harness.bolts.get(to);
        if (other !== undefined && this.links.has(to)) this.#say(other, this.id, carried.message, carried.heldMs);
      },
      call: (bolt, frame, timeout, done) => this.#call({ bolt }, frame.message, timeout, done),
      join: (to, frame, timeout, done) => this.#call(to, frame.message, timeout, done),
      push: (to, _timeout, done, dryRun) => void this.pushes.push({ to, dryRun, end: this.#whileAlive(done) }),
      followKeyring: () => undefined,
    };
  }

  #say(other: HarnessBolt, from: BoltId | null, say: PeerNotification, heldMs: number): void {
    if (!this.#harness.carries(this, other, say, from === null ? "group" : "stream")) return;
    const perform = (): void => {
      if (other.isUp() && (from === null || other.links.has(from))) other.receive(say, from, heldMs);
    };
    this.#harness.pending.push({ type: "say", bolt: this, at: this.#harness.soon(), perform });
  }

  #call(to: CallTarget, frame: Frame, timeout: Micros, done: (outcome: CarrierOutcome) => void): void {
    if (frame.type !== "request") return;
    const { request } = frame;
    this.#note("url" in to ? to.url : to.bolt, request.type, null);
    const tell = this.#whileAlive(done);
    this.#harness.call({
      caller: this,
      to,
      request,
      endsAt: after(this.#harness.now, timeout),
      end: (outcome) =>
        tell(outcome.ok ? { ok: true, reply: { message: { type: "reply", reply: outcome.reply } } } : outcome),
    });
  }

  #whileAlive<Outcome>(done: (outcome: Outcome) => void): (outcome: Outcome) => void {
    const life = this.#life;
    return (outcome) => {
      if (this.#life === life) done(outcome);
    };
  }

  #note(to: Sent["to"], type: Sent["type"], say: PeerNotification | null): void {
    this.sent.push({ at: this.#harness.now, to, type, say });
  }
}
