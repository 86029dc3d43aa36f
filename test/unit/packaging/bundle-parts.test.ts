/** What `.ci/ready.mjs` builds when it is asked for everything. */
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { programParts } from "../../../src/packaging/bundle/programs.ts";

test("every part of the programs belongs to a target", () => {
  const script = readFileSync(new URL("../../../.ci/ready.mjs", import.meta.url), "utf8");
  const targets = /const targets = \{[^}]*\}/u.exec(script)?.[0] ?? "";
  expect(Object.keys(programParts).filter((part) => !targets.includes(`"${part}"`))).toEqual([]);
});
