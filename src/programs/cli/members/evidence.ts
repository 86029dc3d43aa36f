/** `spanner evidence`: records of misbehaving bolts, oldest first. */
import type { Command } from "commander";
import { shortId } from "../../../adapters/wording/amount-text.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import { ageColumn } from "../../../adapters/terminal/moments.ts";
import { attachList, withExample } from "../actions.ts";
import { answerOf } from "../session.ts";
import { askStatus } from "./status.ts";
import type { VerbOutputs } from "../verb-outputs.ts";
import type { CliHost } from "../host.ts";

interface Piece {
  readonly about: string;
  readonly name: string;
  readonly wallMs: number;
  readonly text: string;
}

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
    const { evidence } = answerOf(await session.ask("evidence", { bolt: bolt ?? null, limit }), "evidence");
    const status = await askStatus(session);
    const json = (shown: readonly Piece[]): VerbOutputs["spanner evidence"] => shown;
    const rows = evidence.map((one): Piece => ({ ...one, name: nameOf(status, one.about) }));
    session.show({ rows, columns, nameOf: ({ name }) => name, json });
    if (rows.length === 0) session.note("No security events.");
  });
}
