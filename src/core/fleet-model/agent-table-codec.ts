/**
 * The bytes of entries of an agent table, between bolts and on disk: about 20 for each, and the addresses of its
 * machine. A program (a distinct `Software`) is spelled out where it first occurs, and named by its number afterwards.
 * So are the facts that machines have in common. Their host facts are not in these bytes, which 0.2.0 reads too,
 * but in a list beside them.
 */
import { decoding, Malformed, Reader, Writer } from "../kernel/bytes.ts";
import { fromHex, toHex } from "../kernel/hex.ts";
import { settingNames } from "../kernel/stored-settings.ts";
import { parseSoftware, softwareKey, versionBytesMax, type Software } from "./agent.ts";
import { entryKeyBytes, noAgents, withEntries, type AgentEntry, type AgentTable } from "./agent-table.ts";
import { factsBytesMax, parseFacts, withHost } from "./packed-facts.ts";

/** More than any pin has. */
const authorsBytesMax = 256;
/** More than an entry takes without its program and facts. */
const entryBytes = 34;
/** More than the mark of a move takes, which travels beside these bytes. */
const markBytes = 44;

/** The first of the entries, as many as fit into so many bytes, and the bytes that they take at most. */
export function entriesWithin(
  entries: readonly AgentEntry[],
  bytesMax: number,
): { readonly entries: readonly AgentEntry[]; readonly bytes: number } {
  const programs = new Set<string>();
  const commons = new Set<string>();
  let bytes = 0;
  for (const [at, { agent, facts, move }] of entries.entries()) {
    const program = agent === undefined ? "" : softwareKey(agent);
    const ofFacts =
      facts === undefined ? 0 : facts.addresses.length + 2 + (commons.has(facts.common) ? 0 : facts.common.length + 2);
    const beside = (facts?.host?.length ?? 0) + 1 + (move === undefined ? 0 : markBytes);
    const size = entryBytes + (programs.has(program) ? 0 : program.length + 8) + ofFacts + beside;
    if (bytes + size > bytesMax) return { entries: entries.slice(0, at), bytes };
    programs.add(program);
    if (facts !== undefined) commons.add(facts.common);
    bytes += size;
  }
  return { entries, bytes };
}

/** The entries have to be in rising order of their serials. */
export function encodeEntries(entries: readonly AgentEntry[]): Uint8Array {
  const writer = new Writer();
  const programs = new Map<string, number>();
  const commons = new Map<string, number>();
  let last = 0;
  for (const { key, serial, agent, seenMs, withinMs, facts } of entries) {
    const step = serial - last;
    last = serial;
    writer.fixed(fromHex(key)).varint(step).varint(seenMs).varint(withinMs);
    const common = facts === undefined ? 0 : commons.get(facts.common);
    writer.varint(common ?? commons.size + 1);
    if (facts !== undefined) {
      if (common === undefined) writer.text(facts.common);
      commons.set(facts.common, common ?? commons.size + 1);
      writer.text(facts.addresses);
    }
    const known = agent === undefined ? 0 : programs.get(softwareKey(agent));
    writer.varint(known ?? programs.size + 1);
    if (agent === undefined || known !== undefined) continue;
    programs.set(softwareKey(agent), programs.size + 1);
    const { level, version, authors = "", hindrance } = agent;
    writer.varint(level).text(version ?? "");
    writer.text(authors).text(hindrance ?? "");
  }
  return writer.finish();
}

