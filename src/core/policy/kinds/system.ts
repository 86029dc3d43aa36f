/** The kinds of resources that install and run programs: command, package, service, cron job, health, sysctl, locale. */
import { compareText } from "../../kernel/collections.ts";
import { resourceLimits } from "../resource-limits.ts";
import { isSchedule } from "../schedule.ts";
import { onlyTrue, computed, optIn, optional, orEmpty, orNull, required, withDefault } from "./field.ts";
import { kind } from "./kind.ts";
import { account, common, ensure, secrets } from "./shared-fields.ts";
import {
  absolutePath,
  assignments,
  atMostBytes,
  bareText,
  flag,
  integer,
  list,
  nameMatching,
  nonEmpty,
  oneLine,
} from "./value.ts";
import { debianName, needsDebianOrRedhat, needsPackageManager, needsSystemd, rpmName } from "./needs.ts";

const environment = assignments(
  { pattern: /^[A-Za-z_]\w*$/u, message: "A name has letters, digits and _, and begins with no digit." },
  resourceLimits.variables,
);

const useEnvironment =
  'Process lists would show this secret; write `env: {NAME: "{{ name }}"}`, and "$NAME" in the command.';

const asUser = {
  account: "user",
  merge: "exact",
  about: "The user that runs it, with its groups and its home; the agent's own unless given.",
} as const;

const command = kind("command", {
  number: 4,
  level: 1,
  about: "A command, with what keeps it from running again.",
  fields: {
    name: required(nonEmpty(), { about: "What it is called." }),
    run: required(nonEmpty(), { about: "What /bin/sh -c runs." }),
    unless: orNull(nonEmpty(), { merge: "exact", about: "Not run when this command succeeds." }),
    onlyIf: orNull(nonEmpty(), { merge: "exact", about: "Run only when this command succeeds." }),
    creates: orNull(absolutePath(), { merge: "exact", about: "Not run when this path is there." }),
    cwd: orNull(absolutePath(), { merge: "exact", about: "The directory it runs in." }),
    timeoutS: withDefault(integer(1, resourceLimits.timeoutS, "a time"), 300, {
      key: "timeout",
      about: "Seconds until it is ended.",
    }),
    refreshOnly: withDefault(flag, false, { about: "Run only when another resource notifies it." }),
    /** Sorted entries `NAME=value`. */
    env: optional(environment, {
      number: 1,
      level: 4,
      merge: "exact",
      about: "Variables of the environment, for the command and its guards: the place for secrets.",
    }),
    user: optional(account, { ...asUser, number: 2, level: 5 }),
    /** It is an assertion (../assertion.ts): a machine that meets its condition applies nothing. */
    stopsRun: computed(onlyTrue, { number: 20, level: 6, key: "assert" }),
    ...common,
    secrets,
  },
  positional: ["name", "run", "unless", "onlyIf", "creates", "cwd", "timeoutS", "refreshOnly", "dependsOn", "notify"],
  convert: ({ env }) => ({ env: env?.toSorted(compareText) }),
  allowsSecrets: (field) => field === "env",
  secretAdvice: useEnvironment,
});

const packageName = new RegExp(`${debianName.source}|${rpmName.source}`);

const nameOfPackage = nonEmpty(
  nameMatching(packageName, "A package is named as apt or dnf names it, and is no pattern, group or file."),
);

const systemPackage = kind("package", {
  number: 5,
  level: 1,
  about: "A package.",
  needs: needsPackageManager,
  fields: {
    name: required(nameOfPackage, {
      about: "Its name in the machine's package manager, or a list of names for one call of apt or dnf.",
      takesList: true,
      whenFilled: nameMatching(packageName, "this is not the name of a package."),
    }),
    ensure,
    version: orNull(nonEmpty(), { about: "Exactly this version; any unless given." }),
    ...common,
    mayRemove: optional(list(nameOfPackage, resourceLimits.removals, 1), {
      number: 1,
      level: 2,
      merge: "union",
      about: "Other packages that may be removed when this one is installed, changed or removed.",
    }),
    hold: optional(flag, {
      number: 2,
      level: 3,
      about: "Whether upgrades by others pass over it; left as it is unless given.",
    }),
    together: optIn({
      number: 5,
      level: 5,
      about:
        "Shares one call of apt or dnf with the packages next to it that say so too, as those of a list or of `each` do.",
    }),
    purge: optIn({ number: 6, level: 5, about: "With `ensure: absent`: removes its configuration files too." }),
  },
  positional: ["name", "ensure", "version", "dependsOn", "notify"],
  rules: [
    {
      at: "hold",
      holds: (one) => one.ensure === "present" || one.hold !== true,
      message: "Only a package that should be there is put on hold.",
    },
    {
      at: "purge",
      holds: (one) => one.ensure === "absent" || !one.purge,
      message: "Only a package with `ensure: absent` is purged.",
    },
  ],
});

