/**
 * Keeps the freezes and holds of a standalone server, which writes no rows, and carries them into its spanner. A founder
 * writes all of them as rows. A server that joins does so with its holds only: its freezes would stop the machines of
 * other bolts, so they go on counting here alone.
 */
import { cover } from "../../../kernel/coverage.ts";
import { isFreeze, isInForce, pauseDetail, type PauseRow } from "../../../roster/pause-rows.ts";
import { isStandalone } from "../../../roster/view.ts";
import type { CallId } from "../../context.ts";
import { whyNoWrites } from "../../storage.ts";
import { standingOf } from "./standing.ts";
import { listWrites, type LocalPause, type PausesContext, type PausesState } from "./state.ts";

/** The ends that are kept, for agents that were off at their release. */
const endsKept = 256;
/** A pause is kept for so long after its time, in case the clock was wrong. */
const keptMs = 86_400_000;

export function addLocal(state: PausesState, body: PauseRow, call: CallId | null, ctx: PausesContext): void {
  const all = [...state.written, { ...body, madeMs: ctx.world.wallMs }];
  const begun = all.filter(
    ({ begins }) => begins !== null && isInForce(begins, ctx.world.wallMs - keptMs) && !body.ends.includes(begins.id),
  );
  write(
    state,
    [...all.filter(({ begins }) => begins === null).slice(-endsKept), ...begun],
    call,
    ctx,
    pauseDetail(body),
  );
}

function write(
  state: PausesState,
  local: readonly LocalPause[],
  call: CallId | null,
  ctx: PausesContext,
  entryDetail = "",
): void {
  ctx.store(listWrites("pauses", state.written, local), [], { type: "local", forCall: call, entryDetail, call, local });
  state.written = local;
}

/** Writes the next one as a row, or forgets those that rows tell of. */
export function carryOver(state: PausesState, ctx: PausesContext): void {
  const { world } = ctx;
  if (state.written.length === 0 || state.isCarrying || world.phase !== "member" || whyNoWrites(world) !== null) return;
  const view = world.roster.view();
  if (isStandalone(view)) return;
  const { ended } = standingOf(state, world);
  const rows = world.roster.index.pauses().flatMap(({ message: { body } }) => (body.kind === "pause" ? body : []));
  const inRows = new Set(rows.map(({ begins }) => begins?.id));
  const left = state.written.filter(
    ({ begins }) => begins === null || !(inRows.has(begins.id) || ended.has(begins.id)),
  );
  const isCarried = ({ begins }: PauseRow): boolean =>
    begins !== null && isInForce(begins, world.wallMs) && (view.founder === world.self || !isFreeze(begins));
  // An agent that was off at its release may come back to another bolt.
  const shown = new Set([...state.shown.values()].flat().map(({ id }) => id));
  const isUntold = (id: string): boolean => shown.has(id) && !rows.some(({ ends }) => ends.includes(id));
  const body = left.find((one) => isCarried(one) || (one.begins === null && one.ends.some(isUntold)));
  if (body === undefined) return left.length < state.written.length ? write(state, left, null, ctx) : undefined;
  cover("a freeze or hold of a standalone server was carried into its spanner");
  state.isCarrying = true;
  ctx.emit({ type: "append", call: null, body: { kind: "pause", begins: body.begins, ends: body.ends } });
}
