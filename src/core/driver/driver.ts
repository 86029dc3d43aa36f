/**
 * Connects a bolt's pure state machine to the outside: feeds it inputs one at a time, and performs its effects in order
 * on the ports (disk, network, clock). The same code runs in the simulator and in production, so a simulated crash
 * between two effects leaves the same state as a real one.
 *
 *   port or carrier -> onX -> #feed -> machine.step -> effects -> ports        (inputs that come meanwhile wait)
 */
import { assertNever, required } from "../kernel/assert.ts";
import { Malformed, VerificationDeferred } from "../kernel/bytes.ts";
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import { InFlightMap } from "../kernel/collections.ts";
import { earliest, micros, ofMs, type Micros } from "../kernel/time.ts";
import type { Refusal } from "../kernel/refusal.ts";
import type { Boot, Caller, Effect, Input, Keyring, StateMachine } from "../bolt/machine.ts";
import type { LoadPage, StoreFailure } from "../protocol/durable.ts";
import { soundDisk, type DiskReport } from "../protocol/disk.ts";
import type { JournalOrder } from "../protocol/journal.ts";
import type { AgentReply, AgentRequest } from "../fleet-model/agent.ts";
import type { AdminAnswer, AdminRequest } from "../protocol/admin.ts";
import type { PeerReply, PeerNotification } from "../protocol/peer.ts";
import { Computations } from "./computations.ts";
import { WallReadings } from "./wall-readings.ts";
import { signDraft, writeOf } from "./drafts.ts";
import { askReplication, needsReplication, Replication } from "./replication.ts";
import type { KeptCopies } from "./kept-copies.ts";
import { notNamed } from "../copy/refusals.ts";
import type { CallId, CallOutcome } from "../rooms/context.ts";
import { packet, type Codec, type DatagramMessage, type Packet, type Received } from "./codec.ts";
import type { Frame } from "../wire/frame.ts";
import { drawKey, signerFromSecret, type SignatureScheme } from "./keys.ts";
import type { CarrierOutcome, Ports } from "./ports.ts";
import { signBeacon } from "../wire/datagram.ts";
import type { Signer } from "../wire/signatures.ts";
import { signJoin } from "../wire/join.ts";
import { protocolVersion } from "../kernel/oldest-peer.ts";
import { Damaged } from "../wire/seal.ts";

/** Watches every step; for recordings and traces. */
export interface Observer {
  /** Called with the machine as the next step will find it. */
  beforeStep(machine: StateMachine<unknown>, now: Micros): void;
  afterStep(input: Input, now: Micros, effects: readonly Effect[]): void;
}

export interface DriverParts {
  readonly machine: StateMachine<unknown>;
  readonly ports: Ports;
  readonly signatures: SignatureScheme;
  /** Signs with the bolt's own key; null for a machine that only reads. */
  readonly self: Signer | null;
  readonly codec: Codec;
  readonly observer: Observer | null;
}

/** The answer matches the caller: a peer gets a `PeerReply`, an agent an `AgentReply`, an operator an `AdminAnswer`. */
type Answer = PeerReply | AgentReply | AdminAnswer;

export class Driver {
  readonly #parts: DriverParts;
  /** Inputs that the machine has not been given yet, oldest first. */
  readonly #waiting: Input[] = [];
  /** For each request that the machine has not answered yet, the callback that takes the answer to the caller. */
  readonly #answers = new InFlightMap<CallId, (answer: Answer) => void>();
  readonly #agentReplies: { [Type in AgentReply["type"]]?: number } = {};
  readonly #wall = new WallReadings();
  readonly #computations = new Computations();
  #nextCall = 1;
  #isFeeding = false;
  #keyringVersion = -1;
  #diskText = JSON.stringify(soundDisk);
  /** Copies the database to or from another server. Null unless server.yaml has, or once had, `peers`. */
  #replication: Replication | null = null;

  constructor(parts: DriverParts) {
    this.#parts = parts;
  }

