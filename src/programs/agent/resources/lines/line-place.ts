/**
 * For a `line` resource, finds the part of the file in which to look for the line, and where to insert it if it is
 * missing. The resource may say so with `section`, `after` or `before`. The rest of the file is ignored, since the same
 * words may mean something else in another section.
 */
import type { LineResource, Resource } from "../../../../core/policy/resource.ts";
import { beginsWith } from "../../../../adapters/os/line-beginning.ts";
import { Refused } from "../../../../adapters/os/refused.ts";
import { likelyPlace, sectionPart, type LinePart } from "./line-section.ts";
import { inBytes, type TextLine } from "./text-lines.ts";

/**
 * A kind of file where appending a line is wrong once a line matches `begins`. In sshd_config, for example, all that
 * follows a `Match` line applies only to the connections that it matches.
 */
interface Ending {
  readonly path: RegExp;
  readonly begins: RegExp;
  /** If the last such line matches this, as `Match all` does, what follows applies generally again. */
  readonly reopens: RegExp | null;
  /** The keyword that begins a conditional section; null if the lines that follow have no effect, as after `exit`. */
  readonly section: string | null;
}
const endings: readonly Ending[] = [
  {
    path: /^\/etc\/ssh\/sshd_config(\.d\/[^/]+)?$/u,
    begins: /^\s*match\s/iu,
    reopens: /^\s*match\s+all\s*$/iu,
    section: "Match",
  },
  {
    path: /^\/etc\/ssh\/ssh_config(\.d\/[^/]+)?$/u,
    begins: /^\s*(host|match)\s/iu,
    reopens: /^\s*(host\s+\*|match\s+all)\s*$/iu,
    section: "Host",
  },
  { path: /^\/etc\/rc\.local$/u, begins: /^exit\b/u, reopens: null, section: null },
];

/**
 * The part of the file for the resource's line. `fits` tests whether a line is the wanted one or is to be replaced by
 * it; `catalog` has all resources of the machine. Throws `Refused`: LINE_NO_PLACE, LINE_UNCLEAR.
 */
export function partFor(
  lines: readonly TextLine[],
  resource: LineResource,
  fits: (line: TextLine) => boolean,
  catalog: readonly Resource[],
): LinePart {
  const { after, before, section, ensure } = resource;
  if (section !== undefined) return sectionPart(lines, section, resource.line);
  const kept = catalog.filter((one): one is LineResource => isLineOf(one, resource.path));
  if (after === undefined && before === undefined) {
    if (ensure === "absent") return between(0, lines.length);
    return usualPart(lines, resource, fits, kept.slice(0, Math.max(0, kept.indexOf(resource))));
  }
  const below = after === undefined ? new Set<string>() : textsOf(kept.filter((one) => one.after === after));
  const above = before === undefined ? new Set<string>() : textsOf(kept.filter((one) => one.before === before));
  // Finds the anchor line that `after` or `before` names. Lines that the policy itself puts beside the anchor
  // (`placed`) may begin with the same words, so they are skipped.
  const next = (words: string, from: number, placed: ReadonlySet<string>): number => {
    const begins = beginsWith(inBytes(words));
    return lines.findIndex((line, at) => at >= from && begins(line.text) && !fits(line) && !placed.has(line.text));
  };
  const previous = after === undefined ? -1 : next(after, 0, below);
  if (after !== undefined && previous < 0) {
    if (ensure === "absent") return between(lines.length, lines.length);
    const message = "No line of the file begins as `after` says, so nothing was changed; correct it, or add that line.";
    throw new Refused({ code: "LINE_NO_PLACE", message, value: after });
  }
  const from = previous + 1;
  const following = before === undefined ? -1 : next(before, from, above);
  const to = following < 0 ? lines.length : following;
  if (after === undefined) return between(from, to);
  // Several lines with one place stand in the order of the policy.
  const free = lines.findIndex(({ text }, at) => at >= from && (at >= to || !below.has(text)));
  return between(from, to, free < 0 ? to : free);
}

