/**
 * Pending refreshes: ids of resources that were notified of a change and not refreshed yet. They are on disk before the
 * change is made, so that a crash between a file and the restart of its service loses neither (RS-3). A dry run keeps
 * them in memory.
 */
import { existsSync, readdirSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { resourceLimits } from "../../../core/policy/resource-limits.ts";
import { loadText, removeFile, saveFile, secretFileMode } from "../../../adapters/os/files.ts";
import { Refused } from "../../../adapters/os/refused.ts";

const fileBytesMax = 8_388_608;

/** Keeps pending refreshes between runs. `save` returns when they are on disk; both throw `Refused`. */
export interface RefreshStore {
  readonly load: () => readonly string[];
  readonly save: (ids: readonly string[]) => void;
}

/** Refreshes that could not be saved in any form, by the path of their file. They last as long as this process. */
const unsaved = new Map<string, readonly string[]>();

/**
 * A store in one file; an unreadable file counts as empty, and is replaced. A full disk must not keep back the change
 * that would free it (RS-3): then each id is the name of an empty file beside it, which takes no block.
 */
export function refreshesInFile(path: string): RefreshStore {
  return {
    load: () => unsaved.get(path) ?? [...readIds(loadText(path, fileBytesMax) ?? "[]"), ...markersOf(path).values()],
    save: (ids) => {
      try {
        if (ids.length === 0) removeFile(path);
        else saveFile(path, Buffer.from(`${JSON.stringify(ids)}\n`, "utf8"), secretFileMode);
        for (const marker of markersOf(path).keys()) removeFile(marker);
      } catch (caught) {
        if (!(caught instanceof Refused) || caught.refusal.code !== "STORAGE_READONLY") throw caught;
        if (!saveMarkers(path, ids)) return void unsaved.set(path, ids);
      }
      unsaved.delete(path);
    },
  };
}

/** The ids by the paths of their empty files. */
function markersOf(path: string): ReadonlyMap<string, string> {
  const folder = dirname(path);
  const prefix = `${basename(path)}+`;
  const names = existsSync(folder) ? readdirSync(folder).filter((name) => name.startsWith(prefix)) : [];
  return new Map(
    names.map((name) => [join(folder, name), Buffer.from(name.slice(prefix.length), "base64url").toString()]),
  );
}

/** Saves each id as the name of an empty file. Returns false if the disk refuses even that. */
function saveMarkers(path: string, ids: readonly string[]): boolean {
  try {
    for (const [marker, id] of markersOf(path)) if (!ids.includes(id)) removeFile(marker);
    for (const id of ids)
      saveFile(`${path}+${Buffer.from(id).toString("base64url")}`, new Uint8Array(), secretFileMode);
    removeFile(path);
    return true;
  } catch (caught) {
    if (caught instanceof Refused) return false;
    throw caught;
  }
}

/** An entry that notes a cause of a refresh, and ends with that refresh. It notifies nothing by itself. */
export function withCause(id: string, cause: string): string {
  return `${id}\0${cause}`;
}

function ownerOf(entry: string): string {
  return entry.split("\0", 1)[0] ?? entry;
}

export class PendingRefreshes {
  readonly #save: (ids: readonly string[]) => void;
  #ids: ReadonlySet<string>;

  private constructor(ids: readonly string[], save: (ids: readonly string[]) => void) {
    this.#ids = new Set(ids);
    this.#save = save;
  }

  static load(store: RefreshStore, dryRun: boolean): PendingRefreshes {
    return new PendingRefreshes(store.load(), dryRun ? () => undefined : store.save);
  }

  has(id: string): boolean {
    return this.#ids.has(id);
  }

  causesOf(id: string): readonly string[] {
    const prefix = withCause(id, "");
    return [...this.#ids].filter((entry) => entry.startsWith(prefix)).map((entry) => entry.slice(prefix.length));
  }

  /** Adds refreshes, on disk; returns those that were not pending before. */
  add(ids: readonly string[]): readonly string[] {
    const fresh = ids.filter((id) => !this.#ids.has(id));
    if (fresh.length > 0) this.#replace(new Set([...this.#ids, ...fresh]));
    return fresh;
  }

  /** Takes back what `add` has returned. */
  withdraw(added: readonly string[]): void {
    this.#keep((entry) => !added.includes(entry));
  }

  /** The resource was refreshed, or needs no refresh after all. */
  remove(id: string): void {
    const prefix = withCause(id, "");
    this.#keep((entry) => entry !== id && !entry.startsWith(prefix));
  }

  /** Forgets resources that left the catalog. */
  keepOnly(ids: readonly string[]): void {
    const known = new Set(ids);
    this.#keep((entry) => known.has(ownerOf(entry)));
  }

  #keep(stays: (entry: string) => boolean): void {
    const rest = [...this.#ids].filter(stays);
    if (rest.length < this.#ids.size) this.#replace(new Set(rest));
  }

  #replace(ids: ReadonlySet<string>): void {
    this.#save([...ids]);
    this.#ids = ids;
  }
}

function readIds(text: string): readonly string[] {
  try {
    const value: unknown = JSON.parse(text);
    if (!Array.isArray(value)) return [];
    return value.filter((id): id is string => typeof id === "string").slice(0, resourceLimits.resources);
  } catch {
    return [];
  }
}
