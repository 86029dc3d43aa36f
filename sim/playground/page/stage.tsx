/** The side of the playground on which the scenario is played: its verdict, the actions, and the explorer of a report. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { rosterGroups, fieldAt, linkFaultsAt } from "../../report/snapshot.ts";
import { convergenceText, warningLines } from "../../report/verdict-text.ts";
import { Explorer } from "../../report/viewer/explorer.tsx";
import type { Selection } from "../../report/viewer/selection.tsx";
import type { Click } from "../clicks.ts";
import type { Played } from "../protocol.ts";
import type { Session } from "./session.tsx";
import type { History } from "../../report/history.ts";
import { caveatGist, caveatLines } from "../../report/caveats.ts";

interface Props {
  readonly session: Session;
}

const violationsMax = 20;

export function Stage({ session }: Props): JSX.Element {
  const shown = session.shown.value;
  const name = (bolt: number): string => shown?.history.bolts[bolt] ?? "";
  return (
    <section class="stage" aria-label="Run">
      {shown !== null && (
        <p class="about">
          <b role="heading" aria-level={2}>
            {shown.report.scenario}
          </b>{" "}
          {shown.about}
        </p>
      )}
      <div class="controls verdict">
        <Status session={session} />
        {shown !== null && <Seed session={session} seed={shown.report.seed} />}
      </div>
      {shown !== null && (
        <Explorer
          history={shown.history}
          clock={session.clock}
          tools={(selection) => <Actions {...selection} session={session} />}
          onLink={(a, b) => session.click({ type: "link", bolt: name(a), peer: name(b) })}
        />
      )}
    </section>
  );
}

function Status({ session }: Props): JSX.Element {
  const outcome = session.outcome.value;
  const stale = session.shown.value === null ? "" : " The picture shows the last run.";
  return (
    <div role="status" aria-label="Verdict">
      {outcome === null && (
        <>
          Simulating <progress aria-hidden max="100" value={session.runner.progress.value ?? 0} />{" "}
          <button onClick={() => session.stop()}>Stop</button>
        </>
      )}
      {outcome?.type === "stopped" && (
        <>
          The run was stopped.{stale} <button onClick={() => session.run()}>Run again</button>
        </>
      )}
      {outcome?.type === "invalid" && <span class="fail">The editor shows a mistake in the scenario.{stale}</span>}
      {outcome?.type === "refused" && (
        <p class="violated">
          <code>{outcome.refusal.code}</code> {outcome.refusal.message} Next: {outcome.refusal.next}
        </p>
      )}
      {outcome?.type === "played" && <Verdict session={session} {...outcome} />}
    </div>
  );
}

function Verdict({ session, report, standing, history: { violations } }: Props & Played): JSX.Element {
  const warnings = warningLines(report);
  const [unjudged] = caveatLines({ ...(report.unjudged !== undefined && { unjudged: report.unjudged }) });
  const limited = caveatGist({ limitations: report.limitations ?? [] });
  const isUpset = violations.length === 0 && standing.faults.length > 0;
  const isOnlyUnmet = violations.length > 0 && report.violations.every(({ oracle }) => oracle === "expect");
  const faults = standing.faults.join(", ");
  const upset = isUpset ? `No bug was found; ${standing.effects[0]}` : null;
  const gist =
    violations[0]?.text ?? upset ?? unjudged ?? convergenceText(report) ?? "all oracles and expectations hold";
  return (
    <details>
      <summary>
        {isUpset ? (
          <b class="upset">{faults}.</b>
        ) : (
          <b class={report.ok ? "pass" : "fail"}>{report.ok ? "pass" : "FAIL"}</b>
        )}{" "}
        {isOnlyUnmet && "No oracle objects, but the scenario's own expectation is unmet: "}
        {gist}
        {limited !== null && `, ${limited}`}
        {warnings.length > 0 && ", with a warning"}
      </summary>
      {violations.slice(0, violationsMax).map(({ atUs, text }) => (
        <p class="violated">
          <button class="link" onClick={() => session.clock.seek(atUs)}>
            At {atUs / 1e6} s
          </button>{" "}
          {text}
        </p>
      ))}
      {violations.length > violationsMax && <p>There are {violations.length - violationsMax} more violations.</p>}
      {standing.effects.slice(0, violationsMax).map((effect) => (
        <p class="warning">
          Because {faults}: {effect}
        </p>
      ))}
      {isUpset && !report.ok && <p>On the command line, vigosim run fails for an unmet expectation.</p>}
      {[...caveatLines(report), ...warnings].map((line) => (
        <p class="warning">{line}</p>
      ))}
      <p class="quiet">
        This is the verdict on the whole run: {report.events} events, fingerprint <code>{report.fingerprint}</code>.
      </p>
    </details>
  );
}

function Seed({ session, seed }: Props & { readonly seed: number }): JSX.Element {
  const onChange = ({ currentTarget: field }: { readonly currentTarget: HTMLInputElement }): void => {
    if (field.reportValidity()) session.setSeed(field.valueAsNumber);
  };
  return (
    <>
      <label>
        Seed <input type="number" required min="0" max={Number.MAX_SAFE_INTEGER} value={seed} onChange={onChange} />
      </label>
      <button onClick={() => session.nextSeed()}>Another seed</button>
    </>
  );
}

function Actions({ session, history, atUs, bolt: chosen, setBolt }: Props & Selection): JSX.Element {
  const [isStaged, setStaged] = useState(false);
  const bolt = history.bolts[chosen] ?? "";
  const isDown = fieldAt(history, chosen, "process", atUs) === "down";
  const shown = session.shown.value;
  const isCurrent = (session.outcome.value?.type ?? "played") === "played";
  const takesOrders = !isDown && rosterGroups(history, atUs).some(({ bolts }) => bolts.includes(chosen));
  const act = (click: Click): void => {
    session.click(click);
    // These buttons stay in reach from the panels, but their effect is in the verdict and the picture.
    document.querySelector(".stage")?.scrollTo(0, 0);
  };
  // A button that is really disabled would lose the keyboard's focus.
  const action = (label: string, title: string, click: Click, isPossible = true): JSX.Element => (
    <button title={title} aria-disabled={!isPossible || !isCurrent} onClick={() => isPossible && act(click)}>
      {label}
    </button>
  );
  const publish = (isBad: boolean): Click => ({ type: "publish", bolt, isBad, isStaged });
  return (
    <>
      <div class="controls" role="group" aria-label="Actions">
        <select aria-label="The bolt to act on" value={chosen} onChange={(e) => setBolt(Number(e.currentTarget.value))}>
          {history.bolts.map((name, at) => (
            <option value={at}>{name}</option>
          ))}
        </select>
        {action("Isolate", `Cut all links of ${bolt}`, { type: "isolate", bolt })}
        {isDown
          ? action("Start", `Start ${bolt} again`, { type: "start", bolt })
          : action("Crash", `Kill the process of ${bolt}`, { type: "crash", bolt })}
        {action(
          "Race two joiners",
          `Two new servers present one invite of ${bolt}`,
          { type: "race", bolt },
          takesOrders,
        )}
        {action("Publish good", `Publish a new version on ${bolt}`, publish(false), takesOrders)}
        {action("Publish bad", `Publish a version that fails on machines, on ${bolt}`, publish(true), takesOrders)}
        <label>
          <input type="checkbox" checked={isStaged} onChange={() => setStaged(!isStaged)} /> in waves
        </label>
        {action(
          "Heal all links",
          "End the faults of all links",
          { type: "heal" },
          linkFaultsAt(history, atUs).length > 0,
        )}
      </div>
      <p class="quiet hint">{hintAt(history, atUs, shown?.type === "played" && shown.standing.faults.length > 0)}</p>
    </>
  );
}

/** Says what to try, or why a fault that was just clicked has changed the verdict. */
function hintAt(history: History, atUs: number, isUpset: boolean): string {
  const ahead = "The verdict looks ahead to the end of the run, where";
  const down = history.bolts.find((_, bolt) =>
    [atUs, history.untilUs].every((us) => fieldAt(history, bolt, "process", us) === "down"),
  );
  if (isUpset && linkFaultsAt(history, atUs).some(({ isCut, untilUs }) => isCut && untilUs === null))
    return `${ahead} links are still cut. Publish to split the rosters, then heal.`;
  if (isUpset && down !== undefined) return `${ahead} ${down} is still down. Let some time pass, then start it.`;
  return "Click a link to cut or heal it. To make bolts disagree, isolate one and then publish. Each click goes into the YAML.";
}
