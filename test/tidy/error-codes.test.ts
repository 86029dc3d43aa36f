/** The catalog of errors has each code once, and only codes that the sources raise. */
import ts from "typescript";
import { expect, test } from "vitest";
import { errorCatalog } from "../../src/core/kernel/errors/catalog.ts";
import { loadSources, walk, type Source } from "./source.ts";

const isCatalog = ({ path }: Source): boolean => path.startsWith("src/core/kernel/errors/");
const sources = loadSources(["src", "sim", "transports"], [".ts"]);

/** The codes that these sources write as a text, or print before a colon. Comparisons and lists do not count. */
function raisedIn(files: readonly Source[]): Set<string> {
  const raised = new Set<string>();
  for (const file of files) {
    walk(file, (node) => {
      if (!ts.isStringLiteralLike(node) && !ts.isTemplateHead(node)) return;
      const { parent, text } = node;
      const isCompared = ts.isBinaryExpression(parent) && /^[!=]==$/u.test(parent.operatorToken.getText());
      if (isCompared || ts.isArrayLiteralExpression(parent) || ts.isSatisfiesExpression(parent)) return;
      raised.add(/\b[A-Z_]+(?=: )/u.exec(text)?.[0] ?? text);
    });
  }
  return raised;
}

test("TI-27 every code of the catalog is raised somewhere", () => {
  const raised = raisedIn(sources.filter((source) => !isCatalog(source)));
  // Stored runs have this one, and agents up to 0.6.0 report it.
  expect(Object.keys(errorCatalog).filter((code) => !raised.has(code))).toEqual(["POLICY_OLDER"]);
});

test("TI-27 a code that is only compared, listed or mentioned is not raised", () => {
  const text = 'if (code === "A_A" || ["B_B"].includes(code)) refuse("C_C", "D_D: text"); // E_E';
  expect([...raisedIn([{ path: "planted.ts", text }])]).toEqual(["C_C", "D_D"]);
});

test("TI-27 no code is in two files of the catalog, where one entry would hide the other", () => {
  const written = sources.filter(isCatalog).flatMap(({ text }) => text.match(/(?<=^ {2})[A-Z_]+(?=: \[)/gmu) ?? []);
  expect(written.toSorted()).toEqual(Object.keys(errorCatalog).toSorted());
});
