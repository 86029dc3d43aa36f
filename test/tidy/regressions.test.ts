/** A regression scenario that claims nothing may long have lost its bug, and passes all the same. */
import { globSync } from "node:fs";
import { expect, test } from "vitest";
import { claimsSomething } from "../support/shipped-scenarios.ts";
import { loadText } from "./source.ts";

test("each regression scenario has an expect, catches a planted bug, or shows a limitation", () => {
  const limitations = loadText("test/unit/sim/limitations.medium.test.ts");
  const names = globSync("found/*/*.yaml", { cwd: "scenarios" });
  const bare = names.filter((name) => !claimsSomething(loadText(`scenarios/${name}`)));
  expect(names.length).toBeGreaterThan(100);
  expect(bare.filter((name) => !limitations.includes(`"${name.replace(".yaml", "")}"`))).toEqual([]);
});
