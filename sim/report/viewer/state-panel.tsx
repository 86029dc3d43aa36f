/** The state of one bolt at the chosen moment, each line with the event that made it so. */
import type { JSX } from "preact";
import { changeAt, secondsText, textAt, type Change } from "../history.ts";
import { EventLink, type Selection } from "./selection.tsx";

export function StatePanel({ history, atUs, bolt, setBolt, choose }: Selection): JSX.Element {
  const { fields = {}, peers = {}, heard = {} } = history.states[bolt] ?? {};
  const process = textAt(history, fields["process"], atUs);
  const line = (name: string, changes: readonly Change[], more = ""): JSX.Element | null => {
    const text = textAt(history, changes, atUs);
    const [sinceUs = 0, event = 0] = changeAt(changes, atUs) ?? [];
    if (text === "") return null;
    return (
      <tr>
        <th scope="row">{name}</th>
        <td>
          {text}
          {more}
        </td>
        <td>
          <EventLink event={event} choose={choose}>
            since {secondsText(sinceUs)}
          </EventLink>
        </td>
      </tr>
    );
  };
  const age = (peer: string): string => {
    // A change is [atUs, event, value]. The value here is the moment of the peer's newest heartbeat, or -1.
    const heardUs = changeAt(heard[peer], atUs)?.[2] ?? -1;
    return heardUs < 0 ? "" : `, heard ${secondsText(atUs - heardUs)} ago`;
  };
  return (
    <div role="group" aria-label="State">
      <h3>
        State of{" "}
        <select aria-label="Bolt" value={bolt} onChange={(e) => setBolt(Number(e.currentTarget.value))}>
          {history.bolts.map((name, at) => (
            <option value={at}>{name}</option>
          ))}
        </select>{" "}
        at {secondsText(atUs)}
      </h3>
      {process === "" && <p>This machine does not exist yet.</p>}
      {process === "down" && <p>It is down. The other lines show what it knew last.</p>}
      <table>
        <tbody>
          {Object.entries(fields).map(([name, changes]) => line(name, changes))}
          {Object.entries(peers).map(([peer, changes]) =>
            line(`sees ${history.bolts[Number(peer)]}`, changes, age(peer)),
          )}
        </tbody>
      </table>
    </div>
  );
}
