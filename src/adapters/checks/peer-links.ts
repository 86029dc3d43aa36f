/**
 * Tracks the streams to peers for the health checks: which peers cannot be reached and why, and which have not had time
 * to connect yet.
 */
import { hangs } from "../../core/driver/redial.ts";
import type { StatusJson } from "../status/status-json.ts";
import type { LinkTrouble, SpannerInputs } from "./spanner-checks.ts";

interface Link {
  /** When the peer became known. */
  readonly knownMs: number;
  /** When its stream last came up; until then `knownMs`. */
  sinceMs: number;
  trouble: LinkTrouble | null;
  /** How many streams in a row came up and soon went silent. */
  stalls: number;
}

/** A new peer gets this long to be heard, and a new stream to bring the rows of its peer. */
const awaitedMs = 10_000;
/** A stream that has lasted this long has shown that large messages get through, too. */
const provenMs = 60_000;

/** Every `nowMs` must come from a monotonic clock. */
export class PeerLinks {
  readonly #links = new Map<string, Link>();

  /** Starts the time that a peer gets. Otherwise it starts with the first call that names the peer. */
  onKnown(peer: string, nowMs: number): void {
    this.#linkOf(peer, nowMs);
  }

  /** Called when a stream to a peer comes up, or goes down for the reason `why`. */
  onLink(peer: string, isUp: boolean, why: string, nowMs: number): void {
    const link = this.#linkOf(peer, nowMs);
    if (isUp) {
      link.sinceMs = nowMs;
      link.trouble = null;
    } else if (nowMs - link.sinceMs >= provenMs) link.stalls = 0;
    else if (why === hangs.stream) link.stalls++;
  }

  /** Called when several attempts in a row to connect have failed. */
  onTrouble(peer: string, why: string, nowMs: number): void {
    const link = this.#linkOf(peer, nowMs);
    link.trouble = { why, isStalling: Object.values(hangs).some((text) => why.endsWith(text)) };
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
    let isMulticastAwaited = true;
    for (const { id, linkUp, intervalMs } of bolts) {
      if (id === self) continue;
      const { knownMs, sinceMs, trouble, stalls } = this.#linkOf(id, nowMs);
      const passedMs = nowMs - sinceMs;
      if (trouble !== null) troubles.set(id, trouble);
      else if (stalls >= 2 && passedMs < provenMs) troubles.set(id, { why: hangs.stream, isStalling: true });
      else if (nowMs - knownMs < awaitedMs) awaited.add(id);
      if (passedMs < awaitedMs) justLinked.add(id);
      if (linkUp === true && intervalMs !== null && passedMs > 2 * intervalMs) isMulticastAwaited = false;
    }
    return { awaited, justLinked, troubles, isMulticastAwaited };
  }

  #linkOf(peer: string, nowMs: number): Link {
    const link = this.#links.get(peer) ?? { knownMs: nowMs, sinceMs: nowMs, trouble: null, stalls: 0 };
    this.#links.set(peer, link);
    return link;
  }
}
