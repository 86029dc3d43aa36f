/** Plays one seed of a campaign, perhaps once more with an aimed fault, and shrinks a failure of a new cause. */
import {
  generateScenario,
  loadGenerated,
  loadShrunk,
  scenarioText,
  type GeneratedScenario,
  type Topic,
} from "../fuzz/generated-scenario.ts";
import { failureKeyOf, shrink } from "../fuzz/shrink.ts";
import type { Scenario } from "../scenario/grammar.ts";
import { play } from "../scenario/play.ts";
import { aim } from "./aim.ts";
import { findCause, kindsOf, type Cause } from "./causes.ts";
import { cellsMet, type Coverage } from "./coverage.ts";
import { phaseOf, phaseOfCopy, type Moment } from "./phases.ts";

export interface SeedOrder {
  readonly topic: Topic;
  readonly seed: number;
  readonly inBytes: boolean;
  /** Null: no second run. */
  readonly aimBy: Coverage | null;
  readonly known: readonly Cause[];
}

export interface SeedResult {
  readonly cells: readonly string[];
  readonly wasAimed: boolean;
  readonly failure: Cause | null;
}

interface Played {
  readonly moments: readonly Moment[];
  readonly failure: Pick<Cause, "key" | "message"> | null;
}

export async function playSeed(order: SeedOrder): Promise<SeedResult> {
  const generated = generateScenario(order.topic, order.seed);
  const scenario = loadGenerated(generated);
  const first = playOnce(scenario, order);
  const cells = cellsMet(scenario, first.moments);
  const aimed =
    order.aimBy === null || first.failure !== null ? null : aim(generated, scenario, first.moments, order.aimBy);
  if (aimed === null) return { cells, wasAimed: false, failure: await causeOf(generated, first, order) };
  const again = loadGenerated(aimed);
  const second = playOnce(again, order);
  cells.push(...cellsMet(again, second.moments));
  return { cells, wasAimed: true, failure: await causeOf(aimed, second, order) };
}

/** The result of a seed that took its thread with it; it cannot be shrunk. */
export function lostSeed(order: SeedOrder, why: string): SeedResult {
  const failure = { key: `lost: ${why}`, message: why };
  return { cells: [], wasAimed: false, failure: newCause(failure, generateScenario(order.topic, order.seed)) };
}

function playOnce(scenario: Scenario, { seed, inBytes }: SeedOrder): Played {
  const moments: Moment[] = [];
  const failed = (found: { oracle: string; text: string } | undefined): Played["failure"] =>
    found === undefined ? null : { key: failureKeyOf([found]) ?? "", message: `${found.oracle}: ${found.text}` };
  try {
    const { violations } = play(scenario, {
      seed,
      inBytes,
      realCrypto: false,
      keepRecords: 0,
      onRequest: (bolt, request, atUs) => {
        const phase = phaseOf(request);
        if (phase !== undefined) moments.push({ phase, bolt, atUs });
      },
      onCopy: (pair, operation, atUs) => {
        const phase = phaseOfCopy(operation);
        if (phase !== undefined) for (const bolt of pair) moments.push({ phase, bolt, atUs });
      },
    });
    return { moments, failure: failed(violations[0]) };
  } catch (caught) {
    // A finding like any other: a shard that ended here could never be resumed.
    return { moments, failure: failed({ oracle: "exception", text: String(caught) }) };
  }
}

async function causeOf(generated: GeneratedScenario, { failure }: Played, order: SeedOrder): Promise<Cause | null> {
  if (failure === null) return null;
  const known = findCause(order.known, failure.key, kindsOf(generated));
  if (known !== undefined) return { ...known, ...onceIn(generated) };
  let last = failure;
  const small = await shrink(generated, (smaller) => {
    const scenario = loadShrunk(smaller);
    const found = scenario === null ? null : playOnce(scenario, order).failure;
    if (found?.key === failure.key) last = found;
    return Promise.resolve(last === found);
  });
  return newCause(last, small);
}

function newCause(failure: Pick<Cause, "key" | "message">, generated: GeneratedScenario): Cause {
  const file = `fuzz-${generated.about}-${generated.seed}.yaml`;
  return { ...failure, needs: kindsOf(generated), file, scenario: scenarioText(generated), ...onceIn(generated) };
}

function onceIn({ about, seed, isAimed }: GeneratedScenario): Pick<Cause, "count" | "seeds" | "runs"> {
  return { count: 1, seeds: [seed], runs: [{ topic: about, seed, aimed: isAimed === true }] };
}
