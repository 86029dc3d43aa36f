/** Selects envoys: the options that filter them, the inputs that those turn into, and fetching all that match. */
import { InvalidArgumentError, Option, type Command } from "commander";
import type { EnvoyJson } from "../../../adapters/status/envoy-json.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { envoyWords } from "../../admin-api/words.ts";
import { envoyPageMax } from "../../../core/protocol/envoys.ts";
import { commaSeparated } from "../../../adapters/input/command-line.ts";
import { missingIn } from "../actions.ts";
import { readPages, type PagedList } from "../pages.ts";
import { factOption, factsHelp } from "./envoy-facts.ts";
import { badUsage, type Answer, type Session } from "../session.ts";
import { globOfToken } from "../../../core/pattern/ephemeral.ts";
import { addressCondition, nodenameCondition, searchPattern } from "../../../core/fleet-model/fact-filter.ts";
import { parsePattern } from "../../../core/pattern/glob.ts";

export interface FilterOptions {
  readonly bolt?: string;
  readonly hostname?: string;
  readonly status?: readonly string[];
  readonly drift?: readonly string[];
  readonly reachability?: readonly string[];
  readonly policyState?: readonly string[];
  readonly failing?: true;
  readonly pending?: true;
  readonly noPolicy?: true;
  readonly misplaced: boolean;
  readonly unserved?: true;
  readonly policy?: string;
  /** Conditions with blanks between them. */
  readonly fact?: string;
  readonly at?: string;
}

/** Adds all filters except --bolt and --hostname, which some commands take as arguments. */
export function filterOptions(command: Command): Command {
  return conditionOptions(command)
    .addOption(factOption())
    .addHelpText("after", factsHelp)
    .option("--at <vector>", "the fleet as an earlier answer saw it: its `vector` in -o json");
}

/** Adds the filters on the current state of an envoy. */
export function conditionOptions(command: Command): Command {
  const noPolicy = new Option("--no-policy", "only envoys that no line of the policy matches");
  // Commander would take it for the opposite of --policy.
  noPolicy.negate = false;
  return command
    .addOption(wordsOption("--status <status>", "status", envoyWords.status))
    .option("--failing", "only envoys that are failed or degraded")
    .option("--pending", "only envoys that have not run what the policy gives them")
    .addOption(noPolicy)
    .addOption(wordsOption("--policy-state <state>", "state of the policy", envoyWords.policyState))
    .addOption(wordsOption("--drift <drift>", "drift", envoyWords.drift))
    .addOption(wordsOption("--reachability <word>", "reachability", envoyWords.reachability))
    .option("--misplaced", "only envoys that belong to another bolt", false)
    .option("--unserved", "only envoys whose bolt is dead, was removed or has left")
    .option("--policy <version>", "only envoys whose last run had this version of the policy");
}

/** An option whose words add up, whether it is repeated or has them with commas. */
function wordsOption(flags: string, what: string, words: readonly string[]): Option {
  const option = new Option(flags, `only envoys with this ${what}; several add up`).choices(words);
  return option.argParser((text: string, before: readonly string[] | undefined) => {
    if (!text.split(",").every((word) => words.includes(word)))
      throw new InvalidArgumentError(`Allowed choices are ${words.join(", ")}.`);
    return commaSeparated(text, before);
  });
}

/** These words with commas between them, each once; null without any. */
function joined(...lists: readonly (readonly string[] | undefined)[]): string | null {
  const words = new Set(lists.flatMap((list) => list ?? []));
  return words.size === 0 ? null : [...words].join(",");
}

export function filterOf(options: FilterOptions): VerbInput<"envoy-counts"> {
  const { bolt, hostname, status, failing, pending, noPolicy, drift, reachability, misplaced, policy, at } = options;
  return {
    bolt: bolt ?? null,
    // The pattern of an ephemeral token selects its machines.
    hostname: hostname === undefined ? null : globOfToken(hostname),
    status: joined(status, failing && ["failed", "degraded"]),
    drift: joined(drift),
    reachability: joined(reachability),
    policyState: joined(options.policyState, pending && ["pending"], noPolicy && ["no-policy"]),
    misplaced: misplaced ? "true" : null,
    ...(options.unserved && { unserved: "true" }),
    policy: policy ?? null,
    ...(options.fact !== undefined && { fact: options.fact }),
    at: at ?? null,
  };
}

/** The filters that `--search` stands for, as on the page: an address, or else hostnames, or else nodenames. */
export async function searchFilters(
  session: Session,
  search: string,
  { fact }: FilterOptions,
): Promise<Pick<FilterOptions, "hostname" | "fact">> {
  const withFact = (condition: string) => ({ fact: fact === undefined ? condition : `${fact} ${condition}` });
  const hostname = searchPattern(search);
  if (hostname === "") throw badUsage("The search text is empty.", search, "give a part of a name, or an address");
  const address = addressCondition(search);
  if (address !== null) return withFact(address);
  const nodename = nodenameCondition(search);
  if (nodename === null && !parsePattern(hostname).ok)
    throw badUsage("This is neither an address nor a part of a name.", search, "leave out any port, path or blank");
  if (nodename === null) return { hostname };
  const isInHostname = parsePattern(hostname).ok && (await session.ask("envoy-counts", { hostname })).total > 0;
  return isInHostname ? { hostname } : withFact(nodename);
}

export function isFiltered(options: FilterOptions): boolean {
  return Object.values(filterOf(options)).some((value) => value !== null);
}

/** The matching envoys of all pages, and the names of the bolts that did not answer for some page. */
export async function askAllEnvoys(
  session: Session,
  input: Omit<VerbInput<"envoys">, "cursor" | "limit">,
): Promise<Pick<Answer<"envoys">, "envoys" | "bolts"> & { readonly missing: readonly string[] }> {
  const list: PagedList<Answer<"envoys">, EnvoyJson> = {
    pageMax: envoyPageMax,
    ask: (cursor, limit) => session.ask("envoys", { ...input, limit: String(limit), cursor }),
    filter: [],
    rowsOf: ({ envoys }) => envoys,
    columnsOf: () => [],
  };
  const { rows, ...sources } = await readPages(list, null, Infinity);
  return { envoys: rows, bolts: sources.bolts, missing: missingIn(sources) };
}
