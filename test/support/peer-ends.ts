/**
 * Bolts reduced to their peer streams: real sockets on loopback, real TLS, real signatures. What comes up is recorded,
 * and tests wait for records with a deadline, never for time to pass.
 */
import { onTestFinished } from "vitest";
import { X509Certificate, randomBytes } from "node:crypto";
import { join } from "node:path";
import type { Keyring, PeerAddress } from "../../src/core/bolt/machine.ts";
import { signerOf } from "../../src/core/driver/keys.ts";
import { sha256 } from "../../src/core/kernel/digest.ts";
import { toHex } from "../../src/core/kernel/hex.ts";
import type { BoltId, RowId } from "../../src/core/kernel/id.ts";
import { encodeUtf8 } from "../../src/core/kernel/utf8.ts";
import type { SignedRow } from "../../src/core/roster/row.ts";
import { createEd25519 } from "../../src/adapters/crypto/ed25519.ts";
import { openTls, type TlsMaterial } from "../../src/adapters/crypto/tls.ts";
import { encodeFrame } from "../../src/core/wire/frames.ts";
import type { Signer } from "../../src/core/wire/signatures.ts";
import { signRow } from "../../src/core/wire/rows.ts";
import { Agents } from "../../transports/grpc/agents.ts";
import { Peers } from "../../transports/grpc/peers.ts";
import type { PeersOptions } from "../../transports/grpc/peers-options.ts";
import { waitTimeoutMs } from "./timeouts.ts";
import { tempFolder } from "./temp-folder.ts";

export const signatures = createEd25519();
export const spannerId = "test-spanner";
export const genesis = toHex(sha256(encodeUtf8("genesis"))) as RowId;

/** Recorded events in order, and the tests that wait for one. */
export class EventRecorder<T> {
  readonly all: T[] = [];
  readonly #waiters = new Set<() => void>();