  /** Starts the machine. With replication, it is the replication that feeds the `start` input, when it is safe. */
  start(boot: Boot): void {
    this.#wall.read(this.#parts.ports.clock);
    this.#followPlan(boot);
    if (this.#replication === null) return this.#feed({ type: "start", boot });
    this.#work();
    if (!this.isStarted()) this.#parts.ports.net.followKeyring(this.keyring());
  }

  /** False while the start waits for the standby (SB-7). */
  isStarted(): boolean {
    return this.#replication?.startKeyring() === undefined;
  }

  keyring(): Keyring {
    return this.#replication?.startKeyring() ?? this.#parts.machine.keyring();
  }

  get replication(): Pick<Replication, "whyNotStarted" | "isWaiting" | "stopWaiting"> | null {
    return this.#replication;
  }

  stop(grace: Micros): void {
    this.#feed({ type: "stop", grace });
  }

  /** The moment asked for by `wake` has come. */
  onDue(): void {
    const computed = this.#computations.takeTurn(this.#parts.ports.clock);
    if (computed !== null) this.#waiting.push(computed);
    this.#feed({ type: "due" });
  }

  /** Reads the wall clock; the host calls this periodically. `isTrusted` means that an operator confirms the time. */
  onWall(isTrusted = false): void {
    this.#feed({ type: "wall", wallMs: this.#wall.read(this.#parts.ports.clock), ...(isTrusted && { isTrusted }) });
  }

  /** The host passes on what it knows of its disk, as often as it likes. The machine gets only the changes. */
  onDisk(report: DiskReport): void {
    const text = JSON.stringify(report);
    if (text === this.#diskText || !this.isStarted()) return;
    this.#diskText = text;
    this.#feed({ type: "disk", report });
  }

  onLink(peer: BoltId, up: boolean, why: string): void {
    this.#feed({ type: "link", peer, up, why });
  }

  /** A multicast datagram has arrived. */
  onDatagram(arrival: Received<DatagramMessage>, source: string): void {
    const { machine, ports, codec } = this.#parts;
    const judged = codec.readDatagram(arrival, machine.keyring(), ports.clock.now(), source);
    if (judged.ok) this.#feed({ type: "message", via: "multicast", from: null, heldMs: 0, message: judged.message });
    else if (judged.foreign !== undefined) this.#feed({ type: "foreign", ...judged.foreign });
  }

  /** A stream has reached a bolt of another spanner with the same name as ours. */
  onForeign(tag: string, from: string): void {
    this.#feed({ type: "foreign", tag, from });
  }

  /** The stream of an agent that keeps one open has ended. */
  onVanished(envoy: EnvoyId): void {
    this.#feed({ type: "vanished", envoy });
  }

  /** Agents at these two addresses use one key. */
  onDuplicate(envoy: EnvoyId, addresses: readonly string[]): void {
    this.#feed({ type: "duplicate", envoy, addresses });
  }

  /** A one-way message on the stream of a peer. */
  onMessage(peer: BoltId, arrival: Received<Frame>): void {
    const { codec, machine } = this.#parts;
    const frame = codec.readFromPeer(peer, arrival, machine.keyring());
    if (frame instanceof Damaged) this.#onDamage(peer);
    if (frame instanceof Malformed || frame.type !== "notification") return codec.countUnreadable();
    this.#feed({ type: "message", via: "stream", from: peer, heldMs: frame.heldMs, message: frame.message });
  }

  /** A call by a peer or, at the join port, by a stranger. `answer` is called at most once. */
  onRequest(
    from: Exclude<Caller, { type: "admin" }>,
    arrival: Received<Frame>,
    timeout: Micros,
    answer: (reply: Received<Frame> & { bytes(): Uint8Array }) => void,
  ): void {
    const { codec, machine } = this.#parts;
    const frame = codec.readFromPeer(from.type === "bolt" ? from.bolt : null, arrival, machine.keyring());
    const respond = (reply: PeerReply): void =>
      answer(packet<Frame>({ type: "reply", reply: this.#signReply(reply) }, codec.encode));
    if (frame instanceof Damaged) {
      respond({ type: "refused", refusal: arrivedDamaged, row: null });
      return this.#onDamage(from.type === "bolt" ? from.bolt : null);
    }
    if (frame instanceof VerificationDeferred)
      return respond({ type: "refused", refusal: verificationDeferred, row: null });
    if (!(frame instanceof Malformed) && frame.type === "copy" && from.type === "bolt") {
      const isKept = this.#replication?.onPart(from.bolt, frame, (part) => answer(packet<Frame>(part, codec.encode)));
      return isKept === true ? undefined : respond({ type: "refused", refusal: notNamed, row: null });
    }
    if (frame instanceof Malformed || frame.type !== "request") {
      const why = frame instanceof Malformed ? frame.message : "not a request";
      const refusal: Refusal = { code: "REQUEST_INVALID", message: `The request cannot be read: ${why}.` };
      return respond({ type: "refused", refusal, row: null });
    }
    this.#ask<PeerReply>(from, { peer: frame.request }, timeout, respond);
  }

  /** A request of an agent, named by its certificate. `answer` is called at most once. */
  onAgent(
    envoy: EnvoyId,
    arrival: Received<AgentRequest>,
    answer: (reply: Packet<AgentReply>) => void,
    address?: string,
  ): void {
    const { codec } = this.#parts;
    const respond = (reply: AgentReply): void => answer(packet(reply, codec.encodeAgentReply));
    const request = codec.readAgentRequest(arrival, envoy, this.#parts.machine);
    if (request instanceof Damaged) {
      this.#parts.ports.note({ what: "message-damaged", detail: `from the agent ${envoy}` });
      return respond({ type: "wait", retryMs: 1_000, refusal: arrivedDamaged });
    }
    if (request instanceof Malformed) {
      const message = `The request cannot be read: ${request.message}.`;
      return respond({ type: "refused", refusal: { code: "REQUEST_INVALID", message } });
    }
    const from: Caller = address === undefined ? { type: "envoy", envoy } : { type: "envoy", envoy, address };
    this.#ask<AgentReply>(from, { agent: request }, ofMs(10_000), (given) => {
      this.#agentReplies[given.type] = (this.#agentReplies[given.type] ?? 0) + 1;
      respond(given);
    });
  }

  /** Numbers of replies to agents since the start, by type, for metrics. */
  agentAnswers(): Readonly<Partial<Record<AgentReply["type"], number>>> {
    return this.#agentReplies;
  }

  /** A request of an operator whose role the host has checked. */
  onAdmin(user: string, request: AdminRequest, answer: (answer: AdminAnswer) => void, order?: JournalOrder): void {
    if (request.type === "peer-check" || request.type === "peer-reseed") {
      // Replication carries out these two orders; the machine only writes their journal entry.
      return askReplication(this.#replication, request, (given) => {
        if (order === undefined) return answer(given);
        const result = given.type === "refused" ? given.refusal.code : "done";
        this.onAdmin(user, { type: "journal-record", draft: { ...order, kind: "order", result } }, () => answer(given));
      });
    }
    const from: Caller = { type: "admin", user, ...(order === undefined ? {} : { order }) };
    this.#ask<AdminAnswer>(from, { admin: request }, ofMs(30_000), answer);
  }

  /** Ends the stream, as TLS does for damage on the network. On the next one both bolts say again what may be lost. */
  #onDamage(sender: BoltId | null): void {
    const { ports } = this.#parts;
    ports.note({ what: "message-damaged", ...(sender !== null && { about: sender }) });
    if (sender !== null) ports.net.hangUp?.(sender, "a message has arrived damaged");
  }

  /** Gives the machine a request under a new call id. `answer` is called when a `respond` effect names that id. */
  #ask<Kind extends Answer>(
    from: Caller,
    asked: Extract<Input, { type: "request" }>["request"],
    timeout: Micros,
    answer: (answer: Kind) => void,
  ): void {
    if (this.#wall.hasJumped(this.#parts.ports.clock)) this.onWall();
    const call = this.#nextCall++;
    this.#answers.add(call, (given) => answer(given as Kind));
    this.#feed({ type: "request", call, from, request: asked, timeout });
  }

  #feed(input: Input): void {
    const isForMachine = this.#replication?.screen(input) ?? true;
    if (isForMachine) this.#waiting.push(input);
    this.#work();
  }

  /** Steps the machine until no input waits, and then asks to be woken at the next deadline. */
  #work(): void {
    if (this.#isFeeding) return;
    this.#isFeeding = true;
    try {
      do {
        for (let next = this.#waiting.shift(); next !== undefined; next = this.#waiting.shift()) this.#step(next);
        this.#replication?.goOn();
      } while (this.#waiting.length > 0);
    } finally {
      this.#isFeeding = false;
    }
    const { ports, machine } = this.#parts;
    if (!this.#computations.isEmpty) return ports.wake(micros(0));
    if (this.#replication === null) return ports.wake(machine.deadline()?.at);
    ports.wake(earliest(this.#replication.deadline(), this.isStarted() ? machine.deadline()?.at : undefined));
  }

  #step(input: Input): void {
    const { machine, ports, observer } = this.#parts;
    const now = ports.clock.now();
    observer?.beforeStep(machine, now);
    const effects = machine.step(input, now);
    observer?.afterStep(input, now, effects);
    this.#followKeyring();
    for (const effect of effects) this.#perform(effect);
  }

  /** Passes a changed keyring on. This runs before any effect, because a new member's first beacon needs the keys. */
  #followKeyring(): void {
    const { machine, ports, codec } = this.#parts;
    const keyring = machine.keyring();
    if (keyring.version === this.#keyringVersion) return;
    this.#keyringVersion = keyring.version;
    codec.follow(keyring.genesis as RowId | null);
    this.#followPlan(null);
    ports.net.followKeyring(keyring);
  }

  /** Passes the machine's copy plan to the replication, which is created when it is first needed. */
  #followPlan(boot: Boot | null): void {
    const { machine, ports, signatures, self } = this.#parts;
    const { copies } = ports;
    if (copies === undefined || self === null || machine.copyPlan === undefined) return;
    const plan = machine.copyPlan();
    if (this.#replication !== null) return this.#replication.follow(plan);
    if (!needsReplication(plan, boot)) return;
    const ctx = { self: self.id, ports, copies, verifier: signatures, onChange: () => this.#work() };
    const feed = (input: Input): void => void this.#waiting.push(input);
    this.#replication = new Replication({ ...ctx, feed, respond: this.#respond.bind(this) }, plan, boot);
    // Link changes that are still queued came before the replication existed, and it has to know of them too.
    for (const input of this.#waiting) if (input.type === "link") this.#replication.screen(input);
  }

  #perform(effect: Effect): void {
    const { ports, codec } = this.#parts;
    switch (effect.type) {
      case "multicast":
        return this.#multicast(effect.message);
      case "tell":
        return ports.net.send(
          effect.to,
          packet<Frame>({ type: "notification", message: effect.message, heldMs: 0 }, codec.encode),
        );
      case "beacon":
        return this.#beacon(effect);
      case "call":
        return this.#call(effect);
      case "push": {
        const done = (isDelivered: boolean): void =>
          this.#feed({ type: "reply", call: effect.call, outcome: isDelivered ? acknowledged : notAcknowledged });
        return ports.net.push(effect.to, effect.timeout, done, effect.dryRun);
      }
      case "respond":
        return this.#answer(effect);
      case "store":
        return this.#store(effect);
      case "load":
        return this.#load(effect);
      case "file":
        return ports.files.perform(effect.operation, (outcome) =>
          this.#feed({ type: "file-done", ticket: effect.ticket, outcome }),
        );
      case "draw": {
        const drawn = drawKey(this.#parts.signatures, ports.randomBytes(32), effect.what);
        return this.#feed({ type: "drawn", ticket: effect.ticket, ...drawn });
      }
      case "verify": {
        const isValid = this.#parts.signatures.verify(effect.key, effect.bytes, effect.signature);
        return this.#feed({ type: "verified", ticket: effect.ticket, isValid });
      }
      case "compute":
        return this.#computations.add(effect);
      case "note":
        return ports.note(effect.note);
      case "stopped":
        this.#computations.clear();
        this.#replication?.stop();
        return ports.stopped();
      default:
        return assertNever(effect);
    }
  }

  #multicast(message: DatagramMessage): void {
    const { ports, codec } = this.#parts;
    ports.net.multicast(packet(message, () => codec.encodeDatagram(message, this.#self())));
  }

  #beacon({ beacon, multicast, to }: Extract<Effect, { type: "beacon" }>): void {
    const { ports, codec } = this.#parts;
    const message: PeerNotification = { type: "beacon", beacon: signBeacon(beacon, this.#self()) };
    if (multicast) this.#multicast(message);
    if (to.length === 0) return;
    const frame = packet<Frame>({ type: "notification", message, heldMs: 0 }, codec.encode);
    for (const peer of to) ports.net.send(peer, frame);
  }

  #call({ call, to, request, timeout, isTransfer }: Extract<Effect, { type: "call" }>): void {
    const { ports, codec } = this.#parts;
    const done = (outcome: CarrierOutcome): void =>
      this.#feed({ type: "reply", call, outcome: this.#outcome(outcome, "bolt" in to ? to.bolt : null) });
    if (request.type !== "join-order") {
      const frame = packet<Frame>({ type: "request", request }, codec.encode);
      if ("bolt" in to) return ports.net.call(to.bolt, frame, timeout, done, isTransfer);
      return ports.net.join(to, frame, timeout, done);
    }
    // The machine cannot sign, so it orders a join, and the real request is signed here with our key and the invite's.
    const token = signerFromSecret(this.#parts.signatures, request.tokenSeed);
    const proof = signJoin(request.claim, this.#self(), token);
    const frame = packet<Frame>(
      { type: "request", request: { type: "join", proof, page: request.page, version: protocolVersion } },
      codec.encode,
    );
    if ("url" in to) ports.net.join(to, frame, timeout, done);
    else ports.net.call(to.bolt, frame, timeout, done);
  }

  #outcome(outcome: CarrierOutcome, sender: BoltId | null): CallOutcome {
    if (!outcome.ok) return outcome;
    const frame = this.#parts.codec.read(outcome.reply);
    if (frame instanceof Damaged) {
      this.#onDamage(sender);
      return { ok: false, why: "unreachable", perhapsDone: true };
    }
    if (frame instanceof Malformed || frame.type !== "reply") return { ok: false, why: "refused", perhapsDone: true };
    return { ok: true, reply: frame.reply };
  }

  #answer({ call, answer, afterCommits }: Extract<Effect, { type: "respond" }>): void {
    if (afterCommits === undefined) return this.#respond(call, answer);
    const { ports } = this.#parts;
    // An empty commit ends after all before it (ST-1), and fails if one of them has (ST-6).
    ports.store.commit([], (failure) => {
      if (failure !== null) ports.note(afterCommits.ifFailed);
      this.#respond(call, answer);
    });
  }

  #respond(call: CallId, answer: Answer): void {
    this.#replication?.agentCalls.delete(call);
    this.#answers.take(call)?.(answer);
  }

  /** Signs the drafts, commits them together with the writes, and tells the machine the outcome. */
  #store({ ticket, writes, drafts }: Extract<Effect, { type: "store" }>): void {
    const signed = drafts.map((draft) => signDraft(draft, this.#self(), this.#parts.signatures));
    const all = signed.length === 0 ? writes : [...writes, ...signed.flatMap(writeOf)];
    const done = (failure: StoreFailure | null): void => {
      if (failure === null) this.#feed({ type: "stored", ticket, signed });
      else this.#feed({ type: "store-failed", ticket, why: failure });
    };
    if (this.#replication === null) return this.#parts.ports.store.commit(all, done);
    // While the standby is away, commits that the machine does not wait for must not wait either, or they would pile
    // up.
    const isAwaited = !this.#replication.isStalled() || drafts.length > 0 || this.#parts.machine.awaits?.(ticket);
    this.#replication.store.commit(all, done, isAwaited);
  }

  #load({ ticket, query }: Extract<Effect, { type: "load" }>): void {
    const done = (page: LoadPage): void => this.#feed({ type: "loaded", ticket, page });
    const kept = (): KeptCopies => required(this.#replication, "a bolt without peers asked a copy").kept;
    if (query.type === "copied-envoys") kept().lookUp(query, done);
    else if (query.type === "copied-tokens") done(kept().tokensOf(query.primary));
    else if ("copyOf" in query) kept().load(query.copyOf, query, done);
    else this.#parts.ports.store.load(query, done);
  }

  /** A fresh beacon in a reply is signed on its way out. */
  #signReply(reply: PeerReply): PeerReply {
    if (reply.type !== "beacon" || reply.fresh === null) return reply;
    return { ...reply, beacon: signBeacon(reply.fresh, this.#self()), fresh: null };
  }

  #self(): Signer {
    return required(this.#parts.self, "a server without an identity signs nothing");
  }
}

const acknowledged = { ok: true, reply: { type: "accepted" } } as const;
const notAcknowledged = { ok: false, why: "unreachable", perhapsDone: true } as const;
/** The caller tries again. A lasting refusal would let one flipped bit make a drain give up its target. */
const arrivedDamaged: Refusal = { code: "BUSY", message: "The request has arrived damaged.", retryAfterS: 1 };
const verificationDeferred: Refusal = {
  code: "BUSY",
  message: "This server has too many signatures waiting to be verified.",
  retryAfterS: 1,
};
