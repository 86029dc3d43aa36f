/** `envoys count`: how many envoys match, by status, drift, reachability and policy state. */
import type { Command } from "commander";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { sourceLines } from "../../../adapters/terminal/envoy-listing.ts";
import { attachShow, missingIn, unanswered, withExample } from "../actions.ts";
import { filterOf, filterOptions, once, type FilterOptions } from "./envoy-filter.ts";
import type { CliHost } from "../host.ts";
import type { Answer } from "../session.ts";

export interface Outputs {
  readonly "envoys count": Answer<"envoy-counts">;
}

export function addCount(group: Command, host: CliHost): void {
  const command = filterOptions(
    group
      .command("count")
      .description(
        "How many envoys match, from what the asked bolt holds. The total has all filters, a line not its own.",
      )
      .argument("[pattern]", "only envoys whose hostname matches"),
  ).option("--bolt <bolt>", "only envoys of this bolt", once);
  withExample(command, "vigocli envoys count", "vigocli envoys count 'web*.east.example.com' --status failed -o json");
  attachShow<FilterOptions>(command, host, async (session, options, [hostname]) => {
    const input = filterOf({ ...options, ...(hostname === undefined ? {} : { hostname }) });
    const counts = await session.ask("envoy-counts", input);
    const { total, status, drift, reachability, policyState, bolts } = counts;
    const facts = [
      ["total", countText(total, "envoy")],
      ["status", lineOf(status)],
      ["drift", lineOf(drift)],
      ["reachability", lineOf(reachability)],
      ["policy", policyState === undefined ? "not known to this server" : lineOf(policyState)],
      ...sourceLines(bolts),
    ] as const;
    session.showFacts(facts, counts, `${total}`);
    if (!counts.complete) throw unanswered(missingIn(counts));
  });
}

function lineOf(counts: Readonly<Record<string, number>>): string {
  return Object.entries(counts)
    .map(([word, count]) => `${count} ${word}`)
    .join(", ");
}
