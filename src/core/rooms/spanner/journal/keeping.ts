/**
 * Fills this bolt's replicas with the entries of other bolts' journals (JO-101). They come from the bolt itself while
 * it answers, from the copy of its database at its standby when it does not, and from another keeper once it is gone.
 *
 *   asked for a page --it continues the replica--> stored --more--> asked for a page
 *                    --the bolt itself contradicts the replica--> the replica is superseded, and a new one is filled
 *                    --another source does--> ended
 *
 * No entry is replaced by another word of the same bolt (JO-102). A superseded replica is compared with the new one as
 * that fills, which leaves the entries that a restore or a thief has taken out.
 */
import { required } from "../../../kernel/assert.ts";
import type { BoltId } from "../../../kernel/id.ts";
import { cover } from "../../../kernel/coverage.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import type { LoadPage } from "../../../protocol/durable.ts";
import { entriesAfter, faultAfter } from "../../../protocol/journal-chain.ts";
import { emptyHead, journalLimits, type JournalHead, type JournalRecord } from "../../../protocol/journal.ts";
import { keptEntrySetting } from "../../../protocol/kept-journals.ts";
import type { PeerReply } from "../../../protocol/peer.ts";
import type { CallId, CallOutcome } from "../../context.ts";
import { keepersOf } from "../keepers.ts";
import { whyNoWrites } from "../../storage.ts";
import {
  newReplica,
  putReplica,
  rangeOf,
  replicaById,
  replicaOf,
  replicaSetting,
  type OwnReplica,
} from "./replicas.ts";
import type { Filling, JournalContext, JournalState, Origin, PulledPage } from "./state.ts";

/** So many origins and callers may wait for one filling. */
const waitingMax = 16;

export const notKept: Refusal = { code: "BUSY", message: "This server does not keep these entries.", retryAfterS: 5 };

/** Whether the reply says that a replica has given way to another. */
export function isNotKept(reply: PeerReply | null): boolean {
  return reply?.type === "refused" && reply.refusal.message === notKept.message;
}

/**
 * Brings the replica of a bolt up to the head that is witnessed here, if this bolt is one of its keepers. `read` is the
 * page that the witness has just checked, which usually is all that the replica lacks.
 */
export function keepWitnessed(state: JournalState, bolt: BoltId, read: PulledPage | null, ctx: JournalContext): void {
  const { world } = ctx;
  const head = replicaOf(state.replicas, bolt)?.head ?? emptyHead;
  if ((state.testimonies.get(bolt)?.head ?? head).hash === head.hash || !world.links.has(bolt)) return;
  if (!keepersOf(bolt, world).some((id) => id === world.self)) return;
  const origin = { type: "bolt" } as const;
  if (read?.records[0]?.seq !== head.seq + 1 || state.fillings.has(bolt)) {
    if (!state.following.has(bolt)) fill(state, bolt, origin, null, ctx);
    return;
  }
  state.fillings.set(bolt, { origin, isFirstPage: true, next: [], callers: [] });
  onPage(state, bolt, read, ctx);
}

/** Reads the newest entries of each primary that is away from the copy of its database, if that has changed. */
export function keepFromCopies(state: JournalState, ctx: JournalContext): void {
  for (const { primary, whole } of ctx.world.copy?.kept ?? []) {
    if (whole === null || ctx.world.links.has(primary) || whyNoWrites(ctx.world) !== null) continue;
    if (state.copiesRead.get(primary) === `${whole.position} ${whole.upToMs}`) continue;
    state.copiesRead.set(primary, `${whole.position} ${whole.upToMs}`);
    fill(state, primary, { type: "copy", asOfMs: Math.floor(whole.upToMs) }, null, ctx);
  }
}

/**
 * Reads what the replica lacks from this origin. `caller` is answered at the end, by whether the replica has its entry.
 */
export function fill(
  state: JournalState,
  bolt: BoltId,
  origin: Origin,
  caller: { readonly call: CallId; readonly seq: number } | null,
  ctx: JournalContext,
): void {
  const open = state.fillings.get(bolt);
  if (open === undefined) {
    state.fillings.set(bolt, { origin, isFirstPage: true, next: [], callers: caller === null ? [] : [caller] });
    return askForPage(state, bolt, ctx);
  }
  const isWaiting = origin.type === "bolt" && open.next.some(({ type }) => type === "bolt");
  if (!isWaiting && open.next.length < waitingMax) open.next.push(origin);
  if (caller === null) return;
  if (open.callers.length < waitingMax) open.callers.push(caller);
  else ctx.refuse(caller.call, notKept);
}

