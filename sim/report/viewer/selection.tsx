/** The moment, bolt and event that the reader has chosen in a run, shared by the diagram and the panels. */
import type { ComponentChildren, JSX } from "preact";
import type { History, HistoryEvent } from "../history.ts";

export interface Selection {
  readonly history: History;
  readonly atUs: number;
  readonly bolt: number;
  /** The chosen event and its causes, latest first. */
  readonly chain: readonly HistoryEvent[];
  readonly setMoment: (atUs: number) => void;
  readonly setBolt: (bolt: number) => void;
  /** Chooses an event by its number, and goes to its moment. */
  readonly choose: (event: number) => void;
}

interface LinkProps {
  readonly event: number;
  readonly choose: Selection["choose"];
  readonly children: ComponentChildren;
}

/** A link that chooses an event; plain text for event 0, which stands for none. */
export function EventLink({ event, choose, children }: LinkProps): JSX.Element {
  if (event === 0) return <span class="moment">{children}</span>;
  return (
    <button class="link moment" onClick={() => choose(event)}>
      {children}
    </button>
  );
}
