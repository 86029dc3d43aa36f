/**
 * Reads the table of settings, which also holds the pages of the removal log and may therefore have hundreds of
 * megabytes. It is read in parts, along its key. A start gets the pages as bytes, so that their text is never in memory
 * as a whole, and the buffers move to the server's thread without a copy.
 */
import type { RemovalPage } from "../../core/fleet-model/removal-page.ts";
import { pageSlotOf, storedPage } from "../../core/protocol/removals.ts";
import type { Connection } from "./connection.ts";
import { Columns } from "./columns.ts";
import type { PlainSetting, StoredRecords } from "./messages.ts";
import { readSetting } from "./records.ts";
import { queries } from "./schema.ts";
import { settingPrefixes } from "../../core/kernel/stored-settings.ts";

/** Settings that are read at once. The pages among them share one buffer. */
const partRecords = 128;

/** The result rows of the settings whose names follow `after`, in the order of their bytes. Empty: from the first. */
export function settingsAfter(connection: Connection, after: Uint8Array, limit: number): Iterable<unknown> {
  // No name lies between a name and the same one with a zero byte.
  const from = after.length === 0 ? after : Buffer.concat([after, Uint8Array.of(0)]);
  return connection.prepare(queries.settingsFrom).iterate(from, limit);
}

/**
 * Throws `DamagedRecord` at the first record whose checksum is wrong. The entries that are kept of other bolts' journals
 * are passed over: they are many, and have hashes that `audit verify` checks. So are the names of forgotten machines.
 */
export function readSettings(connection: Connection): Pick<StoredRecords, "settings" | "removalPages"> {
  const settings: PlainSetting[] = [];
  const removalPages = new Map<number, RemovalPage>();
  for (let after: string | undefined = ""; after !== undefined;) {
    const found: unknown[] = [...settingsAfter(connection, Buffer.from(after), partRecords)];
    const part: PlainSetting[] = found.filter((one) => unloadedPrefixOf(nameIn(one)) === undefined).map(readSetting);
    const pages = new Map<number, string>();
    for (const setting of part) {
      const slot = pageSlotOf(setting.name);
      if (slot === null) settings.push(setting);
      else pages.set(slot, setting.value);
    }
    decodePages(pages, removalPages);
    after = found.length < partRecords ? undefined : nameIn(found.at(-1));
    const prefix = unloadedPrefixOf(after ?? "");
    if (prefix !== undefined) after = `${prefix}~`;
  }
  return removalPages.size === 0 ? { settings } : { settings, removalPages };
}

function unloadedPrefixOf(name: string): string | undefined {
  return [settingPrefixes.keptEntry, settingPrefixes.lastName].find((prefix) => name.startsWith(prefix));
}

function nameIn(found: unknown): string {
  return Buffer.from(new Columns("setting", found).bytes("name")).toString();
}

function decodePages(texts: ReadonlyMap<number, string>, into: Map<number, RemovalPage>): void {
  const size = [...texts.values()].reduce((sum, text) => sum + Buffer.byteLength(text, "base64"), 0);
  const bytes = new Uint8Array(size);
  const writer = Buffer.from(bytes.buffer);
  let at = 0;
  for (const [slot, text] of texts) {
    const end = at + writer.write(text, at, "base64");
    into.set(slot, storedPage(bytes.subarray(at, end)));
    at = end;
  }
}

/** The buffers of the pages, each once. */
export function buffersOf({ removalPages }: StoredRecords): ArrayBuffer[] {
  const buffers = new Set(Array.from(removalPages?.values() ?? [], ({ payload }) => payload.buffer));
  return [...buffers].filter((buffer) => buffer instanceof ArrayBuffer);
}
