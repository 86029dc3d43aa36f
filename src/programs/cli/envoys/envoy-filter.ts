/** Selects envoys: the options that filter them, the inputs that those turn into, and fetching all that match. */
import { Option, type Command } from "commander";
import type { EnvoyJson } from "../../../adapters/status/envoy-json.ts";
import type { VerbInput } from "../../admin-api/verbs.ts";
import { envoyWords } from "../../admin-api/words.ts";
import { envoyPageMax } from "../../../core/protocol/envoys.ts";
import { missingIn } from "../actions.ts";
import type { Answer, Session } from "../session.ts";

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

/** The most pages that are fetched, a million envoys, because a faulty bolt could go on for ever. */
export const pagesMax = 2_000;

/** The matching envoys of all pages, and the names of the bolts that did not answer for some page. */
export async function askAllEnvoys(
  session: Session,
  input: Omit<VerbInput<"envoys">, "cursor" | "limit">,
): Promise<{ readonly envoys: readonly EnvoyJson[]; readonly missing: readonly string[] }> {
  const envoys: EnvoyJson[] = [];
  const missing = new Set<string>();
  let cursor: string | null = null;
  for (let pages = 0; pages === 0 || (cursor !== null && pages < pagesMax); pages++) {
    const page: Answer<"envoys"> = await session.ask("envoys", { ...input, limit: String(envoyPageMax), cursor });
    envoys.push(...page.envoys);
    for (const name of missingIn(page)) missing.add(name);
    cursor = page.next;
  }
  return { envoys, missing: [...missing] };
}
