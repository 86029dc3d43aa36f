/** The kinds of resources for accounts: user and group. A field that is left out stays as it is on the machine. */
import { resourceLimits } from "../resource-limits.ts";
import { optIn, optional, required } from "./field.ts";
import { kind } from "./kind.ts";
import { account, common, ensure } from "./shared-fields.ts";
import { absolutePath, integer, list, nameMatching, nonEmpty, text, type TextTest } from "./value.ts";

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
  },
  rules: [
    keepsRoot,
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

export const accountKinds = [user, group] as const;
