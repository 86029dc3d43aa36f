/** Asks why a bolt or an agent did not get something, and suggests what is missing at the chosen moment. */
import type { JSX } from "preact";
import { useMemo, useState } from "preact/hooks";
import { secondsText } from "../history.ts";
import { openQuestions, why, type Question } from "../why.ts";
import { EventLink, type Selection } from "./selection.tsx";

const suggestionsMax = 10;
const groups = { row: "Rows of the roster", heartbeats: "Heartbeats", messages: "Messages" };

interface WhyProps extends Selection {
  readonly question: Question;
  readonly setQuestion: (question: Question) => void;
}

export function WhyPanel({ history, atUs, choose, question, setQuestion }: WhyProps): JSX.Element {
  const { bolts, agents, topics } = history;
  const open = useMemo(() => openQuestions(history, atUs), [history, atUs]);
  const [shownMax, setShownMax] = useState(suggestionsMax);
  const findings = useMemo(() => why(history, question), [history, question]);
  const names = useMemo(
    () => [...bolts, ...agents.map(([hostname]) => hostname)].map((name) => <option>{name}</option>),
    [history],
  );
  const subjects = useMemo(
    () =>
      Object.entries(groups).map(([group, label]) => (
        <optgroup label={label}>
          {topics.map(({ kind, text }, at) => kind === group && <option value={at}>{text}</option>)}
        </optgroup>
      )),
    [history],
  );
  const ask = (who: string, topic: number): void => setQuestion({ who, topic, atUs });
  const { who, topic } = question;
  return (
    <div role="group" aria-label="Why">
      <h3>
        Why did{" "}
        <select aria-label="Who" value={who} onChange={(e) => ask(e.currentTarget.value, topic)}>
          {names}
        </select>{" "}
        not get{" "}
        <select aria-label="What" value={topic} onChange={(e) => ask(who, Number(e.currentTarget.value))}>
          <option value={-1}>choose something</option>
          {subjects}
        </select>
        ?
      </h3>
      <ul class="findings">
        {findings.map(({ text, event }) => (
          <li>
            {text}{" "}
            {event !== 0 && (
              <EventLink event={event} choose={choose}>
                show
              </EventLink>
            )}
          </li>
        ))}
      </ul>
      {findings.length > 0 && question.atUs !== atUs && (
        <button onClick={() => ask(who, topic)}>Ask again for {secondsText(atUs)}</button>
      )}
      <h4>Missing at {secondsText(atUs)}</h4>
      {open.length === 0 && <p>No bolt lacks a row or sees another as stale, and no agent's last request failed.</p>}
      <ul>
        {open.slice(0, shownMax).map((one) => (
          <li>
            <button class="link" onClick={() => setQuestion(one)}>
              {one.who}: {topics[one.topic]?.text ?? "its last request failed"}
            </button>
          </li>
        ))}
      </ul>
      {open.length > shownMax && (
        <button onClick={() => setShownMax(10 * shownMax)}>Show more of the {open.length} entries</button>
      )}
    </div>
  );
}
