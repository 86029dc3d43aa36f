/**
 * Finds the machines that a wait for a version without waves has lost (PO-126). A version that cuts a machine off is never
 * reported by it, so the machine merely goes offline.
 */
import type { EnvoyJson } from "../../../adapters/status/envoy-json.ts";
import { countText, namesText } from "../../../adapters/wording/amount-text.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { isEphemeral } from "../../../core/pattern/ephemeral.ts";
import { askAllEnvoys } from "../envoys/envoy-filter.ts";
import { refusalIn, type Session } from "../session.ts";

const namedMax = 10;

export async function askOffline(session: Session): Promise<readonly EnvoyJson[]> {
  return (await askAllEnvoys(session, { source: "fanout", reachability: "offline", facts: "false" })).envoys;
}

/**
 * The offline machines that lack the live version, which has this number, and that were online during the wait or have
 * checked in since the publish. So a wait that begins late, or is repeated, finds them too. `before` has the machines
 * that were offline when the wait began.
 */
export async function fallenSilent(
  session: Session,
  version: number,
  before: readonly EnvoyJson[],
): Promise<readonly EnvoyJson[]> {
  const offline = await askOffline(session);
  const lacking = offline.filter(
    ({ policyState, moving }) => policyState === "pending" && (moving?.isOverdue ?? !moving),
  );
  if (lacking.length === 0) return [];
  const history = await session.ask("config-history", {}).catch(refusalIn);
  const published = "versions" in history ? history.versions.findLast((one) => one.version === version) : undefined;
  const wereOff = new Set(before.map(({ envoy }) => envoy));
  // A check-in gives a frozen or held machine no new version.
  const wasOffered = ({ offlineSinceMs, pauses }: EnvoyJson): boolean =>
    pauses === undefined && (offlineSinceMs ?? 0) >= (published?.wallMs ?? Infinity);
  const silent = lacking.filter((one) => !wereOff.has(one.envoy) || wasOffered(one));
  if (!silent.some(isEphemeral)) return silent;
  // A machine that signs off is forgotten at once, unless its bolt still needs it. Of those, bolts tell only the number.
  const { signedOff = {} } = (await session.ask("status", {})).status;
  const byBolt = Map.groupBy(offline.filter(isEphemeral), ({ boltName }) => boltName);
  const haveAllLeft = (bolt: string): boolean => (signedOff[bolt] ?? 0) >= (byBolt.get(bolt)?.length ?? 0);
  return silent.filter((one) => !isEphemeral(one) || !haveAllLeft(one.boltName));
}

export function silentRefusal(version: number, silent: readonly EnvoyJson[]): Refusal {
  const hostnames = silent.slice(0, namedMax).map(({ hostname }) => hostname);
  const names = namesText(hostnames, silent.length);
  return {
    code: "MACHINES_SILENT",
    message: `Version ${version} is published, but ${countText(silent.length, "machine")} fell silent without reporting it: ${names}.`,
    next:
      "see `vigocli envoys list --reachability offline`. If the version has cut them off, " +
      "go back with `vigocli config rollback`, and then repair their connection by hand",
  };
}
