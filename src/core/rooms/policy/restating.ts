/**
 * Publishes the live version again for the sake of bolts of 0.1.0 (PO-104). Those serve the last POLICY row in row
 * order, while later releases work out an order of versions. If the last row has another policy than the live version,
 * this bolt writes a "restatement": a POLICY row that repeats the live version, and that only the old bolts take for a
 * new one.
 *
 *   agreed --the last row has another policy--> waiting --still so--> writing --on disk--> agreed
 */
import { cover } from "../../kernel/coverage.ts";
import { after, micros, ofMs } from "../../kernel/time.ts";
import { dueRestatement } from "../../roster/restatement.ts";
import type { PolicyContext, PolicyRoom } from "./state.ts";

/** Rows arrive in pages, and the next one may bring a restatement that exists already. */
const pause = ofMs(2_000);
/** The beacon intervals that the publisher of the live version gets, before another bolt restates it. */
const graceIntervals = 3;

/** Restates the live version once that has been needed for a while, if this bolt serves it. */
export function restateIfDue(room: PolicyRoom, ctx: PolicyContext): void {
  const { now, self, roster, policy, phase, storeFailed, config } = ctx.world;
  const mayWrite = self !== null && phase === "member" && storeFailed === null && !room.isWritingUnasked;
  // With authors, all bolts serve the newest release, whatever the order of rows.
  const due = mayWrite && room.authors.held?.isOn !== true ? dueRestatement(roster, self) : undefined;
  if (due === undefined || policy?.row !== due.live.row) {
    room.restateAt = null;
    return;
  }
  room.restateAt ??= after(now, micros(pause + (due.isOwn ? 0 : graceIntervals * config.tier1Us)));
  if (now < room.restateAt) return;
  room.restateAt = null;
  room.isWritingUnasked = true;
  if (!due.isOwn) cover("a bolt restated the version of another");
  const { row, version, tree, comment } = due.live;
  const announced = [{ kind: "restatement", row, version, tree } as const];
  ctx.note({ what: "policy-restated", detail: `version ${version}, so that bolts of earlier releases serve it too` });
  ctx.emit({ type: "publish", call: null, tree, bytes: policy.bytes(), comment, above: 0, announced });
}
