/**
 * Finds the newest run of a machine. Bolts order runs by the machine's clock, which may have been set back, while the
 * machine's row has the number of the run that it reported last.
 */
import type { AdminAnswer, AdminRequest } from "../../../core/protocol/admin.ts";
import type { AskBolt } from "../server-parts.ts";

export async function showRun(
  request: Extract<AdminRequest, { type: "run-show" }>,
  user: string,
  ask: AskBolt,
): Promise<AdminAnswer> {
  const latest = await ask(user, request);
  if (request.number !== null || latest.type !== "run") return latest;
  const { envoy, number } = latest.run;
  // A bolt that did not answer is not waited for once more.
  const source = latest.bolts.every((one) => one.source === "live") ? null : "local";
  const row = await ask(user, { type: "envoy-show", envoy, readPreference: { source, maxAgeMs: null, fresh: false } });
  if (row.type !== "envoy" || row.envoy.lastRun <= number) return latest;
  const last = await ask(user, { ...request, envoy, number: row.envoy.lastRun });
  return last.type === "run" ? last : latest;
}
