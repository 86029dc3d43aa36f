/**
 * The kinds of resources for accounts: user, group, and all users of a sort. A field that is left out stays as it is on
 * the machine.
 */
import { resourceLimits } from "../resource-limits.ts";
import { optIn, optional, required } from "./field.ts";
import { kind } from "./kind.ts";
import { account, common, ensure } from "./shared-fields.ts";
import { absolutePath, choice, flag, integer, list, nameMatching, nonEmpty, text, type TextTest } from "./value.ts";

/** Names of users and groups that no tool takes for a number or an option. */
export const accountName = /^[A-Za-z_][A-Za-z0-9_.-]{0,31}$/;

const badName = "A name has up to 32 letters, digits, _, - and dots, and begins with a letter or _.";
const name = required(nonEmpty(nameMatching(accountName, badName)), { number: 1, about: "Its name." });
const accountNumber = integer(0, resourceLimits.accountNumber, "a uid or gid");
const system = optIn({ number: 5, about: "Created for a program, with a number below those of people." });

const fitsPasswd: TextTest = {
  accepts: (value) => !/[:\p{Cc}]/u.test(value),
  message: "This holds no colon and no control character.",
};

const keepsRoot = {
  at: "ensure",
  holds: (one: Readonly<Record<"name" | "ensure", string>>) => one.ensure === "present" || one.name !== "root",
  message: "Root is never removed.",
} as const;

const days = integer(0, 99_999, "a number of days");

const passwordFields = {
  passwordLocked: optional(flag, {
    number: 14,
    level: 5,
    about: "Whether its password is locked. Logins by key go on.",
  }),
  passwordMinDays: optional(days, { number: 15, level: 5, about: "Days until a password may be changed again." }),
  passwordMaxDays: optional(days, { number: 16, level: 5, about: "Days until a password expires; 99999 is never." }),
};

type Ageing = Readonly<Partial<Record<"passwordMinDays" | "passwordMaxDays", number | undefined>>>;

function canChangeInTime({ passwordMinDays = 0, passwordMaxDays = Infinity }: Ageing): boolean {
  return passwordMaxDays > 0 && passwordMinDays <= passwordMaxDays;
}

const ageingRule = {
  at: "passwordMaxDays",
  holds: canChangeInTime,
  message: "A password would expire before it may be changed; give at least 1 day, and at least `password_min_days`.",
} as const;

const user = kind("user", {
  number: 8,
  level: 3,
  about: "A user, with its home and its keys for ssh.",
  fields: {
    name,
    ensure,
    ...common,
    uid: optional(accountNumber, {
      number: 6,
      about: "Its number; a free one unless given. A user that exists is never renumbered.",
    }),
    group: optional(account, {
      number: 7,
      account: "group",
      about: "Its primary group; for a new user one of its own name unless given.",
    }),
    groups: optional(list(account, resourceLimits.groups), {
      number: 8,
      account: "group",
      merge: "union",
      about: "Further groups; it stays in others.",
    }),
    home: optional(absolutePath(fitsPasswd), {
      number: 9,
      about: "Its home; made where it is missing, never moved or removed.",
    }),
    shell: optional(absolutePath(fitsPasswd), { number: 10, about: "Its login shell; left as it is unless given." }),
    comment: optional(text(fitsPasswd), { number: 11, about: "Its full name; left as it is unless given." }),
    authorizedKeys: optional(list(nonEmpty("ssh-key"), resourceLimits.keys), {
      number: 12,
      merge: "union",
      about: "Public keys for ssh. One that leaves this list is removed; those that others added stay.",
    }),
    system,
    exclusiveKeys: optIn({ number: 13, about: "Also removes the keys that others added." }),
    ...passwordFields,
  },
  clashIn: (merged) => (canChangeInTime(merged) ? null : "passwordMaxDays"),
  rules: [
    keepsRoot,
    ageingRule,
    {
      at: "exclusiveKeys",
      holds: (one) => !one.exclusiveKeys || one.authorizedKeys !== undefined,
      message: "This removes all keys but those of `authorized_keys`; give them, or write `authorized_keys: []`.",
    },
  ],
});

const group = kind("group", {
  number: 9,
  level: 3,
  about: "A group; each user says which ones it is in.",
  fields: {
    name,
    ensure,
    ...common,
    gid: optional(accountNumber, {
      number: 6,
      about: "Its number; a free one unless given. A group that exists is never renumbered.",
    }),
    system,
  },
  rules: [keepsRoot],
});

/** Wider than `accountName`, since others have created these users. */
const oneUser = /^[^\s,:|*]+$/u;

const users = kind("users", {
  number: 16,
  level: 5,
  about: "What holds for all local users of a sort, whoever has created them. Root is of neither sort.",
  fields: {
    name: required(choice(["system", "regular"]), {
      number: 1,
      about: "Those of programs, below UID_MIN of /etc/login.defs, or those of people, from there to UID_MAX.",
    }),
    except: optional(
      list(
        nonEmpty(nameMatching(oneUser, "Each item names one user, as in [git, postgres].")),
        resourceLimits.exceptions,
      ),
      {
        number: 5,
        merge: "exact",
        about: "Names of users that are left alone.",
        whenFilled: nameMatching(oneUser, "this is not the name of one user; write a list, as [git, postgres]."),
      },
    ),
    shell: optional(absolutePath(fitsPasswd), { number: 10, about: "Their login shell, such as /usr/sbin/nologin." }),
    ...passwordFields,
    ...common,
  },
  clashIn: (merged) => (canChangeInTime(merged) ? null : "passwordMaxDays"),
  rules: [
    ageingRule,
    {
      at: "name",
      holds: (one) => (one.shell ?? one.passwordLocked ?? one.passwordMinDays ?? one.passwordMaxDays) !== undefined,
      message: "Give what these users should have: `shell`, `password_locked` or the days of their passwords.",
    },
    {
      at: "passwordLocked",
      holds: (one) => one.passwordLocked !== false,
      message: "That would open every account that somebody has locked; unlock each with its own `user`.",
    },
  ],
});

export const accountKinds = [user, group, users] as const;
