/**
 * Refuses a publish that would take a staged change past its waves (WV-132, WV-133), or machines back behind a version that
 * a restore has lost (PO-122). A dry run shows the refusal in its preview.
 */
import type { Refusal } from "../../kernel/refusal.ts";
import { allChanges } from "../../policy/difference.ts";
import type { Policy } from "../../policy/policy.ts";
import { waives } from "../../protocol/overrides.ts";
import { whyNoWaves } from "../cut-off.ts";
import type { PolicyWorld } from "../policy-world.ts";
import { isChecked } from "./halted.ts";
import { machinesAhead, rolloutUnfinished } from "./refusals.ts";
import type { PublishReport, PublishRequest } from "./state.ts";

export function obstacleTo(
  request: PublishRequest,
  policy: Policy,
  { survey, carried, undone }: PublishReport,
  world: PolicyWorld,
): Refusal | null {
  const { rollback, sent, stacks } = request;
  // A rollback or the removal of an author may be urgent, and a proposal reaches no machine.
  const isOfAuthors =
    sent !== undefined && stacks === undefined && allChanges(world.policy?.policy ?? null, policy).length === 0;
  if (rollback !== undefined || isOfAuthors || sent === "proposal") return null;
  const cutOff = survey === null ? null : whyNoWaves(request, world);
  if (cutOff !== null) return cutOff;
  if (carried.length > 0) return rolloutUnfinished(world.policy?.version ?? 0, carried, world.isCutOff());
  return undone === null || !isChecked(request) || waives(request, "MACHINES_AHEAD") ? null : machinesAhead(undone);
}
