/**
 * The filters of the list of envoys. They are kept in the page's URL; this file turns them into a REST query, into the
 * equivalent vigocli command, and into the search bar above the rows.
 */
import type { JSX, TargetedEvent } from "preact";
import type { Query, RefusedByServer } from "./ask.ts";
import { commandFor, optionText } from "./command.ts";
import { linkOf } from "./counters.tsx";
import { PushShown } from "./orders/envoy-orders.tsx";
import { boltName } from "./orders/moves.tsx";
import { Blank, amountOf } from "./parts.tsx";
import { printable } from "./printable.ts";
import { Export } from "./roster-export.tsx";
import { conditionsIn, FactCounts, FactsButton, linkWith } from "./roster-facts.tsx";
import { hasSelection } from "./roster-selection.tsx";
import { status } from "./shell.tsx";
import { follow, showTyped } from "./view.ts";
import { searchedFact, useNodenameSearch } from "./roster-search.ts";
import { searchPattern } from "../../core/fleet-model/fact-filter.ts";

/** The same envoys in a terminal. */
export function listCommand(chosen: URLSearchParams, bolt: string | null): string {
  return `vigocli envoys list${optionsOf(filterOf(chosen, bolt))}`;
}

/** `envoys count` takes the hostname as its argument. */
function countCommand({ hostname, ...filter }: Query<"envoy-counts">, conditions: readonly string[]): string {
  const command =
    hostname === "" ? "vigocli envoys count" : commandFor("vigocli envoys count", printable(String(hostname)));
  return `${command}${optionsOf({ ...filter, fact: conditions.join(" ") })}`;
}

function optionsOf(filter: Query<"envoy-counts">): string {
  const options = Object.entries(filter).map(([name, value]) => {
    const text = value === null || value === "" ? null : printable(String(value));
    if (name === "misplaced") return text === "true" ? " --misplaced" : "";
    if (name === "policyState") return policyOptions(text);
    return optionText(name, text);
  });
  return options.join("");
}

function policyOptions(states: string | null): string {
  return states === "pending" || states === "no-policy" ? ` --${states}` : optionText("policy-state", states);
}

/** The filters other than the search text `q`. They have the same names in the URL and in the REST API. */
const filters = ["status", "drift", "reachability", "policyState", "misplaced", "policy", "bolt"] as const;
/** These are also marked among the states above the list, so a narrow screen does without their chips. */
const axes: ReadonlySet<string> = new Set(filters.slice(0, 4));

/**
 * The filters of the URL as the REST API takes them. Search text without wildcards matches anywhere in a hostname,
 * unless it stands for a fact. On the page of one bolt, `bolt` is that bolt and overrides the URL.
 */
export function filterOf(chosen: URLSearchParams, bolt: string | null): Query<"envoy-counts"> {
  const searched = searchedFact(chosen);
  const hostname = searched.length > 0 ? "" : searchPattern(chosen.get("q") ?? "");
  const others = Object.fromEntries(filters.map((name) => [name, chosen.get(name)]));
  const fact = [...conditionsIn(chosen), ...searched].join(" ");
  return { ...others, hostname, ...(fact === "" ? {} : { fact }), ...(bolt === null ? {} : { bolt }) };
}

function chipText(name: string, chosen: URLSearchParams): string {
  const value = printable(chosen.get(name) ?? "");
  if (name === "bolt")
    return `bolt: ${status.value.value?.unserved?.find(({ bolt }) => bolt === value)?.name ?? boltName(value)}`;
  return `${name === "policyState" ? "policy" : name}: ${value.replaceAll("-", " ").replaceAll(",", " or ")}`;
}

export function Search(props: { total: number | null; chosen: URLSearchParams; bolt: string | null }): JSX.Element {
  const { total, chosen, bolt } = props;
  const active = filters.filter((name) => chosen.has(name) && (name !== "bolt" || bolt === null));
  const type = ({ currentTarget }: TargetedEvent<HTMLInputElement>): void => {
    const next = new URLSearchParams(chosen);
    if (currentTarget.value === "") next.delete("q");
    else next.set("q", currentTarget.value);
    showTyped(next);
  };
  const conditions = conditionsIn(chosen);
  const filter = filterOf(chosen, bolt);
  return (
    <>
      <div class="filters" role="search">
        <input
          type="search"
          aria-label="Filter by hostname or address"
          placeholder="Hostname or address, e.g. web*"
          value={chosen.get("q") ?? ""}
          maxLength={253}
          spellcheck={false}
          autocomplete="off"
          onInput={type}
          onKeyDown={(event) => {
            if (event.key === "Enter") document.querySelector<HTMLAnchorElement>(".roster tbody th a")?.focus();
          }}
        />
        <FactsButton chosen={chosen} />
        {conditions.map((text) => (
          <a
            key={text}
            class="button chip"
            href={linkWith(
              chosen,
              conditions.filter((other) => other !== text),
            )}
            aria-label={`Remove filter ${printable(text)}`}
            onClick={follow}
          >
            {printable(text)}
          </a>
        ))}
        {active.map((name) => (
          <a
            key={name}
            class={axes.has(name) ? "button chip mid" : "button chip"}
            href={linkOf(location.pathname, chosen, name, null)}
            aria-label={`Remove filter ${chipText(name, chosen)}`}
            onClick={follow}
          >
            {chipText(name, chosen)}
          </a>
        ))}
        <span class="shown" role="status">
          {total !== null && amountOf(total, "envoy")}
        </span>
        {total !== null && <Export filter={filter} total={total} />}
        {total !== null && !hasSelection() && (
          <PushShown filter={filter} total={total} listCommand={listCommand(chosen, bolt)} />
        )}
      </div>
      {chosen.has("by") && (
        <FactCounts chosen={chosen} filter={filter} command={(others) => countCommand(filter, others)} />
      )}
    </>
  );
}

/** Stands in for the rows when there are none, or when the server refuses the filters. */
export function Empty({ chosen, refusal }: { chosen: URLSearchParams; refusal: RefusedByServer | null }): JSX.Element {
  const isFiltered = chosen.has("q") || chosen.has("fact") || filters.some((name) => chosen.has(name));
  const isBadSearch = refusal?.code === "PATTERN_INVALID";
  const isSearching = useNodenameSearch(chosen);
  const none = isSearching ? "Searching…" : isFiltered ? "No envoys match." : "No envoys.";
  return (
    <Blank title={isBadSearch ? "No hostname can match this search." : (refusal?.message ?? none)}>
      {isBadSearch && (
        <p>
          Search for one name at a time. Names have letters, digits, dots and hyphens; <code>*</code> stands for any
          text, and <code>?</code> for one character.
        </p>
      )}
      {isFiltered && (
        <p>
          <a href={location.pathname} onClick={follow}>
            Clear all filters
          </a>
        </p>
      )}
    </Blank>
  );
}
