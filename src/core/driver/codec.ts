/**
 * Decodes and checks incoming messages before the machine sees them, and encodes outgoing ones. One codec belongs to
 * one driver.
 */
import type { Keyring, StateMachine } from "../bolt/machine.ts";
import type { AgentReply, AgentRequest } from "../fleet-model/agent.ts";
import { Bug, required } from "../kernel/assert.ts";
import type { Malformed } from "../kernel/bytes.ts";
import type { BoltId, EnvoyId, RowId } from "../kernel/id.ts";
import type { Micros } from "../kernel/time.ts";
import type { PeerNotification } from "../protocol/peer.ts";
import { decodeAgentRequest, replySealer } from "../wire/agent-frames.ts";
import {
  datagramKeys,
  foreignTag,
  frameDatagram,
  genesisTagOf,
  signedBytesOf,
  signHint,
  type DatagramKeys,
  type DropReason,
} from "../wire/datagram.ts";
import type { Frame } from "../wire/frame.ts";
import { decodeFrame, sealFrame } from "../wire/frames.ts";
import { DatagramGate } from "../wire/gate.ts";
import type { Signer, Verifier } from "../wire/signatures.ts";

export type DatagramResult =
  | { readonly ok: true; readonly message: PeerNotification }
  | { readonly ok: false; readonly foreign?: { readonly tag: string; readonly from: string } };

export class Codec {
  readonly #verifier: Verifier;
  readonly #strangersVerifier: Verifier;
  readonly #spannerId: string;
  readonly #gate: DatagramGate = new DatagramGate();
  #keys: DatagramKeys | null = null;
  #unreadable = 0;

  /** `strangers` verifies the signatures of senders that are not on the roster. */
  constructor(verifier: Verifier, spannerId: string, strangers: Verifier = verifier) {
    this.#verifier = verifier;
    this.#strangersVerifier = strangers;
    this.#spannerId = spannerId;
  }

  /** Encodes a frame. The encoders are arrow functions so that they can be passed as callbacks. */
  readonly encode = (frame: Frame): Uint8Array => sealFrame(frame);

  /** Encodes a datagram; a hint is signed here. Only members send datagrams, so `follow` has set the keys by then. */
  encodeDatagram(message: DatagramMessage, self: Signer): Uint8Array {
    const keys = required(this.#keys, "datagrams are sent by members only");
    if (message.type === "beacon") return frameDatagram("beacon", signedBytesOf(message.beacon), keys);
    if (message.type === "hint") return frameDatagram("hint", signHint(message.hint, self), keys);
    throw new Bug(`a ${message.type} does not go into a datagram`);
  }

  /** Derives the datagram keys of the spanner with this genesis; null forgets them. */
  follow(genesis: RowId | null): void {
    if (genesis === null) this.#keys = null;
    else if (this.#keys?.genesis !== genesis) this.#keys = datagramKeys(genesis, this.#spannerId);
  }

  /** Decodes a frame from a member. The bytes are untrusted. */
  read(arrival: Received<Frame>): Frame | Malformed {
    return "message" in arrival ? arrival.message : decodeFrame(arrival.bytes, this.#verifier);
  }

  /** Decodes a frame from a bolt that may not be on the roster, or from a joining server (`sender` is null). */
  readFromPeer(sender: BoltId | null, arrival: Received<Frame>, keyring: Keyring): Frame | Malformed {
    const isMember = sender !== null && keyring.authors.has(sender);
    if (isMember || "message" in arrival) return this.read(arrival);
    return decodeFrame(arrival.bytes, this.#strangersVerifier);
  }

  readonly encodeAgentReply: (reply: AgentReply) => Uint8Array = replySealer();

  /** Decodes the request of an agent. The bytes are untrusted. */
  readAgentRequest(
    arrival: Received<AgentRequest>,
    envoy: EnvoyId,
    machine: Pick<StateMachine<unknown>, "ledger">,
  ): AgentRequest | Malformed {
    if ("message" in arrival) return arrival.message;
    return decodeAgentRequest(arrival.bytes, this.#verifier, () => machine.ledger?.receiptOf(envoy));
  }

  /** Decodes and checks a datagram. One that fails a check is counted and dropped without an answer. */
  readDatagram(arrival: Received<DatagramMessage>, keyring: Keyring, now: Micros, source: string): DatagramResult {
    if (keyring.genesis === null) return this.#gate.drop("foreign");
    this.follow(keyring.genesis as RowId);
    const keys = required(this.#keys, "a genesis gives keys");
    if ("message" in arrival) return this.#checkMessage(arrival.message, keys, keyring, now, source);
    const judged = this.#gate.readDatagram(arrival.bytes, keys, keyring.authors, this.#verifier, now);
    if (judged.ok || judged.why !== "foreign-spanner") return judged;
    return { ok: false, foreign: { tag: foreignTag(arrival.bytes), from: source } };
  }

  /** Counts a message on a stream that could not be read. */
  countUnreadable(): void {
    this.#unreadable++;
  }

  /** Drops by reason, for metrics. */
  drops(): ReadonlyMap<DropReason | "spoiled", number> {
    return new Map<DropReason | "spoiled", number>([...this.#gate.drops(), ["spoiled", this.#unreadable]]);
  }

  /** Checks a datagram that arrived by reference, as in simulations, and so was not checked as bytes. */
  #checkMessage(
    message: DatagramMessage,
    keys: DatagramKeys,
    keyring: Keyring,
    now: Micros,
    source: string,
  ): DatagramResult {
    if (message.type === "hint")
      return message.hint.genesis === keys.genesis ? { ok: true, message } : this.#gate.drop("foreign");
    if (message.type !== "beacon") return this.#gate.drop("malformed");
    const { genesis } = message.beacon.message;
    if (genesis !== keys.genesis) return { ok: false, foreign: { tag: genesisTagOf(genesis), from: source } };
    const refused = this.#gate.judgeStamp(message.beacon.message, keyring.authors, now);
    return refused === undefined ? { ok: true, message } : this.#gate.drop(refused);
  }
}

export type DatagramMessage = Extract<Frame, { type: "notification" }>["message"];

/**
 * An outgoing message. Its bytes are made at the first call of `bytes`, and only where a carrier wants them: a
 * simulation that passes packets by reference never encodes, and the far side of a real carrier decodes and checks.
 */
export interface Packet<Message> {
  readonly message: Message;
  bytes(): Uint8Array;
}

/** A message as it arrives: by reference from a trusted carrier, or as bytes that anyone may have sent. */
export type Received<Message> = { readonly message: Message } | { readonly bytes: Uint8Array };

/** A packet whose bytes are made by `encode`, at most once. */
export function packet<Message>(message: Message, encode: (message: Message) => Uint8Array): Packet<Message> {
  let made: Uint8Array | undefined;
  return { message, bytes: () => (made ??= encode(message)) };
}
