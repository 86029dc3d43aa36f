/** Writes orders to the journal without their secrets, and hides entries from roles that are too low (JO-2, JO-3). */
import { spanFields } from "../../adapters/wording/entry-text.ts";
import type { Refusal } from "../../core/kernel/refusal.ts";
import { secondUs } from "../../core/kernel/time.ts";
import { hiddenText } from "../../core/policy/secrets.ts";
import type { Actor } from "../../core/protocol/access.ts";
import { isGuarded } from "../../core/protocol/journal-search.ts";
import type { JournalOrder } from "../../core/protocol/journal.ts";
import { orderInput } from "../../core/protocol/relayed-orders.ts";
import type { AccessTokens } from "./access/access-tokens.ts";
import type { AskBolt } from "./server-parts.ts";
import type { EntriesJson } from "./verbs/journal.ts";
import { verbs, type VerbName } from "./verbs.ts";

/** Whatever looks like a token or an invite, or a long part of one. It is hidden wherever it appears in an entry. */
const secretText = /vigo[a-z_]{0,16}\d*[-_](?=[\w-]*(?:[A-Z]|[\da-f]{32}))[\w-]{32,}/gu;
/** A stricter form, for refusing a request. It cannot match a hostname, whose labels have at most 63 characters. */
const wholeSecret = /vigo(?:_|t?1-)[\w-]{64}/u;

/** A request as the journal will show it, with all secrets hidden. */
export function orderOf(name: VerbName, input: object, actor: Actor, tokens: AccessTokens): JournalOrder {
  const { secretInputs = [] } = verbs[name];
  const shown = orderInput(input).map(([field, text]) => {
    if (secretInputs.includes(field) || tokens.hasAdminToken(text)) return [field, hiddenText] as const;
    return [field, spanFields.has(field) ? `${Number(text) / secondUs}s` : withoutSecrets(text)] as const;
  });
  return { verb: name, actor, input: shown };
}

/**
 * Refuses a request in which a token or invite was pasted into a field that is not meant for secrets. The bolt would
 * otherwise store it, quote it in a refusal, or put it into a row of the roster (SC-9).
 */
export function pastedSecretRefusal(name: VerbName, input: object, tokens: AccessTokens): Refusal | null {
  const { secretInputs = [] } = verbs[name];
  const open = orderInput(input).filter(([field]) => !secretInputs.includes(field));
  const [field] = open.find(([, text]) => wholeSecret.test(text) || tokens.hasAdminToken(text)) ?? [];
  if (field === undefined) return null;
  const message = `${field}: This holds the text of a token or an invite, which others could read from here.`;
  return { code: "REQUEST_INVALID", message, next: "the same request without it; lists show the ids of tokens" };
}

/** Hides tokens, invites, and the user and password of a URL. */
function withoutSecrets(text: string): string {
  return text.replace(secretText, hiddenText).replace(/\/\/[^/@]{1,300}@/gu, `//${hiddenText}@`);
}

/** Orders get an entry. Questions and dry runs get none, except a dry run that runs checks on a machine (`on`). */
export function isJournaled(name: VerbName, input: { readonly dryRun?: unknown; readonly on?: unknown }): boolean {
  if (verbs[name].journal === "always") return true;
  return verbs[name].method !== "GET" && (input.dryRun !== true || input.on !== undefined);
}

/** Writes an order that did not reach the bolt; resolves when it is on disk. `outcome`: its refusal, or a detail. */
export async function recordOrder(
  ask: AskBolt,
  order: JournalOrder,
  outcome: Pick<Refusal, "code" | "message"> | string = "",
): Promise<void> {
  const [result, detail] = typeof outcome === "string" ? ["done", outcome] : [outcome.code, outcome.message];
  await ask("journal", {
    type: "journal-record",
    draft: { ...order, kind: "order", result, detail: withoutSecrets(detail) },
  });
}

/**
 * A page of the journal for a role that may not read the audit log: without orders, and without the details of
 * guarded events. The hashes of the chain are blanked too, since they would confirm a guess at what is hidden, and so
 * would a guarded event that a search for a machine has found.
 */
export function eventsOnly(answer: EntriesJson): EntriesJson {
  const { role } = verbs["audit-log"];
  const entries = answer.entries.flatMap((entry) => {
    const { names: _names, ...unnamed } = entry;
    if (entry.kind !== "event" || (isGuarded(entry) && entry.matchedBy !== undefined)) return [];
    const shown = isGuarded(entry) ? { ...unnamed, detail: `(shown to the role ${role})` } : entry;
    return [{ ...shown, previous: "", hash: "", text: "" }];
  });
  const notes = [`Orders are hidden: they are shown to the role ${role}.`, ...(answer.notes ?? [])];
  return { ...answer, entries, ordersHidden: true, notes };
}
