/** One process of a bolt without its core: the test speaks through its port, and what arrives is written down. */
import { expect } from "vitest";
import type { Caller, Keyring, PeerAddress } from "../../../src/core/bolt/machine.ts";
import { packet, type DatagramMessage, type Packet, type Received } from "../../../src/core/driver/codec.ts";
import type { CarrierOutcome, NetPort } from "../../../src/core/driver/ports.ts";
import type { AgentReply, AgentRequest } from "../../../src/core/fleet-model/agent.ts";
import { required } from "../../../src/core/kernel/assert.ts";
import { Malformed } from "../../../src/core/kernel/bytes.ts";
import type { BoltId, EnvoyId } from "../../../src/core/kernel/id.ts";
import { ofMs, type Micros } from "../../../src/core/kernel/time.ts";
import type { CallFailure, JoinAddress } from "../../../src/core/rooms/context.ts";
import { decodeAgentRequest, encodeAgentReply } from "../../../src/core/wire/agent-frames.ts";
import type { Frame } from "../../../src/core/wire/frame.ts";
import { decodeFrame, encodeFrame } from "../../../src/core/wire/frames.ts";
import type { Arrivals } from "../../../src/programs/server/net.ts";
import { genesis, signatures } from "../../support/peer-ends.ts";
import type { Host, World } from "./world.ts";

/** The longest timeout that a call can have. */
export const longTimeout = ofMs(300_000);
export const brief = ofMs(50);

export type Outcome = { readonly reply: Frame } | Pick<CallFailure, "why" | "perhapsDone">;

export interface Request {
  readonly from: Caller;
  readonly frame: Frame;
  readonly timeout: Micros;
  readonly answer: (reply: Frame) => void;
}

export interface AgentQuestion {
  readonly envoy: EnvoyId;
  readonly request: AgentRequest;
  readonly answer: (reply: AgentReply) => void;
}

/** A frame that is told from others by its number. */
export function numbered(number: number, lengthBytes = 1): Frame {
  return { type: "copy", from: number, total: 1_000_000, bytes: new Uint8Array(lengthBytes).fill(number) };
}

export class CarriedBolt {
  readonly host: Host;
  readonly links: { readonly peer: BoltId; readonly isUp: boolean }[] = [];
  readonly messages: { readonly peer: BoltId; readonly frame: Frame }[] = [];
  readonly requests: Request[] = [];
  readonly datagrams: { readonly arrival: Received<DatagramMessage>; readonly source: string }[] = [];
  readonly questions: AgentQuestion[] = [];
  readonly vanished: EnvoyId[] = [];
  /** What happened on its streams, in order. */
  readonly order: ("up" | "down" | "message" | "request" | "outcome")[] = [];
  readonly #world: World;
  #net: NetPort | undefined;
  #version = 0;

  private constructor(world: World, host: Host) {
    this.#world = world;
    this.host = host;
  }

  /** A member of the spanner without peers, on a new machine or on that one. */
  static async start(world: World, host?: Host): Promise<CarriedBolt> {
    const bolt = new CarriedBolt(world, host ?? (await world.addHost()));
    bolt.#net = await bolt.host.start(bolt.#arrivals());
    bolt.follow([]);
    return bolt;
  }

  get id(): BoltId {
    return this.host.signer.id;
  }

