/** The scenarios of the last release, in today's simulator. */
import { test } from "vitest";
import { longTest } from "../support/timeouts.ts";
import { lastRelease } from "./releases.ts";
import { expectScenariosPass } from "./scenarios.ts";

test("RL-7 the scenarios of the last release still pass", longTest, async () => {
  await expectScenariosPass([lastRelease()]);
});
