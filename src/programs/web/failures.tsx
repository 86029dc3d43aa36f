/** What fails now: the resources, for the overview, and the page `/runs/failing` with the envoys. Both ask all bolts. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { reasonText, resourceText } from "../../adapters/wording/run-text.ts";
import type { FailingSince } from "../../core/protocol/runs.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask } from "./ask.ts";
import { optionText } from "./command.ts";
import { linkOf } from "./counters.tsx";
import { useLive } from "./live.ts";
import { Blank, Head, Headings, Name, Part, Trouble, Waiting, amountOf, countOf } from "./parts.tsx";
import { printable } from "./printable.ts";
import { Lacking, RunChoices } from "./run-parts.tsx";
import { When } from "./when.tsx";
import { MachineName } from "./machine-name.tsx";
import { failedGroupText } from "../../adapters/wording/machine-text.ts";

const everyMs = 10_000;
/** While the heartbeats show no failure. */
const calmEveryMs = 60_000;
const overviewRows = 5;
const pageRows = 50;
const path = "/runs/failing";

/** Shows nothing while nothing fails. `isExpected`: the heartbeats show failing envoys. */
export function Failures({
  isExpected,
  rows = overviewRows,
}: {
  isExpected: boolean;
  rows?: number;
}): JSX.Element | null {
  const answer = useLive(() => ask("run-failures", {}), String(isExpected), isExpected ? everyMs : calmEveryMs);
  const current = answer.value.value;
  const gone = current?.failedAndGone === undefined ? null : <Gone of={current.failedAndGone} />;
  if (current === null ? !isExpected : current.failing === 0) return gone;
  const others = (current?.failures.length ?? 0) - rows;
  return (
    <>
      {" "}
      <Part title="Failing resources" note={current !== null && `on ${amountOf(current.failing, "envoy")}`}>
        <Trouble about={answer} />
        {current === null ? (
          <Waiting columns={["Resource", "Envoys"]} about={answer} />
        ) : (
          <>
            {current.failures.length > 0 && <Resources of={current.failures.slice(0, rows)} />}
            {current.more && <p class="muted">Not all failures are counted here.</p>}
            <Lacking bolts={current.bolts} />
            {location.pathname !== path && (
              <p class="onward">
                <a href={path}>All failing envoys{others > 0 && `, and ${amountOf(others, "more resource")}`}</a>
                <a href={`${path}?since=publish`}>Failing since the last publish</a>
              </p>
            )}
          </>
        )}
      </Part>
      {gone}
    </>
  );
}

function Gone({ of }: { of: NonNullable<VerbAnswer<"run-failures">["failedAndGone"]> }): JSX.Element {
  return (
    <Part title="Failed and gone" note="ephemeral machines that are forgotten">
      <table class="failures" aria-label="Machines that have failed and are gone">
        <Headings of={{ "Machines, and their last failure": "", Forgotten: "since" }} />
        <tbody>
          {of.map(({ machines, last }) => (
            <tr key={last.envoy}>
              <th scope="row">
                <Name>{failedGroupText({ machines, last })}</Name>
                <small>
                  <a href={`/envoys/${last.envoy}?run=${last.number}`}>
                    <MachineName of={last.hostname} />
                  </a>
                  : {resourceText(last.resource)}
                </small>
              </th>
              <td class="since">
                <When ms={last.forgottenMs} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Part>
  );
}

function Resources({ of }: { of: VerbAnswer<"run-failures">["failures"] }): JSX.Element {
  return (
    <table class="failures" aria-label="Failing resources">
      <Headings of={{ Resource: "", Envoys: "num", Since: "since" }} />
      <tbody>
        {of.map((failure) => {
          const { resource, envoys, example, detail } = failure;
          return (
            <tr key={resource}>
              <th scope="row">
                <a href={`${path}?${new URLSearchParams({ resource: resource ?? "-" }).toString()}`}>
                  <Name>{resource ?? "The policy was not applied"}</Name>
                </a>
                <small>
                  <a href={`/envoys/${example.envoy}?run=${example.number}`}>
                    <MachineName of={example.hostname} />
                  </a>
                  : {reasonText(detail)}
                </small>
              </th>
              <td class="num hot">{countOf(envoys)}</td>
              <Since of={failure} />
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function Since({ of }: { of: FailingSince }): JSX.Element {
  return (
    <td class="since">
      <When ms={of.sinceMs} />
      <small>
        policy {of.sinceVersion}
        {!of.isSinceExact && ", or earlier"}
      </small>
    </td>
  );
}

export function FailingPage(): JSX.Element {
  const chosen = useMemo(() => new URLSearchParams(location.search), []);
  const [resource = null, since = null, cursor = null] = ["resource", "since", "cursor"].map((name) =>
    chosen.get(name),
  );
  const answer = useLive(() => ask("run-failing", { resource, since, cursor, limit: pageRows }), "", everyMs);
  const current = answer.value.value;
  const publish = current?.publish ?? null;
  return (
    <>
      <Head
        title={
          <span>
            <a href="/runs">Runs</a> / Failing envoys
          </span>
        }
        basis={
          current !== null && (
            <>
              {amountOf(current.total, "envoy")}, by the newest run of each.{" "}
              {publish !== null && (
                <>
                  Version {publish.version} was published <When ms={publish.atMs} />.
                </>
              )}
            </>
          )
        }
        cli={`vigocli runs failing${optionText("resource", printable(resource))}${optionText("since", printable(since))}`}
        about={answer}
      />
      <RunChoices
        at={path}
        chosen={chosen}
        groups={[{ label: "Began", name: "since", all: "any time", choices: [["publish", "since the last publish"]] }]}
        given={["resource"]}
      />
      {current === null ? (
        <Waiting columns={["Envoy", "Since"]} about={answer} />
      ) : (
        <>
          <Lacking bolts={current.bolts} />
          {current.more && (
            <p>
              Further envoys fail whose runs were not read. <a href="/envoys?status=failed,degraded">List them all</a>
            </p>
          )}
          {current.envoys.length > 0 ? (
            <Envoys of={current.envoys} />
          ) : (
            <Blank title="No failing envoys match." role="status">
              <p>
                <a href="/runs">View all runs</a>
              </p>
            </Blank>
          )}
          <p class="onward">
            {cursor !== null && <a href={linkOf(path, chosen, "cursor", null)}>First page</a>}
            {current.next !== null && <a href={linkOf(path, chosen, "cursor", current.next)}>Next page</a>}
          </p>
          {resource === null && since === null && cursor === null && <Failures isExpected={false} rows={Infinity} />}
        </>
      )}
    </>
  );
}

function Envoys({ of }: { of: VerbAnswer<"run-failing">["envoys"] }): JSX.Element {
  return (
    <table class="failures" aria-label="Failing envoys">
      <Headings of={{ "Envoy, resource and reason": "", Since: "since", Bolt: "wide" }} />
      <tbody>
        {of.map((one) => (
          <tr key={one.envoy}>
            <th scope="row">
              <a href={`/envoys/${one.envoy}?run=${one.number}`}>
                <MachineName of={one.hostname} />
              </a>
              <br />
              <Name>{resourceText(one.resource)}</Name>
              {one.resources > 1 && <span class="muted"> and {one.resources - 1} more</span>}
              <small>{reasonText(one.detail)}</small>
            </th>
            <Since of={one} />
            <td class="wide">{one.boltName}</td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
