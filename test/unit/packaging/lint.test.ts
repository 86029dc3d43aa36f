/** Which files are linted again after a change. */
import { expect, test } from "vitest";
import { cacheKeys } from "../../../src/packaging/ci/lint.ts";

const before = { "src/a.ts": "export const a = 1;", "test/b.ts": 'import { a } from "../src/a.ts";', "src/c.ts": "" };

function dueAfter(changes: Record<string, string>, settings = "rules"): string[] {
  const passed = new Set(cacheKeys(new Map(Object.entries(before)), "rules").values());
  const keys = cacheKeys(new Map(Object.entries({ ...before, ...changes })), settings);
  return [...keys].filter(([, key]) => !passed.has(key)).map(([path]) => path);
}

test("a changed file is linted again with those that import it, and no other is", () => {
  expect(dueAfter({})).toEqual([]);
  expect(dueAfter({ "src/a.ts": "export const a = Promise.resolve(1);" })).toEqual(["src/a.ts", "test/b.ts"]);
});

test("a copy of a file that passed is linted, because rules differ by folder", () => {
  expect(dueAfter({ "test/c.ts": "" })).toEqual(["test/c.ts"]);
});

test("other settings have every file linted again", () => {
  expect(dueAfter({}, "stricter rules")).toEqual(Object.keys(before));
});
