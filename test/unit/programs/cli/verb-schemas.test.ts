/** Every command whose output a program may read has a published schema; whatever tests print is held against it. */
import { expect, test } from "vitest";
import { runReport } from "../../../support/cli-world.ts";
import { commandsOf } from "../../../support/command-tree.ts";
import { expectPublished, schemaNames } from "../../../support/verb-schemas.ts";

test("CL-17 every command has a schema for its JSON, and there are no others", () => {
  const leaves = commandsOf().filter(({ command, path }) => command.commands.length === 0 && path !== "completion");
  expect([...schemaNames].sort()).toEqual([...leaves.map(({ path }) => path), "error"].sort());
});

test("CL-17 a field more or less, or of another kind, is no output of a command", () => {
  const args = ["license", "fingerprint", "-o", "json"];
  const outputs = {
    whole: { fingerprint: "x" },
    less: {},
    more: { fingerprint: "x", y: 1 },
    other: { fingerprint: 1 },
  };
  const isGood = (out: object): boolean => {
    try {
      expectPublished(args, { out: JSON.stringify(out), err: "" });
      return true;
    } catch {
      return false;
    }
  };
  expect(Object.entries(outputs).map(([name, out]) => [name, isGood(out)])).toEqual([
    ["whole", true],
    ["less", false],
    ["more", false],
    ["other", false],
  ]);
});

test("CL-17 that is also true inside an object that several commands share", () => {
  const check = (counts: object): void => {
    const out = JSON.stringify({ runs: [{ ...runReport(1), counts }], next: null, complete: true, bolts: [] });
    expectPublished(["runs", "list", "-o", "json"], { out, err: "" });
  };
  const { counts } = runReport(1);
  check(counts);
  expect(() => check({ ...counts, lost: 1 })).toThrow("lost");
});
