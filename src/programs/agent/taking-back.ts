/**
 * Undoes what a guarded version has changed (kept-state.ts), at the start of a run of the earlier catalog:
 *
 *   stop, disable and mask the services that it started -> put entries and mounts back, the last first
 *   -> refresh what they notified -> unmask, start and enable the services that it stopped
 *
 * A run that is cut off leaves the rest to the next. That skips what is put back already: once a link or mount is as it
 * was, the paths behind it lead to other files. Whatever the run's own catalog says of a service, or has to refresh, is
 * left to that catalog.
 */
import { dirname } from "node:path";
import { Refused, systemCode } from "../../adapters/os/refused.ts";
import { sha256Hex } from "../../core/kernel/digest.ts";
import { quoted } from "../../core/kernel/text.ts";
import { fstabPath } from "../../core/policy/kinds/mount.ts";
import { resourceId, type Resource, type ServiceResource } from "../../core/policy/resource.ts";
import { pathOf } from "../../core/policy/subject.ts";
import type { Verdict } from "./apply-report.ts";
import { digestAt, withId } from "./keeping.ts";
import type { EntryNote, KeptNote, KeptState, MadeKind, MountNote, ServiceNote } from "./kept-state.ts";
import { checkResource, isRefreshable } from "./resources/behaviors.ts";
import type { ResourceContext } from "./resources/context.ts";
import {
  hasEntries,
  kindOf,
  linkTarget,
  makeEntryFolder,
  removeEntry,
  setFileRights,
  setFolderRights,
  statusOf,
  statusOfKind,
  writeLink,
} from "./resources/files/entry.ts";
import { loadCopy, putCopyBack } from "./resources/files/file-copy.ts";
import { MissingFolder, type EntryLocation } from "./resources/files/file-tree.ts";
import { putSettingBack } from "./resources/kernel/kernel-setting.ts";
import { announceFstab, changeMount } from "./resources/kernel/mounting.ts";
import type { PendingRefreshes } from "./resources/pending-refreshes.ts";
import { refusalLine, refusalOf } from "./resources/resource-refusal.ts";
import { restoreLabels, unlabeled } from "./resources/files/labels.ts";

/** The run that takes a version back. */
export interface UndoingRun {
  readonly ctx: ResourceContext;
  readonly refreshes: PendingRefreshes;
  /** Whether its own catalog is guarded. That has to find services as they were, to note them anew. */
  readonly isGuarded: boolean;
  apply(resource: Resource, mayRefresh: boolean): Promise<Verdict>;
  report(id: string, verdict: Verdict): void;
  isCanceled(): boolean;
}

/**
 * After so many tries that were cut off, no program of the version is run any more. One of them may be what ends the agent
 * or the machine, and no publish can take it out of the notes.
 */
const triesMax = 3;
const leftOut: Verdict = { result: "failed", detail: `left out, since reverting was interrupted ${triesMax} times` };

export async function takeBack(kept: KeptState, run: UndoingRun): Promise<void> {
  const isGivenUp = kept.markUndoing() >= triesMax;
  const notes = [...kept.notes().values()].sort((a, b) => a.place - b.place);
  const entries = notes.filter((note) => "path" in note);
  const services = notes.filter((note) => "name" in note);
  const own = new Map(run.ctx.catalog.map(withId));
  const settled = run.isGuarded ? new Map<string, Resource>() : own;
  const applyAll = async (resources: readonly Resource[], mayRefresh = false): Promise<void> => {
    for (const one of resources) {
      const verdict = isGivenUp ? leftOut : await run.apply(one, mayRefresh);
      if (verdict.result !== "ok") run.report(resourceId(one), verdict);
    }
  };
  const left = notes.filter((note) => !kept.isDone(note)).toReversed();
  for (const note of left.filter((one) => "name" in one)) {
    await applyAll(serviceAs(note, false, settled));
    if (!run.isCanceled()) kept.markDone(note);
  }
  const notified = new Map(entries.flatMap((note) => note.notified).map(withId));
  // The unit of a service that did not run may be gone in a moment.
  for (const { id, running } of services) if (running === false && !own.has(id)) notified.delete(id);
  run.refreshes.add([...notified.keys(), ...run.ctx.units.owedBy(entries, [...notified.values()])]);
  if (!isGivenUp) await oweOwnRefreshes(kept, run);
  // The copy of a file has its label.
  const fresh = unlabeled(
    entries.filter(({ old }) => old.kind === "directory" || old.kind === "symlink"),
    run.ctx,
  );
  await restoreTree(left, kept, run, isGivenUp);
  for (const note of entries) if (fresh.includes(note.path)) await relabel(note, run);
  if (run.ctx.tree.root === null && entries.flatMap(namesOf).includes(fstabPath)) await announceFstab(run.ctx);
  const locale = entries.find(({ id }) => id.startsWith("locale "));
  if (locale !== undefined && run.ctx.tree.root === null && !isGivenUp) await restoreLocales(locale, run);
  await applyAll(refreshesNow(notified, own), true);
  await applyAll(services.flatMap((note) => serviceAs(note, true, settled)));
  if (!run.isCanceled()) kept.discard();
}

