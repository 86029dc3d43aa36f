/**
 * Groups the failures of a campaign of random scenarios by cause, so that each bug is reported once. Two failures have
 * one cause if the oracle's sentence is the same apart from names and numbers, and the second scenario has all the
 * kinds of steps and faults that were left in the first after it was shrunk.
 */
import { isDeepStrictEqual } from "node:util";
import { z } from "zod";
import type { GeneratedScenario } from "../fuzz/generated-scenario.ts";
import { todaysWord } from "../scenario/spellings.ts";

const seedsKept = 20;

export const causeSchema = z.object({
  /** The oracle and its sentence, without names and numbers. */
  key: z.string(),
  /** The kinds of events in the shrunk scenario. */
  needs: z.array(z.string().transform((kind) => todaysWord("step", kind))),
  message: z.string(),
  /** The shrunk scenario: the name of its file, and its text. */
  file: z.string().regex(/^[a-z0-9-]{1,80}\.yaml$/u),
  scenario: z.string(),
  /** Set when the file is not a scenario but a history of the roster. */
  is_history: z.boolean().optional(),
  /** Set when the search ended before the shrinking did. */
  is_partly_shrunk: z.boolean().optional(),
  count: z.int().min(1),
  /** The first seeds that failed for this cause. */
  seeds: z.array(z.int()),
  /** Those seeds again, each with its topic and whether it was aimed. Stored shards may lack this. */
  runs: z.array(z.object({ topic: z.string(), seed: z.int(), aimed: z.boolean() })).default([]),
});
export type Cause = z.infer<typeof causeSchema>;

export function kindsOf({ eventGroups }: GeneratedScenario): string[] {
  return [...new Set(eventGroups.flat().map(({ event }) => ("do" in event ? event.do : event.fault)))].sort();
}

/** A known cause that fails in these words and needs no other kinds of events than these. */
export function findCause(causes: readonly Cause[], key: string, kinds: readonly string[]): Cause | undefined {
  return causes.find((cause) => cause.key === key && cause.needs.every((kind) => kinds.includes(kind)));
}

/** Lists each cause once, with the simplest of its scenarios, and the most frequent cause first. */
export function mergeCauses(all: readonly Cause[]): Cause[] {
  const merged: Cause[] = [];
  for (const cause of all.toSorted((a, b) => a.needs.length - b.needs.length)) {
    const known = findCause(merged, cause.key, cause.needs);
    if (known === undefined) merged.push({ ...cause });
    else {
      // Campaigns may overlap, and a run that both have played counts once.
      const again = cause.runs.filter((run) => known.runs.some((other) => isDeepStrictEqual(run, other)));
      const seeds = cause.seeds.filter((seed) => !again.some((run) => run.seed === seed));
      known.count += cause.count - again.length;
      known.seeds = [...known.seeds, ...seeds].slice(0, seedsKept);
      known.runs = [...known.runs, ...cause.runs.filter((run) => !again.includes(run))].slice(0, seedsKept);
    }
  }
  return merged.sort((a, b) => b.count - a.count);
}
