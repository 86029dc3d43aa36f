/**
 * Finds out whether linked peers can be dialed, and tells each whether it can (TR-122). A link does not show that: a bolt
 * behind a closed port dials out, and a firewall that closes later spares open connections.
 *
 *   unknown --this bolt has dialed the stream, or a probe finds the peer's certificate--> reached --later--> probed again
 *           '--a probe fails--> unreached --a minute later--> probed again
 *
 * A peer chooses its own addresses. So it learns only whether its own certificate was found there, and never the cause.
 */
import type { Socket } from "node:net";
import type { MachineContact, PortReading } from "../../src/adapters/checks/port-checks.ts";
import { dial, joinAddress, openTcp, type DialFailed } from "../../src/adapters/os/dialer.ts";
import { systemCode } from "../../src/adapters/os/refused.ts";
import { serverAddresses } from "../../src/adapters/yaml/ip-address.ts";
import type { PeerAddress } from "../../src/core/bolt/machine.ts";
import type { BoltId } from "../../src/core/kernel/id.ts";
import { MachineContact as WireContact } from "../../src/core/wire/gen/spanner_pb.ts";
import { faultOf } from "./certificate.ts";
import type { PeerStream, PortNote } from "./peer-stream.ts";
import { secured } from "../../src/adapters/os/tls-handshake.ts";

/** All in ms. */
export interface PortTimes {
  /** The least time between two probes of one peer. */
  readonly portProbeGap: number;
  /** The time for a port to answer. One that was reached before gets three times as long, since loss is likelier. */
  readonly portAnswer: number;
  /** A peer that links again gets this long to bring its new address or certificate. */
  readonly portSettle: number;
}

export const portTimes: PortTimes = { portProbeGap: 60_000, portAnswer: 5_000, portSettle: 1_000 };

/** A member of the spanner, and its stream if it has one. */
export interface WatchedPeer {
  readonly address: PeerAddress;
  readonly stream: PeerStream | null;
}

/** What is known of one process of a peer, at the addresses in `of`. */
interface Verdict {
  readonly of: string;
  readonly atMs: number;
  /** Null if it was reached. */
  readonly failure: string | null;
  /** The IP address and port at which its certificate was seen. */
  readonly at: string | null;
  /** This bolt has dialed the stream, on which the peer has proven its key. */
  readonly isOfStream?: true;
  /** The pin that a certificate there did not fit. Any other verdict outlasts a change of the pin, as at a join. */
  readonly unfitPin?: string | null;
}

interface Watch {
  verdict: Verdict | null;
  probedMs: number;
  isProbing: boolean;
  /** The stream that was last seen, from when it may be probed, and what was sent on it. */
  link: { readonly stream: PeerStream; readonly settledMs: number; told: PortNote } | null;
}

/** With more peers than this, those that were reached take turns, so a large spanner probes no more than a small one. */
const peersPerGap = 3;
const wireContacts: Readonly<Record<MachineContact, WireContact>> = {
  none: WireContact.NONE,
  local: WireContact.LOCAL,
  remote: WireContact.REMOTE,
};

export class PortWatch {
  readonly #times: PortTimes;
  readonly #watches = new Map<BoltId, Watch>();
  readonly #probes = new Set<AbortController>();

  constructor(times: PortTimes) {
    this.#times = times;
  }

