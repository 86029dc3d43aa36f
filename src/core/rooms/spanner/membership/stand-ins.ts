/**
 * Keeps this bolt's STAND-INS row in line with its drain and with server.yaml (VI-27). Nobody else knows those, and the
 * others need them while this bolt is off, so the row is written ahead of time. Default settings need no row.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { anyStandIn, rowLimits, type NameStandIns, type Row } from "../../../roster/row.ts";
import { accepts } from "../../accepted-bolts.ts";
import type { SpannerWorld } from "../world.ts";
import { isMember } from "./own-phase.ts";
import { queueRow, type MembershipRoom } from "./state.ts";

/** Queues the row if one is due. It runs again once that is merged, and at the start that follows a failed write. */
export function followStandIns({ state }: MembershipRoom, world: SpannerWorld): void {
  const { writing, queue } = state.logWriter;
  const isPending = [writing, ...queue].some((order) => order?.type === "stand-ins");
  if (!isPending && draftStandIns(world) !== null) queueRow(state, { type: "stand-ins" });
}

/** Null if the roster says it already, or this bolt is not to write it at present. */
export function draftStandIns(world: SpannerWorld): NameStandIns | null {
  const { self, config, roster } = world;
  if (self === null || !isMember(world) || world.storeFailed !== null) return null;
  const { members, standIns } = roster.view();
  const others = (): BoltId[] => members.flatMap(({ id }) => (id !== self && accepts(world, id) ? id : []));
  const wanted: NameStandIns = {
    kind: "stand-ins",
    preferred: world.drainTarget(),
    accepted: config.policyAccept === null ? null : others().slice(0, rowLimits.standIns),
    isSynchronous: config.peers?.sync === "one" && config.peers.standby !== null,
  };
  if (members.length < 2 || isSame(wanted, standIns.get(self) ?? anyStandIn)) return null;
  return isReplacedByClone(wanted, world) ? null : wanted;
}

/**
 * Whether this process has said it already, and another with its key has said otherwise since. Two clones would answer
 * each other without end. A row from before a restore may come later too, but was written earlier.
 */
function isReplacedByClone(wanted: NameStandIns, { roster, self, ownIncarnations }: SpannerWorld): boolean {
  const rows = roster.index
    .namings()
    .flatMap(({ message }) => (message.origin === self && isNaming(message) ? message : []));
  const own = rows.findLast(({ incarnation }) => ownIncarnations.has(incarnation));
  return own !== undefined && isSame(own.body, wanted) && own.wallMs <= (rows.at(-1)?.wallMs ?? 0);
}

function isNaming(row: Row): row is Row & { readonly body: NameStandIns } {
  return row.body.kind === "stand-ins";
}

function isSame(a: NameStandIns, b: NameStandIns): boolean {
  return (
    a.preferred === b.preferred && a.accepted?.join() === b.accepted?.join() && a.isSynchronous === b.isSynchronous
  );
}
