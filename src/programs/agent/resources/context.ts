/**
 * The context of all resources of a run, and the result of a check. A check never changes the machine; a difference
 * comes with the step that removes it. A dry run only checks (RS-4).
 *
 *   check --ok-----> nothing to do
 *     |  --differs-> apply(), unless the run is dry
 *     '-- throws `Refused` or an error of a system call: the resource failed
 */
import { dirname } from "node:path";
import type { Ensure, Resource } from "../../../core/policy/resource.ts";
import type { Accounts } from "./accounts.ts";
import type { Apt } from "./apt.ts";
import { MissingFolder } from "./file-tree.ts";
import type { FileTree, EntryLocation } from "./file-tree.ts";
import type { RunProgram } from "./program.ts";
import type { Download, SourceCache } from "./source-cache.ts";

export interface ResourceContext {
  readonly tree: FileTree;
  readonly accounts: Accounts;
  readonly run: RunProgram;
  /** Folders and links that a dry run would have created by now, as `tree.shown` writes them. */
  readonly created: ReadonlySet<string>;
  /** Entries that a dry run would have removed by now. */
  readonly removed: ReadonlySet<string>;
  /** All resources of this machine. */
  readonly catalog: readonly Resource[];
  readonly apt: Apt;
  /** Where files with a `source` come from. Without `download`, as in a dry run, the cache is only read. */
  readonly sources: { readonly cache: SourceCache | null; readonly download: Download | null };
}

export type CheckResult =
  | { readonly type: "ok" }
  | {
      readonly type: "differs";
      /** The difference on one line; never the content of a file. */
      readonly summary: string;
      /** Details for a dry run, in lines. Throws `Refused` for a failure that a run might put right by itself. */
      readonly preview?: string;
      readonly apply: () => void | Promise<void>;
      /** Replaces `summary` after the change, where more is known then. */
      readonly finalSummary?: () => string;
      /** The step that ends this very agent, taken once the run is reported (RS-26). */
      readonly deferred?: () => Promise<void>;
    };

export const ok: CheckResult = { type: "ok" };

/**
 * Checks a path. `check` gets null when the folder of the path is missing, and that is fine: the entry should be
 * absent, or a dry run would have created the folder by now.
 */
export function checkPath(
  ctx: ResourceContext,
  path: string,
  ensure: Ensure,
  check: (location: EntryLocation | null) => CheckResult,
): CheckResult {
  try {
    return ctx.tree.within(path, check);
  } catch (caught) {
    if (!(caught instanceof MissingFolder)) throw caught;
    if (ensure === "absent" || ctx.created.has(dirname(ctx.tree.shown(path)))) return check(null);
    throw caught;
  }
}
