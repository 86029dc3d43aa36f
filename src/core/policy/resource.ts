/**
 * Resources: the desired state of one thing on a machine. The id of a resource is its kind with its path or name (`file
 * /etc/motd`), unique in a catalog. Texts may have `{{ variables }}` until `fill.ts` replaces them.
 *
 * The fields with `?` came after the first release. Such a field says nothing where it is left out, and a catalog that
 * uses it reaches only agents that know it (`later-fields.ts`).
 */

/** The relations of a resource to others. */
export interface Relations {
  /** Ids of the resources applied before this one; it is skipped when one of them failed. */
  readonly dependsOn: readonly string[];
  /** Ids of resources that are refreshed after this one changed: a service restarts, a command runs. */
  readonly notify: readonly string[];
}

/** Whether the thing should exist. */
export type Ensure = "present" | "absent";

/** Owner, group and mode of a file; null leaves them as they are. `mode` is octal: `0644`. */
export interface Ownership {
  readonly mode: string | null;
  readonly owner: string | null;
  readonly group: string | null;
}

export interface UsesSecrets {
  /** The secret variables in its texts: `{{ name }}` until they are filled in. */
  readonly secrets?: readonly string[];
}

/** A file of stacks/files. */
export interface FileSource {
  /** As it is written: `files/nginx.conf`. */
  readonly path: string;
  /** SHA-256 of its bytes, 64 hex digits. */
  readonly digest: string;
  readonly size: number;
}

export interface FileResource extends Relations, Ownership, UsesSecrets {
  readonly kind: "file";
  readonly path: string;
  readonly ensure: Ensure;
  readonly content: string;
  /** The file whose bytes are the content. */
  readonly source?: FileSource;
  /** A shell command that has to accept the new file before it replaces the old one; `%s` is its path. */
  readonly check?: string;
  /** A shell command that has to accept the machine with the change made; else the old file is put back. */
  readonly wholeCheck?: string;
  /** The content is a template, with its braces escaped, that uses the variables of these names. */
  readonly template?: readonly string[];
  /** Their values: `{{ name }}` until they are filled in. */
  readonly values?: readonly string[];
  /** How each value was written (`Notation`). With this field the template is rendered exactly. */
  readonly notations?: readonly string[];
  /** A file that is mounted, and so cannot be replaced, is written over. */
  readonly inPlace?: true;
}
export interface DirectoryResource extends Relations, Ownership {
  readonly kind: "directory";
  readonly path: string;
  readonly ensure: Ensure;
}
export interface SymlinkResource extends Relations {
  readonly kind: "symlink";
  readonly path: string;
  readonly ensure: Ensure;
  readonly target: string;
}
/** One line of a text file; the rest of the file is the machine's. */
export interface LineResource extends Relations, UsesSecrets {
  readonly kind: "line";
  readonly path: string;
  readonly ensure: Ensure;
  readonly line: string;
  /** The line that begins with these words is replaced; null: the line is added when no line equals it. */
  readonly replaces: string | null;
  /** All lines that begin so are replaced, not one at most. */
  readonly multiple?: true;
  /** The line belongs below the first one that begins with these words; what stands above is not looked at. */
  readonly after?: string;
  /** The line belongs above the next one that begins with these words; what stands below is not looked at. */
  readonly before?: string;
  /** The line belongs to this section, `mysqld` or `Match Group sftp`; other sections are not looked at. */
  readonly section?: string;
  /** Whether the lines below the one that is meant are the rest of its setting; left out: as the file shows it. */
  readonly continued?: boolean;
  /** As the two checks of a file. */
  readonly check?: string;
  readonly wholeCheck?: string;
  /** As that of a file. */
  readonly inPlace?: true;
}
/** Run by `/bin/sh -c`, once for each time it is needed. */
export interface CommandResource extends Relations, UsesSecrets {
  readonly kind: "command";
  readonly name: string;
  readonly run: string;
  /** Not run when this command succeeds. */
  readonly unless: string | null;
  /** Run only when this command succeeds. */
  readonly onlyIf: string | null;
  /** Not run when this path exists. */
  readonly creates: string | null;
  readonly cwd: string | null;
  readonly timeoutS: number;
  /** Run only when another resource notifies it. */
  readonly refreshOnly: boolean;
  /** `NAME=value`, for the command and its guards. */
  readonly env?: readonly string[];
}
export interface PackageResource extends Relations {
  readonly kind: "package";
  readonly name: string;
  readonly ensure: Ensure;
  /** Exactly this version; null: any. */
  readonly version: string | null;
  /** Other packages that may be removed when this one is changed. */
  readonly mayRemove?: readonly string[];
  /** Whether apt keeps it at its version when others upgrade. */
  readonly hold?: boolean;
}
export interface ServiceResource extends Relations {
  readonly kind: "service";
  readonly name: string;
  /** null leaves it as it is. */
  readonly running: boolean | null;
  readonly enabled: boolean | null;
}
export interface CronResource extends Relations {
  readonly kind: "cron";
  readonly name: string;
  readonly ensure: Ensure;
  /** Five fields, as crontab(5) has them. */
  readonly schedule: string;
  readonly user: string;
  readonly command: string;
}
/** What is left out stays as it is. */
export interface UserResource extends Relations {
  readonly kind: "user";
  readonly name: string;
  readonly ensure: Ensure;
  readonly uid?: number;
  /** The primary group. */
  readonly group?: string;
  /** Further groups; the user stays in those that are not named. */
  readonly groups?: readonly string[];
  readonly home?: string;
  readonly shell?: string;
  readonly comment?: string;
  /** It is created for a program and not for a person. */
  readonly system?: true;
  /** Lines of ~/.ssh/authorized_keys. */
  readonly authorizedKeys?: readonly string[];
  /** Keys that the policy never had are removed too. */
  readonly exclusiveKeys?: true;
}
export interface GroupResource extends Relations {
  readonly kind: "group";
  readonly name: string;
  readonly ensure: Ensure;
  readonly gid?: number;
  readonly system?: true;
}

