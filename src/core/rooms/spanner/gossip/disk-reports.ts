/**
 * Tells linked peers the state of this bolt's disk. A report needs no write, so it also leaves a bolt whose disk hangs.
 * It holds until the next one, or until the stream ends.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { statesFor, type DiskReport } from "../../../protocol/disk.ts";
import type { GossipContext, GossipRoom, Link } from "./state.ts";

export function onDiskReport(room: GossipRoom, report: DiskReport, ctx: GossipContext): void {
  room.state.disk = report;
  for (const [id, { link }] of room.state.peers) if (link !== null) tellDisk(room, id, link, ctx);
}

/** Sends the states unless the peer has them. On a new stream it assumes that there are none. */
export function tellDisk({ state }: GossipRoom, id: BoltId, link: Link, ctx: GossipContext): void {
  if (state.disk === undefined) return;
  const disk = statesFor(state.disk, id);
  if (disk.join() === (link.saidDisk ?? []).join()) return;
  link.saidDisk = disk;
  ctx.tell(id, { type: "hearing", multicast: link.saidHearing === true, disk });
}
