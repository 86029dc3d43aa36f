/** The interactive view of one run: its diagram and four panels. It opens at the first violation. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import type { History, HistoryEvent } from "../history.ts";
import { openQuestions } from "../why.ts";
import { Diagram } from "./diagram.tsx";
import { CausePanel, EventPanel } from "./event-panels.tsx";
import type { Selection } from "./selection.tsx";
import { StatePanel } from "./state-panel.tsx";
import { WhyPanel } from "./why-panel.tsx";

export function Explorer({ history }: { readonly history: History }): JSX.Element {
  const inside = (us: number): number => Math.min(history.untilUs, Math.max(history.fromUs, us));
  const [atUs, setAtUs] = useState(inside(history.violations[0]?.atUs ?? history.untilUs));
  const [bolt, setBolt] = useState(() =>
    Math.max(0, history.bolts.indexOf(openQuestions(history, atUs)[0]?.who ?? "")),
  );
  // An event is the tuple [atUs, id, parent, ...], and its parent is the event that caused it.
  const byId = useMemo(() => new Map(history.events.map((event) => [event[1], event])), [history]);
  const causesOf = (id: number): readonly HistoryEvent[] => {
    const causes: HistoryEvent[] = [];
    for (let event = byId.get(id); event !== undefined; event = byId.get(event[2])) causes.push(event);
    return causes;
  };
  const [chain, setChain] = useState(() => causesOf(history.suspect));
  const choose = (id: number): void => {
    setChain(causesOf(id));
    setAtUs(byId.get(id)?.[0] ?? atUs);
  };
  const selection: Selection = { history, atUs, bolt, chain, setMoment: (us) => setAtUs(inside(us)), setBolt, choose };
  return (
    <>
      {history.limits.map((text) => (
        <p class="fail">{text}</p>
      ))}
      <Diagram {...selection} />
      <div class="panels">
        <WhyPanel {...selection} />
        <StatePanel {...selection} />
        <CausePanel {...selection} />
        <EventPanel {...selection} />
      </div>
    </>
  );
}
