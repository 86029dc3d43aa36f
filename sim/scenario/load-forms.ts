/** The settings and expected states of scenarios in which work takes time (docs/reference/load.md). */
import { z } from "zod";
import { durationText, parsePercent } from "../../src/adapters/yaml/units.ts";
import { micros } from "../../src/core/kernel/time.ts";
import { benchCosts, forEachCost } from "../world/costs.ts";
import { moment, name, span } from "./fields.ts";

const speedMin = 0.000_01;

/** A share of a speed, from 0.001% to `most` times that speed. */
export function speedUpTo(most: number): z.ZodType<number, string> {
  const message = `A speed is a share from 0.001% to ${100 * most}%, such as 50%.`;
  return z.string({ error: message }).transform((text, context) => {
    const share = parsePercent(text);
    if (share !== undefined && share >= speedMin && share <= most) return share;
    context.addIssue({ code: "custom", message });
    return z.NEVER;
  });
}

export const speed = speedUpTo(100).describe(
  "Makes work take time, on a processor with this share of the speed of the benches' machine.",
);

export const costs = z
  .strictObject(
    forEachCost((cost) => {
      const { us, of, from } = benchCosts[cost];
      return span("0s", "1m")
        .optional()
        .describe(`${of}: ${durationText(micros(us))} unless given, by ${from}.`);
    }),
  )
  .describe("Makes work take time, with other costs than those of the benches.");

export const habitFields = {
  backoff: z.boolean().optional().describe("With false, enrolled agents ask again a second after a failure or BUSY."),
  spread: z.boolean().optional().describe("With false, agents connect at once after a start or a lost connection."),
};

const countForm = "This is a number, alone or after `at most` or `at least`, such as at most 10.";
const count = z.union(
  [z.number().int().min(0), z.string().regex(/^at (?:most|least) \d{1,15}$/u, countForm)],
  countForm,
);
const shareForm = "This is a share up to 100% after `at most` or `at least`, such as at most 80%.";
const share = z.string(shareForm).regex(/^at (?:most|least) (?:100|\d{1,2}(?:\.\d{1,6})?)%$/u, shareForm);

export const loadStateForms = [
  z.strictObject({
    agents_waiting: count.describe(
      "How many running agents were not served at their last request, or have lost that connection.",
    ),
  }),
  z.strictObject({
    load_of: name("A bolt whose work takes time."),
    since: moment.prefault("0s").describe("Earlier work does not count."),
    busy: share.optional().describe("The share of that time, or of a minute if that is more, in which it has worked."),
    refusals: count.optional().describe("How many requests of agents it has refused for lack of room."),
    timeouts: count.optional().describe("How often an agent has given up before its turn."),
  }),
] as const;

export type LoadState = z.infer<(typeof loadStateForms)[number]>;

/** A bolt's load since some moment. `busy` is a share from 0 to 1. */
export interface BoltLoad {
  readonly busy: number;
  readonly refusals: number;
  readonly timeouts: number;
}

/** The load of a simulated run, for expectations. */
export interface ObservedLoad {
  agentsWaiting(): number;
  loadOf(bolt: string, sinceUs: number): BoltLoad;
}

export function isLoadState(state: object): state is LoadState {
  return "agents_waiting" in state || "load_of" in state;
}

export function loadHolds(load: ObservedLoad, state: LoadState): boolean {
  if ("agents_waiting" in state) return isWithin(load.agentsWaiting(), state.agents_waiting);
  const { busy, refusals, timeouts } = load.loadOf(state.load_of, state.since);
  return isWithin(100 * busy, state.busy) && isWithin(refusals, state.refusals) && isWithin(timeouts, state.timeouts);
}

/** What the state is about, as it is now. */
export function actualLoadText(load: ObservedLoad, state: LoadState): string {
  if ("agents_waiting" in state) return String(load.agentsWaiting());
  const { busy, refusals, timeouts } = load.loadOf(state.load_of, state.since);
  return `busy ${(100 * busy).toFixed(1)}%, refusals ${refusals}, timeouts ${timeouts}`;
}

function isWithin(value: number, bound: number | string | undefined): boolean {
  if (typeof bound !== "string") return bound === undefined || value === bound;
  const [, side, amount = ""] = bound.split(" ");
  return side === "most" ? value <= Number.parseFloat(amount) : value >= Number.parseFloat(amount);
}
