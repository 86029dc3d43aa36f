/** The oracles stay honest: their exceptions are declared, and the model of promises does not know the rooms. */
import { expect, test } from "vitest";
import { importsOf, loadSources } from "./source.ts";
import { limitationsBySubject } from "../../sim/invariants/limitations/all.ts";

test("SM-101 every known limitation is declared once, and an oracle cites it", () => {
  const ids = Object.values(limitationsBySubject).flatMap((group) => Object.keys(group));
  expect(new Set(ids).size).toBe(ids.length);
  const oracles = loadSources(["sim"], [".ts"]).filter(({ path }) => !/\/(?:gen|limitations)\//u.test(path));
  expect(ids.filter((id) => !oracles.some(({ text }) => text.includes(`"${id}"`)))).toEqual([]);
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
