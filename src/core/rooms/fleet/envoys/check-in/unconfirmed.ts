/**
 * Agents that were placed by a bolt which is out of the spanner. The key of a removed bolt may be stolen and can sign
 * any placement, so its assignment counts only for a machine that was known before (KE-4). Any other machine is
 * "unconfirmed" and waits for an operator. A bolt that has left of its own accord is believed.
 *
 *   asks --on record here, or in a fleet--> taken over         --its hostname has another key--> refused
 *        --else--> unconfirmed, in memory --an operator admits it--> on record --asks again--> taken over
 */
import { envoyUnconfirmed, type AgentReply, type CheckIn } from "../../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../../fleet-model/fleet-row.ts";
import { comparePlacements } from "../../../../fleet-model/placement.ts";
import { isKeyBeginning, placementOf, type EnvoyState } from "../../../../fleet-model/record.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import type { Refusal } from "../../../../kernel/refusal.ts";
import { after, micros, ofMs, toMs } from "../../../../kernel/time.ts";
import type { AdmitEnvoy } from "../../../../protocol/enrollment-tokens.ts";
import { locationsMax, type EnvoyLocation, type PeerReply } from "../../../../protocol/peer.ts";
import { nameOf } from "../../../../roster/names.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import type { CallId, World } from "../../../context.ts";
import { missingBolts, type MemberReply } from "../../../gather.ts";
import { whyNoWrites } from "../../../storage.ts";
import { heldRecords, takenElsewhere, whyUnsure } from "../records/lookup.ts";
import { arrivedState } from "../records/placement-transitions.ts";
import { isFull, mustWait, writeRecord } from "../records/record-writer.ts";
import * as refusals from "../refusals.ts";
import { isUndone, removalsInForce } from "../removals/enforcement.ts";
import type { EnvoysContext, EnvoysRoom, OperatorCaller } from "../state.ts";
import type { FleetWorld } from "../../world.ts";

/** When more agents wait, the one that asked longest ago is forgotten. */
const unconfirmedMax = 1_000;
/**
 * A waiting agent is remembered for this many check-in intervals, and at least an hour. It asks the bolts of its
 * fallback list in turn, one in each interval, so it may take long to come back here.
 */
const keptIntervals = 32;
const keptAtLeast = ofMs(3_600_000);

/** The envoy is not taken on record. `conflict` is set when another key has its hostname. */
export interface Unconfirmed {
  readonly type: "unconfirmed";
  readonly issuer: BoltId;
  readonly conflict: Refusal | null;
}

/**
 * Judges the assignment that an agent shows, before a record is written for it. Returns null when there is no doubt:
 * the bolt that issued it is still in the spanner, or the machine is known without it.
 */
export function judgeAssignment(
  room: EnvoysRoom,
  { envoy, hostname, assignment }: FleetKey & Pick<CheckIn, "assignment">,
  world: FleetWorld,
): Unconfirmed | { readonly type: "former-bolt"; readonly issuer: BoltId } | null {
  const key = { envoy, hostname };
  const issuer = assignment?.message.issuer;
  if (issuer === undefined || !hasDeparted(world.roster.view(), issuer)) return null;
  if (room.ledger.holderOf(hostname) === envoy) return null;
  const conflict = conflictOf(room, key, world);
  if (conflict === null && isKnown(room, key, world)) return null;
  const hasLeft = world.roster.view().byId.get(issuer)?.standing.status === "left";
  return conflict === null && hasLeft ? { type: "former-bolt", issuer } : { type: "unconfirmed", issuer, conflict };
}

/** Notifies the operator of an envoy that is believed on the word of a bolt that has left. */
export function believeFormerBolt(
  room: EnvoysRoom,
  envoy: EnvoyId,
  { hostname }: CheckIn,
  issuer: BoltId,
  ctx: EnvoysContext,
): void {
  const by = nameOf(ctx.world, issuer);
  ctx.note({ what: "envoy-of-former-bolt", about: issuer, detail: `${hostname} (${envoy}), on the word of ${by}` });
  room.unconfirmed.delete(envoy);
}

