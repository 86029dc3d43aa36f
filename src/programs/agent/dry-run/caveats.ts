/**
 * A dry run checks each resource against what the earlier ones would have left. Changes to files are known exactly, but
 * commands, packages and services have effects that only a real run shows. This file decides whether such an earlier
 * resource adds a caveat to a check, which makes its result `unknown`. A caveat is a text for operators, such as
 * "package nginx comes first and may make /etc/nginx"; null means that there is none.
 */
import { readdirSync } from "node:fs";
import { basename, dirname } from "node:path";
import type { Trait } from "../../../core/kernel/errors/kinds.ts";
import type { RefusalCode } from "../../../core/kernel/refusal.ts";
import { errorOf, hasTrait } from "../../../core/kernel/errors/catalog.ts";
import { leavesContent, resourceId, type CommandResource, type Resource } from "../../../core/policy/resource.ts";
import type { CheckResult } from "../resources/context.ts";
import { startOf } from "../resources/files/path-search.ts";
import { foldersAbove, pathOf } from "../../../core/policy/subject.ts";
import type { PlannedTree } from "./planned-tree.ts";
import { isConstant, pathsIn, readsOnlyNamed, wordsIn } from "./shell-text.ts";
import { unlessRefused } from "../../../adapters/os/refused.ts";

const unitFolders = ["/etc/systemd", "/run/systemd", "/lib/systemd", "/usr/lib/systemd", "/usr/local/lib/systemd"];
/** For each trait of an error code, the configuration paths whose change may make that error go away. */
const settings: ReadonlyMap<Trait, readonly string[]> = new Map([
  ["service-settings", [...unitFolders, "/etc/init.d"]],
  ["package-settings", ["/etc/apt", "/etc/dnf", "/etc/yum.repos.d", "/etc/pki/rpm-gpg"]],
  ["user-settings", ["/etc/passwd", "/etc/nsswitch.conf"]],
  ["group-settings", ["/etc/group", "/etc/nsswitch.conf"]],
]);

const accountFiles = ["passwd", "shadow", "group", "gshadow", "subuid", "subgid"].map((name) => `/etc/${name}`);

type Effects = Pick<CheckResult & { type: "differs" }, "leaves" | "packages" | "mountChange">;

export class Caveats {
  readonly #tree: PlannedTree;
  /**
   * For each sort, the id of the latest resource so far that would or might change the machine. `install` and `removal`
   * are packages; `unseen` is any resource whose effects cannot be planned, which is all but files and cron jobs.
   */
  readonly #last: { [Sort in "any" | "unseen" | "command" | "install" | "removal" | "service"]?: string } = {};
  /** Commands and packages that would or might change the machine. */
  readonly #unseen = new Set<string>();
  /**
   * Paths and words that occur in those commands, and the files that user and group resources write. Each maps to the
   * id of the latest such resource.
   */
  readonly #named = new Map<string, string>();
  /** The folders at which a file system would come or go, each with the id of its resource. */
  readonly #mounts = new Map<string, string>();

  constructor(tree: PlannedTree) {
    this.#tree = tree;
  }

