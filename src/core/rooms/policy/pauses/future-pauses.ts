/**
 * Gives their lifetime anew to the freezes and holds that this bolt has begun while its time was ahead (BO-17). A row
 * never changes, so a new pause takes the place of each, in the row that ends it.
 */
import { sha256Hex } from "../../../kernel/digest.ts";
import { isInFuture } from "../../../protocol/future.ts";
import { byClock, isInForce, pauseLimits, type Freeze, type Hold } from "../../../roster/pause-rows.ts";
import type { World } from "../../context.ts";
import { addLocal } from "./local.ts";
import { standingOf } from "./standing.ts";
import type { PausesContext, PausesState } from "./state.ts";

interface FuturePause {
  readonly pause: Freeze | Hold;
  readonly madeMs: number;
  readonly isLocal: boolean;
}

/** `beforeMs` is the bolt's time before it is turned back to `clockMs`. */
export function futurePauses(state: PausesState, world: World, beforeMs: number, clockMs: number): FuturePause[] {
  const { ended } = standingOf(state, world);
  // Stored by 0.6.0: a pause without its beginning. It keeps the time that it has left.
  const local = state.written.map(({ begins, madeMs = beforeMs }) => ({ pause: begins, madeMs, isLocal: true }));
  const own = world.roster.index
    .pauses()
    .flatMap(({ message: { origin, wallMs, body } }) =>
      origin === world.self && body.kind === "pause" ? [{ pause: body.begins, madeMs: wallMs, isLocal: false }] : [],
    );
  return [...local, ...own].flatMap(({ pause, madeMs, isLocal }) =>
    pause === null || pause.untilMs === null || ended.has(pause.id) || !isInFuture(madeMs, clockMs)
      ? []
      : [{ pause, madeMs, isLocal }],
  );
}

/** One that has run out by the wrong time is only ended, or the right time would bring it back. */
export function renewFuturePauses(state: PausesState, beforeMs: number, ctx: PausesContext): void {
  const { wallMs } = ctx.world;
  for (const { pause, madeMs, isLocal } of futurePauses(state, ctx.world, beforeMs, wallMs)) {
    const id = sha256Hex(`${pause.id} anew`, 2 * pauseLimits.idBytes);
    const begins = isInForce(pause, beforeMs)
      ? { ...pause, id, untilMs: byClock(pause, madeMs, wallMs).untilMs }
      : null;
    const body = { kind: "pause", begins, ends: [pause.id] } as const;
    if (isLocal) addLocal(state, body, null, ctx);
    else ctx.emit({ type: "append", call: null, body });
  }
}
