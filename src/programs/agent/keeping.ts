/** Notes what each change of a guarded run is about to replace (kept-state.ts), so that taking-back.ts can undo it. */
import { basename, dirname, join } from "node:path";
import { Refused, systemCode } from "../../adapters/os/refused.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { fileLimits } from "../../core/policy/file-source.ts";
import { irreversibleKinds } from "../../core/policy/irreversible.ts";
import {
  leavesContent,
  resourceId,
  type KindName,
  type Resource,
  type ServiceResource,
} from "../../core/policy/resource.ts";
import { pathOf } from "../../core/policy/subject.ts";
import type { EntryNote, KeptState, MountNote, OldEntry } from "./kept-state.ts";
import { isRefreshable } from "./resources/behaviors.ts";
import type { CheckResult, EntryChange, ResourceContext, ServiceState } from "./resources/context.ts";
import { modeBits } from "./resources/files/attributes.ts";
import { digestOfEntry, kindOf, linkTarget, statusOf } from "./resources/files/entry.ts";
import { loadCopy, saveCopy } from "./resources/files/file-copy.ts";
import { MissingFolder, type EntryLocation } from "./resources/files/file-tree.ts";
import { liveValue } from "./resources/kernel/kernel-setting.ts";
import { mountAt } from "./resources/kernel/mounting.ts";
import { refusalOf } from "./resources/resource-refusal.ts";

export interface KeepingOptions {
  readonly key: string;
  /** The resources of the earlier catalog. They are read at the first change. */
  readonly before: () => readonly Resource[];
}

type Change = CheckResult & { type: "differs" };

/** The most paths of one change that are noted. Each note is synced to the disk by itself. */
const entriesMax = 1_000;

/** The kinds that keep lines in a file which others edit too. */
const editingKinds: ReadonlySet<KindName> = new Set(["line", "mount", "locale"]);

/** Whether its changes leave the content of existing files alone. */
function changesOnlyRights(resource: Resource): boolean {
  return leavesContent(resource) || (resource.kind === "paths" && resource.ensure === "present");
}

/** The digest of the content with which a file is made, also if that is yet to be fetched. */
function firstDigest(resource: Resource, entry: EntryChange): string {
  if (entry.kind === "file" && entry.bytes !== null) return sha256Hex(entry.bytes);
  return resource.kind === "file" ? (resource.source?.digest ?? resource.sha256?.toLowerCase() ?? "") : "";
}

/** Even a service that the version leaves as it was may die of a refresh, and without `running` no catalog starts it. */
function stateToKeep(
  { running }: ServiceResource,
  { serviceBefore }: Change,
  isDrift: boolean,
): Partial<ServiceState> | undefined {
  if (!isDrift) return serviceBefore;
  return running === null ? { running: serviceBefore?.running ?? null } : undefined;
}

export class Keeping {
  readonly #kept: KeptState;
  readonly #options: KeepingOptions;
  readonly #ctx: ResourceContext;
  #before: ReadonlySet<string> | undefined;
  #byId: ReadonlyMap<string, Resource> | undefined;
  /** The notes that the last call of `keep` has begun. */
  #fresh: EntryNote[] = [];
  /** The notes that it has altered, as they were before, each with the stamp that its entry had. */
  #altered: { readonly note: EntryNote; readonly stamp: string | null }[] = [];
  #freshMount: MountNote | undefined;

  constructor(kept: KeptState, options: KeepingOptions, ctx: ResourceContext) {
    this.#kept = kept;
    this.#options = options;
    this.#ctx = ctx;
  }

  /**
   * Called before a change. Returns a remark if the old state cannot be kept. The change is made all the same, since it
   * may be the one that frees a full disk.
   */
  keep(id: string, resource: Resource, change: Change): string | null {
    this.#fresh = [];
    this.#altered = [];
    this.#freshMount = undefined;
    if (irreversibleKinds.has(resource.kind) || (change.serviceBefore ?? change.leaves ?? pathOf(resource)) === null)
      return null;
    try {
      this.#kept.open(this.#options.key);
      this.#before ??= new Set(this.#options.before().map((one) => JSON.stringify(one)));
      // The repair of drift by a resource that the version leaves as it was is none of its doing.
      const isDrift = this.#before.has(JSON.stringify(resource));
      if (resource.kind === "service") this.#keepService(id, resource.name, stateToKeep(resource, change, isDrift));
      const isNoted = (path: string): boolean => this.#kept.notes().has(this.#realPath(path));
      const entries = (change.leaves ?? []).filter(({ path }) => !isDrift || isNoted(path));
      if (entries.length > entriesMax) return `it cannot be taken back: it changes more than ${entriesMax} paths`;
      for (const entry of entries) this.#keepEntry(id, resource, entry, change);
      if (change.mountChange !== undefined && !isDrift && !this.#kept.notes().has(id)) {
        const { at, from } = change.mountChange;
        this.#freshMount = { id, place: this.#kept.notes().size, at, mount: from };
        this.#kept.save(this.#freshMount);
      }
      return null;
    } catch (caught) {
      return `it cannot be taken back: ${refusalOf(pathOf(resource) ?? id, caught).message.replace(/\.$/u, "")}`;
    }
  }

