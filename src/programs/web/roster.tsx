/**
 * The list of envoys in the browser, below bars that count them by state and serve as filters. A fleet can be far too
 * large for one table, so the list scrolls virtually: only rows near the visible ones are fetched and rendered, and
 * empty space stands in for the rest. Filters, sort order and search text are in the URL, so a view can be shared.
 */
import type { JSX, RefObject } from "preact";
import { useEffect, useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask, type Query } from "./ask.ts";
import { Axes } from "./counters.tsx";
import { useLive, type Live } from "./live.ts";
import { order, type Ordered } from "./order.ts";
import { Trouble, Waiting, amountOf, countOf } from "./parts.tsx";
import { view } from "./view.ts";
import { Empty, filterOf, Search } from "./roster-filter.tsx";
import { Columns, Row } from "./roster-rows.tsx";
import { Selection } from "./roster-selection.tsx";

/** With `bolt`, only the envoys of that bolt are listed. */
export function Roster({ bolt, label }: { bolt: string | null; label: string }): JSX.Element {
  const chosen = view.value;
  const filter = filterOf(chosen, bolt);
  const counts = useLive(() => ask("envoy-counts", filter), JSON.stringify(filter));
  const body = useRef<HTMLTableSectionElement>(null);
  // The last counts that came. They stay on the page while those for a new filter are loading.
  const last = useRef<VerbAnswer<"envoy-counts"> | null>(null);
  const [place, setPlace] = useState(firstPlace);
  const sort = chosen.get("sort") ?? "hostname";
  // A live answer is asked for when it is first read. The rows are read before the counts, so that they come first.
  const { seen, about } = useSeen(filter, sort, place);
  // What was loaded for other filters must not pass for the answer to filters that the server refuses.
  const refusal = counts.value.value === null ? (counts.trouble.value?.refusal ?? null) : null;
  const current = (last.current = refusal === null ? (counts.value.value ?? last.current) : null);
  const total = current?.total ?? null;
  // All rows have one height, so once any of them has a line with its own names, all keep room for it.
  const hasOwn = useRef(false);
  hasOwn.current ||= answerHasOwn(about.value.value);
  useScrolled(body, total ?? 0, seen.size === 0 ? 0 : hasOwn.current ? 2 : 1, setPlace);
  useSameRowsInView(body, place.rowHeight);
  // After a change of filter or order, scroll back up to the first row.
  useEffect(() => {
    const top = body.current?.closest("section")?.getBoundingClientRect().top ?? 0;
    if (top < 0) scrollBy(0, top);
  }, [JSON.stringify(filter), sort]);
  return (
    <>
      {bolt !== null && <h2>Envoys</h2>}
      {refusal === null && <Axes counts={current} at={location.pathname} />}
      <section class="part">
        <Search total={total} chosen={chosen} bolt={bolt} />
        {refusal === null && <Trouble about={counts.trouble.value === null ? about : counts} />}
        {refusal !== null || total === 0 ? (
          <Empty chosen={chosen} refusal={refusal} />
        ) : seen.size === 0 && (total === null || about.value.value === null) ? (
          <Waiting columns={5} />
        ) : (
          <Rows
            seen={seen}
            about={about}
            body={body}
            place={place}
            total={total}
            label={label}
            chosen={chosen}
            withBolt={bolt === null}
            withOwn={hasOwn.current}
          />
        )}
        <Selection loaded={about.value.value?.envoys} />
      </section>
    </>
  );
}

/** How many rows one request fetches. */
const askedRows = 200;
/** The most rows that are rendered: the visible ones, and `rowsAround` more above and below. */
const shownRows = 90;
const rowsAround = 10;
/** The rows of the first request. Most lists are never scrolled, and a short answer is drawn sooner. */
const firstRows = 50;
const usualRowHeight = 30;
/** Rows that were loaded are kept for scrolling back, until there are more than this. */
const keptRows = 5_000;
/** The rendered range moves by this many rows at a time. */
const rowsStep = 5;
/** Requests begin at multiples of this, so that a little scrolling needs no new one. */
const offsetStep = 100;
/** Browsers draw nothing that is higher than some 17 million pixels. */
const heightMax = 16_000_000;

interface RowsProps {
  readonly seen: Seen;
  readonly about: OrderedEnvoys;
  readonly body: RefObject<HTMLTableSectionElement | null>;
  readonly place: Place;
  /** Null until the envoys are counted, which takes longer than finding the first of them. */
  readonly total: number | null;
  readonly label: string;
  readonly withBolt: boolean;
  readonly withOwn: boolean;
  readonly chosen: URLSearchParams;
}

function Rows({ seen, about, body, place, total, label, withBolt, withOwn, chosen }: RowsProps): JSX.Element {
  const moved = about.movedRows.value;
  const count = Math.min(total ?? seen.size, Math.floor(heightMax / place.rowHeight));
  const first = Math.min(place.first, Math.max(0, count - 1));
  const last = Math.min(count, place.last);
  const places = Array.from({ length: last - first }, (_, at) => first + at);
  return (
    <>
      {moved > 0 && (
        <button type="button" class="news" onClick={about.again}>
          {amountOf(moved, "row")} updated. Sort again
        </button>
      )}
      <table
        class={withOwn ? "roster with-own" : "roster"}
        aria-label={label}
        aria-rowcount={total === null ? -1 : total + 1}
      >
        <Columns
          chosen={chosen}
          withBolt={withBolt}
          all={total !== null && total <= firstRows ? envoysOf(seen).slice(0, total) : null}
        />
        <tbody ref={body}>
          <Space height={first * place.rowHeight} />
          {places.map((at) => {
            const row = seen.get(at);
            return <Row key={row?.key ?? -1 - at} place={at} envoy={row?.envoy} withBolt={withBolt} />;
          })}
          <Space height={(count - last) * place.rowHeight} />
        </tbody>
      </table>
      {total !== null && count < total && (
        <p class="muted">Only the first {countOf(count)} fit on a page. Filter to see the others.</p>
      )}
    </>
  );
}

