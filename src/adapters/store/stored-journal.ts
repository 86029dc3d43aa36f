/** Cuts journal records into pages, the same way for every store, and selects them from records in memory. */
import { utf8Length } from "../../core/kernel/utf8.ts";
import { journalLimits, type JournalPage, type JournalQuery, type JournalRecord } from "../../core/protocol/journal.ts";

/** Bytes of a record in a message besides its text. */
const overheadBytes = 64;

/** The first of the records that fit a query, as many as its limit and a message allow. */
export function journalPage(fitting: Iterable<JournalRecord>, { limit }: JournalQuery): JournalPage {
  const records: JournalRecord[] = [];
  let bytes = 0;
  for (const record of fitting) {
    bytes += utf8Length(record.text) + overheadBytes;
    if (records.length >= Math.min(limit, journalLimits.page) || bytes > journalLimits.pageBytes)
      return { type: "journal", records, more: true };
    records.push(record);
  }
  return { type: "journal", records, more: false };
}

export function selectJournal(all: Iterable<JournalRecord>, query: JournalQuery): JournalPage {
  const { after, sinceMs, beforeMs, containing, anyOf = [] } = query;
  const sign = query.isForward ? 1 : -1;
  const fitting = [...all].filter(({ seq, wallMs, text }) => {
    const isInTime = wallMs >= (sinceMs ?? 0) && wallMs < (beforeMs ?? Infinity);
    const hasOne = anyOf.length === 0 || anyOf.some((piece) => text.toLowerCase().includes(piece));
    const hasAll = containing.every((piece) => text.includes(piece));
    return isInTime && (after === null || sign * (seq - after) > 0) && hasAll && hasOne;
  });
  return journalPage(
    fitting.sort((a, b) => sign * (a.seq - b.seq)),
    query,
  );
}