/** Decodes untrusted bytes. The serials of the result rise. */
export function decodeEntries(bytes: Uint8Array): AgentEntry[] | Malformed {
  return decoding(() => {
    const reader = new Reader(bytes);
    const programs: (Software | undefined)[] = [undefined];
    const commons = [""];
    const entries: AgentEntry[] = [];
    for (let serial = 0; reader.left() > 0;) {
      const key = toHex(reader.fixed(entryKeyBytes));
      const step = reader.varint();
      serial += step;
      if (step === 0 || !Number.isSafeInteger(serial)) throw new Malformed("a serial out of order");
      const seenMs = reader.varint();
      const withinMs = reader.varint();
      const common = reader.varint();
      if (common > commons.length) throw new Malformed("facts that were not spelled out");
      if (common === commons.length) commons.push(reader.text(factsBytesMax));
      const facts = common === 0 ? undefined : parseFacts(commons[common] ?? "", reader.text(factsBytesMax));
      const program = reader.varint();
      if (program > programs.length) throw new Malformed("a program that was not spelled out");
      if (program === programs.length) programs.push(readProgram(reader));
      entries.push({ key, serial, agent: programs[program], seenMs, withinMs, facts });
    }
    return entries;
  });
}

/** The host facts of these entries, in their order; no bytes if none has any. */
export function encodeHosts(entries: readonly AgentEntry[]): Uint8Array {
  const writer = new Writer();
  if (entries.some(({ facts }) => facts?.host !== undefined))
    for (const { facts } of entries) writer.text(facts?.host ?? "");
  return writer.finish();
}

/** The entries with the host facts in these untrusted bytes, or as they are if the bytes cannot be read. */
export function withHosts(entries: readonly AgentEntry[], bytes: Uint8Array): readonly AgentEntry[] {
  if (bytes.length === 0) return entries;
  const reader = new Reader(bytes);
  const joined = decoding(() =>
    entries.map(({ key, serial, agent, seenMs, withinMs, facts }) => {
      const host = reader.text(factsBytesMax);
      return { key, serial, agent, seenMs, withinMs, facts: facts && withHost(facts, host) };
    }),
  );
  return joined instanceof Malformed ? entries : joined;
}

function readProgram(reader: Reader): Software {
  const level = reader.varint();
  return parseSoftware(level, reader.text(versionBytesMax), reader.text(authorsBytesMax), reader.text(versionBytesMax));
}

/** Some 700 entries. */
const storedBytesMax = 24_000;
/** Stands for this bolt in that setting. */
export const ownTable = "own";

export interface StoredTable {
  /** The key of a bolt, or `ownTable`. */
  readonly author: string;
  readonly incarnation: number;
  readonly table: AgentTable;
}

/** The text of the setting: as much of these tables as fits, without facts, and first the agents that do not check in. */
export function storedTablesText(tables: readonly StoredTable[]): string {
  const lines: string[] = [];
  let left = storedBytesMax;
  for (const { author, incarnation, table } of tables) {
    if (left <= entryBytes + author.length) break;
    const silent = table.byKey.filter(({ withinMs }) => withinMs === 0);
    const ordered = silent.concat(table.byKey.filter(({ withinMs }) => withinMs > 0));
    const numbered = ordered
      .slice(0, left / entryBytes)
      .map((entry, at) => ({ ...entry, serial: at + 1, facts: undefined, move: undefined }));
    const { entries, bytes } = entriesWithin(numbered, (left -= author.length));
    lines.push(`${author} ${incarnation} ${toHex(encodeEntries(entries))}`);
    left -= bytes;
  }
  return lines.join("\n");
}

/** The stored tables. One that cannot be read is left out: bolts and agents tell it again. */
export function storedTables(settings: ReadonlyMap<string, string>): readonly StoredTable[] {
  return (settings.get(settingNames.agentTables) ?? "").split("\n").flatMap((line) => {
    const [, author, incarnation, hex = ""] = /^(\w+) (\d+) ([0-9a-f]+)$/u.exec(line) ?? [];
    const entries = hex.length % 2 === 0 ? decodeEntries(fromHex(hex)) : [];
    if (author === undefined || entries instanceof Malformed) return [];
    const table = withEntries(noAgents, entries, entries.at(-1)?.serial ?? 0);
    return { author, incarnation: Number(incarnation), table };
  });
}
