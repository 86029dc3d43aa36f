/** Chooses the shipped scenarios around which `npm run fuzz` adds random faults. */
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { openScenarios, shippedFolder } from "../../host/files.ts";
import { whyUnavailable } from "../../releases/bundle.ts";
import { agentCount, endOf } from "../../scenario/bounds.ts";
import type { Scenario } from "../../scenario/grammar.ts";
import { boltNames } from "../../scenario/load.ts";
import { mixesReleases } from "../../scenario/releases.ts";
import { writtenFiles } from "../scenario-files.ts";
import type { Seed } from "../play-seeds.ts";

const dayUs = 86_400_000_000;

/**
 * Yields each scenario in turn, and then all again with the next seed. The first seed decides where the round begins,
 * so that short searches try different ones. Each file is read when its first turn comes.
 */
export function* shippedInTurn(firstSeed: number, out: string): Generator<Seed, never> {
  const names = readdirSync(shippedFolder(), { recursive: true, encoding: "utf8" });
  const paths = names.flatMap((name) => (name.endsWith(".yaml") ? join(shippedFolder(), name) : [])).sort();
  const first = firstSeed % paths.length;
  const prepared = writtenFiles(out);
  const files = [];
  for (const path of [...paths.slice(first), ...paths.slice(0, first)]) {
    for (const opened of openScenarios([path]).files.filter(({ scenario }) => isQuick(scenario))) {
      const around = prepared(opened);
      files.push(around);
      yield { around, seed: firstSeed };
    }
  }
  if (files.length === 0) throw new Error("No shipped scenario can be played.");
  for (let seed = firstSeed + 1; ; seed++) for (const around of files) yield { around, seed };
}

/** A run of a larger world would count as hung when the time is over. */
export function isQuick(scenario: Scenario): boolean {
  const isSmall = boltNames(scenario).length <= 30 && agentCount(scenario) <= 1_000 && endOf(scenario) <= 7 * dayUs;
  return isSmall && (!mixesReleases(scenario) || whyUnavailable() === null);
}
