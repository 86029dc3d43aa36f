/** Failures by cause: what the oracle says, and the kinds of steps and faults that it takes (CP-3). */
import { z } from "zod";
import type { GeneratedScenario } from "../fuzz/generated-scenario.ts";

const seedsKept = 20;

export const causeSchema = z.object({
  /** The oracle and its sentence, without names and numbers. */
  key: z.string(),
  /** The kinds of events in the shrunk scenario. */
  needs: z.array(z.string()),
  message: z.string(),
  /** The shrunk scenario: the name of its file, and its text. */
  file: z.string().regex(/^[a-z0-9-]{1,80}\.yaml$/u),
  scenario: z.string(),
  count: z.int().min(1),
  /** The first of those that failed so. */
  seeds: z.array(z.int()),
});
export type Cause = z.infer<typeof causeSchema>;

export function kindsOf({ eventGroups }: GeneratedScenario): string[] {
  return [...new Set(eventGroups.flat().map(({ event }) => ("do" in event ? event.do : event.fault)))].sort();
}

/** A known cause that fails in these words and needs no other kinds of events than these. */
export function findCause(causes: readonly Cause[], key: string, kinds: readonly string[]): Cause | undefined {
  return causes.find((cause) => cause.key === key && cause.needs.every((kind) => kinds.includes(kind)));
}

/** Each cause once, with the simplest of its scenarios; the commonest first. */
export function mergeCauses(all: readonly Cause[]): Cause[] {
  const merged: Cause[] = [];
  for (const cause of all.toSorted((a, b) => a.needs.length - b.needs.length)) {
    const known = findCause(merged, cause.key, cause.needs);
    if (known === undefined) merged.push({ ...cause });
    else {
      known.count += cause.count;
      known.seeds = [...known.seeds, ...cause.seeds].slice(0, seedsKept);
    }
  }
  return merged.sort((a, b) => b.count - a.count);
}