  /** Takes note of a resource that would or might change. */
  add(resource: Resource, { leaves = [], packages, mountChange }: Effects = {}): void {
    if (resource.kind === "health") return;
    const id = resourceId(resource);
    this.#last.any = id;
    if (resource.kind === "paths") return;
    if (pathOf(resource) !== null && resource.kind !== "archive" && resource.kind !== "sysctl") return;
    this.#last.unseen = id;
    if (resource.kind === "archive") {
      this.#unseen.add(id);
      this.#named.set(resource.path, id);
    }
    if (mountChange !== undefined && (mountChange.from === null || mountChange.to === null))
      for (const index of [this.#mounts, this.#named]) index.set(mountChange.at, id);
    if (resource.kind === "service") this.#last.service = id;
    if (resource.kind === "user" || resource.kind === "users" || resource.kind === "group") {
      const folders = leaves.filter(({ kind }) => kind === "directory").map(({ path }) => path);
      // Useradd fills a new home.
      const copies = skeletonNames().flatMap((name) => folders.map((folder) => `${folder}/${name}`));
      for (const path of [...accountFiles, ...copies]) this.#named.set(path, id);
    }
    if (resource.kind === "package") {
      this.#unseen.add(id);
      if (resource.ensure === "present") this.#last.install = id;
      if (resource.ensure === "absent" || (packages?.others.length ?? 0) > 0) this.#last.removal = id;
    }
    if (resource.kind !== "command") return;
    this.#unseen.add(id);
    this.#last.command = id;
    const { run, cwd, creates } = resource;
    for (const name of [...wordsIn(run), ...pathsIn(run, cwd, this.#tree.root), cwd, creates]) {
      if (name !== null) this.#named.set(name, id);
    }
  }

  /** Takes note of a resource whose condition only a run decides, so that its change is not planned. */
  addUndecided(resource: Resource): void {
    const path = placeOf(resource);
    if (path !== null) this.#named.set(path, resourceId(resource));
  }

  /** The caveat that an earlier resource may make or remove a path that a condition asks for. */
  ofExistence(resource: Resource, path: string, isThere: boolean): string | null {
    const { install, removal, command, service } = this.#last;
    if (isThere) return mayDo(this.#related({ ...resource, dependsOn: [] }, path) ?? removal, `remove ${path}`);
    return mayDo(this.#related(resource, path) ?? install ?? command ?? service, `make ${path}`);
  }

  /** The caveat that an earlier resource may create a folder that is missing now. */
  ofMissingFolder(resource: Resource, folder: string): string | null {
    const { install, command, service } = this.#last;
    return mayDo(this.#related(resource, folder) ?? install ?? command ?? service, `make ${folder}`);
  }

  /** The caveat that an earlier resource may remove the cause of this failure. */
  ofFailure(resource: Resource, code: RefusalCode): string | null {
    if (hasTrait(code, "lasting")) return null;
    const { any, command, install, removal, service } = this.#last;
    if (resource.kind === "health") return mayDo(any, "change this result");
    if (code === "GUARD_FAILED") return mayDo(any, "change the result of the guard");
    const byPackage = hasTrait(code, "package-may-mend") ? (install ?? removal) : removal;
    // An earlier service may be the directory service that is down, or own the processes that block a user's removal.
    const byService = code === "NAME_SERVICE" || code === "ACCOUNT_FAILED" ? service : undefined;
    const related = this.#related(resource, "path" in resource ? resource.path : null);
    const other = related ?? byPackage ?? command ?? byService;
    return this.#ofSettings(errorOf(code).traits) ?? mayDo(other, "change this result");
  }

  /** The caveat that an earlier resource may change the result of this resource's check. */
  ofCheck(resource: Resource, differs: boolean): string | null {
    if (resource.kind === "command") return this.#ofCommand(resource);
    if (resource.kind === "health") return mayDo(this.#last.any, "change this result");
    const place = this.#mounts.size === 0 ? null : placeOf(resource);
    const mount = place === null ? undefined : [...foldersAbove(place), place].findLast((one) => this.#mounts.has(one));
    if (mount !== undefined) return mayDo(this.#mounts.get(mount), `change what is in ${mount}`);
    if (resource.kind === "paths" || resource.kind === "users") {
      // Packages bring files and users of their own.
      const related = this.#related(resource, placeOf(resource));
      return mayDo(related ?? this.#last.install ?? this.#last.command, "change this result");
    }
    if ("path" in resource) {
      const { kind, path, ensure } = resource;
      if (!differs || kind === "line" || leavesContent(resource)) return this.#ofPath(resource, path);
      // Only the policy knows the wanted content of a file, so no earlier resource can have written it.
      if ((kind === "file" || kind === "archive") && ensure === "present") return null;
      return mayDo(this.#related(resource, path), `change ${path}`);
    }
    if (pathOf(resource) !== null) return null;
    const byName = this.#named.get(resource.name);
    if (resource.kind !== "package") {
      const namesake = this.#unseen.has(`package ${resource.name}`) ? `package ${resource.name}` : undefined;
      return mayDo(byName ?? namesake ?? this.#related(resource, null), "change it");
    }
    // Apt has already reported what earlier packages do to this one.
    return (
      mayDo(byName, "change it") ??
      (differs && resource.ensure === "present" ? this.#ofSettings(["package-settings"]) : null)
    );
  }

  #ofPath(resource: Resource, path: string): string | null {
    const related = this.#related(resource, path);
    if (this.#tree.statusOf(path) !== null) return mayDo(related, `change ${path}`);
    const { install, command } = this.#last;
    return mayDo(related ?? install ?? command, `make ${path}`);
  }

  /** The caveat about whether a command would run: earlier resources may change its `creates` path or its guards. */
  #ofCommand(resource: CommandResource): string | null {
    const { creates, unless, onlyIf, cwd } = resource;
    if (creates !== null) {
      const caveat = this.#ofPath(resource, creates);
      if (caveat !== null || this.#tree.statusOf(creates) !== null) return caveat;
    }
    const guards = [unless, onlyIf].flatMap((guard) => (guard === null || isConstant(guard) ? [] : [guard]));
    const { any, unseen } = this.#last;
    if (guards.length === 0 || any === undefined) return null;
    const read = guards.flatMap((guard) => pathsIn(guard, cwd, this.#tree.root));
    const changed = read.find((path) => this.#tree.isChanged(path));
    if (changed !== undefined) return `the run changes ${changed} before this command's guard runs`;
    return mayDo(unseen ?? (guards.every(readsOnlyNamed) ? undefined : any), "change the result of the guard");
  }

  #ofSettings(traits: readonly Trait[]): string | null {
    const changed = traits.flatMap((trait) => settings.get(trait) ?? []).find((path) => this.#tree.isChanged(path));
    return changed === undefined ? null : `a real run changes ${changed} first, so the result may differ`;
  }

  /**
   * The id of an earlier resource that probably affects this one: it names the path, its base name or a folder above
   * it, or it is a command or package in `dependsOn`.
   */
  #related({ dependsOn }: Resource, path: string | null): string | undefined {
    const names = path === null ? [] : [path, basename(path), ...foldersAbove(path).toReversed()];
    const name = names.find((one) => this.#named.has(one));
    return name === undefined ? dependsOn.find((id) => this.#unseen.has(id)) : this.#named.get(name);
  }
}

/** The path at or below which a resource looks at files. */
function placeOf(resource: Resource): string | null {
  if (resource.kind === "paths") return startOf(resource.name);
  return resource.kind === "mount" ? dirname(resource.name) : pathOf(resource);
}

function skeletonNames(): readonly string[] {
  return unlessRefused(() => readdirSync("/etc/skel")) ?? [];
}

/** The caveat that an earlier resource raises; none without one. */
export function mayDo(earlier: string | undefined, what: string): string | null {
  return earlier === undefined ? null : `${earlier} comes first and may ${what}`;
}