  add(one: T): void {
    this.all.push(one);
    for (const look of Array.from(this.#waiters)) look();
  }

  /** The first event that fits, past or future; rejects after a timeout. */
  async first(fits: (one: T) => boolean, what: string): Promise<T> {
    await this.until(() => this.all.some(fits), what);
    const found = this.all.find(fits);
    if (found === undefined) throw new Error("it was there a moment ago");
    return found;
  }

  /** Waits for a condition, which is checked after every event. */
  until(isSo: () => boolean, what: string): Promise<void> {
    return new Promise((resolve, reject) => {
      const look = (): void => {
        if (!isSo()) return;
        this.#waiters.delete(look);
        clearTimeout(timer);
        resolve();
      };
      const timer = setTimeout(() => {
        this.#waiters.delete(look);
        reject(new Error(`${what}: not in time, but ${shown(this.all).slice(0, 2_000)}`));
      }, waitTimeoutMs);
      this.#waiters.add(look);
      look();
    });
  }
}

function shown(all: readonly unknown[]): string {
  return JSON.stringify(all, (_name, value: unknown) => (typeof value === "bigint" ? `${value}` : value));
}

export type PeerEvent =
  | { readonly type: "link"; readonly peer: BoltId; readonly isUp: boolean; readonly why: string }
  | { readonly type: "say"; readonly peer: BoltId; readonly frame: string }
  | { readonly type: "request"; readonly peer: BoltId; readonly frame: string; readonly timeoutMs: number }
  | { readonly type: "shown"; readonly peer: BoltId; readonly row: RowId; readonly grounds?: readonly RowId[] }
  | { readonly type: "foreign"; readonly tag: string }
  | { readonly type: "trouble"; readonly why: string; readonly isTooOld?: true };

/** Makes the reply to a request; null for none. */
export type Responder = (frame: Uint8Array) => Uint8Array | null;

export interface PeerEndOptions extends Partial<Pick<PeersOptions, "times" | "outbox" | "spannerId">> {
  readonly self?: Signer;
  readonly tls?: TlsMaterial;
  readonly port?: number;
  readonly answer?: Responder;
}

/** Quick enough for tests, slow enough for a busy machine. */
const quick = { firstWait: 20, longestWait: 200 };

export class PeerEnd {
  readonly self: Signer;
  readonly tls: TlsMaterial;
  readonly port: number;
  readonly peers: Peers;
  readonly events: EventRecorder<PeerEvent>;

  private constructor(self: Signer, tls: TlsMaterial, port: number, peers: Peers, events: EventRecorder<PeerEvent>) {
    this.self = self;
    this.tls = tls;
    this.port = port;
    this.peers = peers;
    this.events = events;
  }

  static async open(order: PeerEndOptions = {}): Promise<PeerEnd> {
    const self = order.self ?? newSigner();
    const tls = order.tls ?? (await newTls());
    const events = new EventRecorder<PeerEvent>();
    const answer = order.answer ?? ((frame): Uint8Array => frame);
    const { peers, port, grpc } = await Peers.open({
      host: "127.0.0.1",
      port: order.port ?? 0,
      tls: { certChain: tls.certPem, key: tls.keyPem },
      self,
      verifier: signatures,
      spannerId: order.spannerId ?? spannerId,
      times: { ...quick, ...order.times },
      ...(order.outbox === undefined ? {} : { outbox: order.outbox }),
      on: {
        onLink: (peer, isUp, why) => events.add({ type: "link", peer, isUp, why }),
        onMessage: (peer, frame) => events.add({ type: "say", peer, frame: textOf(frame) }),
        onRequest: (peer, frame, timeout, reply) => {
          events.add({ type: "request", peer, frame: textOf(frame), timeoutMs: timeout / 1_000 });
          const given = answer(frame);
          if (given !== null) reply(given);
        },
        onShown: (peer, { row, grounds }) => {
          const ids = grounds?.map(({ message }) => message.id);
          events.add({ type: "shown", peer, row: row.message.id, ...(ids && { grounds: ids }) });
        },
        onForeign: (tag) => events.add({ type: "foreign", tag }),
        onTrouble: (_peer, why, isTooOld) => events.add({ type: "trouble", why, ...(isTooOld && { isTooOld }) }),
      },
    });
    // Peers ask the service for agents for the proof of a key.
    const agents = new Agents(grpc, { self, acceptsKey: () => false, onRequest: () => undefined });
    onTestFinished(() => agents.close());
    const end = new PeerEnd(self, tls, port, peers, events);
    onTestFinished(() => end.close());
    return end;
  }

  get id(): BoltId {
    return this.self.id;
  }

  /** Its address, as in its PROFILE. */
  address(changes: Partial<PeerAddress> = {}): PeerAddress {
    const ca = new X509Certificate(this.tls.caPem);
    return {
      bolt: this.id,
      grpc: [`127.0.0.1:${this.port}`],
      tlsPin: this.tls.pin,
      caCertificate: new Uint8Array(ca.raw),
      ...changes,
    };
  }

  keep(peers: readonly PeerAddress[], changes: Partial<Keyring> = {}): void {
    const keyring = { self: this.id, genesis, authors: new Map(), peers, departed: new Map(), version: 1 };
    this.peers.keep({ ...keyring, ...changes });
  }

  links(peer: BoltId): string[] {
    return this.events.all.flatMap((one) =>
      one.type === "link" && one.peer === peer ? [one.isUp ? "up" : one.why] : [],
    );
  }

  async linked(peer: BoltId): Promise<void> {
    await this.events.until(() => this.links(peer).at(-1) === "up", "link up");
  }

  async unlinked(peer: BoltId): Promise<string> {
    await this.events.until(() => !["up", undefined].includes(this.links(peer).at(-1)), "link down");
    return this.links(peer).at(-1) ?? "";
  }

  async close(): Promise<void> {
    await this.peers.close();
  }
}

/** A fresh key. */
export function newSigner(): Signer {
  return signerOf(signatures, signatures.generate(new Uint8Array(randomBytes(32))));
}

/** Two fresh keys, the smaller first. */
export function twoSigners(): [Signer, Signer] {
  const a = newSigner();
  const b = newSigner();
  return a.id < b.id ? [a, b] : [b, a];
}

const spareTls: TlsMaterial[] = [];

/** A CA and a server certificate that nothing else in this test has. They are slow to make, so later tests reuse them. */
export async function newTls(): Promise<TlsMaterial> {
  const tls = spareTls.pop() ?? (await makeTls("east.example.com"));
  onTestFinished(() => void spareTls.push(tls));
  return tls;
}

export function makeTls(hostname: string, ...sans: string[]): Promise<TlsMaterial> {
  const folder = join(tempFolder(), "tls");
  const path = (name: string): string => join(folder, name);
  const paths = { certFile: path("cert"), keyFile: path("key"), caFile: path("ca"), caKeyFile: path("ca_key") };
  return openTls(paths, { hostname, sans, nowMs: Date.now() });
}

/** Address without what a PROFILE would tell. */
export function unknownTls(address: PeerAddress): PeerAddress {
  return { ...address, tlsPin: null, caCertificate: new Uint8Array(0) };
}

/** A row that removes a key, signed by another. */
export function removal(of: BoltId, by: Signer): SignedRow {
  const head = { genesis, origin: by.id, incarnation: 1, seq: 2, prev: genesis, seen: genesis, rank: 2, wallMs: 0 };
  return signRow({ header: head, body: { kind: "remove", target: of, cut: [genesis] } }, by, signatures);
}

/** The frames that strangers may and may not send. */
export const presenting: Uint8Array = encodeFrame({
  type: "request",
  request: { type: "present-ancestry", rows: [], more: false },
});
export const asking: Uint8Array = encodeFrame({ type: "request", request: { type: "peer-view" } });

export function bytesOf(text: string): Uint8Array {
  return encodeUtf8(text);
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString("latin1");
}
