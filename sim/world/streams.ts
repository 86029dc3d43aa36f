/**
 * The streams between all machines: dialling, handshakes, lost connections, and streams of strangers (bolts that the
 * accepting bolt does not have as peers).
 *
 *   wanted --dial, address by address--> hello --both in one spanner, not removed--> open
 *     ^                                    | refused, wrong key, nobody there, cut                |
 *     '------------- wait, longer each time, with jitter <--------------------- gone <------------'
 *
 * Addresses that gave no connection are also probed, by the same schedule as in a real server.
 */
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Keyring, PeerAddress } from "../../src/core/bolt/machine.ts";
import type { Packet, Received } from "../../src/core/driver/codec.ts";
import type { Frame } from "../../src/core/wire/frame.ts";
import type { CarrierOutcome } from "../../src/core/driver/ports.ts";
import { Probes, type Route } from "../../src/core/driver/probes.ts";
import {
  EndedStreams,
  hangs,
  redialTimes,
  unreportedFailures,
  waitAfterFailure,
} from "../../src/core/driver/redial.ts";
import { millisecondUs, type Micros } from "../../src/core/kernel/time.ts";
import { randomStreams } from "./sim-random.ts";
import { Connection, connectTimeoutUs, type Delivery, type NetworkContext } from "./connection.ts";
import type { Endpoint } from "./endpoint.ts";
import { events, nobody } from "./kinds.ts";
import { boltsMax } from "./link-conditions.ts";
import { breaksTls, throughMemory } from "./flipped-bits.ts";

const noSuchHostUs = 50_000;
const noAnswer = "it does not answer";

/** The streams of one machine, and the peers it has to reach. */
interface OwnStreams {
  keyring: Keyring;
  /** The peers that the keyring names, with their addresses. */
  readonly peers: Map<BoltId, PeerAddress>;
  /** The stream to each other bolt. It stays here until this machine notices that it is closed. */
  readonly current: Map<BoltId, Connection>;
  /** The peers that are being dialled or are about to be, with the time at which that was planned. */
  readonly dialling: Map<BoltId, number>;
  /** How many times in a row dialling each peer has failed. The wait doubles with each failure. */
  readonly failures: Map<BoltId, number>;
  readonly ended: Map<BoltId, EndedStreams>;
  readonly probes: Probes;
}

/** The world's services for streams: finding machines, and frames for strangers. */
export interface Directory {
  byAddress(address: string): Endpoint | undefined;
  /** The refusal of a forbidden request of a stranger; null for an allowed one. */
  refuseStranger(frame: Received<Frame>): Packet<Frame> | null;
  /** The row that ended a bolt's membership, to be sent to that bolt when it dials; null when there is none. */
  packRow(keyring: Keyring, bolt: BoltId): Received<Frame> | null;
}

export class Streams {
  readonly #network: NetworkContext;
  readonly #directory: Directory;
  readonly #links = new Map<number, OwnStreams>();
  readonly #open = new Set<Connection>();

  constructor(network: NetworkContext, directory: Directory) {
    this.#network = network;
    this.#directory = directory;
  }

  /**
   * Follows a bolt's keyring: dials new peers, closes streams to former ones, and announces streams of strangers that
   * became peers.
   */
  followKeyring(endpoint: Endpoint, keyring: Keyring): void {
    const links = this.#linksOf(endpoint, keyring);
    links.keyring = keyring;
    links.peers.clear();
    for (const peer of keyring.peers) links.peers.set(peer.bolt, peer);
    endpoint.noteLinks((noted, nowMs) => keyring.peers.forEach(({ bolt }) => noted.onKnown(bolt, nowMs)));
    for (const [peer, connection] of links.current) {
      const end = connection.ends[connection.sideOf(endpoint.index)];
      if (!links.peers.has(peer) && end.isAnnounced)
        this.#close(connection, connection.sideOf(endpoint.index), "not wanted");
      else if (links.peers.has(peer) && !end.isAnnounced && end.isUp) this.#announce(connection, endpoint, "accepted");
    }
    for (const peer of links.peers.keys()) this.#dialSoon(endpoint, peer, 0);
  }

  send(from: Endpoint, to: BoltId, packet: Packet<Frame>): void {
    const connection = this.#current(from, to);
    if (connection !== undefined) connection.send(from.index, packet);
    else this.#network.loop.probe?.network?.onNoStream(from.index, to, packet);
  }

