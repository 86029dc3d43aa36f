/** Reads the journal on a simulated disk, and changes it as somebody with root on the server could. */
import { sha256Hex } from "../../src/core/kernel/digest.ts";
import type { Write } from "../../src/core/protocol/durable.ts";
import { entriesAfter } from "../../src/core/protocol/journal-chain.ts";
import type { JournalRecord } from "../../src/core/protocol/journal.ts";
import type { SimProcess } from "../world/process.ts";

export const tamperings = ["edit", "rehash", "behead", "forge"] as const;

export function recordsOn({ disk }: SimProcess): JournalRecord[] {
  const records: JournalRecord[] = [];
  for (;;) {
    const page = disk.load(entriesAfter(records.at(-1)?.seq ?? 0));
    if (page.type !== "journal") return records;
    records.push(...page.records);
    if (!page.more) return records;
  }
}

/** `place` chooses the entry, counted round and round. The disk of a pair is left alone: its copy has to equal it. */
export function tamperWithJournal(server: SimProcess, how: (typeof tamperings)[number], place: number): void {
  const records = recordsOn(server);
  const record = records[place % records.length];
  if (record === undefined || server.config.peers !== undefined) return;
  const text = editedText(record);
  const writes: Record<typeof how, readonly Write[]> = {
    edit: [{ type: "journal", record: { ...record, text }, forgetUpTo: 0 }],
    rehash: [{ type: "journal", record: { ...record, text, hash: sha256Hex(text) }, forgetUpTo: 0 }],
    behead: [{ type: "journal", record, forgetUpTo: record.seq }],
    forge: forgedChain(records),
  };
  server.disk.overwrite(writes[how]);
}

function editedText({ text }: JournalRecord): string {
  return text.replace('"detail":"', '"detail":"Nothing happened. ');
}

/** A whole chain of other entries, with its head. Only witnesses can tell it from the true one. */
function forgedChain(records: readonly JournalRecord[]): Write[] {
  let previous = "0".repeat(64);
  const writes = records.map((record): Write => {
    const text = editedText(record).replace(/"previous":"\w+"/u, `"previous":"${previous}"`);
    previous = sha256Hex(text);
    return { type: "journal", record: { ...record, text, hash: previous }, forgetUpTo: 0 };
  });
  return [...writes, { type: "setting", name: "journal-head", value: `${records.at(-1)?.seq} ${previous}` }];
}
