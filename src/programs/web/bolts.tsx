/** The page `/spanner`: the bolts that serve the fleet, and what is known of each. */
import type { JSX } from "preact";
import { countText, namesText } from "../../adapters/wording/amount-text.ts";
import { boltState, type Counters } from "../../adapters/status/bolt-state.ts";
import type { BoltJson, StatusJson } from "../../adapters/status/status-json.ts";
import { boltPath, noticesOf } from "./attention.ts";
import { Basis } from "./basis.tsx";
import { Connectivity } from "./connectivity.tsx";
import { linkOf } from "./counters.tsx";
import { Notices } from "./overview.tsx";
import { Age, Blank, Cli, Definitions, Head, Loading, ShareBar, State, countOf } from "./parts.tsx";
import { status } from "./shell.tsx";
import { Action } from "./orders/action.tsx";
import { isSilent } from "./orders/bolt-orders.tsx";
import { addBolt } from "./orders/enrollment-orders.tsx";
import { RebalanceActions } from "./orders/moves.tsx";
import { Pair } from "./pair.tsx";
import { listedByBolt, listedTotal } from "../../adapters/status/unserved-json.ts";
import { noEnvoys } from "../../core/protocol/fleet.ts";
import { claimTexts } from "../../core/roster/rest.ts";

const cli = "vigocli spanner status -o wide";

export function Bolts(): JSX.Element {
  const current = status.value.value;
  if (current === null)
    return <Loading title="Bolts" cli={cli} columns={["Bolt", "State", "Last seen", "Envoys"]} about={status} />;
  const online = current.bolts.filter((bolt) => !isSilent(bolt) && !bolt.marks.includes("link down")).length;
  const count = countText(current.bolts.length, "bolt");
  return (
    <>
      <Head
        title={<>Bolts {current.mode === "spanner" && <span class="tag">{current.spannerId}</span>}</>}
        basis={
          <>
            {count}, as seen by {current.name}: {online} online. <Basis status={current} />
          </>
        }
        cli={cli}
        about={status}
        acts={
          <>
            <Action order={addBolt} />
            <RebalanceActions isAlone={current.bolts.length < 2} />
          </>
        }
      />
      {current.phase === "unadmitted" || current.phase === "left" || current.phase === "removed" ? (
        <Outside status={current} />
      ) : (
        <>
          <Notices notices={noticesOf(current)} />
          <Table of={current} />
          <Pair status={current} />
          {current.bolts.length > 1 && <Connectivity />}
          {current.mode === "standalone" && current.genesis === null && <Alone />}
        </>
      )}
    </>
  );
}

/** Shown instead of the table while the server is in no spanner: it has not joined yet, has left, or was removed. */
function Outside({ status }: { status: StatusJson }): JSX.Element {
  const { name, phase, lostDatabase } = status;
  if (lostDatabase !== undefined) return <Notices notices={noticesOf(status)} />;
  const isNew = phase === "unadmitted";
  const how = phase === "left" ? "left" : "been removed from";
  return (
    <Blank title={isNew ? `${name} is not in a spanner yet.` : `${name} has ${how} its spanner.`}>
      <p>{isNew ? "Create a new spanner, or join one with an invite." : "To join again it needs a new key."}</p>
      <Cli>{isNew ? "vigocli spanner init" : "vigocli spanner identity --new"}</Cli>
      {isNew && <Cli>vigocli spanner bolt join --code-file invite.txt</Cli>}
    </Blank>
  );
}

function Alone(): JSX.Element {
  return (
    <p class="muted">
      This server works alone. To share its fleet with another server, run <code>vigocli spanner prepare</code> on both,
      restart them, and invite the other one. For a standby, name it under <code>peers</code> and run{" "}
      <code>vigocli peer invite</code>.
    </p>
  );
}

/** The bars of envoys that are not converged share one scale: the smallest of these percentages that fits all bolts. */
const scales = [1, 5, 20, 100];

function Table({ of }: { of: StatusJson }): JSX.Element {
  const { bolts } = of;
  const listed = listedByBolt(of);
  const former = [...listed].filter(([key]) => !bolts.some(({ id }) => id === key));
  const worst = Math.max(...[...listed.values()].map(({ counters }) => percentNotConverged(counters)));
  const scale = scales.find((one) => one >= worst) ?? 100;
  return (
    <section class="part">
      <h2 class="unseen">All bolts</h2>
      <table>
        <Columns scale={scale} />
        <tbody>
          {bolts.map((bolt) => (
            <Row key={bolt.id} bolt={bolt} counters={listed.get(bolt.id)?.counters ?? noEnvoys} scale={scale} />
          ))}
          {former.map(([key, { name, counters }]) => (
            <tr key={key} class="old">
              <th scope="row">{name}</th>
              <td class="mid">
                <State shape="gone">former bolt</State>
              </td>
              <td class="num">–</td>
              <Numbers counters={counters} scale={scale} at={null} />
            </tr>
          ))}
        </tbody>
        {bolts.length + former.length > 1 && (
          <tfoot>
            <tr>
              <th scope="row">All</th>
              <td class="mid" />
              <td />
              <Numbers counters={listedTotal(of)} scale={scale} at="/envoys" />
            </tr>
          </tfoot>
        )}
      </table>
      <Definitions
        more={[
          ["Envoys", "With those that are moving to the bolt. A dead or former bolt has those that nobody serves."],
          ["Stale", "No heartbeat from the bolt for longer than it should take."],
          ["Link down", "No direct connection to the bolt. Heartbeats may still arrive."],
        ]}
      />
    </section>
  );
}

