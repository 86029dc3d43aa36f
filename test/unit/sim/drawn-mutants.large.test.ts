/** Bugs that are drawn by rule. */
import { join } from "node:path";
import { transformSync } from "esbuild";
import { expect, test } from "vitest";
import { readCatalog } from "../../../sim/mutants/catalog.ts";
import { withCountedLoops } from "../../../sim/mutants/counted-loops.ts";
import { drawSample, sourcesAt } from "../../../sim/mutants/draw.ts";
import { sitesOf } from "../../../sim/mutants/sites.ts";
import { withSwitches } from "../../../sim/mutants/switches.ts";
import { compilerOf } from "../../../sim/mutants/syntax.ts";

const root = join(import.meta.dirname, "../../..");
const ts = compilerOf(root);
const drawn = (count: number, seed: number, files: string[]) =>
  readCatalog("sample.yaml", root, drawSample(root, { count, seed, files }).catalog);

test("sites are the conditions, operands and statements of functions, also in loops, but no assertions", () => {
  const text = `const top = a && b;
    function f() { invariant(a && b, ""); cover("x"); while (c && d && e) { if (g || h) break; i++; } return j ? 1 : 2; }`;
  expect(sitesOf(ts, text).map(({ start, end, rule }) => `${text.slice(start, end)} ${rule}`)).toEqual([
    ...["c", "d", "e"].map((code) => `${code} always true`),
    ...["g || h", "g", "h"].map((code) => `${code} never true`),
    "break; left out",
    "i++; left out",
    "j never true",
  ]);
});

test("a sample follows from its seed, whatever the order of the files, and a larger one contains it", () => {
  const files = sourcesAt(root, "gossip");
  const { mutants } = drawn(5, 1, files);
  expect(drawn(9, 1, [...files.toReversed(), ...files]).mutants.slice(0, 5)).toEqual(mutants);
  expect(drawn(5, 2, files).mutants).not.toEqual(mutants);
});

test("all sites of a file make a catalog, are recognized in it, and compile in one build", () => {
  const { mutants, problems } = drawn(1_000, 1, sourcesAt(root, "roster/walk.ts"));
  const { sites, sources } = withSwitches(root, mutants);
  expect([problems, sites.size, sources.size]).toEqual([[], mutants.length, 1]);
  for (const text of sources.values()) transformSync(withCountedLoops(ts, "src/walk.ts", text), { loader: "ts" });
});
