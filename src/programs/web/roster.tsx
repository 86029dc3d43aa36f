/**
 * Envoys as one long list: their breakdown, whose parts are filters, and a table of which only the rows near those in
 * sight are asked for and in the document. Filters, order and text stand in the URL, so that a view can be sent.
 */
import type { JSX, RefObject } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask, type Query } from "./ask.ts";
import { Axes, EnvoyState, linkOf } from "./counters.tsx";
import { useLive, type Live } from "./live.ts";
import { order, type Ordered } from "./order.ts";
import { Age, Trouble, Waiting, countOf, momentText } from "./parts.tsx";
import { status as boltStatus } from "./shell.tsx";
import { follow, view } from "./view.ts";
import { Empty, filterOf, Search } from "./roster-filter.tsx";

/** With `bolt`, only the envoys of that bolt are listed. */
export function Roster({ bolt, label }: { bolt: string | null; label: string }): JSX.Element {
  const chosen = view.value;
  const filter = filterOf(chosen, bolt);
  const counts = useLive(() => ask("envoy-counts", filter), JSON.stringify(filter));
  const body = useRef<HTMLTableSectionElement>(null);
  const last = useRef<VerbAnswer<"envoy-counts"> | null>(null);
  const [place, setPlace] = useState(() => placeAt(-rowsAround, usualRowHeight));
  const sort = chosen.get("sort") ?? "hostname";
  // Questions are answered in the order in which they are first looked at, and rows are wanted before their number.
  const { seen, about } = useSeen(filter, sort, place);
  const current = (last.current = counts.value.value ?? last.current);
  const total = current?.total ?? null;
  useScrolled(body, total ?? 0, setPlace);
  // Another list begins at its first row.
  useEffect(() => {
    const top = body.current?.closest("section")?.getBoundingClientRect().top ?? 0;
    if (top < 0) scrollBy(0, top);
  }, [JSON.stringify(filter), sort]);
  return (
    <>
      {current !== null && <Axes counts={current} at={location.pathname} />}
      <section class="part">
        <Search total={total} chosen={chosen} bolt={bolt} />
        <Trouble about={counts.trouble.value === null ? about : counts} />
        {total === null || (about.value.value === null && seen.size === 0) ? (
          <Waiting columns={5} />
        ) : total === 0 ? (
          <Empty chosen={chosen} />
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
          />
        )}
      </section>
    </>
  );
}

/** Rows of an answer, and the most in the document: what is in sight, and some above and below. */
const askedRows = 200;
const shownRows = 90;
const rowsAround = 10;
/** Most lists are never scrolled, and a short answer is drawn sooner. */
const firstRows = 50;
const usualRowHeight = 30;
/** Rows that are kept once they were looked at. */
const keptRows = 5_000;
const rowsStep = 5;
/** Browsers draw nothing that is higher than some 17 million pixels. */
const heightMax = 16_000_000;

interface RowsProps {
  readonly seen: Seen;
  readonly about: OrderedEnvoys;
  readonly body: RefObject<HTMLTableSectionElement | null>;
  readonly place: Place;
  readonly total: number;
  readonly label: string;
  readonly withBolt: boolean;
  readonly chosen: URLSearchParams;
}

function Rows({ seen, about, body, place, total, label, withBolt, chosen }: RowsProps): JSX.Element {
  const moved = about.movedRows.value;
  const count = Math.min(total, Math.floor(heightMax / place.rowHeight));
  const first = Math.min(place.first, Math.max(0, count - 1));
  const last = Math.min(count, place.last);
  const places = Array.from({ length: last - first }, (_, at) => first + at);
  return (
    <>
      {moved > 0 && (
        <button type="button" class="news" onClick={about.again}>
          {moved === 1 ? "1 row" : `${moved} rows`} updated. Sort again
        </button>
      )}
      <table class="roster" aria-label={label} aria-rowcount={total + 1}>
        <Columns chosen={chosen} withBolt={withBolt} />
        <tbody ref={body}>
          <Space height={first * place.rowHeight} />
          {places.map((at) => {
            const row = seen.get(at);
            return <Row key={row?.key ?? -1 - at} place={at} envoy={row?.envoy} withBolt={withBolt} />;
          })}
          <Space height={(count - last) * place.rowHeight} />
        </tbody>
      </table>
      {count < total && <p class="muted">Only the first {countOf(count)} fit on a page. Filter to see the others.</p>}
    </>
  );
}

type Envoys = VerbAnswer<"envoys">;
type OrderedEnvoys = Ordered<Envoys, Live<Envoys>["trouble"]["value"]>;
/** `key`: each list numbers its envoys from 0, so an envoy keeps its element, and the next list reuses them all. */
type Seen = ReadonlyMap<number, { readonly envoy: EnvoyJson; readonly key: number }>;
interface Place {
  readonly first: number;
  /** The first row below those in the document. */
  readonly last: number;
  readonly rowHeight: number;
}

