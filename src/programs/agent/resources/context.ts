/**
 * The context of all resources of a run, and the result of a check. A check never changes the machine; a difference
 * comes with the step that removes it. A dry run only checks (RS-4).
 *
 *   check --ok-----> nothing to do
 *     |  --differs-> apply(), unless the run is dry
 *     '-- throws `Refused` or an error of a system call: the resource failed
 */
import type { Resource } from "../../../core/policy/resource.ts";
import type { Accounts } from "./accounts/accounts.ts";
import type { Apt } from "./packages/apt.ts";
import { statusOf, type Rights } from "./files/entry.ts";
import { MissingFolder, type FileTree, type EntryLocation } from "./files/file-tree.ts";
import type { RunProgram } from "./commands/program.ts";
import type { Download, SourceCache } from "./files/source-cache.ts";
import type { UncheckedFiles } from "./files/unchecked-files.ts";
import type { KernelSetting } from "./kernel/kernel-setting.ts";
import type { MountChange } from "./kernel/mounting.ts";
import type { UnitFiles } from "./services/unit-files.ts";
import type { RunSecrets } from "../run-secrets.ts";
import type { Ensure } from "../../../core/policy/kinds/shared-fields.ts";
import type { Dnf } from "./packages/dnf.ts";
import type { AwaitedFile } from "../../../core/fleet-model/run.ts";
import type { Fetches } from "./downloads/fetches.ts";

/** The files of the machine; in a dry run as earlier resources would have left them. */
export type Tree = Pick<FileTree, "root" | "shown" | "within" | "inFolder" | "list" | "folderStatus" | "requireFolder">;

export interface ResourceContext {
  readonly tree: Tree;
  readonly accounts: Accounts;
  readonly run: RunProgram;
  /** Called before a shell text of the policy runs. */
  readonly onShell?: (() => void) | undefined;
  /** Called when a command turns out to stop or restart this agent. */
  readonly onEndsAgent?: () => void;
  /** Whether systemd is the init process. */
  readonly hasSystemd: boolean;
  /** All resources of this machine. */
  readonly catalog: readonly Resource[];
  /** Whether the catalog has the mark of core/policy/strict-mark.ts. */
  readonly isStrict: boolean;
  readonly hasSelinux: boolean;
  /** The fact of that name. */
  readonly family: string;
  readonly apt: Apt;
  readonly dnf: Dnf;
  readonly secrets: RunSecrets;
  readonly unchecked: UncheckedFiles;
  readonly units: UnitFiles;
  /** Aborts when a rollback has withdrawn the version. A resource that only waits then stops waiting. */
  readonly withdrawn?: AbortSignal | undefined;
  /** Where files with a `source` come from. Without `download`, as in a dry run, the cache is only read. */
  readonly sources: { readonly cache: Pick<SourceCache, "load" | "keep"> | null; readonly download: Download | null };
  /** For what is fetched by URL: the folder where it waits, what ends a download early, and who follows it. */
  readonly downloads: {
    readonly folder: string | null;
    readonly cancel: AbortSignal | null;
    readonly fetches: Fetches;
    readonly onFetching?: ((file: AwaitedFile | null) => void) | undefined;
  };
}

/** An entry as a change leaves it. `bytes`: the content, null where it is not at hand, or the target of a link. */
export type EntryChange = { readonly path: string } & (
  | { readonly kind: "absent" }
  | { readonly kind: "directory"; readonly rights: Rights }
  | { readonly kind: "file"; readonly rights: Rights; readonly bytes: Uint8Array | null }
  | { readonly kind: "symlink"; readonly bytes: Buffer }
);

/** The packages that apt installs for a change, and those that it removes beside the one of the resource. */
export type PackageEffects = Readonly<
  Record<"installs" | "others", readonly { readonly name: string; readonly version: string }[]>
>;

export type ServiceState = Readonly<Record<"running" | "enabled" | "masked", boolean | null>>;

export type CheckResult =
  /** `remark` says why the resource may only seem to be as wanted. `lacksUnit`: a service is off since it is missing. */
  | { readonly type: "ok"; readonly remark?: string; readonly lacksUnit?: true }
  | {
      readonly type: "differs";
      /** The difference on one line; never the content of a file. */
      readonly summary: string;
      /** The change corrects only records, such as apt's, or rights in an archive, and so notifies nothing. */
      readonly isQuiet?: boolean;
      /** Details for a dry run, in lines. Throws `Refused` for a failure, `Unforeseeable` where only a run tells. */
      readonly preview?: string;
      /** What the change does to files and packages, for the rest of a dry run. */
      readonly leaves?: readonly EntryChange[];
      readonly packages?: PackageEffects | undefined;
      /** What the change may end of the state of a service; null for what it leaves as it is. */
      readonly serviceBefore?: ServiceState;
      /** The setting of the kernel that the change replaces. */
      readonly settingBefore?: KernelSetting | undefined;
      /** What the change does to the mounts of the running machine. */
      readonly mountChange?: MountChange | undefined;
      readonly apply: () => void | Promise<void>;
      /** A dry run calls this instead of `apply`, so that later resources see accounts and units as they would be. */
      readonly pretend?: () => void;
      /** Replaces `summary` after the change, where more is known then. */
      readonly finalSummary?: () => string;
      /** The step that ends this very agent, taken once the run is reported. */
      readonly deferred?: () => Promise<void>;
    };

export const ok: CheckResult = { type: "ok" };

/** Whether the machine works as the resource wants it, so that there is nothing to notify of. */
export function isInEffect(check: CheckResult): boolean {
  return check.type === "ok" || check.isQuiet === true;
}

/** Whether anything is at this path. A link counts, wherever it leads. */
export function hasEntry(path: string, ctx: Pick<ResourceContext, "tree">): boolean {
  return checkPath(ctx, path, "absent", (location) => location !== null && statusOf(location) !== null);
}

/** Checks a path. `check` gets null when the entry should be absent and its folder is missing. */
export function checkPath<T = CheckResult>(
  ctx: Pick<ResourceContext, "tree">,
  path: string,
  ensure: Ensure,
  check: (location: EntryLocation | null) => T,
): T {
  try {
    return ctx.tree.within(path, check);
  } catch (caught) {
    if (!(caught instanceof MissingFolder)) throw caught;
    if (ensure === "absent") return check(null);
    throw caught;
  }
}
