/** The scenarios of the releases before the last one, in today's simulator. */
import { test } from "vitest";
import { longTest } from "../support/timeouts.ts";
import { lastRelease, releases } from "./releases.ts";
import { expectScenariosPass } from "./scenarios.ts";

test("RL-7 the scenarios of the releases before the last one still pass", longTest, async () => {
  await expectScenariosPass(releases, [lastRelease()]);
});
