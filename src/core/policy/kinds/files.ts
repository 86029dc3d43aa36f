/** The kinds of resources that are about a path: file, directory, symlink, line of a file, and archive. */
import { Malformed } from "../../kernel/bytes.ts";
import { fromHex, toHex } from "../../kernel/hex.ts";
import type { Codec } from "../fields.ts";
import { escapeBraces } from "../fill.ts";
import { resourceLimits } from "../resource-limits.ts";
import { computed, computedFrom, optIn, optional, orEmpty, orNull, required, withDefault } from "./field.ts";
import { kind } from "./kind.ts";
import { belowFolder, wildcardTests } from "./paths.ts";
import { givenValues, variablesMax, account, common, ensure, perVariable, secrets } from "./shared-fields.ts";
import {
  absolutePath,
  bareText,
  choice,
  flag,
  hasAllNames,
  integer,
  list,
  longText,
  nameMatching,
  nonEmpty,
  oneLine,
  text,
} from "./value.ts";

const mode = bareText({
  pattern: /^[0-7]{3,4}$/u,
  message: 'A mode has three or four octal digits, in quotes, such as "0644".',
});

/** Null leaves each as it is on the machine. */
const ownership = {
  /** Four octal digits. */
  mode: {
    ...orNull(mode, { about: 'Octal, in quotes: "0644"; left as it is unless given.' }),
    store: (given: string | undefined) => given?.padStart(4, "0") ?? null,
  },
  owner: orNull(account, { account: "user", about: "A user; left as it is unless given." }),
  group: orNull(account, { account: "group", about: "A group; left as it is unless given." }),
};

const aboutCheck =
  "A command that has to accept the change. With %s it gets the path of the new file before that replaces the old " +
  "one; without, it runs with the change made, and the old file is put back if it fails.";

/** The `check` of YAML when it has no `%s`: it runs after the change, and the old file is put back if it fails. */
const wholeCheck = computed(text().codec, { number: 8, level: 5, key: "check" });

/**
 * Stores the `check` of YAML as `check` if it has `%s`, and else as `wholeCheck`. They are two fields because an older
 * agent would run a check without `%s` before the change, where it proves nothing.
 */
function splitCheck(check: string | undefined): Record<"check" | "wholeCheck", string | undefined> {
  return check?.includes("%s") === true ? { check, wholeCheck: undefined } : { check: undefined, wholeCheck: check };
}

const inPlace = optIn({
  number: 6,
  level: 3,
  about: "Writes over a file that is mounted, as /etc/hosts in a container; a crash may leave it half written.",
});

/** The folder of stacks/ in which the sources of files lie. */
export const filesFolder = "files";

/** Whether the path leads below files/ and nowhere else. */
export function isSourcePath(path: string): boolean {
  const [first, ...names] = path.split("/");
  return first === filesFolder && names.length > 0 && names.every((name) => !/^\.{0,2}$|\p{Cc}/u.test(name));
}

export const sourcePath = text(
  {
    accepts: isSourcePath,
    message: "A source lies below files/ of stacks/, such as files/motd, and holds no `..`, `.` or `//`.",
  },
  {
    accepts: (path) => !path.includes("{{"),
    message: "A source is read when it is published, so its path takes no variables.",
  },
);

/** A file of stacks/files. */
export interface Source {
  /** As it is written: `files/nginx.conf`. */
  readonly path: string;
  /** SHA-256 of its bytes, 64 hex digits. */
  readonly digest: string;
  readonly size: number;
}

export const source: Codec<Source> = {
  write: (to, { path, digest, size }) => to.text(path).fixed(fromHex(digest)).varint(size),
  read: (from) => {
    const path = from.text(resourceLimits.textBytes);
    const digest = toHex(from.fixed(32));
    const size = from.varint();
    if (size > resourceLimits.sourceBytes) throw new Malformed("a source that is too large");
    return { path, digest, size };
  },
};

const webAddress = /^https?:\/\/[^\s/]\S*$/u;
const digestText = /^[0-9a-fA-F]{64}$/u;

export const url = nonEmpty(nameMatching(webAddress, "A URL begins with https:// or http://, and holds no blank."));
export const aboutUrl = {
  about: "Where the machine fetches it. A password or token in it has to be a secret.",
  whenFilled: nameMatching(webAddress, "this is no URL that begins with https:// or http://."),
};
export const sha256 = nonEmpty(nameMatching(digestText, "A SHA-256 has 64 hex digits, as sha256sum prints them."));
export const aboutSha256 = {
  about: "The checksum that the download must have, as sha256sum prints it.",
  whenFilled: nameMatching(digestText, "this is no SHA-256 of 64 hex digits."),
};

