/** The kind `paths`: the rights of all files and folders that a pattern matches on the machine, or their absence. */
import { resourceLimits } from "../resource-limits.ts";
import { optional, required } from "./field.ts";
import { kind } from "./kind.ts";
import { account, common, ensure } from "./shared-fields.ts";
import { absolutePath, choice, hasAllNames, list, text, type TextTest } from "./value.ts";

export const wildcardTests: readonly TextTest[] = [
  {
    accepts: (path) => path !== "/" && path.split("/").every((name) => name === "**" || !name.includes("**")),
    message:
      "A pattern has * for a part of a name, and ** as a whole name for all below a folder, as in /srv/**/*.log.",
  },
  {
    // Taken as plain characters, these would match nothing, and an exception with them would spare nothing.
    accepts: (path) => !/\?|\[[^[\]]+\]|\{[^{},]*,[^{}]*\}/u.test(path),
    message: "A pattern has no other wildcards than * and **; write * for ? and [ab], and use `each` for {a,b}.",
  },
];

const pattern = absolutePath(...wildcardTests);

/** A pattern from the folder on, which may be written so or as a whole path; null for a whole path elsewhere. */
export function belowFolder(folder: string, written: string): string | null {
  if (!written.startsWith("/")) return written;
  return written.startsWith(`${folder}/`) ? written.slice(folder.length + 1) : null;
}

/** Octal, or changes as chmod writes them. Each change says whom it is for, so no umask has a part in it. */
export const modeChange = /^(?:[0-7]{3,4}|[ugoa]+[-+=][rwxXst]*(?:,[ugoa]+[-+=][rwxXst]*)*)$/u;

interface Reach extends Partial<Record<"mode" | "owner" | "group" | "only", string | undefined>> {
  readonly name: string;
  readonly ensure: string;
}

/**
 * Whether a pattern begins at the root and does more than take away set-id bits or writing for others from files.
 * That would ruin a machine, and an empty variable before the first slash is enough to write it.
 */
export function isSweeping({ name, ensure, mode = "", owner, group, only }: Reach): boolean {
  const onlyTightens = only === "files" && mode.split(",").every((change) => /^(?:[ugoa]+-s|o-w)$/u.test(change));
  return /^\/+[^/]*\*/u.test(name) && (ensure === "absent" || !onlyTightens || (owner ?? group) !== undefined);
}

export const sweepingText =
  "A pattern with * in its first name may only take away set-id bits (a-s) or writing for others (o-w), with `only: files`; begin it with a folder.";

const givesSetId = /^[2-7]\d{3}$|[+=][rwxXt]*s/u;

export const paths = kind("paths", {
  number: 13,
  level: 5,
  about: "The mode and owner of all files and folders that a pattern matches, or the absence of such files.",
  fields: {
    name: required(pattern, {
      number: 1,
      about: "A path with * for a part of a name, and ** for all below a folder.",
      whenFilled: hasAllNames,
    }),
    only: optional(choice(["files", "directories"]), { number: 5, about: "Leaves the other sort alone." }),
    except: optional(list(pattern, resourceLimits.exceptions), {
      number: 6,
      merge: "exact",
      about: "Patterns of paths that are left alone, with all that lies below them.",
      whenFilled: hasAllNames,
    }),
    mode: optional(
      text({ pattern: modeChange, message: 'A mode is octal, as "0644", or a change, as go-w or u=rwX,go=rX.' }),
      { number: 7, about: 'Octal in quotes, or changes as for chmod: "0644", go-w, u=rwX,go=rX.' },
    ),
    owner: optional(account, { number: 8, account: "user", about: "A user; left as it is unless given." }),
    group: optional(account, { number: 9, account: "group", about: "A group; left as it is unless given." }),
    ensure,
    ...common,
  },
  rules: [
    {
      at: "name",
      holds: (one) => (one.ensure === "absent") === ((one.mode ?? one.owner ?? one.group) === undefined),
      message: "Give what the paths should have, as `mode`, `owner` or `group`, or else `ensure: absent`.",
    },
    {
      at: "only",
      holds: (one) => one.ensure === "present" || one.only !== "directories",
      message: "A pattern removes files and links, and never a folder.",
    },
    { at: "name", holds: (one) => !isSweeping(one), message: sweepingText },
    {
      at: "mode",
      holds: (one) => one.only === "directories" || !givesSetId.test(one.mode ?? ""),
      message: "Any file that gets there would run as its owner or group; say `only: directories`, or name one `file`.",
    },
  ],
  // Files and folders of one tree often get different modes.
  id: ({ name, only }) => (only === undefined ? name : `${name} (${only})`),
  undo: () => null,
});
