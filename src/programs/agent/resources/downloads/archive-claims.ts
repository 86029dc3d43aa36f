/** What the other resources of a policy say about the entries of an archive. They win, or each would undo the other. */
import { hasAllNames } from "../../../../core/policy/kinds/value.ts";
import { isRightsOnly, type PathsResource, type Resource } from "../../../../core/policy/resource.ts";
import type { ResourceContext } from "../context.ts";
import { changedMode } from "../files/mode-change.ts";
import { wantedRights } from "../files/ownership.ts";
import { namedFinder, patternsInto } from "../files/paths.ts";
import { recordName, type ArchiveRecord, type Unpacked } from "./archive-record.ts";

export interface Claims {
  /** A resource names the entry, and decides whether it is there and what is in it. */
  readonly isManaged: boolean;
  /** A `paths` resource removes it. */
  readonly isRemoved: boolean;
  readonly owner: string | null;
  readonly group: string | null;
  /** The mode that they make of this one. */
  readonly modeFrom: (mode: number) => number;
}

/** Finds the claims on entries of the folder `top`, which need not be there. */
export function claimsFinder(top: string, ctx: ResourceContext): (entry: Unpacked) => Claims {
  const namedAs = namedFinder(ctx);
  const patterns = patternsInto(top, ctx.catalog, ctx);
  return (entry) => {
    const path = `${top}/${entry.path}`;
    const isFolder = entry.type === "directory";
    const named = namedAs(path) ?? [];
    const matching = patterns.flatMap(({ resource, match }) =>
      concerns(resource, entry) && match(path, isFolder) !== null ? [resource] : [],
    );
    // As in paths.ts, a later pattern comes before an earlier one, and a name before both.
    const all: readonly Resource[] = [...matching, ...named];
    const changes = all.flatMap((one) => ("mode" in one ? (one.mode ?? []) : []));
    const afterRun = (mode: number): number => changes.reduce((now, one) => changedMode(now, one, isFolder), mode);
    return {
      isManaged: named.some((one) => !isRightsOnly(one)),
      isRemoved: named.length === 0 && matching.some(({ ensure }) => ensure === "absent"),
      owner: all.flatMap((one) => ("owner" in one ? (one.owner ?? []) : [])).at(-1) ?? null,
      group: all.flatMap((one) => ("group" in one ? (one.group ?? []) : [])).at(-1) ?? null,
      // A change such as `go+X,u+x` comes to rest only in its second run.
      modeFrom: (mode) => afterRun(afterRun(mode)),
    };
  };
}

/**
 * Returns what is safe to believe of an archive's record that release 0.2.0 has given to the user `uid`. The record
 * lies among the unpacked files, and should belong to the agent. But under that release, a `paths` resource that
 * changed the owner of those files changed that of the record too, so the user may have edited it. The result has no
 * attributes, and only entries that belong to that user anyway. Null if the policy does not explain why the record has
 * this owner.
 */
export async function believedPart(
  top: string,
  { wanted, entries }: ArchiveRecord,
  uid: number,
  ctx: ResourceContext,
): Promise<ArchiveRecord | null> {
  const claimsOf = claimsFinder(top, ctx);
  const ownerOf = (path: string): string | null => claimsOf({ path, type: "file", size: 0, modifiedS: 0 }).owner;
  const owner = ownerOf(recordName);
  if ((await wantedRights({ mode: null, owner, group: null }, ctx)).uid !== uid) return null;
  const believed = entries.flatMap((entry: Unpacked | null): Unpacked[] => {
    if (typeof entry?.path !== "string" || !hasAllNames.accepts(`/${entry.path}/*`)) return [];
    const { path } = entry;
    if (path === recordName || ownerOf(path) !== owner) return [];
    if (entry.type !== "file") return [{ path, type: entry.type }];
    return [{ path, type: "file", size: entry.size, modifiedS: entry.modifiedS }];
  });
  return { wanted, entries: believed };
}

function concerns({ ensure, only }: PathsResource, { type }: Unpacked): boolean {
  if (ensure === "absent") return type !== "directory";
  return type !== "symlink" && only !== (type === "file" ? "directories" : "files");
}
