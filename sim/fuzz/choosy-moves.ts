/** Generates orders that would lead the machines of a bolt with `policy.accept` to a bolt that it does not accept. */
import { momentAfter, type EventGroup, type EventInput, type GeneratorContext } from "./event-group.ts";

export function choosyMoves(context: GeneratorContext, bolt: string, accept: readonly string[]): EventGroup[] {
  const { actors, random } = context;
  const to = random.pickAny(actors.members().filter(({ name }) => name !== bolt && !accept.includes(name)))?.name;
  if (to === undefined) return [];
  const envoy = `web1.${bolt}.example.com`;
  const trusted = actors.anchor.name;
  const on = random.pick([bolt, trusted]);
  const stories: EventInput[][] = [
    [
      { do: "pin", on: bolt, hostname: envoy, to },
      { do: "rebalance", on },
    ],
    [{ do: "reassign", on, envoy, from: bolt, to }],
    [{ do: "reassign", on: to, envoy, from: bolt, to: trusted }],
    [{ do: "drain", on: random.pick([on, to]), bolt, ...(random.percent(50) && { to }) }],
    [{ do: "rename", on, envoys: envoy, to: `renamed.${to}.example.com` }],
  ];
  return stories
    .filter(() => random.percent(60))
    .map((events) => {
      const atMs = momentAfter(context, 0, 40_000);
      return events.map((event, at) => ({ atMs: atMs + 500 * at, event }));
    });
}