  get net(): NetPort {
    return required(this.#net, "it has not started");
  }

  /** As a peer that is not dialled. */
  get withoutAddress(): PeerAddress {
    return { ...this.host.address, grpc: [] };
  }

  follow(peers: readonly PeerAddress[], changes: Partial<Keyring> = {}): void {
    const keyring = { self: this.id, genesis, authors: new Map(), peers, departed: new Map() };
    this.net.followKeyring({ ...keyring, version: ++this.#version, ...changes });
  }

  send(to: CarriedBolt, frame: Frame): void {
    this.net.send(to.id, packet(frame, encodeFrame));
  }

  /** Returns the list to which each outcome of this call is added. */
  call(to: CarriedBolt, frame: Frame, timeout = longTimeout): Outcome[] {
    return this.#outcomesOf((done) => this.net.call(to.id, packet(frame, encodeFrame), timeout, done));
  }

  join(to: JoinAddress, frame: Frame, timeout = longTimeout): Outcome[] {
    return this.#outcomesOf((done) => this.net.join(to, packet(frame, encodeFrame), timeout, done));
  }

  push(to: EnvoyId, timeout = longTimeout): boolean[] {
    const outcomes: boolean[] = [];
    this.net.push(to, timeout, (isDelivered) => outcomes.push(isDelivered));
    expect(outcomes, "an outcome before the push has returned").toEqual([]);
    return outcomes;
  }

  /** Waits until its last notice about the peer says so. */
  sees(peer: CarriedBolt, state: "up" | "down"): Promise<void> {
    const last = (): boolean | undefined => this.links.findLast((link) => link.peer === peer.id)?.isUp;
    return this.#world.until(`the link is ${state}`, () => last() === (state === "up"));
  }

  /** A call and its answer: what either has sent on the stream before has arrived by then. Leaves no request. */
  async roundTrip(to: CarriedBolt): Promise<void> {
    const outcomes = this.call(to, numbered(999_000));
    const at = (): number => to.requests.findIndex(({ frame }) => frame.type === "copy" && frame.from === 999_000);
    await this.#world.until("the call arrives", () => at() >= 0 || outcomes.length > 0);
    to.requests.splice(at(), 1)[0]?.answer(numbered(999_001));
    expect(await ended(this.#world, outcomes)).toEqual([{ reply: numbered(999_001) }]);
  }

  #outcomesOf(ask: (done: (outcome: CarrierOutcome) => void) => void): Outcome[] {
    const outcomes: Outcome[] = [];
    ask((outcome) => {
      this.order.push("outcome");
      outcomes.push(
        outcome.ok ? { reply: frameOf(outcome.reply) } : { why: outcome.why, perhapsDone: outcome.perhapsDone },
      );
    });
    expect(outcomes, "an outcome before the call has returned").toEqual([]);
    return outcomes;
  }

  #arrivals(): Arrivals {
    return {
      onLink: (peer, isUp) => {
        this.order.push(isUp ? "up" : "down");
        this.links.push({ peer, isUp });
      },
      onMessage: (peer, arrival) => {
        this.order.push("message");
        this.messages.push({ peer, frame: frameOf(arrival) });
      },
      onRequest: (from, arrival, timeout, answer) => {
        this.order.push("request");
        const frame = frameOf(arrival);
        this.requests.push({ from, frame, timeout, answer: (reply) => answer(packet(reply, encodeFrame)) });
      },
      onDatagram: (arrival, source) => void this.datagrams.push({ arrival, source }),
      onAgent: (envoy, arrival, answer) => {
        const request = "message" in arrival ? arrival.message : decodeAgentRequest(arrival.bytes, signatures);
        const encoded = (reply: AgentReply): Packet<AgentReply> => packet(reply, encodeAgentReply);
        this.questions.push({ envoy, request: readable(request), answer: (reply) => answer(encoded(reply)) });
      },
      onVanished: (envoy) => void this.vanished.push(envoy),
      onForeign: () => undefined,
      onDuplicate: () => undefined,
    };
  }
}

/** Two bolts with a link. Only the first dials, so there is one stream from the beginning. */
export async function linkedPair(world: World): Promise<[CarriedBolt, CarriedBolt]> {
  const a = await CarriedBolt.start(world);
  const b = await CarriedBolt.start(world);
  b.follow([a.withoutAddress]);
  a.follow([b.host.address]);
  await a.sees(b, "up");
  await b.sees(a, "up");
  return [a, b];
}

/** The list, once it has an entry. */
export async function ended<T>(world: World, outcomes: readonly T[]): Promise<readonly T[]> {
  await world.until("an outcome", () => outcomes.length > 0);
  return outcomes;
}

/** The entry at that place, once it is there. */
export async function entry<T>(world: World, list: readonly T[], at: number): Promise<T> {
  await world.until(`entry ${at}`, () => list.length > at);
  return required(list[at], "it was there a moment ago");
}

function frameOf(arrival: Received<Frame>): Frame {
  return "message" in arrival ? arrival.message : readable(decodeFrame(new Uint8Array(arrival.bytes), signatures));
}

function readable<T>(decoded: T | Malformed): T {
  if (decoded instanceof Malformed) throw decoded;
  return decoded;
}
