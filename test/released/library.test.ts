/** The declarations of `vigo-spanner/sim` only grow. library.ts tries the installed package. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { lastReleaseCommit } from "../../src/core/kernel/oldest-peer.ts";
import { git } from "./releases.ts";

const top = join(import.meta.dirname, "..", "..");
const promised = readFileSync(join(import.meta.dirname, "library.d.txt"), "utf8");

test("the declarations of the library are the promised ones; add to library.d.txt, and change nothing in it", () => {
  const declarations = readFileSync(join(top, ".build/run/sim/library/main.d.ts"), "utf8");
  const bare = declarations.replaceAll(/^ *(?:\/\*.*?\*\/|\/\/[^\n]*)\s*?\n/gmsu, "");
  // The types of scenarios and of a status follow their schemas, which have tests of their own.
  const [own = "", generated = ""] = bare.split(/(?=^export type Scenario =)/mu);
  expect(`${own}${generated.match(/^export \w+ \w+/gmu)?.join("\n")}\n`).toBe(promised);
});

test("library.d.txt has every line that it had at the last release", () => {
  const changes = git(
    "diff",
    "--minimal",
    "--no-color",
    "--no-ext-diff",
    lastReleaseCommit,
    "--",
    "test/released/library.d.txt",
  );
  // `scenarios` accepts more than it did: it does without the class Stream, which fast-check 5 lacks.
  expect(changes.match(/^-(?!-- |.* function scenarios\(.*"Stream").*/gmu)).toBeNull();
});
