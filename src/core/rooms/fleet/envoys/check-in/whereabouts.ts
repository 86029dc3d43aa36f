/** Finds out whether an envoy belongs to this bolt, for requests such as dry runs that are no check-in (DY-5). */
import type { FleetKey } from "../../../../fleet-model/fleet-row.ts";
import { elsewhereReply } from "./replies.ts";
import { lastKnown } from "../records/lookup.ts";
import * as refusals from "../refusals.ts";
import type { EnvoysRoom } from "../state.ts";
import type { Whereabouts, FleetWorld } from "../../world.ts";

/** An envoy that is expected here counts: its agent has enrolled, or was handed over, and not checked in yet. */
export function whereaboutsOf(
  { ledger, served, reportedBy }: Pick<EnvoysRoom, "ledger" | "served" | "reportedBy">,
  key: FleetKey,
  world: FleetWorld,
): Whereabouts {
  if (world.phase === "removed" || world.phase === "left") {
    return { type: "wait", retryMs: 30_000, refusal: refusals.notServing(world.phase) };
  }
  const record = ledger.get(key.envoy)?.record;
  if (record?.state.type === "held" || record?.state.type === "granted") {
    return { type: "here", hostname: record.hostname, software: served.get(key.envoy)?.software };
  }
  const last = lastKnown(ledger, key, world).find(({ envoy }) => envoy === key.envoy);
  if (last === undefined) return { type: "refused", refusal: refusals.envoyUnknown(key.hostname) };
  if (last.state === "removed") return { type: "refused", refusal: refusals.envoyRemoved(last.hostname) };
  return elsewhereReply(reportedBy, last.placement, world);
}
