/** Tells the other bolts who may stand in for this one. */
import type { BoltId } from "../../../../kernel/id.ts";
import { rowLimits } from "../../../../roster/row.ts";
import { accepts } from "../../../accepted-bolts.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

/**
 * Has a row written when the target of the drain or `policy.accept` limits who may enroll this bolt's hostnames. Nobody
 * else knows those two. Without either, no row is ever written.
 */
export function nameStandIns({ moves }: EnvoysRoom, ctx: EnvoysContext): void {
  const { world } = ctx;
  const { members, standIns } = world.roster.view();
  if (world.self === null || world.phase !== "member" || members.length < 2) return;
  const accepted = (): BoltId[] => members.flatMap(({ id }) => (id !== world.self && accepts(world, id) ? id : []));
  const limited = world.config.policyAccept === null ? null : accepted().slice(0, rowLimits.standIns);
  const bolts = moves.drain?.to ? [moves.drain.to] : limited;
  const isSynchronous = world.copy?.sending?.isSynchronous === true;
  const named = standIns.get(world.self);
  const text = JSON.stringify([bolts, isSynchronous]);
  if (text === (moves.namedStandIns ?? JSON.stringify([named?.bolts ?? null, named?.isSynchronous ?? false]))) return;
  moves.namedStandIns = text;
  ctx.emit({ type: "append", call: null, body: { kind: "stand-ins", bolts, isSynchronous } });
}