/** The rows around the first one that is shown, kept up to date, and those that were looked at before, by place. */
function useSeen(
  filter: Query<"envoy-counts">,
  sort: string,
  { first, last }: Place,
): { seen: Seen; about: OrderedEnvoys } {
  const held = useRef({ list: "", answer: null as Envoys | null, rows: new Map() as Seen }).current;
  const keys = useRef(new Map<string, number>()).current;
  const offset = Math.max(0, Math.floor((first - (askedRows - shownRows) / 2) / 50) * 50);
  const by = { sort: sort.replace(/^-/u, ""), falling: String(sort.startsWith("-")) };
  const query = { ...filter, ...by, limit: last < firstRows ? firstRows : askedRows, offset };
  const page = useLive(() => ask("envoys", query), JSON.stringify(query));
  const about = useMemo(() => order(page, "envoys", ({ envoy }: EnvoyJson) => envoy), [page]);
  const answer = about.value.value;
  if (answer !== null && answer !== held.answer) {
    const list = JSON.stringify([filter, sort]);
    const isKept = list === held.list && keys.size <= keptRows;
    if (!isKept) keys.clear();
    // A new map each time, for a part of the page whose properties are the same is not drawn anew.
    const rows = new Map(isKept ? held.rows : []);
    Object.assign(held, { list, answer, rows });
    for (const [at, envoy] of answer.envoys.entries()) {
      const key = keys.get(envoy.envoy) ?? keys.size;
      keys.set(envoy.envoy, key);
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

/** Follows where the page is scrolled to. */
function useScrolled(
  body: RefObject<HTMLTableSectionElement | null>,
  total: number,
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
  }, [total]);
}

/** Empty space in place of the rows above or below. */
function Space({ height }: { height: number }): JSX.Element {
  return (
    <tr class="space" aria-hidden="true">
      <td style={{ height: `${height}px` }} />
    </tr>
  );
}

const columns = [
  ["hostname", "Hostname", "", "c-name"],
  ["status", "Status", "mid", "c-state mid"],
  ["drift", "Drift", "mid", "c-state mid"],
  ["reachability", "Reachability", "mid", "c-state mid"],
  ["last-run", "Last run (UTC)", "", "c-time"],
  ["policy", "Policy", "num mid", "c-num mid"],
] as const;

/** Hostnames begin with the first letter, all else with the worst state or the newest. */
function nextSort(field: string, sort: string): string {
  const [first, second] = field === "hostname" ? [field, `-${field}`] : [`-${field}`, field];
  return sort === first ? second : first;
}

function Columns({ chosen, withBolt }: { chosen: URLSearchParams; withBolt: boolean }): JSX.Element {
  const sort = chosen.get("sort") ?? "hostname";
  return (
    <>
      <colgroup>
        {columns.map(([field, , , kind]) => (
          <col key={field} class={kind} />
        ))}
        <col class="wide" />
      </colgroup>
      <thead>
        <tr>
          {columns.map(([field, title, kind]) => {
            const direction = sort === field ? "ascending" : sort === `-${field}` ? "descending" : undefined;
            return (
              <th key={field} scope="col" class={kind} aria-sort={direction}>
                <a href={linkOf(location.pathname, chosen, "sort", nextSort(field, sort))} onClick={follow}>
                  {title}
                </a>
              </th>
            );
          })}
          <th scope="col" class="wide gap">
            {withBolt ? "Bolt" : "Notes"}
          </th>
        </tr>
      </thead>
    </>
  );
}

/** `envoy` is undefined until its row has been loaded. */
function Row(props: { place: number; envoy: EnvoyJson | undefined; withBolt: boolean }): JSX.Element {
  const { place, envoy, withBolt } = props;
  if (envoy === undefined) {
    return (
      <tr aria-rowindex={place + 2} aria-busy="true">
        <th scope="row">…</th>
      </tr>
    );
  }
  const { hostname, status, drift, reachability, lastRunMs, policyVersion, bolt } = envoy;
  const keeper = boltStatus.value.value?.bolts.find(({ id }) => id === bolt);
  const isOld = keeper?.marks.includes("stale") === true && keeper.ageMs !== null;
  const worst = reachability === "offline" ? reachability : status === "converged" && drift !== "none" ? drift : status;
  return (
    <tr aria-rowindex={place + 2} class={isOld ? "old" : ""}>
      <th scope="row">
        <a href={`/envoys/${envoy.envoy}`} title={hostname}>
          {hostname}
        </a>
        <small class="narrow">
          <EnvoyState of={worst} />
        </small>
      </th>
      <td class="mid">
        <EnvoyState of={status} />
      </td>
      <td class="mid">
        <EnvoyState of={drift} />
      </td>
      <td class="mid">
        {isOld ? (
          <>
            {reachability} <Age ageMs={keeper.ageMs ?? 0} atMs={boltStatus.atMs.value} /> ago
          </>
        ) : (
          <EnvoyState of={reachability} />
        )}
      </td>
      <td>{momentText(lastRunMs)}</td>
      <td class="num mid">{policyVersion === 0 ? "–" : policyVersion}</td>
      <td class="wide gap">
        <Notes of={envoy} withBolt={withBolt} />
      </td>
    </tr>
  );
}

const placedTexts: Readonly<Record<EnvoyJson["placedBy"], string>> = {
  route: "",
  operator: "placed by an operator",
  drain: "placed by a drain",
};

/** The bolt, where it is not that of the page, and why the envoy is there when its hostname is not the reason. */
function Notes({ of, withBolt }: { of: EnvoyJson; withBolt: boolean }): JSX.Element {
  const { bolt, boltName, misplaced, placedBy, moving } = of;
  const why = moving ? `moving from ${moving.fromName}` : misplaced ? "misplaced" : placedTexts[placedBy];
  return (
    <>
      {withBolt && <a href={`/spanner/bolts/${bolt}`}>{boltName}</a>}
      {withBolt && why !== "" && ", "}
      {why}
    </>
  );
}
