/** Entries of the journal about what the server does and sees outside of its bolt (JO-3). Nothing waits for them. */
import type { Refusal } from "../../core/kernel/refusal.ts";
import type { EntryDraft, Order } from "../../core/protocol/journal.ts";
import type { AskBolt } from "../admin-api/server-parts.ts";

interface Server {
  readonly ask: AskBolt;
}

/** A signal does not reveal its sender, but only root and the server's user can send one. */
export const reloadOrder: Order = {
  verb: "reload",
  actor: { name: "SIGHUP", role: "owner", address: "local", credential: "signal" },
  input: [],
};

export function recordEvent(server: Server, verb: string, detail: string): void {
  record(server, { kind: "event", verb, detail });
}

export function recordWrongToken(server: Server, address: string): void {
  const input = [["address", address]] as const;
  record(server, { kind: "order", verb: "authenticate", actor: null, input, result: "UNAUTHORISED" });
}

export function recordRefusedReload(server: Server, { code, message }: Refusal): void {
  record(server, { ...reloadOrder, kind: "order", result: code, detail: message });
}

function record(server: Server, draft: EntryDraft): void {
  void server.ask("journal", { type: "journal-record", draft });
}