  call(
    from: Endpoint,
    to: BoltId,
    packet: Packet<Frame>,
    timeout: Micros,
    done: (outcome: CarrierOutcome) => void,
    isTransfer = false,
  ): void {
    const connection = this.#current(from, to);
    if (connection?.carries(packet) === true) return connection.call(from.index, packet, timeout, done, isTransfer);
    const { loop } = this.#network;
    loop.probe?.network?.onNoStream(from.index, to, packet);
    const epoch = from.epoch();
    loop.schedule(loop.nowUs, events.stream, from.index, nobody, () => {
      if (epoch === from.epoch()) from.run(() => done({ ok: false, why: "unreachable", perhapsDone: false }));
    });
  }

  hangUp(from: Endpoint, to: BoltId, why: string): void {
    const connection = this.#current(from, to);
    if (connection !== undefined) this.#close(connection, connection.sideOf(from.index), why);
  }

  deliver({ connection, side, message }: Delivery): void {
    const arrived = this.#network.conditions.hasFaults() ? this.#afterDamage(connection, side, message) : message;
    if (arrived !== null) connection.deliver(side, arrived, (frame) => this.#directory.refuseStranger(frame));
  }

  /** A bit that flips on the network makes TLS end the stream. One that flips in memory reaches the decoder. */
  #afterDamage(connection: Connection, side: 0 | 1, message: Delivery["message"]): Delivery["message"] | null {
    const to = connection.ends[side].endpoint.index;
    const from = connection.peerOf(to).index;
    if (breaksTls(this.#network, from, to)) {
      this.#close(connection, side, "bad record mac");
      return null;
    }
    if (this.#network.conditions.link(from, to).badMemoryPerMillion === 0) return message;
    if (message.type !== "reply") {
      const bytes = throughMemory(this.#network, from, to, message.packet.bytes());
      return { ...message, packet: { message: message.packet.message, bytes: () => bytes } };
    }
    const { packet } = message;
    return "message" in packet
      ? message
      : { ...message, packet: { bytes: throughMemory(this.#network, from, to, packet.bytes) } };
  }

  /** Closes the streams of a process that is gone. After a power cut the peers notice only the silence. */
  onExit(endpoint: Endpoint, withPower: boolean): void {
    const links = this.#links.get(endpoint.index);
    this.#links.delete(endpoint.index);
    for (const connection of links?.current.values() ?? []) {
      const side = connection.sideOf(endpoint.index);
      connection.fallSilent();
      if (!withPower) this.#close(connection, side, "connection reset");
      else this.#after(connection.patienceUs(), endpoint.index, () => this.#close(connection, null, hangs.stream));
    }
  }

  /** Follows a change of the link conditions, or a pause or resume of a process. */
  onConditions(): void {
    for (const connection of this.#open) {
      const before = connection.cutSinceUs;
      connection.onConditions();
      if (connection.cutSinceUs === null || before !== null) continue;
      const sinceUs = connection.cutSinceUs;
      this.#after(connection.patienceUs(), connection.ends[0].endpoint.index, () => {
        if (connection.cutSinceUs === sinceUs) this.#close(connection, null, hangs.stream);
      });
    }
  }

  /** Whether a stream to that bolt is open and works in both directions. */
  isLinked(from: Endpoint, to: BoltId): boolean {
    const connection = this.#current(from, to);
    return connection?.isOpen === true && connection.cutSinceUs === null;
  }

  /** The age of the working stream to that bolt, µs; -1 without one. */
  linkedForUs(from: Endpoint, to: BoltId): number {
    const connection = this.isLinked(from, to) ? this.#current(from, to) : undefined;
    return connection === undefined ? -1 : this.#network.loop.nowUs - connection.openedUs;
  }

  #current(from: Endpoint, to: BoltId): Connection | undefined {
    const connection = this.#links.get(from.index)?.current.get(to);
    return connection?.ends[connection.sideOf(from.index)].isUp === true ? connection : undefined;
  }

  #linksOf(endpoint: Endpoint, keyring: Keyring): OwnStreams {
    const held = this.#links.get(endpoint.index);
    if (held !== undefined) return held;
    const made: OwnStreams = {
      keyring,
      peers: new Map(),
      current: new Map(),
      dialling: new Map(),
      failures: new Map(),
      ended: new Map(),
      probes: new Probes({
        nowMs: () => this.#network.loop.nowUs / millisecondUs,
        after: (waitMs, action) =>
          this.#after(waitMs * millisecondUs, endpoint.index, () => {
            if (this.#links.get(endpoint.index) === made) action();
          }),
        probe: (route) => this.#probe(endpoint, made, route),
      }),
    };
    this.#links.set(endpoint.index, made);
    return made;
  }

  #dialSoon(endpoint: Endpoint, peer: BoltId, waitMs: number): void {
    const links = this.#links.get(endpoint.index);
    if (links === undefined || links.dialling.has(peer) || links.current.has(peer)) return;
    links.dialling.set(peer, this.#network.loop.nowUs);
    const waitUs = waitMs * millisecondUs;
    const jitterUs = this.#network.random.below(randomStreams.dial, endpoint.index, 20_000 + Math.floor(waitUs / 2));
    this.#after(waitUs + jitterUs, endpoint.index, () => this.#dial(endpoint, peer, links, 0));
  }

  /**
   * Tries the peer's address with the index `at`, and then the following ones. A process that has ended stops dialling,
   * because its `links` are discarded. `why` is the failure of the first address.
   */
  #dial(endpoint: Endpoint, peer: BoltId, links: OwnStreams, at: number, why?: string): void {
    if (this.#links.get(endpoint.index) !== links) return;
    if (endpoint.isPaused())
      return this.#after(connectTimeoutUs, endpoint.index, () => this.#dial(endpoint, peer, links, at, why));
    const address = links.peers.get(peer)?.grpc[at];
    if (links.current.has(peer)) return void links.dialling.delete(peer);
    if (address === undefined) return this.#failed(endpoint, peer, links, why ?? "it has no address");
    this.#tryRoute(endpoint, links, { peer, address }, (failure) => {
      if (failure === null) links.dialling.delete(peer);
      else this.#dial(endpoint, peer, links, at + 1, why ?? `${address}: ${failure}`);
    });
  }

  /** `done` gets null once a stream is open. Each kind of failure takes the time that it would on a real network. */
  #tryRoute(endpoint: Endpoint, links: OwnStreams, route: Route, done: (failure: string | null) => void): void {
    const target = this.#directory.byAddress(route.address);
    const blocked = (failure: string) => (): void => {
      if (!links.current.has(route.peer)) links.probes.onBlocked(route);
      done(failure);
    };
    if (target === undefined || target.index === endpoint.index)
      return this.#after(noSuchHostUs, endpoint.index, () => done("no such host"));
    if (this.#isCut(endpoint, target)) return this.#after(connectTimeoutUs, endpoint.index, blocked(noAnswer));
    const roundTripUs = this.#delayUs(endpoint, target) + this.#delayUs(target, endpoint);
    if (!target.isUp()) return this.#after(roundTripUs, endpoint.index, blocked("connection refused"));
    links.probes.onConnected(route);
    this.#after(roundTripUs * 1.5, endpoint.index, () => {
      if (this.#links.get(endpoint.index) !== links) return;
      if (target.isPaused()) return this.#after(connectTimeoutUs, endpoint.index, () => done(hangs.tls));
      if (endpoint.isPaused() || this.#isCut(endpoint, target))
        return this.#after(connectTimeoutUs, endpoint.index, blocked(noAnswer));
      done(this.#handshake(endpoint, target, route.peer, links) ? null : "it refuses this bolt");
    });
  }

  /** A probe that fails changes nothing, so it needs no event. */
  #probe(endpoint: Endpoint, links: OwnStreams, route: Route): void {
    if (links.peers.get(route.peer)?.grpc.includes(route.address) !== true) return links.probes.forget(route.peer);
    const target = this.#directory.byAddress(route.address);
    if (endpoint.isPaused() || target?.isUp() !== true || this.#isCut(endpoint, target)) return;
    this.#tryRoute(endpoint, links, route, () => undefined);
  }

  #failed(endpoint: Endpoint, peer: BoltId, links: OwnStreams, why: string): void {
    links.dialling.delete(peer);
    if (!links.peers.has(peer)) return;
    const failures = links.failures.get(peer) ?? 0;
    if (failures >= unreportedFailures) endpoint.noteLinks((noted, nowMs) => noted.onTrouble(peer, why, nowMs));
    links.failures.set(peer, failures + 1);
    this.#dialSoon(endpoint, peer, waitAfterFailure(redialTimes, failures));
  }

  /** Performs the handshake and opens the stream, unless one side refuses. Returns whether a stream is open then. */
  #handshake(dialler: Endpoint, acceptor: Endpoint, peer: BoltId, links: OwnStreams): boolean {
    const theirs = this.#links.get(acceptor.index);
    if (acceptor.id !== peer || theirs === undefined || !acceptor.isUp()) return false;
    if (theirs.keyring.genesis === null || theirs.keyring.genesis !== links.keyring.genesis) return false;
    // A bolt that left or was removed gets no stream, only the row that ended its membership.
    const departure = this.#directory.packRow(theirs.keyring, dialler.id);
    if (departure !== null) {
      dialler.run((driver) => driver.onMessage(peer, departure));
      return false;
    }
    // The other bolt may have been removed while it was being dialled.
    if (!links.peers.has(peer)) return false;
    if (links.current.get(peer)?.isOpen === true && theirs.current.get(dialler.id)?.isOpen === true) return true;
    this.#replace(dialler, links.current.get(peer));
    this.#replace(acceptor, theirs.current.get(dialler.id));
    const connection = new Connection(this.#network, dialler, acceptor);
    this.#open.add(connection);
    links.current.set(peer, connection);
    links.failures.delete(peer);
    theirs.current.set(dialler.id, connection);
    links.probes.onLinked(peer);
    theirs.probes.onLinked(dialler.id);
    connection.onConditions();
    this.#announce(connection, dialler, "dialled");
    if (theirs.peers.has(dialler.id)) this.#announce(connection, acceptor, "accepted");
    return true;
  }

  /** Closes an old stream to the same key that only one side still considers open. */
  #replace(endpoint: Endpoint, old: Connection | undefined): void {
    if (old?.isOpen === true) this.#close(old, null, "replaced");
    else old?.noticeNow(endpoint.index);
  }

  /** Tells the bolt at one end that its link to the other end is up. */
  #announce(connection: Connection, endpoint: Endpoint, why: string): void {
    const end = connection.ends[connection.sideOf(endpoint.index)];
    end.isAnnounced = true;
    const peer = connection.peerOf(endpoint.index).id;
    this.#after(0, endpoint.index, () => {
      if (end.isUp && end.epoch === endpoint.epoch()) tellLink(endpoint, peer, true, why);
    });
  }

  /**
   * Closes a stream. `by` is the side that closes it; with null both sides notice at once. When a side notices, its
   * bolt is told, and it dials again if the other bolt is still its peer.
   */
  #close(connection: Connection, by: 0 | 1 | null, why: string): void {
    if (!connection.isOpen) return;
    this.#open.delete(connection);
    connection.close(by, (side) => {
      const end = connection.ends[side];
      const { endpoint } = end;
      const peer = connection.peerOf(endpoint.index).id;
      const links = this.#links.get(endpoint.index);
      if (links === undefined || end.epoch !== endpoint.epoch()) return;
      if (links.current.get(peer) === connection) links.current.delete(peer);
      if (end.isAnnounced) tellLink(endpoint, peer, false, why);
      if (!links.peers.has(peer) || links.current.has(peer)) return;
      const ended = links.ended.getOrInsertComputed(peer, () => new EndedStreams());
      this.#dialSoon(endpoint, peer, ended.onEnded(redialTimes, this.#network.loop.nowUs / millisecondUs));
    });
  }

  #isCut(a: Endpoint, b: Endpoint): boolean {
    return this.#network.conditions.blocksConnection(a.index, b.index);
  }

  #delayUs(from: Endpoint, to: Endpoint): number {
    this.#network.conditions.strike(from.index, to.index, "delay");
    const link = this.#network.conditions.link(from.index, to.index);
    return (
      link.minUs + this.#network.random.below(randomStreams.delay, from.index * boltsMax + to.index, link.spanUs + 1)
    );
  }

  #after(delayUs: number, bolt: number, action: () => void): void {
    const { loop } = this.#network;
    loop.schedule(loop.nowUs + Math.round(delayUs), events.stream, bolt, nobody, action);
  }
}

/** Tells the health checks and the bolt of a process that a stream has come up or gone down. */
function tellLink(endpoint: Endpoint, peer: BoltId, isUp: boolean, why: string): void {
  endpoint.run((driver) => {
    endpoint.noteLinks((noted, nowMs) => noted.onLink(peer, isUp, why, nowMs));
    driver.onLink(peer, isUp, why);
  });
}
