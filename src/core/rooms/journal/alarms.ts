/** Journals that were found broken, as a witness or by a verify, until a verify finds them intact (JO-13). */
import type { BoltId } from "../../kernel/id.ts";
import type { World } from "../context.ts";
import { boltName, type JournalContext, type JournalState } from "./state.ts";

/** Keys, with blanks between them. */
const setting = "journals-broken";

export function savedAlarms(settings: ReadonlyMap<string, string>): Set<BoltId> {
  return new Set((settings.get(setting)?.match(/\S+/gu) ?? []) as BoltId[]);
}

export function setAlarm({ alarms }: JournalState, bolt: BoltId, isBroken: boolean, ctx: JournalContext): void {
  if (alarms.has(bolt) === isBroken) return;
  if (isBroken) alarms.add(bolt);
  else alarms.delete(bolt);
  if (ctx.world.storeFailed === null)
    ctx.store([{ type: "setting", name: setting, value: [...alarms].join(" ") }], [], null);
}

/** Without bolts that are out, which no verify asks. */
export function alarmedNames({ alarms }: JournalState, world: World): string[] {
  const isIn = (bolt: BoltId): boolean =>
    bolt === world.self || world.roster.view().byId.get(bolt)?.standing.status === "member";
  return [...alarms].filter(isIn).map((bolt) => boltName(world, bolt));
}
