/**
 * What a bolt adds to a dry run: the resources that the variables of a machine's line keep out of its catalog. The
 * machine cannot name them, since it is never sent them.
 */
import { dryRunLimits, type DryRunOutcome, type DryRunReport } from "../../../fleet-model/dry-run.ts";
import { runLimits } from "../../../fleet-model/run.ts";
import { encodeUtf8 } from "../../../kernel/utf8.ts";
import type { Hostname } from "../../../pattern/hostname.ts";
import type { LivePolicy } from "../../../policy/live.ts";
import { hidePrivateKeys } from "../../../policy/private-keys.ts";
import { entryOf } from "../../../fleet-model/agent-table.ts";
import type { Known } from "../../../policy/conditions/selection.ts";
import type { PolicyWorld } from "../world.ts";
import { knownOf } from "./unable.ts";

/** A report that only skips; undefined when nothing is left out. All are counted, and as many listed as fit. */
export function leftOutReport(policy: LivePolicy | null, hostname: Hostname, facts?: Known): DryRunReport | undefined {
  const all = policy?.leftOutFor(hostname, facts) ?? [];
  if (all.length === 0) return undefined;
  const outcomes: DryRunOutcome[] = [];
  let left: number = dryRunLimits.reportBytes;
  for (const one of all.slice(0, dryRunLimits.outcomes)) {
    const id = withinBytes(hidePrivateKeys(one.id), runLimits.idBytes);
    left -= encodeUtf8(id + one.why).length;
    if (left >= 0) outcomes.push({ id, result: "skipped", detail: one.why });
  }
  return { counts: { ok: 0, changed: 0, unknown: 0, failed: 0, skipped: all.length }, outcomes, error: null };
}

/** The facts tell which case of a look-up is the machine's. */
export function factsOf(hostname: Hostname, world: PolicyWorld): Known | undefined {
  const [facts] = world.machines
    .fleets()
    .flatMap(({ tree, agents }) =>
      [...(tree?.named(hostname) ?? [])].flatMap(({ envoy }) => entryOf(agents, envoy)?.facts ?? []),
    );
  return facts && knownOf(hostname, facts);
}

function withinBytes(text: string, most: number): string {
  // No character takes more than four bytes.
  return encodeUtf8(text).length <= most
    ? text
    : `${Array.from(text)
        .slice(0, most / 4 - 1)
        .join("")}...`;
}
