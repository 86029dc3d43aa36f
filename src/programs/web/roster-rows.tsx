/** The columns of the list of envoys: their headings, which sort it, and the cells of one envoy. */
import type { JSX } from "preact";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import { EnvoyState, linkOf } from "./counters.tsx";
import { Age } from "./parts.tsx";
import { Checkbox } from "./roster-selection.tsx";
import { status as boltStatus } from "./shell.tsx";
import { follow } from "./view.ts";
import { areTimesExact, When } from "./when.tsx";

/** For each column: its sort key, its title, the classes of its heading, and the classes of its `col`. */
const columns = [
  ["hostname", "Hostname", "", "c-name"],
  ["status", "Status", "mid", "c-state mid"],
  ["drift", "Drift", "mid", "c-word mid"],
  ["reachability", "Reachability", "mid", "c-reach mid"],
  ["last-run", "Last run", "mid", "c-time mid"],
  ["policy", "Policy", "num mid", "c-num mid"],
] as const;

/**
 * The order after a click on a heading; `-` means descending. The first click sorts hostnames from A, and other columns
 * with the worst state or the newest first. A second click reverses that.
 */
function nextSort(field: string, sort: string): string {
  const [first, second] = field === "hostname" ? [field, `-${field}`] : [`-${field}`, field];
  return sort === first ? second : first;
}

/** `all` is the whole list if that is short. In a long one, the filter is the way to give an order to all. */
export function Columns(props: {
  chosen: URLSearchParams;
  withBolt: boolean;
  all: readonly EnvoyJson[] | null;
}): JSX.Element {
  const { chosen, withBolt, all } = props;
  const sort = chosen.get("sort") ?? "hostname";
  return (
    <>
      <colgroup class={areTimesExact.value ? "exact" : ""}>
        <col class="c-pick" />
        {columns.map(([field, , , kind]) => (
          <col key={field} class={kind} />
        ))}
        <col class="c-agent roomy" />
        <col class="wide" />
      </colgroup>
      <thead>
        <tr>
          <td class="pick">{all !== null && <Checkbox of={all} label="Select all" />}</td>
          {columns.map(([field, title, kind]) => {
            const direction = sort === field ? "ascending" : sort === `-${field}` ? "descending" : undefined;
            return (
              <th key={field} scope="col" class={kind} aria-sort={direction}>
                <a href={linkOf(location.pathname, chosen, "sort", nextSort(field, sort))} onClick={follow}>
                  {title}
                </a>
              </th>
            );
          })}
          <th scope="col" class="roomy gap">
            Agent
          </th>
          <th scope="col" class="wide gap">
            {withBolt ? "Bolt" : "Notes"}
          </th>
        </tr>
      </thead>
    </>
  );
}

/** `envoy` is undefined until its row has been loaded. */
export function Row(props: { place: number; envoy: EnvoyJson | undefined; withBolt: boolean }): JSX.Element {
  const { place, envoy, withBolt } = props;
  if (envoy === undefined) {
    return (
      <tr aria-rowindex={place + 2} aria-busy="true">
        <td />
        <th scope="row">…</th>
      </tr>
    );
  }
  const { hostname, status, drift, reachability, lastRunMs, policyVersion, bolt } = envoy;
  const keeper = boltStatus.value.value?.bolts.find(({ id }) => id === bolt);
  const isOld = keeper?.marks.includes("stale") === true && keeper.ageMs !== null;
  // A narrow screen has room for only one state.
  const worst = reachability === "offline" ? reachability : status === "converged" && drift !== "none" ? drift : status;
  return (
    <tr aria-rowindex={place + 2} class={isOld ? "old" : ""}>
      <td class="pick">
        <Checkbox of={[envoy]} label={`Select ${hostname}`} />
      </td>
      <th scope="row">
        <a href={`/envoys/${envoy.envoy}`} title={hostname}>
          {hostname}
        </a>
        <small class="narrow">
          <EnvoyState of={worst} />
          {lastRunMs > 0 && (
            <span class="muted">
              ran <When ms={lastRunMs} />
            </span>
          )}
        </small>
      </th>
      <td class="mid">
        <EnvoyState of={status} />
      </td>
      <td class="mid">
        <EnvoyState of={drift} />
      </td>
      <td class="mid">
        {isOld ? (
          <>
            {reachability} <Age ageMs={keeper.ageMs ?? 0} atMs={boltStatus.atMs.value} /> ago
          </>
        ) : (
          <EnvoyState of={reachability} />
        )}
      </td>
      <td class="mid">
        <When ms={lastRunMs} />
      </td>
      <td class="num mid">{policyVersion === 0 ? "–" : policyVersion}</td>
      <td class="roomy gap">{envoy.agent?.version ?? <span class="muted">unknown</span>}</td>
      <td class="wide gap">
        <Notes of={envoy} withBolt={withBolt} />
      </td>
    </tr>
  );
}

const placedTexts: Readonly<Record<EnvoyJson["placedBy"], string>> = {
  route: "",
  operator: "placed by an operator",
  drain: "placed by a drain",
};

/** The bolt, where it is not that of the page, and why the envoy is there when its hostname is not the reason. */
function Notes({ of, withBolt }: { of: EnvoyJson; withBolt: boolean }): JSX.Element {
  const { bolt, boltName, misplaced, placedBy, moving } = of;
  const why = moving ? `moving from ${moving.fromName}` : misplaced ? "misplaced" : placedTexts[placedBy];
  return (
    <>
      {withBolt && <a href={`/spanner/bolts/${bolt}`}>{boltName}</a>}
      {withBolt && why !== "" && ", "}
      {why}
    </>
  );
}
