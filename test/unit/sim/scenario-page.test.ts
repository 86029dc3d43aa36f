/** The reference of scenario files against what there is: steps, faults, notes. */
import { expect, test } from "vitest";
import { readFileSync } from "node:fs";
import { noteTexts } from "../../../src/core/rooms/context.ts";
import { formTexts } from "../../../sim/cli/forms-text.ts";

const page = readFileSync(new URL("../../../docs/reference/scenarios.md", import.meta.url), "utf8");

test("the reference has each step, fault and note", () => {
  const { steps, faults } = formTexts();
  const rows = [...steps, ...faults].map(({ kind }) => `\n| \`${kind}\` |`);
  const notes = Object.values(noteTexts).map((note) => `\`${note}\``);
  expect([...rows, notes.join(", ")].filter((text) => !page.includes(text))).toEqual([]);
});
