/**
 * Finds out soon that a peer can be reached again, while the waits between dials grow long (redial.ts). A probe is one
 * attempt at a bare TCP connection, which costs one packet while it fails. When it succeeds, the carrier dials.
 *
 * Only routes on which no connection came about are probed. A peer that accepts connections and then hangs or refuses
 * is left to the dials. The peers take turns, so the rate does not depend on how many peers are missing (RW-102).
 *
 *   probed in turn --missing for a quarter of an hour--> left to the dials
 *         '--------- another peer returns ---------------------'--> probed once more, ahead of the others
 */
import type { BoltId } from "../kernel/id.ts";

/** One way to a peer: an address from the roster, and an IP address of that name if the carrier looks names up. */
export interface Route {
  readonly peer: BoltId;
  readonly address: string;
  readonly ip?: string;
}

export interface ProbePorts<Way extends Route> {
  /** Monotonic time. */
  nowMs(): number;
  after(waitMs: number, action: () => void): void;
  probe(route: Way): void;
}

/** At this pace, the probes of all bolts bring a dead host about as many packets as their keepalives did before. */
const gapMs = 500;
/** Urgent probes are likely to succeed, so this gap limits the TLS handshakes that a bolt begins after a split. */
const urgentGapMs = 40;
const probedForMs = 15 * 60_000;
/** The most routes to one peer. A name may have another IP address at each look-up. */
const routesMax = 16;

interface Turn<Way> {
  readonly route: Way;
  readonly missingSinceMs: number;
  isUrgent: boolean;
}

export class Probes<Way extends Route = Route> {
  readonly #ports: ProbePorts<Way>;
  readonly #missingSinceMs = new Map<BoltId, number>();
  /** The blocked routes, in the order in which they are probed. */
  #turns: Turn<Way>[] = [];
  /** The wait for the next probe. A timer whose wait has been replaced does nothing. */
  #wait: { readonly isUrgent: boolean } | null = null;

  constructor(ports: ProbePorts<Way>) {
    this.#ports = ports;
  }

  /** Whether the last attempt on this route gave no connection. */
  isBlocked(route: Way): boolean {
    return this.#turns.some((turn) => isSame(turn.route, route));
  }

  /** Notes that a connection was refused or got no answer, while there is no stream to the peer. */
  onBlocked(route: Way): void {
    if (this.isBlocked(route)) return;
    const missingSinceMs = this.#missingSinceMs.getOrInsertComputed(route.peer, () => this.#ports.nowMs());
    const surplus = this.#turns.filter((turn) => turn.route.peer === route.peer).at(-routesMax);
    this.#turns = [...this.#turns.filter((turn) => turn !== surplus), { route, missingSinceMs, isUrgent: false }];
    this.#plan();
  }

  /** Notes that a connection came about, whatever becomes of it. */
  onConnected(route: Way): void {
    this.#turns = this.#turns.filter((turn) => !isSame(turn.route, route));
  }

  /**
   * Notes a new stream, whichever side has dialled it. What has brought this peer back may have brought back others.
   * Those that have been missing more than twice as long are left out, so that a peer which comes and goes causes no
   * probes of a dead one.
   */
  onLinked(peer: BoltId): void {
    const sinceMs = this.#missingSinceMs.get(peer);
    if (sinceMs === undefined) return;
    this.forget(peer);
    const earliestMs = sinceMs - (this.#ports.nowMs() - sinceMs);
    for (const turn of this.#turns) turn.isUrgent ||= turn.missingSinceMs >= earliestMs;
    this.#plan();
  }

  /** Stops probing a bolt that is no peer any more, or has other addresses now. */
  forget(peer: BoltId): void {
    if (this.#missingSinceMs.delete(peer)) this.#turns = this.#turns.filter(({ route }) => route.peer !== peer);
  }

  #next(): Turn<Way> | undefined {
    const earliestMs = this.#ports.nowMs() - probedForMs;
    return this.#turns.find((turn) => turn.isUrgent) ?? this.#turns.find((turn) => turn.missingSinceMs > earliestMs);
  }

  #plan(): void {
    const next = this.#next();
    if (next === undefined || (this.#wait !== null && (this.#wait.isUrgent || !next.isUrgent))) return;
    const wait = { isUrgent: next.isUrgent };
    this.#wait = wait;
    this.#ports.after(wait.isUrgent ? urgentGapMs : gapMs, () => {
      if (this.#wait === wait) this.#probeNext();
    });
  }

  #probeNext(): void {
    this.#wait = null;
    const turn = this.#next();
    if (turn === undefined) return;
    turn.isUrgent = false;
    // All routes of this peer go to the end, or a dead peer with many addresses would keep the others waiting.
    const others = this.#turns.filter(({ route }) => route.peer !== turn.route.peer);
    const own = this.#turns.filter((one) => one.route.peer === turn.route.peer && one !== turn);
    this.#turns = [...others, ...own, turn];
    this.#ports.probe(turn.route);
    this.#plan();
  }
}

function isSame(a: Route, b: Route): boolean {
  return a.peer === b.peer && a.address === b.address && a.ip === b.ip;
}
