/**
 * Which bolts must have heard of something, such as a removal. A bolt knows what it has confirmed, and what a bolt
 * knew with which it was in undisturbed contact for a while. It forgets what a backup or an empty disk lacks.
 */
import type { ScenarioEvent } from "../../scenario/grammar.ts";
import { boltsMax } from "../../world/link-conditions.ts";
import type { SimProcess } from "../../world/process.ts";
import { isDryRun, outcomeOf, type Rewind } from "../history.ts";
import type { Scene } from "../judge.ts";
import type { LimitationId } from "../../invariants/gen/limitations.ts";

/** Links that are slower than this one way count as disturbed. */
const slowUs = 500_000;
/** The time that a stream needs to open again after a long break. */
const reconnectUs = 10_000_000;

/** One piece of news, and since when each bolt has it. */
export class News {
  readonly heardUs = new Map<SimProcess, number>();
  /** Restored bolts that can fetch it from any peer before they serve, and when they were restored. */
  readonly recalledUs = new Map<SimProcess, number>();

  readonly #isLogged: boolean;

  constructor(isLogged: boolean) {
    this.#isLogged = isLogged;
  }

  /** Whether the server passes the news on. The earlier release has no removal log. */
  isSpreadBy(server: SimProcess): boolean {
    return this.heardUs.has(server) && !(this.#isLogged && server.build.isOldest);
  }

  isKnownTo(server: SimProcess, sinceUs: number): boolean {
    const heardUs = this.recalledUs.get(server) ?? this.heardUs.get(server);
    return heardUs !== undefined && heardUs <= sinceUs;
  }

  /** Whether no bolt is left that is sure to have it. */
  isLost(): boolean {
    return ![...this.heardUs.keys()].some((one) => this.isSpreadBy(one) && one.isUp() && !isOutside(one));
  }
}

export class Grapevine {
  readonly #scene: Scene;
  readonly #news: News[] = [];
  /** For each pair of bolts in contact, since when, and the sum of their epochs. */
  readonly #contacts = new Map<number, { readonly sinceUs: number; readonly epochs: number }>();
  #isWatching = false;
  /** The bolts that were in contact with the one that the last fault struck. */
  #cutOff: readonly SimProcess[] = [];

  constructor(scene: Scene) {
    this.#scene = scene;
  }

