/**
 * Remembers the bolts whose journals were found broken, by this bolt as a witness or by `audit verify`. An alarm lasts
 * until `audit verify` finds the journal intact.
 */
import type { BoltId } from "../../../kernel/id.ts";
import { settingNames, textSetting } from "../../../kernel/stored-settings.ts";
import type { World } from "../../context.ts";
import { boltName, type JournalContext, type JournalState } from "./state.ts";

export function savedAlarms(settings: ReadonlyMap<string, string>): Set<BoltId> {
  const keys = textSetting(settings, settingNames.brokenJournals, /^[0-9a-f ]*$/u);
  return new Set((keys?.match(/\S+/gu) ?? []) as BoltId[]);
}

export function setAlarm({ alarms }: JournalState, bolt: BoltId, isBroken: boolean, ctx: JournalContext): void {
  if (alarms.has(bolt) === isBroken) return;
  if (isBroken) alarms.add(bolt);
  else alarms.delete(bolt);
  if (ctx.world.storeFailed === null)
    ctx.store([{ type: "setting", name: settingNames.brokenJournals, value: [...alarms].join(" ") }], [], null);
}

/** The names of the bolts with an alarm. Former members are left out, because their journals cannot be mended. */
export function alarmedNames({ alarms }: JournalState, world: World): string[] {
  const isIn = (bolt: BoltId): boolean =>
    bolt === world.self || world.roster.view().byId.get(bolt)?.standing.status === "member";
  return [...alarms].filter(isIn).map((bolt) => boltName(world, bolt));
}
