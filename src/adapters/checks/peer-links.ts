/**
 * Tracks the streams to peers for the health checks: which peers cannot be reached and why, which have not had time to
 * connect yet, and whose links break often.
 */
import { hangs } from "../../core/driver/redial.ts";
import type { BoltJson, StatusJson } from "../status/status-json.ts";
import type { LinkFlaps, LinkTrouble, SpannerInputs } from "./spanner-checks.ts";

interface Link {
  /** When the peer became known. */
  readonly knownMs: number;
  /** When its stream last came up; until then `knownMs`. */
  sinceMs: number;
  trouble: LinkTrouble | null;
  /** How many streams in a row came up and soon went silent. */
  stalls: number;
  readonly breaks: { silent: number; closed: number };
  /** When it has lately broken although the peer was not restarted, and why it last did. */
  flapsMs: number[];
  flapWhy: string;
  /** The last stream, if it was closed. That was a flap if the next one leads to the same process. */
  closed: { readonly atMs: number; readonly why: string; readonly process: string } | null;
}

/** A new peer gets this long to be heard, and a new stream to bring the rows of its peer. */
const awaitedMs = 10_000;
/** A stream that has lasted this long has shown that large messages get through, too. */
const provenMs = 60_000;
/** A link flaps from so many breaks within so long, until it has held for `steadyMs`. */
const flapping = { breaks: 3, withinMs: 900_000, steadyMs: 180_000 } as const;

/** Every `nowMs` must come from a monotonic clock. */
export class PeerLinks {
  readonly #links = new Map<string, Link>();

  /** Starts the time that a peer gets. Otherwise it starts with the first call that names the peer. */
  onKnown(peer: string, nowMs: number): void {
    this.#linkOf(peer, nowMs);
  }

  /** Called when a stream to a peer comes up, or goes down for the reason `why`. `process` is the one at its far end. */
  onLink(peer: string, isUp: boolean, why: string, nowMs: number, process?: string): void {
    const link = this.#linkOf(peer, nowMs);
    if (isUp) {
      if (link.closed !== null && link.closed.process === process) noteFlap(link, link.closed.why, link.closed.atMs);
      [link.sinceMs, link.trouble, link.closed] = [nowMs, null, null];
      return;
    }
    const isSilent = why === hangs.stream;
    link.breaks[isSilent ? "silent" : "closed"]++;
    if (isSilent) noteFlap(link, why, nowMs);
    else if (process !== undefined) link.closed = { atMs: nowMs, why, process };
    if (nowMs - link.sinceMs >= provenMs) link.stalls = 0;
    else if (isSilent) link.stalls++;
  }

  breaksOf(peer: string): NonNullable<BoltJson["linkBreaks"]> {
    return { silent: 0, closed: 0, ...this.#links.get(peer)?.breaks };
  }

  /** Called when several attempts in a row to connect have failed. */
  onTrouble(peer: string, why: string, nowMs: number, isTooOld = false): void {
    const link = this.#linkOf(peer, nowMs);
    link.trouble = {
      why,
      ...(isTooOld && { isTooOld }),
      isStalling: Object.values(hangs).some((text) => why.includes(text)),
    };
    link.stalls = 0;
  }

  /**
   * What the checks need to know: the peers that are still `awaited` or `justLinked`, and those with `troubles`. A
   * peer is awaited only once, or a stream that keeps breaking would hide its silence for ever. Multicast counts as
   * awaited until some peer has been connected for two of its heartbeat intervals.
   */
  inputs({ bolts, self }: StatusJson, nowMs: number): SpannerInputs {
    const awaited = new Set<string>();
    const justLinked = new Set<string>();
    const troubles = new Map<string, LinkTrouble>();
    const flaps = new Map<string, LinkFlaps>();
    let isMulticastAwaited = true;
    for (const { id, linkUp, intervalMs } of bolts) {
      if (id === self) continue;
      const { knownMs, sinceMs, trouble, stalls, flapsMs, flapWhy } = this.#linkOf(id, nowMs);
      const passedMs = nowMs - sinceMs;
      if (trouble !== null) troubles.set(id, trouble);
      else if (stalls >= 2 && passedMs < provenMs) troubles.set(id, { why: hangs.stream, isStalling: true });
      else if (nowMs - knownMs < awaitedMs) awaited.add(id);
      if (flapsMs.length >= flapping.breaks && nowMs - (flapsMs.at(-1) ?? 0) < flapping.steadyMs)
        flaps.set(id, { count: flapsMs.length, withinMs: flapping.withinMs, why: flapWhy });
      if (passedMs < awaitedMs) justLinked.add(id);
      if (linkUp === true && intervalMs !== null && passedMs > 2 * intervalMs) isMulticastAwaited = false;
    }
    return { awaited, justLinked, troubles, flaps, isMulticastAwaited };
  }

  #linkOf(peer: string, nowMs: number): Link {
    return this.#links.getOrInsertComputed(peer, () => ({
      knownMs: nowMs,
      sinceMs: nowMs,
      trouble: null,
      stalls: 0,
      breaks: { silent: 0, closed: 0 },
      flapsMs: [],
      flapWhy: "",
      closed: null,
    }));
  }
}

function noteFlap(link: Link, why: string, atMs: number): void {
  link.flapsMs = [...link.flapsMs.filter((ms) => atMs - ms < flapping.withinMs), atMs];
  link.flapWhy = why;
}
