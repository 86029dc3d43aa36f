/** What the API has written to the journal, without secrets, and what of a journal a role sees (JO-2, JO-3). */
import type { Refusal } from "../../core/kernel/refusal.ts";
import { secondUs } from "../../core/kernel/time.ts";
import type { Actor } from "../../core/protocol/access.ts";
import type { AdminAnswer, AdminRequest } from "../../core/protocol/admin.ts";
import type { Order } from "../../core/protocol/journal.ts";
import { orderInput } from "../../core/protocol/relayed-orders.ts";
import type { EntriesJson } from "./journal-json.ts";
import { verbs } from "./verbs.ts";
import type { VerbName } from "./verbs.ts";

/** Asks the bolt, which writes an entry for a request that comes with an order. */
export type AskBolt = (user: string, request: AdminRequest, order?: Order) => Promise<AdminAnswer>;

/** Inputs that their schemas have turned into microseconds. */
const spans: ReadonlySet<string> = new Set(["ttl", "grace"]);
/** Tokens and invites, wherever they were pasted. */
const secretText = /vigo[a-z_]{0,16}\d*[-_](?=[\w-]*(?:[A-Z]|[\da-f]{32}))[\w-]{32,}/gu;
const hidden = "(secret)";

export function orderOf(name: VerbName, input: object, actor: Actor): Order {
  const { secretInputs = [] } = verbs[name];
  const shown = orderInput(input).map(([field, text]) => {
    if (secretInputs.includes(field)) return [field, hidden] as const;
    return [field, spans.has(field) ? `${Number(text) / secondUs}s` : withoutSecrets(text)] as const;
  });
  return { verb: name, actor, input: shown };
}

function withoutSecrets(text: string): string {
  return text.replace(secretText, hidden).replace(/\/\/[^/@]{1,300}@/gu, `//${hidden}@`);
}

/** Questions and dry runs change nothing, but for a dry run on a machine, which runs checks there. */
export function isJournaled(name: VerbName, input: { readonly dryRun?: unknown; readonly on?: unknown }): boolean {
  return verbs[name].method !== "GET" && (input.dryRun !== true || input.on !== undefined);
}

/** Writes an order that did not reach the bolt; resolves when it is on disk. `outcome`: its refusal, or a detail. */
export async function recordOrder(
  ask: AskBolt,
  order: Order,
  outcome: Pick<Refusal, "code" | "message"> | string = "",
): Promise<void> {
  const [result, detail] = typeof outcome === "string" ? ["done", outcome] : [outcome.code, outcome.message];
  await ask("journal", {
    type: "journal-record",
    draft: { ...order, kind: "order", result, detail: withoutSecrets(detail) },
  });
}

/** Events that quote a policy, or name callers. */
const guarded = /^(?:policy-refused|file-|dry-run|entries-skipped)/u;

/** For roles that may not read the audit log. Hashes would confirm a guess at what is left out. */
export function eventsOnly(answer: EntriesJson): EntriesJson {
  const events = answer.entries.filter(({ kind }) => kind === "event");
  const entries = events.map((entry) => {
    const detail = guarded.test(entry.verb) ? `(shown to the role ${verbs["audit-log"].role})` : entry.detail;
    return { ...entry, detail, previous: "", hash: "", text: "" };
  });
  return { ...answer, entries };
}
