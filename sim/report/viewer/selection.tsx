/** The moment, bolt and event that the reader has chosen in a run, shared by the diagram and the panels. */
import { signal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { History, HistoryEvent } from "../history.ts";
import type { Clock } from "./clock.tsx";

export interface Selection {
  readonly history: History;
  readonly clock: Clock;
  /** The moments at which the picture changes. */
  readonly moments: readonly number[];
  readonly atUs: number;
  readonly bolt: number;
  /** The chosen event and its causes, latest first. */
  readonly chain: readonly HistoryEvent[];
  readonly setBolt: (bolt: number) => void;
  /** Chooses an event by its number, and goes to its moment. */
  readonly choose: (event: number) => void;
  /** Shows why a bolt lacks a topic at the present moment. */
  readonly explain: (who: string, topic: number) => void;
}

/** As `useState`, for a value that refers to one run. It starts anew when the playground shows another. */
export function useRunState<Value>(history: History, first: () => Value): [Value, (value: Value) => void] {
  const held = useMemo(() => signal(first()), [history]);
  return [held.value, (value) => (held.value = value)];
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
