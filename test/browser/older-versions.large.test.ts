/** The page Policy reaches versions beyond the first page of the history, and shows a rollback to one of them. */
import { appendFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "vitest";
import { writeTrialStacks } from "../../src/programs/trial/trial-policy.ts";
import { expectAnswer } from "../../src/programs/trial/trial.ts";
import { sharedBrowser } from "../support/browser.ts";
import { PageAdmin } from "../support/page-admin.ts";
import { programs } from "../support/run-program.ts";
import { longTest } from "../support/timeouts.ts";
import { sharedFleet } from "../support/trial-fleet.ts";

const server = sharedFleet({ names: ["east"] });
const { open } = sharedBrowser();

test("an older page of the history leads to the diff of a version, and to its rollback", longTest, async () => {
  const east = server("east");
  await east.end();
  appendFileSync(east.configFile, "\npolicy: {keep: 300}\n");
  east.start([], programs.vigosrv);
  await east.ready();
  for (let version = 1; version <= 203; version++) {
    const crate = join(writeTrialStacks(east.dataDir), "configcrates", "welcome.vgo");
    appendFileSync(crate, `  - {file: /etc/issue, content: text-${version}-end}\n`);
    expectAnswer(await east.ask("config-publish", { force: true }), "published");
  }
  const ann = await PageAdmin.signIn(await open(), east, "ann", "publisher");
  await ann.visit("/policy");
  await ann.page.getByRole("link", { name: "Older versions" }).click();
  await ann.page.locator('th a[href$="version=2"]').click();
  await ann.sees("text-2-end");
  await ann.expectSound();
  await ann.page.getByRole("button", { name: "Roll back" }).click();
  await ann.sees("It will be published to all machines as version 204.");
});