/** Names of systemd units. */
export const serviceName = /^[A-Za-z0-9_@][A-Za-z0-9:_.@\\-]*$/;

function isMaskedAndWanted(one: Readonly<Partial<Record<"masked" | "running" | "enabled", unknown>>>): boolean {
  return one.masked === true && (one.running === true || one.enabled === true);
}

const service = kind("service", {
  number: 6,
  level: 1,
  about: "A service.",
  needs: needsSystemd,
  fields: {
    name: required(nonEmpty(nameMatching(serviceName, "A service is named as systemd names units.")), {
      about: "Its name.",
      whenFilled: nameMatching(serviceName, "this is not the name of a service."),
    }),
    running: orNull(flag, { about: "Left as it is unless given." }),
    enabled: orNull(flag, { about: "Whether it starts with the machine; left as it is unless given." }),
    ...common,
    reload: optional(flag, {
      number: 1,
      level: 5,
      about: "When it is notified it reloads instead of restarting, if its unit can and has not changed.",
    }),
    masked: optional(flag, {
      number: 2,
      level: 5,
      about: "Whether systemd refuses to start it, whoever asks; left as it is unless given.",
    }),
  },
  positional: ["name", "running", "enabled", "dependsOn", "notify"],
  rules: [
    {
      at: "masked",
      holds: (one) => !isMaskedAndWanted(one),
      message: "A masked service can neither run nor be enabled.",
    },
  ],
  clashIn: (merged) => (isMaskedAndWanted(merged) ? "masked" : null),
  undo: ({ name, running, enabled, masked }) => {
    if (masked === true) return { service: name, masked: false };
    if (enabled === true) return { service: name, running: false, enabled: false };
    return running === true ? { service: name, running: false } : null;
  },
});

export const cronFolder = "/etc/cron.d";

/** The file of a job. Cron ignores file names with dots, so the name of a job has none. */
export function cronPath({ name }: { readonly name: string }): string {
  return `${cronFolder}/vigo-${name}`;
}

const jobName = bareText({
  pattern: /^[A-Za-z0-9][A-Za-z0-9_-]{0,63}$/u,
  message: "A job is called by letters, digits, _ and -.",
});
const badSchedule = "A schedule has five fields as crontab(5) has them, or is a word like @daily.";
const schedule = bareText(
  { pattern: /^(@[a-z]+|[0-9A-Za-z*,/-]+( +[0-9A-Za-z*,/-]+){4})$/u, message: badSchedule },
  { accepts: isSchedule, message: badSchedule },
);
const jobUser = nonEmpty({ pattern: /^[^:]*$/u, message: "A job has a user, and no group." });
const jobCommand = oneLine(
  atMostBytes(resourceLimits.jobBytes, "Cron passes over so long a command; put it in a file."),
);

const cron = kind("cron", {
  number: 7,
  level: 1,
  about: "A job that runs by the clock.",
  fields: {
    name: required(jobName, { about: "Its name." }),
    schedule: orEmpty(schedule, { about: "Minute, hour, day, month, weekday; or a word like @daily." }),
    user: withDefault(jobUser, "root", { account: "user", about: "Who runs it." }),
    command: orEmpty(jobCommand, { key: "run", about: "The command." }),
    ensure,
    ...common,
  },
  positional: ["name", "ensure", "schedule", "user", "command", "dependsOn", "notify"],
  rules: [
    {
      at: "name",
      holds: (one) => one.ensure === "absent" || (one.schedule !== undefined && one.command !== undefined),
      message: "This job needs a `schedule` and a command to `run`.",
    },
  ],
  file: cronPath,
  secretAdvice: "Process lists would show this secret; put it into a file that the job reads.",
});

