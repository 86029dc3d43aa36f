/**
 * What a forgotten machine was called, which its bolt keeps for as long as it has runs of it (EP-110). Each has a
 * setting:
 *
 *   last-name/KEY   40817265-0391557204816693.web.example.com ip-10-0-0-7 10.0.0.7
 *
 * They are many, so a start does not load them, and an empty value deletes one.
 */
import type { FleetKey } from "../fleet-model/fleet-row.ts";
import type { OwnNames } from "../fleet-model/packed-facts.ts";
import { isKeyBeginning } from "../fleet-model/record.ts";
import { parseEnvoyId, type EnvoyId } from "../kernel/id.ts";
import { hasEphemeralForm } from "../pattern/ephemeral.ts";
import { isHostname } from "../pattern/hostname.ts";

/** The most machines that one text finds at a bolt: those with the lowest keys. */
export const namesakesMax = 100;

export interface LastName extends FleetKey {
  readonly own?: OwnNames | undefined;
}

/** Looks at so many names, in the order of their keys, for those that have no run left. */
export interface UnusedNamesQuery {
  readonly type: "unused-names";
  /** A key, or empty for the beginning. */
  readonly after: string;
  readonly limit: number;
}

export interface UnusedNamesPage {
  readonly type: "unused-names";
  readonly keys: readonly string[];
  /** The `after` of the following page; null at the end. */
  readonly next: string | null;
}

export function lastNameValue({ hostname, own }: LastName): string {
  return own === undefined ? hostname : `${hostname} ${own.nodename} ${own.address}`;
}

export function parseLastName(key: string, value: string): LastName | undefined {
  const envoy = parseEnvoyId(key);
  const [hostname = "", nodename, address] = value.split(" ");
  if (envoy === undefined || !isHostname(hostname)) return undefined;
  return { envoy, hostname, ...(nodename !== undefined && address !== undefined && { own: { nodename, address } }) };
}

/** Whether a text in lower case is one of its names or their first labels, its address, or the beginning of its key. */
export function wasCalled({ envoy, hostname, own }: LastName, text: string): boolean {
  const fits = (name: string): boolean => `${name.toLowerCase()}.`.startsWith(`${text}.`);
  // A machine chooses its nodename, and must not pass for another one by it.
  if (hasEphemeralForm(text)) return fits(hostname);
  if (isKeyBeginning(text) && envoy.startsWith(text)) return true;
  return own !== undefined && (own.address === text || fits(own.nodename));
}

/** The filter for a query of runs whose text is on no record; null if that cannot mean a forgotten machine. */
export function byLastName(query: {
  readonly envoy: string | null;
  readonly isForgotten?: true | undefined;
}): { readonly lastName: string } | null {
  const { envoy: text, isForgotten } = query;
  return text !== null && (isForgotten ?? hasEphemeralForm(text)) ? { lastName: text.toLowerCase() } : null;
}

/** The field `lastNames` of a page of runs, which is left out without any. */
export function lastNamesIn(
  runs: readonly { readonly envoy: EnvoyId }[],
  nameOf: (envoy: EnvoyId) => LastName | undefined,
): { readonly lastNames?: ReadonlyMap<EnvoyId, LastName> } {
  const names = [...new Set(runs.map(({ envoy }) => envoy))].flatMap((envoy) => nameOf(envoy) ?? []);
  return names.length === 0 ? {} : { lastNames: new Map(names.map((one) => [one.envoy, one])) };
}