/** Puts an agent at the end of those that wait for an operator, who is notified when it is new there. */
export function keepUnconfirmed(
  room: EnvoysRoom,
  envoy: EnvoyId,
  { hostname, held }: CheckIn,
  issuer: BoltId,
  ctx: EnvoysContext,
): void {
  const { world } = ctx;
  const by = nameOf(world, issuer);
  const wasWaiting = room.unconfirmed.delete(envoy);
  if (!wasWaiting && room.unconfirmed.size < unconfirmedMax)
    ctx.note({ what: "envoy-unconfirmed", about: issuer, detail: `${hostname} (${envoy}) says that ${by} placed it` });
  const until = after(world.now, micros(Math.max(keptAtLeast, keptIntervals * world.config.checkinUs)));
  room.unconfirmed.set(envoy, { envoy, hostname, placement: held, until });
  for (const [oldest, waiting] of room.unconfirmed) {
    if (room.unconfirmed.size <= unconfirmedMax && waiting.until > world.now) break;
    room.unconfirmed.delete(oldest);
  }
}

export function heldBackReply(
  envoy: EnvoyId,
  { hostname }: CheckIn,
  { issuer, conflict }: Unconfirmed,
  world: World,
): AgentReply {
  if (conflict !== null) return { type: "refused", refusal: conflict };
  const by = nameOf(world, issuer);
  const message = `Bolt ${by} was removed, and ${hostname} is not in its last known fleet. An operator must admit this machine.`;
  const refusal = { code: envoyUnconfirmed, message, value: hostname, next: `vigocli envoys admit ${envoy}` } as const;
  return { type: "wait", retryMs: Math.round(toMs(world.config.checkinUs)), refusal };
}

/** The refusal for a key whose hostname another key has, here or at another bolt. */
export function conflictOf({ ledger, writing }: EnvoysRoom, key: FleetKey, world: FleetWorld): Refusal | null {
  const holder = ledger.holderOf(key.hostname) ?? writing.holderOf(key.hostname) ?? key.envoy;
  return holder === key.envoy ? takenElsewhere(key, world) : refusals.identityConflict(key.hostname);
}

/** Whether the record here, or else the newest row in the fleets of other bolts, has this key under this hostname. */
function isKnown(room: EnvoysRoom, key: FleetKey, world: FleetWorld): boolean {
  const record = room.ledger.get(key.envoy)?.record;
  if (record?.hostname === key.hostname && record.state.type !== "removed") return true;
  const [newest] = world.roster
    .view()
    .admitted.flatMap(({ id }) => world.locationsFrom(id, key))
    .sort((a, b) => comparePlacements(b.placement, a.placement));
  if (newest?.state !== "held") return false;
  return record === undefined || comparePlacements(newest.placement, placementOf(record)) > 0;
}

/** Up to `most` agents that wait here, with their placements. `text` selects them by hostname or key. */
export function unconfirmedHere(room: EnvoysRoom, most: number, world: FleetWorld, text?: string): EnvoyLocation[] {
  const found: EnvoyLocation[] = [];
  for (const { until, ...one } of room.unconfirmed.values()) {
    if (found.length === most) break;
    if (until <= world.now || (text !== undefined && !isNamed(one, text.toLowerCase()))) continue;
    const isWaiting = !isKnown(room, one, world) || conflictOf(room, one, world) !== null;
    if (isWaiting && !isServedAbove(room, one, world)) found.push({ ...one, state: "held", placedBy: "route" });
  }
  return found;
}

/** Whether some member has taken the agent over, under any hostname, or removed it, since it showed this placement here. */
function isServedAbove(
  { ledger }: EnvoysRoom,
  waiting: Omit<EnvoyLocation, "state" | "placedBy">,
  world: FleetWorld,
): boolean {
  const { members } = world.roster.view();
  const key = world.machines.rowOf(waiting.envoy)?.row ?? waiting;
  const rows = members.flatMap(({ id }) => world.locationsFrom(id, key));
  const served = [ledger.receiptOf(waiting.envoy)?.message ?? [], rows.filter(({ state }) => state === "held")].flat();
  const removed = removalsInForce(ledger, waiting.envoy, world).map(({ last }) => last);
  const placements = [...served.map(({ placement }) => placement), ...removed];
  return placements.some((placement) => comparePlacements(placement, waiting.placement) > 0);
}

function isNamed({ envoy, hostname }: FleetKey, text: string): boolean {
  return `${hostname}.`.startsWith(`${text}.`) || text === envoy || (isKeyBeginning(text) && envoy.startsWith(text));
}