/** The part from line `from` up to, but not including, line `to`. A missing line is inserted at `at`. */
function between(from: number, to: number, at: number = to): LinePart {
  return { has: (index) => index >= from && index < to, at };
}

/** Tests whether one of these lines is the line of the resource, and whether it is one that it replaces. */
export function lineTests(
  lines: readonly TextLine[],
  resource: LineResource,
): Readonly<Record<"isWanted" | "isReplaced", (line: TextLine) => boolean>> {
  const { path, replaces, section } = resource;
  // Ssh takes its keywords in any case and however indented, and the first line that has one counts.
  const ssh = replaces === null ? undefined : endings.find((one) => one.section !== null && one.path.test(path));
  const end = ssh === undefined || isIndented(resource) ? 0 : lines.findIndex(({ text }) => ssh.begins.test(text));
  // The lines of an ssh file above its first `Match` or `Host`, which apply to all connections.
  const forAll = new Set(end < 0 ? lines : lines.slice(0, end));
  const plain = (text: string, isForAll = false): string => {
    const line = section === undefined && !isForAll ? text : text.replace(/^[ \t]+(?=[^ \t])/u, "");
    return ssh === undefined ? line : line.replace(/^\s*\w+/u, (keyword) => keyword.toLowerCase());
  };
  const wanted = plain(inBytes(resource.line));
  const begins = replaces === null ? (): boolean => false : beginsWith(plain(inBytes(replaces)));
  return {
    isWanted: (line) => plain(line.text, forAll.has(line)) === wanted,
    isReplaced: (line) => begins(plain(line.text)) || (forAll.has(line) && begins(plain(line.text, true))),
  };
}

/** In these files, the first line with a keyword counts. */
export function isSshFile(path: string): boolean {
  return endings.some((one) => one.section !== null && one.path.test(path));
}

function isLineOf(resource: Resource, path: string): boolean {
  return resource.kind === "line" && resource.path === path && resource.ensure === "present";
}

function textsOf(resources: readonly LineResource[]): ReadonlySet<string> {
  return new Set(resources.map(({ line }) => inBytes(line)));
}

/** The part for a line that names no place: the whole file, or what stands above its first conditional section. */
function usualPart(
  lines: readonly TextLine[],
  resource: LineResource,
  fits: (line: TextLine) => boolean,
  earlier: readonly LineResource[],
): LinePart {
  const { path, line } = resource;
  const whole = between(0, lines.length);
  const ending = endings.find((one) => one.path.test(path));
  if (ending === undefined) return lines.some(fits) ? whole : { ...whole, at: likelyPlace(lines, resource, earlier) };
  const beginnings = lines.filter(({ text }) => ending.begins.test(text));
  const last = beginnings.at(-1);
  if (last === undefined || ending.reopens?.test(last.text) === true || beginnings.some(fits)) return whole;
  if (ending.begins.test(line) || isIndented({ line }) || isInOwnSection(earlier, ending.begins)) return whole;
  const to = lines.findIndex(({ text }) => ending.begins.test(text));
  const found = lines.findIndex(fits);
  if (ending.section === null || found < to) return between(0, to);
  const message =
    `Line ${found + 1} stands in a section that \`${ending.section}\` begins, and does not hold for all. Say where ` +
    `the line belongs: \`before: ${ending.section}\`, or \`section\` with the line that the section begins with.`;
  throw new Refused({ code: "LINE_UNCLEAR", message, value: path });
}

/** Whether an unindented line continues a section that earlier lines of the policy began without indentation. */
function isInOwnSection(earlier: readonly LineResource[], begins: RegExp): boolean {
  const beginning = earlier.findLastIndex(({ line }) => begins.test(line));
  return beginning >= 0 && !earlier.slice(beginning).some(isIndented);
}

function isIndented({ line }: Pick<LineResource, "line">): boolean {
  return /^\s/u.test(line);
}
