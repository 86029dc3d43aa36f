/** Says whether a machine that this bolt has handed over is offline, by what this bolt has heard of it. */
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { World } from "../../../context.ts";
import { isOfflineEphemeral } from "../ephemeral/silence.ts";
import { silenceOf } from "../records/absent.ts";
import type { EnvoysRoom } from "../state.ts";

/** A machine that has asked here since its hand-over runs, and may be unable to reach its target. */
export function isOffline(room: EnvoysRoom, envoy: EnvoyId, world: World): boolean {
  if (room.ephemeral.machines.has(envoy)) return isOfflineEphemeral(room, envoy, world);
  const { hasAsked = false, at = world.now } = room.handed.machines.get(envoy) ?? {};
  if (hasAsked) return false;
  const silence = world.now - Math.max(at, room.served.listensSince());
  return room.absent.heard.get(envoy)?.isOffline === true || silence >= silenceOf(world);
}
