/** Rules and tests name each other, and tests are written so that they can fail. */
import { expect, test } from "vitest";
import { citationFindings, indexFindings, ruleFindings, sentenceFindings, testStyleFindings } from "./rule-pages.ts";
import { loadProject, loadSources, loadText } from "./source.ts";
import { threatFindings } from "./threat-page.ts";

const page = { path: "docs/contributing/rules/A.md", text: "# A\n\n- **AA-1** One.\n- **AA-2** Two, see AA-1.\n" };
const tests = (text: string): { path: string; text: string }[] => [{ path: "test/a.test.ts", text }];

/** The folders of rules, each with its index. */
const indexes = { "docs/contributing/rules": "docs/contributing/rules.md", "test/rules": "test/rules/README.md" };

test("TI-17 TI-18 TI-24 hold in this tree", () => {
  const pages = loadSources(Object.keys(indexes), [".md"]);
  const all = loadSources(["test"], [".ts"]);
  expect(pages.length).toBeGreaterThan(0);
  expect(ruleFindings(pages, all)).toEqual([]);
  expect(testStyleFindings(all)).toEqual([]);
  const [threats] = loadSources(["test/rules"], ["THREATS.md"]);
  expect(threats && threatFindings(threats, all)).toEqual([]);
});

test("TI-101 TI-102 hold in this tree", () => {
  const pages = loadSources(Object.keys(indexes), [".md"]);
  expect(sentenceFindings(pages)).toEqual([]);
  const others = loadSources(["docs", "scenarios", "sim", "src", "test/rules"], [".md", ".yaml", ".proto"]);
  expect(citationFindings(pages, [...loadProject(), ...others])).toEqual([]);
});

test.each([
  ["Only `a. b; c` and server.yaml count.", []],
  ["It holds. It also lasts.", ["TI-101 a rule is one sentence: AA-1 is not"]],
  ["It holds; it also lasts.", ["TI-101 a rule is one sentence: AA-1 is not"]],
  ["It holds.\n  It also lasts.", ["TI-101 a rule is one sentence: AA-1 is not"]],
  ["No sentence", ["TI-101 a rule is one sentence: AA-1 is not"]],
  [`${"word ".repeat(34)}ends.`, []],
  [`${"word ".repeat(35)}ends.`, ["TI-101 a rule has at most 35 words: AA-1 has 36"]],
])("TI-101 judges the rule %j", (text, findings) => {
  expect(sentenceFindings([{ path: "docs/contributing/rules/A.md", text: `- **AA-1** ${text}\n` }])).toEqual(findings);
});

test("TI-102 an unknown id is found in a comment, a scenario and a page, and not in code", () => {
  const sources = [
    { path: "src/a.ts", text: '/**\n * SHA-256 (AA-1, AA-3).\n */\nconst a = "AA-4";' },
    { path: "scenarios/a.yaml", text: "rules: [AA-2, AA-5]" },
    { path: "docs/A.md", text: "See AA-6." },
  ];
  expect(citationFindings([page], sources)).toEqual([
    "TI-102 a cited rule exists: src/a.ts:2 cites AA-3",
    "TI-102 a cited rule exists: scenarios/a.yaml:1 cites AA-5",
    "TI-102 a cited rule exists: docs/A.md:1 cites AA-6",
  ]);
});

test.each(Object.entries(indexes))("TI-17 the index of %s links every page", (folder, path) => {
  const pages = loadSources([folder], [".md"]).filter((one) => one.path !== path);
  expect(indexFindings({ path, text: loadText(path) }, pages)).toEqual([]);
});

test("TI-17 a page that the index does not link is found, and a link to no page", () => {
  const index = { path: "docs/contributing/rules.md", text: "| [A](rules/A.md) |\n| [B](rules/B.md) |" };
  const other = { path: "docs/contributing/rules/C.md", text: "# C" };
  expect(indexFindings(index, [page, other])).toEqual([
    "TI-17 docs/contributing/rules.md links every page: not docs/contributing/rules/C.md",
    "TI-17 docs/contributing/rules.md links pages: docs/contributing/rules/B.md is none",
  ]);
});

test("TI-17 a rule without a test is found", () => {
  expect(ruleFindings([page], tests('test("AA-1 works", f);'))).toEqual([
    "TI-17 every rule has a test: AA-2 of docs/contributing/rules/A.md has none",
  ]);
  expect(ruleFindings([page], tests('test("AA-1 works, unlike AA-2", f);'))).toHaveLength(1);
});

test("TI-17 a title with an unknown rule is found", () => {
  expect(ruleFindings([page], tests('test("AA-1, AA-2 work", f);\ntest("AA-3 T5 works", f);'))).toEqual([
    "TI-17 a title names rules that exist: test/a.test.ts:2 names AA-3",
  ]);
});

test("TI-17 a rule given twice is found", () => {
  const again = { path: "docs/contributing/rules/B.md", text: "- **AA-2** Again.\n" };
  const found = ruleFindings([page, again], tests('test("AA-1 and AA-2 hold", f);'));
  expect(found).toEqual([
    "TI-17 a rule has one place: AA-2 is in docs/contributing/rules/A.md and docs/contributing/rules/B.md",
  ]);
});

test("TI-17 titles of tables and templates count", () => {
  expect(ruleFindings([page], tests("test.each(x)('AA-1 %s', f);\ntest(`AA-2 $" + "{name}`, f);"))).toEqual([]);
});

test.each([
  'vi.mock("../a.ts")',
  "vi.useFakeTimers()",
  'test.only("x", f)',
  'describe.only("x", f)',
  'test.skip("x", f)',
  "expect(a).toMatchSnapshot()",
])("TI-18 is broken by: %s", (line) => {
  expect(testStyleFindings(tests(line))).toEqual([expect.stringMatching(/^TI-18 .*test\/a\.test\.ts:1 calls /)]);
});

test("TI-18 does not forbid what depends on the machine, if it says so", () => {
  expect(testStyleFindings(tests('test.skipIf(noBrowser)("x", f);'))).toEqual([]);
});
