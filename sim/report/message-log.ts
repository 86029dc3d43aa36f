/**
 * Records every message between simulated bolts for the HTML report, with its fate: when it arrived, or what stopped
 * it. A message is entered as lost when it is sent, with the reason that applies if nothing more is heard of it. The
 * reason is replaced when the message reaches the other machine, and cleared when the bolt takes it.
 */
import type { Effect, Input } from "../../src/core/bolt/machine.ts";
import type { DatagramMessage, Packet, Received } from "../../src/core/driver/codec.ts";
import { Malformed } from "../../src/core/kernel/bytes.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Frame } from "../../src/core/wire/frame.ts";
import { decodeFrame } from "../../src/core/wire/frames.ts";
import type { DatagramFate, LoopEvent, NetworkProbe, SentFrame } from "../loop/probe.ts";
import type { Delivery } from "../world/connection.ts";
import { events, nobody } from "../world/kinds.ts";
import type { LinkRule } from "../world/link-conditions.ts";
import type { SimWorld } from "../world/world.ts";
import { cutsStreams, type FaultLanes } from "./fault-lanes.ts";
import type { HistoryMessage } from "./history.ts";
import type { Content, Wording } from "./wording.ts";

export const messagesMax = 500_000;
const underWay = "it was still on its way at the end";

type LinkEffect = LinkRule["effect"];
const slowsDatagrams = ({ type }: LinkEffect): boolean => type === "delay" || type === "reorder";
const slowsStreams = (effect: LinkEffect): boolean =>
  effect.type === "delay" || cutsStreams(effect) || (effect.type === "loss" && !effect.multicastOnly);

export class MessageLog implements NetworkProbe {
  readonly messages: HistoryMessage[] = [];
  isRecording = false;
  readonly #world: SimWorld;
  readonly #wording: Wording;
  readonly #faults: FaultLanes;
  /** The messages that have not arrived yet. A datagram is keyed by the event of its arrival, a frame by its object. */
  readonly #underWay = new Map<number | SentFrame, HistoryMessage>();
  /** The open call to a join port, by the machine that asks. */
  readonly #joins = new Map<number, { readonly call: number; readonly message: HistoryMessage }>();
  /** The message that arrives in the current event. */
  #arriving: HistoryMessage | undefined;

  constructor(world: SimWorld, wording: Wording, faults: FaultLanes) {
    this.#world = world;
    this.#wording = wording;
    this.#faults = faults;
  }

  onDatagram(from: number, to: number, packet: Packet<DatagramMessage>, fate: DatagramFate): void {
    if (!this.isRecording) return;
    const by = (type: LinkEffect["type"]): string =>
      this.#faults.onLink(from, to, (one) => one.type === type && !("carries" in one && one.carries === "streams"));
    const add = (lost: string): HistoryMessage => this.#add(from, to, "multicast ", packet.message, lost);
    if (typeof fate === "string") add(`the multicast was dropped by ${by(fate)}`);
    else if (!("message" in fate) && fate.bytes !== packet.bytes()) add(`it was damaged by ${by("corrupt")}`);
    else this.#expect(this.#world.loop.lastScheduled(), add(underWay), slowsDatagrams);
  }

  onFrame(from: number, to: number, frame: SentFrame): void {
    if (!this.isRecording) return;
    const cut = this.#faults.onLink(from, to, cutsStreams);
    const lost = cut === "" ? "its stream or the run ended first" : `the stream was blocked by ${cut}`;
    this.#expect(frame, this.#addFrame(from, to, frame.packet, lost), slowsStreams);
  }

