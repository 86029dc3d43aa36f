/** Entries of the journal about what the server does and sees outside of its bolt (JO-3). Nothing waits for them. */
import { takeRestoreNotice } from "../../adapters/backup/restore-notice.ts";
import type { Log } from "../../adapters/os/log.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { EntryDraft, JournalOrder } from "../../core/protocol/journal.ts";
import type { AskBolt } from "../admin-api/server-parts.ts";
import type { ServerContext } from "./server-context.ts";

interface Server {
  readonly ask: AskBolt;
}

/** A signal does not reveal its sender, but only root and the server's user can send one. */
export const reloadOrder: JournalOrder = {
  verb: "reload",
  actor: { name: "SIGHUP", role: "owner", address: "local", credential: "signal" },
  input: [],
};

export function recordEvent(server: Server, verb: string, detail: string): void {
  void record(server, { kind: "event", verb, detail });
}

/** Records that the database was replaced before this start, if it was. */
export function recordRestore(server: Server, { config, database }: ServerContext, log: Log): void {
  const isStored = async (detail: string): Promise<boolean> => {
    await record(server, { kind: "event", verb: "restored", detail });
    return database.stats().failure === null;
  };
  takeRestoreNotice(config.dataDir, isStored).catch((err: unknown) =>
    log.warn("the notice of a restore could not be read or removed", { err }),
  );
}

export function recordWrongToken(server: Server, address: string): void {
  const input = [["address", address]] as const;
  void record(server, { kind: "order", verb: "authenticate", actor: null, input, result: "UNAUTHORISED" });
}

export function recordRefusedReload(server: Server, { code, message }: Refusal): void {
  void record(server, { ...reloadOrder, kind: "order", result: code, detail: message });
}

function record(server: Server, draft: EntryDraft): Promise<unknown> {
  return server.ask("journal", { type: "journal-record", draft });
}
