/** The page Policy reaches versions beyond the first page of the history, and shows a rollback to one of them. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { longTest } from "../support/timeouts.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"] });
const { open } = sharedBrowser();

test("an older page of the history leads to the diff of a version, and to its rollback", longTest, async () => {
  const east = server("east");
  for (let version = 1; version <= 3; version++) {
    const crate = join(writeTrialStacks(east.dataDir), "configcrates", "welcome.vgo");
    appendFileSync(crate, `  - {file: /etc/issue, content: text-${version}-end}\n`);
    expectAnswer(await east.ask("config-publish", { force: true }), "published");
  }
  const ann = await PageAdmin.signIn(await open(), east, "ann", "publisher");
  // The cursor is made here, because a server gives one only after 200 publishes.
  const { versions } = expectAnswer(await east.ask("config-history", {}), "policy-history");
  await ann.visit(`/policy?older=2-${versions[2]?.row ?? ""}`);
  await ann.sees("Newest versions");
  await ann.page.locator('th a[href$="version=2"]').click();
  await ann.sees("text-2-end");
  await ann.expectSound();
  await ann.page.getByRole("button", { name: "Roll back" }).click();
  await ann.sees("It will be published to all machines as version 4.");
});