/** Whether YAML says what is in a file. */
function hasContent({ content, source, url }: Readonly<Record<"content" | "source" | "url", unknown>>): boolean {
  return (content ?? source ?? url) !== undefined;
}

const file = kind("file", {
  number: 0,
  level: 1,
  about: "A file and all that is in it, or only its mode and owner.",
  fields: {
    path: required(absolutePath(), { about: "Where the file is." }),
    content: orEmpty(longText(resourceLimits.contentBytes), { about: "All that is in it." }),
    ensure,
    ...ownership,
    ...common,
    /** A shell command that has to accept the new file before it replaces the old one; `%s` is its path. */
    check: optional(nonEmpty(), { number: 1, level: 2, about: aboutCheck }),
    wholeCheck,
    /** Set when the content is a template, whose braces are then escaped. It names the variables that are used. */
    template: computedFrom(
      perVariable,
      optIn({
        number: 4,
        level: 3,
        merge: "exact",
        about: "What is in it is a template of Liquid, with conditions and loops.",
      }),
    ),
    inPlace,
    /** The file whose bytes are the content. */
    source: computedFrom(
      source,
      optional(sourcePath, {
        number: 2,
        level: 3,
        merge: "exact",
        about: "A file of stacks/ that has all that is in it, such as files/nginx.conf: any bytes, up to 16 MiB.",
      }),
    ),
    /** The values of the template's variables: `{{ name }}` until they are filled in. */
    values: givenValues(variablesMax, { number: 5, level: 3, key: "variables" }),
    /** How each value was written (`Notation`). With this field the template is rendered exactly. */
    notations: givenValues(variablesMax, { number: 10, level: 5, key: "variables" }),
    /** The content is the machine's: only mode and owner are kept. */
    rightsOnly: computed(flag.codec, { number: 11, level: 5 }),
    ifMissing: optional(choice(["fail", "skip", "create"]), {
      number: 12,
      level: 5,
      about: "For a file without content: whether a missing one fails (the default), is passed over or is made empty.",
    }),
    url: optional(url, { ...aboutUrl, number: 13, level: 5, merge: "exact" }),
    sha256: optional(sha256, { ...aboutSha256, number: 14, level: 5 }),
    once: optIn({
      number: 20,
      level: 6,
      merge: "exact",
      about: "Writes the content only if the file is missing; of one that exists, only mode and owner are kept.",
    }),
    secrets,
  },
  positional: ["path", "ensure", "content", "mode", "owner", "group", "dependsOn", "notify"],
  rules: [
    {
      at: "path",
      holds: (one) =>
        one.ensure === "absent" ||
        hasContent(one) ||
        (one.mode ?? one.owner ?? one.group) !== undefined ||
        one.ifMissing === "create",
      message:
        "This file needs `content`, `source` or `url`. To manage only its permissions, give `mode`, `owner` or `group`.",
    },
    {
      at: "path",
      holds: (one) =>
        one.ensure === "absent" || hasContent(one) || !(one.template || one.inPlace || one.check !== undefined),
      message: "A file with `template`, `check` or `in_place` needs its content.",
    },
    {
      at: "once",
      holds: (one) => !one.once || one.ensure === "absent" || hasContent(one),
      message: "A file that is written once needs its content; for an empty one, say `if_missing: create`.",
    },
    {
      at: "ifMissing",
      holds: (one) => one.ifMissing === undefined || !hasContent(one),
      message: "A missing file is made with its content; this is for a file of which only mode and owner are given.",
    },
    {
      at: "url",
      holds: (one) => one.url === undefined || ((one.content ?? one.source) === undefined && !one.template),
      message: "A file that is fetched has no `content`, `source` or `template`.",
    },
    {
      at: "path",
      holds: (one) => (one.url === undefined) === (one.sha256 === undefined),
      message:
        "A file that is fetched needs both its `url` and its `sha256`; fetch one whose content varies with a `command`.",
    },
    {
      at: "source",
      holds: (one) => one.content === undefined || one.source === undefined,
      message: "A file has its content or a source, not both.",
    },
    {
      at: "check",
      holds: (one) => one.ensure === "present" || one.check?.includes("%s") !== true,
      message: "A file that should be absent has no path for %s; without it the check runs once the file is removed.",
    },
  ],
  convert: (written) => {
    const { content = "", template, ensure, check } = written;
    return {
      content: template ? escapeBraces(content) : content,
      template: template && ensure === "present" ? [] : undefined,
      once: (ensure === "present" && written.once) || undefined,
      rightsOnly: (ensure === "present" && !hasContent(written)) || undefined,
      ...splitCheck(check),
    };
  },
  allowsSecrets: (field, { url }) => (url === undefined ? field === "content" || field === "values" : field === "url"),
  undo: ({ rightsOnly }, path) => (rightsOnly === true ? null : { file: path, ensure: "absent" }),
});

