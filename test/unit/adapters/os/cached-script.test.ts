/** The compiled code that the agent keeps between its starts. */
import { chmodSync, mkdirSync, readFileSync, renameSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { CachedScript } from "../../../../src/adapters/os/cached-script.ts";
import { tempFolder } from "../../../support/temp-folder.ts";

function install(text: string, path = join(tempFolder(), "program.cjs")): string {
  writeFileSync(`${path}.new`, text);
  renameSync(`${path}.new`, path);
  return path;
}

/** Whether a start found compiled code, and what the script gave. */
function start(path: string): readonly unknown[] {
  const script = new CachedScript(path);
  const value = script.run();
  script.save();
  return [script.isCached, value];
}

test("AG-23 compiled code is used again, but not for another script of the same length", () => {
  const path = install("1 + 1");
  expect(start(path)).toEqual([false, 2]);
  expect(start(path)).toEqual([true, 2]);
  expect(start(install("1 + 2", path))).toEqual([false, 3]);
});

test.each<[string, (cache: string) => void]>([
  ["empty", (cache) => truncateSync(cache)],
  ["damaged", (cache) => writeFileSync(cache, readFileSync(cache).fill(0, 100))],
  ["writable by others", (cache) => chmodSync(cache, 0o666)],
])("AG-23 a cache that is %s is made anew", (_how, spoil) => {
  const path = install("1 + 1");
  start(path);
  spoil(`${path}.cache`);
  expect(start(path)).toEqual([false, 2]);
  expect(start(path)).toEqual([true, 2]);
});

test("AG-23 where no cache can be written the script runs all the same", () => {
  const path = install("1 + 1");
  mkdirSync(`${path}.cache`);
  expect(start(path)).toEqual([false, 2]);
});