  onNoStream(from: number, key: string, packet: Packet<Frame>): void {
    const to = this.#world.byId(key as BoltId)?.index;
    if (!this.isRecording || to === undefined) return;
    this.#addFrame(
      from,
      to,
      packet,
      `no stream was open: ${this.#faults.obstacle(from, to) ?? "none had been dialed yet"}`,
    );
  }

  /** The message that arrives in this event, if any. It counts as lost until the bolt takes it. */
  beforeEvent({ kind, sequence, payload, timeUs }: LoopEvent): HistoryMessage | undefined {
    const delivery = kind === events.frame ? (payload as Delivery) : null;
    const key = delivery?.message ?? sequence;
    const message = (this.#arriving = this.#underWay.get(key));
    if (message === undefined) return undefined;
    this.#underWay.delete(key);
    message.arrival = [timeUs, sequence];
    const process = this.#world.processes[message.to];
    const stopped = this.#faults.whyNotRunning(message.to);
    const unread = process?.isPaused() === true ? `it lay unread while ${stopped ?? ""}` : stopped;
    const why = unread ?? (delivery === null ? this.#whyIgnored(message) : whyUndelivered(delivery));
    message.lost = why === null ? null : this.#wording.intern(why);
    return message;
  }

  /**
   * Marks the arriving message as taken by its bolt. Also records requests to join and their replies: these travel over
   * no stream, so they show only in the inputs and effects of the two bolts.
   */
  onInput(bolt: number, input: Input, effects: readonly Effect[]): void {
    if (input.type === "message" && this.#arriving?.to === bolt) this.#arriving.lost = null;
    // The last number of a simulated source address is the index of the machine that asks.
    if (input.type === "request" && input.from.type === "anonymous")
      this.#arrive(this.#joins.get(Number(input.from.source.split(".").at(-1)))?.message);
    const join = this.#joins.get(bolt);
    if (input.type === "reply" && input.call === join?.call && join.message.arrival !== null) {
      const { outcome } = input;
      const why = this.#faults.obstacle(bolt, join.message.to) ?? "it did not come in time";
      const reply = this.#add(join.message.to, bolt, "reply ", outcome.ok ? outcome.reply : { type: "join" }, why);
      if (outcome.ok) this.#arrive(reply);
    }
    if (input.type === "start") this.#joins.delete(bolt);
    for (const effect of effects) {
      if (effect.type !== "call" || !("url" in effect.to)) continue;
      const { url } = effect.to;
      const to = this.#world.processes.findIndex(({ config }) => config.addresses.api.includes(url));
      if (to === nobody) continue;
      const why = this.#faults.obstacle(bolt, to) ?? "the connection to the join port failed";
      this.#joins.set(bolt, { call: effect.call, message: this.#add(bolt, to, "request ", { type: "join" }, why) });
    }
  }

  #arrive(message: HistoryMessage | undefined): void {
    if (message === undefined) return;
    message.arrival = [this.#world.loop.nowUs, this.#world.loop.event()];
    message.lost = null;
  }

  /** The likely reason why a running bolt does not take a datagram that has reached it. */
  #whyIgnored({ from, to }: HistoryMessage): string {
    const sender = this.#world.processes[from];
    const keyring = this.#world.processes[to]?.keyring();
    if ((keyring?.genesis ?? null) === null) return "the receiver was in no spanner";
    if (sender?.isUp() === true && sender.genesis() !== keyring?.genesis) return "the receiver was in another spanner";
    if (sender !== undefined && keyring?.authors.has(sender.id) !== true)
      return "the sender was not on the receiver's roster";
    return "the receiver set it aside as known, too frequent or one part of several";
  }

  /** Waits for the arrival of a message, and notes the faults that delay it. */
  #expect(key: number | SentFrame, message: HistoryMessage, slows: (effect: LinkEffect) => boolean): void {
    const faults = this.#faults.onLink(message.from, message.to, slows);
    if (faults !== "") message.slowed = this.#wording.intern(faults);
    this.#underWay.set(key, message);
  }

  #addFrame(from: number, to: number, packet: Received<Frame>, lost: string): HistoryMessage {
    const frame = "message" in packet ? packet.message : decodeFrame(packet.bytes, this.#world.signatures);
    if (frame instanceof Malformed) return this.#add(from, to, "", { type: "unreadable" }, lost);
    if (frame.type === "request") return this.#add(from, to, "request ", frame.request, lost);
    if (frame.type === "reply") return this.#add(from, to, "reply ", frame.reply, lost);
    return this.#add(from, to, "", frame.type === "copy" ? frame : frame.message, lost);
  }

  #add(from: number, to: number, prefix: string, content: Content, lost: string): HistoryMessage {
    const { loop } = this.#world;
    const wording = this.#wording;
    const message: HistoryMessage = {
      atUs: loop.nowUs,
      event: loop.event(),
      from,
      to,
      text: wording.intern(prefix + wording.contentText(content)),
      topics: wording.topicsOf(content),
      arrival: null,
      lost: wording.intern(lost),
    };
    if (this.messages.length < messagesMax) this.messages.push(message);
    return message;
  }
}

function whyUndelivered({ connection, side, message }: Delivery): string | null {
  const { isUp, isAnnounced, epoch, endpoint } = connection.ends[side];
  if (!connection.isOpen || !isUp || epoch !== endpoint.epoch()) return "its stream was closed before it arrived";
  return message.type === "say" && !isAnnounced ? "the sender was not on the receiver's roster" : null;
}
