/** The manual and the comments of the product use no retired word. */
import { expect, test } from "vitest";
import { loadProject, loadSources } from "./source.ts";
import { wordFindings } from "./wording.ts";

test("TI-103 holds in this tree", () => {
  const product = loadProject().filter(({ path }) => !path.startsWith("test/"));
  expect(wordFindings([...loadSources(["docs", "sim", "test/rules"], [".md"]), ...product])).toEqual([]);
});

test("TI-103 a retired word is found in prose, and not in code, in backticks or in another word", () => {
  const sources = [
    { path: "docs/A.md", text: "Please give `voucher`.\nThe agent pleads." },
    { path: "src/a.ts", text: "const plea = 1;\n/** Vouchers expire. */" },
  ];
  expect(wordFindings(sources)).toEqual([
    'TI-103 a retired word is not used: docs/A.md:2 says "pleads" for "request for adoption"',
    'TI-103 a retired word is not used: src/a.ts:2 says "Vouchers" for "enrollment token"',
  ]);
});
