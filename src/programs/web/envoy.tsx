/** The page `/envoys/{key}`: one envoy, its last run, and the runs before. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { countText } from "../../adapters/wording/amount-text.ts";
import type { Shape } from "../../adapters/status/bolt-state.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { commandFor } from "./command.ts";
import { live, type Live } from "./live.ts";
import { Age, Cli, Facts, Head, Headings, Loading, Mix, Name, Part, State, Trouble, Waiting } from "./parts.tsx";
import { duplicateText, newKeyCommand } from "../../adapters/wording/duplicate-text.ts";
import { EnvoyActions } from "./orders/envoy-orders.tsx";
import { EnvoyState } from "./counters.tsx";
import { When } from "./when.tsx";

const historyRows = 20;

type Envoy = VerbAnswer<"envoy-show">;
type Run = VerbAnswer<"run-show">["run"];

export function EnvoyPage({ id }: { id: string }): JSX.Element {
  const chosen = new URLSearchParams(location.search).get("run");
  const envoy = useMemo(() => live(() => ask("envoy-show", { envoy: id })), [id]);
  const run = useMemo(() => live(() => ask("run-show", { envoy: id, number: chosen })), [id, chosen]);
  const runs = useMemo(() => live(() => ask("runs", { envoy: id, limit: historyRows })), [id]);
  const current = envoy.value.value;
  if (current === null) {
    const cli = commandFor("vigocli envoys show", id);
    return <Loading title="Envoy" cli={cli} columns={["Outcome", "Resource"]} about={envoy} />;
  }
  const { hostname, duplicate, moving, boltName } = current.envoy;
  return (
    <>
      <Title of={current} about={envoy} />
      {moving !== undefined && (
        <section class="part">
          <p>
            <State shape="moves">Moving</State> from {moving.fromName} to {boltName}. It arrives when its agent next
            reaches a bolt.
          </p>
        </section>
      )}
      {duplicate !== undefined && (
        <section class="part">
          <p>
            <State shape="fail">Duplicate:</State> {duplicateText(duplicate)}. On the copy, stop vigo and give it a key
            and a name of its own:
          </p>
          <Cli>{newKeyCommand}</Cli>
        </section>
      )}
      <div class="columns">
        <section class="part">
          {current.envoy.lastRun === 0 ? (
            <p class="muted">No run reported yet.</p>
          ) : (
            <LastRun of={run} keeper={current.envoy.boltName} />
          )}
          <Cli>{commandFor("vigocli runs show", hostname)}</Cli>
        </section>
        <div>
          <History runs={runs} at={Number(chosen ?? current.envoy.lastRun)} keeper={current.envoy.boltName} />
          <Details of={current} />
        </div>
      </div>
    </>
  );
}

function Title({ of, about }: { of: Envoy; about: Live<Envoy> }): JSX.Element {
  const { hostname, status, bolt, boltName, reachability } = of.envoy;
  const source = of.bolts.find((one) => one.bolt === bolt);
  const isLive = source?.source === "live";
  return (
    <Head
      title={
        <>
          <span>
            <a href="/envoys">Envoys</a> /{" "}
            <span class="whole">
              <Name>{hostname}</Name>
            </span>
          </span>{" "}
          <EnvoyState of={status} />
        </>
      }
      basis={
        <>
          Managed by <a href={`/spanner/bolts/${bolt}`}>{boltName}</a>, {reachability}
          {of.seenMs !== null && (
            <>
              , last seen <When ms={of.seenMs} />
            </>
          )}
          .{" "}
          {!isLive && typeof source?.ageMs === "number" && (
            <b>
              As it was <Age ageMs={source.ageMs} atMs={about.atMs.value} /> ago.
            </b>
          )}
        </>
      }
      cli={commandFor("vigocli envoys show", hostname)}
      about={about}
      acts={<EnvoyActions of={of.envoy} />}
    />
  );
}

/** Runs are stored only by the bolt that they were reported to, the `keeper`, so none can be shown while it is away. */
function Unreachable({ keeper }: { keeper: string }): JSX.Element {
  return <p class="muted">The runs are on {keeper}, which does not respond.</p>;
}

function LastRun({ of, keeper }: { of: Live<VerbAnswer<"run-show">>; keeper: string }): JSX.Element {
  const current = of.value.value;
  if (current === null && of.trouble.value?.refusal?.code === "ANSWERS_MISSING") return <Unreachable keeper={keeper} />;
  return (
    <>
      {current === null && <h2>Run</h2>}
      <Trouble about={of} />
      {current === null ? <Waiting columns={2} about={of} /> : <RunReport run={current.run} />}
    </>
  );
}

