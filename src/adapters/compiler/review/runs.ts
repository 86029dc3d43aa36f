/**
 * Before a publish, looks for shell commands in `unless`, `only_if` and `check` that cannot run, for private content in a
 * file that sets no mode, and for a password in a URL that is no secret. What would leak is refused. What only makes a
 * resource fail on some machines is a warning.
 */
import { spawnSync } from "node:child_process";
import { namesIn, unescapeBraces } from "../../../core/policy/fill.ts";
import { privateKeysIn } from "../../../core/policy/private-keys.ts";
import type { FileResource, LineResource, Resource } from "../../../core/policy/resource.ts";
import { secretsOf } from "../../../core/policy/secrets.ts";
import { bashWordsIn } from "../../os/bash-words.ts";
import type { StacksFiles } from "../files.ts";
import type { Remark, Reviewer } from "./reviewer.ts";
import { asksForProgram, commandsIn } from "../../os/guard-text.ts";

/**
 * Parsing a command starts a shell, so only this many are parsed. Agents find errors in the rest before they do harm.
 */
const parsedTextsMax = 300;
const parseTimeoutMs = 5_000;
/** The syntax errors that sh has reported, by text, for each folder under review. */
const complaints = new WeakMap<StacksFiles, Map<string, string | null>>();

const shellTexts: Reviewer = {
  concerns: (written) => shellTextsOf(written).length > 0,
  review: (resource, { files }) =>
    shellTextsOf(resource).flatMap(([field, written]): Remark[] => {
      const text = unescapeBraces(written);
      const given = "env" in resource ? (resource.env ?? []) : [];
      const found = bashWordsIn(text).find(({ word }) => !given.some((pair) => `$${pair}`.startsWith(`${word}=`)));
      if (found !== undefined) {
        const message =
          `\`${found.word}\` is a word of bash, and this is run by /bin/sh: where that is dash, as on Debian, the ` +
          `resource fails. Write ${found.instead}.`;
        return [{ field: [field], message, value: text }];
      }
      const complaint = syntaxComplaint(text, files);
      if (complaint === null) return [];
      const message = `/bin/sh cannot parse this (${complaint}), so the resource fails.`;
      return [{ field: [field], message, value: text }];
    }),
};

/** The guards and checks of a resource, each with its key in YAML. */
function shellTextsOf(resource: Resource): readonly (readonly [string, string])[] {
  const guards = resource.kind === "command" ? { unless: resource.unless, only_if: resource.onlyIf } : {};
  if (resource.kind === "health") return [["run", resource.run]];
  if (resource.kind === "symlink") return resource.check === undefined ? [] : [["check", resource.check]];
  const isChecked = resource.kind === "file" || resource.kind === "line";
  const texts = { ...guards, check: isChecked ? (resource.check ?? resource.wholeCheck) : null };
  return Object.entries(texts).flatMap(([key, text]) => (typeof text === "string" ? [[key, text] as const] : []));
}

/**
 * The syntax error that `sh -n`, which parses without running, finds in a command. Null if there is none, or no shell.
 */
function syntaxComplaint(text: string, files: StacksFiles): string | null {
  // Plain words that do not begin with a keyword of the shell always parse.
  if (/^[\w ./=:,@%+-]*$/u.test(text) && !/^ *(?:if|then|elif|else|fi|for|while|until|do|done|case|esac)\b/u.test(text))
    return null;
  const known = complaints.getOrInsertComputed(files, () => new Map());
  if (known.has(text) || known.size >= parsedTextsMax) return known.get(text) ?? null;
  const { status, stderr } = spawnSync("/bin/sh", ["-n"], {
    input: text,
    env: {},
    encoding: "utf8",
    timeout: parseTimeoutMs,
  });
  const isRefused = status !== null && status !== 0;
  known.set(text, isRefused ? stderr.replace(/^\S+ (?:line )?\d+: /u, "").replace(/\n[^]*/u, "") : null);
  return known.get(text) ?? null;
}

/** A guard that needs what its own command installs fails on every machine that is to run the command. */
const ownPrograms: Reviewer = {
  concerns: (written) => written.kind === "command" && written.unless !== null,
  review: (resource) => {
    if (resource.kind !== "command" || resource.unless === null) return [];
    const [first = []] = commandsIn(resource.unless);
    const [program = ""] = first;
    if (asksForProgram(first) || !commandsIn(resource.run).some((words) => installs(words, program))) return [];
    const message =
      `The command seems to install ${program}, but does not run while its guard lacks that program. ` +
      `Begin the guard with \`command -v ${program} &&\`.`;
    return [{ field: ["unless"], message, value: resource.unless }];
  },
};

function installs([tool = "", ...args]: readonly string[], program: string): boolean {
  const isTarget = (word: string): boolean => word === program || word.endsWith(`bin/${program}`);
  const isInstaller = args.includes("install") || /^(?:install|cp|mv|ln|curl|wget|chmod)$/u.test(tool);
  return isInstaller && tool !== program && args.slice(args.indexOf("install") + 1).some(isTarget);
}

const privateFiles: Reviewer = {
  concerns: (written) =>
    (written.kind === "line" || (written.kind === "file" && written.mode === null)) && written.ensure === "present",
  review: (resource, { files }) => {
    if (resource.kind === "line") return lineRemarks(resource);
    return resource.kind === "file" ? fileRemarks(resource, files) : [];
  },
};

const sayMode = 'Say `mode: "0600"`, or the mode that it is to have.';

function fileRemarks({ content, values = [], source, secrets }: FileResource, files: StacksFiles): Remark[] {
  // Every agent that takes a secret makes its file private.
  if (secrets !== undefined) return [];
  const privacy = source === undefined ? null : files.privacyOf(source);
  if (privacy === "key" || [content, ...values].some((text) => privateKeysIn(text).length > 0)) {
    const message =
      "This file holds a private key and has no mode. A new one gets 0600, but the resource " +
      `fails where the file exists and others can read it. ${sayMode}`;
    return [{ field: ["file"], message }];
  }
  if (privacy !== "closed" && privacy !== "pulled") return [];
  const message = `Others cannot read this source, but its mode does not travel: a new file gets 0644. ${sayMode}`;
  return [{ field: ["source"], message, value: source?.path, refuses: privacy === "closed" }];
}

function lineRemarks({ line, secrets }: LineResource): Remark[] {
  if (secrets !== undefined || privateKeysIn(line).length === 0) return [];
  const message =
    "This line holds a private key, and fails where others can read its file, unless a `file` gives that a mode. " +
    "Write the key below `secrets`, and give the line `replaces`.";
  return [{ field: ["line"], message }];
}

/** What stands before the @ of a URL: the password, or a token in place of the user. */
function credentialIn(resource: Resource): string | undefined {
  return /^https?:\/\/(?:[^/@:]*:)?([^/]+)@/u.exec(("url" in resource ? resource.url : undefined) ?? "")?.[1];
}

const openPasswords: Reviewer = {
  concerns: (written) => "url" in written,
  review: (resource, { written }) => {
    if (credentialIn(resource) === undefined) return [];
    const secrets = secretsOf(written).flatMap(namesIn);
    const credential = credentialIn(written);
    if (secrets.some((name) => credential === undefined || namesIn(credential).includes(name))) return [];
    const message =
      "Diffs and pages would show the password or token in this URL; write it below `secrets`, and {{ name }} here.";
    return [{ field: ["url"], message, refuses: true }];
  },
};

export const runReviewers: readonly Reviewer[] = [shellTexts, ownPrograms, privateFiles, openPasswords];
