/**
 * Notes that one run leaves for the next in the state directory, as JSON. A run goes on if they cannot be saved
 * (AG-19).
 */
import { join } from "node:path";
import { loadText, removeFile, saveFile, secretFileMode } from "../../adapters/os/files.ts";
import { Refused } from "../../adapters/os/refused.ts";

const fileBytesMax = 8_388_608;

/** A list of entries in one file, which exists only while there are any. */
export class RunNotes<Entry> {
  readonly entries: readonly Entry[];
  readonly #path: string;
  #text = "[]";

  /** Entries that cannot be read are left out. */
  constructor(stateFolder: string, name: string, isEntry: (value: Partial<Record<keyof Entry, unknown>>) => boolean) {
    this.#path = join(stateFolder, name);
    let read: unknown;
    try {
      this.#text = loadText(this.#path, fileBytesMax) ?? "[]";
      read = JSON.parse(this.#text);
    } catch (caught) {
      if (!(caught instanceof Refused || caught instanceof SyntaxError)) throw caught;
    }
    const all: readonly unknown[] = Array.isArray(read) ? read : [];
    this.entries = all.filter((one): one is Entry => typeof one === "object" && one !== null && isEntry(one));
  }

  /** Writes them unless the file has them already. */
  save(entries: readonly Entry[]): void {
    const text = JSON.stringify(entries);
    if (text === this.#text) return;
    try {
      if (entries.length === 0) removeFile(this.#path);
      else saveFile(this.#path, Buffer.from(text, "utf8"), secretFileMode);
      this.#text = text;
    } catch (caught) {
      if (!(caught instanceof Refused)) throw caught;
    }
  }
}
