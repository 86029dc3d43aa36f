/** What each kind of resource does on a machine. The compiler asks for a row for every kind in core/policy/kinds. */
import { resolve } from "node:path/posix";
import type { KindName, Resource, ResourceOf } from "../../../core/policy/resource.ts";
import { foldersAbove } from "../../../core/policy/subject.ts";
import { checkGroup } from "./accounts/group.ts";
import { checkUser } from "./accounts/user.ts";
import { checkUsers } from "./accounts/users.ts";
import { checkCommand } from "./commands/command.ts";
import { checkHealth } from "./commands/health.ts";
import { hasEntry, ok, type CheckResult, type ResourceContext } from "./context.ts";
import { checkDirectory } from "./files/directory.ts";
import { checkFileRights } from "./files/file-rights.ts";
import { rendered } from "./files/file-template.ts";
import { checkFile } from "./files/file.ts";
import { startOf } from "./files/path-search.ts";
import { checkSourcedFile } from "./files/sourced-file.ts";
import { checkSymlink } from "./files/symlink.ts";
import { checkSysctl } from "./kernel/sysctl.ts";
import { checkLine } from "./lines/line.ts";
import { checkPackage } from "./packages/package.ts";
import { withDaemon } from "./services/cron-daemon.ts";
import { checkCron } from "./services/cron.ts";
import { checkService } from "./services/service.ts";
import { statusOf } from "./files/entry.ts";
import { withSshdRivals } from "./files/sshd-rivals.ts";
import { factUnknown, lackedFact } from "./unknown-fact.ts";

interface Behavior<R> {
  /** Compares the machine with the resource and changes nothing. `isRefreshed`: a notifier has changed (RS-3). */
  readonly check: (resource: R, ctx: ResourceContext, isRefreshed: boolean) => CheckResult | Promise<CheckResult>;
  /** Whether a notification makes it do something that it would not do anyway. */
  readonly isRefreshable?: (resource: R) => boolean;
  /** A folder that has to exist first, beside those above its own path. */
  readonly neededFolder?: (resource: R) => string | null;
}

const behaviors: { readonly [Name in KindName]: Behavior<ResourceOf<Name>> } = {
  file: {
    check: async (file, ctx) => {
      if (file.rightsOnly === true) return checkFileRights(file, ctx);
      // A link that stands for the file is the machine's too.
      if (file.once === true && hasEntry(file.path, ctx))
        return ctx.tree.within(file.path, statusOf)?.isSymbolicLink() === true ? ok : checkFileRights(file, ctx);
      if (file.url !== undefined && file.ensure === "present")
        return (await import("./downloads/fetched-file.ts")).checkFetchedFile(file, ctx);
      if (file.template !== undefined) return checkFile(await rendered(file), ctx);
      if (file.source === undefined || file.ensure === "absent") return checkFile(file, ctx);
      return checkSourcedFile(file, file.source, ctx);
    },
  },
  directory: { check: checkDirectory },
  // Paths behind a link need the folder that it leads to.
  symlink: { check: checkSymlink, neededFolder: ({ path, target }) => resolve(path, "..", target) },
  line: { check: checkLine },
  command: { check: checkCommand, isRefreshable: ({ refreshOnly }) => refreshOnly, neededFolder: ({ cwd }) => cwd },
  package: { check: checkPackage },
  service: { check: checkService, isRefreshable: ({ running, masked }) => running !== false && masked !== true },
  cron: { check: async (job, ctx) => withDaemon(await checkCron(job, ctx), job, ctx) },
  user: { check: checkUser, neededFolder: ({ home }) => foldersAbove(home ?? "").at(-1) ?? null },
  group: { check: checkGroup },
  health: { check: checkHealth },
  archive: { check: async (archive, ctx) => (await import("./downloads/archive.ts")).checkArchive(archive, ctx) },
  sysctl: { check: checkSysctl },
  paths: {
    check: async (paths, ctx) => (await import("./files/paths.ts")).checkPaths(paths, ctx),
    neededFolder: ({ name }) => startOf(name),
  },
  mount: {
    check: async (mount, ctx) => (await import("./kernel/mount.ts")).checkMount(mount, ctx),
    neededFolder: ({ name }) => foldersAbove(name).at(-1) ?? null,
  },
  locale: { check: async (locale, ctx) => (await import("./packages/locale.ts")).checkLocale(locale, ctx) },
  apt_repository: {
    check: async (one, ctx) => (await import("./packages/apt-repository.ts")).checkRepository(one, ctx),
  },
  users: { check: checkUsers },
};

function behaviorOf({ kind }: Resource): Behavior<Resource> {
  // The compiler cannot see that the row of a resource's kind takes that resource.
  return behaviors[kind] as Behavior<Resource>;
}

export async function checkResource(
  resource: Resource,
  ctx: ResourceContext,
  isRefreshed: boolean,
): Promise<CheckResult> {
  const fact = lackedFact(resource);
  if (fact !== undefined) throw factUnknown(resource, fact);
  return withSshdRivals(await behaviorOf(resource).check(resource, ctx, isRefreshed), resource, ctx);
}

/** Makes the change that a check has returned. A command or service may set modes in an archive, which must not undo that. */
export async function changeResource(
  { kind }: Resource,
  change: () => void | Promise<void>,
  ctx: ResourceContext,
): Promise<void> {
  if ((kind !== "command" && kind !== "service") || !ctx.catalog.some((one) => one.kind === "archive")) return change();
  return (await import("./downloads/archive-drift.ts")).yieldingTo(change, ctx);
}

export function isRefreshable(resource: Resource): boolean {
  return behaviorOf(resource).isRefreshable?.(resource) ?? false;
}

export function neededFolderOf(resource: Resource): string | null {
  return behaviorOf(resource).neededFolder?.(resource) ?? null;
}
