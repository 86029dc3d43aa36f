/**
 * The facts in an agent table as settings on disk. A table has up to 256 pages, one for each first byte of a key, so
 * that a change rewrites little. Releases without facts pass over these settings.
 *
 * The host facts of a page are in a second setting. That begins with a digest of the page, and counts only while the
 * digest fits. Stored by 0.2.0: a page that was rewritten alone.
 */

import { Malformed } from "../kernel/bytes.ts";
import { append } from "../kernel/collections.ts";
import { sha256Hex } from "../kernel/digest.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { settingPrefixes } from "../kernel/stored-settings.ts";
import { decodeEntries, encodeEntries, encodeHosts, withHosts } from "./agent-table-codec.ts";
import { factsEpochOf, onlyFacts, type AgentEntry, type AgentTable } from "./agent-table.ts";
import { isSameFacts } from "./packed-facts.ts";

const digestDigits = 16;

export interface FactsPage {
  readonly name: string;
  /** Empty for a page without entries, since a setting cannot be deleted. */
  readonly value: string;
  readonly entries: number;
}

/** The pages that have to be written for the disk to have the facts of `table`, when it has those of `stored`. */
export function changedPages(author: string, stored: AgentTable, table: AgentTable): FactsPage[] {
  if (factsEpochOf(stored) === factsEpochOf(table)) return [];
  const before = pagesOf(stored);
  const after = pagesOf(table);
  return [...new Set([...before.keys(), ...after.keys()])].flatMap((page) => {
    const old = before.get(page) ?? [];
    const entries = after.get(page) ?? [];
    const isSame = ({ key, facts }: AgentEntry, at: number): boolean =>
      key === old[at]?.key && isSameFacts(facts, old[at].facts);
    if (old.length === entries.length && entries.every(isSame)) return [];
    const bytes = encodeEntries(entries.map((entry, at) => onlyFacts(entry, at + 1)));
    const hosts = toHex(encodeHosts(entries));
    return [
      { name: `${settingPrefixes.facts}${author}/${page}`, value: toHex(bytes), entries: entries.length },
      {
        name: `${settingPrefixes.hostFacts}${author}/${page}`,
        value: hosts && sha256Hex(bytes, digestDigits) + hosts,
        entries: 0,
      },
    ];
  });
}

function pagesOf({ byKey }: AgentTable): ReadonlyMap<string, readonly AgentEntry[]> {
  const pages = new Map<string, AgentEntry[]>();
  for (const entry of byKey) if (entry.facts !== undefined) append(pages, entry.key.slice(0, 2), entry);
  return pages;
}

/** The stored facts of the wanted authors. A page that cannot be read is left out: bolts and agents tell it again. */
export function storedFacts(
  settings: ReadonlyMap<string, string>,
  isWanted: (author: string) => boolean,
): ReadonlyMap<string, readonly AgentEntry[]> {
  const tables = new Map<string, AgentEntry[]>();
  for (const [name, value] of settings) {
    const [, author] = name.startsWith(settingPrefixes.facts) ? name.split("/") : [];
    if (author === undefined || !isWanted(author)) continue;
    const bytes = bytesOf(value);
    const entries = decodeEntries(bytes);
    if (entries instanceof Malformed) continue;
    const beside = settings.get(settingPrefixes.hostFacts + name.slice(settingPrefixes.facts.length));
    const hosts = beside?.startsWith(sha256Hex(bytes, digestDigits)) === true ? beside.slice(digestDigits) : "";
    for (const entry of withHosts(entries, bytesOf(hosts))) append(tables, author, entry);
  }
  return tables;
}

/** No bytes for a text that is not hex. */
function bytesOf(hex: string): Uint8Array {
  return fromHex(hex.length % 2 === 0 && !/[^0-9a-f]/u.test(hex) ? hex : "");
}
