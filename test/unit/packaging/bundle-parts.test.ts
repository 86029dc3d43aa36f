/** What `.ci/ready.mjs` builds when it is asked for everything. */
import { expect, test } from "vitest";
import { targets } from "../../../.ci/ready.mjs";
import { programParts } from "../../../src/packaging/bundle/programs.ts";

test("every part of the programs belongs to a target", () => {
  expect(Object.values(targets).flat()).toEqual(expect.arrayContaining(Object.keys(programParts)));
});
