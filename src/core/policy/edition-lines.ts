/**
 * Finds and adds the line `edition:` in the file of a crate. A stored version has the text of each file, and up to 0.7.0
 * a file without that line was compiled in edition 1. The files have passed the compiler, so no YAML parser is needed.
 */
import type { Edition } from "./edition.ts";
import type { Policy } from "./policy.ts";

/** All before the first key: comments, `---`, the indentation of the keys, and a brace if the file is a flow map. */
const head = /^\uFEFF?(?:(?:---[ \t]*(?:#.*)?|[ \t]*(?:#.*)?)\r?\n)*(?:--- +)?( {0,64})(\{)?/u;
const keyAndValue = String.raw`["']?edition["']?\s*:\s*(\d)`;
const flowToken = /"(?:[^"\\]|\\.)*"|'[^']*'|\s#.*|[[\]{},]/gu;

/** The compiler reads no longer file. One that was forged could end the stack of these expressions. */
const charactersMax = 2_097_152;

/** The edition that the file of a crate names. A variable may be called `edition` too. */
export function namedEdition(text: string): Edition | undefined {
  if (!text.includes("edition") || text.length > charactersMax) return undefined;
  const [start = "", indent = "", brace] = head.exec(text) ?? [];
  const body = text.slice(start.length);
  const keys = brace === undefined ? indent + body : flowKeys(body);
  const [, number] = new RegExp(`^${brace === undefined ? indent : " *"}${keyAndValue}`, "mu").exec(keys) ?? [];
  return number === undefined ? undefined : number === "1" ? 1 : 2;
}

/** The entries of a flow map, one a line, without what is nested in them. `body` follows its opening brace. */
function flowKeys(body: string): string {
  let depth = 0;
  let from = 0;
  let keys = "";
  for (const { 0: token, index } of body.matchAll(flowToken)) {
    if (/^["']/u.test(token)) continue;
    if (depth === 0) keys += `${body.slice(from, index).trim()}\n`;
    depth += Number("[{".includes(token)) - Number("]}".includes(token));
    from = index + token.length;
  }
  return keys;
}

/** The file of a crate with `edition: 1` as its first key. */
export function withFirstEdition(text: string): string {
  const [start = "", indent = "", brace] = head.exec(text.slice(0, charactersMax)) ?? [];
  const end = text.includes("\r\n") ? "\r\n" : "\n";
  return start + (brace === undefined ? `edition: 1${end}${indent}` : "edition: 1, ") + text.slice(start.length);
}

/** Whether the files of `own` differ from those of `stored`, and only by added lines `edition: 1`. */
export function addsOnlyEditions({ sources }: Policy, stored: Policy): boolean {
  const pairs = sources.map((own, at) => ({ own, old: stored.sources[at] }));
  const edited = pairs.filter(({ own, old }) => own.path !== old?.path || own.text !== old.text);
  const hasGainedLine = ({ own, old }: (typeof pairs)[number]): boolean =>
    own.path === old?.path && own.text.replace(/^ *edition: 1(?: +#.*)?\r?\n|(?<=\{)edition: 1, /mu, "") === old.text;
  return sources.length === stored.sources.length && edited.length > 0 && edited.every(hasGainedLine);
}
