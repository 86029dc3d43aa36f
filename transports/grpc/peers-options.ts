/** Options, events and times of a bolt's streams with its peers. */
import { redialTimes, type RedialTimes } from "../../src/core/driver/redial.ts";
import { silenceTimes, type SilenceTimes } from "../../src/core/driver/silence.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Departure } from "../../src/core/bolt/keyring.ts";
import { encodeFrame } from "../../src/core/wire/frames.ts";
import type { Signer, Verifier } from "../../src/core/wire/signatures.ts";
import { busyRefusal, strangerRefusal } from "../../src/core/wire/stream-refusals.ts";
import type { OutboxLimits } from "./outbox.ts";
import type { StreamEvents } from "./peer-stream.ts";
import { portTimes, type PortTimes } from "./port-watch.ts";
import type { ServerTls } from "./port.ts";

export interface PeersOptions {
  /** Empty: every address of the machine. */
  readonly host: string;
  /** 0: any free one. */
  readonly port: number;
  /** Connections at once; more are closed unread. */
  readonly connectionsMax?: number;
  /** `pin` is ignored: the port computes it from the certificate. */
  readonly tls: ServerTls & { readonly pin?: string };
  readonly self: Signer;
  readonly verifier: Verifier;
  readonly spannerId: string;
  readonly on: PeersEvents;
  readonly times?: Partial<PeerTimes>;
  readonly outbox?: OutboxLimits;
}

/** Messages come as bytes, not yet decoded. */
export interface PeersEvents extends Pick<StreamEvents, "onMessage" | "onRequest"> {
  /** `process` is the peer's process at the other end of that stream. */
  onLink(peer: BoltId, isUp: boolean, why: string, process: string): void;
  /** A peer refused us and showed the row that explains it. */
  onShown(peer: BoltId, departure: Departure): void;
  /** A bolt of another spanner of the same name was met at `remote`. `tag` is the tag of its genesis. */
  onForeign(tag: string, remote: string): void;
  /** Called for each failed attempt to connect, from the third in a row on. `isTooOld`: this bolt has refused it. */
  onTrouble(peer: BoltId, why: string, isTooOld: boolean): void;
}

/** All in ms. */
export interface PeerTimes extends RedialTimes, SilenceTimes, PortTimes {
  /** The time to connect to one address. */
  readonly connect: number;
  /** The time for the whole hello. */
  readonly greeting: number;
}

export interface PeersStats {
  readonly open: number;
  readonly strangers: number;
  readonly greetings: number;
  /** One-way messages dropped because a peer was too slow. */
  readonly dropped: number;
}

export const timesDefault: PeerTimes = {
  ...silenceTimes,
  connect: 3_000,
  greeting: 5_000,
  ...redialTimes,
  ...portTimes,
};
export const strangerReply = encodeFrame(strangerRefusal);
export const busyReply = encodeFrame(busyRefusal);
