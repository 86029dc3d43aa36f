/** `envoys count`: how many envoys match, by status, drift, reachability and policy state, or by facts. */
import type { Command } from "commander";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { sourceLines } from "../../../adapters/terminal/envoy-listing.ts";
import { attachShow, missingIn, unanswered, withExample } from "../actions.ts";
import { byOption, groupColumns, noteUntold } from "./envoy-facts.ts";
import { filterOf, filterOptions, type FilterOptions } from "./envoy-filter.ts";
import type { CliHost } from "../host.ts";
import type { Answer, Session } from "../session.ts";
import { countedStateText, hasUnserved } from "../../../adapters/wording/applied-text.ts";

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
  )
    .option("--bolt <bolt>", "only envoys of this bolt")
    .addOption(byOption());
  withExample(
    command,
    "vigocli envoys count",
    "vigocli envoys count 'web*.east.example.com' --status failed -o json",
    "vigocli envoys count --by system,release",
  );
  attachShow<FilterOptions & { readonly by?: string }>(command, host, async (session, options, [hostname]) => {
    const input = filterOf({ ...options, ...(hostname === undefined ? {} : { hostname }) });
    const counts = await session.ask("envoy-counts", { ...input, ...(options.by !== undefined && { by: options.by }) });
    if (counts.by === undefined) await showStates(session, counts);
    else showGroups(session, counts, counts.by);
    await noteUntold(session, input);
    if (!counts.complete) throw unanswered(missingIn(counts));
  });
}

type Counts = Answer<"envoy-counts">;

async function showStates(session: Session, counts: Counts): Promise<void> {
  const { total, status, drift, reachability, policyState, bolts } = counts;
  const mayBeUnsure = session.isTable && session.options.headers && bolts.some(({ source }) => source === "cache");
  const isUnsure = mayBeUnsure && hasUnserved((await session.ask("status", {})).status);
  const lineOf = (axis: Readonly<Record<string, number>>): string =>
    Object.entries(axis)
      .map(([word, count]) => `${count} ${countedStateText(word, status.failed, isUnsure)}`)
      .join(", ");
  const lines = [
    ["total", countText(total, "envoy")],
    ["status", lineOf(status)],
    ["drift", lineOf(drift)],
    ["reachability", lineOf(reachability)],
    ["policy", lineOf(policyState)],
    ...sourceLines(bolts),
  ] as const;
  session.showFacts(lines, counts, `${total}`);
}

function showGroups(session: Session, counts: Counts, by: NonNullable<Counts["by"]>): void {
  const rarer = by.others === 0 ? "" : `, of which ${by.others} have rarer values`;
  session.show({
    rows: by.groups,
    columns: groupColumns(by),
    nameOf: ({ values }) => values.join(" "),
    json: () => counts,
    isSorted: true,
    footing: [["total", `${countText(counts.total, "envoy")}${rarer}`], ...sourceLines(counts.bolts)],
  });
}
