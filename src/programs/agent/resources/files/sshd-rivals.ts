/** Warns of a setting of sshd that has no effect: sshd takes the first value that it reads, often from a drop-in. */
import { basename, dirname, resolve } from "node:path/posix";
import { unlessRefused } from "../../../../adapters/os/refused.ts";
import { escapeUnsafe } from "../../../../core/kernel/text.ts";
import { isRightsOnly, type Resource, type ResourceOf } from "../../../../core/policy/resource.ts";
import type { CheckResult, ResourceContext, Tree } from "../context.ts";
import { rivalText, settingsText } from "./settings-text.ts";

const mainFile = "/etc/ssh/sshd_config";
/** The values of these keywords add up. */
const cumulative =
  /^(?:acceptenv|(?:allow|deny)(?:users|groups)|hostcertificate|hostkey|listenaddress|port|subsystem)$/u;

interface Setting {
  readonly path: string;
  readonly line: number;
  readonly text: string;
  /** In small letters. */
  readonly keyword: string;
  readonly words: readonly string[];
}

/** The check, with a remark for each setting of the resource that another file overrides. */
export function withSshdRivals(check: CheckResult, resource: Resource, ctx: ResourceContext): CheckResult {
  if ((resource.kind !== "file" && resource.kind !== "line") || !resource.path.startsWith(mainFile)) return check;
  if (resource.ensure === "absent" || isRightsOnly(resource)) return check;
  const left = check.type === "ok" ? undefined : check.leaves?.findLast(({ kind }) => kind === "file");
  const text = left?.kind === "file" ? Buffer.from(left.bytes ?? []).toString() : settingsText(resource.path, ctx.tree);
  const all = settingsWith({ path: resource.path, text }, ctx.tree);
  const firsts = new Map(all.toReversed().map((one) => [one.keyword, one]));
  const warnings = all.flatMap((own) => {
    const first = firsts.get(own.keyword) ?? own;
    if (!isSetBy(resource, own) || first.path === own.path || valueOf(first) === valueOf(own)) return [];
    // A drop-in of the policy is meant to override a whole file of it.
    const isMeant =
      resource.kind === "file" &&
      ctx.catalog.some((one) => one.kind === "file" && one.path === first.path && !isRightsOnly(one));
    if (isMeant || cumulative.test(own.keyword)) return [];
    return `line ${first.line} of ${first.path} sets another ${own.text.slice(0, own.keyword.length)}, ${rivalText}`;
  });
  if (warnings.length === 0) return check;
  const remark = escapeUnsafe(
    `${warnings.join("; ")}; remove that line, or use a file in ${mainFile}.d that sorts first`,
  );
  return check.type === "ok" ? { ...check, remark } : { ...check, summary: `${check.summary}; ${remark}` };
}

function isSetBy(resource: ResourceOf<"file" | "line">, { path, text, keyword }: Setting): boolean {
  if (path !== resource.path) return false;
  if (resource.kind === "file") return true;
  return resource.backrefs === true
    ? `${resource.regexp ?? ""} ${resource.line}`.toLowerCase().includes(keyword)
    : resource.line.trim() === text;
}

function valueOf({ words }: Setting): string {
  return words.join(" ").toLowerCase().replace("without-password", "prohibit-password");
}

/** The settings for all users in the order in which sshd reads them, if the file `own` had this text. */
function settingsWith(own: Pick<Setting, "path" | "text">, tree: Tree): readonly Setting[] {
  const seen = new Set<string>();
  const included = (pattern: string): string[] => {
    const folder = dirname(resolve(dirname(mainFile), pattern));
    const signs = basename(pattern)
      .replace(/[$()+.[\\\]^{|}]/gu, "\\$&")
      .replaceAll("?", ".")
      .replace(/\*+/gu, ".*");
    const fits = (name: string): boolean => new RegExp(`^(?!\\.)${signs}$`, "u").test(name);
    const paths = Array.from(unlessRefused(() => tree.list(folder, fits)) ?? [], ([name]) => `${folder}/${name}`);
    return [...paths, ...(dirname(own.path) === folder && fits(basename(own.path)) ? [own.path] : [])].sort();
  };
  const read = (path: string): Setting[] => {
    if (seen.size === seen.add(path).size) return [];
    const lines = (path === own.path ? own.text : settingsText(path, tree))
      .replace(/^[ \t]*Match\s[^]*/imu, "")
      .split("\n");
    return lines.flatMap((text, at) => {
      const [, written, rest = ""] = /^\s*(\w+)[\s=]+([^#]*)/u.exec(text) ?? [];
      if (written === undefined) return [];
      const keyword = written.toLowerCase();
      const words = [...(rest.match(/[^\s"]+/gu) ?? [])];
      return keyword === "include"
        ? words.flatMap(included).flatMap(read)
        : { path, line: at + 1, text: text.trim(), keyword, words };
    });
  };
  return read(mainFile);
}
