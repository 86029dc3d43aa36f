/** A `file` resource with a `url`: it is fetched only while the file on the disk has another SHA-256. */
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { resourceLimits } from "../../../../core/policy/resource-limits.ts";
import type { FileResource } from "../../../../core/policy/resource.ts";
import { ok, type CheckResult, type ResourceContext } from "../context.ts";
import { digestOfEntry, readEntry, statusOfKind } from "../files/entry.ts";
import { previewOf, writingOf } from "../files/file.ts";
import { newFileMode, newModeOf, requirePrivate } from "../files/secret-mode.ts";
import { modeText, requireSettableRights, rightsDifferences, rightsFor, wantedRights } from "../files/ownership.ts";
import { createHash } from "node:crypto";
import { Deadline, fetchUrl, shownUrl, type Wanted } from "./fetch-url.ts";
import { requireRoomAt } from "../files/room.ts";
import type { Fetch } from "./fetches.ts";

/** The content is held in memory until it is written. */
const bytesMax = 268_435_456;

export async function checkFetchedFile(resource: FileResource, ctx: ResourceContext): Promise<CheckResult> {
  const { path } = resource;
  const digest = resource.sha256?.toLowerCase();
  const wanted = await wantedRights(resource, ctx);
  const { current, isSame } = ctx.tree.within(path, (location) => {
    const status = statusOfKind(location, "file");
    const isComparable = status !== null && status.size <= bytesMax;
    return { current: status, isSame: isComparable && digestOfEntry(location, status.size) === digest };
  });
  let rights = rightsFor(wanted, current, newFileMode);
  const others = (): string[] =>
    current === null ? [`new file, mode ${modeText(rights.mode)}`] : rightsDifferences(rights, current);
  const ownContent = (): Buffer => ctx.tree.within(path, (location) => readEntry(location, bytesMax).bytes);
  // A large download is not read a second time in every run.
  if (isSame && (current?.size ?? 0) <= resourceLimits.contentBytes)
    requirePrivate(resource, wanted, current, ownContent, ctx);
  if (isSame && others().length === 0) return ok;
  requireSettableRights(path, rights, current);
  const fetched = isSame ? [] : [escapeUnsafe(`content from ${shownUrl(resource)}`)];
  const summary = (): string => [...others(), ...fetched].join("; ");
  const apply = async (): Promise<void> => {
    const own = isSame ? ownContent() : null;
    const isOwnGood = own !== null && createHash("sha256").update(own).digest("hex") === digest;
    const content = isOwnGood
      ? own
      : await fetchedContent(resource, ctx, (bytes) => requireRoomAt(resource, bytes, ctx));
    requirePrivate(resource, wanted, current, () => content, ctx);
    rights = rightsFor(wanted, current, newModeOf(resource, content, ctx));
    await writingOf(resource, { content, rights, diff: "" }, ctx).apply();
  };
  const leaves = [{ kind: "file", path, rights, bytes: null }] as const;
  return {
    type: "differs",
    summary: summary(),
    finalSummary: summary,
    preview: previewOf(resource, ""),
    leaves,
    apply,
  };
}

export function fetchedContent(
  resource: Wanted,
  ctx: ResourceContext,
  onSize?: (bytes: number) => void,
): Promise<Buffer> {
  const { url = "", sha256 = "" } = resource;
  const begin: Fetch<Buffer>["begin"] = async (stop, onProgress) => {
    const chunks: Buffer[] = [];
    const deadline = new Deadline(resourceLimits.downloadS, stop);
    await fetchUrl(resource, { bytesMax, deadline, onProgress, onSize }, (chunk) => void chunks.push(chunk));
    return Buffer.concat(chunks);
  };
  return ctx.downloads.fetches.wait({ key: `content ${sha256} ${url}`, sha256, begin }, ctx);
}
