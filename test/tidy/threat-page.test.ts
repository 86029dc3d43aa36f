/** The checker of threats finds what is planted; rule-pages.test.ts holds it against this tree. */
import { expect, test } from "vitest";
import { threatFindings } from "./threat-page.ts";

const findings = (rows: readonly string[], ...titles: string[]): string[] =>
  threatFindings({ path: "test/rules/THREATS.md", text: `# Threats\n\n${rows.join("\n")}\n` }, [
    { path: "test/a.test.ts", text: titles.map((title) => `test(${title}, f);`).join("\n") },
  ]);
const one = "| T1 | A thief comes. | The door is shut. | AA-1, AA-2 |";
const open = "| T2 | A flood comes. | Open: there is no roof. | - |";

test("TI-24 threats count wherever they stand in a title, in templates too", () => {
  expect(findings([one, open], '"AA-1 T1 holds"', "`AA-2 $" + "{name}: holds (T1)`")).toEqual([]);
});

test("TI-24 a threat that the page does not explain is found", () => {
  expect(findings([one], '"AA-1 AA-2 T1 hold"', '"AA-1 T3 holds"')).toEqual([
    "TI-24 test/rules/THREATS.md explains what titles name: not T3 of test/a.test.ts:2",
  ]);
});

test("TI-24 a threat without a test is open, and one with a test is not", () => {
  expect(findings([one, open], '"AA-1 T2 holds"')).toEqual([
    "TI-24 a threat that no title names is said to be open: T1 is not",
    "TI-24 a threat that a title names is not open: T2 is said to be",
  ]);
});

test("TI-24 a rule without a test for its threat is found, and a threat explained twice", () => {
  expect(findings([one, one.replace(", AA-2", "")], '"AA-1 T1 holds"', '"AA-2 holds"')).toEqual([
    "TI-24 no title names both threat and rule: T1 and AA-2",
    "TI-24 a threat is explained once: T1 is in test/rules/THREATS.md again",
  ]);
});
