/**
 * Renders one page of the manual for a file that holds all pages. Links between files become links to ids:
 * `docs/policy/rollouts.md#after-a-halt` is `#policy/rollouts:after-a-halt`.
 */
import { posix } from "node:path";
import Slugger from "github-slugger";
import { Marked, Renderer } from "marked";

/** The README and all files below docs, by their paths in the checkout. */
export type Files = ReadonlyMap<string, Buffer>;

export function idOf(path: string): string {
  if (path === "docs/README.md") return "index";
  return path.replace(/^docs\/|\.md$/gu, "");
}

export function escapeHtml(text: string): string {
  return text.replaceAll(/[&<>"]/gu, (character) => `&#${character.charCodeAt(0)};`);
}

/** The path in the checkout that a link on the page `from` leads to. */
export function targetOf(from: string, href: string): string {
  const file = href.replace(/#.*/u, "");
  return file === "" ? from : posix.join(posix.dirname(from), file).replace(/\/$/u, "");
}

/** `include` is called for each linked path, and says whether the manual holds it. If not, the reader gets the path. */
export function renderPage(path: string, markdown: string, files: Files, include: (path: string) => boolean): string {
  const headings = new Slugger();
  const rows = new Slugger();
  const marked = new Marked({
    renderer: {
      heading({ tokens, depth }) {
        const slug = headings.slug(this.parser.parseInline(tokens, this.parser.textRenderer));
        const id = `${idOf(path)}:${slug}`;
        return `<h${depth} id="${id}"><a href="#${id}">${this.parser.parseInline(tokens)}</a></h${depth}>\n`;
      },
      link({ href, tokens }) {
        // A pattern such as https://HOST:PORT stays text.
        if (/^[a-z]+:/u.test(href)) return !URL.canParse(href) && escapeHtml(href);
        const text = this.parser.parseInline(tokens);
        const target = targetOf(path, href);
        if (!include(target)) return `${text} (<code>${escapeHtml(target)}</code>)`;
        const id = [idOf(target), ...href.split("#").slice(1)].join(":");
        return `<a href="#${escapeHtml(id)}">${text}</a>`;
      },
      image({ href, text }) {
        const bytes = href.endsWith(".png") ? files.get(targetOf(path, href)) : undefined;
        if (bytes === undefined) throw new Error(`${path} shows ${href}, which is not a PNG file below docs.`);
        return `<img alt="${escapeHtml(text)}" src="data:image/png;base64,${bytes.toString("base64")}">`;
      },
      // What scrolls sideways takes the focus, so that a keyboard can scroll it.
      code: ({ text }) => `<pre tabindex="0"><code>${escapeHtml(text)}</code></pre>\n`,
      table(token) {
        return `<div class="table" tabindex="0">${Renderer.prototype.table.call(this, token)}</div>\n`;
      },
      // A row that defines a name, such as an error code or a setting, is a place that the search can lead to.
      tablerow({ text }) {
        const name = /^<td><code>([\w.-]+)<\/code><\/td>/u.exec(text)?.[1];
        return name !== undefined && `<tr id="${idOf(path)}::${rows.slug(name)}">${text}</tr>\n`;
      },
      // A placeholder such as <name> stays text.
      html: ({ text }) => (text === "<br>" ? text : escapeHtml(text.replaceAll(/<!--.*?-->/gsu, ""))),
    },
  });
  return marked.parse(markdown, { async: false });
}
