/** The page `/envoys/{key}`: one envoy, its last run, and the runs before. */
import type { JSX } from "preact";
import { countText, shortId } from "../../adapters/wording/amount-text.ts";
import type { Shape } from "../../adapters/status/bolt-state.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { commandFor } from "./command.ts";
import { useLive, type Live } from "./live.ts";
import { Age, Cli, DetailList, Head, Headings, Loading, Mix, Name, Part, State, Trouble, Waiting } from "./parts.tsx";
import { duplicateText, newKeyCommand } from "../../adapters/wording/duplicate-text.ts";
import { fateText } from "../../adapters/wording/unserved-text.ts";
import { Lacking } from "./run-parts.tsx";
import { EnvoyActions } from "./orders/envoy-orders.tsx";
import { EnvoyState, isStatusCurrent } from "./counters.tsx";
import { isBoltGone } from "./basis.tsx";
import { EnvoyPolicy } from "./envoy-policy.tsx";
import { EnvoyFacts } from "./envoy-facts.tsx";
import { EnvoyOrders } from "./subject-orders.tsx";
import { When } from "./when.tsx";
import { Pauses } from "./pauses.tsx";
import { ShortName } from "./machine-field.tsx";
import { MachineName } from "./machine-name.tsx";
import { knownNames } from "../../adapters/wording/machine-text.ts";
import type { OwnNames } from "../../core/fleet-model/packed-facts.ts";
import { hasEphemeralForm } from "../../core/pattern/ephemeral.ts";
import { shownState } from "../../adapters/wording/applied-text.ts";
import { downloadText } from "../../adapters/wording/download-text.ts";

const historyRows = 20;

type Envoy = VerbAnswer<"envoy-show">;
type Run = VerbAnswer<"run-show">["run"];

export function EnvoyPage({ id }: { id: string }): JSX.Element {
  const chosen = new URLSearchParams(location.search).get("run");
  const envoy = useLive(() => ask("envoy-show", { envoy: id }), id);
  const run = useLive(() => ask("run-show", { envoy: id, number: chosen }), `${id} ${chosen}`);
  const runs = useLive(() => ask("runs", { envoy: id, limit: historyRows }), id);
  const current = envoy.value.value;
  if (current === null || envoy.trouble.value?.refusal?.isNoEnvoy === true)
    return <WithoutRecord id={id} envoy={envoy} run={run} runs={runs} />;
  // A bolt that an envoy has just come to has not heard of its runs, but they are there.
  const newest = runs.value.value?.runs[0];
  const { hostname, duplicate, moving, boltName, unserved } = current.envoy;
  return (
    <>
      <Title of={current} about={envoy} />
      {unserved !== undefined && (
        <section class="part">
          <p>
            <State shape="gone">Waiting for a bolt.</State> It was served by {fateText(boltName, unserved)}. This page
            shows its last known state.
          </p>
        </section>
      )}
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
      {current.download !== undefined && (
        <section class="part">
          <p>
            <State shape="moves">Under way:</State> {downloadText(current.download)} when last seen.
          </p>
        </section>
      )}
      <Pauses of={current.envoy.pauses ?? []} />
      <div class="columns">
        <div>
          <section class="part">
            {current.envoy.lastRun === 0 && newest === undefined ? (
              <NoRun runs={runs.value.value} />
            ) : (
              <LastRun of={run} keeper={current.envoy.boltName} />
            )}
            <Cli>{commandFor("vigocli runs show", hostname)}</Cli>
          </section>
          <EnvoyPolicy hostname={hostname} />
          <EnvoyOrders hostname={hostname} />
        </div>
        <div>
          <History runs={runs} at={Number(chosen ?? newest?.number)} keeper={current.envoy.boltName} />
          <EnvoyFacts of={current.envoy} />
          <Details of={current} />
        </div>
      </div>
    </>
  );
}

interface Answers {
  readonly id: string;
  readonly envoy: Live<Envoy>;
  readonly run: Live<VerbAnswer<"run-show">>;
  readonly runs: Live<VerbAnswer<"runs">>;
}

