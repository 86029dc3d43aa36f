/** `events`, and `audit`: log, verify and export, over the journals of all bolts. */
import { Option, type Command } from "commander";
import { Refused } from "../../../adapters/os/refused.ts";
import { jsonLine } from "../../../adapters/terminal/output-formats.ts";
import { refusalText } from "../../../adapters/terminal/refusal-text.ts";
import { copyNotes } from "../../../adapters/wording/journal-text.ts";
import { wallText } from "../../../core/kernel/time.ts";
import { journalLimits } from "../../../core/protocol/journal.ts";
import { eventWords, orderWords, whyNoResult, whyNoVerb } from "../../admin-api/questions/journal-words.ts";
import type { EntryJson } from "../../admin-api/verbs/journal.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { attach, attachList, attachLongRunning, isTemporary, missingIn, unread, withExample } from "../actions.ts";
import type { CliHost } from "../host.ts";
import { CatchingUp, liveIn, type ReadSince } from "./catching-up.ts";
import { limitOf, noteMoreRows, readPages, type PagedList } from "../pages.ts";
import { csvHeader, csvLine, entryColumns, verdictColumns, widened, type FilterOptions } from "./journal-listing.ts";
import { badUsage, refusalIn, type Answer, type Session } from "../session.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { momentOf } from "../option-values.ts";

export interface Outputs {
  readonly events: Answer<"events">;
  readonly "audit log": Answer<"events">;
  readonly "audit verify": Answer<"audit-verify">;
  /** The form of each line. */
  readonly "audit export": Answer<"events">["entries"][number];
}

type ListVerb = "events" | "audit-log";

interface FileOptions {
  readonly from?: string;
  readonly passphraseFile?: string;
}

interface ListOptions extends FilterOptions {
  readonly limit: string;
  readonly cursor?: string;
}

type ReadPage = (
  page: Pick<VerbInput<"events">, "order" | "cursor" | "limit" | "bolt"> & { readonly sinceMs?: number },
) => Promise<Answer<"events">>;

const pageMax = 200;
const watchEveryMs = 1_000;
/** Full journals of many bolts take minutes to read. */
const verifyTimeoutMs = 900_000;

export function addJournalCommands(root: Command, host: CliHost): void {
  const events = root
    .command("events")
    .description("What happened at all bolts, the newest first; --watch follows it.");
  addList(withExample(events, "vigocli events --since 1h", "vigocli events --watch -o jsonl"), "events", host);
  const audit = root.command("audit").description("Who ordered what, by the journals of all bolts.");
  withExample(audit, "vigocli audit log --verb drain", "vigocli audit verify");
  const log = audit.command("log").description("Orders, refusals and events, the newest first; --watch follows them.");
  withExample(
    log,
    "vigocli audit log --actor alice --since 24h",
    "vigocli audit log --envoy db1",
    "vigocli audit log --result FORBIDDEN -o wide",
  );
  addList(log, "audit-log", host);
  const verify = audit
    .command("verify")
    .description("Read every journal, and check its chain against the heads that other bolts hold.")
    .option("--bolt <bolt>", "the journal of this bolt alone")
    .option("--since <when>", "pass over breaks from before then, such as a restored backup");
  attachList<FilterOptions & FileOptions>(
    withExample(fileOptions(verify), "vigocli audit verify"),
    host,
    verifyJournals,
  );
  const exported = fileOptions(filterOptions(audit.command("export"), "audit-log"))
    .description("Write all entries to stdout, the oldest first.")
    .addOption(new Option("--format <format>", "of the lines").choices(["jsonl", "csv"]).default("jsonl"));
  withExample(
    exported,
    "vigocli audit export > audit.jsonl",
    "vigocli audit export --since 30d --format csv > audit.csv",
    "vigocli audit export --from /srv/vigo/retired/1 > old.jsonl",
  );
  attach(exported, host, exportEntries);
}

function fileOptions(command: Command): Command {
  return command
    .option("--from <path>", "read a server's journal from its data directory, its database or its backup")
    .option("--passphrase-file <file>", "with --from: read the backup's passphrase from this file, - for stdin");
}

/** The words that --verb takes, for the help. */
function verbsHelp(): string {
  const wrapped = (words: readonly string[]): string => `  ${words.join(", ").replace(/(.{60,}?) /gu, "$1\n  ")}`;
  return `\nOrders for --verb:\n${wrapped(orderWords)}\n\nEvents for --verb:\n${wrapped(eventWords)}`;
}

/** Keeps a typo from looking like "nobody did that". Only for an empty list, since a newer server may know more words. */
function requireKnownWords({ verb, result }: FilterOptions): void {
  const unknownVerb = verb === undefined ? null : whyNoVerb(verb);
  if (unknownVerb !== null) throw badUsage(unknownVerb, verb ?? "", "vigocli audit log --help, which lists them");
  const unknownResult = result === undefined ? null : whyNoResult(result);
  if (unknownResult !== null) throw badUsage(unknownResult, result ?? "", "--result FORBIDDEN, for example");
}

