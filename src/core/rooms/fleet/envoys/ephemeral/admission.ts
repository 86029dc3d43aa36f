/** What differs when a machine enrolls with a token that names it: the name, the count, and the bolt that decides. */
import type { FleetKey } from "../../../../fleet-model/fleet-row.ts";
import type { EnrollmentToken } from "../../../../fleet-model/statement.ts";
import type { BoltId } from "../../../../kernel/id.ts";
import type { Refusal } from "../../../../kernel/refusal.ts";
import { ephemeralName, isEphemeral, subjectOf, isEphemeralPattern } from "../../../../pattern/ephemeral.ts";
import { accepts } from "../../../accepted-bolts.ts";
import type { World } from "../../../context.ts";
import * as refusals from "../refusals.ts";
import { isUndone } from "../removals/enforcement.ts";
import type { EnvoysRoom } from "../state.ts";
import { bannedRefusal } from "./bans.ts";
import { takesMachines } from "../../../who-counts.ts";

/** EP-101. Earlier agents do not compute the name, so the refusal gives it. */
export function whyNotItsName({ envoy, hostname }: FleetKey, { pattern }: EnrollmentToken): Refusal | null {
  const name = ephemeralName(pattern, envoy);
  if (hostname === name) return null;
  const next = `upgrade vigo, or run \`vigo enroll\` with --hostname ${name}`;
  return { ...refusals.enrollmentTokenRefused(`it names this machine ${name}`), value: name, next };
}

/** The token stays in the user data of a removed machine, so there a removal must outlast an enrollment. */
export function whyShutOut({ ledger: { log } }: EnvoysRoom, key: FleetKey, world: World): Refusal | null {
  const isRemoved = log.removalsOf(key.envoy).some((one) => one.hostname === key.hostname && !isUndone(one, world));
  return isRemoved || log.isBanned(key) ? bannedRefusal(key) : null;
}

/** The count of such a token is of the machines that a bolt has at once, so the agent waits for one to go. */
export function whyNoRoom(
  { ledger, writing }: EnvoysRoom,
  { pattern, count }: EnrollmentToken,
  freed = 0,
): Refusal | null {
  if (!isEphemeralPattern(pattern)) return null;
  const subject = subjectOf(pattern);
  if (ledger.usesOf(subject) + writing.usesOf(subject) - freed < count) return null;
  const refusal = refusals.enrollmentTokenRefused(
    `this bolt has as many of its machines as it allows at once, ${count}`,
  );
  return { ...refusal, next: "wait until one is offline, or create a token with a higher --count", retryAfterS: 30 };
}

/**
 * The bolt that enrolls an ephemeral machine in place of one that claims its name and cannot (EP-102): this one, or any
 * that is linked. No other key can ask for that name, so unlike a stand-in it need not be the same for all bolts.
 */
export function substituteFor(key: FleetKey, world: World): BoltId | undefined {
  const { roster, links, self } = world;
  const owner = roster.routing().route(key.hostname)?.owner.bolt;
  if (self === null || owner === self || (owner !== undefined && links.has(owner)) || !isEphemeral(key))
    return undefined;
  if (roster.routing().claims(key.hostname).length === 0) return undefined;
  const { members } = roster.view();
  const others = members.flatMap(({ id }) => (links.has(id) && accepts(world, id) ? [id] : []));
  return [self, ...others].find((bolt) => roster.profile(bolt) !== undefined && takesMachines(bolt, world));
}