/** Title and CSS classes of each column. The one without a title holds the bars, and has their scale as its heading. */
const columns = [
  ["Bolt", ""],
  ["State", "mid"],
  ["Last seen", "num"],
  ["Envoys", "num"],
  ["Not converged", "num gap"],
  [null, "wide"],
  ["Degraded", "num mid"],
  ["Failed", "num mid"],
  ["No data", "num extra"],
  ["Changed", "num extra gap"],
  ["Diverged", "num mid"],
  ["Offline", "num mid gap"],
] as const;

function Columns({ scale }: { scale: number }): JSX.Element {
  return (
    <thead>
      <tr>
        {columns.map(([title, kind]) =>
          title === null ? (
            <th key={kind} scope="col" class={kind} aria-label={`Percentage not converged, scale 0 to ${scale}%`}>
              <span class="scale">
                <span>0%</span>
                <span>{scale}%</span>
              </span>
            </th>
          ) : (
            <th key={title} scope="col" class={kind}>
              {title}
            </th>
          ),
        )}
      </tr>
    </thead>
  );
}

/** The page of a bolt lists all its patterns. */
const patternsShown = 4;

function Row({ bolt, counters, scale }: { bolt: BoltJson; counters: Counters; scale: number }): JSX.Element {
  const { name, marks, ageMs } = bolt;
  const { words, shape } = boltState(bolt);
  const isSelf = marks.includes("this bolt");
  const { standbys = {}, bolts = [] } = status.value.value ?? {};
  const primaries = bolts.flatMap((one) => (standbys[one.id] === bolt.id ? [one.name] : []));
  // The rest comes first, so that a long list does not hide it.
  const claims = [...claimTexts({ ...bolt, patterns: [] }), ...bolt.patterns];
  const shown = <State shape={shape}>{words.join(", ")}</State>;
  return (
    <tr class={marks.includes("stale") ? "old" : ""}>
      <th scope="row">
        <a href={boltPath(bolt)}>{name}</a> {isSelf && <span class="tag">this bolt</span>}
        {primaries.length > 0 && <span class="tag">standby of {primaries.join(", ")}</span>}
        {claims.length > 0 && (
          <small class="patterns">{namesText(claims.slice(0, patternsShown), claims.length)}</small>
        )}
        <small class="narrow">{shown}</small>
      </th>
      <td class="mid">{shown}</td>
      <td class="num">{isSelf ? "now" : ageMs === null ? "–" : <Age ageMs={ageMs} atMs={status.atMs.value} />}</td>
      <Numbers counters={ageMs === null && counters.envoys === 0 ? null : counters} scale={scale} at={boltPath(bolt)} />
    </tr>
  );
}

/**
 * The cells with the counts of one row, most of which link to those envoys on the page `at`. `counters` is null for a
 * bolt that has never reported; its cells show "?" and not 0. A former bolt has no page.
 */
function Numbers(props: { counters: Counters | null; scale: number; at: string | null }): JSX.Element {
  const { counters, scale, at } = props;
  const notConverged = counters === null ? 0 : counters.envoys - counters.converged;
  const cell = (count: number | undefined, kind: string, filter: string | null): JSX.Element => {
    const [field = "", value = ""] = (filter ?? "").split("=");
    const to = filter === null || at === null ? at : linkOf(at, new URLSearchParams(), field, value);
    if (count === undefined) return <td class={`num zero ${kind}`}>?</td>;
    if (count === 0) return <td class={`num zero ${kind}`}>0</td>;
    return (
      <td class={`num ${kind} ${filter === "status=failed" ? "hot" : ""}`}>
        {to === null ? countOf(count) : <a href={to}>{countOf(count)}</a>}
      </td>
    );
  };
  return (
    <>
      {cell(counters?.envoys, "", null)}
      <td class={`num gap ${notConverged === 0 ? "zero" : ""}`}>
        {counters === null ? "?" : notConverged === 0 ? "0" : countOf(notConverged)}
        {notConverged > 0 && counters !== null && (
          <span class="mid"> ({percentNotConverged(counters).toFixed(1)}%)</span>
        )}
      </td>
      <td class="wide">
        {counters !== null && counters.envoys > 0 && (
          <ShareBar
            of={counters.envoys}
            scale={scale}
            parts={[
              { shape: "fail", count: counters.failed },
              { shape: "warn", count: counters.degraded },
              { shape: "none", count: counters.noData },
            ]}
          />
        )}
      </td>
      {cell(counters?.degraded, "mid", "status=degraded")}
      {cell(counters?.failed, "mid", "status=failed")}
      {cell(counters?.noData, "extra", "status=no-data")}
      {cell(counters?.changed, "extra gap", "drift=changed")}
      {cell(counters?.diverged, "mid", "drift=diverged")}
      {cell(counters?.offline, "mid gap", "reachability=offline")}
    </>
  );
}

function percentNotConverged({ envoys, converged }: Counters): number {
  return envoys === 0 ? 0 : (100 * (envoys - converged)) / envoys;
}
