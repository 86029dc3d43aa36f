/**
 * Generates the story in which two histories of the policy meet: a bolt is off while another publishes, the publisher
 * dies, and the first takes its machines over and may publish a fix before the publisher is back.
 */
import { momentText, type EventGroup, type EventInput, type GeneratorContext, type TimedEvent } from "./event-group.ts";

/** `takeOver` is the order by which `heir` takes over, which it may give `silentMs` after its start. */
export function missedPublishes(
  { actors, random, nowMs, faultsEndMs }: GeneratorContext,
  publisher: string,
  heir: string,
  takeOver: EventInput,
  silentMs: number,
): EventGroup | null {
  const offMs = nowMs + random.between(100, 1_500);
  const deadMs = offMs + random.between(1_500, 3_000);
  const takenMs = deadMs + silentMs + random.between(0, 2_000);
  const backMs = takenMs + random.between(1_000, 20_000);
  const both = actors.idle(nowMs).filter(({ name }) => name === publisher || name === heir);
  if (both.length < 2 || backMs > faultsEndMs) return null;
  for (const server of both) server.busyUntilMs = backMs;
  const publish = (on: string, atMs: number): TimedEvent => {
    return { atMs, event: { do: "publish", on, says: `at ${momentText(atMs)} on ${on}` } };
  };
  const missed = Array.from({ length: random.between(1, 6) }, (_, at) => publish(publisher, offMs + 100 + 100 * at));
  const fixes = Array.from({ length: random.between(0, 2) }, (): TimedEvent => {
    const atMs = random.between(takenMs + 500, backMs);
    const unchanged = { do: "publish", on: heir, says: `at ${momentText(nowMs)} on ${publisher}` } as const;
    return random.percent(40) ? { atMs, event: unchanged } : publish(heir, atMs);
  });
  const returned: TimedEvent = {
    atMs: random.pick([backMs + random.between(500, 5_000), faultsEndMs + 25_000]),
    event: { do: "return", on: publisher, bolt: publisher },
  };
  return [
    publish(publisher, nowMs),
    { atMs: offMs, event: { fault: "crash", bolt: heir, until: momentText(deadMs + 100) } },
    ...missed,
    { atMs: offMs + 800, event: { do: "push", on: publisher, bolt: publisher } },
    { atMs: deadMs, event: { fault: "crash", bolt: publisher, until: momentText(backMs) } },
    { atMs: takenMs, event: takeOver },
    ...fixes,
    returned,
  ];
}
