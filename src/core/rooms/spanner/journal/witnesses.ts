/**
 * Witnesses (JO-7). A bolt sends the head of its journal to the next few linked members of the roster. Each of them
 * stores the head, and accepts a later one only after checking the entries between the two. So a rewritten journal is
 * found even if it has grown since.
 *
 *   head sent --the first one--> kept
 *             --another one--> the entries after the kept one are read --they follow it--> kept
 *                                                                      --they do not--> the break is kept, and noted
 */
import type { BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import { after, ofMs } from "../../../kernel/time.ts";
import { isNumber, isText, nullableForm, parseAs, textForm, tupleForm } from "../../../kernel/json-form.ts";
import { DamagedSetting, settingPrefixes } from "../../../kernel/stored-settings.ts";
import { entriesAfter, faultAfter } from "../../../protocol/journal-chain.ts";
import {
  journalLimits,
  type JournalBreak,
  type JournalHead,
  type JournalRecord,
  type Testimony,
} from "../../../protocol/journal.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { SignedRow } from "../../../roster/row.ts";
import type { CallOutcome, World } from "../../context.ts";
import { keeperCount } from "../keepers.ts";
import { ownEntries } from "./replicas.ts";
import type { JournalContext, JournalState } from "./state.ts";
import { setAlarm } from "./alarms.ts";

/** The head is sent after this delay, so that a burst of entries needs only one message. */
const tellDelay = ofMs(200);
export const retryDelay = ofMs(30_000);
const timeout = ofMs(5_000);

/** A testimony as stored: by position, so that renaming a field changes nothing. */
type SavedTestimony = readonly [
  seq: number,
  hash: string,
  broken: readonly [JournalBreak["fault"], number, number] | null,
];

const breakForm = tupleForm<NonNullable<SavedTestimony[2]>>([textForm(), isNumber, isNumber]);
const testimonyForm = tupleForm<SavedTestimony>([isNumber, isText, nullableForm(breakForm)]);

export function savedTestimonies(settings: ReadonlyMap<string, string>): Map<BoltId, Testimony> {
  const testimonies = new Map<BoltId, Testimony>();
  for (const [name, value] of settings) {
    if (!name.startsWith(settingPrefixes.testimony)) continue;
    const bolt = name.slice(settingPrefixes.testimony.length) as BoltId;
    const testimony = parseAs(testimonyForm, value);
    if (testimony === undefined) throw new DamagedSetting(name);
    const [seq, hash, saved] = testimony;
    const broken = saved === null ? null : { fault: saved[0], seq: saved[1], wallMs: saved[2] };
    testimonies.set(bolt, { bolt, head: { seq, hash }, broken });
  }
  return testimonies;
}

/** The testimonies that changed last, as many as fit a message, and the replicas that have entries. */
export function testimoniesReply({ testimonies, replicas }: JournalState): PeerReply {
  return {
    type: "testimonies",
    testimonies: [...testimonies.values()].slice(-journalLimits.witnessed),
    shelves: [...replicas.values()].filter((replica) => ownEntries(replica) > 0),
  };
}

/** Schedules `tellHead`. */
export function tellSoon(state: JournalState, { now, links }: World): void {
  const at = after(now, tellDelay);
  if (links.size > 0 && (state.tellAt === null || at < state.tellAt)) state.tellAt = at;
}

/** The other members, in the order in which they become witnesses of this one; none if it is no member. */
function membersAfter(bolt: BoltId | null, { roster }: World): BoltId[] {
  const members = roster.view().members.map(({ id }) => id);
  const at = members.findIndex((id) => id === bolt);
  return at < 0 ? [] : [...members.slice(at + 1), ...members.slice(0, at)];
}

/** The witnesses of this bolt. */
export function witnessesOf(world: World): BoltId[] {
  const able = membersAfter(world.self, world).filter((bolt) => world.links.has(bolt));
  return able.slice(0, keeperCount);
}

export function untoldWitnesses(state: JournalState, head: JournalHead, world: World): BoltId[] {
  return head.seq === 0 ? [] : witnessesOf(world).filter((bolt) => state.told.get(bolt) !== head.seq);
}

/** Sends this bolt's head to the witnesses that lack it. */
export function tellHead(state: JournalState, head: JournalHead, ctx: JournalContext): void {
  state.tellAt = null;
  for (const bolt of untoldWitnesses(state, head, ctx.world)) {
    state.told.set(bolt, head.seq);
    ctx.call({ bolt }, { type: "journal-head", head }, timeout, { type: "told", bolt });
  }
}

/** Handles a witness's reply. A failure is retried. */
export function onTold(state: JournalState, bolt: BoltId, outcome: CallOutcome, world: World): void {
  if (outcome.ok && outcome.reply.type === "accepted") return;
  state.told.delete(bolt);
  state.tellAt ??= after(world.now, retryDelay);
}

/** Handles the head of a peer's journal. It may be outdated on arrival, so only entries read later can show a break. */
export function onHead(state: JournalState, bolt: BoltId, head: JournalHead, ctx: JournalContext): void {
  const held = state.testimonies.get(bolt)?.head;
  if (held === undefined) keep(state, { bolt, head, broken: null }, ctx);
  else if (held.hash !== head.hash || state.following.has(bolt)) follow(state, bolt, held, ctx);
}

/**
 * A bolt that only stood in as a witness is told no more. So it asks when the other is back, which may be from a backup:
 * else each verification would find that break anew, and `--since` could never pass over it. A bolt that is still starting
 * refuses the question, so it is asked again once it is sure to listen.
 */
export function followAsStandIn(state: JournalState, bolt: BoltId, ctx: JournalContext): void {
  const held = state.testimonies.get(bolt)?.head;
  if (held === undefined) return;
  const regular = membersAfter(bolt, ctx.world).slice(0, keeperCount);
  if (!regular.some((id) => id === ctx.world.self)) follow(state, bolt, held, ctx);
}

/**
 * A bolt that was away may learn only after its streams have opened that others have taken its place as a witness.
 * Each admission moves it back by one place at most, and a removal by any number, since its cut may bring members back.
 */
export function followIfDisplaced(state: JournalState, rows: readonly SignedRow[], ctx: JournalContext): void {
  const { world } = ctx;
  const kinds = rows.map(({ message }) => message.body.kind);
  const places = kinds.includes("remove") ? Infinity : kinds.filter((kind) => kind === "admit").length;
  if (places === 0) return;
  for (const bolt of state.testimonies.keys()) {
    const displaced = world.links.has(bolt) ? membersAfter(bolt, world).slice(keeperCount, keeperCount + places) : [];
    if (displaced.some((id) => id === world.self)) followAsStandIn(state, bolt, ctx);
  }
}

/** Asks the bolt for its entries after the head that is held here; `onFollowed` gets them. A question that is under way is repeated when it ends. */
function follow(state: JournalState, bolt: BoltId, held: JournalHead, ctx: JournalContext): void {
  const isUnderWay = state.following.has(bolt);
  state.following.set(bolt, isUnderWay);
  if (!isUnderWay) ctx.transfer(bolt, entriesAfter(held.seq), { type: "followed", bolt });
}

/** Checks the entries, stores the new head or the break, and asks again if the bolt has still more. */
export function onFollowed(state: JournalState, bolt: BoltId, outcome: CallOutcome, ctx: JournalContext): void {
  const wasToldMore = state.following.get(bolt) === true;
  state.following.delete(bolt);
  const held = state.testimonies.get(bolt);
  if (held === undefined) return;
  if (!outcome.ok || outcome.reply.type !== "journal") {
    // The bolt takes its head for delivered, and tells it again only on a new stream.
    const isOwed = wasToldMore || (!outcome.ok && outcome.why === "late");
    if (!isOwed || !ctx.world.links.has(bolt)) return;
    cover("a witness asks again for entries");
    return follow(state, bolt, held.head, ctx);
  }
  const { head, fault } = walk(held.head, outcome.reply);
  if (fault !== null) ctx.note({ what: "journal-broken", about: bolt, detail: `${fault.fault} at entry ${fault.seq}` });
  if (fault !== null) {
    cover("a witness finds a break");
    setAlarm(state, bolt, true, ctx);
  }
  const broken = fault === null ? held.broken : { ...fault, wallMs: ctx.world.wallMs };
  const hasMoved = head.hash !== held.head.hash;
  if (hasMoved || fault !== null) keep(state, { bolt, head, broken }, ctx);
  if (wasToldMore || (hasMoved && head.seq < outcome.reply.head.seq)) follow(state, bolt, head, ctx);
}

/** Follows the records from the stored head to a new one. After a fault, the journal's current head is adopted. */
function walk(
  held: JournalHead,
  { head, records }: { readonly head: JournalHead; readonly records: readonly JournalRecord[] },
): { readonly head: JournalHead; readonly fault: Omit<JournalBreak, "wallMs"> | null } {
  if (head.seq < held.seq) return { head, fault: { fault: "shortened", seq: held.seq } };
  if (head.seq === held.seq && head.hash !== held.hash) return { head, fault: { fault: "rewritten", seq: held.seq } };
  // The bolt has already deleted the entry after the stored head, so nothing can be checked.
  if (head.seq - held.seq > journalLimits.kept) return { head, fault: null };
  let last = held;
  for (const record of records) {
    const fault = faultAfter(last, record);
    if (fault !== null) return { head, fault };
    last = { seq: record.seq, hash: record.hash };
  }
  return { head: last, fault: null };
}

/** Stores a testimony. It is moved to the end of the map, which is kept in the order of changes. */
function keep({ testimonies }: JournalState, testimony: Testimony, ctx: JournalContext): void {
  const { bolt, head, broken } = testimony;
  testimonies.delete(bolt);
  testimonies.set(bolt, testimony);
  if (ctx.world.storeFailed !== null) return;
  const saved: SavedTestimony = [
    head.seq,
    head.hash,
    broken === null ? null : [broken.fault, broken.seq, broken.wallMs],
  ];
  ctx.store([{ type: "setting", name: `${settingPrefixes.testimony}${bolt}`, value: JSON.stringify(saved) }], [], null);
}
