/** The page `/runs`: the latest runs. Each bolt stores the runs that were reported to it, so all bolts are asked. */
import type { JSX } from "preact";
import { countText } from "../../adapters/wording/amount-text.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { serverNowMs } from "./clock.ts";
import { optionText } from "./command.ts";
import { EnvoyState, linkOf } from "./counters.tsx";
import { live } from "./live.ts";
import { Blank, Head, Headings, Waiting } from "./parts.tsx";
import { printable } from "./printable.ts";
import { Lacking, RunChoices, sinceMsOf, UnreadSince } from "./run-parts.tsx";
import { Trend } from "./trend.tsx";
import { When } from "./when.tsx";
import { ShortName } from "./machine-field.tsx";
import { MachineName, OwnLine } from "./machine-name.tsx";

const pageRows = 100;
const statuses = ["failed", "degraded", "converged"] as const;
const spans = ["1h", "24h", "7d"] as const;
/** Filters that can be set only in the URL. The page shows them as chips that remove them. */
const given = ["bolt", "envoy"] as const;
const filters = ["status", "since", ...given] as const;
const chosen = new URLSearchParams(location.search);

const runs = live(() => {
  // Rounded to the minute, so that the address of this live query does not change every time it is evaluated.
  const thisMinuteMs = Math.floor(serverNowMs() / 60_000) * 60_000;
  return ask("runs", {
    limit: pageRows,
    status: chosen.get("status"),
    cursor: chosen.get("cursor"),
    bolt: chosen.get("bolt"),
    envoy: chosen.get("envoy"),
    sinceMs: sinceMsOf(chosen.get("since"), thisMinuteMs),
  });
});

export function Runs(): JSX.Element {
  const current = runs.value.value;
  return (
    <>
      <Head
        title="Runs"
        basis={current === null ? "" : <Basis bolts={current.bolts} />}
        cli={`vigocli runs list${filters.map((name) => optionText(name, printable(chosen.get(name)))).join("")}`}
        about={runs}
      />
      <p class="onward">
        <a href="/runs/failing">Failing envoys</a>
        <a href="/runs/failing?since=publish">Failing since the last publish</a>
      </p>
      {location.search === "" && <Trend />}
      <RunChoices at="/runs" chosen={chosen} groups={groups} given={given} />
      <UnreadSince since={chosen.get("since")} />
      {current !== null && <Lacking {...current} />}
      {current === null ? (
        <Waiting columns={["Envoy", "Outcome", "Started", "Failed", "Changed"]} about={runs} />
      ) : current.runs.length === 0 ? (
        <Empty />
      ) : (
        <Table runs={current.runs} />
      )}
      {typeof current?.next === "string" && (
        <a href={linkOf("/runs", chosen, "cursor", current.next)}>Next {pageRows}</a>
      )}
    </>
  );
}

/** `/runs/{envoy}-{number}`: an address of one run, which is shown on the page of its envoy. */
export function RunLink({ run }: { run: string }): JSX.Element {
  const [, envoy, number] = /^(.+)-(\d+)$/u.exec(run) ?? [];
  if (envoy !== undefined && number !== undefined) {
    location.replace(`/envoys/${encodeURIComponent(envoy)}?run=${number}`);
  }
  return (
    <Blank title={envoy === undefined ? "This is no run." : "One moment."}>
      <p>
        <a href="/runs">View all runs</a>
      </p>
    </Blank>
  );
}

function Basis({ bolts }: { bolts: VerbAnswer<"runs">["bolts"] }): JSX.Element {
  const answered = bolts.filter(({ source }) => source !== "missing").length;
  const all = countText(bolts.length, "bolt");
  return (
    <>
      Runs with changes or another outcome than before, from {answered === bolts.length ? all : `${answered} of ${all}`}
      .
    </>
  );
}

const groups = [
  {
    label: "Outcome",
    name: "status",
    all: "all",
    choices: statuses.map((one) => [one, <EnvoyState key={one} of={one} />] as const),
  },
  { label: "Started", name: "since", all: "any time", choices: spans.map((span) => [span, `last ${span}`] as const) },
];

function Empty(): JSX.Element {
  const isFiltered = filters.some((name) => chosen.has(name));
  const envoy = chosen.get("envoy");
  return (
    <Blank title={isFiltered ? "No runs match." : "No runs yet."} role="status">
      {envoy !== null && <ShortName text={envoy} to={(name) => linkOf("/runs", chosen, "envoy", name)} />}
      {isFiltered && (
        <p>
          <a href="/runs">Clear all filters</a>
        </p>
      )}
    </Blank>
  );
}

function Table({ runs: shown }: { runs: VerbAnswer<"runs">["runs"] }): JSX.Element {
  return (
    <table aria-label="Runs">
      <Headings
        of={{
          Envoy: "",
          Outcome: "mid",
          Started: "",
          "Resources failed": "num mid",
          Changed: "num mid",
          Policy: "num mid",
          Bolt: "wide",
        }}
      />
      <tbody>
        {shown.map(({ envoy, hostname, own, number, status, startedMs, counts, policyVersion, boltName }) => (
          <tr key={`${envoy} ${number}`}>
            <th scope="row">
              <a href={`/envoys/${envoy}?run=${number}`}>
                <MachineName of={hostname ?? envoy.slice(0, 10)} />
              </a>
              {own !== undefined && <OwnLine of={own} />}
              <small class="narrow">
                <EnvoyState of={status} />
              </small>
            </th>
            <td class="mid">
              <EnvoyState of={status} />
            </td>
            <td>
              <When ms={startedMs} to="seconds" />
            </td>
            <td class={`num mid ${counts.failed === 0 ? "zero" : ""}`}>{counts.failed}</td>
            <td class={`num mid ${counts.changed === 0 ? "zero" : ""}`}>{counts.changed}</td>
            <td class="num mid">{policyVersion}</td>
            <td class="wide">{boltName}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
