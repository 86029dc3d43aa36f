/**
 * The gossip room sends and receives beacons, tracks how fresh each peer is, makes rosters equal by exchanges, and
 * pushes new rows at once. This file routes each input to its feature. Rules: docs/contributing/rules/GOSSIP.md.
 *
 * A bolt has a seat while the roster lists it as a member, or as orphaned. Its high-water mark is the incarnation and
 * number of its newest beacon that was accepted here; marks are kept on disk so that old beacons cannot be replayed.
 *
 * The room is created, then running, then stopping. While stopping it still answers, but begins nothing.
 */
import { assertNever } from "../../../kernel/assert.ts";
import { clonePlain } from "../../../kernel/collections.ts";
import { micros, NextDeadline, after, between, type Deadline, type Micros } from "../../../kernel/time.ts";
import type { BoltId } from "../../../kernel/id.ts";
import type { SavedState } from "../../../protocol/durable.ts";
import type { Beacon, SignedBeacon } from "../../../protocol/fleet.ts";
import type { AddressHint, PeerNotification } from "../../../protocol/peer.ts";
import type { Room, Handlers, EventHandlers } from "../../room.ts";
import type { Silence, StatusReport } from "../../../protocol/status.ts";
import type { CallOutcome, World } from "../../context.ts";
import { ageOf, highWaterOf, sendsBeacons, staleAfter, writeHighWater } from "./peer.ts";
import { heldUs, onBeacon, onOwnBeacon } from "./received-beacons.ts";
import { onExchangeNotStored, onExchangeReply, onExchangeStored, onExchangesDue } from "./exchange.ts";
import {
  requestExchange,
  updatePeers,
  onAuditDue,
  onHearingReport,
  onLink,
  onMissingRows,
  ownDigest,
  planAudit,
  reportDisk,
} from "./links.ts";
import { onCheckDue, onQueryReply, beaconInReply, resumeQuery } from "./freshness.ts";
import { onFarewell, onLinkWhileLeaving, onRowShown, startFarewell } from "./farewell.ts";
import { onRowMessage, pushOwn, relayRows } from "./hot-push.ts";
import { onRemovalShown, reviewShownRemoval, savedRemoval } from "./own-removal.ts";
import type { ShownRemoval } from "../../../roster/shown-removal.ts";
import { onHint } from "./new-addresses.ts";
import { onNotRepointed, onRepoint, onRepointed } from "./repoint.ts";
import { isIsolated, multicastWorks, peerClocksMs, reportsOf, type PeerReport } from "./report.ts";
import { onNotTaken, onOffered, onPresented, peerHandlers } from "./serving.ts";
import {
  emptyGossip,
  foreignFor,
  gossipLimits,
  type GossipRoom,
  type GossipContinuation,
  type GossipState,
  type GossipContext,
  type HighWaterMark,
  type Link,
  type GossipContinuations,
  type Exchange,
} from "./state.ts";
import {
  updateSender,
  onIntervalChanged,
  onReserved,
  onBeaconDue,
  sendLastBeacon,
  sendBeaconSoon,
} from "./own-beacons.ts";
import { hasPeers } from "../../../roster/pairs.ts";
import type { DiskReport } from "../../../protocol/disk.ts";
import type { SpannerEvent } from "../events.ts";
import { onDiskReport } from "./disk-reports.ts";
import type { SelfCheck } from "../../self-check.ts";
import { checkGossip } from "./self-check.ts";

/** A received message; `from` is the bolt at the other end of a stream. */
export interface ReceivedMessage {
  readonly via: "multicast" | "stream";
  readonly from: BoltId | null;
  readonly heldMs: number;
  readonly message: PeerNotification;
}

export class Gossip implements Room<GossipContinuations, GossipState> {
  readonly #room: GossipRoom;
  readonly #soonest = new NextDeadline();

  constructor(image: GossipState) {
    const state = clonePlain(image);
    const authors = new Map<BoltId, HighWaterMark>();
    for (const [id, peer] of state.peers) authors.set(id, peer.highWater);
    if (state.sender.self !== null) authors.set(state.sender.self, state.sender.highWater);
    this.#room = { state, authors };
  }