function fillingOf({ fillings }: JournalState, bolt: BoltId): Filling {
  return required(fillings.get(bolt), "entries came for no replica");
}

function askForPage(state: JournalState, bolt: BoltId, ctx: JournalContext): void {
  if (whyNoWrites(ctx.world) !== null) return endFilling(state, bolt, ctx);
  const { origin } = fillingOf(state, bolt);
  const query = entriesAfter(replicaOf(state.replicas, bolt)?.head.seq ?? 0);
  const pulled = { type: "pulled", bolt } as const;
  if (origin.type === "copy") ctx.load({ ...query, copyOf: bolt }, pulled);
  else if (origin.type === "bolt") ctx.transfer(bolt, query, pulled);
  else ctx.transfer(origin.keeper, { type: "kept-entries", shelf: origin.replica, query }, pulled);
}

export function onPulled(state: JournalState, bolt: BoltId, outcome: CallOutcome, ctx: JournalContext): void {
  if (outcome.ok && outcome.reply.type === "journal") return onPage(state, bolt, outcome.reply, ctx);
  const isLate = !outcome.ok && outcome.why === "late" && fillingOf(state, bolt).origin.type === "bolt";
  if (isLate && ctx.world.links.has(bolt)) askForPage(state, bolt, ctx);
  else endFilling(state, bolt, ctx);
}

export function onCopyRead(state: JournalState, bolt: BoltId, page: LoadPage, ctx: JournalContext): void {
  if (page.type === "journal") return onPage(state, bolt, page, ctx);
  state.copiesRead.delete(bolt);
  endFilling(state, bolt, ctx);
}

function onPage(state: JournalState, bolt: BoltId, page: PulledPage, ctx: JournalContext): void {
  const filling = fillingOf(state, bolt);
  const { origin, isFirstPage } = filling;
  filling.isFirstPage = false;
  if (whyNoWrites(ctx.world) !== null) return endFilling(state, bolt, ctx);
  const replica = replicaOf(state.replicas, bolt);
  // Only the first page counts: a journal that is torn in itself would otherwise be read again without end.
  if (replica !== undefined && isFirstPage && contradicts(page, replica, origin))
    return origin.type === "bolt" ? supersede(state, replica, ctx) : endFilling(state, bolt, ctx);
  const records = risingFrom(replica?.head ?? emptyHead, page.records);
  if (records.length === 0) {
    const isLevel = replica !== undefined && (page.head ?? replica.head).hash === replica.head.hash;
    if (isLevel) putReplica(state.replicas, { ...replica, asOfMs: Math.max(replica.asOfMs, levelMs(origin, ctx)) });
    return endFilling(state, bolt, ctx);
  }
  const older = uncomparedOf(state, bolt);
  const taken = { records, more: page.more };
  if (older === undefined) return storePage(state, bolt, taken, [], ctx);
  const query = { ...entriesAfter((records[0]?.seq ?? 1) - 1), shelf: rangeOf(older) };
  ctx.load(query, { type: "superseded", bolt, replica: older.id, page: taken });
}

function contradicts({ records: [first], head }: PulledPage, replica: OwnReplica, origin: Origin): boolean {
  if (first !== undefined) return faultAfter(replica.head, first)?.fault === "rewritten";
  if (origin.type !== "bolt" || head === undefined) return false;
  return head.seq < replica.heard || (head.seq === replica.head.seq && head.hash !== replica.head.hash);
}

/** The records as far as their numbers rise. A damaged one is kept as it is, and `audit verify` names it. */
function risingFrom(head: JournalHead, records: readonly JournalRecord[]): readonly JournalRecord[] {
  const end = records.findIndex(({ seq }, at) => seq <= (records[at - 1] ?? head).seq);
  return end < 0 ? records : records.slice(0, end);
}

/** The time at which the journal had no more than this origin has. */
function levelMs(origin: Origin, { world }: JournalContext): number {
  return origin.type === "bolt" ? Math.floor(world.wallMs) : origin.asOfMs;
}

