/** Collects the pages of the manual: those of the index in its order, and then all that they link to. */
import { posix } from "node:path";
import { escapeHtml, idOf, renderPage, targetOf, type Files } from "./markdown.ts";

interface Entry {
  /** The heading under which the index lists the page, or "" if it does not. */
  readonly part: string;
  /** What the index says that the page answers. */
  readonly questions: string;
}

export interface Page extends Entry {
  readonly id: string;
  /** As HTML. */
  readonly title: string;
  readonly html: string;
}

const indexPath = "docs/README.md";
const unlisted: Entry = { part: "", questions: "" };

export function collectPages(files: Files): Page[] {
  const entries = readIndex(String(files.get(indexPath)));
  const include = (path: string): boolean => {
    // Schemas are for programs, and larger than all pages together.
    const isHeld = !/^docs\/(schemas|images)/u.test(path) && (files.has(path) || filesBelow(files, path).length > 0);
    if (isHeld && !entries.has(path)) entries.set(path, unlisted);
    return isHeld;
  };
  // The iteration also visits the entries that `include` adds meanwhile.
  return Array.from(entries, ([path, entry]) => {
    const html = renderPage(path, markdownOf(files, path), files, include);
    const title = /<h1.*?><a.*?>(.*?)<\/a>/u.exec(html)?.[1] ?? escapeHtml(path);
    return { ...entry, id: idOf(path), title, html };
  });
}

/** Only rows of tables and items of lists place a page. A sentence may mention a page of another part. */
function readIndex(text: string): Map<string, Entry> {
  const entries = new Map([[indexPath, unlisted]]);
  let part = "";
  for (const line of text.split("\n")) {
    if (line.startsWith("## ")) part = line.slice("## ".length);
    if (!/^[|-] /u.test(line)) continue;
    const questions = /^[|-] \[[^\]]*\]\([^)]*\)[ |:]+([^|[]*)/u.exec(line)?.[1]?.trim() ?? "";
    for (const [href] of line.matchAll(/(?<=\]\()[^):]+\.md(?=\))/gu)) {
      const path = targetOf(indexPath, href);
      if (!entries.has(path)) entries.set(path, { part, questions });
    }
  }
  return entries;
}

/** An example is shown as one block of code, and a folder as a list of its files. */
function markdownOf(files: Files, path: string): string {
  const text = files.get(path)?.toString();
  if (text !== undefined) return path.endsWith(".md") ? text : `# ${path}\n\n${text.replaceAll(/^/gmu, "    ")}`;
  const names = filesBelow(files, path).map((file) => posix.relative(posix.dirname(path), file));
  return `# ${path}\n\n${names.map((name) => `- [${name}](${name})\n`).join("")}`;
}

function filesBelow(files: Files, folder: string): string[] {
  return [...files.keys()].filter((path) => path.startsWith(`${folder}/`)).sort();
}
