/** Shows which bolt reaches which, to tell a failed bolt from a failed network. It asks all bolts, so not often. */
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import { ageText, countText } from "../../adapters/wording/amount-text.ts";
import { boltState, type BoltState } from "../../adapters/status/bolt-state.ts";
import type { SightingJson } from "../../adapters/status/status-json.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { live } from "./live.ts";
import { Age, State, Trouble, Waiting } from "./parts.tsx";
import { status } from "./shell.tsx";

const everyMs = 10_000;
/** With more bolts than this, a table of all pairs is too large to read. */
const tableMax = 20;

type Views = VerbAnswer<"views">;
type View = Views["views"][number];

const answer = live(() => ask("views", {}), everyMs);

export function Connectivity(): JSX.Element {
  const current = answer.value.value;
  // The table above must not know of a change before this one.
  const marks = status.value.value?.bolts.map((bolt) => bolt.marks.join()).join(";");
  useEffect(() => void (current !== null && answer.again()), [marks]);
  return (
    <section class="part" id="sight">
      <header>
        <h2>Connectivity between bolts</h2>
        {current !== null && (
          <span class="muted">
            Time since last heartbeat. Checked <Age ageMs={0} atMs={answer.atMs.value} /> ago,{" "}
            {current.views.filter(({ sight }) => sight !== null).length} of {countText(current.views.length, "bolt")}{" "}
            responded.
          </span>
        )}
        <Trouble about={answer} />
      </header>
      {current === null ? (
        <Waiting columns={4} about={answer} />
      ) : current.views.length > tableMax ? (
        <Off of={current} />
      ) : (
        <All of={current} />
      )}
    </section>
  );
}

/** A matrix with a row for each bolt, which shows how long ago that bolt heard each of the others. */
function All({ of: { views } }: { of: Views }): JSX.Element {
  return (
    <div class="scroll" tabIndex={0} role="region" aria-label="Connectivity between bolts">
      <table class="sight">
        <thead>
          <tr>
            <th scope="col">Seen by</th>
            {views.map(({ bolt, name }) => (
              <th key={bolt} scope="col">
                {name}
              </th>
            ))}
            <th scope="col">Member list</th>
          </tr>
        </thead>
        <tbody>
          {views.map((view) => (
            <tr key={view.bolt}>
              <th scope="row">{view.name}</th>
              {view.sight === null ? (
                <td colSpan={views.length + 1} class="muted">
                  did not respond: {view.missing}
                </td>
              ) : (
                <>
                  {views.map(({ bolt }) => (
                    <Cell key={bolt} view={view} bolt={bolt} />
                  ))}
                  <td>
                    <code>{view.sight.digest?.slice(0, 8) ?? "–"}</code>
                  </td>
                </>
              )}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

/** A sighting does not say whether its bolt is vacant, so the status of this bolt does. */
function stateOf(seen: SightingJson): BoltState {
  const isVacant = status.value.value?.bolts.some(({ id, isVacant }) => id === seen.id && isVacant);
  return boltState(isVacant ? { ...seen, isVacant } : seen);
}

function Cell({ view, bolt }: { view: View; bolt: string }): JSX.Element {
  if (view.bolt === bolt) return <td class="self">self</td>;
  const seen = view.sight?.bolts.find(({ id }) => id === bolt);
  if (seen === undefined) return <td class="muted">–</td>;
  const { shape } = stateOf(seen);
  if (shape === "good") return <td>{ageText(seen.ageMs)}</td>;
  // While no heartbeat comes, its age goes on growing between two checks.
  const isGrowing = seen.marks.includes("stale") || seen.marks.includes("stopping");
  const age = isGrowing ? <Age ageMs={seen.ageMs ?? 0} atMs={answer.atMs.value} /> : ageText(seen.ageMs);
  return (
    <td>
      <State shape={shape}>{seen.ageMs === null ? "never" : age}</State>
    </td>
  );
}

/** For a large spanner: lists only the pairs in which one bolt sees a problem with the other. */
function Off({ of: { views, names } }: { of: Views }): JSX.Element {
  const pairs = views.flatMap(({ bolt, name, sight }) =>
    (sight?.bolts ?? []).flatMap((seen) => {
      const { shape, words } = stateOf(seen);
      const isOff = seen.id !== bolt && shape !== "good" && shape !== "moves";
      return isOff
        ? [{ key: `${bolt} ${seen.id}`, by: name, of: names[seen.id] ?? seen.id.slice(0, 10), shape, words }]
        : [];
    }),
  );
  if (pairs.length === 0) return <p>All bolts see each other.</p>;
  return (
    <ul>
      {pairs.slice(0, 100).map(({ key, by, of, shape, words }) => (
        <li key={key}>
          {by} sees {of} as <State shape={shape}>{words.join(", ")}</State>
        </li>
      ))}
      {pairs.length > 100 && <li>{pairs.length - 100} more</li>}
    </ul>
  );
}
