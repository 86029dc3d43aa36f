/**
 * Decides by names which entries of stacks/ belong to the policy. The folder is often a repository, so all else in it is
 * skipped. An entry that only just misses a name of the policy is pointed out, because a publish without it could give
 * machines the wrong crates or values, or reach them all at once.
 */
import { posix } from "node:path";
import { closestWord } from "../../core/kernel/text.ts";
import { filesFolder } from "../../core/policy/kinds/files.ts";
import { planPath } from "../../core/policy/plan.ts";
import { crateName, cratesFolder, linesPath, policyFolders } from "../../core/policy/validity.ts";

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

function isVgoName(name: string): boolean {
  return !name.startsWith(".") && name.endsWith(".vgo");
}

/** Why a skipped entry seems to be meant as policy. It stops the publish if there is hardly another explanation. */
export interface NearMiss {
  readonly message: string;
  readonly refuses: boolean;
}

const wrongEndings = /^\.(?:(?:vgo\.)?ya?ml|vgo\s*|vigo|vog|gvo|vg.?|vo|vgo[a-z])$/iu;
const doubtfulEndings = ["", ".json", ".vgo.txt"];

/** For a skipped file; `beside` are the names in its folder. One beside NAME.vgo is taken for a copy or the source. */
export function misnamedFile(path: string, beside: readonly string[]): NearMiss | null {
  const { dir, base } = posix.parse(path);
  const [stem = ""] = base.split(".");
  const ending = base.slice(stem.length);
  const meant = `${stem.toLowerCase()}.vgo`;
  if (stem === "" || beside.includes(meant) || (dir === "" && meant !== linesPath && meant !== planPath)) return null;
  const refuses = wrongEndings.test(ending);
  if (!refuses && !(crateName.test(stem) && doubtfulEndings.includes(ending))) return null;
  return { message: `Only files that end in .vgo are read. Rename this one to ${meant}, or move it away.`, refuses };
}

/** For a skipped folder. One among the crates needs no remark: a line that names a crate in there is refused. */
export function misplacedFolder(
  path: string,
  beside: readonly string[],
  inside: () => readonly string[],
): NearMiss | null {
  const { dir, base } = posix.parse(path);
  const meant = dir === "" ? closestWord(base, policyFolders) : dir;
  if (meant === undefined || dir === cratesFolder || /^\.|~$/u.test(base) || !inside().some(isVgoName)) return null;
  const message = `The .vgo files in this folder are not read. Move them to ${meant}/, or move the folder away.`;
  return { message, refuses: dir === "" && !beside.includes(meant) && !base.startsWith(`${meant}.`) };
}
