/**
 * A row that a restored bolt writes before it has its own later rows back forks its log for good. So orders that write
 * rows wait (BK-102). Catching up usually takes a moment, and a script that goes on after a restore notices nothing.
 */
import { cover } from "../../kernel/coverage.ts";
import type { Refusal } from "../../kernel/refusal.ts";
import { after, micros, ofMs, type Micros } from "../../kernel/time.ts";
import type { AdminRequest } from "../../protocol/admin.ts";
import type { PeerRequest } from "../../protocol/peer.ts";
import type { Asked } from "../room.ts";
import type { RestoreContext, RestoreState } from "./state.ts";

const heldFor = ofMs(5_000);
const heldMax = 64;

/**
 * Orders that stop harm never wait: halts, aborts, rollbacks, freezes, holds, takeovers, promotions, removals,
 * revocations and reloads. The start of a drain writes no row, but waits too: the drain would be over
 * before the forgotten machines are back.
 */
const ofOperators: ReadonlySet<AdminRequest["type"]> = new Set([
  "config-publish",
  "rollout-resume",
  "rollout-skip",
  "unfreeze",
  "release",
  "invite",
  "pin",
  "return",
  "leave",
  "recovery-replace",
]);
const ofPeers: ReadonlySet<PeerRequest["type"]> = new Set(["join", "redeem", "return"]);

const catchingUp: Refusal = {
  code: "BUSY",
  message: "The server was restored from a backup, and has not caught up with the other bolts yet.",
  next: "try again in a few seconds, or run the command on another bolt",
  retryAfterS: 5,
};

function canWait({ request }: Asked): boolean {
  if ("peer" in request) {
    const { peer } = request;
    return peer.type === "move" ? peer.request.type === "start" : ofPeers.has(peer.type);
  }
  const { admin } = request;
  if (admin.type === "drain") return admin.request.type === "start";
  // With authors, a rollback comes as a publish.
  return ofOperators.has(admin.type) && !(admin.type === "config-publish" && admin.rollback !== undefined);
}

/** Keeps or refuses a request that has to wait. Returns false for any other. */
export function hold(state: RestoreState, asked: Asked, ctx: RestoreContext): boolean {
  if (!state.holdsOrders || !canWait(asked)) return false;
  cover("a restored bolt held an order");
  const until = after(ctx.world.now, micros(Math.min(heldFor, Math.floor(asked.timeout / 2))));
  if (state.held.length < heldMax) state.held = [...state.held, { asked, until }];
  else ctx.refuse(asked.call, catchingUp);
  return true;
}

/** Refuses the orders whose time is up at that moment; with null, all. */
export function refuseHeld(state: RestoreState, now: Micros | null, ctx: RestoreContext): void {
  const overdue = state.held.filter(({ until }) => now === null || until <= now);
  state.held = state.held.filter((one) => !overdue.includes(one));
  for (const { asked } of overdue) ctx.refuse(asked.call, catchingUp);
}
