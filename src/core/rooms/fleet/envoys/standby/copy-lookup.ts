/**
 * A standby keeps copies of its primaries' databases. It looks an agent up in them before it adopts the envoy or gives
 * a hostname away (SB-16, SB-17), so that a removed envoy does not come back and no hostname is given twice.
 *
 * The standby never serves an agent because of a copied record (SB-1). It takes only two facts from a copy into its own
 * records: that an envoy was removed, and that an envoy belongs to another bolt.
 */
import type { CheckIn } from "../../../../fleet-model/agent.ts";
import type { FleetKey } from "../../../../fleet-model/fleet-row.ts";
import {
  adoptedBy,
  canRise,
  comparePlacements,
  handedTo,
  isSamePlacement,
  type Placement,
} from "../../../../fleet-model/placement.ts";
import { isEnrolling, placementOf, type EnvoyRecord, type Removed } from "../../../../fleet-model/record.ts";
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { Refusal } from "../../../../kernel/refusal.ts";
import type { Hostname } from "../../../../pattern/hostname.ts";
import type { CopiedEnvoysPage } from "../../../../protocol/copy.ts";
import type { LoadPage } from "../../../../protocol/durable.ts";
import { hasDeparted } from "../../../../roster/view.ts";
import type { World } from "../../../context.ts";
import { whyNoWrites } from "../../../storage.ts";
import type { CopiedCheckIn, CopiedEnrollment } from "./pair-state.ts";
import { arrivedState, removedRecord } from "../records/placement-transitions.ts";
import { isFull, mustWait, writeRecords } from "../records/record-writer.ts";
import * as refusals from "../refusals.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import type { FleetWorld } from "../../world.ts";

type Found = CopiedEnvoysPage["found"];

/** The copies are asked about an agent that shows a receipt and is not served here. */
export function needsCopiesForEnvoy(room: EnvoysRoom, envoy: EnvoyId, { receipt }: CheckIn, world: World): boolean {
  return keepsCopies(world) && receipt !== null && room.served.get(envoy) === undefined;
}

/** The copies are asked about a hostname that this bolt gives out: for another bolt, or by a pin or pattern of its own. */
export function needsCopiesForName(hostname: Hostname, world: World): boolean {
  return keepsCopies(world) && world.roster.routing().enrolling(hostname) === world.self;
}

/** Loads the records that the copies have of the key, and for an enrollment those of the hostname too. */
export function askCopies(asked: CopiedCheckIn | CopiedEnrollment, ctx: EnvoysContext): void {
  const { envoy, hostname } = asked.type === "check-in" ? { envoy: asked.envoy, hostname: null } : asked.key;
  ctx.load({ type: "copied-envoys", envoys: [envoy], hostname }, asked);
}

function keepsCopies({ copy }: World): boolean {
  return copy !== null && copy.kept.length > 0;
}

export function foundIn(page: LoadPage): Found {
  return page.type === "copied-envoys" ? page.found : [];
}

/**
 * Stores what the copies know better: that the envoy was taken out, or let in again since. Returns true when the record
 * here was outdated, and the agent has to ask again. `held` is the agent's placement, or null when it enrolls.
 */
export function catchUp(
  room: EnvoysRoom,
  envoy: EnvoyId,
  held: Placement | null,
  found: Found,
  ctx: EnvoysContext,
): boolean {
  const [latest] = found
    .flatMap(({ record }) => (record.envoy === envoy ? [record] : []))
    .sort((a, b) => comparePlacements(placementOf(b), placementOf(a)) || Number(holdsName(a)) - Number(holdsName(b)));
  if (latest === undefined) return false;
  const last = removalIn(latest)?.last;
  // A copied removal matters if the agent enrolls, or holds a placement that the removal ends. Any other copied record
  // matters only if the record here says "removed".
  const matters =
    last === undefined
      ? room.ledger.get(envoy)?.record.state.type === "removed"
      : held === null || isEndedBy(last, held, ctx.world);
  const record = matters ? recordFrom(latest, room, ctx.world) : null;
  if (record !== null && !mustWait(room, envoy) && whyNoWrites(ctx.world) === null) writeRecords(room, [record], ctx);
  return record !== null;
}