const directory = kind("directory", {
  number: 1,
  level: 1,
  about: "A directory.",
  fields: { path: required(absolutePath(), { about: "Where it is." }), ensure, ...ownership, ...common },
  positional: ["path", "ensure", "mode", "owner", "group", "dependsOn", "notify"],
  isFolder: true,
});

const symlink = kind("symlink", {
  number: 2,
  level: 1,
  about: "A symbolic link.",
  fields: {
    path: required(absolutePath(), { about: "Where the link is." }),
    target: withDefault(text(), "", { about: "Where it leads." }),
    ensure,
    ...common,
    check: optional(nonEmpty(), {
      number: 1,
      level: 6,
      about: "A command that runs with the link changed; the link is put back as it was if it fails. %s is its path.",
    }),
  },
  positional: ["path", "ensure", "target", "dependsOn", "notify"],
  rules: [
    {
      at: "path",
      holds: (one) => one.ensure === "absent" || one.target !== "",
      message: "This link needs a `target`.",
    },
  ],
  isFolder: true,
});

/** The fields of a line that are regular expressions. */
export const patternFields = ["regexp", "except", "insertAfter", "insertBefore"] as const;

const line = kind("line", {
  number: 3,
  level: 1,
  about: "One line of a text file.",
  fields: {
    path: required(absolutePath(), {
      key: "in",
      about: "The file it belongs to; the rest of that file is the machine's.",
    }),
    line: required(oneLine(), {
      about: "The whole line.",
      whenFilled: { accepts: (filled) => /^[^\n]+$/u.test(filled), message: "this is empty, or more than one line." },
    }),
    replaces: orNull(oneLine(), {
      about: "The line that begins with these words is replaced; when none does, the line is added.",
    }),
    ensure,
    ...common,
    multiple: optIn({ number: 1, level: 2, about: "Replaces all lines that begin so; else several are refused." }),
    /** Lines above that one are ignored. */
    after: optional(oneLine(), {
      number: 2,
      level: 2,
      about: "The line belongs below the first one that begins with these words, and is added right there.",
    }),
    /** Lines below that one are ignored. */
    before: optional(oneLine(), {
      number: 3,
      level: 2,
      about: "The line belongs above the next one that begins with these words, and is added right there.",
    }),
    /** Other sections are ignored. */
    section: optional(oneLine(), {
      number: 5,
      level: 3,
      about: "The section it belongs to, as `mysqld` for [mysqld], or `Match Group sftp`; a missing one is added.",
    }),
    continued: optional(flag, {
      number: 9,
      level: 5,
      about: "Whether the lines below are the rest of the setting and go with it, where the file leaves that open.",
    }),
    ifMissing: optional(choice(["create", "skip"]), {
      number: 10,
      level: 5,
      merge: "exact",
      about: "Whether a missing file is made (the default) or passed over.",
    }),
    regexp: optional(oneLine(), {
      number: 11,
      level: 6,
      merge: "exact",
      about: "A regular expression for the line that is replaced, or for all that should be absent.",
    }),
    except: optional(oneLine(), {
      number: 12,
      level: 6,
      about: "A regular expression for lines that `regexp` passes over.",
    }),
    backrefs: optIn({
      number: 13,
      level: 6,
      merge: "exact",
      about: "Rewrites every line that `regexp` matches, with \\1 for its first group, and adds none.",
    }),
    insertAfter: optional(oneLine(), {
      number: 14,
      level: 6,
      about: "A new line is added below the last one that this regular expression matches.",
    }),
    insertBefore: optional(oneLine(), {
      number: 15,
      level: 6,
      about: "A new line is added above the last one that this regular expression matches; BOF is the top.",
    }),
    inPlace,
    check: optional(nonEmpty(), { number: 4, level: 2, about: aboutCheck }),
    wholeCheck,
    secrets,
  },
  positional: ["path", "ensure", "line", "replaces", "dependsOn", "notify"],
  rules: [
    {
      at: "multiple",
      holds: (one) => !one.multiple || ((one.replaces ?? one.regexp) !== undefined && one.ensure === "present"),
      message: "This says that all lines are replaced which begin as `replaces` says; without one there are none.",
    },
    {
      at: "section",
      holds: (one) => one.section === undefined || (one.after ?? one.before) === undefined,
      message: "A line has its place by `section`, or by `after` and `before`.",
    },
    {
      at: "regexp",
      holds: (one) => one.regexp === undefined || one.replaces === undefined,
      message: "A line is found by `replaces` or by `regexp`, not both.",
    },
    {
      at: "line",
      holds: (one) => one.regexp !== undefined || (one.except === undefined && !one.backrefs),
      message: "A line with `except` or `backrefs` needs a `regexp`.",
    },
    {
      at: "insertBefore",
      holds: (one) => one.insertAfter === undefined || one.insertBefore === undefined,
      message: "A line has `insert_after` or `insert_before`, not both.",
    },
  ],
  clashIn: (one) => (one.insertAfter !== undefined && one.insertBefore !== undefined ? "insertBefore" : null),
  convert: ({ check }) => splitCheck(check),
  // A file may have several lines, and two of its sections may have the same one.
  id: ({ path, line, replaces, regexp, except, section, after }) => {
    const id = `${path}: ${replaces ?? regexp ?? line}${except === undefined ? "" : ` except ${except}`}`;
    if (section !== undefined) return `${id} in ${section}`;
    return after === undefined ? id : `${id} after ${after}`;
  },
  allowsSecrets: (field, { replaces, regexp, backrefs }) =>
    field === "line" && (replaces ?? regexp) !== undefined && backrefs !== true,
  secretAdvice: "Runs name a line by its text, or by what it `replaces`; give that, with the secret in `line` alone.",
  // Removing a line that was only rewritten would not undo that.
  undo: ({ line, replaces, regexp, except, backrefs, after, before, section, secrets }, path) =>
    backrefs === true
      ? null
      : {
          line,
          in: path,
          ...(secrets === undefined ? {} : { replaces: replaces ?? undefined, regexp, except }),
          after,
          before,
          section,
          ensure: "absent",
        },
});

