/** Reads the names of forgotten machines from the table of settings. A damaged one is left out, as a damaged run is. */
import type { EnvoyId } from "../../core/kernel/id.ts";
import { settingPrefixes } from "../../core/kernel/stored-settings.ts";
import {
  namesakesMax,
  parseLastName,
  wasCalled,
  type LastName,
  type UnusedNamesPage,
  type UnusedNamesQuery,
} from "../../core/protocol/last-names.ts";
import type { Connection } from "./connection.ts";
import { DamagedRecord } from "./columns.ts";
import { readSetting } from "./records.ts";
import { isKeyBeginning } from "../../core/fleet-model/record.ts";

/** Commits wait while names are read, and a label such as `com` is in all of them. */
const candidatesMax = 20 * namesakesMax;
const select = "SELECT CAST(name AS BLOB) AS name, CAST(value AS BLOB) AS value, checksum FROM setting";
const following = `setting.name > '${settingPrefixes.lastName}' || ? AND setting.name < '${settingPrefixes.lastName}~'`;
const key = `substr(setting.name, ${settingPrefixes.lastName.length + 1})`;

export function lastNameReader(connection: Connection): (envoy: EnvoyId) => LastName | undefined {
  const statement = connection.prepare(`${select} WHERE setting.name = ?`);
  return (envoy) => statement.all(settingPrefixes.lastName + envoy).flatMap(readLastName)[0];
}

/** The forgotten machines that were called so. No index has the names, so SQLite passes over all of them. */
export function namesakesOf(connection: Connection, text: string): EnvoyId[] {
  // LIKE is the cheap test. The next one keeps parts of words from filling the limit.
  const hasWords = "instr(' ' || replace(lower(setting.value), '.', ' ') || ' ', ?)";
  const sql = `${select} WHERE ${following} AND (setting.value LIKE ? AND ${hasWords} OR setting.name LIKE ?)
    ORDER BY setting.name LIMIT ${candidatesMax}`;
  const keys = isKeyBeginning(text) ? `${settingPrefixes.lastName}${text}%` : "";
  const found = connection.prepare(sql).all("", `%${text}%`, ` ${text.replaceAll(".", " ")} `, keys);
  const namesakes = found.flatMap(readLastName).filter((one) => wasCalled(one, text));
  return namesakes.slice(0, namesakesMax).map(({ envoy }) => envoy);
}

export function loadUnusedNames(connection: Connection, { after, limit }: UnusedNamesQuery): UnusedNamesPage {
  const sql = `SELECT ${key} AS key, EXISTS (SELECT 1 FROM run WHERE envoy = unhex(${key})) AS used FROM setting
    WHERE ${following} ORDER BY setting.name LIMIT ?`;
  const found = connection.prepare(sql).all(after, limit) as { key: string; used: number }[];
  const keys = found.filter(({ used }) => used === 0).map((one) => one.key);
  return { type: "unused-names", keys, next: found[limit - 1]?.key ?? null };
}

function readLastName(columns: unknown): LastName | [] {
  try {
    const { name, value } = readSetting(columns);
    return parseLastName(name.slice(settingPrefixes.lastName.length), value) ?? [];
  } catch (caught) {
    if (caught instanceof DamagedRecord) return [];
    throw caught;
  }
}
