/**
 * The periodic work of a bolt that is a primary or a standby. A primary with a new standby pushes its agents, so that
 * they check in and get the fallback list that names the standby. A standby goes on reading its copies (copy-walk.ts).
 * Both look for hostnames that each of the two bolts has given to a different machine (SB-17).
 */
import { isServedRow } from "../../../fleet-model/fleet-row.ts";
import type { BoltId, EnvoyId } from "../../../kernel/id.ts";
import { after, ofMs } from "../../../kernel/time.ts";
import type { HostnameConflict } from "../../../protocol/pair.ts";
import { pairingOf } from "../../../roster/pairs.ts";
import type { World } from "../../context.ts";
import { fallbackAbove } from "../check-in/fallback-list.ts";
import { followPrimaries } from "../enrollment/kept-tokens.ts";
import { pushTimeout } from "../push/push.ts";
import { envoysLimits, type EnvoysContext, type EnvoysRoom } from "../state.ts";
import { continueWalks } from "./copy-walk.ts";

/** The agents pushed in a second to fetch the new list. Each may cost a write and two signatures. */
const informedPerS = 200;
const conflictsNamed = 20;

/** Called when roster or settings have changed. */
export function followPairs({ pair }: EnvoysRoom, world: World): void {
  if (pair.dueAt !== null || world.copy !== null || partnersOf(world).length > 0) pair.dueAt = world.now;
}

function partnersOf({ roster, self }: World): readonly BoltId[] {
  const { standby, primaries } = pairingOf(roster.view(), self);
  return standby === null || primaries.includes(standby) ? primaries : [standby, ...primaries];
}

export function onPairDue(room: EnvoysRoom, ctx: EnvoysContext): void {
  const { pair } = room;
  const { world } = ctx;
  if (pair.dueAt === null || pair.dueAt > world.now) return;
  // `fallbackAbove` starts signing a new list if one is needed. No agent is pushed until the list is ready.
  const next = fallbackAbove(room, 0, ctx) === null ? [] : pair.toInform.splice(-informedPerS);
  for (const envoy of next) if (!pair.informed.has(envoy)) ctx.push(envoy, pushTimeout, null);
  const partners = partnersOf(world);
  const isBusy = continueWalks(room, ctx) || (pair.toInform.length > 0 && partners.length > 0);
  followPrimaries(room, ctx);
  const pause = isBusy ? ofMs(1_000) : world.config.tier1Us;
  pair.dueAt = isBusy || partners.length > 0 ? after(world.now, pause) : null;
  if (!isBusy) pair.conflicts = partners.flatMap((bolt) => conflictsWith(bolt, room, world));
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

/** Counts an agent that does not reach a primary of this bolt, for whoever decides on a promotion. */
export function noteAsking({ pair }: EnvoysRoom, envoy: EnvoyId, owner: BoltId, { roster, self, links }: World): void {
  if (roster.view().standbys.get(owner) !== self || links.has(owner)) return;
  const asking = pair.asking.get(owner) ?? new Set();
  if (asking.size < envoysLimits.envoys) pair.asking.set(owner, asking.add(envoy));
}
