/**
 * Detects two resources that undo each other, such as a command that rewrites a managed file, so that they do not
 * change the machine in every run. Before and after each change, the resources that it might undo are checked. One
 * occurrence is no fault: a package may overwrite a file when it is installed. The later resource in the catalog wins.
 *
 *   changed --undone--> noted --undone by the same in the next run--> a fault, from then on
 *     the other one comes later and has nothing to do -> held: fails, and nothing is touched
 *     else                                            -> applied, fails, and notifies nothing
 */
import { statSync } from "node:fs";
import { basename } from "node:path/posix";
import { resourceId, type Resource } from "../../core/policy/resource.ts";
import { pathOf } from "../../core/policy/subject.ts";
import { escapeUnsafe } from "../../core/kernel/text.ts";
import type { ApplyReport } from "./apply-report.ts";
import { checkResource } from "./resources/behaviors.ts";
import { isInEffect, type ResourceContext } from "./resources/context.ts";
import { refusalLine } from "./resources/resource-refusal.ts";
import { entryId } from "./resources/files/state-entries.ts";
import { RunNotes } from "./run-notes.ts";

/**
 * The time that one run may spend on these checks. The `repeated` limit applies around a resource that the previous run
 * has noted too, which makes a conflict likely; `first` applies around all others.
 */
const lookingMs = { first: 1_500, repeated: 20_000 } as const;

interface Undone {
  /** The id of the resource that undid it. */
  readonly by: string;
  /** The two are known to conflict in every run, and not just once. */
  readonly isFault: boolean;
}

/** A resource that the previous run changed, or that undid another or was undone in it. */
interface Note extends Partial<Undone> {
  readonly id: string;
  /** The fingerprint of the catalog. Notes about another catalog are ignored. */
  readonly catalog: string;
}

export interface UndoingOptions {
  readonly stateFolder: string;
  readonly fingerprint: string;
  /** An operator has asked for this run, perhaps after mending the machine, so every resource is applied. */
  readonly isRetry: boolean;
}

interface Entry {
  readonly id: string;
  /** The position in the catalog. */
  readonly at: number;
  readonly resource: Resource;
  readonly path: string | null;
}

export class Undoing {
  readonly #options: UndoingOptions;
  readonly #ctx: ResourceContext;
  readonly #notes: RunNotes<Note>;
  /** The notes of the previous run, by resource id. */
  readonly #before: ReadonlyMap<string, Note>;
  readonly #changed = new Set<string>();
  /** The resources that were undone in this run, by id. */
  readonly #undone = new Map<string, Undone>();
  /** The notifications that this run has kept back, by the id of the resource that would have sent them. */
  readonly #withheld = new Map<string, readonly string[]>();
  /** Made at the first change, so that a run without one costs nothing. */
  #index: CatalogIndex | undefined;
  #spentMs = 0;

  constructor(options: UndoingOptions, ctx: ResourceContext) {
    this.#options = options;
    this.#ctx = ctx;
    const isNote = ({ id, catalog }: Partial<Record<keyof Note, unknown>>): boolean =>
      typeof id === "string" && catalog === options.fingerprint;
    this.#notes = new RunNotes<Note>(options.stateFolder, "changes", isNote);
    this.#before = new Map(this.#notes.entries.map((note) => [note.id, note]));
  }

