/** `database check` and `database accept-loss`: read a server's databases from the disk, and go on after a loss. */
import type { Command } from "commander";
import { lossText } from "../../../adapters/checks/disk-readings.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { nameOf } from "../../../adapters/status/trouble-text.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import {
  attachList,
  attachMutation,
  showOutcome,
  withExample,
  type Mutation,
  type MutationOptions,
} from "../actions.ts";
import type { CliHost } from "../host.ts";
import { askStatus } from "../members/status.ts";
import type { Answer, Session } from "../session.ts";

export interface Outputs {
  readonly "database check": { readonly isSound: boolean; readonly databases: readonly Checked[] };
  readonly "database accept-loss": Mutation<"database-accept-loss", "lostWrites" | "damagedRecords" | "restored">;
}

/** `name` is that of the server whose data it holds. */
type Checked = Answer<"database-check">["databases"][number] & { readonly name: string };

/** How long a reading of large databases may take, unless --timeout is given. */
export const readingTimeoutMs = 3_600_000;

const labelOf = ({ copyOf, name }: Checked): string => (copyOf === null ? name : `copy of ${name}`);

const columns: readonly Column<Checked>[] = [
  { name: "DATABASE", of: labelOf },
  { name: "SIZE", of: ({ bytes }) => (bytes === null ? "-" : `${Math.ceil(bytes / 1_048_576)} MiB`) },
  { name: "RESULT", of: ({ result }) => result, tone: ({ result }) => (result === "sound" ? "good" : "bad") },
  { name: "WHY", of: ({ why }) => why ?? "-" },
];

export function addDatabaseCommands(root: Command, host: CliHost): void {
  const database = root.command("database").description("The database of one server, on its disk.");
  withExample(database, "vigocli database check");
  const check = database
    .command("check")
    .description("Read the database and all copies from the disk, to find damage.");
  attachList(withExample(check, "vigocli database check"), host, checkDatabases);
  const accept = database
    .command("accept-loss")
    .description("Go on without the writes and records that the disk, or the restore of a backup, has lost.");
  attachMutation(withExample(accept, "vigocli database accept-loss --dry-run"), host, acceptLoss);
}

async function checkDatabases(session: Session): Promise<void> {
  const status = await askStatus(session);
  if (status.lostDatabase !== undefined) throw new Refused(status.lostDatabase);
  if (status.bolts.some(({ id, disk }) => id === status.self && disk?.includes("hung") === true)) {
    const message = `The disk of ${status.name} hangs, so nothing can be read from it.`;
    throw new Refused({ code: "CHECKS_FAILED", message, next: "vigocli doctor" });
  }
  session.waitUpTo(readingTimeoutMs);
  const { databases } = await session.ask("database-check", {});
  const rows = databases.map((one) => ({
    name: one.copyOf === null ? status.name : nameOf(status, one.copyOf),
    ...one,
  }));
  const unsound = rows.filter(({ result }) => result !== "sound");
  const json = (shown: readonly Checked[]): Outputs["database check"] => ({
    isSound: unsound.length === 0,
    databases: shown,
  });
  session.show({ rows, columns, nameOf: ({ name }) => name, json });
  if (unsound.length === 0) return;
  const isDamaged = unsound.some(({ result }) => result === "damaged");
  throw new Refused({
    code: isDamaged ? "DATABASE_DAMAGED" : "CHECKS_FAILED",
    message: `A database on the disk of ${status.name} ${isDamaged ? "is damaged" : "could not be read"}.`,
    value: unsound.map(labelOf).join(", "),
    next: "to see what to do, run vigocli doctor",
  });
}

async function acceptLoss(session: Session, { dryRun }: MutationOptions): Promise<void> {
  const plan = await session.ask("database-accept-loss", { dryRun: true });
  const isNothing = plan.lostWrites === null && plan.damagedRecords === 0 && plan.restored === undefined;
  if (!isNothing) await session.confirm("Continue without the lost data?", dryRun, "This accepts the loss of data");
  const { lostWrites, damagedRecords, restored } =
    dryRun || isNothing ? plan : await session.ask("database-accept-loss", { dryRun });
  const again =
    "Repeat any publish, removal or revocation that was lost. " +
    "To verify the journal after the loss, run vigocli audit verify --since TIME";
  showOutcome(session, {
    would: isNothing
      ? "change nothing, since no loss is known"
      : "continue without the lost data, and clear the checks that report it",
    done: isNothing ? "No loss is known here; nothing was changed." : `The loss is accepted. ${again}`,
    facts: [
      ["lost writes", lostWrites === null ? "none" : lossText(lostWrites)],
      ["damaged records", String(damagedRecords)],
      ...(restored === undefined ? [] : [["restored", restored] as const]),
    ],
    json: { lostWrites, damagedRecords, ...(restored !== undefined && { restored }) },
    name: "",
  });
}
