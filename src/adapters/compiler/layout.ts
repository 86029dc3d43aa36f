/**
 * Decides by their names which files and folders in stacks/ belong to the policy. The folder is often a repository, so
 * everything else in it is skipped. A name that is nearly right is pointed out, because a publish without that file
 * could give machines the wrong crates or values, or reach them all at once.
 */
import { posix } from "node:path";
import { closestWord } from "../../core/kernel/text.ts";
import { filesFolder } from "../../core/policy/kinds/files.ts";
import { planPath } from "../../core/policy/plan.ts";
import { cratesFolder, linesFolder, linesPath, policyFolders, variablesFolder } from "../../core/policy/validity.ts";

/** Where a pull keeps the files that it has replaced. */
export const pullsFolder = ".pulls";

export const layoutText =
  `A policy consists of ${linesPath}, ${planPath}, ${policyFolders.map((one) => `${one}/NAME.vgo`).join(", ")} ` +
  `and sources in ${filesFolder}/. NAME has a-z, 0-9, - and _.`;

/** Whether a publish may read what is at this path within stacks/. Whether NAME is valid is checked on reading. */
export function isPolicyPath(path: string): boolean {
  const [first = "", name, ...deeper] = path.split("/");
  if (first === filesFolder) return true;
  if (name === undefined) return policyFolders.includes(first) || isVgoName(first);
  return policyFolders.includes(first) && deeper.length === 0 && isVgoName(name);
}

export function isVgoName(name: string): boolean {
  return !name.startsWith(".") && name.endsWith(".vgo");
}

/** Why a skipped entry seems to be meant as policy. It stops the publish if there is hardly another explanation. */
export interface NearMiss {
  readonly message: string;
  readonly refuses: boolean;
}

const wrongEndings = /^\.(?:(?:vgo\.)?ya?ml|vgo\.txt|vgo\s*|vigo|vog|gvo|vg.?|vo|vgo[a-z])$/iu;

/** Names that explain themselves: hidden files, what repositories and desktops have, copies, and encrypted files. */
const ordinaryNames = [
  /^[.#]|~$/u,
  /^(?:readme|licen[cs]e|copying|notice|changelog|(?:code)?owners|makefile|thumbs\.db|desktop\.ini)(?:\.|$)/iu,
  /\.(?:md|rst|adoc|png|svg|sh|py|log)$/iu,
  /\.(?:example|sample|dist|orig|rej|bak|old|save|swp|tmp|disabled|off)$/iu,
  /\.(?:age|asc|gpg|enc|(?:sops|enc)\.\w+)$/iu,
];
const ordinaryFolders = /^(?:tests?|testdata|fixtures|examples?|docs?|vendor)$/iu;

/** Without a file of these, a machine silently gets another line or a default. A missing crate or secret is refused. */
const foldersWithFallback: readonly string[] = [linesFolder, variablesFolder];

const isOrdinary = (name: string): boolean => ordinaryNames.some((names) => names.test(name));

/**
 * The remark on a link or folder where a plain file is expected. Among the crates it is only a warning, because a
 * policy that names the missing crate is refused anyway.
 */
export function notPlain(path: string): NearMiss {
  const message = "Neither links nor further folders are read here; copy the files to this place.";
  return { message, refuses: posix.dirname(path) !== cratesFolder };
}

/**
 * The remark on a skipped file whose name is nearly right, or null. `beside` are the names in its folder. A file beside
 * the rightly named one is taken for its copy or source.
 */
export function misnamedFile(path: string, beside: readonly string[]): NearMiss | null {
  const { dir, base } = posix.parse(path);
  const [stem = ""] = base.split(".");
  const renamed = `${stem.toLowerCase().replace(/.vgo$/u, "")}.vgo`;
  const atTop = [linesPath, planPath];
  const meant = dir !== "" || atTop.includes(renamed) ? renamed : closestWord(renamed, atTop);
  if (meant === undefined || beside.includes(meant) || isOrdinary(base)) return null;
  const message = `Only files that end in .vgo are read. Rename this one to ${meant}, or move it away.`;
  const hasWrongEnding = meant === renamed && wrongEndings.test(base.slice(stem.length));
  return { message, refuses: hasWrongEnding || foldersWithFallback.includes(dir) };
}

/**
 * The remark on a skipped folder with .vgo files, or null. A folder among the crates needs none, because a line that
 * names a crate in there is refused.
 */
export function misplacedFolder(path: string, beside: readonly string[], hasVgoFiles: () => boolean): NearMiss | null {
  const { dir, base } = posix.parse(path);
  if (dir === cratesFolder || isOrdinary(base) || ordinaryFolders.test(path) || !hasVgoFiles()) return null;
  const meant = dir === "" ? closestWord(base, policyFolders) : dir;
  const place = meant === undefined ? `one of ${policyFolders.join("/, ")}` : meant;
  const message = `The .vgo files in this folder are not read. Move them to ${place}/, or move the folder away.`;
  const isMisspelled = dir === "" && meant !== undefined && !beside.includes(meant);
  return { message, refuses: isMisspelled || foldersWithFallback.includes(dir) };
}
