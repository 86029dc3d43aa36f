/** The theme `set-back` of random scenarios: an invite or a token expires, the clocks go back, and it is tried again. */
import { parseDuration } from "../../../src/adapters/yaml/units.ts";
import { at, type EventGroup, type EventInput } from "../event-group.ts";
import type { Theme } from "../theme.ts";

/** The same use once more, if the event is a use of what has this name. */
function again(event: EventInput, name: string): EventInput | null {
  if (!("do" in event)) return null;
  if (event.do === "join") return event.with === name ? event : null;
  const isUse = event.do === "enroll-with" && event.enrollment_token === name && event.hostname.includes("{n}");
  return isUse ? { ...event, hostname: event.hostname.replace("{n}", "again{n}") } : null;
}

export const setBackTheme: Theme = ({ actors }) => {
  let isTold = false;
  const vary = (group: EventGroup): EventGroup => {
    for (const { atMs, event } of isTold ? [] : group) {
      if (!("do" in event) || (event.do !== "invite" && event.do !== "make-token") || event.ttl !== "1m") continue;
      const use = group.map((one) => again(one.event, event.as)).findLast((one) => one !== null);
      if (use === undefined) continue;
      isTold = true;
      const endedMs = atMs + (parseDuration(event.ttl) ?? 0) / 1_000 + 35_000;
      const jumps = actors.members().map(({ name }) => at(endedMs, { fault: "clock-jump", bolt: name, by: "-10m" }));
      return [...group, ...jumps, at(endedMs + 5_000, use)];
    }
    return group;
  };
  return { events: [], vary };
};
