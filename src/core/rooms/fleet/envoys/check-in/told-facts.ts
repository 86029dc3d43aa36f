/**
 * Takes the facts that an agent tells in a check-in. An agent tells them when they change, so a bolt asks once after
 * its start: its disk may be older than what it has been told (FA-103). Each change travels to all bolts and their disks,
 * so a machine that flaps or lies gets only a few through, and is asked to tell the rest again (FA-104).
 */
import { levelOfAgent } from "../../../../fleet-model/agent.ts";
import { isSameFacts } from "../../../../fleet-model/packed-facts.ts";
import type { CheckInDetails } from "../../../../fleet-model/rollout.ts";
import { cover } from "../../../../kernel/coverage.ts";
import { rateLimitWait, takeFromLimit } from "../../../../kernel/rate-limit.ts";
import { facts as declared } from "../../../../policy/facts.ts";
import type { World } from "../../../context.ts";
import type { CheckedInEnvoy } from "../records/presence.ts";
import type { EnvoysRoom } from "../state.ts";

/** So many changes at once, and then one in so many check-in intervals. */
export const factsPace = { burst: 4, intervals: 3, namesMax: 16_384 } as const;

/** Returns whether the reply has to ask for the facts. */
export function takeFacts(room: EnvoysRoom, seen: CheckedInEnvoy, details: CheckInDetails, world: World): boolean {
  const { facts, software } = details;
  const isAble = levelOfAgent(software) >= declared.system.level;
  // An agent that has gone back to a release without facts would never correct those on record.
  const told = isAble ? facts : null;
  if (told === undefined) return room.served.askForFacts(seen);
  if (told === null ? seen.facts === null : isSameFacts(seen.facts ?? undefined, told)) return false;
  if (told !== null && seen.facts !== undefined) {
    const pace = { ...factsPace, every: factsPace.intervals * world.config.checkinUs };
    if (rateLimitWait(room.factsPace, seen.envoy, pace, world.now) > 0) {
      cover("facts changed too often");
      return true;
    }
    takeFromLimit(room.factsPace, seen.envoy, pace, world.now);
  }
  room.served.setFacts(seen.envoy, told);
  return false;
}
