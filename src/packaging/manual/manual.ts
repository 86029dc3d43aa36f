/**
 * Makes the manual as one HTML file, with its images, style and search inside. It loads nothing, because it is wanted
 * when the server is down. Only the search needs its script: the style alone shows the page that the address names.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join, relative } from "node:path";
import { termsOf } from "../bundle/libraries.ts";
import { escapeHtml, type Files } from "./markdown.ts";
import { collectPages, type Page } from "./pages.ts";

/** Where a checkout and the npm package have it. Git ignores it. */
export const manualPath = "docs/manual.html";

const contentPolicy = "default-src 'none'; img-src data:; style-src 'unsafe-inline'; script-src 'unsafe-inline'";
/** The libraries in the page's script. The file is passed on alone, so it carries their terms. */
const carried = ["minisearch", "stemmer"];

/** `run` is the folder of the built programs, which has the page's script and style. */
export function manualHtml(checkout: string, run = join(checkout, ".build/run")): string {
  const built = (path: string): string => readFileSync(join(run, path), "utf8").trim();
  const pages = collectPages(readFiles(checkout));
  const listed = pages.filter(({ part }) => part !== "");
  const terms = carried.flatMap((name) => termsOf(`node_modules/${name}`, checkout));
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${contentPolicy}">
<title>Vigo Spanner manual</title>
<style>${built("manual/page.css")}</style>
<header>
<a href="#index">Vigo manual <small>${built("VERSION").replace(/\+.*/u, "")}</small></a>
<input type="search" aria-label="Search" placeholder="Search, or ask a question" autocomplete="off" hidden>
</header>
<nav aria-label="Contents">${contentsOf(listed)}</nav>
<main>
<section id="results" hidden><h1>Search</h1><p role="status"></p><ol></ol></section>
${pages.map((page) => articleOf(page, listed)).join("\n")}
</main>
<script>${built("manual/page.js")}</script>
<!--\n${terms.join("\n")}-->
</html>
`;
}

function readFiles(checkout: string): Files {
  const paths = readdirSync(join(checkout, "docs"), { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile() && !entry.name.startsWith("."))
    .map(({ parentPath, name }) => relative(checkout, join(parentPath, name)))
    .filter((path) => path !== manualPath);
  return new Map(["README.md", ...paths].map((path) => [path, readFileSync(join(checkout, path))]));
}

function linkTo({ id, title }: Page): string {
  return `<a href="#${id}">${title}</a>`;
}

function contentsOf(listed: readonly Page[]): string {
  const lines = listed.map((page, at) => {
    const beginsPart = listed[at - 1]?.part !== page.part;
    return (beginsPart ? `<b>${escapeHtml(page.part)}</b>` : "") + linkTo(page);
  });
  return lines.join("\n");
}

function articleOf(page: Page, listed: readonly Page[]): string {
  const next = listed.find((_, at) => listed[at - 1] === page);
  const footer = next === undefined ? "" : `<footer>Next: ${linkTo(next)}</footer>`;
  const forSearch = `data-part="${escapeHtml(page.part)}" data-questions="${escapeHtml(page.questions)}"`;
  return `<article id="${page.id}" ${forSearch}>${page.html}${footer}</article>`;
}
