/** Warns of moves to bolts older than 0.2.0, which do not fetch the runs of the machines that come to them. */
import type { BoltJson } from "./status-json.ts";
import { isTooOld } from "../../core/kernel/too-old.ts";

const fetchesSince = "0.2.0";

/** Null if every target in the plan fetches runs, or has not told its version. */
export function runsLeftText(plan: readonly { readonly to: string }[], bolts: readonly BoltJson[]): string | null {
  const names = bolts
    .filter(
      ({ id, version }) =>
        version !== null &&
        isTooOld({ version, needed: fetchesSince, ifUnknown: true }) &&
        plan.some(({ to }) => to === id),
    )
    .map(({ name }) => name);
  if (names.length === 0) return null;
  return (
    `Runs do not move with their machines to a bolt older than ${fetchesSince}: ${names.join(", ")}. ` +
    "They can be read only while their present bolt is a member. To keep them, upgrade before the move."
  );
}