const health = kind("health", {
  number: 10,
  level: 5,
  about: "A command that changes nothing, and succeeds while the machine is healthy.",
  fields: {
    name: required(nonEmpty(), { number: 1, about: "What it is called." }),
    run: required(nonEmpty(), { number: 5, about: "What /bin/sh -c runs." }),
    timeoutS: withDefault(integer(1, resourceLimits.timeoutS, "a time"), 30, {
      number: 6,
      key: "timeout",
      about: "Seconds until a try is ended.",
    }),
    tries: withDefault(integer(1, 60, "a number of tries"), 3, {
      number: 8,
      about: "How often it is tried, a second apart, before it has failed.",
    }),
    env: optional(environment, {
      number: 9,
      merge: "exact",
      about: "Variables of the environment: the place for secrets.",
    }),
    user: optional(account, { ...asUser, number: 10 }),
    ...common,
    secrets,
  },
  convert: ({ env }) => ({ env: env?.toSorted(compareText) }),
  allowsSecrets: (field) => field === "env",
  secretAdvice: useEnvironment,
});

export const sysctlFolder = "/etc/sysctl.d";
export const sysctlPrefix = "99-vigo-";

/** No part of a key is empty, so no key leads out of /proc/sys. */
export const sysctlKey = /^(?=.{1,200}$)[a-z][\w-]*(?:[./][\w:@-]+)+$/u;

/** The key with dots between its parts. As in sysctl.d(5), a slash in such a key is a dot in the name of a part. */
export function dottedKey(key: string): string {
  return /^[^.]*\//u.test(key) ? key.replace(/[./]/gu, (mark) => (mark === "." ? "/" : ".")) : key;
}

/** The file of a setting. Its name sorts after 99-sysctl.conf, which stands for /etc/sysctl.conf, and so wins at boot. */
export function sysctlPath({ name }: { readonly name: string }): string {
  return `${sysctlFolder}/${sysctlPrefix}${dottedKey(name).replaceAll("/", "+")}.conf`;
}

const sysctl = kind("sysctl", {
  number: 12,
  level: 5,
  about: "A setting of the kernel, now and after each start of the machine.",
  fields: {
    name: required(nonEmpty(nameMatching(sysctlKey, "A key is written as net.ipv4.ip_forward is, or with slashes.")), {
      number: 1,
      about: "Its key, with dots or with slashes.",
      whenFilled: nameMatching(sysctlKey, "this is not the key of a setting of the kernel."),
    }),
    value: optional(oneLine(), {
      number: 5,
      about: "Its value, as the kernel shows it.",
      whenFilled: { accepts: (filled) => /^[^\n]+$/u.test(filled), message: "this is empty, or more than one line." },
    }),
    optional: optIn({
      number: 6,
      about:
        "No failure where the kernel lacks the key or a container may not set it; the file is written all the same.",
    }),
    ensure,
    ...common,
  },
  rules: [
    {
      at: "name",
      holds: (one) => one.ensure === "absent" || one.value !== undefined,
      message: "This setting needs a `value`.",
    },
  ],
  file: sysctlPath,
});

export const localeName = /^[A-Za-z][\w.@-]{0,63}$/u;

const locale = kind("locale", {
  number: 15,
  level: 5,
  about: "A locale that programs can use.",
  needs: needsDebianOrRedhat,
  fields: {
    name: required(nonEmpty(nameMatching(localeName, "A locale is named as en_US.UTF-8 is.")), {
      number: 1,
      about: "Its name in /usr/share/i18n/SUPPORTED, such as en_US.UTF-8.",
      whenFilled: nameMatching(localeName, "this is not the name of a locale."),
    }),
    ensure,
    ...common,
  },
});

export const systemKinds = [command, systemPackage, service, cron, health, sysctl, locale] as const;
