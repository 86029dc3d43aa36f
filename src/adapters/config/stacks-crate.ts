/** Turns a configcrate file into the resources that agents get. */
import { assertNever } from "../../core/kernel/assert.ts";
import { compareText } from "../../core/kernel/collections.ts";
import { escapeBraces } from "../../core/policy/fill.ts";
import type { Crate, Variables } from "../../core/policy/policy.ts";
import type { FileResource, Relations, Resource } from "../../core/policy/resource.ts";
import type { CrateFile, ResourceForm } from "./stacks-schema.ts";

export function crateOf(name: string, { variables, secrets, resources }: CrateFile): Crate {
  return { name, variables: variablesOf({ ...variables, ...secrets }), resources: resources.map(resourceOf) };
}

/** Sorted by name, so that equal policies have equal digests. */
export function variablesOf(value: Readonly<Record<string, string>>): Variables {
  return Object.entries(value).sort(([a], [b]) => compareText(a, b));
}

function resourceOf(form: ResourceForm): Resource {
  const relations: Relations = { dependsOn: form.depends_on, notify: form.notify };
  if ("file" in form) {
    return {
      kind: "file",
      path: form.file,
      content: form.template ? escapeBraces(form.content ?? "") : (form.content ?? ""),
      ensure: form.ensure,
      ...ownerOf(form),
      ...relations,
      ...checkOf(form),
      ...(form.template && form.ensure === "present" ? { template: [] } : {}),
      ...(form.in_place ? { inPlace: true } : {}),
    };
  }
  if ("directory" in form) {
    return { kind: "directory", path: form.directory, ensure: form.ensure, ...ownerOf(form), ...relations };
  }
  if ("symlink" in form) {
    return { kind: "symlink", path: form.symlink, target: form.target, ensure: form.ensure, ...relations };
  }
  if ("line" in form) {
    const { after, before, section, continued } = form;
    return {
      kind: "line",
      path: form.in,
      line: form.line,
      replaces: form.replaces ?? null,
      ensure: form.ensure,
      ...relations,
      ...(form.multiple ? { multiple: true } : {}),
      ...given({ after, before, section, continued, inPlace: form.in_place || undefined }),
      ...checkOf(form),
    };
  }
  if ("command" in form) return commandOf(form, relations);
  if ("package" in form) {
    const { package: name, ensure, version = null, may_remove: mayRemove, hold } = form;
    return { kind: "package", name, ensure, version, ...relations, ...given({ mayRemove, hold }) };
  }
  if ("service" in form) {
    const { running = null, enabled = null } = form;
    return { kind: "service", name: form.service, running, enabled, ...relations };
  }
  if ("cron" in form) {
    const { schedule = "", run: command = "", user, ensure } = form;
    return { kind: "cron", name: form.cron, schedule, user, command, ensure, ...relations };
  }
  if ("user" in form) return userOf(form, relations);
  if ("group" in form) {
    const { group: name, ensure, gid } = form;
    return { kind: "group", name, ensure, ...relations, ...given({ gid, system: form.system || undefined }) };
  }
  return assertNever(form);
}

/** Two fields, as an older agent would run a check without %s before the change, where it proves nothing. */
function checkOf({ check }: { readonly check?: string | undefined }): Pick<FileResource, "check" | "wholeCheck"> {
  if (check === undefined) return {};
  return check.includes("%s") ? { check } : { wholeCheck: check };
}

function userOf(form: Extract<ResourceForm, { exclusive_keys: boolean }>, relations: Relations): Resource {
  const { user: name, ensure, uid, group, groups, home, shell, comment, authorized_keys: authorizedKeys } = form;
  return {
    kind: "user",
    name,
    ensure,
    ...relations,
    ...given({ uid, group, groups, home, shell, comment, authorizedKeys }),
    ...given({ system: form.system || undefined, exclusiveKeys: form.exclusive_keys || undefined }),
  };
}

type Given<T> = { [K in keyof T]?: Exclude<T[K], undefined> };

/** The fields that have a value. */
function given<const T extends object>(fields: T): Given<T> {
  return Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined)) as Given<T>;
}

function ownerOf({ mode, owner, group }: Extract<ResourceForm, { mode?: string | undefined }>): {
  readonly mode: string | null;
  readonly owner: string | null;
  readonly group: string | null;
} {
  return { mode: mode === undefined ? null : mode.padStart(4, "0"), owner: owner ?? null, group: group ?? null };
}

function commandOf(form: Extract<ResourceForm, { command: string }>, relations: Relations): Resource {
  return {
    kind: "command",
    name: form.command,
    run: form.run,
    unless: form.unless ?? null,
    onlyIf: form.only_if ?? null,
    creates: form.creates ?? null,
    cwd: form.cwd ?? null,
    timeoutS: form.timeout,
    refreshOnly: form.refresh_only,
    ...given({ env: form.env?.toSorted(compareText) }),
    ...relations,
  };
}
