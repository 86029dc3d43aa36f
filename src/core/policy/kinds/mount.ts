/** The kind `mount`: an entry of /etc/fstab, and the file system that it mounts. */
import { resourceLimits } from "../resource-limits.ts";
import { optional, required, withDefault } from "./field.ts";
import { kind } from "./kind.ts";
import { common, ensure } from "./shared-fields.ts";
import { absolutePath, choice, flag, hasAllNames, list, nameMatching, nonEmpty } from "./value.ts";

export const fstabPath = "/etc/fstab";

/** What the fields look like once their variables are filled in. None can begin a comment, a line or an option. */
export const mountForms = {
  device: /^[^#\s\p{Cc}-]\P{Cc}*$/u,
  type: /^[a-z0-9][\w.-]*$/u,
  option: /^(?!(?:remount|move)$)\w(?:[^\s,"\p{Cc}]|"[^\s"\p{Cc}]*")*$/u,
} as const;

const hasNoPassword = (option: string): boolean => !/^(?:pass|password2?|secret)=./u.test(option);

const agree = (options: readonly string[]): boolean => new Set(options.map(settingOf)).size === new Set(options).size;

/** The folders that the system mounts by itself, and cannot do without. */
const ofSystem = /^\/(?:(?:proc|sys|dev)(?:\/|$)|run(?:\/lock)?$)/u;

export const mount = kind("mount", {
  number: 14,
  level: 5,
  about: "A file system that is mounted, now and after each start of the machine.",
  fields: {
    name: required(absolutePath(), { number: 1, about: "The folder where it is mounted.", whenFilled: hasAllNames }),
    device: optional(nonEmpty(nameMatching(mountForms.device, "A device is one line, and begins with no # or -.")), {
      number: 5,
      merge: "exact",
      about: "What is mounted, as fstab names it. Without it, `options` are added to the entry that the machine has.",
      whenFilled: nameMatching(mountForms.device, "this is no device."),
    }),
    type: optional(nonEmpty(nameMatching(mountForms.type, "A type is one word, such as ext4, nfs or tmpfs.")), {
      number: 6,
      about: "The type of the file system; none for a bind mount.",
      whenFilled: nameMatching(mountForms.type, "this is no type of a file system."),
    }),
    options: withDefault(
      list(
        nonEmpty(nameMatching(mountForms.option, "Each item is one option of fstab, as in [nodev, size=1G]."), {
          accepts: hasNoPassword,
          message: "Everybody can read /etc/fstab; put the password into a file, and name that with credentials=.",
        }),
        resourceLimits.mountOptions,
      ),
      [],
      {
        number: 7,
        merge: "union",
        about: "Its options, one in each item.",
        whenFilled: {
          accepts: (option) => option.includes("{{") || (mountForms.option.test(option) && hasNoPassword(option)),
          message: "this is not one option of fstab, or it is a password.",
        },
      },
    ),
    now: withDefault(flag, true, { number: 8, about: "False changes only /etc/fstab, for the next start." }),
    ifMissing: optional(choice(["fail", "skip"]), {
      number: 9,
      about: "Without `device`: whether a folder that /etc/fstab does not name fails (the default) or is passed over.",
    }),
    ensure,
    ...common,
  },
  rules: [
    {
      at: "name",
      holds: (one) => (one.device === undefined) === (one.type === undefined),
      message: "A mount needs both its `device` and its `type`.",
    },
    {
      at: "name",
      holds: (one) => one.ensure === "absent" || one.device !== undefined || one.options.length > 0,
      message: "A mount needs its `device` and `type`, or `options` for the entry that the machine has.",
    },
    {
      at: "ifMissing",
      holds: (one) => one.ifMissing === undefined || one.device === undefined,
      message: "A missing entry is made with its `device`; this is for a mount of which only options are given.",
    },
    {
      at: "name",
      holds: (one) => one.name !== "/" || (one.ensure === "present" && one.device === undefined),
      message: "The root file system only takes further `options`.",
    },
    {
      at: "options",
      holds: (one) => agree(one.options),
      message: "Two of these options exclude each other, as ro and rw do; keep one.",
    },
  ],
  clashIn: ({ options }) => (agree(options) ? null : "options"),
  undo: ({ name, device }) =>
    device === undefined ? null : { mount: name, ensure: "absent", ...(ofSystem.test(name) && { now: false }) },
});

/** What an option decides. Two options with the same answer exclude each other, as `ro` and `rw` do. */
export function settingOf(option: string): string {
  // Systemd takes several of its own options more than once.
  if (option.startsWith("x-")) return option;
  if (/^(?:no|rel|strict)atime$/u.test(option)) return "atime";
  return option === "ro" ? "rw" : option.replace(/^no|=.*/gu, "");
}
