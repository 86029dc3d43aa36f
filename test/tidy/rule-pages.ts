/**
 * Checks the rules of docs/contributing/rules and test/rules: each has a test whose title begins with its id (TI-17) and is one short sentence
 * (TI-101), and every id that is cited exists (TI-102). It also finds what tests may not use (TI-18).
 */
import ts from "typescript";
import { lineOf, resolve, walk, type Source } from "./source.ts";
import { proseOf } from "./wording.ts";

/** What a test is called, and its file and line. */
export interface Title {
  readonly text: string;
  readonly at: string;
}

const ruleId = "[A-Z]{2}-\\d+";
const ruleWordsMax = 35;

/** A rule is an item of a list that begins with its id in bold. Indented lines below it are part of its text. */
function rulesOf(pages: readonly Source[]): { id: string; text: string; path: string }[] {
  const item = new RegExp(`^- \\*\\*(${ruleId})\\*\\* (.*(?:\\n +.*)*)`, "gm");
  return pages.flatMap(({ path, text: page }) =>
    [...page.matchAll(item)].map(([, id = "", text = ""]) => ({ id, text, path })),
  );
}

/** Rules without a test, titles with unknown rules, and ids given twice. */
export function ruleFindings(pages: readonly Source[], tests: readonly Source[]): string[] {
  const rules = new Map<string, string>();
  const found: string[] = [];
  for (const { id, path } of rulesOf(pages)) {
    const other = rules.get(id);
    if (other !== undefined) found.push(`TI-17 a rule has one place: ${id} is in ${other} and ${path}`);
    rules.set(id, path);
  }
  const proved = new Set<string>();
  for (const title of tests.flatMap(titlesOf)) {
    for (const id of idsOf(title.text)) {
      proved.add(id);
      if (!rules.has(id)) found.push(`TI-17 a title names rules that exist: ${title.at} names ${id}`);
    }
  }
  const bare = [...rules].filter(([id]) => !proved.has(id));
  return [...found, ...bare.map(([id, path]) => `TI-17 every rule has a test: ${id} of ${path} has none`)];
}

/** Rules that are not one sentence, or are too long. A semicolon counts as the end of a sentence. */
export function sentenceFindings(pages: readonly Source[]): string[] {
  return rulesOf(pages).flatMap(({ id, text }) => {
    const prose = text.replaceAll(/`[^`]*`/g, "code");
    if (/[.!?]\s|;/.test(prose) || !prose.endsWith(".")) return [`TI-101 a rule is one sentence: ${id} is not`];
    const words = prose.split(/\s+/).length;
    return words > ruleWordsMax ? [`TI-101 a rule has at most ${ruleWordsMax} words: ${id} has ${words}`] : [];
  });
}

/** Ids in comments, scenarios and pages that are the id of no rule. */
export function citationFindings(pages: readonly Source[], sources: readonly Source[]): string[] {
  const ids = new Set(rulesOf(pages).map(({ id }) => id));
  const citation = new RegExp(`\\b${ruleId}\\b`, "g");
  return sources
    .flatMap(proseOf)
    .flatMap(({ text, at }) =>
      (text.match(citation) ?? [])
        .filter((id) => !ids.has(id))
        .map((id) => `TI-102 a cited rule exists: ${at} cites ${id}`),
    );
}

/** Pages that the index does not link, and links of the index that lead nowhere. */
export function indexFindings(index: Source, pages: readonly Source[]): string[] {
  const linked = new Set(
    [...index.text.matchAll(/^\| \[\w+\]\(([^)]+)\)/gm)].map(([, target = ""]) => resolve(index.path, target)),
  );
  const paths = new Set(pages.map(({ path }) => path));
  return [
    ...[...paths]
      .filter((path) => !linked.has(path))
      .map((path) => `TI-17 ${index.path} links every page: not ${path}`),
    ...[...linked].filter((path) => !paths.has(path)).map((path) => `TI-17 ${index.path} links pages: ${path} is none`),
  ];
}

/** The rule ids a title begins with: "RO-1", "RO-1, RO-3" and "RO-1 and RO-3" alike. */
export function idsOf(title: string): string[] {
  const lead = new RegExp(`^(?:${ruleId}(?:[ ,/]|and|$)*)+`).exec(title)?.[0] ?? "";
  return lead.match(new RegExp(ruleId, "g")) ?? [];
}

/** The titles of all tests of a source; `...` stands for what a template fills in. */
export function titlesOf(source: Source): Title[] {
  const found: Title[] = [];
  walk(source, (node) => {
    if (!ts.isCallExpression(node) || !/^(test|it|describe)\b/.test(node.expression.getText())) return;
    const [first] = node.arguments;
    if (first === undefined) return;
    const text = ts.isStringLiteralLike(first) ? first.text : ts.isTemplateExpression(first) ? textOf(first) : null;
    if (text !== null) found.push({ text, at: `${source.path}:${lineOf(source, node)}` });
  });
  return found;
}

function textOf({ head, templateSpans }: ts.TemplateExpression): string {
  return [head.text, ...templateSpans.map(({ literal }) => literal.text)].join("...");
}

const bannedCalls: ReadonlyMap<string, string> = new Map([
  ["vi.mock", "no module mocks"],
  ["vi.doMock", "no module mocks"],
  ["vi.useFakeTimers", "no fake timers"],
  ["test.only", "no test keeps others from running"],
  ["describe.only", "no test keeps others from running"],
  ["it.only", "no test keeps others from running"],
  ["test.skip", "a test that is never run is no test"],
  ["describe.skip", "a test that is never run is no test"],
  ["test.todo", "a test that is never run is no test"],
]);
const bannedMembers = new Set(["toMatchSnapshot", "toMatchInlineSnapshot"]);

/** Mocks of modules, fake timers, tests switched off, snapshots. */
export function testStyleFindings(tests: readonly Source[]): string[] {
  return tests.flatMap((source) => {
    const found: string[] = [];
    walk(source, (node) => {
      if (!ts.isCallExpression(node) || !ts.isPropertyAccessExpression(node.expression)) return;
      const name = node.expression.getText();
      const why = bannedCalls.get(name) ?? (bannedMembers.has(node.expression.name.text) ? "no snapshots" : undefined);
      if (why !== undefined) found.push(`TI-18 ${why}: ${source.path}:${lineOf(source, node)} calls ${name}`);
    });
    return found;
  });
}
