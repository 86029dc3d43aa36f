/** The manual as one file: its order, its links and its ranking. */
import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { manualHtml } from "../../../src/packaging/manual/manual.ts";
import { collectPages } from "../../../src/packaging/manual/pages.ts";
import { Search } from "../../../src/packaging/manual/search.ts";

const pagesOf = (texts: Record<string, string>) =>
  collectPages(new Map(Object.entries(texts).map(([path, text]) => [`docs/${path}`, Buffer.from(text)])));

test("the file holds every page, and each of its links leads to one place in it", () => {
  const html = manualHtml(".");
  const ids = html.match(/(?<= id=")[^"]+/gu) ?? [];
  const known = new Set(ids);
  expect(known.size).toBe(ids.length);
  expect(html.match(/(?<= href=")(?!https?:|mailto:)[^"]+/gu)?.filter((to) => !known.has(to.slice(1)))).toEqual([]);
  const pages = readdirSync("docs", { recursive: true, encoding: "utf8" }).filter((path) => path.endsWith(".md"));
  expect(pages.filter((path) => !known.has(path.replace(".md", ""))).toSorted()).toEqual([]);
  expect(html).not.toContain(process.cwd());
});

test("pages follow the index, linked examples come last, and markup in a text stays text", () => {
  const pages = pagesOf({
    "README.md": "# Index\n\nSee [A](a.md).\n\n## Start\n\n- [B](b.md): Why?\n\n## Reference\n\n- [A](a.md)",
    "a.md": "# A\n\nType <name>, as in [this](web.vgo).",
    "b.md": "# B",
    "web.vgo": "# <script>",
  });
  expect(pages).toMatchObject([
    { id: "index" },
    { id: "b", part: "Start", questions: "Why?" },
    { id: "a", part: "Reference" },
    { id: "web.vgo", part: "" },
  ]);
  expect(pages[2]?.html).toContain("&#60;name&#62;");
  expect(pages[3]?.html).toContain("<code># &#60;script&#62;");
  expect(() => pagesOf({ "README.md": "![x](gone.png)" })).toThrow("gone.png");
});

test("a guide outranks the same text elsewhere, for a question, an unfinished word and a mistyped one", () => {
  const same = { heading: "", name: "", questions: "", text: "Renewing the certificates of a bolt" };
  const parts = ["Operating", "Reference", "Appendix", "Contributing"];
  const search = new Search(parts.toReversed().map((part) => ({ ...same, id: part, title: part, part })));
  for (const query of ["How do I renew my expired certificate?", "cert", "certifcate", "servers"])
    expect(
      search.find(query).map(({ passage }) => passage.part),
      query,
    ).toEqual(parts);
  expect(search.find("of the")).toEqual([]);
});

test("an id that is pasted alone finds the row that defines it", () => {
  const passage = { heading: "", questions: "", text: "A push is lost: push-lost" };
  const search = new Search([
    { ...passage, id: "guide", title: "Pushes", part: "Operating", name: "" },
    { ...passage, id: "row", title: "Ids", part: "Appendix", name: "push-lost" },
  ]);
  const best = (query: string): string | undefined => search.find(query)[0]?.passage.id;
  expect([best("push-lost"), best("why is a push lost")]).toEqual(["row", "guide"]);
});
