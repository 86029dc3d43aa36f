/** Says for people which bolt, machine or roster row a key stands for, and how two rosters differ. */
import type { BoltId } from "../../src/core/kernel/id.ts";
import type { Body } from "../../src/core/roster/row.ts";
import type { SimProcess } from "./process.ts";
import type { SimWorld } from "./world.ts";

/** So many digits tell keys apart. */
const digits = 10;
const keys = /\b[0-9a-f]{10,64}\b/gu;

/** Returns a function that replaces the keys in a text, whole or shortened, by names. It shortens other hashes. */
export function namerOf(world: SimWorld): (text: string) => string {
  return namerBy(() => namesIn(world));
}

/** The same for any names by their keys. It asks for them once, when a text first has a key. */
export function namerBy(namesOf: () => Iterable<readonly [key: string, name: string]>): (text: string) => string {
  let names: ReadonlyMap<string, string> | undefined;
  const named = (text: string): string =>
    text.replaceAll(keys, (key) => {
      names ??= new Map(Array.from(namesOf(), ([whole, name]) => [whole.slice(0, digits), name]));
      return names.get(key.slice(0, digits)) ?? (key.length === 64 ? key.slice(0, digits) : key);
    });
  // The name of a row has keys of bolts in it.
  return (text) => named(named(text));
}

function namesIn({ processes, envoys }: SimWorld): Map<string, string> {
  const names = new Map<string, string>();
  const holders = new Map<string, number>();
  for (const { hostname } of envoys) holders.set(hostname, (holders.get(hostname) ?? 0) + 1);
  // Only their keys tell machines with one hostname apart.
  for (const { id, hostname } of envoys)
    names.set(id, holders.get(hostname) === 1 ? hostname : `${hostname} (key ${id.slice(0, 8)})`);
  // A key has the name of the original, and not that of a clone.
  for (const process of processes.toReversed()) {
    names.set(process.id, process.name);
    for (const { message } of process.bolt()?.roster.index.all() ?? [])
      names.set(message.id, `the ${bodyText(message.body)} by ${message.origin}`);
  }
  return names;
}

const nouns: Partial<Record<Body["kind"], string>> = { mint: "invite", revoke: "revocation", remove: "removal" };

/** What a row says, as a noun. */
export function bodyText(body: Body, nameOf: (bolt: BoltId) => string = String): string {
  const noun = nouns[body.kind] ?? body.kind;
  if ("target" in body) return `${noun} of ${nameOf(body.target)}`;
  if (body.kind === "admit") return `admission of ${body.name}`;
  if (body.kind === "policy") return `policy version ${body.version}`;
  return body.kind === "pin" ? `pin of ${body.hostname}` : noun;
}

/** Up to four, or else the first three and the number of the others. */
export function fewOf(items: readonly string[], separator = ", "): string {
  return items.length <= 4
    ? items.join(separator)
    : `${items.slice(0, 3).join(separator)} and ${items.length - 3} more`;
}

/** What each of these servers lacks that another has in its roster, by keys: `b2, b3 lack ...`. */
export function rosterGaps(servers: readonly SimProcess[]): string {
  const alike = new Map(servers.map((one) => [one.bolt()?.roster.digest(), one.bolt()?.roster]));
  const rosters = [...alike.values()].filter((roster) => roster !== undefined);
  const rows = new Set(rosters.flatMap(({ index }) => Array.from(index.all(), ({ message }) => message.id)));
  const profiles = rosters.flatMap((roster) => roster.profiles());
  const gaps = rosters.flatMap((roster) => {
    const newer = profiles.filter((profile) => roster.isNewProfile(profile));
    const lacked = [
      ...[...rows].filter((id) => roster.get(id) === undefined),
      ...new Set(newer.map(({ message }) => `the latest profile of ${message.origin}`)),
    ];
    const names = servers.filter((one) => one.bolt()?.roster.digest() === roster.digest()).map(({ name }) => name);
    return lacked.length === 0 ? [] : `${fewOf(names)} ${names.length === 1 ? "lacks" : "lack"} ${fewOf(lacked)}`;
  });
  return gaps.length === 0 ? "the same rows have different digests" : fewOf(gaps, "; ");
}
