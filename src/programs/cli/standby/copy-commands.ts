/** `peer check` and `peer reseed`: compare the standby's copy with the database, or replace it. */
import type { Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import type { ScanCursor } from "../../../core/protocol/copy.ts";
import {
  attachList,
  attachMutation,
  showOutcome,
  withExample,
  type Mutation,
  type MutationOptions,
} from "../actions.ts";
import type { CliHost } from "../host.ts";
import type { Answer, Session } from "../session.ts";
import { boltIn } from "../../../adapters/status/pair-text.ts";
import type { Refusal } from "../../../core/kernel/refusal.ts";
import { askStatus } from "../members/status.ts";
import { readingTimeoutMs } from "../server/database-commands.ts";
import { pauseMs } from "../brief-waits.ts";

export interface Outputs {
  readonly "peer check": Pick<Answer<"peer-check">, "position" | "tables"> & { readonly isEqual: boolean };
  readonly "peer reseed": Mutation<"peer-reseed", "position" | "replaces">;
}

type Table = Answer<"peer-check">["tables"][number];

const columns: readonly Column<Table>[] = [
  { name: "TABLE", of: ({ table }) => table },
  { name: "RECORDS", of: ({ records }) => String(records) },
  { name: "COPY", of: ({ isEqual }) => (isEqual ? "equal" : "differs") },
];

export function addCopyCommands(peer: Command, host: CliHost): void {
  const check = peer.command("check").description("On the primary: compare every record with the standby's copy.");
  attachList(withExample(check, "vigocli peer check"), host, checkCopy);
  const reseed = peer.command("reseed").description("On the primary: replace the standby's copy by a new one.");
  attachMutation(withExample(reseed, "vigocli peer reseed --dry-run"), host, reseedCopy);
}

async function checkCopy(session: Session): Promise<void> {
  const tables = new Map<string, Table>();
  let position = 0;
  // Each request compares one part of the database and says where to go on. A table may span several parts.
  for (let from: Partial<ScanCursor> | null = {}; from !== null;) {
    const asked: Partial<ScanCursor> = from;
    const answer = await session.ask("peer-check", asked);
    for (const { table, records, isEqual } of answer.tables) {
      const before = tables.get(table) ?? { records: 0, isEqual: true };
      tables.set(table, { table, records: before.records + records, isEqual: before.isEqual && isEqual });
    }
    position = answer.position;
    from = answer.next;
  }
  const rows = [...tables.values()];
  const differing = rows.filter(({ isEqual }) => !isEqual).map(({ table }) => table);
  const damaged = await damagedOnDisk(session);
  const json = (shown: readonly Table[]): Outputs["peer check"] => ({
    isEqual: differing.length === 0 && damaged === null,
    position,
    tables: shown,
  });
  session.show({ rows, columns, nameOf: ({ table }) => table, json });
  if (damaged !== null) throw new Refused(damaged);
  if (differing.length === 0) return session.note(`The copy equals the database, at position ${position}.`);
  throw new Refused({
    code: "COPY_DIFFERS",
    message: "The standby's copy differs from the primary's database.",
    value: differing.join(", "),
    next: "run `vigocli doctor` on both servers. If the primary is healthy, run vigocli peer reseed",
  });
}

/**
 * A comparison makes both servers read their files from the disk. This waits for that, and gives the refusal for what
 * they have found.
 */
async function damagedOnDisk(session: Session): Promise<Refusal | null> {
  const { host } = session;
  const untilMs = host.nowMs() + (session.hasTimeout ? session.timeoutMs : readingTimeoutMs);
  for (;;) {
    const status = await askStatus(session);
    const standby = status.pair?.standby ?? null;
    const own = boltIn(status, status.self)?.disk ?? [];
    const theirs = boltIn(status, standby?.bolt ?? null)?.disk ?? [];
    const both = [...own, ...theirs];
    if (both.includes("reading")) {
      if (!both.includes("hung") && host.nowMs() < untilMs && (await host.pause(pauseMs))) continue;
      const message = `The disk of ${own.includes("reading") ? status.name : standby?.name} has not been read yet.`;
      return { code: "COPY_NOT_READY", message, next: "run `vigocli doctor` on both servers" };
    }
    if (own.includes("damaged") || own.includes("deleted")) {
      const message = `The database on the disk of ${status.name} is damaged.`;
      return {
        code: "DATABASE_DAMAGED",
        message,
        next: "run `vigocli doctor`, and do not reseed, because the standby's copy may be intact",
      };
    }
    if (!theirs.includes("copy-damaged")) return null;
    const message = `The copy on the disk of ${standby?.name} is damaged.`;
    return {
      code: "COPY_DIFFERS",
      message,
      next: `run \`vigocli doctor\` on server ${standby?.name}. Then, on the primary, run vigocli peer reseed`,
    };
  }
}

async function reseedCopy(session: Session, { dryRun }: MutationOptions): Promise<void> {
  const plan = await session.ask("peer-reseed", { dryRun: true });
  const kept = plan.replaces === null ? "" : ", and keep the old one there as copies/KEY.db.previous";
  const would = `send the standby a new copy${kept}`;
  const question = "Replace the standby's copy? With sync: one, writes wait until the new copy is complete.";
  await session.confirm(question, dryRun, "This discards any data that exists only in the standby's copy");
  const { position, replaces } = dryRun ? plan : await session.ask("peer-reseed", { dryRun });
  showOutcome(session, {
    would,
    done: "A new copy is being sent to the standby. To see when it is complete, run vigocli peer status",
    facts: [
      ["database", `position ${position}`],
      ["old copy", replaces === null ? "none" : `position ${replaces}`],
    ],
    json: { position, replaces },
    name: "",
  });
}