function filterOptions(command: Command, verb: ListVerb): Command {
  command
    .addHelpText("after", verbsHelp)
    .option("--envoy <envoy>", "what concerns this machine, by hostname, short name, earlier name or key")
    .option("--about <bolt>", "what was done to this bolt or noticed about it, in any journal")
    .option("--bolt <bolt>", "the journal of this bolt alone")
    .addOption(new Option("--kind <kind>", "what was ordered, or what bolts noticed").choices(["order", "event"]))
    .option("--verb <verb>", "this verb or event alone, such as drain; all are listed below")
    .option("--since <when>", "then or later: 2026-03-01T12:00:00Z, or 1h for an hour ago")
    .option("--before <when>", "earlier than that");
  if (verb === "events") return command;
  return command
    .option("--actor <name>", "orders given under this name")
    .option("--result <result>", "orders that ended so: done, partial, or a code such as FORBIDDEN");
}

function readerOf(session: Session, verb: ListVerb, { since, before, ...filter }: FilterOptions): ReadPage {
  const input = { ...filter, sinceMs: momentOf(since, session.host), beforeMs: momentOf(before, session.host) };
  return ({ sinceMs, ...page }) => {
    const later = sinceMs === undefined ? {} : { sinceMs: Math.max(sinceMs, input.sinceMs ?? 0) };
    return session.ask(verb, { ...input, ...page, ...later });
  };
}

function addList(command: Command, verb: ListVerb, host: CliHost): void {
  filterOptions(command, verb)
    .option("--limit <count>", "only the newest so many", "50")
    .option("--cursor <cursor>", "the page after that one, as -o json gave it");
  attachLongRunning<ListOptions>(command, host, async (session, { limit, cursor = null, ...filter }) => {
    const read = readerOf(session, verb, filter);
    const columns = entryColumns(verb === "events", verb === "events");
    const list: PagedList<Answer<"events">, EntryJson> = {
      pageMax,
      ask: (after, size) => read({ cursor: after, limit: size }),
      filter: session.options.filter,
      rowsOf: ({ entries }) => entries,
      columnsOf: () => columns,
    };
    const { pages, rows: entries, ...sources } = await readPages(list, cursor, limitOf(limit));
    const first = { ...pages[0], ...sources, entries };
    // An empty list may come from a misspelled --verb or --result, which is then refused.
    if (first.entries.length === 0) requireKnownWords(filter);
    for (const note of copyNotes(first)) session.note(note);
    for (const note of first.notes ?? []) session.note(note);
    if (session.options.watch) {
      const beginMs =
        cursor === null && session.options.filter.length === 0
          ? (first.entries.at(-1)?.wallMs ?? 0)
          : await newestMs(session, verb, filter);
      return follow(session, verb, read, first, beginMs);
    }
    showEntries(session, columns, first, true);
    if (first.entries.length === 0 && session.options.filter.length === 0)
      session.note(first.ordersHidden === true ? "No event matches." : "No entry matches.");
    noteMoreRows(session, first);
    if (!first.complete) throw whyPartial(first);
  });
}

function whyPartial(page: Answer<"events">): Refused {
  const silent = missingIn(page);
  if (silent.length > 0) return unread(silent);
  const message = "A bolt that may hold a copy of another bolt's journal did not answer.";
  return new Refused({ code: "ANSWERS_MISSING", message, next: "vigocli doctor" });
}

function showEntries(
  session: Session,
  columns: readonly Column<EntryJson>[],
  page: Answer<"events">,
  hasHeaders: boolean,
): void {
  const json = (entries: readonly EntryJson[]): Outputs["events"] => ({ ...page, entries });
  session.show({ rows: page.entries, columns, nameOf: ({ id }) => id, json }, hasHeaders);
}

/** The time of the newest entry of any kind. The bolts' clocks decide, since this machine's may differ from them. */
async function newestMs(session: Session, verb: ListVerb, { bolt }: FilterOptions): Promise<number> {
  const { entries, next } = await session.ask(verb, { bolt: bolt ?? null, limit: 1 });
  return entries[0]?.wallMs ?? (next === null ? 0 : session.host.nowMs());
}

/**
 * Prints the first page, the oldest first, and then each new entry once, whichever servers restart meanwhile. An entry
 * up to `beginMs` is not new.
 */
