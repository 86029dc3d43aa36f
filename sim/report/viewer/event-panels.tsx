/**
 * Two panels of the HTML report: the events around the chosen moment, and the causes and consequences of the chosen
 * event. An event is the tuple [atUs, id, parent, bolt, text, did], whose last two fields are indexes into
 * `history.texts`. `chain` is the chosen event, followed by the events that caused it.
 */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { countUntil, secondsText, type History, type HistoryEvent, type HistoryMessage } from "../history.ts";
import { fateText } from "../why.ts";
import { EventLink, type Selection } from "./selection.tsx";

const linesMax = 14;

function eventLine({ history: { texts }, chain, choose }: Selection, event: HistoryEvent): JSX.Element {
  const [atUs, id, , , text, did] = event;
  return (
    <li key={id} aria-current={event === chain[0]}>
      <EventLink event={id} choose={choose}>
        {secondsText(atUs)}
      </EventLink>{" "}
      {texts[text]}
      {texts[did] !== "" && <span class="quiet"> → {texts[did]}</span>}
    </li>
  );
}

export function EventPanel(selection: Selection): JSX.Element {
  const { history, atUs, chain } = selection;
  const [search, setSearch] = useState("");
  const found = useMemo(() => matching(history, search), [history, search]);
  const chosen = chain[0]?.[0] === atUs ? found.indexOf(chain[0]) : -1;
  const middle = chosen < 0 ? countUntil(found, atUs, ([us]) => us) : chosen;
  const first = Math.max(0, Math.min(middle - linesMax / 2, found.length - linesMax));
  return (
    <div role="group" aria-label="Events">
      <h3>Events around {secondsText(atUs)}</h3>
      <label>
        Search <input type="search" placeholder="b2 refused" onInput={(e) => setSearch(e.currentTarget.value)} />
      </label>{" "}
      {found.length} found
      <ul class="events">{found.slice(first, first + linesMax).map((event) => eventLine(selection, event))}</ul>
    </div>
  );
}

/** The events whose texts contain all words of the search, and the event whose number it is. */
function matching({ events, texts }: History, search: string): readonly HistoryEvent[] {
  const words = search.toLowerCase().match(/\S+/gu) ?? [];
  const hits = words.map((word) => texts.map((text) => text.toLowerCase().includes(word)));
  const number = Number(search);
  return events.filter((event) => event[1] === number || hits.every((has) => has[event[4]] || has[event[5]]));
}

function messageList(history: History, title: string, messages: readonly HistoryMessage[]): JSX.Element | null {
  if (messages.length === 0) return null;
  const { bolts, texts } = history;
  return (
    <>
      <h4>{title}</h4>
      <ul class="events">
        {messages.map((one) => (
          <li>
            {bolts[one.from]} to {bolts[one.to]}, {texts[one.text]}: {fateText(history, one, Infinity)}
          </li>
        ))}
      </ul>
    </>
  );
}

/** Shows the chain of causes, the lost messages that those causes sent, and what the chosen event sent and caused. */
export function CausePanel(selection: Selection): JSX.Element {
  const { history, chain } = selection;
  const id = chain[0]?.[1];
  const [sent, children] = useMemo(
    () =>
      [
        history.messages.filter(({ event }) => event === id),
        history.events.filter((event) => event[2] === id),
      ] as const,
    [history, id],
  );
  const lost = useMemo(() => {
    const causes = new Set(chain.slice(1, linesMax).map((event) => event[1]));
    return history.messages.filter((one) => one.lost !== null && causes.has(one.event)).slice(-linesMax);
  }, [history, chain]);
  // Of a long list, the first lines and the last one are shown.
  const lines = (events: readonly HistoryEvent[]): JSX.Element => (
    <ul class="events">
      {events.slice(0, linesMax).map((event) => eventLine(selection, event))}
      {events.length > linesMax + 1 && <li>… {events.length - linesMax - 1} more …</li>}
      {events.slice(Math.max(linesMax, events.length - 1)).map((event) => eventLine(selection, event))}
    </ul>
  );
  return (
    <div role="group" aria-label="Causes">
      <h3>Causes{id !== undefined && ` of event ${id}`}</h3>
      <p class="quiet">
        {id === undefined ? "Click an event in the diagram or a list." : "Each happened because of the one below it."}
      </p>
      {lines(chain)}
      {(chain.at(-1)?.[2] ?? 0) !== 0 && <p>Earlier causes lie before the part of the run that is shown.</p>}
      {messageList(history, "Lost on the way here", lost)}
      {messageList(history, "It sent", sent)}
      {children.length > 0 && <h4>It led to</h4>}
      {lines(children)}
    </div>
  );
}
