/** Operators' requests about the fleet of a simulated spanner. */
import { servingBolts } from "../../sim/invariants/placements.ts";
import type { Verdict } from "../../sim/play/play.ts";
import type { SimEnvoy } from "../../sim/world/envoy.ts";
import type { SavedEnrollment } from "../../src/core/agent/machine.ts";
import { allEnvoys, type ReadPreference } from "../../src/core/protocol/envoys.ts";
import type { AdminAnswer, AdminRequest } from "../../src/core/protocol/admin.ts";

export type ListOrder = Extract<AdminRequest, { type: "envoys" }>;
export type EnvoysAnswer = Extract<AdminAnswer, { type: "envoys" }>;

export const anySource: ReadPreference = { source: null, maxAgeMs: null, fresh: false };
export const fanOut: ReadPreference = { ...anySource, source: "fanout" };
export const local: ReadPreference = { ...anySource, source: "local" };

/** Three bolts with forty envoys of each one's names, all enrolled through b1: the beginning of a scenario. */
export const threeBolts = [
  "name: three",
  "bolts: {count: 3, tier1: 5s, checkin: 5s}",
  "steps:",
  "  - {at: 0s, do: found, on: b1}",
  "  - {at: 1s, do: admit, bolts: [b2, b3], by: b1}",
  '  - {at: 30s, do: enroll, on: b1, envoys: 40, hostname: "web{n}.b1.example.com"}',
  '  - {at: 30s, do: enroll, on: b1, envoys: 40, hostname: "app{n}.b2.example.com"}',
  '  - {at: 30s, do: enroll, on: b1, envoys: 40, hostname: "db{n}.b3.example.com"}',
];

/** An order for all envoys, by hostname. */
export function listOrder(over: Partial<ListOrder> = {}): ListOrder {
  const which = { bolt: null, filter: allEnvoys, sort: "hostname", descending: false } as const;
  return {
    type: "envoys",
    ...which,
    cursor: null,
    offset: null,
    limit: 500,
    at: null,
    readPreference: fanOut,
    ...over,
  };
}

/**
 * Sends a request and runs the simulation until the answer comes, after the timeouts of missing bolts at the latest.
 */
export function askSim({ run }: Pick<Verdict, "run">, on: string, request: AdminRequest, waitS = 10): AdminAnswer {
  const { world } = run;
  const answers: AdminAnswer[] = [];
  world.ask(run.bolt(on), request, (answer) => answers.push(answer));
  for (let waited = 0; waited < waitS * 10 && answers.length === 0; waited++) world.run(world.loop.nowUs + 100_000);
  const [answer] = answers;
  if (answer === undefined) throw new Error("no answer came");
  return answer;
}

export function listOf(verdict: Pick<Verdict, "run">, on: string, over: Partial<ListOrder> = {}): EnvoysAnswer {
  const answer = askSim(verdict, on, listOrder(over));
  if (answer.type !== "envoys") throw new Error(JSON.stringify(answer));
  return answer;
}

/** Advances the simulation. */
export function advance({ run: { world } }: Pick<Verdict, "run">, seconds: number): void {
  world.run(world.loop.nowUs + seconds * 1_000_000);
}

/** The bolts that serve each agent, in the order of enrollment. */
export function ownersOf({ run: { world } }: Verdict): string[] {
  return world.envoys.map((envoy) =>
    servingBolts(envoy, world.processes)
      .map(({ name }) => name)
      .join("+"),
  );
}

/** Restarts an agent with its key and this saved place; without one it enrolls again. */
export function startWith(
  envoy: SimEnvoy,
  saved: SavedEnrollment | null = null,
  settings?: SimEnvoy["enrollment"],
): void {
  envoy.crash();
  envoy.restore({ saved, work: null, unfinished: 0, interval: null, spreadMs: null });
  envoy.start(settings);
}

/** Has a machine that was removed enroll again under its key. Its use of the old token stays spent, so `on` makes another. */
export function enrollAnew(verdict: Verdict, envoy: SimEnvoy, on: string): void {
  const made = askSim(verdict, on, {
    type: "token-create",
    pattern: envoy.hostname,
    count: 1,
    ttlMs: 600_000,
    dryRun: false,
  });
  if (made.type !== "token-created" || made.token === null) throw new Error(`${on} has made no token`);
  startWith(envoy, null, { ...envoy.enrollment, token: made.token });
}
