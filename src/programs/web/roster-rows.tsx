/** The columns of the list of envoys: their headings, which sort it, and the cells of one envoy. */
import { computed, signal } from "@preact/signals";
import type { JSX } from "preact";
import type { EnvoyJson } from "../../adapters/status/envoy-json.ts";
import { shortVersion } from "../../adapters/wording/amount-text.ts";
import { shownState } from "../../adapters/wording/applied-text.ts";
import { unservedText } from "../../adapters/wording/unserved-text.ts";
import { isBoltGone } from "./basis.tsx";
import { EnvoyState, isStatusCurrent, linkOf, stateWord } from "./counters.tsx";
import { Age, State } from "./parts.tsx";
import { Checkbox } from "./roster-selection.tsx";
import { status as boltStatus } from "./shell.tsx";
import { follow } from "./view.ts";
import { areTimesExact, When } from "./when.tsx";
import { pauseWords } from "../../adapters/wording/pause-text.ts";
import { MachineName, OwnLine } from "./machine-name.tsx";

/** As in the style sheet. A wide screen would only hide the summaries, so scrolling is spared their making. */
const narrow = matchMedia("(max-width: 62rem)");
const isNarrow = signal(narrow.matches);
narrow.addEventListener("change", () => (isNarrow.value = narrow.matches));

/** For each column: its sort key, its title, the classes of its heading, and the classes of its `col`. */
const columns = [
  ["hostname", "Hostname", "", "c-name"],
  ["status", "Status", "mid", "c-state mid"],
  ["drift", "Drift", "mid", "c-word mid"],
  ["reachability", "Reachability", "mid", "c-reach mid"],
  ["policy", "Policy", "mid", "c-policy mid"],
  ["last-run", "Last run", "mid", "c-time mid"],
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
                {field === "hostname" && (
                  <a
                    class="narrow"
                    href={linkOf(location.pathname, chosen, "sort", nextSort("last-run", sort))}
                    onClick={follow}
                  >
                    Sort by last run
                  </a>
                )}
              </th>
            );
          })}
          <th scope="col" class="roomy">
            Agent
          </th>
          <th scope="col" class="wide">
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
  const { hostname, status, drift, lastRunMs, policyVersion, agent } = envoy;
  const { policyState } = shownState(envoy);
  const ageMs = staleAgeMs(envoy);
  return (
    <tr aria-rowindex={place + 2} class={ageMs !== null || envoy.unserved !== undefined ? "old" : ""}>
      <td class="pick">
        <Checkbox of={[envoy]} label={`Select ${hostname}`} />
      </td>
      <th scope="row">
        <a href={`/envoys/${envoy.envoy}`} title={hostname}>
          <MachineName of={hostname} isOneLine />
        </a>
        {envoy.own !== undefined && <OwnLine of={envoy.own} />}
        {isNarrow.value && <Summary of={envoy} ageMs={ageMs} />}
      </th>
      <td class={isStatusCurrent(envoy) ? "mid" : "mid old"}>{stateWord(status)}</td>
      <td class="mid">{stateWord(drift)}</td>
      <td class="mid">{reachabilityOf(envoy, ageMs)}</td>
      <td class="mid">
        {stateWord(pauseWords(envoy.pauses)[0] ?? policyState)}
        {policyVersion > 0 && policyState !== "no-policy" && <span class="muted">{`, ran v${policyVersion}`}</span>}
      </td>
      <td class="mid">
        <When ms={lastRunMs} />
      </td>
      <td class="roomy" title={agent?.version ?? undefined}>
        {typeof agent?.version === "string" ? shortVersion(agent.version) : <span class="muted">unknown</span>}
      </td>
      <td class="wide">
        <Notes of={envoy} withBolt={withBolt} />
      </td>
    </tr>
  );
}

/** Null while no bolt is stale, so that rows are then not rendered again with each new status. */
const staleBolts = computed(() => {
  const stale = boltStatus.value.value?.bolts.filter(({ marks }) => marks.includes("stale")) ?? [];
  return stale.length === 0 ? null : stale;
});

/** How old the envoy's row is if its bolt is stale; otherwise null. */
function staleAgeMs({ bolt }: EnvoyJson): number | null {
  return staleBolts.value?.find(({ id }) => id === bolt)?.ageMs ?? null;
}

function reachabilityOf(of: EnvoyJson, ageMs: number | null): JSX.Element | string {
  const { offlineSinceMs = null, unserved } = of;
  const { reachability } = shownState(of);
  if (unserved !== undefined) return <State shape="gone">{`${reachability}, ${unservedText(unserved)}`}</State>;
  if (ageMs !== null && reachability === "online") {
    return (
      <span>
        online <Age ageMs={ageMs} atMs={boltStatus.atMs.value} /> ago
      </span>
    );
  }
  if (offlineSinceMs === null) return stateWord(reachability);
  return (
    <span>
      <EnvoyState of="offline" />
      <span class="muted">
        , seen <When ms={offlineSinceMs} />
      </span>
    </span>
  );
}

/** On a narrow screen, the one line below the hostname. It says "converged" only if there is nothing else to say. */
function Summary({ of, ageMs }: { of: EnvoyJson; ageMs: number | null }): JSX.Element {
  const { status, drift, lastRunMs } = of;
  const { reachability, policyState } = shownState(of);
  const isAway = reachability !== "online" || ageMs !== null;
  const remarks = [...pauseWords(of.pauses), status, policyState, drift]
    .filter((word) => !unremarkable.has(word))
    .slice(0, isAway ? 1 : 2);
  return (
    <small class="narrow">
      {isAway && reachabilityOf(of, ageMs)}
      {(isAway || remarks.length > 0 ? remarks : [status]).map((word) => (
        <EnvoyState key={word} of={word} />
      ))}
      {!isAway && lastRunMs > 0 && (
        <span class="muted">
          ran <When ms={lastRunMs} />
        </span>
      )}
    </small>
  );
}

const unremarkable: ReadonlySet<string> = new Set(["converged", "applied", "unknown", "none"]);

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
      {withBolt && (isBoltGone(of) ? boltName : <a href={`/spanner/bolts/${bolt}`}>{boltName}</a>)}
      {withBolt && why !== "" && ", "}
      {why}
    </>
  );
}
