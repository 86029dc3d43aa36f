/**
 * Agents that were placed by a bolt which is out of the spanner. A removed key may be stolen and can sign any
 * placement, so that counts only for a machine that was known before (KE-4 to KE-6). One that left is believed (KE-16).
 *
 *   asks --on record here, or in a fleet--> taken over         --its hostname has another key--> refused
 *        --else--> unconfirmed, in memory --an operator admits it--> on record --asks again--> taken over
 */
import { envoyUnconfirmed, type AgentReply, type CheckIn } from "../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../fleet-model/fleet-row.ts";
import { comparePlacements } from "../../../fleet-model/placement.ts";
import { isKeyBeginning, placementOf, type EnvoyState } from "../../../fleet-model/record.ts";
import type { EnvoyId } from "../../../kernel/id.ts";
import type { Refusal } from "../../../kernel/refusal.ts";
import { after, micros, ofMs, toMs } from "../../../kernel/time.ts";
import type { AdmitEnvoy } from "../../../protocol/enrollment-tokens.ts";
import { locationsMax, type EnvoyLocation, type PeerReply } from "../../../protocol/peer.ts";
import { nameOf } from "../../../roster/names.ts";
import { hasDeparted } from "../../../roster/view.ts";
import type { CallId, World } from "../../context.ts";
import { missingBolts, type MemberReply } from "../../gather.ts";
import { whyNoWrites } from "../../storage.ts";
import { heldRecords, takenElsewhere } from "../records/lookup.ts";
import { arrivedState } from "../records/placement-transitions.ts";
import { isFull, mustWait, writeRecord } from "../records/record-writer.ts";
import * as refusals from "../refusals.ts";
import type { EnvoysContext, EnvoysRoom, OperatorCaller } from "../state.ts";

/** Of more, the one that asked longest ago is forgotten. */
const unconfirmedMax = 1_000;
/** An agent asks the bolts of its fallback list in turn, one in each interval. */
const keptIntervals = 32;
const keptAtLeast = ofMs(3_600_000);

/** The reply to an agent whose assignment is not enough to write a record; null when it is. */
export function holdBack(room: EnvoysRoom, envoy: EnvoyId, request: CheckIn, ctx: EnvoysContext): AgentReply | null {
  const { world } = ctx;
  const { hostname, held, assignment } = request;
  const key = { envoy, hostname };
  const issuer = assignment?.message.issuer;
  if (issuer === undefined || !hasDeparted(world.roster.view(), issuer)) return null;
  if (room.ledger.holderOf(hostname) === envoy) return null;
  const conflict = conflictOf(room, key, world);
  if (conflict === null && isKnown(room, key, world)) return null;
  const by = nameOf(world, issuer);
  if (conflict === null && world.roster.view().byId.get(issuer)?.standing.status === "left") {
    ctx.note({ what: "envoy-of-former-bolt", about: issuer, detail: `${hostname} (${envoy}), on the word of ${by}` });
    room.unconfirmed.delete(envoy);
    return null;
  }
  if (!room.unconfirmed.delete(envoy) && room.unconfirmed.size < unconfirmedMax)
    ctx.note({ what: "envoy-unconfirmed", about: issuer, detail: `${hostname} (${envoy}) says that ${by} placed it` });
  const until = after(world.now, micros(Math.max(keptAtLeast, keptIntervals * world.config.checkinUs)));
  room.unconfirmed.set(envoy, { ...key, placement: held, until });
  for (const [oldest, waiting] of room.unconfirmed) {
    if (room.unconfirmed.size <= unconfirmedMax && waiting.until > world.now) break;
    room.unconfirmed.delete(oldest);
  }
  if (conflict !== null) return { type: "refused", refusal: conflict };
  const message = `${by} was removed, and this machine is not in its last known fleet; an operator decides.`;
  const refusal = { code: envoyUnconfirmed, message, value: hostname, next: `vigocli envoys admit ${envoy}` } as const;
  return { type: "wait", retryMs: Math.round(toMs(world.config.checkinUs)), refusal };
}

function conflictOf({ ledger, writing }: EnvoysRoom, key: FleetKey, world: World): Refusal | null {
  const holder = ledger.holderOf(key.hostname) ?? writing.holderOf(key.hostname) ?? key.envoy;
  return holder === key.envoy ? takenElsewhere(key, world) : refusals.identityConflict(key.hostname);
}

/** Whether the newest of all that is known here has this key under this hostname. */
function isKnown(room: EnvoysRoom, key: FleetKey, world: World): boolean {
  const record = room.ledger.get(key.envoy)?.record;
  if (record?.hostname === key.hostname && record.state.type !== "removed") return true;
  const [newest] = world.roster
    .view()
    .admitted.flatMap(({ id }) => world.locationsFrom(id, key))
    .sort((a, b) => comparePlacements(b.placement, a.placement));
  if (newest?.state !== "held") return false;
  return record === undefined || comparePlacements(newest.placement, placementOf(record)) > 0;
}

