/**
 * The interfaces through which a driver performs a bolt's effects: clock, disk and network. Simulator and production
 * differ only in how they implement them. Outcomes come through callbacks; each is called exactly once, and never
 * before the method that took it has returned.
 */
import type { BoltId, EnvoyId } from "../kernel/id.ts";
import type { Micros } from "../kernel/time.ts";
import type { CopyOperation, CopyOutcome, LoadPage, LoadQuery, StoreFailure, Write } from "../protocol/durable.ts";
import type { Keyring, PeerAddress } from "../bolt/machine.ts";
import type { CallFailure, JoinAddress, Note } from "../rooms/context.ts";
import type { Frame } from "../wire/frame.ts";
import type { DatagramMessage, Packet, Received } from "./codec.ts";
import type { FileOperation, FileOutcome } from "../protocol/files.ts";

/** Monotonic time in whole microseconds and wall time in ms. */
export interface ClockPort {
  now(): Micros;
  wallMs(): number;
}

/**
 * Durable state. Batches complete in order; after one failure every later one fails. A later batch may build on the lost
 * one, and the disk would then hold a state that the bolt was never in.
 */
export interface StorePort {
  commit(writes: readonly Write[], done: (failure: StoreFailure | null) => void): void;
  load(query: LoadQuery, done: (page: LoadPage) => void): void;
}

/** The store of the files that policies name. A failed operation does not affect later ones. */
export interface FilePort {
  perform(operation: FileOperation, done: (outcome: FileOutcome) => void): void;
}

/** How a server that has lost its database finds its standby. */
export interface StandbyContact {
  readonly genesis: string;
  readonly standby: PeerAddress;
}

/** The copies of other bolts' databases. The operations on one copy complete in order. */
export interface CopiesPort {
  /** If `bolt` is this server itself, a finished seed (a full copy) becomes its own database at the next start. */
  perform(bolt: BoltId, operation: CopyOperation, done: (outcome: CopyOutcome) => void): void;
  /** Ends the bolt, and starts it anew from the disk. */
  restart(): void;
  /** The contact is stored beside the server's key, so that it survives the loss of the database. */
  contact(): StandbyContact | null;
  remember(contact: StandbyContact | null): void;
  /** Overrides the number of records in one page of a seed, for small simulations. */
  readonly pageRecords?: number;
}

export type CarrierOutcome =
  | { readonly ok: true; readonly reply: Received<Frame> }
  | ({ readonly ok: false } & CallFailure);

export interface NetPort {
  /** Sends to the multicast group; the datagram may be lost. */
  multicast(datagram: Packet<DatagramMessage>): void;
  /** Sends on the open stream to that bolt; the frame is dropped when there is none. */
  send(to: BoltId, frame: Packet<Frame>): void;
  /**
   * A call on the open stream; ends by itself after `timeout`. That of a transfer is prolonged by the bytes that come from
   * that bolt (kernel/transfer.ts). Its frames may take the bulk connection (bulk-route.ts), so other frames can overtake
   * them, those of transfers too.
   */
  call(
    to: BoltId,
    frame: Packet<Frame>,
    timeout: Micros,
    done: (outcome: CarrierOutcome) => void,
    isTransfer?: boolean,
  ): void;
  /** A call to a join port; a wrong pin is found before anything is sent. */
  join(to: JoinAddress, frame: Packet<Frame>, timeout: Micros, done: (outcome: CarrierOutcome) => void): void;
  /** Asks an agent on its open stream to check in now, or for a dry run; true when it has acknowledged in time. */
  push(to: EnvoyId, timeout: Micros, done: (isDelivered: boolean) => void, dryRun?: number): void;
  /** Ends the open stream to that bolt. Another is dialled, as after any end. */
  hangUp?(to: BoltId, why: string): void;
  /** From now on, keeps streams open to the peers of this keyring. */
  followKeyring(keyring: Keyring): void;
}

/** Fresh random bytes: seeds of keys and of the machine. */
export type RandomPort = (lengthBytes: number) => Uint8Array;

export interface Ports {
  readonly clock: ClockPort;
  readonly store: StorePort;
  readonly files: FilePort;
  /** Without this port nothing is copied, whatever `peers` says. */
  readonly copies?: CopiesPort;
  readonly net: NetPort;
  readonly randomBytes: RandomPort;
  /** Asks for a call of `Driver.onDue` at that moment, replacing any earlier request; undefined cancels it. */
  wake(at: Micros | undefined): void;
  note(note: Note): void;
  /** Called when the machine has shut down cleanly. */
  stopped(): void;
}
