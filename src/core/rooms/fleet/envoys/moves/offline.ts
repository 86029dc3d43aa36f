/** Says whether a machine that this bolt has handed over is offline, by what this bolt has heard of it. */
import type { EnvoyId } from "../../../../kernel/id.ts";
import type { World } from "../../../context.ts";
import { isOfflineEphemeral } from "../ephemeral/silence.ts";
import { silenceOf } from "../records/absent.ts";
import type { EnvoysRoom } from "../state.ts";

/** A machine that goes on asking here after its hand-over runs, and may be unable to reach its target. */
export function isOffline(room: EnvoysRoom, envoy: EnvoyId, world: World): boolean {
  if (room.ephemeral.machines.has(envoy)) return isOfflineEphemeral(room, envoy, world);
  const { askedAt, at = world.now } = room.handed.machines.get(envoy) ?? {};
  const silence = world.now - Math.max(askedAt ?? at, room.served.listensSince());
  return (askedAt === undefined && room.absent.heard.get(envoy)?.isOffline === true) || silence >= silenceOf(world);
}
