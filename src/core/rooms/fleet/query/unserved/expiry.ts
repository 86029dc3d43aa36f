/**
 * A gone bolt forgets nothing, so the others take the ephemeral machines out of its last fleet (EP-103). They do that
 * `envoys.forget_after` after the row by which it went, and after it was last heard. Both times are stored, so a restart
 * does not bring them back.
 */
import type { FleetTree } from "../../../../fleet-model/fleet-tree.ts";
import { memoized } from "../../../../kernel/collections.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import { toMs } from "../../../../kernel/time.ts";
import { isEphemeral } from "../../../../pattern/ephemeral.ts";
import { usualForgetAfter } from "../../../../protocol/ephemeral.ts";
import type { QueryRoom } from "../state.ts";
import type { FleetWorld } from "../../world.ts";

/** Time stands still during a rollout, since its version may be why those machines have found no other bolt. */
export function hasExpired(
  room: QueryRoom,
  gone: BoltId,
  { roster, rollout, config, wallMs, now }: FleetWorld,
): boolean {
  const { byId, fenced } = roster.view();
  const standing = byId.get(gone)?.standing;
  const rows = [...(fenced.get(gone) ?? []), ...(standing !== undefined && "row" in standing ? [standing.row] : [])];
  // The key of a bolt that has left may be removed much later, which must not bring its machines back.
  if (standing?.status === "removed")
    for (const { message } of roster.ofAuthor(gone))
      if (message.body.kind === "leave" && roster.view().counts(message.id)) rows.push(message.id);
  const orderedMs = Math.min(...rows.map((row) => roster.get(row)?.message.wallMs ?? Infinity));
  // The clock of the bolt that took the order may be behind, and a bolt that is declared dead may go on serving for long.
  const heardAt = room.replicas.get(gone)?.confirmedAt;
  const goneMs = heardAt === undefined ? orderedMs : Math.max(orderedMs, wallMs - toMs(now) + toMs(heardAt));
  return goneMs + toMs(config.forgetAfterUs ?? usualForgetAfter) <= (rollout?.staged.candidate.wallMs ?? wallMs);
}

export const withoutEphemerals: (tree: FleetTree) => FleetTree = memoized((tree: FleetTree) =>
  tree.with([...tree.rows()].filter(isEphemeral).map((before) => ({ before, after: null }))),
);

/** The number of machines that the last heartbeat of a bolt counts, and that are forgotten since. */
export function forgottenAt({ lastFleets, replicas }: QueryRoom, bolt: BoltId): number {
  const tree = lastFleets.expired.includes(bolt) ? replicas.get(bolt)?.history.tree : undefined;
  return tree === undefined ? 0 : tree.size - withoutEphemerals(tree).size;
}