  /** The state before a start, from the high-water marks and settings on disk. */
  static initial(highWater: SavedState["highWater"], settings: ReadonlyMap<string, string>): GossipState {
    const shownRemoval = savedRemoval(settings);
    return { ...emptyGossip(highWater, settings), ...(shownRemoval && { shownRemoval }) };
  }

  #start(ctx: GossipContext): void {
    const { state } = this.#room;
    state.phase = "running";
    state.sender.startedWallMs = ctx.world.wallMs;
    state.sender.startedAt = ctx.world.now;
    this.#followRoster(ctx);
  }

  /** Sends the last beacon and writes the high-water marks. */
  #stop(ctx: GossipContext): void {
    const { state } = this.#room;
    if (state.phase !== "running") return;
    state.phase = "stopping";
    sendLastBeacon(this.#room, ctx);
    writeHighWater(this.#room, ctx);
    state.exchanges.pending.clear();
  }

  onMessage(heard: ReceivedMessage, ctx: GossipContext): void {
    const room = this.#room;
    if (room.state.phase !== "running") return;
    const { message, from, via } = heard;
    switch (message.type) {
      case "beacon": {
        const { author } = message.beacon.message;
        if (author === ctx.world.self) return onOwnBeacon(room, message.beacon, ctx);
        const path = via === "multicast" ? "multicast" : from === author ? "stream" : "relay";
        onBeacon(room, message.beacon, path, heldUs(heard.heldMs), ctx);
        return;
      }
      // A peer shows us the newest beacon that it has of our own key, in case this bolt has forgotten it.
      case "newest":
        if (message.beacon.message.author === ctx.world.self) onOwnBeacon(room, message.beacon, ctx);
        return;
      case "row":
        if (from !== null) {
          onRowShown(room, from, message.row, ctx);
          onRemovalShown(room, from, message.row, message.grounds, ctx);
        }
        return onRowMessage(message.row, ctx);
      case "hint":
        return onHint(room, message.hint);
      case "hearing":
        if (from !== null) onHearingReport(room, from, message, ctx);
        return;
      default:
        return assertNever(message);
    }
  }

  /** Notes a spanner of the same name under another genesis; the last few are remembered. */
  onForeign(tag: string, from: string, ctx: GossipContext): void {
    const { state } = this.#room;
    const { now } = ctx.world;
    const known = state.foreign.find((seen) => seen.tag === tag && seen.from === from);
    if (known === undefined || after(known.at, foreignFor) < now) {
      ctx.note({ what: "foreign-spanner", detail: `${tag} from ${from}` });
    }
    const others = state.foreign.filter((seen) => seen !== known);
    state.foreign = [...others, { tag, from, at: now }].slice(-gossipLimits.foreign);
  }

  onLink(peer: BoltId, up: boolean, _why: string, ctx: GossipContext): void {
    if (this.#room.state.phase !== "running") return;
    onLink(this.#room, peer, up, ctx);
    if (!up) return;
    reviewShownRemoval(this.#room, ctx);
    resumeQuery(this.#room, peer, ctx.world);
    onLinkWhileLeaving(this.#room, peer, ctx);
  }

  reports(world: World): readonly PeerReport[] {
    return reportsOf(this.#room, world);
  }

  clocksMs(world: World): readonly number[] {
    return peerClocksMs(this.#room, world);
  }

  isolated(world: World): boolean {
    return isIsolated(this.#room, world);
  }

  multicastWorks(world: World): boolean | null {
    return multicastWorks(this.#room, world);
  }

  foreign({ now }: World): StatusReport["foreign"] {
    const { foreign } = this.#room.state;
    return foreign.flatMap(({ tag, from, at }) => (after(at, foreignFor) < now ? [] : [{ tag, from }]));
  }

  /**
   * The high-water marks of this bolt and of all bolts with a seat. It is always the same map, and is updated in place.
   */
  highWater(): ReadonlyMap<BoltId, { readonly incarnation: number; readonly number: number }> {
    return this.#room.authors;
  }

  /** The addresses set by `spanner bolt repoint`. The map is replaced whenever one changes. */
  repointed(): ReadonlyMap<BoltId, string> {
    return this.#room.state.repointed;
  }

  /** The newest hint of each bolt. The map is replaced whenever one changes. */
  hints(): ReadonlyMap<BoltId, AddressHint> {
    return this.#room.state.hints;
  }

  /** Whether this room holds neither this beacon nor a later one of its incarnation. */
  hasMissed({ author, incarnation, number }: Beacon): boolean {
    const peer = this.#room.state.peers.get(author);
    const last = [peer?.newest, peer?.lastLife].find((one) => one?.message.incarnation === incarnation);
    return (last?.message.number ?? -1) < number;
  }

  /** The newest accepted beacon of a bolt; null when none came. */
  newestOf(bolt: BoltId): SignedBeacon | null {
    return this.#room.state.peers.get(bolt)?.newest ?? null;
  }

  /** By their peers, for reports; read-only. */
  runningExchanges(): ReadonlyMap<BoltId, Exchange> {
    return this.#room.state.exchanges.running;
  }

  /** The age of that beacon; null when none came. */
  ageOf(bolt: BoltId, now: Micros): Micros | null {
    const peer = this.#room.state.peers.get(bolt);
    return peer === undefined ? null : ageOf(peer, now);
  }

  /** The age at which data from this bolt counts as stale. */
  staleAfterOf(bolt: BoltId, world: World): Micros {
    const peer = this.#room.state.peers.get(bolt);
    return peer === undefined ? (0 as Micros) : staleAfter(peer, world);
  }

  /** Whether this bolt has left and keeps its streams until a peer has its LEAVE. */
  isLeavePending(): boolean {
    return this.#room.state.isLeavePending;
  }

  shownRemoval(): ShownRemoval | undefined {
    return this.#room.state.shownRemoval;
  }

  /** Whether any beacon of the bolt ever came, also before a restart. */
  hasHeard(bolt: BoltId): boolean {
    return highWaterOf(this.#room, bolt) !== undefined;
  }

  /** The highest incarnation in a beacon of the bolt; null when none came. */
  incarnationOf(bolt: BoltId): number | null {
    return highWaterOf(this.#room, bolt)?.incarnation ?? null;
  }

  /** How long the bolt has been silent; null for a key without a seat. */
  diskOf(bolt: BoltId): Pick<Link, "disk" | "isDiskFailed"> {
    return this.#room.state.peers.get(bolt)?.link ?? {};
  }

  onDisk(report: DiskReport, ctx: GossipContext): void {
    onDiskReport(this.#room, report, ctx);
  }

  silenceOf(bolt: BoltId, world: World): Silence | null {
    const peer = this.#room.state.peers.get(bolt);
    if (peer === undefined) return null;
    const silentUs = between(peer.at, world.now);
    return { silentUs, staleUs: staleAfter(peer, world), isHeard: peer.newest !== null };
  }

  handlers(ctx: GossipContext): Handlers<GossipContinuations, SpannerEvent> {
    const room = this.#room;
    return {
      ...peerHandlers(room, ctx),
      ...this.#eventHandlers(ctx),
      admin: { repoint: (request, call) => onRepoint(call, request, ctx) },
      stored: {
        reserve: ({ incarnation }) => onReserved(room, incarnation, ctx),
        exchange: (exchange) => onExchangeStored(room, exchange, ctx),
        offered: (offered) => onOffered(offered, ctx),
        presented: ({ call, from }) => onPresented(call, from, ctx),
        repoint: (repoint) => onRepointed(room, repoint, ctx),
      },
      notStored: {
        reserve: ({ incarnation }) => onReserved(room, incarnation, ctx),
        exchange: (exchange) => onExchangeNotStored(room, exchange, ctx),
        offered: ({ call }, why) => onNotTaken(call, why, ctx),
        presented: ({ call }, why) => onNotTaken(call, why, ctx),
        repoint: ({ call }, why) => onNotRepointed(call, why, ctx),
      },
      replied: {
        exchange: (exchange, outcome) => onExchangeReply(room, outcome, exchange, ctx),
        farewell: (farewell, outcome) => onFarewell(room, outcome, farewell, ctx),
        query: (query, outcome) => this.#onBeaconReply(outcome, query, ctx),
      },
    };
  }

  #onBeaconReply(
    outcome: CallOutcome,
    continuation: Extract<GossipContinuation, { type: "query" }>,
    ctx: GossipContext,
  ): void {
    const room = this.#room;
    const found = beaconInReply(outcome, continuation.author);
    const path = continuation.from === continuation.author ? "stream" : "relay";
    const beacon = found?.beacon ?? null;
    const held = heldUs(found?.heldMs ?? 0);
    const isNews = beacon !== null && onBeacon(room, beacon, path, held, ctx);
    onQueryReply(room, continuation, isNews, beacon === null ? null : held, ctx);
    // A peer that takes this bolt for a stranger sends no beacon whose digest would start an exchange.
    if (outcome.ok && outcome.reply.type === "refused" && outcome.reply.refusal.code === "NOT_A_MEMBER")
      requestExchange(room, continuation.from, micros(0), ctx);
  }

  #eventHandlers(ctx: GossipContext): EventHandlers<SpannerEvent> {
    const room = this.#room;
    const announce = (): void => {
      this.#followRoster(ctx);
      sendBeaconSoon(room, ctx);
    };
    return {
      start: () => this.#start(ctx),
      stop: () => this.#stop(ctx),
      due: () => this.#onDue(ctx),
      events: {
        merged: (event) => this.#onMerged(event, ctx),
        "own-row": ({ row }) => {
          if (!hasPeers(ctx.world)) return;
          pushOwn(row, ctx);
          sendBeaconSoon(room, ctx);
        },
        reconciled: ({ bolt }) => reviewShownRemoval(room, ctx, bolt),
        moved: () => sendBeaconSoon(room, ctx),
        phase: announce,
        jump: announce,
        settings: () => {
          onIntervalChanged(room, ctx);
          if (room.state.exchanges.auditAt !== null) planAudit(room, ctx);
          sendBeaconSoon(room, ctx);
        },
        "missing-rows": () => {
          startFarewell(room, ctx);
          onMissingRows(room, ctx);
        },
      },
    };
  }

  /** Brings peers, own beacons and a pending LEAVE in line with the roster. */
  #followRoster(ctx: GossipContext): void {
    const room = this.#room;
    const { exchanges } = room.state;
    reviewShownRemoval(room, ctx);
    updatePeers(room, ctx);
    ownDigest(exchanges, ctx.world);
    updateSender(room, ctx);
    startFarewell(room, ctx);
    if (!sendsBeacons(ctx.world)) stopExchanges(room.state);
    else if (exchanges.auditAt === null) {
      planAudit(room, ctx);
      room.state.checkAt = ctx.world.now;
    }
  }

  #onMerged(event: Extract<SpannerEvent, { type: "merged" }>, ctx: GossipContext): void {
    const room = this.#room;
    ownDigest(room.state.exchanges, ctx.world);
    if (event.rows.length > 0) this.#followRoster(ctx);
    if (event.from !== null) relayRows(event.rows, event.from, ctx);
    if (event.profiles.some(({ message }) => message.origin === ctx.world.self)) sendBeaconSoon(room, ctx);
  }

  #onDue(ctx: GossipContext): void {
    const room = this.#room;
    if (room.state.phase !== "running") return;
    onBeaconDue(room, ctx);
    reportDisk(room, ctx);
    onCheckDue(room, ctx);
    onAuditDue(room, ctx);
    onExchangesDue(room, ctx);
    const { writeHighWaterAt } = room.state;
    if (writeHighWaterAt !== null && writeHighWaterAt <= ctx.world.now) writeHighWater(room, ctx);
  }

  /** The earliest timer. The same object is returned until it changes. */
  deadline(): Deadline | undefined {
    const { state } = this.#room;
    if (state.phase !== "running") return undefined;
    const { sender, exchanges } = state;
    return this.#soonest
      .consider(sender.dueAt, "beacon")
      .consider(sender.soonAt, "beacon of a change")
      .consider(state.checkAt, "look for stale peers")
      .consider(exchanges.auditAt, "audit")
      .consider(exchanges.nextAt, "exchange")
      .consider(state.writeHighWaterAt, "write marks")
      .take();
  }

  selfCheck(_: unknown, world: World): SelfCheck<GossipState> {
    return checkGossip(this.#room, world);
  }

  image(): GossipState {
    return clonePlain(this.#room.state);
  }
}

/** Cancels all planned work. No peer would answer a bolt that has no seat. */
function stopExchanges(state: GossipState): void {
  state.checkAt = null;
  state.exchanges.auditAt = null;
  state.exchanges.nextAt = null;
  state.exchanges.pending.clear();
}
