/** The links of the manual lead somewhere, and the codes that it names exist. */
import { existsSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { loadSources, resolve, type Source } from "./source.ts";

const top = new URL("../../", import.meta.url);
const readme = { path: "README.md", text: readFileSync(new URL("README.md", top), "utf8") };
const pages = [readme, ...loadSources(["docs", "sim", "test/rules"], [".md"])];
const textOf = (path: string): string => pages.find((page) => page.path === path)?.text ?? "";
const withoutBlocks = (text: string): string => text.replaceAll(/^```.*?^```/gmsu, "");

/** The programs of the last release, and the files that they install, name these pages. */
const printed = ["README", "contributing/rules", "operating/backup", "operating/server", "simulator/scenarios"].map(
  (name) => `docs/${name}.md`,
);

function linksOf({ path, text }: Source): { file: string; anchor: string | undefined }[] {
  const prose = withoutBlocks(text).replaceAll(/`[^`\n]*`/gu, "");
  return [...prose.matchAll(/\]\((?!https?:)([^)#\s]*)(?:#([^)]+))?\)/gu)].map(([, file = "", anchor]) => ({
    file: file === "" ? path : resolve(path, file),
    anchor,
  }));
}

function anchorsOf(text: string): string[] {
  const headings =
    withoutBlocks(text)
      .toLowerCase()
      .match(/(?<=^#+ ).*/gmu) ?? [];
  return headings.map((heading) => heading.replaceAll(/[^\w -]/gu, "").replaceAll(" ", "-"));
}

test("TI-25 every link leads to a file, and to a heading in it", () => {
  const broken = pages.flatMap((page) =>
    linksOf(page)
      .filter(({ file, anchor }) =>
        anchor === undefined ? !existsSync(new URL(file, top)) : !anchorsOf(textOf(file)).includes(anchor),
      )
      .map(({ file, anchor = "" }) => `${page.path}: ${file}#${anchor}`),
  );
  expect(broken).toEqual([]);
});

test("TI-25 every path that a release prints still has a page", () => {
  expect(printed.filter((path) => textOf(path) === "")).toEqual([]);
});

test("TI-25 the pages of the npm package link only to files of that package", () => {
  const { files } = JSON.parse(readFileSync(new URL("package.json", top), "utf8")) as { files: string[] };
  // npm always adds these two.
  const isPacked = (path: string): boolean =>
    [readme.path, "package.json", ...files].some((entry) => `${path}/`.startsWith(`${entry}/`));
  const dead = pages
    .filter(({ path }) => isPacked(path))
    .flatMap((page) => linksOf(page).flatMap(({ file }) => (isPacked(file) ? [] : `${page.path}: ${file}`)));
  expect(dead).toEqual([]);
});

test("TI-25 the index links every page of the manual", () => {
  const index = "docs/README.md";
  const linked = new Set([index, ...linksOf({ path: index, text: textOf(index) }).map(({ file }) => file)]);
  const manual = pages.map(({ path }) => path).filter((path) => /^docs\/(?:[^/]+\/)?[^/]+$/u.test(path));
  expect(manual.filter((path) => !linked.has(path))).toEqual([]);
});

test("TI-25 each part of the index lists the pages of the folder that has its name", () => {
  const [, ...parts] = textOf("docs/README.md").split(/^## /mu);
  const strays = parts.flatMap((part) => {
    const name = part.slice(0, part.indexOf("\n")).toLowerCase();
    const folder = `docs/${name === "appendix" ? "reference" : name}/`;
    const entries = { path: "docs/README.md", text: part.match(/^[|-] .*/gmu)?.join("\n") ?? "" };
    return linksOf(entries).filter(({ file }) => /^docs\/.+\/.+\.md$/u.test(file) && !file.startsWith(folder));
  });
  expect(strays).toEqual([]);
});

test("TI-27 the reference has the codes that the page on troubleshooting names, with the words of the catalog", () => {
  const reference = textOf("docs/reference/codes.md");
  const named = textOf("docs/incidents/troubleshooting.md").match(/`[A-Z]+(?:_[A-Z]+)+`/gu) ?? [];
  expect(named.filter((code) => !reference.includes(`| ${code} |`))).toEqual([]);
  expect(reference).toMatch(/`TOKEN_SPENT` \| 6 \| 409 \| no \| The invite was used.* vigocli spanner bolt invite/u);
});