function uncomparedOf({ replicas }: JournalState, bolt: BoltId): OwnReplica | undefined {
  return [...replicas.values()].find((one) => one.bolt === bolt && one.sharedUpTo !== null && !one.isCompared);
}

function supersede(state: JournalState, replica: OwnReplica, ctx: JournalContext): void {
  cover("a keeper holds entries that a journal has lost");
  const older = uncomparedOf(state, replica.bolt);
  const changed = [{ ...replica, sharedUpTo: 0 }, ...(older === undefined ? [] : [{ ...older, isCompared: true }])];
  ctx.store(changed.map(replicaSetting), [], { type: "replicated", bolt: replica.bolt, replicas: changed, more: true });
}

/** Compares a page of the journal with the same entries in a superseded replica. */
export function onSupersededRead(
  state: JournalState,
  { bolt, replica, page }: { readonly bolt: BoltId; readonly replica: number; readonly page: PulledPage },
  loaded: LoadPage,
  ctx: JournalContext,
): void {
  const older = replicaById(state.replicas, replica);
  if (older === undefined || loaded.type !== "journal") return storePage(state, bolt, page, [], ctx);
  const hashes = new Map(page.records.map(({ seq, hash }) => [seq, hash]));
  const both = loaded.records.filter(({ seq }) => hashes.has(seq));
  const fork = both.find(({ seq, hash }) => hashes.get(seq) !== hash);
  const sharedUpTo = both.findLast(({ seq }) => seq < (fork?.seq ?? Infinity))?.seq ?? older.sharedUpTo;
  const isCompared = fork !== undefined || !page.more || sharedUpTo === older.head.seq;
  storePage(state, bolt, page, [{ ...older, sharedUpTo, isCompared }], ctx);
}

function storePage(
  state: JournalState,
  bolt: BoltId,
  { records, more }: PulledPage,
  compared: readonly OwnReplica[],
  ctx: JournalContext,
): void {
  const before = replicaOf(state.replicas, bolt) ?? newReplica(state.replicas, bolt, ctx.world);
  const [first] = records;
  const last = records.at(-1);
  if (before === null || first === undefined || last === undefined) return endFilling(state, bolt, ctx);
  // A new replica takes its place at once, so that no other does while its first entries are being stored.
  putReplica(state.replicas, before);
  const { origin } = fillingOf(state, bolt);
  if (origin.type === "copy") cover("entries were kept from the copy at a standby");
  if (origin.type === "keeper") cover("entries of a former bolt were passed on");
  const replica: OwnReplica = {
    ...before,
    from: Math.max(before.head.seq === 0 ? first.seq : before.from, last.seq - journalLimits.kept + 1),
    head: { seq: last.seq, hash: last.hash },
    asOfMs: more ? last.wallMs : levelMs(origin, ctx),
    heard: origin.type === "bolt" ? last.seq : before.heard,
  };
  const replicas = [...compared, replica];
  const writes = [...records.map((record) => keptEntrySetting(replica.id, record)), ...replicas.map(replicaSetting)];
  ctx.store(writes, [], { type: "replicated", bolt, replicas, more });
}

export function onReplicated(
  state: JournalState,
  { bolt, replicas, more }: { readonly bolt: BoltId; readonly replicas: readonly OwnReplica[]; readonly more: boolean },
  ctx: JournalContext,
): void {
  for (const replica of replicas)
    if (replicaById(state.replicas, replica.id) !== undefined) putReplica(state.replicas, replica);
  if (more) askForPage(state, bolt, ctx);
  else endFilling(state, bolt, ctx);
}

/** Goes on with the next origin, or else answers those who wait. */
export function endFilling(state: JournalState, bolt: BoltId, ctx: JournalContext): void {
  const { next, callers } = fillingOf(state, bolt);
  const [origin, ...others] = next;
  if (origin !== undefined) {
    state.fillings.set(bolt, { origin, isFirstPage: true, next: others, callers });
    return askForPage(state, bolt, ctx);
  }
  state.fillings.delete(bolt);
  const reached = replicaOf(state.replicas, bolt)?.head.seq ?? 0;
  for (const { call, seq } of callers) {
    if (reached >= seq) ctx.respond(call, { type: "accepted" });
    else ctx.refuse(call, notKept);
  }
}
