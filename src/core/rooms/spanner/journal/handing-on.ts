/**
 * Hands journals on, so that they outlive their keepers too (JO-103). Whoever keeps the journal of a bolt that is gone
 * offers it to that bolt's present keepers, such as a replacement. A bolt that leaves first has its witnesses take its
 * own journal, with the entry of this very order, and the journals of gone bolts that it keeps.
 *
 *   leaving --the order's entry is on disk--> each witness is asked to keep them --all have replied--> handed on
 */
import type { BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { after, ofMs } from "../../../kernel/time.ts";
import type { JournalHead, KeepJournal, JournalReplica } from "../../../protocol/journal.ts";
import type { Leave } from "../../../roster/row.ts";
import type { CallId, CallOutcome, World } from "../../context.ts";
import type { MemberReply } from "../../gather.ts";
import { isGone, isMemberKey, keepersOf } from "../keepers.ts";
import { fill, notKept } from "./keeping.ts";
import { replicaOf } from "./replicas.ts";
import { boltName, type HandingOn, type JournalContext, type JournalState } from "./state.ts";
import { retryDelay, witnessesOf } from "./witnesses.ts";

/** Long enough to read a whole journal. */
const timeout = ofMs(60_000);

function replicasOfGone({ replicas }: JournalState, world: World): JournalReplica[] {
  const { byId, orphans } = world.roster.view();
  return [...replicas.values()].filter(({ bolt, head, sharedUpTo }) => {
    return sharedUpTo === null && head.seq > 0 && isGone(bolt, world) && (byId.has(bolt) || orphans.has(bolt));
  });
}

function offerOf({ id, bolt, head, asOfMs }: JournalReplica): KeepJournal {
  return { type: "keep-journal", bolt, shelf: id, seq: head.seq, asOfMs };
}

/** The offers that linked keepers have not had on their present streams. */
export function dueOffers(state: JournalState, world: World): { to: BoltId; offer: KeepJournal }[] {
  if (world.phase !== "member") return [];
  return replicasOfGone(state, world).flatMap((replica) => {
    if (state.fillings.has(replica.bolt)) return [];
    const lacks = (to: BoltId): boolean => (state.offered.get(to)?.get(replica.bolt) ?? 0) < replica.head.seq;
    const keepers = keepersOf(replica.bolt, world).filter((to) => world.links.has(to) && lacks(to));
    return keepers.map((to) => ({ to, offer: offerOf(replica) }));
  });
}

export function offerReplicas(state: JournalState, ctx: JournalContext): void {
  for (const { to, offer } of dueOffers(state, ctx.world)) {
    state.offered.getOrInsertComputed(to, () => new Map()).set(offer.bolt, offer.seq);
    ctx.call({ bolt: to }, offer, timeout, { type: "offered", to, bolt: offer.bolt });
  }
}

/** An offer is repeated later if the keeper could not be asked, or did not know yet that the bolt is gone. */
export function onOffered(
  state: JournalState,
  { to, bolt }: { readonly to: BoltId; readonly bolt: BoltId },
  outcome: CallOutcome,
  world: World,
): void {
  const reply = outcome.ok ? outcome.reply : null;
  if (reply !== null && (reply.type !== "refused" || reply.refusal.code !== "BOLT_UNKNOWN")) return;
  state.offered.get(to)?.delete(bolt);
  state.tellAt ??= after(world.now, retryDelay);
}

/** Takes the caller's own journal, or one that it keeps of a bolt that is gone. Nobody speaks for a bolt that is there. */
export function takeOffer(
  state: JournalState,
  call: CallId,
  from: BoltId,
  { bolt, shelf: replica, seq, asOfMs }: KeepJournal,
  ctx: JournalContext,
): void {
  if (replica === null) {
    return bolt === from ? fill(state, bolt, { type: "bolt" }, { call, seq }, ctx) : ctx.refuse(call, notKept);
  }
  const { byId, orphans } = ctx.world.roster.view();
  if (!isGone(bolt, ctx.world) || !(byId.has(bolt) || orphans.has(bolt)))
    return ctx.refuse(call, { code: "BOLT_UNKNOWN", message: "This server does not know that bolt to be gone." });
  if ((replicaOf(state.replicas, bolt)?.head.seq ?? 0) >= seq) return ctx.respond(call, { type: "accepted" });
  fill(state, bolt, { type: "keeper", keeper: from, replica, asOfMs }, { call, seq }, ctx);
}

/** Begins the handing on of a bolt that is about to leave, once the entry of that order is on disk. */
export function handOn(
  state: JournalState,
  { call, successor }: { readonly call: CallId; readonly successor: Leave["successor"] },
  head: JournalHead,
  ctx: JournalContext,
): void {
  const { world } = ctx;
  const bolt = world.self;
  if (bolt === null || !isMemberKey(bolt, world))
    return ctx.emit({ type: "journal-handed-on", call, successor, keepers: [] });
  const request: KeepJournal = { type: "keep-journal", bolt, shelf: null, seq: head.seq, asOfMs: 0 };
  const others = replicasOfGone(state, world).map(offerOf);
  const handing: HandingOn = { type: "handing-on", successor, others, keepers: [] };
  ctx.gather(call, { kind: "records", bolts: witnessesOf(world), request }, handing);
}

/** Notes a witness that has this bolt's journal, and offers it the next of the others. True if there is one. */
export function handOnNext(
  call: CallId,
  { others, keepers }: HandingOn,
  { bolt, reply }: MemberReply,
  round: number,
  ctx: JournalContext,
): boolean {
  if (round === 1 && reply?.type === "accepted") keepers.push(boltName(ctx.world, bolt));
  const next = others[round - 1];
  if (next === undefined || reply === null) return false;
  cover("a bolt that leaves hands on the journal of another");
  ctx.askAgain(call, bolt, next);
  return true;
}