  /** News that these bolts have from this moment on. `isLogged` says that it travels only in the removal log. */
  tell(knowers: readonly (SimProcess | undefined)[], { isLogged = false } = {}): News {
    const news = new News(isLogged);
    for (const one of knowers) if (one !== undefined) news.heardUs.set(one, this.#scene.world.loop.nowUs);
    this.#news.push(news);
    this.watch();
    return news;
  }

  /** Begins to follow the contacts, which costs time in large worlds. */
  watch(): void {
    this.#isWatching = true;
  }

  /** The time in which news passes between two bolts in contact: three heartbeats. */
  spreadUs(a: SimProcess, b: SimProcess): number {
    return 3 * Math.max(a.config.tier1Us, b.config.tier1Us) + reconnectUs;
  }

  /** Since when two bolts are in undisturbed contact; Infinity when they are not. */
  contactSinceUs(a: SimProcess, b: SimProcess): number {
    const contact = this.#contacts.get(pairKey(a, b));
    return contact?.epochs === a.epoch() + b.epoch() ? contact.sinceUs : Infinity;
  }

  /** The bolts that have been in contact with this one since a moment, and so were told of an order given then. */
  contactsOf(server: SimProcess, sinceUs: number): SimProcess[] {
    return this.#scene.world.processes.filter((other) => this.contactSinceUs(server, other) <= sinceUs);
  }

  /** Whether every server that belongs to a spanner had the news by this moment. */
  isKnownToAll(news: News, sinceUs: number): boolean {
    return this.#scene.world.processes.every((one) => news.isKnownTo(one, sinceUs) || isOutside(one));
  }

  /** A fault may begin and end between two checks, so it ends contacts at once. */
  onEvent(event: ScenarioEvent): void {
    if (!("fault" in event) || "envoys" in event || event.fault === "keep-image") return;
    for (const news of this.#news) news.recalledUs.clear();
    const { processes, loop } = this.#scene.world;
    const struck = "bolt" in event ? processes.filter(({ name }) => name === event.bolt) : processes;
    this.#cutOff = struck === processes ? [] : struck.flatMap((one) => this.contactsOf(one, loop.nowUs));
    if (struck === processes) this.#contacts.clear();
    else for (const one of struck) for (const other of processes) this.#contacts.delete(pairKey(one, other));
  }

  /** The server forgets what it has heard since, and gets it back at its start if all its peers are at hand. */
  onRewind({ server, toUs, atUs }: Rewind): void {
    const peers = this.#scene.world.processes.filter((one) => one !== server && !isOutside(one));
    for (const news of this.#news) {
      if ((news.heardUs.get(server) ?? -1) < toUs) continue;
      news.heardUs.delete(server);
      const isAtHand = peers.every((one) => news.isSpreadBy(one) && this.#cutOff.includes(one));
      if (toUs > 0 && isAtHand && peers.some((one) => this.#isAwaited(one, toUs))) news.recalledUs.set(server, atUs);
    }
  }

  check(): void {
    if (!this.#isWatching) return;
    const { processes, loop } = this.#scene.world;
    const ready = processes.filter((one) => this.#isReady(one));
    for (const a of ready) for (const b of ready) if (a.index < b.index) this.#noteContact(a, b);
    for (const one of processes.filter((process) => !ready.includes(process)))
      for (const other of processes) this.#contacts.delete(pairKey(one, other));
    for (const news of this.#news) {
      if (news.heardUs.size === processes.length) continue;
      for (const one of ready) {
        if (!news.heardUs.has(one) && this.#hasHeard(one, news)) news.heardUs.set(one, loop.nowUs);
      }
    }
  }

  #hasHeard(server: SimProcess, news: News): boolean {
    const { nowUs } = this.#scene.world.loop;
    for (const [knower, sinceUs] of news.heardUs)
      if (
        news.isSpreadBy(knower) &&
        Math.max(sinceUs, this.contactSinceUs(server, knower)) + this.spreadUs(server, knower) <= nowUs
      )
        return true;
    return false;
  }

  /** Whether a bolt with a backup of this moment waits for the peer: it knows it, and does not take it for dead. */
  #isAwaited(peer: SimProcess, backupUs: number): boolean {
    return !this.#scene.history.requests.some((sent) => {
      const { request, to, answeredUs } = sent;
      if (isDryRun(request) || outcomeOf(sent) === "refused") return false;
      if (request.type === "join") return to === peer && (answeredUs ?? Infinity) + reconnectUs > backupUs;
      return request.type === "promote" || (request.type === "takeover" && [peer.id, peer.name].includes(request.bolt));
    });
  }

  #isReady(server: SimProcess): boolean {
    const { id, disk } = server;
    if (!server.isUp() || server.isSlow() || disk.fault !== "none" || disk.slowUs > slowUs) return false;
    const outline = server.outline();
    if (outline?.phase !== "member" || outline.storeFailed !== null || outline.isStalled) return false;
    return this.#scene.world.processes.every((other) => other === server || other.id !== id || !other.isUp());
  }

  #noteContact(a: SimProcess, b: SimProcess): void {
    const isInContact = this.#reaches(a, b) && this.#reaches(b, a);
    if (!isInContact) this.#contacts.delete(pairKey(a, b));
    else if (this.contactSinceUs(a, b) === Infinity)
      this.#contacts.set(pairKey(a, b), { sinceUs: this.#scene.world.loop.nowUs, epochs: a.epoch() + b.epoch() });
  }

  #reaches(from: SimProcess, to: SimProcess): boolean {
    const { cutsStreams, streamLossPerMillion, minUs, spanUs } = this.#scene.world.conditions.link(
      from.index,
      to.index,
    );
    if (cutsStreams || streamLossPerMillion > 0 || minUs + spanUs > slowUs) return false;
    return from.outline()?.links.has(to.id) === true;
  }
}

/** The limitation by which a bolt need not know these news. */
export function ignoranceOf(news: readonly News[]): LimitationId {
  return news.every((one) => one.isLost()) ? "removal-lost" : "removal-unheard";
}

export function isOutside(server: SimProcess): boolean {
  const phase = server.outline()?.phase;
  return phase === "removed" || phase === "left";
}

function pairKey({ index: a }: SimProcess, { index: b }: SimProcess): number {
  return Math.min(a, b) * boltsMax + Math.max(a, b);
}
