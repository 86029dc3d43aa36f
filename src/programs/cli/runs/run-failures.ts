/** `runs failures`: which resources fail now, and on how many envoys. */
import type { Command } from "commander";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { sourceLines } from "../../../adapters/terminal/envoy-listing.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import { attachList, missingIn, unanswered, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import type { Answer } from "../session.ts";

export interface Outputs {
  readonly "runs failures": Answer<"run-failures">;
}

type Failure = Answer<"run-failures">["failures"][number];

const columns: readonly Column<Failure>[] = [
  { name: "ENVOYS", of: ({ envoys }) => String(envoys), sortKey: ({ envoys }) => envoys },
  { name: "RESOURCE", of: ({ resource }) => resource ?? "(nothing was applied)" },
  ageColumn("SINCE", ({ sinceMs }) => sinceMs),
  { name: "EXAMPLE", of: ({ example: { hostname, number } }) => `${hostname} ${number}` },
  { name: "REASON", of: ({ detail }) => detail },
];

export function addFailures(group: Command, host: CliHost): void {
  const command = group
    .command("failures")
    .description("Resources that failed in the newest runs, those of most envoys first; EXAMPLE is for runs show.");
  withExample(command, "vigocli runs failures", "vigocli runs failures -o json");
  attachList(command, host, async (session) => {
    const answer = await session.ask("run-failures", {});
    const { failures, failing, more, complete, bolts } = answer;
    session.show({
      rows: failures,
      columns,
      nameOf: ({ resource }) => resource ?? "",
      json: (rows) => ({ failures: rows, failing, more, complete, bolts }),
      isSorted: true,
      heading: [["failing", countText(failing, "envoy")]],
      footing: sourceLines(bolts, "runs"),
    });
    if (more)
      session.note("Not all are counted: of each bolt the newest failing runs are read, and 100 resources told.");
    if (!complete) throw unanswered(missingIn(answer));
  });
}