async function follow(
  session: Session,
  verb: ListVerb,
  read: ReadPage,
  first: Answer<"events">,
  beginMs: number,
): Promise<void> {
  const { host } = session;
  const untilMs = session.hasTimeout ? host.nowMs() + session.timeoutMs : Infinity;
  // A bolt that did not answer for the first page is later read from the beginning of its journal. Its entries up to
  // `beginMs` are not news, and are left out.
  const known = new Set(liveIn(first));
  const listed = new Set(first.entries);
  const readSince: ReadSince = (bolt, sinceMs, cursor) =>
    read({ order: "oldest", bolt, sinceMs, cursor, limit: pageMax });
  const catchingUp = new CatchingUp(first, beginMs, readSince, host.nowMs);
  let page = { ...first, entries: first.entries.toReversed() as readonly EntryJson[] };
  let failure = "";
  let printedTrouble = "";
  let columns = entryColumns(verb === "events", false);
  for (;;) {
    const entries = page.entries.filter(
      (one) => one.superseded !== true && (known.has(one.bolt) || listed.has(one) || one.wallMs > beginMs),
    );
    if (entries.length > 0) {
      // The header is printed again whenever new entries need wider columns.
      const before = columns;
      columns = widened(before, entries, session.format === "wide");
      showEntries(session, columns, { ...page, entries }, columns !== before);
    }
    // A failed request, or a bolt that does not answer, is reported once and not every second.
    const trouble = failure || (page.complete ? "" : refusalText(whyPartial(page).refusal));
    if (trouble !== printedTrouble) host.err(trouble);
    printedTrouble = trouble;
    if (host.nowMs() >= untilMs || !(await host.pause(page.next === null ? watchEveryMs : 0))) return;
    try {
      page = await catchingUp.complete(await read({ order: "oldest", cursor: page.follow, limit: pageMax }));
      failure = "";
    } catch (caught) {
      const refusal = refusalIn(caught);
      if (!isTemporary(refusal.code)) throw caught;
      page = { ...page, entries: [], next: null };
      failure = refusalText(refusal);
      catchingUp.onFailure();
    }
  }
}

async function verifyJournals(session: Session, options: FilterOptions & FileOptions): Promise<void> {
  const { bolt, since, from } = options;
  session.waitUpTo(verifyTimeoutMs);
  const nowMs = session.host.nowMs();
  const sinceMs = momentOf(since, session.host);
  if (sinceMs !== null && sinceMs > nowMs) {
    throw badUsage(
      "This time is in the future, so every break would be ignored.",
      since ?? "",
      "use an earlier --since",
    );
  }
  const { intact, complete, journals, copies } =
    from === undefined
      ? await session.ask("audit-verify", { bolt: bolt ?? null, sinceMs })
      : await (await import("./journal-file.ts")).verifyFile(session, { ...options, from });
  const json = (rows: typeof journals): Outputs["audit verify"] => ({ intact, complete, journals: rows, copies });
  session.show({ rows: journals, columns: verdictColumns(copies), nameOf: ({ name }) => name, json });
  for (const note of copyNotes({ copies })) session.note(note);
  const named = (state: string): string[] => journals.filter((one) => one.state === state).map(({ name }) => name);
  if (!intact) {
    const lastMs = Math.max(...journals.flatMap(({ breaks }) => breaks.map(({ wallMs }) => wallMs)));
    const again = `vigocli audit verify --since ${wallText(lastMs + 1_000)}`;
    throw new Refused({
      code: "JOURNAL_BROKEN",
      message:
        `The journal of server ${named("broken").join(" and of server ")} has changed since it was written. ` +
        "Either a backup was restored, or somebody changed the database.",
      value: named("broken").join(", "),
      next:
        `if that server was restored or lost writes, run \`${again}\` on every bolt. ` +
        "Otherwise, treat the server as compromised",
    });
  }
  if (named("missing").length > 0) throw unread(named("missing"));
  if (complete) return;
  const message = "A bolt that may hold the newest hash of this journal did not answer.";
  throw new Refused({ code: "ANSWERS_MISSING", message, next: "vigocli doctor" });
}

async function exportEntries(
  session: Session,
  { format, from, passphraseFile, ...filter }: FilterOptions & FileOptions & { readonly format: "jsonl" | "csv" },
): Promise<void> {
  if (!["table", "json", "jsonl"].includes(session.format)) {
    throw badUsage("An export can only be written as JSON lines or CSV.", session.format, "--format jsonl|csv");
  }
  if (from !== undefined) {
    const file = passphraseFile === undefined ? { from } : { from, passphraseFile };
    const count = await (await import("./journal-file.ts")).exportFile(session, { ...filter, ...file }, format);
    if (count === 0) requireKnownWords(filter);
    return;
  }
  const read = readerOf(session, "audit-log", filter);
  // Each answer costs a page of every journal, so a long one wastes less.
  const limit = journalLimits.answer;
  let page = await read({ order: "oldest", limit });
  if (page.entries.length === 0) requireKnownWords(filter);
  for (const note of page.notes ?? []) session.note(note);
  if (format === "csv" && session.options.headers) session.host.out(csvHeader);
  for (;;) {
    session.host.out(page.entries.map(format === "csv" ? csvLine : jsonLine).join(""));
    if (page.next === null) break;
    page = await read({ order: "oldest", cursor: page.next, limit });
  }
  for (const note of copyNotes(page)) session.note(note);
  // The cursor resumes a bolt that missed a page, so only the last page decides whether the export is complete.
  if (!page.complete) throw whyPartial(page);
}
