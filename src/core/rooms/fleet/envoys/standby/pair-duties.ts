/**
 * Runs the timer of a bolt that is a primary or a standby. Each time it fires:
 *
 *   - a primary with a new standby pushes some more agents, so that they fetch the fallback list that names it;
 *   - a standby reads on in the copies of its primaries (copy-walk.ts), and follows their tokens (kept-tokens.ts);
 *   - once that is done, both look for hostnames that the two have given to different machines (SB-17).
 *
 * pair-state.ts has the state of all this.
 */
import { isServedRow } from "../../../../fleet-model/fleet-row.ts";
import type { BoltId, EnvoyId } from "../../../../kernel/id.ts";
import { after, ofMs } from "../../../../kernel/time.ts";
import type { HostnameConflict } from "../../../../protocol/pair.ts";
import { pairingOf } from "../../../../roster/pairs.ts";
import type { World } from "../../../context.ts";
import { fallbackAbove } from "../check-in/fallback-list.ts";
import { followPrimaries } from "../enrollment/kept-tokens.ts";
import { pushTimeout } from "../push/push.ts";
import { envoysLimits, type EnvoysContext, type EnvoysRoom } from "../state.ts";
import { continueWalks } from "./copy-walk.ts";

/** The agents pushed in a second to fetch the new list. Each may cost a write and two signatures. */
const informedPerS = 200;
/** The most conflicts that are reported for one partner. */
const conflictsNamed = 20;

/**
 * Makes the timer fire at once if this bolt is or was in a pair. It is called when the roster or the settings have
 * changed.
 */
export function followPairs({ pair }: EnvoysRoom, world: World): void {
  if (pair.dueAt !== null || world.copy !== null || partnersOf(world).length > 0) pair.dueAt = world.now;
}

/** This bolt's standby, and the primaries whose standby it is. */
function partnersOf({ roster, self }: World): readonly BoltId[] {
  const { standby, primaries } = pairingOf(roster.view(), self);
  return standby === null || primaries.includes(standby) ? primaries : [standby, ...primaries];
}

export function onPairDue(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { pair } = room;
  const { world } = ctx;
  if (pair.dueAt === null || pair.dueAt > world.now) return;
  pushUninformedAgents(room, ctx);
  const partners = partnersOf(world);
  const isBusy = continueWalks(room, ctx) || (pair.toInform.length > 0 && partners.length > 0);
  followPrimaries(room, ctx);
  const pause = isBusy ? ofMs(1_000) : world.config.tier1Us;
  pair.dueAt = isBusy || partners.length > 0 ? after(world.now, pause) : null;
  if (!isBusy) pair.conflicts = partners.flatMap((bolt) => conflictsWith(bolt, room, world));
}

/** Pushes the next agents whose fallback list does not name the standby yet. They get the new list when they check in. */
function pushUninformedAgents(room: EnvoysRoom, ctx: EnvoysContext): void {
  // `fallbackAbove` starts signing a new list if one is needed. No agent is pushed until the list is ready.
  if (fallbackAbove(room, 0, ctx) === null) return;
  const { toInform, informed } = room.pair;
  for (const envoy of toInform.splice(-informedPerS)) if (!informed.has(envoy)) ctx.push(envoy, pushTimeout, null);
}

/** The hostnames that this bolt serves under one key (`here`) and `bolt` under another (`there`). */
function conflictsWith(bolt: BoltId, { ledger, served, reportedBy }: EnvoysRoom, world: World): HostnameConflict[] {
  const found: HostnameConflict[] = [];
  if (ledger.held() === 0 || !world.links.has(bolt)) return found;
  for (const row of reportedBy(bolt)?.rows() ?? []) {
    const { hostname, envoy: there } = row;
    const here = ledger.holderOf(hostname) ?? there;
    if (here === there || !isServedRow(row) || served.get(here) === undefined) continue;
    // The rows of the other bolt may be from before a removal or a rename.
    const known = ledger.get(there)?.record;
    if (known !== undefined && (known.state.type === "removed" || known.hostname !== hostname)) continue;
    if (found.push({ hostname, here, there }) === conflictsNamed) break;
  }
  return found;
}

/**
 * Notes that an agent of a primary has turned to this standby while the primary is not linked. The status shows how
 * many have, which helps an operator to decide on a promotion.
 */
export function noteAsking({ pair }: EnvoysRoom, envoy: EnvoyId, owner: BoltId, { roster, self, links }: World): void {
  if (roster.view().standbys.get(owner) !== self || links.has(owner)) return;
  const asking = pair.asking.get(owner) ?? new Set();
  if (asking.size < envoysLimits.envoys) pair.asking.set(owner, asking.add(envoy));
}
