/**
 * Nobody waits for a bolt that is drained or dead, so it may have missed rollbacks and removals. Before it is activated,
 * adopts a machine or takes a publish, a peer in service has to confirm that both have the same rows and removals (BO-104). Without
 * any peer in service there is nothing to have missed. A rollback stops harm, and needs no second opinion.
 *
 *   asked --some linked peers, each: its removals, then its rows--> one has the same: carried out
 *                                                               --> none has: refused, for now
 */
import { cover } from "../../kernel/coverage.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { Refusal } from "../../kernel/refusal.ts";
import type { MoveRequest } from "../../protocol/moves.ts";
import { findBolt, nameOf, ownName } from "../../roster/names.ts";
import { isLost } from "../../roster/view.ts";
import type { CallId, World } from "../context.ts";
import type { MemberReply } from "../gather.ts";
import { mayBeForgotten, peersInService } from "../who-counts.ts";
import type { ConfirmationContext, Held, SecondOpinion } from "./state.ts";
import { declareDeadCommand } from "../../protocol/bolt-advice.ts";
import { hasSameRows } from "./rounds.ts";

/** What this file needs of the other rooms. */
export interface OpinionSources {
  removalsDigest(): string;
  /** Passes a request that has waited to the room that handles it. */
  carryOut(about: Held): void;
}

const askedMax = 3;

/** Returns false if the request can be carried out at once. */
export function awaitsOpinion(about: Held, sources: OpinionSources, ctx: ConfirmationContext): boolean {
  const { world } = ctx;
  const peers = mayBeForgotten(world) && restsOnKnowledge(about, world) ? peersInService(world) : [];
  if (peers.length === 0) return false;
  const bolts = peers.filter((bolt) => world.links.has(bolt)).slice(0, askedMax);
  const request = { type: "removal-digests", digest: sources.removalsDigest(), isReturned: true } as const;
  const question = { kind: "opinion", bolts, request } as const;
  ctx.gather(about.call, "checkIn" in about ? { ...question, isForAgent: true } : question, {
    type: "second-opinion",
    about,
  });
  return true;
}

function restsOnKnowledge(about: Held, { roster, self }: World): boolean {
  if ("checkIn" in about) return isLost(roster.view(), about.checkIn.held.owner) && about.checkIn.held.owner !== self;
  const { request } = about;
  if ("peer" in request)
    return request.peer.type === "move" ? endsDrain(request.peer.request) : request.peer.type === "return";
  const { admin } = request;
  // With authors, a rollback comes as a publish.
  if (admin.type === "config-publish") return admin.rollback === undefined;
  if (admin.type !== "return" && !(admin.type === "drain" && endsDrain(admin.request))) return false;
  const found = findBolt(roster.view(), admin.bolt);
  return found.ok && found.value.id === self;
}

function endsDrain({ type }: MoveRequest): boolean {
  return type === "activate" || type === "cancel";
}

/** Asks a peer with the same removals for its rows. Returns whether it did. */
export function askForRows(
  call: CallId,
  { bolt, reply }: MemberReply,
  round: number,
  ctx: ConfirmationContext,
): boolean {
  const isSame = round === 1 && reply?.type === "removal-digests" && reply.buckets.length === 0;
  if (isSame) ctx.askAgain(call, bolt, { type: "peer-view" });
  return isSame;
}

export function onOpinions(
  { about }: SecondOpinion,
  replies: readonly MemberReply[],
  sources: OpinionSources,
  ctx: ConfirmationContext,
): void {
  const { world } = ctx;
  if (replies.some(({ reply }) => hasSameRows(reply, world))) return sources.carryOut(about);
  cover("a bolt out of service got no second opinion");
  const refusal = outOfDate(peersInService(world), world);
  if ("checkIn" in about) ctx.respond(about.call, { type: "wait", retryMs: 5_000, refusal });
  else ctx.refuse(about.call, refusal);
}

function outOfDate(peers: readonly BoltId[], world: World): Refusal {
  const names = peers.map((bolt) => nameOf(world, bolt));
  const other = names.length === 1 ? names.join() : "NAME";
  return {
    code: "BOLT_CUT_OFF",
    message: `Bolt ${ownName(world)} was out of service, and has not caught up with a bolt in service yet; nothing was changed.`,
    value: names.toSorted().slice(0, 10).join(", "),
    next: `try again once it reaches one of these. If they are gone, run ${declareDeadCommand(other)} there`,
    retryAfterS: 1,
  };
}
