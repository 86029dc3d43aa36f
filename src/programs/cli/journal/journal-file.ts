/**
 * `audit export --from` and `audit verify --from`: they read a server's own journal from its files, when no running
 * server has it. The database is copied first, because opening it may write.
 */
import { constants, copyFileSync, existsSync, mkdirSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { unpack } from "../../../adapters/backup/unpack.ts";
import { loadMemberMarker } from "../../../adapters/config/member-marker.ts";
import { createEd25519 } from "../../../adapters/crypto/ed25519.ts";
import { secretFolderMode } from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";
import { openSqliteStore } from "../../../adapters/sqlite/store.ts";
import { jsonLine } from "../../../adapters/terminal/output-formats.ts";
import { JournalWriter } from "../../../core/bolt/journal-writer.ts";
import { parseBoltId, type BoltId } from "../../../core/kernel/id.ts";
import { DamagedSetting } from "../../../core/kernel/stored-settings.ts";
import type { LoadPage } from "../../../core/protocol/durable.ts";
import { entriesAfter, entryOf, faultAfter } from "../../../core/protocol/journal-chain.ts";
import { isFoundBy } from "../../../core/protocol/journal-search.ts";
import {
  emptyHead,
  journalLimits,
  type EntryReport,
  type JournalHead,
  type JournalRecord,
} from "../../../core/protocol/journal.ts";
import { damaged } from "../../../core/rooms/spanner/journal/listing.ts";
import { nameIn } from "../../../core/roster/names.ts";
import { Roster } from "../../../core/roster/roster.ts";
import { entryJson, type VerdictJson } from "../../admin-api/verbs/journal.ts";
import { existingFile, openNamedBackup, withScratch, type PassphraseOptions } from "../backup/backup-file.ts";
import { temporaryFolder } from "../backup/restore.ts";
import { momentOf } from "../option-values.ts";
import { badUsage, refusalIn, type Answer, type Session } from "../session.ts";
import { csvHeader, csvLine, type FilterOptions } from "./journal-listing.ts";

type Options = FilterOptions & PassphraseOptions & { readonly from: string };

interface JournalFile {
  readonly bolt: BoltId;
  readonly nameOf: (bolt: BoltId) => string;
  /** The newest entry that the database says it has. */
  readonly head: JournalHead;
  /** The oldest first. */
  readonly records: readonly JournalRecord[];
}

const breaksMax = 10;

/** Returns the number of entries written. */
export async function exportFile(session: Session, options: Options, format: "jsonl" | "csv"): Promise<number> {
  const { kind, verb, actor, result, since, before } = options;
  const [sinceMs, beforeMs] = [since, before].map((text) => momentOf(text, session.host));
  const file = await readFile(session, options);
  const isSought = (entry: EntryReport): boolean =>
    (kind ?? entry.kind) === entry.kind &&
    (verb === undefined || isFoundBy(verb, entry)) &&
    (actor === undefined || actor === entry.actor?.name) &&
    (result ?? entry.result) === entry.result &&
    entry.wallMs >= (sinceMs ?? 0) &&
    entry.wallMs < (beforeMs ?? Infinity);
  if (format === "csv" && session.options.headers) session.host.out(csvHeader);
  const entries = file.records.map((record) => reportOf(record, file)).filter(isSought);
  for (const entry of entries) session.host.out((format === "csv" ? csvLine : jsonLine)(entryJson(entry)));
  session.note(
    `These entries come from ${file.nameOf(file.bolt)} alone. To compare them with other bolts' records, run vigocli audit verify --from with the same path`,
  );
  return entries.length;
}

/** Checks the chain in a file, and compares it with the entries of that bolt that the asked server finds. */
export async function verifyFile(session: Session, options: Options): Promise<Omit<Answer<"audit-verify">, "answer">> {
  const file = await readFile(session, options);
  const { bolt, nameOf, records } = file;
  const last = records.at(-1);
  const breaks = breaksIn(file, session.host.nowMs());
  const { witness, complete, agreedUpTo, differsAt } = await compare(session, bolt, records);
  const { nowMs } = session.host;
  if (differsAt !== null) breaks.push({ fault: "rewritten", seq: differsAt, wallMs: nowMs(), witness });
  const sinceMs = momentOf(options.since, session.host) ?? 0;
  const counted = breaks.filter(({ wallMs }) => wallMs >= sinceMs).slice(0, breaksMax);
  if (agreedUpTo < (last?.seq ?? 0))
    session.note(
      `No bolt confirms the entries from ${agreedUpTo + 1} on. Their only source is server ${nameOf(bolt)}.`,
    );
  const verdict: VerdictJson = {
    bolt,
    name: nameOf(bolt),
    state: counted.length === 0 ? "intact" : "broken",
    why: null,
    entries: records.length,
    head: last === undefined ? null : { seq: last.seq, hash: last.hash },
    witnesses: agreedUpTo === 0 ? [] : [{ name: witness, seq: agreedUpTo }],
    breaks: counted,
  };
  return { intact: counted.length === 0, complete, journals: [verdict], copies: [] };
}

/** The faults of the chain, which has to end with the head of its database. */
export function breaksIn(
  { head, records }: Pick<JournalFile, "head" | "records">,
  nowMs: number,
): VerdictJson["breaks"][number][] {
  const start = Math.max(0, head.seq - journalLimits.kept);
  const breaks = records
    .filter(({ seq }) => seq > start)
    .flatMap((record, at, kept) => {
      const fault = faultAfter(kept[at - 1] ?? (start === 0 ? emptyHead : { seq: start, hash: null }), record);
      return fault === null ? [] : [{ ...fault, wallMs: record.wallMs, witness: null }];
    });
  const last = records.at(-1) ?? emptyHead;
  if (last.seq === head.seq && last.hash === head.hash) return breaks;
  const fault = last.seq < head.seq ? "shortened" : "rewritten";
  return [...breaks, { fault, seq: head.seq, wallMs: nowMs, witness: null }];
}

interface Comparison {
  /** The name of the bolt whose entries were read. */
  witness: string;
  complete: boolean;
  agreedUpTo: number;
  /** The first entry that the file has otherwise than every life of the journal that the spanner knows. */
  differsAt: number | null;
}

async function compare(session: Session, bolt: BoltId, records: readonly JournalRecord[]): Promise<Comparison> {
  const found: Comparison = { witness: "", complete: true, agreedUpTo: 0, differsAt: null };
  const hashes = new Map(records.map(({ seq, hash }) => [seq, hash]));
  const differing: number[] = [];
  let newest = 0;
  let cursor: string | null = null;
  try {
    do {
      const input = { bolt, order: "oldest", cursor, limit: journalLimits.page } as const;
      const page: Answer<"audit-log"> = await session.ask("audit-log", input);
      const { copies, bolts } = page;
      found.witness = copies[0]?.kept?.by ?? bolts[0]?.name ?? "";
      found.complete = page.complete;
      for (const { seq, hash } of page.entries) {
        newest = Math.max(newest, seq);
        if (hashes.get(seq) === hash) found.agreedUpTo = Math.max(found.agreedUpTo, seq);
        else if (hashes.has(seq)) differing.push(seq);
      }
      cursor = page.next;
    } while (cursor !== null);
  } catch (caught) {
    if (refusalIn(caught).code !== "BOLT_UNKNOWN") throw caught;
    session.note("The server that was asked does not know this bolt; ask a member of its spanner with --server.");
  }
  const lastSeq = records.at(-1)?.seq ?? 0;
  if (newest > lastSeq) session.note(`The spanner has later entries than this file, up to ${newest}.`);
  return { ...found, differsAt: differing.sort((a, b) => a - b).find((seq) => seq > found.agreedUpTo) ?? null };
}

function reportOf(record: JournalRecord, { bolt, nameOf }: JournalFile): EntryReport {
  const entry = entryOf(record) ?? damaged;
  const named = (key: string | null): string | null => {
    const id = key === null ? undefined : parseBoltId(key);
    return id === undefined ? null : nameOf(id);
  };
  return {
    ...entry,
    ...record,
    bolt,
    boltName: nameOf(bolt),
    viaName: named(entry.via),
    aboutName: named(entry.about),
  };
}

async function readFile(session: Session, options: Options): Promise<JournalFile> {
  const [option] = Object.keys(options).filter((name) => ["bolt", "about", "envoy"].includes(name));
  if (option !== undefined)
    throw badUsage(`--${option} cannot be used with --from.`, options.from, `repeat the command without --${option}`);
  const path = existingFile(session, options.from);
  const scratch = temporaryFolder();
  return withScratch(scratch, async () => {
    mkdirSync(scratch, { mode: secretFolderMode });
    if (statSync(path).isDirectory()) {
      const isDatabaseFolder = existsSync(join(path, "vigo.db"));
      return readDatabase(join(path, isDatabaseFolder ? "" : "db", "vigo.db"), scratch);
    }
    if (/\.db(?:\.previous)?$/u.test(path)) return readDatabase(path, scratch);
    await unpack(await openNamedBackup(session, path, options), scratch);
    return readDatabase(join(scratch, "db", "vigo.db"), scratch);
  });
}

async function readDatabase(path: string, scratch: string): Promise<JournalFile> {
  if (!existsSync(path)) {
    const next = "name a data directory, a folder in its retired/, a file in its copies/, or a backup";
    throw new Refused({ code: "FILE_MISSING", message: "There is no database here.", value: path, next });
  }
  const copy = join(scratch, "journal.db");
  for (const end of ["", "-wal"])
    if (existsSync(path + end)) copyFileSync(path + end, copy + end, constants.COPYFILE_FICLONE);
  const { store, saved, close } = await openSqliteStore(copy, { verifier: createEd25519() }).catch(
    (caught: unknown) => {
      if (refusalIn(caught).code !== "DATABASE_DAMAGED") throw caught;
      // The usual advice is to restore the server's own database, which this is not.
      const next = "name another copy of it, or a backup";
      throw new Refused({ code: "DATABASE_DAMAGED", message: "This database is damaged.", value: path, next });
    },
  );
  try {
    const roster = Roster.create();
    roster.merge(saved.rows);
    const view = roster.view();
    // A standby's copy is named by its key. A database has the marker of its server beside its folder.
    const only = view.admitted.length === 1 ? view.admitted[0]?.id : undefined;
    const bolt = parseBoltId(basename(path).slice(0, 64)) ?? loadMemberMarker(dirname(dirname(path)))?.key ?? only;
    if (bolt === undefined)
      throw badUsage(
        "Cannot tell which bolt this database belongs to.",
        path,
        "copy the file to KEY.db, where KEY is the key of its bolt",
      );
    const records: JournalRecord[] = [];
    for (let more = true; more;) {
      const page = await new Promise<LoadPage>((done) => store.load(entriesAfter(records.at(-1)?.seq ?? 0), done));
      more = page.type === "journal" && page.more && page.records.length > 0;
      if (page.type === "journal") records.push(...page.records);
    }
    return { bolt, nameOf: (id) => nameIn(view, id), head: JournalWriter.initial(saved.settings).head, records };
  } catch (caught) {
    if (!(caught instanceof DamagedSetting)) throw caught;
    const message = `This database is damaged (${caught.message}).`;
    throw new Refused({ code: "DATABASE_DAMAGED", message, value: path, next: "name another copy" });
  } finally {
    await close();
  }
}
