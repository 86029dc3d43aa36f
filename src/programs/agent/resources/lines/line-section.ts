/**
 * Finds sections for the `line` resource: the lines of the section that it names, or the likely section for a line that
 * names none. Sections begin with `[name]`, as in INI files and units, or with `Match` or `Host` in files of ssh.
 */
import type { LineResource } from "../../../../core/policy/resource.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { inBytes, type TextLine } from "./text-lines.ts";

export interface LinePart {
  /** Whether the line with this index belongs to the part. */
  readonly has: (index: number) => boolean;
  /** Where a new line goes. */
  readonly at: number;
  /** The heading to write above a new line, if its section is missing. */
  readonly heading?: string;
}

const iniHeading = /^\s*\[([^\]]+|\[[^\]]+\])\]\s*(?:[#;].*)?$/u;
const sshHeading = /^\s*((?:match|host)\s[^#]*)/iu;

const mysqlFile = /^\/etc\/(?:my\.cnf|(?:mysql|my\.cnf\.d)\/.+\.cnf)$/u;
const mysqlServer = ["mysqld", "mariadbd", "mariadb", "server"];
/** The MySQL server does not start with an option that only its clients know. */
const mysqlClientOption = new RegExp(
  "^(?:no.|skip.)?(?:auto.rehash|comments|compress|database|default.character.set|events|extended.insert|hex.blob|" +
    "host|ignore.table|lock.tables|opt|pager|password|prompt|protocol|quick|quote.names|routines|safe.updates|" +
    "show.warnings|single.transaction|ssl.mode|triggers)\\s*(?:=|$)",
  "u",
);

/** All lines of the section, also where it is begun several times. Throws `Refused` (LINE_BAD). */
export function sectionPart(lines: readonly TextLine[], section: string, line: string): LinePart {
  const words = inBytes(section.trim());
  const form = sshHeading.test(words) ? sshHeading : iniHeading;
  const heading = form.test(words) ? words : `[${words}]`;
  const name = nameOf(heading, form);
  if (name === undefined) {
    const message = "A section is named as `mysqld` or `[mysqld]`, or by its whole `Match` or `Host` line.";
    throw new Refused({ code: "LINE_BAD", message, value: section });
  }
  if (form.test(line)) {
    const message = "This line begins a section, so it cannot stand in one; leave `section` out.";
    throw new Refused({ code: "LINE_BAD", message, value: line });
  }
  const sections = sectionsOf(lines, form);
  const has = (index: number): boolean => sections[index] === name && !form.test(lines[index]?.text ?? "");
  return sections.includes(name) ? { has, at: endOf(name, lines, sections) } : { has, at: lines.length, heading };
}

/**
 * Where a new line without a place goes in a file that may have `[sections]`: to the one that shows the setting as a
 * comment, else to that of the server in a file of MySQL, else to the end. `earlier`: the lines that the policy has
 * for this file before it.
 */
export function likelyPlace(
  lines: readonly TextLine[],
  resource: LineResource,
  earlier: readonly LineResource[],
): number {
  const setting = /^\s*([\w.-]+(?: [\w.-]+)*)\s*(?:=|$)/u.exec(resource.line)?.[1];
  // If the policy has added a section heading as a line of its own, later lines belong below it.
  if (setting === undefined || earlier.some(({ line }) => iniHeading.test(line))) return lines.length;
  const sections = sectionsOf(lines, iniHeading);
  const shows = ({ text }: TextLine): boolean => /^\s*[#;]([^=]*)=/u.exec(text)?.[1]?.trim() === setting;
  const showing = new Set(lines.flatMap((line, at) => (shows(line) ? [sections[at]] : [])));
  const isForServer = mysqlFile.test(resource.path) && !mysqlClientOption.test(resource.line.trim());
  const server = isForServer ? mysqlServer.find((one) => sections.includes(one)) : undefined;
  const name = (showing.size === 1 ? [...showing][0] : undefined) ?? server;
  return name === undefined || name === sections.at(-1) ? lines.length : endOf(name, lines, sections);
}

/** For each line the name of its section. */
function sectionsOf(lines: readonly TextLine[], form: RegExp): readonly (string | undefined)[] {
  let current: string | undefined;
  return lines.map(({ text }) => (current = nameOf(text, form) ?? current));
}

function nameOf(text: string, form: RegExp): string | undefined {
  const name = form
    .exec(text)?.[1]
    ?.trim()
    .replaceAll(/[ \t]+/gu, " ");
  // Ssh ignores the case of its keywords, but not that of user names.
  return form === sshHeading ? name?.replace(/^(?:match \S+|host)/iu, (words) => words.toLowerCase()) : name;
}

/** The index below the last setting of a section. Comments after it are mostly about the next section. */
function endOf(name: string, lines: readonly TextLine[], sections: readonly (string | undefined)[]): number {
  return lines.findLastIndex(({ text }, at) => sections[at] === name && !/^\s*(?:[#;!]|$)/u.test(text)) + 1;
}
