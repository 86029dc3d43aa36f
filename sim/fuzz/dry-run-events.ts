/** Adds dry runs to the steps of all themes of a random scenario. */
import type { EventGroup, TimedEvent } from "./event-group.ts";
import type { ScenarioRandom } from "./scenario-random.ts";

/**
 * Some steps get `dry_run: first`. Others are copied as mere dry runs, to a moment near theirs and in a group of their
 * own, so that a dry run also meets states in which nobody gives that order.
 */
export function withDryRuns(groups: readonly EventGroup[], random: ScenarioRandom): EventGroup[] {
  const share = random.pick([0, 20, 60]);
  const copies = groups.flat().flatMap(({ atMs, event }): EventGroup[] => {
    // A copy must define no name a second time, and is never earlier than the names that it uses.
    if (!("do" in event) || "as" in event || event.id !== undefined || !isOrder(event)) return [];
    if (!random.percent(share / 2)) return [];
    const laterMs = atMs + random.between(0, 20_000);
    // A step with an end cannot be moved behind it.
    return [[{ atMs: "until" in event ? atMs : laterMs, event: { ...event, dry_run: true } }]];
  });
  const previewed = ({ atMs, event }: TimedEvent): TimedEvent =>
    "do" in event && isOrder(event) && event.dry_run === undefined && random.percent(share)
      ? { atMs, event: { ...event, dry_run: "first" } }
      : { atMs, event };
  return [...groups.map((group) => group.map(previewed)), ...copies];
}

/** Most orders say `on` which bolt they are given. */
function isOrder(step: { readonly do: string }): boolean {
  return "on" in step || ["admit", "join", "leave", "claim", "set-sync"].includes(step.do);
}
