/**
 * Follows the source files of a candidate on their way to a machine. A download over a narrow line may take far longer
 * than a run, so a machine is not overdue while it asks for parts; the status says that files are on their way (WV-131).
 * An agent that gets its parts from another bolt keeps asking its own, too.
 */
import type { EnvoyId } from "../../../kernel/id.ts";
import { ofMs } from "../../../kernel/time.ts";
import type { World } from "../../context.ts";
import type { PolicyWorld } from "../world.ts";
import type { RolloutsState } from "./state.ts";
import { markAwaitedAnew } from "./marks.ts";

/** A download that lasts less than this is an ordinary part of a run. */
const briefTime = ofMs(10_000);
/** An agent whose window has shrunk asks for nothing until the parts under way have come. */
const pauseMax = ofMs(120_000);

export function onDownloading({ watches, downloads }: RolloutsState, envoy: EnvoyId, { now }: World): void {
  const watch = watches.get(envoy);
  // One that has run the candidate, and asks again and again, is not waiting for its files.
  if (watch?.appliedAt !== null) return;
  markAwaitedAnew(watch, now);
  downloads.set(envoy, { sinceAt: downloads.get(envoy)?.sinceAt ?? now, askedAt: now });
}

/** Whether files are on their way to this bolt, or to a machine that has been given the candidate. */
export function isFetching({ downloads }: RolloutsState, world: PolicyWorld): boolean {
  const { now } = world;
  for (const { sinceAt, askedAt } of downloads.values())
    if (now - sinceAt > briefTime && now - askedAt < pauseMax) return true;
  return world.isFetchingFiles();
}