  /**
   * Returns the error text if the resource is to be left alone, and null if it is to be applied. It is left alone if it
   * differs, and a later resource that is known to undo it is as wanted: applying it would only restart the fight.
   */
  async hold(id: string): Promise<string | null> {
    const { by, isFault } = this.#before.get(id) ?? {};
    if (by === undefined || isFault !== true || this.#options.isRetry) return null;
    const own = this.#entry(id);
    const other = this.#entry(by);
    if (own === undefined || other === undefined || other.at < own.at) return null;
    if (!this.#mayMeet(own, other) || (await this.#holds(own)) || !(await this.#holds(other))) return null;
    this.#undone.set(id, { by, isFault });
    return faultText(id, by);
  }

  /**
   * Whether a resource that is known to be undone must not notify others yet, which would restart a service in every
   * run. If so, `notify` is recorded, and `finish` returns it should the change last after all.
   */
  withholds(id: string, notify: readonly string[]): boolean {
    // A notified resource may be the one that undoes it, so a retry has to send its notifications.
    if (this.#options.isRetry || (this.#undone.get(id) ?? this.#before.get(id))?.isFault !== true) return false;
    this.#withheld.set(id, notify);
    return true;
  }

  /** Makes a change, and notes what it undid. Throws what the change throws. */
  async watch(id: string, change: () => void | Promise<void>): Promise<void> {
    const own = this.#entry(id);
    if (own === undefined) return change();
    const limitMs = this.#before.has(id) ? lookingMs.repeated : lookingMs.first;
    const holding: Entry[] = [];
    for (const other of this.#suspects(own)) {
      if (this.#spentMs > limitMs) break;
      const startedAt = performance.now();
      if (other !== own && this.#mayMeet(own, other) && (await this.#holds(other))) holding.push(other);
      // The check after the change will take as long.
      this.#spentMs += 2 * (performance.now() - startedAt);
    }
    await change();
    this.#changed.add(id);
    for (const other of holding) {
      if (await this.#holds(other)) continue;
      // Two lines may displace each other just once. Any other two resources with one path conflict in every run.
      const isCertain =
        [own, other].every(({ path }) => path !== null) &&
        [own, other].some(({ resource }) => resource.kind !== "line");
      this.#undone.set(other.id, { by: id, isFault: isCertain || this.#before.get(other.id)?.by === id });
    }
  }

  /** Called when a condition on a path has added a resource to the run, or taken one out. */
  onCatalogChanged(): void {
    this.#index = undefined;
  }

  /** Adds what was undone to the report and saves it; returns the notifications that were withheld without need. */
  finish(report: ApplyReport): readonly string[] {
    const catalog = this.#options.fingerprint;
    const notes = new Map<string, Note>([...this.#changed].map((id) => [id, { id, catalog }]));
    for (const [id, { by, isFault }] of this.#undone) {
      const isLater = (this.#entry(id)?.at ?? 0) > (this.#entry(by)?.at ?? 0);
      // If two resources undo each other, only the earlier one reports it.
      if (isLater && this.#undone.get(by)?.by === id) continue;
      notes.set(id, { id, catalog, by, isFault });
      if (!notes.has(by)) notes.set(by, { id: by, catalog });
      if (isFault) report.fail(id, faultText(id, by));
      else report.remark(id, escapeUnsafe(`${isLater ? "it had been" : "then"} undone by ${by}`));
    }
    this.#notes.save([...notes.values()]);
    return [...this.#withheld].flatMap(([id, notify]) =>
      this.#changed.has(id) && !this.#undone.has(id) ? notify : [],
    );
  }

  /** The resources that a change might undo in every run. */
  *#suspects(own: Entry): Generator<Entry> {
    const { byName, pathless } = this.#indexed();
    if (own.path !== null) {
      // A link at the end of a path is never followed, so two paths to one entry have the same base name.
      for (const other of byName.get(basename(own.path)) ?? [])
        if (other.at < own.at || this.#before.has(other.id)) yield other;
      if (this.#before.has(own.id)) yield* pathless.filter(({ id }) => this.#before.has(id));
      return;
    }
    for (const id of this.#before.keys()) {
      const other = this.#entry(id);
      if (other !== undefined) yield other;
    }
    const { kind } = own.resource;
    for (const id of this.#changed) {
      const other = this.#before.has(id) ? undefined : this.#entry(id);
      // Checking a resource without a path starts programs, so only likely ones are checked.
      if (other !== undefined && (other.path !== null || kind === "command" || kind === other.resource.kind))
        yield other;
    }
  }

  /** Whether two resources may touch the same thing. False for two paths that lead into different folders. */
  #mayMeet(one: Entry, other: Entry): boolean {
    if (one.path === null || other.path === null) return true;
    const folderOf = (path: string): string =>
      this.#ctx.tree.within(path, (at) => entryId(statSync(at.systemPath("."))));
    try {
      return folderOf(one.path) === folderOf(other.path);
    } catch {
      // The resource itself reports why its path cannot be resolved.
      return false;
    }
  }

  /** Whether the machine is as the resource wants it. */
  async #holds({ resource }: Entry): Promise<boolean> {
    try {
      return isInEffect(await checkResource(resource, this.#ctx, false));
    } catch {
      // A resource whose check fails does not match the machine.
      return false;
    }
  }

  #entry(id: string): Entry | undefined {
    return this.#indexed().byId.get(id);
  }

  #indexed(): CatalogIndex {
    return (this.#index ??= indexOf(this.#ctx.catalog));
  }
}

interface CatalogIndex {
  readonly byId: Map<string, Entry>;
  /** The resources with a path, by its base name. */
  readonly byName: Map<string, Entry[]>;
  readonly pathless: Entry[];
}

function indexOf(catalog: readonly Resource[]): CatalogIndex {
  const index: CatalogIndex = { byId: new Map(), byName: new Map(), pathless: [] };
  for (const [at, resource] of catalog.entries()) {
    const entry = { id: resourceId(resource), at, resource, path: pathOf(resource) };
    index.byId.set(entry.id, entry);
    const list = entry.path === null ? index.pathless : (index.byName.get(basename(entry.path)) ?? []);
    list.push(entry);
    if (entry.path !== null) index.byName.set(basename(entry.path), list);
  }
  return index;
}

function faultText(id: string, by: string): string {
  const message = `The policy contradicts itself on this machine: ${id} is undone by ${by} whenever both are applied.`;
  const remedy = id.startsWith("archive ")
    ? "leave those paths out of the archive with `except`"
    : "change one of them";
  return refusalLine({ code: "POLICY_CONFLICT", message, next: `${remedy}, then run vigocli config publish` });
}