  /** Tells the peers what has changed, and begins at most one probe. Call it a few times a second. */
  tend(peers: readonly WatchedPeer[], contact: MachineContact): void {
    const nowMs = performance.now();
    const { portProbeGap, portSettle } = this.#times;
    let next: { readonly begin: () => Promise<void>; readonly dueMs: number } | undefined;
    for (const { address, stream } of peers) {
      if (stream === null || address.grpc.length === 0) continue;
      const watch = this.#watchOf(address.bolt);
      const link = followLink(watch, address, stream, portSettle);
      const { verdict, probedMs, isProbing } = watch;
      link.told = tell(stream, link.told, verdict, contact);
      const turns = verdict?.failure === null ? Math.max(1, peers.length / peersPerGap) : 1;
      const dueMs = verdict?.failure === null ? verdict.atMs + turns * portProbeGap : -Infinity;
      const isDue = nowMs >= Math.max(dueMs, probedMs + portProbeGap, link.settledMs);
      if (isDue && !isProbing && dueMs < (next?.dueMs ?? Infinity))
        next = { begin: () => this.#probe(watch, address, stream), dueMs };
    }
    void next?.begin();
  }

  readingOf(address: PeerAddress, stream: PeerStream): PortReading {
    const verdict = this.#watches.get(address.bolt)?.verdict ?? null;
    const { isReached, machineContact } = stream.heardOfPorts;
    const contacts = Object.keys(wireContacts) as MachineContact[];
    return {
      failure: isCurrent(verdict, address, stream) ? verdict.failure : null,
      reachesThisBolt: isReached,
      machineContact: contacts.find((contact) => wireContacts[contact] === machineContact),
    };
  }

  forget(peer: BoltId): void {
    this.#watches.delete(peer);
  }

  close(): void {
    for (const cancel of this.#probes) cancel.abort();
  }

  #watchOf(peer: BoltId): Watch {
    const watch = this.#watches.get(peer) ?? { verdict: null, probedMs: -Infinity, isProbing: false, link: null };
    this.#watches.set(peer, watch);
    return watch;
  }

  async #probe(watch: Watch, peer: PeerAddress, stream: PeerStream): Promise<void> {
    const before = watch.verdict;
    const of = subjectOf(peer, stream);
    const connectMs = this.#times.portAnswer * (before?.failure === null ? 3 : 1);
    const cancel = new AbortController();
    this.#probes.add(cancel);
    watch.probedMs = performance.now();
    watch.isProbing = true;
    const found = await dial(peer.grpc, {
      filter: serverAddresses,
      connectMs,
      cancel: cancel.signal,
      open: openTcp,
      greet: async (socket, { host, ip, port }) => {
        const at = joinAddress(ip, port);
        // Where the certificate was seen before, a handshake would only cost traffic.
        if (at === before?.at || before?.isOfStream === true) socket.destroy();
        else await checkCertificate(socket, host, peer, connectMs);
        return { at: peer.tlsPin === null ? null : at, failure: null };
      },
    }).catch(({ message, cause, isWrongIdentity }: DialFailed) =>
      // This bolt's own name server says nothing about the peer.
      systemCode(cause) === "EAI_AGAIN"
        ? null
        : { at: null, failure: message, ...(isWrongIdentity && { unfitPin: peer.tlsPin }) },
    );
    this.#probes.delete(cancel);
    watch.isProbing = false;
    // A peer that has stopped, or was cut off, is reported as that.
    if (found !== null && !stream.isEnded) watch.verdict = { ...found, of, atMs: performance.now() };
  }
}

/** Drops a verdict that is out of date, and takes a stream that this bolt has just dialed as a probe. */
function followLink(watch: Watch, peer: PeerAddress, stream: PeerStream, settleMs: number): NonNullable<Watch["link"]> {
  const of = subjectOf(peer, stream);
  if (!isCurrent(watch.verdict, peer, stream)) watch.verdict = null;
  if (watch.link?.stream === stream) return watch.link;
  const nowMs = performance.now();
  if (stream.identity.dialledByUs) watch.verdict = { of, atMs: nowMs, failure: null, at: null, isOfStream: true };
  watch.link = { stream, settledMs: watch.link === null ? 0 : nowMs + settleMs, told: {} };
  return watch.link;
}

function isCurrent(verdict: Verdict | null, peer: PeerAddress, stream: PeerStream): verdict is Verdict {
  return (
    verdict?.of === subjectOf(peer, stream) && (verdict.unfitPin === undefined || verdict.unfitPin === peer.tlsPin)
  );
}

function subjectOf({ grpc }: PeerAddress, { identity }: PeerStream): string {
  return [identity.process, ...grpc].join(" ");
}

/** Sends the note if it differs from the last. Only a peer that cannot dial this bolt is told of its machines. */
function tell(stream: PeerStream, told: PortNote, verdict: Verdict | null, contact: MachineContact): PortNote {
  const note: PortNote = {
    ...(verdict !== null && { isReached: verdict.failure === null }),
    ...(stream.heardOfPorts.isReached === false && { machineContact: wireContacts[contact] }),
  };
  if (note.isReached !== told.isReached || note.machineContact !== told.machineContact) stream.tellOfPorts(note);
  return note;
}

/** Resolves if the server at the other end has the peer's certificate. It closes the socket in any case. */
async function checkCertificate(line: Socket, host: string, peer: PeerAddress, timeoutMs: number): Promise<void> {
  const socket = await secured(line, {
    host,
    timeoutMs,
    // No authority counts here, and without the empty list Node would read all that it knows.
    tls: { ca: [], ALPNProtocols: ["h2"] },
    faultOf: (shown) => {
      const certificate = shown.getPeerX509Certificate();
      return certificate === undefined ? "it shows no certificate" : faultOf(certificate, peer);
    },
  });
  socket.destroy();
}
