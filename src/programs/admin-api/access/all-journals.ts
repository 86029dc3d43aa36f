/** Searches the journals of all bolts at once, with what others keep of bolts that are away or gone. */
import { journalLimits, type EntryReport, type JournalListRequest } from "../../../core/protocol/journal.ts";
import type { AskBolt } from "../server-parts.ts";

export const everyEntry: JournalListRequest = {
  type: "journal-list",
  bolt: null,
  kind: null,
  verb: null,
  result: null,
  actor: null,
  sinceMs: null,
  beforeMs: null,
  cursor: null,
  isForward: true,
  limit: journalLimits.page,
};

/** The entries, the oldest first, and the names of the members whose journals were not read to the end. */
export async function entriesEverywhere(
  ask: AskBolt,
  filter: Partial<Pick<JournalListRequest, "actor" | "verb" | "result">>,
): Promise<{ readonly entries: readonly EntryReport[]; readonly silent: readonly string[] }> {
  const entries: EntryReport[] = [];
  const silent = new Set<string>();
  let cursor: string | null = null;
  do {
    const page = await ask("journal", { ...everyEntry, ...filter, cursor });
    if (page.type !== "journal-entries") return { entries, silent: [...silent, "this server"] };
    entries.push(...page.entries);
    for (const { name, why } of page.bolts) if (!page.complete && why !== null) silent.add(name);
    cursor = page.next;
  } while (cursor !== null);
  return { entries, silent: [...silent] };
}
