/** The oracles stay honest: their excuses stand in the manual, and the model of promises does not know the rooms. */
import { expect, test } from "vitest";
import { declaredExcuses } from "../../sim/invariants/excuse.ts";
import "../../sim/play/play.ts";
import { importsOf, loadSources } from "./source.ts";

/** A text as it is read: on one line, and with the words of its links. */
const flowing = (text: string): string => text.replaceAll(/\[([^\][]*)\]\([^)]*\)/gu, "$1").replaceAll(/\s+/gu, " ");

test("SM-101 every excuse quotes a sentence of the manual, and names a check that the manual lists", () => {
  const pages = new Map(loadSources(["docs"], [".md"]).map(({ path, text }) => [path, flowing(text)]));
  const excuses = declaredExcuses();
  expect(new Set(excuses.map(({ name }) => name)).size).toBe(excuses.length);
  const unquoted = excuses.filter(({ page, says }) => pages.get(`docs/${page}`)?.includes(flowing(says)) !== true);
  expect(unquoted).toEqual([]);
  const checks = pages.get("docs/reference/checks.md") ?? "";
  const cited = excuses.flatMap(({ shownBy }) => ("none" in shownBy ? [] : shownBy));
  expect(cited.filter((check) => !checks.includes(`\`${check}\``))).toEqual([]);
});

test("SM-102 the model of promises imports nothing of the rooms, and does not look into a bolt", () => {
  const model = loadSources(["sim/promises"], [".ts"]);
  expect(model.length).toBeGreaterThan(5);
  const looking = model.filter(
    (source) =>
      source.text.includes(".bolt()") || importsOf(source).some(({ target }) => target.startsWith("src/core/rooms")),
  );
  expect(looking.map(({ path }) => path)).toEqual([]);
});
