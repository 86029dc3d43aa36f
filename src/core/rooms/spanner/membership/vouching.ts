/**
 * Decides when a member vouches for a row that would otherwise not be passed on (roster/vouch.ts).
 *
 * It first waits for about a heartbeat interval. By then its peers have the removal that cut the row off, so none takes
 * the row for one that counts. The wait is random, so of many members that hold the row the first one vouches, and the
 * others find that nothing is left to do.
 */
import { after, micros } from "../../../kernel/time.ts";
import { hiddenRow } from "../../../roster/vouch.ts";
import { isMember } from "./own-phase.ts";
import { queueRow, type MembershipContext, type MembershipState } from "./state.ts";

/** Begins the wait, if there is a row to vouch for. */
export function planVouch(state: MembershipState, { world, random }: MembershipContext): void {
  if (state.vouchAt !== null || !isMember(world) || hiddenRow(world.roster) === undefined) return;
  const { tier1Us } = world.config;
  state.vouchAt = after(world.now, micros(Math.floor(tier1Us / 2) + random.below(tier1Us)));
}

/** The wait is over. Another one follows, in case the write fails or a further row is hidden. */
export function onVouchDue(state: MembershipState, ctx: MembershipContext): void {
  state.vouchAt = null;
  planVouch(state, ctx);
  if (state.vouchAt !== null && !state.logWriter.queue.some(({ type }) => type === "vouch"))
    queueRow(state, { type: "vouch" });
}
