/**
 * Connects the removal log to the envoys room: its requests, outcomes and timers, and what follows from a start or a
 * changed roster. docs/contributing/decisions/removals.md explains the design.
 */
import { earliest, type Micros } from "../../../../kernel/time.ts";
import type { SignedProfile } from "../../../../roster/profile.ts";
import type { World } from "../../../context.ts";
import type { OutcomeHandlers, RequestHandlers } from "../../../room.ts";
import { failedWrite } from "../../../storage.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { placementOf, type EnvoyRecord } from "../../../../fleet-model/record.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { beginCatchUp, catchUpDueAt, followMembers } from "./catch-up.ts";
import { checkRecord, enforce } from "./enforcement.ts";
import * as exchange from "./exchange.ts";
import * as writer from "./log-writer.ts";
import type { RemovalContinuations } from "./removals-state.ts";

type Outcomes = OutcomeHandlers<RemovalContinuations>;

/** Enforces the log, and has it take in the tombstones and revocations that it lacks, such as those of an older release. */
export function startRemovals(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { world } = ctx;
  followSpanner(room, ctx);
  for (const { record } of room.ledger.entries()) followRecord(room, record, null, world);
  for (const { id, isRevoked } of room.tokens)
    if (isRevoked) writer.expectEntry(room, { type: "revocation", token: id }, world);
  followProfiles(room, world.roster.profiles(), world);
  enforce(room, ctx);
}

/** Compares a record on disk with the log, in both directions. `by` is the bolt that ordered a tombstone, if known. */
export function followRecord(room: EnvoysRoom, record: EnvoyRecord, by: BoltId | null, world: World): void {
  const { envoy, hostname, state } = record;
  checkRecord(room, envoy, world);
  if (state.type !== "removed") return;
  const isFormer = by === null && isOfEarlierSpanner(room, record, world);
  const entry = writer.removalEntry({ envoy, hostname, ...state }, { by, isFinal: false, isFormer }, world);
  writer.expectEntry(room, entry, world);
}

/** Whether a tombstone was written before this bolt came into its spanner. Its last assignment tells, or else the log. */
function isOfEarlierSpanner({ ledger }: EnvoysRoom, record: EnvoyRecord, { roster }: World): boolean {
  const assignment = ledger.get(record.envoy)?.assignment ?? null;
  if (assignment !== null) return assignment.message.genesis !== roster.view().genesis;
  return ledger.log.removalsOf(record.envoy).some((one) => one.isFormer && writer.reaches(one, placementOf(record)));
}

/** Has the log take in the revocations of members. Stored by 0.1.0: some that only a PROFILE names. */
export function followProfiles(room: EnvoysRoom, profiles: readonly SignedProfile[], world: World): void {
  for (const { message } of profiles) {
    if (world.roster.view().byId.get(message.origin)?.standing.status !== "member") continue;
    for (const token of message.revoked) writer.expectEntry(room, { type: "revocation", token }, world);
  }
}

/** Called at the start, and whenever the roster may have changed. */
export function followSpanner(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { removals } = room;
  const { genesis } = ctx.world.roster.view();
  if (genesis === removals.genesis) return followMembers(removals.catchUp, ctx.world);
  if (removals.genesis !== null) writer.leaveSpanner(room);
  removals.genesis = genesis;
  if (genesis === null) return;
  removals.writer.openSlot = null;
  removals.writer.former = room.ledger.log.slotsOutside(genesis);
  beginCatchUp(room, ctx.world);
  for (const bolt of ctx.world.links) exchange.onLinked(room, bolt, ctx);
}

export function removalsDueAt(room: EnvoysRoom): Micros | null {
  const soonest = earliest(room.removals.exchange.dueAt ?? undefined, writer.writerDueAt(room) ?? undefined);
  return earliest(soonest, catchUpDueAt(room) ?? undefined) ?? null;
}

export function removalRequests(room: EnvoysRoom, ctx: EnvoysContext): NonNullable<RequestHandlers["member"]> {
  return {
    "removal-digests": (request, call, from) => exchange.answerDigests(room, call, from, request, ctx),
    "removal-pages": (request, call) => ctx.respond(call, exchange.pagesReply(room, request)),
    "removal-offer": ({ page }, call) => exchange.takeOffered(room, call, page, ctx),
  };
}

export function removalOutcomes(room: EnvoysRoom, ctx: EnvoysContext): Outcomes["store"] & Outcomes["call"] {
  return {
    stored: {
      "own-pages": (pages, signed) => writer.onOwnPages(room, pages, signed, ctx),
      "offered-page": ({ call }) => ctx.respond(call, { type: "accepted" }),
      "fetched-pages": (fetched) => exchange.continueBucket(room, fetched, ctx),
    },
    notStored: {
      "own-pages": (pages) => writer.onOwnPagesFailed(room, pages, ctx),
      "offered-page": ({ call }, why) => ctx.refuse(call, failedWrite(why)),
      "fetched-pages": (fetched) => exchange.continueBucket(room, fetched, ctx),
    },
    replied: {
      "removal-digests": (_, outcome) => exchange.onDigests(room, outcome, ctx),
      "removal-pages": (asked, outcome) => exchange.onPages(room, asked, outcome, ctx),
    },
  };
}
