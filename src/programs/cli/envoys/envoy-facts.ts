/** Facts in the commands about envoys: the option `--fact`, the columns that it adds to a list, and counts by a fact. */
import { InvalidArgumentError, Option } from "commander";
import type { EnvoyJson } from "../../../adapters/status/envoy-json.ts";
import type { Column } from "../../../adapters/terminal/listing.ts";
import { countText } from "../../../adapters/wording/amount-text.ts";
import { factText } from "../../../adapters/wording/fact-text.ts";
import { parseFactFilter } from "../../../core/fleet-model/fact-filter.ts";
import { commonFacts } from "../../../core/fleet-model/packed-facts.ts";
import { factNames, unknownFact, type FactName } from "../../../core/policy/facts.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { refusalIn, type Answer, type Session } from "../session.ts";

export function factOption(): Option {
  const about = "only envoys with this fact, as in release=12 or 'kernel<6.1.0-30'; all of several have to hold";
  return new Option("--fact <condition>", about).argParser((text: string, before: string | undefined) => {
    if (text.trim() === "") throw new InvalidArgumentError("Write a condition, such as release=12.");
    return before === undefined ? text : `${before} ${text}`;
  });
}

export function byOption(): Option {
  const option = new Option("--by <fact>", "count by the values of this fact; several add up").choices(commonFacts);
  return option.argParser((text: string, before: string | undefined) => {
    if (!text.split(",").every((name) => commonFacts.some((fact) => fact === name)))
      throw new InvalidArgumentError(`Allowed choices are ${commonFacts.join(", ")}.`);
    return before === undefined ? text : `${before},${text}`;
  });
}

export const factsHelp: string = `\nThe facts are: ${factNames.join(", ")}`;

function factsIn(filter: string | undefined): readonly FactName[] {
  const parsed = filter === undefined ? null : parseFactFilter(filter);
  return parsed?.ok === true ? [...new Set(parsed.value.map(({ fact }) => fact))] : [];
}

/** A column for each fact that the filter names. No value has a blank, which would shift later columns for scripts. */
export function factColumns(filter: string | undefined): readonly Column<EnvoyJson>[] {
  return factsIn(filter).map((name) => ({
    name: name.toUpperCase(),
    of: ({ facts }) => factText(facts, name, ",") || "-",
  }));
}

/** Notes how many envoys a filter by facts has passed over because nothing is known of them. An error here is no failure. */
export async function noteUntold(session: Session, filter: VerbInput<"envoy-counts">): Promise<void> {
  const { fact } = filter;
  if (typeof fact !== "string" || fact.includes(unknownFact) || !session.isTable) return;
  if (session.options.quiet || session.options.watch) return;
  const untold = `kernel=${unknownFact}`;
  const answer = await session.ask("envoy-counts", { ...filter, fact: untold }).catch(refusalIn);
  if ("code" in answer || answer.total === 0) return;
  session.note(
    `No facts are known for ${countText(answer.total, "more envoy")}. ` +
      `For a list, run vigocli envoys list --fact ${untold}`,
  );
}

type Counted = NonNullable<Answer<"envoy-counts">["by"]>;

export function groupColumns({ facts }: Counted): readonly Column<Counted["groups"][number]>[] {
  return [
    ...facts.map((fact, at): Column<Counted["groups"][number]> => ({
      name: fact.toUpperCase(),
      of: ({ values }) => values[at] ?? "",
    })),
    { name: "ENVOYS", of: ({ count }) => String(count), sortKey: ({ count }) => count },
  ];
}