export type Resource =
  | FileResource
  | DirectoryResource
  | SymlinkResource
  | LineResource
  | CommandResource
  | PackageResource
  | ServiceResource
  | CronResource
  | UserResource
  | GroupResource;

/**
 * The id of a resource in catalogs and policies; these words are in published policies and never change. The id of a
 * line contains its text, because a file may have several, and what it comes after, because sections may have the same.
 */
export function resourceId(resource: Resource): string {
  switch (resource.kind) {
    case "file":
      return `file ${resource.path}`;
    case "directory":
      return `directory ${resource.path}`;
    case "symlink":
      return `symlink ${resource.path}`;
    case "line":
      return `line ${resource.path}: ${resource.replaces ?? resource.line}${placeOf(resource)}`;
    case "command":
      return `command ${resource.name}`;
    case "package":
      return `package ${resource.name}`;
    case "service":
      return `service ${resource.name}`;
    case "cron":
      return `cron ${resource.name}`;
    case "user":
      return `user ${resource.name}`;
    case "group":
      return `group ${resource.name}`;
  }
}

function placeOf({ after, section }: LineResource): string {
  if (section !== undefined) return ` in ${section}`;
  return after === undefined ? "" : ` after ${after}`;
}

/** Package names by Debian's policy (5.6.7), optionally with an architecture. */
export const packageName: RegExp = /^[a-z0-9][a-z0-9+.-]*[a-z0-9+](?::[a-z0-9]+)?$/;

/** Names of systemd units. */
export const serviceName: RegExp = /^[A-Za-z0-9_@][A-Za-z0-9:_.@\\-]*$/;

/** Names of users and groups that no tool takes for a number or an option. */
export const accountName: RegExp = /^[A-Za-z_][A-Za-z0-9_.-]{0,31}$/;

export const resourceLimits = {
  /** Size of a path, a name, a line or a command. */
  textBytes: 4_096,
  contentBytes: 262_144,
  /** Debian's cron ignores a job with a longer command. */
  jobBytes: 998,
  relations: 64,
  /** Packages that may go with the change of one. */
  removals: 32,
  /** Further groups of one user, and its authorized keys. */
  groups: 64,
  keys: 256,
  /** The highest uid or gid. */
  accountNumber: 4_294_967_294,
  /** Number of resources in one catalog. */
  resources: 20_000,
  timeoutS: 3_600,
} as const;