const hasNames = (pattern: string): boolean => hasAllNames.accepts(`/${pattern.replace(/^\//u, "")}/*`);
const exception = text(...wildcardTests, {
  accepts: hasNames,
  message: "This is a path in the folder, such as webapps/examples, with no / at its end and no `..`, `.` or `//`.",
});

const archive = kind("archive", {
  number: 11,
  level: 5,
  about: "A folder with the content of an archive that the machine fetches: tar, packed or not, or zip.",
  fields: {
    path: required(absolutePath(), { number: 1, about: "The folder that it is unpacked to, and that it alone makes." }),
    url: optional(url, { ...aboutUrl, number: 5 }),
    sha256: optional(sha256, { ...aboutSha256, number: 6 }),
    strip: withDefault(integer(0, 32, "a number of folders"), 0, {
      number: 8,
      about: "How many leading folders are taken off each name, as by --strip-components of tar.",
    }),
    ensure,
    mode: { ...ownership.mode, number: 9, about: 'Of the folder itself, in quotes: "0750"; 0755 for a new one.' },
    owner: { ...ownership.owner, number: 10, about: "The user that gets all of it; root unless given." },
    group: { ...ownership.group, number: 11, about: "The group that gets all of it; root unless given." },
    timeoutS: withDefault(integer(1, resourceLimits.timeoutS, "a time"), resourceLimits.downloadS, {
      number: 12,
      key: "timeout",
      about: "Seconds for fetching and unpacking it.",
    }),
    except: optional(list(exception, resourceLimits.exceptions), {
      number: 13,
      level: 6,
      merge: "exact",
      about: "Patterns of paths in the folder that are left out, with all below them, such as webapps/examples.",
      whenFilled: { ...hasAllNames, accepts: hasNames },
    }),
    allowOutsideLinks: optIn({
      number: 14,
      level: 6,
      merge: "exact",
      about: "Allows symbolic links that lead out of the folder, as in a virtual environment of Python.",
    }),
    ...common,
    secrets,
  },
  rules: [
    {
      at: "path",
      holds: (one) => one.ensure === "absent" || (one.url !== undefined && one.sha256 !== undefined),
      message: "This archive needs a `url` and a `sha256`.",
    },
    {
      at: "except",
      holds: ({ path, except = [] }) =>
        except.every((one) => `${path}${one}`.includes("{{") || belowFolder(path, one) !== null),
      message: "A path of `except` lies in the archive's folder; write it from there on, without a / at its beginning.",
    },
  ],
  isFolder: true,
  allowsSecrets: (field) => field === "url",
});

export const fileKinds = [file, directory, symlink, line, archive] as const;
