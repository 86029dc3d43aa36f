/**
 * An operator who does not wait for the right moment. He takes the orders that the themes have planned, whatever their
 * kind, and also gives them twice, too early, too late or at another server. Or he does what a refusal advises.
 */
import type { EventGroup, EventInput, GeneratorContext, TimedEvent } from "./event-group.ts";

/** About `percent` of the planned orders are given once more. `nowMs` is the beginning of the faults. */
export function carelessOrders(
  planned: readonly EventGroup[],
  percent: number,
  context: GeneratorContext,
): EventGroup[] {
  const { actors, random, nowMs, faultsEndMs } = context;
  const events = planned.flat();
  const definedMs = new Map(events.flatMap(({ atMs, event }) => ("as" in event ? [[event.as, atMs] as const] : [])));
  return events.flatMap(({ atMs, event }): EventGroup[] => {
    if (!isOrder(event) || !random.percent(percent)) return [];
    // A step cannot name an invite, a token or a mark before the step that makes it.
    const named = Object.values(event).flat();
    const earliestMs = Math.max(nowMs, ...[...definedMs].map(([name, ms]) => (named.includes(name) ? ms + 1 : 0)));
    if (earliestMs >= faultsEndMs) return [];
    const nearMs = atMs + random.pick([0, 0, 1, -1, 1, -1]) * random.between(0, random.pick([5, 300, 10_000]));
    const isNear = earliestMs <= nearMs && nearMs < faultsEndMs && random.percent(60);
    const againMs = isNear ? nearMs : random.between(earliestMs, faultsEndMs);
    const server = random.pick(
      random.percent(85) ? actors.servers.filter(({ phase }) => phase !== "out") : actors.servers,
    );
    const again = "on" in event && random.percent(50) ? { ...event, on: server.name } : event;
    const advised: TimedEvent = {
      atMs: Math.min(againMs + random.between(50, 4_000), faultsEndMs),
      event: { do: "follow-advice" },
    };
    // A step with an end cannot be moved behind it.
    const repeated = "until" in event ? [] : [[{ atMs: againMs, event: again }]];
    return [...repeated, ...(random.percent(40) ? [[advised]] : [])];
  });
}

/** Whether a step asks a server for something. One that defines a name is left out, since a name has one meaning. */
function isOrder(event: EventInput): boolean {
  if (!("do" in event) || "as" in event || event.id !== undefined) return false;
  return "on" in event || event.do === "leave" || event.do === "join" || event.do === "admit";
}
