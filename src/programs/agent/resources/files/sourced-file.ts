/**
 * A `file` resource with a `source`: the catalog has only the digest and size of the content, and bolts have the bytes.
 * Digest and size are enough for the check. To write the file, the bytes are taken from the file itself when only its
 * rights differ, else from the agent's cache, else from a bolt.
 */
import type { Stats } from "node:fs";
import { countText } from "../../../../adapters/wording/amount-text.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { resourceLimits } from "../../../../core/policy/resource-limits.ts";
import { fileLimits, sourcesIn } from "../../../../core/policy/file-source.ts";
import type { FileResource, FileSource } from "../../../../core/policy/resource.ts";
import { checkPath, ok, type CheckResult, type ResourceContext } from "../context.ts";
import { contentDiff, contentSummary } from "./difference.ts";
import { digestOfEntry, readEntry, statusOfKind } from "./entry.ts";
import type { EntryLocation } from "./file-tree.ts";
import { previewOf, writingOf } from "./file.ts";
import { newFileMode, newModeOf, requirePrivate } from "./secret-mode.ts";
import { modeText, requireSettableRights, rightsDifferences, rightsFor, wantedRights } from "./ownership.ts";
import { isContentOf } from "./source-cache.ts";
import { requireRoomAt } from "./room.ts";

/** Larger files are not compared line by line. */
const comparedBytes = resourceLimits.contentBytes;

interface Found {
  readonly status: Stats;
  readonly isSame: boolean;
  /** The current content, if it differs and is small enough to compare. */
  readonly bytes: Uint8Array | null;
}

export async function checkSourcedFile(
  resource: FileResource,
  source: FileSource,
  ctx: ResourceContext,
): Promise<CheckResult> {
  const { path } = resource;
  const wanted = await wantedRights(resource, ctx);
  return checkPath(ctx, path, "present", (location) => {
    const found = location === null ? null : lookAt(location, source, ctx);
    let rights = rightsFor(wanted, found?.status ?? null, newFileMode);
    const others = found === null ? [] : rightsDifferences(rights, found.status);
    const isSame = found?.isSame === true;
    const known = (): Uint8Array | null => (isSame ? ownContent(path, source, ctx) : heldContent(source, ctx));
    if (source.size <= comparedBytes) requirePrivate(resource, wanted, found?.status ?? null, known, ctx);
    if (isSame && others.length === 0) return ok;
    requireSettableRights(path, rights, found?.status ?? null);
    let content = isSame || source.size > comparedBytes ? null : heldContent(source, ctx);
    // Only its bytes show whether a new file is a private key, which decides its mode.
    const isModeOpen = found === null && wanted.mode === null;
    if (isModeOpen && content !== null) rights = { ...rights, mode: newModeOf(resource, content, ctx) };
    const summary = (): string => {
      const caveat = isModeOpen && content === null ? " unless it holds a private key" : "";
      if (found === null) return `new file, ${countText(source.size, "byte")}, mode ${modeText(rights.mode)}${caveat}`;
      return [...(isSame ? [] : [contentText(found, source, content)]), ...others].join("; ");
    };
    const apply = async (): Promise<void> => {
      content ??= (isSame ? ownContent(path, source, ctx) : null) ?? heldContent(source, ctx);
      if (content === null) requireRoomAt(resource, source.size, ctx);
      content ??= await sourcedContent(source, ctx);
      requirePrivate(resource, wanted, found?.status ?? null, () => content, ctx);
      if (isModeOpen) rights = { ...rights, mode: newModeOf(resource, content, ctx) };
      await writingOf(resource, { content, rights, diff: "" }, ctx).apply();
    };
    const diff = isSame ? "" : diffText(ctx.tree.shown(path), found, source, content);
    const leaves = [{ kind: "file", path, rights, bytes: content }] as const;
    const preview = previewOf(resource, diff);
    return { type: "differs", summary: summary(), finalSummary: summary, preview, leaves, apply };
  });
}

/**
 * Compares the current file with the source. A file that matches is also copied into the cache, except in a dry run.
 */
function lookAt(location: EntryLocation, source: FileSource, { sources }: ResourceContext): Found | null {
  const status = statusOfKind(location, "file");
  if (status === null) return null;
  const isSame = status.size === source.size && digestOfEntry(location, source.size) === source.digest;
  if (isSame && sources.download !== null) sources.cache?.keep(source, () => readEntry(location, source.size).bytes);
  const isCompared = !isSame && Math.max(status.size, source.size) <= comparedBytes;
  return { status, isSame, bytes: isCompared ? readEntry(location, comparedBytes).bytes : null };
}

function ownContent(path: string, source: FileSource, ctx: ResourceContext): Uint8Array | null {
  const { bytes } = ctx.tree.within(path, (location) => readEntry(location, source.size));
  return isContentOf(source, bytes) ? bytes : null;
}

function heldContent(source: FileSource, { sources }: ResourceContext): Uint8Array | null {
  return source.size === 0 ? new Uint8Array(0) : (sources.cache?.load(source) ?? null);
}

export async function sourcedContent(source: FileSource, ctx: ResourceContext): Promise<Uint8Array> {
  const held = heldContent(source, ctx);
  if (held !== null) return held;
  const { cache, download } = ctx.sources;
  if (download === null) {
    const message = "This machine has no copy of the file, and this run asks no bolt.";
    throw new Refused({ code: "SOURCE_UNREACHABLE", message, value: source.path, next: "vigo run --once" });
  }
  const bytes = await download(source, lackedAfter(source, ctx));
  cache?.keep(source, () => bytes);
  return bytes;
}

/** The small sources that follow this one in the catalog, and of which the machine has no copy. */
function* lackedAfter({ digest }: FileSource, ctx: ResourceContext): Iterable<FileSource> {
  const sources = sourcesIn(ctx.catalog);
  for (const source of sources.slice(sources.findIndex((one) => one.digest === digest) + 1))
    if (source.size <= fileLimits.partBytes && heldContent(source, ctx) === null) yield source;
}

function contentText({ status, bytes }: Found, { size }: FileSource, content: Uint8Array | null): string {
  return bytes === null || content === null
    ? `content, ${status.size} -> ${countText(size, "byte")}`
    : contentSummary(bytes, content);
}

function diffText(shown: string, found: Found | null, source: FileSource, content: Uint8Array | null): string {
  if (content !== null && found?.bytes !== null) return contentDiff(shown, found?.bytes ?? null, content);
  const isLarge = Math.max(found?.status.size ?? 0, source.size) > comparedBytes;
  const why = isLarge ? "too large to show" : "not on this machine yet, so no lines are shown";
  return escapeUnsafe(`becomes ${source.path} (SHA-256 ${source.digest.slice(0, 12)}), ${why}`);
}