/** The page while it loads, and that of a machine whose runs have outlasted it. */
function WithoutRecord({ id, envoy, run, runs }: Answers): JSX.Element {
  const kept = run.value.value?.run;
  if (kept === undefined || envoy.trouble.value?.refusal?.code !== "ENVOY_UNKNOWN") {
    const cli = commandFor("vigocli envoys show", id);
    return (
      <>
        <Loading title="Envoy" cli={cli} columns={["Outcome", "Resource"]} about={envoy} />
        {envoy.trouble.value?.refusal?.isNoEnvoy === true && (
          <ShortName text={id} to={(name) => `/envoys/${name}${location.search}`} />
        )}
      </>
    );
  }
  // An ordinary hostname may have passed to another machine.
  const name = kept.hostname !== null && hasEphemeralForm(kept.hostname) ? kept.hostname : kept.envoy;
  return (
    <>
      <Head
        title={<Path name={kept.hostname ?? shortId(kept.envoy)} />}
        basis={
          <>
            <CalledItself of={kept.own} />
            No bolt serves this machine. It may be forgotten or removed; its runs are kept.
          </>
        }
        cli={commandFor("vigocli runs show", name)}
        about={run}
      />
      <div class="columns">
        <section class="part">
          <RunReport run={kept} />
        </section>
        <History runs={runs} at={kept.number} keeper={kept.boltName} />
      </div>
    </>
  );
}

function Path({ name }: { name: string }): JSX.Element {
  return (
    <span>
      <a href="/envoys">Envoys</a> /{" "}
      <span class="whole">
        <MachineName of={name} />
      </span>
    </span>
  );
}

function CalledItself({ of }: { of: Partial<OwnNames> | undefined }): JSX.Element | null {
  const names = knownNames(of);
  return names.length === 0 ? null : <b>{names.join(" at ")}. </b>;
}

function Title({ of, about }: { of: Envoy; about: Live<Envoy> }): JSX.Element {
  const { hostname, status, bolt, boltName, reachability, policyState, unserved } = of.envoy;
  const source = of.bolts.find((one) => one.bolt === bolt);
  const isLive = source?.source === "live";
  return (
    <Head
      title={
        <>
          <Path name={hostname} />{" "}
          <span class={isStatusCurrent(of.envoy) ? "" : "old"}>
            <EnvoyState of={status} />
          </span>{" "}
          {reachability === "offline" && <EnvoyState of={reachability} />}{" "}
          {(policyState === "pending" || policyState === "no-policy") && <EnvoyState of={policyState} />}
        </>
      }
      basis={
        <>
          <CalledItself of={of.envoy.facts} />
          {unserved === undefined ? "Managed" : "Last managed"} by{" "}
          {isBoltGone(of.envoy) ? boltName : <a href={`/spanner/bolts/${bolt}`}>{boltName}</a>}
          {unserved === undefined && `, ${reachability}`}
          {of.seenMs !== null && (
            <>
              , last seen <When ms={of.seenMs} />
              {of.isRoughlySeen === true && " or later"}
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

function NoRun({ runs }: { runs: VerbAnswer<"runs"> | null }): JSX.Element | null {
  return runs && <p class="muted">{runs.complete ? "No run reported yet." : "No run can be read now."}</p>;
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
                  <b>
                    <Name>{id}</Name>
                  </b>{" "}
                  {result === "failed" ? <code>{detail}</code> : <span class="muted">{detail}</span>}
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
      {current !== null && <Lacking {...current} />}
    </Part>
  );
}

const policyTexts = {
  applied: "applied",
  "not-applied": "not applied: its last run could apply none of it",
  waiting: "waiting: a rollout is under way, and it has not got the new version or has taken it back",
  pending: "pending: it has not run what the live policy gives it",
  "no-policy": "none: no line matches its hostname",
  unknown: "unknown",
} as const;

function Details({ of }: { of: Envoy }): JSX.Element {
  const { envoy, drift, placedBy, fence, generation, agent, misplaced } = of.envoy;
  const isLive = of.bolts.some(({ bolt, source }) => bolt === of.envoy.bolt && source === "live");
  const why = { route: "by its hostname", operator: "by an operator", drain: "by a drain" }[placedBy];
  return (
    <Part title="Details">
      <DetailList
        kind="stack"
        of={[
          ["Placed", `${why}${misplaced ? ", not where its hostname belongs" : ""}`],
          ["Drift", <EnvoyState of={drift} />],
          ["Policy", policyTexts[shownState(of.envoy).policyState]],
          ["Public key", <code title={envoy}>{envoy.slice(0, 10)}</code>],
          ["Placement", `${fence}.${generation}`],
          [
            "Enrolled with",
            of.voucher === null ? (
              isLive ? (
                "no token of this bolt"
              ) : (
                "unknown"
              )
            ) : (
              <code title={of.voucher}>{of.voucher.slice(0, 10)}</code>
            ),
          ],
          ["Agent", `${agent?.version ?? "unknown"}${agent?.isTooOld === true ? ", too old for its policy" : ""}`],
        ]}
      />
    </Part>
  );
}
