/** Finds the members whose release is too old for something, which is ephemeral machines unless a version is named. */
import type { BoltId } from "../kernel/id.ts";
import type { Refusal } from "../kernel/refusal.ts";
import { isTooOld } from "../kernel/too-old.ts";
import { partsMax } from "../kernel/transfer.ts";
import { nameOf } from "../roster/names.ts";
import type { World } from "./context.ts";

const firstVersion = "0.3.0";

/** Judges a bolt by the version in its profile. */
export function isOldBolt(bolt: BoltId, { roster, self }: World, needed: string = firstVersion): boolean {
  const version = bolt === self ? "" : (roster.profile(bolt)?.message.softwareVersion ?? "");
  return isTooOld({ version, needed });
}

/** The first release with a bulk connection. */
export const bulkVersion = "0.5.0";

/** The most parts that a transfer asks of this bolt at once. An older one would send them ahead of its heartbeats. */
export function partsMaxOf(bolt: BoltId, world: World): number {
  return isOldBolt(bolt, world, bulkVersion) ? 1 : partsMax;
}

export function namesOfOldMembers(world: World): string[] {
  return world.roster.view().members.flatMap(({ id, name }) => (isOldBolt(id, world) ? [name] : []));
}

/** The name of this bolt's standby, if its copy would keep the records that are deleted here. */
export function oldStandby(world: World, needed: string = firstVersion): string | null {
  const standby = world.self === null ? undefined : world.roster.view().standbys.get(world.self);
  return standby !== undefined && isOldBolt(standby, world, needed) ? nameOf(world, standby) : null;
}

export function tooOldRefusal(names: readonly string[]): Refusal {
  const value = names.join(", ");
  const message = `Tokens with {id} need release ${firstVersion} on every bolt and standby, and an earlier one runs on ${value}.`;
  return { code: "BOLT_TOO_OLD", message, value, next: `upgrade vigosrv on ${value}` };
}
