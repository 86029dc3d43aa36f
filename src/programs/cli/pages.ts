/** Reads a list that a server gives in pages, until it has as many rows as were asked for. Only rows that pass --filter count. */
import { Refused } from "../../adapters/os/refused.ts";
import { rowFilter, type Column } from "../../adapters/terminal/listing.ts";
import type { SourceJson } from "../../adapters/status/envoy-json.ts";
import { required } from "../../core/kernel/assert.ts";
import { pagesFrom } from "../admin-api/paging.ts";
import type { Session } from "./session.ts";

export interface PagedList<Page, Row> {
  /** The most rows that the server gives at once. */
  readonly pageMax: number;
  /** The filters that rows have to pass. */
  readonly filter: readonly string[];
  readonly ask: (cursor: string | null, limit: number) => Promise<Page>;
  readonly rowsOf: (page: Page) => readonly Row[];
  /** All columns that --filter may name. */
  readonly columnsOf: (page: Page) => readonly Column<Row>[];
}

/** What a list of several bolts says of its sources. */
interface Sourced {
  readonly next: string | null;
  readonly complete: boolean;
  readonly bolts: readonly SourceJson[];
}

export interface Pages<Page, Row> extends Sourced {
  /** Those after the first that have no match and lack nothing are left out. */
  readonly pages: readonly [Page, ...Page[]];
  readonly rows: readonly Row[];
}

/**
 * `limit` may be `Infinity`. The result's `next` is the cursor after its rows, and its `bolts` have the worst source
 * that any page had. Throws `Refused` for an unknown field in --filter, and for a list that does not end.
 */
export async function readPages<Page extends Sourced, Row>(
  list: PagedList<Page, Row>,
  cursor: string | null,
  limit: number,
): Promise<Pages<Page, Row>> {
  const rows: Row[] = [];
  const pages: Page[] = [];
  let sources: Sourced = { next: cursor, complete: true, bolts: [] };
  const ask = (after: string | null) => readPage(list, after, limit - rows.length);
  for await (const { page, matches } of pagesFrom(cursor, ask, (read) => read.matches.length)) {
    if (pages.length === 0 || matches.length > 0 || !page.complete) pages.push(page);
    rows.push(...matches);
    sources = {
      next: page.next,
      complete: sources.complete && page.complete,
      bolts: worstSources([...sources.bolts, ...page.bolts]),
    };
    if (rows.length >= limit) break;
  }
  return { ...sources, rows, pages: [required(pages[0], "no page was read"), ...pages.slice(1)] };
}

/** One page with up to `wanted` matches. A cursor marks the end of a page, so one with too many is read again, shorter. */
async function readPage<Page extends Sourced, Row>(
  list: PagedList<Page, Row>,
  cursor: string | null,
  wanted: number,
  size: number = list.filter.length > 0 ? list.pageMax : Math.min(list.pageMax, wanted),
): Promise<{ readonly page: Page; readonly matches: readonly Row[]; readonly next: string | null }> {
  const page = await list.ask(cursor, size);
  const passes = rowFilter(list.columnsOf(page), list.filter);
  if (!passes.ok) throw new Refused(passes.refusal);
  const given = list.rowsOf(page);
  const matches = given.filter(passes.value);
  const excess = matches[wanted];
  const shorter = excess === undefined ? size : given.indexOf(excess);
  return shorter < size ? readPage(list, cursor, wanted, shorter) : { page, matches, next: page.next };
}

/** A list is live only if all its pages were. */
function worstSources(sources: readonly SourceJson[]): readonly SourceJson[] {
  const weight = ({ source, ageMs }: SourceJson): number => (source === "live" ? -1 : (ageMs ?? Infinity));
  const worst = new Map<string, SourceJson>();
  for (const source of sources) {
    const before = worst.get(source.bolt);
    if (before === undefined || weight(source) > weight(before)) worst.set(source.bolt, source);
  }
  return [...worst.values()];
}

/** The value of --limit. */
export function limitOf(text: string): number {
  if (/^[1-9]\d{0,8}$/u.test(text)) return Number(text);
  const message = "--limit must be a whole number above 0.";
  throw new Refused({ code: "REQUEST_INVALID", message, value: text, next: "give one, such as --limit 100" });
}

export function noteMoreRows(session: Session, { next }: Pick<Sourced, "next">): void {
  if (next !== null)
    session.note("There are more rows. To see them, raise --limit, or use --cursor with the `next` of -o json.");
}

/** For a list of which the server has left rows out, without a way to the rest. It is thrown after the rows are printed. */
export function cutList(message: string, next: string): Refused {
  return new Refused({ code: "ANSWERS_MISSING", message, next });
}
