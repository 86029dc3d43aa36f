/** What status says of statements that were undone. */
import { expect, test } from "vitest";
import { Harness } from "../../../../support/harness.ts";

test("what a cut leaves out is told with the removal that did it, by name; before it, nothing", () => {
  const harness = new Harness("north", "west");
  const { script } = harness;
  const head = script.lastOf("west");
  const lost = [
    script.mint("west", "token"),
    script.admit("west", "token", "south", ["south-*"]),
    script.claim("west", ["other-*"]),
    script.leave("south"),
  ];
  const viewer = harness.bolt("north");
  expect(viewer.status().undone).toEqual([]);
  const by = script.remove("north", "west", [head]);
  viewer.receiveRows([by]);
  expect(viewer.status().undone).toEqual(
    ["invite of west", "admission of south by west", "claim of west to its patterns", "leave of south"].map(
      (text, at) => ({
        row: lost[at]?.message.id,
        by: by.message.id,
        says: `${text}, undone by removal of west by north${at === 1 ? "; the machines of south are not listed" : ""}`,
      }),
    ),
  );
});
