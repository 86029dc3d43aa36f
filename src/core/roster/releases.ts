/** Tells the members that run an earlier release, and so lack some messages. */
import type { BoltId } from "../kernel/id.ts";
import type { Roster } from "./roster.ts";

export function runsEarlierRelease(roster: Pick<Roster, "profile">, bolt: BoltId): boolean {
  return /^0\.[56]\./u.test(roster.profile(bolt)?.message.softwareVersion ?? "");
}
