/** Measures the single steps behind owner look-ups and overlap checks, with tinysteps. */
import { Bench } from "tinybench";
import type { Report } from "../../sim/bench/figure.ts";
import { patternWorkloads } from "../../sim/bench/pattern.ts";
import { matches, parsePattern } from "../../src/core/pattern/glob.ts";
import { overlap } from "../../src/core/pattern/overlap.ts";
import { hostname, pattern } from "../support/patterns.ts";

export async function bench(report: Report): Promise<void> {
  const steps = new Bench({ time: 300 });
  const name = hostname("web17.rack3.east.example.com");
  const glob = pattern("web*.rack[0-9].east.*");
  const rack = pattern("*.rack3.east.example.com");
  const stranger = pattern("db*");
  const [first] = patternWorkloads();
  steps.add("pattern_parse_us", () => void parsePattern("*.rack[0-9].east.example.com"));
  steps.add("pattern_match_us", () => void matches(glob, name));
  steps.add("pattern_overlap_found_us", () => void overlap(glob, rack));
  steps.add("pattern_overlap_refused_by_ends_us", () => void overlap(glob, stranger));
  steps.add("pattern_no_owner_10k_us", () => void first?.table.find(name));
  await steps.run();
  for (const { name: task, result } of steps.tasks) {
    if (result.state === "completed") report(task, result.latency.mean * 1_000, "us");
  }
}
