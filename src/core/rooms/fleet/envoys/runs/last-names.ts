/**
 * Stores the names of a machine in the commit that forgets it, and deletes them once its runs have expired (EP-110).
 * The store does not delete them by itself: a standby's copy drops runs at other moments, and must have equal settings.
 */
import { entryOf } from "../../../../fleet-model/agent-table.ts";
import type { FleetKey } from "../../../../fleet-model/fleet-row.ts";
import { ownNamesOf } from "../../../../fleet-model/packed-facts.ts";
import { after, micros, ofMs } from "../../../../kernel/time.ts";
import { settingNames, settingPrefixes } from "../../../../kernel/stored-settings.ts";
import type { LoadPage, Write } from "../../../../protocol/durable.ts";
import { lastNameValue } from "../../../../protocol/last-names.ts";
import { whyNoWrites } from "../../../storage.ts";
import type { EnvoysContext, EnvoysRoom } from "../state.ts";

const pruneEvery = ofMs(3_600_000);
const pageNames = 500;

export function lastNameWrites({ runs, served, ownFleet }: EnvoysRoom, machines: readonly FleetKey[]): Write[] {
  runs.pruneNamesAt ??= micros(0);
  const names = machines.map(({ envoy, hostname }) => {
    const own = ownNamesOf(served.get(envoy)?.facts ?? entryOf(ownFleet.agents(), envoy)?.facts);
    return nameWrite(envoy, lastNameValue({ envoy, hostname, own }));
  });
  return [...names, { type: "setting", name: settingNames.hasLastNames, value: "true" }];
}

function nameWrite(key: string, value: string): Write {
  return { type: "setting", name: settingPrefixes.lastName + key, value };
}

/** Called when a name may have become useless: a stored run has made others expire, or a machine is forgotten. */
export function pruneNames({ runs }: EnvoysRoom, ctx: EnvoysContext): void {
  const { now, config } = ctx.world;
  if (runs.pruneNamesAt === null || runs.pruneNamesAt > now) return;
  runs.pruneNamesAt = after(now, micros(Math.min(pruneEvery, config.retentionUs)));
  loadPage("", ctx);
}

function loadPage(from: string, ctx: EnvoysContext): void {
  ctx.load({ type: "unused-names", after: from, limit: pageNames }, { type: "unused-names" });
}

export function onUnusedNames(page: LoadPage, ctx: EnvoysContext): void {
  if (page.type !== "unused-names" || whyNoWrites(ctx.world) !== null) return;
  const writes = page.keys.map((key) => nameWrite(key, ""));
  if (writes.length > 0) ctx.store(writes, [], null);
  if (page.next !== null) loadPage(page.next, ctx);
}
