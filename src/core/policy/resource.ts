/**
 * Resources: the desired state of one thing on a machine. Their kinds are declared in kinds/, and this file joins them.
 * The id of a resource is its kind with its path or name (`file /etc/motd`), and is unique in a catalog. Every text of a
 * resource may have `{{ variables }}` until `fill.ts` replaces them.
 */
import { required } from "../kernel/assert.ts";
import { accountKinds } from "./kinds/accounts.ts";
import { fileKinds } from "./kinds/files.ts";
import type { Kind } from "./kinds/kind.ts";
import { mount } from "./kinds/mount.ts";
import { paths } from "./kinds/paths.ts";
import { systemKinds } from "./kinds/system.ts";
import { aptRepository } from "./kinds/apt-repository.ts";

const declared = [...fileKinds, ...systemKinds, ...accountKinds, paths, mount, aptRepository];

export type Resource = ReturnType<(typeof declared)[number]["create"]>;
export type KindName = Resource["kind"];
export type ResourceOf<Name extends KindName> = Extract<Resource, { readonly kind: Name }>;

export type FileResource = ResourceOf<"file">;
export type DirectoryResource = ResourceOf<"directory">;
export type SymlinkResource = ResourceOf<"symlink">;
export type LineResource = ResourceOf<"line">;
export type CommandResource = ResourceOf<"command">;
export type PackageResource = ResourceOf<"package">;
export type ServiceResource = ResourceOf<"service">;
export type CronResource = ResourceOf<"cron">;
export type UserResource = ResourceOf<"user">;
export type GroupResource = ResourceOf<"group">;
export type ArchiveResource = ResourceOf<"archive">;
export type SysctlResource = ResourceOf<"sysctl">;
export type PathsResource = ResourceOf<"paths">;
export type MountResource = ResourceOf<"mount">;
export type LocaleResource = ResourceOf<"locale">;
export type UsersResource = ResourceOf<"users">;

export type FileSource = NonNullable<FileResource["source"]>;

/** All kinds, by rising number. The cast lets callers pass any resource; they pass one of that kind, by `kindOf`. */
export const kinds = declared.toSorted((a, b) => a.number - b.number) as unknown as readonly Kind<Resource>[];

const byName = new Map(kinds.map((kind) => [kind.name, kind]));

export function kindOf({ kind }: Pick<Resource, "kind">): Kind<Resource> {
  return required(byName.get(kind), "a resource has an unknown kind");
}

/** The value of a field that is known by its name only; undefined if the resource lacks it. */
export function fieldOf(resource: Resource, name: string): unknown {
  const fields: Readonly<Record<string, unknown>> = resource;
  return fields[name];
}

/** The key that a field of this resource has in YAML. */
export function keyOf(resource: Resource, name: string): string {
  return kindOf(resource).fields.get(name)?.key ?? name;
}

/** Whether it is a file of which only mode and owner are managed. */
export function isRightsOnly(resource: Resource): boolean {
  return resource.kind === "file" && resource.rightsOnly === true;
}

/** Whether it is a file whose content, once it exists, is the machine's. */
export function leavesContent(resource: Resource): boolean {
  return resource.kind === "file" && (resource.rightsOnly ?? resource.once) === true;
}

export function pathOrName(resource: Resource): string {
  return "path" in resource ? resource.path : resource.name;
}

/** The id of a resource in catalogs and policies. Published policies contain ids, so they never change. */
export function resourceId(resource: Resource): string {
  return `${resource.kind} ${kindOf(resource).id?.(resource) ?? pathOrName(resource)}`;
}