const resultShapes: Readonly<Record<Run["outcomes"][number]["result"], Shape>> = {
  failed: "fail",
  skipped: "none",
  changed: "moves",
};

function RunReport({ run }: { run: Run }): JSX.Element {
  const { number, startedMs, tookMs, trigger, policyVersion, counts, outcomes, error } = run;
  const order = ["failed", "skipped", "changed"];
  const sorted = [...outcomes].sort((a, b) => order.indexOf(a.result) - order.indexOf(b.result));
  const parts = [
    { shape: "fail", word: "failed", count: counts.failed },
    { shape: "none", word: "skipped", count: counts.skipped },
    { shape: "moves", word: "changed", count: counts.changed },
    { shape: "good", word: "ok", count: counts.ok },
  ] as const;
  return (
    <>
      <header>
        <h2>Run {number}</h2>
        <span class="muted">
          <When ms={startedMs} />, {(tookMs / 1_000).toFixed(1)} s, policy {policyVersion}, triggered by {trigger}
        </span>
      </header>
      <div class="run">
        <Mix parts={parts} />
        <p class="parts">
          {parts.map(({ shape, word, count }) => (
            <span key={word} class="plainpart">
              <State shape={shape}>{word}</State>
              <b>{count}</b>
            </span>
          ))}
        </p>
      </div>
      {error !== null && (
        <p>
          <State shape="fail">The policy was not applied.</State> <code>{error}</code>
        </p>
      )}
      {sorted.length > 0 && (
        <table class="outcomes">
          <Headings of={{ Outcome: "", Resource: "" }} />
          <tbody>
            {sorted.map(({ id, result, detail }) => (
              <tr key={id}>
                <td>
                  <State shape={resultShapes[result]}>{result}</State>
                </td>
                <td class="text">
                  <b>{id}</b> {result === "failed" ? <code>{detail}</code> : <span class="muted">{detail}</span>}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
      {counts.ok > 0 && <p class="muted">{countText(counts.ok, "resource")} ok and not listed.</p>}
    </>
  );
}

function History(props: { runs: Live<VerbAnswer<"runs">>; at: number; keeper: string }): JSX.Element {
  const { runs, at, keeper } = props;
  const current = runs.value.value;
  const isKeeperMissing = current?.bolts.some(({ name, source }) => name === keeper && source === "missing") === true;
  return (
    <Part title="Run history" note="with changes or another outcome than before">
      <Trouble about={runs} />
      {current === null ? (
        <Waiting columns={3} about={runs} />
      ) : current.runs.length === 0 && isKeeperMissing ? (
        <Unreachable keeper={keeper} />
      ) : current.runs.length === 0 ? (
        <p class="muted">No runs are kept.</p>
      ) : (
        <table class="runs">
          <Headings of={{ Started: "", Outcome: "", Policy: "num" }} />
          <tbody>
            {current.runs.map(({ number, startedMs, status, policyVersion }) => (
              <tr key={number} class={number === at ? "at" : ""}>
                <th scope="row">
                  <a href={`?run=${number}`} aria-current={number === at || undefined}>
                    <When ms={startedMs} to="seconds" />
                  </a>
                </th>
                <td>
                  <EnvoyState of={status} />
                </td>
                <td class="num">{policyVersion}</td>
              </tr>
            ))}
          </tbody>
        </table>
      )}
    </Part>
  );
}

function Details({ of }: { of: Envoy }): JSX.Element {
  const { envoy, drift, placedBy, fence, generation, agent, misplaced } = of.envoy;
  const why = { route: "by its hostname", operator: "by an operator", drain: "by a drain" }[placedBy];
  return (
    <Part title="Details">
      <Facts
        kind="stack"
        of={[
          ["Placed", `${why}${misplaced ? ", not where its hostname belongs" : ""}`],
          ["Drift", <EnvoyState of={drift} />],
          ["Public key", <code title={envoy}>{envoy.slice(0, 10)}</code>],
          ["Placement number", `${fence}.${generation}`],
          ["Enrolled with", of.voucher === null ? "–" : <code title={of.voucher}>{of.voucher.slice(0, 10)}</code>],
          ["Agent", agent?.version ?? "–"],
        ]}
      />
    </Part>
  );
}
