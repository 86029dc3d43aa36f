/** Says which bolts keep the journal and the list of enrollment tokens of another, so that these outlive it. */
import type { BoltId } from "../../kernel/id.ts";
import type { World } from "../context.ts";
import { whyGone } from "./gone-bolts.ts";

/** So many members witness a bolt's journal, and keep its entries. */
export const keeperCount = 3;

export function isMemberKey(bolt: BoltId, { roster }: World): boolean {
  return roster.view().byId.get(bolt)?.standing.status === "member";
}

/** Whether the bolt is no member, or counts as dead and has no stream to this one. */
export function isGone(bolt: BoltId, world: World): boolean {
  return whyGone(bolt, world) !== null || (bolt !== world.self && !isMemberKey(bolt, world));
}

/** The keys that were admitted to this spanner and are no members. */
export function formerBolts({ roster }: World): BoltId[] {
  const { admitted, members, orphans, byId } = roster.view();
  const out = admitted.length === members.length ? [] : admitted.filter(({ standing }) => standing.status !== "member");
  return [...out.map(({ id }) => id), ...[...orphans.keys()].filter((id) => !byId.has(id))];
}

/** The next members after the bolt, in a ring, and its standby. For a former bolt, dead members are passed over. */
export function keepersOf(bolt: BoltId, world: World): BoltId[] {
  const { admitted, namings, fenced } = world.roster.view();
  const at = admitted.findIndex(({ id }) => id === bolt);
  const isAble = (id: BoltId): boolean =>
    id !== bolt && isMemberKey(id, world) && (isMemberKey(bolt, world) || !fenced.has(id));
  const keepers: BoltId[] = [];
  for (let step = 1; step <= admitted.length && keepers.length < keeperCount; step++) {
    const id = admitted[(at + step) % admitted.length]?.id;
    if (id !== undefined && isAble(id)) keepers.push(id);
  }
  const standby = namings.get(bolt)?.standby ?? null;
  return standby === null || keepers.includes(standby) || !isAble(standby) ? keepers : [...keepers, standby];
}