  /**
   * Called when that change has failed, as when a `check` has refused the file. An undo must not write over or remove what
   * the version has never touched, nor restart what that notifies.
   */
  forgetUnchanged(): void {
    try {
      for (const { note, stamp } of this.#altered) if (this.#at(note.path, stampAt) === stamp) this.#kept.save(note);
      const fresh = this.#freshMount;
      if (fresh?.mount === null && mountAt(fresh.at) === null) this.#kept.forget(fresh.id);
      for (const note of this.#fresh.toReversed()) {
        if (this.#at(note.path, (at) => this.#isAsNoted(at, note)) === false) return;
        this.#kept.forget(note.path);
      }
    } catch (caught) {
      if (!(caught instanceof Refused) && systemCode(caught) === undefined) throw caught;
    }
  }

  #isAsNoted(at: EntryLocation, { path, old, setting }: EntryNote): boolean {
    if (setting !== undefined && liveValue(setting.key) !== setting.value) return false;
    const status = statusOf(at);
    if (old.kind === "symlink") return status?.isSymbolicLink() === true && linkTarget(at) === old.target;
    if (status === null || !("rights" in old)) return status === null && old.kind === "absent";
    if (old.kind === "directory") return false;
    const { mode, uid, gid } = old.rights;
    const hasRights = (status.mode & modeBits) === mode && status.uid === uid && status.gid === gid;
    return hasRights && (old.kind === "rights" || digestAt(at) === sha256Hex(loadCopy(path, this.#kept.copyOf(path))));
  }

  #keepService(id: string, name: string, serviceBefore: Partial<ServiceState> | undefined): void {
    const notes = this.#kept.notes();
    const known = notes.get(id);
    const earlier = known !== undefined && "name" in known ? known : undefined;
    const first = (field: keyof ServiceState): boolean | null => earlier?.[field] ?? serviceBefore?.[field] ?? null;
    const state = { running: first("running"), enabled: first("enabled"), masked: first("masked") };
    if ((["running", "enabled", "masked"] as const).some((field) => state[field] !== (earlier?.[field] ?? null)))
      this.#kept.save({ id, place: earlier?.place ?? notes.size, name, ...state });
  }

  #keepEntry(id: string, resource: Resource, entry: EntryChange, { settingBefore }: Change): void {
    const path = this.#realPath(entry.path);
    const notes = this.#kept.notes();
    const known = notes.get(path);
    const earlier = known !== undefined && "path" in known ? known : undefined;
    const status = this.#at(path, statusOf);
    const isMissing = status === null;
    const isOfOthers = !isMissing && earlier?.replacedBy?.some((made) => made === kindOf(status)) === false;
    // An entry of others at a path that had none is kept like any old entry.
    const first = isOfOthers && earlier.old.kind === "absent" && entry.kind !== "absent" ? undefined : earlier;
    const old = this.#firstOf(path, resource, first?.old);
    const notified = new Map([...(earlier?.notified ?? []), ...this.#notifiedBy(resource)].map(withId));
    // An entry that is there already may be one of others, whose rights or lines the version only changes.
    const isWhole = entry.kind !== "directory" && !changesOnlyRights(resource) && !editingKinds.has(resource.kind);
    const isMade = (isMissing || (isOfOthers && isWhole)) && entry.kind !== "absent" && old.kind !== "rights";
    const standing = isMissing || entry.kind === "absent" ? [] : first?.replacedBy;
    const note = {
      id: earlier?.id ?? id,
      place: earlier?.place ?? notes.size,
      path,
      names: [...new Set([...(earlier?.names ?? []), entry.path])],
      old,
      replacedBy: isMade ? [entry.kind] : standing,
      setting: earlier?.setting ?? settingBefore,
      notified: [...notified.values()],
    };
    if (earlier === undefined) this.#fresh.push(note);
    // The kernel's value may have changed even if the file has not.
    else this.#altered.push({ note: { ...earlier, setting: note.setting }, stamp: this.#at(path, stampAt) });
    // Others write the content of such a file, so one that was made is removed only while it is as it was made.
    const digests = isMade && changesOnlyRights(resource) ? ["", firstDigest(resource, entry)] : earlier?.digests;
    if (changesOnlyRights(resource)) return this.#kept.save(digests === undefined ? note : { ...note, digests });
    if (!editingKinds.has(resource.kind) || entry.kind !== "file" || entry.bytes === null) return this.#kept.save(note);
    const current = this.#at(path, digestAt) ?? "";
    const isOwn = earlier?.digests?.includes(current) ?? true;
    // The change may fail or be cut off, so the present content counts too.
    this.#kept.save({ ...note, digests: isOwn ? [current, sha256Hex(entry.bytes)] : [] });
  }

  /** The entry as it was before the version. `noted`: what an earlier change has kept of it. */
  #firstOf(path: string, resource: Resource, noted: OldEntry | undefined): OldEntry {
    if (noted !== undefined && (noted.kind !== "rights" || changesOnlyRights(resource))) return noted;
    const now = this.#at(path, (at) => this.#oldOf(at, resource)) ?? { kind: "absent" };
    return noted !== undefined && now.kind === "file" ? { ...now, rights: noted.rights } : now;
  }

  #oldOf(at: EntryLocation, resource: Resource): OldEntry {
    const status = statusOf(at);
    if (status === null) return { kind: "absent" };
    if (status.isSymbolicLink()) return { kind: "symlink", target: linkTarget(at), uid: status.uid, gid: status.gid };
    const rights = { mode: status.mode & modeBits, uid: status.uid, gid: status.gid };
    if (status.isDirectory()) return { kind: "directory", rights };
    if (changesOnlyRights(resource)) return { kind: "rights", rights };
    const inPlace = "inPlace" in resource && resource.inPlace === true;
    // A larger file gets no copy at all, and a refusal of its own.
    if (status.size <= fileLimits.bytes) this.#kept.reserve(at.path, status.size);
    return { kind: "file", inPlace, ...saveCopy(at, this.#kept.copyOf(at.path)).old };
  }

  /** The path without links in its folders, since those may lead elsewhere by the time of an undo. */
  #realPath(path: string): string {
    try {
      return join(this.#ctx.tree.requireFolder(dirname(path)), basename(path));
    } catch (caught) {
      if (caught instanceof MissingFolder) return join(this.#realPath(dirname(path)), basename(path));
      throw caught;
    }
  }

  /** Null if the folder of the path is missing. */
  #at<T>(path: string, use: (at: EntryLocation) => T): T | null {
    try {
      return this.#ctx.tree.within(path, use);
    } catch (caught) {
      if (caught instanceof MissingFolder) return null;
      throw caught;
    }
  }

  /** In the order of the catalog. */
  #notifiedBy({ notify }: Resource): readonly Resource[] {
    if (notify.length === 0) return [];
    const { catalog } = this.#ctx;
    this.#byId ??= new Map(catalog.map(withId));
    const ids = new Set(notify);
    const found: Resource[] = [];
    for (const id of ids) {
      const other = this.#byId.get(id);
      if (other === undefined || !isRefreshable(other)) continue;
      found.push(other);
      for (const next of other.notify) ids.add(next);
    }
    return found.sort((a, b) => catalog.indexOf(a) - catalog.indexOf(b));
  }
}

/** Tells whether an entry has changed; null if there is none. A failed check writes it anew, so its content counts. */
function stampAt(at: EntryLocation): string | null {
  const status = statusOf(at);
  if (status === null) return null;
  if (status.isSymbolicLink()) return [status.mode, status.uid, status.gid, linkTarget(at)].join();
  const content = status.isFile() && status.size <= fileLimits.bytes ? digestAt(at) : status.ctimeMs;
  return [status.mode, status.uid, status.gid, content].join();
}

/** The digest of a file; empty for any other entry. */
export function digestAt(at: EntryLocation): string {
  const status = statusOf(at);
  return status?.isFile() === true ? digestOfEntry(at, status.size) : "";
}

export function withId(resource: Resource): readonly [string, Resource] {
  return [resourceId(resource), resource];
}