/** At most so many of those that wait here, with the placement that they hold. `text`: only those that it names. */
export function unconfirmedHere(room: EnvoysRoom, most: number, world: World, text?: string): EnvoyLocation[] {
  const found: EnvoyLocation[] = [];
  for (const { until, ...one } of room.unconfirmed.values()) {
    if (found.length === most) break;
    if (until <= world.now || (text !== undefined && !isNamed(one, text.toLowerCase()))) continue;
    const isWaiting = !isKnown(room, one, world) || conflictOf(room, one, world) !== null;
    if (isWaiting) found.push({ ...one, state: "held", placedBy: "route" });
  }
  return found;
}

function isNamed({ envoy, hostname }: FleetKey, text: string): boolean {
  return `${hostname}.`.startsWith(`${text}.`) || text === envoy || (isKeyBeginning(text) && envoy.startsWith(text));
}

/** `envoys admit`: all bolts tell who waits there by that name. */
export function admitEnvoy(room: EnvoysRoom, call: CallId, request: AdmitEnvoy, ctx: EnvoysContext): void {
  const own = unconfirmedReply(room, request.envoy, ctx.world);
  ctx.gather(call, { kind: "records", request: { type: "unconfirmed", envoy: request.envoy }, own }, request);
}

export function unconfirmedReply(room: EnvoysRoom, text: string, world: World): PeerReply {
  return { type: "located", found: unconfirmedHere(room, locationsMax, world, text) };
}

/** Has each bolt that the one agent of that name has asked put it on record. */
export function onUnconfirmedFound(
  room: EnvoysRoom,
  call: CallId,
  { envoy: text, hostname: only, dryRun }: AdmitEnvoy,
  replies: readonly MemberReply[],
  ctx: EnvoysContext,
): void {
  const found = heldRecords(replies).filter(({ hostname }) => hostname === (only ?? hostname));
  const [first] = found;
  if (first === undefined) return ctx.refuse(call, nobodyWaits(text, missingBolts(replies, "located", ctx.world)));
  const { size } = new Set(found.map(({ envoy, hostname }) => `${envoy} ${hostname}`));
  if (size > 1) return ctx.refuse(call, refusals.envoyAmbiguous(text, size));
  const key = { envoy: first.envoy, hostname: first.hostname, dryRun };
  const bolts = found.map(({ holder }) => holder);
  const question = { kind: "records", bolts, request: { type: "admit-envoy", ...key } } as const;
  if (ctx.gather(call, question, { type: "envoy-admitted", ...key }) && bolts.some((bolt) => bolt === ctx.world.self))
    admitHere(room, { type: "admin", call }, key, ctx);
}

export function admitHere(
  room: EnvoysRoom,
  caller: OperatorCaller,
  { envoy, hostname, dryRun }: FleetKey & { readonly dryRun: boolean },
  ctx: EnvoysContext,
): void {
  const { world } = ctx;
  const waiting = room.unconfirmed.get(envoy);
  const record = room.ledger.get(envoy)?.record;
  if (waiting?.hostname !== hostname || (record && comparePlacements(placementOf(record), waiting.placement) > 0))
    return replyAdmitted(caller, nobodyWaits(hostname, []), ctx);
  const noRoom = isFull(room) ? refusals.tooManyEnvoys : mustWait(room, envoy) ? refusals.busy : null;
  const refusal = conflictOf(room, waiting, world) ?? whyNoWrites(world) ?? noRoom;
  if (refusal !== null || dryRun) return replyAdmitted(caller, refusal, ctx);
  const { placement } = waiting;
  const state: EnvoyState =
    placement.owner === world.self
      ? { type: "granted", how: "enrolled", placement, base: null }
      : arrivedState(placement);
  const admitted = { placedBy: "route", token: null, ...record, envoy, hostname, state } as const;
  writeRecord(room, admitted, false, { type: "admitted", caller }, ctx);
}

/** Replies to a peer, or gives this bolt's own reply to the question of its operator. */
export function replyAdmitted({ type, call }: OperatorCaller, refusal: Refusal | null, ctx: EnvoysContext): void {
  const reply: PeerReply = refusal === null ? { type: "accepted" } : { type: "refused", refusal, row: null };
  if (type === "peer") ctx.respond(call, reply);
  else ctx.addReply(call, reply);
}

/** One bolt that has it on record is enough. */
export function whyNoneAdmitted(replies: readonly MemberReply[], world: World): Refusal | null {
  if (replies.some(({ reply }) => reply?.type === "accepted")) return null;
  const [refusal] = replies.flatMap(({ reply }) => (reply?.type === "refused" ? [reply.refusal] : []));
  return refusal ?? refusals.boltUnavailable(missingBolts(replies, "accepted", world).join(", "));
}

function nobodyWaits(text: string, missing: readonly string[]): Refusal {
  const unasked = missing.length === 0 ? "" : `; ${missing.join(", ")} did not answer`;
  const message = `No machine of this name or key waits to be admitted${unasked}.`;
  return { code: "ENVOY_UNKNOWN", message, value: text, next: "vigocli envoys expected" };
}