/** The refreshes that the run's own catalog would not make, and those of its own that lead to one of them. */
function refreshesNow(notified: ReadonlyMap<string, Resource>, own: ReadonlyMap<string, Resource>): Resource[] {
  const due = new Map<string, Resource>();
  for (const [id, one] of [...notified].reverse()) {
    const ours = own.get(id);
    if (ours === undefined || !isRefreshable(ours)) due.set(id, refreshOf(one));
    else if (one.notify.some((next) => due.has(next))) due.set(id, ours);
  }
  return [...due.values()].reverse();
}

/** A resource of the catalog whose entry is put back finds nothing to change, and so would not notify by itself. */
async function oweOwnRefreshes(kept: KeptState, { ctx, refreshes }: UndoingRun): Promise<void> {
  const noted = new Set([...kept.notes().values()].filter((note) => "path" in note).flatMap(namesOf));
  for (const one of ctx.catalog) {
    if (!noted.has(pathOf(one) ?? "") || one.notify.every((id) => refreshes.has(id))) continue;
    // A check fails if the version has removed the folder, for example.
    const check = await checkResource(one, ctx, false).catch(() => null);
    if (check?.type !== "ok") refreshes.add(one.notify);
  }
}

function namesOf({ path, names = [] }: EntryNote): string[] {
  return [path, ...names];
}

/** A mount decides which files its paths lead to, so entries are put back between the mounts, as they were changed. */
async function restoreTree(
  notes: readonly KeptNote[],
  kept: KeptState,
  run: UndoingRun,
  isGivenUp: boolean,
): Promise<void> {
  let later: EntryNote[] = [];
  for (const note of notes) {
    if ("path" in note) later.push(note);
    if (!("mount" in note)) continue;
    restoreAll(later, kept, run);
    later = [];
    const verdict = isGivenUp ? leftOut : await restoreMount(note, run.ctx);
    if (verdict.result !== "failed") kept.markDone(note);
    run.report(note.id, verdict);
  }
  restoreAll(later, kept, run);
}

/** The resource that switches a service back on, or back off, as far as the catalog says nothing of that. */
function serviceAs(note: ServiceNote, isOn: boolean, own: ReadonlyMap<string, Resource>): ServiceResource[] {
  const ours = own.get(note.id);
  const wanted = (field: "running" | "enabled"): boolean | null =>
    note[field] === isOn && (ours?.kind !== "service" || ours[field] === null) ? isOn : null;
  const running = wanted("running");
  const enabled = wanted("enabled");
  // A start cannot wait for the catalog to lift the mask.
  const isMaskOurs = ours?.kind === "service" && (isOn ? ours.masked === true : ours.masked !== undefined);
  const mask = note.masked === !isOn && !isMaskOurs ? { masked: !isOn } : null;
  if ((running ?? enabled ?? mask) === null) return [];
  return [{ kind: "service", name: note.name, running, enabled, ...mask, dependsOn: [], notify: [] }];
}

/** A service is restarted only if it runs. */
function refreshOf(resource: Resource): Resource {
  const alone = { ...resource, dependsOn: [] };
  if (alone.kind !== "service") return alone;
  const { masked: _masked, ...service } = alone;
  return { ...service, running: null, enabled: null };
}

/** A database does not start without its locale, so one that is listed again is also generated again. */
async function restoreLocales({ id, path }: EntryNote, run: UndoingRun): Promise<void> {
  const { generateLocales } = await import("./resources/packages/locale.ts");
  try {
    await generateLocales(path, ["--keep-existing"], run.ctx);
  } catch (caught) {
    run.report(id, { result: "failed", detail: refusalLine(refusalOf(path, caught)) });
  }
}

async function relabel({ id, path }: EntryNote, run: UndoingRun): Promise<void> {
  try {
    await restoreLabels([path], false, run.ctx);
  } catch (caught) {
    run.report(id, { result: "failed", detail: refusalLine(refusalOf(path, caught)) });
  }
}

async function restoreMount({ at, mount }: MountNote, ctx: ResourceContext): Promise<Verdict> {
  try {
    await changeMount({ at, to: mount }, ctx.run);
    const state = mount === null ? "unmounted" : "mounted as it was";
    return { result: "changed", detail: `${at} is ${state}, since the version that changed it is taken back` };
  } catch (caught) {
    return { result: "failed", detail: refusalLine(refusalOf(at, caught)) };
  }
}

/**
 * One that fails is tried again after the others, which may have freed the disk or brought its folder back. If it still
 * fails when no other succeeds any more, its copy stays.
 */
