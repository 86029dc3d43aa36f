/**
 * A bolt that learns of its removal pushes its agents. Each then checks in, is told that the bolt is gone, and asks
 * another bolt at once, instead of at its next regular check-in (PL-26).
 */
import { after, ofMs } from "../../../../kernel/time.ts";
import type { World } from "../../../context.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";
import { pushTimeout } from "./push.ts";

/** Each adoption costs another bolt two writes and a signature, so a large fleet is sent away at this pace. */
const agentsPerS = 500;

/** Called when the phase has changed. The successor of a bolt that has left serves its agents, so these stay. */
export function followRemoval(room: EnvoysRoom, { phase, now }: World): void {
  room.pushes.sendingAway = phase === "removed" ? { left: [...room.ledger.heldEnvoys()], dueAt: now } : null;
}

export function sendAway({ pushes }: EnvoysRoom, ctx: EnvoysContext): void {
  const { sendingAway } = pushes;
  const { now } = ctx.world;
  if (sendingAway === null || sendingAway.dueAt > now) return;
  for (const envoy of sendingAway.left.splice(-agentsPerS)) ctx.push(envoy, pushTimeout, null);
  sendingAway.dueAt = after(now, ofMs(1_000));
  if (sendingAway.left.length === 0) pushes.sendingAway = null;
}
