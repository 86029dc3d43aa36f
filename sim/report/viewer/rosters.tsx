/** The captions of the picture: who holds which roster and what it lacks, and what has just happened. */
import type { JSX } from "preact";
import { countUntil } from "../history.ts";
import { fieldAt, lackedRows, machinesAt, rosterGroups } from "../snapshot.ts";
import { listText } from "../why.ts";
import type { Selection } from "./selection.tsx";

/** As many as style.css has. Further rosters repeat them, under other letters. */
const colorCount = 6;
const storyLines = 3;

export function rosterClass(letter: string): string {
  return `roster-${((letter.codePointAt(0) ?? 65) - 65) % colorCount}`;
}

export function Rosters({ history, atUs, explain }: Selection): JSX.Element {
  const groups = rosterGroups(history, atUs);
  const headings = ["There is no spanner yet", "All bolts hold the same roster"];
  const haveSameRows =
    groups.length > 1 && groups.every((group) => lackedRows(history, group, groups, atUs).length === 0);
  const unplaced = machinesAt(history, atUs).filter(({ bolt, health }) => bolt < 0 && health !== "off").length;
  const halt = groups
    .flatMap(({ bolts }) => bolts.filter((bolt) => fieldAt(history, bolt, "process", atUs) === "running"))
    .map((bolt) => fieldAt(history, bolt, "rollout", atUs))
    .find((text) => text.includes("halted"));
  return (
    <div role="group" aria-label="Rosters" tabIndex={0}>
      <h3>{headings[groups.length] ?? `The bolts hold ${groups.length} different rosters`}</h3>
      {halt !== undefined && <p class="fail">{halt}</p>}
      {haveSameRows && <p class="quiet">They differ in a bolt's addresses or its last start.</p>}
      <ul class={haveSameRows ? "brief" : ""}>
        {groups.map((group) => {
          const names = group.bolts.map((bolt) => history.bolts[bolt] ?? "");
          const [topic, ...more] = lackedRows(history, group, groups, atUs);
          return (
            <li>
              <b class={`badge ${rosterClass(group.letter)}`}>{group.letter}</b> {listText(names)}
              {topic !== undefined && (
                <>
                  {names.length === 1 ? " lacks " : " lack "}
                  {history.topics[topic]?.text.replace(/\(row \w+ (by .*)\)$/u, "$1")}
                  {more.length > 0 && ` and ${more.length} more`}.{" "}
                  <button class="link" onClick={() => explain(names[0] ?? "", topic)}>
                    Why?
                  </button>
                </>
              )}
            </li>
          );
        })}
      </ul>
      {unplaced > 0 && <p class="quiet">Machines that no bolt has enrolled yet: {unplaced}</p>}
    </div>
  );
}

export function Story({ history: { story }, atUs }: Selection): JSX.Element {
  const end = countUntil(story, atUs, (entry) => entry.atUs);
  const latest = story.slice(Math.max(0, end - storyLines), end).reverse();
  return (
    <div role="group" aria-label="Latest" tabIndex={0}>
      <h3>Latest steps and faults</h3>
      <ul class="latest">
        {latest.map(({ atUs: us, text }) => (
          <li title={text}>
            <span class="moment">{(us / 1e6).toFixed(1)} s</span> {text}
          </li>
        ))}
      </ul>
    </div>
  );
}