type Envoys = VerbAnswer<"envoys">;
type OrderedEnvoys = Ordered<Envoys, Live<Envoys>["trouble"]["value"]>;
/**
 * The loaded rows by their index in the list. `key` is Preact's key of the row. Envoys are numbered from 0 as they
 * first appear, so an envoy keeps its element within one list, and a list with other filters reuses the elements.
 */
type Seen = ReadonlyMap<number, { readonly envoy: EnvoyJson; readonly key: number }>;

function answerHasOwn(answer: Envoys | null): boolean {
  return answer?.envoys.some(({ own }) => own !== undefined) === true;
}

function envoysOf(seen: Seen): readonly EnvoyJson[] {
  return [...seen.values()].map(({ envoy }) => envoy);
}

/** The range of rows that is rendered, and the height of one row in pixels. */
interface Place {
  readonly first: number;
  /** The first row below those in the document. */
  readonly last: number;
  readonly rowHeight: number;
}

/**
 * Loads the rows around the rendered range and keeps them up to date. `seen` has those and the rows loaded earlier;
 * `about` is the live answer of the current request.
 */
function useSeen(
  filter: Query<"envoy-counts">,
  sort: string,
  { first, last }: Place,
): { seen: Seen; about: OrderedEnvoys } {
  // Kept between renders: the filter and order that the rows belong to, the last answer merged in, and the rows.
  const held = useRef({ list: "", answer: null as Envoys | null, rows: new Map() as Seen }).current;
  const keys = useRef(new Map<string, number>()).current;
  // The request has the rendered rows about in its middle.
  const offset = Math.max(0, Math.round((first + last - askedRows) / 2 / offsetStep) * offsetStep);
  const by = { sort: sort.replace(/^-/u, ""), falling: String(sort.startsWith("-")) };
  const query = { ...filter, ...by, limit: last < firstRows ? firstRows : askedRows, offset, facts: "false" };
  const page = useLive(() => ask("envoys", query), JSON.stringify(query));
  const about = useMemo(() => order(page, "envoys", ({ envoy }: EnvoyJson) => envoy), [page]);
  const answer = about.value.value;
  if (answer !== null && answer !== held.answer) {
    const list = JSON.stringify([filter, sort]);
    const isKept = list === held.list && keys.size <= keptRows;
    if (!isKept) keys.clear();
    // A new map each time, because a component whose props are the same objects is not rendered again.
    const rows = new Map(isKept ? held.rows : []);
    Object.assign(held, { list, answer, rows });
    for (const [at, envoy] of answer.envoys.entries()) {
      const key = keys.getOrInsert(envoy.envoy, keys.size);
      // A row is rendered again when it gets another object, so one that has not changed keeps its own.
      const before = rows.get(offset + at)?.envoy;
      if (before === undefined || JSON.stringify(before) !== JSON.stringify(envoy))
        rows.set(offset + at, { envoy, key });
    }
  }
  return { seen: held.rows, about };
}

/** The rows to show when `above` rows are scrolled out. It moves in steps, so that not every pixel redraws. */
function placeAt(above: number, rowHeight: number): Place {
  const top = Math.max(-rowsAround, Math.round(above / rowsStep) * rowsStep);
  const first = Math.max(0, top - rowsAround);
  return { first, last: Math.min(first + shownRows, top + Math.ceil(innerHeight / rowHeight) + rowsAround), rowHeight };
}

/** Only the rows that fit below the head of the page. Those around them follow once these are drawn. */
function firstPlace(): Place {
  const place = placeAt(-rowsAround, usualRowHeight);
  return { ...place, last: Math.max(rowsStep, place.last - rowsAround) };
}

/** Follows where the page is scrolled to. */
function useScrolled(
  body: RefObject<HTMLTableSectionElement | null>,
  total: number,
  linesInRow: number,
  setPlace: (next: (old: Place) => Place) => void,
): void {
  useEffect(() => {
    const look = (): void => {
      if (body.current === null) return;
      const row = body.current.querySelector("tr:not(.space)");
      const rowHeight = row?.getBoundingClientRect().height ?? usualRowHeight;
      const next = placeAt(Math.min(total, -body.current.getBoundingClientRect().top / rowHeight), rowHeight);
      setPlace((old) =>
        old.first === next.first && old.last === next.last && old.rowHeight === rowHeight ? old : next,
      );
    };
    look();
    addEventListener("scroll", look, { passive: true });
    addEventListener("resize", look);
    return () => {
      removeEventListener("scroll", look);
      removeEventListener("resize", look);
    };
  }, [total, linesInRow]);
}

/** Scrolls along when the rows above those in view change their height. */
function useSameRowsInView(body: RefObject<HTMLTableSectionElement | null>, rowHeight: number): void {
  const before = useRef(rowHeight);
  useLayoutEffect(() => {
    const growth = rowHeight - before.current;
    const above = Math.abs(growth) < 2 ? 0 : -(body.current?.getBoundingClientRect().top ?? 0) / before.current;
    if (above > 0) scrollBy(0, above * growth);
    before.current = rowHeight;
  }, [rowHeight]);
}

/** Empty space in place of the rows above or below. */
function Space({ height }: { height: number }): JSX.Element {
  return (
    <tr class="space" aria-hidden="true">
      <td style={{ height: `${height}px` }} />
    </tr>
  );
}