function restoreAll(notes: readonly EntryNote[], kept: KeptState, run: UndoingRun): void {
  const failed = new Map<EntryNote, Verdict>();
  for (const note of notes) {
    const verdict = restore(note, kept, run.ctx);
    if (verdict === null || verdict.result === "changed") kept.markDone(note);
    if (verdict?.result === "failed") failed.set(note, verdict);
    else if (verdict !== null) run.report(note.id, verdict);
  }
  if (failed.size < notes.length) return restoreAll([...failed.keys()], kept, run);
  for (const [note, verdict] of failed) {
    const copy = kept.rescue(note.path);
    const detail = copy === null ? verdict.detail : `${verdict.detail}; the old content is kept in ${copy}`;
    run.report(note.id, { ...verdict, detail });
  }
}

/** Null if there was nothing to do. */
function restore(note: EntryNote, kept: KeptState, { tree }: ResourceContext): Verdict | null {
  try {
    return tree.within(note.path, (at) => {
      if (note.names !== undefined && tree.requireFolder(dirname(note.path)) !== dirname(note.path)) {
        if (note.old.kind === "absent" && note.replacedBy?.length === 0) return null;
        throw behindLink(note.path);
      }
      if (isTakenByOthers(at, note, kept.copyOf(note.path))) throw takenByOthers(note.path);
      if (note.digests?.includes(digestAt(at)) === false)
        return { result: "skipped", detail: `${note.path} is not put back, since others have edited it` };
      const detail = putBack(at, note, kept.copyOf(note.path));
      if (note.setting !== undefined) putSettingBack(note.setting);
      return detail === null ? null : { result: "changed", detail };
    });
  } catch (caught) {
    if (caught instanceof MissingFolder && note.old.kind === "absent") return null;
    if (systemCode(caught) === "ENOTEMPTY")
      return { result: "skipped", detail: `${note.path} stays, since others have put something into it` };
    return { result: "failed", detail: refusalLine(refusalOf(note.path, caught)) };
  }
}

function behindLink(path: string): Refused {
  const message = "A symbolic link has taken the place of a folder in this path, so nothing is reverted behind it.";
  return new Refused({ code: "PATH_TAKEN", message, value: path, next: `namei -l ${quoted(path)}` });
}

/**
 * Whether others have made or filled a file or link of the old kind since a version removed the old one. One that equals
 * the old one is not theirs, because the removal or an earlier undo may have been cut off.
 */
function isTakenByOthers(at: EntryLocation, { path, old, replacedBy, digests }: EntryNote, copy: string): boolean {
  const status = statusOf(at);
  if (replacedBy === undefined || status === null || kindOf(status) !== old.kind) return false;
  if (old.kind === "symlink") return !replacedBy.includes("symlink") && linkTarget(at) !== old.target;
  if (old.kind !== "file") return false;
  const isOwn = replacedBy.includes("file") && digests?.includes(digestAt(at)) !== false;
  return !isOwn && digestAt(at) !== sha256Hex(loadCopy(path, copy));
}

function takenByOthers(path: string): Refused {
  const message =
    "Something else has written to this path since the version removed the old entry, so it is not reverted.";
  return new Refused({ code: "PATH_TAKEN", message, value: path, next: `ls -ld ${quoted(path)}` });
}

function putBack(at: EntryLocation, { path, old, replacedBy }: EntryNote, copy: string): string | null {
  if (old.kind === "absent") {
    const status = statusOf(at);
    if (status === null || replacedBy?.some((made) => made === kindOf(status)) === false) return null;
    removeEntry(at, status.isDirectory() ? "directory" : "file");
    return `${path} is removed, since the version that added it is taken back`;
  }
  if (old.kind === "rights") {
    if (statusOfKind(at, "file") === null) return null;
    setFileRights(at, old.rights);
    return `${path} has its mode and owner again, since the version that changed them is taken back`;
  }
  // The copy is read first, so that nothing is removed for a file that cannot come back.
  const bytes = old.kind === "file" ? loadCopy(path, copy) : new Uint8Array(0);
  removeReplacement(at, replacedBy?.filter((made) => made !== old.kind) ?? []);
  const exists = statusOfKind(at, old.kind) !== null;
  if (old.kind === "file") putCopyBack(at, { old, bytes, copy, inPlace: old.inPlace });
  else if (old.kind === "symlink") writeLink(at, old.target, old);
  else (exists ? setFolderRights : makeEntryFolder)(at, old.rights);
  return `${path} is put back as it was, since the version that changed it is taken back`;
}

/** Removes an entry of another kind that a version has put here. One of others stays, and so does a filled folder. */
function removeReplacement(at: EntryLocation, made: readonly MadeKind[]): void {
  const status = statusOf(at);
  const kind = made.find((one) => status !== null && one === kindOf(status));
  if (kind !== undefined && (kind !== "directory" || !hasEntries(at))) removeEntry(at, kind);
}
