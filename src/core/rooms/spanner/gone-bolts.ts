/** Finds the bolts that are gone, so that nobody serves their envoys: the dead, the removed, and those that left. */
import { sorted } from "../../kernel/collections.ts";
import type { BoltId } from "../../kernel/id.ts";
import type { Gone } from "../../protocol/unserved.ts";
import type { SignedRow } from "../../roster/row.ts";
import type { World } from "../context.ts";

/** Null for a bolt that may serve. A fenced bolt that is linked does: it keeps the agents that never left it. */
export function whyGone(bolt: BoltId, { roster, links, self }: World): Gone | null {
  if (bolt === self) return null;
  const { byId, fenced } = roster.view();
  const standing = byId.get(bolt)?.standing.status;
  if (standing === "removed" || standing === "left") return standing;
  return fenced.has(bolt) && !links.has(bolt) ? "dead" : null;
}

/** The oldest first. */
export function goneBolts(world: World): readonly BoltId[] {
  const { admitted, members, fenced } = world.roster.view();
  if (fenced.size === 0 && admitted.length === members.length) return [];
  return admitted.flatMap(({ id }) => (whyGone(id, world) === null ? [] : [id]));
}

/** The most former members whose last fleets are fetched. */
const departedMax = 32;

/** The other bolts that most recently left or were removed. Only their standing has a `row`: the LEAVE or REMOVE. */
export function lastDeparted({ roster, self }: World): readonly BoltId[] {
  const { admitted, members } = roster.view();
  if (admitted.length === members.length) return [];
  const departed: { readonly id: BoltId; readonly rank: number }[] = [];
  for (const { id, standing } of admitted) {
    if ("row" in standing && id !== self) departed.push({ id, rank: roster.get(standing.row)?.message.rank ?? 0 });
  }
  return sorted(departed, (a, b) => a.rank - b.rank)
    .slice(-departedMax)
    .map(({ id }) => id);
}

/** Whether the row is the LEAVE of this bolt, or a later removal of its key, whose cut names that LEAVE. */
export function provesLeave({ message }: SignedRow, { self, roster }: World): boolean {
  const { body } = message;
  const rows = body.kind === "remove" ? body.cut.flatMap((id) => roster.get(id)?.message ?? []) : [message];
  return rows.some((row) => row.origin === self && row.body.kind === "leave");
}