/** A removal at `last` ends all placements up to it, and the next one here, which a redirect or a hand-over gave. */
function isEndedBy(last: Placement, held: Placement, { self }: World): boolean {
  const next = self === null ? [] : [adoptedBy(last, self), handedTo(last, self)];
  return comparePlacements(held, last) <= 0 || next.some((one) => isSamePlacement(one, held));
}

/**
 * Why the copies bar this key from enrolling under the hostname now; null when they do not, and this bolt's own records
 * decide. `isOwnName` is false when this bolt owns the hostname only in place of its primary.
 */
export function whyNotByCopies(room: EnvoysRoom, key: FleetKey, found: Found, ctx: EnvoysContext): Refusal | null {
  const { envoy, hostname } = key;
  if (room.ledger.holderOf(hostname) === envoy) return null;
  const isOwnName = ctx.world.roster.routing().route(hostname)?.inPlaceOf === undefined;
  const isTaken = found.some(({ primary, record }) => {
    if (record.envoy === envoy || record.hostname !== hostname || !holdsName(record)) return false;
    const own = room.ledger.get(record.envoy)?.record;
    const isOutdated =
      own !== undefined && (isOwnName || comparePlacements(placementOf(own), placementOf(record)) >= 0);
    return !isOutdated && !hasDeparted(ctx.world.roster.view(), primary);
  });
  if (isTaken) return refusals.identityConflict(hostname);
  return !isOwnName && catchUp(room, envoy, null, found, ctx) ? refusals.busy : null;
}

function removalIn({ state }: EnvoyRecord): Removed | null {
  return state.type === "removed" ? state : null;
}

function holdsName({ state }: EnvoyRecord): boolean {
  return state.type !== "removed";
}

/** The record to store for a copied one; null when it is no news here, or the agent may never take its placement. */
export function recordFrom(copied: EnvoyRecord, room: EnvoysRoom, world: FleetWorld): EnvoyRecord | null {
  const { envoy, hostname, placedBy, state } = copied;
  const own = room.ledger.get(envoy)?.record;
  const placement = placementOf(copied);
  const removal = removalIn(copied);
  if (!canRise(placement) || (own === undefined && isFull(room))) return null;
  if (removal !== null) {
    const isNews = isNewRemoval(own, placement) && !isServedAbove(copied, world);
    return isNews ? removedRecord(own, { envoy, hostname, last: placement, kind: removal.kind }) : null;
  }
  const isOpen =
    (state.type === "granted" && !isEnrolling(state)) || (state.type === "moved" && state.agent !== "arrived");
  if (!holdsName(copied) || isOpen || placement.owner === world.self) return null;
  const isHere = own?.state.type === "held" || own?.state.type === "granted";
  if (isHere || (own !== undefined && comparePlacements(placementOf(own), placement) >= 0)) return null;
  return { envoy, placedBy, token: null, ...own, hostname, state: arrivedState(placement) };
}

/** Whether a copied removal at `last` should replace the record here. It never replaces that of a served envoy. */
function isNewRemoval(own: EnvoyRecord | undefined, last: Placement): boolean {
  if (own === undefined) return true;
  const { state } = own;
  if (state.type === "held") return false;
  const order = comparePlacements((state.type === "granted" ? state.base : null) ?? placementOf(own), last);
  return state.type === "removed" ? order < 0 : order <= 0;
}

/** Whether some bolt serves the envoy by a higher placement: it has enrolled again since the copy was made. */
function isServedAbove(copied: EnvoyRecord, world: FleetWorld): boolean {
  const known = world.roster.view().members.flatMap(({ id }) => world.locationsFrom(id, copied));
  return known.some(
    ({ state, placement }) => state === "held" && comparePlacements(placement, placementOf(copied)) > 0,
  );
}
