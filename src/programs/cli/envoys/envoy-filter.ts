/** The options that select envoys, and the inputs of a request that they turn into. */
import { Option, type Command } from "commander";
import type { EnvoyJson } from "../../../adapters/terminal/envoy-listing.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { envoyWords } from "../../admin-api/words.ts";

export interface FilterOptions {
  readonly bolt?: string;
  readonly hostname?: string;
  readonly status?: EnvoyJson["status"];
  readonly drift?: EnvoyJson["drift"];
  readonly reachability?: EnvoyJson["reachability"];
  readonly misplaced: boolean;
  readonly policy?: string;
  readonly at?: string;
}

/** Adds all filters except --bolt and --hostname, which some commands take as arguments. */
export function filterOptions(command: Command): Command {
  return conditionOptions(command).option(
    "--at <vector>",
    "the fleet as an earlier answer saw it: its `vector` in -o json",
  );
}

/** Adds the filters on the current state of an envoy. */
export function conditionOptions(command: Command): Command {
  return command
    .addOption(new Option("--status <status>", "only envoys with this status").choices(envoyWords.status))
    .addOption(new Option("--drift <drift>", "only envoys with this drift").choices(envoyWords.drift))
    .addOption(
      new Option("--reachability <word>", "only envoys with this reachability").choices(envoyWords.reachability),
    )
    .option("--misplaced", "only envoys that belong to another bolt", false)
    .option("--policy <version>", "only envoys whose last run had this version of the policy");
}

export function filterOf(options: FilterOptions): VerbInput<"envoy-counts"> {
  const { bolt, hostname, status, drift, reachability, misplaced, policy, at } = options;
  return {
    bolt: bolt ?? null,
    hostname: hostname ?? null,
    status: status ?? null,
    drift: drift ?? null,
    reachability: reachability ?? null,
    misplaced: misplaced ? "true" : null,
    policy: policy ?? null,
    at: at ?? null,
  };
}

export function isFiltered(options: FilterOptions): boolean {
  return Object.values(filterOf(options)).some((value) => value !== null);
}
