/** The catalog of planted bugs fits the sources. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { readCatalog, shippedCatalog } from "../../../sim/mutants/catalog.ts";
import { problemText } from "../../../src/adapters/yaml/problem.ts";
import { tempFolder } from "../../support/temp-folder.ts";

const root = join(import.meta.dirname, "..", "..", "..");

test("every bug that ships still applies to its source", () => {
  const { mutants, problems } = readCatalog(join(root, shippedCatalog), root);
  expect(problems.map((problem) => problemText(problem))).toEqual([]);
  expect(new Set(mutants.map(({ name }) => name)).size).toBe(mutants.length);
  for (const area of "merge view tokens gossip freshness placement store restart policy standby".split(" "))
    expect(mutants.filter((mutant) => mutant.area === area).length, area).toBeGreaterThanOrEqual(3);
});

test.for([
  ["src/core/roster/walk.ts", "no such text", /:2:.*occurs 0 times/su],
  ["src/core/roster/walk.ts", "return", /:2:.*occurs \d\d times/su],
  ["src/core/gone.ts", "return", /:2:.*There is no file/su],
  ["sim/invariants/checker.ts", "return", /:2:.*below src/su],
] as const)("an edit of %s at `%s` is refused with its place", ([path, text, said]) => {
  const file = join(tempFolder(), "bugs.yaml");
  writeFileSync(file, `view:\n  one: {bug: A bug., about: all, in: ${path}, replace: ${text}, with: ""}\n`);
  expect(readCatalog(file, root).problems.map((problem) => problemText(problem))).toEqual([
    expect.stringMatching(said),
  ]);
});
