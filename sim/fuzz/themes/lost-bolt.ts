/** The story of a bolt that is lost for good while some of its machines are off. */
import { at, momentAfter, type EventGenerator } from "../event-group.ts";

/** The bolt is removed or declared dead. Another key asks for the hostname of such a machine, and a bolt restarts. */
export const lostWithMachines: EventGenerator = (context) => {
  const { actors, random, nowMs, faultsEndMs, world } = context;
  const lost = world.shape === "pair" ? undefined : random.pickAny(actors.removable(nowMs));
  const hostname = random.pickAny([...actors.envoys].flatMap(([name, bolt]) => (bolt === lost?.name ? name : [])));
  if (lost === undefined || hostname === undefined || world.isLarge) return null;
  lost.phase = "gone";
  const { name: bolt } = lost;
  const { name: on } = actors.anchor;
  const removal = { do: "remove", on, bolt, recovery: true } as const;
  const goneMs = Math.min(nowMs + world.staleMs + 5_000, faultsEndMs);
  const askedMs = momentAfter({ ...context, nowMs: goneMs }, 1_000, 20_000);
  return [
    at(nowMs, { fault: "agent-crash", envoys: hostname }),
    at(nowMs, { fault: "power-cut", bolt }),
    at(goneMs, random.percent(50) ? removal : { do: "takeover", on, bolt }),
    // No living bolt claims the hostname, so without a pin the request would be refused before the name is looked at.
    at(askedMs, { do: "pin", on, hostname, to: on }),
    at(askedMs + 1_000, { do: "enroll", on, hostname }),
    at(askedMs + 2_000, { do: "read-envoys", on: random.pick(actors.others(lost)).name }),
    // A bolt that was only declared dead, or whose removal a fault has stopped, is removed now: it will never return.
    at(faultsEndMs + 30_000, removal),
    at(faultsEndMs + 40_000, { fault: "restart", bolt: on }),
  ];
};
