/** `spanner evidence`: records of misbehaving bolts, oldest first. */
import type { Command } from "commander";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { evidenceLimit } from "../../../adapters/store/stored-state.ts";
import { rowFilter, type Column } from "../../../adapters/terminal/listing.ts";
import { limitOf } from "../pages.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import { attachList, withExample } from "../actions.ts";
import type { Answer } from "../session.ts";
import { askStatus } from "./status.ts";
import type { CliHost } from "../host.ts";

export interface Outputs {
  readonly "spanner evidence": readonly Piece[];
}

type Piece = Answer<"evidence">["evidence"][number] & { readonly name: string };

const columns: readonly Column<Piece>[] = [
  ageColumn("WHEN", ({ wallMs }) => wallMs),
  { name: "ABOUT", of: ({ name }) => name },
  { name: "KEY", wide: true, of: ({ about }) => shortId(about) },
  { name: "SAYS", of: ({ text }) => text },
];

export function addEvidence(spanner: Command, host: CliHost): void {
  const command = spanner
    .command("evidence")
    .description("Security events that this bolt recorded about others, such as a key used twice; the newest 1000.")
    .argument("[bolt]", "only what is about this bolt")
    .option("--limit <n>", "the newest so many, 1 to 1000", "100");
  withExample(command, "vigocli spanner evidence", "vigocli spanner evidence west-1 --limit 10 -o json");
  attachList<{ readonly limit: string }>(command, host, async (session, { limit }, [bolt]) => {
    const { filter } = session.options;
    const passes = rowFilter(columns, filter);
    if (!passes.ok) throw new Refused(passes.refusal);
    const { evidence } = await session.ask("evidence", {
      bolt: bolt ?? null,
      limit: filter.length > 0 ? evidenceLimit : limit,
    });
    const status = await askStatus(session);
    const all = evidence.map((one): Piece => ({ ...one, name: nameOf(status, one.about) }));
    const rows = all.filter(passes.value).slice(-limitOf(limit));
    session.show({
      rows,
      columns,
      nameOf: ({ name }) => name,
      json: (shown) => shown,
      whenEmpty: "No security events.",
    });
  });
}
