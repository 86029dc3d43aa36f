/**
 * The envoys of the list counted by a fact, above its rows. Each value is a link that filters the list. Which fact is
 * shown is in the URL as `by`, and the conditions as `fact`.
 */
import type { JSX } from "preact";
import { conditionTexts } from "../../core/fleet-model/fact-filter.ts";
import { unknownFact } from "../../core/policy/facts.ts";
import type { VerbAnswer } from "../admin-api/verbs.ts";
import { ask, type Query } from "./ask.ts";
import { linkOf } from "./counters.tsx";
import { useLive } from "./live.ts";
import { Cli, Trouble, amountOf, countOf } from "./parts.tsx";
import { follow } from "./view.ts";
import { searchedFact } from "./roster-search.ts";

const systems = "system,release";
const breakdowns = new Map([
  [systems, "System"],
  ["kernel", "Kernel"],
  ["reboot_due", "Reboot due"],
  ["architecture", "Architecture"],
  ["virtualization", "Virtualization"],
  ["processors", "Processors"],
  ["memory_mb", "Memory (MiB)"],
]);
/** The facts whose values have an order, with the words for "this one or less". */
const atMost = new Map([
  ["kernel", "or older"],
  ["processors", "or fewer"],
  ["memory_mb", "or less"],
]);

export function conditionsIn(chosen: URLSearchParams): readonly string[] {
  return conditionTexts(chosen.getAll("fact").join(" "));
}

/** A link to this list with these conditions on facts. */
export function linkWith(chosen: URLSearchParams, conditions: readonly string[]): string {
  return linkOf(location.pathname, chosen, "fact", conditions.length === 0 ? null : conditions.join(" "));
}

/** Opens and closes the counts. */
export function FactsButton({ chosen }: { chosen: URLSearchParams }): JSX.Element {
  const isOpen = chosen.has("by");
  return (
    <a
      class="button"
      href={linkOf(location.pathname, chosen, "by", isOpen ? null : systems)}
      aria-expanded={isOpen}
      onClick={follow}
    >
      {isOpen ? "Hide facts" : "Filter by facts"}
    </a>
  );
}

interface Props {
  readonly chosen: URLSearchParams;
  readonly filter: Query<"envoy-counts">;
  /** The command that counts the same envoys in a terminal, without its conditions on facts. */
  readonly command: (conditions: readonly string[]) => string;
}

export function FactCounts({ chosen, filter, command }: Props): JSX.Element {
  const by = [...breakdowns.keys()].find((one) => one === chosen.get("by")) ?? systems;
  // As among the states, a breakdown ignores its own filter, so that it shows what another choice would give.
  const others = conditionsIn(chosen).filter((text) => !by.split(",").includes(/^\w*/u.exec(text)?.[0] ?? ""));
  const asked = [...others, ...searchedFact(chosen)];
  const query = { ...filter, fact: asked.length === 0 ? null : asked.join(" "), by };
  const counts = useLive(() => ask("envoy-counts", query), JSON.stringify(query));
  const found = counts.value.value?.by;
  return (
    <section class="by-fact" aria-label="Envoys by fact">
      <nav class="parts" aria-label="Facts">
        {[...breakdowns].map(([name, title]) => (
          <a
            key={name}
            href={linkOf(location.pathname, chosen, "by", name)}
            aria-current={name === by || undefined}
            onClick={follow}
          >
            {title}
          </a>
        ))}
      </nav>
      <Trouble about={counts} />
      <ul>
        {found?.groups.map((group) => (
          <Group key={group.values.join()} of={group} facts={found.facts} chosen={chosen} others={others} />
        ))}
      </ul>
      {found !== undefined && found.others > 0 && (
        <p class="muted">{amountOf(found.others, "envoy")} with rarer values.</p>
      )}
      <Cli>{`${command(asked)} --by ${by}`}</Cli>
    </section>
  );
}

type Counted = NonNullable<VerbAnswer<"envoy-counts">["by"]>;

function Group(props: {
  of: Counted["groups"][number];
  facts: Counted["facts"];
  chosen: URLSearchParams;
  others: readonly string[];
}): JSX.Element {
  const { of, facts, chosen, others } = props;
  const active = conditionsIn(chosen);
  const link = (operator: string, children: JSX.Element | string, label?: string): JSX.Element => {
    const conditions = facts.map((fact, at) => `${fact}${operator}${of.values[at] ?? ""}`);
    const isChosen = conditions.every((text) => active.includes(text));
    const to = linkWith(chosen, isChosen ? others : [...others, ...conditions]);
    return (
      <a href={to} aria-current={isChosen || undefined} aria-label={label} onClick={follow}>
        {children}
      </a>
    );
  };
  const text = of.values.every((value) => value === unknownFact) ? unknownFact : of.values.join(" ");
  const less = /^\d/u.test(text) ? atMost.get(facts.join()) : undefined;
  return (
    <li class="parts">
      {link(
        "=",
        <>
          {text}
          <b>{countOf(of.count)}</b>
        </>,
      )}
      {less !== undefined && link("<=", less, `${text} ${less}`)}
    </li>
  );
}