/** `envoys admit`: first asks all bolts which agents of that name wait there. */
export function admitEnvoy(room: EnvoysRoom, call: CallId, request: AdmitEnvoy, ctx: EnvoysContext): void {
  const own = unconfirmedReply(room, request.envoy, ctx.world);
  ctx.gather(
    call,
    { kind: "records", request: { type: "unconfirmed", envoy: request.envoy }, own, sparesVacant: true },
    request,
  );
}

export function unconfirmedReply(room: EnvoysRoom, text: string, world: FleetWorld): PeerReply {
  return { type: "located", found: unconfirmedHere(room, locationsMax, world, text) };
}

/** If exactly one agent has that name, asks each bolt at which it waits to put it on record. */
export function onUnconfirmedFound(
  room: EnvoysRoom,
  call: CallId,
  { envoy: text, hostname: only, dryRun }: AdmitEnvoy,
  replies: readonly MemberReply[],
  ctx: EnvoysContext,
): void {
  const found = heldRecords(replies).filter(({ hostname }) => hostname === (only ?? hostname));
  const [first] = found;
  if (first === undefined) return ctx.refuse(call, whyUnsure(text, replies, ctx.world) ?? nobodyWaits(text));
  const { size } = new Set(found.map(({ envoy, hostname }) => `${envoy} ${hostname}`));
  if (size > 1) return ctx.refuse(call, refusals.envoyAmbiguous(text, size));
  const key = { envoy: first.envoy, hostname: first.hostname, dryRun };
  const bolts = found.map(({ holder }) => holder);
  const question = { kind: "records", bolts, request: { type: "admit-envoy", ...key } } as const;
  if (ctx.gather(call, question, { type: "envoy-admitted", ...key }) && bolts.some((bolt) => bolt === ctx.world.self))
    admitHere(room, { type: "admin", call }, key, ctx);
}

/** Puts a waiting agent on record at the placement that it showed, so that its next check-in is believed. */
export function admitHere(
  room: EnvoysRoom,
  caller: OperatorCaller,
  { envoy, hostname, dryRun }: FleetKey & { readonly dryRun: boolean },
  ctx: EnvoysContext,
): void {
  const { world } = ctx;
  const waiting = room.unconfirmed.get(envoy);
  const record = room.ledger.get(envoy)?.record;
  // The tombstone of a removal that a cut has undone does not keep the machine out.
  const [highest] = room.ledger.log.removalsOf(envoy);
  const isLifted = record?.state.type === "removed" && highest !== undefined && isUndone(highest, world);
  const known = record === undefined || isLifted ? null : placementOf(record);
  if (waiting?.hostname !== hostname || (known !== null && comparePlacements(known, waiting.placement) > 0))
    return replyAdmitted(caller, nobodyWaits(hostname), ctx);
  const noRoom = isFull(room) ? refusals.tooManyEnvoys : mustWait(room, envoy) ? refusals.busy : null;
  const refusal = conflictOf(room, waiting, world) ?? whyNoWrites(world) ?? noRoom;
  if (refusal !== null || dryRun) return replyAdmitted(caller, refusal, ctx);
  const { placement } = waiting;
  const state: EnvoyState =
    placement.owner === world.self
      ? { type: "granted", how: "enrolled", placement, base: null }
      : arrivedState(placement);
  const admitted = { placedBy: "route", token: null, ...record, envoy, hostname, state } as const;
  writeRecord(room, admitted, state.type === "granted", { type: "admitted", caller }, ctx);
}

/** Replies to a peer, or gives this bolt's own reply to the question of its operator. */
export function replyAdmitted({ type, call }: OperatorCaller, refusal: Refusal | null, ctx: EnvoysContext): void {
  const reply: PeerReply = refusal === null ? { type: "accepted" } : { type: "refused", refusal, row: null };
  if (type === "peer") ctx.respond(call, reply);
  else ctx.addReply(call, reply);
}

/** The admission has succeeded if any bolt has put the envoy on record. */
export function whyNoneAdmitted(replies: readonly MemberReply[], world: World): Refusal | null {
  if (replies.some(({ reply }) => reply?.type === "accepted")) return null;
  const [refusal] = replies.flatMap(({ reply }) => (reply?.type === "refused" ? [reply.refusal] : []));
  return refusal ?? refusals.boltUnavailable(...missingBolts(replies, "accepted", world));
}

function nobodyWaits(text: string): Refusal {
  const message = "No machine of this name or key waits to be admitted.";
  return { code: "ENVOY_UNKNOWN", message, value: text, next: "vigocli envoys expected" };
}
